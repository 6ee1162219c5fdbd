/** The history variables of Raft.tla. The properties read them, but no server stores them. */
import {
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
import { Base, EntryAt } from './log.ts';
import type {
  RaftExtendedAction,
  RaftExtendedStepAction,
  RaftLeaseAction,
  RaftStepAction,
} from './next.ts';
import { protocol } from './protocol.ts';
import { plan, type RaftEvent } from './step.ts';
import type {
  CommittedEntry,
  Index,
  RaftAction,
  RaftHistory,
  RaftInput,
  RaftModelConfig,
  RaftState,
  RaftSystem,
} from './types.ts';

/** Raft!Init, for the history variables: no elections, no committed entries and no reads. */
export function initHistory(c: RaftModelConfig): RaftHistory {
  return { elections: none(), committed: none(), asked: mapOf(c.reads, () => -1) };
}

/**
 * Raft!CommittedBy: the history `committed` after a leader commits up to index n. An entry that
 * differs is overwritten, so that the properties notice a leader that commits a different entry at
 * a committed index.
 */
export function CommittedBy(
  s: RaftState,
  n: Index,
  committed: readonly CommittedEntry[],
): readonly CommittedEntry[] {
  let result = committed;
  for (let k = Base(s) + 1; k <= n; k++) {
    const known = committed[k - 1];
    const entry = EntryAt(s, k);
    if (entry === undefined || (known !== undefined && compare(known.entry, entry) === 0)) continue;
    result = result.toSpliced(k - 1, 1, { entry, term: s.currentTerm });
  }
  return result;
}

/**
 * The history after server i takes one action. Returns `undefined` for a read whose name was
 * already used, because clients never reuse a name.
 */
function remember(
  h: RaftHistory,
  i: string,
  input: RaftInput,
  before: RaftState,
  after: RaftState,
): RaftHistory | undefined {
  switch (input.type) {
    case 'BecomeLeader':
      return update(h, { elections: insert(h.elections, { term: before.currentTerm, leader: i }) });
    case 'AdvanceCommitIndex':
      return update(h, { committed: CommittedBy(before, after.commitIndex, h.committed) });
    case 'ClientRead':
    case 'LeaseRead':
    case 'FollowerRead':
      return h.asked[input.r] === -1
        ? { ...h, asked: except(h.asked, input.r, h.committed.length) }
        : undefined;
    default:
      return h;
  }
}

/** Tracks the history variables for `raft`. */
export function raftObserver(c: RaftModelConfig): Observer<RaftSystem, RaftAction, RaftHistory> {
  return observerOfActions(() => initHistory(c), remember);
}

/** Tracks the history variables for `raftLease`. */
export function raftLeaseObserver(
  c: RaftModelConfig,
): Observer<RaftSystem, RaftLeaseAction, RaftHistory> {
  return observerOfActions(() => initHistory(c), remember);
}

/** Tracks the history variables for `raftExtended`. */
export function raftExtendedObserver(
  c: RaftModelConfig,
): Observer<RaftSystem, RaftExtendedAction, RaftHistory> {
  return observerOfActions(() => initHistory(c), remember);
}

/** Tracks the history variables for `raftStep`, by replaying the actions of each event. */
export function raftStepObserver(
  c: RaftModelConfig,
): Observer<RaftSystem, RaftStepAction, RaftHistory> {
  return raftExtendedStepObserver(c);
}

/** The same for `raftExtendedStep`. */
export function raftExtendedStepObserver(
  c: RaftModelConfig,
): Observer<RaftSystem, RaftExtendedStepAction, RaftHistory> {
  return observerOfEvents(
    () => initHistory(c),
    remember,
    (i, state, event: RaftEvent) => plan(c, i, state, event),
    (i, state, input) => protocol.step(c, i, state, input),
  );
}
