import type { DefaultWalks } from '../../index.ts';

/** The actions of Raft.tla that depose a leader or stop its work. */
const DISRUPTIONS = [
  'Timeout',
  'Restart',
  'LoseQuorum',
  'TransferLeadership',
  'AbortTransfer',
] as const;

/**
 * Default walks for any binding of Raft. `rare` replaces the disruptions, for a specification that
 * has other names for them.
 */
export function raftWalks(
  count: number,
  depth: number,
  rare: readonly string[] = DISRUPTIONS,
): DefaultWalks {
  return { count, depth, rare };
}
