/** Encodes the scheduler's moves as actions. */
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

/** The time moves at most this often during one race. */
export const MAX_TICKS = 3;

/** True for a move that starts no call, but lets a wrapped call or a timer go on. */
export function isCompletion(move: Action): boolean {
  return PENDING in move;
}

export function inOneTick(first: Action, second: Action): Action {
  return { type: first.type, [PAIR]: [first, second] };
}

/** The one or two calls that a move starts. */
export function callsOf(move: Action): readonly [Action, Action?] {
  return PAIR in move ? typedAs(move[PAIR]) : [move];
}

/** Adds the pairs that may start in one tick, for a search that tries every move. */
export function withPairs(moves: readonly Action[], seen: Observation): readonly Action[] {
  if (seen.hasRoomForPair !== true) return moves;
  const calls = moves.filter((move) => !isCompletion(move));
  // A race between different calls is easier to read, so it comes first.
  const different = calls.flatMap((first) =>
    calls.filter((second) => second !== first).map((second) => inOneTick(first, second)),
  );
  return [...moves, ...different, ...calls.map((call) => inOneTick(call, call))];
}
