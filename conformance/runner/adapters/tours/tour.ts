/** One system on its way through the specification's states. Each leg is compared as it ends. */
import { Random } from '../../../checker/index.ts';
import { once } from '../../../support/index.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import {
  type Action,
  type Failure,
  isFailure,
  type Moved,
  type Observation,
  type Tourer,
} from '../contract/contract.ts';
import { isCompletion } from '../scheduler/moves.ts';
import { callCount, type Leg, type Offer, Place, type Way } from './atlas.ts';
import type { Judge } from './judge.ts';
import { nextTurn, type Schedule, type View } from './schedules.ts';

/** What the tours of one stage share. */
export interface Terrain {
  readonly tourer: Tourer;
  readonly judge: Judge;
  /** Says why a call must not wait for a later action, or returns undefined if it may. */
  whyNoWait(call: Action): string | undefined;
  /** Called after each leg that was right. */
  onLeg(way: Way): void;
}

/** A leg that is still busy after this many moves has a call that never returns. */
const MAX_MOVES = 2000;

export class Tour implements View {
  /** The place after the last leg. */
  place: Place;
  /** What is possible there now. */
  offers: readonly Offer[] = [];
  way: Way | undefined;
  /** True if the system is new, or if its last leg was a single call from another place. */
  hasJustArrived = true;
  /** Set once the tour cannot go on. */
  end: 'wrong' | 'outside' | undefined;
  moves: readonly Action[] = [];
  hasRoomForPair = false;
  private readonly terrain: Terrain;
  private isBusy = false;

  constructor(terrain: Terrain, start: Place, seen: Observation) {
    this.terrain = terrain;
    this.place = start;
    this.see(seen);
  }

  isTick({ type }: Action): boolean {
    return this.terrain.tourer.ticks.has(type);
  }

  /**
   * Takes one leg. It is empty if the schedule has no possible move.
   * @throws TlaError
   */
  *take(schedule: Schedule): Coroutine<Leg> {
    const { tourer, judge } = this.terrain;
    const from = this.place;
    const planned = schedule.moves(this)[Symbol.iterator]();
    const random = once(() => Random.forRun(1, 0));
    const leg: Moved[] = [];
    const way = { leg, before: this.way };
    do {
      const move =
        planned.next().value ?? (this.isBusy ? nextTurn(this, leg.length, random) : undefined);
      if (move === undefined) break;
      this.way = way;
      leg.push(this.withoutHang(yield* tourer.take(move, schedule.choose ?? (() => 0))));
      if (leg.length >= MAX_MOVES) leg.splice(0, leg.length, ...neverEnding(leg));
      this.judge(leg);
    } while (this.isBusy && this.end === undefined);

    if (leg.length === 0) return leg;
    this.hasJustArrived = from !== this.place && callCount(leg) < 2;
    if (this.end === undefined) judge.atlas.link(from, this.place, leg);
    if (this.end !== 'wrong') this.terrain.onLeg(way);
    return leg;
  }

  private judge(leg: Leg): void {
    const move = leg.at(-1);
    if (move === undefined) return;
    const { seen, isVoid } = move;
    // The variables are compared only at the end of a race.
    const isCompared = isFailure(seen) || seen.isBusy !== true;
    const outcome = isVoid
      ? 'outside'
      : isCompared
        ? this.terrain.judge.after(this.place, move)
        : this.place;
    if (!(outcome instanceof Place)) this.end = outcome;
    else if (!isFailure(seen)) {
      this.place = outcome;
      this.see(seen);
    }
  }

  private see({ actions, isBusy = false, hasRoomForPair = false }: Observation): void {
    const { judge } = this.terrain;
    this.moves = actions ?? judge.live.actionsOf(0);
    this.isBusy = isBusy;
    this.hasRoomForPair = hasRoomForPair;
    if (!isBusy) this.offers = judge.offers(this.place, this.moves, this.way);
  }

  private withoutHang(move: Moved): Moved {
    const waits = isFailure(move.seen) ? undefined : move.seen.waits;
    const error = waits?.map((call) => this.terrain.whyNoWait(call)).find(Boolean);
    return error === undefined ? move : { ...move, seen: { error } };
  }
}

/** Cuts a leg that does not end after the start of its last call. */
function neverEnding(leg: Leg): Leg {
  const seen: Failure = {
    error:
      'from here on, a call never returns. It is deadlocked, or it awaits something that the binding does not wrap',
  };
  const early = leg.slice(0, SHOWN_MOVES);
  const last = Math.max(
    0,
    early.findLastIndex(({ action }) => !isCompletion(action)),
  );
  return early.slice(0, last + 1).map((move, i) => (i === last ? { ...move, seen } : move));
}

/** The calls that join later were started only to end the wait. */
const SHOWN_MOVES = 100;
