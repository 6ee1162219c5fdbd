/**
 * An immutable sequence with structural sharing. Lookup, insertion, removal, splitting and joining
 * take logarithmic time.
 *
 * It is a weight-balanced tree, whose operations are all built on `join` (Blelloch, Ferizovic, Sun:
 * Just Join for Parallel Ordered Sets, SPAA 2016).
 */
export type Sequence<T> = Tree<T> | undefined;

interface Tree<T> {
  readonly before: Sequence<T>;
  readonly item: T;
  readonly after: Sequence<T>;
  readonly size: number;
  readonly weight: number;
}

export function lengthOf(s: Sequence<unknown>): number {
  return s === undefined ? 0 : s.size;
}

/** The approximate size of the items, in bytes. */
export function weightOf(s: Sequence<unknown>): number {
  return s === undefined ? 0 : s.weight;
}

/** An item counts a few bytes, plus its length if it is a string, or its `weight` if it has one. */
function weightOfItem(item: unknown): number {
  if (typeof item === 'string') return 4 + item.length;
  return (
    4 +
    (typeof item === 'object' &&
    item !== null &&
    'weight' in item &&
    typeof item.weight === 'number'
      ? item.weight
      : 0)
  );
}

function tree<T>(before: Sequence<T>, item: T, after: Sequence<T>): Tree<T> {
  return {
    before,
    item,
    after,
    size: lengthOf(before) + lengthOf(after) + 1,
    weight: weightOf(before) + weightOf(after) + weightOfItem(item),
  };
}

/**
 * Each subtree must have at least this share of the tree, where each counts as its length plus one.
 * Values from 2/11 to 1 - 1/sqrt(2) work.
 */
const SHARE = 0.29;

function areBalanced(a: number, b: number): boolean {
  const least = SHARE * (a + b + 2);
  return a + 1 >= least && b + 1 >= least;
}

function areLike(a: Sequence<unknown>, b: Sequence<unknown>): boolean {
  return areBalanced(lengthOf(a), lengthOf(b));
}

function turnedLeft<T>(before: Sequence<T>, item: T, after: Tree<T>): Tree<T> {
  return tree(tree(before, item, after.before), after.item, after.after);
}

function turnedRight<T>(before: Tree<T>, item: T, after: Sequence<T>): Tree<T> {
  return tree(before.before, before.item, tree(before.after, item, after));
}

/** Joins two trees when the left one is too heavy. */
function joinRight<T>(a: Tree<T>, item: T, b: Sequence<T>): Tree<T> {
  if (areLike(a, b)) return tree(a, item, b);
  const { before } = a;
  const after = a.after === undefined ? tree(undefined, item, b) : joinRight(a.after, item, b);
  if (areLike(before, after)) return tree(before, a.item, after);
  const inner = after.before;
  if (inner === undefined) return turnedLeft(before, a.item, after);
  const isSingle =
    areLike(before, inner) &&
    areBalanced(lengthOf(before) + lengthOf(inner) + 1, lengthOf(after.after));
  return turnedLeft(before, a.item, isSingle ? after : turnedRight(inner, after.item, after.after));
}

function joinLeft<T>(a: Sequence<T>, item: T, b: Tree<T>): Tree<T> {
  if (areLike(a, b)) return tree(a, item, b);
  const { after } = b;
  const before = b.before === undefined ? tree(a, item, undefined) : joinLeft(a, item, b.before);
  if (areLike(before, after)) return tree(before, b.item, after);
  const inner = before.after;
  if (inner === undefined) return turnedRight(before, b.item, after);
  const isSingle =
    areLike(inner, after) &&
    areBalanced(lengthOf(inner) + lengthOf(after) + 1, lengthOf(before.before));
  return turnedRight(
    isSingle ? before : turnedLeft(before.before, before.item, inner),
    b.item,
    after,
  );
}

/** Concatenates a sequence, an item and a sequence. */
function join<T>(a: Sequence<T>, item: T, b: Sequence<T>): Tree<T> {
  if (areLike(a, b)) return tree(a, item, b);
  if (a !== undefined && a.size > lengthOf(b)) return joinRight(a, item, b);
  return b === undefined ? tree(a, item, b) : joinLeft(a, item, b);
}

/** Splits a sequence after its first `count` items. */
export function split<T>(
  s: Sequence<T>,
  count: number,
): readonly [first: Sequence<T>, rest: Sequence<T>] {
  if (s === undefined || count <= 0) return [undefined, s];
  if (count >= s.size) return [s, undefined];
  const place = lengthOf(s.before);
  if (count <= place) {
    const [first, rest] = split(s.before, count);
    return [first, join(rest, s.item, s.after)];
  }
  const [first, rest] = split(s.after, count - place - 1);
  return [join(s.before, s.item, first), rest];
}

export function itemAt<T>(s: Sequence<T>, place: number): T | undefined {
  let node = s;
  let left = place;
  while (node !== undefined) {
    const own = lengthOf(node.before);
    if (left === own) return node.item;
    if (left > own) [node, left] = [node.after, left - own - 1];
    else node = node.before;
  }
  return undefined;
}

export function concat<T>(a: Sequence<T>, b: Sequence<T>): Sequence<T> {
  if (a === undefined || b === undefined) return a ?? b;
  const [first, last] = split(a, a.size - 1);
  return last === undefined ? b : join(first, last.item, b);
}

/** Returns the items at the indices in [from, to). */
export function slice<T>(s: Sequence<T>, from: number, to: number): Sequence<T> {
  return split(split(s, to)[0], from)[1];
}

/** Removes the items at the indices in [from, to). */
export function without<T>(s: Sequence<T>, from: number, to: number = from + 1): Sequence<T> {
  return from >= to ? s : concat(split(s, from)[0], split(s, to)[1]);
}

/** Inserts an item at an index. */
export function withItem<T>(s: Sequence<T>, place: number, item: T): Sequence<T> {
  const [first, rest] = split(s, place);
  return join(first, item, rest);
}

/** Replaces the item at an existing index. */
export function replaced<T>(s: Sequence<T>, place: number, item: T): Sequence<T> {
  if (s === undefined) return undefined;
  const own = lengthOf(s.before);
  if (place === own) return tree(s.before, item, s.after);
  if (place < own) return tree(replaced(s.before, place, item), s.item, s.after);
  return tree(s.before, s.item, replaced(s.after, place - own - 1, item));
}

/** Builds a balanced sequence from an array. */
export function sequenceOf<T>(
  items: readonly T[],
  from: number = 0,
  to: number = items.length,
): Sequence<T> {
  const middle = (from + to) >>> 1;
  const item = items[middle];
  return from >= to || item === undefined
    ? undefined
    : tree(sequenceOf(items, from, middle), item, sequenceOf(items, middle + 1, to));
}

/**
 * Counts the leading items that satisfy a predicate, by binary search. No later item may satisfy
 * it.
 */
export function countWhile<T>(s: Sequence<T>, isSo: (item: T) => boolean): number {
  let node = s;
  let count = 0;
  while (node !== undefined) {
    if (isSo(node.item)) [node, count] = [node.after, count + lengthOf(node.before) + 1];
    else node = node.before;
  }
  return count;
}

/** Iterates from an index, forwards or backwards. */
export function* itemsOf<T>(
  s: Sequence<T>,
  from: number = 0,
  isBackwards: boolean = false,
): Generator<T, undefined> {
  const way: Tree<T>[] = [];
  let node = s;
  let left = from;
  // Collect the nodes on the path down that are still to be visited.
  while (node !== undefined) {
    const own = lengthOf(node.before);
    if (isBackwards ? left >= own : left <= own) way.push(node);
    if (left === own) break;
    if (left > own) [node, left] = [node.after, left - own - 1];
    else node = node.before;
  }
  for (let next = way.pop(); next !== undefined; next = way.pop()) {
    yield next.item;
    for (
      let below = isBackwards ? next.before : next.after;
      below !== undefined;
      below = isBackwards ? below.after : below.before
    )
      way.push(below);
  }
}
