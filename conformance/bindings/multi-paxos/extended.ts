/**
 * MultiPaxosExtended.tla, and its models of actions. It covers every feature, and its network loses
 * messages, so the largest walks and the deep models are here.
 */

import { none } from '../../../src/core/index.ts';
import type * as code from '../../../src/multi-paxos/index.ts';
import type { MultiPaxosModelConfig, ObservedMultiPaxos } from '../../../src/multi-paxos/index.ts';
import type { PartialSnapshot } from '../../../src/multi-paxos/types.ts';
import { type Abstraction, asNumber, type Plain, type Tla } from '../../index.ts';
import { prefixed, specStepWith } from '../common/actions.ts';
import { modelsOf } from '../common/models.ts';
import { recordSet, scalarFields } from '../common/values.ts';
import { encoders, multiPaxosSpecStep, perReplica, type ToSpecStep } from './binding.ts';
import { extendedDeepModels, extendedRuns } from './deep.ts';
import { extendedSteps } from './extended-step.ts';
import { ACTIONS } from './generated.ts';
import { type MembersVariable, membersConfig, membersVariables } from './members.ts';
import type { RunningModule } from './step.ts';
import { multiPaxosExtendedWide } from './wide.ts';

type ExtendedVariable =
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
function extendedVariables(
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

/** The actions that the module adds. They have the same names in the code. */
const ADDED = [
  'FollowerRead',
  'RequestReadIndexes',
  'HandleReadIndexRequest',
  'HandleReadIndexResponse',
  'AnswerFollowerReads',
  'SendRetained',
  'SendChunk',
  'ReceiveChunk',
];

/** The actions of snapshots and membership changes. */
const FEATURE_ACTIONS = [
  'TakeSnapshot',
  'SendSnapshot',
  'InstallSnapshot',
  'GoOnProposing',
  'HandOver',
  'Retire',
];

const names = prefixed('Do', [...Object.keys(ACTIONS), ...FEATURE_ACTIONS, ...ADDED], ADDED);

/** An action that handles a message has only the server as its parameter. */
function stepOf(t: Tla, c: code.MultiPaxosConfig): ToSpecStep {
  const specStep = multiPaxosSpecStep(t, c);
  return (a) => ('m' in a ? specStepWith(t, a.type, a.i) : specStep(a));
}

/** The actions that undo progress, so random walks take them rarely. */
const rare = ['DoPhase1a', 'DoRestart', 'DoLoseQuorum', 'DoTakeSnapshot'];

const models = modelsOf('MCMultiPaxosExtended', [
  { name: 'small', size: 'small' },
  { name: 'reads' },
  { name: 'names' },
  { name: 'names_learned', size: 'large' },
  { name: 'whole' },
  { name: 'full' },
  { name: 'walks_three', walks: { count: 2, depth: 500, rare } },
  { name: 'walks_five', walks: { count: 1, depth: 300, rare } },
]);

export const multiPaxosExtended: RunningModule = {
  spec: 'spec/multi-paxos/MCMultiPaxosExtended.tla',
  config: extendedConfig,
  variables: extendedVariables,
  names,
  stepOf,
  isLossy: true,
  actions: {
    part: 'extended',
    assembly: 'multiPaxosExtended',
    accept: names.accept,
    models,
    deep: { runs: names.runs(extendedRuns, 'Lose'), models: extendedDeepModels },
    wide: multiPaxosExtendedWide,
  },
  steps: extendedSteps,
};
