/** The bindings of all protocols, in the order in which they are checked. */
import { type AnyBinding, anyBinding } from '../runner/index.ts';
import { basicPullRaftBinding } from './basic/pull-raft.ts';
import { basicRaftBinding } from './basic/raft.ts';
import { basicPullRaftWide, basicRaftWide } from './basic/wide.ts';
import { clientBinding } from './client/binding.ts';
import { multiPaxosBinding } from './multi-paxos/binding.ts';
import { multiPaxosExtendedBinding } from './multi-paxos/extended.ts';
import { multiPaxosExtendedStepBinding } from './multi-paxos/extended-step.ts';
import { membersBinding, membersStepBinding } from './multi-paxos/members.ts';
import { snapshotsBinding, snapshotsStepBinding } from './multi-paxos/snapshots.ts';
import { multiPaxosStepBinding } from './multi-paxos/step.ts';
import { paxosBinding } from './paxos/binding.ts';
import { pullRaftArbitersBinding } from './pull-raft/arbiters.ts';
import { pullRaftBinding } from './pull-raft/binding.ts';
import { pullRaftMembersBinding, pullRaftMembersStepBinding } from './pull-raft/members.ts';
import { pullRaftReconfigBinding } from './pull-raft/reconfig.ts';
import { pullRaftSyncBinding, pullRaftSyncStepBinding } from './pull-raft/snapshots.ts';
import { pullRaftStepBinding } from './pull-raft/step.ts';
import { jointRaftBinding, raftBinding } from './raft/binding.ts';
import { raftExtendedBinding } from './raft/extended.ts';
import { raftExtendedStepBinding } from './raft/extended-step.ts';
import { raftLeaseBinding } from './raft/leases.ts';
import { jointRaftStepBinding, raftStepBinding } from './raft/step.ts';
import { logFileBinding, pageStoreBinding, raftOnDiskBinding } from './storage/binding.ts';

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
  anyBinding(paxosBinding()),
  anyBinding(multiPaxosBinding()),
  anyBinding(snapshotsBinding()),
  anyBinding(multiPaxosStepBinding()),
  anyBinding(snapshotsStepBinding()),
  anyBinding(membersBinding()),
  anyBinding(membersStepBinding()),
  anyBinding(multiPaxosExtendedBinding()),
  anyBinding(multiPaxosExtendedStepBinding()),
  anyBinding({ ...basicRaftBinding(), wide: basicRaftWide }),
  anyBinding({ ...basicPullRaftBinding(), wide: basicPullRaftWide }),
  anyBinding(raftBinding()),
  anyBinding(raftStepBinding()),
  anyBinding(raftLeaseBinding()),
  anyBinding(raftExtendedBinding()),
  anyBinding(raftExtendedStepBinding()),
  anyBinding(pullRaftBinding()),
  anyBinding(pullRaftStepBinding()),
  anyBinding(pullRaftSyncBinding()),
  anyBinding(pullRaftSyncStepBinding()),
  anyBinding(pullRaftMembersBinding()),
  anyBinding(pullRaftMembersStepBinding()),
  anyBinding(pullRaftReconfigBinding()),
  anyBinding(pullRaftArbitersBinding()),
  anyBinding(clientBinding()),
  anyBinding(logFileBinding()),
  anyBinding(pageStoreBinding()),
  anyBinding(raftOnDiskBinding()),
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
