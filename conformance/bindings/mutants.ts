/** Collects the mutants of all protocols. */
import type { Catalogue } from '../mutation/index.ts';
import { basicMutants } from './basic/mutants.ts';
import { clientKnown } from './client/known.ts';
import { clientMutants } from './client/mutants.ts';
import type { KnownMutants } from './common/known.ts';
import { multiPaxosKnown } from './multi-paxos/known.ts';
import { multiPaxosMutants } from './multi-paxos/mutants.ts';
import { multiPaxosExtendedMutants } from './multi-paxos/mutants-extended.ts';
import { multiPaxosMembersMutants } from './multi-paxos/mutants-members.ts';
import { multiPaxosSnapshotsMutants } from './multi-paxos/mutants-snapshots.ts';
import { multiPaxosStepMutants } from './multi-paxos/mutants-step.ts';
import { paxosKnown } from './paxos/known.ts';
import { paxosMutants } from './paxos/mutants.ts';
import { pullRaftKnown } from './pull-raft/known.ts';
import { pullRaftMutants } from './pull-raft/mutants.ts';
import { pullRaftMembersMutants } from './pull-raft/mutants-members.ts';
import { pullRaftArbitersMutants, pullRaftReconfigMutants } from './pull-raft/mutants-reconfig.ts';
import { pullRaftSyncMutants } from './pull-raft/mutants-snapshots.ts';
import { raftKnown } from './raft/known.ts';
import {
  raftExtendedMutants,
  raftLeaseMutants,
  raftMutants,
  raftStepMutants,
} from './raft/mutants.ts';
import { storageKnown } from './storage/known.ts';
import { storageMutants } from './storage/mutants.ts';

/** The catalogues of mutants. A protocol may have several. */
export const catalogues: readonly Catalogue[] = [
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

/** The mutants that no model catches, by catalogue. */
export const known: Readonly<Record<string, KnownMutants>> = {
  ...paxosKnown,
  ...multiPaxosKnown,
  ...raftKnown,
  ...storageKnown,
  ...clientKnown,
  ...pullRaftKnown,
};
