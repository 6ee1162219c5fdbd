/** What the tours of a stage try, in which order, and what they may spend on it. */
import { getOrCompute, groupBy } from '../../../support/index.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import { isCompletion } from '../scheduler/moves.ts';
import { followRefusals } from './aftermath.ts';
import type { Round, Spent } from './agenda.ts';
import type { Offer, Place } from './atlas.ts';
import { Race, Single } from './jobs.ts';
import type { Traveller } from './traveller.ts';

const UNLIMITED: Spent = { moves: Infinity, systems: Infinity };

/** The lengths of random tours, in turn. Short ones matter if the specification never goes back. */
const LENGTHS: readonly number[] = [100, 12, 50, 25];
/** The legs of the random tours: some for each step of the specification, within these bounds. */
const RANDOM_LEGS = { perStep: 2, least: 1500, most: 20_000 } as const;
/** The most legs of the tours that follow refused calls. */
const AFTER_REFUSALS = 2500;
/** The legs of one further tour, for a fault that needs a long history, such as a slow leak. */
const LONG_TOUR = 600;
/** The share of races among the legs of random tours. */
export const RACE_SHARE = 0.4;

/** The moves for each round of races. */
const MOVES = {
  calls: 2000,
  kinds: 12_000,
  arrivals: 4000,
  conflicts: 7000,
  others: 1500,
  random: 3000,
} as const;
/** Random schedules end early if each needs a new system, which may be slow to create. */
const SYSTEMS_FOR_RANDOM_SCHEDULES = 100;
const RACING_LEGS = 1000;
/** The random schedules of each race, after each pass over all races. */
const QUOTAS: readonly number[] = [2, 8, 32, 128];
/** This many races of each kind come before all others. */
const OF_EACH_KIND = 2;

/** Tries every call in every state, with all of its choices, and then other histories. */
export function* tourSingleCalls(traveller: Traveller): Coroutine<void> {
  const singles = new Map<Offer, Single>();
  const { conflicts, judge, spent } = traveller;
  const round: Round<Single> = {
    jobsAt(place) {
      // A call that is refused does not leave the place, so it costs no way back.
      const leaves = ({ action }: Offer): number => Number(conflicts.hasEffect(place, action));
      const offers = [...place.offers.values()].sort((a, b) => leaves(a) - leaves(b));
      return offers.map((offer) => getOrCompute(singles, offer, () => new Single(offer)));
    },
    wants: (job) => !job.isDone,
    until: UNLIMITED,
  };

  yield* traveller.cover(round);
  const { perStep, least, most } = RANDOM_LEGS;
  const legs = Math.min(most, Math.max(least, perStep * judge.steps));
  const end = spent.legs + legs;
  yield* wander(traveller, legs, 0);
  // Long random tours show most hidden damage in a small model. If the model's constraints have cut
  // them short, the tours after refusals get their remaining legs.
  yield* followRefusals(traveller, Math.min(AFTER_REFUSALS, judge.steps + end - spent.legs));
  yield* traveller.wander(LONG_TOUR, 0);
  // Hidden state may have led to new places.
  yield* traveller.cover(round);
  for (const place of judge.atlas.places.values())
    if (round.jobsAt(place).every(({ isDone }) => isDone))
      judge.live.noteAllTried(place.pair.state);
}

function* wander(traveller: Traveller, legs: number, raceShare: number): Coroutine<void> {
  const { options, judge } = traveller;
  const types = [...judge.live.steps.offered];
  for (let tours = 0, left = legs; left > 0; tours++) {
    const length = Math.min(left, LENGTHS[tours % LENGTHS.length] ?? left);
    // As in swarm testing, a tour without some calls builds up what these calls would undo.
    const isSwarm = raceShare === 0 && Math.floor(tours / LENGTHS.length) % 2 === 1;
    const rare = isSwarm ? types.filter(() => options.random.below(3) === 0) : [];
    yield* traveller.wander(length, raceShare, rare);
    left -= length;
  }
}

/** The ordered pairs of calls that conflict in the states that were reached. */
export interface RaceCoverage {
  readonly tried: number;
  readonly all: number;
  /** True if the budget has left out a state, a conflict, or an interruption of one. */
  readonly isCut: boolean;
}

export interface RaceOptions {
  /** True to try every pair of calls in every state, whatever that costs. */
  readonly triesAllPairs: boolean;
}

interface Races {
  readonly alone: readonly Race[];
  readonly conflicts: readonly Race[];
  readonly others: readonly Race[];
}

/**
 * Races calls, the likeliest races first. No budget suffices for all races of a large model, so the
 * first rounds spread theirs over the kinds of races, and then over the states.
 */
export class RaceRounds {
  private readonly traveller: Traveller;
  private readonly options: RaceOptions;
  private readonly known: Map<Offer, Map<Offer | undefined, Race>> = new Map();
  private readonly lastRaces: Map<Place, { readonly found: number; readonly races: Races }> =
    new Map();
  private readonly kinds: Map<Race, string> = new Map();

  constructor(traveller: Traveller, options: RaceOptions) {
    this.traveller = traveller;
    this.options = options;
  }

  *run(): Coroutine<RaceCoverage> {
    const { traveller, options } = this;
    const isNew = (race: Race): boolean => race.attempts === 0;
    const isUninterrupted = (race: Race): boolean => !race.isInterrupted;
    const limit = (moves: number): Spent =>
      options.triesAllPairs ? UNLIMITED : { ...UNLIMITED, moves: traveller.spent.moves + moves };

    const hasAllStates = yield* traveller.cover({
      jobsAt: (place) => this.callsAt(place),
      wants: isNew,
      until: limit(MOVES.calls),
    });
    const ofKinds = yield* this.coverKinds(limit(MOVES.kinds));
    yield* this.coverOnArrival(ofKinds, limit(MOVES.arrivals));
    const until = limit(MOVES.conflicts);
    const jobsAt = (place: Place): readonly Race[] => this.shuffled(this.likelyAt(place));
    yield* traveller.cover({ jobsAt, wants: isNew, until });
    const hasAllConflicts = yield* traveller.cover({ jobsAt, wants: isUninterrupted, until });
    yield* traveller.cover({
      jobsAt: (place) => this.shuffled(this.racesAt(place).others),
      wants: isUninterrupted,
      until: limit(MOVES.others),
    });

    const { moves, systems } = traveller.spent;
    const last = { moves: moves + MOVES.random, systems: systems + SYSTEMS_FOR_RANDOM_SCHEDULES };
    for (const quota of QUOTAS) {
      const wants = (race: Race): boolean => !race.isDone && race.randomAttempts < quota;
      yield* traveller.cover({ jobsAt, wants, until: last });
    }
    const places = [...traveller.judge.atlas.places.values()];
    const conflicts = places.flatMap((place) => this.racesAt(place).conflicts);
    yield* wander(traveller, RACING_LEGS, RACE_SHARE);
    return {
      tried: conflicts.filter((race) => !isNew(race)).length,
      all: conflicts.length,
      isCut: !hasAllStates || !hasAllConflicts,
    };
  }

  /**
   * A kind is a pair of actions, with the times at which each has an effect, and with equal or
   * different arguments.
   * @returns the races that it has chosen
   */
  private *coverKinds(until: Spent): Coroutine<ReadonlySet<Race>> {
    const chosen = new Map<string | undefined, Set<Race>>();
    const alike = (race: Race): Set<Race> =>
      getOrCompute(chosen, this.kinds.get(race), () => new Set());
    yield* this.traveller.cover({
      jobsAt: (place) => this.likelyAt(place),
      wants: (race) =>
        !race.isInterrupted && (alike(race).has(race) || alike(race).size < OF_EACH_KIND),
      onAttempt: (race) => void alike(race).add(race),
      until,
    });
    return new Set([...chosen.values()].flatMap((races) => [...races]));
  }

  /**
   * Earlier attempts in a place leave hidden state behind, such as a warm cache, with which a call
   * takes another path. So these races are tried again right after the place has been entered.
   */
  private *coverOnArrival(chosen: ReadonlySet<Race>, until: Spent): Coroutine<void> {
    const { random } = this.traveller.options;
    const twins = new Map<Race, Race>();
    const twinOf = (race: Race): Race =>
      getOrCompute(twins, race, () => new Race(race.offers, random, true));
    yield* this.traveller.cover({
      jobsAt: (place) =>
        this.racesAt(place)
          .conflicts.filter((race) => chosen.has(race))
          .map(twinOf),
      wants: (race) => !race.isInterrupted,
      until,
    });
  }

  /** The single calls that lead to the other states. */
  private callsAt(place: Place): readonly Race[] {
    const { conflicts, tourer } = this.traveller;
    const isWanted = ({ action }: Offer): boolean =>
      tourer.ticks.has(action.type) || conflicts.hasEffect(place, action);
    return [...place.offers.values()].filter(isWanted).map((offer) => this.race(place, offer));
  }

  private likelyAt(place: Place): readonly Race[] {
    const { conflicts, alone } = this.racesAt(place);
    return [...conflicts, ...alone];
  }

  /** The races of a place change only if the tours find further calls, or further async ones. */
  private racesAt(place: Place): Races {
    const { options, tourer } = this.traveller;
    const found = place.offers.size + options.asyncTypes.size + tourer.ticks.size;
    const last = this.lastRaces.get(place);
    const races = last?.found === found ? last.races : this.newRacesAt(place);
    this.lastRaces.set(place, { found, races });
    return races;
  }

  private newRacesAt(place: Place): Races {
    const { traveller } = this;
    const { conflicts, tourer, judge, options } = traveller;
    const alone = this.callsAt(place);
    // Only single calls are needed to show which order an earlier race had.
    if (judge.live.at(place.pair.state).open !== undefined)
      return { alone, conflicts: [], others: [] };

    const offers = [...place.offers.values()];
    // After a call that leaves no work, a second call is no different from a later one. Time passes
    // in the pauses of every race, so it is never the second call.
    const firsts = offers.filter(({ action }) => options.asyncTypes.has(action.type));
    const seconds = offers.filter(
      ({ action }) => !isCompletion(action) && !tourer.ticks.has(action.type),
    );
    const pairs = firsts
      .flatMap((first) => seconds.map((second) => [first, second] as const))
      .filter(([first, second]) => traveller.mayOverlap(first.action, second.action))
      // A race between different calls is easier to read, so it comes first.
      .sort(([a, b], [c, d]) => Number(a === b) - Number(c === d));
    const isConflict = ([first, second]: readonly [Offer, Offer]): boolean =>
      conflicts.between(place, first.action, second.action);
    const groups = groupBy(pairs, isConflict);
    const racesOf = (key: boolean): readonly Race[] =>
      groups.get(key)?.map(([first, second]) => this.race(place, first, second)) ?? [];
    return { alone, conflicts: racesOf(true), others: racesOf(false) };
  }

  private race(place: Place, first: Offer, second?: Offer): Race {
    const { conflicts, options } = this.traveller;
    const ofFirst = getOrCompute(this.known, first, () => new Map<Offer | undefined, Race>());
    return getOrCompute(ofFirst, second, () => {
      const offers = second === undefined ? ([first] as const) : ([first, second] as const);
      const race = new Race(offers, options.random);
      const parts = offers.map(
        ({ action }) => `${action.type} ${conflicts.effectsOverTime(place, action)}`,
      );
      const subjects = new Set(offers.map(({ action }) => JSON.stringify({ ...action, type: '' })));
      this.kinds.set(race, `${parts} ${subjects.size}`);
      return race;
    });
  }

  private shuffled(races: readonly Race[]): readonly Race[] {
    const { random } = this.traveller.options;
    return races
      .map((race) => ({ race, rank: random.below(2 ** 30) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ race }) => race);
  }
}
