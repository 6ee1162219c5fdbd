/**
 * Shortens a tour that has failed. Each candidate runs on a new system, and replaces the tour if it
 * fails in fewer moves.
 */
import { stopwatch, sumOf } from '../../../support/index.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import { type Action, isFailure } from '../contract/contract.ts';
import { Stuck } from '../pending-work/waiter.ts';
import { inOneTick } from '../scheduler/moves.ts';
import { callCount, callsIn, costOf, type Leg, legsOf, movesOf, type Place } from './atlas.ts';
import type { Traveller } from './traveller.ts';

type Plan = readonly (readonly Action[])[];

/** Only a system that is slow to create reaches the time limit. */
const BUDGET = { runs: 600, seconds: 30 } as const;
/** With real I/O, a failure may depend on timing that no move controls. */
const CONFIRMATIONS = 3;

export class Shrinker {
  private readonly traveller: Traveller;
  private readonly original: readonly Leg[];
  private best: readonly Leg[];
  /** The place before each leg of the best tour, once that has been repeated. */
  private places: readonly Place[] = [];
  private runs = 0;
  private readonly seconds: () => number = stopwatch();

  constructor(traveller: Traveller, failed: readonly Leg[]) {
    this.traveller = traveller;
    this.original = failed;
    this.best = failed;
  }

  /** @returns undefined if the failure does not recur */
  *run(): Coroutine<readonly Leg[] | undefined> {
    const again = yield* this.confirmed(this.original);
    if (again === undefined) return undefined;
    this.best = again;

    for (let before = Infinity; totalCost(this.best) < before; ) {
      before = totalCost(this.best);
      yield* this.takeShortcuts();
      yield* this.dropLegs();
      yield* this.simplifyRaces();
    }
    return this.best === again ? again : ((yield* this.confirmed(this.best)) ?? again);
  }

  private *confirmed(legs: readonly Leg[]): Coroutine<readonly Leg[] | undefined> {
    for (let left = CONFIRMATIONS; left > 0; left--) {
      const found = yield* this.failureOf(legs.map(movesOf), true);
      if (found === undefined) continue;
      this.places = found.places;
      return found.legs;
    }
    return undefined;
  }

  /** Most failures need only their last legs, and the shortest way to the state before them. */
  private *takeShortcuts(): Coroutine<void> {
    const { judge, start } = this.traveller;
    for (let kept = 1; kept < this.best.length; kept += 1 + (kept >> 2)) {
      const isGoal = (place: Place): boolean => place === this.places.at(-kept);
      const route =
        judge.atlas.route(start, isGoal, ({ leg }) => callCount(leg) < 2) ??
        judge.atlas.route(start, isGoal, () => true);
      const legs = [...(route ?? []).map(({ leg }) => leg), ...this.best.slice(-kept)];
      if (route === undefined || totalCost(legs) >= totalCost(this.best)) continue;
      if (yield* this.tries(legs.map(movesOf))) return;
    }
  }

  private *dropLegs(): Coroutine<void> {
    for (let size = this.best.length >> 1; size >= 1; size = size > 4 ? size >> 1 : size - 1)
      for (let at = 0; at + size < this.best.length; )
        if (!(yield* this.tries(this.plan.toSpliced(at, size)))) at += size > 2 ? size : 1;
  }

  private *simplifyRaces(): Coroutine<void> {
    for (let at = 0; at < this.best.length; at++)
      for (const simpler of simplerLegs(this.plan[at] ?? []))
        if (yield* this.tries(this.plan.toSpliced(at, 1, ...simpler))) break;
  }

  private get plan(): Plan {
    return this.best.map(movesOf);
  }

  private *tries(plan: Plan): Coroutine<boolean> {
    // Each run of a call that is stuck costs the whole time limit.
    const last = this.best.at(-1)?.at(-1)?.seen;
    const isStuck = last !== undefined && isFailure(last) && last.cause instanceof Stuck;
    const limit = isStuck ? 1 : BUDGET.runs;
    if (this.runs >= limit || this.seconds() > BUDGET.seconds) return false;

    this.runs += 1;
    const found = yield* this.failureOf(plan, false);
    if (found === undefined || totalCost(found.legs) >= totalCost(this.best)) return false;
    this.best = found.legs;
    this.places = found.places;
    return true;
  }

  private *failureOf(
    plan: Plan,
    isPatient: boolean,
  ): Coroutine<{ readonly legs: readonly Leg[]; readonly places: readonly Place[] } | undefined> {
    const { traveller } = this;
    const places: Place[] = [];
    const { end, way } = yield* traveller.tour(function* (tour) {
      for (const leg of plan) {
        const { place, way: before } = tour;
        yield* traveller.repeat(tour, [leg]);
        if (tour.way !== before) places.push(place);
      }
    }, isPatient);
    return end === 'wrong' ? { legs: legsOf(way), places } : undefined;
  }
}

function totalCost(legs: readonly Leg[]): number {
  return sumOf(legs, costOf);
}

/** The legs that may replace one leg, the simplest first. */
function simplerLegs(moves: readonly Action[]): readonly Plan[] {
  const calls = callsIn(moves);
  const [first, second] = calls;
  const without = moves.slice(1).map((_, i) => [moves.toSpliced(i + 1, 1)]);
  if (first === undefined) return without;
  if (second === undefined) return moves.length > 1 ? [[[first]], ...without] : [];
  const inRow = calls.map((call) => [call]);
  return [
    ...inRow.map((leg) => [leg]),
    inRow,
    inRow.toReversed(),
    [[inOneTick(first, second)]],
    ...without,
  ];
}
