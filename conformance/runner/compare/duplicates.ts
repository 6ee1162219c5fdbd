/** An array with a repeated element is not a set, so it is converted to a value that equals no value of the specification. */
import type { Heap } from '../../checker/index.ts';
import { truncate } from '../../support/index.ts';
import type { CodeHash } from './code-hash.ts';

/** The positions of two equal items. */
export type Repeat = readonly [number, number];

export function firstRepeat(items: readonly unknown[]): Repeat | undefined {
  const seen = new Map<unknown, number>();
  for (const [i, item] of items.entries()) {
    const earlier = seen.get(item);
    if (earlier !== undefined) return [earlier, i];
    seen.set(item, i);
  }
  return undefined;
}

/** The value for a list in which `items[at]` occurs again. No specification has a model value with such a name. */
export function withDuplicate(heap: Heap, items: readonly number[], [at]: Repeat, what: 'element' | 'key'): number {
  const list = truncate(items.map((item) => heap.toText(item)).join(', '), 200);
  return heap.model(`[${list}] with the duplicate ${what} ${heap.toText(items[at] ?? 0)}`);
}

/**
 * True if a state contains the list that a repeat comes from. A binding may also build a set from a union or from one field of
 * several records, and those repeats are no fault of the code.
 * @param isKey true if only the keys of the entries are known to be equal
 */
export function hasRepeat(hash: CodeHash, x: unknown, length: number, repeat: Repeat, isKey: boolean): boolean {
  if (typeof x !== 'object' || x === null) return false;
  const isList = Array.isArray(x) || x instanceof Set || x instanceof Map;
  const items: readonly unknown[] = isList ? [...x] : Object.values(x);
  const keyAt = (i: number): string => hash.keyOf(items[i]);
  if (isList && items.length === length && (isKey || keyAt(repeat[0]) === keyAt(repeat[1]))) return true;
  return items.some((item) => hasRepeat(hash, item, length, repeat, isKey));
}
