/**
 * An immutable map from 32-bit numbers to items, with structural sharing. It iterates in numeric order from any start, so a scan can continue in a later
 * version of the map.
 *
 * Each branch consumes five bits, highest first. A leaf sits at the first level where its prefix is unique.
 */
export type Trie<T> = Node<T> | undefined;

type Node<T> = Leaf<T> | Branch<T>;

interface Leaf<T> {
  readonly at: number;
  readonly item: T;
  readonly nodes: undefined;
}

interface Branch<T> {
  /** A bitmap of the children that exist. */
  readonly mask: number;
  readonly nodes: readonly Node<T>[];
}

const TOP = 27;
const BITS = 5;

/** Returns the child index, 0 to 31, for a number. The lowest level has only two bits left. */
function digitOf(at: number, shift: number): number {
  return (shift < 0 ? at << -shift : at >>> shift) & 31;
}

/** Counts the existing children before `digit`. */
function placeOf(mask: number, digit: number): number {
  let n = mask & ((1 << digit) - 1);
  n -= (n >>> 1) & 0x5555_5555;
  n = (n & 0x3333_3333) + ((n >>> 2) & 0x3333_3333);
  return Math.imul((n + (n >>> 4)) & 0x0f0f_0f0f, 0x0101_0101) >>> 24;
}

export function itemAt<T>(trie: Trie<T>, at: number): T | undefined {
  let node = trie;
  for (let shift = TOP; node !== undefined; shift -= BITS) {
    if (node.nodes === undefined) return node.at === at ? node.item : undefined;
    const digit = digitOf(at, shift);
    if ((node.mask & (1 << digit)) === 0) return undefined;
    node = node.nodes[placeOf(node.mask, digit)];
  }
  return undefined;
}

/** Builds the branch for two leaves with different numbers. */
function split<T>(a: Leaf<T>, b: Leaf<T>, shift: number): Branch<T> {
  const [x, y] = [digitOf(a.at, shift), digitOf(b.at, shift)];
  if (x === y) return { mask: 1 << x, nodes: [split(a, b, shift - BITS)] };
  return { mask: (1 << x) | (1 << y), nodes: x < y ? [a, b] : [b, a] };
}

function put<T>(node: Node<T>, leaf: Leaf<T>, shift: number): Node<T> {
  if (node.nodes === undefined) return node.at === leaf.at ? leaf : split(node, leaf, shift);
  const digit = digitOf(leaf.at, shift);
  const place = placeOf(node.mask, digit);
  const nodes = node.nodes.slice();
  const old = (node.mask & (1 << digit)) === 0 ? undefined : nodes[place];
  if (old === undefined) nodes.splice(place, 0, leaf);
  else nodes[place] = put(old, leaf, shift - BITS);
  return { mask: node.mask | (1 << digit), nodes };
}

export function withItem<T>(trie: Trie<T>, at: number, item: T): Trie<T> {
  const leaf = { at, item, nodes: undefined };
  return trie === undefined ? leaf : put(trie, leaf, TOP);
}

function remove<T>(node: Node<T>, at: number, shift: number): Trie<T> {
  if (node.nodes === undefined) return node.at === at ? undefined : node;
  const digit = digitOf(at, shift);
  const place = placeOf(node.mask, digit);
  const old = (node.mask & (1 << digit)) === 0 ? undefined : node.nodes[place];
  if (old === undefined) return node;
  const left = remove(old, at, shift - BITS);
  if (left === old) return node;
  const nodes = node.nodes.slice();
  if (left === undefined) nodes.splice(place, 1);
  else nodes[place] = left;
  const [first] = nodes;
  if (nodes.length < 2 && first?.nodes === undefined) return first;
  return { mask: left === undefined ? node.mask & ~(1 << digit) : node.mask, nodes };
}

export function withoutItem<T>(trie: Trie<T>, at: number): Trie<T> {
  return trie && remove(trie, at, TOP);
}

/** Returns the item with the lowest number. */
export function firstItem<T>(trie: Trie<T>): readonly [at: number, item: T] | undefined {
  let node = trie;
  while (node?.nodes !== undefined) [node] = node.nodes;
  return node && [node.at, node.item];
}

/** Iterates over the items in numeric order, starting at the number `from`. */
export function* itemsOf<T>(trie: Trie<T>, from: number = 0, shift: number = TOP): Generator<readonly [at: number, item: T], undefined> {
  if (trie === undefined) return;
  if (trie.nodes === undefined) {
    if (trie.at >= from) yield [trie.at, trie.item];
    return;
  }
  const digit = digitOf(from, shift);
  const place = placeOf(trie.mask, digit);
  const isOnWay = (trie.mask & (1 << digit)) !== 0;
  for (let n = place; n < trie.nodes.length; n++) yield* itemsOf(trie.nodes[n], n === place && isOnWay ? from : 0, shift - BITS);
}

/** Skips `count` leaves from the number `from` on, and returns the next leaf. If the subtree ends first, it returns how many remain to be skipped. */
function passed<T>(node: Node<T>, from: number, shift: number, count: number): Leaf<T> | number {
  if (node.nodes === undefined) {
    if (node.at < from) return count;
    return count === 0 ? node : count - 1;
  }
  const digit = digitOf(from, shift);
  const place = placeOf(node.mask, digit);
  const isOnWay = (node.mask & (1 << digit)) !== 0;
  let left: Leaf<T> | number = count;
  for (let n = place; n < node.nodes.length && typeof left === 'number'; n++) {
    const next = node.nodes[n];
    if (next !== undefined) left = passed(next, n === place && isOnWay ? from : 0, shift - BITS, left);
  }
  return left;
}

/** Returns the item that is `count` items after position `from`, wrapping around at the end. */
export function itemAfter<T>(trie: Trie<T>, from: number, count: number): T | undefined {
  if (trie === undefined) return undefined;
  let found = passed(trie, from, TOP, count);
  while (typeof found === 'number') found = passed(trie, 0, TOP, found);
  return found.item;
}

/** An entry of a hash table. Colliding entries are chained in key order, so a table's shape depends only on its contents. */
export interface Keyed<E> {
  readonly key: string;
  readonly next: E | undefined;
}

/** Hashes a key to 32 bits, with FNV-1a and a final mix that spreads the high bits. */
export function numberOf(key: string): number {
  let n = 0x811c_9dc5;
  for (let i = 0; i < key.length; i++) n = Math.imul(n ^ key.charCodeAt(i), 0x0100_0193);
  n = Math.imul(n ^ (n >>> 15), 0x2c1b_3c6d);
  return (n ^ (n >>> 12)) >>> 0;
}

/** @param number the key's hash, if the caller already has it */
export function find<E extends Keyed<E>>(table: Trie<E>, key: string, number: number = numberOf(key)): E | undefined {
  let entry = itemAt(table, number);
  while (entry !== undefined && entry.key !== key) entry = entry.next;
  return entry;
}

/** Inserts or replaces a key's entry in a collision chain. */
function placed<E extends Keyed<E>>(entry: E | undefined, key: string, make: (next: E | undefined) => E): E {
  if (entry === undefined || key < entry.key) return make(entry);
  return key === entry.key ? make(entry.next) : { ...entry, next: placed(entry.next, key, make) };
}

/** @param make builds the key's entry from the next entry in its chain @param number the key's hash, if the caller already has it */
export function withEntry<E extends Keyed<E>>(
  table: Trie<E>,
  key: string,
  make: (next: E | undefined) => E,
  number: number = numberOf(key),
): Trie<E> {
  return withItem(table, number, placed(itemAt(table, number), key, make));
}

function left<E extends Keyed<E>>(entry: E | undefined, key: string): E | undefined {
  if (entry === undefined || entry.key === key) return entry?.next;
  return { ...entry, next: left(entry.next, key) };
}

export function withoutEntry<E extends Keyed<E>>(table: Trie<E>, key: string): Trie<E> {
  const number = numberOf(key);
  const others = left(itemAt(table, number), key);
  return others === undefined ? withoutItem(table, number) : withItem(table, number, others);
}

/** Iterates over the entries in hash order, starting at the hash `from`. */
export function* entriesOf<E extends Keyed<E>>(table: Trie<E>, from: number = 0): Generator<E, undefined> {
  for (const [, first] of itemsOf(table, from)) for (let entry: E | undefined = first; entry !== undefined; entry = entry.next) yield entry;
}

/** One step of a scan. `next` is the hash at which to continue, or `undefined` at the end. */
export interface Scanned {
  readonly found: readonly string[];
  readonly next: number | undefined;
}

/**
 * Continues a scan at the hash `from`. A complete scan sees every entry that exists for its whole duration.
 * @param count the approximate number of entries to examine
 * @param length the approximate maximum length of the result, in characters
 */
export function scanned<E extends Keyed<E>>(
  table: Trie<E>,
  from: number,
  count: number,
  length: number,
  show: (entry: E) => readonly string[],
): Scanned {
  const found: string[] = [];
  let [seen, size] = [0, 0];
  for (const [at, first] of itemsOf(table, from)) {
    if (seen >= count || size >= length) return { found, next: at };
    for (let entry: E | undefined = first; entry !== undefined; entry = entry.next) {
      seen += 1;
      const words = show(entry);
      found.push(...words);
      for (const word of words) size += word.length;
    }
  }
  return { found, next: undefined };
}
