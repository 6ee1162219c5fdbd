/**
 * The states that a search has reached, as fingerprints, and those that it still has to expand, as
 * rows.
 */

import { exceeded, STATES_IN_MEMORY } from '../common/capacity.ts';
import type { Program } from '../compile/program/program.ts';
import { doubled } from '../values/storage.ts';

/** Arrays start small, because V8 discards code that it optimized before they first grew. */
const MIN_CAPACITY = 1 << 4;
/** Small enough for the processor's cache. */
const RECENT = 1 << 15;

/**
 * An open-addressing table of fingerprints. Every state also has its parent's number, so that a
 * path can be found again. The bits of an entry within the mask are a state's number plus 1. The
 * others are bits of its fingerprint, so that a lookup rarely reads the fingerprint of another
 * state.
 */
export class Visited {
  /** Fingerprints and parents by state number. */
  fpA: Int32Array = new Int32Array(MIN_CAPACITY);
  fpB: Int32Array = new Int32Array(MIN_CAPACITY);
  parent: Int32Array = new Int32Array(MIN_CAPACITY);
  count = 0;
  private table: Int32Array = new Int32Array(MIN_CAPACITY * 2);
  private mask: number = MIN_CAPACITY * 2 - 1;

  /** Adds a state. @returns its number, or -1 when the fingerprint is known. */
  add(a: number, b: number, parent: number): number {
    const s = this.slotOf(a, b);
    if (this.table[s] !== 0) return -1;
    if (this.count === this.fpA.length) this.growStates();
    const n = this.count++;
    this.fpA[n] = a;
    this.fpB[n] = b;
    this.parent[n] = parent;
    this.table[s] = (b & ~this.mask) | (n + 1);
    if (this.count * 2 > this.mask) this.growTable();
    return n;
  }

  /** The number of a state by its fingerprint, or -1. */
  find(a: number, b: number): number {
    return ((this.table[this.slotOf(a, b)] as number) & this.mask) - 1;
  }

  /** The slot that holds the fingerprint, or the empty slot where it belongs. */
  private slotOf(a: number, b: number): number {
    const { table, mask } = this;
    for (let s = (a ^ (b << 7)) & mask; ; s = (s + 1) & mask) {
      const entry = table[s] as number;
      if (entry === 0) return s;
      const n = (entry & mask) - 1;
      if (((entry ^ b) & ~mask) === 0 && this.fpA[n] === a && this.fpB[n] === b) return s;
    }
  }

  fingerprintA(n: number): number {
    return this.fpA[n] as number;
  }

  fingerprintB(n: number): number {
    return this.fpB[n] as number;
  }

  /** State numbers from the initial state to this one. */
  path(n: number): number[] {
    const out: number[] = [];
    for (let i = n; i >= 0; i = this.parent[i] as number) out.push(i);
    return out.reverse();
  }

  /** Bytes that the arrays take. */
  bytes(): number {
    return this.fpA.byteLength * 3 + this.table.byteLength;
  }

  private growStates(): void {
    this.fpA = doubled(this.fpA);
    this.fpB = doubled(this.fpB);
    this.parent = doubled(this.parent);
  }

  private growTable(): void {
    if (this.count > STATES_IN_MEMORY.most) throw exceeded(STATES_IN_MEMORY);
    const mask = this.mask * 2 + 1;
    const table = new Int32Array(mask + 1);
    const { fpA, fpB, count } = this;
    for (let n = 0; n < count; n++) {
      const b = fpB[n] as number;
      let s = ((fpA[n] as number) ^ (b << 7)) & mask;
      while (table[s] !== 0) s = (s + 1) & mask;
      table[s] = (b & ~mask) | (n + 1);
    }
    this.table = table;
    this.mask = mask;
  }
}

/**
 * The fingerprints that were seen last. It forgets a fingerprint when another one takes its place.
 */
export class Recent {
  private readonly words: Int32Array = new Int32Array(2 * RECENT);

  has(a: number, b: number): boolean {
    const at = (a & (RECENT - 1)) << 1;
    return this.words[at] === (a | 1) && this.words[at + 1] === b;
  }

  add(a: number, b: number): void {
    const at = (a & (RECENT - 1)) << 1;
    // The place gives the lowest bit, so that bit can mark the place as used.
    this.words[at] = a | 1;
    this.words[at + 1] = b;
  }
}

/**
 * TLC's optimistic estimate that two different states had the same fingerprint:
 * distinct * (generated - distinct) / 2^64.
 */
export function collisionProbability(generated: number, distinct: number): number {
  return (distinct * Math.max(0, generated - distinct)) / 2 ** 64;
}

export class Frontier {
  rows: Int32Array = new Int32Array(MIN_CAPACITY);
  /** End of the rows. */
  top = 0;
  /** Number of rows. */
  count = 0;

  /** Appends the next state of a program. */
  push(program: Program): void {
    const need = this.top + program.rowLength();
    while (need > this.rows.length) this.rows = doubled(this.rows);
    this.top += program.store(this.rows, this.top);
    this.count += 1;
  }

  clear(): void {
    this.top = 0;
    this.count = 0;
  }

  bytes(): number {
    return this.rows.byteLength;
  }
}
