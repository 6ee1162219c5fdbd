/**
 * The actions of spec/raft/RaftLease.tla: reads by lease (thesis 6.4.1 and 4.2.3). With leases,
 * each `Timed` action replaces the action of Raft.tla that it calls. A server never reads a clock.
 * Instead, `Elapse` tells it how much time has passed.
 */
import { none, type Step, update } from '../core/index.ts';
import {
  AnswerReads,
  HandleAppendEntriesRequest,
  HandleAppendEntriesResponse,
  HandleRequestPreVoteRequest,
  HandleRequestVoteRequest,
  HandleTimeoutNowRequest,
  LoseQuorum,
  Restart,
  Retire,
  SendTimeoutNow,
  StartReadRound,
  Timeout,
  UpdateTerm,
} from './all-actions.ts';
import { readResponse } from './messages.ts';
import type {
  AppendEntriesRequest,
  AppendEntriesResponse,
  Lease,
  LeaseTimes,
  RaftConfig,
  RaftDurable,
  RaftMessage,
  RaftOutcome,
  RaftState,
  Term,
  TimeoutNowRequest,
  VoteRequest,
} from './types.ts';

/** RaftLease!NoLease: the `lease` of a new leader, and of every server that is not a leader. */
export const NoLease: Lease = { left: 0, claim: 0, yielded: false };

/** The times of server i, if it runs with leases. */
export function leaseTimesOf(c: RaftConfig, i: string): LeaseTimes | undefined {
  return c.leasesOf === undefined ? c.leases : c.leasesOf[i];
}

function promiseOf(s: RaftState): number {
  return s.promise ?? 0;
}

export function leaseOf(s: RaftState): Lease {
  return s.lease ?? NoLease;
}

/** The result of an action of Raft.tla, with these fields of the lease changed as well. */
function withLease(
  result: Step<RaftState, RaftMessage>,
  changes: Partial<Lease>,
): Step<RaftState, RaftMessage> {
  return {
    ...result,
    state: update(result.state, { lease: update(leaseOf(result.state), changes) }),
  };
}

/** RaftLease!After. Counts a remaining time down, but not below 0. */
function After(left: number, passed: number): number {
  return Math.max(0, left - passed);
}

/** RaftLease!Elapse, for one server. Its clock has advanced by `d`. */
export function Elapse(s: RaftState, d: number): Step<RaftState, RaftMessage> {
  const lease = leaseOf(s);
  const state = update(s, { promise: After(promiseOf(s), d) });
  return withLease(
    { state, send: none() },
    { left: After(lease.left, d), claim: After(lease.claim, d) },
  );
}

// Promises. A server that has heard from a leader promises not to vote for an election timeout.

/**
 * RaftLease!TimedTimeout. A server does not run for election during its promise, because a
 * candidate votes for itself.
 */
export function TimedTimeout(c: RaftConfig, i: string, s: RaftState): RaftOutcome {
  if (promiseOf(s) > 0) return undefined;
  const result = Timeout(c, i, s);
  if (result === undefined) return undefined;
  return result;
}

/**
 * RaftLease!TimedHandleRequestPreVoteRequest. A server ignores PreVote requests during its promise,
 * because it would not vote.
 */
export function TimedHandleRequestPreVoteRequest(
  i: string,
  s: RaftState,
  m: VoteRequest<'RequestPreVoteRequest'>,
): RaftOutcome {
  if (promiseOf(s) > 0) return undefined;
  const result = HandleRequestPreVoteRequest(i, s, m);
  if (result === undefined) return undefined;
  return result;
}

/**
 * RaftLease!TimedHandleRequestVoteRequest. During its promise, a server votes only for a successor
 * that the leader has chosen.
 */
export function TimedHandleRequestVoteRequest(
  i: string,
  s: RaftState,
  m: VoteRequest<'RequestVoteRequest'>,
): RaftOutcome {
  const result = HandleRequestVoteRequest(i, s, m);
  if (result === undefined) return undefined;
  if (result.state.votedFor !== s.votedFor && promiseOf(s) > 0 && m.permitted !== true)
    return undefined;
  return result;
}

/**
 * RaftLease!TimedHandleAppendEntriesRequest. Each request from the leader renews the follower's
 * promise. The reply states the length of the promise, so that the leader can recognize a follower
 * that runs without leases.
 */
export function TimedHandleAppendEntriesRequest(
  times: LeaseTimes,
  i: string,
  s: RaftState,
  m: AppendEntriesRequest,
): RaftOutcome {
  const result = HandleAppendEntriesRequest(i, s, m);
  if (result === undefined) return undefined;
  const promise = times.electionTimeout;
  const withPromise = (sent: RaftMessage): RaftMessage =>
    sent.type === 'AppendEntriesResponse' ? { ...sent, promise } : sent;
  const { state } = result;
  return {
    state: state.leaderId === m.leaderId ? update(state, { promise }) : state,
    send: result.send.map(withPromise),
  };
}

/**
 * RaftLease!TimedRestart. Promises are not durable, so a server that restarts assumes that it has
 * just made one.
 */
export function TimedRestart(c: RaftConfig, i: string, d: RaftDurable): RaftState {
  return { ...Restart(c, d), promise: leaseTimesOf(c, i)?.electionTimeout ?? 0, lease: NoLease };
}

// Leases. A leader whose round of reads was confirmed by a majority answers further reads at once.

/**
 * RaftLease!TimedStartReadRound. A lease counts from the start of the round, because every promise
 * that confirms it is made later.
 */
export function TimedStartReadRound(times: LeaseTimes, i: string, s: RaftState): RaftOutcome {
  const result = StartReadRound(i, s);
  if (result === undefined) return undefined;
  return withLease(result, { claim: leaseOf(s).yielded ? 0 : times.leaseTime });
}

/**
 * RaftLease!TimedHandleAppendEntriesResponse. A reply without a long enough promise confirms the
 * reads, but the round gives no lease.
 */
export function TimedHandleAppendEntriesResponse(
  c: RaftConfig,
  times: LeaseTimes,
  s: RaftState,
  m: AppendEntriesResponse,
): RaftOutcome {
  const result = HandleAppendEntriesResponse(s, m, c);
  if (result === undefined) return undefined;
  return (m.promise ?? 0) >= times.electionTimeout ? result : withLease(result, { claim: 0 });
}

/**
 * RaftLease!TimedAnswerReads. A majority has confirmed the round and promised not to vote, so the
 * claim becomes the lease.
 */
export function TimedAnswerReads(s: RaftState): RaftOutcome {
  const result = AnswerReads(s);
  if (result === undefined) return undefined;
  return withLease(result, { left: leaseOf(s).claim, claim: 0 });
}

/**
 * RaftLease!LeaseRead. The leader answers at once, because no other server can have committed
 * anything during its lease.
 */
export function LeaseRead(s: RaftState, r: string): RaftOutcome {
  if (leaseOf(s).left === 0) return undefined;
  if (s.commitIndex !== s.lastApplied) return undefined;
  return { state: s, send: [readResponse(r, s.lastApplied)] };
}

/**
 * RaftLease!TimedReconfigure. A leader that changes the voters gives up its lease, because the new
 * voters may have promised nothing.
 */
export function TimedReconfigure(change: RaftOutcome): RaftOutcome {
  return change?.state.lease === undefined ? change : withLease(change, { left: 0, claim: 0 });
}

/**
 * RaftLease!TimedSendTimeoutNow. A leader that sends TimeoutNow gives up leases for the rest of its
 * term, because the message may still arrive after the leader has aborted the transfer.
 */
export function TimedSendTimeoutNow(i: string, s: RaftState, j: string): RaftOutcome {
  const result = SendTimeoutNow(i, s, j);
  if (result === undefined) return undefined;
  return withLease(result, { ...NoLease, yielded: true });
}

/**
 * RaftLease!TimedHandleTimeoutNowRequest. The successor marks its vote requests as permitted, so
 * that promises do not block them.
 */
export function TimedHandleTimeoutNowRequest(
  c: RaftConfig,
  i: string,
  s: RaftState,
  m: TimeoutNowRequest,
): RaftOutcome {
  const result = HandleTimeoutNowRequest(c, i, s, m);
  if (result === undefined) return undefined;
  const permit = (sent: RaftMessage): RaftMessage =>
    sent.type === 'RequestVoteRequest' ? { ...sent, permitted: true as const } : sent;
  return { ...result, send: result.send.map(permit) };
}

/** RaftLease!TimedUpdateTerm. A leader that is deposed loses its lease. */
export function TimedUpdateTerm(c: RaftConfig, s: RaftState, t: Term): RaftOutcome {
  const result = UpdateTerm(c, s, t);
  if (result === undefined) return undefined;
  return withLease(result, NoLease);
}

/** RaftLease!TimedRetire. A leader that steps down loses its lease. */
export function TimedRetire(c: RaftConfig, i: string, s: RaftState): RaftOutcome {
  const result = Retire(c, i, s);
  if (result === undefined) return undefined;
  return withLease(result, NoLease);
}

/**
 * RaftLease!TimedLoseQuorum. A leader that steps down loses its lease, because it may vote for
 * another server at once.
 */
export function TimedLoseQuorum(
  c: RaftConfig,
  i: string,
  s: RaftState,
  heard: readonly string[],
): RaftOutcome {
  const result = LoseQuorum(c, i, s, heard);
  if (result === undefined) return undefined;
  return withLease(result, NoLease);
}
