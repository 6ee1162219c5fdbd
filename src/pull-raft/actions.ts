/**
 * The actions of spec/pull-raft/PullRaft.tla, one function each, with the same names and in the
 * same order. Each guard is an early `return undefined`, in the order of the conjuncts. An action
 * that handles a message takes it as a parameter, and the caller checks that the message is
 * addressed to this server. The extensions other than cursors are in leadership.ts, reads.ts,
 * snapshots.ts and members.ts.
 *
 * "The paper" is Siyuan Zhou and Shuai Mu, "Fault-Tolerant Replication with Pull-Based Consensus in
 * MongoDB" (NSDI 2021). SERVER numbers are tickets in MongoDB's tracker. "Raft" is Diego Ongaro and
 * John Ousterhout, "In Search of an Understandable Consensus Algorithm" (extended version, 2014).
 * "Thesis" is Diego Ongaro, "Consensus: Bridging Theory and Practice" (2014).
 */

import {
  append,
  castDraft,
  except,
  insert,
  mapOf,
  none,
  produce,
  type Step,
  same,
  spliced,
  update,
} from '../core/index.ts';
import { Cursor, DryRun } from './constants.ts';
import {
  Agrees,
  Allowed,
  Appended,
  Current,
  EntryAt,
  Id,
  IsQuorum,
  LastIndex,
  LastPosition,
  LastTerm,
  LearnedFrom,
  MaxPosition,
  MinPosition,
  Newer,
  NewerConfig,
  NoPosition,
  NoPositions,
  Reported,
  Useless,
  Writable,
} from './log.ts';
import {
  heartbeatRequest,
  heartbeatResponse,
  pullEntriesRequest,
  pullEntriesResponse,
  requestVoteRequest,
  requestVoteResponse,
  updatePositionRequest,
} from './messages.ts';
import type {
  HeartbeatRequest,
  HeartbeatResponse,
  Index,
  Position,
  PullEntriesRequest,
  PullEntriesResponse,
  PullRaftConfig,
  PullRaftDurable,
  PullRaftMessage,
  PullRaftOutcome,
  PullRaftState,
  Reading,
  RequestVoteRequest,
  RequestVoteResponse,
  Term,
  UpdatePositionRequest,
  Value,
} from './types.ts';

/** PullRaft!NoReading: no reads are waiting. */
export const NoReading: Reading = { queue: none(), batch: none(), round: 0, acks: none() };

/**
 * PullRaft!UpdateTerm, Raft section 5.1, and SERVER-22136. A server that sees a higher term adopts
 * it and becomes a secondary. The message is handled afterwards, so a report with a newer term
 * deposes a primary before the primary can count it.
 */
export function UpdateTerm(s: PullRaftState, t: Term): PullRaftOutcome {
  if (t <= s.currentTerm) return undefined;
  const state: PullRaftState = {
    ...s,
    currentTerm: t,
    votedFor: undefined,
    state: 'Secondary',
    votesGranted: none(),
    reading: NoReading,
  };
  return { state, send: none(), keep: true };
}

// Elections follow Raft, section 5.2.

/**
 * The vote requests that candidate i sends to the other voters. `s` is its state after the action.
 */
function askForVotes(
  c: PullRaftConfig,
  i: string,
  s: PullRaftState,
  dryRun: boolean,
): readonly PullRaftMessage[] {
  return c.voters.filter((j) => j !== i).map((j) => requestVoteRequest(i, s, j, dryRun));
}

/**
 * PullRaft!StartElection: the server becomes a candidate in the next term, votes for itself, and
 * asks the others.
 */
export function StartElection(
  c: PullRaftConfig,
  i: string,
  s: PullRaftState,
): Step<PullRaftState, PullRaftMessage> {
  const state: PullRaftState = {
    ...s,
    currentTerm: s.currentTerm + 1,
    votedFor: i,
    state: 'Candidate',
    votesGranted: [i],
  };
  return { state, send: askForVotes(c, i, state, false) };
}

/**
 * PullRaft!Timeout, Raft section 5.2, and thesis 9.6. The server has not heard from a primary for a
 * while, so it runs for election. In a dry run it first asks whether it would win, without raising
 * its term, so that a server that was cut off does not depose the primary when it returns.
 */
export function Timeout(c: PullRaftConfig, i: string, s: PullRaftState): PullRaftOutcome {
  if (!c.voters.includes(i)) return undefined;
  if (s.state === 'Primary') return undefined;
  if (!DryRun(c)) return StartElection(c, i, s);
  const state = update(s, { state: 'DryRunCandidate', votesGranted: same(s.votesGranted, [i]) });
  return { state, send: askForVotes(c, i, state, true) };
}

/**
 * PullRaft!HandleRequestVoteRequest, Raft sections 5.2 and 5.4.1. A server grants one vote per
 * term, to a candidate whose log and configuration are at least as new as its own. A vote in a dry
 * run is not recorded.
 */
export function HandleRequestVoteRequest(
  i: string,
  s: PullRaftState,
  m: RequestVoteRequest,
): PullRaftOutcome {
  if (m.term > s.currentTerm) return undefined;
  const isFree = m.dryRun || s.votedFor === undefined || s.votedFor === m.from;
  const mayVote = isFree && !NewerConfig(Id(s.config), Id(m.config));
  const granted = m.term === s.currentTerm && mayVote && !Newer(LastPosition(s), m.position);
  const state = granted && !m.dryRun ? update(s, { votedFor: m.from }) : s;
  return { state, send: [requestVoteResponse(i, s, m.from, m.dryRun, granted)] };
}

/**
 * PullRaft!HandleRequestVoteResponse, Raft section 5.2. A candidate counts a vote only in the term
 * in which it was granted. Votes from a dry run count only in a dry run.
 */
export function HandleRequestVoteResponse(
  s: PullRaftState,
  m: RequestVoteResponse,
): PullRaftOutcome {
  if (m.term !== s.currentTerm) return undefined;
  if (s.state !== (m.dryRun ? 'DryRunCandidate' : 'Candidate')) return undefined;
  if (!m.voteGranted) return undefined;
  return { state: update(s, { votesGranted: insert(s.votesGranted, m.from) }), send: none() };
}

/**
 * PullRaft!BecomePrimary, Raft section 5.2, and the paper. A candidate with a majority of the votes
 * becomes primary. It keeps its sync source so that it can catch up, and forgets the other servers'
 * positions because they are from older terms.
 */
export function BecomePrimary(c: PullRaftConfig, s: PullRaftState): PullRaftOutcome {
  if (s.state !== 'Candidate') return undefined;
  if (!IsQuorum(c, s.votesGranted)) return undefined;
  return {
    state: { ...s, state: 'Primary', votesGranted: none(), lastPosition: NoPositions(c) },
    send: none(),
  };
}

/**
 * PullRaft!ReturnToSecondary, Raft section 5.2. A candidate gives up its election or its dry run,
 * because a heartbeat shows an entry of its term, which only that term's primary can have written.
 */
export function ReturnToSecondary(s: PullRaftState, m: HeartbeatRequest): PullRaftOutcome {
  if (m.position.term !== s.currentTerm) return undefined;
  if (s.currentTerm === 0) return undefined;
  if (s.state !== 'DryRunCandidate' && s.state !== 'Candidate') return undefined;
  return { state: { ...s, state: 'Secondary', votesGranted: none() }, send: none() };
}

// Writing.

/**
 * PullRaft!WriteFirstEntry, the paper, and Raft section 8. The primary ends its catch-up and stops
 * pulling. It writes a no-op, because it must commit an entry of its own term before it knows which
 * entries are committed.
 */
export function WriteFirstEntry(s: PullRaftState): PullRaftOutcome {
  if (s.state !== 'Primary') return undefined;
  if (LastTerm(s) === s.currentTerm) return undefined;
  return {
    state: { ...s, log: append(s.log, { term: s.currentTerm }), syncSource: undefined, cursor: -1 },
    send: none(),
  };
}

/** PullRaft!ClientRequest, Raft section 5.3. The primary appends a client's command to its log. */
export function ClientRequest(_c: PullRaftConfig, s: PullRaftState, v: Value): PullRaftOutcome {
  if (!Writable(s)) return undefined;
  return { state: { ...s, log: append(s.log, { term: s.currentTerm, value: v }) }, send: none() };
}

// Pulling. Any server may ask any other for the entries that follow its own log.

/**
 * PullRaft!ChooseSyncSource, the paper. The server chooses j as its sync source. Any choice is
 * allowed, because safety must not depend on it. A primary that accepts writes has no sync source.
 */
export function ChooseSyncSource(
  _c: PullRaftConfig,
  i: string,
  s: PullRaftState,
  j: string,
): PullRaftOutcome {
  if (Writable(s)) return undefined;
  if (j === i) return undefined;
  if (s.syncSource === j) return undefined;
  return { state: { ...s, syncSource: j, cursor: -1 }, send: none() };
}

/**
 * PullRaft!PullEntries, the paper. The server asks its sync source for entries, starting at the
 * index of its own last entry. It will compare the first entry of the response and append the rest.
 */
export function PullEntries(i: string, s: PullRaftState): PullRaftOutcome {
  if (s.syncSource === undefined) return undefined;
  return { state: s, send: [pullEntriesRequest(i, s, s.syncSource, false)] };
}

/**
 * PullRaft!HandlePullEntriesRequest, the paper, and
 * PullRaftInitialSync!SyncHandlePullEntriesRequest. A server answers every query, regardless of
 * terms and roles. It sends its snapshot if it has compacted the requested entries.
 */
export function HandlePullEntriesRequest(
  c: PullRaftConfig,
  i: string,
  s: PullRaftState,
  m: PullEntriesRequest,
): PullRaftOutcome {
  return { state: s, send: [pullEntriesResponse(c, i, s, m.from, m.index, m.exclusive)] };
}

/**
 * PullRaft!HandlePullEntriesResponse, the paper. The logs match, so the server appends the new
 * entries and learns its source's commit point.
 */
export function HandlePullEntriesResponse(
  c: PullRaftConfig,
  s: PullRaftState,
  m: PullEntriesResponse,
): PullRaftOutcome {
  if (!Current(c, s, m)) return undefined;
  if (!Allowed(c, m)) return undefined;
  if (!Agrees(c, s, m)) return undefined;
  const log = Appended(s, m);
  const commitPoint = MaxPosition(s.commitPoint, LearnedFrom(m, LastPosition({ ...s, log })));
  const cursor = Cursor(c) ? m.rollbackId : -1;
  return { state: update(s, { log, commitPoint, cursor }), send: none() };
}

/**
 * PullRaft!Rollback, the paper, and SERVER-27403 and SERVER-54374. The logs diverge and the
 * source's log is newer, so the server removes its last entry. It also leaves its source and
 * abandons any election, and it does not learn a commit point. The action repeats until the logs
 * match. A primary never rolls back.
 */
export function Rollback(
  c: PullRaftConfig,
  s: PullRaftState,
  m: PullEntriesResponse,
): PullRaftOutcome {
  if (!Current(c, s, m)) return undefined;
  if (!Allowed(c, m)) return undefined;
  if (m.exclusive) return undefined;
  if (Agrees(c, s, m)) return undefined;
  if (!Newer(m.position, LastPosition(s))) return undefined;
  if (s.state === 'Primary') return undefined;
  const state: PullRaftState = {
    ...s,
    log: spliced(s.log, s.log.length - 1, none()),
    rollbackId: s.rollbackId + 1,
    state: 'Secondary',
    votesGranted: none(),
    syncSource: undefined,
    cursor: -1,
  };
  return { state, send: none() };
}

/**
 * PullRaft!LeaveSyncSource, the paper, and SERVER-27403. The server leaves a sync source that is of
 * no use to it.
 */
export function LeaveSyncSource(
  c: PullRaftConfig,
  i: string,
  s: PullRaftState,
  m: PullEntriesResponse,
): PullRaftOutcome {
  if (!Current(c, s, m)) return undefined;
  if (!Useless(c, i, s, m)) return undefined;
  return { state: { ...s, syncSource: undefined, cursor: -1 }, send: none() };
}

// Positions and the commit point.

/**
 * PullRaft!UpdatePosition, the paper. The server reports its own position to its sync source, and
 * forwards the positions that other servers have reported to it.
 */
export function UpdatePosition(c: PullRaftConfig, i: string, s: PullRaftState): PullRaftOutcome {
  if (s.syncSource === undefined) return undefined;
  return { state: s, send: [updatePositionRequest(c, i, s, s.syncSource)] };
}

/**
 * PullRaft!HandleUpdatePositionRequest, the paper, and SERVER-22136. The server keeps the newest
 * known position of every other server. A report with a newer term waits for UpdateTerm, so the
 * server adopts that term before it forwards or counts the positions.
 */
export function HandleUpdatePositionRequest(
  c: PullRaftConfig,
  i: string,
  s: PullRaftState,
  m: UpdatePositionRequest,
): PullRaftOutcome {
  if (m.term > s.currentTerm) return undefined;
  const known = (k: string): Position => s.lastPosition[k] ?? NoPosition;
  const lastPosition = mapOf(c.servers, (k) =>
    k === i ? known(k) : MaxPosition(known(k), m.positions[k] ?? NoPosition),
  );
  const isNew = c.servers.some((k) => lastPosition[k] !== known(k));
  return { state: isNew ? { ...s, lastPosition } : s, send: none() };
}

/**
 * The maximum of PullRaft!Committable: the highest uncommitted index that a majority has reported.
 * Only entries of the primary's own term are committed by counting. Earlier entries are committed
 * with them.
 */
function Committable(c: PullRaftConfig, i: string, s: PullRaftState): Index | undefined {
  for (let n = LastIndex(s); n > s.commitPoint.index; n--) {
    if (EntryAt(s, n)?.term === s.currentTerm && IsQuorum(c, Reported(c, i, s, n))) return n;
  }
  return undefined;
}

/**
 * PullRaft!AdvanceCommitPoint, the paper, and Raft section 5.4.2. The primary commits the entries
 * that a majority has reported.
 */
export function AdvanceCommitPoint(
  c: PullRaftConfig,
  i: string,
  s: PullRaftState,
): PullRaftOutcome {
  if (s.state !== 'Primary') return undefined;
  const n = Committable(c, i, s);
  if (n === undefined) return undefined;
  return { state: { ...s, commitPoint: { term: s.currentTerm, index: n } }, send: none() };
}

// Heartbeats, which also carry positions and the commit point.

/**
 * PullRaft!LearnByHeartbeat, SERVER-27123. The server learns the sender's position. It learns the
 * sender's commit point only if that has the term of its own last entry, because otherwise the two
 * logs may have diverged. Its commit point never passes the end of its log.
 */
function LearnByHeartbeat(
  s: PullRaftState,
  m: HeartbeatRequest | HeartbeatResponse,
): PullRaftState {
  return produce(s, (next) => {
    // A draft cannot set the key `__proto__`, which is a valid name for a server.
    next.lastPosition = except(
      s.lastPosition,
      m.from,
      MaxPosition(s.lastPosition[m.from] ?? NoPosition, m.position),
    );
    if (m.commitPoint.term === LastTerm(s))
      next.commitPoint = MaxPosition(s.commitPoint, MinPosition(m.commitPoint, LastPosition(s)));
  });
}

/** PullRaft!Heartbeat, the paper. The server sends a heartbeat to another server j. */
export function Heartbeat(
  _c: PullRaftConfig,
  i: string,
  s: PullRaftState,
  j: string,
): PullRaftOutcome {
  if (j === i) return undefined;
  return { state: s, send: [heartbeatRequest(i, s, j)] };
}

/**
 * PullRaft!HandleHeartbeatRequest, the paper, and SERVER-27123. The server learns from the
 * heartbeat. Its response describes its state before that. It confirms no round of an older term,
 * because the sender may be primary again, and may use the same number for a later round.
 */
export function HandleHeartbeatRequest(
  i: string,
  s: PullRaftState,
  m: HeartbeatRequest,
): PullRaftOutcome {
  if (m.term > s.currentTerm) return undefined;
  const round = m.term === s.currentTerm ? m.round : 0;
  return { state: LearnByHeartbeat(s, m), send: [heartbeatResponse(i, s, m.from, round)] };
}

/**
 * PullRaft!HandleHeartbeatResponse, the paper, and thesis 6.4. The server learns from the response.
 * A response in the primary's term also confirms, for its round of reads, that the primary still
 * leads.
 */
export function HandleHeartbeatResponse(s: PullRaftState, m: HeartbeatResponse): PullRaftOutcome {
  if (m.term > s.currentTerm) return undefined;
  const { batch, round, acks } = s.reading;
  const confirms = batch.length > 0 && m.term === s.currentTerm && m.round === round;
  const state = produce(LearnByHeartbeat(s, m), (next) => {
    if (confirms) next.reading.acks = castDraft(insert(acks, m.from));
  });
  return { state, send: none() };
}

/**
 * PullRaft!MayHaveLost. A primary may send an entry while it is still writing it to disk, so a
 * crash can lose an entry that others have. A server that may have been primary in its current term
 * therefore counts a restart as a rollback, which makes the others compare logs with it again.
 */
function MayHaveLost(c: PullRaftConfig, i: string | undefined, d: PullRaftDurable): boolean {
  return Cursor(c) && i !== undefined && d.votedFor === i && LastTerm(d) === d.currentTerm;
}

/**
 * PullRaft!Restart, Raft Figure 2, and PullRaftInitialSync!SyncRestart. The server restarts with
 * only its durable state. Its commit point falls back to its snapshot.
 * @param i the server's name. It may be omitted if the server never sends an entry before that
 *   entry is on its disk.
 */
export function Restart(c: PullRaftConfig, d: PullRaftDurable, i?: string): PullRaftState {
  const { snapshot, config } = d;
  const whole: PullRaftState = {
    currentTerm: d.currentTerm,
    votedFor: d.votedFor,
    log: d.log,
    rollbackId: MayHaveLost(c, i, d) ? d.rollbackId + 1 : d.rollbackId,
    state: 'Secondary',
    votesGranted: none(),
    syncSource: undefined,
    cursor: -1,
    commitPoint: snapshot?.position ?? NoPosition,
    lastPosition: NoPositions(c),
    reading: NoReading,
  };
  const cut = snapshot === undefined ? whole : { ...whole, snapshot };
  return config === undefined ? cut : { ...cut, config, heldBy: none() };
}

// Cursors, which are an extension.

/**
 * PullRaft!GetMore, the paper (MongoDB's getMore). A server with a cursor asks for the entries
 * after its last one, without comparing the logs again.
 */
export function GetMore(c: PullRaftConfig, i: string, s: PullRaftState): PullRaftOutcome {
  if (!Cursor(c)) return undefined;
  if (s.cursor === -1) return undefined;
  // This guard only narrows the type, because a server with a cursor always has a sync source.
  if (s.syncSource === undefined) return undefined;
  return { state: s, send: [pullEntriesRequest(i, s, s.syncSource, true)] };
}
