/** Finds the properties that hold in the compared states only because none of them tests them. */
import {
  type Model,
  type Program,
  type UntestedFormula,
  vacuityWarnings,
  Watch,
} from '../../checker/index.ts';

export class Untested {
  private readonly model: Model;
  private readonly watch: Watch;
  private readonly observer: ReturnType<Watch['observer']>;

  /** @param program the program that evaluates the properties */
  constructor(model: Model, program: Program) {
    this.model = { ...model, liveness: [] };
    this.watch = new Watch(this.model);
    this.observer = this.watch.observer(program);
  }

  /** Call it while the program holds the state or the step in which the properties hold. */
  observe(what: 'step' | 'state' | 'explored state'): void {
    if (what === 'step') this.observer?.step();
    else this.observer?.state(true, what === 'explored state');
  }

  /** Whether a premise of an action property still waits for a state whose steps are explored. */
  get needsExplored(): boolean {
    const { watch } = this;
    return watch.witnesses.all.some((one, n) => one.needsExplored && watch.status(n) === 'absent');
  }

  /** The properties and conjuncts that were never tested. This needs a complete search. */
  get formulas(): readonly UntestedFormula[] {
    const all = vacuityWarnings(this.model, this.watch).flatMap(({ untested }) => untested ?? []);
    return [...new Map(all.map((formula) => [formula.name, formula])).values()];
  }
}
