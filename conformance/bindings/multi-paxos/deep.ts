/** The deep models of MultiPaxos, and the runs that they start after. */
import type { ActionPattern, DeepModel, Run } from '../common/deep.ts';

/** One pattern of this type for each server. */
function at(type: string, replicas: readonly string[]): readonly ActionPattern[] {
  return replicas.map((i) => ({ type, i }));
}

/** Server i starts a ballot, and leads with the promises of these servers. */
function elect(i: string, ...others: readonly string[]): Run {
  return [
    { type: 'Phase1a', i },
    [...at('Phase1b', others), { type: 'ReceivePromise', i }],
    { type: 'BecomeLeader', i },
  ];
}

function propose(i: string, ...values: readonly string[]): Run {
  return values.map((v) => ({ type: 'Propose', i, v }));
}

/**
 * These followers accept and learn all proposals of leader i. The messages to other servers are
 * lost.
 */
function replicate(i: string, ...followers: readonly string[]): Run {
  const deliveries = [
    ...at('Phase2b', followers),
    { type: 'ReceiveAccepted', i },
    { type: 'Commit', i },
    { type: 'Heartbeat', i },
    ...at('HandleHeartbeat', followers),
    { type: 'HandleHeartbeatReply', i },
  ];
  return [deliveries, [{ type: 'Lose' }]];
}

export const coreRuns: Readonly<Record<string, Run>> = {
  // r1 has proposed two commands. r3 has accepted the second one, and r2 is starting a ballot.
  duel: [
    ...elect('r1', 'r3'),
    ...propose('r1', 'v2', 'v1'),
    { type: 'Phase2b', i: 'r3', m: { slot: 2 } },
    { type: 'Phase1a', i: 'r2' },
  ],
  // r1 leads again, and has committed the command of r2. r3 still has the vote that it gave r1 for
  // another command.
  returned: [
    ...elect('r1', 'r3', 'r4'),
    ...propose('r1', 'v1'),
    { type: 'Phase2b', i: 'r3' },
    { type: 'Phase1b', i: 'r2' },
    ...elect('r2', 'r4', 'r5'),
    ...propose('r2', 'v2'),
    { type: 'Phase2b', i: 'r4', m: { bal: 2 } },
    { type: 'Phase1b', i: 'r1' },
    ...elect('r1', 'r4', 'r5'),
    [
      ...at('Phase2b', ['r2', 'r4', 'r5']),
      { type: 'ReceiveAccepted', i: 'r1' },
      { type: 'Commit', i: 'r1' },
    ],
  ],
};

export const coreDeepModels: readonly DeepModel[] = [{ name: 'duel' }, { name: 'returned' }];

/** r1 leads, and three servers have committed six slots. */
const sixSlots: Run = [
  ...elect('r1', 'r2'),
  ...propose('r1', 'v1', 'v2', 'v2'),
  ...replicate('r1', 'r2', 'r3'),
  ...propose('r1', 'v1', 'v2', 'v1'),
  ...replicate('r1', 'r2', 'r3'),
];

/**
 * r1 and r2 have committed eleven slots, and r3 six. The snapshot of r1 ends at slot 9, and the
 * snapshot of r2 at slot 11.
 */
const behind: Run = [
  ...sixSlots,
  ...propose('r1', 'v1', 'v1', 'v2'),
  ...replicate('r1', 'r2'),
  { type: 'TakeSnapshot', i: 'r1' },
  ...propose('r1', 'v2', 'v1'),
  ...replicate('r1', 'r2'),
  { type: 'TakeSnapshot', i: 'r2' },
];

const OTHERS = ['r2', 'r3', 'r4', 'r5'];

export const extendedRuns: Readonly<Record<string, Run>> = {
  // r3 has told the leader that it is behind.
  follower: [
    ...behind,
    { type: 'Heartbeat', i: 'r1' },
    { type: 'Lose', i: 'r2' },
    { type: 'HandleHeartbeat', i: 'r3' },
    { type: 'Lose', i: 'r3' },
  ],
  // r3 has started a ballot, and both of the others must answer with a snapshot.
  candidate: [...behind, { type: 'Phase1a', i: 'r3' }],
  // r3 leads with the promise of r1. The first chunk of the snapshot with which r2 answered is
  // still on its way.
  overtaken: [
    ...sixSlots,
    ...propose('r1', 'v2'),
    ...replicate('r1', 'r2'),
    { type: 'TakeSnapshot', i: 'r2' },
    ...elect('r3', 'r1'),
    { type: 'SendSnapshot', i: 'r2' },
    at('Lose', ['r1', 'r2']),
  ],
  // r2 has taken over and committed a command. r1 still believes that it leads, and r3 has accepted
  // the command but not learned it.
  stale: [
    ...elect('r1', 'r3'),
    [{ type: 'Lose' }],
    ...elect('r2', 'r3'),
    ...propose('r2', 'v1'),
    [{ type: 'Phase2b', i: 'r3' }, { type: 'ReceiveAccepted' }, { type: 'Commit' }],
    [{ type: 'Lose' }],
  ],
  // r3 has become a voter, and r1 has proposed to remove it again before that change is in effect.
  // All have accepted the proposals.
  undo: [
    ...elect('r1', 'r2'),
    ...replicate('r1', 'r2', 'r3'),
    ...propose('r1', 'c2'),
    ...replicate('r1', 'r2', 'r3'),
    ...elect('r1', 'r2', 'r3'),
    ...propose('r1', 'c1'),
    [{ type: 'Phase2b' }, { type: 'ReceiveAccepted' }],
    [{ type: 'Lose' }],
  ],
  // Two changes are pending, so the middle slot of the window has other voters than the first and
  // the last. r1 is starting a ballot.
  detour: [
    ...elect('r1', 'r2'),
    ...replicate('r1', 'r2', 'r3'),
    ...propose('r1', 'c3', 'c1'),
    ...replicate('r1', 'r2', 'r3'),
    { type: 'Phase1a', i: 'r1' },
  ],
  // Slot 10 has made r4 and r5 voters, from slot 13 on. r1 has a new ballot, and has proposed
  // no-ops and a command up to that slot.
  five: [
    ...elect('r1', 'r2'),
    ...[0, 1, 2].flatMap(() => [...propose('r1', 'v1', 'v2', 'v2'), ...replicate('r1', ...OTHERS)]),
    { type: 'TakeSnapshot', i: 'r1' },
    ...propose('r1', 'c3'),
    ...replicate('r1', ...OTHERS),
    ...elect('r1', ...OTHERS),
    ...propose('r1', 'v1'),
    [{ type: 'Phase2b', i: 'r4' }, { type: 'ReceiveAccepted' }],
    at('Lose', ['r1', 'r3', 'r4', 'r5']),
  ],
};

export const extendedDeepModels: readonly DeepModel[] = [
  { name: 'follower' },
  { name: 'candidate' },
  { name: 'overtaken' },
  { name: 'stale' },
  { name: 'undo' },
  { name: 'detour' },
  { name: 'five' },
];

/**
 * Running servers receive all messages of a ballot, except the replies to heartbeats. With two
 * ballots at once, a learner would reject and accept heartbeats in turn for ever.
 */
function deliveries(bal: number): readonly ActionPattern[] {
  return ['2a', '2b', 'Heartbeat', '1a', '1b'].map((type) => ({
    type: 'Receive',
    m: { type, bal },
  }));
}

export const stepRuns: Readonly<Record<string, Run>> = {
  // r1 has added r3 as a learner, and has removed itself. It leads until it hears that the voter r2
  // is caught up.
  removed: [
    { type: 'ElectionTimeout', i: 'r1' },
    deliveries(1),
    { type: 'AddLearner', i: 'r1', j: 'r3' },
    deliveries(1),
    [{ type: 'Lose' }],
    { type: 'RemoveServer', i: 'r1', j: 'r1' },
    deliveries(1),
    deliveries(3),
    [{ type: 'Lose' }],
    { type: 'HeartbeatTimeout', i: 'r1' },
  ],
  // One acceptance chooses a value, so r1 commits by itself. All its proposals to r2 are lost.
  alone: [
    { type: 'ElectionTimeout', i: 'r1' },
    [{ type: 'Receive' }],
    { type: 'ClientRequest', i: 'r1', v: 'v2' },
    { type: 'ClientRequest', i: 'r1', v: 'v1' },
    { type: 'TakeSnapshot', i: 'r1' },
    { type: 'ClientRequest', i: 'r1', v: 'v1' },
    [{ type: 'Lose' }],
  ],
};

export const stepDeepModels: readonly DeepModel[] = [
  { name: 'catch_up', config: 'models/MCMultiPaxosExtendedDeep_step_catch_up.cfg' },
  { name: 'removed', config: 'models/MCMultiPaxosExtendedDeep_step_removed.cfg' },
];
