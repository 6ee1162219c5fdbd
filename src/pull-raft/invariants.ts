import { at, compare, items, none } from '../core/index.ts';
import { IsQuorum, LastIndex, LastOf, LastTerm, Newer, NoPosition } from './log.ts';
import { protocol } from './protocol.ts';
import type {
  Entry,
  Index,
  ObservedPullRaft,
  Position,
  PullEntriesResponse,
  PullRaftMessage,
  PullRaftModelConfig,
  PullRaftState,
  Term,
} from './types.ts';

/**
 * The invariants and action properties of spec/pull-raft/PullRaft.tla, with its names: what the code can check of itself, in tests and
 * in running systems. The refinements are between specifications and are checked there.
 */

// PullRaft!TypeOK: the values that each variable may have in a model.

/** What the sets of the specification have for members. */
interface Sets {
  readonly isTerm: (x: number) => boolean;
  readonly isServer: (x: string) => boolean;
  readonly isIndex: (x: number) => boolean;
  readonly isRound: (x: number) => boolean;
  readonly isPosition: (x: Position | undefined) => boolean;
  readonly isEntry: (x: Entry) => boolean;
  readonly isRead: (x: string) => boolean;
  readonly isNobodyOrServer: (x: string | undefined) => boolean;
}

function isNat(x: number): boolean {
  return Number.isInteger(x) && x >= 0;
}

function setsOf(c: PullRaftModelConfig): Sets {
  const { electable, maxIndex } = c.bounds;
  const upTo = (last: number) => (x: number) => isNat(x) && x <= last;
  const isTerm = upTo(electable.length);
  const isIndex = upTo(maxIndex + electable.length);
  const isServer = (x: string): boolean => c.servers.includes(x);
  return {
    isTerm,
    isServer,
    isIndex,
    isRound: upTo(c.reads.length),
    isPosition: (x) => x !== undefined && isTerm(x.term) && isIndex(x.index),
    isEntry: (x) => isTerm(x.term) && (x.value === undefined || c.values.includes(x.value)),
    isRead: (x) => c.reads.includes(x),
    isNobodyOrServer: (x) => x === undefined || isServer(x),
  };
}

/** The parts of a message that messages of its type have for themselves. */
function isBody(c: PullRaftModelConfig, v: Sets, m: PullRaftMessage): boolean {
  switch (m.type) {
    case 'RequestVoteRequest':
      return v.isPosition(m.position);
    case 'RequestVoteResponse':
    case 'StepUpRequest':
      return true;
    case 'PullEntriesRequest':
      return m.term === 0 && v.isIndex(m.index);
    case 'PullEntriesResponse': {
      const points = v.isPosition(m.position) && v.isPosition(m.commitPoint);
      return v.isIndex(m.index) && m.entries.every(v.isEntry) && points && isNat(m.rollbackId) && v.isNobodyOrServer(m.syncSource);
    }
    case 'UpdatePositionRequest':
      return c.servers.every((j) => v.isPosition(m.positions[j]));
    case 'HeartbeatRequest':
    case 'HeartbeatResponse':
      return v.isPosition(m.position) && v.isPosition(m.commitPoint) && v.isRound(m.round);
    case 'ReadResponse':
      return m.term === 0 && v.isRead(m.read) && v.isIndex(m.index);
  }
}

function isMessage(c: PullRaftModelConfig, v: Sets, m: PullRaftMessage): boolean {
  const isReceiver = m.type === 'ReadResponse' ? m.to === undefined : v.isServer(m.to);
  return isReceiver && v.isServer(m.from) && v.isTerm(m.term) && isBody(c, v, m);
}

function isState(c: PullRaftModelConfig, v: Sets, s: PullRaftState, i: string): boolean {
  const { queue, batch, round, acks } = s.reading;
  return [
    v.isTerm(s.currentTerm),
    v.isNobodyOrServer(s.votedFor),
    items(s.log).every(v.isEntry),
    isNat(s.rollbackId),
    s.votesGranted.every((j) => c.voters.includes(j)),
    v.isNobodyOrServer(s.syncSource),
    s.cursor === -1 || isNat(s.cursor),
    v.isPosition(s.commitPoint),
    c.servers.every((j) => v.isPosition(s.lastPosition[j])),
    s.lastPosition[i]?.term === 0 && s.lastPosition[i]?.index === 0,
    [...queue, ...batch].every(v.isRead),
    v.isRound(round),
    acks.every(v.isServer),
  ].every((holds) => holds);
}

/** Every variable holds what its comment says. */
export function TypeOK(c: PullRaftModelConfig, s: ObservedPullRaft): boolean {
  const v = setsOf(c);
  const { elections, written, committed, asked } = s.history;
  return (
    c.servers.every((i) => {
      const state = s.processes[i];
      return state !== undefined && isState(c, v, state, i);
    }) &&
    s.network.every((m) => isMessage(c, v, m)) &&
    elections.every((e) => v.isTerm(e.term) && v.isServer(e.primary)) &&
    written.length === c.bounds.electable.length &&
    written.every((log) => log.every(v.isEntry)) &&
    committed.every((e) => v.isEntry(e.entry) && v.isTerm(e.term)) &&
    c.reads.every((r) => asked[r] === -1 || v.isIndex(asked[r] ?? -1))
  );
}

export type Invariant = (c: PullRaftModelConfig, s: ObservedPullRaft) => boolean;

/** A property of a step, from `s` to `t`. */
export type StepProperty = (c: PullRaftModelConfig, s: ObservedPullRaft, t: ObservedPullRaft) => boolean;

function eachMember(c: PullRaftModelConfig, s: ObservedPullRaft, holds: (state: PullRaftState) => boolean): boolean {
  return c.servers.every((i) => holds(at(s.processes, i)));
}

/** Does it hold of each member, before and after the step? */
function eachStep(
  c: PullRaftModelConfig,
  s: ObservedPullRaft,
  t: ObservedPullRaft,
  holds: (before: PullRaftState, after: PullRaftState) => boolean,
): boolean {
  return c.servers.every((i) => holds(at(s.processes, i), at(t.processes, i)));
}

/** Are the first n entries of both logs there, and the same? */
function agreeUpTo(n: Index, a: PullRaftState, b: PullRaftState): boolean {
  if (a.log === b.log) return n <= LastIndex(a);
  return n <= LastIndex(a) && n <= LastIndex(b) && compare(a.log.slice(0, n), b.log.slice(0, n)) === 0;
}

/** At most one primary is elected in a term. */
export const ElectionSafety: Invariant = (_, s) =>
  s.history.elections.every((e) => s.history.elections.every((f) => e.term !== f.term || e.primary === f.primary));

/** Logs that hold an entry of the same index and term are the same up to there. */
export const LogMatching: Invariant = (c, s) =>
  eachMember(c, s, (a) =>
    eachMember(c, s, (b) => items(a.log).every(({ term }, k) => b.log.at(k)?.term !== term || agreeUpTo(k + 1, a, b))),
  );

/** A log is the beginning of what the primary of its last term wrote: nobody mixes histories. */
export const LogsAreWritten: Invariant = (c, s) =>
  eachMember(c, s, (state) => {
    if (state.log.length === 0) return true;
    const written = s.history.written[LastTerm(state) - 1] ?? none();
    return compare(items(state.log), written.slice(0, LastIndex(state))) === 0;
  });

/** Does the member hold the entry that was committed at index k? */
function Holds(s: ObservedPullRaft, state: PullRaftState, k: Index): boolean {
  return k <= LastIndex(state) && compare(state.log.at(k - 1), s.history.committed[k - 1]?.entry) === 0;
}

/** What was committed in a term is in the logs of the primaries of all higher terms. */
export const LeaderCompleteness: Invariant = (c, s) =>
  eachMember(c, s, (state) => {
    if (state.state !== 'Primary') return true;
    return s.history.committed.every(({ term }, k) => term >= state.currentTerm || Holds(s, state, k + 1));
  });

/** What is committed stays on the disks of so many that no majority is left that lacks it: whoever is elected has asked one that has it. */
export const CommittedIsDurable: Invariant = (c, s) =>
  s.history.committed.every((_, k) => {
    const lacking = c.servers.filter((i) => !Holds(s, at(s.processes, i), k + 1));
    return !IsQuorum(c, lacking);
  });

/** The commit point of a member is never beyond its log: it is the position of one of its entries. */
export const CommitPointInLog: Invariant = (c, s) =>
  eachMember(c, s, (state) => {
    const p = state.commitPoint;
    return p.index <= LastIndex(state) && compare(p, LastOf(state.log.slice(0, p.index))) === 0;
  });

/** All that a member calls committed is what primaries have committed: no two members differ in it. */
export const CommitPointIsCommitted: Invariant = (c, s) =>
  eachMember(c, s, (state) => {
    const { index } = state.commitPoint;
    if (index > s.history.committed.length) return false;
    return s.history.committed.slice(0, index).every((_, k) => Holds(s, state, k + 1));
  });

/** A read is answered from a state that is not older than what was committed when it was asked for, and that is committed. */
export const ReadsAreLinearizable: Invariant = (_, s) => {
  const { asked, committed } = s.history;
  return s.network.every((m) => m.type !== 'ReadResponse' || (at(asked, m.read) <= m.index && m.index <= committed.length));
};

/** What belongs to an election or to a primary is empty in every other state; and a primary that has written pulls from nobody. */
export const StateHasItsOwn: Invariant = (c, s) =>
  c.servers.every((i) => {
    const member = at(s.processes, i);
    const { state, votesGranted, syncSource, currentTerm } = member;
    const { queue, batch, round, acks } = member.reading;
    const isRead = queue.length + batch.length + round + acks.length > 0;
    const isWritable = state === 'Primary' && LastTerm(member) === currentTerm;
    if (votesGranted.length > 0 && state !== 'DryRunCandidate' && state !== 'Candidate') return false;
    return (!isRead || state === 'Primary') && (syncSource === undefined || (syncSource !== i && !isWritable));
  });

/** Whom a member counts has answered it in this term. */
export const CountedHaveAnswered: Invariant = (c, s) =>
  c.servers.every((i) => {
    const { state, currentTerm, votesGranted, reading, syncSource, cursor } = at(s.processes, i);
    const answers = s.network.filter((m) => m.to === i && m.term === currentTerm);
    const isDryRun = state === 'DryRunCandidate';
    const hasVoted = (j: string): boolean =>
      answers.some((m) => m.type === 'RequestVoteResponse' && m.from === j && m.voteGranted && m.dryRun === isDryRun);
    const hasReplied = (j: string): boolean =>
      answers.some((m) => m.type === 'HeartbeatResponse' && m.from === j && m.round === reading.round);
    const isCompared =
      cursor === -1 ||
      s.network.some((m) => m.type === 'PullEntriesResponse' && m.to === i && m.from === syncSource && m.rollbackId === cursor);
    return isCompared && votesGranted.every((j) => j === i || hasVoted(j)) && reading.acks.every((j) => j === i || hasReplied(j));
  });

/** The request that a response is for. */
const Requested: Partial<Readonly<Record<PullRaftMessage['type'], PullRaftMessage['type']>>> = {
  RequestVoteResponse: 'RequestVoteRequest',
  PullEntriesResponse: 'PullEntriesRequest',
  HeartbeatResponse: 'HeartbeatRequest',
};

/** Nobody responds unless it was asked, and then to the one that asked, in a term that is not older than the request. */
export const ResponsesHaveRequests: Invariant = (_, s) => {
  // The oldest terms, by who asked whom for what: a long walk has sent too many messages to look through all for each.
  const asked = new Map<string, Term>();
  for (const m of s.network) {
    const key = `${m.type} ${m.from} ${m.to}`;
    asked.set(key, Math.min(m.term, asked.get(key) ?? m.term));
  }
  return s.network.every((m) => {
    const type = Requested[m.type];
    return type === undefined || (asked.get(`${type} ${m.to} ${m.from}`) ?? Number.POSITIVE_INFINITY) <= m.term;
  });
};

/** Does a message say that member j is there? */
function reports(m: PullRaftMessage, j: string, { term, index }: Position): boolean {
  if (m.type !== 'UpdatePositionRequest' && m.type !== 'HeartbeatRequest' && m.type !== 'HeartbeatResponse') return false;
  const position = m.type === 'UpdatePositionRequest' ? m.positions[j] : m.position;
  return position?.index === index && position.term === term && (m.type === 'UpdatePositionRequest' || m.from === j);
}

/** What a member knows of the position of another one was reported to it, in a term that it has adopted. */
export const PositionsAreReported: Invariant = (c, s) =>
  c.servers.every((i) => {
    const { currentTerm, lastPosition } = at(s.processes, i);
    return c.servers.every((j) => {
      const known = at(lastPosition, j);
      return !Newer(known, NoPosition) || s.network.some((m) => reports(m, j, known) && m.to === i && m.term <= currentTerm);
    });
  });

/** The first entry of a term is the no-op of its primary, and the others are commands of clients. */
export const TermsBeginWithNoOp: Invariant = (c, s) =>
  eachMember(c, s, ({ log }) =>
    items(log).every(({ term, value }, k) => (value === undefined) === (k === 0 || log.at(k - 1)?.term !== term)),
  );

/** A primary at which reads wait knows all that was committed in older terms. */
export const ReadersKnowCommitted: Invariant = (c, s) =>
  eachMember(c, s, ({ reading, currentTerm, commitPoint }) => {
    if (reading.queue.length + reading.batch.length === 0) return true;
    return s.history.committed.slice(commitPoint.index).every(({ term }) => term >= currentTerm);
  });

/** A read waits in one place, and not after it was answered. */
export const ReadsWaitOnce: Invariant = (c, s) => {
  const waiting = c.servers.flatMap((i) => {
    const { queue, batch } = at(s.processes, i).reading;
    return [...queue, ...batch];
  });
  if (waiting.length === 0) return true;
  return new Set(waiting).size === waiting.length && s.network.every((m) => m.type !== 'ReadResponse' || !waiting.includes(m.read));
};

/** Terms do not go back, not even by a crash. */
export const MonotonicTerm: StepProperty = (c, s, t) => eachStep(c, s, t, (before, after) => after.currentTerm >= before.currentTerm);

/** In a term a vote is not taken back. */
export const VoteIsFinal: StepProperty = (c, s, t) =>
  eachStep(c, s, t, (before, after) => {
    if (after.currentTerm !== before.currentTerm || before.votedFor === undefined) return true;
    return after.votedFor === before.votedFor;
  });

/**
 * What the dry run is for: a member raises its term only after a majority would elect it, because a primary told it to stand, or
 * because it heard of the term from another. Without the dry run nothing is claimed.
 */
export const TermNeedsMajority: StepProperty = (c, s, t) =>
  !c.dryRun ||
  c.servers.every((i) => {
    const before = at(s.processes, i);
    const { currentTerm } = at(t.processes, i);
    if (currentTerm <= before.currentTerm) return true;
    const toldToStand = (m: PullRaftMessage): boolean => m.type === 'StepUpRequest' && m.term === before.currentTerm;
    if (s.network.some((m) => m.to === i && (m.term === currentTerm || toldToStand(m)))) return true;
    return before.state === 'DryRunCandidate' && IsQuorum(c, before.votesGranted);
  });

/** A member that has been told what is committed forgets it only in a crash, and then all of it at once. */
export const MonotonicCommitPoint: StepProperty = (c, s, t) =>
  c.servers.every((i) => {
    const before = at(s.processes, i);
    const after = at(t.processes, i);
    if (!Newer(before.commitPoint, after.commitPoint)) return true;
    const restarted = protocol.restart(c, i, protocol.durable(before));
    return c.bounds.crashable.includes(i) && compare({ ...s, processes: { ...s.processes, [i]: restarted } }, t) === 0;
  });

/** As long as a primary is primary, it forgets nothing of what the others have reported. */
export const MonotonicLastPosition: StepProperty = (c, s, t) =>
  eachStep(c, s, t, (before, after) => {
    if (before.state !== 'Primary' || after.state !== 'Primary') return true;
    return c.servers.every((j) => !Newer(at(before.lastPosition, j), at(after.lastPosition, j)));
  });

/** What a member knows to be committed it does not roll back. */
export const NoRollbackBehindCommitPoint: StepProperty = (c, s, t) =>
  eachStep(c, s, t, (before, after) => before.log === after.log || agreeUpTo(before.commitPoint.index, before, after));

/** A primary appends to its log, and neither overwrites nor deletes; once it has written, all that it appends is of its term. */
export const PrimaryAppendOnly: StepProperty = (c, s, t) =>
  eachStep(c, s, t, (before, after) => {
    if (before.state !== 'Primary' || after.state !== 'Primary') return true;
    if (!agreeUpTo(LastIndex(before), before, after)) return false;
    if (LastTerm(before) !== before.currentTerm) return true;
    return after.log.slice(LastIndex(before)).every(({ term }) => term === before.currentTerm);
  });

/** Has the sync source that i had before the step sent it such an answer? */
function sourceHasSent(s: ObservedPullRaft, i: string, is: (m: PullEntriesResponse) => boolean): boolean {
  const { syncSource } = at(s.processes, i);
  return s.network.some((m) => m.type === 'PullEntriesResponse' && m.to === i && m.from === syncSource && is(m));
}

/**
 * What a member appends and has not written itself, its sync source has sent it: a primary where there is no chaining, and in the
 * member's own term where that is checked.
 */
export const EntriesAreFromSource: StepProperty = (c, s, t) =>
  c.servers.every((i) => {
    const { log, currentTerm } = at(t.processes, i);
    if (log.length <= LastIndex(at(s.processes, i)) || compare(s.history.written, t.history.written) !== 0) return true;
    return sourceHasSent(s, i, (m) => {
      if ((!c.chaining && !m.primary) || (c.sourceTermChecked && m.term !== currentTerm)) return false;
      return items(m.entries).some((entry) => compare(entry, log.at(-1)) === 0);
    });
  });

/**
 * A member takes back an entry only for the log of its sync source, which is newer and does not have it; where there is no chaining, for
 * that of a primary.
 */
export const RollbackIsForNewer: StepProperty = (c, s, t) =>
  c.servers.every((i) => {
    const before = at(s.processes, i);
    const last = LastOf(before.log);
    if (LastIndex(at(t.processes, i)) >= last.index) return true;
    return sourceHasSent(s, i, ({ position, primary }) => {
      if (!c.chaining && !primary) return false;
      const other = last.index <= position.index ? s.history.written[position.term - 1]?.at(last.index - 1) : undefined;
      return Newer(position, last) && compare(other, before.log.at(-1)) !== 0;
    });
  });

/** A primary becomes nothing but a secondary, and nobody but a candidate becomes primary. */
export const StatesInOrder: StepProperty = (c, s, t) =>
  eachStep(c, s, t, ({ state: before }, { state: after }) => {
    if (before === 'Primary') return after === 'Primary' || after === 'Secondary';
    return after !== 'Primary' || before === 'Candidate';
  });

/** A primary tells nobody to stand but another voter whose log is not behind, or that is in another term by now. */
export const TransferIsToEqual: StepProperty = (c, s, t) =>
  t.network.every((m) => {
    if (m.type !== 'StepUpRequest' || s.network.some((sent) => sent.type === m.type && compare(sent, m) === 0)) return true;
    const [primary, other] = [at(s.processes, m.from), at(s.processes, m.to)];
    return other.currentTerm !== m.term || (c.voters.includes(m.to) && !Newer(LastOf(primary.log), LastOf(other.log)));
  });

/** A read that a primary has taken waits until it is answered, as long as that one is primary. */
export const NoReadIsLost: StepProperty = (c, s, t) => {
  const waiting = ({ reading }: PullRaftState): readonly string[] => [...reading.queue, ...reading.batch];
  const isAnswered = (read: string): boolean => t.network.some((m) => m.type === 'ReadResponse' && m.read === read);
  return eachStep(c, s, t, (before, after) => {
    const still = waiting(after);
    return after.state !== 'Primary' || waiting(before).every((read) => still.includes(read) || isAnswered(read));
  });
};

/** The invariants by name, in the order of the specification. */
export const invariants: Readonly<Record<string, Invariant>> = {
  TypeOK,
  ElectionSafety,
  LogMatching,
  LogsAreWritten,
  LeaderCompleteness,
  CommittedIsDurable,
  CommitPointInLog,
  CommitPointIsCommitted,
  ReadsAreLinearizable,
  StateHasItsOwn,
  CountedHaveAnswered,
  ResponsesHaveRequests,
  PositionsAreReported,
  TermsBeginWithNoOp,
  ReadersKnowCommitted,
  ReadsWaitOnce,
};

/** The properties of steps by name, in the order of the specification. */
export const stepProperties: Readonly<Record<string, StepProperty>> = {
  MonotonicTerm,
  VoteIsFinal,
  TermNeedsMajority,
  MonotonicCommitPoint,
  MonotonicLastPosition,
  NoRollbackBehindCommitPoint,
  PrimaryAppendOnly,
  EntriesAreFromSource,
  RollbackIsForNewer,
  StatesInOrder,
  TransferIsToEqual,
  NoReadIsLost,
};
