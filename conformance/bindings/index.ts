/** The bindings of all protocols, in the order in which they are checked. */
import { type AnyBinding, anyBinding, type ClusterState } from '../runner/index.ts';
import { basicPullRaftBinding } from './basic/pull-raft.ts';
import { basicRaftBinding } from './basic/raft.ts';
import { basicPullRaftOnServers, basicRaftOnServers } from './basic/server.ts';
import { basicPullRaftWide, basicRaftWide } from './basic/wide.ts';
import { clientBinding } from './client/binding.ts';
import { clientOnServers } from './client/server.ts';
import { sharedReadsBinding } from './client/shared-reads.ts';
import { clientWide } from './client/wide.ts';
import { opened } from './common/opened.ts';
import { multiPaxosBinding } from './multi-paxos/binding.ts';
import { multiPaxosExtendedBinding } from './multi-paxos/extended.ts';
import { multiPaxosExtendedStepBinding } from './multi-paxos/extended-step.ts';
import { membersBinding, membersStepBinding } from './multi-paxos/members.ts';
import { multiPaxosOnServers as multiPaxos } from './multi-paxos/server.ts';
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
import { deepPaxosBinding } from './paxos/extended.ts';
import { paxosOnServers } from './paxos/server.ts';
import { paxosWide } from './paxos/wide.ts';
import { pullRaftArbitersBinding } from './pull-raft/arbiters.ts';
import { pullRaftBinding } from './pull-raft/binding.ts';
import { pullRaftMembersBinding, pullRaftMembersStepBinding } from './pull-raft/members.ts';
import { pullRaftReconfigBinding } from './pull-raft/reconfig.ts';
import { pullRaftOnServers as pullRaft } from './pull-raft/server.ts';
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
import { raftBinding } from './raft/binding.ts';
import { raftExtendedBinding } from './raft/extended.ts';
import { raftExtendedStepBinding } from './raft/extended-step.ts';
import { raftLeaseBinding } from './raft/leases.ts';
import { raftOnServers as raft } from './raft/server.ts';
import { raftStepBinding } from './raft/step.ts';
import {
  raftExtendedStepWide,
  raftExtendedWide,
  raftLeaseWide,
  raftStepWide,
  raftWide,
} from './raft/wide.ts';
import { logFileBinding, pageStoreBinding, raftOnDiskBinding } from './storage/binding.ts';
import { recordsBinding } from './storage/records.ts';
import { logFileWide, pageStoreWide, raftOnDiskWide } from './storage/wide.ts';

export const bindings: readonly AnyBinding[] = [
  anyBinding({ ...deepPaxosBinding(paxosOnServers), wide: paxosWide }),
  anyBinding({ ...multiPaxosBinding(multiPaxos.multiPaxos), wide: multiPaxosWide }),
  anyBinding({ ...snapshotsBinding(multiPaxos), wide: snapshotsWide }),
  anyBinding({ ...multiPaxosStepBinding(multiPaxos.multiPaxosStep), wide: multiPaxosStepWide }),
  anyBinding({ ...snapshotsStepBinding(multiPaxos), wide: snapshotsStepWide }),
  anyBinding({ ...membersBinding(multiPaxos), wide: membersWide }),
  anyBinding({ ...membersStepBinding(multiPaxos), wide: membersStepWide }),
  anyBinding({ ...multiPaxosExtendedBinding(multiPaxos), wide: multiPaxosExtendedWide }),
  anyBinding({ ...multiPaxosExtendedStepBinding(multiPaxos), wide: multiPaxosExtendedStepWide }),
  anyBinding({
    ...opened<ClusterState>(basicRaftBinding(basicRaftOnServers)),
    wide: basicRaftWide,
  }),
  anyBinding({
    ...opened<ClusterState>(basicPullRaftBinding(basicPullRaftOnServers)),
    wide: basicPullRaftWide,
  }),
  anyBinding({ ...raftBinding(raft.raft), wide: raftWide }),
  anyBinding({ ...raftStepBinding(raft.raftStep), wide: raftStepWide }),
  anyBinding({ ...raftLeaseBinding(raft.raftLease), wide: raftLeaseWide }),
  anyBinding({ ...raftExtendedBinding(raft), wide: raftExtendedWide }),
  anyBinding({ ...raftExtendedStepBinding(raft), wide: raftExtendedStepWide }),
  anyBinding({ ...pullRaftBinding(pullRaft), wide: pullRaftWide }),
  anyBinding({ ...pullRaftStepBinding(pullRaft), wide: pullRaftStepWide }),
  anyBinding({ ...pullRaftSyncBinding(pullRaft), wide: pullRaftSyncWide }),
  anyBinding({ ...pullRaftSyncStepBinding(pullRaft), wide: pullRaftSyncStepWide }),
  anyBinding({ ...pullRaftMembersBinding(pullRaft), wide: pullRaftMembersWide }),
  anyBinding({ ...pullRaftMembersStepBinding(pullRaft), wide: pullRaftMembersStepWide }),
  anyBinding({ ...pullRaftReconfigBinding(), wide: pullRaftReconfigWide }),
  anyBinding({ ...pullRaftArbitersBinding(), wide: pullRaftArbitersWide }),
  anyBinding({ ...clientBinding(clientOnServers), wide: clientWide }),
  anyBinding(sharedReadsBinding),
  anyBinding({ ...logFileBinding(), wide: logFileWide }),
  anyBinding({ ...pageStoreBinding(), wide: pageStoreWide }),
  anyBinding({ ...raftOnDiskBinding(), wide: raftOnDiskWide }),
  anyBinding(recordsBinding),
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
