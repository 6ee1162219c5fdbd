import { sortedSet } from '../core/collections.ts';
import { compare, countIn, finder, insert, type List, none, replaced, spliced } from '../core/index.ts';
import type {
  Msg2b as Accepted,
  Ballot,
  Entry,
  HeartbeatMsg,
  HeartbeatReply as HeartbeatReplyMsg,
  Members,
  MultiPaxosConfig,
  MultiPaxosDurable,
  MultiPaxosState,
  Msg1a as Prepare,
  Msg1b as Promised,
  ReadResponse as Read,
  Reading,
  Msg2a as Request,
  Slot,
  Vote,
} from './types.ts';

/** Ballots, majorities, logs of votes, phases and messages: the definitions of MultiPaxos.tla that its actions and its properties share. */

/** MultiPaxos!NoVote: nothing was accepted. */
export const NoVote: Vote = { bal: 0 };

/** `NoOp` of the specification. */
export const NoOp: Entry = { type: 'noop' };

/**
 * From here on each ballot belongs to a name, and before to a place in `order`. So a replica that joins later has ballots of its own, and everybody knows whose they are
 * without being told.
 */
const FIRST_NAMED: Ballot = 2 ** 30;

/** So many ballots make a round of those that belong to names. */
const NAMES = 2 ** 8;

/** The place of a replica in such a round. Those in `order` have the first ones; a change that gives two others the same is refused. */
export function PlaceOf({ order }: Pick<MultiPaxosConfig, 'order'>, name: string): number {
  const place = order.indexOf(name);
  if (place >= 0) return place;
  let sum = 0;
  for (let n = 0; n < name.length; n++) sum = (31 * sum + name.charCodeAt(n)) % (NAMES - order.length);
  return order.length + sum;
}

/** MultiPaxos!Owner, section 2.5: the only replica that may use this ballot; `undefined` of what is no ballot. */
export function Owner(c: MultiPaxosConfig, b: Ballot): string | undefined {
  if (b >= FIRST_NAMED) return c.replicas.find((name) => PlaceOf(c, name) === b % NAMES);
  return c.order[(b - 1) % c.order.length];
}

/** The first ballot after `maxBal` that is at this place of a round. */
function nextOf(place: number, maxBal: Ballot, round: number): Ballot {
  return maxBal + 1 + ((((place - maxBal) % round) + round) % round);
}

/** The least of MultiPaxos!OwnBallots: the next ballot of replica i above `maxBal`, if it may lead and the bounds have one. */
export function NextBallot(c: MultiPaxosConfig, i: string, maxBal: Ballot): Ballot | undefined {
  const place = c.order.indexOf(i);
  const b = place < 0 ? FIRST_NAMED : nextOf(place, maxBal, c.order.length);
  if (b < FIRST_NAMED) return b > (c.bounds?.maxBallot ?? b) ? undefined : b;
  return c.alpha === undefined || c.bounds !== undefined ? undefined : nextOf(PlaceOf(c, i) - 1, Math.max(maxBal, FIRST_NAMED - 1), NAMES);
}

/** MultiPaxos!AcceptSize: a majority, unless the configuration says something else. */
function AcceptSize(c: MultiPaxosConfig, voters: readonly string[]): number {
  return c.acceptSize ?? Math.floor(voters.length / 2) + 1;
}

/** MultiPaxos!IsQuorum: so many choose, and confirm that there is no other leader. MultiPaxosMembers!IsMajority, of those who vote. */
export function IsQuorum(c: MultiPaxosConfig, S: readonly string[], voters: readonly string[] = c.replicas): boolean {
  return countIn(S, voters) >= AcceptSize(c, voters);
}

/** MultiPaxos!IsPrepareQuorum: so many promise. Where the number of voters changes, and that of those who choose does not, this one does. */
export function IsPrepareQuorum(c: MultiPaxosConfig, S: readonly string[], voters: readonly string[] = c.replicas): boolean {
  const least = c.alpha !== undefined && c.acceptSize !== undefined ? voters.length + 1 - c.acceptSize : c.prepareSize;
  return countIn(S, voters) >= (least ?? AcceptSize(c, voters));
}

/** MultiPaxos!VoteAt: the vote in slot s of a log of votes, which may end before. */
export function VoteAt(log: List<Vote>, s: Slot): Vote {
  return (s > 0 ? log.at(s - 1) : undefined) ?? NoVote;
}

/** MultiPaxos!Base: the last slot that the replica has forgotten. Its log of votes begins after it. */
export function Base(s: Pick<MultiPaxosDurable, 'snapshot'>): Slot {
  return s.snapshot?.slot ?? 0;
}

/** `Len(votes[i])`: the last slot that the replica knows of. */
export function LastSlot(s: Pick<MultiPaxosDurable, 'snapshot' | 'votes'>): Slot {
  return Base(s) + s.votes.length;
}

/** `VoteAt(votes[i], slot)`: what the replica has accepted there, unless it has forgotten that. */
export function VoteOf(s: Pick<MultiPaxosDurable, 'snapshot' | 'votes'>, slot: Slot): Vote {
  return VoteAt(s.votes, slot - Base(s));
}

// Who votes, where members change: the definitions of MultiPaxosMembers.tla.

/** Where the commands that say who takes part stand in a log, from 0. */
const changePlaces = finder((vote: Vote) => vote.val?.members !== undefined);

/** The slots after `from` up to `to` in which the log says who takes part. */
export function ChangeSlots(s: Pick<MultiPaxosDurable, 'snapshot' | 'votes'>, from: Slot, to: Slot): readonly Slot[] {
  const places = changePlaces(s.votes);
  if (places.length === 0) return places;
  return places.map((n) => Base(s) + n + 1).filter((slot) => slot > from && slot <= to);
}

/** What the last change up to slot n, or of all that the replica knows to be decided, says of who takes part; `undefined` if there was none. */
export function LastChange(s: MultiPaxosDurable, n: Slot = s.commit): Members | undefined {
  const last = ChangeSlots(s, 0, n).at(-1);
  return last === undefined ? s.snapshot?.members : VoteOf(s, last).val?.members;
}

/** MultiPaxosMembers!Newest: who takes part after the last change up to slot n, or after all that the replica knows to be decided. */
export function Newest(c: MultiPaxosConfig, s: MultiPaxosDurable, n: Slot = s.commit): Members {
  return LastChange(s, n) ?? { voters: sortedSet(c.voters ?? c.replicas), learners: none() };
}

/** MultiPaxosMembers!VotersAt: who votes in a slot. It is known once all slots up to `alpha` before it are decided. */
export function VotersAt(c: MultiPaxosConfig, s: MultiPaxosDurable, slot: Slot): readonly string[] {
  return c.alpha === undefined ? c.replicas : Newest(c, s, Math.max(slot - c.alpha, Base(s))).voters;
}

/**
 * MultiPaxosMembers!Electorates: who votes in the slots in which the replica may propose something once it knows what was decided up to slot n. More than one set of
 * voters while a change is still to come into force.
 */
export function Electorates(c: MultiPaxosConfig, s: MultiPaxosDurable, n: Slot = s.commit): readonly (readonly string[])[] {
  if (c.alpha === undefined) return [c.replicas];
  const changes = ChangeSlots(s, n + 1 - c.alpha, n);
  return changes.reduce<readonly (readonly string[])[]>(
    (all, slot) => insert(all, VoteOf(s, slot).val?.members?.voters ?? none()),
    [VotersAt(c, s, n + 1)],
  );
}

/** MultiPaxosMembers!IsSettled: is everything in force that is decided about voters? */
export function IsSettled(c: MultiPaxosConfig, s: MultiPaxosDurable): boolean {
  return Electorates(c, s).length === 1;
}

/** MultiPaxos!NoReading: on every replica that does not lead, and on a leader without reads. */
const NoReading: Reading = { queue: none(), batch: none(), round: 0, acks: none() };

/** MultiPaxos!StepDown: who is no proposer any more has nothing of one. */
export const StepDown: Pick<MultiPaxosState, 'phase' | 'promised' | 'best' | 'acks' | 'reading'> = {
  phase: 'idle',
  promised: none(),
  best: none(),
  acks: none(),
  reading: NoReading,
};

/**
 * So far after the end of a log a vote may stand: a gap takes room, and a request from far ahead is as good as lost until the slots before it
 * have come. The specification has no such bound.
 */
export const MAX_GAP = 1_000_000;

/** MultiPaxos!Put: a log of votes with another one in slot s; slots that it skips are gaps. The log itself where nothing changes. */
export function Put(log: List<Vote>, s: Slot, vote: Vote): List<Vote> {
  const known = VoteAt(log, s);
  if (known.bal === vote.bal && compare(known.val, vote.val) === 0) return log;
  if (s <= log.length) return replaced(log, s - 1, vote);
  return spliced(log, log.length, [...Array.from({ length: s - log.length - 1 }, () => NoVote), vote]);
}

/** MultiPaxos!Higher, section 2.2: of two votes in a slot, the one of the higher ballot. */
export function Higher(x: Vote, y: Vote): Vote {
  return y.bal > x.bal ? y : x;
}

/** By slots, the higher of the votes in a log and of those that were reported from slot `first` on. The log itself where nothing changes. */
export function Highest(log: List<Vote>, first: Slot, reported: readonly Vote[]): List<Vote> {
  if (reported.every((vote, n) => vote.bal <= VoteAt(log, first + n).bal)) return log;
  const length = Math.max(log.length + 1 - first, reported.length);
  const higher = Array.from({ length }, (_, n) => Higher(VoteAt(log, first + n), VoteAt(reported, n + 1)));
  return spliced(log, first - 1, higher);
}

// The messages. Each is made in one place, so that its fields are in one order.

/** MultiPaxos!Msg1a. */
export function msg1a(to: string, bal: Ballot, first: Slot): Prepare {
  return { type: '1a', to, bal, first };
}

/** MultiPaxos!Msg1b, to the owner of the ballot. */
export function msg1b(to: string, from: string, bal: Ballot, first: Slot, votes: readonly Vote[]): Promised {
  return { type: '1b', to, from, bal, first, votes };
}

/** MultiPaxos!Msg2a. */
export function msg2a(to: string, bal: Ballot, slot: Slot, val: Entry): Request {
  return { type: '2a', to, bal, slot, val };
}

/** MultiPaxos!Msg2b, to the owner of the ballot. */
export function msg2b(to: string, from: string, bal: Ballot, slot: Slot): Accepted {
  return { type: '2b', to, from, bal, slot };
}

/** MultiPaxos!HeartbeatMsg. */
export function heartbeat(to: string, bal: Ballot, commit: Slot, round: number): HeartbeatMsg {
  return { type: 'Heartbeat', to, bal, commit, round };
}

/** MultiPaxos!HeartbeatReply, to the owner of the ballot. */
export function heartbeatReply(to: string, from: string, bal: Ballot, round: number, missing: Slot): HeartbeatReplyMsg {
  return { type: 'HeartbeatReply', to, from, bal, round, missing };
}

/** MultiPaxos!ReadResponse. */
export function readResponse(read: string, index: Slot): Read {
  return { type: 'ReadResponse', bal: 0, read, index };
}
