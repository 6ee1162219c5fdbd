/** Runs tours: to the places where jobs are left, or at random. */
import type { Random } from '../../../checker/index.ts';
import { getOrCompute, groupBy } from '../../../support/index.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import { type Action, isFailure } from '../contract/contract.ts';
import { MAX_DEPTH, tooDeep } from '../model/merge.ts';
import { isCompletion, PHASE } from '../scheduler/moves.ts';
import { Agenda, type Round, type Spent } from './agenda.ts';
import {
  callCount,
  type Leg,
  type Link,
  legsOf,
  movesOf,
  type Offer,
  type Place,
  type Way,
} from './atlas.ts';
import { Conflicts } from './conflicts.ts';
import type { Job } from './jobs.ts';
import type { Judge } from './judge.ts';
import { decided, repeated, type Schedule } from './schedules.ts';
import { type Terrain, Tour } from './tour.ts';

export interface TravelOptions extends Pick<Terrain, 'tourer' | 'whyNoWait'> {
  readonly random: Random;
  /** True to wait longer for real I/O. */
  readonly isPatient: boolean;
  /** The tours end once they have found more states of the specification than this. */
  readonly maxStates: number;
  readonly detectsGrowth: boolean;
  /** The types of the actions to take seldom. */
  readonly rare: readonly string[];
  /** The types of the actions that have left work for later, in this stage or an earlier one. */
  readonly asyncTypes: Set<string>;
  /** Called regularly. It may throw to interrupt the tours. */
  onProgress(): void;
}

/** Ends the tours of a stage. Without a way, they have reached the limit on states. */
export class Halt extends Error {
  readonly way: Way | undefined;

  constructor(way?: Way) {
    super('internal: the test sequences have ended');
    this.way = way;
  }
}

/** A tour ends this many legs after its first job. A longer one would be slow to shrink. */
const TOUR_LENGTH = 100;
/** A race may leave hidden damage, so each tour ends with this many random calls. */
const LAST_CALLS = 4;
const PROGRESS_EVERY = 64;

export class Traveller implements Terrain {
  readonly tourer: Terrain['tourer'];
  readonly judge: Judge;
  readonly conflicts: Conflicts;
  readonly options: TravelOptions;
  readonly start: Place;
  readonly spent: { moves: number; systems: number; legs: number; races: number } = {
    moves: 0,
    systems: 0,
    legs: 0,
    races: 0,
  };
  /** The number of jobs whose place could not be reached again. */
  missed = 0;
  /** For each type of call that has waited for a later action, the first way on which it did. */
  readonly waits: Map<string, Way> = new Map();
  /** The types of the waiting calls that have returned. */
  readonly resumed: Set<string> = new Set();
  whyNoWait: Terrain['whyNoWait'];

  constructor(judge: Judge, start: Place, options: TravelOptions) {
    this.tourer = options.tourer;
    this.whyNoWait = options.whyNoWait;
    this.judge = judge;
    this.start = start;
    this.options = options;
    this.conflicts = new Conflicts(judge.live);
  }

  onLeg(way: Way): void {
    const { spent, options } = this;
    const { leg } = way;
    spent.moves += leg.length;
    spent.races += Number(callCount(leg) > 1);
    const [first] = leg;
    if (first !== undefined && (first.isAsync || leg.length > 1))
      options.asyncTypes.add(first.action.type);

    const seen = leg.at(-1)?.seen;
    if (seen !== undefined && !isFailure(seen)) {
      for (const { type } of seen.waits ?? []) getOrCompute(this.waits, type, () => way);
      for (const { type } of seen.resumes ?? []) this.resumed.add(type);
    }
    if (++spent.legs % PROGRESS_EVERY === 0) options.onProgress();
  }

  /**
   * Runs one tour on a new system.
   * @throws Unfinished if that system starts in another state than the first one
   */
  *tour(
    travel: (tour: Tour) => Coroutine<void>,
    isPatient: boolean = this.options.isPatient,
  ): Coroutine<Tour> {
    const { tourer, judge } = this;
    let hasFailed = true;
    try {
      const tour = new Tour(this, this.start, judge.live.sameStart(yield* tourer.open(isPatient)));
      this.spent.systems += 1;
      this.options.onProgress();
      yield* travel(tour);
      hasFailed = tour.end === 'wrong';
      return tour;
    } finally {
      yield* tourer.release(hasFailed);
    }
  }

  /** Takes these legs again, as far as that is possible. */
  *repeat(tour: Tour, legs: readonly (readonly Action[])[]): Coroutine<void> {
    for (const leg of legs) if (tour.end === undefined) yield* tour.take(repeated(leg));
  }

  /**
   * Tours until a round has no jobs left.
   * @returns false if it has reached its limit first
   * @throws Halt
   */
  *cover<J extends Job>(round: Round<J>): Coroutine<boolean> {
    const agenda = new Agenda(round);
    let isStalled = false;
    for (;;) {
      const job = agenda.anyJob(this.judge.atlas.places.values());
      if (job === undefined) return true;
      if (this.hasSpent(round.until) || this.spent.systems >= round.until.systems) return false;

      // Hidden state may have led the last tour astray, so this one repeats the way to a job.
      const way = isStalled ? legsOf(job.offers[0].way) : [];
      const { attempts } = agenda;
      yield* this.checked((tour) => this.work(tour, way, agenda));
      const hasWorked = agenda.attempts > attempts;
      if (isStalled && !hasWorked) {
        job.isMissed = true;
        // A place may be in reach only by a race, and its races are then tried in other rounds.
        if (!job.needsArrival) this.missed += 1;
      }
      isStalled = !isStalled && !hasWorked;
    }
  }

  /**
   * Takes random legs, for the bugs that need a history which the specification does not show.
   * @param raceShare the share of the legs that are races
   * @param rare the types of the actions to take seldom
   * @throws Halt
   */
  *wander(length: number, raceShare: number, rare?: readonly string[]): Coroutine<void> {
    yield* this.checked((tour) => this.randomLegs(tour, length, raceShare, rare));
  }

  private hasSpent({ moves }: Spent): boolean {
    return this.spent.moves >= moves;
  }

  /** Runs one tour. @throws Halt if it fails */
  *checked(travel: (tour: Tour) => Coroutine<void>): Coroutine<void> {
    const tour = yield* this.tour(travel);
    if (tour.end === 'wrong') throw new Halt(tour.way);
    if (this.judge.atlas.places.size > this.options.maxStates) throw new Halt();
  }

  private *work<J extends Job>(
    tour: Tour,
    way: readonly Leg[],
    agenda: Agenda<J>,
  ): Coroutine<void> {
    yield* this.repeat(tour, way.map(movesOf));
    // The places whose jobs are not on offer in this tour, and the links that have led elsewhere.
    const avoided = new Set<Place | Link>();
    // The links by which it has left a place since its last job. It may come back only by a race.
    const left = new Set<Link>();
    let limit = Infinity;
    while (
      tour.end === undefined &&
      this.spent.legs < limit &&
      !this.hasSpent(agenda.round.until)
    ) {
      const job = agenda.jobAt(tour.place, tour.offers);
      if (job?.needsArrival && !tour.hasJustArrived) {
        if (!(yield* this.leave(tour, left))) break;
        continue;
      }
      if (job !== undefined) {
        limit = Math.min(limit, this.spent.legs + TOUR_LENGTH);
        left.clear();
        agenda.attempts += 1;
        agenda.round.onAttempt?.(job);
        yield* this.attempt(tour, job);
        continue;
      }

      if (agenda.jobAt(tour.place) !== undefined) avoided.add(tour.place);
      const route = this.judge.atlas.route(
        tour.place,
        (place) => !avoided.has(place) && agenda.jobAt(place) !== undefined,
        (link) => !avoided.has(link),
      );
      if (route === undefined) break;
      if (this.options.detectsGrowth && tour.place === this.start && route.length > MAX_DEPTH)
        throw tooDeep();
      const astray = yield* this.follow(tour, route);
      if (astray !== undefined) avoided.add(astray);
    }
    yield* this.randomLegs(tour, LAST_CALLS, 0);
  }

  *attempt(tour: Tour, job: Job): Coroutine<void> {
    const leg = yield* tour.take(job.schedule());
    const passesTime = (move: Action): boolean => move[PHASE] === 'fire' || tour.isTick(move);
    const hasTime = leg.some(
      ({ seen }) => !isFailure(seen) && seen.isBusy && seen.actions?.some(passesTime),
    );
    job.learn(leg, hasTime);
    if (tour.end === 'outside' && job.offers[1] === undefined) job.offers[0].isExit = true;
    if (job.offers[1] !== undefined) yield* this.lookForDamage(tour, job);
  }

  /**
   * A race may spoil a cache, which only a read shows, and which the next write repairs. So those
   * of its calls that now change nothing are made again, or else one other such call.
   */
  private *lookForDamage(tour: Tour, { offers }: Job): Coroutine<void> {
    // Without `returns`, such a call mostly shows nothing.
    if (this.judge.live.description.returns === undefined) return;
    const isRead = ({ action }: Offer): boolean => !this.conflicts.hasEffect(tour.place, action);
    const reads = tour.offers.filter(isRead);
    const own = reads.filter(({ key }) => offers.some((offer) => offer?.key === key));
    const calls = own.length > 0 ? own : [this.options.random.pick(reads) ?? []].flat();
    yield* this.repeat(
      tour,
      calls.map(({ action }) => [action]),
    );
  }

  /**
   * Takes a call to another place, from which the tour can come back.
   * @returns false if there is none
   */
  private *leave(tour: Tour, left: Set<Link>): Coroutine<boolean> {
    const { place } = tour;
    const link = this.options.random.pick(
      [...place.links.values()].filter((one) => !left.has(one)),
    );
    if (link === undefined) return false;
    left.add(link);
    yield* this.follow(tour, [link]);
    return true;
  }

  /** @returns the link that has led elsewhere, if any */
  private *follow(tour: Tour, route: readonly Link[]): Coroutine<Link | undefined> {
    for (const link of route) {
      yield* tour.take(repeated(movesOf(link.leg)));
      if (tour.end !== undefined || tour.place !== link.to) return link;
    }
    return undefined;
  }

  *randomLegs(
    tour: Tour,
    length: number,
    raceShare: number,
    rare: readonly string[] = this.options.rare,
  ): Coroutine<void> {
    const { random } = this.options;
    // Tours differ in how often they make calls that should do nothing.
    const refusals = random.pick([1, 3, 6]) ?? 1;
    for (let left = length; left > 0 && tour.end === undefined; left--) {
      const first = this.randomCall(tour, random.below(10) < refusals, rare);
      if (first === undefined) return;
      const isRace = random.below(100) < 100 * raceShare && this.options.asyncTypes.has(first.type);
      const second = isRace ? this.randomCall(tour, random.below(10) < refusals, rare) : undefined;
      yield* tour.take(this.randomSchedule(first, second));
    }
  }

  private randomSchedule(first: Action, second: Action | undefined): Schedule {
    const decide = (count: number): number => this.options.random.below(count);
    const isRace = second !== undefined && !isCompletion(second) && this.mayOverlap(first, second);
    return decided(isRace ? [first, second] : [first], decide);
  }

  mayOverlap(first: Action, second: Action): boolean {
    const { concurrency = 1, neverOverlap = [] } = this.judge.live.description;
    const isRuledOut = ([a, b]: readonly string[]): boolean =>
      (a === first.type && b === second.type) || (a === second.type && b === first.type);
    return concurrency > 1 && !neverOverlap.some(isRuledOut);
  }

  /** The type is drawn first, because one action may have hundreds of arguments. */
  private randomCall(
    { place, offers }: Tour,
    mayBeRefused: boolean,
    rare: readonly string[],
  ): Action | undefined {
    const { random } = this.options;
    const isUsual = ({ action }: Offer): boolean => !rare.includes(action.type);
    const filters: readonly ((offer: Offer) => boolean)[] = [
      ({ isExit }) => isExit !== true,
      (offer) => rare.length === 0 || random.below(10) === 0 || isUsual(offer),
      // A tick may change only what the specification does not show.
      ({ action }) =>
        mayBeRefused ||
        this.tourer.ticks.has(action.type) ||
        this.conflicts.hasEffect(place, action),
    ];
    const options = filters.reduce((all, filter) => {
      const some = all.filter(filter);
      return some.length > 0 ? some : all;
    }, offers);
    const byType = groupBy(options, ({ action }) => action.type);
    return random.pick(random.pick([...byType.values()]) ?? [])?.action;
  }
}
