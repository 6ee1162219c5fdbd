/** Finds the properties that hold in the compared states only because none of them tests them. */
import {
  type Model,
  type Program,
  testedParts,
  type VacuityWarning,
  vacuityWarnings,
  Watch,
} from '../../checker/index.ts';
import { groupBy } from '../../support/index.ts';
import type { SearchedProperties, UntestedParts } from '../compare/result.ts';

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
  get findings(): Required<Pick<SearchedProperties, 'untested' | 'testedParts'>> {
    const { model, watch } = this;
    const warnings = vacuityWarnings(model, watch);
    return { untested: untestedIn(warnings), testedParts: testedParts(model, watch, warnings) };
  }
}

/** The formulas that some warnings call untested, each one once. */
export function untestedIn(
  warnings: readonly Pick<VacuityWarning, 'untested' | 'parts'>[],
): readonly UntestedParts[] {
  const causes = warnings.flatMap(({ untested, parts }) => (untested ? { untested, parts } : []));
  return [...groupBy(causes, ({ untested }) => untested.name).values()].map((own) =>
    own.some(({ parts }) => parts === undefined)
      ? own[0].untested
      : { ...own[0].untested, parts: own.flatMap(({ parts = [] }) => parts) },
  );
}
