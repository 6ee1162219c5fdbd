/**
 * Sums over the cells of a row, updated from the cells that a step changes. A cell is a slot, or an
 * element of a segment.
 */
import { nth } from '../common/cast.ts';
import type { Program } from '../compile/program/program.ts';
import type { Buffers } from '../compile/runtime/buffers.ts';
import type { Segment } from '../compile/runtime/segment.ts';
import { Heap, NONE } from '../values/heap.ts';

/**
 * Writes a cell's term for each sum, from `out[at]` on. `cell` is a slot, or for a segment the
 * number of slots plus its variable.
 */
export type Terms = (cell: number, value: number, out: Int32Array, at: number) => void;

/** The cache starts with 2 to this power entries. */
const FIRST_BITS = 8;
/**
 * The most words in the cache for a single fingerprint, whose terms cost less to compute than to
 * fetch from main memory.
 */
const SMALL_CACHE = 2 ** 14;
/** Words before the terms of a cache entry: the cell plus 1, and the value. */
const KEY = 2;
/**
 * How far an element of the previous segment is searched for in the new one. Missing it only costs
 * time.
 */
const LOOKAHEAD = 8;

/** A summed segment, and the elements that it has in `base`. */
interface Summed {
  readonly segment: Segment;
  readonly cell: number;
  elements: Int32Array;
  count: number;
}

export class RowSums {
  private readonly state: Buffers;
  private readonly terms: Terms;
  /**
   * Three words for each summed variable that has slots: the variable, and the start and end of its
   * slots.
   */
  private readonly ranges: Int32Array;
  private readonly segments: readonly Summed[];
  /** The sums of one state, usually the current one, and its slots. */
  private readonly base: Int32Array;
  private readonly slots: Int32Array;
  /** The number of the current state, if `base` belongs to it. */
  private baseOf = -1;
  /** False at first, and after an error has interrupted an update of `base`. */
  private isValid = false;
  private readonly sums: Int32Array;
  private readonly stride: number;
  private readonly maxBits: number;
  private bits: number;
  private cache: Int32Array;
  private misses = 0;

  /** @param variables the variables whose cells are summed @param width the number of sums */
  constructor(
    { layout, model, state }: Program,
    variables: readonly number[],
    width: number,
    terms: Terms,
  ) {
    const { base, shapes, slots } = layout;
    this.state = state;
    this.terms = terms;
    const flat = variables.filter((v) => nth(shapes, v).size > 0);
    this.ranges = Int32Array.from(
      flat.flatMap((v) => [v, nth(base, v), nth(base, v) + nth(shapes, v).size]),
    );
    this.segments = state.segments
      .filter(({ variable }) => variables.includes(variable))
      .map((segment) => ({
        segment,
        cell: slots + segment.variable,
        elements: new Int32Array(16),
        count: 0,
      }));
    this.base = new Int32Array(width);
    this.slots = new Int32Array(slots);
    this.sums = new Int32Array(width);
    this.stride = KEY + width;
    const words = Math.min(
      Heap.thresholdsOf(model.heap).cachedTerms,
      width <= 2 ? SMALL_CACHE : Infinity,
    );
    this.maxBits = Math.max(1, Math.floor(Math.log2(words / this.stride)));
    this.bits = Math.min(FIRST_BITS, this.maxBits);
    this.cache = new Int32Array(this.stride << this.bits);
  }

  /** The sums of the program's next state. They are valid until the next call. */
  ofNext(): Int32Array {
    const { state, base, sums, ranges } = this;
    let isStep = !state.isGiven;
    for (const { segment } of this.segments) if (segment.whole !== NONE) isStep = false;
    if (!isStep || this.baseOf !== state.currentVersion) this.rebase(isStep);
    if (!isStep) return base;
    for (let i = 0; i < sums.length; i++) sums[i] = base[i] as number;
    const { currentSlots, nextSlots, changed } = state;
    for (let i = 0; i < ranges.length; i += 3) {
      if (changed[ranges[i] as number] === 0) continue;
      for (let k = ranges[i + 1] as number; k < (ranges[i + 2] as number); k++)
        if (currentSlots[k] !== nextSlots[k])
          this.replace(sums, k, currentSlots[k] as number, nextSlots[k] as number);
    }
    for (const { segment, cell } of this.segments) {
      const { changes } = segment;
      for (let i = 0; i < segment.changed; i += 2)
        this.replace(sums, cell, segment.element(changes[i] as number), changes[i + 1] as number);
    }
    return sums;
  }

  /**
   * Makes `base` the sums of the current or the next state. Successive states are alike, so only
   * their differences are summed.
   */
  private rebase(isCurrent: boolean): void {
    const { state, base, slots, ranges, segments } = this;
    if (!this.isValid) {
      base.fill(0);
      slots.fill(NONE);
      for (const summed of segments) summed.count = 0;
    }
    this.isValid = false;
    this.baseOf = -1;
    const values = isCurrent ? state.currentSlots : state.nextSlots;
    for (let i = 0; i < ranges.length; i += 3) {
      for (let k = ranges[i + 1] as number, end = ranges[i + 2] as number; k < end; k++) {
        if (values[k] === slots[k]) continue;
        this.replace(base, k, slots[k] as number, values[k] as number);
        slots[k] = values[k] as number;
      }
    }
    for (const summed of segments) {
      const { segment } = summed;
      const { items, count } = segment.elements(!isCurrent);
      this.rebaseSegment(summed, items, count);
    }
    this.isValid = true;
    if (isCurrent) this.baseOf = state.currentVersion;
  }

  /**
   * Both lists are in the same order, so one pass finds the elements that were added and removed.
   */
  private rebaseSegment(summed: Summed, next: Int32Array, end: number): void {
    const { base } = this;
    const { cell, elements, count } = summed;
    let at = 0;
    for (let i = 0; i < count; i++) {
      const old = elements[i] as number;
      const limit = Math.min(end, at + LOOKAHEAD);
      let found = at;
      while (found < limit && next[found] !== old) found++;
      if (found === limit) this.add(base, cell, old, -1);
      else {
        while (at < found) this.add(base, cell, next[at++] as number, 1);
        at++;
      }
    }
    while (at < end) this.add(base, cell, next[at++] as number, 1);
    if (end > elements.length) summed.elements = new Int32Array(end * 2);
    const kept = summed.elements;
    for (let i = 0; i < end; i++) kept[i] = next[i] as number;
    summed.count = end;
  }

  /** Either value may be `NONE`. */
  private replace(sums: Int32Array, cell: number, old: number, value: number): void {
    const { cache } = this;
    const from = this.entryOf(cell, old);
    const to = this.entryOf(cell, value);
    if (
      cache[from] === cell + 1 &&
      cache[from + 1] === old &&
      cache[to] === cell + 1 &&
      cache[to + 1] === value
    ) {
      for (let i = 0; i < sums.length; i++)
        sums[i] =
          ((sums[i] as number) +
            (cache[to + KEY + i] as number) -
            (cache[from + KEY + i] as number)) |
          0;
      return;
    }
    if (old !== NONE) this.add(sums, cell, old, -1);
    if (value !== NONE) this.add(sums, cell, value, 1);
  }

  private add(sums: Int32Array, cell: number, value: number, sign: number): void {
    let at = this.entryOf(cell, value);
    if (this.cache[at] !== cell + 1 || this.cache[at + 1] !== value) at = this.enter(cell, value);
    const { cache } = this;
    at += KEY;
    for (let i = 0; i < sums.length; i++)
      sums[i] = ((sums[i] as number) + Math.imul(sign, cache[at + i] as number)) | 0;
  }

  private entryOf(cell: number, value: number): number {
    return Math.imul(
      Math.imul(value ^ Math.imul(cell, 0x2c1b3c6d), 0x9e3779b1) >>> (32 - this.bits),
      this.stride,
    );
  }

  /**
   * Computes the terms of a cell and replaces a cache entry with them. The cache grows while it
   * misses often.
   */
  private enter(cell: number, value: number): number {
    if (this.bits < this.maxBits && ++this.misses > 2 << this.bits) {
      this.bits = Math.min(this.bits + 2, this.maxBits);
      this.cache = new Int32Array(this.stride << this.bits);
    }
    const { cache } = this;
    const at = this.entryOf(cell, value);
    cache[at] = 0;
    this.terms(cell, value, cache, at + KEY);
    cache[at] = cell + 1;
    cache[at + 1] = value;
    return at;
  }
}
