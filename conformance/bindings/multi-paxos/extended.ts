/**
 * Binds spec/multi-paxos/MultiPaxosExtended.tla to the actions of src/multi-paxos. It covers every feature, and its network loses
 * messages, so the largest walks and the deep models are here. extended-step.ts does the same for running replicas.
 */
import { type Model, none, type Tagged } from '../../../src/core/index.ts';
import type { MultiPaxosAction, MultiPaxosModelConfig, ObservedMultiPaxos } from '../../../src/multi-paxos/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import { observed } from '../../../src/system/index.ts';
import {
  type Abstraction,
  asNumber,
  type Binding,
  type BoundModel,
  type Plain,
  type SpecStep,
  type Tla,
  type TlaValue,
} from '../../runner/index.ts';
import { withDeepModels } from '../common/deep.ts';
import { renamed } from '../common/systems.ts';
import { rememberingModel } from '../system/model.ts';
import { EXTENDED_ACTIONS, encoders, fileOf, type Module, multiPaxosSpecStep, perReplica, type ToSpecStep } from './binding.ts';
import { extendedDeepModels, extendedRuns } from './deep.ts';
import { type MembersVariable, membersConfig, membersVariables } from './members.ts';

export type ExtendedVariable = MembersVariable | 'asking' | 'waiting' | 'relayed' | 'incoming' | 'retained';

/** Builds the configuration from the constants of MultiPaxosExtended.tla. An option that is off is left out, as in a server. */
export function extendedConfig(constant: (name: string) => Plain): MultiPaxosModelConfig {
  const chunkSize = asNumber(constant('ChunkSize'));
  const maxRetained = asNumber(constant('MaxRetained'));
  return {
    ...membersConfig(constant),
    ...(constant('FollowerReads') === true && { followerReads: true }),
    ...(chunkSize > 0 && { chunkSize }),
    ...(maxRetained > 0 && { maxRetained }),
  };
}

/** Computes each variable of MultiPaxosExtended.tla from a state of the code. */
export function extendedVariables(t: Tla, c: MultiPaxosModelConfig): Readonly<Record<ExtendedVariable, Abstraction<ObservedMultiPaxos>>> {
  const { entry } = encoders(t);
  const setOf = <T>(x: readonly T[] | undefined, fields: (x: T) => Readonly<Record<string, TlaValue>>): TlaValue =>
    t.set((x ?? none()).map((element) => t.record(fields(element))));
  return {
    ...membersVariables(t, c),
    asking: perReplica(t, c, (p) => t.set((p.asking ?? none()).map(t.model))),
    waiting: perReplica(t, c, (p) => setOf(p.waiting, (q) => ({ read: t.model(q.read), index: t.int(q.index) }))),
    relayed: perReplica(t, c, ({ reading: { queue, batch } }) =>
      t.set(
        [...queue, ...batch].flatMap(({ read, from }) =>
          from === undefined ? [] : [t.record({ read: t.model(read), from: t.model(from) })],
        ),
      ),
    ),
    incoming: perReplica(t, c, (p) =>
      setOf(p.incoming, (x) => ({ from: t.model(x.from), slot: t.int(x.slot), machine: t.seq(x.machine.map(t.model)) })),
    ),
    retained: perReplica(t, c, (p) => t.seq((p.retained ?? none()).map(entry))),
  };
}

/** MCMultiPaxosExtended!Lose: all messages on their way to replica `i` are lost. */
export interface Lose {
  readonly type: 'Lose';
  readonly i: string;
}

function isLose(a: Tagged): a is Lose {
  return a.type === 'Lose';
}

/** Adds `Lose` to a system. */
export function lossy<A extends Tagged>(
  system: Model<ObservedMultiPaxos, A>,
  { replicas }: MultiPaxosModelConfig,
  maxInbox: number,
): Model<ObservedMultiPaxos, A | Lose> {
  const losses = replicas.map((i): Lose => ({ type: 'Lose', i }));
  const lose = (s: ObservedMultiPaxos, { i }: Lose): ObservedMultiPaxos | undefined => {
    const network = s.network.filter((m) => m.to !== i);
    return s.network.length - network.length > maxInbox ? { ...s, network } : undefined;
  };
  return {
    init: () => system.init(),
    actions: (s) => [...system.actions(s), ...losses],
    next: (s, a) => (isLose(a) ? lose(s, a) : system.next(s, a)),
  };
}

export function loseStep(t: Tla): (a: Lose) => readonly SpecStep[] {
  return ({ i }) => [{ name: 'Lose', parameters: [t.model(i)] }];
}

type Added = (typeof EXTENDED_ACTIONS)[number];

/** An action of the code, with its name in MultiPaxosExtended.tla. That module puts `Do` before the name of an inherited action. */
interface Named {
  readonly type: Added | `Do${Exclude<MultiPaxosAction['type'], Added>}`;
  readonly action: MultiPaxosAction;
}

function isAdded(type: string): type is Added {
  return EXTENDED_ACTIONS.some((added) => added === type);
}

function nameOf({ type }: MultiPaxosAction): Named['type'] {
  return isAdded(type) ? type : `Do${type}`;
}

/** An action that handles a message has only the replica as its parameter. */
export function extendedSpecStep(t: Tla, c: MultiPaxosModelConfig): ToSpecStep {
  const specStep = multiPaxosSpecStep(t, c);
  return (a) => ({ name: nameOf(a), parameters: 'm' in a ? [t.model(a.i)] : specStep(a).parameters });
}

/** The actions that undo progress, so random walks take them rarely. */
const rare = ['DoPhase1a', 'DoRestart', 'DoLoseQuorum', 'DoTakeSnapshot'];

const models: readonly BoundModel[] = [
  { name: 'small', config: 'models/MCMultiPaxosExtended_small.cfg', size: 'small' },
  { name: 'reads', config: 'models/MCMultiPaxosExtended_reads.cfg', size: 'default' },
  { name: 'names', config: 'models/MCMultiPaxosExtended_names.cfg', size: 'default' },
  { name: 'names_learned', config: 'models/MCMultiPaxosExtended_names_learned.cfg', size: 'large' },
  { name: 'whole', config: 'models/MCMultiPaxosExtended_whole.cfg', size: 'default' },
  {
    name: 'walks_three',
    config: 'models/MCMultiPaxosExtended_walks_three.cfg',
    size: 'walks',
    walks: { count: 3, depth: 500, rare },
  },
  {
    name: 'walks_five',
    config: 'models/MCMultiPaxosExtended_walks_five.cfg',
    size: 'walks',
    walks: { count: 1, depth: 600, rare },
  },
];

/** The binding of MultiPaxos with all its options. */
export function multiPaxosExtendedBinding(own: Module = code): Binding<ObservedMultiPaxos, Named | Lose, ExtendedVariable> {
  const binding: Binding<ObservedMultiPaxos, Named | Lose, ExtendedVariable> = {
    protocol: 'multi-paxos',
    part: 'extended',
    spec: 'spec/multi-paxos/MCMultiPaxosExtended.tla',
    models,
    code: (constant) => {
      const config = extendedConfig(constant);
      const system = observed(rememberingModel(own.multiPaxosExtended, config), code.multiPaxosObserver(config));
      const named = renamed(system, (action): Named => ({ type: nameOf(action), action }));
      return lossy(named, config, asNumber(constant('MaxInbox')));
    },
    refinement: (t, constant) => {
      const config = extendedConfig(constant);
      const specStep = extendedSpecStep(t, config);
      const step = ({ action }: Named): readonly SpecStep[] => [specStep(action)];
      return {
        variables: extendedVariables(t, config),
        actions: {
          DoPhase1a: step,
          DoPhase1b: step,
          DoReceivePromise: step,
          DoBecomeLeader: step,
          DoGoOnProposing: step,
          DoPropose: step,
          DoResend: step,
          DoPhase2b: step,
          DoReceiveAccepted: step,
          DoCommit: step,
          DoHeartbeat: step,
          DoHandleHeartbeat: step,
          DoHandleHeartbeatReply: step,
          DoClientRead: step,
          DoStartReadRound: step,
          DoAnswerReads: step,
          DoTakeSnapshot: step,
          DoSendSnapshot: step,
          DoInstallSnapshot: step,
          DoHandOver: step,
          DoRetire: step,
          DoRestart: step,
          DoLoseQuorum: step,
          FollowerRead: step,
          RequestReadIndexes: step,
          HandleReadIndexRequest: step,
          HandleReadIndexResponse: step,
          AnswerFollowerReads: step,
          SendRetained: step,
          SendChunk: step,
          ReceiveChunk: step,
          Lose: loseStep(t),
        },
      };
    },
    source: (type) => ({ file: fileOf(type), name: type.replace(/^Do/, '') }),
  };
  return withDeepModels(binding, extendedRuns, extendedDeepModels);
}
