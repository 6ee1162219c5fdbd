/**
 * Binds spec/multi-paxos/MultiPaxosExtended.tla to the actions of src/multi-paxos. It covers every
 * feature, and its network loses messages, so the largest walks and the deep models are here.
 * extended-step.ts does the same for running replicas.
 */
import { type Model, none, type Tagged } from '../../../src/core/index.ts';
import type {
  MultiPaxosAction,
  MultiPaxosModelConfig,
  ObservedMultiPaxos,
} from '../../../src/multi-paxos/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import type { PartialSnapshot } from '../../../src/multi-paxos/types.ts';
import {
  type Abstraction,
  asNumber,
  type Binding,
  type Plain,
  type SpecStep,
  type Tla,
} from '../../runner/index.ts';
import { type Named, prefixed, specStepWith } from '../common/actions.ts';
import { withDeepModels } from '../common/deep.ts';
import { modelsOf } from '../common/models.ts';
import { recordSet, scalarFields } from '../common/values.ts';
import { observedModel } from '../system/model.ts';
import {
  CORE_ACTIONS,
  EXTENDED_ACTIONS,
  encoders,
  FEATURE_ACTIONS,
  fileOf,
  type Module,
  multiPaxosSpecStep,
  perReplica,
  type ToSpecStep,
} from './binding.ts';
import { extendedDeepModels, extendedRuns } from './deep.ts';
import { type MembersVariable, membersConfig, membersVariables } from './members.ts';

export type ExtendedVariable =
  | MembersVariable
  | 'asking'
  | 'waiting'
  | 'relayed'
  | 'incoming'
  | 'retained';

/**
 * Builds the configuration from the constants of MultiPaxosExtended.tla. An option that is off is
 * left out, as in a server.
 */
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
export function extendedVariables(
  t: Tla,
  c: MultiPaxosModelConfig,
): Readonly<Record<ExtendedVariable, Abstraction<ObservedMultiPaxos>>> {
  const { entry } = encoders(t);
  const relayed = ({ read, from }: code.WaitingRead) =>
    from === undefined ? [] : [{ read, from }];
  const incoming = (x: PartialSnapshot) =>
    t.record({ ...scalarFields(t, x), machine: t.seq(x.machine.map(t.model)) });
  return {
    ...membersVariables(t, c),
    asking: perReplica(t, c, (p) => t.set((p.asking ?? none()).map(t.model))),
    waiting: perReplica(t, c, (p) => recordSet(t, p.waiting)),
    relayed: perReplica(t, c, ({ reading: { queue, batch } }) =>
      recordSet(t, [...queue, ...batch].flatMap(relayed)),
    ),
    incoming: perReplica(t, c, (p) => t.set((p.incoming ?? none()).map(incoming))),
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
type Action =
  | Named<MultiPaxosAction, Added | `Do${Exclude<MultiPaxosAction['type'], Added>}`>
  | Lose;

const names = prefixed(
  'Do',
  [...CORE_ACTIONS, ...FEATURE_ACTIONS, ...EXTENDED_ACTIONS],
  EXTENDED_ACTIONS,
);

/** An action that handles a message has only the replica as its parameter. */
export function extendedSpecStep(t: Tla, c: MultiPaxosModelConfig): ToSpecStep {
  const specStep = multiPaxosSpecStep(t, c);
  return names.stepOf((a) => ('m' in a ? specStepWith(t, a.type, a.i) : specStep(a)));
}

/** The actions that undo progress, so random walks take them rarely. */
const rare = ['DoPhase1a', 'DoRestart', 'DoLoseQuorum', 'DoTakeSnapshot'];

const models = modelsOf('MCMultiPaxosExtended', [
  { name: 'small', size: 'small' },
  { name: 'reads' },
  { name: 'names' },
  { name: 'names_learned', size: 'large' },
  { name: 'whole' },
  { name: 'walks_three', walks: { count: 2, depth: 500, rare } },
  { name: 'walks_five', walks: { count: 1, depth: 300, rare } },
]);

/** The binding of MultiPaxos with all its options. */
export function multiPaxosExtendedBinding(
  own: Module = code,
): Binding<ObservedMultiPaxos, Action, ExtendedVariable> {
  const binding: Binding<ObservedMultiPaxos, Action, ExtendedVariable> = {
    protocol: 'multi-paxos',
    part: 'extended',
    accept: names.accept,
    spec: 'spec/multi-paxos/MCMultiPaxosExtended.tla',
    models,
    code: (constant) => {
      const config = extendedConfig(constant);
      const system = observedModel(own.multiPaxosExtended, config, code.multiPaxosObserver(config));
      return lossy(names.model(system), config, asNumber(constant('MaxInbox')));
    },
    refinement: (t, constant) => {
      const config = extendedConfig(constant);
      return {
        variables: extendedVariables(t, config),
        actions: { ...names.table(extendedSpecStep(t, config)), Lose: loseStep(t) },
      };
    },
    source: (type) => ({ file: fileOf(type), name: type.replace(/^Do/, '') }),
  };
  return withDeepModels(binding, names.runs(extendedRuns, 'Lose'), extendedDeepModels);
}
