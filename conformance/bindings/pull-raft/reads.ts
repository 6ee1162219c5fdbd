/**
 * The models for src/pull-raft/reads.ts. This feature is part of PullRaft.tla, so binding.ts maps
 * its state and actions.
 */
import type { ListedModel } from '../common/models.ts';

export const readModels: readonly ListedModel[] = [
  { name: 'reads_nonvoter' },
  { name: 'reads', size: 'large' },
  { name: 'rounds', size: 'large' },
  { name: 'reads_pair' },
  { name: 'reads_again' },
  { name: 'heartbeats' },
  { name: 'reads_large', size: 'large' },
  { name: 'deposed', size: 'large' },
];
