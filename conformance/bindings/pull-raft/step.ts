/**
 * Binds running members (src/pull-raft/step.ts) to spec/pull-raft/PullRaft.tla. Each event
 * corresponds to the sequence of actions that `plan` returns for it, which may be empty.
 */

import type { Assembly, Model } from '../../../src/core/index.ts';
import type {
  CoreEvent,
  PullRaftAction,
  PullRaftDurable,
  PullRaftEvent,
  PullRaftMessage,
  PullRaftModelConfig,
  PullRaftStepAction,
  RunningMember,
} from '../../../src/pull-raft/index.ts';
import * as code from '../../../src/pull-raft/index.ts';
import type { Binding, Refinement } from '../../runner/index.ts';
import { type StepOf, specStepOf } from '../common/actions.ts';
import {
  type Planned,
  plannedByServer,
  rememberingObserver,
  UNMATCHED_EVENTS,
} from '../common/by-server.ts';
import { withDeepModels } from '../common/deep.ts';
import { modelsOf } from '../common/models.ts';
import { strangersOf } from '../common/systems.ts';
import { observedModel } from '../system/model.ts';
import { type Code, pullRaftConfig, pullRaftHelpers, pullRaftVariables } from './binding.ts';
import type { Variable } from './generated.ts';
import { actionOf, owedSteps, type Running, runningProperties } from './running.ts';
import { coreStepRuns } from './runs-step.ts';

/**
 * One event sends several messages, so these models have higher bounds on messages. They still have
 * fewer states.
 */
const models = modelsOf('MCPullRaft_step', [
  { name: 'pulling', config: 'models/MCPullRaft_step.cfg' },
  { name: 'reads' },
  { name: 'rollback' },
  { name: 'waiting' },
  { name: 'unchained' },
  { name: 'defeat' },
  { name: 'walks', walks: { count: 3, depth: 60 } },
]);

type Table = Refinement<Running, CoreEvent, Variable>;

/** The whole system of running members, one event per step. */
export function runningSystemOf<A extends PullRaftStepAction>(
  assembly: Assembly<
    PullRaftModelConfig,
    RunningMember,
    PullRaftEvent,
    PullRaftMessage,
    PullRaftDurable,
    A
  >,
  config: PullRaftModelConfig,
  own: Code,
): Model<Running, A> {
  return observedModel(assembly, config, rememberingObserver(own.pullRaftStepObserver(config)));
}

/**
 * Maps an event to the actions that the code plans for it. `specStep` names each action in the
 * specification.
 */
export function plannedSteps(
  c: PullRaftModelConfig,
  own: Code,
  specStep: StepOf<PullRaftAction>,
): Planned<RunningMember, PullRaftStepAction> {
  return plannedByServer((before, a) =>
    a.type === 'Restart'
      ? [specStep(a)]
      : own.plan(c, a.i, before, a).map((input) => specStep(actionOf(a.i, input))),
  );
}

/** The rows of the action table that all bindings of running members share. */
export function coreEvents(planned: Planned<RunningMember, PullRaftStepAction>): Table['actions'] {
  return {
    Receive: planned,
    ElectionTimeout: planned,
    HeartbeatTimeout: planned,
    ClientRequest: planned,
    ClientRead: planned,
    TransferLeadership: planned,
    QuorumTimeout: planned,
    Restart: planned,
  };
}

/** The binding of PullRaft.tla, event by event. */
export function pullRaftStepBinding(own: Code = code): Binding<Running, CoreEvent, Variable> {
  const binding: Binding<Running, CoreEvent, Variable> = {
    protocol: 'pull-raft',
    part: 'step',
    accept: { unmatched: UNMATCHED_EVENTS },
    relation: 'refines',
    spec: 'spec/pull-raft/MCPullRaft.tla',
    models,
    code: (constant) => runningSystemOf(own.pullRaftStep, pullRaftConfig(constant), own),
    refinement: (t, constant): Table => {
      const config = pullRaftConfig(constant);
      return {
        variables: pullRaftVariables(t, config),
        actions: coreEvents(plannedSteps(config, own, specStepOf(t))),
        owed: owedSteps(config, specStepOf(t)),
        properties: runningProperties(config, own),
        strangers: strangersOf(config.servers, (to, from, { currentTerm }): PullRaftMessage => {
          return {
            type: 'RequestVoteRequest',
            to,
            from,
            term: currentTerm + 1,
            dryRun: false,
            position: { term: 0, index: 0 },
          };
        }),
        helpers: pullRaftHelpers(t, config, own),
      };
    },
    source: () => ({ file: 'src/pull-raft/step.ts', name: 'step' }),
  };
  return withDeepModels(binding, coreStepRuns, [
    { name: 'outdated', config: 'models/MCPullRaftDeep_step_outdated.cfg' },
    {
      name: 'forked',
      config: 'models/MCPullRaftDeep_step_forked.cfg',
      walks: { count: 4, depth: 45 },
    },
  ]);
}
