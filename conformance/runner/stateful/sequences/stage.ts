/**
 * Tests a system that cannot be searched exhaustively, with test sequences. A test sequence keeps
 * one system for many calls, where a search would make a new one for every step. It needs no key,
 * because it counts its coverage in the states of the specification.
 *
 * A stage has three parts:
 *
 * 1. The sequences run (rounds.ts). The oracle compares each step as it happens, and records it in
 *    a graph that has one node for each state of the specification.
 * 2. If a step is wrong, its sequence is shrunk and repeated. The runner's search then goes along
 *    that one path, which gives the same report as for any other binding.
 * 3. Otherwise the search goes over the recorded graph, without running any code. That checks the
 *    properties, counts the coverage, and finds a step that no call has taken.
 *
 * Invariant: every reported step has run on a new system, after exactly the reported path. The
 * recorded graph joins steps of different systems, so a difference in it is confirmed first.
 *
 * Tests: test/conformance/runner/stateful/sequences.slow.test.ts and scheduler.slow.test.ts.
 */
import { type Program, Random } from '../../../checker/index.ts';
import { counted } from '../../../support/index.ts';
import type { BoundModel } from '../../compare/binding.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import type { LockstepResult, LongRuns } from '../../compare/result.ts';
import type { Unchecked } from '../../notes/notes.ts';
import type { LiveBinding } from '../binding/binding.ts';
import { confirm, unconfirmed } from '../confirm/confirm.ts';
import {
  type Action,
  type Driver,
  type Failure,
  isFailure,
  type Observation,
  type SequenceDriver,
} from '../contract/contract.ts';
import { Unfinished } from '../model/graph.ts';
import { StatefulModel } from '../model/model.ts';
import { endlessWaitOf } from '../model/stuck.ts';
import { Oracle } from './oracle.ts';
import { RACE_SHARE, type RaceCoverage, RaceRounds, testSingleCalls } from './rounds.ts';
import { Halt, SequenceRunner } from './runner.ts';
import { Shrinker } from './shrink.ts';
import { type History, type Segment, segmentsOf, stepsOf, type Vertex } from './state-graph.ts';

export interface StageOptions {
  readonly root: string;
  readonly seed: number;
  /** If set, these random sequences replace all others. */
  readonly walks: BoundModel['walks'];
  /** If set, only these sequences run, such as long runs or the calls of a trace. */
  readonly route?: (runner: SequenceRunner) => Coroutine<void>;
  /** The user's limit on states, which replaces the budget for races. */
  readonly maxStates: number | undefined;
  /** A limit on states that the user has not chosen. */
  readonly ceiling: number | undefined;
  /** Searches a recorded graph. */
  search(started: StatefulModel): Coroutine<LockstepResult>;
  onProgress(progress: Counts & { readonly activity: string }): void;
}

/** What the stage of single calls has learned for the stage of races. */
export interface Learned {
  readonly asyncTypes: ReadonlySet<string>;
  /** The types of the calls that have waited for a later action, and have then returned. */
  readonly mayWait: ReadonlySet<string>;
}

export interface StageResult {
  readonly result: LockstepResult;
  /** The recorded graph, or after a difference only its path. */
  readonly live: StatefulModel;
  /** The recorded graph. */
  readonly recorded: StatefulModel;
  readonly learned: Learned;
  /** The number of segments in which calls have overlapped. */
  readonly races: number;
  readonly coverage: RaceCoverage | undefined;
  /** True if a call was left out, because its state could not be reached again. */
  readonly hasMissed: boolean;
  /** The gaps for calls that may wait for ever in some states. */
  readonly waits: readonly Unchecked[];
}

type Counts = Pick<LockstepResult, 'states' | 'transitions'>;

/** A sequence that has failed. */
interface Failed {
  readonly segments: readonly Segment[];
  /** True if it has failed again on a new system. */
  readonly isConfirmed: boolean;
  /** What the sequences had compared before. */
  readonly counts: Counts;
}

export class SequenceStage {
  private readonly program: Program;
  private readonly binding: LiveBinding;
  private readonly options: StageOptions;
  private readonly earlier: Learned | undefined;
  private readonly recorded: StatefulModel;
  private readonly driver: Driver;
  private readonly sequenceDriver: SequenceDriver;
  private readonly asyncTypes: Set<string>;
  private runner: SequenceRunner | undefined;
  private coverage: RaceCoverage | undefined;

  /** @param recorded a model with the option `isRecorded` */
  constructor(
    program: Program,
    binding: LiveBinding,
    recorded: StatefulModel,
    options: StageOptions,
    earlier: Learned | undefined,
  ) {
    const { driver } = recorded.graph.options;
    if (driver.sequenceDriver === undefined)
      throw new Error('internal: this driver cannot run test sequences');
    this.program = program;
    this.binding = binding;
    this.recorded = recorded;
    this.options = options;
    this.earlier = earlier;
    this.driver = driver;
    this.sequenceDriver = driver.sequenceDriver;
    this.asyncTypes = new Set(earlier?.asyncTypes);
  }

  /** @throws TlaError, Unfinished */
  *run(): Coroutine<StageResult> {
    return (yield* this.firstDifference()) ?? (yield* this.searchRecorded());
  }

  /** Runs the sequences. @returns undefined if each step was right */
  *firstDifference(): Coroutine<StageResult | undefined> {
    const { recorded, sequenceDriver } = this;
    const first = yield* sequenceDriver.open(false);
    yield* sequenceDriver.release(isFailure(first));
    recorded.graph.startWith(first);
    const oracle = new Oracle(this.binding, recorded);
    if (oracle.start === undefined) return undefined;

    // A guess about slow I/O may have given the first failure a schedule that no run repeats.
    const hasty = yield* this.failure(oracle, oracle.start, false);
    if (hasty === undefined) return undefined;
    const failed = hasty.isConfirmed
      ? hasty
      : ((yield* this.failure(oracle, oracle.start, true)) ?? hasty);

    const { result, live } = yield* this.searchPath(first, failed.segments);
    if (result.divergence === undefined)
      throw new Error('internal: a failed test sequence has no difference');
    if (!failed.isConfirmed)
      throw unconfirmed(result.divergence, this.driver.pending ?? NOT_DETERMINISTIC);
    const schedule = this.binding.live.concurrency !== undefined && {
      moves: failed.segments.map(stepsOf),
    };
    const divergence = { ...result.divergence, ...schedule };
    return this.resultOf({ ...result, ...failed.counts, divergence }, live);
  }

  /** Runs the sequences, and shrinks the first one that fails. */
  private *failure(
    oracle: Oracle,
    start: Vertex,
    isPatient: boolean,
  ): Coroutine<Failed | undefined> {
    const { sequenceDriver, options } = this;
    const runner: SequenceRunner = new SequenceRunner(oracle, start, {
      sequenceDriver,
      isPatient,
      random: Random.forRun(options.seed, Number(this.earlier !== undefined)),
      maxStates: (options.walks ? undefined : (options.maxStates ?? options.ceiling)) ?? Infinity,
      detectsGrowth: options.maxStates === undefined,
      rare: options.walks?.rare ?? [],
      asyncTypes: this.asyncTypes,
      whyNoWait: this.waitTest(this.earlier?.mayWait, 'although it always does without a race'),
      onProgress: () =>
        options.onProgress({ ...countsOf(oracle), activity: this.activity(runner) }),
    });
    this.runner = runner;
    const history = yield* this.firstFailure(runner);
    if (history === undefined) return undefined;

    const counts = countsOf(oracle);
    const shrunk = yield* new Shrinker(runner, segmentsOf(history)).run();
    if (shrunk !== undefined) yield* this.requireIndependentSystems();
    return { segments: shrunk ?? segmentsOf(history), isConfirmed: shrunk !== undefined, counts };
  }

  /**
   * If earlier systems have used up something that all share, any call fails, and a sequence
   * shrinks to one that is right by itself.
   * @throws Unfinished
   */
  private *requireIndependentSystems(): Coroutine<void> {
    const { sequenceDriver } = this;
    const call = sequenceDriver.firstNewFailure && (yield* sequenceDriver.firstNewFailure());
    if (call === undefined) return;
    throw new Unfinished(
      `${this.recorded.actionText(call)} returned on the first system, but no longer does after the same calls`,
      'The systems share something that the code has changed or used up. If it does not release the connections of a pool, make that pool in `create` to see where',
    );
  }

  /** The number of states soon stops growing, and would look like a check that hangs. */
  private activity({ spent, oracle }: SequenceRunner): string {
    const done = spent.races > 0 ? counted(spent.races, 'race') : counted(spent.segments, 'call');
    return `${done} in ${counted(oracle.graph.vertices.size, 'state')}`;
  }

  /** @returns the history of the first sequence that fails */
  private *firstFailure(runner: SequenceRunner): Coroutine<History | undefined> {
    try {
      yield* this.runAll(runner);
    } catch (error) {
      if (!(error instanceof Halt)) throw error;
      return error.history;
    }
    if (this.earlier !== undefined) return undefined;

    // Only now is it known which calls may wait, because some later action has ended their wait.
    runner.whyNoWait = this.waitTest(runner.resumed, 'and no later action ends its wait');
    for (const [type, history] of runner.waits) {
      if (runner.whyNoWait({ type }) === undefined) continue;
      const again = yield* runner.run((sequence) =>
        runner.repeat(sequence, segmentsOf(history).map(stepsOf)),
      );
      if (again.end === 'wrong') return again.history;
    }
    return undefined;
  }

  private *runAll(runner: SequenceRunner): Coroutine<void> {
    const { walks, maxStates, route } = this.options;
    const isOfRaces = this.binding.live.concurrency !== undefined;
    if (route !== undefined) yield* route(runner);
    else if (walks !== undefined)
      for (let left = walks.count; left > 0; left--)
        yield* runner.runRandom(walks.depth, isOfRaces ? RACE_SHARE : 0);
    else if (isOfRaces)
      this.coverage = yield* new RaceRounds(runner, {
        triesAllPairs: maxStates !== undefined,
      }).run();
    else yield* testSingleCalls(runner);
  }

  /** A few sequences may have missed the action that ends a wait, so they let any call wait. */
  private waitTest(
    mayWait: ReadonlySet<string> | undefined,
    why: string,
  ): (call: Action) => Failure | undefined {
    const { walks, route } = this.options;
    const isTested = (walks ?? route) === undefined;
    return (call) =>
      isTested && mayWait?.has(call.type) === false
        ? endlessWaitOf(this.recorded.actionText(call), why)
        : undefined;
  }

  *searchRecorded(): Coroutine<StageResult> {
    const { recorded, binding } = this;
    const result = yield* this.options.search(recorded);
    const { divergence } = result;
    if (divergence !== undefined && divergence.kind !== 'initial') {
      const isReal =
        binding.live.concurrency === undefined && !(yield* confirm(recorded, divergence));
      if (!isReal) throw unconfirmed(divergence, NOT_DETERMINISTIC);
    }
    return this.resultOf(result, recorded);
  }

  private *searchPath(
    first: Observation | Failure,
    segments: readonly Segment[],
  ): Coroutine<Pick<StageResult, 'result' | 'live'>> {
    const { program, binding, driver, recorded } = this;
    const live = new StatefulModel(
      program,
      { ...binding.live, driver: () => driver },
      { root: this.options.root, isRecorded: true },
    );
    for (const type of recorded.steps.offered) live.offer(type);
    live.graph.startWith(first);
    live.recordPath(segments.flat());
    return { result: yield* this.options.search(live), live };
  }

  /** The number of sequences so far, and of their calls. */
  get size(): LongRuns {
    const { systems = 0, segments = 0 } = this.runner?.spent ?? {};
    return { count: systems, calls: segments };
  }

  private resultOf(result: LockstepResult, live: StatefulModel): StageResult {
    const { runner, recorded, coverage, asyncTypes } = this;
    return {
      result,
      live,
      recorded,
      coverage,
      learned: { asyncTypes, mayWait: runner?.resumed ?? new Set() },
      races: runner?.spent.races ?? 0,
      waits: runner?.waitsByState.unchecked() ?? [],
      hasMissed: (runner?.missed ?? 0) > 0,
    };
  }
}

const NOT_DETERMINISTIC =
  'the system is not deterministic, or keeps state from earlier systems; make all state anew in `create`';

function countsOf({ graph, transitions }: Oracle): Counts {
  return { states: graph.vertices.size, transitions };
}
