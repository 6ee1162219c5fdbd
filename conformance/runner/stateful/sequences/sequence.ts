/** A test sequence is a series of calls on one system. Each segment is compared as it ends. */
import { Random } from '../../../checker/index.ts';
import { once } from '../../../support/index.ts';
import type { Coroutine } from '../../compare/coroutine.ts';
import {
  type Action,
  type Failure,
  isFailure,
  type Observation,
  type SequenceDriver,
  type TakenStep,
} from '../contract/contract.ts';
import { isCompletion } from '../scheduler/steps.ts';
import type { Oracle } from './oracle.ts';
import { nextTurn, type Schedule, type View } from './schedules.ts';
import { callCount, type History, type Offer, type Segment, Vertex } from './state-graph.ts';

/** What the sequences of one stage share. */
export interface SequenceContext {
  readonly sequenceDriver: SequenceDriver;
  readonly oracle: Oracle;
  /** Says why a call must not wait for a later action, or returns undefined if it may. */
  whyNoWait(call: Action): Failure | undefined;
  /** Called after each segment that was right. */
  onSegment(history: History, sequence: TestSequence): void;
}

/** A segment that is still busy after this many scheduler steps has a call that never returns. */
const MAX_STEPS = 2000;

export class TestSequence implements View {
  /** The vertex after the last segment. */
  vertex: Vertex;
  /** What is possible there now. */
  offers: readonly Offer[] = [];
  history: History | undefined;
  /** True if the system is new, or if its last segment was a single call from another vertex. */
  hasJustArrived = true;
  /** The calls that wait for a later action, except those of `world.calls`. */
  waiting: readonly Action[] = [];
  /** Set once the sequence cannot go on. */
  end: 'wrong' | 'outside' | undefined;
  steps: readonly Action[] = [];
  hasRoomForPair = false;
  private readonly context: SequenceContext;
  private isBusy = false;

  constructor(context: SequenceContext, start: Vertex, seen: Observation) {
    this.context = context;
    this.vertex = start;
    this.see(seen);
  }

  isTick({ type }: Action): boolean {
    return this.context.sequenceDriver.ticks.has(type);
  }

  /**
   * Takes one segment. It is empty if the schedule has no possible scheduler step.
   * @throws TlaError
   */
  *take(schedule: Schedule): Coroutine<Segment> {
    const { sequenceDriver, oracle } = this.context;
    const from = this.vertex;
    const planned = schedule.steps(this)[Symbol.iterator]();
    const random = once(() => Random.forRun(1, 0));
    const segment: TakenStep[] = [];
    const history = { segment, before: this.history };
    do {
      const step =
        planned.next().value ?? (this.isBusy ? nextTurn(this, segment.length, random) : undefined);
      if (step === undefined) break;
      this.history = history;
      segment.push(
        this.withoutHang(yield* sequenceDriver.take(step, schedule.choose ?? (() => 0))),
      );
      if (segment.length >= MAX_STEPS) segment.splice(0, segment.length, ...neverEnding(segment));
      this.compare(segment);
    } while (this.isBusy && this.end === undefined);

    if (segment.length === 0) return segment;
    this.hasJustArrived = from !== this.vertex && callCount(segment) < 2;
    if (this.end === undefined) oracle.graph.link(from, this.vertex, segment);
    if (this.end !== 'wrong') this.context.onSegment(history, this);
    return segment;
  }

  private compare(segment: Segment): void {
    const step = segment.at(-1);
    if (step === undefined) return;
    const { seen, isVoid } = step;
    // The variables are compared only at the end of a race.
    const isCompared = isFailure(seen) || seen.isBusy !== true;
    const outcome = isVoid
      ? 'outside'
      : isCompared
        ? this.context.oracle.after(this.vertex, step)
        : this.vertex;
    if (!(outcome instanceof Vertex)) this.end = outcome;
    else if (!isFailure(seen)) {
      this.vertex = outcome;
      this.see(seen);
    }
  }

  private see(seen: Observation): void {
    const { actions, isBusy = false, hasRoomForPair = false, waits = [], resumes = [] } = seen;
    const { oracle } = this.context;
    for (const call of resumes) {
      const at = this.waiting.indexOf(call);
      if (at >= 0) this.waiting = this.waiting.toSpliced(at, 1);
    }
    if (waits.length > 0) this.waiting = [...this.waiting, ...waits];
    this.steps = actions ?? oracle.live.actionsOf(0);
    this.isBusy = isBusy;
    this.hasRoomForPair = hasRoomForPair;
    if (!isBusy) this.offers = oracle.offers(this.vertex, this.steps, this.history);
  }

  private withoutHang(step: TakenStep): TakenStep {
    const waits = isFailure(step.seen) ? undefined : step.seen.waits;
    const failure = waits?.map((call) => this.context.whyNoWait(call)).find(Boolean);
    return failure === undefined ? step : { ...step, seen: failure };
  }
}

/** Cuts a segment that does not end after the start of its last call. */
function neverEnding(segment: Segment): Segment {
  const seen: Failure = {
    error:
      'from here on, a call never returns. It is deadlocked, or it awaits something that the binding does not wrap',
  };
  const early = segment.slice(0, SHOWN_STEPS);
  const last = Math.max(
    0,
    early.findLastIndex(({ action }) => !isCompletion(action)),
  );
  return early.slice(0, last + 1).map((step, i) => (i === last ? { ...step, seen } : step));
}

/** The calls that join later were started only to end the wait. */
const SHOWN_STEPS = 100;
