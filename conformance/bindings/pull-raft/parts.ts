/**
 * The parts of pull-based Raft that have a specification of their own.
 *
 * Logs that are cut: spec/pull-raft/PullRaftInitialSync.tla and src/pull-raft/initial-sync.ts, action by action, and as it runs. A step
 * that has nothing to do with snapshots is `Other` in the specification, whichever it is: the bindings of PullRaft.tla tell them apart.
 *
 * Members that change, without messages: spec/pull-raft/PullLogReconfig.tla and src/pull-raft/reconfig.ts.
 */
import { at, compare, type Model, type Observed, type System } from '../../../src/core/index.ts';
import {
  Base,
  initialSync,
  type ObservedPullRaft,
  type PullRaftHistory,
  type PullRaftMessage,
  type PullRaftModelConfig,
  type RunningMember,
  reconfig,
  step,
} from '../../../src/pull-raft/index.ts';
import { observed } from '../../../src/system/index.ts';
import { type Abstraction, type Binding, ofPart, type Plain, type Refinement, type SpecStep } from '../../lockstep/binding.ts';
import { asNames, asNumber, asSets, type Tla, type TlaValue } from '../../lockstep/tla.ts';
import { rememberingModel } from '../../system/model.ts';
import { perEvent, rememberingObserver } from '../../system/remember.ts';
import { once, processesOf, renamed, specStepOf, strangersOf } from '../common/systems.ts';
import { pullRaftConfig, pullRaftVariables } from './binding.ts';
import type { Variable as PullRaftVariable } from './generated.ts';

const SPEC = 'spec/pull-raft/MCPullRaftInitialSync.tla';
const ACTIONS = 'src/pull-raft/actions.ts';

type Variable = PullRaftVariable | 'base';
type Name = 'TakeSnapshot' | 'SyncHandlePullEntriesRequest' | 'InitialSync' | 'SyncRestart' | 'Other';
type Running = Observed<System<RunningMember, PullRaftMessage>, PullRaftHistory>;

/** What an action of the code is there. Those that are not named have nothing to do with snapshots. */
const NAMES: Partial<Readonly<Record<initialSync.Action['type'], Name>>> = {
  TakeSnapshot: 'TakeSnapshot',
  HandlePullEntriesRequest: 'SyncHandlePullEntriesRequest',
  InitialSync: 'InitialSync',
  Restart: 'SyncRestart',
};

/** An action of the code under the name that it has in the specification. */
interface Named {
  readonly type: Name;
  readonly action: initialSync.Action;
}

function named(action: initialSync.Action): Named {
  return { type: NAMES[action.type] ?? 'Other', action };
}

/** The constants of the specification, as the code wants them. */
export function pullRaftSyncConfig(constant: (name: string) => Plain): PullRaftModelConfig {
  const config = pullRaftConfig(constant);
  return { ...config, bounds: { ...config.bounds, compacting: asNames(constant('Compacting')) } };
}

/** The step of the specification that an action is. */
function stepOf(t: Tla): (a: Named) => SpecStep {
  const specStep = specStepOf(t);
  return ({ type: name, action }) => ({ name, parameters: name === 'Other' ? [] : specStep(action).parameters });
}

function variables(t: Tla, config: PullRaftModelConfig): Refinement<ObservedPullRaft, Named, Variable>['variables'] {
  const { servers } = config;
  return {
    ...pullRaftVariables(t, config),
    base: ofPart(processesOf, (all) => t.fn(servers, (i) => t.int(Base(at(all, i))))),
  };
}

/** @param own the module with the code to check, which may be a mutant */
export function pullRaftSyncBinding(own: typeof initialSync = initialSync): Binding<ObservedPullRaft, Named, Variable> {
  return {
    protocol: 'pull-raft',
    part: 'initial-sync',
    spec: SPEC,
    models: [
      { name: 'small', config: 'models/MCPullRaftInitialSync_small.cfg', size: 'small' },
      { name: 'voters', config: 'models/MCPullRaftInitialSync_voters.cfg', size: 'default' },
      { name: 'forked', config: 'models/MCPullRaftInitialSync_forked.cfg', size: 'default' },
      { name: 'cursor', config: 'models/MCPullRaftInitialSync_cursor.cfg', size: 'default' },
      { name: 'unchained', config: 'models/MCPullRaftInitialSync_unchained.cfg', size: 'default' },
      { name: 'terms', config: 'models/MCPullRaftInitialSync_terms.cfg', size: 'default' },
    ],
    code: (constant): Model<ObservedPullRaft, Named> => {
      const config = pullRaftSyncConfig(constant);
      return renamed(observed(rememberingModel(own.pullRaft, config), own.pullRaftObserver(config)), named);
    },
    refinement: (t, constant) => {
      const specStep = stepOf(t);
      const step = (a: Named): readonly SpecStep[] => [specStep(a)];
      return {
        variables: variables(t, pullRaftSyncConfig(constant)),
        actions: { TakeSnapshot: step, SyncHandlePullEntriesRequest: step, InitialSync: step, SyncRestart: step, Other: step },
      };
    },
    source: (name) => {
      if (name === 'TakeSnapshot' || name === 'InitialSync') return { file: 'src/pull-raft/initial-sync.ts', name };
      return name === 'Other' ? { file: 'src/pull-raft/protocol.ts', name: 'step' } : { file: ACTIONS, name: name.slice('Sync'.length) };
    },
  };
}

/** What an input is as an action of the system. */
function actionOf(i: string, input: initialSync.Input): initialSync.Action {
  return 'm' in input ? { ...input, i, j: input.m.from } : { ...input, i };
}

/** Is this an answer with a snapshot? */
function bringsSnapshot(a: initialSync.StepAction): boolean {
  return a.type === 'Receive' && a.m.type === 'PullEntriesResponse' && a.m.snapshot !== undefined;
}

/** As it runs. What a member owes at an event is said of the events of PullRaft.tla; here, what it owes a snapshot. */
export function pullRaftSyncStepBinding(own: typeof initialSync = initialSync): Binding<Running, initialSync.StepAction, Variable> {
  return {
    protocol: 'pull-raft',
    part: 'initial-sync-step',
    relation: 'refines',
    spec: SPEC,
    models: [{ name: 'step', config: 'models/MCPullRaftInitialSync_step.cfg', size: 'default' }],
    code: (constant): Model<Running, initialSync.StepAction> => {
      const config = pullRaftSyncConfig(constant);
      return observed(rememberingModel(own.pullRaftStep, config), rememberingObserver(own.pullRaftStepObserver(config)));
    },
    refinement: (t, constant) => {
      const config = pullRaftSyncConfig(constant);
      const specStep = stepOf(t);
      const ofMember = perEvent((member: RunningMember, a: { readonly i: string } & initialSync.Event) =>
        own.plan(config, a.i, member, a).map((input) => specStep(named(actionOf(a.i, input)))),
      );
      const planned = (a: { readonly i: string } & initialSync.Event, from: Running): readonly SpecStep[] =>
        ofMember(at(from.processes, a.i), a);
      return {
        variables: variables(t, config),
        actions: {
          Receive: planned,
          ElectionTimeout: planned,
          HeartbeatTimeout: planned,
          ClientRequest: planned,
          ClientRead: planned,
          TransferLeadership: planned,
          TakeSnapshot: planned,
          Restart: (a) => [specStep(named(a))],
        },
        properties: {
          /** Where no snapshot is about, the event leads to what it leads to without them. */
          DoesTheRestAsBefore: (a, to, from) => {
            if (a.type === 'Restart' || a.type === 'TakeSnapshot' || bringsSnapshot(a)) return true;
            return compare(at(to.processes, a.i), step(config, a.i, at(from.processes, a.i), a).state) === 0;
          },
        },
        strangers: strangersOf(config.servers, (to, from, { currentTerm }): PullRaftMessage => {
          const position = { term: 1, index: 1 };
          const answer = { index: 0, exclusive: false, entries: [], position, commitPoint: position, rollbackId: 0, primary: true };
          return {
            type: 'PullEntriesResponse',
            to,
            from,
            term: currentTerm + 1,
            ...answer,
            snapshot: { position, machine: ['{"term":1}'] },
          };
        }),
        // Whoever is given a snapshot that it can use starts anew from it, and who is told to take one does.
        owed: (a, to) => {
          if (a.type === 'TakeSnapshot') return [once(specStep(named(a)))];
          if (a.type !== 'Receive' || a.m.type !== 'PullEntriesResponse' || a.m.snapshot === undefined) return [];
          const { i, m } = a;
          return [{ ...specStep(named({ type: 'InitialSync', i, j: m.from, m })), in: { ...to, network: [m] } }];
        },
      };
    },
    source: () => ({ file: 'src/pull-raft/initial-sync.ts', name: 'step' }),
  };
}

// Reconfiguration.

export type ReconfigVariable = 'currentTerm' | 'state' | 'log' | 'config' | 'elections' | 'committed';

export function reconfigConfig(constant: (name: string) => Plain): reconfig.ReconfigConfig {
  return {
    servers: asNames(constant('Server')),
    initMembers: asNames(constant('InitMembers')),
    electable: asSets(constant('Electable')),
    maxIndex: asNumber(constant('MaxIndex')),
    maxVersion: asNumber(constant('MaxVersion')),
  };
}

/** @param own the module with the code to check, which may be a mutant */
export function pullRaftReconfigBinding(own: typeof reconfig = reconfig): Binding<reconfig.ReplicaSet, reconfig.Action, ReconfigVariable> {
  return {
    protocol: 'pull-raft',
    part: 'reconfig',
    spec: 'spec/pull-raft/MCPullLogReconfig.tla',
    models: [
      { name: 'alone', config: 'models/MCPullLogReconfig_alone.cfg', size: 'small' },
      { name: 'three', config: 'MCPullLogReconfig.cfg', size: 'default' },
      { name: 'logs', config: 'models/MCPullLogReconfig_logs.cfg', size: 'default' },
      { name: 'forked', config: 'models/MCPullLogReconfig_forked.cfg', size: 'default' },
    ],
    code: (constant) => own.replicaSet(reconfigConfig(constant)),
    refinement: (t, constant) => {
      const { servers } = reconfigConfig(constant);
      const names = t.cached((x: readonly string[]) => t.set(x.map(t.model)));
      const config = t.cached((x: reconfig.Configuration) =>
        t.record({ members: names(x.members), version: t.int(x.version), term: t.int(x.term) }),
      );
      const log = t.cached((x: readonly number[]) => t.seq(x.map(t.int)));
      const field = (value: (x: reconfig.Member) => TlaValue): Abstraction<reconfig.ReplicaSet> =>
        ofPart(membersOf, (all) => t.fn(servers, (i) => value(at(all, i))));
      const pair = ({ type, i, j }: { readonly type: string; readonly i: string; readonly j: string }): readonly SpecStep[] => [
        { name: type, parameters: [t.model(i), t.model(j)] },
      ];
      return {
        variables: {
          currentTerm: field((x) => t.int(x.currentTerm)),
          state: field((x) => t.str(x.state)),
          log: field((x) => log(x.log)),
          config: field((x) => config(x.config)),
          elections: (s) => t.set(s.elections.map((e) => t.record({ term: t.int(e.term), primary: t.model(e.primary) }))),
          committed: (s) => t.set(s.committed.map((c) => t.record({ term: t.int(c.term), index: t.int(c.index), entry: t.int(c.entry) }))),
        },
        actions: {
          BecomePrimary: ({ type, i, Q }) => [{ name: type, parameters: [t.model(i), names(Q)] }],
          UpdateTerm: pair,
          Write: ({ type, i }) => [{ name: type, parameters: [t.model(i)] }],
          Pull: pair,
          Rollback: pair,
          Commit: ({ type, i, n }) => [{ name: type, parameters: [t.model(i), t.int(n)] }],
          TakeConfig: pair,
          Reconfigure: ({ type, i, members }) => [{ name: type, parameters: [t.model(i), names(members)] }],
        },
      };
    },
    source: (name) => ({ file: 'src/pull-raft/reconfig.ts', name }),
  };
}

export function membersOf({ members }: reconfig.ReplicaSet): reconfig.ReplicaSet['members'] {
  return members;
}
