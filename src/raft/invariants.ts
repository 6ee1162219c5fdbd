/**
 * The invariants and action properties of spec/raft/Raft.tla and RaftLease.tla, under the same
 * names, for checking the code in tests and simulations. The refinement properties are missing,
 * because they relate two specifications.
 */

import { match } from 'ts-pattern';
import { at, compare, items, within } from '../core/index.ts';
import { CheckQuorum, Pipelining, PreVote } from './constants.ts';
import { leaseOf, NoLease } from './leases.ts';
import {
  Base,
  Config,
  ConfigAt,
  Decides,
  Electors,
  EntryAt,
  IsJoint,
  LastIndex,
  LastTerm,
  NoSnapshot,
  TermAt,
  Voters,
} from './log.ts';
import { protocol } from './protocol.ts';
import type {
  Configuration,
  Entry,
  Index,
  ObservedRaft,
  RaftMessage,
  RaftModelConfig,
  RaftState,
  Snapshot,
  Term,
  Value,
} from './types.ts';

/** Membership tests for the sets of the specification, such as `Terms` and `Indexes`. */
interface Sets {
  readonly isTerm: (x: number) => boolean;
  readonly isIndex: (x: number) => boolean;
  readonly isServer: (x: string) => boolean;
  readonly isServerOrNil: (x: string | undefined) => boolean;
  readonly isRound: (x: number) => boolean;
  readonly isValue: (x: string) => boolean;
  readonly isRead: (x: string) => boolean;
}

function setsOf(c: RaftModelConfig): Sets {
  const { electable, maxIndex, maxConfigs } = c.bounds;
  const upTo = (last: number) => (x: number) => Number.isInteger(x) && x >= 0 && x <= last;
  const isServer = (x: string): boolean => c.servers.includes(x);
  return {
    isTerm: upTo(electable.length),
    isIndex: upTo(maxIndex + electable.length + 2 * maxConfigs),
    isServer,
    isServerOrNil: (x) => x === undefined || isServer(x),
    isRound: upTo(c.reads.length),
    isValue: (x) => c.values.includes(x),
    isRead: (x) => c.reads.includes(x),
  };
}

function isConfiguration(v: Sets, x: Configuration): boolean {
  return [...x.voters, ...x.learners, ...(x.outgoing ?? [])].every(v.isServer);
}

function isEntry(v: Sets, x: Entry): boolean {
  if (!v.isTerm(x.term)) return false;
  if (x.type === 'noop') return true;
  return x.type === 'value' ? v.isValue(x.value) : isConfiguration(v, x.config);
}

function isSnapshot(v: Sets, x: Snapshot): boolean {
  return (
    v.isIndex(x.lastIncludedIndex) &&
    v.isTerm(x.lastIncludedTerm) &&
    isConfiguration(v, x.config) &&
    x.machine.every(v.isValue)
  );
}

/** Checks the fields that depend on the type of the message. */
function isBody(v: Sets, m: RaftMessage): boolean {
  return match(m)
    .with({ type: 'AppendEntriesRequest' }, (m) => {
      const previous = v.isIndex(m.prevLogIndex) && v.isTerm(m.prevLogTerm);
      return (
        v.isServer(m.leaderId) &&
        previous &&
        m.entries.every((x) => isEntry(v, x)) &&
        v.isIndex(m.leaderCommit) &&
        v.isRound(m.round)
      );
    })
    .with(
      { type: 'AppendEntriesResponse' },
      (m) =>
        v.isServer(m.from) &&
        v.isIndex(m.prevLogIndex) &&
        v.isIndex(m.matchIndex) &&
        v.isRound(m.round),
    )
    .with(
      { type: 'RequestPreVoteRequest' },
      { type: 'RequestVoteRequest' },
      (m) => v.isServer(m.candidateId) && v.isIndex(m.lastLogIndex) && v.isTerm(m.lastLogTerm),
    )
    .with({ type: 'RequestPreVoteResponse' }, { type: 'RequestVoteResponse' }, (m) =>
      v.isServer(m.from),
    )
    .with(
      { type: 'InstallSnapshotRequest' },
      (m) => v.isServer(m.leaderId) && isSnapshot(v, { ...m, ...m.data }),
    )
    .with({ type: 'InstallSnapshotResponse' }, (m) => v.isServer(m.from) && v.isIndex(m.matchIndex))
    .with({ type: 'TimeoutNowRequest' }, (m) => v.isServer(m.leaderId))
    .with({ type: 'ReadResponse' }, (m) => v.isRead(m.read) && v.isIndex(m.index))
    .with({ type: 'ReadIndexRequest' }, (m) => v.isServer(m.from) && v.isRead(m.read))
    .with(
      { type: 'ReadIndexResponse' },
      (m) => v.isServer(m.from) && v.isRead(m.read) && v.isIndex(m.index),
    )
    .with(
      { type: 'SnapshotChunkRequest' },
      (m) =>
        v.isServer(m.leaderId) && isSnapshot(v, { ...m, machine: m.data }) && v.isIndex(m.offset),
    )
    .with(
      { type: 'SnapshotChunkResponse' },
      (m) => v.isServer(m.from) && v.isIndex(m.lastIncludedIndex) && v.isIndex(m.offset),
    )
    .exhaustive();
}

function isMessage(v: Sets, m: RaftMessage): boolean {
  return (m.type === 'ReadResponse' || v.isServer(m.to)) && v.isTerm(m.term) && isBody(v, m);
}

function isState(c: RaftModelConfig, v: Sets, s: RaftState): boolean {
  const { queue, batch, round, acks } = s.reading;
  const highest = c.bounds.maxIndex + c.bounds.electable.length + 2 * c.bounds.maxConfigs;
  return [
    v.isTerm(s.currentTerm),
    v.isServerOrNil(s.votedFor),
    items(s.log).every((x) => isEntry(v, x)),
    v.isIndex(LastIndex(s)),
    isSnapshot(v, s.snapshot),
    v.isServerOrNil(s.leaderId),
    s.votesGranted.every(v.isServer),
    v.isIndex(s.commitIndex),
    v.isIndex(s.lastApplied),
    items(s.machine).every(v.isValue),
    c.servers.every((j) => v.isIndex(s.nextIndex[j] ?? -1) || s.nextIndex[j] === highest + 1),
    c.servers.every((j) => v.isIndex(s.matchIndex[j] ?? -1)),
    v.isServerOrNil(s.transferee),
    [...queue, ...batch].every((q) => v.isRead(q.read) && v.isIndex(q.index)),
    v.isRound(round),
    acks.every(v.isServer),
  ].every((holds) => holds);
}

/** Every variable has its declared type. */
export function TypeOK(c: RaftModelConfig, s: ObservedRaft): boolean {
  const v = setsOf(c);
  const { elections, committed, asked } = s.history;
  return (
    c.servers.every((i) => {
      const state = s.processes[i];
      return state !== undefined && isState(c, v, state);
    }) &&
    s.network.every((m) => isMessage(v, m)) &&
    elections.every((e) => v.isTerm(e.term) && v.isServer(e.leader)) &&
    committed.every((e) => isEntry(v, e.entry) && v.isTerm(e.term)) &&
    c.reads.every((r) => asked[r] === -1 || v.isIndex(asked[r] ?? -1))
  );
}

/** A property of one state of the whole system. */
export type Invariant = (c: RaftModelConfig, s: ObservedRaft) => boolean;

/** A property of a step, from `s` to `t`. */
export type StepProperty = (c: RaftModelConfig, s: ObservedRaft, t: ObservedRaft) => boolean;

/** `first .. last`. */
function range(first: Index, last: Index): readonly Index[] {
  return Array.from({ length: Math.max(0, last - first + 1) }, (_, n) => first + n);
}

function eachServer(
  c: RaftModelConfig,
  s: ObservedRaft,
  holds: (state: RaftState, i: string) => boolean,
): boolean {
  return c.servers.every((i) => holds(at(s.processes, i), i));
}

/** True if `holds` accepts the states before and after the step, for every server. */
function eachStep(
  c: RaftModelConfig,
  s: ObservedRaft,
  t: ObservedRaft,
  holds: (before: RaftState, after: RaftState) => boolean,
): boolean {
  return c.servers.every((i) => holds(at(s.processes, i), at(t.processes, i)));
}

/** Figure 3: at most one leader is elected in a term. */
export const ElectionSafety: Invariant = (_, s) =>
  s.history.elections.every((e) =>
    s.history.elections.every((f) => e.term !== f.term || e.leader === f.leader),
  );

/**
 * Figure 3: if two logs contain an entry with the same index and term, they are identical up to
 * that index.
 */
export const LogMatching: Invariant = (c, s) =>
  eachServer(c, s, (a) =>
    eachServer(c, s, (b) => {
      const first = Math.max(Base(a), Base(b)) + 1;
      const agree = (k: Index): boolean => compare(EntryAt(a, k), EntryAt(b, k)) === 0;
      const last = Math.min(LastIndex(a), LastIndex(b));
      return range(first, last).every(
        (n) => TermAt(a, n) !== TermAt(b, n) || range(first, n).every(agree),
      );
    }),
  );

/** Terms never decrease along a log, and no entry has a higher term than its server. */
export const TermsGrow: Invariant = (c, s) =>
  eachServer(c, s, (state) => {
    const grows = (n: Index): boolean => (TermAt(state, n - 1) ?? 0) <= (TermAt(state, n) ?? 0);
    return (
      range(Base(state) + 1, LastIndex(state)).every(grows) && LastTerm(state) <= state.currentTerm
    );
  });

/**
 * True if the server has the entry that was committed at index k, in its log or in its snapshot.
 */
function Holds(s: ObservedRaft, state: RaftState, k: Index): boolean {
  if (k <= Base(state)) return true;
  return (
    k <= LastIndex(state) && compare(EntryAt(state, k), s.history.committed[k - 1]?.entry) === 0
  );
}

/**
 * Figure 3: an entry that was committed in a term is in the logs of the leaders of all higher
 * terms.
 */
export const LeaderCompleteness: Invariant = (c, s) =>
  eachServer(c, s, (state) => {
    if (state.state !== 'Leader') return true;
    return s.history.committed.every(
      ({ term }, k) => term >= state.currentTerm || Holds(s, state, k + 1),
    );
  });

/** The commands among the first n committed entries. */
function CommandsUpTo(s: ObservedRaft, n: Index): readonly Value[] {
  return s.history.committed
    .slice(0, n)
    .flatMap(({ entry }) => (entry.type === 'value' ? [entry.value] : []));
}

/** Figure 3: no two servers apply different entries at the same index. */
export const StateMachineSafety: Invariant = (c, s) =>
  eachServer(c, s, (state, i) => {
    if (state.commitIndex > s.history.committed.length) return false;
    if (!range(Base(state) + 1, state.commitIndex).every((k) => Holds(s, state, k))) return false;
    if (state.lastApplied > state.commitIndex) return false;
    const applied = within(c.bounds.applying, i) ? state.lastApplied : Base(state);
    return compare(items(state.machine), CommandsUpTo(s, applied)) === 0;
  });

/** The last configuration among the first n committed entries. */
function CommittedConfig(c: RaftModelConfig, s: ObservedRaft, n: Index): Configuration {
  const last = s.history.committed
    .slice(0, n)
    .findLast(({ entry }) => entry.type === 'config')?.entry;
  return last?.type === 'config' ? last.config : NoSnapshot(c).config;
}

/** The last term and the configuration of a snapshot match the committed log. */
export const SnapshotsAreCommitted: Invariant = (c, s) =>
  eachServer(c, s, (state) => {
    const n = Base(state);
    if (n === 0) return true;
    if (s.history.committed[n - 1]?.entry.term !== state.snapshot.lastIncludedTerm) return false;
    return compare(state.snapshot.config, CommittedConfig(c, s, n)) === 0;
  });

/** The servers that lack a committed entry never form a quorum. */
export const CommittedIsDurable: Invariant = (c, s) => {
  const config = CommittedConfig(c, s, s.history.committed.length);
  return s.history.committed.every((_, k) => {
    const lacking = c.servers.filter((i) => !Holds(s, at(s.processes, i), k + 1));
    return !Decides(lacking, config);
  });
};

/** Figure 2: a leader never resends an entry that the follower has acknowledged. */
export const NextIndexAboveMatchIndex: Invariant = (c, s) =>
  eachServer(
    c,
    s,
    (state) =>
      state.state !== 'Leader' ||
      c.servers.every((j) => at(state.nextIndex, j) > at(state.matchIndex, j)),
  );

/**
 * The answer to a read includes every entry that was committed when the client sent it, and no
 * uncommitted entry.
 */
export const ReadsAreLinearizable: Invariant = (_, s) => {
  const { asked, committed } = s.history;
  return s.network.every(
    (m) =>
      m.type !== 'ReadResponse' || (at(asked, m.read) <= m.index && m.index <= committed.length),
  );
};

/**
 * Only candidates and pre-candidates hold votes, and only leaders hold matchIndex, reads and a
 * transferee.
 */
export const StateHasItsOwn: Invariant = (c, s) =>
  eachServer(c, s, ({ state, votesGranted, transferee, reading, matchIndex }) => {
    const { queue, batch, round, acks } = reading;
    const isRead = queue.length + batch.length + round + acks.length > 0;
    const leads =
      transferee !== undefined || isRead || c.servers.some((j) => at(matchIndex, j) !== 0);
    return (
      (votesGranted.length === 0 || state === 'PreCandidate' || state === 'Candidate') &&
      (!leads || state === 'Leader')
    );
  });

/**
 * Every vote, matchIndex and read confirmation that a server counts comes from a reply in its
 * current term.
 */
export const CountedHaveAnswered: Invariant = (c, s) =>
  eachServer(c, s, ({ state, currentTerm, votesGranted, matchIndex, reading }, i) => {
    const answers = s.network.filter((m) => m.to === i && m.term === currentTerm);
    const vote = state === 'PreCandidate' ? 'RequestPreVoteResponse' : 'RequestVoteResponse';
    const hasVoted = (j: string): boolean =>
      answers.some((m) => m.type === vote && m.from === j && m.voteGranted);
    const holds = (j: string): boolean =>
      answers.some((m) => 'matchIndex' in m && m.from === j && m.matchIndex === at(matchIndex, j));
    const hasReplied = (j: string): boolean =>
      answers.some(
        (m) => m.type === 'AppendEntriesResponse' && m.from === j && m.round === reading.round,
      );
    return (
      votesGranted.every((j) => j === i || hasVoted(j)) &&
      c.servers.every((j) => at(matchIndex, j) === 0 || holds(j)) &&
      reading.acks.every((j) => j === i || hasReplied(j))
    );
  });

/**
 * Section 5.2: only the elected leader of a term appends entries, sends a leader's requests, and
 * has followers in that term.
 */
export const OnlyLeadersLead: Invariant = (c, s) => {
  const { elections } = s.history;
  const leads = (leaderId: string, term: Term): boolean =>
    elections.some((e) => e.term === term && e.leader === leaderId);
  const isLed = (m: RaftMessage): boolean => !('leaderId' in m) || leads(m.leaderId, m.term);
  const isElected = (term: Term | undefined): boolean => elections.some((e) => e.term === term);
  const isAppended = (state: RaftState): boolean =>
    range(Base(state) + 1, LastIndex(state)).every((n) => isElected(TermAt(state, n)));
  const follows = ({ state, leaderId, currentTerm }: RaftState, i: string): boolean =>
    leaderId === undefined
      ? state !== 'Leader'
      : leads(leaderId, currentTerm) && (state !== 'Leader' || leaderId === i);
  return s.network.every(isLed) && eachServer(c, s, isAppended) && eachServer(c, s, follows);
};

/** The type of request that each type of response answers. */
const Requested: Partial<Readonly<Record<RaftMessage['type'], RaftMessage['type']>>> = {
  RequestPreVoteResponse: 'RequestPreVoteRequest',
  RequestVoteResponse: 'RequestVoteRequest',
  AppendEntriesResponse: 'AppendEntriesRequest',
  InstallSnapshotResponse: 'InstallSnapshotRequest',
};

/**
 * Section 5.1: every response goes to a server that sent a matching request, in the same or an
 * earlier term.
 */
export const ResponsesHaveRequests: Invariant = (_, s) => {
  const sender = (m: RaftMessage): string | undefined =>
    'candidateId' in m ? m.candidateId : 'leaderId' in m ? m.leaderId : undefined;
  // The lowest term for each type, sender and receiver. A long walk sends too many messages to
  // search all of them for each response.
  const asked = new Map<string, Term>();
  for (const m of s.network) {
    const key = `${m.type} ${sender(m)} ${m.to}`;
    asked.set(key, Math.min(m.term, asked.get(key) ?? m.term));
    if (m.type === 'AppendEntriesRequest') asked.set(`${key} ${m.term} ${m.round}`, m.term);
  }
  return s.network.every((m) => {
    if (!('from' in m)) return true;
    const round = m.type === 'AppendEntriesResponse' && m.round > 0 ? ` ${m.term} ${m.round}` : '';
    return (
      (asked.get(`${Requested[m.type]} ${m.to} ${m.from}${round}`) ?? Number.POSITIVE_INFINITY) <=
      m.term
    );
  });
};

/** True if thesis 4.1 or 4.3 allows the change from `old` to `next`. */
function IsChange(c: RaftModelConfig, old: Configuration, next: Configuration): boolean {
  const changed = c.servers.filter(
    (j) =>
      old.voters.includes(j) !== next.voters.includes(j) ||
      old.learners.includes(j) !== next.learners.includes(j),
  );
  if (IsJoint(old)) return changed.length === 0 && !IsJoint(next);
  return IsJoint(next) ? compare(next.outgoing, old.voters) === 0 : changed.length === 1;
}

/**
 * Thesis 4.1, 4.2.1 and 4.3: each configuration entry changes one server, starts a joint
 * configuration, or ends one. Every new voter was a learner before. The previous change is
 * committed, and so is an entry of the same term, unless the change ends a joint configuration.
 */
export const OneChangeAtATime: Invariant = (c, s) =>
  eachServer(c, s, (state) => {
    const { committed } = s.history;
    const configs = range(Base(state) + 1, LastIndex(state)).filter(
      (n) => EntryAt(state, n)?.type === 'config',
    );
    return configs.every((n) => {
      const old = ConfigAt(state, n - 1);
      const next = ConfigAt(state, n);
      const { voters, learners } = next;
      const hasLearned = (j: string): boolean => old.voters.includes(j) || old.learners.includes(j);
      return (
        IsChange(c, old, next) &&
        voters.length > 0 &&
        voters.every((j) => hasLearned(j) && !learners.includes(j)) &&
        configs.every((k) => k >= n || (k <= committed.length && Holds(s, state, k))) &&
        (IsJoint(old) ||
          committed.slice(0, n - 1).some(({ entry }) => entry.term === TermAt(state, n)))
      );
    });
  });

/**
 * Thesis 4.2.1 and 4.2.2: a candidate is a voter in some configuration in its log, or its leader
 * sent it TimeoutNow.
 */
export const OnlyVotersStand: Invariant = (c, s) =>
  eachServer(c, s, (state, i) => {
    if (state.state !== 'PreCandidate' && state.state !== 'Candidate') return true;
    if (range(Base(state), LastIndex(state)).some((n) => Electors(ConfigAt(state, n)).includes(i)))
      return true;
    return s.network.some(
      (m) => m.type === 'TimeoutNowRequest' && m.to === i && m.term < state.currentTerm,
    );
  });

/** A server's term never decreases, not even in a crash. */
export const MonotonicTerm: StepProperty = (c, s, t) =>
  eachStep(c, s, t, (before, after) => after.currentTerm >= before.currentTerm);

/**
 * Thesis 9.6: with PreVote, a server raises its term only after a majority has granted the PreVote,
 * after TimeoutNow, or after it saw that term in a message. This holds for single actions but not
 * for events, because one event can both count the last PreVote and start the election.
 */
export const TermNeedsMajority: StepProperty = (c, s, t) =>
  !PreVote(c) ||
  c.servers.every((i) => {
    const before = at(s.processes, i);
    const { currentTerm } = at(t.processes, i);
    if (currentTerm <= before.currentTerm) return true;
    const isTimeoutNow = (m: RaftMessage): boolean =>
      m.type === 'TimeoutNowRequest' && m.term === before.currentTerm;
    if (s.network.some((m) => m.to === i && (m.term === currentTerm || isTimeoutNow(m))))
      return true;
    return before.state === 'PreCandidate' && Decides(before.votesGranted, Config(before));
  });

/** A server never changes its vote within a term. */
export const VoteIsFinal: StepProperty = (c, s, t) =>
  eachStep(c, s, t, (before, after) => {
    if (after.currentTerm !== before.currentTerm || before.votedFor === undefined) return true;
    return after.votedFor === before.votedFor;
  });

/** True if the step is a restart of server i and changes nothing else. */
function isRestart(c: RaftModelConfig, s: ObservedRaft, t: ObservedRaft, i: string): boolean {
  const restarted = protocol.restart(c, i, protocol.durable(at(s.processes, i)));
  return compare({ ...s, processes: { ...s.processes, [i]: restarted } }, t) === 0;
}

/** commitIndex decreases only in a restart. */
export const MonotonicCommitIndex: StepProperty = (c, s, t) =>
  c.servers.every(
    (i) =>
      at(t.processes, i).commitIndex >= at(s.processes, i).commitIndex || isRestart(c, s, t, i),
  );

/** While a server is leader, only the matchIndex of a learner can decrease. */
export const MonotonicMatchIndex: StepProperty = (c, s, t) =>
  eachStep(c, s, t, (before, after) => {
    if (before.state !== 'Leader' || after.state !== 'Leader') return true;
    const { learners } = Config(before);
    return c.servers.every(
      (j) => learners.includes(j) || at(after.matchIndex, j) >= at(before.matchIndex, j),
    );
  });

/**
 * Section 5.3: nextIndex decreases only after a rejection in the current term that is not stale.
 */
export const NextIndexBackOnRefusal: StepProperty = (c, s, t) =>
  c.servers.every((i) => {
    const before = at(s.processes, i);
    const after = at(t.processes, i);
    if (before.state !== 'Leader' || after.state !== 'Leader') return true;
    return c.servers.every((j) => {
      const next = at(before.nextIndex, j);
      const first = Pipelining(c) ? at(before.matchIndex, j) + 1 : next - 1;
      const isRefusal = (m: RaftMessage): boolean =>
        m.type === 'AppendEntriesResponse' &&
        m.to === i &&
        m.from === j &&
        !m.success &&
        first <= m.prevLogIndex &&
        m.prevLogIndex < next;
      return (
        at(after.nextIndex, j) >= next ||
        s.network.some((m) => isRefusal(m) && m.term === before.currentTerm)
      );
    });
  });

/** Section 5.3: only a leader commits new entries. */
export const OnlyLeadersCommit: StepProperty = (c, s, t) =>
  compare(s.history.committed, t.history.committed) === 0 ||
  c.servers.some((i) => {
    const before = at(s.processes, i);
    const after = at(t.processes, i);
    return (
      before.state === 'Leader' &&
      after.commitIndex > before.commitIndex &&
      TermAt(after, after.commitIndex) === after.currentTerm
    );
  });

/**
 * Figure 3: a leader never overwrites or deletes entries in its log. Moving entries into a snapshot
 * is allowed.
 */
export const LeaderAppendOnly: StepProperty = (c, s, t) =>
  eachStep(c, s, t, (before, after) => {
    if (before.state !== 'Leader' || after.state !== 'Leader') return true;
    if (LastIndex(after) < LastIndex(before)) return false;
    const same = (k: Index): boolean => compare(EntryAt(after, k), EntryAt(before, k)) === 0;
    return range(Base(after) + 1, LastIndex(before)).every(same);
  });

/**
 * Figure 4: only a candidate becomes leader, and a leader can only become a follower. It does so
 * when it sees a later term, when it restarts, when its own removal is committed (thesis 4.2.2),
 * or, with CheckQuorum, when it needs others for a quorum (thesis 6.2).
 */
export const StatesInOrder: StepProperty = (c, s, t) =>
  c.servers.every((i) => {
    const before = at(s.processes, i);
    const after = at(t.processes, i);
    if (after.state === 'Leader') return before.state === 'Leader' || before.state === 'Candidate';
    if (before.state !== 'Leader') return true;
    if (after.state !== 'Follower') return false;
    if (after.currentTerm > before.currentTerm) return true;
    if (CheckQuorum(c) && !Decides([i], Config(before))) return true;
    return (
      !Electors(CommittedConfig(c, t, t.history.committed.length)).includes(i) ||
      isRestart(c, s, t, i)
    );
  });

/**
 * Thesis 4.2.1: a new voter has every entry up to the leader's commitIndex, so that it does not
 * delay commits.
 */
export const VotersHaveCaughtUp: StepProperty = (c, s, t) =>
  eachStep(c, s, t, (before, after) => {
    if (before.state !== 'Leader' || before.log === after.log) return true;
    const voters = Voters(before);
    const added = Voters(after).filter((j) => !voters.includes(j));
    return added.every((j) =>
      range(1, before.commitIndex).every((k) => Holds(s, at(s.processes, j), k)),
    );
  });

/** Thesis 3.10: the leader's log does not grow during a transfer. */
export const TransferStopsRequests: StepProperty = (c, s, t) =>
  eachStep(c, s, t, (before, after) => {
    const isHandingOver = before.transferee !== undefined && after.transferee !== undefined;
    return !isHandingOver || LastIndex(after) === LastIndex(before);
  });

/**
 * Thesis 3.10: a leader sends TimeoutNow only to a voter that has its whole log, unless that server
 * is already in another term.
 */
export const TransferIsToEqual: StepProperty = (_, s, t) =>
  t.network.every((m) => {
    if (
      m.type !== 'TimeoutNowRequest' ||
      s.network.some((sent) => sent.type === m.type && compare(sent, m) === 0)
    )
      return true;
    const leader = at(s.processes, m.leaderId);
    const other = at(s.processes, m.to);
    return (
      other.currentTerm !== m.term ||
      (Voters(leader).includes(m.to) && LastIndex(other) >= LastIndex(leader))
    );
  });

/**
 * A leader keeps each read that it has accepted until it answers the read or stops being leader.
 */
export const NoReadIsLost: StepProperty = (c, s, t) => {
  const waiting = ({ reading }: RaftState): readonly string[] =>
    [...reading.queue, ...reading.batch].map(({ read }) => read);
  const isAnswered = (read: string): boolean =>
    t.network.some((m) => m.type === 'ReadResponse' && m.read === read);
  return eachStep(c, s, t, (before, after) => {
    const still = waiting(after);
    return (
      after.state !== 'Leader' ||
      waiting(before).every((read) => still.includes(read) || isAnswered(read))
    );
  });
};

/** The invariants by name, in the order of the specification. */
export const invariants: Readonly<Record<string, Invariant>> = {
  TypeOK,
  ElectionSafety,
  LogMatching,
  TermsGrow,
  LeaderCompleteness,
  StateMachineSafety,
  SnapshotsAreCommitted,
  CommittedIsDurable,
  NextIndexAboveMatchIndex,
  ReadsAreLinearizable,
  StateHasItsOwn,
  CountedHaveAnswered,
  OnlyLeadersLead,
  ResponsesHaveRequests,
  OneChangeAtATime,
  OnlyVotersStand,
};

/** The action properties by name, in the order of the specification. */
export const stepProperties: Readonly<Record<string, StepProperty>> = {
  MonotonicTerm,
  TermNeedsMajority,
  VoteIsFinal,
  MonotonicCommitIndex,
  MonotonicMatchIndex,
  NextIndexBackOnRefusal,
  OnlyLeadersCommit,
  LeaderAppendOnly,
  StatesInOrder,
  VotersHaveCaughtUp,
  TransferStopsRequests,
  TransferIsToEqual,
  NoReadIsLost,
};

/** The invariants that RaftLease.tla adds, by name. */
export const leaseInvariants: Readonly<Record<string, (s: ObservedRaft) => boolean>> = {
  /** While a lease lasts, no leader is elected in a later term. */
  LeaseIsAlone: ({ processes, history }) =>
    Object.values(processes).every(
      (s) => leaseOf(s).left === 0 || history.elections.every((e) => e.term <= s.currentTerm),
    ),
  OnlyLeadersHaveLeases: ({ processes }) =>
    Object.values(processes).every(
      (s) => s.state === 'Leader' || compare(leaseOf(s), NoLease) === 0,
    ),
};
