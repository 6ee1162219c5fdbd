/** What a trace log shows of Raft: the names of spec/raft/Raft.tla, and of spec/raft/TraceRaft.tla where a variable is long. */
import { items, type Taken } from '../../core/index.ts';
import {
  Base,
  delivery,
  type Entry,
  isBetweenServers,
  type joint,
  LastIndex,
  LastTerm,
  type RaftConfig,
  type RaftMessage,
  type RaftState,
  sender,
  type TimedInput,
} from '../../raft/index.ts';
import type { ReplicaEvent } from '../contract/runnable.ts';
import { commandId, NO_LIMIT, type Traced } from './tracer.ts';

function shortEntry(e: Entry): Entry {
  return e.type === 'value' ? { ...e, value: commandId(e.value) } : e;
}

/**
 * A message with its entries' commands as ids; without the data of a snapshot, which its index and term stand for, and without what RaftLease.tla
 * knows of it besides.
 */
function message(m: RaftMessage): Readonly<Record<string, unknown>> {
  if (m.type === 'RequestVoteRequest') {
    const { permitted: _, ...rest } = m;
    return rest;
  }
  if (m.type === 'AppendEntriesResponse') {
    const { promise: _, ...rest } = m;
    return rest;
  }
  if (m.type === 'AppendEntriesRequest') return { ...m, entries: m.entries.map(shortEntry) };
  if (m.type !== 'InstallSnapshotRequest') return { ...m };
  const { data: _, ...rest } = m;
  return rest;
}

/** Of a leader that does not wait for answers the actions that depend on that say how many entries it sends, which may be none. */
function parameters({ pipelining = false }: RaftConfig, input: joint.Input | TimedInput): Readonly<Record<string, unknown>> {
  switch (input.type) {
    case 'AppendEntries':
      return { j: input.j, ...(pipelining && { n: input.n }) };
    case 'HandleAppendEntriesResponse':
      return { j: input.m.from, ...(pipelining && !input.m.success && { n: 0 }) };
    case 'UpdateTerm':
      return { t: input.t };
    case 'ClientRequest':
      return { v: commandId(input.v) };
    case 'ClientRead':
    case 'LeaseRead':
      return { r: input.r };
    case 'Elapse':
      return { d: input.d };
    default:
      if ('j' in input) return { j: input.j };
      if ('voters' in input) return { voters: input.voters };
      return 'm' in input ? { j: sender(input.m) } : {};
  }
}

/** A message is handled, a timer has its effect, a request is taken; and a leader knows by each heartbeat what is committed. */
function due(
  c: RaftConfig,
  i: string,
  event: ReplicaEvent<RaftMessage>,
  { state, taken }: Taken<RaftState, RaftMessage, joint.Input | TimedInput>,
): readonly joint.Input[] {
  switch (event.type) {
    case 'Receive': {
      const { m } = event;
      return isBetweenServers(c, m) && m.to === i ? [{ type: 'UpdateTerm', t: m.term }, delivery(m)] : [];
    }
    case 'ElectionTimeout':
      return taken.length > 0 ? [] : [{ type: 'Timeout' }, { type: 'ForgetLeader' }];
    case 'HeartbeatTimeout':
      return state.state === 'Leader' ? [{ type: 'AdvanceCommitIndex' }] : [];
    default:
      return 'j' in event && !c.servers.includes(event.j) ? [] : [event];
  }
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
  };
}

/** Raft as a trace log shows it. */
export const tracedRaft: Traced<RaftConfig, RaftState, RaftMessage, joint.Input | TimedInput> = {
  protocol: 'raft',
  constants: (c) => ({
    Server: c.servers,
    InitVoters: c.initVoters,
    InitLearners: c.initLearners,
    PreVote: c.preVote,
    NoOp: c.noOp,
    MaxEntries: c.maxEntries ?? NO_LIMIT,
    ...(c.leases && { ElectionTimeout: c.leases.electionTimeout, LeaseTime: c.leases.leaseTime }),
  }),
  parameters,
  due,
  newVoters: (change) => change,
  handled: (input) => ('m' in input ? input.m : undefined),
  message,
  seen,
  long: (s) => ({ log: items(s.log).map(shortEntry) }),
};
