/** The actions of spec/raft/Raft.tla for PreVote, leadership transfer and CheckQuorum. */

import { insert, none, update } from '../core/index.ts';
import { StartElection } from './actions.ts';
import { CheckQuorum, PreVote } from './constants.ts';
import {
  Config,
  Decides,
  LastIndex,
  MayBeNeeded,
  matchIndexOf,
  StopLeading,
  UpToDate,
  Voters,
} from './log.ts';
import { timeoutNowRequest, voteResponse } from './messages.ts';
import type {
  RaftConfig,
  RaftOutcome,
  RaftState,
  TimeoutNowRequest,
  VoteRequest,
  VoteResponse,
} from './types.ts';

/**
 * Raft!ForgetLeader, thesis 4.2.2 and 9.6. The election timer runs out on a server that is not a
 * voter in its own log. The server forgets its leader, because it would otherwise refuse every
 * PreVote, and a candidate with a newer configuration may need its vote.
 */
export function ForgetLeader(c: RaftConfig, i: string, s: RaftState): RaftOutcome {
  if (!PreVote(c)) return undefined;
  if (s.leaderId === undefined) return undefined;
  if (s.state === 'Leader') return undefined;
  if (MayBeNeeded(i, s)) return undefined;
  return { state: update(s, { leaderId: undefined }), send: none() };
}

/**
 * Raft!BecomeCandidate, thesis 9.6. A majority has granted the PreVote, so the server starts the
 * real election.
 */
export function BecomeCandidate(i: string, s: RaftState): RaftOutcome {
  if (s.state !== 'PreCandidate') return undefined;
  if (!Decides(s.votesGranted, Config(s))) return undefined;
  return StartElection(i, s);
}

/**
 * Raft!HandleRequestPreVoteRequest, thesis 9.6. The server grants a PreVote if it knows no leader
 * and the sender's log is up to date. Its state does not change, because a PreVote is not a
 * promise.
 */
export function HandleRequestPreVoteRequest(
  i: string,
  s: RaftState,
  m: VoteRequest<'RequestPreVoteRequest'>,
): RaftOutcome {
  if (m.term > s.currentTerm) return undefined;
  const granted =
    m.term === s.currentTerm &&
    s.leaderId === undefined &&
    UpToDate(s, m.lastLogIndex, m.lastLogTerm);
  return { state: s, send: [voteResponse('RequestPreVoteResponse', i, s, m.candidateId, granted)] };
}

/** Raft!HandleRequestPreVoteResponse, thesis 9.6. A pre-candidate counts a PreVote. */
export function HandleRequestPreVoteResponse(
  s: RaftState,
  m: VoteResponse<'RequestPreVoteResponse'>,
): RaftOutcome {
  if (m.term !== s.currentTerm) return undefined;
  if (s.state !== 'PreCandidate') return undefined;
  if (!m.voteGranted) return undefined;
  return { state: update(s, { votesGranted: insert(s.votesGranted, m.from) }), send: none() };
}

/**
 * Raft!TransferLeadership, thesis 3.10. The leader chooses j as its successor and stops accepting
 * commands.
 */
export function TransferLeadership(
  _c: RaftConfig,
  i: string,
  s: RaftState,
  j: string,
): RaftOutcome {
  if (s.state !== 'Leader') return undefined;
  if (j === i || !Voters(s).includes(j)) return undefined;
  if (s.transferee !== undefined) return undefined;
  return { state: { ...s, transferee: j }, send: none() };
}

/**
 * Raft!SendTimeoutNow, thesis 3.10. Once the successor has the whole log, the leader tells it to
 * start an election.
 */
export function SendTimeoutNow(i: string, s: RaftState, j: string): RaftOutcome {
  if (s.transferee !== j) return undefined;
  if (matchIndexOf(s, j) !== LastIndex(s)) return undefined;
  return { state: s, send: [timeoutNowRequest(i, s, j)] };
}

/**
 * Raft!AbortTransfer, thesis 3.10. The transfer took too long, so the leader accepts commands
 * again.
 */
export function AbortTransfer(s: RaftState): RaftOutcome {
  if (s.transferee === undefined) return undefined;
  return { state: { ...s, transferee: undefined }, send: none() };
}

/**
 * Raft!HandleTimeoutNowRequest, thesis 3.10. The server starts an election without PreVote, because
 * its leader asked for it.
 */
export function HandleTimeoutNowRequest(
  _c: RaftConfig,
  i: string,
  s: RaftState,
  m: TimeoutNowRequest,
): RaftOutcome {
  if (m.term !== s.currentTerm) return undefined;
  if (s.state !== 'Follower') return undefined;
  return StartElection(i, s);
}

/**
 * Raft!LoseQuorum, thesis 6.2. During the last election timeout, the leader has heard only from the
 * servers in `heard`. They are not a quorum, so it steps down, and its heartbeats no longer prevent
 * an election. It keeps its term and its vote.
 */
export function LoseQuorum(
  c: RaftConfig,
  i: string,
  s: RaftState,
  heard: readonly string[],
): RaftOutcome {
  if (!CheckQuorum(c)) return undefined;
  if (s.state !== 'Leader') return undefined;
  if (Decides([...heard, i], Config(s))) return undefined;
  return {
    state: { ...s, state: 'Follower', leaderId: undefined, ...StopLeading(c) },
    send: none(),
  };
}
