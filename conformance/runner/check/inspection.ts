/**
 * Looks at each state in which the sides agree, for faults that comparing their steps does not
 * show.
 */
import type { Tagged } from '../../../src/core/index.ts';
import {
  type Audit,
  formatLoc,
  type Model,
  usesChanceOrClock,
  Visited,
} from '../../checker/index.ts';
import { pathStep } from '../compare/divergence.ts';
import type { Around } from '../compare/exhaustive.ts';
import { STUTTER } from '../compare/labels.ts';
import type { CodeSuccessor, Pair, PairPath } from '../compare/paired-states.ts';
import { type LockstepResult, stopped, type Violation, withCaveats } from '../compare/result.ts';
import { type Limit, limits } from '../notes/caveats.ts';
import { CHANCE_OR_CLOCK } from '../project/claim.ts';
import { Properties, type Property, propertyTitle } from '../project/properties.ts';
import { stepsWithin } from './inner-steps.ts';

/** What an inspection evaluates. */
interface Inspected {
  /** The invariants, the action properties and the assumptions. */
  readonly properties: boolean;
  readonly audit: Audit | undefined;
}

interface Agreed<S, A extends Tagged> extends Around<S, A> {
  readonly pair: Pair<S>;
  readonly path: () => PairPath<S, A>;
}

export class Inspection<S, A extends Tagged> {
  private readonly properties: Properties | undefined;
  private readonly seen: Visited = new Visited();
  private violation: Violation | undefined;
  private readonly unproved: readonly Limit[];
  private readonly audit: Audit | undefined;
  private steps = 0;

  constructor(model: Model, { properties, audit }: Inspected) {
    this.audit = audit;
    this.properties = properties ? new Properties(model, audit, true) : undefined;
    this.unproved = limits('unproved', usesChanceOrClock(model) && CHANCE_OR_CLOCK);
  }

  /** The search goes on after a violation, so that it does not hide a difference. */
  visit(at: Agreed<S, A>): void {
    const isAudited =
      this.audit !== undefined && at.isRepeat !== true && this.sample(at, this.audit);
    if (this.properties !== undefined)
      this.violation ??= this.violationAt(at, this.properties, isAudited);
  }

  /** Audits the specification's state if the sample includes it. @returns whether it does */
  private sample({ sides, pair, successors, depth }: Agreed<S, A>, audit: Audit): boolean {
    for (const { claim } of successors)
      for (const { label } of claim.steps)
        for (const i of sides.instancesOf(label)) audit.sample.step(i);
    this.steps += successors.length;
    const isWanted = audit.wants(depth, this.steps);
    if (isWanted) audit.state(pair.values);
    return isWanted;
  }

  /** Adds the findings to the result of the search. */
  judged(found: LockstepResult): LockstepResult {
    const { properties, violation, unproved, audit } = this;
    // A search that ended at once may have had too many initial states.
    if (found.states > 0 || found.verdict === 'divergent') audit?.initial();
    // A difference must not be the compiler's fault.
    for (const { values } of (found.divergence ?? violation)?.path ?? []) audit?.state(values);
    const result = { ...found, ...(audit && { audit: audit.summary }) };
    if (result.verdict === 'divergent') return result;
    const message =
      violation === undefined ? properties?.error : `${propertyTitle(violation)} does not hold`;
    if (message !== undefined)
      return { ...stopped(result, { message }), ...(violation && { violation }) };
    return {
      ...withCaveats(result, unproved),
      ...(properties && {
        properties: found.complete ? properties.finalSummary : properties.summary,
      }),
    };
  }

  /** As in `check`, the states just outside the constraints count too. */
  private violationAt(
    { sides, pair, successors, depth, path }: Agreed<S, A>,
    properties: Properties,
    isAudited: boolean,
  ): Violation | undefined {
    const inState = (to: Pair<S>): Property | undefined =>
      this.seen.add(to.fpA, to.fpB, -1) < 0
        ? undefined
        : properties.violated('state', pair, to, isAudited);
    const inStep = (to: CodeSuccessor<S, A>): Property | undefined => {
      for (const step of properties.checksSteps ? stepsWithin(sides, pair, to) : []) {
        const found = properties.violated('step', step.from, step.to, isAudited);
        if (found !== undefined) return found;
      }
      return undefined;
    };
    const reported = (found: Property, ...last: readonly Pair<S>[]): Violation => ({
      kind: found.kind,
      name: found.name,
      source: formatLoc(sides.program.model.module.lookup(found.name)?.loc ?? found.x.loc),
      path: [...path(), ...last].map((one) => pathStep(sides, one)),
    });

    const atStart =
      depth === 1 && (properties.violated('start', pair, pair, isAudited) ?? inState(pair));
    if (atStart) return reported(atStart);
    properties.explore(pair);
    for (const to of successors) {
      const found = to.label === STUTTER ? undefined : (inStep(to) ?? inState(to));
      if (found !== undefined) return reported(found, to);
    }
    return undefined;
  }
}
