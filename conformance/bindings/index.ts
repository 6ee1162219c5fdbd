/** The bindings of all protocols, in the order in which they are checked. */
import { type AnyBinding, anyBinding } from '../runner/index.ts';
import { basicPullRaftBinding } from './basic/pull-raft.ts';
import { basicRaftBinding } from './basic/raft.ts';
import { basicPullRaftWide, basicRaftWide } from './basic/wide.ts';
import { clientBinding } from './client/binding.ts';
import { clientWide } from './client/wide.ts';
import { multiPaxosBinding } from './multi-paxos/binding.ts';
import { multiPaxosExtendedBinding } from './multi-paxos/extended.ts';
import { multiPaxosExtendedStepBinding } from './multi-paxos/extended-step.ts';
import { membersBinding, membersStepBinding } from './multi-paxos/members.ts';
import { snapshotsBinding, snapshotsStepBinding } from './multi-paxos/snapshots.ts';
import { multiPaxosStepBinding } from './multi-paxos/step.ts';
import {
  membersStepWide,
  membersWide,
  multiPaxosExtendedStepWide,
  multiPaxosExtendedWide,
  multiPaxosStepWide,
  multiPaxosWide,
  snapshotsStepWide,
  snapshotsWide,
} from './multi-paxos/wide.ts';
import { paxosBinding } from './paxos/binding.ts';
import { paxosWide } from './paxos/wide.ts';
import { pullRaftArbitersBinding } from './pull-raft/arbiters.ts';
import { pullRaftBinding } from './pull-raft/binding.ts';
import { pullRaftMembersBinding, pullRaftMembersStepBinding } from './pull-raft/members.ts';
import { pullRaftReconfigBinding } from './pull-raft/reconfig.ts';
import { pullRaftSyncBinding, pullRaftSyncStepBinding } from './pull-raft/snapshots.ts';
import { pullRaftStepBinding } from './pull-raft/step.ts';
import {
  pullRaftArbitersWide,
  pullRaftMembersStepWide,
  pullRaftMembersWide,
  pullRaftReconfigWide,
  pullRaftStepWide,
  pullRaftSyncStepWide,
  pullRaftSyncWide,
  pullRaftWide,
} from './pull-raft/wide.ts';
import { jointRaftBinding, raftBinding } from './raft/binding.ts';
import { raftExtendedBinding } from './raft/extended.ts';
import { raftExtendedStepBinding } from './raft/extended-step.ts';
import { raftLeaseBinding } from './raft/leases.ts';
import { jointRaftStepBinding, raftStepBinding } from './raft/step.ts';
import {
  raftExtendedStepWide,
  raftExtendedWide,
  raftLeaseWide,
  raftStepWide,
  raftWide,
} from './raft/wide.ts';
import { logFileBinding, pageStoreBinding, raftOnDiskBinding } from './storage/binding.ts';
import { logFileWide, pageStoreWide, raftOnDiskWide } from './storage/wide.ts';

export {
  basicPullRaftBinding,
  basicRaftBinding,
  clientBinding,
  jointRaftBinding,
  jointRaftStepBinding,
  logFileBinding,
  membersBinding,
  membersStepBinding,
  multiPaxosBinding,
  multiPaxosExtendedBinding,
  multiPaxosExtendedStepBinding,
  multiPaxosStepBinding,
  pageStoreBinding,
  paxosBinding,
  pullRaftArbitersBinding,
  pullRaftBinding,
  pullRaftMembersBinding,
  pullRaftMembersStepBinding,
  pullRaftReconfigBinding,
  pullRaftStepBinding,
  pullRaftSyncBinding,
  pullRaftSyncStepBinding,
  raftBinding,
  raftExtendedBinding,
  raftExtendedStepBinding,
  raftLeaseBinding,
  raftOnDiskBinding,
  raftStepBinding,
  snapshotsBinding,
  snapshotsStepBinding,
};

export const bindings: readonly AnyBinding[] = [
  anyBinding({ ...paxosBinding(), wide: paxosWide }),
  anyBinding({ ...multiPaxosBinding(), wide: multiPaxosWide }),
  anyBinding({ ...snapshotsBinding(), wide: snapshotsWide }),
  anyBinding({ ...multiPaxosStepBinding(), wide: multiPaxosStepWide }),
  anyBinding({ ...snapshotsStepBinding(), wide: snapshotsStepWide }),
  anyBinding({ ...membersBinding(), wide: membersWide }),
  anyBinding({ ...membersStepBinding(), wide: membersStepWide }),
  anyBinding({ ...multiPaxosExtendedBinding(), wide: multiPaxosExtendedWide }),
  anyBinding({ ...multiPaxosExtendedStepBinding(), wide: multiPaxosExtendedStepWide }),
  anyBinding({ ...basicRaftBinding(), wide: basicRaftWide }),
  anyBinding({ ...basicPullRaftBinding(), wide: basicPullRaftWide }),
  anyBinding({ ...raftBinding(), wide: raftWide }),
  anyBinding({ ...raftStepBinding(), wide: raftStepWide }),
  anyBinding({ ...raftLeaseBinding(), wide: raftLeaseWide }),
  anyBinding({ ...raftExtendedBinding(), wide: raftExtendedWide }),
  anyBinding({ ...raftExtendedStepBinding(), wide: raftExtendedStepWide }),
  anyBinding({ ...pullRaftBinding(), wide: pullRaftWide }),
  anyBinding({ ...pullRaftStepBinding(), wide: pullRaftStepWide }),
  anyBinding({ ...pullRaftSyncBinding(), wide: pullRaftSyncWide }),
  anyBinding({ ...pullRaftSyncStepBinding(), wide: pullRaftSyncStepWide }),
  anyBinding({ ...pullRaftMembersBinding(), wide: pullRaftMembersWide }),
  anyBinding({ ...pullRaftMembersStepBinding(), wide: pullRaftMembersStepWide }),
  anyBinding({ ...pullRaftReconfigBinding(), wide: pullRaftReconfigWide }),
  anyBinding({ ...pullRaftArbitersBinding(), wide: pullRaftArbitersWide }),
  anyBinding({ ...clientBinding(), wide: clientWide }),
  anyBinding({ ...logFileBinding(), wide: logFileWide }),
  anyBinding({ ...pageStoreBinding(), wide: pageStoreWide }),
  anyBinding({ ...raftOnDiskBinding(), wide: raftOnDiskWide }),
];

export type { Variable as ClientVariable } from './client/generated.ts';
export type { Variable as MultiPaxosVariable } from './multi-paxos/generated.ts';
export { catalogues, known } from './mutants.ts';
export type { Variable as PaxosVariable } from './paxos/generated.ts';
export type { Variable as PullRaftVariable } from './pull-raft/generated.ts';
export type { Variable as RaftVariable } from './raft/generated.ts';
export type { Variable as RaftOnDiskVariable } from './storage/generated-raft-on-disk.ts';
export { rememberingModel } from './system/model.ts';
export { foreignFormats, plainTraceSpecifications, traceSpecifications } from './traces.ts';
