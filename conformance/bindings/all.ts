/** The bindings of all protocols, in the order in which they are checked. */

import { type AnyBinding, anyBinding, type ClusterState } from '../index.ts';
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
import { multiPaxosCore } from './multi-paxos/core.ts';
import { multiPaxosExtended } from './multi-paxos/extended.ts';
import { multiPaxosMembers } from './multi-paxos/members.ts';
import { multiPaxosOnServers } from './multi-paxos/server.ts';
import { multiPaxosSnapshots } from './multi-paxos/snapshots.ts';
import { multiPaxosStepBinding } from './multi-paxos/step.ts';
import { deepPaxosBinding } from './paxos/extended.ts';
import { paxosOnServers } from './paxos/server.ts';
import { paxosWide } from './paxos/wide.ts';
import { pullRaftArbitersBinding } from './pull-raft/arbiters.ts';
import { pullRaftBinding } from './pull-raft/binding.ts';
import { pullRaftCore } from './pull-raft/core.ts';
import { pullRaftMembers } from './pull-raft/members.ts';
import { pullRaftReconfigBinding } from './pull-raft/reconfig.ts';
import { pullRaftOnServers } from './pull-raft/server.ts';
import { pullRaftSync } from './pull-raft/snapshots.ts';
import { pullRaftStepBinding } from './pull-raft/step.ts';
import { pullRaftArbitersWide, pullRaftReconfigWide } from './pull-raft/wide.ts';
import { raftBinding } from './raft/binding.ts';
import { raftCore } from './raft/core.ts';
import { raftExtended } from './raft/extended.ts';
import { raftLease } from './raft/leases.ts';
import { raftOnServers } from './raft/server.ts';
import { raftStepBinding } from './raft/step.ts';
import { logFileBinding, pageStoreBinding, raftOnDiskBinding } from './storage/binding.ts';
import { recordsBinding } from './storage/records.ts';
import { logFileWide, pageStoreWide, raftOnDiskWide } from './storage/wide.ts';

// Each binding is written out, so that `review` can tell which code it uses.
export const bindings: readonly AnyBinding[] = [
  anyBinding({ ...deepPaxosBinding(paxosOnServers), wide: paxosWide }),
  anyBinding(multiPaxosBinding(multiPaxosCore, multiPaxosOnServers)),
  anyBinding(multiPaxosStepBinding(multiPaxosCore, multiPaxosOnServers)),
  anyBinding(multiPaxosBinding(multiPaxosSnapshots, multiPaxosOnServers)),
  anyBinding(multiPaxosStepBinding(multiPaxosSnapshots, multiPaxosOnServers)),
  anyBinding(multiPaxosBinding(multiPaxosMembers, multiPaxosOnServers)),
  anyBinding(multiPaxosStepBinding(multiPaxosMembers, multiPaxosOnServers)),
  anyBinding(multiPaxosBinding(multiPaxosExtended, multiPaxosOnServers)),
  anyBinding(multiPaxosStepBinding(multiPaxosExtended, multiPaxosOnServers)),
  anyBinding({
    ...opened<ClusterState>(basicRaftBinding(basicRaftOnServers)),
    wide: basicRaftWide,
  }),
  anyBinding({
    ...opened<ClusterState>(basicPullRaftBinding(basicPullRaftOnServers)),
    wide: basicPullRaftWide,
  }),
  anyBinding(raftBinding(raftCore, raftOnServers)),
  anyBinding(raftStepBinding(raftCore, raftOnServers)),
  anyBinding(raftBinding(raftLease, raftOnServers)),
  anyBinding(raftBinding(raftExtended, raftOnServers)),
  anyBinding(raftStepBinding(raftExtended, raftOnServers)),
  anyBinding(pullRaftBinding(pullRaftCore, pullRaftOnServers)),
  anyBinding(pullRaftStepBinding(pullRaftCore, pullRaftOnServers)),
  anyBinding(pullRaftBinding(pullRaftSync, pullRaftOnServers)),
  anyBinding(pullRaftStepBinding(pullRaftSync, pullRaftOnServers)),
  anyBinding(pullRaftBinding(pullRaftMembers, pullRaftOnServers)),
  anyBinding(pullRaftStepBinding(pullRaftMembers, pullRaftOnServers)),
  anyBinding({ ...pullRaftReconfigBinding(), wide: pullRaftReconfigWide }),
  anyBinding({ ...pullRaftArbitersBinding(), wide: pullRaftArbitersWide }),
  anyBinding({ ...clientBinding(clientOnServers), wide: clientWide }),
  anyBinding(sharedReadsBinding),
  anyBinding({ ...logFileBinding(), wide: logFileWide }),
  anyBinding({ ...pageStoreBinding(), wide: pageStoreWide }),
  anyBinding({ ...raftOnDiskBinding(), wide: raftOnDiskWide }),
  anyBinding(recordsBinding),
];
