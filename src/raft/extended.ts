/**
 * The state that spec/raft/RaftExtended.tla adds, and how it follows the actions of Raft.tla. The
 * new actions are in follower-reads.ts, retained.ts and chunks.ts.
 */
import { items, none, type Step, update } from '../core/index.ts';
import { Base, forEveryServer, nextIndexOf, TermAt } from './log.ts';
import type { Extended, Index, RaftConfig, RaftMessage, RaftState, Term } from './types.ts';

const NoExtended: Extended = {
  asking: none(),
  waiting: none(),
  incoming: { index: 0, data: none() },
  offsets: {},
  retained: { prevTerm: 0, entries: none() },
};

/**
 * A server without the options has no `extended`, but it still handles the messages of a server
 * that has them.
 */
export function extendedOf(s: RaftState): Extended {
  return s.extended ?? NoExtended;
}

/** The state with these variables of RaftExtended.tla changed. */
export function withExtended(s: RaftState, changes: Partial<Extended>): RaftState {
  return update(s, { extended: update(extendedOf(s), changes) });
}

/**
 * RaftExtended!ExtendedInit and XRestart. All of the new state is volatile, so a server starts
 * without any.
 */
export function started(c: RaftConfig, s: RaftState): RaftState {
  const isOn = c.followerReads === true || (c.chunkSize ?? 0) > 0 || (c.maxRetained ?? 0) > 0;
  return isOn ? withExtended(s, { offsets: forEveryServer(c, 0) }) : s;
}

/** RaftExtended!RetainedBase: the index before the retained entries. */
export function RetainedBase(s: RaftState): Index {
  return Base(s) - extendedOf(s).retained.entries.length;
}

/** RaftExtended!RetainedTermAt: the term at index k, from `RetainedBase` on. */
export function RetainedTermAt(s: RaftState, k: Index): Term {
  const { prevTerm, entries } = extendedOf(s).retained;
  return TermAt(s, k) ?? entries[k - RetainedBase(s) - 1]?.term ?? prevTerm;
}

/**
 * RaftExtended!NeedsSnapshot. True if j needs an entry that the leader has neither in its log nor
 * among its retained entries.
 */
export function NeedsSnapshot(s: RaftState, j: string): boolean {
  return nextIndexOf(s, j) <= RetainedBase(s);
}

/**
 * RaftExtended!Retain: the retained entries once the snapshot ends at index n. A snapshot from the
 * leader ends after commitIndex. Nothing is retained behind it, because the server's entries may be
 * missing or wrong there.
 */
function Retain({ maxRetained = 0 }: RaftConfig, s: RaftState, n: Index): Extended['retained'] {
  if (maxRetained === 0 || n > s.commitIndex) return NoExtended.retained;
  const entries = [...extendedOf(s).retained.entries, ...items(s.log.slice(0, n - Base(s)))].slice(
    -maxRetained,
  );
  return { prevTerm: RetainedTermAt(s, n - entries.length), entries };
}

/**
 * RaftExtended!Upkeep, after an action has led from `before` to `result`. A new term ends a
 * follower's reads and its partial snapshot, because the next leader may encode the same state
 * differently. Offsets refer to one snapshot of one leader.
 */
export function Upkeep(
  c: RaftConfig,
  before: RaftState,
  result: Step<RaftState, RaftMessage>,
): Step<RaftState, RaftMessage> {
  const after = result.state;
  if (after.extended === undefined) return result;
  const { asking, waiting, incoming, offsets, retained } = after.extended;
  const isSameTerm = after.currentTerm === before.currentTerm;
  const isSameSnapshot = Base(after) === Base(before);
  const state = withExtended(after, {
    asking: isSameTerm ? asking : none(),
    waiting: isSameTerm ? waiting : none(),
    incoming: isSameTerm && after.commitIndex < incoming.index ? incoming : NoExtended.incoming,
    offsets: after.state === 'Leader' && isSameSnapshot ? offsets : forEveryServer(c, 0),
    retained: isSameSnapshot ? retained : Retain(c, before, Base(after)),
  });
  return { ...result, state };
}
