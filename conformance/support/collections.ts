/** Small helpers for grouping, caching and calling. */

/** Like `Map.groupBy`, which Node 20 lacks. */
export function groupBy<T, K>(items: Iterable<T>, keyOf: (item: T) => K): ReadonlyMap<K, readonly [T, ...T[]]> {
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

/** Whether two lists can be paired up in some order. Each item of `left` takes the first free item of `right` that fits it. */
export function pairUp<L, R>(left: readonly L[], right: readonly R[], fits: (left: L, right: R) => boolean): boolean {
  if (left.length !== right.length) return false;
  const free = [...right];
  for (const item of left) {
    const at = free.findIndex((other) => fits(item, other));
    if (at < 0) return false;
    free.splice(at, 1);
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
