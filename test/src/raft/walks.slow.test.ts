/**
 * Random walks of five servers with PreVote, no-ops, reads, snapshots, membership changes,
 * transfers and crashes, as in spec/raft/models/MCRaft_walks.cfg. Every property is checked after
 * each step.
 */
import { describe, expect, it } from 'vitest';
import {
  type ObservedRaft,
  type RaftModelConfig,
  raftStep,
  raftStepObserver,
} from '../../../src/raft/index.ts';
import { observed, systemModel } from '../../../src/system/index.ts';
import { deepFreeze } from '../freeze.ts';
import { type Weights, walkUntil } from '../walk.ts';
import { model } from './models.ts';
import { cast } from './play.ts';
import { violated } from './properties.ts';

const five: readonly string[] = ['s1', 's2', 's3', 's4', 's5'];
const all = cast(five, {
  preVote: true,
  initVoters: five.slice(0, 4),
  initLearners: ['s5'],
  maxEntries: 2,
});
const c: RaftModelConfig = deepFreeze({
  ...all,
  bounds: {
    ...all.bounds,
    electable: Array.from({ length: 12 }, () => five),
    maxIndex: 10,
    maxConfigs: 6,
  },
});

/**
 * Timeouts and crashes are rare, and steps toward a commit are frequent, so that the walks make
 * progress.
 */
const ACTIONS: Weights = {
  Timeout: 1,
  ForgetLeader: 1,
  Restart: 1,
  RemoveServer: 3,
  AbortTransfer: 1,
  TransferLeadership: 1,
  SendTimeoutNow: 40,
  HandleTimeoutNowRequest: 40,
  HandleRequestPreVoteRequest: 40,
  HandleRequestPreVoteResponse: 40,
  BecomeCandidate: 40,
  HandleRequestVoteRequest: 40,
  HandleRequestVoteResponse: 40,
  HandleAppendEntriesRequest: 40,
  HandleAppendEntriesResponse: 40,
  BecomeLeader: 40,
  AdvanceCommitIndex: 40,
  AddLearner: 40,
  AddServer: 40,
  Retire: 40,
};

const EVENTS: Weights = {
  ElectionTimeout: 1,
  Restart: 1,
  RemoveServer: 2,
  TransferLeadership: 1,
  AbortTransfer: 1,
  TakeSnapshot: 3,
  Receive: 200,
};

/**
 * Properties of single actions, which a whole event can violate. For example, a sole voter becomes
 * a candidate, leads and commits in one event.
 */
const OF_AN_ACTION: ReadonlySet<string> = new Set([
  'TermNeedsMajority',
  'StatesInOrder',
  'OnlyLeadersCommit',
]);

function expectOften(fired: ReadonlyMap<string, number>, types: readonly string[]): void {
  for (const type of types) expect(fired.get(type) ?? 0, type).toBeGreaterThan(OFTEN);
}

/** Each required action must fire more often than this. */
const OFTEN = 3;

describe('random walks (Figure 3, and thesis 3.10, 4, 6.4 and 9.6)', () => {
  it('the specification’s properties hold after every action in random walks', () => {
    const types = [
      ...[
        'BecomeCandidate',
        'BecomeLeader',
        'ClientRequest',
        'HandleAppendEntriesRequest',
        'HandleAppendEntriesResponse',
      ],
      ...[
        'AdvanceCommitIndex',
        'Apply',
        'TakeSnapshot',
        'HandleInstallSnapshotRequest',
        'ClientRead',
        'TransferLeadership',
      ],
    ];
    const walks = {
      model: model(c),
      weights: ACTIONS,
      violated: (s: ObservedRaft, t: ObservedRaft) => violated(c, s, t),
    };
    expectOften(walkUntil({ ...walks, steps: 400, numRuns: 12 }, types, OFTEN), types);
  });

  it("the specification's properties hold while servers handle random messages, timeouts, requests and restarts", () => {
    const types = [
      'Receive',
      'ElectionTimeout',
      'HeartbeatTimeout',
      'ClientRequest',
      'ClientRead',
      'TakeSnapshot',
      'Restart',
    ];
    const ofEvent = (s: ObservedRaft, t: ObservedRaft): readonly string[] =>
      violated(c, s, t).filter((name) => !OF_AN_ACTION.has(name));
    const walks = {
      model: observed(systemModel(raftStep, c), raftStepObserver(c)),
      weights: EVENTS,
      violated: ofEvent,
    };
    expectOften(walkUntil({ ...walks, steps: 200, numRuns: 12 }, types, OFTEN), types);
  });
});
