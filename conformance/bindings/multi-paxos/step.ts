/**
 * The binding of running servers (src/multi-paxos/step.ts). Each event corresponds to a sequence
 * of the specification's actions, which the code reports through `plan`.
 */
import type { Tagged } from '../../../src/core/index.ts';
import { withCommand } from '../../../src/multi-paxos/bounds.ts';
import type {
  MultiPaxosEvent,
  MultiPaxosModelConfig,
  MultiPaxosState,
  MultiPaxosStepAction,
  ObservedMultiPaxos,
} from '../../../src/multi-paxos/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import type { Binding } from '../../index.ts';
import { actionTable } from '../common/actions.ts';
import { MEMBER_CHANGES, plannedByServer, rememberingObserver } from '../common/by-server.ts';
import { bindingOf, type ModelGroup, type Rules } from '../common/modules.ts';
import { observedModel } from '../common/system/model.ts';
import { type Code, type MultiPaxosModule, stepIn, type ToSpecStep } from './binding.ts';
import { type Lose, lossy, withLosses } from './losses.ts';
import { withinRoom } from './room.ts';

/** The events of MultiPaxos.tla other than a message or a restart. */
const REQUESTS = [
  'ElectionTimeout',
  'HeartbeatTimeout',
  'ClientRequest',
  'ClientRead',
  'QuorumTimeout',
];

/** The events of MultiPaxos.tla other than a message. */
export const LOCAL_EVENTS: readonly string[] = [...REQUESTS, 'Restart'];

/** The events that each assembly adds to those of MultiPaxos.tla. */
const ADDED_EVENTS = {
  multiPaxosStep: [],
  multiPaxosSnapshotsStep: ['TakeSnapshot'],
  multiPaxosMembersStep: ['TakeSnapshot', 'TransferLeadership', ...MEMBER_CHANGES],
};

/** What a module demands of running servers. Each can demand only the steps that it names. */
export type StepRules = Pick<
  Rules<ObservedMultiPaxos, MultiPaxosStepAction>,
  'owed' | 'properties' | 'strangers'
>;

/** A module with its models of running servers. */
export interface RunningModule<A extends Tagged = Tagged> extends MultiPaxosModule<A> {
  readonly steps: ModelGroup<MultiPaxosModelConfig, ObservedMultiPaxos> & {
    readonly assembly: 'multiPaxosStep' | 'multiPaxosSnapshotsStep' | 'multiPaxosMembersStep';
    readonly rules: (c: MultiPaxosModelConfig, specStep: ToSpecStep, own: Code) => StepRules;
  };
}

type ReplicaEvent = { readonly i: string } & MultiPaxosEvent;

/** Binds running servers to a module. */
export function multiPaxosStepBinding(
  module: RunningModule,
  own: Code = code,
): Binding<ObservedMultiPaxos, MultiPaxosStepAction | Lose> {
  const { isLossy, steps } = module;
  return bindingOf(module, steps, {
    protocol: 'multi-paxos',
    relation: 'refines',
    code: (c, constant) => {
      const observer = rememberingObserver(own.multiPaxosStepObserver(c));
      const system = observedModel(own[steps.assembly], c, observer);
      return isLossy ? lossy(system, c, constant) : system;
    },
    rules: (t, c) => {
      const specStep = stepIn(module, t, c);
      const planned = plannedByServer((before: MultiPaxosState, a: ReplicaEvent) =>
        own
          .plan(c, a.i, before, withCommand(c, a.i, before, a))
          .map((input) => specStep({ ...input, i: a.i })),
      );
      const rules = {
        actions: {
          ...actionTable(['Receive', ...REQUESTS], planned),
          Restart: (a: code.MultiPaxosAction) => [specStep(a)],
          ...actionTable(ADDED_EVENTS[steps.assembly], planned),
        },
        ...withinRoom(c, steps.rules(c, specStep, own)),
        helpers: module.helpers?.(t, c, own),
      };
      return isLossy ? withLosses(t, rules) : rules;
    },
    source: () => ({ file: 'src/multi-paxos/step.ts', name: 'step' }),
  });
}
