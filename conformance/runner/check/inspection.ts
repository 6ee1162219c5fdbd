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
import type { Action } from '../adapters/contract/contract.ts';
import { Witnesses } from '../adapters/model/witnesses.ts';
import { Values } from '../adapters/values/values.ts';
import type { Relation } from '../compare/binding.ts';
import { typedAs } from '../compare/cast.ts';
import { pathStep } from '../compare/divergence.ts';
import type { Around } from '../compare/exhaustive.ts';
import { STUTTER } from '../compare/labels.ts';
import type { LockstepResult, Violation } from '../compare/result.ts';
import type { CodeSuccessor, Pair, PairPath } from '../compare/sides.ts';
import { CHANCE_OR_CLOCK } from '../project/claim.ts';
import { Properties, propertyTitle } from '../project/properties.ts';

/** What an inspection evaluates. */
interface Inspected {
  /** The invariants, the action properties and the assumptions. */
  readonly properties: boolean;
  /** Whether the fields of an action of pure code name the choice that it has made. */
  readonly choices: boolean;
  readonly audit: Audit | undefined;
}

interface Agreed<S, A extends Tagged> extends Around<S, A> {
  readonly pair: Pair<S>;
  readonly path: () => PairPath<S, A>;
}

export class Inspection<S, A extends Tagged> {
  private readonly properties: Properties | undefined;
  private readonly witnesses: Witnesses | undefined;
  private readonly values: Values;
  private readonly seen: Visited = new Visited();
  private violation: Violation | undefined;
  private unproved: string | undefined;
  /** The steps that several actions of pure code are bound to in one state. */
  private readonly shared: Set<string> = new Set();
  /** For each field with the name of a choice, whether it ever had one of the choice's values. */
  private readonly hasMatched: Map<string, boolean> = new Map();
  /** For each label, the last visit in which the code took it. */
  private readonly takenIn: number[] = [];
  private visits = 0;
  private readonly audit: Audit | undefined;
  private steps = 0;

  constructor(model: Model, relation: Relation, { properties, choices, audit }: Inspected) {
    this.audit = audit;
    this.properties = properties ? new Properties(model, relation, audit) : undefined;
    this.witnesses = choices ? new Witnesses(model) : undefined;
    this.values = new Values(model);
    if (usesChanceOrClock(model)) this.unproved = CHANCE_OR_CLOCK;
  }

  /** The search goes on after a violation, so that it does not hide a difference. */
  visit(at: Agreed<S, A>): void {
    const isAudited =
      this.audit !== undefined && at.isRepeat !== true && this.sample(at, this.audit);
    if (this.properties !== undefined)
      this.violation ??= this.violationAt(at, this.properties, isAudited);
    if (at.sides.running !== undefined) return;
    this.visits += 1;
    for (const c of at.successors) {
      if (c.label < 0) continue;
      if (this.takenIn[c.label] === this.visits) this.shared.add(c.claim.steps[0]?.name ?? '');
      this.takenIn[c.label] = this.visits;
    }
    if (this.witnesses !== undefined)
      for (const c of at.successors) this.unproved ??= this.wrongChoice(at, c, this.witnesses);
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
      return {
        ...result,
        verdict: 'incomplete',
        complete: false,
        message,
        ...(violation && { violation }),
      };
    const unmatched = [...this.hasMatched].flatMap(([field, has]) => (has ? [] : field));
    return {
      ...result,
      ...(unmatched.length === 0 ? {} : { unmatchedFields: unmatched }),
      ...(properties && { properties: properties.summary }),
      ...(this.shared.size === 0 ? {} : { sharedSteps: [...this.shared] }),
      ...(unproved === undefined ? {} : { unproved, complete: false }),
    };
  }

  /** As in `check`, the states just outside the constraints count too. */
  private violationAt(
    { sides, pair, successors, depth, path }: Agreed<S, A>,
    properties: Properties,
    isAudited: boolean,
  ): Violation | undefined {
    const inState = (to: Pair<S>): ReturnType<Properties['violated']> =>
      this.seen.add(to.fpA, to.fpB, -1) < 0
        ? undefined
        : properties.violated('state', pair, to, isAudited);
    for (const to of [
      ...(depth === 1 ? [pair] : []),
      ...successors.filter(({ label }) => label !== STUTTER),
    ]) {
      const found =
        properties.violated(to === pair ? 'start' : 'step', pair, to, isAudited) ?? inState(to);
      if (found === undefined) continue;
      const { kind, name, x } = found;
      const source = formatLoc(sides.program.model.module.lookup(name)?.loc ?? x.loc);
      return {
        kind,
        name,
        source,
        path: [...path(), ...(to === pair ? [] : [to])].map((one) => pathStep(sides, one)),
      };
    }
    return undefined;
  }

  /**
   * Pure code may encode its choices in any way, so a field that contradicts the specification
   * prevents a proof but is no difference.
   */
  private wrongChoice(
    { sides, pair }: Agreed<S, A>,
    c: CodeSuccessor<S, A>,
    witnesses: Witnesses,
  ): string | undefined {
    const step = sides.action(c.label);
    if (step === undefined || !this.shared.has(step.name)) return undefined;
    const action: Action = typedAs(c.action);
    const names = Object.keys(action).filter(
      (name) => name !== 'type' && step.parameters.every((p) => p.name !== name),
    );
    const all =
      (names.length === 0 ? undefined : witnesses.of(pair.values, step.name, names)) ?? [];
    const { values: reached } = c;
    const own = all.filter(({ state }) => state.every((value, i) => value === reached[i]));
    const wrong = names.find((name, i) => {
      const fits = (value: number | undefined): boolean =>
        value !== undefined && this.values.fits(action[name], value);
      const isChoice = all.some(({ values }) => fits(values[i]));
      const field = `${step.name}.${name}`;
      if (all.some(({ values }) => values[i] !== undefined))
        this.hasMatched.set(field, isChoice || this.hasMatched.get(field) === true);
      return isChoice && own.every(({ values }) => values[i] !== undefined && !fits(values[i]));
    });
    return (
      wrong &&
      `${sides.actionText(c.action)} has the result that ${step.name} gives for another ${wrong}`
    );
  }
}
