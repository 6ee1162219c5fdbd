/** Binds spec/multi-paxos/MultiPaxosMembers.tla to the actions of src/multi-paxos. members-step.ts does the same for running replicas. */
import { type Model, none } from '../../../src/core/index.ts';
import type { MultiPaxosAction, MultiPaxosModelConfig, ObservedMultiPaxos } from '../../../src/multi-paxos/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import { multiPaxos as server } from '../../../src/replica/protocols/multi-paxos.ts';
import { observed } from '../../../src/system/index.ts';
import {
  type Abstraction,
  asMap,
  asName,
  asNames,
  asNumber,
  type Binding,
  type BoundModel,
  type Plain,
  type SpecStep,
  type Tla,
  type TlaValue,
} from '../../runner/index.ts';
import { renamed } from '../common/systems.ts';
import { rememberingModel } from '../system/model.ts';
import { fileOf, type Module, multiPaxosSpecStep, perReplica, type ToSpecStep } from './binding.ts';
import { type SnapshotVariable, snapshotsConfig, snapshotsVariables } from './snapshots.ts';

export type MembersVariable = SnapshotVariable | 'current' | 'heard';

/**
 * Builds the configuration from the constants of MultiPaxosMembers.tla, with the function that a server uses. A model then replaces only
 * the order of leaders and the two limits that a server fixes, and adds its bounds.
 */
export function membersConfig(constant: (name: string) => Plain): MultiPaxosModelConfig {
  const { acceptSize: _, prepareSize: __, ...model } = snapshotsConfig(constant);
  const voters = asNames(constant('FirstVoters'));
  const quorum = asNumber(constant('AcceptQuorum'));
  const changes = Object.fromEntries([...asMap(constant('Change'))].map(([v, names]) => [asName(v), asNames(names)]));
  return {
    ...server.config(voters, (machine) => machine, model.replicas, undefined, quorum === 0 ? undefined : quorum),
    ...model,
    alpha: asNumber(constant('Alpha')),
    bounds: { ...model.bounds, changes, successors: asNames(constant('Successor')) },
  };
}

/** Computes each variable of MultiPaxosMembers.tla from a state of the code. */
export function membersVariables(t: Tla, c: MultiPaxosModelConfig): Readonly<Record<MembersVariable, Abstraction<ObservedMultiPaxos>>> {
  const names = (x: readonly string[] = none()): TlaValue => t.set(x.map(t.model));
  return {
    ...snapshotsVariables(t, c),
    current: perReplica(t, c, (p) => names(p.reading.current)),
    heard: perReplica(t, c, (p) => names(p.reading.heard)),
  };
}

/** The names that MultiPaxosMembers.tla gives to the actions that depend on the voters. All other actions are called `AsBefore`. */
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

function nameOf({ type }: MultiPaxosAction): Name {
  const names: Readonly<Partial<Record<MultiPaxosAction['type'], Name>>> = NAMES;
  return names[type] ?? 'AsBefore';
}

export function membersSpecStep(t: Tla, c: MultiPaxosModelConfig): ToSpecStep {
  const specStep = multiPaxosSpecStep(t, c);
  return (a) => {
    const name = nameOf(a);
    return { name, parameters: name === 'AsBefore' ? [] : specStep(a).parameters };
  };
}

const membersModels: readonly BoundModel[] = [
  { name: 'small', config: 'models/MCMultiPaxosMembers_small.cfg', size: 'small' },
  { name: 'reads', config: 'models/MCMultiPaxosMembers_reads.cfg', size: 'default' },
  { name: 'quorum', config: 'models/MCMultiPaxosMembers_quorum.cfg', size: 'default' },
  { name: 'batches', config: 'models/MCMultiPaxosMembers_batches.cfg', size: 'default' },
  { name: 'successor', config: 'models/MCMultiPaxosMembers_successor.cfg', size: 'default' },
  { name: 'waits', config: 'models/MCMultiPaxosMembers_waits.cfg', size: 'default' },
  { name: 'forgets', config: 'models/MCMultiPaxosMembers_forgets.cfg', size: 'default' },
  { name: 'leaders', config: 'models/MCMultiPaxosMembers_leaders.cfg', size: 'default' },
  { name: 'behind', config: 'models/MCMultiPaxosMembers_behind.cfg', size: 'large' },
  { name: 'learners', config: 'models/MCMultiPaxosMembers_learners.cfg', size: 'large' },
  { name: 'walks', config: 'models/MCMultiPaxosMembers_walks.cfg', size: 'walks', walks: { count: 1, depth: 120 } },
];

/** An action of the code, with its name in MultiPaxosMembers.tla. */
interface Named {
  readonly type: Name;
  readonly action: MultiPaxosAction;
}

function sourceOf(type: Name): { readonly file: string; readonly name: string } {
  const [name] = Object.entries(NAMES).find(([, inSpec]) => inSpec === type) ?? [];
  return name === undefined ? { file: 'src/multi-paxos/protocol.ts', name: 'step' } : { file: fileOf(name), name };
}

/** The binding of MultiPaxos with membership changes. */
export function membersBinding(own: Module = code): Binding<ObservedMultiPaxos, Named, MembersVariable> {
  return {
    protocol: 'multi-paxos',
    part: 'members',
    spec: 'spec/multi-paxos/MCMultiPaxosMembers.tla',
    models: membersModels,
    code: (constant): Model<ObservedMultiPaxos, Named> => {
      const config = membersConfig(constant);
      const system = observed(rememberingModel(own.multiPaxosMembers, config), code.multiPaxosObserver(config));
      return renamed(system, (action): Named => ({ type: nameOf(action), action }));
    },
    refinement: (t, constant) => {
      const config = membersConfig(constant);
      const specStep = membersSpecStep(t, config);
      const step = ({ action }: Named): readonly SpecStep[] => [specStep(action)];
      return {
        variables: membersVariables(t, config),
        actions: {
          BecomeLeaderOfVoters: step,
          GoOnProposing: step,
          ProposeToVoters: step,
          CommitByVoters: step,
          HearReply: step,
          HandOver: step,
          Retire: step,
          ReadOfVoters: step,
          AnswerReadsOfVoters: step,
          TakeSettledSnapshot: step,
          LoseQuorumOfVoters: step,
          AsBefore: step,
        },
      };
    },
    source: sourceOf,
  };
}
