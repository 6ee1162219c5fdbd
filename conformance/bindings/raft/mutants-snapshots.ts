/** Bugs with snapshots that implementations of Raft had, or could have, as edits to src/raft. */
import type { Mutant } from '../../mutation/index.ts';

const SNAPSHOTS = 'src/raft/snapshots.ts';

export const snapshotMutants: readonly Mutant[] = [
  {
    id: 'R34',
    title: 'an empty AppendEntries where a snapshot is due',
    why: 'The leader no longer has the entries that a follower needs, and sends a heartbeat from the start of its log. The follower refuses it, and never catches up.',
    breaks: 'FollowerIsServed',
    file: 'src/raft/actions.ts',
    in: 'AppendEntries',
    find: 'if (first <= Base(s)) return undefined;',
    replace:
      'if (first <= Base(s)) return { state: s, send: [appendEntriesRequest(i, s, j, Base(s), none())] };',
    model: 'small',
  },
  {
    id: 'R35',
    title: 'loading a snapshot sets currentTerm',
    why: "The server adopts the term of the snapshot's last entry, which may be an older one in which it has voted.",
    breaks: 'MonotonicTerm',
    file: SNAPSHOTS,
    in: 'HandleInstallSnapshotRequest',
    find: '...follower',
    replace: '...follower, currentTerm: lastIncludedTerm',
    model: 'small',
  },
  {
    id: 'R36',
    title: "a snapshot response's term unchecked",
    why: 'The leader counts an acknowledgement from another term, even one for another leader.',
    breaks: 'BelievesWhatWasConfirmed',
    file: SNAPSHOTS,
    in: 'HandleInstallSnapshotResponse',
    guard: 'm.term !== s.currentTerm',
    model: 'small',
  },
];
