/**
 * What MultiPaxosExtended.tla demands of running servers, and its models of them. The models
 * include the exact settings of servers, with their ballots by name.
 */

import { at, mapOf, none } from '../../../src/core/index.ts';
import type {
  MultiPaxosInput,
  MultiPaxosMessage,
  MultiPaxosModelConfig,
  MultiPaxosState,
  MultiPaxosStepAction,
  ObservedMultiPaxos,
} from '../../../src/multi-paxos/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import type { RequiredStep } from '../../index.ts';
import { requiredByServer, UNMATCHED_EVENTS } from '../common/by-server.ts';
import { modelsOf } from '../common/models.ts';
import { invalidInputsOf, once, requiredIn } from '../common/systems.ts';
import type { ToSpecStep } from './binding.ts';
import { stepDeepModels, stepRuns } from './deep.ts';
import { commandsFor, eventProperties, isIgnored, membershipProperties } from './running.ts';
import type { RunningModule, StepRules } from './step.ts';
import { multiPaxosExtendedStepWide } from './wide.ts';

type Due = RequiredStep<ObservedMultiPaxos>;

/**
 * The actions that no later event would trigger, so a server must take them as soon as they are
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

/** The actions that an event asks for. The server must take each of them that is enabled. */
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

function requiredSteps(c: MultiPaxosModelConfig, specStep: ToSpecStep): StepRules['owed'] {
  const followUps = mapOf(c.replicas, (i) => FOLLOW_UPS.map((type) => specStep({ type, i })));
  const after = (changed: Changed): NonNullable<StepRules['owed']> =>
    requiredByServer((a, _, before): readonly Due[] => {
      const steps = askedFor(c, a, before, changed).map((input) =>
        once(specStep({ ...input, i: a.i })),
      );
      // The network contains only the message that was received, so that a step counts even if its
      // messages are already in flight.
      const network = a.type === 'Receive' ? [a.m] : none<MultiPaxosMessage>();
      const asked =
        a.type === 'Receive' || a.type === 'HeartbeatTimeout'
          ? requiredIn(network, ...steps)
          : steps;
      return changed === 'nothing' ? asked : [...asked, ...at(followUps, a.i)];
    });
  const requiredIf = {
    nothing: after('nothing'),
    system: after('system'),
    history: after('history'),
  };
  return (a, to, from) => {
    if (to === from) return requiredIf.nothing(a, to, from);
    return (to.history === from.history ? requiredIf.system : requiredIf.history)(a, to, from);
  };
}

/**
 * Builds a promise that starts outside the receiver's log. No server sends such a promise, and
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

export const extendedSteps: RunningModule['steps'] = {
  part: 'extended/step',
  assembly: 'multiPaxosMembersStep',
  rules: (c, specStep, own) => ({
    owed: requiredSteps(c, specStep),
    properties: { ...membershipProperties(c, own), ...eventProperties(c, own) },
    strangers: invalidInputsOf(
      c.replicas,
      (to, from): MultiPaxosMessage => ({ type: 'ReadIndexRequest', to, from, read: 'unknown' }),
      misplacedPromise(c, (s) => code.Base(s)),
      misplacedPromise(c, (s) => code.Base(s) + s.best.length + 2),
    ),
  }),
  // The network need not lose a message.
  accept: { unmatched: UNMATCHED_EVENTS, skippable: ['Lose'] },
  models,
  deep: { runs: stepRuns, models: stepDeepModels },
  wide: multiPaxosExtendedStepWide,
};
