/**
 * The actions of spec/raft/RaftExtended.tla for snapshots that are sent in chunks: Figure 13.
 * Lockstep's servers do not use this option (spec/storage/snapshot-files.md).
 */
import { items, none, produce, spliced, update } from '../core/index.ts';
import { extendedOf, NeedsSnapshot, withExtended } from './extended.ts';
import { Base, Members } from './log.ts';
import { snapshotChunkRequest, snapshotChunkResponse } from './messages.ts';
import { HandleInstallSnapshotRequest } from './snapshots.ts';
import type {
  RaftConfig,
  RaftOutcome,
  RaftState,
  SnapshotChunkRequest,
  SnapshotChunkResponse,
} from './types.ts';

/** `offsets[i][j]`. A server that was added to `c.servers` during the transfer has no value yet. */
function offsetOf(s: RaftState, j: string): number {
  return extendedOf(s).offsets[j] ?? 0;
}

/**
 * RaftExtended!SendSnapshotChunk. The leader sends the chunk that j has asked for, or the first
 * one.
 */
export function SendSnapshotChunk(
  { chunkSize = 0 }: RaftConfig,
  i: string,
  s: RaftState,
  j: string,
): RaftOutcome {
  if (chunkSize === 0) return undefined;
  if (s.state !== 'Leader') return undefined;
  if (j === i || !Members(s).includes(j)) return undefined;
  if (!NeedsSnapshot(s, j)) return undefined;
  return { state: s, send: [snapshotChunkRequest(i, s, j, offsetOf(s, j), chunkSize)] };
}

/**
 * RaftExtended!HandleSnapshotChunkRequest, Figure 13, receiver. (2 to 4) The server appends a chunk
 * that continues its data or starts a later snapshot, and replies with the length of its data in
 * any case. The last chunk completes the snapshot, which the server then handles as in Raft.tla. A
 * chunk from an old term, or of a snapshot that the server does not need, gets the same reply as a
 * whole snapshot.
 */
export function HandleSnapshotChunkRequest(
  i: string,
  s: RaftState,
  m: SnapshotChunkRequest,
): RaftOutcome {
  const { to, term, leaderId, lastIncludedIndex, lastIncludedTerm, config } = m;
  if (term > s.currentTerm) return undefined;
  const { incoming } = extendedOf(s);
  const received = lastIncludedIndex === incoming.index ? incoming.data : none<string>();
  const continues = lastIncludedIndex >= incoming.index && m.offset === received.length;
  const data = continues ? spliced(received, received.length, m.data) : received;
  if (term < s.currentTerm || lastIncludedIndex <= s.commitIndex || (continues && m.done)) {
    const whole = {
      to,
      term,
      leaderId,
      lastIncludedIndex,
      lastIncludedTerm,
      data: { config, machine: items(data) },
    };
    return HandleInstallSnapshotRequest(i, s, { type: 'InstallSnapshotRequest', ...whole });
  }
  const follower = update(s, { state: 'Follower', leaderId, votesGranted: none() });
  const state = continues
    ? withExtended(follower, { incoming: { index: lastIncludedIndex, data } })
    : follower;
  return { state, send: [snapshotChunkResponse(i, s, leaderId, lastIncludedIndex, data.length)] };
}

/**
 * RaftExtended!HandleSnapshotChunkResponse. The leader continues where the follower says. The
 * offset may decrease, because a follower loses its partial snapshot in a restart. A reply that
 * repeats the known offset is ignored, so that a duplicate does not make a running server send
 * every later chunk twice.
 */
export function HandleSnapshotChunkResponse(s: RaftState, m: SnapshotChunkResponse): RaftOutcome {
  if (m.term !== s.currentTerm) return undefined;
  if (s.state !== 'Leader') return undefined;
  if (m.lastIncludedIndex !== Base(s)) return undefined;
  if (m.offset === offsetOf(s, m.from)) return undefined;
  const offsets = produce(extendedOf(s).offsets, (next) => {
    next[m.from] = m.offset;
  });
  return { state: withExtended(s, { offsets }), send: none() };
}
