/** Tells the caller of `step` when to restart the election timer. */
import type { RaftInput, RaftState } from './types.ts';

/**
 * Section 5.2: the election timer restarts when a server hears from its leader, grants a vote, or
 * runs for election. A leader also restarts it to time a transfer of leadership.
 * @example
 * const c = { servers: ['a', 'b'], initVoters: ['a', 'b'] };
 * const before = protocol.init(c, 'a');
 * const { state, taken } = step(c, 'a', before, { type: 'ElectionTimeout' });
 * console.log(restartsTimer(before, state, taken)); // => true
 */
export function restartsTimer(
  before: RaftState,
  after: RaftState,
  taken: readonly RaftInput[],
): boolean {
  const votes =
    after.votedFor !== undefined &&
    (after.votedFor !== before.votedFor || after.currentTerm !== before.currentTerm);
  return votes || taken.some((input) => startsWaiting(input) || isFromLeader(after, input));
}

function startsWaiting({ type }: RaftInput): boolean {
  return type === 'Timeout' || type === 'TransferLeadership';
}

function isFromLeader(s: RaftState, input: RaftInput): boolean {
  const isRequest =
    input.type === 'HandleAppendEntriesRequest' || input.type === 'HandleInstallSnapshotRequest';
  return isRequest && input.m.term === s.currentTerm;
}
