/** Sums over the cells of a row, updated from the cells that differ from the previous row. A cell is a slot, or an element of a segment. */
import { nth } from '../common/cast.ts';
import type { Layout } from '../compile/layout.ts';
import type { Program } from '../compile/program.ts';
import { Heap, NONE } from '../values/heap.ts';

/** Writes what a cell adds to each sum, from `out[at]` on. `cell` is a slot, or for a segment the number of slots plus its variable. */
export type Terms = (cell: number, value: number, out: Int32Array, at: number) => void;

/** The cache starts with 2 to this power entries. */
const FIRST_BITS = 8;
/** Words before the terms of a cache entry: the cell plus 1, and the value. */
const KEY = 2;
/** How far an element of the previous segment is searched for in the new one. Missing it only costs time. */
const LOOKAHEAD = 8;

/** The elements that a segment had in the previous row. */
interface Segment {
  /** The cell of its elements, or -1 if it is not summed. */
  readonly cell: number;
  elements: Int32Array;
  count: number;
}

export class RowSums {
  readonly sums: Int32Array;
  private readonly terms: Terms;
  private readonly layout: Layout;
  /** The start and end of each run of slots that are summed. */
  private readonly ranges: Int32Array;
  private readonly previous: Int32Array;
  private readonly segments: readonly Segment[];
  private readonly stride: number;
  private readonly maxBits: number;
  private bits: number;
  private cache: Int32Array;
  private misses = 0;
  /** False at first, and after an error has interrupted an update. */
  private isValid = false;

  /** @param variables the variables whose cells are summed @param width the number of sums */
  constructor({ layout, model }: Program, variables: readonly number[], width: number, terms: Terms) {
    this.sums = new Int32Array(width);
    this.terms = terms;
    this.layout = layout;
    this.ranges = rangesOf(layout, variables);
    this.previous = new Int32Array(layout.slots);
    this.segments = layout.sets.map((v) => ({
      cell: variables.includes(v) ? layout.slots + v : -1,
      elements: new Int32Array(16),
      count: 0,
    }));
    this.stride = KEY + width;
    this.maxBits = Math.max(1, Math.floor(Math.log2(Heap.thresholdsOf(model.heap).cachedTerms / this.stride)));
    this.bits = Math.min(FIRST_BITS, this.maxBits);
    this.cache = new Int32Array(this.stride << this.bits);
  }

  /** Sets `sums` to the sums of this row. */
  update(row: Int32Array): void {
    const { ranges, previous, segments } = this;
    if (!this.isValid) this.reset();
    this.isValid = false;
    for (let i = 0; i < ranges.length; i += 2) {
      const end = ranges[i + 1] as number;
      for (let slot = nextChange(row, previous, ranges[i] as number, end); slot < end; slot = nextChange(row, previous, slot + 1, end)) {
        if (previous[slot] !== NONE) this.add(slot, previous[slot] as number, -1);
        previous[slot] = row[slot] as number;
        this.add(slot, row[slot] as number, 1);
      }
    }
    let at = this.layout.slots;
    for (const segment of segments) {
      const count = row[at++] as number;
      if (segment.cell >= 0) this.updateSegment(segment, row, at, at + count);
      at += count;
    }
    this.isValid = true;
  }

  private reset(): void {
    this.sums.fill(0);
    this.previous.fill(NONE);
    for (const segment of this.segments) segment.count = 0;
  }

  /** Both lists are in the same order, so one pass finds the elements that were added and removed. */
  private updateSegment(segment: Segment, row: Int32Array, start: number, end: number): void {
    const { cell, elements, count } = segment;
    let same = 0;
    while (same < count && start + same < end && elements[same] === row[start + same]) same++;
    let at = start + same;
    for (let i = same; i < count; i++) {
      const old = elements[i] as number;
      const limit = Math.min(end, at + LOOKAHEAD);
      let found = at;
      while (found < limit && row[found] !== old) found++;
      if (found === limit) this.add(cell, old, -1);
      else {
        while (at < found) this.add(cell, row[at++] as number, 1);
        at++;
      }
    }
    while (at < end) this.add(cell, row[at++] as number, 1);
    segment.count = end - start;
    if (segment.count > elements.length) {
      segment.elements = new Int32Array(segment.count * 2);
      same = 0;
    }
    const kept = segment.elements;
    for (let i = start + same; i < end; i++) kept[i - start] = row[i] as number;
  }

  private add(cell: number, value: number, sign: number): void {
    let at = this.entryOf(cell, value);
    if (this.cache[at] !== cell + 1 || this.cache[at + 1] !== value) at = this.enter(cell, value);
    const { cache, sums } = this;
    at += KEY;
    for (let i = 0; i < sums.length; i++) sums[i] = ((sums[i] as number) + Math.imul(sign, cache[at + i] as number)) | 0;
  }

  private entryOf(cell: number, value: number): number {
    return Math.imul(Math.imul(value ^ Math.imul(cell, 0x2c1b3c6d), 0x9e3779b1) >>> (32 - this.bits), this.stride);
  }

  /** Computes the terms of a cell and replaces a cache entry with them. The cache grows while it misses often. */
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

function nextChange(row: Int32Array, previous: Int32Array, slot: number, end: number): number {
  while (slot < end && row[slot] === previous[slot]) slot++;
  return slot;
}

function rangesOf({ base, shapes }: Layout, variables: readonly number[]): Int32Array {
  const ranges: number[] = [];
  for (const v of variables) {
    const start = nth(base, v);
    if (ranges.at(-1) === start) ranges.pop();
    else ranges.push(start);
    ranges.push(start + nth(shapes, v).size);
  }
  return Int32Array.from(ranges);
}

/** The elements of a variable's segment in a row. */
export function segmentOf(layout: Layout, row: Int32Array, variable: number): Int32Array {
  let at = layout.slots;
  for (let i = 0; layout.sets[i] !== variable; i++) at += 1 + (row[at] as number);
  return row.subarray(at + 1, at + 1 + (row[at] as number));
}
