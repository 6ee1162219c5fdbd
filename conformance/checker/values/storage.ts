/**
 * The storage of the heap: every value is interned once (hash-consing), so equal values have equal
 * ids and equality is `===`.
 *
 * Layout: one array of words. A value with id `i` is the block at `arena[2 * i]`: four words (the
 * header, which is `length << HEADER_BITS | kind`; the slot hash; the two halves of the content
 * hash), then its payload, filled up to a multiple of four words. So the id leads straight to
 * everything that is known about the value, mostly within one cache line.
 *
 * The slot hash is computed from the ids in the payload: it is cheap, finds the value in the intern
 * table, and depends on the order in which values came in. The content hash is the same in every
 * run and in every worker. Both are sums of a contribution for each word: so EXCEPT and Append
 * update the slot hash by the difference, and the content hash of a set or a function does not
 * depend on the order of its elements.
 */

import { ARRAY_WORDS, type Capacity, exceeded, PENDING_PARTS } from '../common/capacity.ts';
import { TlaError } from '../common/errors.ts';
import {
  BLOCK,
  HEADER_BITS,
  type Id,
  K_BOOL,
  K_INT,
  K_LAZY,
  K_LONG,
  K_MODEL,
  K_SEQ,
  K_SET,
  K_STR,
  KIND_MASK,
} from './kinds.ts';
import {
  ARENA_TOP,
  Gate,
  reserveValues,
  type SharedValues,
  TABLE_BITS,
  UNSETTLED,
  VALUES,
} from './shared.ts';
import type { Thresholds } from './thresholds.ts';

// The mixing functions of the two hashes (see store.ts).

export const POSITION: number = 0x9e3779b1 | 0;
export const HEADER_MIX = 0x27d4eb2f;
export const FIBONACCI: number = 0x9e3779b1 | 0;

/**
 * The contribution of one payload word to the slot hash; `salt` is the position times POSITION, or
 * 0 in sets.
 */
export function slotMix(word: number, salt: number): number {
  const x = Math.imul(word ^ salt, 0x85ebca6b);
  const y = Math.imul(x ^ (x >>> 15), 0xc2b2ae35);
  return y ^ (y >>> 13);
}

/** Mixes the bits of a 32-bit integer. Different inputs give different results. */
export function spread(n: number): number {
  let x = Math.imul(n ^ (n >>> 16), 0x85ebca6b);
  x = Math.imul(x ^ (x >>> 13), 0xc2b2ae35);
  return x ^ (x >>> 16);
}

/**
 * Copies an array into one of twice the length, or of the greatest length that is allowed.
 * @throws CapacityError if it has that length already
 */
export function doubled(a: Int32Array, capacity: Capacity = ARRAY_WORDS): Int32Array<ArrayBuffer> {
  if (a.length >= capacity.most) throw exceeded(capacity);
  const b = new Int32Array(Math.min(a.length * 2, capacity.most));
  b.set(a);
  return b;
}

/** The array itself if it has this index, and otherwise a copy with room to spare. */
export function withRoom(words: Int32Array, index: number): Int32Array {
  if (index < words.length) return words;
  if (index >= ARRAY_WORDS.most) throw exceeded(ARRAY_WORDS);
  const larger = new Int32Array(Math.min(2 * index + 64, ARRAY_WORDS.most));
  larger.set(words);
  return larger;
}

/** Throws an evaluation error. The caller of the heap adds the location. */
export function fail(message: string): never {
  throw new TlaError('evaluation', message);
}

/** The words of a block with a payload of `n` words. */
function blockWords(n: number): number {
  return BLOCK + ((n + BLOCK - 1) & -BLOCK);
}

function full(): never {
  fail(
    'The values of this model do not fit into the memory that is reserved for them, at most 4 GiB.',
  );
}

/** The arena is not grown beyond this many words (4 GiB). */
const MAX_WORDS = 2 ** 30;

/** Words of the arena that a thread takes for itself at once, where the arena is shared. */
const CHUNK = 1 << 12;
/** The first shared table has at least 2^14 pairs. */
const MIN_TABLE_BITS = 14;

/** Storage, interning and the building stack. */
export abstract class HeapStorage {
  protected readonly thresholds: Thresholds;
  /** All values. Replaced when it grows: read it again after every call that can create a value. */
  arena: Int32Array;
  /** The number of values, without those that other threads have created. */
  count = 0;

  /**
   * The building stack. Replaced when it grows. After an error that escapes, set `sp` back to 0 (or
   * to the saved mark).
   */
  st: Int32Array;
  sp = 0;

  /** The texts of strings and model values, whose payload is the index in here. */
  protected readonly names: string[] = [];

  private top = 0;
  /** The intern table, with open addressing. Each entry is a slot hash and an id + 2. */
  protected table: Int32Array = new Int32Array(1 << 6);
  protected tableMask: number = (1 << 6) - 1;
  protected tableShift: number = 32 - 5;
  private outA = 0;
  private outB = 0;
  /**
   * Values that contain a set which cannot be enumerated, such as [a |-> Nat]. Nearly always empty.
   */
  protected readonly unsettled: Set<Id> = new Set();
  /** Whether any such value has been created. No state may contain one. */
  protected unlisted = false;
  /**
   * Set if the values are shared between threads. Then `top` and `limit` bound this thread's part
   * of the arena.
   */
  protected shared:
    | { readonly buffers: SharedValues; readonly control: Int32Array; readonly gate: Gate }
    | undefined;
  private limit = 0;
  /** True while this thread's part is the whole rest of a shared arena. */
  private ownsRest = false;

  /** @param buffers the shared values of another thread, to attach to */
  constructor(buffers: SharedValues | undefined, thresholds: Thresholds) {
    this.thresholds = thresholds;
    this.arena = new Int32Array(thresholds.initialWords);
    this.st = new Int32Array(thresholds.initialWords);
    if (buffers !== undefined) {
      this.attach(buffers);
      return;
    }
    // FALSE and TRUE are the first two blocks: ids 0 and 2. They have no payload.
    for (let truth = 0; truth < 2; truth++) {
      this.arena[this.top] = K_BOOL;
      this.arena[this.top + 2] = spread(truth + 0x165667b1);
      this.arena[this.top + 3] = spread(truth + 0x3d4d51cb);
      this.top += BLOCK;
      this.count++;
    }
  }

  /** Static, because the members of a heap are part of the published interface. */
  static thresholdsOf(heap: HeapStorage): Thresholds {
    return heap.thresholds;
  }

  /** Whether no value so far contains a set or function that cannot be listed. */
  static isListed(heap: HeapStorage): boolean {
    return !heap.unlisted;
  }

  // ---- access -----------------------------------------------------------------------------------

  kind(id: Id): number {
    return (id & 1) !== 0 ? K_INT : (this.arena[id << 1] as number) & KIND_MASK;
  }

  /** The kind of a value that is not a small integer. */
  protected kindOf(id: Id): number {
    return (this.arena[id << 1] as number) & KIND_MASK;
  }

  /**
   * Start of the payload in `arena`. The elements of an explicit set, and of a sequence, are
   * `arena[offset .. offset + size)`.
   */
  offset(id: Id): number {
    return (id << 1) + BLOCK;
  }

  /**
   * The number of payload words. For a set or sequence it is the number of elements, and for other
   * functions the number of values plus one.
   */
  protected words(id: Id): number {
    return (this.arena[id << 1] as number) >>> HEADER_BITS;
  }

  /** Word `i` of the payload. */
  protected part(id: Id, i: number): Id {
    return this.arena[(id << 1) + BLOCK + i] as number;
  }

  /** One half of the content hash: the same in every run and every heap. */
  hashOfA(id: Id): number {
    return (id & 1) !== 0 ? spread(id ^ 0x3c6ef372) : (this.arena[(id << 1) + 2] as number);
  }

  /** The other half. */
  hashOfB(id: Id): number {
    return (id & 1) !== 0 ? spread(id ^ 0x1b56c4e9) : (this.arena[(id << 1) + 3] as number);
  }

  /** Whether every set in the value can be enumerated. Only such values may be in a state. */
  isSettled(id: Id): boolean {
    if ((id & 1) !== 0) return true;
    if (this.kindOf(id) >= K_LAZY) return false;
    const { shared } = this;
    if (shared === undefined) return this.unsettled.size === 0 || !this.unsettled.has(id);
    // Another thread may have made the value.
    return (
      shared.control[UNSETTLED] === 0 ||
      this.kindOf(id) < K_SET ||
      this.partsSettled(this.offset(id), this.words(id))
    );
  }

  /** The bytes that values take. */
  bytes(): number {
    const { shared } = this;
    if (shared === undefined)
      return this.arena.byteLength + this.table.byteLength + this.st.byteLength;
    // The earlier, smaller tables add up to the size of the current one.
    return this.extent() * 4 + this.table.byteLength * 2;
  }

  /** Words of the arena that are in use: the offset of every value lies below. */
  protected extent(): number {
    return this.shared === undefined ? this.top : Atomics.load(this.shared.control, ARENA_TOP);
  }

  // ---- sharing ----------------------------------------------------------------------------------

  /**
   * Moves the values to shared memory, where other threads can attach to them. A thread must enter
   * the gate before it creates values, and this thread enters it here.
   * @param bytes the maximum size
   */
  share(bytes: number): SharedValues {
    if (this.shared !== undefined) return this.shared.buffers;
    const buffers = reserveValues(bytes);
    const control = new Int32Array(buffers.control);
    new Int32Array(buffers.arena).set(this.arena.subarray(0, this.top));
    let bits = MIN_TABLE_BITS;
    while (2 ** bits * 2 < this.table.length) bits += 1;
    control[ARENA_TOP] = this.top;
    control[VALUES] = this.count;
    control[TABLE_BITS] = bits;
    control[UNSETTLED] = this.unsettled.size;
    const old = this.table;
    const gate = this.attach(buffers);
    this.enterAll(old);
    this.shareNames();
    gate.enter();
    return buffers;
  }

  /** Moves the names to shared memory too. */
  protected abstract shareNames(): void;

  /** The gate of shared values. */
  get gate(): Gate | undefined {
    return this.shared?.gate;
  }

  /** The buffers of shared values. */
  get buffers(): SharedValues | undefined {
    return this.shared?.buffers;
  }

  private attach(buffers: SharedValues): Gate {
    const gate = new Gate(buffers.gate);
    const control = new Int32Array(buffers.control);
    this.shared = { buffers, control, gate };
    this.arena = new Int32Array(buffers.arena);
    this.top = 0;
    this.limit = 0;
    const look = (): void => this.useTable(buffers, Atomics.load(control, TABLE_BITS));
    gate.onChange(look);
    look();
    return gate;
  }

  private useTable(buffers: SharedValues, bits: number): void {
    this.table = new Int32Array(buffers.table, 2 ** (bits + 1) * 4, 2 ** (bits + 1));
    this.tableMask = this.table.length - 1;
    this.tableShift = 32 - bits;
  }

  /**
   * Like `create`, for a shared heap. If two threads create the same value, the first one's id
   * wins.
   */
  protected createShared(
    shared: NonNullable<HeapStorage['shared']>,
    header: number,
    base: number,
    hash: number,
  ): Id {
    const { control, gate } = shared;
    gate.poll();
    if (Atomics.load(control, VALUES) * 3 > this.tableMask) {
      gate.alone(
        () => Atomics.load(control, VALUES) * 3 > this.tableMask,
        () => this.growShared(shared.buffers, control),
      );
    }
    const n = header >>> HEADER_BITS;
    const at = this.allotShared(control, n);
    this.fill(at, header, base, hash);
    const id = this.claim(at >> 1);
    if (id !== at >> 1) {
      // The block was never published, so its space can be reused.
      this.top = at;
      return id;
    }
    Atomics.add(control, VALUES, 1);
    this.count++;
    const kind = header & KIND_MASK;
    if (kind >= K_SET && kind < K_LAZY && !this.partsSettled(at + BLOCK, n))
      Atomics.add(control, UNSETTLED, 1);
    return id;
  }

  private growShared(buffers: SharedValues, control: Int32Array): void {
    const old = this.table;
    const bits = Atomics.load(control, TABLE_BITS) + 1;
    if (2 ** (bits + 2) * 4 > buffers.table.byteLength) full();
    Atomics.store(control, TABLE_BITS, bits);
    this.useTable(buffers, bits);
    this.enterAll(old);
  }

  private allotShared(control: Int32Array, n: number): number {
    const need = blockWords(n);
    if (this.top + need > this.limit) {
      if (this.ownsRest) full();
      const size = Math.max(CHUNK, need);
      // A refused request must leave the counter alone, or repeated requests would make it wrap.
      let start: number;
      do {
        start = Atomics.load(control, ARENA_TOP);
        if (start + size > this.arena.length) full();
      } while (Atomics.compareExchange(control, ARENA_TOP, start, start + size) !== start);
      this.top = start;
      this.limit = start + size;
    }
    const at = this.top;
    this.top += need;
    return at;
  }

  /**
   * Publishes a complete block in the shared table.
   * @returns its id, or the id of an equal value that is already there
   */
  private claim(id: Id): Id {
    const { arena, table, tableMask } = this;
    const at = id << 1;
    const header = arena[at] as number;
    const hash = arena[at + 1] as number;
    const n = header >>> HEADER_BITS;
    let s = (Math.imul(hash, FIBONACCI) >>> this.tableShift) << 1;
    for (;;) {
      // An entry's hash is written after its id, so compare the hash in the block instead.
      const entry = Atomics.compareExchange(table, s + 1, 0, id + 2);
      if (entry === 0) {
        Atomics.store(table, s, hash);
        return id;
      }
      const o = (entry - 2) << 1;
      if (arena[o] === header && arena[o + 1] === hash) {
        let i = BLOCK;
        while (i < n + BLOCK && arena[o + i] === arena[at + i]) i++;
        if (i === n + BLOCK) return entry - 2;
      }
      s = (s + 2) & tableMask;
    }
  }

  // ---- building ---------------------------------------------------------------------------------

  /** Marks the start of a new value on the building stack. */
  begin(): number {
    return this.sp;
  }

  push(id: Id): void {
    if (this.sp === this.st.length) this.st = doubled(this.st, PENDING_PARTS);
    this.st[this.sp++] = id;
  }

  /** Makes room for `n` more words on the stack. */
  protected reserve(n: number): void {
    while (this.sp + n > this.st.length) this.st = doubled(this.st, PENDING_PARTS);
  }

  /** Pushes the payload words `from .. to - 1` of a value. */
  protected pushParts(id: Id, from: number, to: number): void {
    this.reserve(to - from);
    const { st, arena } = this;
    const o = this.offset(id);
    let { sp } = this;
    for (let i = from; i < to; i++) st[sp++] = arena[o + i] as number;
    this.sp = sp;
  }

  /** Writes the block at `at`: header, hashes, and the payload from `st[base ..]`. */
  protected fill(at: number, header: number, base: number, hash: number): void {
    const { arena, st } = this;
    const n = header >>> HEADER_BITS;
    const o = at + BLOCK;
    for (let i = 0; i < n; i++) arena[o + i] = st[base + i] as number;
    this.hashContent(header & KIND_MASK, o, n);
    arena[at] = header;
    arena[at + 1] = hash;
    arena[at + 2] = this.outA;
    arena[at + 3] = this.outB;
  }

  /** A fresh block for a payload of `n` words. */
  protected allot(n: number): number {
    const at = this.top;
    const end = at + blockWords(n);
    while (end > this.arena.length) {
      if (this.arena.length >= MAX_WORDS) fail('The values of this model do not fit into 4 GiB.');
      this.arena = doubled(this.arena);
    }
    this.top = end;
    return at;
  }

  protected partsSettled(o: number, n: number): boolean {
    for (let i = 0; i < n; i++) if (!this.isSettled(this.arena[o + i] as number)) return false;
    return true;
  }

  protected enter(hash: number, entry: number): void {
    const { table, tableMask } = this;
    let s = (Math.imul(hash, FIBONACCI) >>> this.tableShift) << 1;
    while (table[s + 1] !== 0) s = (s + 2) & tableMask;
    table[s] = hash;
    table[s + 1] = entry;
  }

  protected growTable(): void {
    const old = this.table;
    this.table = new Int32Array(old.length * 2);
    this.tableMask = this.table.length - 1;
    this.tableShift--;
    this.enterAll(old);
  }

  private enterAll(old: Int32Array): void {
    for (let s = 0; s < old.length; s += 2) {
      const entry = old[s + 1] as number;
      if (entry !== 0) this.enter(old[s] as number, entry);
    }
  }

  // ---- discarding -------------------------------------------------------------------------------

  /**
   * Runs `work`, and then forgets the values that it has created. Their ids will be used again, so
   * nothing outside the heap may keep one. Other threads wait meanwhile, or they could find them.
   */
  static discarding(heap: HeapStorage, work: () => void): void {
    const { shared } = heap;
    if (shared === undefined || heap.ownsRest) return heap.discardAfter(work);
    shared.gate.alone(
      () => true,
      () => {
        const { top, limit } = heap;
        heap.top = Atomics.load(shared.control, ARENA_TOP);
        heap.limit = heap.arena.length;
        heap.ownsRest = true;
        try {
          heap.discardAfter(work);
        } finally {
          [heap.top, heap.limit, heap.ownsRest] = [top, limit, false];
        }
      },
    );
  }

  private discardAfter(work: () => void): void {
    const { top, count } = this;
    try {
      work();
    } finally {
      this.discard((id) => (id & 1) === 0 && id >= top >> 1);
      for (let at = top; at < this.top; at += blockWords(this.words(at >> 1)))
        this.withdraw(at >> 1);
      if (this.shared !== undefined) Atomics.sub(this.shared.control, VALUES, this.count - count);
      // A checkpoint compares whole words, including those that fill up a block.
      this.arena.fill(0, top, this.top);
      [this.top, this.count] = [top, count];
    }
  }

  /** Each layer of the heap must remove the discarded values from its caches. */
  protected discard(isGone: (id: Id) => boolean): void {
    for (const id of this.unsettled) if (isGone(id)) this.unsettled.delete(id);
  }

  /** Takes a value out of the intern table, and moves later entries up to close the gap. */
  private withdraw(id: Id): void {
    const { table, tableMask, tableShift } = this;
    const homeOf = (hash: number): number => (Math.imul(hash, FIBONACCI) >>> tableShift) << 1;
    let gap = homeOf(this.arena[(id << 1) + 1] as number);
    while (table[gap + 1] !== id + 2) gap = (gap + 2) & tableMask;
    for (let s = (gap + 2) & tableMask; table[s + 1] !== 0; s = (s + 2) & tableMask) {
      if (((s - homeOf(table[s] as number)) & tableMask) < ((s - gap) & tableMask)) continue;
      table[gap] = table[s] as number;
      table[gap + 1] = table[s + 1] as number;
      gap = s;
    }
    table[gap] = 0;
    table[gap + 1] = 0;
  }

  // ---- content hashes ---------------------------------------------------------------------------

  /** Leaves the content hash of the payload `arena[o .. o + n)` in `outA`, `outB`. */
  private hashContent(kind: number, o: number, n: number): void {
    const { arena } = this;
    this.outA = spread(kind + 0x51ed2705);
    this.outB = spread(kind + 0x2545f491);
    if (kind < K_SET) {
      this.hashScalar(kind, arena[o] as number);
    } else if (kind === K_SET) {
      for (let i = 0; i < n; i++) this.mixIn(arena[o + i] as number, 0x632be5ab, 0x1d872b41);
    } else if (kind === K_SEQ || kind >= K_LONG) {
      for (let i = 0; i < n; i++)
        this.mixIn(
          arena[o + i] as number,
          Math.imul(i + 1, POSITION),
          Math.imul(i + 1, HEADER_MIX),
        );
    } else {
      const keys = this.offset(arena[o] as number);
      for (let i = 1; i < n; i++) {
        const key = arena[keys + i - 1] as number;
        this.mixIn(
          arena[o + i] as number,
          Math.imul(this.hashOfA(key), 0x9e3779b1),
          Math.imul(this.hashOfB(key), 0x85ebca77),
        );
      }
    }
  }

  private hashScalar(kind: number, word: number): void {
    if (kind === K_STR || kind === K_MODEL) {
      const text = this.names[word] ?? '';
      let a = this.outA;
      let b = this.outB;
      for (let i = 0; i < text.length; i++) {
        const unit = text.charCodeAt(i);
        a = Math.imul(a ^ unit, 0x01000193);
        b = Math.imul(b + unit, 0x5bd1e995) ^ (b >>> 15);
      }
      this.outA = spread(a ^ text.length);
      this.outB = spread(b + Math.imul(a, POSITION));
    } else {
      this.outA = spread(word ^ this.outA);
      this.outB = spread(word + this.outB);
    }
  }

  /**
   * Adds the contribution of a part under a key: a bijection of its 64 bits (three Feistel rounds),
   * so that two parts that agree in one half of the hash still differ in both halves afterwards.
   */
  private mixIn(part: Id, keyA: number, keyB: number): void {
    let u = (this.hashOfA(part) + keyA) | 0;
    let v = (this.hashOfB(part) + keyB) | 0;
    let f = Math.imul(u ^ (u >>> 16), 0x85ebca6b);
    v = (v + (f ^ (f >>> 15))) | 0;
    f = Math.imul(v ^ (v >>> 16), 0xc2b2ae35);
    u = (u + (f ^ (f >>> 13))) | 0;
    f = Math.imul(u ^ (u >>> 15), 0x27d4eb2f);
    v = (v + (f ^ (f >>> 16))) | 0;
    this.outA = (this.outA + u) | 0;
    this.outB = (this.outB + v) | 0;
  }
}
