/** The deep models of Raft.tla, and the runs that they start after. */
import type { ActionPattern, DeepModel, Run } from '../common/deep.ts';
import { raftWalks } from './walks.ts';

/** Server i wins the election of a term with the votes of these servers. */
export function elect(i: string, term: number, ...voters: readonly string[]): Run {
  return [{ type: 'Timeout', i }, ...win(i, term, voters)];
}

/** Like `elect`, with PreVote and one voter. */
export function preVoteAndElect(i: string, term: number, j: string): Run {
  return [
    { type: 'Timeout', i },
    { type: 'HandleRequestPreVoteRequest', i: j, j: i, m: { term: term - 1 } },
    { type: 'HandleRequestPreVoteResponse', i, j },
    { type: 'BecomeCandidate', i },
    ...win(i, term, [j]),
  ];
}

function win(i: string, term: number, voters: readonly string[]): Run {
  return [
    ...voters.flatMap((j) => [
      { type: 'UpdateTerm', i: j, t: term },
      { type: 'HandleRequestVoteRequest', i: j, j: i, m: { term } },
      { type: 'HandleRequestVoteResponse', i, j },
    ]),
    { type: 'BecomeLeader', i },
  ];
}

export function request(i: string, ...values: readonly string[]): Run {
  return values.map((v) => ({ type: 'ClientRequest', i, v }));
}

/** Leader i sends one request to each of these followers, and receives the replies. */
export function replicate(i: string, ...followers: readonly string[]): Run {
  return followers.flatMap((j) => [
    { type: 'AppendEntries', i, j },
    [
      { type: 'UpdateTerm', i: j },
      { type: 'HandleAppendEntriesRequest', i: j, j: i },
      { type: 'HandleAppendEntriesResponse', i, j },
    ],
  ]);
}

/** Leader i replicates its log to these followers, and commits it. */
export function commit(i: string, ...followers: readonly string[]): Run {
  return [...replicate(i, ...followers), { type: 'AdvanceCommitIndex', i }];
}

/** Server i applies all committed entries, and replaces them with a snapshot. */
export function compact(i: string): Run {
  return [[{ type: 'Apply', i }], { type: 'TakeSnapshot', i }];
}

/** Commands in an order with no short period, so that an entry differs from those near it. */
function commands(n: number): readonly string[] {
  return Array.from({ length: n }, (_, k) => (Math.floor((k * k) / 3) % 2 === 0 ? 'v1' : 'v2'));
}

/** Three voters have added s4 and s5 as learners, and both have caught up. */
const joined: Run = [
  ...elect('s1', 1, 's2'),
  ...commit('s1', 's2'),
  { type: 'AddLearner', i: 's1', j: 's4' },
  ...commit('s1', 's2'),
  { type: 'AddLearner', i: 's1', j: 's5' },
  ...commit('s1', 's2', 's4', 's5'),
];

export const runs: Readonly<Record<string, Run>> = {
  // s1 has 11 entries, s2 has 9 of them, and s3 has 2. As text, 11 sorts before both.
  long: [
    ...elect('s1', 1, 's2'),
    ...request('s1', 'v1'),
    ...replicate('s1', 's3'),
    ...request('s1', ...commands(7)),
    ...commit('s1', 's2'),
    ...request('s1', 'v1', 'v2'),
  ],
  // s1 and s2 have compacted two entries and keep a third. s3 has nothing, and needs the snapshot.
  behind: [
    ...elect('s1', 1, 's2'),
    ...request('s1', 'v1', 'v2'),
    ...commit('s1', 's2'),
    ...request('s1', 'v1'),
    ...replicate('s1', 's2'),
    ...compact('s1'),
    ...compact('s2'),
  ],
  five: joined,
  five_reads: joined,
  // Figure 8 (c) of the paper: s1 leads in term 3, and has copied its entry of term 1 to a
  // majority. s2 has an entry of term 2 there.
  figure8: [
    ...elect('s1', 1, 's3'),
    ...request('s1', 'v1'),
    { type: 'UpdateTerm', i: 's2' },
    ...elect('s2', 2, 's3'),
    ...request('s2', 'v2'),
    { type: 'UpdateTerm', i: 's1' },
    ...elect('s1', 3, 's3'),
    ...replicate('s1', 's3', 's3'),
  ],
  // s1 and s2 both lead, in terms 1 and 2. s3 has one command from s1, which s2 has too.
  competing: [
    ...elect('s1', 1, 's3'),
    ...request('s1', 'v1'),
    ...replicate('s1', 's2', 's3'),
    ...request('s1', 'v1'),
    ...elect('s2', 2, 's3'),
    ...request('s2', 'v2'),
  ],
  // s2 has replaced s1, and has committed its first entry. While a read waits, it has told s1 to
  // take over again.
  second: [
    ...preVoteAndElect('s1', 1, 's3'),
    { type: 'UpdateTerm', i: 's2' },
    ...preVoteAndElect('s2', 2, 's3'),
    ...commit('s2', 's1', 's4'),
    { type: 'Apply', i: 's2' },
    { type: 'ClientRead', i: 's2' },
    { type: 'StartReadRound', i: 's2' },
    { type: 'TransferLeadership', i: 's2' },
    { type: 'SendTimeoutNow', i: 's2' },
  ],
  // s2 became a voter, then the leader, and has just removed itself. Its log has both changes.
  leaving: [
    ...elect('s1', 1),
    ...replicate('s1', 's2'),
    ...commit('s1'),
    { type: 'AddServer', i: 's1', j: 's2' },
    ...commit('s1', 's2'),
    ...elect('s2', 2, 's1'),
    ...commit('s2', 's1'),
    { type: 'RemoveServer', i: 's2', j: 's2' },
  ],
  // s1 has 64 entries, with a change of members at index 40. With one more, the code stores the log
  // in chunks.
  chunked: [
    ...elect('s1', 1),
    ...request('s1', ...commands(38)),
    ...commit('s1'),
    { type: 'AddLearner', i: 's1', j: 's2' },
    ...request('s1', ...commands(24)),
    [{ type: 'Apply', i: 's1' }],
  ],
  // s1 leads in term 9 and has 9 entries, so that the next term and the next index have two digits.
  late: [
    ...Array.from({ length: 8 }, () => ({ type: 'Timeout', i: 's1' })),
    ...elect('s1', 9, 's2'),
    ...request('s1', ...commands(8)),
  ],
};

export const deepModels: readonly DeepModel[] = [
  { name: 'long' },
  { name: 'behind' },
  { name: 'five' },
  { name: 'overwritten', config: 'models/MCRaftDeep_figure8.cfg' },
  { name: 'competing' },
  { name: 'second' },
  { name: 'leaving' },
  { name: 'chunked', walks: raftWalks(5, 40, ['TakeSnapshot', 'Apply', 'Timeout', 'Restart']) },
  { name: 'late_walks', walks: raftWalks(4, 200) },
  { name: 'five_walks', walks: raftWalks(3, 200) },
];

/** Running servers i and j exchange messages until nothing changes any more. */
function exchange(i: string, j: string): Run {
  const from = (to: string, sender: string): readonly ActionPattern[] =>
    ['candidateId', 'leaderId', 'from'].map((field) => ({
      type: 'Receive',
      i: to,
      m: { [field]: sender },
    }));
  return [[...from(j, i), ...from(i, j)]];
}

export const stepRuns: Readonly<Record<string, Run>> = {
  // s2 has compacted what it got from s1, and has just been elected. s3 has nothing, so it needs
  // that snapshot.
  successor: [
    { type: 'ElectionTimeout', i: 's1' },
    ...exchange('s1', 's2'),
    { type: 'ClientRequest', i: 's1' },
    ...exchange('s1', 's2'),
    { type: 'TakeSnapshot', i: 's2' },
    { type: 'ElectionTimeout', i: 's2' },
    { type: 'Receive', i: 's1', m: { candidateId: 's2' } },
    { type: 'Receive', i: 's3', m: { candidateId: 's2' } },
    { type: 'Receive', i: 's2', m: { from: 's3' } },
  ],
};

export const deepStepModels: readonly DeepModel[] = [
  { name: 'successor', config: 'models/MCRaftDeep_step_successor.cfg' },
];
