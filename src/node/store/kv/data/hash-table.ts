import { hashOfRange } from './bytes.ts';
import {
  countBelow,
  type Entry,
  entriesInPage,
  entryAt,
  hashAt,
  type Page,
  pagesOf,
  pageWith,
  pageWithout,
  valueInPage,
  type Weighed,
} from './page.ts';
import { changed, endOfLeaf, leafAt, leavesOf, type Tree } from './tree.ts';

/**
 * An immutable map from strings to strings, or to values of the type `V`. It is sorted by the keys'
 * hashes and then by key, so a scan can continue in a later version of the map, and on another
 * server.
 */
export type HashTable<V = never> = Tree<Page<V>> | undefined;

const LAST_HASH = 2 ** 32 - 1;

export const hashOf = (key: string): number => hashOfRange(key, 0, key.length);

export const countOf = (table: HashTable<unknown>): number => table?.count ?? 0;

export function find<V>(
  table: HashTable<V>,
  key: string,
  hash: number = hashOf(key),
): string | V | undefined {
  const page = leafAt(table, hash, 0);
  return page && valueInPage(page, hash, key);
}

export function withEntry<V extends Weighed = never>(
  table: HashTable<V>,
  key: string,
  value: string | NoInfer<V>,
  hash: number = hashOf(key),
): HashTable<V> {
  return changed<Page<V>>(table, hash, 0, (page) => pageWith(page, { hash, key, value }));
}

/** Returns the same table if the key is missing. */
export function withoutEntry<V extends Weighed>(
  table: HashTable<V>,
  key: string,
  hash: number = hashOf(key),
): HashTable<V> {
  return changed<Page<V>>(table, hash, 0, (page) => page && pageWithout(page, hash, key));
}

function inOrder(a: Entry<unknown>, b: Entry<unknown>): number {
  if (a.hash !== b.hash) return a.hash < b.hash ? -1 : 1;
  return a.key < b.key ? -1 : Number(a.key > b.key);
}

/**
 * Like `withEntry` for each entry in turn, but it rebuilds each page only once.
 * @param onReplace called with each entry that a later entry replaces
 */
export function withEntries<V extends Weighed = never>(
  table: HashTable<V>,
  entries: readonly Entry<V>[],
  onReplace?: (old: Entry<V>) => void,
): HashTable<V> {
  const sorted = entries.toSorted(inOrder);
  let all = table;
  for (let from = 0, to = 0; from < sorted.length; from = to) {
    const hash = sorted[from]?.hash ?? 0;
    const end = endOfLeaf(all, hash, 0);
    while ((sorted[to]?.hash ?? end) < end) to += 1;
    all = changed<Page<V>>(all, hash, 0, (page) => {
      // The sort is stable, so the last entry for a key is the newest.
      const merged =
        page === undefined
          ? sorted
          : entriesInPage(page).concat(sorted.slice(from, to)).sort(inOrder);
      const newest = merged.filter((entry, n) => {
        const next = merged[n + 1];
        const isReplaced = next?.hash === entry.hash && next.key === entry.key;
        if (isReplaced) onReplace?.(entry);
        return !isReplaced;
      });
      return pagesOf(newest);
    });
  }
  return all;
}

/**
 * Adds pages whose hashes ascend from page to page, and exceed those in the table. Returns
 * `undefined` if they do not.
 */
export function withPages<V extends Weighed>(
  table: HashTable<V>,
  pages: readonly Page<V>[],
): HashTable<V> {
  const last = leafAt(table, LAST_HASH, 0);
  const parts = last === undefined ? pages : [last, ...pages];
  const bounds: number[] = [];
  let highest = -1;
  for (const page of parts) {
    if (hashAt(page, 0) <= highest) return undefined;
    if (highest >= 0) bounds.push(hashAt(page, 0), 0);
    highest = hashAt(page, page.count - 1);
  }
  return changed<Page<V>>(table, LAST_HASH, 0, () => ({ parts, bounds }));
}

export const pagesIn = <V>(table: HashTable<V>): Iterable<Page<V>> => leavesOf(table, 0, 0);

/** Iterates over the entries in order, starting at the hash `from`. */
export function* entriesOf<V>(
  table: HashTable<V>,
  from: number = 0,
): Generator<Entry<V>, undefined> {
  for (const page of leavesOf(table, from, 0))
    for (let n = countBelow(page, from); n < page.count; n++) yield entryAt(page, n);
}

/** Returns the entries whose keys have this hash. */
export function entriesAt<V>(table: HashTable<V>, hash: number): readonly Entry<V>[] {
  const page = leafAt(table, hash, 0);
  if (page === undefined) return [];
  const entries: Entry<V>[] = [];
  for (let n = countBelow(page, hash); n < page.count && hashAt(page, n) === hash; n++)
    entries.push(entryAt(page, n));
  return entries;
}

/**
 * Skips `count` different hashes from the hash `from` on, and returns the next hash. It wraps
 * around at the end.
 */
export function hashAfter(
  table: HashTable<unknown>,
  from: number,
  count: number,
): number | undefined {
  if (table === undefined) return undefined;
  let left = count;
  for (let least = from; ; least = 0)
    for (const page of leavesOf(table, least, 0))
      for (let n = 0; n < page.count; n++) {
        const hash = hashAt(page, n);
        if (hash < least) continue;
        if (left === 0) return hash;
        left -= 1;
        least = hash + 1;
      }
}

/** One step of a scan. `next` is the hash at which to continue, or `undefined` at the end. */
export interface Scanned {
  readonly found: readonly string[];
  readonly next: number | undefined;
  /** The number of entries examined. */
  readonly seen: number;
}

/**
 * Continues a scan at the hash `from`. A complete scan sees every entry that exists for its whole
 * duration.
 * @param count the approximate number of entries to examine
 * @param length the approximate maximum length of the result, in characters
 */
export function scanned<V>(
  table: HashTable<V>,
  from: number,
  count: number,
  length: number,
  show: (entry: Entry<V>) => readonly string[],
): Scanned {
  const found: string[] = [];
  let seen = 0;
  let size = 0;
  let last = -1;
  for (const entry of entriesOf(table, from)) {
    // A cursor is a hash, so a step cannot end between two keys with the same hash.
    if ((seen >= count || size >= length) && entry.hash !== last)
      return { found, next: entry.hash, seen };
    last = entry.hash;
    seen += 1;
    for (const word of show(entry)) {
      found.push(word);
      size += word.length;
    }
  }
  return { found, next: undefined, seen };
}
