/** Small replica sets for tests that need no engine. */
import type { Model } from '../../../src/core/index.ts';
import {
  type ObservedPullRaft,
  type PullRaftAction,
  type PullRaftConfig,
  type PullRaftModelConfig,
  type PullRaftState,
  pullRaft,
  pullRaftObserver,
} from '../../../src/pull-raft/index.ts';
import { observed, systemModel } from '../../../src/system/index.ts';
import { startOf } from '../stage.ts';

export const servers: readonly string[] = ['s1', 's2', 's3'];

/** Three voters with the protocol of the paper, without model bounds. */
export const replicaSet: PullRaftConfig = {
  servers,
  voters: servers,
  positionTerm: true,
  sourceTermChecked: false,
  chaining: true,
  dryRun: true,
  cursor: true,
  sources: false,
  checkQuorum: false,
  returningMembers: false,
};

/** Three voters, with bounds that are wide enough for the tests. */
export function config(changes: Partial<PullRaftModelConfig> = {}): PullRaftModelConfig {
  const bounds = {
    electable: [servers, servers, servers],
    syncFrom: { s1: servers, s2: servers, s3: servers },
    heartbeating: servers,
    crashable: servers,
    successor: servers,
    maxIndex: 4,
  };
  return { ...replicaSet, values: ['v1', 'v2'], reads: ['r1', 'r2'], bounds, ...changes };
}

/** The whole system with its history. */
export function model(c: PullRaftModelConfig): Model<ObservedPullRaft, PullRaftAction> {
  return observed(systemModel(pullRaft, c), pullRaftObserver(c));
}

export function start(c: PullRaftModelConfig): ObservedPullRaft {
  return startOf(model(c));
}

export function member(s: ObservedPullRaft, i: string): PullRaftState {
  const state = s.processes[i];
  if (state === undefined) throw new Error(`there is no member ${i}`);
  return state;
}
