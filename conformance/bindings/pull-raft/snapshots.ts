/** PullRaftInitialSync.tla, which adds snapshots, and its models. */

import { at, compare, kept } from '../../../src/core/index.ts';
import type {
  PullRaftMessage,
  PullRaftModelConfig,
  PullRaftSnapshot,
  PullRaftState,
} from '../../../src/pull-raft/index.ts';
import * as code from '../../../src/pull-raft/index.ts';
import { asNames, asNumber, type Plain, type Tla } from '../../index.ts';
import { prefixed } from '../common/actions.ts';
import { UNMATCHED_EVENTS } from '../common/by-server.ts';
import { modelsOf } from '../common/models.ts';
import {
  entriesIn,
  perMember,
  pullRaftConfig,
  pullRaftVariables,
  type Variables,
} from './binding.ts';
import { ACTIONS, type Variable } from './generated.ts';
import { syncRuns } from './runs.ts';
import { syncStepRuns } from './runs-step.ts';
import type { RunningModule } from './step.ts';
import { pullRaftSyncStepWide, pullRaftSyncWide } from './wide.ts';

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
 * Tests whether a server's snapshot has the position and the retained entries that its state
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

function snapshotResponse(
  to: string,
  from: string,
  { currentTerm }: PullRaftState,
): PullRaftMessage {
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
}

export const pullRaftSync: RunningModule = {
  spec: 'spec/pull-raft/MCPullRaftInitialSync.tla',
  config: pullRaftSyncConfig,
  variables: syncVariables,
  names,
  actions: {
    part: 'initial-sync',
    assembly: 'pullRaftSnapshots',
    properties: (c) => {
      const fits = snapshotFits(c);
      return { SnapshotFitsItsEntries: ({ action }, to) => fits(at(to.processes, action.i)) };
    },
    accept: names.accept,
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
    deep: {
      runs: names.runs(syncRuns),
      models: [
        { name: 'retained' },
        { name: 'retained_two' },
        { name: 'behind' },
        { name: 'walks', walks: { count: 3, depth: 120 } },
      ],
    },
    wide: pullRaftSyncWide,
  },
  steps: {
    part: 'initial-sync-step',
    assembly: 'pullRaftSnapshotsStep',
    rules: (c) => {
      const fits = snapshotFits(c);
      return { SnapshotFitsItsEntries: (_, { state }) => fits(state) };
    },
    strangers: [snapshotResponse],
    // These wrap actions that only the models of pull-raft/step reach.
    accept: {
      unmatched: UNMATCHED_EVENTS,
      untaken: ['SyncRollback', 'SyncAnswerReads', 'SyncHandleStepUpRequest'],
    },
    models: modelsOf('MCPullRaftInitialSync', [{ name: 'step' }]),
    deep: {
      runs: syncStepRuns,
      models: [
        {
          name: 'walks',
          config: 'models/MCPullRaftInitialSyncDeep_step_walks.cfg',
          walks: { count: 3, depth: 40 },
        },
      ],
    },
    wide: pullRaftSyncStepWide,
  },
};
