/**
 * Binds spec/multi-paxos/MultiPaxosMembers.tla to src/multi-paxos, for single actions and for
 * running replicas.
 */
import { at, mapOf, none } from '../../../src/core/index.ts';
import type {
  MultiPaxosAction,
  MultiPaxosMessage,
  MultiPaxosModelConfig,
  ObservedMultiPaxos,
} from '../../../src/multi-paxos/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import { multiPaxos as server } from '../../../src/replica/protocols/multi-paxos.ts';
import {
  type Abstraction,
  asMap,
  asName,
  asNames,
  asNumber,
  type Binding,
  type OwedStep,
  type Plain,
  type Tla,
  type TlaValue,
} from '../../runner/index.ts';
import { actionTable, grouped, type Named } from '../common/actions.ts';
import { owedByServer, rememberingObserver } from '../common/by-server.ts';
import { modelsOf } from '../common/models.ts';
import { once, owedIn, strangersOf } from '../common/systems.ts';
import { observedModel } from '../system/model.ts';
import { fileOf, type Module, multiPaxosSpecStep, perReplica, type ToSpecStep } from './binding.ts';
import { commandsFor, eventProperties, membershipProperties } from './running.ts';
import { type SnapshotVariable, snapshotsConfig, snapshotsVariables } from './snapshots.ts';
import { coreEvents, LOCAL_EVENTS, MEMBERSHIP_EVENTS, plannedSteps } from './step.ts';

export type MembersVariable = SnapshotVariable | 'current' | 'heard';

/**
 * Builds the configuration from the constants of MultiPaxosMembers.tla, with the function that a
 * server uses. A model then replaces only the order of leaders and the two limits that a server
 * fixes, and adds its bounds.
 */
export function membersConfig(constant: (name: string) => Plain): MultiPaxosModelConfig {
  const { acceptSize: _, prepareSize: __, ...model } = snapshotsConfig(constant);
  const voters = asNames(constant('FirstVoters'));
  const quorum = asNumber(constant('AcceptQuorum'));
  const changes = Object.fromEntries(
    [...asMap(constant('Change'))].map(([v, wanted]) => [asName(v), asNames(wanted).toSorted()]),
  );
  return {
    ...server.config(
      voters,
      (machine) => machine,
      model.replicas,
      undefined,
      quorum === 0 ? undefined : quorum,
    ),
    ...model,
    alpha: asNumber(constant('Alpha')),
    bounds: { ...model.bounds, changes, successors: asNames(constant('Successor')) },
  };
}

/** Computes each variable of MultiPaxosMembers.tla from a state of the code. */
export function membersVariables(
  t: Tla,
  c: MultiPaxosModelConfig,
): Readonly<Record<MembersVariable, Abstraction<ObservedMultiPaxos>>> {
  const nameSet = (x: readonly string[] = none()): TlaValue => t.set(x.map(t.model));
  return {
    ...snapshotsVariables(t, c),
    current: perReplica(t, c, (p) => nameSet(p.reading.current)),
    heard: perReplica(t, c, (p) => nameSet(p.reading.heard)),
  };
}

/**
 * The names that MultiPaxosMembers.tla gives to the actions that depend on the voters. All other
 * actions are called `AsBefore`.
 */
const NAMES = {
  BecomeLeader: 'BecomeLeaderOfVoters',
  GoOnProposing: 'GoOnProposing',
  Propose: 'ProposeToVoters',
  Commit: 'CommitByVoters',
  HandleHeartbeatReply: 'HearReply',
  HandOver: 'HandOver',
  Retire: 'Retire',
  ClientRead: 'ReadOfVoters',
  AnswerReads: 'AnswerReadsOfVoters',
  TakeSnapshot: 'TakeSettledSnapshot',
  LoseQuorum: 'LoseQuorumOfVoters',
} as const;

type Name = (typeof NAMES)[keyof typeof NAMES] | 'AsBefore';
const names = grouped<Name>(NAMES, 'AsBefore');

function membersSpecStep(t: Tla, c: MultiPaxosModelConfig): ToSpecStep {
  return names.stepOf(multiPaxosSpecStep(t, c));
}

const membersModels = modelsOf('MCMultiPaxosMembers', [
  { name: 'small', size: 'small' },
  { name: 'reads' },
  { name: 'quorum' },
  { name: 'batches' },
  { name: 'successor' },
  { name: 'waits' },
  { name: 'forgets' },
  { name: 'leaders' },
  { name: 'behind', size: 'large' },
  { name: 'learners', size: 'large' },
  { name: 'walks', walks: { count: 1, depth: 70 } },
]);

function sourceOf(type: Name): { readonly file: string; readonly name: string } {
  const [name] = Object.entries(NAMES).find(([, inSpec]) => inSpec === type) ?? [];
  return name === undefined
    ? { file: 'src/multi-paxos/protocol.ts', name: 'step' }
    : { file: fileOf(name), name };
}

/** The binding of MultiPaxos with membership changes. */
export function membersBinding(
  own: Module = code,
): Binding<ObservedMultiPaxos, Named<MultiPaxosAction, Name>, MembersVariable> {
  return {
    protocol: 'multi-paxos',
    part: 'members',
    accept: names.accept,
    spec: 'spec/multi-paxos/MCMultiPaxosMembers.tla',
    models: membersModels,
    code: (constant) => {
      const config = membersConfig(constant);
      return names.model(
        observedModel(own.multiPaxosMembers, config, code.multiPaxosObserver(config)),
      );
    },
    refinement: (t, constant) => {
      const config = membersConfig(constant);
      return {
        variables: membersVariables(t, config),
        actions: names.table(membersSpecStep(t, config)),
      };
    },
    source: sourceOf,
  };
}

/** The binding of running replicas with membership changes. */
export function membersStepBinding(
  own: Module = code,
): Binding<ObservedMultiPaxos, code.MultiPaxosStepAction, MembersVariable> {
  return {
    protocol: 'multi-paxos',
    part: 'members/step',
    // The specification joins the steps of most events in `AsBefore`.
    accept: { unmatched: ['Receive', ...LOCAL_EVENTS] },
    relation: 'refines',
    spec: 'spec/multi-paxos/MCMultiPaxosMembers.tla',
    models: modelsOf('MCMultiPaxosMembers_step', [
      { name: 'votes', config: 'models/MCMultiPaxosMembers_step.cfg' },
      { name: 'joins' },
      { name: 'asks' },
      { name: 'returns' },
      { name: 'open' },
    ]),
    code: (constant) => {
      const config = membersConfig(constant);
      return observedModel(
        own.multiPaxosMembersStep,
        config,
        rememberingObserver(own.multiPaxosStepObserver(config)),
      );
    },
    refinement: (t, constant) => {
      const config = membersConfig(constant);
      const specStep = membersSpecStep(t, config);
      const planned = plannedSteps(config, own, specStep);
      const followUpsOf = mapOf(config.replicas, (i) =>
        (['BecomeLeader', 'GoOnProposing', 'Commit', 'AnswerReads'] as const).map((type) =>
          specStep({ type, i }),
        ),
      );
      return {
        variables: membersVariables(t, config),
        actions: {
          ...coreEvents(planned, specStep),
          TakeSnapshot: planned,
          ...actionTable(MEMBERSHIP_EVENTS, planned),
        },
        // A replica must take the requested action if it is enabled, and then every action that no
        // later event would trigger.
        owed: owedByServer((event, _, before): readonly OwedStep<ObservedMultiPaxos>[] => {
          const { type, i, ...a } = event;
          const followUps = at(followUpsOf, i);
          if (event.type === 'Receive' && event.m.type === 'HeartbeatReply') {
            const heard = specStep({ type: 'HandleHeartbeatReply', i, m: event.m });
            // The replica has received only this message, so the others are removed from the
            // network.
            return [...owedIn([event.m], once(heard)), ...followUps];
          }
          if (event.type === 'QuorumTimeout') return [specStep({ ...event, type: 'LoseQuorum' })];
          if (type === 'TakeSnapshot') return [...followUps, once(specStep({ type, i }))];
          if ('v' in a) return [...followUps, once(specStep({ type: 'Propose', i, v: a.v }))];
          if (type === 'TransferLeadership' && 'j' in a)
            return [...followUps, once(specStep({ type: 'HandOver', i, j: a.j }))];
          const changes = commandsFor(config, event, before).map((v) =>
            specStep({ type: 'Propose', i, v }),
          );
          return [...followUps, ...changes.map((step) => ({ ...step, unless: changes }))];
        }),
        properties: { ...membershipProperties(config, own), ...eventProperties(config, own) },
        strangers: strangersOf(
          config.replicas,
          (to, from, { maxBal }): MultiPaxosMessage => ({
            type: 'HandOver',
            to,
            from,
            bal: maxBal,
          }),
        ),
      };
    },
    source: () => ({ file: 'src/multi-paxos/step.ts', name: 'step' }),
  };
}
