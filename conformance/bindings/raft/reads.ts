/**
 * The models for src/raft/reads.ts. This feature is part of Raft.tla, so binding.ts maps its state
 * and actions.
 */
import type { ListedModel } from '../common/models.ts';

export const readModels: readonly ListedModel[] = [
  { name: 'reads', size: 'large' },
  { name: 'reads_learners' },
  { name: 'stale' },
  { name: 'reads_large', size: 'large' },
];
