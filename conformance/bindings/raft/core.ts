/** Raft.tla, which has a theorem and on which the others build, and its models. */

import type { ExtendedInput, RaftAction } from '../../../src/raft/index.ts';
import { raftObserver } from '../../../src/raft/index.ts';
import { sameNames } from '../common/actions.ts';
import { UNMATCHED_EVENTS } from '../common/by-server.ts';
import { modelsOf } from '../common/models.ts';
import { raftConfig, raftHelpers, raftVariables } from './binding.ts';
import { deepModels, deepStepModels, runs, stepRuns } from './deep.ts';
import { ACTIONS } from './generated.ts';
import type { RunningModule } from './step.ts';
import { raftWalks } from './walks.ts';
import { raftStepWide, raftWide } from './wide.ts';

type CoreAction = Exclude<RaftAction, ExtendedInput>;

const models = modelsOf('MCRaft', [
  { name: 'small' },
  { name: 'pair', size: 'small' },
  { name: 'election', size: 'large' },
  { name: 'terms' },
  { name: 'batches' },
  { name: 'pipelined' },
  { name: 'pipelined_batches' },
  { name: 'pipelined_terms' },
  { name: 'values' },
  { name: 'replication', size: 'large' },
  { name: 'figure8', size: 'large' },
  { name: 'prevote', size: 'large' },
  { name: 'transfer', size: 'large' },
  { name: 'rivals' },
  { name: 'four' },
  { name: 'transfer_values' },
  { name: 'transfer_rival' },
  { name: 'refused' },
  { name: 'alone' },
  { name: 'together' },
  { name: 'replication_large', size: 'large' },
  { name: 'deep', size: 'large' },
  { name: 'walks', size: 'walks' },
  { name: 'three_walks', walks: raftWalks(3, 250) },
  // Reads.
  { name: 'reads', size: 'large' },
  { name: 'reads_learners' },
  { name: 'stale' },
  { name: 'reads_large', size: 'large' },
  // Snapshots.
  { name: 'snapshots', size: 'large' },
  { name: 'snapshots_terms' },
  { name: 'snapshots_membership' },
  { name: 'snapshots_old' },
  { name: 'terms_snapshots' },
  { name: 'snapshots_large', size: 'large' },
  // Membership changes.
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
  // CheckQuorum.
  { name: 'quorum' },
  { name: 'quorum_together' },
]);

/** These models allow more messages than the others, because one event may send to every member. */
const stepModels = modelsOf('MCRaft_step', [
  { name: 'replication', config: 'models/MCRaft_step.cfg' },
  { name: 'reads' },
  { name: 'membership' },
  { name: 'pipelined' },
  { name: 'defaults' },
  { name: 'rejected' },
  { name: 'joint', size: 'small' },
  { name: 'walks', walks: raftWalks(4, 150) },
  { name: 'quorum' },
]);

export const raftCore: RunningModule<CoreAction> = {
  spec: 'spec/raft/MCRaft.tla',
  config: raftConfig,
  variables: raftVariables,
  names: sameNames(ACTIONS),
  helpers: raftHelpers,
  actions: {
    assembly: 'raft',
    observer: raftObserver,
    // The call for the longest batch has no `n`.
    accept: { unmatched: ['AppendEntries'] },
    models,
    deep: { runs, models: deepModels },
    wide: raftWide,
  },
  steps: {
    part: 'step',
    assembly: 'raftStep',
    observer: 'raftStepObserver',
    accept: { unmatched: UNMATCHED_EVENTS },
    models: stepModels,
    deep: { runs: stepRuns, models: deepStepModels },
    wide: raftStepWide,
  },
};
