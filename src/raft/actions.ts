/**
 * Figure 2: the actions in Part 1 of spec/raft/Raft.tla, one function for each, with the same names
 * and in the same order. The extensions are in leadership.ts, reads.ts, snapshots.ts and
 * members.ts.
 *
 * Each guard is one early `return undefined`, in the order of the conjuncts. `c` holds the
 * constants, and `s` is the state of server `i`. Where the specification says `\E m \in msgs`, the
 * function takes `m`, and the caller must pass a message that was sent to this server.
 *
 * "Figure 2" and "section 5.2" refer to Diego Ongaro and John Ousterhout, "In Search of an
 * Understandable Consensus Algorithm" (extended version, 2014). "Thesis 6.4" refers to Diego
 * Ongaro, "Consensus: Bridging Theory and Practice" (2014).
 */

import { append, castDraft, compare, insert, none, produce, update } from '../core/index.ts';
import { MaxEntries, NoOp, Pipelining, PreVote } from './constants.ts';
import {
  Base,
  Committable,
  Config,
  Decides,
  Electors,
  EntryAt,
  forEveryServer,
  IsPipelined,
  LastIndex,
  LogOk,
  MayBeNeeded,
  Members,
  Merged,
  matchIndexOf,
  nextIndexOf,
  StopLeading,
  UpToDate,
} from './log.ts';
import {
  appendEntriesRequest,
  appendEntriesResponse,
  voteRequest,
  voteResponse,
} from './messages.ts';
import type {
  AppendEntriesRequest,
  AppendEntriesResponse,
  Index,
  RaftConfig,
  RaftDurable,
  RaftOutcome,
  RaftState,
  Term,
  Value,
  VoteRequest,
  VoteResponse,
} from './types.ts';

/**
 * Raft!UpdateTerm, Figure 2, all servers. A server that sees a higher term in a message adopts that
 * term and becomes a follower. The message stays in the network, and another action handles it.
 */
export function UpdateTerm(c: RaftConfig, s: RaftState, t: Term): RaftOutcome {
  if (t <= s.currentTerm) return undefined;
  const state: RaftState = {
    ...s,
    currentTerm: t,
    votedFor: undefined,
    state: 'Follower',
    leaderId: undefined,
    votesGranted: none(),
    ...StopLeading(c),
  };
  return { state, send: none(), keep: true };
}

// Elections, section 5.2.

/** `Electors(Config(i)) \ {i}`. */
function otherElectors(i: string, s: RaftState): readonly string[] {
  return Electors(Config(s)).filter((j) => j !== i);
}

/**
 * Raft!StartElection, Figure 2, candidates. The server becomes a candidate in the next term, votes
 * for itself, and requests votes.
 */
export function StartElection(i: string, s: RaftState): RaftOutcome {
  const state: RaftState = {
    ...s,
    currentTerm: s.currentTerm + 1,
    votedFor: i,
    state: 'Candidate',
    leaderId: undefined,
    votesGranted: [i],
  };
  return {
    state,
    send: otherElectors(i, s).map((j) => voteRequest('RequestVoteRequest', i, state, j)),
  };
}

/**
 * Raft!Timeout, section 5.2 and thesis 9.6. The election timer runs out. With PreVote, the server
 * first asks whether it would be elected and keeps its term, so that a server that was cut off does
 * not depose the leader when it returns.
 */
export function Timeout(c: RaftConfig, i: string, s: RaftState): RaftOutcome {
  if (s.state === 'Leader') return undefined;
  if (!MayBeNeeded(i, s)) return undefined;
  if (!PreVote(c)) return StartElection(i, s);
  const votesGranted = compare(s.votesGranted, [i]) === 0 ? s.votesGranted : [i];
  const state = update(s, { state: 'PreCandidate', leaderId: undefined, votesGranted });
  return {
    state,
    send: otherElectors(i, s).map((j) => voteRequest('RequestPreVoteRequest', i, state, j)),
  };
}

/**
 * Raft!HandleRequestVoteRequest, Figure 2, RequestVote, receiver. The server (1) refuses a request
 * from an old term, and (2) votes for at most one candidate per term, whose log must be up to date.
 * The caller restarts the election timer after a vote.
 */
export function HandleRequestVoteRequest(
  i: string,
  s: RaftState,
  m: VoteRequest<'RequestVoteRequest'>,
): RaftOutcome {
  if (m.term > s.currentTerm) return undefined;
  const mayVote = s.votedFor === undefined || s.votedFor === m.candidateId;
  const granted = m.term === s.currentTerm && mayVote && UpToDate(s, m.lastLogIndex, m.lastLogTerm);
  const state = granted ? update(s, { votedFor: m.candidateId }) : s;
  return { state, send: [voteResponse('RequestVoteResponse', i, s, m.candidateId, granted)] };
}

/**
 * Raft!HandleRequestVoteResponse, section 5.2. A candidate counts a vote that was given in its
 * current term.
 */
export function HandleRequestVoteResponse(
  s: RaftState,
  m: VoteResponse<'RequestVoteResponse'>,
): RaftOutcome {
  if (m.term !== s.currentTerm) return undefined;
  if (s.state !== 'Candidate') return undefined;
  if (!m.voteGranted) return undefined;
  return { state: update(s, { votesGranted: insert(s.votesGranted, m.from) }), send: none() };
}

/**
 * Raft!BecomeLeader, Figure 2, candidates. A candidate with a majority of the votes becomes leader.
 * It guesses that the other logs equal its own (nextIndex), but counts no entry as replicated yet
 * (matchIndex). It appends a no-op, because it only learns which entries are committed by
 * committing an entry of its own term (section 8).
 */
export function BecomeLeader(c: RaftConfig, i: string, s: RaftState): RaftOutcome {
  if (s.state !== 'Candidate') return undefined;
  if (!Decides(s.votesGranted, Config(s))) return undefined;
  const state: RaftState = {
    ...s,
    state: 'Leader',
    leaderId: i,
    votesGranted: none(),
    nextIndex: forEveryServer(c, LastIndex(s) + 1),
    matchIndex: forEveryServer(c, 0),
    log: NoOp(c) ? append(s.log, { term: s.currentTerm, type: 'noop' }) : s.log,
  };
  return { state, send: none() };
}

// Replication, section 5.3, and commitment, section 5.4.2.

/**
 * Raft!ClientRequest, Figure 2, leaders. The leader appends a client's command to its log. It
 * accepts no commands during a leadership transfer (thesis 3.10).
 */
export function ClientRequest(_c: RaftConfig, s: RaftState, v: Value): RaftOutcome {
  if (s.state !== 'Leader') return undefined;
  if (s.transferee !== undefined) return undefined;
  return {
    state: { ...s, log: append(s.log, { term: s.currentTerm, type: 'value', value: v }) },
    send: none(),
  };
}

/**
 * Raft!AppendEntries, section 5.3. The leader sends j as many entries from nextIndex on as fit in a
 * request. With pipelining, the caller may ask for only `n` entries (Raft!Lengths). A request
 * without entries is a heartbeat.
 */
export function AppendEntries(
  c: RaftConfig,
  i: string,
  s: RaftState,
  j: string,
  n?: number,
): RaftOutcome {
  if (s.state !== 'Leader') return undefined;
  if (j === i || !Members(s).includes(j)) return undefined;
  const first = nextIndexOf(s, j);
  if (first <= Base(s)) return undefined;
  const most = Math.min(MaxEntries(c), LastIndex(s) + 1 - first);
  // Only a faulty follower can move nextIndex past the end of the leader's log.
  if (most < 0) return undefined;
  const length = Pipelining(c) ? (n ?? most) : most;
  if (length > most) return undefined;
  const offset = first - Base(s) - 1;
  const request = appendEntriesRequest(i, s, j, first - 1, s.log.slice(offset, offset + length));
  const state = produce(s, (next) => {
    if (IsPipelined(c, s, j)) next.nextIndex[j] = first + length;
  });
  return { state, send: [request] };
}

/**
 * Raft!HandleAppendEntriesRequest, Figure 2, AppendEntries, receiver. The server (1) rejects a
 * request from an old term. Otherwise it follows the sender, even if it was a candidate (section
 * 5.2). (2) If the consistency check fails, it replies with a hint where the logs may match. If the
 * check passes, it (3, 4) merges the entries and (5) advances commitIndex, but not past the entries
 * of this request. commitIndex never decreases, because the request may be an old one.
 */
export function HandleAppendEntriesRequest(
  i: string,
  s: RaftState,
  m: AppendEntriesRequest,
): RaftOutcome {
  if (m.term > s.currentTerm) return undefined;
  if (m.term < s.currentTerm)
    return {
      state: s,
      send: [appendEntriesResponse(i, s, m.leaderId, false, m.prevLogIndex, 0, 0)],
    };
  const follower = update(s, { state: 'Follower', leaderId: m.leaderId, votesGranted: none() });
  if (LogOk(s, m)) {
    const last = m.prevLogIndex + m.entries.length;
    const log = Merged(s, m);
    const commitIndex = Math.max(s.commitIndex, Math.min(m.leaderCommit, last));
    const reply = appendEntriesResponse(i, s, m.leaderId, true, 0, last, m.round);
    return { state: update(follower, { log, commitIndex }), send: [reply] };
  }
  const hint = Math.min(m.prevLogIndex - 1, LastIndex(s));
  return {
    state: follower,
    send: [appendEntriesResponse(i, s, m.leaderId, false, m.prevLogIndex, hint, m.round)],
  };
}

/**
 * Raft!IsBehind, thesis 10.2.2. Follower j has rejected a request whose prevLogIndex was `prev`.
 * True if that rejection is not stale. Without pipelining, only the latest request counts. With it,
 * every unacknowledged request counts, because one lost request makes j reject all later ones.
 */
function IsBehind(
  c: Pick<RaftConfig, 'pipelining'>,
  s: RaftState,
  j: string,
  prev: Index,
): boolean {
  return IsPipelined(c, s, j)
    ? matchIndexOf(s, j) < prev && prev < nextIndexOf(s, j)
    : prev === nextIndexOf(s, j) - 1;
}

/**
 * Raft!HandleAppendEntriesResponse, Figure 2, leaders. A success advances matchIndex and nextIndex.
 * A rejection that is not stale moves nextIndex back to where the logs may match. Either reply also
 * confirms the leader for the current round of reads (thesis 6.4).
 */
export function HandleAppendEntriesResponse(
  s: RaftState,
  m: AppendEntriesResponse,
  c: Pick<RaftConfig, 'pipelining'> = {},
): RaftOutcome {
  if (m.term !== s.currentTerm) return undefined;
  if (s.state !== 'Leader') return undefined;
  const j = m.from;
  const state = produce(s, (next) => {
    if (m.success) {
      next.matchIndex[j] = Math.max(matchIndexOf(s, j), m.matchIndex);
      next.nextIndex[j] = Math.max(nextIndexOf(s, j), m.matchIndex + 1);
    } else if (IsBehind(c, s, j, m.prevLogIndex)) {
      next.nextIndex[j] = Math.max(m.matchIndex, matchIndexOf(s, j)) + 1;
    }
    if (s.reading.batch.length > 0 && m.round === s.reading.round)
      next.reading.acks = castDraft(insert(s.reading.acks, j));
  });
  return { state, send: none() };
}

/** Raft!AdvanceCommitIndex, Figure 2, leaders, last rule. */
export function AdvanceCommitIndex(i: string, s: RaftState): RaftOutcome {
  if (s.state !== 'Leader') return undefined;
  const n = Committable(i, s);
  if (n === undefined) return undefined;
  return { state: { ...s, commitIndex: n }, send: none() };
}

/**
 * Raft!Apply, Figure 2, all servers. The server applies the next committed entry to its state
 * machine.
 */
export function Apply(_c: RaftConfig, _i: string, s: RaftState): RaftOutcome {
  if (s.lastApplied >= s.commitIndex) return undefined;
  const entry = EntryAt(s, s.lastApplied + 1);
  if (entry === undefined) return undefined;
  const machine = entry.type === 'value' ? append(s.machine, entry.value) : s.machine;
  return { state: { ...s, machine, lastApplied: s.lastApplied + 1 }, send: none() };
}

// Crash and restart.

/**
 * Raft!Restart, Figure 2, persistent and volatile state. The server restarts with only its durable
 * state. commitIndex is volatile, so it starts again at the end of the snapshot.
 */
export function Restart(c: RaftConfig, d: RaftDurable): RaftState {
  return {
    currentTerm: d.currentTerm,
    votedFor: d.votedFor,
    log: d.log,
    snapshot: d.snapshot,
    state: 'Follower',
    leaderId: undefined,
    votesGranted: none(),
    commitIndex: Base(d),
    lastApplied: Base(d),
    machine: d.snapshot.machine,
    ...StopLeading(c),
  };
}
