/**
 * An immutable B+ tree with structural sharing. Positions are pairs of numbers, ordered by `major`
 * and then by `minor`. The tree finds the leaf for a position, and its user defines what a leaf
 * holds and when to split it.
 *
 * Empty nodes are removed, but small nodes are not merged, because they use little memory per
 * entry.
 */
export type Tree<L extends Leaf> = L | Branch<L>;

export interface Leaf {
  readonly nodes: undefined;
  /** The number of entries. */
  readonly count: number;
  /** The approximate size of the entries, in bytes. */
  readonly weight: number;
}

/** Only `changed` with `isInPlace` modifies a branch. */
interface Branch<L extends Leaf> {
  readonly nodes: Tree<L>[];
  count: number;
  weight: number;
  /** The lowest position of each node but the first, as alternating major and minor numbers. */
  readonly bounds: readonly number[];
}

/** Several nodes that replace one node. `bounds` is as in a branch. */
export interface Split<N> {
  readonly parts: readonly N[];
  readonly bounds: readonly number[];
}

/** The maximum number of nodes in a branch. */
const WIDTH = 32;

/** Counts the sorted pairs that are at or before a position. */
export function pairsUpTo(pairs: readonly number[], major: number, minor: number): number {
  let low = 0;
  let high = pairs.length >>> 1;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const own = pairs[2 * middle] ?? 0;
    if (own < major || (own === major && (pairs[2 * middle + 1] ?? 0) <= minor)) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function leafAt<L extends Leaf>(
  tree: Tree<L> | undefined,
  major: number,
  minor: number,
): L | undefined {
  let node = tree;
  while (node?.nodes !== undefined) node = node.nodes[pairsUpTo(node.bounds, major, minor)];
  return node;
}

/** Returns the major number at which the next leaf begins, or infinity in the last leaf. */
export function endOfLeaf<L extends Leaf>(
  tree: Tree<L> | undefined,
  major: number,
  minor: number,
): number {
  let end = Number.POSITIVE_INFINITY;
  for (let node = tree; node?.nodes !== undefined; ) {
    const place = pairsUpTo(node.bounds, major, minor);
    end = node.bounds[2 * place] ?? end;
    node = node.nodes[place];
  }
  return end;
}

/** Counts the entries in the leaves that precede the leaf for a position. */
export function countBeforeLeaf<L extends Leaf>(
  tree: Tree<L> | undefined,
  major: number,
  minor: number,
): number {
  let count = 0;
  for (let node = tree; node?.nodes !== undefined; ) {
    const place = pairsUpTo(node.bounds, major, minor);
    for (let n = 0; n < place; n++) count += node.nodes[n]?.count ?? 0;
    node = node.nodes[place];
  }
  return count;
}

/** Builds a branch, or several branches if the nodes do not fit into one. */
function grouped<L extends Leaf>(
  nodes: readonly Tree<L>[],
  bounds: readonly number[],
): Branch<L> | Split<Tree<L>> {
  const branch = (from: number, to: number): Branch<L> => {
    const own = nodes.slice(from, to);
    const count = own.reduce((sum, node) => sum + node.count, 0);
    const weight = own.reduce((sum, node) => sum + node.weight, 0);
    return {
      nodes: own,
      count,
      weight,
      bounds: bounds.slice(2 * from, 2 * (from + own.length - 1)),
    };
  };
  if (nodes.length <= WIDTH) return branch(0, nodes.length);
  const step = Math.ceil(nodes.length / Math.ceil(nodes.length / WIDTH));
  const parts: Branch<L>[] = [];
  const between: number[] = [];
  for (let from = 0; from < nodes.length; from += step) {
    if (from > 0) between.push(...bounds.slice(2 * from - 2, 2 * from));
    parts.push(branch(from, from + step));
  }
  return { parts, bounds: between };
}

/**
 * Returns the replacement for a leaf, or `undefined` to remove it. The argument is `undefined` in
 * an empty tree.
 */
type Change<L> = (leaf: L | undefined) => L | Split<L> | undefined;

function rebuilt<L extends Leaf>(
  node: Tree<L> | undefined,
  major: number,
  minor: number,
  change: Change<L>,
  isInPlace: boolean,
): Tree<L> | Split<Tree<L>> | undefined {
  if (node?.nodes === undefined) return change(node);
  const { nodes, bounds } = node;
  const place = pairsUpTo(bounds, major, minor);
  const old = nodes[place];
  const otherCount = node.count - (old?.count ?? 0);
  const otherWeight = node.weight - (old?.weight ?? 0);
  const next = rebuilt(old, major, minor, change, isInPlace);
  if (next === undefined)
    return nodes.length === 1
      ? undefined
      : grouped(nodes.toSpliced(place, 1), bounds.toSpliced(2 * Math.max(0, place - 1), 2));
  if ('parts' in next)
    return grouped(
      nodes.slice(0, place).concat(next.parts, nodes.slice(place + 1)),
      bounds.slice(0, 2 * place).concat(next.bounds, bounds.slice(2 * place)),
    );
  if (next === old && !isInPlace) return node;
  const branch = isInPlace ? node : { nodes: nodes.slice(), count: 0, weight: 0, bounds };
  branch.nodes[place] = next;
  branch.count = otherCount + next.count;
  branch.weight = otherWeight + next.weight;
  return branch;
}

/**
 * Replaces the leaf for a position.
 * @param isInPlace modifies the branches, which is faster. Use it only for a tree that nothing else
 *   refers to.
 */
export function changed<L extends Leaf>(
  tree: Tree<L> | undefined,
  major: number,
  minor: number,
  change: Change<L>,
  isInPlace: boolean = false,
): Tree<L> | undefined {
  let root = rebuilt(tree, major, minor, change, isInPlace);
  while (root !== undefined && 'parts' in root) root = grouped(root.parts, root.bounds);
  while (root?.nodes?.length === 1) [root] = root.nodes;
  return root;
}

/**
 * Iterates over the leaves in order, starting with the leaf for a position. It forgets the leaves
 * that it has passed, so those that a later version of the tree has replaced can be freed.
 */
export function leavesOf<L extends Leaf>(
  tree: Tree<L> | undefined,
  major: number,
  minor: number,
): Generator<L, undefined> {
  // A generator keeps its arguments, so it must not get the root.
  return popLeaves(tree === undefined ? [] : [tree], major, minor);
}

function* popLeaves<L extends Leaf>(
  stack: Tree<L>[],
  major: number,
  minor: number,
): Generator<L, undefined> {
  for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
    if (node.nodes === undefined) yield node;
    else stack.push(...node.nodes.slice(pairsUpTo(node.bounds, major, minor)).reverse());
  }
}
