/** Binds running replicas with membership changes to MultiPaxosMembers.tla. */
import { at, type Model, mapOf } from '../../../src/core/index.ts';
import type { MultiPaxosStepAction as Action, MultiPaxosMessage, ObservedMultiPaxos } from '../../../src/multi-paxos/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import { observed } from '../../../src/system/index.ts';
import type { Binding, OwedStep } from '../../runner/index.ts';
import { owedByServer } from '../common/by-server.ts';
import { once, owedIn, strangersOf } from '../common/systems.ts';
import { rememberingModel } from '../system/model.ts';
import { rememberingObserver } from '../system/remember.ts';
import type { Module } from './binding.ts';
import { type MembersVariable, membersConfig, membersSpecStep, membersVariables } from './members.ts';
import { commandsFor, eventProperties, membershipProperties } from './running.ts';
import { coreEvents, plannedSteps } from './step.ts';

/** The binding of running replicas with membership changes. */
export function membersStepBinding(own: Module = code): Binding<ObservedMultiPaxos, Action, MembersVariable> {
  return {
    protocol: 'multi-paxos',
    part: 'members/step',
    relation: 'refines',
    spec: 'spec/multi-paxos/MCMultiPaxosMembers.tla',
    models: [
      { name: 'votes', config: 'models/MCMultiPaxosMembers_step.cfg', size: 'default' },
      { name: 'joins', config: 'models/MCMultiPaxosMembers_step_joins.cfg', size: 'default' },
      { name: 'asks', config: 'models/MCMultiPaxosMembers_step_asks.cfg', size: 'default' },
      { name: 'returns', config: 'models/MCMultiPaxosMembers_step_returns.cfg', size: 'default' },
      { name: 'open', config: 'models/MCMultiPaxosMembers_step_open.cfg', size: 'default' },
    ],
    code: (constant): Model<ObservedMultiPaxos, Action> => {
      const config = membersConfig(constant);
      return observed(rememberingModel(own.multiPaxosMembersStep, config), rememberingObserver(own.multiPaxosStepObserver(config)));
    },
    refinement: (t, constant) => {
      const config = membersConfig(constant);
      const specStep = membersSpecStep(t, config);
      const planned = plannedSteps(config, own, specStep);
      const followUpsOf = mapOf(config.replicas, (i) =>
        (['BecomeLeader', 'GoOnProposing', 'Commit', 'AnswerReads'] as const).map((type) => specStep({ type, i })),
      );
      return {
        variables: membersVariables(t, config),
        actions: {
          ...coreEvents(planned, specStep),
          TakeSnapshot: planned,
          TransferLeadership: planned,
          AddLearner: planned,
          AddServer: planned,
          RemoveServer: planned,
          ChangeVoters: planned,
        },
        // A replica must take the requested action if it is enabled, and then every action that no later event would trigger.
        owed: owedByServer((event, _, before): readonly OwedStep<ObservedMultiPaxos>[] => {
          const { type, i, ...a } = event;
          const followUps = at(followUpsOf, i);
          if (event.type === 'Receive' && event.m.type === 'HeartbeatReply') {
            const heard = specStep({ type: 'HandleHeartbeatReply', i, m: event.m });
            // The replica has received only this message, so the others are removed from the network.
            return [...owedIn([event.m], once(heard)), ...followUps];
          }
          if (event.type === 'QuorumTimeout') return [specStep({ ...event, type: 'LoseQuorum' })];
          if (type === 'TakeSnapshot') return [...followUps, once(specStep({ type, i }))];
          if ('v' in a) return [...followUps, once(specStep({ type: 'Propose', i, v: a.v }))];
          if (type === 'TransferLeadership' && 'j' in a) return [...followUps, once(specStep({ type: 'HandOver', i, j: a.j }))];
          const changes = commandsFor(config, event, before).map((v) => specStep({ type: 'Propose', i, v }));
          return [...followUps, ...changes.map((step) => ({ ...step, unless: changes }))];
        }),
        properties: { ...membershipProperties(config, own), ...eventProperties(config, own) },
        strangers: strangersOf(config.replicas, (to, from, { maxBal }): MultiPaxosMessage => ({ type: 'HandOver', to, from, bal: maxBal })),
      };
    },
    source: () => ({ file: 'src/multi-paxos/step.ts', name: 'step' }),
  };
}
