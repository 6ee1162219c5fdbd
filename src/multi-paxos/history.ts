import {
  changedPlaces,
  compare,
  except,
  insert,
  mapOf,
  none,
  type Observer,
  observerOfActions,
  observerOfEvents,
  update,
} from '../core/index.ts';
import { withCommand } from './bounds.ts';
import { Base, VoteOf } from './log.ts';
import { protocol } from './protocol.ts';
import { type MultiPaxosEvent, type MultiPaxosStepAction, plan } from './step.ts';
import type {
  Cast,
  Entry,
  MultiPaxosAction,
  MultiPaxosHistory,
  MultiPaxosInput,
  MultiPaxosModelConfig,
  MultiPaxosState,
  MultiPaxosSystem,
  Slot,
} from './types.ts';

/**
 * The history variables of MultiPaxos.tla. Properties refer to them, but servers cannot read them.
 */

/** MultiPaxos!Init for the history variables. */
export function initHistory(c: MultiPaxosModelConfig): MultiPaxosHistory {
  return { cast: none(), committed: none(), asked: mapOf(c.reads, () => -1) };
}

/** Adds the votes that are new in `after` to `cast`. */
function withVotes(
  cast: readonly Cast[],
  i: string,
  before: MultiPaxosState,
  after: MultiPaxosState,
): readonly Cast[] {
  let result = cast;
  for (const n of changedPlaces(before.votes, after.votes)) {
    const slot = Base(after) + n + 1;
    const vote = VoteOf(after, slot);
    // `changedPlaces` compares by identity, and a model that caches its steps may return equal
    // copies of the old votes.
    if (compare(vote, VoteOf(before, slot)) === 0) continue;
    const { bal, val } = vote;
    if (val !== undefined) result = insert(result, { acc: i, slot, bal, val });
  }
  return result;
}

/**
 * MultiPaxos!CommittedBy: the committed log after a leader commits up to slot n. A conflicting
 * entry is overwritten, so that the properties detect it. That includes the slots that the leader
 * had committed before, because it may have learned a wrong value as a follower.
 */
function CommittedBy(s: MultiPaxosState, n: Slot, committed: readonly Entry[]): readonly Entry[] {
  let result = committed;
  for (let k = Base(s) + 1; k <= n; k++) {
    const { val } = VoteOf(s, k);
    if (val !== undefined && compare(result[k - 1], val) !== 0)
      result = result.toSpliced(k - 1, 1, val);
  }
  return result;
}

/**
 * The history after server i took one action from `before` to `after`. Returns `undefined` for a
 * repeated read, because clients use each ID once.
 */
export function remember(
  h: MultiPaxosHistory,
  i: string,
  input: MultiPaxosInput,
  before: MultiPaxosState,
  after: MultiPaxosState,
): MultiPaxosHistory | undefined {
  const voted = (): MultiPaxosHistory => update(h, { cast: withVotes(h.cast, i, before, after) });
  switch (input.type) {
    case 'Phase2b': {
      const { slot, bal, val } = input.m;
      // The server does not store a vote for a slot in its snapshot, so that vote is taken from
      // the message.
      return slot <= Base(before)
        ? update(h, { cast: insert(h.cast, { acc: i, slot, bal, val }) })
        : voted();
    }
    case 'BecomeLeader':
    case 'GoOnProposing':
    case 'Propose':
      return voted();
    case 'Commit':
      return update(h, { committed: CommittedBy(before, after.commit, h.committed) });
    case 'ClientRead':
    case 'FollowerRead':
      return h.asked[input.r] === -1
        ? { ...h, asked: except(h.asked, input.r, h.committed.length) }
        : undefined;
    default:
      return h;
  }
}

/** Tracks the history variables of a system whose steps are actions. */
export function multiPaxosObserver(
  c: MultiPaxosModelConfig,
): Observer<MultiPaxosSystem, MultiPaxosAction, MultiPaxosHistory> {
  return observerOfActions(() => initHistory(c), remember);
}

/** Tracks the history variables of a system whose steps are events. */
export function multiPaxosStepObserver(
  c: MultiPaxosModelConfig,
): Observer<MultiPaxosSystem, MultiPaxosStepAction, MultiPaxosHistory> {
  return observerOfEvents(
    () => initHistory(c),
    remember,
    (i, state, event: MultiPaxosEvent) => plan(c, i, state, withCommand(c, i, state, event)),
    (i, state, input) => protocol.step(c, i, state, input),
  );
}
