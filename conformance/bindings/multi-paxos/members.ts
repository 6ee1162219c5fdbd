/** MultiPaxosMembers.tla, and its models. */

import { at, mapOf, none } from '../../../src/core/index.ts';
import type {
  MultiPaxosMessage,
  MultiPaxosModelConfig,
  ObservedMultiPaxos,
} from '../../../src/multi-paxos/index.ts';
import { multiPaxos as server } from '../../../src/replica/protocols/multi-paxos.ts';
import {
  type Abstraction,
  asName,
  asNames,
  asNumber,
  type Plain,
  type RequiredStep,
  type Tla,
  type TlaValue,
} from '../../index.ts';
import { grouped } from '../common/actions.ts';
import { requiredByServer } from '../common/by-server.ts';
import { asMap } from '../common/constants.ts';
import { modelsOf } from '../common/models.ts';
import { invalidInputsOf, once, requiredIn } from '../common/systems.ts';
import { type Code, perReplica, type ToSpecStep } from './binding.ts';
import { commandsFor, eventProperties, membershipProperties } from './running.ts';
import { type SnapshotVariable, snapshotsConfig, snapshotsVariables } from './snapshots.ts';
import { LOCAL_EVENTS, type RunningModule, type StepRules } from './step.ts';
import { membersStepWide, membersWide } from './wide.ts';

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
    changes,
    bounds: { ...model.bounds, successors: asNames(constant('Successor')) },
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
};

const names = grouped(NAMES, 'AsBefore');

const models = modelsOf('MCMultiPaxosMembers', [
  { name: 'small', size: 'small' },
  { name: 'reads' },
  { name: 'quorum' },
  { name: 'batches' },
  { name: 'successor' },
  { name: 'waits' },
  { name: 'full' },
  { name: 'forgets' },
  { name: 'leaders' },
  { name: 'behind', size: 'large' },
  { name: 'learners', size: 'large' },
  { name: 'walks', walks: { count: 1, depth: 70 } },
]);

function stepRules(config: MultiPaxosModelConfig, specStep: ToSpecStep, own: Code): StepRules {
  const followUpsOf = mapOf(config.replicas, (i) =>
    (['BecomeLeader', 'GoOnProposing', 'Commit', 'AnswerReads'] as const).map((type) =>
      specStep({ type, i }),
    ),
  );
  return {
    // A server must take the requested action if it is enabled, and then every action that no
    // later event would trigger.
    owed: requiredByServer((event, _, before): readonly RequiredStep<ObservedMultiPaxos>[] => {
      const { type, i, ...a } = event;
      const followUps = at(followUpsOf, i);
      if (event.type === 'Receive' && event.m.type === 'HeartbeatReply') {
        const heard = specStep({ type: 'HandleHeartbeatReply', i, m: event.m });
        // The server has received only this message, so the others are removed from the
        // network.
        return [...requiredIn([event.m], once(heard)), ...followUps];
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
    strangers: invalidInputsOf(
      config.replicas,
      (to, from, { maxBal }): MultiPaxosMessage => ({
        type: 'HandOver',
        to,
        from,
        bal: maxBal,
      }),
    ),
  };
}

export const multiPaxosMembers: RunningModule = {
  spec: 'spec/multi-paxos/MCMultiPaxosMembers.tla',
  config: membersConfig,
  variables: membersVariables,
  names,
  actions: {
    part: 'members',
    assembly: 'multiPaxosMembers',
    accept: names.accept,
    models,
    wide: membersWide,
  },
  steps: {
    part: 'members/step',
    assembly: 'multiPaxosMembersStep',
    rules: stepRules,
    // The specification joins the steps of most events in `AsBefore`.
    accept: { unmatched: ['Receive', ...LOCAL_EVENTS] },
    models: modelsOf('MCMultiPaxosMembers_step', [
      { name: 'votes', config: 'models/MCMultiPaxosMembers_step.cfg' },
      { name: 'joins' },
      { name: 'asks', size: 'small' },
      { name: 'returns' },
      { name: 'open' },
      { name: 'fills' },
    ]),
    wide: membersStepWide,
  },
};
