/**
 * The models for src/raft/snapshots.ts. This feature is part of Raft.tla, so binding.ts maps its
 * state and actions.
 */
import type { ListedModel } from '../common/models.ts';

export const snapshotModels: readonly ListedModel[] = [
  { name: 'snapshots', size: 'large' },
  { name: 'snapshots_terms' },
  { name: 'snapshots_membership' },
  { name: 'snapshots_old' },
  { name: 'terms_snapshots' },
  { name: 'snapshots_large', size: 'large' },
];
