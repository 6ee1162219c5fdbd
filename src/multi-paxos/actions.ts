import {
  append,
  castDraft,
  compare,
  insert,
  none,
  type Outcome,
  produce,
  spliced,
  update,
} from '../core/index.ts';
import { sortedMembers } from '../core/members.ts';
import { Alpha, CheckQuorum, MaxEntries } from './constants.ts';
import {
  Base,
  Behind,
  Electorates,
  Highest,
  IsPrepareQuorum,
  IsQuorum,
  LastAgain,
  LastSlot,
  MAX_GAP,
  NextBallot,
  NoOp,
  Owner,
  Proposed,
  Put,
  StepDown,
  VoteAt,
  VoteOf,
  VotersAt,
} from './log.ts';
import {
  heartbeat,
  heartbeatReply,
  msg1a,
  msg1b,
  msg2a,
  msg2b,
  requests,
  toOthers,
} from './messages.ts';
import type {
  Ballot,
  Entry,
  HeartbeatMsg,
  HeartbeatReply,
  Members,
  Msg1a,
  Msg1b,
  Msg2a,
  Msg2b,
  MultiPaxosConfig,
  MultiPaxosDurable,
  MultiPaxosMessage,
  MultiPaxosState,
  Reading,
  Slot,
  Value,
  Vote,
} from './types.ts';

/**
 * The actions of spec/multi-paxos/MultiPaxos.tla, with the same names and in the same order. Each
 * guard is one early `return undefined`, in the order of the conjuncts. An action that handles a
 * message takes it as a parameter, and the caller checks that the message is in flight and
 * addressed to this server. Section numbers refer to Leslie Lamport, "Paxos Made Simple" (2001).
 */

export { AnswerReads, ClientRead, StartReadRound } from './reads.ts';

type Result = Outcome<MultiPaxosState, MultiPaxosMessage>;

/** MultiPaxos!See: a server that sees a higher ballot adopts it and steps down. */
function See(s: MultiPaxosState, b: Ballot): MultiPaxosState {
  return b > s.maxBal ? { ...s, maxBal: b, ...StepDown } : s;
}

/**
 * MultiPaxos!Phase1a, section 3 and section 2.2, phase 1(a). After an election timeout, the server
 * starts its next ballot, for all slots after its last committed one. It counts its own promise at
 * once.
 * MultiPaxosExtended!DoPhase1a: it drops the reads that have no index yet, because it has no leader
 * to ask.
 */
export function Phase1a(
  c: MultiPaxosConfig,
  i: string,
  { asking: _, ...s }: MultiPaxosState,
): Result {
  if (s.phase === 'lead') return undefined;
  const b = NextBallot(c, i, s.maxBal);
  if (b === undefined) return undefined;
  const state: MultiPaxosState = {
    ...s,
    maxBal: b,
    phase: 'prepare',
    promised: [i],
    best: s.votes,
  };
  return { state, send: toOthers(c, i, (j) => msg1a(j, b, s.commit + 1)) };
}

/**
 * MultiPaxos!Phase1b, section 3 and section 2.2, phase 1(b). If the ballot is the highest that it
 * has seen, the server promises to accept no lower ballot in any slot, and reports its votes in
 * the requested slots.
 * MultiPaxosSnapshots!Phase1bSinceBase: it refuses if its snapshot has replaced a requested slot,
 * because it could not report that vote.
 */
export function Phase1b(c: MultiPaxosConfig, i: string, s: MultiPaxosState, m: Msg1a): Result {
  if (m.bal <= s.maxBal) return undefined;
  if (m.first <= Base(s)) return undefined;
  const to = Owner(c, m.bal);
  if (to === undefined) return undefined;
  const votes = m.first > LastSlot(s) ? none<Vote>() : s.votes.slice(m.first - Base(s) - 1);
  return {
    state: { ...s, maxBal: m.bal, ...StepDown },
    send: [msg1b(to, i, m.bal, m.first, votes)],
  };
}

/**
 * MultiPaxos!ReceivePromise, section 2.2. A promise counts only for the ballot that is being
 * prepared, because promises for different ballots do not form a quorum.
 */
export function ReceivePromise(s: MultiPaxosState, m: Msg1b): Result {
  if (m.bal !== s.maxBal) return undefined;
  if (s.phase !== 'prepare') return undefined;
  // A real answer starts within the known log. Any other promise would be merged into the wrong
  // slots.
  const first = m.first - Base(s);
  if (first < 1 || first > s.best.length + 1) return undefined;
  const best = Highest(s.best, first, m.votes);
  return { state: update(s, { promised: insert(s.promised, m.from), best }), send: none() };
}

/**
 * MultiPaxos!Proposal, section 2.2 and section 3: the value reported with the highest ballot,
 * because it may have been chosen. If no value was reported, a no-op fills the gap so that later
 * slots can be committed.
 */
function Proposal(s: MultiPaxosState, slot: Slot): Entry {
  return VoteAt(s.best, slot - Base(s)).val ?? NoOp;
}

/**
 * MultiPaxos!ProposeAgain: the leader proposes the reported values at its own ballot, from its
 * first unproposed slot up to `last`.
 */
export function ProposeAgain(
  c: MultiPaxosConfig,
  i: string,
  s: MultiPaxosState,
  last: Slot,
): Result {
  const first = Proposed(s) + 1;
  const again = Array.from({ length: last + 1 - first }, (_, n) => ({
    bal: s.maxBal,
    val: Proposal(s, first + n),
  }));
  const isAll = last >= Base(s) + s.best.length;
  const rest = isAll || last >= LastSlot(s) ? none<Vote>() : s.votes.slice(last - Base(s));
  const votes =
    again.length === 0 ? s.votes : spliced(s.votes, first - Base(s) - 1, [...again, ...rest]);
  const acks = again.length === 0 ? s.acks : [...s.acks, ...again.map(() => [i])];
  const best = isAll ? none<Vote>() : s.best;
  const state: MultiPaxosState = { ...s, votes, phase: 'lead', promised: none(), best, acks };
  return { state, send: toOthers(c, i, (j) => requests(j, state, first, last)).flat() };
}

/**
 * MultiPaxos!BecomeLeader, section 3 and section 2.2, phase 2(a). With promises from a quorum, the
 * server leads until it sees a higher ballot. It proposes all reported values again, and the slots
 * after them are free for new commands. MultiPaxosMembers!BecomeLeaderOfVoters: it needs a quorum
 * of every voter set of the slots in which it may propose.
 */
export function BecomeLeader(c: MultiPaxosConfig, i: string, s: MultiPaxosState): Result {
  if (s.phase !== 'prepare') return undefined;
  if (!Electorates(c, s).every((voters) => IsPrepareQuorum(c, s.promised, voters)))
    return undefined;
  return ProposeAgain(c, i, s, LastAgain(c, s));
}

/**
 * MultiPaxos!Propose, section 3 and section 2.2, phase 2(a). The leader proposes a client's command
 * in the next slot, without waiting for earlier slots.
 * MultiPaxosMembers!ProposeToVoters: it must know the voters of that slot, and any new voter must
 * be caught up.
 * @param wanted the new members, if the command is a membership change
 */
export function Propose(
  c: MultiPaxosConfig,
  i: string,
  s: MultiPaxosState,
  v: Value,
  wanted?: Members,
): Result {
  const members = wanted && sortedMembers(wanted);
  if (s.phase !== 'lead') return undefined;
  if (s.best.length > 0) return undefined;
  const alpha = Alpha(c);
  if (alpha !== undefined && LastSlot(s) >= s.commit + alpha) return undefined;
  if (members !== undefined && Behind(c, i, s, members) !== undefined) return undefined;
  const slot = LastSlot(s) + 1;
  const val: Entry =
    members === undefined ? { type: 'value', value: v } : { type: 'value', value: v, members };
  const votes = append(s.votes, { bal: s.maxBal, val });
  return {
    state: { ...s, votes, acks: [...s.acks, [i]] },
    send: toOthers(c, i, (j) => msg2a(j, s.maxBal, slot, val)),
  };
}

/**
 * MultiPaxos!Resend, section 2.2. The leader resends its uncommitted proposals, because messages
 * can be lost.
 */
export function Resend(c: MultiPaxosConfig, i: string, s: MultiPaxosState): Result {
  if (s.commit >= Proposed(s)) return undefined;
  return {
    state: s,
    send: toOthers(c, i, (j) => requests(j, s, s.commit + 1, Proposed(s))).flat(),
  };
}

/**
 * MultiPaxos!Phase2b, section 2.2, phase 2(b). The server accepts a proposal unless it has
 * promised a higher ballot, and raises `maxBal` to the proposal's ballot. It stores no vote for a
 * slot in its snapshot, because only the decided value can be proposed there.
 */
export function Phase2b(c: MultiPaxosConfig, i: string, s: MultiPaxosState, m: Msg2a): Result {
  if (m.bal < s.maxBal) return undefined;
  const to = Owner(c, m.bal);
  if (to === undefined) return undefined;
  if (m.slot > LastSlot(s) + MAX_GAP) return undefined;
  const votes =
    m.slot <= Base(s) ? s.votes : Put(s.votes, m.slot - Base(s), { bal: m.bal, val: m.val });
  return { state: update(See(s, m.bal), { votes }), send: [msg2b(to, i, m.bal, m.slot)] };
}

/**
 * MultiPaxos!ReceiveAccepted, section 2.3. The leader counts an acceptance only at its own ballot,
 * because acceptances at different ballots do not form a quorum.
 */
export function ReceiveAccepted(s: MultiPaxosState, m: Msg2b): Result {
  if (m.bal !== s.maxBal) return undefined;
  const known = s.acks[m.slot - s.commit - 1];
  if (known === undefined) return undefined;
  const state = produce(s, (next) => {
    next.acks[m.slot - s.commit - 1] = castDraft(insert(known, m.from));
  });
  return { state, send: none() };
}

/** Sets `current` and `heard`, and omits a field whose set is empty. */
function withCaughtUp(
  { current: _, heard: __, ...reading }: Reading,
  current: readonly string[],
  heard: readonly string[],
): Reading {
  return { ...reading, ...(current.length > 0 && { current }), ...(heard.length > 0 && { heard }) };
}

/** The maximum of MultiPaxos!Decided: the slot up to which a quorum has accepted every proposal. */
function Decided(c: MultiPaxosConfig, s: MultiPaxosState): Slot {
  const open = s.acks.findIndex(
    (accepted, n) => !IsQuorum(c, accepted, VotersAt(c, s, s.commit + n + 1)),
  );
  return s.commit + (open < 0 ? s.acks.length : open);
}

/**
 * MultiPaxos!Commit, section 2.3 and section 3. The leader commits decided slots in order.
 * MultiPaxosMembers!CommitByVoters: a server that has not replied since the previous commit no
 * longer counts as caught up. If the voters of the next slots change, the leader steps down,
 * because the new voters have not promised. It sends a last heartbeat first, because servers learn
 * a decision only from a heartbeat at the ballot of their vote.
 */
export function Commit(c: MultiPaxosConfig, s: MultiPaxosState): Result {
  const n = Decided(c, s);
  if (n === s.commit) return undefined;
  if (compare(Electorates(c, s), Electorates(c, s, n)) !== 0)
    return {
      state: { ...s, commit: n, ...StepDown },
      send: toOthers(c, Owner(c, s.maxBal) ?? '', (j) =>
        heartbeat(j, s.maxBal, n, s.reading.round),
      ),
    };
  const left = s.acks.slice(n - s.commit);
  const reading =
    s.reading.current === undefined
      ? s.reading
      : withCaughtUp(s.reading, s.reading.heard ?? none(), none());
  return {
    state: { ...s, commit: n, acks: left.length === 0 ? none() : left, reading },
    send: none(),
  };
}

/**
 * MultiPaxos!Heartbeat, section 2.3 and section 3. The leader announces its ballot and its last
 * committed slot.
 */
export function Heartbeat(c: MultiPaxosConfig, i: string, s: MultiPaxosState): Result {
  if (s.phase !== 'lead') return undefined;
  return {
    state: s,
    send: toOthers(c, i, (j) => heartbeat(j, s.maxBal, s.commit, s.reading.round)),
  };
}

/**
 * MultiPaxos!Learned: how far the server can commit when the leader of ballot b has committed up
 * to slot n. It stops at the first slot without a vote at b, because a value accepted at a lower
 * ballot may differ from the decided one.
 */
function Learned(s: MultiPaxosState, b: Ballot, n: Slot): Slot {
  let k = s.commit;
  while (k < n && VoteOf(s, k + 1).bal === b) k += 1;
  return k;
}

/**
 * MultiPaxos!HandleHeartbeat, section 2.3. The server commits as far as it can, and reports the
 * first slot that it is missing.
 */
export function HandleHeartbeat(
  c: MultiPaxosConfig,
  i: string,
  s: MultiPaxosState,
  m: HeartbeatMsg,
): Result {
  if (m.bal < s.maxBal) return undefined;
  const to = Owner(c, m.bal);
  if (to === undefined) return undefined;
  const commit = Learned(s, m.bal, m.commit);
  const missing = commit < m.commit ? commit + 1 : 0;
  return {
    state: update(See(s, m.bal), { commit }),
    send: [heartbeatReply(to, i, m.bal, m.round, missing)],
  };
}

/** Records that server j has confirmed the current round of reads. */
function withConfirmation(reading: Reading, j: string): Reading {
  return produce(reading, (next) => {
    next.acks = castDraft(insert(reading.acks, j));
  });
}

/** Records whether server j is caught up. */
function withReply(reading: Reading, j: string, isCurrent: boolean): Reading {
  const { current = none(), heard = none() } = reading;
  if (isCurrent) return update(reading, { current: insert(current, j), heard: insert(heard, j) });
  if (!current.includes(j)) return reading;
  const others = (names: readonly string[]): readonly string[] =>
    names.filter((name) => name !== j);
  return withCaughtUp(reading, others(current), others(heard));
}

/**
 * MultiPaxos!HandleHeartbeatReply, section 2.3. The reply confirms the leader for the current round
 * of reads. If the sender is missing committed slots, the leader proposes their decided values to
 * it again, at the leader's own ballot. MultiPaxosMembers!HearReply: the leader also records
 * whether the sender is caught up.
 */
export function HandleHeartbeatReply(
  c: MultiPaxosConfig,
  s: MultiPaxosState,
  m: HeartbeatReply,
): Result {
  if (m.bal !== s.maxBal) return undefined;
  if (s.phase !== 'lead') return undefined;
  const last = m.missing === 0 ? -1 : Math.min(s.commit, m.missing + MaxEntries(c) - 1);
  const confirms = s.reading.batch.length > 0 && m.round === s.reading.round;
  const confirmed = confirms ? withConfirmation(s.reading, m.from) : s.reading;
  const reading =
    Alpha(c) === undefined ? confirmed : withReply(confirmed, m.from, m.missing === 0);
  return { state: update(s, { reading }), send: requests(m.from, s, m.missing, last) };
}

/**
 * MultiPaxos!Restart, section 2.5. The server restarts from its durable state. It never reuses a
 * ballot, because `maxBal` is at least the highest ballot that it started.
 */
export function Restart(d: MultiPaxosDurable): MultiPaxosState {
  return { ...d, ...StepDown };
}

/**
 * MultiPaxos!LoseQuorum, section 2.4. During the last election timeout, the leader has heard only
 * from the servers in `heard`. They are not a quorum, so it steps down, and its heartbeats no
 * longer prevent an election.
 * MultiPaxosMembers!LoseQuorumOfVoters: it needs a quorum of every voter set of the next slots.
 */
export function LoseQuorum(
  c: MultiPaxosConfig,
  i: string,
  s: MultiPaxosState,
  heard: readonly string[],
): Result {
  if (!CheckQuorum(c)) return undefined;
  if (s.phase !== 'lead') return undefined;
  const present = c.replicas.filter((j) => j === i || heard.includes(j));
  if (Electorates(c, s).every((voters) => IsQuorum(c, present, voters))) return undefined;
  return { state: { ...s, ...StepDown }, send: none() };
}
