/** What a trace log shows of pull-based Raft: the names of spec/pull-raft/PullRaft.tla, and of TracePullRaft.tla where a variable is long. */
import { items, type Taken } from '../../core/index.ts';
import {
  Base,
  type Entry,
  inputs,
  isBetweenMembers,
  LastIndex,
  LastTerm,
  members,
  type PullRaftConfig,
  type PullRaftState,
} from '../../pull-raft/index.ts';
import type { ReplicaEvent } from '../contract/runnable.ts';
import { commandId, NO_LIMIT, type Traced } from './tracer.ts';

function shortEntry(e: Entry): unknown {
  return { term: e.term, value: e.value === undefined ? 'Nil' : commandId(e.value) };
}

function message(m: members.Message): Readonly<Record<string, unknown>> {
  if (m.type !== 'PullEntriesResponse') return { ...m };
  const { snapshot, ...rest } = m;
  if (snapshot !== undefined) {
    // What is in a snapshot its sender's log has shown.
    const { entries: _, ...told } = rest;
    return { ...told, type: 'SnapshotResponse', syncSource: m.syncSource ?? 'Nil' };
  }
  return { ...m, entries: m.entries.map(shortEntry), syncSource: m.syncSource ?? 'Nil' };
}

function parameters(_: PullRaftConfig, input: members.Input): Readonly<Record<string, unknown>> {
  switch (input.type) {
    case 'UpdateTerm':
      return { t: input.t };
    case 'ClientRequest':
      return { v: commandId(input.v) };
    case 'ClientRead':
      return { r: input.r };
    case 'Reconfigure':
      return { wanted: input.wanted };
    default:
      if ('j' in input) return { j: input.j };
      return 'm' in input ? { j: input.m.from } : {};
  }
}

/** A message is handled, a timer has its effect, a request is taken; and a primary knows by each heartbeat what is committed. */
function due(
  c: PullRaftConfig,
  i: string,
  event: ReplicaEvent<members.Message>,
  { state }: Taken<PullRaftState, members.Message, members.Input>,
): readonly members.Input[] {
  switch (event.type) {
    case 'Receive': {
      const { m } = event;
      if (members.isConfigMessage(m)) {
        const isWanted = m.to === i && c.servers.includes(m.from);
        const handled =
          m.type === 'ConfigRequest' ? ({ type: 'HandleConfigRequest', m } as const) : ({ type: 'HandleConfigResponse', m } as const);
        return isWanted ? [{ type: 'UpdateTerm', t: m.term }, handled] : [];
      }
      // A query may wait until there is something to answer.
      const isWanted = isBetweenMembers(c, m) && m.to === i && m.type !== 'PullEntriesRequest';
      if (isWanted && m.type === 'PullEntriesResponse' && m.snapshot !== undefined)
        return [
          { type: 'UpdateTerm', t: m.term },
          { type: 'InitialSync', m },
        ];
      return isWanted ? [{ type: 'UpdateTerm', t: m.term }, ...inputs(m)] : [];
    }
    case 'ElectionTimeout':
      return [{ type: 'Timeout' }];
    case 'HeartbeatTimeout':
      return state.state === 'Primary' ? [{ type: 'AdvanceCommitPoint' }] : [];
    case 'ClientRequest':
    case 'ClientRead':
      return [event];
    case 'TakeSnapshot':
      return [{ type: event.type }];
    case 'TransferLeadership':
      return c.servers.includes(event.j) ? [{ type: 'StepDown', j: event.j }] : [];
    default:
      return [];
  }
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

/** Pull-based Raft as a trace log shows it. */
export const tracedPullRaft: Traced<PullRaftConfig, PullRaftState, members.Message, members.Input> = {
  protocol: 'pull-raft',
  constants: (c) => ({
    Server: c.servers,
    Voter: c.voters,
    PositionTerm: c.positionTerm,
    SourceTermChecked: c.sourceTermChecked,
    Chaining: c.chaining,
    DryRun: c.dryRun,
    Cursor: c.cursor,
    MaxEntries: c.maxEntries ?? NO_LIMIT,
  }),
  parameters,
  due,
  handled: (input) => ('m' in input ? input.m : undefined),
  message,
  seen,
  long: (s) => ({ log: items(s.log).map(shortEntry) }),
};
