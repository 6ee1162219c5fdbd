/** Tells the caller of `step` when to restart the election timer. */
import type { MultiPaxosInput, MultiPaxosState } from './types.ts';

/**
 * The election timer restarts when the server starts a ballot, makes a promise, or hears from a
 * leader.
 * @example
 * const c = { replicas: ['a', 'b'], voters: ['a', 'b'] };
 * const before = protocol.init(c, 'a');
 * const { state, taken } = step(c, 'a', before, { type: 'ElectionTimeout' });
 * console.log(restartsTimer(before, state, taken)); // => true
 */
export function restartsTimer(
  _: MultiPaxosState,
  __: MultiPaxosState,
  taken: readonly MultiPaxosInput[],
): boolean {
  const reasons: readonly MultiPaxosInput['type'][] = [
    'Phase1a',
    'Phase1b',
    'Phase2b',
    'HandleHeartbeat',
  ];
  return taken.some((input) => reasons.includes(input.type));
}
