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
  /** Set if the elements are sets in the order of their size, and the last one began a size. */
  readonly startsSize?: boolean;
  /** Passes over the remaining sets of this size. */
  skipSize?(size: number): void;
  /** The elements that it has read ahead. The caller may replace them with equal values. */
  held?(): readonly Id[][];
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
export class FilterCursor implements Cursor {
  private readonly source: Cursor;
  private readonly test: (x: Id) => boolean;

  constructor(source: Cursor, test: (x: Id) => boolean) {
    this.source = source;
    this.test = test;
  }

  get startsSize(): boolean {
    return this.source.startsSize === true;
  }

  skipSize(size: number): void {
    this.source.skipSize?.(size);
  }

  held(): readonly Id[][] {
    return this.source.held?.() ?? [];
  }

  next(): Id {
    for (;;) {
      const x = this.source.next();
      if (x === NONE || this.test(x)) return x;
    }
  }
}

/** The elements of several cursors, merged in order and without duplicates. */
export function unionCursor(heap: HeapSets, cursors: readonly Cursor[], limit: number): Cursor {
  const heads = cursors.map((cursor) => cursor.next());
  let count = 0;
  const next = (): Id => {
    let least = NONE;
    for (const head of heads)
      if (head !== NONE && (least === NONE || heap.cmp(head, least) < 0)) least = head;
    if (least === NONE) return NONE;
    if (++count > limit) fail(`The union is too large to list: it has more than ${limit} elements`);
    for (let i = 0; i < heads.length; i++)
      if (heads[i] === least) heads[i] = cursors[i]?.next() ?? NONE;
    return least;
  };
  return { next, held: () => [heads, ...cursors.flatMap((cursor) => cursor.held?.() ?? [])] };
}

/** The subsets of an explicit set: by size, and among those of one size lexicographically. */
export class SubsetCursor implements Cursor {
  startsSize = false;
  private readonly heap: HeapSets;
  private readonly set: Id;
  private readonly largest: number;
  /** The positions of the next subset's elements. */
  private readonly picks: number[] = [];
  private isFirstOfSize = true;

  /** @param size only the subsets of this size */
  constructor(heap: HeapSets, set: Id, size?: number) {
    this.heap = heap;
    this.set = set;
    this.largest = Math.min(size ?? Infinity, heap.size(set));
    this.startSize(Math.min(size ?? 0, this.largest + 1));
  }

  skipSize(size: number): void {
    if (this.picks.length === size) this.startSize(size + 1);
  }

  next(): Id {
    const { heap, set, picks } = this;
    const k = picks.length;
    this.startsSize = this.isFirstOfSize && k <= this.largest;
    if (k > this.largest) return NONE;
    const base = heap.begin();
    for (let i = 0; i < k; i++) heap.push(heap.elem(set, picks[i] as number));
    this.advance();
    return heap.intern(K_SET, base);
  }

  private startSize(size: number): void {
    for (let i = 0; i < size; i++) this.picks[i] = i;
    this.isFirstOfSize = true;
  }

  private advance(): void {
    const { picks } = this;
    const k = picks.length;
    const spare = this.heap.size(this.set) - k;
    let i = k - 1;
    while (i >= 0 && picks[i] === spare + i) i--;
    if (i < 0) return this.startSize(k + 1);
    this.isFirstOfSize = false;
    picks[i] = (picks[i] as number) + 1;
    for (let j = i + 1; j < k; j++) picks[j] = (picks[j - 1] as number) + 1;
  }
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
