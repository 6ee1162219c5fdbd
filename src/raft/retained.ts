/**
 * The action of spec/raft/RaftExtended.tla for entries that a server keeps behind its snapshot.
 * extended.ts decides which entries those are. Lockstep's servers do not use this option
 * (spec/storage/snapshot-files.md).
 */

import { produce } from '../core/index.ts';
import { MaxEntries, Pipelining } from './constants.ts';
import { extendedOf, NeedsSnapshot, RetainedBase, RetainedTermAt } from './extended.ts';
import { Base, IsPipelined, Members, nextIndexOf } from './log.ts';
import { appendEntriesRequest } from './messages.ts';
import type { RaftConfig, RaftOutcome, RaftState } from './types.ts';

/**
 * RaftExtended!AppendRetained. The leader sends j retained entries, in an ordinary AppendEntries
 * request. The request ends at the snapshot's last entry at the latest. With pipelining, the caller
 * may ask for only `n` entries.
 */
export function AppendRetained(
  c: RaftConfig,
  i: string,
  s: RaftState,
  j: string,
  n?: number,
): RaftOutcome {
  if (s.state !== 'Leader') return undefined;
  if (j === i || !Members(s).includes(j)) return undefined;
  const first = nextIndexOf(s, j);
  if (NeedsSnapshot(s, j) || first > Base(s)) return undefined;
  const unsent = extendedOf(s).retained.entries.slice(first - RetainedBase(s) - 1);
  const fitting = unsent.slice(0, MaxEntries(c));
  const length = Pipelining(c) ? (n ?? fitting.length) : fitting.length;
  if (length > fitting.length) return undefined;
  const request = {
    ...appendEntriesRequest(i, s, j, first - 1, fitting.slice(0, length)),
    prevLogTerm: RetainedTermAt(s, first - 1),
  };
  const state = produce(s, (next) => {
    if (IsPipelined(c, s, j)) next.nextIndex[j] = first + length;
  });
  return { state, send: [request] };
}
