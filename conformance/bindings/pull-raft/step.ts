/**
 * The binding of running servers (src/pull-raft/step.ts). Each event corresponds to the sequence of
 * actions that `plan` returns for it, which may be empty.
 */
import type { Tagged } from '../../../src/core/index.ts';
import type {
  PullRaftMessage,
  PullRaftModelConfig,
  PullRaftStepAction,
  RunningMember,
} from '../../../src/pull-raft/index.ts';
import * as code from '../../../src/pull-raft/index.ts';
import type { Binding } from '../../index.ts';
import { actionTable } from '../common/actions.ts';
import { MEMBER_CHANGES, plannedByServer, rememberingObserver } from '../common/by-server.ts';
import { bindingOf, type ModelGroup } from '../common/modules.ts';
import { observedModel } from '../common/system/model.ts';
import { invalidInputsOf } from '../common/systems.ts';
import { type Code, type PullRaftModule, stepIn } from './binding.ts';
import { actionOf, type Rule, type Running, requiredSteps, runningProperties } from './running.ts';

const CORE_EVENTS = [
  'Receive',
  'ElectionTimeout',
  'HeartbeatTimeout',
  'ClientRequest',
  'ClientRead',
  'TransferLeadership',
  'QuorumTimeout',
  'Restart',
];

/** The events of each assembly. */
const EVENTS = {
  pullRaftStep: CORE_EVENTS,
  pullRaftSnapshotsStep: [...CORE_EVENTS, 'TakeSnapshot'],
  pullRaftMembersStep: [...CORE_EVENTS, 'TakeSnapshot', ...MEMBER_CHANGES],
};

/** A module with its models of running servers. */
export interface RunningModule<A extends Tagged = Tagged> extends PullRaftModule<A> {
  readonly steps: ModelGroup<PullRaftModelConfig, Running> & {
    readonly assembly: 'pullRaftStep' | 'pullRaftSnapshotsStep' | 'pullRaftMembersStep';
    /** The module's additions to the rules of running.ts. */
    readonly rules?: (c: PullRaftModelConfig) => Readonly<Record<string, Rule>>;
    /** The messages for `invalidInputsOf`. */
    readonly strangers: readonly [
      (to: string, from: string, p: RunningMember) => PullRaftMessage,
      ...((to: string, p: RunningMember) => PullRaftMessage)[],
    ];
  };
}

/** Binds running servers to a module. */
export function pullRaftStepBinding(
  module: RunningModule,
  own: Code = code,
): Binding<Running, PullRaftStepAction> {
  const { steps } = module;
  return bindingOf(module, steps, {
    protocol: 'pull-raft',
    relation: 'refines',
    code: (c) =>
      observedModel(own[steps.assembly], c, rememberingObserver(own.pullRaftStepObserver(c))),
    rules: (t, c) => {
      const specStep = stepIn(module, t);
      const planned = plannedByServer((before: RunningMember, a: PullRaftStepAction) =>
        a.type === 'Restart'
          ? [specStep(a)]
          : own.plan(c, a.i, before, a).map((input) => specStep(actionOf(a.i, input))),
      );
      return {
        actions: actionTable(EVENTS[steps.assembly], planned),
        owed: requiredSteps(c, specStep),
        properties: runningProperties(c, own, steps.rules?.(c)),
        strangers: invalidInputsOf(c.servers, ...steps.strangers),
        helpers: module.helpers?.(t, c, own),
      };
    },
    source: () => ({ file: 'src/pull-raft/step.ts', name: 'step' }),
  });
}
