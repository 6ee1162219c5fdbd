/** Encodes the scheduler's steps as actions. */
import { typedAs } from '../../compare/cast.ts';
import type { Action, Observation } from '../contract/contract.ts';

/**
 * The field that marks an action as a completion. Its value is the position of the wrapped call.
 */
export const PENDING = '#pending';
/** The kind of a completion: `run` or `return` for a wrapped call, and `fire` for a timer. */
export const PHASE = '#phase';
/** The field with the two calls that start in one tick. */
const PAIR = '#pair';

/** The time advances at most this often during one race. */
export const MAX_TICKS = 3;

/** True for a step that starts no call, but lets a wrapped call or a timer go on. */
export function isCompletion(step: Action): boolean {
  return PENDING in step;
}

export function inOneTick(first: Action, second: Action): Action {
  return { type: first.type, [PAIR]: [first, second] };
}

/** The one or two calls that a step starts. */
export function callsOf(step: Action): readonly [Action, Action?] {
  return PAIR in step ? typedAs(step[PAIR]) : [step];
}

/** Adds the pairs that may start in one tick, for a search that tries every step. */
export function withPairs(steps: readonly Action[], seen: Observation): readonly Action[] {
  if (seen.hasRoomForPair !== true) return steps;
  const calls = steps.filter((step) => !isCompletion(step));
  // A race between different calls is easier to read, so it comes first.
  const different = calls.flatMap((first) =>
    calls.filter((second) => second !== first).map((second) => inOneTick(first, second)),
  );
  return [...steps, ...different, ...calls.map((call) => inOneTick(call, call))];
}
