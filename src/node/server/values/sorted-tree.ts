import { asGiven } from '../../../core/assert.ts';

/**
 * The immutable B+ tree inside a `SortedMap`. Empty nodes are removed, but small nodes are not
 * merged. The tree's shape depends on its history, so no snapshot, checksum or result may depend on
 * the shape.
 */
export interface Tree {
  readonly isLeaf: boolean;
  /** A leaf's keys, or the first key of each of a branch's children, in ascending order. */
  readonly keys: readonly string[];
  /** A leaf's values, or a branch's children. */
  readonly items: readonly unknown[];
  /**
   * The nesting depth of the deepest value. It is `undefined` unless all values are checked and
   * frozen.
   */
  readonly depth: number | undefined;
  /** The sum of the entries' hashes, once a checksum has computed it from frozen values. */
  hash: number | undefined;
}

/** The most items in a node. */
const WIDTH = 32;

export function treeOf(
  isLeaf: boolean,
  keys: readonly string[],
  items: readonly unknown[],
  depth?: number,
): Tree {
  return { isLeaf, keys, items, depth, hash: undefined };
}

const EMPTY: Tree = treeOf(true, [], [], 0);

export function childOf(branch: Tree, place: number): Tree {
  return asGiven(branch.items[place]);
}

function firstKey({ keys }: Tree): string {
  return keys[0] ?? '';
}

/** The place of the last key that is not above this key, or -1. */
function floorIndex({ keys }: Tree, key: string): number {
  let low = 0;
  for (let high = keys.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if ((keys[middle] ?? '') <= key) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

export function valueAt(tree: Tree, key: string): unknown {
  const place = floorIndex(tree, key);
  if (place < 0) return undefined;
  if (!tree.isLeaf) return valueAt(childOf(tree, place), key);
  return tree.keys[place] === key ? tree.items[place] : undefined;
}

/**
 * Replaces `count` items of a node. Returns no node if it becomes empty, and two if it overflows.
 */
function spliced(
  old: Tree,
  place: number,
  count: number,
  newKeys: readonly string[],
  newItems: readonly unknown[],
): readonly Tree[] {
  const hasSameKeys = count === 1 && newKeys.length === 1 && newKeys[0] === old.keys[place];
  const keys = hasSameKeys ? old.keys : old.keys.toSpliced(place, count, ...newKeys);
  const items = old.items.toSpliced(place, count, ...newItems);
  if (keys.length <= WIDTH) return keys.length === 0 ? [] : [treeOf(old.isLeaf, keys, items)];
  const half = WIDTH / 2;
  return [
    treeOf(old.isLeaf, keys.slice(0, half), items.slice(0, half)),
    treeOf(old.isLeaf, keys.slice(half), items.slice(half)),
  ];
}

function rebuilt(tree: Tree, key: string, value: unknown): readonly Tree[] {
  const place = floorIndex(tree, key);
  if (tree.isLeaf) {
    const count = Number(tree.keys[place] === key);
    const from = place + 1 - count;
    return value === undefined
      ? spliced(tree, from, count, [], [])
      : spliced(tree, from, count, [key], [value]);
  }
  const child = Math.max(0, place);
  const parts = rebuilt(childOf(tree, child), key, value);
  return spliced(tree, child, 1, parts.map(firstKey), parts);
}

/** Puts as many levels of branches above the nodes as they need. */
function rootAbove(nodes: readonly Tree[]): Tree {
  if (nodes.length <= 1) return nodes[0] ?? EMPTY;
  const branches = Array.from({ length: Math.ceil(nodes.length / WIDTH) }, (_, n) => {
    const children = nodes.slice(n * WIDTH, (n + 1) * WIDTH);
    const depths = children.map(({ depth }) => depth);
    return treeOf(
      false,
      children.map(firstKey),
      children,
      depths.every((depth) => depth !== undefined) ? Math.max(...depths) : undefined,
    );
  });
  return rootAbove(branches);
}

/** Sets a key, or removes it if the value is `undefined`. */
export function changed(tree: Tree, key: string, value: unknown): Tree {
  let root = rootAbove(rebuilt(tree, key, value));
  while (!root.isLeaf && root.items.length === 1) root = childOf(root, 0);
  return root;
}

/** Iterates over the entries whose keys are not below `from`. */
export function* entriesOf(tree: Tree, from: string): Generator<[string, unknown], undefined> {
  const stack = [tree];
  for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
    const { isLeaf, keys, items } = node;
    const place = floorIndex(node, from);
    if (isLeaf)
      for (let n = keys[place] === from ? place : place + 1; n < keys.length; n++)
        yield [keys[n] ?? '', items[n]];
    else for (let n = keys.length - 1; n >= Math.max(0, place); n--) stack.push(childOf(node, n));
  }
}

/** Builds a tree from entries in ascending order. */
export class TreeBuilder {
  size = 0;
  private readonly isFrozen: boolean;
  private readonly leaves: Tree[] = [];
  private readonly keys: string[] = [];
  private readonly values: unknown[] = [];
  private deepest = 0;

  /** @param isFrozen whether the values are checked and frozen. `add` then needs their depths. */
  constructor(isFrozen: boolean) {
    this.isFrozen = isFrozen;
  }

  /** Whether this key may come next. */
  accepts(key: string): boolean {
    const last = this.keys.at(-1);
    return last === undefined || last < key;
  }

  add(key: string, value: unknown, depth: number = 0): void {
    if (this.keys.length === WIDTH) this.endLeaf();
    this.keys.push(key);
    this.values.push(value);
    this.deepest = Math.max(this.deepest, depth);
    this.size += 1;
  }

  finish(): Tree {
    if (this.keys.length > 0) this.endLeaf();
    return rootAbove(this.leaves);
  }

  private endLeaf(): void {
    this.leaves.push(
      treeOf(
        true,
        this.keys.splice(0),
        this.values.splice(0),
        this.isFrozen ? this.deepest : undefined,
      ),
    );
    this.deepest = 0;
  }
}
