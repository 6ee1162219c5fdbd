/**
 * Binds snapshots to spec/pull-raft/PullRaftInitialSync.tla, action by action and event by event. That specification groups all actions
 * that do not involve snapshots as `Other`. The bindings of PullRaft.tla tell those actions apart.
 */
import type {
  ObservedPullRaft,
  PullRaftAction,
  PullRaftMessage,
  PullRaftModelConfig,
  SnapshotsEvent,
} from '../../../src/pull-raft/index.ts';
import * as code from '../../../src/pull-raft/index.ts';
import type { Binding, Plain, SpecStep } from '../../lockstep/binding.ts';
import { asNames, type Tla } from '../../lockstep/tla.ts';
import { once, renamed, specStepOf, strangersOf } from '../common/systems.ts';
import { type Code, perMember, pullRaftConfig, pullRaftVariables, source, systemOf, type Variables } from './binding.ts';
import type { Variable } from './generated.ts';
import { coreEvents, plannedSteps, type Running, runningSystemOf } from './step.ts';

const SPEC = 'spec/pull-raft/MCPullRaftInitialSync.tla';

export type SyncVariable = Variable | 'base';
type Name = 'TakeSnapshot' | 'SyncHandlePullEntriesRequest' | 'InitialSync' | 'SyncRestart' | 'Other';

/** The specification's names for the code's actions. */
const NAMES: Partial<Readonly<Record<PullRaftAction['type'], Name>>> = {
  TakeSnapshot: 'TakeSnapshot',
  HandlePullEntriesRequest: 'SyncHandlePullEntriesRequest',
  InitialSync: 'InitialSync',
  Restart: 'SyncRestart',
};

/** An action of the code, under its name in the specification. */
export interface Named<N> {
  readonly type: N;
  readonly action: PullRaftAction;
}

function named(action: PullRaftAction): Named<Name> {
  return { type: NAMES[action.type] ?? 'Other', action };
}

/** Reads the model's constants into the code's configuration. */
export function pullRaftSyncConfig(constant: (name: string) => Plain): PullRaftModelConfig {
  const config = pullRaftConfig(constant);
  return { ...config, bounds: { ...config.bounds, compacting: asNames(constant('Compacting')) } };
}

function stepOf(t: Tla): (action: PullRaftAction) => SpecStep {
  const specStep = specStepOf(t);
  return (action) => {
    const name = named(action).type;
    return { name, parameters: name === 'Other' ? [] : specStep(action).parameters };
  };
}

/** The variables of PullRaftInitialSync.tla. */
export function syncVariables(t: Tla, config: PullRaftModelConfig): Variables<SyncVariable> {
  return { ...pullRaftVariables(t, config), base: perMember(t, config, (p) => t.int(code.Base(p))) };
}

/** The binding of PullRaftInitialSync.tla, action by action. */
export function pullRaftSyncBinding(own: Code = code): Binding<ObservedPullRaft, Named<Name>, SyncVariable> {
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
    code: (constant) => renamed(systemOf(own.pullRaftSnapshots, pullRaftSyncConfig(constant)), named),
    refinement: (t, constant) => {
      const specStep = stepOf(t);
      const step = (a: Named<Name>): readonly SpecStep[] => [specStep(a.action)];
      return {
        variables: syncVariables(t, pullRaftSyncConfig(constant)),
        actions: { TakeSnapshot: step, SyncHandlePullEntriesRequest: step, InitialSync: step, SyncRestart: step, Other: step },
      };
    },
    source,
  };
}

/** The binding of PullRaftInitialSync.tla, event by event. It only requires the steps that involve snapshots, because step.ts requires the others. */
export function pullRaftSyncStepBinding(own: Code = code): Binding<Running, SnapshotsEvent, SyncVariable> {
  return {
    protocol: 'pull-raft',
    part: 'initial-sync-step',
    relation: 'refines',
    spec: SPEC,
    models: [{ name: 'step', config: 'models/MCPullRaftInitialSync_step.cfg', size: 'default' }],
    code: (constant) => runningSystemOf(own.pullRaftSnapshotsStep, pullRaftSyncConfig(constant), own),
    refinement: (t, constant) => {
      const config = pullRaftSyncConfig(constant);
      const specStep = stepOf(t);
      const planned = plannedSteps(config, own, specStep);
      return {
        variables: syncVariables(t, config),
        actions: { ...coreEvents(planned), TakeSnapshot: planned },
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
        // A member must take a snapshot when asked to, and must install a snapshot that it can use.
        owed: (a, to) => {
          if (a.type === 'TakeSnapshot') return [once(specStep(a))];
          if (a.type !== 'Receive' || a.m.type !== 'PullEntriesResponse' || a.m.snapshot === undefined) return [];
          const { i, m } = a;
          return [{ ...specStep({ type: 'InitialSync', i, j: m.from, m }), in: { ...to, network: [m] } }];
        },
      };
    },
    source: () => ({ file: 'src/pull-raft/step.ts', name: 'step' }),
  };
}
