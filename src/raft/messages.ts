/**
 * The constructors of Raft's messages. Each message is built in one place, because `compare` needs
 * equal messages to have their fields in the same order. Server `i`, whose state is `s`, sends the
 * message to server `j`.
 */
import { match } from 'ts-pattern';
import { type TypeTest, typeTest } from '../core/index.ts';
import { LastIndex, LastTerm, TermAt } from './log.ts';
import type {
  AppendEntriesRequest,
  AppendEntriesResponse,
  Delivery,
  Entry,
  Index,
  InstallSnapshotRequest,
  InstallSnapshotResponse,
  RaftConfig,
  RaftMessage,
  RaftState,
  ReadIndexRequest,
  ReadIndexResponse,
  ReadResponse,
  ServerMessage,
  SnapshotChunkRequest,
  SnapshotChunkResponse,
  TimeoutNowRequest,
  VoteRequest,
  VoteResponse,
} from './types.ts';

/**
 * Raft!VoteRequest. `s` is the state after the action, because the request carries the new term.
 */
export function voteRequest<T extends 'RequestVoteRequest' | 'RequestPreVoteRequest'>(
  type: T,
  i: string,
  s: RaftState,
  j: string,
): VoteRequest<T> {
  return {
    type,
    to: j,
    term: s.currentTerm,
    candidateId: i,
    lastLogIndex: LastIndex(s),
    lastLogTerm: LastTerm(s),
  };
}

/** Raft!VoteResponse. */
export function voteResponse<T extends 'RequestVoteResponse' | 'RequestPreVoteResponse'>(
  type: T,
  i: string,
  s: RaftState,
  j: string,
  voteGranted: boolean,
): VoteResponse<T> {
  return { type, to: j, term: s.currentTerm, from: i, voteGranted };
}

/** Raft!AppendEntriesRequest. */
export function appendEntriesRequest(
  i: string,
  s: RaftState,
  j: string,
  prevLogIndex: Index,
  entries: readonly Entry[],
): AppendEntriesRequest {
  const { currentTerm: term, commitIndex: leaderCommit, reading } = s;
  const { round } = reading;
  const prevLogTerm = TermAt(s, prevLogIndex) ?? 0;
  return {
    type: 'AppendEntriesRequest',
    to: j,
    term,
    leaderId: i,
    prevLogIndex,
    prevLogTerm,
    entries,
    leaderCommit,
    round,
  };
}

/** Raft!AppendEntriesResponse. */
export function appendEntriesResponse(
  i: string,
  s: RaftState,
  j: string,
  success: boolean,
  prevLogIndex: Index,
  matchIndex: Index,
  round: number,
): AppendEntriesResponse {
  return {
    type: 'AppendEntriesResponse',
    to: j,
    term: s.currentTerm,
    from: i,
    success,
    prevLogIndex,
    matchIndex,
    round,
  };
}

/** Raft!InstallSnapshotRequest. */
export function installSnapshotRequest(i: string, s: RaftState, j: string): InstallSnapshotRequest {
  const { lastIncludedIndex, lastIncludedTerm, config, machine } = s.snapshot;
  const data = { config, machine };
  return {
    type: 'InstallSnapshotRequest',
    to: j,
    term: s.currentTerm,
    leaderId: i,
    lastIncludedIndex,
    lastIncludedTerm,
    data,
  };
}

/** Raft!InstallSnapshotResponse. */
export function installSnapshotResponse(
  i: string,
  s: RaftState,
  j: string,
  matchIndex: Index,
): InstallSnapshotResponse {
  return { type: 'InstallSnapshotResponse', to: j, term: s.currentTerm, from: i, matchIndex };
}

/** Raft!TimeoutNowRequest. */
export function timeoutNowRequest(i: string, s: RaftState, j: string): TimeoutNowRequest {
  return { type: 'TimeoutNowRequest', to: j, term: s.currentTerm, leaderId: i };
}

/** Raft!ReadResponse. */
export function readResponse(read: string, index: Index): ReadResponse {
  return { type: 'ReadResponse', term: 0, read, index };
}

/** RaftExtended!ReadIndexRequest. */
export function readIndexRequest(
  i: string,
  s: RaftState,
  j: string,
  read: string,
): ReadIndexRequest {
  return { type: 'ReadIndexRequest', to: j, term: s.currentTerm, from: i, read };
}

/** RaftExtended!ReadIndexResponse. */
export function readIndexResponse(
  i: string,
  s: RaftState,
  j: string,
  read: string,
  index: Index,
): ReadIndexResponse {
  return { type: 'ReadIndexResponse', to: j, term: s.currentTerm, from: i, read, index };
}

/**
 * RaftExtended!SnapshotChunkRequest: at most `size` values of the snapshot, after the first
 * `offset` values.
 */
export function snapshotChunkRequest(
  i: string,
  s: RaftState,
  j: string,
  offset: number,
  size: number,
): SnapshotChunkRequest {
  const { lastIncludedIndex, lastIncludedTerm, config, machine } = s.snapshot;
  const chunk = {
    offset,
    data: machine.slice(offset, offset + size),
    done: offset + size >= machine.length,
  };
  return {
    type: 'SnapshotChunkRequest',
    to: j,
    term: s.currentTerm,
    leaderId: i,
    lastIncludedIndex,
    lastIncludedTerm,
    config,
    ...chunk,
  };
}

/** RaftExtended!SnapshotChunkResponse. */
export function snapshotChunkResponse(
  i: string,
  s: RaftState,
  j: string,
  lastIncludedIndex: Index,
  offset: number,
): SnapshotChunkResponse {
  return {
    type: 'SnapshotChunkResponse',
    to: j,
    term: s.currentTerm,
    from: i,
    lastIncludedIndex,
    offset,
  };
}

/**
 * The server that sent a message. It is the parameter `j` of the action that handles the message.
 */
export function sender(m: ServerMessage): string {
  return match(m)
    .with(
      { type: 'AppendEntriesRequest' },
      { type: 'InstallSnapshotRequest' },
      { type: 'TimeoutNowRequest' },
      (m) => m.leaderId,
    )
    .with({ type: 'AppendEntriesResponse' }, { type: 'InstallSnapshotResponse' }, (m) => m.from)
    .with({ type: 'RequestPreVoteRequest' }, { type: 'RequestVoteRequest' }, (m) => m.candidateId)
    .with({ type: 'RequestPreVoteResponse' }, { type: 'RequestVoteResponse' }, (m) => m.from)
    .with(
      { type: 'ReadIndexRequest' },
      { type: 'ReadIndexResponse' },
      { type: 'SnapshotChunkResponse' },
      (m) => m.from,
    )
    .with({ type: 'SnapshotChunkRequest' }, (m) => m.leaderId)
    .exhaustive();
}

/**
 * True if both the sender and the receiver of a message are in `c.servers`. No action handles any
 * other message.
 */
export function isBetweenServers(c: RaftConfig, m: RaftMessage): m is ServerMessage {
  return m.type !== 'ReadResponse' && c.servers.includes(m.to) && c.servers.includes(sender(m));
}

const is: TypeTest<ServerMessage> = typeTest();

/** The input that makes a server handle a message. */
export function delivery(m: ServerMessage): Delivery {
  return match<ServerMessage, Delivery>(m)
    .when(is('AppendEntriesRequest'), (m) => ({ type: 'HandleAppendEntriesRequest', m }))
    .when(is('AppendEntriesResponse'), (m) => ({ type: 'HandleAppendEntriesResponse', m }))
    .when(is('RequestPreVoteRequest'), (m) => ({ type: 'HandleRequestPreVoteRequest', m }))
    .when(is('RequestPreVoteResponse'), (m) => ({ type: 'HandleRequestPreVoteResponse', m }))
    .when(is('RequestVoteRequest'), (m) => ({ type: 'HandleRequestVoteRequest', m }))
    .when(is('RequestVoteResponse'), (m) => ({ type: 'HandleRequestVoteResponse', m }))
    .when(is('InstallSnapshotRequest'), (m) => ({ type: 'HandleInstallSnapshotRequest', m }))
    .when(is('InstallSnapshotResponse'), (m) => ({
      type: 'HandleInstallSnapshotResponse',
      m,
    }))
    .when(is('TimeoutNowRequest'), (m) => ({ type: 'HandleTimeoutNowRequest', m }))
    .when(is('ReadIndexRequest'), (m) => ({ type: 'HandleReadIndexRequest', m }))
    .when(is('ReadIndexResponse'), (m) => ({ type: 'HandleReadIndexResponse', m }))
    .when(is('SnapshotChunkRequest'), (m) => ({ type: 'HandleSnapshotChunkRequest', m }))
    .when(is('SnapshotChunkResponse'), (m) => ({ type: 'HandleSnapshotChunkResponse', m }))
    .exhaustive();
}
