/**
 * The past that the members of a generated state share, and the values that are drawn close to it.
 */
import { sortedSet } from '../../../src/core/collections.ts';
import type {
  Entry,
  MemberConfig,
  Members,
  Position,
  PullRaftModelConfig,
  PullRaftSnapshot,
} from '../../../src/pull-raft/index.ts';
import type { Draw } from '../../index.ts';
import {
  belowBoundary,
  type Reign,
  reigns,
  sharedLength,
  subset,
  times,
  upTo,
} from '../common/wide.ts';

export type Log = readonly Entry[];

export interface Past {
  readonly c: PullRaftModelConfig;
  readonly reigns: readonly Reign<Entry>[];
  /** The log of the last primary. */
  readonly trunk: Log;
  /**
   * The committed part of the trunk. The history supplies the entries of a snapshot, so every
   * snapshot must lie within it.
   */
  readonly committed: Log;
  /** The configurations that primaries have made, oldest first. */
  readonly configs: readonly MemberConfig[];
}

/**
 * The history has a place for each term of the model. The reigns take up to 12 terms, and
 * candidates and messages take the rest.
 */
const TERMS_NEEDED = 16;

/** A learner may get a vote if it lacks at most this many committed entries. */
export function allowedLag({ maxEntries = 0 }: PullRaftModelConfig): number {
  return 64 * maxEntries;
}

/**
 * The number of entries that all logs begin with. Long logs are rare, because the specification has
 * the entries of a snapshot too.
 */
function commonLength(draw: Draw, c: PullRaftModelConfig): number {
  const mayLag = c.bounds.wanted !== undefined && allowedLag(c) < 2 ** 8;
  if (mayLag && draw.oneIn(4)) return allowedLag(c) + 2;
  return Math.max(
    0,
    draw.pick([0, 0, 0, 0, 4, 4, 4, 9, 9, 9, 9, 18, 31, 31, 63, 63, 63, 254]) - draw.below(3),
  );
}

/**
 * The k-th of many entries. They take no choices, so that a long log stays quick to shrink, but
 * neighbours differ.
 */
export function commandAt({ values }: PullRaftModelConfig, term: number, k: number): Entry {
  const value = values[k % (values.length + 1)];
  return value === undefined ? { term } : { term, value };
}

export function pastOf(draw: Draw, c: PullRaftModelConfig): Past {
  const common = commonLength(draw, c);
  const highest = c.bounds.electable.length - TERMS_NEEDED;
  const after = (): number =>
    Math.max(
      0,
      Math.min(highest, draw.pick([0, 10, 10, 100, 2 ** 8, highest, highest, highest])) -
        draw.below(5),
    );
  const entry = (term: number): Entry =>
    draw.oneIn(6) ? { term } : { term, value: draw.pick(c.values) };
  const leaders = c.bounds.wanted === undefined ? c.voters : c.servers;
  const forks = reigns(draw, { leaders, after, entry });
  const first = forks[0]?.term ?? 1;
  const start = times(common, (k) =>
    commandAt(c, Math.max(1, first - Math.floor((common - k) / 3)), k),
  );
  const all = forks.map((reign) => ({ ...reign, log: [...start, ...reign.log] }));
  const trunk = all.at(-1)?.log ?? [];
  const configs = c.bounds.wanted === undefined || draw.oneIn(6) ? [] : configsOf(draw, c, all);
  return { c, reigns: all, trunk, committed: trunk.slice(0, upTo(draw, trunk.length)), configs };
}

/** A later term may have a lower version, because its primary may have missed a change. */
function configsOf(
  draw: Draw,
  c: PullRaftModelConfig,
  all: Past['reigns'],
): readonly MemberConfig[] {
  const version = 1 + belowBoundary(draw);
  const made: MemberConfig[] = [];
  for (const { term, leader } of all.slice(-3)) {
    const first = version + draw.below(4);
    for (let k = 0, count = 1 + draw.below(2); k < count; k++) {
      const { voters, learners } = membersNear(draw, c, made.at(-1));
      const withLeader = draw.oneIn(6) ? voters : sortedSet([...voters, leader]);
      made.push({
        voters: withLeader,
        learners: without(learners, withLeader),
        version: first + k,
        term,
      });
    }
  }
  return made;
}

export function without(names: readonly string[], others: readonly string[]): readonly string[] {
  return names.filter((j) => !others.includes(j));
}

/** A sorted subset with this many names, or with all of them. */
export function some(draw: Draw, names: readonly string[], count: number): readonly string[] {
  const rest = [...names];
  return sortedSet(
    times(Math.min(count, names.length), () => rest.splice(draw.below(rest.length), 1)).flat(),
  );
}

/** A set that is not empty, and that differs from `names` in one or two servers. */
export function changedSlightly(
  draw: Draw,
  servers: readonly string[],
  names: readonly string[],
): readonly string[] {
  const flipped = some(draw, servers, 1 + draw.below(2));
  const changed = sortedSet(servers).filter((j) => names.includes(j) !== flipped.includes(j));
  return changed.length === 0 ? names : changed;
}

/** Any members, or ones that are close to `old`. */
export function membersNear(
  draw: Draw,
  { servers, bounds }: PullRaftModelConfig,
  old: Members | undefined,
): Members {
  const voters =
    old === undefined || draw.oneIn(2)
      ? changedSlightly(draw, servers, draw.pick(bounds.wanted ?? []).voters)
      : changedSlightly(draw, servers, old.voters);
  const rest = without(sortedSet(servers), voters);
  return { voters, learners: draw.oneIn(2) ? subset(draw, rest) : rest };
}

export function majorityOf(voters: readonly string[]): number {
  return Math.floor(voters.length / 2) + 1;
}

export function isMajority(names: readonly string[], voters: readonly string[]): boolean {
  return voters.filter((j) => names.includes(j)).length >= majorityOf(voters);
}

/** The position of the entry at this index. */
export function positionIn(log: Log, index: number = log.length): Position {
  return { term: log[index - 1]?.term ?? 0, index };
}

/**
 * A position that is equal to p or just beside it, one whose term and index compare in opposite
 * ways, or one from a related log.
 */
export function positionNear(draw: Draw, past: Past, p: Position): Position {
  const near = anyPairNear(draw, past, p);
  // Only the position before the first entry has a term or an index of 0.
  return near.index === 0 ? { term: 0, index: 0 } : { ...near, term: Math.max(1, near.term) };
}

function anyPairNear(draw: Draw, past: Past, p: Position): Position {
  const { term, index } = p;
  const kind = draw.below(7);
  if (kind === 0) return p;
  if (kind <= 2) return { term, index: Math.max(0, index + draw.pick([1, -1, 2, 10, -10])) };
  if (kind === 3) return { term: Math.max(0, term - 1), index: index + 1 + belowBoundary(draw) };
  if (kind === 4) return { term: term + 1, index: upTo(draw, index) };
  const { log } = draw.pick(past.reigns.toReversed());
  return positionIn(log, upTo(draw, log.length));
}

/** The highest index at which a snapshot of this log may end. */
export function snapshotLimit(past: Past, log: Log): number {
  return past.c.bounds.compacting === undefined ? 0 : sharedLength(log, past.committed);
}

export function snapshotOf({ c }: Past, log: Log, base: number): PullRaftSnapshot {
  const { maxRetained = 0 } = c;
  const snapshot = {
    position: positionIn(log, base),
    machine: log.slice(0, base).map((entry) => JSON.stringify(entry)),
  };
  const oldest = Math.max(0, base - maxRetained);
  return maxRetained === 0
    ? snapshot
    : {
        ...snapshot,
        retained: { after: positionIn(log, oldest), entries: log.slice(oldest, base) },
      };
}
