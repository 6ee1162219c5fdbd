/**
 * The set of visited states that all threads share. Each state is a 64-bit fingerprint with its own
 * and its parent's number. Inserts use compare-and-swap, so exactly one thread discovers each
 * state. When memory is full, fingerprints go to sorted files and parents to a log.
 */
import { truncateSync } from 'node:fs';
import { join } from 'node:path';
import {
  CapacityError,
  exceeded,
  type Gate,
  type Known,
  type Reached,
  reserve,
  STATE_NUMBERS,
} from '../../checker/index.ts';
import { Archive, type SharedArchive } from './archive.ts';
import { readAll, withFile, writeAll } from './bytes.ts';
import { checksumOf, type SearchFile } from './checksums.ts';

/** The shared buffers, which can be sent to other threads. */
export interface SharedStates {
  /**
   * Space for hash tables of all sizes. The table with 2^k entries starts at word 2^k. The low k
   * bits of an entry are a state's place plus 1. The others are bits of its fingerprint, so that a
   * lookup rarely reads the words of another state.
   */
  readonly table: SharedArrayBuffer;
  /**
   * Three words per place: both halves of the fingerprint, and the parent's number plus 2, or 0 if
   * the place is unused.
   */
  readonly words: SharedArrayBuffer;
  readonly control: SharedArrayBuffer;
  /** How many places a thread claims at once. */
  readonly chunk: number;
  readonly archive: SharedArchive;
}

/**
 * Control words: the first unclaimed place, the table's size in bits, the number of the state at
 * place 0, and the checksum of the file `PARENTS`.
 */
const NEXT = 0;
const TABLE_BITS = 1;
const BASE = 2;
const CHECKSUM = 3;
const CONTROL_WORDS = 4;

export const WORDS = 3;
/** The file with the words of the states on disk, indexed by state number. */
export const PARENTS = 'parents';
/** Places beyond the capacity, for the last chunk that is claimed. */
const SLACK = 2 ** 16;
const MIN_TABLE_BITS = 18;
/** The maximum number of states in memory, regardless of the budget. */
const MOST_PLACES = 2 ** 27 - SLACK;
/**
 * The memory per state: its words, up to four entries in the table, as many in earlier tables, and
 * its key during sorting.
 */
const BYTES_A_STATE = WORDS * 4 + 4 * 4 + 4 * 4 + 8;

/**
 * Reserves the buffers.
 * @param bytes the memory budget for states, beyond which they go to `folder`
 */
export function reserveStates(bytes: number, folder: string, chunk: number): SharedStates {
  const places = Math.max(chunk, Math.min(MOST_PLACES, Math.floor(bytes / BYTES_A_STATE)));
  const control = new SharedArrayBuffer(CONTROL_WORDS * 4);
  new Int32Array(control)[TABLE_BITS] = MIN_TABLE_BITS;
  return {
    table: reserve(
      2 ** (Math.max(MIN_TABLE_BITS, Math.ceil(Math.log2((places + SLACK) * 2))) + 1) * 4,
    ),
    words: reserve((places + SLACK) * WORDS * 4),
    control,
    chunk,
    archive: Archive.reserve(folder),
  };
}

/** One thread's access to the visited states. */
export class KnownStates implements Known, Reached {
  private readonly shared: SharedStates;
  private readonly gate: Gate;
  private readonly control: Int32Array;
  private readonly words: Int32Array;
  readonly archive: Archive;
  private readonly capacity: number;
  private table: Int32Array = new Int32Array(0);
  private mask = 0;
  private base = 0;
  /** The range of places that this thread has claimed. */
  private next = 0;
  private limit = 0;
  private isClosed = false;

  constructor(shared: SharedStates, gate: Gate) {
    this.shared = shared;
    this.gate = gate;
    this.control = new Int32Array(shared.control);
    this.words = new Int32Array(shared.words);
    this.archive = new Archive(shared.archive);
    // The reserved buffers may be smaller than requested.
    const largest = Math.floor(Math.log2(shared.table.byteLength / 4)) - 1;
    this.capacity = Math.min(Math.floor(this.words.length / WORDS), 2 ** (largest - 1)) - SLACK;
    gate.onChange(() => this.look());
    this.look();
  }

  /** Reloads the table and the archive after another thread has changed them. */
  private look(): void {
    // The gate outlives a search that restarts with another layout, but that search's files are
    // gone.
    if (this.isClosed) return;
    this.useTable(Atomics.load(this.control, TABLE_BITS));
    const base = Atomics.load(this.control, BASE);
    if (base !== this.base) {
      this.base = base;
      this.next = 0;
      this.limit = 0;
    }
    this.archive.look();
  }

  private useTable(bits: number): void {
    this.table = new Int32Array(this.shared.table, 2 ** bits * 4, 2 ** bits);
    this.mask = (1 << bits) - 1;
  }

  add(a: number, b: number, parent: number): number {
    return this.find(a, b) >= 0 || this.archive.has(a, b) ? -1 : this.insert(a, b, parent);
  }

  /** Whether a nonzero entry of the table stands for this fingerprint. */
  private matches(entry: number, a: number, b: number): boolean {
    const { words, mask } = this;
    const o = ((entry & mask) - 1) * WORDS;
    return ((entry ^ b) & ~mask) === 0 && words[o] === a && words[o + 1] === b;
  }

  private insert(a: number, b: number, parent: number): number {
    // Another thread may have grown the table or moved states to disk, so the lookup is repeated.
    if (this.gate.poll()) return this.add(a, b, parent);
    if (this.next === this.limit && this.takePlaces()) return this.add(a, b, parent);
    const { table, words, mask, next } = this;
    const at = next * WORDS;
    words[at] = a;
    words[at + 1] = b;
    words[at + 2] = parent + 2;
    let s = (a ^ (b << 7)) & mask;
    for (;;) {
      const entry = Atomics.compareExchange(table, s, 0, (b & ~mask) | (next + 1));
      if (entry === 0) {
        this.next += 1;
        return this.base + next;
      }
      if (this.matches(entry, a, b)) break;
      s = (s + 1) & mask;
    }
    words[at + 2] = 0;
    return -1;
  }

  /**
   * Claims places for this thread. Returns true if it had to grow the table or move states to disk
   * instead, or if another thread claimed the same places first.
   */
  private takePlaces(): boolean {
    const next = Atomics.load(this.control, NEXT);
    const full = (): boolean => Atomics.load(this.control, NEXT) >= this.capacity;
    const crowded = (): boolean => Atomics.load(this.control, NEXT) * 2 > this.mask;
    if (full()) {
      this.gate.alone(full, () => this.toDisk());
      return true;
    }
    if (crowded()) {
      this.gate.alone(crowded, () => this.growTable());
      return true;
    }
    const limit = next + this.shared.chunk;
    if (this.base + limit > STATE_NUMBERS.most) throw exceeded(STATE_NUMBERS);
    if (Atomics.compareExchange(this.control, NEXT, next, limit) !== next) return true;
    this.next = next;
    this.limit = limit;
    return false;
  }

  private growTable(): void {
    const bits = Atomics.load(this.control, TABLE_BITS) + 1;
    this.useTable(bits);
    this.enterAll();
    Atomics.store(this.control, TABLE_BITS, bits);
  }

  /** Inserts all states in memory into an empty table. */
  private enterAll(): void {
    const { table, words, mask } = this;
    const end = Atomics.load(this.control, NEXT);
    for (let place = 0; place < end; place++) {
      const o = place * WORDS;
      if (words[o + 2] === 0) continue;
      const b = words[o + 1] as number;
      let s = ((words[o] as number) ^ (b << 7)) & mask;
      while (table[s] !== 0) s = (s + 1) & mask;
      table[s] = (b & ~mask) | (place + 1);
    }
  }

  /** Writes all states to disk and forgets them. */
  private toDisk(): void {
    const { words, control } = this;
    const places = Atomics.load(control, NEXT);
    this.archive.add(keysOf(words, places));
    const used = words.subarray(0, places * WORDS);
    withFile(this.logPath(), 'a', (log) => writeAll(log, used));
    Atomics.store(control, CHECKSUM, checksumOf(used, Atomics.load(control, CHECKSUM)));
    used.fill(0);
    this.table.fill(0);
    Atomics.store(control, NEXT, 0);
    Atomics.add(control, BASE, places);
  }

  private logPath(): string {
    return join(this.shared.archive.folder, PARENTS);
  }

  /** Searches only the states in memory. */
  find(a: number, b: number): number {
    const { table, mask } = this;
    for (let s = (a ^ (b << 7)) & mask; ; s = (s + 1) & mask) {
      const entry = table[s] as number;
      if (entry === 0) return -1;
      if (this.matches(entry, a, b)) return this.base + (entry & mask) - 1;
    }
  }

  fingerprintA(n: number): number {
    return this.wordsOf(n)[0] as number;
  }

  fingerprintB(n: number): number {
    return this.wordsOf(n)[1] as number;
  }

  /** The number of the state's parent, or -1 for an initial state. */
  parentOf(n: number): number {
    return (this.wordsOf(n)[2] as number) - 2;
  }

  path(n: number): number[] {
    const out: number[] = [];
    for (let i = n; i >= 0; i = this.parentOf(i)) out.push(i);
    return out.reverse();
  }

  private wordsOf(n: number): Int32Array {
    if (n >= this.base)
      return this.words.subarray((n - this.base) * WORDS, (n - this.base + 1) * WORDS);
    const found = new Int32Array(WORDS);
    withFile(this.logPath(), 'r', (log) => readAll(log, found, n * WORDS * 4));
    return found;
  }

  /** Bytes in memory. */
  bytes(): number {
    return (
      Atomics.load(this.control, NEXT) * WORDS * 4 +
      this.table.byteLength * 2 +
      this.archive.bytes()
    );
  }

  /** Bytes on disk. */
  diskBytes(): number {
    return this.base * WORDS * 4 + this.archive.diskBytes();
  }

  /** A view of the states in memory, for a checkpoint. The other states are already in files. */
  image(): StatesImage {
    const places = Atomics.load(this.control, NEXT);
    return {
      base: this.base,
      bits: Atomics.load(this.control, TABLE_BITS),
      words: this.words.subarray(0, places * WORDS),
    };
  }

  /** The files that hold the states which are not in memory. */
  files(): readonly SearchFile[] {
    const sum = { bytes: this.base * WORDS * 4, checksum: Atomics.load(this.control, CHECKSUM) };
    const log = this.base === 0 ? [] : [{ name: PARENTS, path: this.logPath(), ...sum }];
    return [...log, ...this.archive.list()];
  }

  /** Whether a file name belongs to `files`. */
  isFile(name: string): boolean {
    return name === PARENTS || Archive.isFile(name);
  }

  /**
   * Restores an image into an empty set. The archive's files must exist.
   * @throws CapacityError if the image exceeds the memory budget
   */
  restore(
    image: StatesImage,
    archive: readonly number[],
    checksumFor: (file: string) => number,
  ): void {
    if (
      image.words.length / WORDS > this.capacity + SLACK ||
      2 ** (image.bits + 1) * 4 > this.shared.table.byteLength
    )
      throw new CapacityError(
        'the states of the checkpoint need more memory than is given (--memory)',
      );
    this.archive.restore(archive, checksumFor);
    this.words.set(image.words);
    if (image.base > 0) {
      // The log may have grown after the checkpoint was saved.
      truncateSync(this.logPath(), image.base * WORDS * 4);
      Atomics.store(this.control, CHECKSUM, checksumFor(PARENTS));
    }
    Atomics.store(this.control, NEXT, image.words.length / WORDS);
    Atomics.store(this.control, BASE, image.base);
    Atomics.store(this.control, TABLE_BITS, image.bits);
    this.look();
    this.enterAll();
  }

  close(): void {
    this.isClosed = true;
    this.archive.close();
  }
}

/** The states in memory. */
export interface StatesImage {
  readonly base: number;
  readonly bits: number;
  readonly words: Int32Array;
}

/** Returns the fingerprints at the first `places` places as 64-bit numbers. */
function keysOf(words: Int32Array, places: number): BigUint64Array {
  const pairs = new Int32Array(places * 2);
  let n = 0;
  for (let place = 0; place < places; place++) {
    const o = place * WORDS;
    if (words[o + 2] === 0) continue;
    pairs[n++] = words[o + 1] as number;
    pairs[n++] = words[o] as number;
  }
  return new BigUint64Array(pairs.buffer, 0, n / 2);
}
