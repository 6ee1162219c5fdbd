/** PullRaft.tla, which has a theorem and on which the others build, and its models. */
import type { CoreAction, PullRaftMessage, PullRaftState } from '../../../src/pull-raft/index.ts';
import { sameNames } from '../common/actions.ts';
import { UNMATCHED_EVENTS } from '../common/by-server.ts';
import { modelsOf } from '../common/models.ts';
import { pullRaftConfig, pullRaftHelpers, pullRaftVariables } from './binding.ts';
import { ACTIONS } from './generated.ts';
import { coreRuns } from './runs.ts';
import { coreStepRuns } from './runs-step.ts';
import type { RunningModule } from './step.ts';
import { pullRaftStepWide, pullRaftWide } from './wide.ts';

const models = modelsOf('MCPullRaft', [
  { name: 'small', size: 'small' },
  { name: 'pair' },
  { name: 'election', size: 'large' },
  { name: 'chain' },
  { name: 'batches' },
  { name: 'catchup', size: 'large' },
  { name: 'rollback', size: 'large' },
  { name: 'terms' },
  { name: 'behind' },
  { name: 'cursor' },
  { name: 'cycle' },
  { name: 'unchained' },
  { name: 'nonvoter' },
  { name: 'handover', size: 'large' },
  { name: 'report', size: 'large' },
  { name: 'fourth' },
  { name: 'rollback_crash' },
  { name: 'rollback_dryrun' },
  { name: 'terms_cursor' },
  { name: 'together' },
  { name: 'refused' },
  { name: 'forked' },
  { name: 'late' },
  { name: 'commands' },
  { name: 'defeat' },
  { name: 'returning' },
  { name: 'reads_nonvoter' },
  { name: 'reads', size: 'large' },
  { name: 'rounds', size: 'large' },
  { name: 'reads_pair' },
  { name: 'reads_again' },
  { name: 'heartbeats' },
  { name: 'reads_large', size: 'large' },
  { name: 'deposed', size: 'large' },
  { name: 'deep', size: 'large' },
  { name: 'walks', size: 'walks' },
  { name: 'walks_strict', walks: { count: 1, depth: 200 } },
]);

/**
 * One event sends several messages, so these models have higher bounds on messages. They still have
 * fewer states.
 */
const stepModels = modelsOf('MCPullRaft_step', [
  { name: 'pulling', config: 'models/MCPullRaft_step.cfg' },
  { name: 'reads' },
  { name: 'rollback' },
  { name: 'waiting' },
  { name: 'unchained' },
  { name: 'defeat' },
  { name: 'walks', walks: { count: 3, depth: 60 } },
]);

function voteRequest(to: string, from: string, { currentTerm }: PullRaftState): PullRaftMessage {
  const position = { term: 0, index: 0 };
  return { type: 'RequestVoteRequest', to, from, term: currentTerm + 1, dryRun: false, position };
}

export const pullRaftCore: RunningModule<CoreAction> = {
  spec: 'spec/pull-raft/MCPullRaft.tla',
  config: pullRaftConfig,
  variables: pullRaftVariables,
  names: sameNames(ACTIONS),
  helpers: pullRaftHelpers,
  actions: {
    assembly: 'pullRaft',
    // The code's messages for these actions have another form than the specification's.
    accept: { unmatched: ['HandlePullEntriesResponse', 'Rollback'] },
    models,
    deep: {
      runs: coreRuns,
      models: [
        { name: 'long' },
        { name: 'split' },
        { name: 'twice' },
        { name: 'stale' },
        { name: 'figure8' },
      ],
    },
    wide: pullRaftWide,
  },
  steps: {
    part: 'step',
    assembly: 'pullRaftStep',
    strangers: [voteRequest],
    accept: { unmatched: UNMATCHED_EVENTS },
    models: stepModels,
    deep: {
      runs: coreStepRuns,
      models: [
        { name: 'outdated', config: 'models/MCPullRaftDeep_step_outdated.cfg' },
        {
          name: 'forked',
          config: 'models/MCPullRaftDeep_step_forked.cfg',
          walks: { count: 4, depth: 45 },
        },
      ],
    },
    wide: pullRaftStepWide,
  },
};
