/**
 * Follows the same paths in the graphs of two versions, and compares the steps at their ends.
 *
 * Comparing states by their variables (changes.ts) is not enough if the code remembers more.
 * Suppose that the specification may evict any member of a set, and an edit evicts the newest
 * instead of the oldest. From {a, b}, both versions can evict a or b, because the members may have
 * come in either order. The change shows only after one order, such as Add(a), Add(b).
 *
 * So this search visits twins: the old states and the new states to which one path leads. Each side
 * is a set, because a step may leave the code a hidden choice.
 *
 * - A refused call is part of a path, because it may reorder a cache. A version in which the call
 *   changes nothing stays where it is.
 * - Several actions of the code may be one step of the specification. They are compared one by one
 *   if both versions have the same fields, and otherwise as a set. The same holds for initial
 *   states with the same variables.
 * - A path ends where the limit on variants has replaced the state that it has reached.
 * - Internal steps are followed only if both versions have the same ones. Otherwise one version may
 *   just be further ahead with its work, so the path ends there.
 *
 * Invariant: every reported change has a path that both versions can take. If a path was left out
 * and hidden state decides some step, the result has a `doubt`.
 *
 * Tests: test/conformance/workflows/review/same-paths.test.ts and hidden-state.slow.test.ts.
 */
import { groupBy } from '../../support/index.ts';
import {
  type Change,
  Changes,
  differingSteps,
  distinct,
  hasHiddenState,
  isSame,
  stepOf,
} from './changes.ts';
import type { Step } from './edges.ts';
import type { Graph, Way } from './graph.ts';
import type { Labels } from './labels.ts';

export interface PathComparison {
  readonly changes: readonly Change[];
  /** The reason why a change may have been missed. */
  readonly doubt: string | undefined;
}

export interface PathOptions {
  readonly labels: Labels;
  /** Returns false if the time is up. */
  goOn(): boolean;
}

const SOME_PATHS =
  "the code's steps depend on more than the variables, and the versions were compared along only some paths";

/** Unrelated hidden state multiplies the twins, so their states are limited by the graphs' size. */
const BUDGET = { least: 100_000, perState: 10 };
const PROGRESS_EVERY = 512;

export function comparePaths(before: Graph, after: Graph, options: PathOptions): PathComparison {
  const isHidden = [before, after].some(hasHiddenState);
  const hasCalls = before.edges.hasCalls && after.edges.hasCalls;
  if (!isHidden && !hasCalls) return { changes: [], doubt: undefined };

  const search = new TwinSearch(before, after, options);
  const isWhole = search.run();
  return { changes: search.changes.all(), doubt: isWhole ? undefined : SOME_PATHS };
}

/** The states to which one path leads in each version. All have the same variables. */
interface Twins {
  readonly old: readonly number[];
  readonly now: readonly number[];
  readonly via: { readonly from: Twins; readonly label: number } | undefined;
}

type Steps = readonly Step<number>[];

class TwinSearch {
  readonly changes: Changes;
  private readonly before: Graph;
  private readonly after: Graph;
  private readonly options: PathOptions;
  private readonly found: Map<string, Twins> = new Map();
  /** The number of states in all twins. */
  private size = 0;
  private isWhole = true;

  constructor(before: Graph, after: Graph, options: PathOptions) {
    this.before = before;
    this.after = after;
    this.options = options;
    this.changes = new Changes(options.labels);
  }

  /** @returns whether all paths were followed */
  run(): boolean {
    const { before, after, options } = this;
    const budget = BUDGET.least + BUDGET.perState * (before.count + after.count);
    this.start();

    let done = 0;
    for (const twins of this.found.values()) {
      if (this.size > budget || (++done % PROGRESS_EVERY === 0 && !options.goOn())) return false;
      this.expand(twins);
    }
    return this.isWhole;
  }

  private start(): void {
    const { before, after } = this;
    const old = new Map(before.initialKeys.map((key, n) => [key, n]));
    const pairs = after.initialKeys.map((key, n) => [old.get(key) ?? -1, n] as const);
    const isAlike = pairs.every(([other, n]) => before.initial[other] === after.initial[n]);
    if (isAlike && pairs.length === before.initial.length) {
      for (const [other, n] of pairs) this.visit([other], [n], undefined);
      return;
    }

    this.visit([...before.initial.keys()], [...after.initial.keys()], undefined);
    this.isWhole = [before, after].every(({ initial }) => new Set(initial).size === initial.length);
  }

  /** Pairs the states that have the same variables, unless they are beyond the model's bounds. */
  private visit(
    oldStates: readonly number[],
    newStates: readonly number[],
    via: Twins['via'],
  ): void {
    const { before, after } = this;
    const others = groupBy(distinct(oldStates), (n) => before.states[n]);
    for (const [variables, now] of groupBy(distinct(newStates), (n) => after.states[n])) {
      const old = others.get(variables);
      const key = `${old} ${now}`;
      if (old === undefined || this.found.has(key)) continue;
      if (!old.every((n) => before.edges.has(n)) || !now.every((n) => after.edges.has(n))) continue;
      this.found.set(key, { old, now, via });
      this.size += old.length + now.length;
    }
  }

  private expand(twins: Twins): void {
    const { before, after } = this;
    const old = twins.old.flatMap((n) => before.edges.from(n));
    const now = twins.now.flatMap((n) => after.edges.from(n));
    const internal = [ofKind(old, 'internal'), ofKind(now, 'internal')] as const;
    if (!isSame(labelsOf(internal[0]), labelsOf(internal[1]))) {
      this.isWhole = false;
      return;
    }

    const visible = byCalls(ofKind(old, 'visible'), ofKind(now, 'visible'));
    this.compare(twins, ...visible);
    this.follow(twins, ...visible);
    this.follow(twins, ...internal);
    this.followRefusals(twins, old, now);
  }

  private followRefusals(twins: Twins, old: Steps, now: Steps): void {
    const { before, after } = this;
    for (const label of labelsOf(ofKind([...old, ...now], 'refused'))) {
      const kinds = [old, now].map((steps) =>
        steps.filter((step) => step.label === label).map(({ kind }) => kind),
      );
      // A version that always accepts the call has not stayed where it is. If the other version
      // never accepts it, the path ends at a reported change.
      if (kinds.every((own) => own.length === 0 || own.includes('refused')))
        this.follow(twins, refusals(before, twins.old, label), refusals(after, twins.now, label));
      else if (kinds.every((own) => own.includes('visible'))) this.isWhole = false;
    }
  }

  private follow(from: Twins, old: Steps, now: Steps): void {
    const byLabel = groupBy(old, ({ label }) => label);
    for (const [label, steps] of groupBy(now, (step) => step.label)) {
      const others = byLabel.get(label) ?? [];
      if ([...others, ...steps].some(({ isInexact }) => isInexact)) this.isWhole = false;
      else this.visit(targetsOf(others), targetsOf(steps), { from, label });
    }
  }

  private compare(twins: Twins, old: Steps, now: Steps): void {
    const { before, after } = this;
    const results = ({ states }: Graph, steps: Steps): readonly number[] =>
      distinct(steps.map(({ label, to }) => stepOf(label, states[to] ?? 0)));
    const [from = 0] = twins.now;

    for (const step of differingSteps(results(before, old), results(after, now)))
      this.changes.add({ ...step, from, way: () => this.wayTo(twins) }, false);
  }

  private wayTo(end: Twins): Way {
    const path = [end];
    for (let { via } = end; via !== undefined; { via } = via.from) path.push(via.from);
    path.reverse();
    return {
      states: path.map(({ now: [n = 0] }) => this.after.states[n] ?? 0),
      labels: path.flatMap(({ via }) => via?.label ?? []),
    };
  }
}

const ofKind = (steps: Steps, wanted: Step<number>['kind']): Steps =>
  steps.filter(({ kind }) => kind === wanted);
const labelsOf = (steps: Steps): readonly number[] => distinct(steps.map(({ label }) => label));
const targetsOf = (steps: Steps): readonly number[] => steps.map(({ to }) => to);

/** A graph has no step for a refusal that changes nothing. */
function refusals({ edges }: Graph, states: readonly number[], label: number): Steps {
  return states.flatMap((n): Steps => {
    const steps = ofKind(edges.from(n), 'refused').filter((step) => step.label === label);
    return steps.length === 0 ? [{ label, kind: 'refused', to: n }] : steps;
  });
}

/** Labels the steps with the code's own actions, where both versions have the same ones. */
function byCalls(old: Steps, now: Steps): readonly [old: Steps, now: Steps] {
  const callsOf = (steps: Steps, wanted: number): readonly number[] =>
    distinct(steps.filter(({ label }) => label === wanted).map(({ call = wanted }) => call));
  const alike = labelsOf(now.filter(({ call }) => call !== undefined)).filter((label) =>
    isSame(callsOf(old, label), callsOf(now, label)),
  );

  const labelled = (step: Step<number>): Step<number> =>
    alike.includes(step.label) ? { ...step, label: step.call ?? step.label } : step;
  return [old.map(labelled), now.map(labelled)];
}
