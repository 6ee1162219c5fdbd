import { none, type Outcome } from '../core/index.ts';
import { changeMembers, type MemberChange, notCaughtUp } from '../core/members.ts';
import { ProposeAgain } from './actions.ts';
import {
  Behind,
  ChangeSlots,
  IsSettled,
  LastAgain,
  LastPending,
  LastSlot,
  Newest,
  PlaceOf,
  Proposed,
  StepDown,
} from './log.ts';
import type {
  Members,
  MultiPaxosConfig,
  MultiPaxosMessage,
  MultiPaxosState,
  Value,
} from './types.ts';

/**
 * The actions that spec/multi-paxos/MultiPaxosMembers.tla adds, and a leader's checks before it
 * proposes a membership change. See spec/multi-paxos/members.md.
 */

type Result = Outcome<MultiPaxosState, MultiPaxosMessage>;

/**
 * MultiPaxosMembers!GoOnProposing. A new leader can propose only `alpha` slots ahead. As those
 * slots are committed, it proposes the remaining reported votes. After those, a leader fills the
 * slots before a committed change takes effect with no-ops.
 */
export function GoOnProposing(c: MultiPaxosConfig, i: string, s: MultiPaxosState): Result {
  if (s.phase !== 'lead') return undefined;
  const last = s.best.length === 0 ? LastPending(c, s) : LastAgain(c, s);
  if (Proposed(s) >= last) return undefined;
  return ProposeAgain(c, i, s, last);
}

/** MultiPaxosMembers!HandOver. The leader asks a voter that is caught up to start a ballot. */
export function HandOver(c: MultiPaxosConfig, i: string, s: MultiPaxosState, j: string): Result {
  if (!Newest(c, s).voters.includes(j)) return undefined;
  if (s.reading.current?.includes(j) !== true) return undefined;
  return { state: s, send: [{ type: 'HandOver', to: j, from: i, bal: s.maxBal }] };
}

/**
 * MultiPaxosMembers!Retire. A leader that has lost its vote steps down once that change has taken
 * effect.
 */
export function Retire(c: MultiPaxosConfig, i: string, s: MultiPaxosState): Result {
  if (s.phase !== 'lead') return undefined;
  if (Newest(c, s).voters.includes(i)) return undefined;
  if (!IsSettled(c, s)) return undefined;
  return { state: { ...s, ...StepDown }, send: none() };
}

/** The log stores the command `v` with the change, but no state machine executes it. */
export type ChangeRequest = MemberChange & { readonly v?: Value };

/** An operator's request to change the members or the leader. */
export type MembershipRequest =
  | ChangeRequest
  | { readonly type: 'TransferLeadership'; readonly j: string };

/**
 * Explains why a leader cannot start a membership change yet. It makes one change at a time, so
 * that operators can see which one applies.
 */
export function whyNotNow(c: MultiPaxosConfig, s: MultiPaxosState): string | undefined {
  if (s.best.length > 0) return 'it has not learned yet all that was decided before it led';
  if (ChangeSlots(s, s.commit, LastSlot(s)).length > 0 || !IsSettled(c, s))
    return 'the previous change is not in force yet';
  return undefined;
}

/**
 * The members that leader i proposes for an operator's request, or a sentence that explains why it
 * refuses.
 */
export function membersAfter(
  c: MultiPaxosConfig,
  i: string,
  s: MultiPaxosState,
  change: MemberChange,
): Members | string {
  const members = whyNotNow(c, s) ?? changeMembers(Newest(c, s), change, c.replicas);
  if (typeof members === 'string') return members;
  if (change.type === 'AddLearner') {
    const clash = c.replicas.find(
      (name) => name !== change.j && PlaceOf(c, name) === PlaceOf(c, change.j),
    );
    if (clash !== undefined)
      return `${change.j} would have the same ballots as ${clash}: give it another name`;
  }
  if (members.voters.length < (c.acceptSize ?? 1))
    return `${c.acceptSize} members have to accept a command`;
  const behind = Behind(c, i, s, members);
  return behind === undefined ? members : notCaughtUp(behind);
}
