/**
 * A small cache, keyed by object identity, that is cleared when it is full. A search meets the same
 * objects in quick succession, so this beats an unbounded cache: lookups stay in the processor's
 * cache, and old states can be garbage-collected.
 */
export class Recent<V> {
  private readonly known: Map<object, V> = new Map();
  private readonly capacity: number;

  constructor(capacity: number = 1 << 10) {
    this.capacity = capacity;
  }

  get(x: object): V | undefined {
    return this.known.get(x);
  }

  set(x: object, value: V): void {
    if (this.known.size >= this.capacity) this.known.clear();
    this.known.set(x, value);
  }
}
