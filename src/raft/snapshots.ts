/** The actions of spec/raft/Raft.tla for snapshots: section 7 and Figure 13. */
import { items, none, produce, update } from '../core/index.ts';
import { NeedsSnapshot } from './extended.ts';
import { Base, ConfigAt, Members, matchIndexOf, nextIndexOf, TermAt } from './log.ts';
import { installSnapshotRequest, installSnapshotResponse } from './messages.ts';
import type {
  InstallSnapshotRequest,
  InstallSnapshotResponse,
  RaftConfig,
  RaftOutcome,
  RaftState,
  Value,
} from './types.ts';

/**
 * Raft!TakeSnapshot, section 7. The server replaces the applied prefix of its log with a snapshot
 * of its state machine and configuration.
 * @param condensed a shorter list of values that replaces the applied values, in the snapshot and
 *   in the state machine
 */
export function TakeSnapshot(
  c: RaftConfig,
  _i: string,
  s: RaftState,
  condensed?: readonly Value[],
): RaftOutcome {
  if (s.lastApplied <= Base(s)) return undefined;
  const n = s.lastApplied;
  const lastIncludedTerm = TermAt(s, n);
  if (lastIncludedTerm === undefined) return undefined;
  const machine = condensed ?? c.condense?.(items(s.machine)) ?? items(s.machine);
  const snapshot = { lastIncludedIndex: n, lastIncludedTerm, config: ConfigAt(s, n), machine };
  return { state: { ...s, snapshot, machine, log: s.log.slice(n - Base(s)) }, send: none() };
}

/**
 * Raft!InstallSnapshot, section 7. The leader sends its snapshot to a follower that needs entries
 * which are no longer in the log.
 */
export function InstallSnapshot(i: string, s: RaftState, j: string): RaftOutcome {
  if (s.state !== 'Leader') return undefined;
  if (j === i || !Members(s).includes(j)) return undefined;
  if (!NeedsSnapshot(s, j)) return undefined;
  return { state: s, send: [installSnapshotRequest(i, s, j)] };
}

/**
 * Raft!HandleInstallSnapshotRequest, Figure 13, receiver. The server rejects a request from an old
 * term, and only acknowledges a snapshot that ends at or before its commitIndex. Any other snapshot
 * replaces the log. The entries after the snapshot are kept if the log contains the snapshot's last
 * entry.
 */
export function HandleInstallSnapshotRequest(
  i: string,
  s: RaftState,
  m: InstallSnapshotRequest,
): RaftOutcome {
  if (m.term > s.currentTerm) return undefined;
  if (m.term < s.currentTerm)
    return { state: s, send: [installSnapshotResponse(i, s, m.leaderId, 0)] };
  const follower = update(s, { state: 'Follower', leaderId: m.leaderId, votesGranted: none() });
  const send = [installSnapshotResponse(i, s, m.leaderId, m.lastIncludedIndex)];
  if (m.lastIncludedIndex <= s.commitIndex) return { state: follower, send };
  const { lastIncludedIndex: n, lastIncludedTerm } = m;
  const { config, machine } = m.data;
  const held = TermAt(s, n) === lastIncludedTerm;
  const state: RaftState = {
    ...follower,
    log: held ? s.log.slice(n - Base(s)) : none(),
    snapshot: { lastIncludedIndex: n, lastIncludedTerm, config, machine },
    commitIndex: n,
    lastApplied: n,
    machine,
  };
  return { state, send };
}

/**
 * Raft!HandleInstallSnapshotResponse, section 7. The leader records that the follower has every
 * entry that the snapshot covers.
 */
export function HandleInstallSnapshotResponse(
  s: RaftState,
  m: InstallSnapshotResponse,
): RaftOutcome {
  if (m.term !== s.currentTerm) return undefined;
  if (s.state !== 'Leader') return undefined;
  const j = m.from;
  const state = produce(s, (next) => {
    next.matchIndex[j] = Math.max(matchIndexOf(s, j), m.matchIndex);
    next.nextIndex[j] = Math.max(nextIndexOf(s, j), m.matchIndex + 1);
  });
  return { state, send: none() };
}
