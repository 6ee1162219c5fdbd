/**
 * The rules of running servers. The specifications allow more than a running server does, so
 * properties fix the rest: which change a leader proposes, when a server starts a ballot, when a
 * leader steps down, and when it sends heartbeats. They repeat the rules of src/multi-paxos/step.ts
 * independently, so that a mutant of that file cannot change them.
 */
import { at, compare } from '../../../src/core/index.ts';
import type {
  MultiPaxosStepAction as Action,
  Members,
  Msg1a,
  MultiPaxosMessage,
  MultiPaxosModelConfig,
  MultiPaxosState,
  ObservedMultiPaxos,
  Taken,
} from '../../../src/multi-paxos/index.ts';
import {
  actions,
  Base,
  Electorates,
  IsSettled,
  LastSlot,
  Newest,
  Owner,
  VoteOf,
} from '../../../src/multi-paxos/index.ts';
import { IsPrepareQuorum } from '../../../src/multi-paxos/log.ts';
import type { Refinement } from '../../index.ts';
import { propertiesByServer } from '../common/by-server.ts';
import type { Code } from './binding.ts';

/** The first ballot that is assigned by a hash of the server's name. */
const FIRST_BY_NAME = 2 ** 30;

/** The members that an operator asks for, or `undefined` if the event is not a valid change. */
function wanted(now: Members, a: Action): Members | undefined {
  const isMember = (j: string): boolean => now.voters.includes(j) || now.learners.includes(j);
  const among = (voters: readonly string[], learners: readonly string[]): Members => ({
    voters: [...voters].sort(),
    learners: learners.filter((j) => !voters.includes(j)).sort(),
  });
  const others = (names: readonly string[], j: string): readonly string[] =>
    names.filter((name) => name !== j);
  switch (a.type) {
    case 'AddLearner':
      return isMember(a.j) ? undefined : among(now.voters, [...now.learners, a.j]);
    case 'AddServer':
      return now.learners.includes(a.j) ? among([...now.voters, a.j], now.learners) : undefined;
    case 'RemoveServer':
      return isMember(a.j) ? among(others(now.voters, a.j), others(now.learners, a.j)) : undefined;
    case 'ChangeVoters':
      return a.voters.every(isMember) && compare([...a.voters].sort(), now.voters) !== 0
        ? among(a.voters, now.learners)
        : undefined;
    default:
      return undefined;
  }
}

/** The numbers after `first`, up to and including `last`. */
function between(first: number, last: number): readonly number[] {
  return Array.from({ length: Math.max(0, last - first) }, (_, n) => first + 1 + n);
}

/** Whether the server is a leader with no change in progress. */
function mayChange(c: MultiPaxosModelConfig, s: MultiPaxosState): boolean {
  const isOpen = between(s.commit, LastSlot(s)).some(
    (slot) => VoteOf(s, slot).val?.members !== undefined,
  );
  return s.phase === 'lead' && s.best.length === 0 && !isOpen && IsSettled(c, s);
}

/** The members that a leader must propose for an event, or `undefined` if it must refuse. */
function granted(c: MultiPaxosModelConfig, a: Action, s: MultiPaxosState): Members | undefined {
  const members = wanted(Newest(c, s), a);
  return members !== undefined && members.voters.length >= (c.acceptSize ?? 1) && mayChange(c, s)
    ? members
    : undefined;
}

/** The model's commands that a leader may propose for an operator's request. */
export function commandsFor(
  c: MultiPaxosModelConfig,
  a: Action,
  s: MultiPaxosState,
): readonly string[] {
  const voters = s.phase === 'lead' ? granted(c, a, s)?.voters : undefined;
  return Object.entries(c.changes ?? {}).flatMap(([v, named]) =>
    compare(named, voters) === 0 ? [v] : [],
  );
}

/** One server's view of another. */
interface Status {
  readonly isVoter: boolean;
  /** True for a voter, a learner, and a removed server that is still the leader. */
  readonly isKnown: boolean;
}

function statusOf(c: MultiPaxosModelConfig, s: MultiPaxosState, j: string): Status {
  const { voters, learners } = Newest(c, s);
  const isVoter = Electorates(c, s).some((electorate) => electorate.includes(j));
  return { isVoter, isKnown: isVoter || [...voters, ...learners, Owner(c, s.maxBal)].includes(j) };
}

/**
 * Whether a message is a prepare request from a removed server that has not committed more than
 * the receiver.
 */
export function isIgnored(
  c: MultiPaxosModelConfig,
  s: MultiPaxosState,
  m: MultiPaxosMessage,
): boolean {
  return (
    m.type === '1a' && m.first <= s.commit + 1 && !statusOf(c, s, Owner(c, m.bal) ?? '').isKnown
  );
}

/** Whether a server must answer a prepare request with a promise. */
function mustPromise(c: MultiPaxosModelConfig, s: MultiPaxosState, m: Msg1a): boolean {
  return m.bal > s.maxBal && m.first > Base(s) && !isIgnored(c, s, m);
}

/** Whether an event gives a server a reason to run for election. */
function isReasonToRun(
  c: MultiPaxosModelConfig,
  a: Action,
  s: MultiPaxosState,
  after: MultiPaxosState,
): boolean {
  const { isVoter } = statusOf(c, s, a.i);
  const wasRemoved = s.commit > 0 && !Newest(c, s).learners.includes(a.i);
  const mayLead =
    s.phase !== 'lead' &&
    (isVoter || wasRemoved || s.phase === 'prepare' || s.hasRejected === true);
  if (a.type === 'ElectionTimeout') return mayLead;
  if (a.type !== 'Receive') return false;
  const { m } = a;
  switch (m.type) {
    // The leader has chosen this server as its successor.
    case 'HandOver':
      return mayLead && m.bal === s.maxBal;
    // A non-voter has outbid this leader.
    case '1a':
      return (
        s.phase === 'lead' && mustPromise(c, s, m) && !statusOf(c, s, Owner(c, m.bal) ?? '').isVoter
      );
    // This candidate has installed a snapshot, and asks again for the slots after it, unless it
    // would win alone.
    case 'Snapshot':
    case 'SnapshotChunk':
      return (
        s.phase === 'prepare' &&
        after.commit > s.commit &&
        !IsPrepareQuorum(c, [a.i], Newest(c, after).voters)
      );
    default:
      return false;
  }
}

/** Whether a leader has committed a slot that changes the voters of the next slots. */
function hasNewVoters(
  c: MultiPaxosModelConfig,
  a: Action,
  before: MultiPaxosState,
  after: MultiPaxosState,
): boolean {
  const isOutbid = a.type === 'Receive' && 'bal' in a.m && a.m.bal > before.maxBal;
  // A candidate may learn of new voters from a snapshot. `isReasonToRun` covers that case.
  const isSnapshot =
    a.type === 'Receive' && (a.m.type === 'Snapshot' || a.m.type === 'SnapshotChunk');
  return (
    before.phase !== 'idle' &&
    !isOutbid &&
    !isSnapshot &&
    compare(Electorates(c, before), Electorates(c, after)) !== 0
  );
}

/**
 * Whether every server, including one that joined later, picks its lowest ballot above the highest
 * that it has seen. Models reach only the low ballots that are assigned by position in `order`, so
 * this also tries the ballots that are assigned by name.
 */
function haveBallots(own: Code, { bounds: _, ...c }: MultiPaxosModelConfig): boolean {
  const [first = ''] = c.replicas;
  const order = [first, 'another'];
  // The model's own names may have the same hash, and only one of those can lead.
  const replicas = [...order, ...between(2, c.replicas.length).map((k) => `r${k}`), 'n', 'n69'];
  const open = { ...c, order, replicas };
  const start = own.protocol.init(open, first);
  // With fixed membership, a server outside `order` owns no ballot.
  const { alpha: __, voters: ___, ...closed } = open;
  if (own.actions.Phase1a(closed, 'n', start) !== undefined) return false;
  const isLeast = (j: string, seen: number): boolean => {
    const b = own.actions.Phase1a(open, j, { ...start, maxBal: seen })?.state.maxBal ?? 0;
    const least =
      order.includes(j) && seen < FIRST_BY_NAME - order.length
        ? seen
        : Math.max(seen, FIRST_BY_NAME - 1);
    return (
      b > seen &&
      own.Owner(open, b) === j &&
      !between(least, b - 1).some((other) => own.Owner(open, other) === j)
    );
  };
  return (
    order.every((j, place) => own.PlaceOf(open, j) === place) &&
    replicas.every((j) =>
      [0, 7, FIRST_BY_NAME - 1, FIRST_BY_NAME, FIRST_BY_NAME + 1000].every((seen) =>
        isLeast(j, seen),
      ),
    )
  );
}

/**
 * Whether prepare quorums and accept quorums intersect for every `acceptSize`. With fixed members,
 * `prepareSize` applies as it is.
 */
function haveQuorums(own: Code, c: MultiPaxosModelConfig): boolean {
  const voters = ['a', 'b', 'c', 'd'];
  const sizes = between(0, voters.length);
  const { alpha: _, voters: __, ...fixed } = c;
  const elects = (config: MultiPaxosModelConfig, n: number): boolean =>
    own.IsPrepareQuorum(config, voters.slice(0, n), voters);
  return sizes.every((acceptSize) =>
    sizes.every(
      (n) =>
        elects({ ...c, acceptSize }, n) === n + acceptSize > voters.length &&
        elects({ ...fixed, acceptSize, prepareSize: 3 }, n) === n >= 3,
    ),
  );
}

/** An event, with the server's states around it. */
interface Change {
  readonly a: Action;
  readonly before: MultiPaxosState;
  readonly after: MultiPaxosState;
}

type Properties = NonNullable<Refinement<ObservedMultiPaxos, Action, string>['properties']>;

/**
 * The rules on members, elections and leadership transfers.
 * @param own the module to check
 */
export function membershipProperties(c: MultiPaxosModelConfig, own: Code): Properties {
  const change = (
    a: Action,
    after: MultiPaxosState,
    before: MultiPaxosState,
  ): Change | undefined => (a.type === 'Restart' ? undefined : { a, after, before });
  return propertiesByServer(change, {
    /**
     * Checks ballots and quorum sizes that no bounded model reaches. The result does not depend on
     * the state, so it is checked only at first elections.
     */
    IsForAnyMembers: ({ a, before }) =>
      a.type !== 'ElectionTimeout' ||
      before.maxBal > 0 ||
      (haveBallots(own, c) && haveQuorums(own, c)),
    /** A leader proposes exactly the requested change, and only one change at a time. */
    MakesTheChange: ({ a, after, before }) => {
      if (a.type === 'Receive' || LastSlot(after) === LastSlot(before)) return true;
      const made = VoteOf(after, LastSlot(before) + 1).val?.members;
      return made === undefined || compare(made, granted(c, a, before)) === 0;
    },
    /** A server starts a ballot if and only if it has a reason to. */
    StandsForAReason: ({ a, after, before }) => {
      const seen =
        a.type === 'Receive' && a.m.type === '1a'
          ? Math.max(a.m.bal, before.maxBal)
          : before.maxBal;
      const runs = after.maxBal > before.maxBal && Owner(c, after.maxBal) === a.i;
      const isReason = isReasonToRun(c, a, before, after) || hasNewVoters(c, a, before, after);
      return (
        runs ===
        (isReason &&
          actions.Phase1a(c, a.i, { ...before, phase: 'idle', maxBal: seen }) !== undefined)
      );
    },
    /**
     * A server ignores a prepare request from a removed server, unless that server has committed
     * more.
     */
    HearsMembers: ({ a, after, before }) => {
      if (a.type !== 'Receive' || a.m.type !== '1a' || a.m.bal <= before.maxBal) return true;
      return after.maxBal >= a.m.bal === mustPromise(c, before, a.m);
    },
    /**
     * A leader without a vote steps down exactly when it has proposed all reported votes again and
     * a voter can take over.
     */
    LeadsWhileItMust: ({ a, after, before }) => {
      const isAnswer =
        a.type === 'Receive' &&
        a.m.type === 'HeartbeatReply' &&
        a.m.bal === before.maxBal &&
        a.m.missing === 0;
      const current = [
        ...((after.phase === 'lead' ? after : before).reading.current ?? []),
        ...(isAnswer ? [a.m.from] : []),
      ];
      const { voters } = Newest(c, after);
      const hasSuccessor =
        !voters.includes(a.i) && IsSettled(c, after) && voters.some((j) => current.includes(j));
      if (after.phase === 'lead') return !hasSuccessor || after.best.length > 0;
      const hasEnded =
        after.phase === 'idle' &&
        before.phase !== 'idle' &&
        after.maxBal === before.maxBal &&
        after.commit === before.commit;
      return !hasEnded || hasSuccessor || a.type === 'QuorumTimeout';
    },
  });
}

/** The number of voters that form a quorum of acceptances. */
function acceptSize(c: MultiPaxosModelConfig, voters: readonly string[]): number {
  return c.acceptSize ?? Math.ceil((voters.length + 1) / 2);
}

/**
 * The rules on what a server does for one event.
 * @param own the module to check
 */
export function eventProperties(c: MultiPaxosModelConfig, own: Code): Properties {
  const handle = (
    a: Action,
    after: MultiPaxosState,
    before: MultiPaxosState,
  ): (Change & { readonly result: Taken }) | undefined =>
    a.type === 'Restart' ? undefined : { a, after, before, result: own.step(c, a.i, before, a) };
  const count = ({ taken }: Taken, type: string): number =>
    taken.filter((input) => input.type === type).length;
  const ofReplica = propertiesByServer(handle, {
    /**
     * A server sends heartbeats when it becomes the leader, when it commits, and when its timer
     * expires. The last one is up to date.
     */
    AnnouncesProgress: ({ a, result, before }) => {
      const { state, send } = result;
      const isBeat = a.type === 'HeartbeatTimeout' && before.phase === 'lead';
      const due = count(result, 'BecomeLeader') + count(result, 'Commit') + Number(isBeat);
      const sent = send.filter((m) => m.type === 'Heartbeat');
      const last = sent.at(-1);
      const isUpToDate =
        last === undefined ||
        (last.commit === state.commit &&
          (state.phase !== 'lead' || last.round === state.reading.round));
      return sent.length === due * (c.replicas.length - 1) && isUpToDate;
    },
    /**
     * A non-voter remembers that it has rejected a leader or a candidate, until its election timer
     * restarts. No voter would tell them about its higher ballot.
     */
    RemembersRejections: ({ a, result, before }) => {
      const isRejected =
        a.type === 'Receive' &&
        (a.m.type === 'Heartbeat' || a.m.type === '1a') &&
        a.m.bal < before.maxBal &&
        before.phase === 'idle' &&
        !statusOf(c, before, a.i).isVoter &&
        !isIgnored(c, before, a.m);
      const isOver = ['Phase1a', 'Phase1b', 'Phase2b', 'HandleHeartbeat'].some(
        (type) => count(result, type) > 0,
      );
      const remembers = isRejected || (before.hasRejected === true && !isOver);
      return remembers === (result.state.hasRejected === true);
    },
    /** A round of reads waits for the next heartbeat, unless the leader is a quorum by itself. */
    BatchesReads: ({ a, result, before }) => {
      if (a.type === 'HeartbeatTimeout') return true;
      const isAlone =
        count(result, 'ClientRead') > 0 &&
        before.reading.batch.length === 0 &&
        acceptSize(c, c.replicas) === 1;
      return count(result, 'StartReadRound') === Number(isAlone);
    },
    /** A leader steps down exactly when it hears no quorum of one of its voter sets. */
    ChecksItsQuorum: ({ a, result: { state }, before }) => {
      if (a.type !== 'QuorumTimeout' || before.phase !== 'lead') return true;
      const isHeard = (j: string): boolean => j === a.i || a.heard.includes(j);
      const isCutOff = Electorates(c, before).some(
        (voters) => voters.filter(isHeard).length < acceptSize(c, voters),
      );
      return state.phase === (isCutOff && c.checkQuorum === true ? 'idle' : 'lead');
    },
    /**
     * A leader transfers leadership when it retires. Otherwise it does so only at an operator's
     * request.
     */
    HandsOver: ({ a, result }) =>
      a.type === 'TransferLeadership' || count(result, 'Retire') === count(result, 'HandOver'),
    /** A snapshot contains the state machine that the server passes. */
    StoresTheMachine: ({ a, result: { state }, before }) => {
      if (a.type !== 'TakeSnapshot' || state.snapshot === before.snapshot) return true;
      const machine = ['condensed'];
      return (
        own.step(c, a.i, before, { type: 'TakeSnapshot', machine }).state.snapshot?.machine ===
        machine
      );
    },
  });
  return {
    ...ofReplica,
    /**
     * A server knows the members of the last change that it has committed. The specification has
     * no learners, so it cannot check them.
     */
    KnowsTheMembers: (a, { processes, history }) => {
      const s = at(processes, a.i);
      const last = history.committed.findLast(
        ({ members }, n) => n < s.commit && members !== undefined,
      );
      return (
        compare(
          own.Newest(c, s),
          last?.members ?? { voters: c.voters?.toSorted(), learners: [] },
        ) === 0
      );
    },
  };
}
