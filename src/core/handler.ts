/**
 * Combinators for handling an event. A running process reacts to one event with a sequence of
 * actions. Each of them is an action of the specification, so the specification's properties also
 * hold for the whole sequence.
 */
import type { Outcome, Step } from './types.ts';

/**
 * The result of an event: the new state, the messages to send, and the actions taken, in order. A
 * refused event takes no actions.
 */
export interface Taken<S, M, I> extends Step<S, M> {
  readonly taken: readonly I[];
}

/**
 * One stage of handling an event. It takes the result so far and may extend it with more actions.
 */
export type Handler<S, M, I> = (run: Taken<S, M, I>) => Taken<S, M, I>;

/** Takes an action if it is enabled. @param step applies an action to a state */
export function take<S, M, I>(
  step: (state: S, input: I) => Outcome<S, M>,
  input: I,
): Handler<S, M, I> {
  return (run) => {
    const outcome = step(run.state, input);
    if (outcome === undefined) return run;
    return {
      state: outcome.state,
      send: [...run.send, ...outcome.send],
      taken: [...run.taken, input],
    };
  };
}

/**
 * Repeats an action until it is no longer enabled. The time is linear in the number of repetitions.
 */
export function takeAll<S, M, I>(
  step: (state: S, input: I) => Outcome<S, M>,
  input: I,
): Handler<S, M, I> {
  return (run) => {
    const send = [...run.send];
    const taken = [...run.taken];
    let { state } = run;
    for (let next = step(state, input); next !== undefined; next = step(state, input)) {
      state = next.state;
      send.push(...next.send);
      taken.push(input);
    }
    return taken.length === run.taken.length ? run : { state, send, taken };
  };
}

/** Runs a stage only if the state at that point meets the condition. */
export function when<S, M, I>(
  condition: (state: S) => boolean,
  handler: Handler<S, M, I>,
): Handler<S, M, I> {
  return (run) => (condition(run.state) ? handler(run) : run);
}

/** Runs the stages in order. */
export function sequence<S, M, I>(...handlers: readonly Handler<S, M, I>[]): Handler<S, M, I> {
  return (run) => handlers.reduce((r, handler) => handler(r), run);
}

/** Runs `first`, and then `second` only if `first` took an action. */
export function andThen<S, M, I>(
  first: Handler<S, M, I>,
  second: Handler<S, M, I>,
): Handler<S, M, I> {
  return (run) => {
    const after = first(run);
    return after === run ? run : second(after);
  };
}

/** Returns `undefined` (refused) if the event took no action and left the state unchanged. */
export function unlessIdle<S, T extends { readonly state: S; readonly taken: readonly unknown[] }>(
  before: S,
  result: T,
): T | undefined {
  return result.taken.length === 0 && result.state === before ? undefined : result;
}

/** Returns `undefined` (refused) if the event took no action. */
export function unlessRefused<T extends { readonly taken: readonly unknown[] }>(
  result: T,
): T | undefined {
  return result.taken.length === 0 ? undefined : result;
}
