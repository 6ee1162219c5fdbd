import { match } from 'ts-pattern';
import { none, type TypeTest, typeTest } from '../core/index.ts';
import { Base, LastSlot, Owner, VoteOf } from './log.ts';
import type {
  Ballot,
  Delivery,
  Entry,
  HeartbeatMsg,
  HeartbeatReply,
  Msg1a,
  Msg1b,
  Msg2a,
  Msg2b,
  MultiPaxosConfig,
  MultiPaxosInput,
  MultiPaxosMessage,
  MultiPaxosState,
  ReadResponse,
  ReplicaMessage,
  Slot,
  Snapshot,
  SnapshotChunk,
  Vote,
} from './types.ts';

/**
 * Builds and routes messages. Each message is built in a single place, so that its fields always
 * have the same order.
 */

/** MultiPaxos!Msg1a. */
export function msg1a(to: string, bal: Ballot, first: Slot): Msg1a {
  return { type: '1a', to, bal, first };
}

/** MultiPaxos!Msg1b. */
export function msg1b(
  to: string,
  from: string,
  bal: Ballot,
  first: Slot,
  votes: readonly Vote[],
): Msg1b {
  return { type: '1b', to, from, bal, first, votes };
}

/** MultiPaxos!Msg2a. */
export function msg2a(to: string, bal: Ballot, slot: Slot, val: Entry): Msg2a {
  return { type: '2a', to, bal, slot, val };
}

/** MultiPaxos!Msg2b. */
export function msg2b(to: string, from: string, bal: Ballot, slot: Slot): Msg2b {
  return { type: '2b', to, from, bal, slot };
}

/** MultiPaxos!HeartbeatMsg. */
export function heartbeat(to: string, bal: Ballot, commit: Slot, round: number): HeartbeatMsg {
  return { type: 'Heartbeat', to, bal, commit, round };
}

/** MultiPaxos!HeartbeatReply. */
export function heartbeatReply(
  to: string,
  from: string,
  bal: Ballot,
  round: number,
  missing: Slot,
): HeartbeatReply {
  return { type: 'HeartbeatReply', to, from, bal, round, missing };
}

/** MultiPaxos!ReadResponse. */
export function readResponse(read: string, index: Slot): ReadResponse {
  return { type: 'ReadResponse', bal: 0, read, index };
}

/** MultiPaxosExtended!SnapshotChunk. */
export function snapshotChunk(
  c: MultiPaxosConfig,
  to: string,
  from: string,
  { machine, ...rest }: Snapshot,
  offset: number,
): SnapshotChunk {
  const data = machine.slice(offset, offset + (c.chunkSize ?? machine.length));
  return {
    type: 'SnapshotChunk',
    to,
    from,
    ...rest,
    offset,
    data,
    done: offset + data.length >= machine.length,
  };
}

/** Builds one message for each server except i. */
export function toOthers<M>(
  c: MultiPaxosConfig,
  i: string,
  message: (j: string) => M,
): readonly M[] {
  return c.replicas.filter((j) => j !== i).map(message);
}

/** The accept requests for the leader's own votes in the slots from `first` to `last`. */
export function requests(
  to: string,
  s: MultiPaxosState,
  first: Slot,
  last: Slot,
): readonly Msg2a[] {
  const sent: Msg2a[] = [];
  for (let slot = Math.max(first, Base(s) + 1); slot <= Math.min(last, LastSlot(s)); slot++) {
    const { val } = VoteOf(s, slot);
    if (val !== undefined) sent.push(msg2a(to, s.maxBal, slot, val));
  }
  return sent;
}

/**
 * The sender of a message. Requests have no `from` field, because they come from the owner of their
 * ballot.
 */
export function sender(c: MultiPaxosConfig, m: ReplicaMessage): string | undefined {
  return 'from' in m ? m.from : Owner(c, m.bal);
}

/**
 * Whether both the sender and the receiver are known servers. No action handles any other message.
 */
export function isBetweenReplicas(c: MultiPaxosConfig, m: MultiPaxosMessage): m is ReplicaMessage {
  return (
    m.type !== 'ReadResponse' &&
    c.replicas.includes(m.to) &&
    c.replicas.includes(sender(c, m) ?? '')
  );
}

const is: TypeTest<ReplicaMessage> = typeTest();

/** The input that handles a message. */
export function delivery(message: ReplicaMessage): Delivery {
  return match<ReplicaMessage, Delivery>(message)
    .when(is('2a'), (m) => ({ type: 'Phase2b', m }))
    .when(is('2b'), (m) => ({ type: 'ReceiveAccepted', m }))
    .when(is('Heartbeat'), (m) => ({ type: 'HandleHeartbeat', m }))
    .when(is('HeartbeatReply'), (m) => ({ type: 'HandleHeartbeatReply', m }))
    .when(is('1a'), (m) => ({ type: 'Phase1b', m }))
    .when(is('1b'), (m) => ({ type: 'ReceivePromise', m }))
    .when(is('Snapshot'), (m) => ({ type: 'InstallSnapshot', m }))
    .when(is('HandOver'), (m) => ({ type: 'Phase1a', m }))
    .when(is('SnapshotChunk'), (m) => ({ type: 'ReceiveChunk', m }))
    .when(is('ChunkRequest'), (m) => ({ type: 'SendChunk', m }))
    .when(is('ReadIndexRequest'), (m) => ({ type: 'HandleReadIndexRequest', m }))
    .when(is('ReadIndexResponse'), (m) => ({ type: 'HandleReadIndexResponse', m }))
    .exhaustive();
}

/** Whether a message can ask about slots that its receiver has already replaced with a snapshot. */
export function asksForSlots(m: ReplicaMessage): m is Msg1a | HeartbeatReply {
  return m.type === '1a' || m.type === 'HeartbeatReply';
}

/**
 * All inputs that a message in flight makes possible. `HandOver` adds none, because a server may
 * start a ballot at any time.
 */
export function delivered(c: MultiPaxosConfig, m: MultiPaxosMessage): readonly MultiPaxosInput[] {
  if (!isBetweenReplicas(c, m) || m.type === 'HandOver') return none();
  return asksForSlots(m) ? [{ type: 'SendSnapshot', m }, delivery(m)] : [delivery(m)];
}
