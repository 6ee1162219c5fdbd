/** The features of all protocols. */

import { clientFeatures } from './client.ts';
import { type Coverage, coverageOf } from './coverage.ts';
import { multiPaxosFeatures } from './multi-paxos.ts';
import { paxosFeatures } from './paxos.ts';
import { pullRaftFeatures } from './pull-raft.ts';
import { raftFeatures } from './raft.ts';
import { logFileFeatures, pageStoreFeatures, raftOnDiskFeatures } from './storage.ts';

export function allCoverage(): Promise<readonly Coverage[]> {
  return Promise.all([
    coverageOf(raftFeatures),
    coverageOf(pullRaftFeatures),
    coverageOf(multiPaxosFeatures),
    coverageOf(paxosFeatures),
    coverageOf(clientFeatures),
    coverageOf(logFileFeatures),
    coverageOf(pageStoreFeatures),
    coverageOf(raftOnDiskFeatures),
  ]);
}
