/**
 * The one comparison of two versions. It visits twins, which are old states and new states that
 * must behave alike, and reports each step whose results differ. A search (searched.ts), a sample
 * (sampled.ts) or a counterexample (counterexample.ts) decides which twins it visits.
 *
 * Equal variables do not show every change, because code may remember more. Suppose that the
 * specification may evict any member of a set, and an edit evicts the newest instead of the oldest.
 * From {a, b}, both versions can evict a or b, because the members may have come in either order.
 * The change shows only after one order, such as Add(a), Add(b). So the walk can also take the same
 * step in both versions, which gives new twins:
 *
 * - A refused call is a step, because it may reorder a cache. A version in which the call changes
 *   nothing stays where it is.
 * - Several actions of the code may be one step of the specification. They are compared one by one
 *   if both versions have the same fields, and otherwise as a set.
 * - A path ends where the limit on variants has replaced the state that it has reached.
 * - Internal steps are followed only if both versions have the same ones. Otherwise one version may
 *   just be further ahead with its work, so the path ends there.
 *
 * Tests: test/conformance/workflows/review/paired-walk.test.ts and hidden-state.slow.test.ts.
 */
import { getOrCompute, groupBy } from '../../support/index.ts';
import { Changes, distinct, isSame, REFUSED, type Results } from './changes.ts';
import type { Step } from './edges.ts';
import type { Way } from './graph.ts';
import type { Labels } from './labels.ts';

type Steps<N> = readonly Step<N>[];

/** The code or the specification of one version. */
export interface Walked<N> {
  /** The variables that both versions have, as one value of the heap. */
  variablesOf(state: N): number;
  /** Undefined if the steps are unknown, as they are beyond the bounds of a model. */
  stepsFrom(state: N): Steps<N> | undefined;
  /** Whether the code and the specification disagree on a step. */
  isRefuted?(state: N, label: number): boolean;
}

/** States with the same variables. Each side is a set, because code may have hidden state. */
export interface Twins<N> {
  readonly old: readonly N[];
  readonly now: readonly N[];
  /** The path to the states, or to one in which this step shows its change. */
  wayTo(step: Results & { readonly label: number }): Way;
}

/** Twins, and the step that has led both versions to them. */
export interface NextTwins<N> extends Omit<Twins<N>, 'wayTo'> {
  readonly label: number;
}

export class PairedWalk<N> {
  readonly changes: Changes;
  /** Whether two states of one version have had the same variables, but different steps. */
  hasHiddenState = false;
  /** False once a path could not be followed. */
  isWhole = true;
  private readonly before: Walked<N>;
  private readonly after: Walked<N>;

  constructor(before: Walked<N>, after: Walked<N>, labels: Labels) {
    this.before = before;
    this.after = after;
    this.changes = new Changes(labels);
  }

  /** @returns whether a step has changed */
  compare(twins: Twins<N>): boolean {
    const old = stepsOfEach(this.before, twins.old);
    const now = old && stepsOfEach(this.after, twins.now);
    return old !== undefined && now !== undefined && this.compareSteps(twins, old, now);
  }

  /** Compares the twins call by call, and takes each step that both versions have. */
  advance(twins: Twins<N>): readonly NextTwins<N>[] {
    const old = stepsOfEach(this.before, twins.old);
    const now = stepsOfEach(this.after, twins.now);
    if (old === undefined || now === undefined) return [];

    const internal = [ofKind(old.flat(), 'internal'), ofKind(now.flat(), 'internal')] as const;
    if (!isSame(labelsOf(internal[0]), labelsOf(internal[1]))) {
      this.isWhole = false;
      return [];
    }

    const byCall = callLabeller(old.flat(), now.flat());
    const oldCalls = old.map(byCall);
    const newCalls = now.map(byCall);
    this.compareSteps(twins, oldCalls, newCalls);
    return [
      ...this.take(oldCalls.flat(), newCalls.flat()),
      ...this.take(...internal),
      ...this.takeRefusals(twins, old, now),
    ];
  }

  /** Groups the states of both versions by their variables. */
  pair(old: readonly N[], now: readonly N[]): readonly Omit<Twins<N>, 'wayTo'>[] {
    const others = groupBy(new Set(old), this.before.variablesOf);
    return [...groupBy(new Set(now), this.after.variablesOf)].flatMap(([variables, states]) => {
      const same = others.get(variables);
      return same === undefined ? [] : { old: same, now: states };
    });
  }

  private compareSteps(
    twins: Twins<N>,
    old: readonly Steps<N>[],
    now: readonly Steps<N>[],
  ): boolean {
    const was = this.pooled(old.map((steps) => resultsOf(this.before, steps)));
    const is = this.pooled(now.map((steps) => resultsOf(this.after, steps)));
    const changed = [...new Set([...was.keys(), ...is.keys()])]
      .map((label) => ({ label, before: was.get(label) ?? [], after: is.get(label) ?? [] }))
      .filter(({ before, after }) => !isSame(before, after));

    for (const step of changed) {
      const isRefuted = twins.now.some((state) => this.after.isRefuted?.(state, step.label));
      this.changes.add({ ...step, isRefuted, way: () => twins.wayTo(step) });
    }
    return changed.length > 0;
  }

  /** The results of several states together. A step that only some take is also `REFUSED`. */
  private pooled(all: readonly ResultsByLabel[]): ResultsByLabel {
    const [first = new Map()] = all;
    if (all.length < 2) return first;

    const pool = new Map<number, readonly number[]>();
    for (const label of new Set(all.flatMap((results) => [...results.keys()]))) {
      const each = all.map((results) => results.get(label) ?? [REFUSED]);
      const together = distinct(each.flat());
      this.hasHiddenState ||= each.some(({ length }) => length < together.length);
      pool.set(label, together);
    }
    return pool;
  }

  private take(old: Steps<N>, now: Steps<N>): readonly NextTwins<N>[] {
    const others = groupBy(old, ({ label }) => label);
    return [...groupBy(now, (step) => step.label)].flatMap(([label, steps]) => {
      const same = others.get(label) ?? [];
      if ([...same, ...steps].some(({ isInexact }) => isInexact)) {
        this.isWhole = false;
        return [];
      }
      return this.pair(targetsOf(same), targetsOf(steps)).map((twins) => ({ ...twins, label }));
    });
  }

  private takeRefusals(
    twins: Twins<N>,
    old: readonly Steps<N>[],
    now: readonly Steps<N>[],
  ): readonly NextTwins<N>[] {
    const both = [old.flat(), now.flat()];
    return labelsOf(ofKind(both.flat(), 'refused')).flatMap((label) => {
      const kinds = both.map((steps) => withLabel(steps, label).map(({ kind }) => kind));
      // A version that always accepts the call has not stayed where it is. If the other version
      // never accepts it, the path ends at a reported change.
      if (kinds.every((own) => own.length === 0 || own.includes('refused')))
        return this.take(refusals(twins.old, old, label), refusals(twins.now, now, label));
      if (kinds.every((own) => own.includes('visible'))) this.isWhole = false;
      return [];
    });
  }
}

/** The states that the old version reaches if it takes one step of the new version's run. */
export function followed<N>(
  old: Walked<N>,
  from: N,
  { label, kind }: Pick<Step<unknown>, 'label' | 'kind'>,
  variables: number,
): readonly N[] {
  const steps = old.stepsFrom(from);
  if (steps === undefined) return [];

  const own = withLabel(steps, label);
  const targets = own.length === 0 && kind === 'refused' ? [from] : targetsOf(own);
  return targets.filter((to) => old.variablesOf(to) === variables);
}

/** The variables to which the visible steps of each label lead, sorted. */
type ResultsByLabel = ReadonlyMap<number, readonly number[]>;

export function resultsOf<N>({ variablesOf }: Walked<N>, steps: Steps<N>): ResultsByLabel {
  const found = new Map<number, number[]>();
  for (const { label, kind, to } of steps)
    if (kind === 'visible') getOrCompute(found, label, () => []).push(variablesOf(to));
  return new Map([...found].map(([label, results]) => [label, distinct(results)]));
}

/** @returns undefined unless the steps of all states are known */
function stepsOfEach<N>(version: Walked<N>, states: readonly N[]): readonly Steps<N>[] | undefined {
  const all = states.map(version.stepsFrom);
  return all.every((steps) => steps !== undefined) ? all : undefined;
}

const ofKind = <N>(steps: Steps<N>, wanted: Step<N>['kind']): Steps<N> =>
  steps.filter(({ kind }) => kind === wanted);
const withLabel = <N>(steps: Steps<N>, wanted: number): Steps<N> =>
  steps.filter(({ label }) => label === wanted);
const labelsOf = <N>(steps: Steps<N>): readonly number[] =>
  distinct(steps.map(({ label }) => label));
const targetsOf = <N>(steps: Steps<N>): readonly N[] => steps.map(({ to }) => to);

/** A version has no step for a refusal that changes nothing. */
function refusals<N>(states: readonly N[], steps: readonly Steps<N>[], label: number): Steps<N> {
  return states.flatMap((state, i): Steps<N> => {
    const own = ofKind(withLabel(steps[i] ?? [], label), 'refused');
    return own.length === 0 ? [{ label, kind: 'refused', to: state }] : own;
  });
}

/** Labels visible steps with the code's own actions, where both versions have the same ones. */
function callLabeller<N>(old: Steps<N>, now: Steps<N>): (steps: Steps<N>) => Steps<N> {
  const [was, is] = [old, now].map((steps) =>
    groupBy(ofKind(steps, 'visible'), (one) => one.label),
  );
  const callsOf = (steps: Steps<N> = []): readonly number[] =>
    distinct(steps.map(({ label, call = label }) => call));
  const alike = new Set(
    labelsOf(now.filter(({ call }) => call !== undefined)).filter((label) =>
      isSame(callsOf(was?.get(label)), callsOf(is?.get(label))),
    ),
  );

  return (steps) =>
    ofKind(steps, 'visible').map((step) =>
      alike.has(step.label) ? { ...step, label: step.call ?? step.label } : step,
    );
}
