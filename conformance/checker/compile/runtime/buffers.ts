/**
 * The current state (S) and the next state (T) of a program. A step is a list of changes to the
 * current state. Its fingerprint follows from these changes, so the next state is built only if the
 * search asks for it.
 */
import { nth, objectAt } from '../../common/cast.ts';
import { FALSE, Heap, NONE, TRUE } from '../../values/heap.ts';
import { withRoom } from '../../values/storage.ts';
import type { Layout } from './layout.ts';
import { KEPT, nonZeroBit, Reads, Source } from './reads.ts';
import { type Elements, Segment } from './segment.ts';

/** Receives generated states. While its methods run, the next state is in the program's buffers. */
export interface Sink {
  /**
   * Index of the action instance that is being evaluated; -1 for initial states. Set by the
   * program.
   */
  action: number;
  /**
   * Whether to complete steps to known states too, because they could violate an action property.
   */
  readonly steps: boolean;
  /**
   * Called with the fingerprint of each generated state. If it returns true, the program completes
   * the state and calls `take`.
   */
  offer(fpA: number, fpB: number): boolean;
  /** The number of states between the two states of a step. They count as generated. */
  passed?(states: number): void;
  /** Called when the next state is complete. `fresh` says whether `offer` asked for it. */
  take(fresh: boolean): void;
}

/**
 * Two independent 32-bit mixers of a content hash and a slot number (murmur3's finaliser and a
 * variant of it).
 */
export function mixA(h: number, slot: number): number {
  let x = (h + Math.imul(slot + 1, 0x9e3779b1)) | 0;
  x = Math.imul(x ^ (x >>> 16), 0x85ebca6b);
  x = Math.imul(x ^ (x >>> 13), 0xc2b2ae35);
  return x ^ (x >>> 16);
}

export function mixB(h: number, slot: number): number {
  let x = (h ^ Math.imul(slot + 1, 0x7feb352d)) | 0;
  x = Math.imul(x ^ (x >>> 15), 0x2c1b3c6d);
  x = Math.imul(x ^ (x >>> 12), 0x297a2d39);
  return x ^ (x >>> 15);
}

/**
 * An encoded step starts with its length in words, the offset of its segment changes, and the two
 * halves of its fingerprint delta. Then come a slot and a value for each write, and a segment, a
 * key and an element for each change. The key `NONE` replaces a whole segment.
 */
const HEAD = 4;

/**
 * Slots with their terms of the fingerprint. Successive states are alike, so only the slots that
 * differ are hashed again.
 */
class HashedSlots {
  readonly slots: Int32Array;
  /** Two words for each slot. */
  readonly terms: Int32Array;
  sumA = 0;
  sumB = 0;
  private readonly heap: Heap;

  constructor(heap: Heap, slots: Int32Array) {
    this.heap = heap;
    this.slots = slots;
    this.terms = new Int32Array(2 * slots.length);
    slots.forEach((value, k) => this.set(k, value));
  }

  /** Copies the slots from a row. @returns a bit for each slot that differed, modulo 32 */
  copy(row: Int32Array, offset: number): number {
    const { slots } = this;
    // V8 treats the length of a typed array as a float.
    const n = slots.length | 0;
    let differed = 0;
    for (let first = 0; first < n; first += 32) {
      // This loop has no branch on the values, because the processor could not predict it.
      let bits = 0;
      for (let k = first, end = Math.min(first + 32, n); k < end; k++) {
        bits |= nonZeroBit((row[offset + k] as number) ^ (slots[k] as number)) << k;
      }
      differed |= bits;
      while (bits !== 0) {
        const k = first + 31 - Math.clz32(bits);
        this.set(k, row[offset + k] as number);
        bits ^= 1 << k;
      }
    }
    return differed;
  }

  private set(k: number, value: number): void {
    const { terms, heap } = this;
    const a = mixA(heap.hashOfA(value), k);
    const b = mixB(heap.hashOfB(value), k);
    this.sumA = (this.sumA + a - (terms[2 * k] as number)) | 0;
    this.sumB = (this.sumB + b - (terms[2 * k + 1] as number)) | 0;
    terms[2 * k] = a;
    terms[2 * k + 1] = b;
    this.slots[k] = value;
  }
}

let lastRow: Int32Array = new Int32Array(0);

const NOBODY: Sink = { action: -1, steps: false, offer: () => false, take: () => {} };

export class Buffers {
  readonly currentSlots: Int32Array;
  readonly nextSlots: Int32Array;
  /** In the order of `Layout.sets`. */
  readonly segments: readonly Segment[];
  /** 1 for each variable that the step changed. */
  readonly changed: Uint8Array;
  readonly reads: Reads;
  sink: Sink = NOBODY;
  /** Whether an action property could be violated by the step. */
  moves: () => boolean = () => false;
  /** Whether the next state was given without a step. All variables count as changed then. */
  isGiven = true;
  /**
   * Version counters of the current and the next state. Generated code uses them to detect stale
   * cached values.
   */
  currentVersion = 1;
  nextVersion = 0;
  /** A bit for each slot in which the current state differs from the one before, modulo 32. */
  slotsDiffered = -1;
  /** The same for the keys of segments. */
  keysDiffered = -1;
  /** The result of `hash`. */
  hashA = 0;
  hashB = 0;
  private readonly heap: Heap;
  private readonly layout: Layout;
  private readonly current: HashedSlots;
  private readonly given: HashedSlots;
  /** The first slot of each variable, and then the number of slots. */
  private readonly starts: Int32Array;
  private readonly variableOf: Int32Array;
  /** The position of each variable in `segments`, or -1. */
  private readonly segmentOf: Int32Array;
  private readonly sameRanges: Source;
  /** The fingerprint of the current state. */
  private fingerprintA = 0;
  private fingerprintB = 0;

  constructor(heap: Heap, layout: Layout) {
    const { slots, shapes, sets, base } = layout;
    this.heap = heap;
    this.layout = layout;
    this.reads = new Reads(slots, Heap.thresholdsOf(heap).cachedReads);
    this.currentSlots = this.reads.words.subarray(0, slots);
    this.nextSlots = this.reads.words.subarray(slots);
    this.current = new HashedSlots(heap, this.currentSlots);
    this.given = new HashedSlots(heap, new Int32Array(slots));
    this.segments = shapes.flatMap((shape, v) =>
      shape.k === 'set' ? [new Segment(heap, this.reads, v, shape.pairs === true)] : [],
    );
    this.changed = new Uint8Array(shapes.length).fill(1);
    this.segmentOf = new Int32Array(shapes.length).fill(-1);
    sets.forEach((v, i) => this.segmentOf.fill(i, v, v + 1));
    this.starts = Int32Array.from([...base, slots]);
    this.variableOf = new Int32Array(slots);
    shapes.forEach(({ size }, v) => this.variableOf.fill(v, nth(base, v), nth(base, v) + size));
    this.sameRanges = new Source((range) =>
      this.isUnchanged(range % slots, Math.floor(range / slots)) ? TRUE : FALSE,
    );
  }

  /** The most words that a step takes. */
  get maxStep(): number {
    return this.segments.reduce(
      (n, { changes }) => n + 3 * (1 + changes.length / 2),
      HEAD + 2 * this.layout.slots,
    );
  }

  // ---- rows -------------------------------------------------------------------------------------

  /** Makes the row at `offset` the current state. @returns the row's length */
  load(rows: Int32Array, offset: number, fpA: number, fpB: number): number {
    const { segments } = this;
    this.currentVersion += 1;
    this.fingerprintA = fpA;
    this.fingerprintB = fpB;
    this.slotsDiffered = this.current.copy(rows, offset);
    this.keysDiffered = 0;
    let at = offset + this.currentSlots.length;
    for (let i = 0; i < segments.length; i++) {
      const segment = objectAt(segments, i);
      at = segment.load(rows, at);
      this.keysDiffered |= segment.differed;
    }
    return at - offset;
  }

  /** The length of the row of the current state (S) or the next one (T). */
  length(buffer: 'S' | 'T'): number {
    const { segments } = this;
    let n = this.currentSlots.length;
    for (let i = 0; i < segments.length; i++)
      n += 1 + objectAt(segments, i).elements(buffer === 'T').count;
    return n;
  }

  /** Writes a row. @returns its length */
  store(buffer: 'S' | 'T', rows: Int32Array, offset: number): number {
    const { segments } = this;
    this.reads.giveUp();
    rows.set(buffer === 'S' ? this.currentSlots : this.nextSlots, offset);
    let at = offset + this.currentSlots.length;
    for (let i = 0; i < segments.length; i++) {
      const { items, count } = objectAt(segments, i).elements(buffer === 'T');
      rows[at++] = count;
      for (let k = 0; k < count; k++) rows[at++] = items[k] as number;
    }
    return at - offset;
  }

  /** The row of a state, for `load`. It is valid until the next call on any buffers. */
  row(buffer: 'S' | 'T'): Int32Array {
    lastRow = withRoom(lastRow, this.length(buffer));
    this.store(buffer, lastRow, 0);
    return lastRow;
  }

  // ---- fingerprints -----------------------------------------------------------------------------

  /** Recomputes the fingerprint of the current state, in case `load` was given a different one. */
  rehash(): void {
    this.hashA = this.current.sumA;
    this.hashB = this.current.sumB;
    for (const segment of this.segments) this.addTerms(segment, segment.current);
    this.fingerprintA = this.hashA;
    this.fingerprintB = this.hashB;
  }

  /** Declares that the next state was written without a step. */
  give(): void {
    this.nextVersion += 1;
    if (!this.isGiven) this.changed.fill(1);
    this.isGiven = true;
  }

  /** Like `give`, and computes the fingerprint. */
  hash(): void {
    this.give();
    this.given.copy(this.nextSlots, 0);
    this.hashA = this.given.sumA;
    this.hashB = this.given.sumB;
    for (const segment of this.segments) this.addTerms(segment, segment.list());
  }

  private addTerms({ variable }: Segment, { items, count }: Elements): void {
    for (let i = 0; i < count; i++)
      this.addTerm(items[i] as number, this.currentSlots.length + variable);
  }

  private addTerm(value: number, slot: number): void {
    this.hashA = (this.hashA + mixA(this.heap.hashOfA(value), slot)) | 0;
    this.hashB = (this.hashB + mixB(this.heap.hashOfB(value), slot)) | 0;
  }

  // ---- ranges of slots --------------------------------------------------------------------------

  /**
   * Copies slots to the next state. A recorded step does not read them, so that it also fits states
   * with other values there.
   */
  keep(offset: number, size: number): void {
    const { currentSlots, nextSlots } = this;
    if (this.reads.isBuilding) nextSlots.fill(KEPT, offset, offset + size);
    else for (let k = offset; k < offset + size; k++) nextSlots[k] = currentSlots[k] as number;
  }

  /** Declares that slots of the current state are about to be read. @returns `offset` */
  useS(offset: number, size: number): number {
    if (this.reads.isOn) for (let k = offset; k < offset + size; k++) this.reads.current(k);
    return offset;
  }

  useT(offset: number, size: number): number {
    if (this.reads.isOn) for (let k = offset; k < offset + size; k++) this.reads.next(k);
    return offset;
  }

  /**
   * Declares that variables are about to be read, in the current state and perhaps in the next one.
   */
  useVariables(variables: readonly number[], isNextRead: boolean): void {
    const { shapes, base } = this.layout;
    for (const v of variables) {
      const { k, size } = nth(shapes, v);
      if (k === 'set') this.reads.giveUp();
      this.useS(nth(base, v), size);
      if (isNextRead) this.useT(nth(base, v), size);
    }
  }

  /**
   * Whether the two states agree in these slots. A recording notes only that, and not their values.
   */
  isUnchanged(offset: number, size: number): boolean {
    const { currentSlots, nextSlots, reads } = this;
    if (size === 0) return true;
    if (reads.isOn && !reads.isBuilding)
      return reads.ask(this.sameRanges, size * currentSlots.length + offset) === TRUE;
    for (let k = offset; k < offset + size; k++) {
      if (reads.isOn && nextSlots[k] === KEPT) continue;
      if ((reads.isOn ? reads.current(k) : currentSlots[k]) !== nextSlots[k]) return false;
    }
    return true;
  }

  // ---- steps ------------------------------------------------------------------------------------

  /**
   * Encodes the step that an action has built by assigning these variables.
   * @returns the end offset
   */
  describe(variables: Int32Array, step: Int32Array, start: number): number {
    const { currentSlots, nextSlots, segmentOf, starts } = this;
    const { isBuilding } = this.reads;
    let at = start + HEAD;
    this.hashA = 0;
    this.hashB = 0;
    for (let i = 0; i < variables.length; i++) {
      const v = variables[i] as number;
      for (let k = starts[v] as number, end = starts[v + 1] as number; k < end; k++) {
        const value = nextSlots[k] as number;
        if (value === (isBuilding ? KEPT : currentSlots[k])) continue;
        step[at++] = k;
        step[at++] = value;
        this.addTerm(value, k);
      }
    }
    step[start + 1] = at - start;
    for (let i = 0; i < variables.length; i++) {
      const n = segmentOf[variables[i] as number] as number;
      if (n >= 0) at = this.describeSegment(n, step, at);
    }
    step[start] = at - start;
    step[start + 2] = this.hashA;
    step[start + 3] = this.hashB;
    return at;
  }

  private describeSegment(n: number, step: Int32Array, start: number): number {
    const segment = objectAt(this.segments, n);
    const { whole, changes } = segment;
    let at = start;
    if (whole !== NONE) this.addTerms(segment, segment.list());
    for (let c = 0; c < (whole === NONE ? segment.changed : 1); c += 2) {
      const element = whole === NONE ? (changes[c + 1] as number) : whole;
      step[at++] = n;
      step[at++] = whole === NONE ? (changes[c] as number) : NONE;
      step[at++] = element;
      if (whole === NONE && element !== NONE)
        this.addTerm(element, this.currentSlots.length + segment.variable);
    }
    return at;
  }

  /** Hands the result of a step from the current state to the sink. */
  offer(step: Int32Array, start: number): void {
    const { sink } = this;
    const { terms } = this.current;
    const slotsEnd = start + (step[start + 1] as number);
    const end = start + (step[start] as number);
    let a = (this.fingerprintA + (step[start + 2] as number)) | 0;
    let b = (this.fingerprintB + (step[start + 3] as number)) | 0;
    for (let at = start + HEAD; at < slotsEnd; at += 2) {
      const k = 2 * (step[at] as number);
      a = (a - (terms[k] as number)) | 0;
      b = (b - (terms[k + 1] as number)) | 0;
    }
    if (slotsEnd < end) {
      this.hashReplaced(step, slotsEnd, end);
      a = (a - this.hashA) | 0;
      b = (b - this.hashB) | 0;
    }
    const fresh = sink.offer(a, b);
    if (!fresh && !sink.steps) return;
    this.build(step, start + HEAD, slotsEnd, end);
    if (fresh || this.moves()) sink.take(fresh);
  }

  /** Sums the terms of the elements that a step replaces or removes. */
  private hashReplaced(step: Int32Array, from: number, end: number): void {
    this.hashA = 0;
    this.hashB = 0;
    for (let at = from; at < end; at += 3) {
      const segment = objectAt(this.segments, step[at] as number);
      const key = step[at + 1] as number;
      const old = key === NONE ? NONE : segment.element(key);
      if (key === NONE) this.addTerms(segment, segment.current);
      else if (old !== NONE) this.addTerm(old, this.currentSlots.length + segment.variable);
    }
  }

  private build(step: Int32Array, from: number, slotsEnd: number, end: number): void {
    const { currentSlots, nextSlots, changed, segments, variableOf } = this;
    this.nextVersion += 1;
    this.isGiven = false;
    for (let v = 0; v < changed.length; v++) changed[v] = 0;
    nextSlots.set(currentSlots);
    for (let at = from; at < slotsEnd; at += 2) {
      const k = step[at] as number;
      const value = step[at + 1] as number;
      if (value !== currentSlots[k]) changed[variableOf[k] as number] = 1;
      nextSlots[k] = value;
    }
    for (let i = 0; i < segments.length; i++) objectAt(segments, i).keep();
    for (let at = slotsEnd; at < end; at += 3) {
      const segment = objectAt(segments, step[at] as number);
      const key = step[at + 1] as number;
      const element = step[at + 2] as number;
      if (key === NONE) segment.replace(element);
      else segment.change(key, element);
      if (key === NONE ? !segment.isUnchanged() : segment.element(key) !== element)
        changed[segment.variable] = 1;
    }
  }
}
