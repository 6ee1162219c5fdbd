/**
 * Cursors enumerate a lazy set without building it, for quantifiers and CHOOSE. They follow TLC's order, which is the order of `cmp` if the operands are
 * explicit sets.
 */

import type { Id } from './kinds.ts';
import { K_SET, NONE } from './kinds.ts';
import type { HeapSets } from './sets.ts';
import { fail } from './store.ts';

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
export class RangeCursor implements Cursor {
  private readonly heap: HeapSets;
  private readonly high: number;
  private at: number;

  constructor(heap: HeapSets, low: number, high: number) {
    this.heap = heap;
    this.high = high;
    this.at = low;
  }

  next(): Id {
    return this.at <= this.high ? this.heap.int(this.at++) : NONE;
  }
}

/** The elements of another cursor that pass a test. */
export class FilterCursor implements Cursor {
  private readonly source: Cursor;
  private readonly test: (x: Id) => boolean;

  constructor(source: Cursor, test: (x: Id) => boolean) {
    this.source = source;
    this.test = test;
  }

  next(): Id {
    for (;;) {
      const x = this.source.next();
      if (x === NONE || this.test(x)) return x;
    }
  }
}

/** The elements of several cursors, merged in order and without duplicates. */
export class UnionCursor implements Cursor {
  private readonly heap: HeapSets;
  private readonly sources: readonly { readonly cursor: Cursor; head: Id }[];
  private readonly limit: number;
  private count = 0;

  constructor(heap: HeapSets, cursors: readonly Cursor[], limit: number) {
    this.limit = limit;
    this.heap = heap;
    this.sources = cursors.map((cursor) => ({ cursor, head: cursor.next() }));
  }

  next(): Id {
    const { heap, sources } = this;
    let least = NONE;
    for (const { head } of sources) if (head !== NONE && (least === NONE || heap.cmp(head, least) < 0)) least = head;
    if (least === NONE) return NONE;
    if (++this.count > this.limit) fail(`The union is too large to list: it has more than ${this.limit} elements`);
    for (const source of sources) if (source.head === least) source.head = source.cursor.next();
    return least;
  }
}

/** The subsets of an explicit set: by size, and among those of one size lexicographically. */
export class SubsetCursor implements Cursor {
  private readonly heap: HeapSets;
  private readonly set: Id;
  private readonly n: number;
  private readonly picks: Int32Array;
  private readonly largest: number;
  private k: number;

  /** @param size only the subsets of this size */
  constructor(heap: HeapSets, set: Id, size?: number) {
    this.heap = heap;
    this.set = set;
    this.n = heap.size(set);
    this.picks = Int32Array.from({ length: this.n }, (_, i) => i);
    this.k = size ?? 0;
    this.largest = Math.min(size ?? this.n, this.n);
  }

  next(): Id {
    const { heap, k, picks } = this;
    if (k > this.largest) return NONE;
    const base = heap.begin();
    for (let i = 0; i < k; i++) heap.push(heap.elem(this.set, picks[i] as number));
    const subset = heap.intern(K_SET, base);
    this.advance();
    return subset;
  }

  private advance(): void {
    const { n, k, picks } = this;
    let i = k - 1;
    while (i >= 0 && picks[i] === n - k + i) i--;
    if (i < 0) {
      this.k++;
      for (let j = 0; j < this.k && j < n; j++) picks[j] = j;
      return;
    }
    picks[i] = (picks[i] as number) + 1;
    for (let j = i + 1; j < k; j++) picks[j] = (picks[j - 1] as number) + 1;
  }
}

/** Sequences, records or functions whose i-th value comes from the i-th set; the last value varies fastest. */
export class ProductCursor implements Cursor {
  private readonly heap: HeapSets;
  private readonly build: (base: number) => Id;
  private readonly sets: readonly Id[];
  private readonly at: Int32Array;
  private done: boolean;

  /** @param build makes an element of the values on the stack */
  constructor(heap: HeapSets, sets: readonly Id[], build: (base: number) => Id) {
    this.heap = heap;
    this.build = build;
    this.sets = sets;
    this.at = new Int32Array(sets.length);
    this.done = sets.some((set) => heap.size(set) === 0);
  }

  next(): Id {
    if (this.done) return NONE;
    const { heap, sets, at } = this;
    const base = heap.begin();
    for (let i = 0; i < at.length; i++) heap.push(heap.elem(sets[i] ?? NONE, at[i] as number));
    const value = this.build(base);
    this.advance();
    return value;
  }

  private advance(): void {
    const { heap, sets, at } = this;
    let i = at.length - 1;
    while (i >= 0) {
      const following = (at[i] as number) + 1;
      if (following < heap.size(sets[i] ?? NONE)) {
        at[i] = following;
        return;
      }
      at[i--] = 0;
    }
    this.done = true;
  }
}
