import {
  compare,
  except,
  insert,
  items,
  mapOf,
  none,
  type Observer,
  observerOfActions,
  observerOfEvents,
  type System,
  update,
} from '../core/index.ts';
import { Base } from './log.ts';
import {
  type PullRaftEvent,
  type PullRaftStepAction,
  plan,
  type RunningMember,
  runningProtocol,
} from './step.ts';
import type {
  CommittedEntry,
  Entry,
  Index,
  PullRaftAction,
  PullRaftHistory,
  PullRaftInput,
  PullRaftMessage,
  PullRaftModelConfig,
  PullRaftState,
  PullRaftSystem,
} from './types.ts';

/** The history variables of PullRaft.tla. Properties refer to them, but no server can read them. */

/** Running servers and their messages. */
type RunningSystem = System<RunningMember, PullRaftMessage>;

/** PullRaft!Init, for the history variables. */
export function initHistory(c: PullRaftModelConfig): PullRaftHistory {
  return {
    elections: none(),
    written: c.bounds.electable.map(() => none()),
    committed: none(),
    asked: mapOf(c.reads, () => -1),
  };
}

/**
 * PullRaft!CommittedBy: the committed entries after a primary commits up to index n. A conflicting
 * entry replaces the recorded one, so that the invariants can detect the conflict.
 */
function CommittedBy(
  s: PullRaftState,
  n: Index,
  committed: readonly CommittedEntry[],
): readonly CommittedEntry[] {
  let result = committed;
  const base = Base(s);
  for (const [place, entry] of s.log.slice(0, n - base).entries()) {
    const k = base + place;
    const known = committed[k];
    if (known !== undefined && compare(known.entry, entry) === 0) continue;
    result = result.toSpliced(k, 1, { entry, term: s.currentTerm });
  }
  return result;
}

/**
 * A server's whole log. The entries that its snapshot covers are committed, so they are taken from
 * the history.
 */
function wholeLog(s: PullRaftState, committed: readonly CommittedEntry[]): readonly Entry[] {
  return Base(s) === 0
    ? items(s.log)
    : [...committed.slice(0, Base(s)).map(({ entry }) => entry), ...items(s.log)];
}

/**
 * The history after server i has taken an action. It is `undefined` if a read's name is reused,
 * which clients never do.
 */
function remember(
  h: PullRaftHistory,
  i: string,
  input: PullRaftInput,
  before: PullRaftState,
  after: PullRaftState,
): PullRaftHistory | undefined {
  switch (input.type) {
    case 'BecomePrimary':
      return update(h, {
        elections: insert(h.elections, { term: before.currentTerm, primary: i }),
      });
    case 'WriteFirstEntry':
    case 'ClientRequest':
    case 'Reconfigure':
      if (after.log === before.log) return h;
      return {
        ...h,
        written: h.written.with(before.currentTerm - 1, wholeLog(after, h.committed)),
      };
    case 'AdvanceCommitPoint':
      return update(h, { committed: CommittedBy(before, after.commitPoint.index, h.committed) });
    case 'ClientRead':
      return h.asked[input.r] === -1
        ? { ...h, asked: except(h.asked, input.r, h.committed.length) }
        : undefined;
    default:
      return h;
  }
}

/** Maintains the history variables for a system with one action per step. */
export function pullRaftObserver(
  c: PullRaftModelConfig,
): Observer<PullRaftSystem, PullRaftAction, PullRaftHistory> {
  return observerOfActions(() => initHistory(c), remember);
}

/** Maintains the history variables for a system of running servers, with one event per step. */
export function pullRaftStepObserver(
  c: PullRaftModelConfig,
): Observer<RunningSystem, PullRaftStepAction, PullRaftHistory> {
  return observerOfEvents<
    RunningMember,
    PullRaftMessage,
    PullRaftInput,
    PullRaftEvent,
    PullRaftHistory
  >(
    () => initHistory(c),
    remember,
    (i, state, event: PullRaftEvent) => plan(c, i, state, event),
    (i, state, input) => runningProtocol.step(c, i, state, input),
  );
}
