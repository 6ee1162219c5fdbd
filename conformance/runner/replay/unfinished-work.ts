/**
 * A call may leave a timer behind, or wait for a later call. The steps of a trace show neither, so
 * test sequences repeat its calls, fire the timers, and try to end each wait. The test sequences'
 * oracle compares all of that with the specification, as in `conform`.
 */

import type { Coroutine } from '../compare/coroutine.ts';
import type { Unchecked } from '../notes/notes.ts';
import { type Action, BACKGROUND, type Driver } from '../stateful/contract/contract.ts';
import { PENDING, PHASE } from '../stateful/scheduler/steps.ts';
import type { SequenceRunner } from '../stateful/sequences/runner.ts';
import { repeated } from '../stateful/sequences/schedules.ts';
import type { TestSequence } from '../stateful/sequences/sequence.ts';
import type { Follower, Oracle, Step } from './follower.ts';

/** The scheduler step that fires the next timer. */
const FIRE: Action = { type: BACKGROUND, [PENDING]: 0, [PHASE]: 'fire' };

/** An interval never ends, so at most this many timers fire in a row. */
const MAX_TIMERS = 16;
/** The most states of one trace at which the timers of all earlier calls fire. */
const MAX_STOPS = 50;
/** The random test sequences that look for the end of a wait, if no single call ends it. */
const RESCUE = { sequences: 40, calls: 25 } as const;

/** Fires each timer right after its call, and then later in the trace. @throws Halt */
export function* fireTimers(runner: SequenceRunner, calls: readonly Action[]): Coroutine<void> {
  const segments = calls.map((call) => [call]);
  let hasTimers = false;
  yield* runner.checked(function* (sequence) {
    for (const segment of [[], ...segments]) {
      yield* runner.repeat(sequence, [segment]);
      hasTimers = (yield* fireAll(sequence)) || hasTimers;
    }
  });

  const stride = Math.ceil(segments.length / MAX_STOPS);
  for (let stop = segments.length; hasTimers && stop > 0; stop -= stride)
    yield* runner.checked(function* (sequence) {
      yield* runner.repeat(sequence, segments.slice(0, stop));
      yield* fireAll(sequence);
      yield* runner.repeat(sequence, segments.slice(stop));
    });
}

/** @returns whether there was a timer */
function* fireAll(sequence: TestSequence): Coroutine<boolean> {
  let fired = 0;
  while (fired < MAX_TIMERS && sequence.end === undefined) {
    if ((yield* sequence.take(repeated([FIRE]))).length === 0) break;
    fired += 1;
  }
  return fired > 0;
}

/**
 * Fires the timers in a replay of only the recorded steps: right after each call, and on another
 * system at the end. A timer that changes the state may stand for an action that this trace does
 * not take, so it is only a gap.
 * @param steps the first one has no action, and makes a new system
 */
export function* timerThatUpsets<S extends Step>(
  driver: Driver,
  follower: Follower,
  steps: readonly S[],
  isRight: Oracle<S>,
): Coroutine<Unchecked | undefined> {
  let starter = 'create';
  function* withTimers(isEager: boolean): Iterable<S> {
    starter = 'create';
    for (const step of steps) {
      const hadTimer = driver.hasIdleTimer;
      yield step;
      if (!hadTimer && driver.hasIdleTimer) starter = step.action?.type ?? starter;
      if (isEager || step === steps.at(-1))
        for (let left = MAX_TIMERS; left > 0 && driver.hasIdleTimer; left--)
          yield { ...step, action: FIRE };
    }
  }
  for (const isEager of [true, false])
    for (const step of withTimers(isEager)) {
      const stop = yield* follower.follow([step], isRight);
      if (stop?.seen !== undefined) return upsettingTimer(starter);
    }
  return undefined;
}

function upsettingTimer(starter: string): Unchecked {
  const text = `a timer of ${starter}, which changes the state without a step of the trace. If an action stands for it, call \`world.advance\` there and set \`clock: 'virtual'\``;
  return { of: 'unawaited', name: starter, text };
}

/** A type of call, and calls that leave it waiting. */
export interface Wait {
  readonly type: string;
  readonly calls: readonly Action[];
}

/** Goes on after a wait until `runner.resumed` has its type, or the budget is spent. */
export function* endWait(runner: SequenceRunner, { type, calls }: Wait): Coroutine<void> {
  const segments = calls.map((call) => [call]);
  const isWaiting = (): boolean => !runner.resumed.has(type);
  let singles: readonly Action[] = [];
  yield* runner.checked(function* (sequence) {
    yield* runner.repeat(sequence, segments);
    singles = sequence.steps;
  });
  for (const call of singles)
    if (isWaiting())
      yield* runner.checked((sequence) => runner.repeat(sequence, [...segments, [call]]));

  for (let left = RESCUE.sequences; left > 0 && isWaiting(); left--)
    yield* runner.checked(function* (sequence) {
      yield* runner.repeat(sequence, segments);
      yield* runner.randomSegments(sequence, RESCUE.calls, 0);
    });
}

/** A replay sees only some behaviours, so it cannot tell a long wait from a call that hangs. */
export function endlessWait(type: string): Unchecked {
  const text = `whether ${type} ever returns, because no later call was seen to end its wait`;
  return { of: 'waiting', name: type, text };
}
