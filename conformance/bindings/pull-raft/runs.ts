/**
 * The scripted runs that the deep models of pull-based Raft start after, action by action.
 * runs-step.ts has those of running servers.
 */
import type { Run } from '../common/deep.ts';

/** Server j answers the request of candidate i, and i counts the vote. */
function vote(i: string, j: string, m: { readonly term: number; readonly dryRun: boolean }): Run {
  return [
    { type: 'HandleRequestVoteRequest', i: j, j: i, m },
    { type: 'HandleRequestVoteResponse', i, j, m },
  ];
}

function adopt(i: string, t: number): Run {
  return [{ type: 'UpdateTerm', i, t }];
}

/** Candidate i gets the vote of j, and writes its first entry. */
function win(i: string, j: string, term: number): Run {
  return [
    ...adopt(j, term),
    ...vote(i, j, { term, dryRun: false }),
    { type: 'BecomePrimary', i },
    { type: 'WriteFirstEntry', i },
  ];
}

function elect(i: string, j: string, term: number): Run {
  return [{ type: 'Timeout', i }, ...win(i, j, term)];
}

function electAfterDryRun(i: string, j: string, term: number): Run {
  return [
    { type: 'Timeout', i },
    ...vote(i, j, { term: term - 1, dryRun: true }),
    { type: 'BecomeCandidate', i },
    ...win(i, j, term),
  ];
}

/** Primary i writes commands. Each digit n stands for the command vn. */
export function write(i: string, digits: string): Run {
  return [...digits].map((n) => ({ type: 'ClientRequest', i, v: `v${n}` }));
}

function choose(i: string, j: string): Run {
  return [{ type: 'ChooseSyncSource', i, j }];
}

/**
 * Server i, whose log ends at this index, sends a query, and its source j answers. The response
 * stays in flight.
 */
function query(i: string, j: string, index: number): Run {
  return [
    { type: 'PullEntries', i },
    { type: 'HandlePullEntriesRequest', i: j, j: i, m: { index } },
  ];
}

/** Server i appends one response of j for each of these indexes. */
function pull(i: string, j: string, ...indexes: readonly number[]): Run {
  return indexes.flatMap((index) => [
    ...query(i, j, index),
    { type: 'HandlePullEntriesResponse', i, j, m: { index } },
  ]);
}

/** Server j reports its position, and primary i commits. */
function commit(i: string, j: string): Run {
  return [
    { type: 'UpdatePosition', i: j },
    [{ type: 'HandleUpdatePositionRequest', i, j }],
    { type: 'AdvanceCommitPoint', i },
  ];
}

function snapshot(i: string): Run {
  return [{ type: 'TakeSnapshot', i }];
}

/** Primary i sends j a heartbeat, which j answers. */
function beat(i: string, j: string): Run {
  return [
    { type: 'Heartbeat', i, j },
    { type: 'HandleHeartbeatRequest', i: j, j: i },
  ];
}

/** Server j adopts the configuration of primary i, and confirms it. */
function spread(i: string, j: string): Run {
  return [
    { type: 'SendConfig', i, j },
    { type: 'HandleConfigRequest', i: j, j: i },
    { type: 'HandleConfigResponse', i, j },
  ];
}

function reconfigure(i: string, voters: readonly string[], learners: readonly string[]): Run {
  return [
    {
      type: 'Reconfigure',
      i,
      wanted: {
        voters: { ...voters, length: voters.length },
        learners: { ...learners, length: learners.length },
      },
    },
  ];
}

/** s1 leads in term 1, and has committed its first entry with s2. */
const led: Run = [
  ...elect('s1', 's2', 1),
  ...choose('s2', 's1'),
  ...pull('s2', 's1', 0),
  ...commit('s1', 's2'),
];

/** The runs of PullRaft.tla. */
export const coreRuns: Readonly<Record<string, Run>> = {
  // s1 has 11 entries, s2 has 9 of them, and s3 has 2. As text, 11 sorts before both.
  long: [
    ...elect('s1', 's2', 1),
    ...write('s1', '1'),
    ...adopt('s3', 1),
    ...choose('s3', 's1'),
    ...pull('s3', 's1', 0),
    ...write('s1', '2212111'),
    ...choose('s2', 's1'),
    ...pull('s2', 's1', 0, 5),
    ...commit('s1', 's2'),
    ...write('s1', '12'),
  ],
  // s1 and s2 both lead, and have different commands at index 3.
  split: [...led, ...write('s1', '11'), ...elect('s2', 's3', 2), ...write('s2', '2')],
  // s1 has answered a read. s2 has since been elected and has committed, but s1 does not know that.
  stale: [
    ...led,
    { type: 'ClientRead', i: 's1', r: 'r1' },
    { type: 'StartReadRound', i: 's1' },
    ...beat('s1', 's2'),
    { type: 'HandleHeartbeatResponse', i: 's1', j: 's2' },
    { type: 'AnswerReads', i: 's1' },
    { type: 'Heartbeat', i: 's2', j: 's1' },
    ...elect('s2', 's3', 2),
    ...choose('s3', 's2'),
    ...pull('s3', 's2', 0),
    ...commit('s2', 's3'),
  ],
  // Figure 8 of the Raft paper. s1 leads in term 3, a majority has its entries of term 1, and s2
  // has an entry of term 2.
  figure8: [
    ...elect('s1', 's3', 1),
    ...write('s1', '1'),
    ...adopt('s2', 1),
    ...elect('s2', 's3', 2),
    ...adopt('s1', 2),
    ...elect('s1', 's3', 3),
    ...choose('s3', 's1'),
    ...pull('s3', 's1', 0),
    { type: 'UpdatePosition', i: 's3' },
  ],
};

/** s1 has a snapshot at index 2, which it committed with s2. s3 has only the first entry. */
const compacted: Run = [
  ...led,
  ...adopt('s3', 1),
  ...choose('s3', 's1'),
  ...pull('s3', 's1', 0),
  ...write('s1', '1'),
  ...pull('s2', 's1', 1),
  ...commit('s1', 's2'),
  ...snapshot('s1'),
];

/**
 * s1 has 11 entries and its second snapshot, at index 9. s2 has a snapshot at index 2 and 7 more
 * entries. s3 has only the first entry.
 */
const behind: Run = [
  ...compacted,
  ...write('s1', '2212111'),
  ...pull('s2', 's1', 2),
  ...snapshot('s2'),
  ...commit('s1', 's2'),
  ...snapshot('s1'),
  ...write('s1', '12'),
];

/** The runs of PullRaftInitialSync.tla. */
export const syncRuns: Readonly<Record<string, Run>> = {
  behind,
  behind_walks: behind,
  // s1 has a snapshot at index 2, and has since been elected again and has committed up to index 4
  // with s2. s3 has one entry.
  retained: [
    ...compacted,
    { type: 'LoseQuorum', i: 's1' },
    ...elect('s1', 's2', 2),
    ...write('s1', '2'),
    ...pull('s2', 's1', 2),
    ...commit('s1', 's2'),
    ...write('s1', '1'),
    ...adopt('s3', 2),
  ],
};

/**
 * s1 has taken a snapshot, added the learners s4 and s5, and written two more commands. s2 has then
 * been elected without the second one, so both lead. A snapshot and the new configuration are on
 * their way to s4.
 * @param commands the commands in the snapshot
 * @param pulls the indexes from which s2 pulls them
 */
function five(commands: string, pulls: readonly number[]): Run {
  return [
    ...electAfterDryRun('s1', 's2', 1),
    ...write('s1', commands),
    ...choose('s2', 's1'),
    ...pull('s2', 's1', ...pulls),
    ...commit('s1', 's2'),
    ...snapshot('s1'),
    { type: 'BringConfig', i: 's1' },
    ...spread('s1', 's2'),
    ...reconfigure('s1', ['s1', 's2', 's3'], ['s4', 's5']),
    ...spread('s1', 's2'),
    ...write('s1', '1'),
    ...pull('s2', 's1', commands.length + 1),
    ...commit('s1', 's2'),
    ...write('s1', '2'),
    { type: 'SendConfig', i: 's1', j: 's4' },
    ...adopt('s3', 1),
    ...adopt('s4', 1),
    ...choose('s4', 's1'),
    ...query('s4', 's1', 0),
    ...electAfterDryRun('s2', 's3', 2),
  ];
}

/** The runs of PullRaftReconfig.tla. */
export const membersRuns: Readonly<Record<string, Run>> = {
  five: five('12212111', [0]),
  five_walks: five('12212111', [0]),
  five_short: five('2', [0, 1]),
  // s1 was the only voter, and has added s2 and s3. s2 has since been elected and has committed,
  // but s1 does not know that.
  stale: [
    { type: 'Timeout', i: 's1' },
    { type: 'BecomePrimary', i: 's1' },
    { type: 'WriteFirstEntry', i: 's1' },
    { type: 'AdvanceCommitPoint', i: 's1' },
    { type: 'BringConfig', i: 's1' },
    ...reconfigure('s1', ['s1', 's2'], []),
    { type: 'SendConfig', i: 's1', j: 's2' },
    ...adopt('s2', 1),
    { type: 'HandleConfigRequest', i: 's2' },
    { type: 'HandleConfigResponse', i: 's1' },
    ...choose('s2', 's1'),
    ...pull('s2', 's1', 0),
    { type: 'UpdatePosition', i: 's2' },
    { type: 'HandleUpdatePositionRequest', i: 's1' },
    ...reconfigure('s1', ['s1', 's2', 's3'], []),
    ...spread('s1', 's2'),
    ...elect('s2', 's3', 2),
    ...choose('s3', 's2'),
    ...pull('s3', 's2', 0),
    ...commit('s2', 's3'),
  ],
};
