import {
  changed,
  countBeforeLeaf,
  type Leaf,
  leafAt,
  pairsUpTo,
  type Split,
  type Tree,
} from './tree.ts';

/**
 * An immutable index of the keys that expire, sorted by expiry time. It identifies a key by its
 * hash, so a pair of time and hash may occur more than once.
 */
export type Expiries = Tree<Pairs> | undefined;

interface Pairs extends Leaf {
  /** Alternating times and hashes. V8 stores an array of numbers without an object per number. */
  readonly pairs: number[];
}

const MAX_PAIRS = 48;
const LAST = Number.POSITIVE_INFINITY;

const leafOf = (pairs: number[]): Pairs => ({
  nodes: undefined,
  count: pairs.length >>> 1,
  weight: 0,
  pairs,
});

/** Splits a long leaf in the middle. Equal pairs stay in one leaf. */
function leavesFor(pairs: number[]): Pairs | Split<Pairs> {
  if (pairs.length <= 2 * MAX_PAIRS) return leafOf(pairs);
  const middle = 2 * (pairs.length >>> 2);
  const due = pairs[middle] ?? 0;
  const hash = pairs[middle + 1] ?? 0;
  const at = 2 * (pairsUpTo(pairs, due, hash - 1) || pairsUpTo(pairs, due, hash));
  if (at === pairs.length) return leafOf(pairs);
  return {
    parts: [leafOf(pairs.slice(0, at)), leafOf(pairs.slice(at))],
    bounds: pairs.slice(at, at + 2),
  };
}

/**
 * @param isInPlace modifies the index, which is faster. Use it only for an index that nothing else
 *   refers to.
 */
export function withExpiry(
  index: Expiries,
  due: number,
  hash: number,
  isInPlace: boolean = false,
): Expiries {
  const insert = (leaf: Pairs | undefined): Pairs | Split<Pairs> => {
    if (leaf === undefined) return leafOf([due, hash]);
    const at = 2 * pairsUpTo(leaf.pairs, due, hash);
    // Unlike `toSpliced`, `concat` and `slice` keep the numbers unboxed.
    const pairs = isInPlace ? leaf.pairs : leaf.pairs.concat([due, hash]);
    if (isInPlace) pairs.push(due, hash);
    for (let n = pairs.length - 1; n >= at + 2; n--) pairs[n] = pairs[n - 2] ?? 0;
    pairs[at] = due;
    pairs[at + 1] = hash;
    return leavesFor(pairs);
  };
  return changed(index, due, hash, insert, isInPlace);
}

/** Removes one occurrence of a pair that is in the index. */
export function withoutExpiry(index: Expiries, due: number, hash: number): Expiries {
  return changed<Pairs>(index, due, hash, (leaf) => {
    if (leaf === undefined || leaf.count === 1) return undefined;
    const end = 2 * pairsUpTo(leaf.pairs, due, hash);
    return leafOf(leaf.pairs.slice(0, end - 2).concat(leaf.pairs.slice(end)));
  });
}

/** Counts the keys that have expired at a time. */
export function countExpired(index: Expiries, time: number): number {
  return (
    countBeforeLeaf(index, time, LAST) +
    pairsUpTo(leafAt(index, time, LAST)?.pairs ?? [], time, LAST)
  );
}

/** Returns the earliest expiry time, or infinity. */
export function firstExpiry(index: Expiries): number {
  let node = index;
  while (node?.nodes !== undefined) node = node.nodes[0];
  return node?.pairs[0] ?? LAST;
}

/**
 * Removes up to `limit` keys that have expired at a time, earliest first, and passes them to
 * `take`.
 */
export function withoutExpired(
  index: Expiries,
  time: number,
  limit: number,
  take: (due: number, hash: number) => void,
): Expiries {
  let rest = index;
  let left = limit;
  const shorten = (leaf: Pairs | undefined): Pairs | undefined => {
    const pairs = leaf?.pairs ?? [];
    const count = Math.min(left, pairsUpTo(pairs, time, LAST));
    for (let n = 0; n < count; n++) take(pairs[2 * n] ?? 0, pairs[2 * n + 1] ?? 0);
    left -= count;
    return 2 * count === pairs.length ? undefined : leafOf(pairs.slice(2 * count));
  };
  while (left > 0 && rest !== undefined && firstExpiry(rest) <= time)
    rest = changed(rest, -LAST, -1, shorten);
  return rest;
}
