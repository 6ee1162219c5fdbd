import { hashOfRange, packedWord, WORD, wordAt } from './bytes.ts';
import type { Leaf, Split } from './tree.ts';

/**
 * A page is a leaf of a hash table. Its entries are sorted by hash and then by key. Short entries
 * are packed into one string, because the garbage collector's pauses grow with the number of
 * objects. Each consists of the key's length (one byte), the key and the value.
 */
export interface Page<V> extends Leaf {
  /** The hashes of the entries, packed. */
  readonly hashes: string;
  readonly items: readonly Item<V>[];
  readonly text: string;
  /**
   * The number of changes since `text` was made. Copying it for each change would be slow, so it
   * still contains the replaced entries.
   */
  readonly changes: number;
}

/**
 * A number is a range of the page's text, and a string is a short entry that is not in the text
 * yet.
 */
type Item<V> = number | Loose<V>;
type Loose<V> = string | { readonly key: string; readonly value: string | V };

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

/**
 * A key's length is stored as the character with this code plus the length, because JSON would
 * escape most lower codes.
 */
const KEY_LENGTH_0 = 35;
const MAX_PACKED_KEY = 255 - KEY_LENGTH_0;
export const MAX_PACKED_VALUE = 512;

/** A page with more entries is split. Each write copies a page. */
const MAX_COUNT = 32;

/** A page rebuilds its text once it has had one change per this many entries. */
const ENTRIES_PER_CHANGE = 4;

/** A range is its start times this number, plus its length. */
const RANGE = 1024;
const rangeOf = (start: number, length: number): number => start * RANGE + length;
const startOf = (range: number): number => Math.floor(range / RANGE);
const lengthOf = (item: number | string): number =>
  typeof item === 'string' ? item.length : item % RANGE;

const packedLengthOf = (key: string): string => String.fromCharCode(KEY_LENGTH_0 + key.length);
/** The offset of the value in a short entry that begins at `start`. */
const valueOffset = (text: string, start: number = 0): number =>
  1 + text.charCodeAt(start) - KEY_LENGTH_0;

function isShort(entry: Entry<unknown>): entry is Entry {
  return (
    typeof entry.value === 'string' &&
    entry.value.length <= MAX_PACKED_VALUE &&
    entry.key.length <= MAX_PACKED_KEY
  );
}

function itemOf<V>(entry: Entry<V>): Loose<V> {
  // `join` copies the characters, whereas `+` would keep the parts in memory.
  return isShort(entry)
    ? [packedLengthOf(entry.key), entry.key, entry.value].join('')
    : { key: entry.key, value: entry.value };
}

function itemAt<V>({ items, text }: Page<V>, place: number): Loose<V> {
  const item = items[place] ?? '';
  return typeof item === 'number'
    ? text.slice(startOf(item), startOf(item) + lengthOf(item))
    : item;
}

const keyOf = (item: Loose<unknown>): string =>
  typeof item === 'string' ? item.slice(1, valueOffset(item)) : item.key;

function valueOfItem<V>(item: Loose<V>): string | V {
  return typeof item === 'string' ? item.slice(valueOffset(item)) : item.value;
}

function weightOf(item: Item<Weighed> | undefined): number {
  if (item === undefined) return 0;
  if (typeof item !== 'object') return WORD + lengthOf(item);
  return (
    WORD +
    1 +
    item.key.length +
    (typeof item.value === 'string' ? item.value.length : item.value.weight)
  );
}

function pageOf<V extends Weighed>(
  hashes: string,
  items: readonly Item<V>[],
  text: string,
  changes: number = 0,
  weight: number = items.reduce<number>((sum, item) => sum + weightOf(item), 0),
): Page<V> {
  return { nodes: undefined, count: items.length, weight, hashes, items, text, changes };
}

/** The page after one entry has changed. */
function changedPage<V extends Weighed>(
  { text, changes }: Page<V>,
  hashes: string,
  items: readonly Item<V>[],
  weight: number,
): Page<V> {
  if (changes * ENTRIES_PER_CHANGE < items.length)
    return pageOf(hashes, items, text, changes + 1, weight);
  const fresh = repacked(items, text);
  return pageOf(hashes, fresh.items, fresh.text, 0, weight);
}

/**
 * Makes a text that contains exactly the short entries. The result is no page, because V8 learns to
 * allocate pages as old objects, which would keep the text alive.
 */
function repacked<V>(items: readonly Item<V>[], text: string): Pick<Page<V>, 'items' | 'text'> {
  const parts: string[] = [];
  // Neighbouring ranges are copied together: those from `from` to `to` are not in `parts` yet.
  let from = 0;
  let to = 0;
  let end = 0;
  const ranges = items.map((item): Item<V> => {
    if (typeof item === 'object') return item;
    const length = lengthOf(item);
    if (typeof item === 'string') {
      parts.push(text.slice(from, to), item);
      from = to;
    } else {
      if (startOf(item) !== to) {
        parts.push(text.slice(from, to));
        from = startOf(item);
      }
      to = startOf(item) + length;
    }
    end += length;
    return rangeOf(end - length, length);
  });
  parts.push(text.slice(from, to));
  return { items: ranges, text: parts.join('') };
}

export const hashAt = (page: Page<unknown>, place: number): number =>
  wordAt(page.hashes, WORD * place);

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

/**
 * Returns the index of a key. For a missing key, it returns the bitwise complement of the index at
 * which the key belongs.
 */
function searchPage(page: Page<unknown>, hash: number, key: string): number {
  let place = countBelow(page, hash);
  for (; place < page.count && hashAt(page, place) === hash; place++) {
    const other = keyOf(itemAt(page, place));
    if (other === key) return place;
    if (other > key) break;
  }
  return ~place;
}

export function valueInPage<V>(page: Page<V>, hash: number, key: string): string | V | undefined {
  const place = searchPage(page, hash, key);
  return place < 0 ? undefined : valueOfItem(itemAt(page, place));
}

export function entryAt<V>(page: Page<V>, place: number): Entry<V> {
  const item = itemAt(page, place);
  return { hash: hashAt(page, place), key: keyOf(item), value: valueOfItem(item) };
}

function packed<V extends Weighed>(entries: readonly Entry<V>[]): Page<V> {
  const parts: string[] = [];
  let end = 0;
  const items = entries.map((entry): Item<V> => {
    if (!isShort(entry)) return itemOf(entry);
    const length = 1 + entry.key.length + entry.value.length;
    parts.push(packedLengthOf(entry.key), entry.key, entry.value);
    end += length;
    return rangeOf(end - length, length);
  });
  return pageOf(entries.map(({ hash }) => packedWord(hash)).join(''), items, parts.join(''));
}

/** Spreads sorted entries evenly over enough pages. Entries with the same hash stay in one page. */
export function pagesOf<V extends Weighed>(entries: readonly Entry<V>[]): Page<V> | Split<Page<V>> {
  if (entries.length <= MAX_COUNT) return packed(entries);
  const step = Math.ceil(entries.length / Math.ceil(entries.length / MAX_COUNT));
  const parts: Page<V>[] = [];
  const bounds: number[] = [];
  for (let from = 0, to = 0; from < entries.length; from = to) {
    to = from + step;
    while (to < entries.length && entries[to]?.hash === entries[to - 1]?.hash) to += 1;
    if (from > 0) bounds.push(entries[from]?.hash ?? 0, 0);
    parts.push(packed(entries.slice(from, to)));
  }
  return { parts, bounds };
}

export const entriesInPage = <V>(page: Page<V>): readonly Entry<V>[] =>
  page.items.map((_, n) => entryAt(page, n));

/** Inserts or replaces an entry. */
export function pageWith<V extends Weighed>(
  page: Page<V> | undefined,
  entry: Entry<V>,
): Page<V> | Split<Page<V>> {
  if (page === undefined) return packed([entry]);
  const { hashes, items, weight } = page;
  const place = searchPage(page, entry.hash, entry.key);
  if (place < 0 && page.count >= MAX_COUNT)
    return pagesOf(entriesInPage(page).toSpliced(~place, 0, entry));
  const item = itemOf(entry);
  if (place >= 0)
    return changedPage(
      page,
      hashes,
      items.toSpliced(place, 1, item),
      weight - weightOf(items[place]) + weightOf(item),
    );
  const longer = [
    hashes.slice(0, WORD * ~place),
    packedWord(entry.hash),
    hashes.slice(WORD * ~place),
  ].join('');
  return changedPage(page, longer, items.toSpliced(~place, 0, item), weight + weightOf(item));
}

/** Removes a key. Returns `undefined` if the page is then empty. */
export function pageWithout<V extends Weighed>(
  page: Page<V>,
  hash: number,
  key: string,
): Page<V> | undefined {
  const { hashes, items, weight } = page;
  const place = searchPage(page, hash, key);
  if (place < 0) return page;
  if (page.count === 1) return undefined;
  const shorter = [hashes.slice(0, WORD * place), hashes.slice(WORD * (place + 1))].join('');
  return changedPage(page, shorter, items.toSpliced(place, 1), weight - weightOf(items[place]));
}

/**
 * The code of the first character of a short entry's value. It is NaN for any other entry, and for
 * an empty value.
 */
export function firstCodeAt({ items, text }: Page<unknown>, place: number): number {
  const item = items[place];
  if (typeof item === 'string') return item.charCodeAt(valueOffset(item));
  if (typeof item !== 'number') return Number.NaN;
  const offset = valueOffset(text, startOf(item));
  return offset < lengthOf(item) ? text.charCodeAt(startOf(item) + offset) : Number.NaN;
}

/** A page of short entries as JSON data: its text, and the length of each entry. */
export type FlatPage = readonly [text: string, lengths: readonly number[]];

/** Returns `undefined` if the page has an entry that is not short. */
export function flattened(page: Page<Weighed>): FlatPage | undefined {
  const { text, items } = page.changes === 0 ? page : repacked(page.items, page.text);
  return items.every((item) => typeof item === 'number') ? [text, items.map(lengthOf)] : undefined;
}

/**
 * The inverse of `flattened`, for untrusted data. Returns `undefined` if the lengths do not fit the
 * text, or the entries are out of order.
 */
export function unflattened(text: string, lengths: readonly unknown[]): Page<never> | undefined {
  const hashes = Buffer.allocUnsafe(WORD * lengths.length);
  const items = new Array<number>(lengths.length);
  let start = 0;
  let previous = 0;
  let highest = -1;
  for (let place = 0; place < lengths.length; place++) {
    const length = lengths[place];
    const offset = valueOffset(text, start);
    if (
      typeof length !== 'number' ||
      !Number.isInteger(length) ||
      !(1 <= offset && offset <= length && length < RANGE)
    )
      return undefined;
    const hash = hashOfRange(text, start + 1, start + offset);
    if (
      hash < highest ||
      (hash === highest && keyOf(text.slice(start)) <= keyOf(text.slice(previous)))
    )
      return undefined;
    hashes.writeUInt32BE(hash, WORD * place);
    items[place] = rangeOf(start, length);
    previous = start;
    highest = hash;
    start += length;
  }
  return start > 0 && start === text.length
    ? pageOf(hashes.toString('latin1'), items, text, 0, hashes.length + text.length)
    : undefined;
}

/**
 * Packs a whole page into a string: the count (one byte), the hashes, and each item after its
 * length (one byte). Returns `undefined` if it is too long.
 */
export function packedPage(page: Page<never>, room: number): string | undefined {
  const { count, hashes, weight } = page;
  if (1 + count + weight > room) return undefined;
  let text = String.fromCharCode(count) + hashes;
  for (let place = 0; place < count; place++) {
    const item = itemAt(page, place);
    if (typeof item !== 'string' || item.length > 255) return undefined;
    text += String.fromCharCode(item.length) + item;
  }
  return text;
}

/** The inverse of `packedPage`, for the rest of a string from an offset on. */
export function pageAt(text: string, from: number): Page<never> {
  const end = from + 1 + WORD * text.charCodeAt(from);
  const items: number[] = [];
  for (let at = end; at < text.length; at += 1 + text.charCodeAt(at))
    items.push(rangeOf(at + 1, text.charCodeAt(at)));
  return pageOf(text.slice(from + 1, end), items, text);
}
