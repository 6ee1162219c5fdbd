/**
 * Properties that Raft needs in order to make progress. spec/raft/Raft.tla does not state them,
 * because it has no clocks and no fairness. Each one is about a single state, a single step, the
 * enabled actions, or some reachable state. They do not prove liveness, but they catch the usual
 * ways in which an implementation gets stuck.
 */

import { at, compare } from '../core/index.ts';
import { MayStand } from './bounds.ts';
import { Pipelining, PreVote } from './constants.ts';
import type { Invariant, StepProperty } from './invariants.ts';
import {
  Base,
  Config,
  ConfigIsCommitted,
  Decides,
  Electors,
  HasCommittedInTerm,
  LastIndex,
  LastTerm,
  Members,
  TermAt,
  UpToDate,
} from './log.ts';
import { protocol } from './protocol.ts';
import type {
  AppendEntriesResponse,
  Index,
  InstallSnapshotResponse,
  ObservedRaft,
  RaftAction,
  RaftModelConfig,
  RaftState,
} from './types.ts';

/** A property of a state and of the actions that are enabled in it. */
export type Enabledness = (
  c: RaftModelConfig,
  s: ObservedRaft,
  enabled: readonly RaftAction[],
) => boolean;

/** True if `holds` accepts the states before and after the step, for every server that changed. */
function eachStep(
  c: RaftModelConfig,
  s: ObservedRaft,
  t: ObservedRaft,
  holds: (before: RaftState, after: RaftState, i: string) => boolean,
): boolean {
  return c.servers.every((i) => {
    const before = at(s.processes, i);
    const after = at(t.processes, i);
    return before === after || holds(before, after, i);
  });
}

/** True if `holds` accepts every pair of different servers. `state` belongs to i. */
function eachPair(
  c: RaftModelConfig,
  s: ObservedRaft,
  holds: (state: RaftState, i: string, j: string) => boolean,
): boolean {
  return c.servers.every((i) => c.servers.every((j) => i === j || holds(at(s.processes, i), i, j)));
}

/** The messages that a step sent. */
function sent(s: ObservedRaft, t: ObservedRaft): ObservedRaft['network'] {
  return t.network === s.network
    ? []
    : t.network.filter((m) => !s.network.some((n) => n === m || compare(n, m) === 0));
}

/** True if `after` is the result of restarting from `before`. */
function isRestart(c: RaftModelConfig, i: string, before: RaftState, after: RaftState): boolean {
  return compare(after, protocol.restart(c, i, protocol.durable(before))) === 0;
}

/** Section 5.2: a server enters a new term either without a vote or with a vote for itself. */
export const NewTermFreesVote: StepProperty = (c, s, t) =>
  eachStep(c, s, t, (before, after, i) => {
    if (after.currentTerm <= before.currentTerm) return true;
    return after.votedFor === undefined || after.votedFor === i;
  });

/** True if the candidate has sent this voter exactly one vote request. */
function hasAskedOnce(s: ObservedRaft, candidate: string, voter: string): boolean {
  return (
    s.network.filter(
      (m) => m.type === 'RequestVoteRequest' && m.candidateId === candidate && m.to === voter,
    ).length === 1
  );
}

/**
 * Section 5.4.1: a server that has not voted yet never refuses a candidate whose actual log is up
 * to date. Otherwise a candidate that understates its log might never be elected. Candidates that
 * asked more than once are skipped, because a refusal does not identify its request.
 */
export const VoteIsGiven: StepProperty = (_, s, t) =>
  sent(s, t).every((m) => {
    if (m.type !== 'RequestVoteResponse' || m.voteGranted || !hasAskedOnce(s, m.to, m.from))
      return true;
    const voter = at(s.processes, m.from);
    const candidate = at(s.processes, m.to);
    if (voter.currentTerm !== m.term || voter.votedFor !== undefined) return true;
    if (candidate.state !== 'Candidate' || candidate.currentTerm !== m.term) return true;
    return !UpToDate(voter, LastIndex(candidate), LastTerm(candidate));
  });

/**
 * Section 5.2: a candidate can always handle AppendEntries from the leader of its own term, and so
 * becomes a follower.
 */
export const CandidateYields: Enabledness = (c, s, enabled) =>
  s.network.every((m) => {
    if (m.type !== 'AppendEntriesRequest') return true;
    const { state, currentTerm } = at(s.processes, m.to);
    if (state !== 'Candidate' || currentTerm !== m.term || !c.servers.includes(m.leaderId))
      return true;
    return enabled.some((a) => a.type === 'HandleAppendEntriesRequest' && compare(a.m, m) === 0);
  });

/**
 * Thesis 4.1: a candidate requests votes from exactly the other voters of the latest configuration
 * in its log.
 */
export const AsksItsVoters: StepProperty = (c, s, t) =>
  eachStep(c, s, t, (before, after, i) => {
    if (after.currentTerm <= before.currentTerm || after.state !== 'Candidate') return true;
    const asked = t.network.flatMap((m) =>
      m.type === 'RequestVoteRequest' && m.candidateId === i && m.term === after.currentTerm
        ? [m.to]
        : [],
    );
    const voters = Electors(Config(before)).filter((j) => j !== i);
    return voters.length === asked.length && voters.every((j) => asked.includes(j));
  });

/** True if the server's log is up to date for a quorum of its own configuration. */
function couldWin(c: RaftModelConfig, s: ObservedRaft, i: string): boolean {
  const state = at(s.processes, i);
  const wouldVote = c.servers.filter((j) =>
    UpToDate(at(s.processes, j), LastIndex(state), LastTerm(state)),
  );
  return Decides(wouldVote, Config(state));
}

/**
 * Section 5.4.1 and thesis 4.2.2: after any crashes and membership changes, some server could win
 * an election, and that server is leader or can time out. A server that only the bounds of the
 * model hold back counts too.
 */
export const SomebodyCouldWin: Enabledness = (c, s, enabled) =>
  c.servers.some((i) => {
    if (!couldWin(c, s, i)) return false;
    const state = at(s.processes, i);
    return (
      state.state === 'Leader' ||
      !MayStand(c, i, state) ||
      enabled.some((a) => a.type === 'Timeout' && a.i === i)
    );
  });

/**
 * Thesis 9.6: a follower can always time out and forget its leader, unless the bounds of the model
 * hold it back. Otherwise it would refuse every PreVote after that leader has crashed.
 */
export const LeaderIsForgotten: Enabledness = (c, s, enabled) =>
  c.servers.every((i) => {
    const state = at(s.processes, i);
    if (
      !PreVote(c) ||
      state.leaderId === undefined ||
      state.state === 'Leader' ||
      !MayStand(c, i, state)
    )
      return true;
    return enabled.some((a) => (a.type === 'Timeout' || a.type === 'ForgetLeader') && a.i === i);
  });

/** Thesis 9.6: a server that is leader or knows a leader grants no PreVote. */
export const LeaderIsNotDeposed: StepProperty = (_, s, t) =>
  sent(s, t).every(
    (m) =>
      m.type !== 'RequestPreVoteResponse' ||
      !m.voteGranted ||
      at(s.processes, m.from).leaderId === undefined,
  );

/** The successful replies that j has sent to i in i's current term. */
function confirmations(
  s: ObservedRaft,
  state: RaftState,
  i: string,
  j: string,
): readonly (AppendEntriesResponse | InstallSnapshotResponse)[] {
  return s.network.flatMap((m) => {
    const isSuccess =
      m.type === 'InstallSnapshotResponse' || (m.type === 'AppendEntriesResponse' && m.success);
    return isSuccess && m.to === i && m.from === j && m.term === state.currentTerm ? [m] : [];
  });
}

/**
 * Section 5.3: a leader's matchIndex for j comes from a successful reply of j in this term, never
 * from the hint in a rejection.
 */
export const BelievesWhatWasConfirmed: Invariant = (c, s) =>
  eachPair(c, s, (state, i, j) => {
    const match = at(state.matchIndex, j);
    return (
      state.state !== 'Leader' ||
      match === 0 ||
      confirmations(s, state, i, j).some((m) => m.matchIndex === match)
    );
  });

/** Thesis 6.4: only a reply with the current term and round confirms a leader for its reads. */
export const ConfirmedInItsTerm: Invariant = (c, s) =>
  eachPair(c, s, ({ reading, currentTerm }, i, j) => {
    if (!reading.acks.includes(j)) return true;
    return s.network.some(
      (m) =>
        m.type === 'AppendEntriesResponse' &&
        m.to === i &&
        m.from === j &&
        m.term === currentTerm &&
        m.round === reading.round,
    );
  });

/**
 * Section 5.3: true if j has rejected the latest request of leader i or, with pipelining, any
 * unacknowledged request.
 */
function isRejected(
  c: RaftModelConfig,
  s: ObservedRaft,
  state: RaftState,
  i: string,
  j: string,
  next: Index,
): boolean {
  const first = Pipelining(c) ? at(state.matchIndex, j) + 1 : next - 1;
  return s.network.some((m) => {
    if (m.type !== 'AppendEntriesResponse' || m.success || m.to !== i || m.from !== j) return false;
    return m.term === state.currentTerm && first <= m.prevLogIndex && m.prevLogIndex < next;
  });
}

/**
 * Section 5.3: a late or duplicated rejection does not move nextIndex back. Otherwise a leader and
 * a follower could go back and forth forever.
 */
export const RejectionMovesOn: StepProperty = (c, s, t) =>
  eachPair(c, s, (before, i, j) => {
    const after = at(t.processes, i);
    if (before.state !== 'Leader' || after.state !== 'Leader' || before === after) return true;
    const next = at(before.nextIndex, j);
    return at(after.nextIndex, j) >= next || isRejected(c, s, before, i, j, next);
  });

/**
 * Section 7: a leader can always send a follower the entries that it needs, or else the snapshot
 * that replaced them.
 */
export const FollowerIsServed: Enabledness = (c, s, enabled) =>
  eachPair(c, s, (state, i, j) => {
    if (state.state !== 'Leader' || !Members(state).includes(j)) return true;
    const due = at(state.nextIndex, j) > Base(state) ? 'AppendEntries' : 'InstallSnapshot';
    const other = due === 'AppendEntries' ? 'InstallSnapshot' : 'AppendEntries';
    const can = (type: string): boolean =>
      enabled.some((a) => a.type === type && 'j' in a && a.i === i && a.j === j);
    return can(due) && !can(other);
  });

/** True if a quorum has an entry of the leader's term that is not committed yet. */
function canCommitMore(i: string, state: RaftState): boolean {
  for (let n = state.commitIndex + 1; n <= LastIndex(state); n++) {
    const holders = Electors(Config(state)).filter((j) => j === i || at(state.matchIndex, j) >= n);
    if (TermAt(state, n) === state.currentTerm && Decides(holders, Config(state))) return true;
  }
  return false;
}

/**
 * Figure 2, leaders, last rule: a leader can commit an entry of its term as soon as it knows that a
 * quorum has it.
 */
export const CommitsWhatItCan: Enabledness = (c, s, enabled) =>
  c.servers.every((i) => {
    const state = at(s.processes, i);
    if (state.state !== 'Leader' || !canCommitMore(i, state)) return true;
    return enabled.some((a) => a.type === 'AdvanceCommitIndex' && a.i === i);
  });

/**
 * Thesis 4.2.2: a removed leader stays until its removal is committed, because it may be the only
 * server that can commit it.
 */
export const LeadsUntilRemovalCommits: StepProperty = (c, s, t) =>
  eachStep(c, s, t, (before, after, i) => {
    if (
      before.state !== 'Leader' ||
      after.state === 'Leader' ||
      after.currentTerm !== before.currentTerm
    )
      return true;
    return ConfigIsCommitted(before) || isRestart(c, i, before, after);
  });

/**
 * Section 5.2: every term in which the model allows a candidate has had a leader. A vote from an
 * old term must not prevent that.
 */
export const EveryTermCanHaveALeader: Invariant = (c, s) => {
  const terms = new Set(s.history.elections.map((e) => e.term));
  return c.bounds.electable.every((who, t) => who.length === 0 || terms.has(t + 1));
};

/**
 * Section 8: some leader has committed an entry of its term. This must be reachable without client
 * requests.
 */
export const NewLeaderCommits: Invariant = (c, s) =>
  c.servers.some((i) => {
    const state = at(s.processes, i);
    return state.state === 'Leader' && HasCommittedInTerm(state);
  });

/**
 * The progress properties by kind. A `reachable` property must hold in at least one reachable
 * state.
 */
export interface Progress {
  readonly states: Readonly<Record<string, Invariant>>;
  readonly steps: Readonly<Record<string, StepProperty>>;
  readonly enabled: Readonly<Record<string, Enabledness>>;
  readonly reachable: Readonly<Record<string, Invariant>>;
}

/** The progress properties by name. */
export const progress: Progress = {
  states: { BelievesWhatWasConfirmed, ConfirmedInItsTerm },
  steps: {
    NewTermFreesVote,
    VoteIsGiven,
    AsksItsVoters,
    LeaderIsNotDeposed,
    RejectionMovesOn,
    LeadsUntilRemovalCommits,
  },
  enabled: {
    SomebodyCouldWin,
    LeaderIsForgotten,
    CandidateYields,
    FollowerIsServed,
    CommitsWhatItCan,
  },
  reachable: { EveryTermCanHaveALeader, NewLeaderCommits },
};
