/**
 * Binds snapshots to spec/pull-raft/PullRaftInitialSync.tla, action by action and event by event.
 */

import { at, compare, kept } from '../../../src/core/index.ts';
import type {
  ObservedPullRaft,
  PullRaftMessage,
  PullRaftModelConfig,
  PullRaftSnapshot,
  PullRaftState,
  SnapshotsEvent,
} from '../../../src/pull-raft/index.ts';
import * as code from '../../../src/pull-raft/index.ts';
import { asNames, asNumber, type Binding, type Plain, type Tla } from '../../runner/index.ts';
import { type Named, prefixed, specStepOf } from '../common/actions.ts';
import { UNMATCHED_EVENTS } from '../common/by-server.ts';
import { withDeepModels } from '../common/deep.ts';
import { modelsOf } from '../common/models.ts';
import { strangersOf } from '../common/systems.ts';
import {
  type Code,
  entriesIn,
  perMember,
  pullRaftConfig,
  pullRaftVariables,
  source,
  systemOf,
  type Variables,
} from './binding.ts';
import { ACTIONS, type Variable } from './generated.ts';
import { owedSteps, type Running, runningProperties } from './running.ts';
import { syncRuns } from './runs.ts';
import { syncStepRuns } from './runs-step.ts';
import { coreEvents, plannedSteps, runningSystemOf } from './step.ts';

const SPEC = 'spec/pull-raft/MCPullRaftInitialSync.tla';

export type SyncVariable = Variable | 'base';

const ADDED = ['TakeSnapshot', 'InitialSync'];
/** The code's names for all actions of PullRaftInitialSync.tla. */
export const SYNC_ACTIONS: readonly string[] = [...Object.keys(ACTIONS), ...ADDED];
const names = prefixed('Sync', SYNC_ACTIONS, ADDED);

/** Reads the model's constants into the code's configuration. */
export function pullRaftSyncConfig(constant: (name: string) => Plain): PullRaftModelConfig {
  const config = pullRaftConfig(constant);
  const bounds = { ...config.bounds, compacting: asNames(constant('Compacting')) };
  return { ...config, maxRetained: asNumber(constant('MaxRetained')), bounds };
}

/** The variables of PullRaftInitialSync.tla. */
export function syncVariables(t: Tla, config: PullRaftModelConfig): Variables<SyncVariable> {
  return {
    ...pullRaftVariables(t, config),
    base: perMember(t, config, (p) => t.int(code.Base(p))),
  };
}

/**
 * Tests whether a member's snapshot has the position and the retained entries that its state
 * machine implies. The specification's variables show neither, so a fault in them would otherwise
 * appear only when a later query asks for that very entry.
 */
function snapshotFits({ maxRetained = 0 }: PullRaftModelConfig): (s: PullRaftState) => boolean {
  const judged = kept((snapshot: PullRaftSnapshot): { readonly fits: boolean } => {
    const all = entriesIn(snapshot);
    const positionAt = (index: number): code.Position => ({
      term: all[index - 1]?.term ?? 0,
      index,
    });
    const oldest = Math.max(0, all.length - maxRetained);
    const retained =
      maxRetained === 0 ? undefined : { after: positionAt(oldest), entries: all.slice(oldest) };
    return {
      fits:
        compare([snapshot.position, snapshot.retained], [positionAt(all.length), retained]) === 0,
    };
  });
  return ({ snapshot }) => snapshot === undefined || judged(snapshot).fits;
}

/** The binding of PullRaftInitialSync.tla, action by action. */
export function pullRaftSyncBinding(
  own: Code = code,
): Binding<ObservedPullRaft, Named<code.PullRaftAction>, SyncVariable> {
  const binding: Binding<ObservedPullRaft, Named<code.PullRaftAction>, SyncVariable> = {
    protocol: 'pull-raft',
    part: 'initial-sync',
    accept: names.accept,
    spec: SPEC,
    models: modelsOf('MCPullRaftInitialSync', [
      { name: 'small', size: 'small' },
      { name: 'voters' },
      { name: 'forked' },
      { name: 'cursor' },
      { name: 'unchained' },
      { name: 'chain' },
      { name: 'terms' },
      { name: 'together' },
    ]),
    code: (constant) => names.model(systemOf(own.pullRaftSnapshots, pullRaftSyncConfig(constant))),
    refinement: (t, constant) => {
      const config = pullRaftSyncConfig(constant);
      const fits = snapshotFits(config);
      return {
        variables: syncVariables(t, config),
        actions: names.table(names.stepOf(specStepOf(t))),
        properties: {
          SnapshotFitsItsEntries: ({ action }, to) => fits(at(to.processes, action.i)),
        },
      };
    },
    source,
  };
  return withDeepModels(binding, names.runs(syncRuns), [
    { name: 'retained' },
    { name: 'retained_two' },
    { name: 'behind' },
    { name: 'walks', walks: { count: 3, depth: 120 } },
  ]);
}

/** The binding of PullRaftInitialSync.tla, event by event. */
export function pullRaftSyncStepBinding(
  own: Code = code,
): Binding<Running, SnapshotsEvent, SyncVariable> {
  const binding: Binding<Running, SnapshotsEvent, SyncVariable> = {
    protocol: 'pull-raft',
    part: 'initial-sync-step',
    // These wrap actions that only the models of pull-raft/step reach.
    accept: {
      unmatched: UNMATCHED_EVENTS,
      untaken: ['SyncRollback', 'SyncAnswerReads', 'SyncHandleStepUpRequest'],
    },
    relation: 'refines',
    spec: SPEC,
    models: modelsOf('MCPullRaftInitialSync', [{ name: 'step' }]),
    code: (constant) =>
      runningSystemOf(own.pullRaftSnapshotsStep, pullRaftSyncConfig(constant), own),
    refinement: (t, constant) => {
      const config = pullRaftSyncConfig(constant);
      const specStep = names.stepOf(specStepOf(t));
      const planned = plannedSteps(config, own, specStep);
      const fits = snapshotFits(config);
      return {
        variables: syncVariables(t, config),
        actions: { ...coreEvents(planned), TakeSnapshot: planned },
        strangers: strangersOf(config.servers, (to, from, { currentTerm }): PullRaftMessage => {
          const position = { term: 1, index: 1 };
          const answer = {
            index: 0,
            exclusive: false,
            entries: [],
            position,
            commitPoint: position,
            rollbackId: 0,
            primary: true,
          };
          return {
            type: 'PullEntriesResponse',
            to,
            from,
            term: currentTerm + 1,
            ...answer,
            snapshot: { position, machine: ['{"term":1}'] },
          };
        }),
        owed: owedSteps(config, specStep),
        properties: runningProperties(config, own, {
          SnapshotFitsItsEntries: (_, { state }) => fits(state),
        }),
      };
    },
    source: () => ({ file: 'src/pull-raft/step.ts', name: 'step' }),
  };
  return withDeepModels(binding, syncStepRuns, [
    {
      name: 'walks',
      config: 'models/MCPullRaftInitialSyncDeep_step_walks.cfg',
      walks: { count: 3, depth: 40 },
    },
  ]);
}
