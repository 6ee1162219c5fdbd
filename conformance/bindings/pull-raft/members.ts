/** PullRaftReconfig.tla, which adds membership changes, and its models. */

import { none } from '../../../src/core/index.ts';
import type {
  Members,
  PullRaftMessage,
  PullRaftModelConfig,
  PullRaftState,
} from '../../../src/pull-raft/index.ts';
import * as code from '../../../src/pull-raft/index.ts';
import { asNames, asNumber, type Plain, type Tla } from '../../index.ts';
import { prefixed, type StepOf, specStepOf } from '../common/actions.ts';
import { UNMATCHED_EVENTS } from '../common/by-server.ts';
import { asMaps } from '../common/constants.ts';
import { modelsOf } from '../common/models.ts';
import { perMember, type Variables, values } from './binding.ts';
import { MEMBERS_RULES } from './running-members.ts';
import { membersRuns } from './runs.ts';
import { membersStepRuns } from './runs-step.ts';
import { pullRaftSyncConfig, SYNC_ACTIONS, type SyncVariable, syncVariables } from './snapshots.ts';
import type { RunningModule } from './step.ts';
import { pullRaftMembersStepWide, pullRaftMembersWide } from './wide.ts';

type MembersVariable = SyncVariable | 'config' | 'heldBy';

const ADDED = [
  'BringConfig',
  'Reconfigure',
  'SendConfig',
  'HandleConfigRequest',
  'HandleConfigResponse',
];
const names = prefixed('Config', [...SYNC_ACTIONS, ...ADDED], ADDED);

function stepOf(t: Tla): StepOf<code.PullRaftAction> {
  const specStep = specStepOf(t);
  const members = (x: Members) =>
    t.record({ voters: t.set(x.voters.map(t.model)), learners: t.set(x.learners.map(t.model)) });
  return (a) =>
    a.type === 'Reconfigure'
      ? { name: a.type, parameters: [t.model(a.i), members(a.wanted)] }
      : specStep(a);
}

/** Reads the model's constants into the code's configuration. */
export function pullRaftMembersConfig(constant: (name: string) => Plain): PullRaftModelConfig {
  const config = pullRaftSyncConfig(constant);
  const wanted = asMaps(constant('Wanted')).map(
    (x): Members => ({
      voters: asNames(x.get('voters') ?? none()).toSorted(),
      learners: asNames(x.get('learners') ?? none()).toSorted(),
    }),
  );
  const bounds = { ...config.bounds, wanted, maxVersion: asNumber(constant('MaxVersion')) };
  const voters = asNames(constant('InitVoter'));
  const interval = asNumber(constant('SourceReviewInterval'));
  const sources = { preferred: config.servers.slice(1), interval };
  // As on a running server, only the first voters get heartbeats until the membership changes.
  return { ...config, voters, members: voters, bounds, ...(interval > 0 && { sources }) };
}

function variables(t: Tla, c: PullRaftModelConfig): Variables<MembersVariable> {
  const v = values(t, c);
  return {
    ...syncVariables(t, c),
    config: perMember(t, c, (p) => v.config(code.ConfigOf(c, p))),
    heldBy: perMember(t, c, (p) => v.names(p.heldBy ?? none())),
  };
}

function configRequest(to: string, from: string, { currentTerm }: PullRaftState): PullRaftMessage {
  const config = { voters: [to], learners: none<string>(), version: 9, term: currentTerm + 1 };
  return { type: 'ConfigRequest', to, from, term: currentTerm + 1, config };
}

function unknownCandidate(to: string, { currentTerm: term }: PullRaftState): PullRaftMessage {
  const position = { term: 0, index: 0 };
  return { type: 'RequestVoteRequest', to, from: 'somebody', term, dryRun: false, position };
}

export const pullRaftMembers: RunningModule = {
  spec: 'spec/pull-raft/MCPullRaftReconfig.tla',
  config: pullRaftMembersConfig,
  variables,
  names,
  stepOf,
  actions: {
    part: 'members',
    assembly: 'pullRaftMembers',
    accept: names.accept,
    models: modelsOf('MCPullRaftReconfig', [
      { name: 'small' },
      { name: 'dryrun' },
      { name: 'handover' },
      { name: 'learner' },
      { name: 'returning' },
      { name: 'leaves' },
      { name: 'three', size: 'small' },
      { name: 'again' },
      { name: 'rival' },
      { name: 'defeat' },
      { name: 'walks', walks: { count: 1, depth: 180 } },
    ]),
    deep: {
      runs: names.runs(membersRuns),
      models: [
        { name: 'five' },
        { name: 'five_short' },
        { name: 'stale' },
        { name: 'five_walks', walks: { count: 1, depth: 130 } },
      ],
    },
    wide: pullRaftMembersWide,
  },
  steps: {
    part: 'members-step',
    assembly: 'pullRaftMembersStep',
    rules: () => MEMBERS_RULES,
    strangers: [configRequest, unknownCandidate],
    // It wraps Rollback, which only the models of pull-raft/step reach.
    accept: { unmatched: UNMATCHED_EVENTS, untaken: ['ConfigRollback'] },
    models: modelsOf('MCPullRaftReconfig_step', [
      { name: 'step', config: 'models/MCPullRaftReconfig_step.cfg' },
      { name: 'alone' },
      { name: 'leaves' },
      { name: 'walks', walks: { count: 2, depth: 80 } },
    ]),
    deep: {
      runs: membersStepRuns,
      models: [
        { name: 'unaware', config: 'models/MCPullRaftReconfigDeep_step_unaware.cfg' },
        { name: 'lagging', config: 'models/MCPullRaftReconfigDeep_step_lagging.cfg' },
        {
          name: 'chained',
          config: 'models/MCPullRaftReconfigDeep_step_chained.cfg',
          walks: { count: 6, depth: 40 },
        },
        {
          name: 'grown',
          config: 'models/MCPullRaftReconfigDeep_step_grown.cfg',
          walks: { count: 5, depth: 45 },
        },
      ],
    },
    wide: pullRaftMembersStepWide,
  },
};
