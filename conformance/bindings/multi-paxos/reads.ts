/**
 * The models for src/multi-paxos/reads.ts, besides `small` and `rounds`. This feature is part of
 * MultiPaxos.tla, so binding.ts maps its state and actions.
 */
import type { ListedModel } from '../common/models.ts';

export const readModels: readonly ListedModel[] = [{ name: 'reads', size: 'large' }];
