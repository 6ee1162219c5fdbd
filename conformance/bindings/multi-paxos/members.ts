/** MultiPaxos whose members change: spec/multi-paxos/MultiPaxosMembers.tla, src/multi-paxos/members.ts, and the actions that ask who votes. */
import { at, type Model, none } from '../../../src/core/index.ts';
import type { MultiPaxosModelConfig, members } from '../../../src/multi-paxos/index.ts';
import * as code from '../../../src/multi-paxos/index.ts';
import { observed } from '../../../src/system/index.ts';
import { type Binding, type BoundModel, ofPart, type Plain, type Refinement, type SpecStep } from '../../lockstep/binding.ts';
import { asMap, asName, asNames, asNumber, type Tla, type TlaValue } from '../../lockstep/tla.ts';
import { rememberingModel } from '../../system/model.ts';
import { once, processesOf, renamed, strangersOf } from '../common/systems.ts';
import { multiPaxosSpecStep, type ObservedMembers, type SnapshotVariable, snapshotsConfig, snapshotsVariables } from './binding.ts';
import { commandsFor, runningProperties } from './running.ts';

type MembersVariable = SnapshotVariable | 'current' | 'heard';

/** The constants of MultiPaxosMembers.tla. The sizes of quorums follow from who votes. */
function membersConfig(constant: (name: string) => Plain): MultiPaxosModelConfig {
  const { acceptSize: _, prepareSize: __, ...config } = snapshotsConfig(constant);
  const changes = Object.fromEntries([...asMap(constant('Change'))].map(([v, voters]) => [asName(v), asNames(voters)]));
  return {
    ...config,
    alpha: asNumber(constant('Alpha')),
    voters: asNames(constant('FirstVoters')),
    bounds: { ...config.bounds, changes, successors: asNames(constant('Successor')) },
  };
}

function membersVariables(
  t: Tla,
  config: MultiPaxosModelConfig,
): Refinement<ObservedMembers, members.Action, MembersVariable>['variables'] {
  const answered =
    (which: 'current' | 'heard') =>
    (all: ObservedMembers['processes']): TlaValue =>
      t.fn(config.replicas, (i) => t.set((at(all, i).reading[which] ?? none<string>()).map(t.model)));
  return {
    ...snapshotsVariables(t, config),
    current: ofPart(processesOf<ObservedMembers['processes']>, answered('current')),
    heard: ofPart(processesOf<ObservedMembers['processes']>, answered('heard')),
  };
}

/** The names of the actions that ask who votes; all others have one name. */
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
} as const;

type Name = (typeof NAMES)[keyof typeof NAMES] | 'AsBefore';

function nameOf({ type }: members.Action): Name {
  const names: Readonly<Partial<Record<members.Action['type'], Name>>> = NAMES;
  return names[type] ?? 'AsBefore';
}

/** The step of MultiPaxosMembers.tla that an action is. */
function membersSpecStep(t: Tla, a: members.Action): SpecStep {
  const name = nameOf(a);
  if (name === 'AsBefore') return { name, parameters: [] };
  switch (a.type) {
    case 'GoOnProposing':
    case 'Retire':
    case 'TakeSnapshot':
      return { name, parameters: [t.model(a.i)] };
    case 'HandOver':
      return { name, parameters: [t.model(a.i), t.model(a.j)] };
    case 'SendSnapshot':
    case 'InstallSnapshot':
      return { name, parameters: [] };
    default:
      return { ...multiPaxosSpecStep(t, a), name };
  }
}

/** The models in spec/multi-paxos. */
export const membersModels: readonly BoundModel[] = [
  { name: 'small', config: 'models/MCMultiPaxosMembers_small.cfg', size: 'small' },
  { name: 'reads', config: 'models/MCMultiPaxosMembers_reads.cfg', size: 'default' },
  { name: 'batches', config: 'models/MCMultiPaxosMembers_batches.cfg', size: 'default' },
  { name: 'successor', config: 'models/MCMultiPaxosMembers_successor.cfg', size: 'default' },
  { name: 'waits', config: 'models/MCMultiPaxosMembers_waits.cfg', size: 'default' },
  { name: 'forgets', config: 'models/MCMultiPaxosMembers_forgets.cfg', size: 'default' },
  { name: 'leaders', config: 'models/MCMultiPaxosMembers_leaders.cfg', size: 'default' },
  { name: 'behind', config: 'models/MCMultiPaxosMembers_behind.cfg', size: 'default' },
  { name: 'learners', config: 'models/MCMultiPaxosMembers_learners.cfg', size: 'default' },
];

/** An action, by the name that the specification has for it. */
interface Named {
  readonly type: Name;
  readonly action: members.Action;
}

/** The code's functions keep the names that the actions have without changes of members. */
function sourceOf(type: Name): { readonly file: string; readonly name: string } {
  const [name = 'step'] = Object.entries(NAMES).find(([, renamed]) => renamed === type) ?? [];
  const file = name === type || type === 'AsBefore' ? 'members' : name === 'TakeSnapshot' ? 'snapshots' : 'actions';
  return { file: `src/multi-paxos/${file}.ts`, name };
}

/** A binding of MultiPaxos with changes of members; `own` is the module with the code to check, which the mutation runner replaces by a mutant. */
export function membersBinding(own: typeof code = code): Binding<ObservedMembers, Named, MembersVariable> {
  return {
    protocol: 'multi-paxos',
    part: 'members',
    spec: 'spec/multi-paxos/MCMultiPaxosMembers.tla',
    models: membersModels,
    code: (constant): Model<ObservedMembers, Named> => {
      const config = membersConfig(constant);
      const system = observed(rememberingModel(own.members.multiPaxos, config), code.members.multiPaxosObserver(config));
      return renamed(system, (action): Named => ({ type: nameOf(action), action }));
    },
    refinement: (t, constant) => {
      const step = ({ action }: Named): readonly SpecStep[] => [membersSpecStep(t, action)];
      return {
        variables: membersVariables(t, membersConfig(constant)),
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
          AsBefore: step,
        },
      };
    },
    source: sourceOf,
  };
}

/** The events of running replicas whose members change; `own` as above. */
export function membersStepBinding(own: typeof code = code): Binding<ObservedMembers, members.StepAction, MembersVariable> {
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
    code: (constant): Model<ObservedMembers, members.StepAction> => {
      const config = membersConfig(constant);
      return observed(rememberingModel(own.members.multiPaxosStep, config), own.members.multiPaxosStepObserver(config));
    },
    refinement: (t, constant) => {
      const config = membersConfig(constant);
      const planned = (a: { readonly i: string } & members.Event, from: ObservedMembers): readonly SpecStep[] =>
        own.members.plan(config, a.i, at(from.processes, a.i), a).map((input) => membersSpecStep(t, { ...input, i: a.i }));
      return {
        variables: membersVariables(t, config),
        actions: {
          Receive: planned,
          ElectionTimeout: planned,
          HeartbeatTimeout: planned,
          ClientRequest: planned,
          ClientRead: planned,
          TakeSnapshot: planned,
          TransferLeadership: planned,
          AddLearner: planned,
          AddServer: planned,
          RemoveServer: planned,
          ChangeVoters: planned,
          Restart: (a) => [membersSpecStep(t, a)],
        },
        // What nothing else would make a replica do it does at once; and what it is asked for, if it may.
        owed: (event, to, from) => {
          const { type, i, ...a } = event;
          const settled = (['BecomeLeader', 'GoOnProposing', 'Commit', 'AnswerReads'] as const).map((type) =>
            membersSpecStep(t, { type, i }),
          );
          if (event.type === 'Receive' && event.m.type === 'HeartbeatReply') {
            const heard = membersSpecStep(t, { type: 'HandleHeartbeatReply', i, m: event.m });
            // Of all messages only this one has come.
            return [{ ...once(heard), in: { ...to, network: [event.m] } }, ...settled];
          }
          if (type === 'TakeSnapshot') return [...settled, once(membersSpecStep(t, { type, i }))];
          if ('v' in a) return [...settled, once(membersSpecStep(t, { type: 'Propose', i, v: a.v }))];
          if (type === 'TransferLeadership' && 'j' in a) return [...settled, once(membersSpecStep(t, { type: 'HandOver', i, j: a.j }))];
          const changes = commandsFor(config, event, at(from.processes, i)).map((v) => membersSpecStep(t, { type: 'Propose', i, v }));
          return [...settled, ...changes.map((step) => ({ ...step, unless: changes }))];
        },
        properties: runningProperties(config, own),
        strangers: strangersOf(config.replicas, (to, from, { maxBal }): members.Message => ({ type: 'HandOver', to, from, bal: maxBal })),
      };
    },
    source: () => ({ file: 'src/multi-paxos/members.ts', name: 'step' }),
  };
}
