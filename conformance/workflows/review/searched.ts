/**
 * Feeds the paired walk with the graphs of two versions.
 *
 * The first twins are all states with the same variables, however each version has reached them.
 * That finds the changes behind other changes too. If hidden state decides some step, the walk then
 * follows every path from the initial states.
 *
 * Invariant: if such a path was left out, the result has a `doubt`.
 */
import { groupBy } from '../../support/index.ts';
import { type Change, type Changes, distinct, REFUSED } from './changes.ts';
import { type Graph, orderMatters, type Way } from './graph.ts';
import { type Labels, PathNumbers } from './labels.ts';
import { PairedWalk, resultsOf, type Twins, type Walked } from './paired-walk.ts';

export interface GraphChanges extends Pick<Changes, 'initial' | 'steps'> {
  /** The changes of further actions, which show only after certain steps or for a certain call. */
  readonly hidden: readonly Change[];
  /** The reason why a change may have been missed. */
  readonly doubt: string | undefined;
}

export interface GraphOptions {
  readonly labels: Labels;
  /** Returns false if the time is up. */
  goOn(): boolean;
}

const SOME_PATHS =
  "the code's steps depend on more than the variables, and the versions were compared along only some paths";

/** Unrelated hidden state multiplies the twins, so their states are limited by the graphs' size. */
const BUDGET = { least: 100_000, perState: 10 };
const PROGRESS_EVERY = 512;

export function compareGraphs(before: Graph, after: Graph, options: GraphOptions): GraphChanges {
  const { changes, hasHiddenState } = byVariables(before, after, options.labels);
  const { initial, steps } = changes;
  const hasCalls = before.edges.hasCalls && after.edges.hasCalls;
  // A graph leads every order of a set to the same state, so its edges are not the code's paths.
  if (!(hasHiddenState || hasCalls) || orderMatters(before, after) || after.refuted.size > 0)
    return { initial, steps, hidden: [], doubt: undefined };

  const walk = new PairedWalk(walked(before), walked(after), options.labels);
  const isWhole = followAll(walk, before, after, options.goOn);
  const onPaths = walk.changes.steps;
  // Several results may come from several hidden states, of which a path reaches only one.
  const withExample = (one: Change): Change => {
    const isPooled = one.nearest.before.length > 1 || one.nearest.after.length > 1;
    const { nearest } = onPaths.find(({ action }) => action === one.action) ?? one;
    return isPooled ? { ...one, nearest } : one;
  };
  return {
    initial,
    steps: steps.map(withExample),
    hidden: onPaths.filter(({ action }) => steps.every((one) => one.action !== action)),
    doubt: isWhole ? undefined : SOME_PATHS,
  };
}

function walked({ states, edges, refuted }: Graph): Walked<number> {
  return {
    variablesOf: (n) => states[n] ?? 0,
    stepsFrom: (n) => (edges.has(n) ? edges.from(n) : undefined),
    isRefuted: (n, label) => refuted.get(n)?.has(label) === true,
  };
}

function byVariables(before: Graph, after: Graph, labels: Labels): PairedWalk<number> {
  const walk = new PairedWalk(walked(before), walked(after), labels);
  walk.changes.compareStarts(before.initial, after.initial);

  const changed = new Set<number | undefined>();
  const compareBy = (oldKeys: readonly number[], newKeys: readonly number[]): void => {
    const others = expandedBy(before, oldKeys);
    for (const [key, now] of expandedBy(after, newKeys)) {
      const old = others.get(key);
      const variables = after.states[now[0]];
      if (old === undefined || changed.has(variables)) continue;

      const wayTo: Twins<number>['wayTo'] = ({ label, before: was, after: is }) =>
        wayToResult(after, now, label, is, was) ??
        wayToResult(before, old, label, was, is) ??
        after.wayTo(now[0]);
      if (walk.compare({ old, now, wayTo })) changed.add(variables);
    }
  };

  compareBy(before.states, after.states);
  // Taking the last element of a set instead of the first gives the same steps over all orders, but
  // not after the same path.
  if (orderMatters(before, after)) {
    const paths = new PathNumbers();
    compareBy(before.numberPaths(paths), after.numberPaths(paths));
  }
  return walk;
}

function expandedBy(
  { edges }: Graph,
  keys: readonly number[],
): ReadonlyMap<number, readonly [number, ...number[]]> {
  const expanded = [...keys.keys()].filter((n) => edges.has(n));
  return groupBy(expanded, (n) => keys[n] ?? 0);
}

/** If a step has several results, the path to a state with one that the other version lacks. */
function wayToResult(
  graph: Graph,
  states: readonly number[],
  label: number,
  own: readonly number[],
  other: readonly number[],
): Way | undefined {
  if (own.length < 2) return undefined;
  const missing = own.filter((to) => !other.includes(to));
  const wanted = missing.find((to) => to !== REFUSED) ?? missing[0];
  const shows = (n: number): boolean =>
    (resultsOf(walked(graph), graph.edges.from(n)).get(label) ?? [REFUSED]).includes(wanted ?? -1);
  const state = states.find(shows);
  return state === undefined ? undefined : graph.wayTo(state);
}

/** @returns whether all paths were followed */
function followAll(
  walk: PairedWalk<number>,
  before: Graph,
  after: Graph,
  goOn: () => boolean,
): boolean {
  const found = new Map<string, Visit>();
  let room = BUDGET.least + BUDGET.perState * (before.count + after.count);
  const visit = ({ old, now }: Omit<Twins<number>, 'wayTo'>, via: Visit['via']): void => {
    const key = `${distinct(old)} ${distinct(now)}`;
    const isExpanded =
      old.every((n) => before.edges.has(n)) && now.every((n) => after.edges.has(n));
    if (found.has(key) || !isExpanded) return;
    found.set(key, { old, now, via });
    room -= old.length + now.length;
  };

  const starts = startsOf(before, after);
  const all = walk.pair([...before.initial.keys()], [...after.initial.keys()]);
  for (const twins of starts ?? all) visit(twins, undefined);

  let done = 0;
  for (const from of found.values()) {
    if (room < 0 || (++done % PROGRESS_EVERY === 0 && !goOn())) return false;
    const twins = { old: from.old, now: from.now, wayTo: () => wayOf(from, after) };
    for (const next of walk.advance(twins)) visit(next, { from, label: next.label });
  }

  const isUnique = ({ initial }: Graph): boolean => new Set(initial).size === initial.length;
  return walk.isWhole && (starts !== undefined || [before, after].every(isUnique));
}

/** Twins, with the step by which they were first reached. */
interface Visit extends Omit<Twins<number>, 'wayTo'> {
  readonly via: { readonly from: Visit; readonly label: number } | undefined;
}

/** Pairs the initial states one by one, if both versions have the same data in them. */
function startsOf(
  before: Graph,
  after: Graph,
): readonly Omit<Twins<number>, 'wayTo'>[] | undefined {
  const old = new Map(before.initialKeys.map((key, n) => [key, n]));
  const pairs = after.initialKeys.map((key, n) => [old.get(key) ?? -1, n] as const);
  const isAlike = pairs.every(([other, n]) => before.initial[other] === after.initial[n]);
  return isAlike && pairs.length === before.initial.length
    ? pairs.map(([other, n]) => ({ old: [other], now: [n] }))
    : undefined;
}

function wayOf(end: Visit, { states }: Graph): Way {
  const path = [end];
  for (let { via } = end; via !== undefined; { via } = via.from) path.push(via.from);
  path.reverse();
  return {
    states: path.map(({ now: [n = 0] }) => states[n] ?? 0),
    labels: path.flatMap(({ via }) => via?.label ?? []),
  };
}
