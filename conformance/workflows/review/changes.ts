/** Finds the steps that differ between two versions, in states with the same variables. */
import { getOrCompute, groupBy } from '../../support/index.ts';
import type { Graph, Way } from './graph.ts';
import { type Labels, PathNumbers } from './labels.ts';

/** Greater than the number of any value in a heap. */
const RADIX = 2 ** 32;

/** Packs the label and the target state of a step into one number. */
export function stepOf(label: number, to: number): number {
  return label * RADIX + to;
}

function partsOfStep(step: number): { readonly label: number; readonly to: number } {
  return { label: Math.floor(step / RADIX), to: step % RADIX };
}

/**
 * A step `appeared` if only the new version takes it, `vanished` if only the old one does, and
 * leads `elsewhere` if the targets differ.
 */
export type ChangeKind = 'appeared' | 'vanished' | 'elsewhere';

/** Steps of one action that changed in the same way. */
export interface Change {
  readonly action: string;
  readonly kind: ChangeKind;
  /**
   * The number of changed steps. A step here is an action with its parameters, in a state that both
   * versions reach.
   */
  readonly steps: number;
  /** The number of those steps on which the new code and the new specification disagree. */
  readonly refuted: number;
  /** The changed step that is closest to an initial state. */
  readonly nearest: Example;
}

/** A step that changed. States are values of the heap. */
export interface Example {
  readonly label: number;
  /** The number of the source state in the new version. */
  readonly from: number;
  /** Set if only some paths to that state show the change. */
  readonly way?: () => Way;
  readonly before: readonly number[];
  readonly after: readonly number[];
}

/** Steps are compared only from the states that both versions reach. */
export interface Comparison {
  readonly changes: readonly Change[];
  /** The initial states of both versions, if they differ. */
  readonly initial:
    | { readonly before: readonly number[]; readonly after: readonly number[] }
    | undefined;
}

/**
 * A placeholder for the target of a step. It marks a step that only some of the code states of one
 * specification state can take. It cannot collide with a real state, because a state is a sequence
 * and no sequence has this number.
 */
export const REFUSED = 0;

/**
 * The steps from one state that differ between the versions. Both lists must be sorted and without
 * duplicates.
 */
export function differingSteps(
  left: readonly number[],
  right: readonly number[],
): readonly Omit<Example, 'from'>[] {
  if (isSame(left, right)) return [];
  const was = byLabel(left);
  const is = byLabel(right);
  const all = [...new Set([...was.keys(), ...is.keys()])].map((label) => ({
    label,
    before: was.get(label) ?? [],
    after: is.get(label) ?? [],
  }));
  return all.filter(({ before, after }) => !isSame(before, after));
}

/** Counts the changed steps by action and kind, and keeps the first example of each. */
export class Changes {
  private readonly found: Map<string, { -readonly [K in keyof Change]: Change[K] }> = new Map();
  private readonly labels: Labels;

  constructor(labels: Labels) {
    this.labels = labels;
  }

  add(example: Example, isRefuted: boolean): void {
    const fate = example.after.length === 0 ? 'vanished' : 'elsewhere';
    const kind: ChangeKind = example.before.length === 0 ? 'appeared' : fate;
    const { action } = this.labels.callOf(example.label);
    const change = getOrCompute(this.found, `${kind} ${action}`, () => ({
      action,
      kind,
      steps: 0,
      refuted: 0,
      nearest: example,
    }));
    change.steps += 1;
    if (isRefuted) change.refuted += 1;
  }

  all(): readonly Change[] {
    return [...this.found.values()];
  }
}

export function compareGraphs(before: Graph, after: Graph, labels: Labels): Comparison {
  const changes = new Changes(labels);
  const noted = new Set<number>();
  const compare = (state: number, others: readonly number[], numbers: readonly number[]): void => {
    if (noted.has(state)) return;
    for (const step of differingSteps(stepsFrom(before, others), stepsFrom(after, numbers))) {
      noted.add(state);
      const shows = (n: number): boolean =>
        !isSame(distinct(byLabel(visibleSteps(after, n)).get(step.label) ?? []), step.before);
      const from =
        (after.sameness.formMatters ? numbers.find(shows) : undefined) ?? numbers[0] ?? 0;
      const inOld = after.sameness.formMatters ? undefined : exampleInOneForm(before, others, step);
      changes.add({ ...step, from, ...inOld }, after.refuted.get(from)?.has(step.label) === true);
    }
  };
  const compareBy = (oldKeys: readonly number[], newKeys: readonly number[]): void => {
    const old = expandedBy(before, oldKeys);
    for (const [key, numbers] of expandedBy(after, newKeys)) {
      const others = old.get(key);
      if (others !== undefined) compare(after.states[numbers[0] ?? 0] ?? 0, others, numbers);
    }
  };
  compareBy(before.states, after.states);
  // Taking the last element of a set instead of the first gives the same steps over all orders, but
  // not after the same path.
  if (before.sameness.formMatters || after.sameness.formMatters) {
    const paths = new PathNumbers();
    compareBy(before.numberPaths(paths), after.numberPaths(paths));
  }
  return { changes: changes.all(), initial: differingStarts(before.initial, after.initial) };
}

/** If only the old code depends on the order of a set, only some of its paths show the change. */
function exampleInOneForm(
  old: Graph,
  forms: readonly number[],
  { label, after }: Omit<Example, 'from'>,
): Pick<Example, 'before' | 'way'> | undefined {
  if (!old.sameness.formMatters) return undefined;
  return forms
    .map((n) => ({
      before: byLabel(visibleSteps(old, n)).get(label) ?? [],
      way: () => old.wayTo(n),
    }))
    .find(({ before }) => !isSame(before, after));
}

export function differingStarts(
  old: readonly number[],
  now: readonly number[],
): Comparison['initial'] {
  const before = distinct(old);
  const after = distinct(now);
  return isSame(before, after) ? undefined : { before, after };
}

/**
 * Groups the numbers of the expanded states, because several code states may map to one
 * specification state.
 */
function expandedBy(
  { edges }: Graph,
  keys: readonly number[],
): ReadonlyMap<number, readonly number[]> {
  const expanded = [...keys.keys()].filter((n) => edges.has(n));
  return groupBy(expanded, (n) => keys[n] ?? 0);
}

/**
 * Returns all steps from the given states, and a `REFUSED` step for each label that only some of
 * them take.
 */
function stepsFrom(graph: Graph, numbers: readonly number[]): readonly number[] {
  const all = numbers.map((n) => visibleSteps(graph, n));
  const [first = [], ...others] = all;
  if (others.every((one) => isSame(one, first))) return first;
  const taken = all.map((one) => new Set(one.map((step) => partsOfStep(step).label)));
  const labels = new Set(taken.flatMap((one) => [...one]));
  const refused = [...labels]
    .filter((label) => !taken.every((one) => one.has(label)))
    .map((label) => stepOf(label, REFUSED));
  return distinct([...all.flat(), ...refused]);
}

function visibleSteps({ edges, states }: Graph, n: number): readonly number[] {
  const visible = edges.from(n).filter(({ kind }) => kind === 'visible');
  return distinct(visible.map(({ label, to }) => stepOf(label, states[to] ?? 0)));
}

/** Whether two states with the same variables take different steps. */
export function hasHiddenState(graph: Graph): boolean {
  return [...expandedBy(graph, graph.states).values()].some((numbers) => {
    if (numbers.length === 1) return false;
    const own = numbers.map((n) => visibleSteps(graph, n));
    const all = distinct(own.flat());
    return own.some((steps) => !isSame(steps, all));
  });
}

export function distinct(steps: readonly number[]): readonly number[] {
  return [...new Set(steps)].sort((a, b) => a - b);
}

export function isSame(a: readonly number[], b: readonly number[]): boolean {
  return a.length === b.length && a.every((x, i) => x === b[i]);
}

function byLabel(steps: readonly number[]): ReadonlyMap<number, readonly number[]> {
  const found = new Map<number, number[]>();
  for (const step of steps) {
    const { label, to } = partsOfStep(step);
    getOrCompute(found, label, () => []).push(to);
  }
  return found;
}
