/**
 * Binds running members (src/pull-raft/step.ts) to spec/pull-raft/PullRaft.tla. Each event corresponds to the sequence of actions that
 * `plan` returns for it, which may be empty.
 */
import { type Assembly, at, type Model } from '../../../src/core/index.ts';
import type {
  CoreEvent,
  PullRaftDurable,
  PullRaftEvent,
  PullRaftHistory,
  PullRaftMessage,
  PullRaftModelConfig,
  PullRaftStepAction,
  RunningMember,
} from '../../../src/pull-raft/index.ts';
import * as code from '../../../src/pull-raft/index.ts';
import { observed } from '../../../src/system/index.ts';
import type { Binding, BoundModel, Refinement, SpecStep } from '../../runner/index.ts';
import { withDeepModels } from '../common/deep.ts';
import { strangersOf } from '../common/systems.ts';
import { rememberingModel } from '../system/model.ts';
import { perEvent, rememberingObserver } from '../system/remember.ts';
import { type Code, pullRaftConfig, pullRaftHelpers, pullRaftVariables } from './binding.ts';
import type { Variable } from './generated.ts';
import { coreStepOf, type StepOf } from './names.ts';
import { actionOf, type MemberEvent, owedSteps, type Running, runningProperties } from './running.ts';
import { coreStepRuns } from './runs-step.ts';

/** One event sends several messages, so these models have higher bounds on messages. They still have fewer states. */
const models: readonly BoundModel[] = [
  { name: 'pulling', config: 'models/MCPullRaft_step.cfg', size: 'default' },
  { name: 'reads', config: 'models/MCPullRaft_step_reads.cfg', size: 'default' },
  { name: 'rollback', config: 'models/MCPullRaft_step_rollback.cfg', size: 'default' },
  { name: 'waiting', config: 'models/MCPullRaft_step_waiting.cfg', size: 'default' },
  { name: 'unchained', config: 'models/MCPullRaft_step_unchained.cfg', size: 'default' },
  { name: 'walks', config: 'models/MCPullRaft_step_walks.cfg', size: 'walks', walks: { count: 3, depth: 60 } },
];

type Table = Refinement<Running, CoreEvent, Variable>;

/** The whole system of running members, one event per step. */
export function runningSystemOf<A extends PullRaftStepAction>(
  assembly: Assembly<PullRaftModelConfig, RunningMember, PullRaftEvent, PullRaftMessage, PullRaftDurable, A>,
  config: PullRaftModelConfig,
  own: Code,
): Model<Running, A> {
  const observer = rememberingObserver(own.pullRaftStepObserver(config));
  return observed<RunningMember, PullRaftMessage, A, PullRaftHistory>(rememberingModel(assembly, config), observer);
}

/** The specification's steps for an event. */
type Planned = (a: PullRaftStepAction, from: Running) => readonly SpecStep[];

/** Maps an event to the actions that the code plans for it. `specStep` names each action in the specification. */
export function plannedSteps(config: PullRaftModelConfig, own: Code, specStep: StepOf): Planned {
  const ofMember = perEvent((member: RunningMember, a: MemberEvent) =>
    own.plan(config, a.i, member, a).map((input) => specStep(actionOf(a.i, input))),
  );
  return (a, from) => (a.type === 'Restart' ? [specStep(a)] : ofMember(at(from.processes, a.i), a));
}

/** The rows of the action table that all bindings of running members share. */
export function coreEvents(planned: Planned): Table['actions'] {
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
    relation: 'refines',
    spec: 'spec/pull-raft/MCPullRaft.tla',
    models,
    code: (constant) => runningSystemOf(own.pullRaftStep, pullRaftConfig(constant), own),
    refinement: (t, constant): Table => {
      const config = pullRaftConfig(constant);
      return {
        variables: pullRaftVariables(t, config),
        actions: coreEvents(plannedSteps(config, own, coreStepOf(t))),
        owed: owedSteps(config, coreStepOf(t)),
        properties: runningProperties(config, own),
        strangers: strangersOf(config.servers, (to, from, { currentTerm }): PullRaftMessage => {
          return { type: 'RequestVoteRequest', to, from, term: currentTerm + 1, dryRun: false, position: { term: 0, index: 0 } };
        }),
        helpers: pullRaftHelpers(t, config, own),
      };
    },
    source: () => ({ file: 'src/pull-raft/step.ts', name: 'step' }),
  };
  return withDeepModels(binding, coreStepRuns, [
    { name: 'outdated', config: 'models/MCPullRaftDeep_step_outdated.cfg' },
    { name: 'forked', config: 'models/MCPullRaftDeep_step_forked.cfg', walks: { count: 4, depth: 45 } },
  ]);
}
