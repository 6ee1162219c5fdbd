/**
 * Writes pull-based Raft to a trace log, with the names of spec/pull-raft/PullRaft.tla. Long
 * variables are abbreviated as in TracePullRaft.tla.
 */

import { match, P } from 'ts-pattern';
import { items, type Taken } from '../../core/index.ts';
import {
  Chaining,
  Cursor,
  DryRun,
  MaxEntries,
  PositionTerm,
  SourceTermChecked,
} from '../../pull-raft/constants.ts';
import {
  Base,
  type Entry,
  inputs,
  isBetweenMembers,
  LastIndex,
  LastTerm,
  type PullRaftConfig,
  type PullRaftInput,
  type PullRaftMessage,
  type PullRaftState,
} from '../../pull-raft/index.ts';
import { mayCommit, mayTakeSnapshot } from '../../pull-raft/step.ts';
import type { ReplicaEvent } from '../contract/runnable.ts';
import { commandId, type Traced } from './tracer.ts';

function shortEntry(e: Entry): unknown {
  return { term: e.term, value: e.value === undefined ? 'Nil' : commandId(e.value) };
}

function message(m: PullRaftMessage): Readonly<Record<string, unknown>> {
  if (m.type !== 'PullEntriesResponse') return { ...m };
  const { snapshot, ...rest } = m;
  if (snapshot !== undefined) {
    // The contents of a snapshot are omitted, because the sender's trace log already shows them.
    const { entries: _, ...told } = rest;
    return {
      ...told,
      type: 'SnapshotResponse',
      base: snapshot.position.index,
      syncSource: m.syncSource ?? 'Nil',
    };
  }
  return { ...m, entries: m.entries.map(shortEntry), syncSource: m.syncSource ?? 'Nil' };
}

/** `revised` marks the actions whose rules were laxer in earlier releases. */
function parameters(_: PullRaftConfig, input: PullRaftInput): Readonly<Record<string, unknown>> {
  return match(input)
    .with({ type: 'UpdateTerm' }, ({ t }) => ({ t }))
    .with({ type: 'ClientRequest' }, ({ v }) => ({ v: commandId(v) }))
    .with({ type: 'ClientRead' }, ({ r }) => ({ r }))
    .with({ type: 'LoseQuorum' }, ({ heard }) => ({ heard }))
    .with({ type: 'Reconfigure' }, ({ wanted }) => ({ wanted, revised: true }))
    .with({ m: { type: 'PullEntriesResponse', exclusive: true } }, ({ m }) => ({
      j: m.from,
      revised: true,
    }))
    .with({ type: 'HandleHeartbeatRequest' }, ({ m }) => ({ j: m.from, revised: true }))
    .with({ j: P.string }, ({ j }) => ({ j }))
    .otherwise((other) => ('m' in other ? { j: other.m.from } : {}));
}

/**
 * The actions that an event should cause. The log records any that were not taken, so validation
 * can check that they were not enabled.
 */
function due(
  c: PullRaftConfig,
  i: string,
  event: ReplicaEvent<PullRaftMessage>,
  { state }: Taken<PullRaftState, PullRaftMessage, PullRaftInput>,
): readonly PullRaftInput[] {
  return match(event)
    .returnType<readonly PullRaftInput[]>()
    .with({ type: 'Receive' }, ({ m }) => {
      // A query may wait until there are new entries.
      if (!isBetweenMembers(c, m) || m.to !== i || m.type === 'PullEntriesRequest') return [];
      const handlers = inputs(m);
      return [
        { type: 'UpdateTerm', t: m.term },
        ...('snapshot' in m ? handlers.filter(({ type }) => type === 'InitialSync') : handlers),
      ];
    })
    .with({ type: 'ElectionTimeout' }, () => [{ type: 'Timeout' }])
    .with({ type: 'HeartbeatTimeout' }, () =>
      mayCommit(c, state) ? [{ type: 'AdvanceCommitPoint' }] : [],
    )
    .with({ type: 'ClientRequest' }, { type: 'ClientRead' }, (request) => [request])
    .with({ type: 'TakeSnapshot' }, () =>
      mayTakeSnapshot(state) ? [{ type: 'TakeSnapshot' }] : [],
    )
    .with({ type: 'TransferLeadership' }, ({ j }) =>
      c.servers.includes(j) ? [{ type: 'StepDown', j }] : [],
    )
    .otherwise(() => []);
}

function seen(s: PullRaftState): Readonly<Record<string, unknown>> {
  return {
    currentTerm: s.currentTerm,
    votedFor: s.votedFor ?? 'Nil',
    lastIndex: LastIndex(s),
    lastTerm: LastTerm(s),
    rollbackId: s.rollbackId,
    base: Base(s),
    state: s.state,
    votesGranted: s.votesGranted,
    syncSource: s.syncSource ?? 'Nil',
    cursor: s.cursor,
    commitPoint: s.commitPoint,
    lastPosition: s.lastPosition,
    reading: s.reading,
    config: s.config ?? 'Nil',
    heldBy: s.heldBy ?? [],
  };
}

export const tracedPullRaft: Traced<PullRaftConfig, PullRaftState, PullRaftMessage, PullRaftInput> =
  {
    protocol: 'pull-raft',
    constants: (c) => ({
      Server: c.servers,
      Voter: c.voters,
      PositionTerm: PositionTerm(c),
      SourceTermChecked: SourceTermChecked(c),
      Chaining: Chaining(c),
      DryRun: DryRun(c),
      Cursor: Cursor(c),
      MaxEntries: MaxEntries(c),
    }),
    names: ['Server'],
    parameters,
    due,
    handled: (input) => ('m' in input ? input.m : undefined),
    message,
    seen,
    long: (s) => ({ log: items(s.log).map(shortEntry) }),
  };
