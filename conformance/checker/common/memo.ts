/** Returns the value for a key. A missing value is computed and stored. */
export function getOrCompute<K, V>(
  cache: { get(key: K): V | undefined; set(key: K, value: V): void },
  key: K,
  compute: () => NoInfer<V>,
): V {
  const known = cache.get(key);
  if (known !== undefined) return known;
  const value = compute();
  cache.set(key, value);
  return value;
}

/**
 * Memoizes a function over a graph with cycles, such as recursive definitions. A node that is met
 * again while it is open counts as `neutral`.
 */
export class RecursiveMemo<K extends object, V> {
  private readonly compute: (key: K) => V;
  private readonly neutral: V;
  private readonly known: WeakMap<K, V>;
  /** Provisional results. Each depends on the unfinished node at depth `until`. */
  private readonly begun: Map<K, { readonly value: V; readonly until: number }> = new Map();
  private readonly order: K[] = [];
  private depth = 0;
  private until = Infinity;

  constructor(compute: (key: K) => V, neutral: V, known: WeakMap<K, V> = new WeakMap()) {
    this.compute = compute;
    this.neutral = neutral;
    this.known = known;
  }

  /** False during a computation, and after one has thrown. */
  get isIdle(): boolean {
    return this.depth === 0;
  }

  of(key: K): V {
    const known = this.known.get(key);
    if (known !== undefined) return known;
    const begun = this.begun.get(key);
    this.until = Math.min(this.until, begun?.until ?? Infinity);
    if (begun !== undefined) return begun.value;
    const { depth, until } = this;
    const first = this.order.push(key) - 1;
    this.begun.set(key, { value: this.neutral, until: depth });
    this.depth = depth + 1;
    this.until = Infinity;
    const value = this.compute(key);
    this.depth = depth;
    if (this.until < depth) this.begun.set(key, { value, until: this.until });
    else {
      this.known.set(key, value);
      // Drop the provisional results that depended on this node. They are recomputed on demand.
      while (this.order.length > first) this.begun.delete(this.order.pop() ?? key);
    }
    this.until = this.until < depth ? Math.min(this.until, until) : until;
    return value;
  }
}
