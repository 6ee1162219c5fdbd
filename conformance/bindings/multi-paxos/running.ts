/**
 * What running replicas do where members change and the specification only says what they may do: which change a leader makes for an operator, who begins a ballot, and
 * who leads no longer.
 */
import { at, compare } from '../../../src/core/index.ts';
import type * as code from '../../../src/multi-paxos/index.ts';
import type { Members, Msg1a, MultiPaxosModelConfig, MultiPaxosState, members } from '../../../src/multi-paxos/index.ts';
import { Base, Electorates, IsSettled, LastSlot, Newest, Owner, VoteOf } from '../../../src/multi-paxos/index.ts';
import type { Refinement } from '../../lockstep/binding.ts';
import type { ObservedMembers } from './binding.ts';

/** The first ballot that belongs to a name. */
const NAMED = 2 ** 30;

type Action = members.StepAction;

/** What an operator wants each server to be: a voter, a learner, or neither. */
function wanted(now: Members, a: Action): Members | undefined {
  const isMember = (j: string): boolean => now.voters.includes(j) || now.learners.includes(j);
  const among = (voters: readonly string[], learners: readonly string[]): Members => ({
    voters: [...voters].sort(),
    learners: learners.filter((j) => !voters.includes(j)).sort(),
  });
  const others = (names: readonly string[], j: string): readonly string[] => names.filter((name) => name !== j);
  switch (a.type) {
    case 'AddLearner':
      return isMember(a.j) ? undefined : among(now.voters, [...now.learners, a.j]);
    case 'AddServer':
      return now.learners.includes(a.j) ? among([...now.voters, a.j], now.learners) : undefined;
    case 'RemoveServer':
      return isMember(a.j) ? among(others(now.voters, a.j), others(now.learners, a.j)) : undefined;
    case 'ChangeVoters':
      return a.voters.every(isMember) && compare([...a.voters].sort(), now.voters) !== 0 ? among(a.voters, now.learners) : undefined;
    default:
      return undefined;
  }
}

/** The numbers from the one after the first up to the last. */
function between(first: number, last: number): readonly number[] {
  return Array.from({ length: Math.max(0, last - first) }, (_, n) => first + 1 + n);
}

/** May a leader make another change? It makes one at a time. */
function mayChange(c: MultiPaxosModelConfig, s: MultiPaxosState): boolean {
  const isOpen = between(s.commit, LastSlot(s)).some((slot) => VoteOf(s, slot).val?.members !== undefined);
  return s.phase === 'lead' && s.best.length === 0 && !isOpen && IsSettled(c, s);
}

/** The commands that a leader may propose where an operator asks for a change. */
export function commandsFor(c: MultiPaxosModelConfig, a: Action, s: MultiPaxosState): readonly string[] {
  const voters = mayChange(c, s) ? wanted(Newest(c, s), a)?.voters : undefined;
  return Object.entries(c.bounds.changes ?? {}).flatMap(([v, named]) => (compare(named, voters) === 0 ? [v] : []));
}

/** What a replica knows of another one. */
interface Part {
  readonly isVoter: boolean;
  /** It votes, or learns, or leads still after it has lost its vote. */
  readonly isKnown: boolean;
}

function partOf(c: MultiPaxosModelConfig, s: MultiPaxosState, j: string): Part {
  const { voters, learners } = Newest(c, s);
  const isVoter = Electorates(c, s).some((electorate) => electorate.includes(j));
  return { isVoter, isKnown: isVoter || [...voters, ...learners, Owner(c, s.maxBal)].includes(j) };
}

/** Does a replica promise what another one asks for? Not where that was removed, and says nothing new. */
function isHeard(c: MultiPaxosModelConfig, s: MultiPaxosState, m: Msg1a): boolean {
  return m.bal > s.maxBal && m.first > Base(s) && (m.first > s.commit + 1 || partOf(c, s, Owner(c, m.bal) ?? '').isKnown);
}

/** Does an event give a replica a reason to begin a ballot? */
function isReasonToStand(c: MultiPaxosModelConfig, a: Action, s: MultiPaxosState): boolean {
  const { isVoter } = partOf(c, s, a.i);
  const wasRemoved = s.commit > 0 && !Newest(c, s).learners.includes(a.i);
  const mayLead = s.phase !== 'lead' && (isVoter || wasRemoved || s.phase === 'prepare');
  if (a.type === 'ElectionTimeout') return mayLead;
  if (a.type !== 'Receive') return false;
  const { m } = a;
  switch (m.type) {
    // The leader wants to be followed by this one.
    case 'HandOver':
      return mayLead && m.bal === s.maxBal;
    // It has promised a ballot of which the leader does not know, and will not hear of it from a voter.
    case 'Heartbeat':
      return s.phase === 'idle' && m.bal < s.maxBal && !isVoter;
    // The leader was outbid by somebody who cannot lead; or somebody wants to lead, and does not know of the ballot that was promised.
    case '1a':
      if (s.phase === 'lead') return isHeard(c, s, m) && !partOf(c, s, Owner(c, m.bal) ?? '').isVoter;
      return s.phase === 'idle' && m.bal < s.maxBal && !isVoter;
    case 'Snapshot':
      return s.phase === 'prepare' && m.slot > s.commit;
    default:
      return false;
  }
}

/** Has a leader committed a change, so that others vote? */
function hasNewVoters(c: MultiPaxosModelConfig, a: Action, before: MultiPaxosState, after: MultiPaxosState): boolean {
  const isOutbid = a.type === 'Receive' && a.m.type !== 'Snapshot' && a.m.bal > before.maxBal;
  return before.phase !== 'idle' && !isOutbid && compare(Electorates(c, before), Electorates(c, after)) !== 0;
}

/**
 * Does each server have ballots of its own, also one that joined later? A server takes the least one above all that it has seen, and everybody knows whose that is. Models
 * have only the first ballots, which belong to places in `order`; the others belong to names.
 */
function haveBallots(own: typeof code, { bounds: _, ...c }: MultiPaxosModelConfig): boolean {
  const [first = ''] = c.replicas;
  const order = [first, 'another'];
  const replicas = [...order, ...c.replicas.slice(1), 'n', 'n69'];
  const open = { ...c, order, replicas };
  const start = own.protocol.init(open, first);
  // Where members never change nobody joins.
  const { alpha: __, ...closed } = open;
  if (own.actions.Phase1a(closed, 'n', start) !== undefined) return false;
  const isLeast = (j: string, seen: number): boolean => {
    const b = own.actions.Phase1a(open, j, { ...start, maxBal: seen })?.state.maxBal ?? 0;
    const least = order.includes(j) && seen < NAMED - order.length ? seen : Math.max(seen, NAMED - 1);
    return b > seen && own.Owner(open, b) === j && !between(least, b - 1).some((other) => own.Owner(open, other) === j);
  };
  return (
    order.every((j, place) => own.PlaceOf(open, j) === place) &&
    replicas.every((j) => [0, 7, NAMED - 1, NAMED, NAMED + 1000].every((seen) => isLeast(j, seen)))
  );
}

/** Whoever promises and whoever chooses have a member in common, also where a configuration says how many choose. */
function haveQuorums(own: typeof code, c: MultiPaxosModelConfig): boolean {
  const voters = ['a', 'b', 'c', 'd'];
  const sizes = between(0, voters.length);
  return sizes.every((acceptSize) =>
    sizes.every((n) => own.IsPrepareQuorum({ ...c, acceptSize }, voters.slice(0, n), voters) === n + acceptSize > voters.length),
  );
}

type Properties = NonNullable<Refinement<ObservedMembers, Action, string>['properties']>;

/** `own`: the module with the code to check. */
export function runningProperties(c: MultiPaxosModelConfig, own: typeof code): Properties {
  const of =
    (holds: (a: Action, after: MultiPaxosState, before: MultiPaxosState) => boolean): Properties[string] =>
    (a, to, from) =>
      a.type === 'Restart' || holds(a, at(to.processes, a.i), at(from.processes, a.i));
  return {
    /** What no bounded model has. It is asked where a replica begins, and does not depend on its state. */
    IsForAnyMembers: of(
      (a, _, before) => a.type !== 'ElectionTimeout' || before.maxBal > 0 || (haveBallots(own, c) && haveQuorums(own, c)),
    ),
    /** A leader makes the change that an operator asks for, and no other, nor two at once. */
    MakesTheChange: of((a, after, before) => {
      if (a.type === 'Receive' || LastSlot(after) === LastSlot(before)) return true;
      const made = VoteOf(after, LastSlot(before) + 1).val?.members;
      return made === undefined || (mayChange(c, before) && compare(made, wanted(Newest(c, before), a)) === 0);
    }),
    /** A replica begins a ballot where it has a reason to, and nowhere else. */
    StandsForAReason: of((a, after, before) => {
      const seen = a.type === 'Receive' && a.m.type === '1a' ? Math.max(a.m.bal, before.maxBal) : before.maxBal;
      const stands = after.maxBal > before.maxBal && Owner(c, after.maxBal) === a.i;
      const isReason = isReasonToStand(c, a, before) || hasNewVoters(c, a, before, after);
      return stands === (isReason && between(seen, c.bounds.maxBallot).some((b) => Owner(c, b) === a.i));
    }),
    /** Whoever was removed is not heard, unless it knows more. */
    HearsMembers: of((a, after, before) => {
      if (a.type !== 'Receive' || a.m.type !== '1a' || a.m.bal <= before.maxBal) return true;
      return after.maxBal >= a.m.bal === isHeard(c, before, a.m);
    }),
    /** A leader without a vote ends once it has proposed again all that was reported, and one that votes can take over; and not before. */
    LeadsWhileItMust: of((a, after, before) => {
      const isAnswer = a.type === 'Receive' && a.m.type === 'HeartbeatReply' && a.m.bal === before.maxBal && a.m.missing === 0;
      const current = [...((after.phase === 'lead' ? after : before).reading.current ?? []), ...(isAnswer ? [a.m.from] : [])];
      const { voters } = Newest(c, after);
      const hasSuccessor = !voters.includes(a.i) && IsSettled(c, after) && voters.some((j) => current.includes(j));
      if (after.phase === 'lead') return !hasSuccessor || after.best.length > 0;
      const hasEnded =
        after.phase === 'idle' && before.phase !== 'idle' && after.maxBal === before.maxBal && after.commit === before.commit;
      return !hasEnded || hasSuccessor;
    }),
  };
}
