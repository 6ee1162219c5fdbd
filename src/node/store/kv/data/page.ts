import { copied, wordAt } from './bytes.ts';
import type { Leaf, Split } from './tree.ts';

/**
 * A page is a leaf of a hash table. It packs its entries into one string, because the garbage collector's work grows with the number of objects.
 *
 * The entries are sorted by hash and then by key. Each is a record: the hash (4 bytes), the key's length (1), the value's length (2), the key and the
 * value. An entry that is long or holds an object is stored in `large`. Its record has no key and no value, and its value's length is `LARGE`.
 */
export interface Page<V> extends Leaf {
  readonly text: string;
  readonly large: readonly Entry<V>[];
}

/** A value that cannot be packed. `weight` is its approximate size in bytes. */
export interface Weighed {
  readonly weight: number;
}

/** Every table can hold strings. `V` is the type of its other values. */
export interface Entry<V = never> {
  readonly hash: number;
  readonly key: string;
  readonly value: string | V;
}

const HEADER = 7;
const LARGE = 0xffff;
const MAX_PACKED_KEY = 255;
export const MAX_PACKED_VALUE = 512;

/** A page above either limit is split. Each write copies a page, and each lookup walks its records. */
const MAX_LENGTH = 1536;
const MAX_COUNT = 32;

const NONE: readonly never[] = [];

export function pageOf<V extends Weighed = never>(text: string, count: number, large: readonly Entry<V>[] = NONE): Page<V> {
  let weight = text.length;
  for (const { key, value } of large) weight += key.length + (typeof value === 'string' ? value.length : value.weight);
  return { nodes: undefined, count, weight, text, large: large.length === 0 ? NONE : large };
}

export const EMPTY_PAGE: Page<never> = pageOf('', 0);

const valueLengthAt = (text: string, at: number): number => (text.charCodeAt(at + 5) << 8) | text.charCodeAt(at + 6);

/** Returns the offset of the record after the record at `at`. */
export function nextRecord(text: string, at: number): number {
  const length = valueLengthAt(text, at);
  return at + HEADER + (length === LARGE ? 0 : text.charCodeAt(at + 4) + length);
}

/** Counts the large entries before an offset. */
function largeBefore({ text, large }: Page<unknown>, end: number): number {
  let count = 0;
  if (large.length > 0) for (let at = 0; at < end; at = nextRecord(text, at)) if (valueLengthAt(text, at) === LARGE) count += 1;
  return count;
}

function keyAt(page: Page<unknown>, at: number): string {
  const { text } = page;
  if (valueLengthAt(text, at) === LARGE) return page.large[largeBefore(page, at)]?.key ?? '';
  return text.slice(at + HEADER, at + HEADER + text.charCodeAt(at + 4));
}

/** Returns the offset of a key's record. For a missing key, it returns the bitwise complement of the offset at which the record belongs. */
function offsetOf(page: Page<unknown>, hash: number, key: string): number {
  const { text } = page;
  let at = 0;
  for (; at < text.length; at = nextRecord(text, at)) {
    const own = wordAt(text, at);
    if (own < hash) continue;
    if (own > hash) break;
    const other = keyAt(page, at);
    if (other === key) return at;
    if (other > key) break;
  }
  return ~at;
}

export function valueInPage<V>(page: Page<V>, hash: number, key: string): string | V | undefined {
  const at = offsetOf(page, hash, key);
  if (at < 0) return undefined;
  const length = valueLengthAt(page.text, at);
  if (length === LARGE) return page.large[largeBefore(page, at)]?.value;
  const from = at + HEADER + key.length;
  return page.text.slice(from, from + length);
}

/** @param hash selects only the entries with this hash */
export function entriesInPage<V>({ text, large }: Page<V>, hash?: number): Entry<V>[] {
  const entries: Entry<V>[] = [];
  for (let at = 0, seen = 0; at < text.length; at = nextRecord(text, at)) {
    const length = valueLengthAt(text, at);
    if (length === LARGE) seen += 1;
    const own = wordAt(text, at);
    if (hash !== undefined && own !== hash) continue;
    const from = at + HEADER + text.charCodeAt(at + 4);
    const entry =
      length === LARGE ? large[seen - 1] : { hash: own, key: text.slice(at + HEADER, from), value: text.slice(from, from + length) };
    if (entry !== undefined) entries.push(entry);
  }
  return entries;
}

function headerOf(hash: number, key: number, value: number): string {
  return String.fromCharCode(hash >>> 24, (hash >>> 16) & 255, (hash >>> 8) & 255, hash & 255, key, value >>> 8, value & 255);
}

function isPacked(entry: Entry<unknown>): entry is Entry {
  return typeof entry.value === 'string' && entry.value.length <= MAX_PACKED_VALUE && entry.key.length <= MAX_PACKED_KEY;
}

/** Copies a string that may have been cut from a page, unless the string is so long that keeping the page does not matter. */
export const detached = (text: string): string => (text.length > 8 * MAX_LENGTH ? text : copied(text));

function largeOf<V>({ hash, key, value }: Entry<V>): Entry<V> {
  return { hash, key: detached(key), value: typeof value === 'string' ? detached(value) : value };
}

/** Builds one page from sorted entries. */
function packed<V extends Weighed>(entries: readonly Entry<V>[]): Page<V> {
  const parts: string[] = [];
  for (const entry of entries) {
    if (isPacked(entry)) parts.push(headerOf(entry.hash, entry.key.length, entry.value.length), entry.key, entry.value);
    else parts.push(headerOf(entry.hash, 0, LARGE));
  }
  const large = parts.length === 3 * entries.length ? NONE : entries.filter((entry) => !isPacked(entry)).map(largeOf);
  return pageOf(parts.join(''), entries.length, large);
}

/** The share of a page that an entry fills. */
function shareOf(entry: Entry<unknown>): number {
  return Math.max(1 / MAX_COUNT, isPacked(entry) ? (HEADER + entry.key.length + entry.value.length) / MAX_LENGTH : 0);
}

/** Spreads sorted entries evenly over enough pages. Entries with the same hash stay in one page. */
export function pagesOf<V extends Weighed>(entries: readonly Entry<V>[]): Page<V> | Split<Page<V>> {
  const total = entries.reduce((sum, entry) => sum + shareOf(entry), 0);
  if (total <= 1) return packed(entries);
  // Pages get room to grow, so that a slightly longer value does not split them.
  const target = total / Math.ceil(total / 0.85);
  const [parts, bounds]: [Page<V>[], number[]] = [[], []];
  let [from, filled] = [0, 0];
  for (let n = 0; n < entries.length; n++) {
    const entry = entries[n];
    if (entry === undefined) break;
    const share = shareOf(entry);
    if (n > from && filled + share / 2 > target && entry.hash !== entries[n - 1]?.hash) {
      parts.push(packed(entries.slice(from, n)));
      bounds.push(entry.hash, 0);
      [from, filled] = [n, filled - target];
    }
    filled += share;
  }
  return { parts: [...parts, packed(entries.slice(from))], bounds };
}

/** Inserts or replaces an entry. */
export function pageWith<V extends Weighed>(page: Page<V>, entry: Entry<V>): Page<V> | Split<Page<V>> {
  const { text } = page;
  const { hash, key } = entry;
  const found = offsetOf(page, hash, key);
  const from = found < 0 ? ~found : found;
  const to = found < 0 ? from : nextRecord(text, from);
  const dropped = found >= 0 && valueLengthAt(text, from) === LARGE ? 1 : 0;
  let { large } = page;
  let record: string;
  if (isPacked(entry)) {
    record = headerOf(hash, key.length, entry.value.length) + key + entry.value;
    if (dropped > 0) large = large.toSpliced(largeBefore(page, from), 1);
  } else {
    record = headerOf(hash, 0, LARGE);
    large = large.toSpliced(largeBefore(page, from), dropped, largeOf(entry));
  }
  const joined = to - from === text.length ? copied(record) : [text.slice(0, from), record, text.slice(to)].join('');
  const next = pageOf(joined, page.count + (found < 0 ? 1 : 0), large);
  return joined.length > MAX_LENGTH || next.count > MAX_COUNT ? pagesOf(entriesInPage(next)) : next;
}

/** Removes a key. Returns `undefined` if the page is then empty. */
export function pageWithout<V extends Weighed>(page: Page<V>, hash: number, key: string): Page<V> | undefined {
  const { text, large, count } = page;
  const from = offsetOf(page, hash, key);
  if (from < 0) return page;
  if (count === 1) return undefined;
  const to = nextRecord(text, from);
  const [before, after] = [text.slice(0, from), text.slice(to)];
  const rest = before === '' || after === '' ? copied(before + after) : [before, after].join('');
  return pageOf(rest, count - 1, valueLengthAt(text, from) === LARGE ? large.toSpliced(largeBefore(page, from), 1) : large);
}
