/** MultiPaxos.tla, which has a theorem and on which the others build, and its models. */
import { asGiven } from '../../../src/core/assert.ts';
import { at, mapOf } from '../../../src/core/index.ts';
import type {
  ExtendedInput,
  MembersInput,
  MultiPaxosAction,
  MultiPaxosMessage,
  MultiPaxosModelConfig,
  MultiPaxosState,
  MultiPaxosStepAction,
  ObservedMultiPaxos,
  SnapshotInput,
} from '../../../src/multi-paxos/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import type { RequiredStep } from '../../index.ts';
import { sameNames } from '../common/actions.ts';
import { requiredByServer, UNMATCHED_EVENTS } from '../common/by-server.ts';
import { modelsOf } from '../common/models.ts';
import { invalidInputsOf, once, requiredIn } from '../common/systems.ts';
import {
  multiPaxosConfig,
  multiPaxosHelpers,
  multiPaxosVariables,
  type ToSpecStep,
} from './binding.ts';
import { coreDeepModels, coreRuns } from './deep.ts';
import { ACTIONS } from './generated.ts';
import type { RunningModule, StepRules } from './step.ts';
import { multiPaxosStepWide, multiPaxosWide } from './wide.ts';

type CoreAction = Exclude<MultiPaxosAction, SnapshotInput | MembersInput | ExtendedInput>;

const models = modelsOf('MCMultiPaxos', [
  { name: 'small', size: 'small' },
  { name: 'rounds' },
  { name: 'pair' },
  { name: 'learn' },
  { name: 'gaps' },
  { name: 'flexible' },
  { name: 'recovery' },
  { name: 'again' },
  { name: 'ballots_small' },
  { name: 'catchup', size: 'large' },
  { name: 'reads', size: 'large' },
  { name: 'ballots', size: 'large' },
  { name: 'slots', size: 'large' },
  { name: 'walks', size: 'walks' },
  {
    name: 'walks_five',
    walks: { count: 1, depth: 60, rare: ['Phase1a', 'Restart', 'LoseQuorum'] },
  },
]);

/**
 * These models allow more heartbeats than the others, because a running server sends one whenever
 * it becomes the leader or commits.
 */
const stepModels = modelsOf('MCMultiPaxos_step', [
  { name: 'pair', config: 'models/MCMultiPaxos_step.cfg' },
  { name: 'slots', size: 'large' },
  {
    name: 'walks',
    walks: { count: 1, depth: 120, rare: ['ElectionTimeout', 'Restart', 'QuorumTimeout'] },
  },
]);

/**
 * The steps that a server must take for an event, although the specification only allows them. The
 * server must take the action that the event asks for, and then every action that no later event
 * would trigger.
 */
function requiredSteps(config: MultiPaxosModelConfig, specStep: ToSpecStep): StepRules['owed'] {
  const followUps = mapOf(config.replicas, (i) =>
    (['BecomeLeader', 'Commit', 'Heartbeat', 'AnswerReads'] as const).map((type) =>
      specStep({ type, i }),
    ),
  );
  const asked = (a: MultiPaxosStepAction): readonly RequiredStep<ObservedMultiPaxos>[] => {
    const { i } = a;
    switch (a.type) {
      case 'Receive':
        // The server has received only this message, so the others are removed from the network.
        return code.isBetweenReplicas(config, a.m)
          ? requiredIn([a.m], once(specStep({ ...code.delivery(a.m), i })))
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
        return [once(specStep(asGiven(a)))];
    }
  };
  return requiredByServer((a) => [...asked(a), ...at(followUps, a.i)]);
}

/** A request that is more than `MAX_GAP` slots beyond the end of the log. */
function farAhead(to: string, { maxBal, votes }: MultiPaxosState): MultiPaxosMessage {
  return { type: '2a', to, bal: maxBal + 1, slot: votes.length + 1_000_001, val: { type: 'noop' } };
}

function promise(to: string, from: string, { maxBal }: MultiPaxosState): MultiPaxosMessage {
  return { type: '1b', to, from, bal: maxBal, first: 1, votes: [] };
}

export const multiPaxosCore: RunningModule<CoreAction> = {
  spec: 'spec/multi-paxos/MCMultiPaxos.tla',
  config: multiPaxosConfig,
  variables: multiPaxosVariables,
  names: sameNames(ACTIONS),
  helpers: multiPaxosHelpers,
  actions: {
    assembly: 'multiPaxos',
    // The code's messages for these actions have another form than the specification's.
    accept: { unmatched: ['ReceivePromise', 'Phase2b'] },
    models,
    deep: { runs: coreRuns, models: coreDeepModels },
    wide: multiPaxosWide,
  },
  steps: {
    part: 'step',
    assembly: 'multiPaxosStep',
    rules: (c, specStep) => ({
      owed: requiredSteps(c, specStep),
      strangers: invalidInputsOf(c.replicas, promise, farAhead),
    }),
    accept: { unmatched: UNMATCHED_EVENTS },
    models: stepModels,
    wide: multiPaxosStepWide,
  },
};
