import { compare, none, type Outcome, spliced } from '../core/index.ts';
import { Base, ChangeSlots, IsSettled, LastSlot, msg2a, Newest, NoOp, VoteAt, VoteOf, VotersAt } from './log.ts';
import type { Entry, Members, Msg2a, MultiPaxosConfig, MultiPaxosMessage, MultiPaxosState, Slot, Vote } from './types.ts';

/** What a new leader proposes, and in which slots: the definitions of MultiPaxos.tla and MultiPaxosMembers.tla that several actions share. */

/** The same message to everybody but i. */
export function toOthers<M>(c: MultiPaxosConfig, i: string, message: (j: string) => M): readonly M[] {
  return c.replicas.filter((j) => j !== i).map(message);
}

/** The requests to accept, in the slots from first to last, what the replica has accepted there. */
export function requests(to: string, s: MultiPaxosState, first: Slot, last: Slot): readonly Msg2a[] {
  const sent: Msg2a[] = [];
  for (let slot = Math.max(first, Base(s) + 1); slot <= Math.min(last, LastSlot(s)); slot++) {
    const { val } = VoteOf(s, slot);
    if (val !== undefined) sent.push(msg2a(to, s.maxBal, slot, val));
  }
  return sent;
}

/**
 * MultiPaxos!Proposal, section 2.2 and section 3. What was accepted in the slot at the highest ballot, because it may have been chosen;
 * and if nothing was, a no-op, so that the slots after it can be used.
 */
function Proposal(s: MultiPaxosState, slot: Slot): Entry {
  return VoteAt(s.best, slot - Base(s)).val ?? NoOp;
}

/** MultiPaxos!Proposed: the last slot in which the leader has proposed something at its ballot. */
export function Proposed(s: MultiPaxosState): Slot {
  return s.commit + s.acks.length;
}

/**
 * MultiPaxosMembers!LastAgain: the last slot that the leader fills at once. That is all in which something was reported, and those before a change of the
 * voters is in force, but none of which it does not know who votes. Where members never change: all in which something was reported.
 */
export function LastAgain(c: MultiPaxosConfig, s: MultiPaxosState): Slot {
  const reported = Base(s) + s.best.length;
  if (c.alpha === undefined) return reported;
  const { voters } = Newest(c, s);
  const window = Array.from({ length: c.alpha }, (_, n) => s.commit + 1 + n);
  const before = window.findLast((slot) => slot <= (c.bounds?.maxSlot ?? slot) && compare(VotersAt(c, s, slot), voters) !== 0);
  return Math.min(s.commit + c.alpha, Math.max(reported, before ?? 0));
}

/** MultiPaxos!ProposeAgain: the replica proposes again what was reported, in the slots from the first that it has proposed nothing in up to the last. */
export function ProposeAgain(c: MultiPaxosConfig, i: string, s: MultiPaxosState, last: Slot): Outcome<MultiPaxosState, MultiPaxosMessage> {
  const first = Proposed(s) + 1;
  const again = Array.from({ length: last + 1 - first }, (_, n) => ({ bal: s.maxBal, val: Proposal(s, first + n) }));
  const isAll = last >= Base(s) + s.best.length;
  const rest = isAll || last >= LastSlot(s) ? none<Vote>() : s.votes.slice(last - Base(s));
  const votes = again.length === 0 ? s.votes : spliced(s.votes, first - Base(s) - 1, [...again, ...rest]);
  const acks = again.length === 0 ? s.acks : [...s.acks, ...again.map(() => [i])];
  const best = isAll ? none<Vote>() : s.best;
  const state: MultiPaxosState = { ...s, votes, phase: 'lead', promised: none(), best, acks };
  return { state, send: toOthers(c, i, (j) => requests(j, state, first, last)).flat() };
}

/** Whoever votes from now on has a vote already, or leads, or has said that it misses nothing: one of whom that is not so, if there is any. */
export function Behind(c: MultiPaxosConfig, i: string, s: MultiPaxosState, { voters }: Members): string | undefined {
  const known = [i, ...Newest(c, s).voters, ...(s.reading.current ?? [])];
  return voters.find((j) => !known.includes(j));
}

/** Why a leader makes no change now, if that is so. It makes one at a time, so that an operator sees which one is in force. */
export function whyNotNow(c: MultiPaxosConfig, s: MultiPaxosState): string | undefined {
  if (s.best.length > 0) return 'it has not learned yet all that was decided before it led';
  if (ChangeSlots(s, s.commit, LastSlot(s)).length > 0 || !IsSettled(c, s)) return 'the previous change is not in force yet';
  return undefined;
}
