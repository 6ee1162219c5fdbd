/** Bugs that leave out one rule of the basic protocols, as edits to src/basic. */
import type * as pulling from '../../../src/basic/pull-raft.ts';
import type * as push from '../../../src/basic/raft.ts';
import { boundByModels, type FaultList, type Mutant } from '../../mutation/index.ts';
import { opened } from '../common/opened.ts';
import { basicPullRaftBinding } from './pull-raft.ts';
import { basicRaftBinding } from './raft.ts';

const RAFT = 'src/basic/raft.ts';
const PULL = 'src/basic/pull-raft.ts';

const control = (id: string, file: string): Mutant => ({
  id,
  title: 'count a majority by division',
  why: 'More than half is the same rule in other words, so the check must not report a bug.',
  breaks: 'nothing',
  file,
  in: 'IsMajority',
  find: '2 * some.length > s.servers.length',
  replace: 'some.length > s.servers.length / 2',
  model: 'votes',
  control: true,
});

const raft: readonly Mutant[] = [
  {
    id: 'B1',
    title: 'vote twice in a term',
    why: 'A server ignores its earlier vote, so two candidates can each win a majority.',
    breaks: 'ElectionSafety',
    file: RAFT,
    in: 'Grants',
    guard: 's.votedFor !== undefined && s.votedFor !== m.from',
    model: 'votes',
  },
  {
    id: 'B2',
    title: 'commit an entry of an earlier term by counting',
    why: 'A majority holds the entry, but a candidate with a newer last term can still win and replace it (Figure 8).',
    breaks: 'LeaderCompleteness',
    file: RAFT,
    in: 'AdvanceCommitIndex',
    guard: 'TermAt(s, n) !== s.currentTerm',
    model: 'terms',
    story: {
      spec: 'spec/basic/MCBasicRaft.tla',
      config: 'spec/basic/models/MCBasicRaft_figure8.cfg',
    },
  },
  control('B3', RAFT),
];

const pull: readonly Mutant[] = [
  {
    id: 'BP1',
    title: 'ignore the term of UpdatePosition',
    why: 'The leader counts a follower that has voted in a newer term, and commits an entry that the new leader lacks.',
    breaks: 'LeaderCompleteness',
    file: PULL,
    in: 'HandleUpdatePosition',
    guard: 'm.term > s.currentTerm',
    model: 'stale',
  },
  control('BP2', PULL),
];

export const basicMutants: readonly FaultList[] = [
  {
    ...boundByModels('basic-raft', (code?: typeof push) => opened(basicRaftBinding(code))),
    entry: RAFT,
    mutants: raft,
  },
  {
    ...boundByModels('basic-pull-raft', (code?: typeof pulling) =>
      opened(basicPullRaftBinding(code)),
    ),
    entry: PULL,
    mutants: pull,
  },
];
