import { match } from 'ts-pattern';
import { at, compare, items } from '../core/index.ts';
import { Base, IsQuorum, LastSlot, Owner, VoteAt, VoteOf } from './log.ts';
import type {
  Cast,
  Entry,
  Msg2a,
  MultiPaxosMessage,
  MultiPaxosModelConfig,
  MultiPaxosState,
  ObservedMultiPaxos,
  Slot,
  Snapshot,
  Value,
  Vote,
} from './types.ts';

/**
 * The invariants and action properties of spec/multi-paxos/MultiPaxos.tla, with the same names, for
 * use in tests and running systems. Refinement properties relate two specifications, so only the
 * model checker checks them.
 */

/** Membership tests for the sets that `TypeOK` uses. */
interface Sets {
  readonly isReplica: (x: string) => boolean;
  readonly isBallot: (x: number) => boolean;
  readonly isSlot: (x: number) => boolean;
  readonly isRound: (x: number) => boolean;
  readonly isRead: (x: string) => boolean;
  readonly isEntry: (x: Entry) => boolean;
}

function setsOf(c: MultiPaxosModelConfig): Sets {
  const upTo = (last: number) => (x: number) => Number.isInteger(x) && x >= 0 && x <= last;
  return {
    isReplica: (x) => c.replicas.includes(x),
    isBallot: upTo(c.bounds.maxBallot),
    isSlot: upTo(c.bounds.maxSlot),
    isRound: upTo(c.reads.length),
    isRead: (x) => c.reads.includes(x),
    isEntry: (x) => x.type === 'noop' || c.values.includes(x.value),
  };
}

function isVote(v: Sets, x: Vote): boolean {
  return v.isBallot(x.bal) && (x.val === undefined || v.isEntry(x.val));
}

/** Checks the fields that are specific to the type of the message. */
function isBody(v: Sets, m: MultiPaxosMessage): boolean {
  return match(m)
    .with({ type: '1a' }, ({ first }) => v.isSlot(first - 1))
    .with(
      { type: '1b' },
      ({ from, first, votes }) =>
        v.isReplica(from) && v.isSlot(first - 1) && votes.every((x) => isVote(v, x)),
    )
    .with({ type: '2a' }, ({ slot, val }) => v.isSlot(slot) && v.isEntry(val))
    .with(
      { type: '2b' },
      { type: 'Snapshot' },
      { type: 'SnapshotChunk' },
      { type: 'ChunkRequest' },
      ({ from, slot }) => v.isReplica(from) && v.isSlot(slot),
    )
    .with({ type: 'Heartbeat' }, ({ commit, round }) => v.isSlot(commit) && v.isRound(round))
    .with(
      { type: 'HeartbeatReply' },
      ({ from, round, missing }) => v.isReplica(from) && v.isRound(round) && v.isSlot(missing),
    )
    .with({ type: 'HandOver' }, ({ from }) => v.isReplica(from))
    .with({ type: 'ReadIndexRequest' }, ({ from, read }) => v.isReplica(from) && v.isRead(read))
    .with(
      { type: 'ReadResponse' },
      { type: 'ReadIndexResponse' },
      ({ read, index }) => v.isRead(read) && v.isSlot(index),
    )
    .exhaustive();
}

function isState(v: Sets, s: MultiPaxosState): boolean {
  const { queue, batch, round, acks } = s.reading;
  return [
    v.isBallot(s.maxBal),
    items(s.votes).every((x) => isVote(v, x)),
    v.isSlot(s.commit),
    s.promised.every(v.isReplica),
    items(s.best).every((x) => isVote(v, x)),
    s.acks.every((accepted) => accepted.every(v.isReplica)),
    s.phase !== 'lead' || s.best.length > 0 || s.acks.length === LastSlot(s) - s.commit,
    [...queue, ...batch].every((q) => v.isRead(q.read) && v.isSlot(q.index)),
    v.isRound(round),
    acks.every(v.isReplica),
  ].every((holds) => holds);
}

/** Every variable has a value of its declared type, within the bounds of the model. */
export function TypeOK(c: MultiPaxosModelConfig, s: ObservedMultiPaxos): boolean {
  const v = setsOf(c);
  const { cast, committed, asked } = s.history;
  return (
    c.replicas.every((i) => {
      const state = s.processes[i];
      return state !== undefined && isState(v, state);
    }) &&
    s.network.every(
      (m) =>
        (m.type === 'ReadResponse' || v.isReplica(m.to)) &&
        (!('bal' in m) || v.isBallot(m.bal)) &&
        isBody(v, m),
    ) &&
    cast.every(
      (x) => v.isReplica(x.acc) && v.isSlot(x.slot) && v.isBallot(x.bal) && v.isEntry(x.val),
    ) &&
    committed.every(v.isEntry) &&
    c.reads.every((r) => asked[r] === -1 || v.isSlot(asked[r] ?? -1))
  );
}

export type Invariant = (c: MultiPaxosModelConfig, s: ObservedMultiPaxos) => boolean;

/** A property of a step, from `s` to `t`. */
export type StepProperty = (
  c: MultiPaxosModelConfig,
  s: ObservedMultiPaxos,
  t: ObservedMultiPaxos,
) => boolean;

/** The slots after `base`, up to and including `last`. */
function slots(last: Slot, base: Slot = 0): readonly Slot[] {
  return Array.from({ length: Math.max(0, last - base) }, (_, n) => base + n + 1);
}

function eachReplica(
  c: MultiPaxosModelConfig,
  s: ObservedMultiPaxos,
  holds: (state: MultiPaxosState, i: string) => boolean,
): boolean {
  return c.replicas.every((i) => holds(at(s.processes, i), i));
}

function is2a(m: MultiPaxosMessage): m is Msg2a {
  return m.type === '2a';
}

/** Section 2.2: the entries that a quorum accepted in the slot at a single ballot. */
export function Chosen(
  c: MultiPaxosModelConfig,
  s: ObservedMultiPaxos,
  slot: Slot,
): readonly Entry[] {
  const here = s.history.cast.filter((x) => x.slot === slot);
  const same = (x: Cast, y: Cast): boolean => x.bal === y.bal && compare(x.val, y.val) === 0;
  const chosen: Entry[] = [];
  for (const x of here) {
    const isKnown = chosen.some((val) => compare(val, x.val) === 0);
    const accepted = here.filter((y) => same(x, y)).map((y) => y.acc);
    if (!isKnown && IsQuorum(c, accepted)) chosen.push(x.val);
  }
  return chosen;
}

/** Section 2.1: two values are never both chosen in a slot. */
export const Agreement: Invariant = (c, s) =>
  slots(c.bounds.maxSlot).every((slot) => Chosen(c, s, slot).length <= 1);

/** Section 2.1: only a client's command or a no-op is chosen. */
export const Nontriviality: Invariant = (c, s) => {
  const isAsked = (val: Entry): boolean =>
    val.type === 'noop' || c.replicas.some((i) => c.bounds.input[i]?.includes(val.value));
  return slots(c.bounds.maxSlot).every((slot) => Chosen(c, s, slot).every(isAsked));
};

/** At most one value is proposed for each ballot and slot. */
export const OneValuePerBallot: Invariant = (_, s) => {
  const requests = s.network.filter(is2a);
  return requests.every((m) =>
    requests.every((n) => m.bal !== n.bal || m.slot !== n.slot || compare(m.val, n.val) === 0),
  );
};

/** A server votes only for a value that was proposed at that ballot. */
export const AcceptedWasProposed: Invariant = (c, s) =>
  s.history.cast.every(({ acc, slot, bal, val }) => {
    const isThis = (m: MultiPaxosMessage): boolean =>
      is2a(m) && m.to === acc && m.bal === bal && m.slot === slot && compare(m.val, val) === 0;
    return acc === Owner(c, bal) || s.network.some(isThis);
  });

/** No vote has a ballot above its server's `maxBal`. */
export const VotedBelowSeen: Invariant = (c, s) =>
  eachReplica(c, s, ({ votes, maxBal }) => items(votes).every(({ bal }) => bal <= maxBal));

/**
 * A server stores the highest vote that it cast in each slot, so its promises report the truth.
 */
export const LastVoteRemembered: Invariant = (c, s) => {
  const { cast } = s.history;
  const isRemembered = ({ acc, slot, bal }: Cast): boolean => {
    const state = at(s.processes, acc);
    return slot <= Base(state) || VoteOf(state, slot).bal >= bal;
  };
  if (!cast.every(isRemembered)) return false;
  return eachReplica(c, s, (state, i) =>
    items(state.votes).every(({ bal, val }, n) => {
      const vote = { acc: i, slot: Base(state) + n + 1, bal, val };
      return bal === 0 || cast.some((x) => compare(x, vote) === 0);
    }),
  );
};

/**
 * A server keeps its promise in every slot that the promise covers, including slots beyond the end
 * of its log.
 */
export const PromisesKept: Invariant = (_, s) =>
  s.network.every((m) => {
    if (m.type !== '1b') return true;
    const mine = s.history.cast.filter(({ acc, slot }) => acc === m.from && slot >= m.first);
    return mine.every(
      ({ slot, bal }) => bal <= VoteAt(m.votes, slot - m.first + 1).bal || bal >= m.bal,
    );
  });

/** Section 2.1: every entry that a server has committed was chosen. */
export const LearnedIsChosen: Invariant = (c, s) =>
  eachReplica(c, s, (state) =>
    slots(state.commit, Base(state)).every((slot) =>
      Chosen(c, s, slot).some((val) => compare(val, VoteOf(state, slot).val) === 0),
    ),
  );

/** Two servers have the same entry in every slot that both have committed. */
export const LogsAgree: Invariant = (c, s) =>
  eachReplica(c, s, (a) =>
    eachReplica(c, s, (b) =>
      slots(Math.min(a.commit, b.commit), Math.max(Base(a), Base(b))).every(
        (slot) => compare(VoteOf(a, slot).val, VoteOf(b, slot).val) === 0,
      ),
    ),
  );

/** Every committed entry stays on the disks of a quorum. */
export const CommittedIsDurable: Invariant = (c, s) =>
  s.history.committed.every((val, n) => {
    const holds = (state: MultiPaxosState): boolean =>
      n < Base(state) || compare(VoteOf(state, n + 1).val, val) === 0;
    return IsQuorum(
      c,
      c.replicas.filter((i) => holds(at(s.processes, i))),
    );
  });

/** A read sees every entry that was committed before it was requested, and no uncommitted entry. */
export const ReadsAreLinearizable: Invariant = (_, s) => {
  const { asked, committed } = s.history;
  return s.network.every(
    (m) =>
      m.type !== 'ReadResponse' || (at(asked, m.read) <= m.index && m.index <= committed.length),
  );
};

/**
 * A candidate's or leader's variables are empty in the other phases, so stale data is never
 * counted.
 */
export const PhaseHasItsOwn: Invariant = (c, s) =>
  eachReplica(c, s, ({ phase, promised, best, acks, reading }) => {
    const { queue, batch, round, acks: confirmed } = reading;
    const isPrepared = promised.length === 0 && items(best).length === 0;
    const isLed = acks.length + queue.length + batch.length + round + confirmed.length === 0;
    return (phase === 'prepare' || isPrepared) && (phase === 'lead' || isLed);
  });

/**
 * Every promise, acceptance and read confirmation that a server counts was really given for its
 * current ballot.
 */
export const CountedHaveAnswered: Invariant = (c, s) =>
  eachReplica(c, s, ({ maxBal, commit, promised, acks, reading }, i) => {
    const hasSent = (j: string, isAnswer: (m: MultiPaxosMessage) => boolean): boolean =>
      j === i ||
      s.network.some(
        (m) => 'from' in m && m.from === j && 'bal' in m && m.bal === maxBal && isAnswer(m),
      );
    const wasAsked = (j: string): boolean =>
      j === i ||
      s.network.some(
        (m) =>
          m.type === 'Heartbeat' && m.to === j && m.bal === maxBal && m.round === reading.round,
      );
    const hasAccepted = (acc: string, slot: Slot): boolean =>
      s.history.cast.some((x) => x.acc === acc && x.slot === slot && x.bal === maxBal);
    return (
      promised.every((j) => hasSent(j, (m) => m.type === '1b')) &&
      acks.every((counted, n) => counted.every((j) => hasAccepted(j, commit + n + 1))) &&
      reading.acks.every(
        (j) =>
          wasAsked(j) &&
          hasSent(j, (m) => m.type === 'HeartbeatReply' && m.round === reading.round),
      )
    );
  });

/** No server sends a reply to itself. */
export const NobodyAnswersItself: Invariant = (_, s) =>
  s.network.every((m) => !('from' in m) || m.from !== m.to);

/** `maxBal` never decreases, even across a crash. */
export const MonotonicMaxBal: StepProperty = (c, s, t) =>
  c.replicas.every((i) => at(t.processes, i).maxBal >= at(s.processes, i).maxBal);

/** `commit` never decreases, even across a crash. */
export const MonotonicCommit: StepProperty = (c, s, t) =>
  c.replicas.every((i) => at(t.processes, i).commit >= at(s.processes, i).commit);

/** A leader does not start a new ballot while it leads. */
export const LeaderKeepsBallot: StepProperty = (c, s, t) =>
  c.replicas.every(
    (i) => at(s.processes, i).phase !== 'lead' || at(t.processes, i).phase !== 'prepare',
  );

/** Only a leader sends proposals, so a restarted server does not continue with its old ballot. */
export const OnlyLeadersPropose: StepProperty = (c, s, t) => {
  const known = new Set(s.network.filter(is2a).map((m) => JSON.stringify(m)));
  return t.network.filter(is2a).every((m) => {
    const leader = Owner(c, m.bal);
    return (
      known.has(JSON.stringify(m)) ||
      (leader !== undefined && at(t.processes, leader).phase === 'lead')
    );
  });
};

/** A leader keeps each pending read until it answers the read or steps down. */
export const NoReadIsLost: StepProperty = (c, s, t) => {
  const waiting = ({ reading }: MultiPaxosState): readonly string[] =>
    [...reading.queue, ...reading.batch].map(({ read }) => read);
  const isAnswered = (read: string): boolean =>
    t.network.some((m) => m.type === 'ReadResponse' && m.read === read);
  return c.replicas.every((i) => {
    const after = at(t.processes, i);
    return (
      after.phase !== 'lead' ||
      waiting(at(s.processes, i)).every((read) => waiting(after).includes(read) || isAnswered(read))
    );
  });
};

/** The invariants by name, in the order of the specification. */
export const invariants: Readonly<Record<string, Invariant>> = {
  TypeOK,
  Agreement,
  Nontriviality,
  OneValuePerBallot,
  AcceptedWasProposed,
  VotedBelowSeen,
  LastVoteRemembered,
  PromisesKept,
  LearnedIsChosen,
  LogsAgree,
  CommittedIsDurable,
  ReadsAreLinearizable,
  PhaseHasItsOwn,
  CountedHaveAnswered,
  NobodyAnswersItself,
};

/** The action properties by name, in the order of the specification. */
export const stepProperties: Readonly<Record<string, StepProperty>> = {
  MonotonicMaxBal,
  MonotonicCommit,
  LeaderKeepsBallot,
  OnlyLeadersPropose,
  NoReadIsLost,
};

/** The invariants that MultiPaxosSnapshots.tla adds. */
export const snapshotInvariants: Readonly<Record<string, (s: ObservedMultiPaxos) => boolean>> = {
  /** Every snapshot contains exactly the commands that were committed up to its slot. */
  SnapshotsAreTrue: ({ processes, network, history: { committed } }) => {
    const executed = (n: Slot): readonly Value[] =>
      committed.slice(0, n).flatMap((x) => (x.type === 'value' ? [x.value] : []));
    const isTrue = ({ slot, machine }: Snapshot): boolean =>
      slot <= committed.length && compare(machine, executed(slot)) === 0;
    return (
      Object.values(processes).every(
        ({ snapshot }) => snapshot === undefined || isTrue(snapshot),
      ) && network.every((m) => m.type !== 'Snapshot' || isTrue(m))
    );
  },
};
