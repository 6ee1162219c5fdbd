/**
 * Raft in a trace log. The names come from spec/raft/Raft.tla, and from spec/raft/TraceRaft.tla for
 * variables that are too long to log.
 */

import { match, P } from 'ts-pattern';
import { items, type Taken } from '../../core/index.ts';
import { MaxEntries, NoOp, Pipelining, PreVote } from '../../raft/constants.ts';
import {
  Base,
  delivery,
  type Entry,
  isBetweenServers,
  LastIndex,
  LastTerm,
  type RaftConfig,
  type RaftInput,
  type RaftMessage,
  type RaftState,
  sender,
} from '../../raft/index.ts';
import { mayCommit } from '../../raft/step.ts';
import type { ReplicaEvent } from '../contract/runnable.ts';
import { commandId, type Traced } from './tracer.ts';

function shortEntry(e: Entry): Entry {
  return e.type === 'value' ? { ...e, value: commandId(e.value) } : e;
}

/**
 * A message as it is logged. Commands are replaced by their ids. Snapshot data is left out, and so
 * are the fields that leases add.
 */
function message(m: RaftMessage): Readonly<Record<string, unknown>> {
  return match(m)
    .with({ type: 'AppendEntriesRequest' }, (m) => ({ ...m, entries: m.entries.map(shortEntry) }))
    .with({ type: 'AppendEntriesResponse' }, ({ promise: _, ...rest }) => rest)
    .with({ type: 'RequestVoteRequest' }, ({ permitted: _, ...rest }) => rest)
    .with({ type: 'InstallSnapshotRequest' }, ({ data: _, ...rest }) => rest)
    .otherwise((m) => ({ ...m }));
}

/**
 * The logged parameters of an action. With pipelining, `n` is logged for the actions that
 * pipelining changes, so that the validator can tell that it is on. `revised` marks a change of
 * voters, whose rules differed in earlier releases, so that the validator does not blame such a
 * release for a wrong line.
 */
function parameters(c: RaftConfig, input: RaftInput): Readonly<Record<string, unknown>> {
  const pipelining = Pipelining(c);
  return match(input)
    .with({ type: 'AppendEntries' }, ({ j, n }) => ({ j, ...(pipelining && { n }) }))
    .with({ type: 'HandleAppendEntriesResponse' }, ({ m }) => ({
      j: m.from,
      ...(pipelining && !m.success && { n: 0 }),
    }))
    .with({ type: 'UpdateTerm' }, ({ t }) => ({ t }))
    .with({ type: 'ClientRequest' }, ({ v }) => ({ v: commandId(v) }))
    .with({ r: P.string }, ({ r }) => ({ r }))
    .with({ type: 'Elapse' }, ({ d }) => ({ d }))
    .with({ type: 'LoseQuorum' }, ({ heard }) => ({ heard }))
    .with({ type: 'ChangeVoters' }, ({ voters }) => ({ voters, revised: true }))
    .with({ type: P.union('AddServer', 'RemoveServer') }, ({ j }) => ({ j, revised: true }))
    .with({ type: 'LeaveJoint' }, () => ({ revised: true }))
    .with({ j: P.string }, ({ j }) => ({ j }))
    .with({ m: P.nonNullable }, ({ m }) => ({ j: sender(m) }))
    .otherwise(() => ({}));
}

/**
 * The actions that the server must take for this event if they are enabled. By each heartbeat, a
 * leader must have advanced its commitIndex.
 */
function due(
  c: RaftConfig,
  i: string,
  event: ReplicaEvent<RaftMessage>,
  { state, taken }: Taken<RaftState, RaftMessage, RaftInput>,
): readonly RaftInput[] {
  return match<ReplicaEvent<RaftMessage>, readonly RaftInput[]>(event)
    .with({ type: 'Receive' }, ({ m }) =>
      isBetweenServers(c, m) && m.to === i ? [{ type: 'UpdateTerm', t: m.term }, delivery(m)] : [],
    )
    .with({ type: 'ElectionTimeout' }, () =>
      taken.length > 0 ? [] : [{ type: 'Timeout' }, { type: 'ForgetLeader' }],
    )
    .with({ type: 'HeartbeatTimeout' }, () =>
      mayCommit(i, state) ? [{ type: 'AdvanceCommitIndex' }] : [],
    )
    .with({ j: P.string }, (request) => (c.servers.includes(request.j) ? [request] : []))
    .with(
      { type: P.union('ClientRequest', 'ClientRead', 'TakeSnapshot', 'AbortTransfer') },
      (request) => [request],
    )
    .exhaustive();
}

function seen(s: RaftState): Readonly<Record<string, unknown>> {
  return {
    currentTerm: s.currentTerm,
    votedFor: s.votedFor ?? 'Nil',
    base: Base(s),
    lastIndex: LastIndex(s),
    lastTerm: LastTerm(s),
    state: s.state,
    leaderId: s.leaderId ?? 'Nil',
    votesGranted: s.votesGranted,
    commitIndex: s.commitIndex,
    lastApplied: s.lastApplied,
    nextIndex: s.nextIndex,
    matchIndex: s.matchIndex,
    transferee: s.transferee ?? 'Nil',
    reading: s.reading,
    ...(s.lease && { promise: s.promise, lease: s.lease }),
    ...(s.extended && { asking: s.extended.asking, waiting: s.extended.waiting }),
  };
}

export const tracedRaft: Traced<RaftConfig, RaftState, RaftMessage, RaftInput> = {
  protocol: 'raft',
  constants: (c) => ({
    Server: c.servers,
    InitVoters: c.initVoters,
    InitLearners: c.initLearners ?? [],
    PreVote: PreVote(c),
    NoOp: NoOp(c),
    MaxEntries: MaxEntries(c),
    ...(c.leases && { ElectionTimeout: c.leases.electionTimeout, LeaseTime: c.leases.leaseTime }),
  }),
  names: ['Server'],
  parameters,
  due,
  newVoters: (change) => change,
  handled: (input) => ('m' in input ? input.m : undefined),
  message,
  seen,
  long: (s) => ({ log: items(s.log).map(shortEntry) }),
};
