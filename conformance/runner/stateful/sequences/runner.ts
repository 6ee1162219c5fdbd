/** Runs test sequences: to the vertices where jobs are left, or at random. */
import type { Random } from '../../../checker/index.ts';
import { getOrCompute, groupBy } from '../../../support/index.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import { type Action, isFailure } from '../contract/contract.ts';
import { MAX_DEPTH, tooDeep } from '../model/merge.ts';
import { isCompletion, PHASE } from '../scheduler/steps.ts';
import { Conflicts } from './conflicts.ts';
import { JobQueue, type Round, type Spent } from './job-queue.ts';
import type { Job } from './jobs.ts';
import type { Oracle } from './oracle.ts';
import { decided, repeated, type Schedule } from './schedules.ts';
import { type SequenceContext, TestSequence } from './sequence.ts';
import {
  callCount,
  type History,
  type Link,
  type Offer,
  type Segment,
  segmentsOf,
  stepsOf,
  type Vertex,
} from './state-graph.ts';
import { Waits } from './waits.ts';

export interface RunnerOptions extends Pick<SequenceContext, 'sequenceDriver' | 'whyNoWait'> {
  readonly random: Random;
  /** True to wait longer for real I/O. */
  readonly isPatient: boolean;
  /** The sequences end once they have found more states of the specification than this. */
  readonly maxStates: number;
  readonly detectsGrowth: boolean;
  /** The types of the actions to take seldom. */
  readonly rare: readonly string[];
  /** The types of the actions that have left work for later, in this stage or an earlier one. */
  readonly asyncTypes: Set<string>;
  /** Called regularly. It may throw to interrupt the sequences. */
  onProgress(): void;
}

/** The calls that a random sequence avoids while it has others. */
interface Bias {
  /** The types of the actions to take seldom. */
  readonly rare?: readonly string[] | undefined;
  /** True to avoid the steps that leave the constraints, or lead to a final state. */
  readonly mustGoOn?: boolean;
}

/** Ends the sequences of a stage. Without a history, they have reached the limit on states. */
export class Halt extends Error {
  readonly history: History | undefined;

  constructor(history?: History) {
    super('internal: the test sequences have ended');
    this.history = history;
  }
}

/** A sequence ends this many segments after its first job. A longer one would be slow to shrink. */
const SEQUENCE_LENGTH = 100;
/** A race may leave hidden damage, so each sequence ends with this many random calls. */
const LAST_CALLS = 4;
const PROGRESS_EVERY = 64;

export class SequenceRunner implements SequenceContext {
  readonly sequenceDriver: SequenceContext['sequenceDriver'];
  readonly oracle: Oracle;
  readonly conflicts: Conflicts;
  readonly options: RunnerOptions;
  readonly start: Vertex;
  readonly spent: { steps: number; systems: number; segments: number; races: number } = {
    steps: 0,
    systems: 0,
    segments: 0,
    races: 0,
  };
  /** The number of jobs whose vertex could not be reached again. */
  missed = 0;
  /**
   * For each type of call that has waited for a later action, the first history in which it did.
   */
  readonly waits: Map<string, History> = new Map();
  /** The types of the waiting calls that have returned. */
  readonly resumed: Set<string> = new Set();
  readonly waitsByState: Waits = new Waits();
  whyNoWait: SequenceContext['whyNoWait'];

  constructor(oracle: Oracle, start: Vertex, options: RunnerOptions) {
    this.sequenceDriver = options.sequenceDriver;
    this.whyNoWait = options.whyNoWait;
    this.oracle = oracle;
    this.start = start;
    this.options = options;
    this.conflicts = new Conflicts(oracle.live);
    this.waitsByState.note(start, []);
  }

  onSegment(history: History, { vertex, waiting, end }: TestSequence): void {
    const { spent, options } = this;
    const { segment } = history;
    spent.steps += segment.length;
    spent.races += Number(callCount(segment) > 1);
    const [first] = segment;
    if (first !== undefined && (first.isAsync || segment.length > 1))
      options.asyncTypes.add(first.action.type);

    const seen = segment.at(-1)?.seen;
    if (seen !== undefined && !isFailure(seen)) {
      for (const { type } of seen.waits ?? []) getOrCompute(this.waits, type, () => history);
      for (const { type } of seen.resumes ?? []) this.resumed.add(type);
    }
    if (end === undefined) this.waitsByState.note(vertex, waiting);
    if (++spent.segments % PROGRESS_EVERY === 0) options.onProgress();
  }

  /**
   * Runs one sequence on a new system.
   * @throws Unfinished if that system starts in another state than the first one
   */
  *run(
    body: (sequence: TestSequence) => Coroutine<void>,
    isPatient: boolean = this.options.isPatient,
  ): Coroutine<TestSequence> {
    const { sequenceDriver, oracle } = this;
    let hasFailed = true;
    try {
      const sequence = new TestSequence(
        this,
        this.start,
        oracle.live.sameStart(yield* sequenceDriver.open(isPatient)),
      );
      this.spent.systems += 1;
      this.options.onProgress();
      yield* body(sequence);
      hasFailed = sequence.end === 'wrong';
      return sequence;
    } finally {
      yield* sequenceDriver.release(hasFailed);
    }
  }

  /** Takes these segments again, as far as that is possible. */
  *repeat(sequence: TestSequence, segments: readonly (readonly Action[])[]): Coroutine<void> {
    for (const segment of segments)
      if (sequence.end === undefined) yield* sequence.take(repeated(segment));
  }

  /**
   * Runs sequences until a round has no jobs left.
   * @returns false if it has reached its limit first
   * @throws Halt
   */
  *cover<J extends Job>(round: Round<J>): Coroutine<boolean> {
    const queue = new JobQueue(round);
    let isStalled = false;
    for (;;) {
      const job = queue.anyJob(this.oracle.graph.vertices.values());
      if (job === undefined) return true;
      if (this.hasSpent(round.until) || this.spent.systems >= round.until.systems) return false;

      // Hidden state may have led the last sequence elsewhere, so this one repeats the history of a
      // job.
      const history = isStalled ? segmentsOf(job.offers[0].history) : [];
      const { attempts } = queue;
      yield* this.checked((sequence) => this.work(sequence, history, queue));
      const hasWorked = queue.attempts > attempts;
      if (isStalled && !hasWorked) {
        job.isMissed = true;
        // A vertex may be in reach only by a race, and its races are then tried in other rounds.
        if (!job.needsArrival) this.missed += 1;
      }
      isStalled = !isStalled && !hasWorked;
    }
  }

  /**
   * Takes random segments, for the bugs that need a history which the specification does not show.
   * @param raceShare the share of the segments that are races
   * @param rare the types of the actions to take seldom
   * @throws Halt
   */
  *runRandom(length: number, raceShare: number, rare?: readonly string[]): Coroutine<void> {
    yield* this.checked((sequence) => this.randomSegments(sequence, length, raceShare, { rare }));
  }

  /**
   * Makes this many single calls on one system. Until its last calls, the run avoids the steps
   * after which nothing more could happen.
   * @throws Halt
   */
  *runLong(length: number, rare: readonly string[]): Coroutine<void> {
    yield* this.checked((sequence) => this.longRun(sequence, length, rare));
  }

  private *longRun(
    sequence: TestSequence,
    length: number,
    rare: readonly string[],
  ): Coroutine<void> {
    const last = Math.min(length, LAST_CALLS);
    yield* this.randomSegments(sequence, length - last, 0, { rare, mustGoOn: true });
    yield* this.randomSegments(sequence, last, 0);
  }

  private hasSpent({ steps }: Spent): boolean {
    return this.spent.steps >= steps;
  }

  /** Runs one sequence. @throws Halt if it fails */
  *checked(body: (sequence: TestSequence) => Coroutine<void>): Coroutine<void> {
    const sequence = yield* this.run(body);
    if (sequence.end === 'wrong') throw new Halt(sequence.history);
    if (this.oracle.graph.vertices.size > this.options.maxStates) throw new Halt();
  }

  private *work<J extends Job>(
    sequence: TestSequence,
    history: readonly Segment[],
    queue: JobQueue<J>,
  ): Coroutine<void> {
    yield* this.repeat(sequence, history.map(stepsOf));
    // The vertices whose jobs are not on offer in this sequence, and the links that have led
    // elsewhere.
    const avoided = new Set<Vertex | Link>();
    // The links by which it has left a vertex since its last job. It may come back only by a race.
    const left = new Set<Link>();
    let limit = Infinity;
    while (
      sequence.end === undefined &&
      this.spent.segments < limit &&
      !this.hasSpent(queue.round.until)
    ) {
      const job = queue.jobAt(sequence.vertex, sequence.offers);
      if (job?.needsArrival && !sequence.hasJustArrived) {
        if (!(yield* this.leave(sequence, left))) break;
        continue;
      }
      if (job !== undefined) {
        limit = Math.min(limit, this.spent.segments + SEQUENCE_LENGTH);
        left.clear();
        queue.attempts += 1;
        queue.round.onAttempt?.(job);
        yield* this.attempt(sequence, job);
        continue;
      }

      if (queue.jobAt(sequence.vertex) !== undefined) avoided.add(sequence.vertex);
      const route = this.oracle.graph.route(
        sequence.vertex,
        (vertex) => !avoided.has(vertex) && queue.jobAt(vertex) !== undefined,
        (link) => !avoided.has(link),
      );
      if (route === undefined) break;
      if (this.options.detectsGrowth && sequence.vertex === this.start && route.length > MAX_DEPTH)
        throw tooDeep();
      const failedLink = yield* this.follow(sequence, route);
      if (failedLink !== undefined) avoided.add(failedLink);
    }
    yield* this.randomSegments(sequence, LAST_CALLS, 0);
  }

  *attempt(sequence: TestSequence, job: Job): Coroutine<void> {
    const segment = yield* sequence.take(job.schedule());
    const passesTime = (step: Action): boolean => step[PHASE] === 'fire' || sequence.isTick(step);
    const hasTime = segment.some(
      ({ seen }) => !isFailure(seen) && seen.isBusy && seen.actions?.some(passesTime),
    );
    job.learn(segment, hasTime);
    if (sequence.end === 'outside' && job.offers[1] === undefined) job.offers[0].isExit = true;
    if (job.offers[1] !== undefined) yield* this.lookForDamage(sequence, job);
  }

  /**
   * A race may spoil a cache, which only a read shows, and which the next write repairs. So those
   * of its calls that now change nothing are made again, or else one other such call.
   */
  private *lookForDamage(sequence: TestSequence, { offers }: Job): Coroutine<void> {
    // Without `returns`, such a call mostly shows nothing.
    if (this.oracle.live.description.returns === undefined) return;
    const isRead = ({ action }: Offer): boolean =>
      !this.conflicts.hasEffect(sequence.vertex, action);
    const reads = sequence.offers.filter(isRead);
    const own = reads.filter(({ key }) => offers.some((offer) => offer?.key === key));
    const calls = own.length > 0 ? own : [this.options.random.pick(reads) ?? []].flat();
    yield* this.repeat(
      sequence,
      calls.map(({ action }) => [action]),
    );
  }

  /**
   * Takes a call to another vertex, from which the sequence can come back.
   * @returns false if there is none
   */
  private *leave(sequence: TestSequence, left: Set<Link>): Coroutine<boolean> {
    const { vertex } = sequence;
    const link = this.options.random.pick(
      [...vertex.links.values()].filter((one) => !left.has(one)),
    );
    if (link === undefined) return false;
    left.add(link);
    yield* this.follow(sequence, [link]);
    return true;
  }

  /** @returns the link that has led elsewhere, if any */
  private *follow(sequence: TestSequence, route: readonly Link[]): Coroutine<Link | undefined> {
    for (const link of route) {
      yield* sequence.take(repeated(stepsOf(link.segment)));
      if (sequence.end !== undefined || sequence.vertex !== link.to) return link;
    }
    return undefined;
  }

  *randomSegments(
    sequence: TestSequence,
    length: number,
    raceShare: number,
    bias: Bias = {},
  ): Coroutine<void> {
    const { random } = this.options;
    // Sequences differ in how often they make calls that should do nothing.
    const refusals = random.pick([1, 3, 6]) ?? 1;
    for (let left = length; left > 0 && sequence.end === undefined; left--) {
      const first = this.randomCall(sequence, random.below(10) < refusals, bias);
      if (first === undefined) return;
      const isRace = random.below(100) < 100 * raceShare && this.options.asyncTypes.has(first.type);
      const second = isRace
        ? this.randomCall(sequence, random.below(10) < refusals, bias)
        : undefined;
      yield* sequence.take(this.randomSchedule(first, second));
    }
  }

  private randomSchedule(first: Action, second: Action | undefined): Schedule {
    const decide = (count: number): number => this.options.random.below(count);
    const isRace = second !== undefined && !isCompletion(second) && this.mayOverlap(first, second);
    return decided(isRace ? [first, second] : [first], decide);
  }

  mayOverlap(first: Action, second: Action): boolean {
    const { concurrency = 1, neverOverlap = [] } = this.oracle.live.description;
    const isRuledOut = ([a, b]: readonly string[]): boolean =>
      (a === first.type && b === second.type) || (a === second.type && b === first.type);
    return concurrency > 1 && !neverOverlap.some(isRuledOut);
  }

  /** The type is drawn first, because one action may have hundreds of arguments. */
  private randomCall(
    { vertex, offers }: TestSequence,
    mayBeRefused: boolean,
    { rare = this.options.rare, mustGoOn = false }: Bias,
  ): Action | undefined {
    const { random } = this.options;
    const isUsual = ({ action }: Offer): boolean => !rare.includes(action.type);
    const filters: readonly ((offer: Offer) => boolean)[] = [
      ({ isExit }) => isExit !== true,
      ({ action }) => !(mustGoOn && this.conflicts.isExit(vertex, action)),
      (offer) => rare.length === 0 || random.below(10) === 0 || isUsual(offer),
      // A tick may change only what the specification does not show.
      ({ action }) =>
        mayBeRefused ||
        this.sequenceDriver.ticks.has(action.type) ||
        this.conflicts.hasEffect(vertex, action),
    ];
    const options = filters.reduce((all, filter) => {
      const some = all.filter(filter);
      return some.length > 0 ? some : all;
    }, offers);
    // Only a drawn call is tested, because the test may evaluate every step of the specification.
    for (let left = options; ; ) {
      const byType = groupBy(left, ({ action }) => action.type);
      const offer = random.pick(random.pick([...byType.values()]) ?? []);
      const isAvoided = mustGoOn && offer && this.conflicts.isFinal(vertex, offer.action);
      if (!isAvoided || left.length === 1) return offer?.action;
      left = left.filter((other) => other !== offer);
    }
  }
}
