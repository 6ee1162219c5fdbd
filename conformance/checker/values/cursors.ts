/**
 * Cursors enumerate a lazy set without building it, for quantifiers and CHOOSE. They follow TLC's
 * order, which is the order of `cmp` if the operands are explicit sets.
 */

import { type Id, K_SET, NONE } from './kinds.ts';
import type { HeapSets } from './sets.ts';
import { fail } from './storage.ts';

/** `next` returns the next element, or `NONE`. Other values may be built between two calls. */
export interface Cursor {
  next(): Id;
}

/** The elements of an explicit set. */
export class ListCursor implements Cursor {
  private readonly heap: HeapSets;
  private readonly set: Id;
  private readonly size: number;
  private at = 0;

  constructor(heap: HeapSets, set: Id) {
    this.heap = heap;
    this.set = set;
    this.size = heap.size(set);
  }

  next(): Id {
    return this.at < this.size ? this.heap.elem(this.set, this.at++) : NONE;
  }
}

/** The integers low .. high. */
export function rangeCursor(heap: HeapSets, low: number, high: number): Cursor {
  let at = low;
  return { next: () => (at <= high ? heap.int(at++) : NONE) };
}

/** The elements of another cursor that pass a test. */
export function filterCursor(source: Cursor, test: (x: Id) => boolean): Cursor {
  const next = (): Id => {
    for (;;) {
      const x = source.next();
      if (x === NONE || test(x)) return x;
    }
  };
  return { next };
}

/** The elements of several cursors, merged in order and without duplicates. */
export function unionCursor(heap: HeapSets, cursors: readonly Cursor[], limit: number): Cursor {
  const sources = cursors.map((cursor) => ({ cursor, head: cursor.next() }));
  let count = 0;
  const next = (): Id => {
    let least = NONE;
    for (const { head } of sources)
      if (head !== NONE && (least === NONE || heap.cmp(head, least) < 0)) least = head;
    if (least === NONE) return NONE;
    if (++count > limit) fail(`The union is too large to list: it has more than ${limit} elements`);
    for (const source of sources) if (source.head === least) source.head = source.cursor.next();
    return least;
  };
  return { next };
}

/**
 * The subsets of an explicit set: by size, and among those of one size lexicographically.
 * @param size only the subsets of this size
 */
export function subsetCursor(heap: HeapSets, set: Id, size?: number): Cursor {
  const n = heap.size(set);
  const largest = Math.min(size ?? n, n);
  const picks = Int32Array.from({ length: n }, (_, i) => i);
  let k = size ?? 0;
  const advance = (): void => {
    let i = k - 1;
    while (i >= 0 && picks[i] === n - k + i) i--;
    if (i < 0) {
      k++;
      for (let j = 0; j < k && j < n; j++) picks[j] = j;
      return;
    }
    picks[i] = (picks[i] as number) + 1;
    for (let j = i + 1; j < k; j++) picks[j] = (picks[j - 1] as number) + 1;
  };
  const next = (): Id => {
    if (k > largest) return NONE;
    const base = heap.begin();
    for (let i = 0; i < k; i++) heap.push(heap.elem(set, picks[i] as number));
    advance();
    return heap.intern(K_SET, base);
  };
  return { next };
}

/**
 * The functions on `keys` whose i-th value comes from the i-th set; the last value varies fastest.
 * With the keys `NONE`, they are sequences.
 */
export function productCursor(heap: HeapSets, keys: Id, sets: readonly Id[]): Cursor {
  const at = new Int32Array(sets.length);
  let isDone = sets.some((set) => heap.size(set) === 0);
  const next = (): Id => {
    if (isDone) return NONE;
    const base = heap.begin();
    for (let i = 0; i < at.length; i++) heap.push(heap.elem(sets[i] ?? NONE, at[i] as number));
    let last = at.length - 1;
    while (last >= 0 && at[last] === heap.size(sets[last] ?? NONE) - 1) at[last--] = 0;
    if (last < 0) isDone = true;
    else at[last] = (at[last] as number) + 1;
    return keys === NONE ? heap.seqFrom(base) : heap.fnFrom(keys, base);
  };
  return { next };
}
