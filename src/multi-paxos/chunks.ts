import { insert, none, type Outcome } from '../core/index.ts';
import { snapshotChunk } from './messages.ts';
import { InstallSnapshot } from './snapshots.ts';
import type {
  ChunkRequest,
  MultiPaxosConfig,
  MultiPaxosMessage,
  MultiPaxosState,
  SnapshotChunk,
} from './types.ts';

/**
 * The actions of spec/multi-paxos/MultiPaxosExtended.tla that transfer a snapshot in chunks.
 * `SendSnapshot` sends the first chunk. Lockstep's servers do not use this option
 * (spec/storage/snapshot-files.md).
 */

type Result = Outcome<MultiPaxosState, MultiPaxosMessage>;

/**
 * MultiPaxosExtended!SendChunk. The server sends a requested chunk, unless it has a newer snapshot
 * by now.
 */
export function SendChunk(
  c: MultiPaxosConfig,
  i: string,
  s: MultiPaxosState,
  m: ChunkRequest,
): Result {
  if (s.snapshot?.slot !== m.slot) return undefined;
  return { state: s, send: [snapshotChunk(c, m.from, i, s.snapshot, m.offset)] };
}

/**
 * MultiPaxosExtended!ReceiveChunk. The server appends the next chunk. After the last chunk it
 * installs the snapshot, and otherwise it asks for more. It also answers a repeated first chunk,
 * which resumes a transfer after a loss. It ignores other duplicates, so that they do not multiply.
 * Chunks of different senders are never joined, because two servers may encode the same state
 * differently.
 */
export function ReceiveChunk(i: string, s: MultiPaxosState, m: SnapshotChunk): Result {
  const { from, slot, members } = m;
  const { incoming = none() } = s;
  if (s.phase === 'lead') return undefined;
  if (slot <= s.commit) return undefined;
  const part = incoming.find((x) => x.from === from);
  if (part !== undefined && part.slot > slot) return undefined;
  const received = part?.slot === slot ? part.machine : none<string>();
  if (m.offset !== received.length && m.offset !== 0) return undefined;
  const machine = [...received, ...m.data.slice(received.length - m.offset)];
  if (m.done)
    return InstallSnapshot(s, {
      type: 'Snapshot',
      to: i,
      from,
      slot,
      machine,
      ...(members && { members }),
    });
  const others = incoming.filter((x) => x !== part);
  return {
    state: { ...s, incoming: insert(others, { from, slot, machine }) },
    send: [{ type: 'ChunkRequest', to: from, from: i, slot, offset: machine.length }],
  };
}
