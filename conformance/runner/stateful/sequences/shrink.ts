/**
 * Shortens a test sequence that has failed. Each candidate runs on a new system, and replaces the
 * sequence if it fails in fewer scheduler steps.
 */
import { stopwatch, sumOf } from '../../../support/index.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import { type Action, isFailure } from '../contract/contract.ts';
import { Stuck } from '../pending-work/waiter.ts';
import { inOneTick } from '../scheduler/steps.ts';
import type { SequenceRunner } from './runner.ts';
import {
  callCount,
  callsIn,
  costOf,
  type Segment,
  segmentsOf,
  stepsOf,
  type Vertex,
} from './state-graph.ts';

type Plan = readonly (readonly Action[])[];

/** Only a system that is slow to create reaches the time limit. */
const BUDGET = { runs: 600, seconds: 30 } as const;
/** With real I/O, a failure may depend on timing that no scheduler step controls. */
const CONFIRMATIONS = 3;

export class Shrinker {
  private readonly runner: SequenceRunner;
  private readonly original: readonly Segment[];
  private best: readonly Segment[];
  /** The vertex before each segment of the best sequence, once that has been repeated. */
  private vertices: readonly Vertex[] = [];
  private runs = 0;
  private readonly seconds: () => number = stopwatch();

  constructor(runner: SequenceRunner, failed: readonly Segment[]) {
    this.runner = runner;
    this.original = failed;
    this.best = failed;
  }

  /** @returns undefined if the failure does not recur */
  *run(): Coroutine<readonly Segment[] | undefined> {
    const again = yield* this.confirmed(this.original);
    if (again === undefined) return undefined;
    this.best = again;

    for (let before = Infinity; totalCost(this.best) < before; ) {
      before = totalCost(this.best);
      yield* this.takeShortcuts();
      yield* this.dropSegments();
      yield* this.simplifyRaces();
    }
    return this.best === again ? again : ((yield* this.confirmed(this.best)) ?? again);
  }

  private *confirmed(segments: readonly Segment[]): Coroutine<readonly Segment[] | undefined> {
    for (let left = CONFIRMATIONS; left > 0; left--) {
      const found = yield* this.failureOf(segments.map(stepsOf), true);
      if (found === undefined) continue;
      this.vertices = found.vertices;
      return found.segments;
    }
    return undefined;
  }

  /** Most failures need only their last segments, and the shortest way to the state before them. */
  private *takeShortcuts(): Coroutine<void> {
    const { oracle, start } = this.runner;
    for (let kept = 1; kept < this.best.length; kept += 1 + (kept >> 2)) {
      const isGoal = (vertex: Vertex): boolean => vertex === this.vertices.at(-kept);
      const route =
        oracle.graph.route(start, isGoal, ({ segment }) => callCount(segment) < 2) ??
        oracle.graph.route(start, isGoal, () => true);
      const segments = [...(route ?? []).map(({ segment }) => segment), ...this.best.slice(-kept)];
      if (route === undefined || totalCost(segments) >= totalCost(this.best)) continue;
      if (yield* this.tries(segments.map(stepsOf))) return;
    }
  }

  private *dropSegments(): Coroutine<void> {
    for (let size = this.best.length >> 1; size >= 1; size = size > 4 ? size >> 1 : size - 1)
      for (let at = 0; at + size < this.best.length; )
        if (!(yield* this.tries(this.plan.toSpliced(at, size)))) at += size > 2 ? size : 1;
  }

  private *simplifyRaces(): Coroutine<void> {
    for (let at = 0; at < this.best.length; at++)
      for (const simpler of simplerSegments(this.plan[at] ?? []))
        if (yield* this.tries(this.plan.toSpliced(at, 1, ...simpler))) break;
  }

  private get plan(): Plan {
    return this.best.map(stepsOf);
  }

  private *tries(plan: Plan): Coroutine<boolean> {
    // Each run of a call that is stuck costs the whole time limit.
    const last = this.best.at(-1)?.at(-1)?.seen;
    const isStuck = last !== undefined && isFailure(last) && last.cause instanceof Stuck;
    const limit = isStuck ? 1 : BUDGET.runs;
    if (this.runs >= limit || this.seconds() > BUDGET.seconds) return false;

    this.runs += 1;
    const found = yield* this.failureOf(plan, false);
    if (found === undefined || totalCost(found.segments) >= totalCost(this.best)) return false;
    this.best = found.segments;
    this.vertices = found.vertices;
    return true;
  }

  private *failureOf(
    plan: Plan,
    isPatient: boolean,
  ): Coroutine<
    { readonly segments: readonly Segment[]; readonly vertices: readonly Vertex[] } | undefined
  > {
    const { runner } = this;
    const vertices: Vertex[] = [];
    const { end, history } = yield* runner.run(function* (sequence) {
      for (const segment of plan) {
        const { vertex, history: before } = sequence;
        yield* runner.repeat(sequence, [segment]);
        if (sequence.history !== before) vertices.push(vertex);
      }
    }, isPatient);
    return end === 'wrong' ? { segments: segmentsOf(history), vertices } : undefined;
  }
}

function totalCost(segments: readonly Segment[]): number {
  return sumOf(segments, costOf);
}

/** The segments that may replace one segment, the simplest first. */
function simplerSegments(steps: readonly Action[]): readonly Plan[] {
  const calls = callsIn(steps);
  const [first, second] = calls;
  const without = steps.slice(1).map((_, i) => [steps.toSpliced(i + 1, 1)]);
  if (first === undefined) return without;
  if (second === undefined) return steps.length > 1 ? [[[first]], ...without] : [];
  const inRow = calls.map((call) => [call]);
  return [
    ...inRow.map((segment) => [segment]),
    inRow,
    inRow.toReversed(),
    [[inOneTick(first, second)]],
    ...without,
  ];
}
