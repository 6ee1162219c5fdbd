/** Tells the caller of `step` when to restart the election timer. */
import type { PullRaftInput, PullRaftState } from './types.ts';

/**
 * The election timer restarts when the server hears from the primary, grants a vote or runs for
 * election.
 * @example
 * const c = { servers: ['a', 'b'], voters: ['a', 'b'] };
 * const before = runningProtocol.init(c, 'a');
 * const { state, taken } = step(c, 'a', before, { type: 'ElectionTimeout' });
 * console.log(restartsTimer(before, state, taken)); // => true
 */
export function restartsTimer(
  before: PullRaftState,
  after: PullRaftState,
  taken: readonly PullRaftInput[],
): boolean {
  const votes =
    after.votedFor !== undefined &&
    (after.votedFor !== before.votedFor || after.currentTerm !== before.currentTerm);
  return votes || taken.some((input) => input.type === 'Timeout' || isFromPrimary(after, input));
}

function isFromPrimary(s: PullRaftState, input: PullRaftInput): boolean {
  if (input.type === 'HandlePullEntriesResponse' || input.type === 'InitialSync')
    return input.m.primary && input.m.term === s.currentTerm;
  return input.type === 'HandleHeartbeatRequest' && input.m.term === s.currentTerm;
}
