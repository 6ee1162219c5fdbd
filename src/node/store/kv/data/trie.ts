/**
 * A table from numbers of 32 bits to items. It never changes: each change makes another one, which shares with the old one what both have. It
 * is read in the order of its numbers, from any of them on, so who has read a part can go on later, in another table.
 *
 * Each branch decides by five bits, the highest first. A leaf stands as high as it is alone.
 */
export type Trie<T> = Node<T> | undefined;

type Node<T> = Leaf<T> | Branch<T>;

interface Leaf<T> {
  readonly at: number;
  readonly item: T;
  readonly nodes: undefined;
}

interface Branch<T> {
  /** Which of the 32 nodes there are. */
  readonly mask: number;
  readonly nodes: readonly Node<T>[];
}

const TOP = 27;
const BITS = 5;

/** Which node of a branch has this number: 0 to 31. The lowest branches have two bits left. */
function digitOf(at: number, shift: number): number {
  return (shift < 0 ? at << -shift : at >>> shift) & 31;
}

/** How many of the nodes stand before this one. */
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

/** Two leaves of different numbers below one branch. */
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

/** The item of the least number. */
export function firstItem<T>(trie: Trie<T>): readonly [at: number, item: T] | undefined {
  let node = trie;
  while (node?.nodes !== undefined) [node] = node.nodes;
  return node && [node.at, node.item];
}

/** Items with their numbers, in the order of those. @param from the first number that is wanted */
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

/** The leaf that stands `count` after the first from a number on, or how many are still to be passed after all of these. */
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

/** The item that stands `count` after the first from a number on; after the last comes the first. */
export function itemAfter<T>(trie: Trie<T>, from: number, count: number): T | undefined {
  if (trie === undefined) return undefined;
  let found = passed(trie, from, TOP, count);
  while (typeof found === 'number') found = passed(trie, 0, TOP, found);
  return found.item;
}

/** What is found by its key. Others whose keys have the same number follow, in the order of their keys: so a table depends only on what is in it. */
export interface Keyed<E> {
  readonly key: string;
  readonly next: E | undefined;
}

/** The number of a key, by which it is found: 32 bits, the highest of which differ as well as the others do (FNV-1a, and mixed). */
export function numberOf(key: string): number {
  let n = 0x811c_9dc5;
  for (let i = 0; i < key.length; i++) n = Math.imul(n ^ key.charCodeAt(i), 0x0100_0193);
  n = Math.imul(n ^ (n >>> 15), 0x2c1b_3c6d);
  return (n ^ (n >>> 12)) >>> 0;
}

/** @param number that of the key, for who has it already */
export function find<E extends Keyed<E>>(table: Trie<E>, key: string, number: number = numberOf(key)): E | undefined {
  let entry = itemAt(table, number);
  while (entry !== undefined && entry.key !== key) entry = entry.next;
  return entry;
}

/** The entries of one number with another one for this key. */
function placed<E extends Keyed<E>>(entry: E | undefined, key: string, make: (next: E | undefined) => E): E {
  if (entry === undefined || key < entry.key) return make(entry);
  return key === entry.key ? make(entry.next) : { ...entry, next: placed(entry.next, key, make) };
}

/**
 * @param make the entry for the key, with what follows it
 * @param number that of the key, for who has it already
 */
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

/** Entries, each with its number, in an order that does not depend on what else there is. @param from the first number that is wanted */
export function* entriesOf<E extends Keyed<E>>(table: Trie<E>, from: number = 0): Generator<E, undefined> {
  for (const [, first] of itemsOf(table, from)) for (let entry: E | undefined = first; entry !== undefined; entry = entry.next) yield entry;
}

/** A part of what a table has, and the number from which on the rest is; `undefined`: there is no more. */
export interface Scanned {
  readonly found: readonly string[];
  readonly next: number | undefined;
}

/**
 * Goes on from where the one before has ended: who does so sees every entry that is there all the time.
 * @param count so many entries are looked at, or a few more
 * @param length so many characters are wanted at most, unless one entry has more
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
