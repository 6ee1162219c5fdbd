/**
 * Gives equal data one identity. A search meets the same states of a node and the same networks in
 * many combinations, and the caches that go by identity then work for all of them.
 */
import { typedAs } from '../compare/cast.ts';
import { CodeHash, type CodeKey } from '../compare/code-hash.ts';

const CAPACITY = 1 << 15;

export function isSameKey(a: CodeKey, b: CodeKey): boolean {
  return a.keyA === b.keyA && a.keyB === b.keyB && a.orderA === b.orderA && a.orderB === b.orderB;
}

export class Canonical {
  readonly hash: CodeHash = new CodeHash();
  private readonly known: Map<number, { readonly key: CodeKey; readonly value: unknown }> =
    new Map();

  /** The first value with this data, in this order, that the cache still has. */
  of<T>(value: T): T {
    const key = this.hash.of(value);
    const slot = key.keyA ^ key.orderA;
    const first = this.known.get(slot);
    if (first !== undefined && isSameKey(first.key, key)) return typedAs(first.value);

    if (this.known.size >= CAPACITY) this.known.clear();
    this.known.set(slot, { key, value });
    return value;
  }
}
