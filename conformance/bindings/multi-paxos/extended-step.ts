/**
 * Binds running replicas to MultiPaxosExtended.tla. The models include the exact settings of
 * servers, with their ballots by name.
 */

import { at, mapOf, mapValues, none } from '../../../src/core/index.ts';
import type {
  MultiPaxosInput,
  MultiPaxosMessage,
  MultiPaxosModelConfig,
  MultiPaxosState,
  MultiPaxosStepAction,
  ObservedMultiPaxos,
} from '../../../src/multi-paxos/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import { asNumber, type Binding, type OwedStep, type Refinement } from '../../runner/index.ts';
import { actionTable } from '../common/actions.ts';
import { owedByServer, rememberingObserver, UNMATCHED_EVENTS } from '../common/by-server.ts';
import { withDeepModels } from '../common/deep.ts';
import { modelsOf } from '../common/models.ts';
import { once, owedIn, strangersOf } from '../common/systems.ts';
import { observedModel } from '../system/model.ts';
import type { Module, ToSpecStep } from './binding.ts';
import { stepDeepModels, stepRuns } from './deep.ts';
import {
  type ExtendedVariable,
  extendedConfig,
  extendedSpecStep,
  extendedVariables,
  type Lose,
  loseStep,
  lossy,
} from './extended.ts';
import { commandsFor, eventProperties, isIgnored, membershipProperties } from './running.ts';
import { coreEvents, MEMBERSHIP_EVENTS, plannedSteps } from './step.ts';

type Action = MultiPaxosStepAction | Lose;
type Table = Refinement<ObservedMultiPaxos, Action, ExtendedVariable>;
type Owed = OwedStep<ObservedMultiPaxos>;

/**
 * The actions that no later event would trigger, so a replica must take them as soon as they are
 * enabled.
 */
const FOLLOW_UPS = [
  'BecomeLeader',
  'GoOnProposing',
  'Commit',
  'AnswerReads',
  'AnswerFollowerReads',
] as const;

/** What an event has changed. An accepted read changes the history. */
type Changed = 'nothing' | 'system' | 'history';

/** The actions that an event asks for. The replica must take each of them that is enabled. */
function askedFor(
  c: MultiPaxosModelConfig,
  a: MultiPaxosStepAction,
  before: MultiPaxosState,
  changed: Changed,
): readonly MultiPaxosInput[] {
  switch (a.type) {
    case 'Receive':
      if (isIgnored(c, before, a.m)) return none();
      return [
        ...code.delivered(c, a.m),
        ...(a.m.type === 'HeartbeatReply' ? [{ type: 'SendRetained', m: a.m } as const] : []),
      ];
    case 'HeartbeatTimeout':
      return [{ type: 'StartReadRound' }, { type: 'Resend' }, { type: 'RequestReadIndexes' }];
    case 'ClientRequest':
      return [{ type: 'Propose', v: a.v }];
    case 'ClientRead':
      return [
        a,
        { type: 'FollowerRead', r: a.r },
        ...(changed !== 'history' ? [] : [{ type: 'RequestReadIndexes' } as const]),
      ];
    case 'TakeSnapshot':
      return [a];
    case 'QuorumTimeout':
      return [{ type: 'LoseQuorum', heard: a.heard }];
    case 'TransferLeadership':
      return [{ type: 'HandOver', j: a.j }];
    default:
      return commandsFor(c, a, before).map((v) => ({ type: 'Propose', v }));
  }
}

function owedSteps(c: MultiPaxosModelConfig, specStep: ToSpecStep): NonNullable<Table['owed']> {
  const followUps = mapOf(c.replicas, (i) => FOLLOW_UPS.map((type) => specStep({ type, i })));
  const after = (
    changed: Changed,
  ): NonNullable<Refinement<ObservedMultiPaxos, MultiPaxosStepAction, string>['owed']> =>
    owedByServer((a, _, before): readonly Owed[] => {
      const steps = askedFor(c, a, before, changed).map((input) =>
        once(specStep({ ...input, i: a.i })),
      );
      // The network contains only the message that was received, so that a step counts even if its
      // messages are already in flight.
      const network = a.type === 'Receive' ? [a.m] : none<MultiPaxosMessage>();
      const asked =
        a.type === 'Receive' || a.type === 'HeartbeatTimeout' ? owedIn(network, ...steps) : steps;
      return changed === 'nothing' ? asked : [...asked, ...at(followUps, a.i)];
    });
  const owedIf = { nothing: after('nothing'), system: after('system'), history: after('history') };
  return (a, to, from) => {
    if (a.type === 'Lose') return none();
    if (to === from) return owedIf.nothing(a, to, from);
    return (to.history === from.history ? owedIf.system : owedIf.history)(a, to, from);
  };
}

/**
 * Builds a promise that starts outside the receiver's log. No replica sends such a promise, and
 * merging it would shift the slots.
 */
function misplacedPromise(
  c: MultiPaxosModelConfig,
  first: (s: MultiPaxosState) => number,
): (to: string, s: MultiPaxosState) => MultiPaxosMessage {
  return (to, s) => ({
    type: '1b',
    to,
    from: c.replicas.findLast((j) => j !== to) ?? to,
    bal: s.maxBal,
    first: first(s),
    votes: [],
  });
}

/** The properties are about replicas, so they hold trivially when the network loses messages. */
function exceptLosses(
  properties: ReturnType<typeof eventProperties>,
): NonNullable<Table['properties']> {
  return mapValues(properties, (holds) => (a, to, from) => a.type === 'Lose' || holds(a, to, from));
}

/** The events that undo progress, so random walks take them rarely. */
const rare = ['ElectionTimeout', 'Restart', 'QuorumTimeout', 'TakeSnapshot'];

const models = modelsOf('MCMultiPaxosExtended_step', [
  { name: 'reads' },
  { name: 'members' },
  { name: 'server', walks: { count: 1, depth: 450, rare } },
  { name: 'accept_two', walks: { count: 1, depth: 150, rare } },
  { name: 'accept_one', walks: { count: 1, depth: 100, rare } },
  { name: 'options', walks: { count: 1, depth: 400, rare } },
]);

/** The binding of running replicas with all options. */
export function multiPaxosExtendedStepBinding(
  own: Module = code,
): Binding<ObservedMultiPaxos, Action, ExtendedVariable> {
  const binding: Binding<ObservedMultiPaxos, Action, ExtendedVariable> = {
    protocol: 'multi-paxos',
    part: 'extended/step',
    // The network need not lose a message. No model here reaches DoGoOnProposing.
    accept: { unmatched: UNMATCHED_EVENTS, skippable: ['Lose'], untaken: ['DoGoOnProposing'] },
    relation: 'refines',
    spec: 'spec/multi-paxos/MCMultiPaxosExtended.tla',
    models,
    code: (constant) => {
      const config = extendedConfig(constant);
      const system = observedModel(
        own.multiPaxosMembersStep,
        config,
        rememberingObserver(own.multiPaxosStepObserver(config)),
      );
      return lossy(system, config, asNumber(constant('MaxInbox')));
    },
    refinement: (t, constant): Table => {
      const config = extendedConfig(constant);
      const specStep = extendedSpecStep(t, config);
      const planned = plannedSteps(config, own, specStep);
      return {
        variables: extendedVariables(t, config),
        actions: {
          ...coreEvents(planned, specStep),
          ...actionTable(MEMBERSHIP_EVENTS, planned),
          TakeSnapshot: planned,
          Lose: loseStep(t),
        },
        owed: owedSteps(config, specStep),
        properties: exceptLosses({
          ...membershipProperties(config, own),
          ...eventProperties(config, own),
        }),
        strangers: strangersOf(
          config.replicas,
          (to, from): MultiPaxosMessage => ({
            type: 'ReadIndexRequest',
            to,
            from,
            read: 'unknown',
          }),
          misplacedPromise(config, (s) => code.Base(s)),
          misplacedPromise(config, (s) => code.Base(s) + s.best.length + 2),
        ),
      };
    },
    source: () => ({ file: 'src/multi-paxos/step.ts', name: 'step' }),
  };
  return withDeepModels(binding, stepRuns, stepDeepModels);
}
