/** The actions and models of membership changes in the binding of Raft.tla. */
import type { BoundModel } from '../../runner/index.ts';

/** The actions in src/raft/members.ts. */
export const memberActions = ['AddLearner', 'AddServer', 'RemoveServer', 'Retire', 'ChangeVoters', 'LeaveJoint'] as const;

export const memberModels: readonly BoundModel[] = [
  { name: 'reverted', config: 'models/MCRaft_reverted.cfg', size: 'default' },
  { name: 'membership', config: 'models/MCRaft_membership.cfg', size: 'default' },
  { name: 'removal', config: 'models/MCRaft_removal.cfg', size: 'default' },
  { name: 'promotion', config: 'models/MCRaft_promotion.cfg', size: 'large' },
  { name: 'membership_terms', config: 'models/MCRaft_membership_terms.cfg', size: 'large' },
  { name: 'leaves', config: 'models/MCRaft_leaves.cfg', size: 'default' },
  { name: 'learner', config: 'models/MCRaft_learner.cfg', size: 'default' },
  { name: 'membership_large', config: 'models/MCRaft_membership_large.cfg', size: 'large' },
  { name: 'joint', config: 'models/MCRaft_joint.cfg', size: 'default' },
  { name: 'joint_terms', config: 'models/MCRaft_joint_terms.cfg', size: 'default' },
  { name: 'joint_transfer', config: 'models/MCRaft_joint_transfer.cfg', size: 'default' },
  { name: 'joint_reads', config: 'models/MCRaft_joint_reads.cfg', size: 'default' },
  { name: 'joint_snapshots', config: 'models/MCRaft_joint_snapshots.cfg', size: 'default' },
  { name: 'joint_together', config: 'models/MCRaft_joint_together.cfg', size: 'default' },
];
