import { sortedSet } from '../core/collections.ts';
import {
  compare,
  countIn,
  finder,
  insert,
  type List,
  none,
  replaced,
  spliced,
} from '../core/index.ts';
import { Alpha, Order } from './constants.ts';
import type {
  Ballot,
  Entry,
  Members,
  MultiPaxosConfig,
  MultiPaxosDurable,
  MultiPaxosState,
  Reading,
  Slot,
  Vote,
} from './types.ts';

/**
 * The specification's operators on ballots, quorums and logs of votes, which the actions and the
 * invariants share.
 */

/** MultiPaxos!NoVote: the vote in a slot in which nothing was accepted. */
export const NoVote: Vote = { bal: 0 };

/** MultiPaxos!NoOp: the entry that fills a gap. */
export const NoOp: Entry = { type: 'noop' };

/**
 * Lower ballots are assigned by position in `order`, and ballots from this one on by a hash of the
 * server's name. So a server that joins later has its own ballots, and every server can compute
 * their owner.
 */
const FIRST_BY_NAME: Ballot = 2 ** 30;

/** The number of ballots in one round, from `FIRST_BY_NAME` on. */
const ROUND_SIZE = 2 ** 8;

/**
 * A server's position in a round of ballots: its index in `order`, or else
 * NamedBallots!HashedPlace. A leader refuses to add a server whose position is taken, because only
 * the first name at a position may lead.
 */
export function PlaceOf(c: MultiPaxosConfig, name: string): number {
  const order = Order(c);
  const place = order.indexOf(name);
  if (place >= 0) return place;
  let sum = 0;
  for (let n = 0; n < name.length; n++)
    sum = (31 * sum + name.charCodeAt(n)) % (ROUND_SIZE - order.length);
  return order.length + sum;
}

/**
 * MultiPaxos!Owner, section 2.5: the only server that may use this ballot, or `undefined` if no
 * known server owns it.
 */
export function Owner(c: MultiPaxosConfig, b: Ballot): string | undefined {
  if (b >= FIRST_BY_NAME) return c.replicas.find((name) => PlaceOf(c, name) === b % ROUND_SIZE);
  const order = Order(c);
  return order[(b - 1) % order.length];
}

/** The first ballot after `maxBal` at the given position of a round. */
function nextOf(place: number, maxBal: Ballot, round: number): Ballot {
  return maxBal + 1 + ((((place - maxBal) % round) + round) % round);
}

/**
 * The minimum of MultiPaxos!OwnBallots: server i's next ballot above `maxBal`, or `undefined` if
 * it owns none.
 */
export function NextBallot(c: MultiPaxosConfig, i: string, maxBal: Ballot): Ballot | undefined {
  const place = Order(c).indexOf(i);
  const byPlace = place < 0 ? FIRST_BY_NAME : nextOf(place, maxBal, Order(c).length);
  if (byPlace >= FIRST_BY_NAME && Alpha(c) === undefined) return undefined;
  const b =
    byPlace < FIRST_BY_NAME
      ? byPlace
      : nextOf(PlaceOf(c, i) - 1, Math.max(maxBal, FIRST_BY_NAME - 1), ROUND_SIZE);
  return Owner(c, b) === i ? b : undefined;
}

/** MultiPaxos!AcceptSize: a majority, unless the configuration sets another size. */
function AcceptSize(c: MultiPaxosConfig, voters: readonly string[]): number {
  return c.acceptSize ?? Math.floor(voters.length / 2) + 1;
}

/**
 * MultiPaxos!IsQuorum and MultiPaxosMembers!IsMajority: whether `S` contains enough voters to
 * choose a value or to confirm a leader.
 */
export function IsQuorum(
  c: MultiPaxosConfig,
  S: readonly string[],
  voters: readonly string[] = c.replicas,
): boolean {
  return countIn(S, voters) >= AcceptSize(c, voters);
}

/**
 * MultiPaxos!IsPrepareQuorum: whether `S` contains enough voters to elect a leader. If `acceptSize`
 * is fixed and the membership can change, the size follows the number of voters, so that the two
 * kinds of quorum always intersect.
 */
export function IsPrepareQuorum(
  c: MultiPaxosConfig,
  S: readonly string[],
  voters: readonly string[] = c.replicas,
): boolean {
  const least =
    Alpha(c) !== undefined && c.acceptSize !== undefined
      ? voters.length + 1 - c.acceptSize
      : c.prepareSize;
  return countIn(S, voters) >= (least ?? AcceptSize(c, voters));
}

/** MultiPaxos!VoteAt: the vote in slot s of a log, or `NoVote` if the log is shorter. */
export function VoteAt(log: List<Vote>, s: Slot): Vote {
  return (s > 0 ? log.at(s - 1) : undefined) ?? NoVote;
}

/**
 * MultiPaxos!Base: the last slot in the server's snapshot. Its log of votes starts after that
 * slot.
 */
export function Base(s: Pick<MultiPaxosDurable, 'snapshot'>): Slot {
  return s.snapshot?.slot ?? 0;
}

/** `Len(votes[i])`: the last slot in the server's log. */
export function LastSlot(s: Pick<MultiPaxosDurable, 'snapshot' | 'votes'>): Slot {
  return Base(s) + s.votes.length;
}

/**
 * `VoteAt(votes[i], slot)`: the server's vote in a slot, or `NoVote` if a snapshot has replaced
 * the slot.
 */
export function VoteOf(s: Pick<MultiPaxosDurable, 'snapshot' | 'votes'>, slot: Slot): Vote {
  return VoteAt(s.votes, slot - Base(s));
}

// The operators of MultiPaxosMembers.tla that find the voters of a slot.

/** The indexes of the membership changes in a log, from 0. */
const changePlaces = finder((vote: Vote) => vote.val?.members !== undefined);

/** The slots after `from`, up to and including `to`, that contain a membership change. */
export function ChangeSlots(
  s: Pick<MultiPaxosDurable, 'snapshot' | 'votes'>,
  from: Slot,
  to: Slot,
): readonly Slot[] {
  const places = changePlaces(s.votes);
  if (places.length === 0) return places;
  return places.map((n) => Base(s) + n + 1).filter((slot) => slot > from && slot <= to);
}

/** The members after the last change up to slot n, or `undefined` if there was no change. */
export function LastChange(s: MultiPaxosDurable, n: Slot = s.commit): Members | undefined {
  const last = ChangeSlots(s, 0, n).at(-1);
  return last === undefined ? s.snapshot?.members : VoteOf(s, last).val?.members;
}

/**
 * MultiPaxosMembers!Newest: the members after the last change up to slot n, or the initial members
 * if there was no change.
 */
export function Newest(c: MultiPaxosConfig, s: MultiPaxosDurable, n: Slot = s.commit): Members {
  return LastChange(s, n) ?? { voters: sortedSet(c.voters ?? c.replicas), learners: none() };
}

/**
 * MultiPaxosMembers!VotersAt: the voters of a slot. They are known once the log is committed up to
 * `slot - alpha`.
 */
export function VotersAt(c: MultiPaxosConfig, s: MultiPaxosDurable, slot: Slot): readonly string[] {
  const alpha = Alpha(c);
  return alpha === undefined ? c.replicas : Newest(c, s, Math.max(slot - alpha, Base(s))).voters;
}

/**
 * MultiPaxosMembers!Electorates: the voter sets of the `alpha` slots after slot n. There is more
 * than one set while a change has not taken effect yet.
 */
export function Electorates(
  c: MultiPaxosConfig,
  s: MultiPaxosDurable,
  n: Slot = s.commit,
): readonly (readonly string[])[] {
  const alpha = Alpha(c);
  if (alpha === undefined) return [c.replicas];
  const changes = ChangeSlots(s, n + 1 - alpha, n);
  return changes.reduce<readonly (readonly string[])[]>(
    (all, slot) => insert(all, VoteOf(s, slot).val?.members?.voters ?? none()),
    [VotersAt(c, s, n + 1)],
  );
}

/**
 * MultiPaxosMembers!LastPending: the last slot before all committed changes have taken effect, and
 * at least `commit`. Up to that slot, a deposed leader may have proposed a change that undoes them.
 */
export function LastPending(c: MultiPaxosConfig, s: MultiPaxosDurable): Slot {
  const last = ChangeSlots(s, 0, s.commit).at(-1);
  return last === undefined ? s.commit : Math.max(s.commit, last + (Alpha(c) ?? 0) - 1);
}

/** MultiPaxosMembers!IsSettled: whether every committed change has taken effect. */
export function IsSettled(c: MultiPaxosConfig, s: MultiPaxosDurable): boolean {
  return LastPending(c, s) === s.commit;
}

/**
 * The value of an optional list in a state. An empty list is left out, so that equal states have
 * the same form.
 */
export function unlessEmpty<T>(list: readonly T[]): readonly T[] | undefined {
  return list.length === 0 ? undefined : list;
}

/** MultiPaxos!NoReading. */
const NoReading: Reading = { queue: none(), batch: none(), round: 0, acks: none() };

/**
 * MultiPaxos!StepDown: the proposer's variables, reset for a server that is neither a candidate
 * nor a leader.
 */
export const StepDown: Pick<MultiPaxosState, 'phase' | 'promised' | 'best' | 'acks' | 'reading'> = {
  phase: 'idle',
  promised: none(),
  best: none(),
  acks: none(),
  reading: NoReading,
};

/**
 * The largest gap that a server leaves in its log, because gaps use memory. It ignores a request
 * that is further ahead, as if the request were lost. The specification has no such limit.
 */
export const MAX_GAP = 1_000_000;

/**
 * MultiPaxos!Put: the log with a new vote in slot s, and gaps in any skipped slots. Returns the
 * same log if nothing changes.
 */
export function Put(log: List<Vote>, s: Slot, vote: Vote): List<Vote> {
  const known = VoteAt(log, s);
  if (known.bal === vote.bal && compare(known.val, vote.val) === 0) return log;
  if (s <= log.length) return replaced(log, s - 1, vote);
  return spliced(log, log.length, [
    ...Array.from({ length: s - log.length - 1 }, () => NoVote),
    vote,
  ]);
}

/** MultiPaxos!Higher, section 2.2: the vote with the higher ballot. */
export function Higher(x: Vote, y: Vote): Vote {
  return y.bal > x.bal ? y : x;
}

/**
 * Merges the votes reported from slot `first` on into a log, keeping the higher vote in each slot.
 * Returns the same log if nothing changes.
 */
export function Highest(log: List<Vote>, first: Slot, reported: readonly Vote[]): List<Vote> {
  if (reported.every((vote, n) => vote.bal <= VoteAt(log, first + n).bal)) return log;
  const length = Math.max(log.length + 1 - first, reported.length);
  const higher = Array.from({ length }, (_, n) =>
    Higher(VoteAt(log, first + n), VoteAt(reported, n + 1)),
  );
  return spliced(log, first - 1, higher);
}

/** MultiPaxos!Proposed: the last slot in which the leader has made a proposal at its ballot. */
export function Proposed(s: MultiPaxosState): Slot {
  return s.commit + s.acks.length;
}

/**
 * MultiPaxosMembers!LastAgain: the last slot that a new leader fills right away. It fills all slots
 * with a reported vote, and all slots before a pending change of voters takes effect, but no slot
 * whose voters are still unknown.
 */
export function LastAgain(c: MultiPaxosConfig, s: MultiPaxosState): Slot {
  const reported = Base(s) + s.best.length;
  const alpha = Alpha(c);
  if (alpha === undefined) return reported;
  const { voters } = Newest(c, s);
  const window = Array.from({ length: alpha }, (_, n) => s.commit + 1 + n);
  const before = window.findLast((slot) => compare(VotersAt(c, s, slot), voters) !== 0);
  return Math.min(s.commit + alpha, Math.max(reported, before ?? 0));
}

/** Finds a new voter that has not told leader i that it is caught up. */
export function Behind(
  c: MultiPaxosConfig,
  i: string,
  s: MultiPaxosState,
  { voters }: Members,
): string | undefined {
  const known = [i, ...Newest(c, s).voters, ...(s.reading.current ?? [])];
  return voters.find((j) => !known.includes(j));
}
