/**
 * Binds running replicas (src/multi-paxos/step.ts) to MultiPaxos.tla. Each event corresponds to a
 * sequence of the specification's actions, which the code reports through `plan`.
 */

import { at, mapOf } from '../../../src/core/index.ts';
import type {
  MultiPaxosEvent,
  MultiPaxosMessage,
  MultiPaxosModelConfig,
  MultiPaxosState,
  MultiPaxosStepAction,
  ObservedMultiPaxos,
} from '../../../src/multi-paxos/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import type { Binding, OwedStep, Refinement } from '../../runner/index.ts';
import {
  owedByServer,
  type Planned,
  plannedByServer,
  rememberingObserver,
  UNMATCHED_EVENTS,
} from '../common/by-server.ts';
import { modelsOf } from '../common/models.ts';
import { once, owedIn, strangersOf } from '../common/systems.ts';
import { observedModel } from '../system/model.ts';
import {
  excluding,
  multiPaxosConfig,
  multiPaxosHelpers,
  multiPaxosSpecStep,
  multiPaxosVariables,
  type ToSpecStep,
} from './binding.ts';
import type { Variable } from './generated.ts';

/**
 * These models allow more heartbeats than the others, because a running replica sends one whenever
 * it becomes the leader or commits.
 */
const models = modelsOf('MCMultiPaxos_step', [
  { name: 'pair', config: 'models/MCMultiPaxos_step.cfg' },
  { name: 'slots', size: 'large' },
  {
    name: 'walks',
    walks: { count: 1, depth: 120, rare: ['ElectionTimeout', 'Restart', 'QuorumTimeout'] },
  },
]);

/** The events that only MultiPaxosMembers.tla covers. */
export const MEMBERSHIP_EVENTS = [
  'TransferLeadership',
  'AddLearner',
  'AddServer',
  'RemoveServer',
  'ChangeVoters',
] as const;

/** An event that MultiPaxos.tla covers. */
type CoreEvent = Exclude<
  MultiPaxosStepAction,
  { readonly type: 'TakeSnapshot' | (typeof MEMBERSHIP_EVENTS)[number] }
>;
type Table = Refinement<ObservedMultiPaxos, CoreEvent, Variable>;
type PlannedEvent = Planned<MultiPaxosState, { readonly i: string } & MultiPaxosEvent>;

/** Maps an event to the steps of the specification that the code says it takes. */
export function plannedSteps(
  config: MultiPaxosModelConfig,
  own: typeof code,
  specStep: ToSpecStep,
): PlannedEvent {
  return plannedByServer((before, a) =>
    own.plan(config, a.i, before, a).map((input) => specStep({ ...input, i: a.i })),
  );
}

/** The rows of the action table that all three specifications share. */
export function coreEvents(planned: PlannedEvent, specStep: ToSpecStep): Table['actions'] {
  return {
    Receive: planned,
    ElectionTimeout: planned,
    HeartbeatTimeout: planned,
    ClientRequest: planned,
    ClientRead: planned,
    QuorumTimeout: planned,
    Restart: (a) => [specStep(a)],
  };
}

/** The core events other than a message. */
export const LOCAL_EVENTS: readonly string[] = [
  'ElectionTimeout',
  'HeartbeatTimeout',
  'ClientRequest',
  'ClientRead',
  'QuorumTimeout',
  'Restart',
];

/**
 * The steps that a replica must take for an event, although the specification only allows them. The
 * replica must take the action that the event asks for, and then every action that no later event
 * would trigger.
 */
function owedSteps(
  config: MultiPaxosModelConfig,
  specStep: ToSpecStep,
): NonNullable<Table['owed']> {
  const followUps = mapOf(config.replicas, (i) =>
    (['BecomeLeader', 'Commit', 'Heartbeat', 'AnswerReads'] as const).map((type) =>
      specStep({ type, i }),
    ),
  );
  const asked = (a: CoreEvent): readonly OwedStep<ObservedMultiPaxos>[] => {
    const { i } = a;
    switch (a.type) {
      case 'Receive':
        // The replica has received only this message, so the others are removed from the network.
        return code.isBetweenReplicas(config, a.m)
          ? owedIn([a.m], once(specStep({ ...code.delivery(a.m), i })))
          : [];
      case 'ElectionTimeout':
        return [once(specStep({ type: 'Phase1a', i }))];
      case 'HeartbeatTimeout':
        return [specStep({ type: 'StartReadRound', i }), specStep({ type: 'Resend', i })];
      case 'ClientRequest':
        return [once(specStep({ type: 'Propose', i, v: a.v }))];
      case 'QuorumTimeout':
        return [specStep({ ...a, type: 'LoseQuorum' })];
      default:
        return [once(specStep(a))];
    }
  };
  return owedByServer((a) => [...asked(a), ...at(followUps, a.i)]);
}

/** A request that is more than `MAX_GAP` slots beyond the end of the log. */
function farAhead(to: string, { maxBal, votes }: MultiPaxosState): MultiPaxosMessage {
  return { type: '2a', to, bal: maxBal + 1, slot: votes.length + 1_000_001, val: { type: 'noop' } };
}

/**
 * The binding of running replicas. The mutation runner passes a mutated `assembly`, and the module
 * that contains it.
 */
export function multiPaxosStepBinding(
  assembly: typeof code.multiPaxosStep = code.multiPaxosStep,
  own: typeof code = code,
): Binding<ObservedMultiPaxos, CoreEvent, Variable> {
  const core = excluding(assembly, ['TakeSnapshot', ...MEMBERSHIP_EVENTS]);
  return {
    protocol: 'multi-paxos',
    part: 'step',
    accept: { unmatched: UNMATCHED_EVENTS },
    relation: 'refines',
    spec: 'spec/multi-paxos/MCMultiPaxos.tla',
    models,
    code: (constant) => {
      const config = multiPaxosConfig(constant);
      return observedModel(core, config, rememberingObserver(own.multiPaxosStepObserver(config)));
    },
    refinement: (t, constant): Table => {
      const config = multiPaxosConfig(constant);
      const specStep = multiPaxosSpecStep(t, config);
      return {
        variables: multiPaxosVariables(t, config),
        actions: coreEvents(plannedSteps(config, own, specStep), specStep),
        owed: owedSteps(config, specStep),
        strangers: strangersOf(
          config.replicas,
          (to, from, { maxBal }): MultiPaxosMessage => ({
            type: '1b',
            to,
            from,
            bal: maxBal,
            first: 1,
            votes: [],
          }),
          farAhead,
        ),
        helpers: multiPaxosHelpers(t, config, own),
      };
    },
    source: () => ({ file: 'src/multi-paxos/step.ts', name: 'step' }),
  };
}
