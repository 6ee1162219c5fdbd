import { match } from 'ts-pattern';
import { type List, none, type TypeTest, typeTest } from '../core/index.ts';
import { MaxEntries, PositionTerm } from './constants.ts';
import { Base, Id, LastIndex, LastPosition, Positions, Retained } from './log.ts';
import type {
  Delivery,
  Entry,
  HeartbeatRequest,
  HeartbeatResponse,
  Index,
  MemberMessage,
  PullEntriesRequest,
  PullEntriesResponse,
  PullRaftConfig,
  PullRaftMessage,
  PullRaftState,
  ReadResponse,
  RequestVoteRequest,
  RequestVoteResponse,
  StepUpRequest,
  UpdatePositionRequest,
} from './types.ts';

/**
 * The messages, and the actions that handle them. Each message has one constructor, because
 * `compare` depends on the order of fields. In a constructor, `s` is the state of the sender i.
 */

/**
 * PullRaft!RequestVoteRequest and PullRaftReconfig!VoteRequest. `s` is the state after the action,
 * so it has the new term.
 */
export function requestVoteRequest(
  i: string,
  s: PullRaftState,
  j: string,
  dryRun: boolean,
): RequestVoteRequest {
  const m: RequestVoteRequest = {
    type: 'RequestVoteRequest',
    to: j,
    from: i,
    term: s.currentTerm,
    dryRun,
    position: LastPosition(s),
  };
  return s.config === undefined ? m : { ...m, config: Id(s.config) };
}

/** PullRaft!RequestVoteResponse. */
export function requestVoteResponse(
  i: string,
  s: PullRaftState,
  j: string,
  dryRun: boolean,
  voteGranted: boolean,
): RequestVoteResponse {
  return { type: 'RequestVoteResponse', to: j, from: i, term: s.currentTerm, dryRun, voteGranted };
}

/** PullRaft!PullEntriesRequest. Unlike Raft's AppendEntries, it carries no term. */
export function pullEntriesRequest(
  i: string,
  s: PullRaftState,
  j: string,
  exclusive: boolean,
): PullEntriesRequest {
  return { type: 'PullEntriesRequest', to: j, from: i, term: 0, index: LastIndex(s), exclusive };
}

/** The entries from index n to `last`, of a list whose first entry follows the index `before`. */
function between(list: List<Entry>, before: Index, n: Index, last: Index): readonly Entry[] {
  return list.slice(Math.max(0, n - before - 1), Math.max(0, last - before));
}

/**
 * PullRaftInitialSync!EntriesResponse: the entries from index n to `last`. The entry before the
 * oldest one that the server has is sent without its value, which is enough because the receiver
 * only compares its term.
 */
function entriesFrom(s: PullRaftState, n: Index, last: Index): readonly Entry[] {
  const { after, entries } = Retained(s);
  const compared = n === after.index ? [{ term: after.term }] : [];
  return [
    ...compared,
    ...between(entries, after.index, n, last),
    ...between(s.log, Base(s), n, last),
  ];
}

/**
 * PullRaft!PullEntriesResponse, or PullRaftInitialSync!SnapshotResponse if the requested entries
 * have been compacted.
 */
export function pullEntriesResponse(
  c: PullRaftConfig,
  i: string,
  s: PullRaftState,
  j: string,
  index: Index,
  exclusive: boolean,
): PullEntriesResponse {
  const { currentTerm: term, commitPoint, rollbackId, syncSource } = s;
  const first = exclusive ? index + 1 : Math.max(index, 1);
  const last = Math.min(index + MaxEntries(c), LastIndex(s));
  const snapshot = index < Retained(s).after.index ? s.snapshot : undefined;
  const entries: readonly Entry[] = snapshot === undefined ? entriesFrom(s, first, last) : none();
  const answer = {
    type: 'PullEntriesResponse',
    to: j,
    from: i,
    term,
    index,
    exclusive,
    entries,
  } as const;
  const metadata = {
    position: LastPosition(s),
    commitPoint,
    rollbackId,
    primary: s.state === 'Primary',
  };
  const whole =
    syncSource === undefined ? { ...answer, ...metadata } : { ...answer, ...metadata, syncSource };
  return snapshot === undefined ? whole : { ...whole, snapshot };
}

/** PullRaft!UpdatePositionRequest. */
export function updatePositionRequest(
  c: PullRaftConfig,
  i: string,
  s: PullRaftState,
  j: string,
): UpdatePositionRequest {
  const term = PositionTerm(c) ? s.currentTerm : 0;
  return { type: 'UpdatePositionRequest', to: j, from: i, term, positions: Positions(i, s) };
}

/** PullRaft!HeartbeatRequest. It carries the round of reads that the primary is confirming. */
export function heartbeatRequest(i: string, s: PullRaftState, j: string): HeartbeatRequest {
  const { currentTerm: term, commitPoint, reading } = s;
  const { round } = reading;
  return {
    type: 'HeartbeatRequest',
    to: j,
    from: i,
    term,
    position: LastPosition(s),
    commitPoint,
    round,
  };
}

/** PullRaft!HeartbeatResponse. */
export function heartbeatResponse(
  i: string,
  s: PullRaftState,
  j: string,
  round: number,
): HeartbeatResponse {
  const { currentTerm: term, commitPoint } = s;
  return {
    type: 'HeartbeatResponse',
    to: j,
    from: i,
    term,
    position: LastPosition(s),
    commitPoint,
    round,
  };
}

/** PullRaft!StepUpRequest. */
export function stepUpRequest(i: string, s: PullRaftState, j: string): StepUpRequest {
  return { type: 'StepUpRequest', to: j, from: i, term: s.currentTerm };
}

/** PullRaft!ReadResponse. */
export function readResponse(r: string, i: string, s: PullRaftState): ReadResponse {
  return { type: 'ReadResponse', from: i, term: 0, read: r, index: s.commitPoint.index };
}

/**
 * True if both the sender and the receiver are servers of the replica set. A server ignores any
 * other message.
 */
export function isBetweenMembers(c: PullRaftConfig, m: PullRaftMessage): m is MemberMessage {
  return m.type !== 'ReadResponse' && c.servers.includes(m.to) && c.servers.includes(m.from);
}

const is: TypeTest<MemberMessage> = typeTest();

/**
 * The inputs that can handle a message. A sync source's response has several, and their guards
 * decide which one applies.
 */
export function inputs(message: MemberMessage): readonly Delivery[] {
  return match(message)
    .returnType<readonly Delivery[]>()
    .when(is('RequestVoteRequest'), (m) => [{ type: 'HandleRequestVoteRequest', m }])
    .when(is('RequestVoteResponse'), (m) => [{ type: 'HandleRequestVoteResponse', m }])
    .when(is('PullEntriesRequest'), (m) => [{ type: 'HandlePullEntriesRequest', m }])
    .when(is('PullEntriesResponse'), (m) => [
      { type: 'HandlePullEntriesResponse', m },
      { type: 'Rollback', m },
      { type: 'LeaveSyncSource', m },
      ...(m.snapshot === undefined ? [] : [{ type: 'InitialSync', m } as const]),
    ])
    .when(is('UpdatePositionRequest'), (m) => [{ type: 'HandleUpdatePositionRequest', m }])
    .when(is('HeartbeatRequest'), (m) => [
      { type: 'HandleHeartbeatRequest', m },
      { type: 'ReturnToSecondary', m },
    ])
    .when(is('HeartbeatResponse'), (m) => [{ type: 'HandleHeartbeatResponse', m }])
    .when(is('StepUpRequest'), (m) => [{ type: 'HandleStepUpRequest', m }])
    .when(is('ConfigRequest'), (m) => [{ type: 'HandleConfigRequest', m }])
    .when(is('ConfigResponse'), (m) => [{ type: 'HandleConfigResponse', m }])
    .exhaustive();
}
