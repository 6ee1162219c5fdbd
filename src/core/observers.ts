/** Builds the observers that maintain a system's history variables. */
import { at } from './collections.ts';
import { type ActionOf, isRestart } from './move.ts';
import type { Observer, Outcome, System, Tagged } from './types.ts';

/**
 * Returns the history after process `i` has moved from `before` to `after`. Returns `undefined` if
 * the history rules out the input, such as a request that a client makes only once.
 */
export type Remember<S, I, H> = (
  history: H,
  i: string,
  input: I,
  before: S,
  after: S,
) => H | undefined;

/** Builds an observer for a system in which each step is one action. */
export function observerOfActions<S, M, I extends Tagged, H>(
  init: () => H,
  remember: Remember<S, I, H>,
): Observer<System<S, M>, ActionOf<I>, H> {
  return {
    init,
    next: (h, before, action, after) =>
      isRestart(action)
        ? h
        : remember(
            h,
            action.i,
            action,
            at(before.processes, action.i),
            at(after.processes, action.i),
          ),
  };
}

/**
 * Builds an observer for a system in which each step is an event. It records every action that the
 * event causes.
 * @param plan returns the actions that an event causes, in order
 * @param step applies one action
 */
export function observerOfEvents<S, M, I extends Tagged, E extends Tagged, H>(
  init: () => H,
  remember: Remember<S, I, H>,
  plan: (i: string, state: S, event: E) => readonly I[],
  step: (i: string, state: S, input: I) => Outcome<S, M>,
): Observer<System<S, M>, ActionOf<E>, H> {
  return {
    init,
    next: (h, before, action) => {
      if (isRestart(action)) return h;
      let state = at(before.processes, action.i);
      let history: H | undefined = h;
      for (const input of plan(action.i, state, action)) {
        const after = step(action.i, state, input)?.state ?? state;
        history = remember(history, action.i, input, state, after);
        if (history === undefined) return undefined;
        state = after;
      }
      return history;
    },
  };
}
