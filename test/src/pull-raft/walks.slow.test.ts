/**
 * Random walks of four members with dry runs, chaining, cursors, rollbacks, reads, leadership
 * transfers, a non-voter and crashes, much as in spec/pull-raft/models/MCPullRaft_walks.cfg. Every
 * property is checked after each step.
 */
import { describe, expect, it } from 'vitest';
import type {
  ObservedPullRaft,
  PullRaftAction,
  PullRaftModelConfig,
} from '../../../src/pull-raft/index.ts';
import { deepFreeze } from '../freeze.ts';
import { specification } from '../specification.ts';
import { type Weights, walk } from '../walk.ts';
import { model } from './models.ts';
import { cast, Play } from './play.ts';
import { violated } from './properties.ts';

const four: readonly string[] = ['s1', 's2', 's3', 's4'];
const three = four.slice(0, 3);
const all = cast(four, { voters: three, maxEntries: 2 });
const c: PullRaftModelConfig = deepFreeze({
  ...all,
  checkQuorum: true,
  bounds: {
    ...all.bounds,
    crashable: ['s2'],
    electable: Array.from({ length: 12 }, () => three),
    maxIndex: 16,
  },
});

/**
 * Timeouts and crashes are rare, and steps toward a commit are frequent, so that the walks make
 * progress.
 */
const WEIGHTS: Weights = {
  Timeout: 1,
  Restart: 1,
  StepDown: 60,
  LoseQuorum: 1,
  ChooseSyncSource: 4,
  LeaveSyncSource: 4,
  Heartbeat: 3,
  ClientRequest: 40,
  WriteFirstEntry: 20,
  HandleHeartbeatRequest: 30,
  HandleHeartbeatResponse: 100,
  UpdateTerm: 60,
  PullEntries: 60,
  UpdatePosition: 60,
  HandleRequestVoteRequest: 100,
  HandleRequestVoteResponse: 200,
  HandlePullEntriesRequest: 30,
  HandlePullEntriesResponse: 200,
  HandleUpdatePositionRequest: 200,
  Rollback: 200,
  HandleStepUpRequest: 200,
  BecomeCandidate: 200,
  BecomePrimary: 200,
  AdvanceCommitPoint: 200,
  ClientRead: 40,
  StartReadRound: 200,
  AnswerReads: 200,
};

/** Runs walks with these options and checks every property. Returns how often each action fired. */
function walked(
  changes: Partial<PullRaftModelConfig>,
  numRuns: number,
  from?: (config: PullRaftModelConfig) => ObservedPullRaft,
): ReadonlyMap<string, number> {
  const config = deepFreeze({ ...c, ...changes });
  return walk<ObservedPullRaft, PullRaftAction>({
    model: model(config),
    weights: WEIGHTS,
    violated: (s, t) => violated(config, s, t),
    steps: 300,
    numRuns,
    messageOf: (action) => ('m' in action ? action.m : undefined),
    ...(from === undefined ? {} : { from: from(config) }),
  });
}

/** s1 is primary, its first entry is committed, and all members pull from it. */
function led(config: PullRaftModelConfig): ObservedPullRaft {
  const p = new Play(config);
  p.lead('s1', 's2', 's3');
  p.replicate('s1', 's2', 's3', 's4');
  return p.state;
}

/** The actions that fired in no walk. Walks that do nothing would also satisfy every property. */
function seldom(
  names: readonly string[],
  walks: readonly ReadonlyMap<string, number>[],
): readonly string[] {
  return names.filter((name) => walks.every((fired) => (fired.get(name) ?? 0) === 0));
}

describe('random walks (Raft Figure 3)', () => {
  it('random walks take every action and violate no property of the specification', () => {
    const { next } = specification('pull-raft/PullRaft');
    const walks: ReadonlyMap<string, number>[] = [];
    // The number of walks needed to take every action depends on the seed.
    do walks.push(walked({}, 5), walked({}, 8, led));
    while (seldom(next, walks).length > 0 && walks.length < 10);
    expect(seldom(next, walks)).toEqual([]);
  });

  it('random runs violate no property of the specification with optional features, such as pre-votes and chained replication, turned off', () => {
    const fired = walked(
      { sourceTermChecked: true, chaining: false, cursor: false, dryRun: false },
      6,
      led,
    );
    expect([fired.has('GetMore'), fired.has('BecomeCandidate')]).toEqual([false, false]);
    expect(
      seldom(
        [
          'Timeout',
          'HandlePullEntriesResponse',
          'HandleUpdatePositionRequest',
          'AdvanceCommitPoint',
        ],
        [fired],
      ),
    ).toEqual([]);
  });
});
