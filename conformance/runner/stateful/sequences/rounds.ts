/** What the test sequences of a stage try, in which order, and what they may spend on it. */
import { getOrCompute, groupBy } from '../../../support/index.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import { isCompletion } from '../scheduler/steps.ts';
import type { Round, Spent } from './job-queue.ts';
import { Race, Single } from './jobs.ts';
import { followRefusals } from './refusals.ts';
import type { SequenceRunner } from './runner.ts';
import type { Offer, Vertex } from './state-graph.ts';

const UNLIMITED: Spent = { steps: Infinity, systems: Infinity };

/**
 * The lengths of random sequences, in turn. Short ones matter if the specification never goes back.
 */
const LENGTHS: readonly number[] = [100, 12, 50, 25];
/**
 * The segments of the random sequences: some for each step of the specification, within these
 * bounds.
 */
const RANDOM_SEGMENTS = { perTransition: 2, least: 1500, most: 20_000 } as const;
/** The most segments of the sequences that follow refused calls. */
const AFTER_REFUSALS = 2500;
/**
 * The segments of one further sequence, for a fault that needs a long history, such as a slow leak.
 */
const LONG_SEQUENCE = 600;
/** The share of races among the segments of random sequences. */
export const RACE_SHARE = 0.4;

/** The scheduler steps for each round of races. */
const STEPS = {
  calls: 2000,
  kinds: 12_000,
  arrivals: 4000,
  conflicts: 7000,
  others: 1500,
  random: 3000,
} as const;
/** Random schedules end early if each needs a new system, which may be slow to create. */
const SYSTEMS_FOR_RANDOM_SCHEDULES = 100;
const RACING_SEGMENTS = 1000;
/** The random schedules of each race, after each pass over all races. */
const QUOTAS: readonly number[] = [2, 8, 32, 128];
/** This many races of each kind come before all others. */
const OF_EACH_KIND = 2;

/** Tries every call in every state, with all of its choices, and then other histories. */
export function* testSingleCalls(runner: SequenceRunner): Coroutine<void> {
  const singles = new Map<Offer, Single>();
  const { conflicts, oracle, spent } = runner;
  const round: Round<Single> = {
    jobsAt(vertex) {
      // A call that is refused does not leave the vertex, so it costs no way back.
      const leaves = ({ action }: Offer): number => Number(conflicts.hasEffect(vertex, action));
      const offers = [...vertex.offers.values()].sort((a, b) => leaves(a) - leaves(b));
      return offers.map((offer) => getOrCompute(singles, offer, () => new Single(offer)));
    },
    wants: (job) => !job.isDone,
    until: UNLIMITED,
  };

  yield* runner.cover(round);
  const { perTransition, least, most } = RANDOM_SEGMENTS;
  const segments = Math.min(most, Math.max(least, perTransition * oracle.transitions));
  const end = spent.segments + segments;
  yield* runRandomSequences(runner, segments, 0);
  // Long random sequences show most hidden damage in a small model. If the model's constraints have
  // cut them short, the sequences after refusals get their remaining segments.
  yield* followRefusals(
    runner,
    Math.min(AFTER_REFUSALS, oracle.transitions + end - spent.segments),
  );
  yield* runner.runLong(LONG_SEQUENCE, []);
  // Hidden state may have led to new vertices.
  yield* runner.cover(round);
  for (const vertex of oracle.graph.vertices.values())
    if (round.jobsAt(vertex).every(({ isDone }) => isDone))
      oracle.live.noteAllTried(vertex.pair.state);
}

function* runRandomSequences(
  runner: SequenceRunner,
  segments: number,
  raceShare: number,
): Coroutine<void> {
  const { options, oracle } = runner;
  const types = [...oracle.live.steps.offered];
  for (let sequences = 0, left = segments; left > 0; sequences++) {
    const length = Math.min(left, LENGTHS[sequences % LENGTHS.length] ?? left);
    // As in swarm testing, a sequence without some calls builds up what these calls would undo.
    const isSwarm = raceShare === 0 && Math.floor(sequences / LENGTHS.length) % 2 === 1;
    const rare = isSwarm ? types.filter(() => options.random.below(3) === 0) : [];
    yield* runner.runRandom(length, raceShare, rare);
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
  private readonly runner: SequenceRunner;
  private readonly options: RaceOptions;
  private readonly known: Map<Offer, Map<Offer | undefined, Race>> = new Map();
  private readonly lastRaces: Map<Vertex, { readonly found: number; readonly races: Races }> =
    new Map();
  private readonly kinds: Map<Race, string> = new Map();

  constructor(runner: SequenceRunner, options: RaceOptions) {
    this.runner = runner;
    this.options = options;
  }

  *run(): Coroutine<RaceCoverage> {
    const { runner, options } = this;
    const isNew = (race: Race): boolean => race.attempts === 0;
    const isUninterrupted = (race: Race): boolean => !race.isInterrupted;
    const limit = (steps: number): Spent =>
      options.triesAllPairs ? UNLIMITED : { ...UNLIMITED, steps: runner.spent.steps + steps };

    const hasAllStates = yield* runner.cover({
      jobsAt: (vertex) => this.callsAt(vertex),
      wants: isNew,
      until: limit(STEPS.calls),
    });
    const ofKinds = yield* this.coverKinds(limit(STEPS.kinds));
    yield* this.coverOnArrival(ofKinds, limit(STEPS.arrivals));
    const until = limit(STEPS.conflicts);
    const jobsAt = (vertex: Vertex): readonly Race[] => this.shuffled(this.likelyAt(vertex));
    yield* runner.cover({ jobsAt, wants: isNew, until });
    const hasAllConflicts = yield* runner.cover({ jobsAt, wants: isUninterrupted, until });
    yield* runner.cover({
      jobsAt: (vertex) => this.shuffled(this.racesAt(vertex).others),
      wants: isUninterrupted,
      until: limit(STEPS.others),
    });

    const { steps, systems } = runner.spent;
    const last = { steps: steps + STEPS.random, systems: systems + SYSTEMS_FOR_RANDOM_SCHEDULES };
    for (const quota of QUOTAS) {
      const wants = (race: Race): boolean => !race.isDone && race.randomAttempts < quota;
      yield* runner.cover({ jobsAt, wants, until: last });
    }
    const vertices = [...runner.oracle.graph.vertices.values()];
    const conflicts = vertices.flatMap((vertex) => this.racesAt(vertex).conflicts);
    yield* runRandomSequences(runner, RACING_SEGMENTS, RACE_SHARE);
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
    yield* this.runner.cover({
      jobsAt: (vertex) => this.likelyAt(vertex),
      wants: (race) =>
        !race.isInterrupted && (alike(race).has(race) || alike(race).size < OF_EACH_KIND),
      onAttempt: (race) => void alike(race).add(race),
      until,
    });
    return new Set([...chosen.values()].flatMap((races) => [...races]));
  }

  /**
   * Earlier attempts at a vertex leave hidden state behind, such as a warm cache, with which a call
   * takes another path. So these races are tried again right after the vertex has been entered.
   */
  private *coverOnArrival(chosen: ReadonlySet<Race>, until: Spent): Coroutine<void> {
    const { random } = this.runner.options;
    const twins = new Map<Race, Race>();
    const twinOf = (race: Race): Race =>
      getOrCompute(twins, race, () => new Race(race.offers, random, true));
    yield* this.runner.cover({
      jobsAt: (vertex) =>
        this.racesAt(vertex)
          .conflicts.filter((race) => chosen.has(race))
          .map(twinOf),
      wants: (race) => !race.isInterrupted,
      until,
    });
  }

  /** The single calls that lead to the other states. */
  private callsAt(vertex: Vertex): readonly Race[] {
    const { conflicts, sequenceDriver } = this.runner;
    const isWanted = ({ action }: Offer): boolean =>
      sequenceDriver.ticks.has(action.type) || conflicts.hasEffect(vertex, action);
    return [...vertex.offers.values()].filter(isWanted).map((offer) => this.race(vertex, offer));
  }

  private likelyAt(vertex: Vertex): readonly Race[] {
    const { conflicts, alone } = this.racesAt(vertex);
    return [...conflicts, ...alone];
  }

  /**
   * The races of a vertex change only if the sequences find further calls, or further async ones.
   */
  private racesAt(vertex: Vertex): Races {
    const { options, sequenceDriver } = this.runner;
    const found = vertex.offers.size + options.asyncTypes.size + sequenceDriver.ticks.size;
    const last = this.lastRaces.get(vertex);
    const races = last?.found === found ? last.races : this.newRacesAt(vertex);
    this.lastRaces.set(vertex, { found, races });
    return races;
  }

  private newRacesAt(vertex: Vertex): Races {
    const { runner } = this;
    const { conflicts, sequenceDriver, oracle, options } = runner;
    const alone = this.callsAt(vertex);
    // Only single calls are needed to show which order an earlier race had.
    if (oracle.live.at(vertex.pair.state).open !== undefined)
      return { alone, conflicts: [], others: [] };

    const offers = [...vertex.offers.values()];
    // After a call that leaves no work, a second call is no different from a later one. Time passes
    // in the pauses of every race, so it is never the second call.
    const firsts = offers.filter(({ action }) => options.asyncTypes.has(action.type));
    const seconds = offers.filter(
      ({ action }) => !isCompletion(action) && !sequenceDriver.ticks.has(action.type),
    );
    const pairs = firsts
      .flatMap((first) => seconds.map((second) => [first, second] as const))
      .filter(([first, second]) => runner.mayOverlap(first.action, second.action))
      // A race between different calls is easier to read, so it comes first.
      .sort(([a, b], [c, d]) => Number(a === b) - Number(c === d));
    const isConflict = ([first, second]: readonly [Offer, Offer]): boolean =>
      conflicts.between(vertex, first.action, second.action);
    const groups = groupBy(pairs, isConflict);
    const racesOf = (key: boolean): readonly Race[] =>
      groups.get(key)?.map(([first, second]) => this.race(vertex, first, second)) ?? [];
    return { alone, conflicts: racesOf(true), others: racesOf(false) };
  }

  private race(vertex: Vertex, first: Offer, second?: Offer): Race {
    const { conflicts, options } = this.runner;
    const ofFirst = getOrCompute(this.known, first, () => new Map<Offer | undefined, Race>());
    return getOrCompute(ofFirst, second, () => {
      const offers = second === undefined ? ([first] as const) : ([first, second] as const);
      const race = new Race(offers, options.random);
      const parts = offers.map(
        ({ action }) => `${action.type} ${conflicts.effectsOverTime(vertex, action)}`,
      );
      const subjects = new Set(offers.map(({ action }) => JSON.stringify({ ...action, type: '' })));
      this.kinds.set(race, `${parts} ${subjects.size}`);
      return race;
    });
  }

  private shuffled(races: readonly Race[]): readonly Race[] {
    const { random } = this.runner.options;
    return races
      .map((race) => ({ race, rank: random.below(2 ** 30) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ race }) => race);
  }
}
