/**
 * What the property-based tests of all protocols share: names, numbers near boundaries, and related
 * logs.
 */
import { compare, insert } from '../../../src/core/index.ts';
import type { Draw } from '../../index.ts';

export function times<T>(count: number, make: (k: number) => T): readonly T[] {
  return Array.from({ length: count }, (_, k) => make(k));
}

/** A set of model values for a configuration, such as `{s1, s2, s3}`. */
export function setOf(prefix: string, count: number): string {
  return `{${times(count, (k) => `${prefix}${k + 1}`).join(', ')}}`;
}

/** The function `lose` of a binding whose state has a list of messages. */
export function withoutOld<S extends { readonly network: readonly object[] }>(
  state: S,
  isOld: (message: object) => boolean,
): S {
  const network = state.network.filter((m) => !isOld(m));
  return network.length === state.network.length ? state : { ...state, network };
}

/** A sorted subset, whose size is as likely to be small, about half, or large. */
export function subset(draw: Draw, all: readonly string[]): readonly string[] {
  const rest = [...all];
  const size = draw.oneIn(2)
    ? Math.floor(all.length / 2) + draw.below(2)
    : draw.below(all.length + 1);
  return times(Math.min(size, all.length), () => rest.splice(draw.below(rest.length), 1))
    .flat()
    .reduce<readonly string[]>(insert, []);
}

/** A number from 0 to n. Half of the time it is close to n, where guards change their result. */
export function upTo(draw: Draw, n: number): number {
  return Math.max(0, n - draw.below(draw.oneIn(2) ? n + 1 : 3));
}

/**
 * A number just below a point where numbers get another digit or no longer fit in a byte or two, so
 * that counting up crosses it.
 */
export function belowBoundary(draw: Draw): number {
  return Math.max(0, draw.pick([0, 0, 0, 10, 10, 100, 2 ** 8, 2 ** 16]) - draw.below(5));
}

/** A term, its leader, and the log that the leader has written by the end of the term. */
export interface Reign<E> {
  readonly term: number;
  readonly leader: string;
  readonly log: readonly E[];
}

export interface Forks<E> {
  readonly leaders: readonly string[];
  /** Returns the term before the first. */
  readonly after: () => number;
  readonly entry: (term: number) => E;
}

/**
 * Invents up to six terms. Each leader continues a prefix of an earlier log, so the logs agree up
 * to some index and then fork, as real logs do. Most are short, many have about ten entries, and a
 * few are longer than the 64 entries at which a `List` is split into chunks.
 */
export function reigns<E>(draw: Draw, { leaders, after, entry }: Forks<E>): readonly Reign<E>[] {
  const most = draw.pick([2, 3, 3, 5, 5, 5, 9, 9, 9, 18, 50]);
  const found: Reign<E>[] = [];
  for (let left = 1 + draw.below(6); left > 0; left--) {
    const term = (found.at(-1)?.term ?? after()) + 1 + draw.below(2);
    const old = found.at(-1 - draw.below(Math.min(3, found.length)))?.log ?? [];
    const log = [
      ...old.slice(0, upTo(draw, old.length)),
      ...times(draw.below(most + 1), () => entry(term)),
    ];
    found.push({ term, leader: draw.pick(leaders), log });
  }
  return found;
}

/**
 * The length of the common prefix of two logs from `reigns`, which share the objects of their
 * common entries.
 */
export function sharedLength<E>(a: readonly E[], b: readonly E[]): number {
  const fork = a.findIndex((entry, k) => entry !== b[k]);
  return fork < 0 ? a.length : fork;
}

/** Where a server stands among the reigns. */
export interface Standing<E> extends Reign<E> {
  readonly leads: boolean;
}

/**
 * Most servers are in the last term. A leader has its whole log, and any other server has a prefix
 * of the log of its term or an earlier one.
 */
export function standing<E>(draw: Draw, all: readonly Reign<E>[], i: string): Standing<E> {
  const own = all.findLastIndex(({ leader }) => leader === i);
  const isLeader = own >= 0 && !draw.oneIn(own === all.length - 1 ? 8 : 2);
  const known = all.slice(0, 1 + (isLeader ? own : upTo(draw, all.length - 1 + 2))).toReversed();
  const reign = draw.pick(known.slice(0, 1));
  if (isLeader) return { ...reign, leads: true };
  const { log } = draw.pick(draw.oneIn(2) ? known : [reign]);
  return { ...reign, log: log.slice(0, upTo(draw, log.length)), leads: false };
}

/** A network is sorted, and has no message twice. */
export function asNetwork<M>(messages: readonly M[]): readonly M[] {
  return messages.toSorted(compare).filter((m, k, all) => k === 0 || compare(all[k - 1], m) !== 0);
}
