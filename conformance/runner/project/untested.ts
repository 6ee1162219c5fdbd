/** Finds the properties that hold in the compared states only because none of them tests them. */
import { type Model, type Program, vacuityWarnings, Watch } from '../../checker/index.ts';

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
  observe(isStep: boolean): void {
    if (isStep) this.observer?.step();
    else this.observer?.state(true, true);
  }

  /** The properties of which no part was tested. This needs a complete search. */
  get names(): readonly string[] {
    const warnings = vacuityWarnings(this.model, this.watch);
    return [
      ...new Set(
        warnings.flatMap(({ property, isPartial }) => (isPartial === false ? property : [])),
      ),
    ];
  }
}
