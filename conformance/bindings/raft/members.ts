/**
 * The models for src/raft/members.ts. This feature is part of Raft.tla, so binding.ts maps its
 * state and actions.
 */
import type { ListedModel } from '../common/models.ts';

export const memberModels: readonly ListedModel[] = [
  { name: 'reverted' },
  { name: 'membership' },
  { name: 'removal' },
  { name: 'promotion', size: 'large' },
  { name: 'membership_terms', size: 'large' },
  { name: 'leaves' },
  { name: 'learner' },
  { name: 'rejected' },
  { name: 'membership_large', size: 'large' },
  { name: 'joint' },
  { name: 'joint_terms' },
  { name: 'joint_transfer' },
  { name: 'joint_reads' },
  { name: 'joint_snapshots' },
  { name: 'joint_together' },
];
