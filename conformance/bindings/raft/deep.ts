/** The deep models of Raft.tla, and the runs that they start after. */
import type { DeepModel, Run } from '../common/deep.ts';

/** Server i wins an election with the votes of these servers. */
function elect(i: string, ...voters: readonly string[]): Run {
  return [
    { type: 'Timeout', i },
    ...voters.flatMap((j) => [
      { type: 'UpdateTerm', i: j },
      { type: 'HandleRequestVoteRequest', i: j, j: i },
      { type: 'HandleRequestVoteResponse', i, j },
    ]),
    { type: 'BecomeLeader', i },
  ];
}

function request(i: string, ...values: readonly string[]): Run {
  return values.map((v) => ({ type: 'ClientRequest', i, v }));
}

/** Leader i sends one request to each of these followers, and receives the replies. */
function replicate(i: string, ...followers: readonly string[]): Run {
  return followers.flatMap((j) => [
    { type: 'AppendEntries', i, j },
    [
      { type: 'UpdateTerm', i: j },
      { type: 'HandleAppendEntriesRequest', i: j, j: i },
      { type: 'HandleAppendEntriesResponse', i, j },
    ],
  ]);
}

function commit(i: string): Run {
  return [{ type: 'AdvanceCommitIndex', i }];
}

export const runs: Readonly<Record<string, Run>> = {
  // s1 has 11 entries, s2 has 9 of them, and s3 has 2. As text, 11 sorts before both.
  long: [
    ...elect('s1', 's2'),
    ...request('s1', 'v1'),
    ...replicate('s1', 's3'),
    ...request('s1', 'v2', 'v2', 'v1', 'v2', 'v1', 'v1', 'v1'),
    ...replicate('s1', 's2'),
    ...commit('s1'),
    ...request('s1', 'v1', 'v2'),
  ],
};

export const deepModels: readonly DeepModel[] = [{ name: 'long', config: 'models/MCRaftDeep_long.cfg' }];
