/**
 * Calls the functions of a binding, and waits for their results and their callbacks. Synchronous
 * code causes no wait at all.
 */
import { TlaError } from '../../../checker/index.ts';
import { messageOf } from '../../../support/index.ts';
import { typedAs } from '../../compare/cast.ts';
import { awaited, type Coroutine } from '../../compare/coroutine.ts';
import { Tracker, type Work } from './deferred.ts';
import { asTimeout } from './timeout.ts';

/** What the runner waits for. */
export type Caller = 'create' | 'the handler' | 'read' | 'teardown';

const NO_LOCK = 'It must not wait for a lock or another call, or for a virtual timer';
const IF_LATE: Readonly<Record<Caller, string>> = {
  create: 'If it waits for a virtual timer, call `world.advance` before it waits',
  'the handler': 'If it should wait for a later action or a timer, remove `copy`',
  read: NO_LOCK,
  teardown: NO_LOCK,
};
const NEVER_IDLE =
  'It waits for real I/O or a real timer, or its callbacks never end. Replace that part with a fake';

/** A `teardown` may wait for a call that never ends, while an interval keeps firing. */
const MAX_TIMERS = 100;

/** `create` and `teardown` get their timers only after the sockets were silent for this long. */
const SILENCE_MS = 1000;
/** A wait that may end without an error must do so before the `timeout`. */
const SHARE_OF_TIMEOUT = 0.9;

/** Says whether to go on waiting, given whether new I/O is open and whether the call has ended. */
type Wait = (hasOpen: boolean, isOver: boolean) => boolean;

/** The code ran out of time. */
export class Stuck extends Error {}

export class Waiter {
  readonly tracker: Tracker = new Tracker();
  private readonly seconds: number;

  constructor(seconds: number) {
    this.seconds = seconds;
  }

  /** Calls the code, and waits for its result and for the work that it has started. */
  *perform<T>(work: Work, code: () => T | PromiseLike<T>, what: Caller): Coroutine<T> {
    const { tracker, seconds } = this;
    const made = tracker.run(work, code);
    // Node calls no hook if a promise is resolved with another promise. That shows only in the next
    // microtask.
    if (!work.hasTasks && work.taskCount > 0) yield Promise.resolve();
    const isIdle = work.clock === undefined || !(work.hasTasks || work.clock.hasStep);
    const result = isPromise(made) || !isIdle ? yield* this.resultOf(work, made, what) : made;
    // Closing often rejects the calls that still wait. That is no finding, so only the callbacks
    // run.
    if (what !== 'teardown') yield* tracker.settle(work, seconds);
    else if (work.hasTasks) yield* tracker.drain(work, seconds, () => false);
    if (what === 'teardown') work.failure = undefined;
    return result;
  }

  resultOf<T>(work: Work, made: T | PromiseLike<T>, what: Caller): Coroutine<T> {
    return work.clock === undefined
      ? this.inTime(work, made, what)
      : this.untilIdle(work, made, what);
  }

  /**
   * With a virtual clock, a call that only a later action can end stays pending. If it fails then,
   * that action fails.
   */
  private *untilIdle<T>(work: Work, made: T | PromiseLike<T>, what: Caller): Coroutine<T> {
    const call: { isOver?: true; value?: T; failure?: Work['failure'] } = isPromise(made)
      ? {}
      : { isOver: true, value: made };
    if (isPromise(made))
      made.then(
        (value) => Object.assign(call, { isOver: true, value }),
        (error: unknown) => {
          work.failure ??= { error };
          Object.assign(call, { isOver: true, failure: { error } });
        },
      );
    const needsResult = what === 'create' || what === 'read';
    const isStep = !needsResult && what !== 'teardown';
    const goesOn = isStep ? this.waitOfStep(work) : this.waitOutsideSteps(work, what);
    const waits = (hasOpen: boolean): boolean => goesOn(hasOpen, call.isOver === true);
    work.traffic.listen();
    if (!(yield* this.tracker.drain(work, this.seconds, waits)))
      throw this.late(work, what, needsResult ? IF_LATE[what] : NEVER_IDLE);
    if (call.failure !== undefined) throw call.failure.error;
    return typedAs(call.value);
  }

  /** A scheduler step waits for I/O as long as the scheduler expects a reply. */
  private waitOfStep({ traffic, stepper }: Work): Wait {
    return (hasOpen, isOver) => {
      const patience = stepper?.patience() ?? 0;
      if (patience === 0) return false;
      const { isUsed, silence } = traffic.look();
      const hasOwnIo = hasOpen && !isOver;
      if (!isUsed && !hasOwnIo) return false;
      // A call that outlasts the `timeout` with I/O of its own has hung. On a connection that was
      // open before, it may wait for a later action.
      const longest = hasOwnIo ? Infinity : this.seconds * 1000 * SHARE_OF_TIMEOUT;
      if (silence < Math.min(patience, longest)) return true;
      stepper?.stopWaiting();
      return false;
    };
  }

  private waitOutsideSteps(work: Work, what: Caller): Wait {
    let timersLeft = what === 'read' ? 0 : MAX_TIMERS;
    return (hasOpen, isOver) => {
      if (isOver) return false;
      const { isUsed, silence } = work.traffic.look();
      if (hasOpen || (isUsed && silence < SILENCE_MS)) return true;
      const timer = timersLeft-- <= 0 ? undefined : work.clock?.pending()[0];
      if (timer !== undefined) this.tracker.run(work, () => work.clock?.fire(timer));
      return timer !== undefined || what !== 'teardown';
    };
  }

  private *inTime<T>(work: Work, promise: T | PromiseLike<T>, what: Caller): Coroutine<T> {
    let timer: NodeJS.Timeout | undefined;
    const limit = new Promise<never>((_, reject) => {
      timer = setTimeout(() => reject(this.late(work, what, IF_LATE[what])), this.seconds * 1000);
    });
    try {
      return yield* awaited(Promise.race([promise, limit]));
    } finally {
      clearTimeout(timer);
    }
  }

  private late({ failure }: Work, what: Caller, advice: string): Error {
    // A callback that throws never resolves its promise, so the exception is the better lead.
    if (failure !== undefined && IF_LATE[what] !== NO_LOCK)
      return new Stuck(
        `${what} did not return, after a callback threw: ${messageOf(failure.error)}`,
        { cause: failure.error },
      );

    const text = `${what} did not return within the binding's \`timeout\` of ${this.seconds} s. ${advice}`;
    return asTimeout(IF_LATE[what] === NO_LOCK ? new TlaError('config', text) : new Stuck(text));
  }
}

export function isPromise<T>(x: T | PromiseLike<T>): x is PromiseLike<T> {
  return typeof x === 'object' && x !== null && 'then' in x && typeof x.then === 'function';
}
