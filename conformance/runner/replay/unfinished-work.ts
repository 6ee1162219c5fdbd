/**
 * A call may leave a timer behind, or wait for a later call. The steps of a trace show neither, so
 * tours repeat its calls, fire the timers, and try to end each wait. The tours' judge compares all
 * of that with the specification, as in `conform`.
 */
import { type Action, BACKGROUND, type Driver } from '../adapters/contract/contract.ts';
import { PENDING, PHASE } from '../adapters/scheduler/moves.ts';
import { repeated } from '../adapters/tours/schedules.ts';
import type { Tour } from '../adapters/tours/tour.ts';
import type { Traveller } from '../adapters/tours/traveller.ts';
import type { Coroutine } from '../compare/coroutine.ts';
import type { Unchecked } from '../notes/notes.ts';
import type { Follower, Oracle, Step } from './follower.ts';

/** The move that fires the next timer. */
const FIRE: Action = { type: BACKGROUND, [PENDING]: 0, [PHASE]: 'fire' };

/** An interval never ends, so at most this many timers fire in a row. */
const MAX_TIMERS = 16;
/** The most states of one trace at which the timers of all earlier calls fire. */
const MAX_STOPS = 50;
/** The random tours that look for the end of a wait, if no single call ends it. */
const RESCUE = { tours: 40, calls: 25 } as const;

/** Fires each timer right after its call, and then later in the trace. @throws Halt */
export function* fireTimers(traveller: Traveller, calls: readonly Action[]): Coroutine<void> {
  const legs = calls.map((call) => [call]);
  let hasTimers = false;
  yield* traveller.checked(function* (tour) {
    for (const leg of [[], ...legs]) {
      yield* traveller.repeat(tour, [leg]);
      hasTimers = (yield* fireAll(tour)) || hasTimers;
    }
  });

  const stride = Math.ceil(legs.length / MAX_STOPS);
  for (let stop = legs.length; hasTimers && stop > 0; stop -= stride)
    yield* traveller.checked(function* (tour) {
      yield* traveller.repeat(tour, legs.slice(0, stop));
      yield* fireAll(tour);
      yield* traveller.repeat(tour, legs.slice(stop));
    });
}

/** @returns whether there was a timer */
function* fireAll(tour: Tour): Coroutine<boolean> {
  let fired = 0;
  while (fired < MAX_TIMERS && tour.end === undefined) {
    if ((yield* tour.take(repeated([FIRE]))).length === 0) break;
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

/** Goes on after a wait until `traveller.resumed` has its type, or the budget is spent. */
export function* endWait(traveller: Traveller, { type, calls }: Wait): Coroutine<void> {
  const legs = calls.map((call) => [call]);
  const isWaiting = (): boolean => !traveller.resumed.has(type);
  let singles: readonly Action[] = [];
  yield* traveller.checked(function* (tour) {
    yield* traveller.repeat(tour, legs);
    singles = tour.moves;
  });
  for (const call of singles)
    if (isWaiting()) yield* traveller.checked((tour) => traveller.repeat(tour, [...legs, [call]]));

  for (let left = RESCUE.tours; left > 0 && isWaiting(); left--)
    yield* traveller.checked(function* (tour) {
      yield* traveller.repeat(tour, legs);
      yield* traveller.randomLegs(tour, RESCUE.calls, 0);
    });
}

/** A replay sees only some behaviours, so it cannot tell a long wait from a call that hangs. */
export function endlessWait(type: string): Unchecked {
  const text = `whether ${type} ever returns, because no later call was seen to end its wait`;
  return { of: 'waiting', name: type, text };
}
