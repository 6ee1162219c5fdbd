/** Collects the mutants of all protocols. */
import type { FaultList } from '../mutation/index.ts';
import { basicMutants } from './basic/mutants.ts';
import { clientMutants } from './client/mutants.ts';
import { multiPaxosMutants } from './multi-paxos/mutants.ts';
import { multiPaxosExtendedMutants } from './multi-paxos/mutants-extended.ts';
import { multiPaxosMembersMutants } from './multi-paxos/mutants-members.ts';
import { multiPaxosSnapshotsMutants } from './multi-paxos/mutants-snapshots.ts';
import { multiPaxosStepMutants } from './multi-paxos/mutants-step.ts';
import { paxosMutants } from './paxos/mutants.ts';
import { pullRaftMutants } from './pull-raft/mutants.ts';
import { pullRaftMembersMutants } from './pull-raft/mutants-members.ts';
import { pullRaftArbitersMutants, pullRaftReconfigMutants } from './pull-raft/mutants-reconfig.ts';
import { pullRaftSyncMutants } from './pull-raft/mutants-snapshots.ts';
import {
  raftExtendedMutants,
  raftLeaseMutants,
  raftMutants,
  raftStepMutants,
} from './raft/mutants.ts';
import { storageMutants } from './storage/mutants.ts';

/** The seeded faults. A protocol may have several. */
export const faultLists: readonly FaultList[] = [
  paxosMutants,
  multiPaxosMutants,
  multiPaxosSnapshotsMutants,
  multiPaxosMembersMutants,
  multiPaxosStepMutants,
  multiPaxosExtendedMutants,
  ...basicMutants,
  raftMutants,
  raftStepMutants,
  raftLeaseMutants,
  raftExtendedMutants,
  pullRaftMutants,
  pullRaftSyncMutants,
  pullRaftMembersMutants,
  pullRaftReconfigMutants,
  pullRaftArbitersMutants,
  clientMutants,
  ...storageMutants,
];
