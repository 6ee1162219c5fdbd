/**
 * Puts a heap's arena, intern table and names in shared memory, so that an id means the same value
 * in every thread. Buffers are reserved at their maximum size, because the system allocates only
 * the pages that are touched.
 */

// The gate is a stop-the-world lock. A thread that must replace a shared structure closes it, works
// alone, and reopens it. The other threads poll the gate at safe points, which costs one read, and
// then reload the structures.

/**
 * The gate's words: whether it is closed, the number of threads inside, and the number of
 * replacements.
 */
const CLOSED = 0;
const INSIDE = 1;
const EPOCH = 2;
/** Bytes of a gate. */
const GATE_BYTES = 12;
/** A waiting thread rechecks the gate after this many milliseconds. */
const LOOK = 100;

export class Gate {
  private readonly words: Int32Array;
  private readonly refreshers: (() => void)[] = [];
  private epoch = 0;
  /** True while this thread works alone. */
  private isAlone = false;

  /** @param buffer of GATE_BYTES, the same one in all threads */
  constructor(buffer: SharedArrayBuffer) {
    this.words = new Int32Array(buffer);
  }

  /** `refresh` is called whenever a structure may have been replaced. */
  onChange(refresh: () => void): void {
    this.refreshers.push(refresh);
  }

  /** The thread begins to use the structures; it waits while another one works alone. */
  enter(): void {
    const { words } = this;
    for (;;) {
      while (Atomics.load(words, CLOSED) !== 0) Atomics.wait(words, CLOSED, 1, LOOK);
      Atomics.add(words, INSIDE, 1);
      if (Atomics.load(words, CLOSED) === 0) break;
      this.leave();
    }
    this.refresh();
  }

  /** The thread does not use the structures until it enters again. */
  leave(): void {
    Atomics.sub(this.words, INSIDE, 1);
    Atomics.notify(this.words, INSIDE);
  }

  /**
   * A safe point, at which a thread that asked for exclusive access may run.
   * @returns whether one did, in which case structures may have been replaced
   */
  poll(): boolean {
    if (this.words[CLOSED] === 0 || this.isAlone) return false;
    this.leave();
    this.enter();
    return true;
  }

  /**
   * Waits until no other thread is inside, then runs `work`. Call it from inside, at a safe point.
   * @param needed is checked again after the wait, because another thread may have done the work
   */
  alone(needed: () => boolean, work: () => void): void {
    const { words } = this;
    if (this.isAlone) return needed() ? work() : undefined;
    for (;;) {
      if (!needed()) return;
      if (Atomics.compareExchange(words, CLOSED, 0, 1) === 0) break;
      this.poll();
    }
    Atomics.sub(words, INSIDE, 1);
    try {
      for (let n = Atomics.load(words, INSIDE); n !== 0; n = Atomics.load(words, INSIDE))
        Atomics.wait(words, INSIDE, n, LOOK);
      this.refresh();
      this.isAlone = true;
      if (needed()) work();
    } finally {
      this.isAlone = false;
      // Work that fails may have replaced a structure too.
      Atomics.add(words, EPOCH, 1);
      Atomics.add(words, INSIDE, 1);
      Atomics.store(words, CLOSED, 0);
      Atomics.notify(words, CLOSED);
    }
    this.refresh();
  }

  private refresh(): void {
    const now = Atomics.load(this.words, EPOCH);
    if (now === this.epoch) return;
    this.epoch = now;
    for (const refresh of this.refreshers) refresh();
  }
}

/** The buffers of a shared heap. They can be sent to other threads. */
export interface SharedValues {
  readonly arena: SharedArrayBuffer;
  /** Room for intern tables of all sizes: the one with 2^k pairs begins at word 2^(k+1). */
  readonly table: SharedArrayBuffer;
  /** Texts of names, in the order of their numbers. */
  readonly names: SharedArrayBuffer;
  readonly control: SharedArrayBuffer;
  readonly gate: SharedArrayBuffer;
}

/** Offsets in the control buffer. */
export const ARENA_TOP = 0;
export const VALUES = 1;
export const TABLE_BITS = 2;
export const UNSETTLED = 3;
export const NAMES_LOCK = 4;
export const NAMES_END = 5;
export const CONTROL_WORDS = 8;

/** The largest buffer in bytes: 4 GiB minus a page, to stay within the limit of typed arrays. */
const MOST = 2 ** 32 - 4096;
const LEAST = 2 ** 24;
const NAMES_BYTES = 2 ** 26;

/**
 * Allocates shared memory. If the system refuses, it halves the size and tries again.
 * @param bytes the size to try first
 */
export function reserve(bytes: number): SharedArrayBuffer {
  for (let size = Math.min(bytes, MOST); ; size = Math.floor(size / 8192) * 4096) {
    try {
      return new SharedArrayBuffer(size);
    } catch (error) {
      if (!(error instanceof RangeError) || size <= LEAST) throw error;
    }
  }
}

/**
 * Allocates the empty buffers of a shared heap.
 * @param bytes the size of the arena, and also of the space for tables
 */
export function reserveValues(bytes: number): SharedValues {
  return {
    arena: reserve(bytes),
    table: reserve(bytes),
    names: reserve(NAMES_BYTES),
    control: new SharedArrayBuffer(CONTROL_WORDS * 4),
    gate: new SharedArrayBuffer(GATE_BYTES),
  };
}

/** The used parts of a shared heap's buffers. */
export interface ValuesImage {
  readonly control: Int32Array;
  readonly arena: Int32Array;
  readonly table: Int32Array;
  readonly names: Int32Array;
}

/** Returns views of the current values. No other thread may add values meanwhile. */
export function imageOf(values: SharedValues): ValuesImage {
  const control = new Int32Array(values.control);
  const bits = control[TABLE_BITS] ?? 0;
  return {
    control,
    arena: new Int32Array(values.arena, 0, control[ARENA_TOP]),
    table: new Int32Array(values.table, 2 ** (bits + 1) * 4, 2 ** (bits + 1)),
    names: new Int32Array(values.names, 0, control[NAMES_END]),
  };
}

/**
 * Replaces the heap's values by saved values. They must start with the current values, so that
 * those keep their ids.
 * @param fill reads a saved array in place, because a copy would count against the memory limit
 * @returns false if they do not, and the heap is then unusable
 */
export function restoreValues(
  values: SharedValues,
  control: Int32Array,
  fill: (name: keyof ValuesImage, into: Int32Array) => void,
): boolean {
  const before = imageOf(values);
  const arena = before.arena.slice();
  const names = before.names.slice();
  before.control.set(control);
  const after = imageOf(values);
  for (const name of ['arena', 'table', 'names'] as const) fill(name, after[name]);
  return isPrefix(arena, after.arena) && isPrefix(names, after.names);
}

function isPrefix(short: Int32Array, long: Int32Array): boolean {
  return short.every((word, i) => long[i] === word);
}

/** Runs `work` while holding a lock. The lock is the element `lock` of `words`. */
export function locked<T>(words: Int32Array, lock: number, work: () => T): T {
  while (Atomics.compareExchange(words, lock, 0, 1) !== 0) Atomics.wait(words, lock, 1, 10);
  try {
    return work();
  } finally {
    Atomics.store(words, lock, 0);
    Atomics.notify(words, lock, 1);
  }
}
