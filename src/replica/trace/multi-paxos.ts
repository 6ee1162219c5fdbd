/**
 * Formats MultiPaxos for trace logs, with the names of MultiPaxos.tla and the abbreviations of
 * TraceMultiPaxos.tla.
 */

import { items, type Taken } from '../../core/index.ts';
import { Alpha, MaxEntries, Order } from '../../multi-paxos/constants.ts';
import {
  Base,
  delivered,
  type Entry,
  IsSettled,
  isFromRemovedReplica,
  LastSlot,
  type Members,
  type MultiPaxosConfig,
  type MultiPaxosInput,
  type MultiPaxosMessage,
  type MultiPaxosState,
  mayRunForElection,
  PlaceOf,
  sender,
  type Vote,
} from '../../multi-paxos/index.ts';
import type { ReplicaEvent } from '../contract/runnable.ts';
import { commandId, type Traced } from './tracer.ts';

/**
 * Encodes members as one string, with commas around each voter and semicolons around each learner.
 */
function shortMembers({ voters, learners }: Members): string {
  return `,${voters.map((name) => `${name},`).join('')}${learners.map((name) => `;${name};`).join('')}`;
}

/** Encodes a command or a no-op as a value of the specification. */
function shortEntry(e: Entry): string {
  if (e.type === 'noop') return 'NoOp';
  return e.members === undefined ? commandId(e.value) : shortMembers(e.members);
}

function shortVote(vote: Vote): unknown {
  return { bal: vote.bal, val: vote.val === undefined ? 'Nil' : shortEntry(vote.val) };
}

/** A snapshot's data is omitted, because its slot identifies it. */
function message(m: MultiPaxosMessage): Readonly<Record<string, unknown>> {
  if (m.type === 'Snapshot') {
    const { machine: _, members, ...rest } = m;
    return members === undefined ? rest : { ...rest, members: shortMembers(members) };
  }
  if (m.type === '1b') return { ...m, votes: m.votes.map(shortVote) };
  return m.type === '2a' ? { ...m, val: shortEntry(m.val) } : { ...m };
}

function parameters(
  c: MultiPaxosConfig,
  input: MultiPaxosInput,
): Readonly<Record<string, unknown>> {
  switch (input.type) {
    case 'Propose':
      return { v: input.members === undefined ? commandId(input.v) : shortMembers(input.members) };
    case 'ClientRead':
    case 'FollowerRead':
      return { r: input.r };
    case 'Phase1b':
    case 'HandleHeartbeat':
      return { b: input.m.bal };
    case 'Phase2b':
      return { b: input.m.bal, s: input.m.slot };
    case 'LoseQuorum':
      return { heard: input.heard };
    case 'HandOver':
      return { j: input.j };
    case 'ReceivePromise':
    case 'HandleHeartbeatReply':
    case 'InstallSnapshot':
      return { j: input.m.from };
    case 'SendSnapshot':
      return { j: sender(c, input.m) };
    case 'ReceiveAccepted':
      return { j: input.m.from, s: input.m.slot };
    default:
      return {};
  }
}

/**
 * The actions that an event requires, if they are enabled. Trace validation reports a replica that
 * skips one.
 */
function due(
  c: MultiPaxosConfig,
  i: string,
  event: ReplicaEvent<MultiPaxosMessage>,
  { state }: Taken<MultiPaxosState, MultiPaxosMessage, MultiPaxosInput>,
): readonly MultiPaxosInput[] {
  switch (event.type) {
    case 'Receive':
      return event.m.to === i && !isFromRemovedReplica(c, state, event.m)
        ? delivered(c, event.m)
        : [];
    case 'ElectionTimeout':
      return mayRunForElection(c, i, state) ? [{ type: 'Phase1a' }] : [];
    case 'HeartbeatTimeout':
      return state.phase === 'lead' ? [{ type: 'Commit' }] : [];
    case 'ClientRequest':
      return [{ type: 'Propose', v: event.v }];
    case 'ClientRead':
      return [event];
    case 'TakeSnapshot':
      // TraceMultiPaxos!TraceIsSettled allows more snapshots than a replica takes.
      return IsSettled(c, state) ? [{ type: 'TakeSnapshot' }] : [];
    case 'TransferLeadership':
      return [{ type: 'HandOver', j: event.j }];
    default:
      return [];
  }
}

function seen(s: MultiPaxosState, c?: MultiPaxosConfig): Readonly<Record<string, unknown>> {
  const { queue, batch, round, acks, current = [], heard = [] } = s.reading;
  return {
    maxBal: s.maxBal,
    base: Base(s),
    lastSlot: LastSlot(s),
    lastVote: s.votes.at(-1)?.bal ?? 0,
    commit: s.commit,
    phase: s.phase,
    promised: s.promised,
    best: s.phase === 'prepare' || s.best.length > 0 ? Base(s) + s.best.length : 0,
    acks: s.acks.length,
    reading: { queue, batch, round, acks },
    current,
    heard,
    ...(c?.followerReads === true && { asking: s.asking ?? [], waiting: s.waiting ?? [] }),
  };
}

export const tracedMultiPaxos: Traced<
  MultiPaxosConfig,
  MultiPaxosState,
  MultiPaxosMessage,
  MultiPaxosInput
> = {
  protocol: 'multi-paxos',
  constants: (c) => ({
    Replica: c.replicas,
    Order: Order(c),
    MaxEntries: MaxEntries(c),
    ...(Alpha(c) !== undefined && {
      Alpha: Alpha(c),
      FirstVoters: c.voters ?? c.replicas,
      Place: Object.fromEntries(c.replicas.map((name) => [name, PlaceOf(c, name)])),
    }),
    ...(c.acceptSize !== undefined && {
      AcceptSize: c.acceptSize,
      PrepareSize: c.prepareSize ?? c.acceptSize,
    }),
  }),
  names: ['Replica', 'Place'],
  parameters,
  restart: (s) => ({ n: s.commit }),
  due,
  handled: (input) => ('m' in input ? input.m : undefined),
  message,
  seen,
  long: (s) => ({ votes: items(s.votes).map(shortVote) }),
};
