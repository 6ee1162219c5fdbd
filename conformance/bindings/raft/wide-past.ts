/**
 * The past that the servers and messages of one generated state share: related logs, with their
 * configurations and state machines.
 */
import { sortedSet } from '../../../src/core/collections.ts';
import { compare } from '../../../src/core/index.ts';
import type {
  Configuration,
  Entry,
  Index,
  RaftModelConfig,
  Snapshot,
  Term,
  Value,
} from '../../../src/raft/index.ts';
import type { Draw } from '../../index.ts';
import { type Reign, reigns, times } from '../common/wide.ts';

/**
 * The entries that follow `Past.origin`. A server has compacted some of them, and keeps the others
 * in its log.
 */
export type Line = readonly Entry[];

export interface Past {
  /**
   * Every server has this snapshot or a later one, so that indexes can be large while logs are
   * short.
   */
  readonly origin: Snapshot;
  readonly reigns: readonly Reign<Entry>[];
}

/**
 * A number from `low` to `high`. It is mostly at or next to one of the marks, where guards change
 * their result.
 */
export function near(draw: Draw, marks: readonly number[], low: number, high: number): number {
  const wanted = draw.oneIn(5)
    ? high - draw.below(Math.min(high - low, 200) + 1)
    : draw.pick(marks) + draw.pick([0, 0, 0, -1, 1]);
  return Math.max(low, Math.min(high, wanted));
}

export function shuffled<T>(draw: Draw, all: readonly T[]): readonly T[] {
  const rest = [...all];
  return all.flatMap(() => rest.splice(draw.below(rest.length), 1));
}

/**
 * One choice decides all values, which keeps the list of choices short. Their order has no short
 * period, so a shifted copy differs.
 */
export function commands(draw: Draw, c: RaftModelConfig, count: number): readonly Value[] {
  const start = draw.below(8);
  return times(count, (k) => Math.floor((start + k) ** 2 / 7) % c.values.length).flatMap((n) =>
    c.values.slice(n, n + 1),
  );
}

/**
 * Any number of voters. In a joint configuration, the old and the new voters may overlap in any
 * way.
 */
export function configuration(draw: Draw, servers: readonly string[]): Configuration {
  const some = (): readonly string[] => {
    const count =
      servers.length - draw.below(draw.oneIn(2) ? servers.length : Math.min(4, servers.length));
    return shuffled(draw, servers).slice(0, count).toSorted(compare);
  };
  const voters = some();
  const outgoing = draw.oneIn(3) ? some() : undefined;
  const learners = sortedSet(servers).filter(
    (j) => !voters.includes(j) && outgoing?.includes(j) !== true && !draw.oneIn(3),
  );
  return outgoing === undefined ? { voters, learners } : { voters, learners, outgoing };
}

/** A number a little below one of the boundaries, so that counting up crosses it. */
function before(draw: Draw, boundaries: readonly number[], most: number): number {
  return Math.max(0, draw.pick(boundaries) - 1 - draw.below(most));
}

/** Nobody runs for election after the model's last term, so later terms are rare. */
function firstTerm(draw: Draw, { bounds }: RaftModelConfig): Term {
  const terms = [0, 0, 10, 10, 100, 2 ** 8].filter((t) => t < bounds.electable.length);
  return 1 + before(draw, draw.oneIn(8) ? [2 ** 8, 2 ** 16] : terms, 5);
}

export function pastOf(draw: Draw, c: RaftModelConfig): Past {
  // These entries precede every fork. They bring a log to the lengths at which a `List` gets
  // another chunk.
  const stem = before(draw, [0, 0, 0, 0, 0, 0, 0, 0, 0, 12, 12, 33, 66, 66, 98, 130], 6);
  const configOneIn = draw.pick([1000, 12, 6, 3]);
  const entry = (t: Term): Entry => {
    if (draw.oneIn(configOneIn))
      return { term: t, type: 'config', config: configuration(draw, c.servers) };
    return draw.oneIn(6)
      ? { term: t, type: 'noop' }
      : { term: t, type: 'value', value: draw.pick(c.values) };
  };
  const forks = reigns(draw, { leaders: c.servers, after: () => firstTerm(draw, c), entry });
  const term = Math.min(...forks.map((reign) => reign.term)) - 1;
  const indexes = [0, 0, 10, 10, 100, 2 ** 8, 1000, 2 ** 16, 2 ** 16, 10 ** 8, 10 ** 8].filter(
    (n) => n < c.bounds.maxIndex,
  );
  const lastIncludedIndex = Math.max(0, before(draw, indexes, 8) - stem);
  const size = lastIncludedIndex === 0 ? 0 : before(draw, [0, 4, 4, 12, 12, 33, 66, 66, 98], 4);
  const values = commands(draw, c, stem).map((value): Entry => ({ term, type: 'value', value }));
  const shared =
    stem > 0 && draw.oneIn(2)
      ? values.with(draw.below(stem), {
          term,
          type: 'config',
          config: configuration(draw, c.servers),
        })
      : values;
  const lastIncludedTerm = lastIncludedIndex === 0 ? 0 : term;
  return {
    origin: {
      lastIncludedIndex,
      lastIncludedTerm,
      config: configuration(draw, c.servers),
      machine: commands(draw, c, size),
    },
    reigns: forks.map((reign) => ({ ...reign, log: [...shared, ...reign.log] })),
  };
}

export function endOf({ origin }: Past, line: Line): Index {
  return origin.lastIncludedIndex + line.length;
}

/** The entries after index `after`, up to index `last`. */
export function between({ origin }: Past, line: Line, after: Index, last: Index): Line {
  return line.slice(after - origin.lastIncludedIndex, last - origin.lastIncludedIndex);
}

export function termAt({ origin }: Past, line: Line, index: Index): Term {
  return line[index - origin.lastIncludedIndex - 1]?.term ?? origin.lastIncludedTerm;
}

/** The index of the last configuration in a line, or that of the origin. */
export function configIndexOf({ origin }: Past, line: Line): Index {
  return origin.lastIncludedIndex + 1 + line.findLastIndex(({ type }) => type === 'config');
}

export function snapshotAt(past: Past, line: Line, index: Index): Snapshot {
  const { origin } = past;
  const covered = between(past, line, origin.lastIncludedIndex, index);
  return {
    lastIncludedIndex: index,
    lastIncludedTerm: termAt(past, line, index),
    config: covered.findLast((entry) => entry.type === 'config')?.config ?? origin.config,
    machine: [
      ...origin.machine,
      ...covered.flatMap((entry) => (entry.type === 'value' ? [entry.value] : [])),
    ],
  };
}
