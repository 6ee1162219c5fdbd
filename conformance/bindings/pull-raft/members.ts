/**
 * Binds membership changes to spec/pull-raft/PullRaftReconfig.tla, action by action and event by
 * event.
 */

import { none } from '../../../src/core/index.ts';
import type {
  Members,
  ObservedPullRaft,
  PullRaftMessage,
  PullRaftModelConfig,
  PullRaftStepAction,
} from '../../../src/pull-raft/index.ts';
import * as code from '../../../src/pull-raft/index.ts';
import {
  asMaps,
  asNames,
  asNumber,
  type Binding,
  type Plain,
  type Tla,
} from '../../runner/index.ts';
import { actionTable, type Named, prefixed, type StepOf, specStepOf } from '../common/actions.ts';
import { MEMBER_CHANGES, UNMATCHED_EVENTS } from '../common/by-server.ts';
import { withDeepModels } from '../common/deep.ts';
import { modelsOf } from '../common/models.ts';
import { strangersOf } from '../common/systems.ts';
import { type Code, perMember, source, systemOf, type Variables, values } from './binding.ts';
import { owedSteps, type Running, runningProperties } from './running.ts';
import { MEMBERS_RULES } from './running-members.ts';
import { membersRuns } from './runs.ts';
import { membersStepRuns } from './runs-step.ts';
import { pullRaftSyncConfig, SYNC_ACTIONS, type SyncVariable, syncVariables } from './snapshots.ts';
import { coreEvents, plannedSteps, runningSystemOf } from './step.ts';

const SPEC = 'spec/pull-raft/MCPullRaftReconfig.tla';

type MembersVariable = SyncVariable | 'config' | 'heldBy';

const ADDED = [
  'BringConfig',
  'Reconfigure',
  'SendConfig',
  'HandleConfigRequest',
  'HandleConfigResponse',
];
const names = prefixed('Config', [...SYNC_ACTIONS, ...ADDED], ADDED);

function membersStepOf(t: Tla): StepOf<code.PullRaftAction> {
  const specStep = specStepOf(t);
  const members = (x: Members) =>
    t.record({ voters: t.set(x.voters.map(t.model)), learners: t.set(x.learners.map(t.model)) });
  return names.stepOf((a) =>
    a.type === 'Reconfigure'
      ? { name: a.type, parameters: [t.model(a.i), members(a.wanted)] }
      : specStep(a),
  );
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

/** The binding of PullRaftReconfig.tla, action by action. */
export function pullRaftMembersBinding(
  own: Code = code,
): Binding<ObservedPullRaft, Named<code.PullRaftAction>, MembersVariable> {
  const binding: Binding<ObservedPullRaft, Named<code.PullRaftAction>, MembersVariable> = {
    protocol: 'pull-raft',
    part: 'members',
    accept: names.accept,
    spec: SPEC,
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
      { name: 'walks', walks: { count: 1, depth: 180 } },
    ]),
    code: (constant) => names.model(systemOf(own.pullRaftMembers, pullRaftMembersConfig(constant))),
    refinement: (t, constant) => ({
      variables: variables(t, pullRaftMembersConfig(constant)),
      actions: names.table(membersStepOf(t)),
    }),
    source,
  };
  return withDeepModels(binding, names.runs(membersRuns), [
    { name: 'five' },
    { name: 'five_short' },
    { name: 'stale' },
    { name: 'five_walks', walks: { count: 1, depth: 130 } },
  ]);
}

/** The binding of PullRaftReconfig.tla, event by event. */
export function pullRaftMembersStepBinding(
  own: Code = code,
): Binding<Running, PullRaftStepAction, MembersVariable> {
  const binding: Binding<Running, PullRaftStepAction, MembersVariable> = {
    protocol: 'pull-raft',
    part: 'members-step',
    // It wraps Rollback, which only the models of pull-raft/step reach.
    accept: { unmatched: UNMATCHED_EVENTS, untaken: ['ConfigRollback'] },
    relation: 'refines',
    spec: SPEC,
    models: modelsOf('MCPullRaftReconfig_step', [
      { name: 'step', config: 'models/MCPullRaftReconfig_step.cfg' },
      { name: 'alone' },
      { name: 'leaves' },
      { name: 'walks', walks: { count: 2, depth: 80 } },
    ]),
    code: (constant) =>
      runningSystemOf(own.pullRaftMembersStep, pullRaftMembersConfig(constant), own),
    refinement: (t, constant) => {
      const config = pullRaftMembersConfig(constant);
      const specStep = membersStepOf(t);
      const planned = plannedSteps(config, own, specStep);
      return {
        variables: variables(t, config),
        actions: {
          ...coreEvents(planned),
          TakeSnapshot: planned,
          ...actionTable(MEMBER_CHANGES, planned),
        },
        properties: runningProperties(config, own, MEMBERS_RULES),
        strangers: strangersOf(
          config.servers,
          (to, from, { currentTerm }): PullRaftMessage => {
            const changed = {
              voters: [to],
              learners: none<string>(),
              version: 9,
              term: currentTerm + 1,
            };
            return { type: 'ConfigRequest', to, from, term: currentTerm + 1, config: changed };
          },
          (to, { currentTerm: term }) => {
            return {
              type: 'RequestVoteRequest',
              to,
              from: 'somebody',
              term,
              dryRun: false,
              position: { term: 0, index: 0 },
            };
          },
        ),
        owed: owedSteps(config, specStep),
      };
    },
    source: () => ({ file: 'src/pull-raft/step.ts', name: 'step' }),
  };
  return withDeepModels(binding, membersStepRuns, [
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
  ]);
}
