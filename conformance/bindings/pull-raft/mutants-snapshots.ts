/** Bugs in snapshots and initial sync, as changes to src/pull-raft. */

import { type Bound, boundByModels, type FaultList, type Mutant } from '../../mutation/index.ts';
import { type Code, pullRaftBinding } from './binding.ts';
import { pullRaftSync } from './snapshots.ts';
import { pullRaftStepBinding } from './step.ts';

const SYNC = 'src/pull-raft/snapshots.ts';

const mutants: readonly Mutant[] = [
  {
    id: 'I1',
    title: 'a snapshot includes uncommitted entries',
    why: 'Uncommitted entries may be rolled back, and then nobody has the entries that the snapshot contains.',
    breaks: '',
    file: SYNC,
    in: 'TakeSnapshot',
    find: '{ commitPoint: position } = s',
    replace: 'position = LastPosition(s)',
    imports: { './log.ts': ['LastPosition'] },
    model: 'small',
  },
  {
    id: 'I2',
    title: 'an outdated snapshot is installed',
    why: 'The member has made progress since it asked, and reported it. The old snapshot takes back entries that were counted.',
    breaks: '',
    file: SYNC,
    in: 'InitialSync',
    guard: '!IsAnswer(c, s, m)',
    model: 'small',
  },
  {
    id: 'I3',
    title: 'an initial sync erases the vote',
    why: 'It votes a second time in its term, and two members are elected.',
    breaks: '',
    file: SYNC,
    in: 'InitialSync',
    find: 'cursor: -1',
    replace: 'cursor: -1, votedFor: undefined',
    model: 'voters',
  },
  {
    id: 'I4',
    title: 'a query for the last entry of a snapshot gets the next entry',
    why: 'The member takes the first entry for the one to compare, and its log lacks an entry from then on.',
    breaks: '',
    file: 'src/pull-raft/messages.ts',
    in: 'entriesFrom',
    find: 'n === after.index ? [{ term: after.term }] : []',
    replace: '[]',
    model: 'cursor',
  },
  {
    id: 'I5',
    title: 'a snapshot from a secondary is installed although chaining is off',
    why: 'If members pull only from the primary, they must also start again only from the primary.',
    breaks: '',
    file: SYNC,
    in: 'InitialSync',
    guard: '!Allowed(c, m)',
    model: 'unchained',
  },
  {
    id: 'I6',
    title: 'a restarted member forgets that its snapshot is committed',
    why: 'Everything in a snapshot is committed. A member that has forgotten that may roll it back.',
    breaks: '',
    file: 'src/pull-raft/actions.ts',
    in: 'Restart',
    find: 'snapshot?.position ?? NoPosition',
    replace: 'NoPosition',
    model: 'cursor',
  },
  {
    id: 'I7',
    title: 'the order of the guards',
    why: 'A control: an answer must be current, and from an allowed source, in either order.',
    breaks: '',
    file: SYNC,
    in: 'InitialSync',
    find: 'if (!IsAnswer(c, s, m)) return undefined; if (!Allowed(c, m)) return undefined;',
    replace: 'if (!Allowed(c, m)) return undefined;\n  if (!IsAnswer(c, s, m)) return undefined;',
    model: 'small',
    control: true,
  },
  {
    id: 'I8',
    title: 'the entry before the retained ones gets the term of the snapshot',
    why: 'A member whose log ends at that entry concludes that the logs have diverged, and rolls back a committed entry.',
    breaks: '',
    file: SYNC,
    in: 'lastOf',
    find: 'term: last.term',
    replace: 'term: known.entries.at(-1)?.term ?? last.term',
    model: 'retained',
  },
];

const sync = boundByModels('pull-raft/initial-sync', (own?: Code) =>
  pullRaftBinding(pullRaftSync, own),
);

export const snapshotsBounds: readonly Bound[] = [
  sync,
  boundByModels('pull-raft/initial-sync-step', (own?: Code) =>
    pullRaftStepBinding(pullRaftSync, own),
  ),
];

/** The mutants I1 to I8. I7 is the control. */
export const pullRaftSyncMutants: FaultList = {
  ...sync,
  entry: 'src/pull-raft/index.ts',
  mutants,
  beside: 'pull-raft',
};
