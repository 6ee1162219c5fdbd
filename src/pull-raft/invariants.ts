import { match } from 'ts-pattern';
import { at, compare, items, kept, none } from '../core/index.ts';
import { Chaining, DryRun, ReturningMembers, SourceTermChecked } from './constants.ts';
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
 * The invariants and action properties of spec/pull-raft/PullRaft.tla, under the same names, for
 * checking states of the code. They apply to systems without snapshots or membership changes. The
 * refinements are checked only on the specifications.
 */

// PullRaft!TypeOK: the values that each variable may have in a model.

/** Membership tests for the sets of the specification. */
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

/**
 * Checks the fields that depend on the type of a message. PullRaft.tla has no configuration
 * messages.
 */
function isBody(c: PullRaftModelConfig, v: Sets, message: PullRaftMessage): boolean {
  return match(message)
    .with({ type: 'RequestVoteRequest' }, (m) => v.isPosition(m.position))
    .with({ type: 'RequestVoteResponse' }, { type: 'StepUpRequest' }, () => true)
    .with({ type: 'PullEntriesRequest' }, (m) => m.term === 0 && v.isIndex(m.index))
    .with({ type: 'PullEntriesResponse' }, (m) => {
      const points = v.isPosition(m.position) && v.isPosition(m.commitPoint);
      return (
        v.isIndex(m.index) &&
        m.entries.every(v.isEntry) &&
        points &&
        isNat(m.rollbackId) &&
        v.isNobodyOrServer(m.syncSource)
      );
    })
    .with({ type: 'UpdatePositionRequest' }, (m) =>
      c.servers.every((j) => v.isPosition(m.positions[j])),
    )
    .with(
      { type: 'HeartbeatRequest' },
      { type: 'HeartbeatResponse' },
      (m) => v.isPosition(m.position) && v.isPosition(m.commitPoint) && v.isRound(m.round),
    )
    .with({ type: 'ReadResponse' }, (m) => m.term === 0 && v.isRead(m.read) && v.isIndex(m.index))
    .with({ type: 'ConfigRequest' }, { type: 'ConfigResponse' }, () => false)
    .exhaustive();
}

function isMessage(c: PullRaftModelConfig, v: Sets, m: PullRaftMessage): boolean {
  const isReceiver = m.type === 'ReadResponse' ? m.to === undefined : v.isServer(m.to);
  return isReceiver && v.isServer(m.from) && v.isTerm(m.term) && isBody(c, v, m);
}

/**
 * Caches the check of each message, because a message stays in the network of every later state.
 */
const checked = kept((c: PullRaftModelConfig) =>
  kept((m: PullRaftMessage) => ({ isValid: isMessage(c, setsOf(c), m) })),
);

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

/** Every variable has a value of its declared type, within the model's bounds. */
export function TypeOK(c: PullRaftModelConfig, s: ObservedPullRaft): boolean {
  const v = setsOf(c);
  const { elections, written, committed, asked } = s.history;
  return (
    c.servers.every((i) => {
      const state = s.processes[i];
      return state !== undefined && isState(c, v, state, i);
    }) &&
    s.network.every((m) => checked(c)(m).isValid) &&
    elections.every((e) => v.isTerm(e.term) && v.isServer(e.primary)) &&
    written.length === c.bounds.electable.length &&
    written.every((log) => log.every(v.isEntry)) &&
    committed.every((e) => v.isEntry(e.entry) && v.isTerm(e.term)) &&
    c.reads.every((r) => asked[r] === -1 || v.isIndex(asked[r] ?? -1))
  );
}

export type Invariant = (c: PullRaftModelConfig, s: ObservedPullRaft) => boolean;

/** A property of a step, from `s` to `t`. */
export type StepProperty = (
  c: PullRaftModelConfig,
  s: ObservedPullRaft,
  t: ObservedPullRaft,
) => boolean;

function eachMember(
  c: PullRaftModelConfig,
  s: ObservedPullRaft,
  holds: (state: PullRaftState) => boolean,
): boolean {
  return c.servers.every((i) => holds(at(s.processes, i)));
}

/** True if `holds` accepts every server's states before and after the step. */
function eachStep(
  c: PullRaftModelConfig,
  s: ObservedPullRaft,
  t: ObservedPullRaft,
  holds: (before: PullRaftState, after: PullRaftState) => boolean,
): boolean {
  return c.servers.every((i) => holds(at(s.processes, i), at(t.processes, i)));
}

/** True if both logs have at least n entries and agree on the first n. */
function agreeUpTo(n: Index, a: PullRaftState, b: PullRaftState): boolean {
  if (a.log === b.log) return n <= LastIndex(a);
  return (
    n <= LastIndex(a) && n <= LastIndex(b) && compare(a.log.slice(0, n), b.log.slice(0, n)) === 0
  );
}

/** At most one primary is elected in a term. */
export const ElectionSafety: Invariant = (_, s) =>
  s.history.elections.every((e) =>
    s.history.elections.every((f) => e.term !== f.term || e.primary === f.primary),
  );

/** If two logs have an entry with the same index and term, they are identical up to that entry. */
export const LogMatching: Invariant = (c, s) =>
  eachMember(c, s, (a) =>
    eachMember(c, s, (b) =>
      items(a.log).every(({ term }, k) => b.log.at(k)?.term !== term || agreeUpTo(k + 1, a, b)),
    ),
  );

/** Every log is a prefix of the log that the primary of its last term wrote. */
export const LogsAreWritten: Invariant = (c, s) =>
  eachMember(c, s, (state) => {
    if (state.log.length === 0) return true;
    const written = s.history.written[LastTerm(state) - 1] ?? none();
    return compare(items(state.log), written.slice(0, LastIndex(state))) === 0;
  });

/** True if the server has the entry that was committed at index k. */
function Holds(s: ObservedPullRaft, state: PullRaftState, k: Index): boolean {
  return (
    k <= LastIndex(state) && compare(state.log.at(k - 1), s.history.committed[k - 1]?.entry) === 0
  );
}

/** An entry that was committed in a term is in the log of every primary of a higher term. */
export const LeaderCompleteness: Invariant = (c, s) =>
  eachMember(c, s, (state) => {
    if (state.state !== 'Primary') return true;
    return s.history.committed.every(
      ({ term }, k) => term >= state.currentTerm || Holds(s, state, k + 1),
    );
  });

/** Every quorum contains a server that has each committed entry. */
export const CommittedIsDurable: Invariant = (c, s) =>
  s.history.committed.every((_, k) => {
    const lacking = c.servers.filter((i) => !Holds(s, at(s.processes, i), k + 1));
    return !IsQuorum(c, lacking);
  });

/** A server's commit point is the position of an entry in its own log. */
export const CommitPointInLog: Invariant = (c, s) =>
  eachMember(c, s, (state) => {
    const p = state.commitPoint;
    return p.index <= LastIndex(state) && compare(p, LastOf(state.log.slice(0, p.index))) === 0;
  });

/**
 * Every entry up to a server's commit point is the entry that a primary committed at that index.
 */
export const CommitPointIsCommitted: Invariant = (c, s) =>
  eachMember(c, s, (state) => {
    const { index } = state.commitPoint;
    if (index > s.history.committed.length) return false;
    return s.history.committed.slice(0, index).every((_, k) => Holds(s, state, k + 1));
  });

/**
 * A read sees only committed entries, including every entry that was committed before the read was
 * requested.
 */
export const ReadsAreLinearizable: Invariant = (_, s) => {
  const { asked, committed } = s.history;
  return s.network.every(
    (m) =>
      m.type !== 'ReadResponse' || (at(asked, m.read) <= m.index && m.index <= committed.length),
  );
};

/**
 * Only candidates have votes, and only primaries have reads. No server pulls from itself, and a
 * writable primary pulls from nobody.
 */
export const StateHasItsOwn: Invariant = (c, s) =>
  c.servers.every((i) => {
    const member = at(s.processes, i);
    const { state, votesGranted, syncSource, currentTerm } = member;
    const { queue, batch, round, acks } = member.reading;
    const isRead = queue.length + batch.length + round + acks.length > 0;
    const isWritable = state === 'Primary' && LastTerm(member) === currentTerm;
    if (votesGranted.length > 0 && state !== 'DryRunCandidate' && state !== 'Candidate')
      return false;
    return (
      (!isRead || state === 'Primary') &&
      (syncSource === undefined || (syncSource !== i && !isWritable))
    );
  });

/**
 * Every vote, read acknowledgement and cursor that a server holds comes from a response that was
 * sent to it.
 */
export const CountedHaveAnswered: Invariant = (c, s) =>
  c.servers.every((i) => {
    const { state, currentTerm, votesGranted, reading, syncSource, cursor } = at(s.processes, i);
    const answers = s.network.filter((m) => m.to === i && m.term === currentTerm);
    const isDryRun = state === 'DryRunCandidate';
    const hasVoted = (j: string): boolean =>
      answers.some(
        (m) =>
          m.type === 'RequestVoteResponse' &&
          m.from === j &&
          m.voteGranted &&
          m.dryRun === isDryRun,
      );
    const hasReplied = (j: string): boolean =>
      answers.some(
        (m) => m.type === 'HeartbeatResponse' && m.from === j && m.round === reading.round,
      );
    const isCompared =
      cursor === -1 ||
      s.network.some(
        (m) =>
          m.type === 'PullEntriesResponse' &&
          m.to === i &&
          m.from === syncSource &&
          m.rollbackId === cursor,
      );
    return (
      isCompared &&
      votesGranted.every((j) => j === i || hasVoted(j)) &&
      reading.acks.every((j) => j === i || hasReplied(j))
    );
  });

/** The type of request that each type of response answers. */
const Requested: Partial<Readonly<Record<PullRaftMessage['type'], PullRaftMessage['type']>>> = {
  RequestVoteResponse: 'RequestVoteRequest',
  PullEntriesResponse: 'PullEntriesRequest',
  HeartbeatResponse: 'HeartbeatRequest',
};

/**
 * Every response answers a request from its receiver, and its term is at least the request's term.
 * It confirms only a round of its own term.
 */
export const ResponsesHaveRequests: Invariant = (_, s) => {
  // Index the oldest term by type, sender and receiver, because a long walk sends too many messages
  // for a nested search.
  const asked = new Map<string, Term>();
  for (const m of s.network) {
    const key = `${m.type} ${m.from} ${m.to}`;
    asked.set(key, Math.min(m.term, asked.get(key) ?? m.term));
    if (m.type === 'HeartbeatRequest') asked.set(`${key} ${m.term} ${m.round}`, m.term);
  }
  return s.network.every((m) => {
    if (m.type === 'HeartbeatResponse' && m.round > 0)
      return asked.has(`HeartbeatRequest ${m.to} ${m.from} ${m.term} ${m.round}`);
    const type = Requested[m.type];
    return (
      type === undefined ||
      (asked.get(`${type} ${m.to} ${m.from}`) ?? Number.POSITIVE_INFINITY) <= m.term
    );
  });
};

/** True if the message reports this position for server j. */
function reports(m: PullRaftMessage, j: string, { term, index }: Position): boolean {
  if (
    m.type !== 'UpdatePositionRequest' &&
    m.type !== 'HeartbeatRequest' &&
    m.type !== 'HeartbeatResponse'
  )
    return false;
  const position = m.type === 'UpdatePositionRequest' ? m.positions[j] : m.position;
  return (
    position?.index === index &&
    position.term === term &&
    (m.type === 'UpdatePositionRequest' || m.from === j)
  );
}

/** Every position that a server knows was reported to it, in its current term or an earlier one. */
export const PositionsAreReported: Invariant = (c, s) =>
  c.servers.every((i) => {
    const { currentTerm, lastPosition } = at(s.processes, i);
    return c.servers.every((j) => {
      const known = at(lastPosition, j);
      return (
        !Newer(known, NoPosition) ||
        s.network.some((m) => reports(m, j, known) && m.to === i && m.term <= currentTerm)
      );
    });
  });

/** The first entry of each term is a no-op. Later no-ops exist only for returning members. */
export const TermsBeginWithNoOp: Invariant = (c, s) =>
  eachMember(c, s, ({ log }) =>
    items(log).every(({ term, value }, k) =>
      k === 0 || log.at(k - 1)?.term !== term
        ? value === undefined
        : value !== undefined || ReturningMembers(c),
    ),
  );

/** A primary with waiting reads knows every entry that was committed in an older term. */
export const ReadersKnowCommitted: Invariant = (c, s) =>
  eachMember(c, s, ({ reading, currentTerm, commitPoint }) => {
    if (reading.queue.length + reading.batch.length === 0) return true;
    return s.history.committed.slice(commitPoint.index).every(({ term }) => term >= currentTerm);
  });

/** A read waits in at most one queue or batch, and only until it is answered. */
export const ReadsWaitOnce: Invariant = (c, s) => {
  const waiting = c.servers.flatMap((i) => {
    const { queue, batch } = at(s.processes, i).reading;
    return [...queue, ...batch];
  });
  if (waiting.length === 0) return true;
  return (
    new Set(waiting).size === waiting.length &&
    s.network.every((m) => m.type !== 'ReadResponse' || !waiting.includes(m.read))
  );
};

/** A server's term never decreases, even after a crash. */
export const MonotonicTerm: StepProperty = (c, s, t) =>
  eachStep(c, s, t, (before, after) => after.currentTerm >= before.currentTerm);

/** A server never changes its vote within a term. */
export const VoteIsFinal: StepProperty = (c, s, t) =>
  eachStep(c, s, t, (before, after) => {
    if (after.currentTerm !== before.currentTerm || before.votedFor === undefined) return true;
    return after.votedFor === before.votedFor;
  });

/**
 * With dry runs, a server raises its term only if a majority would elect it, a primary has handed
 * over to it, or it has seen that term in a message.
 */
export const TermNeedsMajority: StepProperty = (c, s, t) =>
  !DryRun(c) ||
  c.servers.every((i) => {
    const before = at(s.processes, i);
    const { currentTerm } = at(t.processes, i);
    if (currentTerm <= before.currentTerm) return true;
    const isTransfer = (m: PullRaftMessage): boolean =>
      m.type === 'StepUpRequest' && m.term === before.currentTerm;
    if (s.network.some((m) => m.to === i && (m.term === currentTerm || isTransfer(m)))) return true;
    return before.state === 'DryRunCandidate' && IsQuorum(c, before.votesGranted);
  });

/** A server's commit point moves back only when the server restarts. */
export const MonotonicCommitPoint: StepProperty = (c, s, t) =>
  c.servers.every((i) => {
    const before = at(s.processes, i);
    const after = at(t.processes, i);
    if (!Newer(before.commitPoint, after.commitPoint)) return true;
    const restarted = protocol.restart(c, i, protocol.durable(before));
    return (
      c.bounds.crashable.includes(i) &&
      compare({ ...s, processes: { ...s.processes, [i]: restarted } }, t) === 0
    );
  });

/** The positions that a primary knows never move back while it is primary. */
export const MonotonicLastPosition: StepProperty = (c, s, t) =>
  eachStep(c, s, t, (before, after) => {
    if (before.state !== 'Primary' || after.state !== 'Primary') return true;
    return c.servers.every((j) => !Newer(at(before.lastPosition, j), at(after.lastPosition, j)));
  });

/** A server never rolls back an entry at or before its commit point. */
export const NoRollbackBehindCommitPoint: StepProperty = (c, s, t) =>
  eachStep(
    c,
    s,
    t,
    (before, after) =>
      before.log === after.log || agreeUpTo(before.commitPoint.index, before, after),
  );

/**
 * A primary only appends to its log. After its first entry, it appends only entries of its own
 * term.
 */
export const PrimaryAppendOnly: StepProperty = (c, s, t) =>
  eachStep(c, s, t, (before, after) => {
    if (before.state !== 'Primary' || after.state !== 'Primary') return true;
    if (!agreeUpTo(LastIndex(before), before, after)) return false;
    if (LastTerm(before) !== before.currentTerm) return true;
    return after.log.slice(LastIndex(before)).every(({ term }) => term === before.currentTerm);
  });

/** True if server i's sync source has sent it a response that satisfies `is`. */
function sourceHasSent(
  s: ObservedPullRaft,
  i: string,
  is: (m: PullEntriesResponse) => boolean,
): boolean {
  const { syncSource } = at(s.processes, i);
  return s.network.some(
    (m) => m.type === 'PullEntriesResponse' && m.to === i && m.from === syncSource && is(m),
  );
}

/**
 * A server appends only entries that it wrote or that its sync source sent. Without chaining, the
 * source must be a primary. With `sourceTermChecked`, the source must be in the server's term.
 */
export const EntriesAreFromSource: StepProperty = (c, s, t) =>
  c.servers.every((i) => {
    const { log, currentTerm } = at(t.processes, i);
    if (
      log.length <= LastIndex(at(s.processes, i)) ||
      compare(s.history.written, t.history.written) !== 0
    )
      return true;
    return sourceHasSent(s, i, (m) => {
      if ((!Chaining(c) && !m.primary) || (SourceTermChecked(c) && m.term !== currentTerm))
        return false;
      return items(m.entries).some((entry) => compare(entry, log.at(-1)) === 0);
    });
  });

/**
 * A server rolls back an entry only if its sync source has a newer log without that entry. Without
 * chaining, the source must be a primary.
 */
export const RollbackIsForNewer: StepProperty = (c, s, t) =>
  c.servers.every((i) => {
    const before = at(s.processes, i);
    const last = LastOf(before.log);
    if (LastIndex(at(t.processes, i)) >= last.index) return true;
    return sourceHasSent(s, i, ({ position, primary }) => {
      if (!Chaining(c) && !primary) return false;
      const other =
        last.index <= position.index
          ? s.history.written[position.term - 1]?.at(last.index - 1)
          : undefined;
      return Newer(position, last) && compare(other, before.log.at(-1)) !== 0;
    });
  });

/** Only a candidate becomes primary, and a primary can only become a secondary. */
export const StatesInOrder: StepProperty = (c, s, t) =>
  eachStep(c, s, t, ({ state: before }, { state: after }) => {
    if (before === 'Primary') return after === 'Primary' || after === 'Secondary';
    return after !== 'Primary' || before === 'Candidate';
  });

/**
 * A primary transfers leadership only to a voter whose log is up to date, unless that server has
 * moved on to another term.
 */
export const TransferIsToEqual: StepProperty = (c, s, t) =>
  t.network.every((m) => {
    if (
      m.type !== 'StepUpRequest' ||
      s.network.some((sent) => sent.type === m.type && compare(sent, m) === 0)
    )
      return true;
    const primary = at(s.processes, m.from);
    const other = at(s.processes, m.to);
    return (
      other.currentTerm !== m.term ||
      (c.voters.includes(m.to) && !Newer(LastOf(primary.log), LastOf(other.log)))
    );
  });

/** A primary keeps each read until it answers it or steps down. */
export const NoReadIsLost: StepProperty = (c, s, t) => {
  const waiting = ({ reading }: PullRaftState): readonly string[] => [
    ...reading.queue,
    ...reading.batch,
  ];
  const isAnswered = (read: string): boolean =>
    t.network.some((m) => m.type === 'ReadResponse' && m.read === read);
  return eachStep(c, s, t, (before, after) => {
    const still = waiting(after);
    return (
      after.state !== 'Primary' ||
      waiting(before).every((read) => still.includes(read) || isAnswered(read))
    );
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
