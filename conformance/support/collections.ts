/** Small helpers for grouping, caching and calling. */

/** Like `Map.groupBy`, which Node 20 lacks. */
export function groupBy<T, K>(
  items: Iterable<T>,
  keyOf: (item: T) => K,
): ReadonlyMap<K, readonly [T, ...T[]]> {
  const groups = new Map<K, [T, ...T[]]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
}

/** Keeps the first item with each key. */
export function uniqueBy<T>(items: readonly T[], keyOf: (item: T) => unknown): readonly T[] {
  return items.length < 2 ? items : [...groupBy(items, keyOf).values()].map(([first]) => first);
}

type Defined = NonNullable<unknown> | null;

/**
 * Whether two lists can be paired up in some order. Lists that are already in the same order take
 * linear time.
 */
export function pairUp<L extends Defined, R extends Defined>(
  left: readonly L[],
  right: readonly R[],
  fits: (left: L, right: R) => boolean,
): boolean {
  if (left.length !== right.length) return false;
  const fitsAt = (i: number, at: number): boolean => {
    const item = left[i];
    const other = right[at];
    return item !== undefined && other !== undefined && fits(item, other);
  };
  const inOrder = left.findIndex((_, i) => !fitsAt(i, i));
  if (inOrder < 0) return true;
  /** For each item of `right`, the index of its partner in `left`, or -1. */
  const partners = right.map((_, i) => (i < inOrder ? i : -1));
  const moved = new Set<number>();
  /**
   * An item may fit several others. So if no free item fits, an earlier pair is broken up (an
   * augmenting path).
   */
  const place = (i: number): boolean => {
    let found = partners.findIndex((partner, at) => partner < 0 && fitsAt(i, at));
    if (found < 0) {
      moved.add(i);
      found = partners.findIndex(
        (partner, at) => partner >= 0 && !moved.has(partner) && fitsAt(i, at) && place(partner),
      );
    }
    if (found >= 0) partners[found] = i;
    return found >= 0;
  };
  for (let i = inOrder; i < left.length; i++) {
    if (!place(i)) return false;
    if (moved.size > 0) moved.clear();
  }
  return true;
}

/** Delays `make` until the first call, and then keeps its result. */
export function once<T>(make: () => T): () => T {
  let made: { readonly value: T } | undefined;
  return () => {
    made ??= { value: make() };
    return made.value;
  };
}

/** Returns undefined if `action` throws anything. */
export function attempt<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
