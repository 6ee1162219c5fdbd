import { packedWord, WORD, wordAt } from './bytes.ts';
import type { Leaf, Split } from './tree.ts';

/**
 * A page is a leaf of a hash table. Its entries are sorted by hash and then by key. A short entry is a single string, because each object costs memory
 * and time in the garbage collector. That string holds the key's length (one byte), the key and the value.
 */
export interface Page<V> extends Leaf {
  /** The hashes of the entries, packed. */
  readonly hashes: string;
  readonly items: readonly Item<V>[];
}

type Item<V> = string | { readonly key: string; readonly value: string | V };

/** A value that is not a string. `weight` is its approximate size in bytes. */
export interface Weighed {
  readonly weight: number;
}

/** Every table can hold strings. `V` is the type of its other values. */
export interface Entry<V = never> {
  readonly hash: number;
  readonly key: string;
  readonly value: string | V;
}

const MAX_PACKED_KEY = 255;
export const MAX_PACKED_VALUE = 512;

/** A page with more entries is split. Each write copies a page. */
const MAX_COUNT = 32;

function itemOf<V>({ key, value }: Entry<V>): Item<V> {
  if (typeof value !== 'string' || value.length > MAX_PACKED_VALUE || key.length > MAX_PACKED_KEY) return { key, value };
  // `join` copies the characters, whereas `+` would keep the parts in memory.
  return [String.fromCharCode(key.length), key, value].join('');
}

const keyOf = (item: Item<unknown>): string => (typeof item === 'string' ? item.slice(1, 1 + item.charCodeAt(0)) : item.key);

function valueOfItem<V>(item: Item<V>): string | V {
  return typeof item === 'string' ? item.slice(1 + item.charCodeAt(0)) : item.value;
}

function weightOf(item: Item<Weighed> | undefined): number {
  if (item === undefined) return 0;
  if (typeof item === 'string') return WORD + item.length;
  return WORD + 1 + item.key.length + (typeof item.value === 'string' ? item.value.length : item.value.weight);
}

function pageOf<V extends Weighed>(
  hashes: string,
  items: readonly Item<V>[],
  weight: number = items.reduce((sum, item) => sum + weightOf(item), 0),
): Page<V> {
  return { nodes: undefined, count: items.length, weight, hashes, items };
}

export const hashAt = (page: Page<unknown>, place: number): number => wordAt(page.hashes, WORD * place);

/** Counts the entries with a lower hash. */
export function countBelow(page: Page<unknown>, hash: number): number {
  let low = 0;
  let high = page.count;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (hashAt(page, middle) < hash) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the index of a key. For a missing key, it returns the bitwise complement of the index at which the key belongs. */
function placeOf(page: Page<unknown>, hash: number, key: string): number {
  let place = countBelow(page, hash);
  for (; place < page.count && hashAt(page, place) === hash; place++) {
    const other = keyOf(page.items[place] ?? '');
    if (other === key) return place;
    if (other > key) break;
  }
  return ~place;
}

export function valueInPage<V>(page: Page<V>, hash: number, key: string): string | V | undefined {
  const place = placeOf(page, hash, key);
  return place < 0 ? undefined : valueOfItem(page.items[place] ?? '');
}

export function entryAt<V>(page: Page<V>, place: number): Entry<V> {
  const item = page.items[place] ?? '';
  return { hash: hashAt(page, place), key: keyOf(item), value: valueOfItem(item) };
}

function packed<V extends Weighed>(entries: readonly Entry<V>[]): Page<V> {
  return pageOf(entries.map(({ hash }) => packedWord(hash)).join(''), entries.map(itemOf));
}

/** Spreads sorted entries evenly over enough pages. Entries with the same hash stay in one page. */
export function pagesOf<V extends Weighed>(entries: readonly Entry<V>[]): Page<V> | Split<Page<V>> {
  if (entries.length <= MAX_COUNT) return packed(entries);
  const step = Math.ceil(entries.length / Math.ceil(entries.length / MAX_COUNT));
  const [parts, bounds]: [Page<V>[], number[]] = [[], []];
  for (let from = 0, to = 0; from < entries.length; from = to) {
    to = from + step;
    while (to < entries.length && entries[to]?.hash === entries[to - 1]?.hash) to += 1;
    if (from > 0) bounds.push(entries[from]?.hash ?? 0, 0);
    parts.push(packed(entries.slice(from, to)));
  }
  return { parts, bounds };
}

export const entriesInPage = <V>(page: Page<V>): readonly Entry<V>[] => page.items.map((_, n) => entryAt(page, n));

/** Inserts or replaces an entry. */
export function pageWith<V extends Weighed>(page: Page<V> | undefined, entry: Entry<V>): Page<V> | Split<Page<V>> {
  const item = itemOf(entry);
  if (page === undefined) return pageOf(packedWord(entry.hash), [item]);
  const { hashes, items, weight } = page;
  const place = placeOf(page, entry.hash, entry.key);
  if (place >= 0) return pageOf(hashes, items.with(place, item), weight - weightOf(items[place]) + weightOf(item));
  const longer = [hashes.slice(0, WORD * ~place), packedWord(entry.hash), hashes.slice(WORD * ~place)].join('');
  const next = pageOf(longer, items.toSpliced(~place, 0, item), weight + weightOf(item));
  return next.count > MAX_COUNT ? pagesOf(entriesInPage(next)) : next;
}

/** Removes a key. Returns `undefined` if the page is then empty. */
export function pageWithout<V extends Weighed>(page: Page<V>, hash: number, key: string): Page<V> | undefined {
  const { hashes, items, weight } = page;
  const place = placeOf(page, hash, key);
  if (place < 0) return page;
  if (page.count === 1) return undefined;
  const shorter = [hashes.slice(0, WORD * place), hashes.slice(WORD * (place + 1))].join('');
  return pageOf(shorter, items.toSpliced(place, 1), weight - weightOf(items[place]));
}

/** Packs a whole page into a string: the count (one byte), the hashes, and each item after its length (one byte). Returns `undefined` if it is too long. */
export function packedPage({ count, hashes, items, weight }: Page<never>, room: number): string | undefined {
  if (1 + count + weight > room) return undefined;
  let text = String.fromCharCode(count) + hashes;
  for (const item of items) {
    if (typeof item !== 'string' || item.length > 255) return undefined;
    text += String.fromCharCode(item.length) + item;
  }
  return text;
}

/** The inverse of `packedPage`, for the rest of a string from an offset on. */
export function pageAt(text: string, from: number): Page<never> {
  const end = from + 1 + WORD * text.charCodeAt(from);
  const items: string[] = [];
  for (let at = end; at < text.length; at += 1 + text.charCodeAt(at)) items.push(text.slice(at + 1, at + 1 + text.charCodeAt(at)));
  return pageOf(text.slice(from + 1, end), items);
}
