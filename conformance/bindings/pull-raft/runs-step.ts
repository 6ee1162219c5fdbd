/** The scripted runs that the deep models of running servers start after, event by event. */
import type { ActionPattern, Run } from '../common/deep.ts';
import { write } from './runs.ts';

/** Server i receives a message of this type, with these fields. */
function receive(i: string, from: string, type: string, fields: object = {}): ActionPattern {
  return { type: 'Receive', i, m: { type, from, ...fields } };
}

/** Server i wins a dry run and an election with the vote of j. */
function elect(i: string, j: string): Run {
  const round = (dryRun: boolean): Run => [
    receive(j, i, 'RequestVoteRequest', { dryRun }),
    receive(i, j, 'RequestVoteResponse', { dryRun }),
  ];
  return [{ type: 'ElectionTimeout', i }, ...round(true), ...round(false)];
}

/** Server j, whose log is empty, hears of primary i, gets one response, and reports. */
function follow(i: string, j: string): Run {
  return [
    receive(j, i, 'HeartbeatRequest'),
    receive(i, j, 'PullEntriesRequest'),
    receive(j, i, 'PullEntriesResponse'),
    receive(i, j, 'UpdatePositionRequest'),
  ];
}

/** Server j confirms this version of the configuration of primary i. */
function confirm(i: string, j: string, version: number): Run {
  return [
    receive(j, i, 'ConfigRequest', { config: { version } }),
    receive(i, j, 'ConfigResponse', { config: { version } }),
  ];
}

/** s1 leads, and has committed 10 entries with s2. */
const led: Run = [...elect('s1', 's2'), ...write('s1', '122121113'), ...follow('s1', 's2')];

/** The runs of PullRaft.tla. */
export const coreStepRuns: Readonly<Record<string, Run>> = {
  // s3 has 10 entries and waits for more from s1. s1 has written two more, and s2 has been elected
  // without them.
  forked: [
    ...led,
    ...follow('s1', 's3'),
    ...write('s1', '12'),
    receive('s1', 's3', 'PullEntriesRequest', { index: 10 }),
    receive('s3', 's1', 'PullEntriesResponse', { index: 10 }),
    { type: 'ElectionTimeout', i: 's2' },
  ],
  // s3 has pulled entries of term 1 after it voted for s2. The response that shows the fork is in
  // flight, and s3 has moved on to term 3.
  outdated: [
    ...elect('s1', 's2'),
    ...write('s1', '1'),
    receive('s3', 's1', 'HeartbeatRequest'),
    receive('s1', 's3', 'PullEntriesRequest'),
    ...elect('s2', 's3'),
    receive('s3', 's1', 'PullEntriesResponse'),
    receive('s3', 's2', 'HeartbeatRequest'),
    receive('s2', 's3', 'PullEntriesRequest'),
    { type: 'ElectionTimeout', i: 's3' },
    receive('s1', 's3', 'RequestVoteRequest'),
    receive('s3', 's1', 'RequestVoteResponse'),
  ],
};

/** The runs of PullRaftInitialSync.tla. */
export const syncStepRuns: Readonly<Record<string, Run>> = {
  // s1 has a snapshot of 10 entries, which s3 lacks.
  compacted: [...led, { type: 'TakeSnapshot', i: 's1' }, ...write('s1', '2')],
};

/** The runs of PullRaftReconfig.tla. */
export const membersStepRuns: Readonly<Record<string, Run>> = {
  // Three voters have been joined by the learners s4 and s5, which have caught up.
  grown: [
    ...led,
    { type: 'AddLearner', i: 's1', j: 's4' },
    ...confirm('s1', 's2', 1),
    ...confirm('s1', 's2', 2),
    { type: 'AddLearner', i: 's1', j: 's5' },
    ...confirm('s1', 's2', 3),
    ...follow('s1', 's4'),
    ...follow('s1', 's5'),
  ],
  // The only voter has two learners. s3 prefers s2 and has queried it, and s1 has just sent a new
  // entry to s2.
  chained: [
    { type: 'ElectionTimeout', i: 's1' },
    ...['s2', 's3'].flatMap((j) => [{ type: 'AddLearner', i: 's1', j }, ...follow('s1', j)]),
    ...confirm('s1', 's3', 3),
    // s2 pulls the no-op that was written when s3 joined.
    receive('s1', 's2', 'PullEntriesRequest', { index: 2 }),
    receive('s2', 's1', 'PullEntriesResponse', { index: 2 }),
    { type: 'HeartbeatTimeout', i: 's3' },
    receive('s2', 's3', 'PullEntriesRequest'),
    receive('s1', 's2', 'PullEntriesRequest', { index: 3 }),
    ...write('s1', '1'),
  ],
  // s1 has begun to add a learner, and s2 has been elected before it heard of that.
  unaware: [...led, { type: 'AddLearner', i: 's1', j: 's4' }, ...elect('s2', 's3')],
  // The only voter has committed 65 entries, and its learner has one. With one more entry, the
  // learner is too far behind to get a vote.
  lagging: [
    { type: 'ElectionTimeout', i: 's1' },
    { type: 'AddLearner', i: 's1', j: 's2' },
    ...follow('s1', 's2'),
    ...write('s1', '1221'.repeat(15)),
    { type: 'TakeSnapshot', i: 's1' },
    ...write('s1', '1221'),
  ],
};
