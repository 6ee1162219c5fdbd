/**
 * Stores fingerprints on disk, in sorted files. Each file has a Bloom filter and a page index in
 * shared memory. The filters reject almost every unknown fingerprint, and a known one costs one
 * page read. When there are many files, they are merged into one.
 *
 * A fingerprint is stored as eight bytes, second half first. On a little-endian machine that is a
 * 64-bit integer with the first half on top.
 *
 * A lookup tests no checksum, because that would cost as much as the read. Instead, each file is
 * verified as a whole after its last use: when it is merged, or before the verdict.
 */
import { closeSync, mkdirSync, openSync, readSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { exceeded, reserve } from '../../checker/index.ts';
import { readAll, withFile, writeAll } from './bytes.ts';
import { checksumOf, readingBack, type SearchFile, verifyFiles } from './checksums.ts';

/** The shared buffers, which can be sent to other threads. */
export interface SharedArchive {
  readonly folder: string;
  /** Filters and indexes. */
  readonly memory: SharedArrayBuffer;
  /**
   * The number of files, the next file's name and the used part of `memory`, followed by one record
   * per file.
   */
  readonly control: SharedArrayBuffer;
}

const PREFIX = 'fingerprints-';

const FILES = 0;
const NEXT_NAME = 1;
const USED = 2;
const FIRST_RECORD = 3;
/**
 * The words in a record: the file's name, its number of fingerprints, the filter's offset and block
 * count, the index's offset, and the file's checksum.
 */
const RECORD = 6;
/** When there are this many files, the next `add` merges them. */
const MOST_FILES = 8;

/** Fingerprints per page. The index stores the upper half of each page's first fingerprint. */
const PAGE = 512;
/** Words per filter block. All bits of a fingerprint are in one block. */
const BLOCK = 16;
const BITS_A_KEY = 12;
const PROBES = 5;
/** Bytes that are reserved for filters and indexes. */
const MEMORY = 2 ** 31;

interface File {
  readonly name: number;
  readonly keys: number;
  readonly filter: number;
  readonly blocks: number;
  readonly index: number;
  readonly checksum: number;
  readonly handle: number;
}

export class Archive {
  private readonly shared: SharedArchive;
  private readonly control: Int32Array;
  private readonly memory: Int32Array;
  private files: readonly File[] = [];
  private readonly page: Int32Array = new Int32Array(PAGE * 2);

  static reserve(folder: string): SharedArchive {
    return {
      folder,
      memory: reserve(MEMORY),
      control: new SharedArrayBuffer((FIRST_RECORD + RECORD * (MOST_FILES + 1)) * 4),
    };
  }

  constructor(shared: SharedArchive) {
    this.shared = shared;
    this.control = new Int32Array(shared.control);
    this.memory = new Int32Array(shared.memory);
  }

  /** Reloads the list of files from shared memory. */
  look(): void {
    const { control } = this;
    const before = new Map(this.files.map((f) => [f.name, f]));
    this.files = Array.from({ length: Atomics.load(control, FILES) }, (_, i): File => {
      const at = FIRST_RECORD + i * RECORD;
      const [name = 0, keys = 0, filter = 0, blocks = 0, index = 0, checksum = 0] =
        control.subarray(at, at + RECORD);
      const path = this.path(name);
      const handle = before.get(name)?.handle ?? readingBack(path, () => openSync(path, 'r'));
      before.delete(name);
      return { name, keys, filter, blocks, index, checksum, handle };
    });
    for (const gone of before.values()) closeSync(gone.handle);
  }

  private path(name: number): string {
    return join(this.shared.folder, Archive.fileName(name));
  }

  /** Is this fingerprint in a file? */
  has(a: number, b: number): boolean {
    for (const file of this.files)
      if (this.mayHave(file, a, b) && this.isIn(file, a >>> 0, b >>> 0)) return true;
    return false;
  }

  private mayHave({ filter, blocks }: File, a: number, b: number): boolean {
    const { memory } = this;
    const at = filter + blockOf(a, b, blocks) * BLOCK;
    let bits = Math.imul(b, 0x9e3779b1) ^ a;
    for (let i = 0; i < PROBES; i++) {
      bits = Math.imul(bits ^ (bits >>> 15), 0x2c1b3c6d);
      if ((((memory[at + ((bits >>> 5) & (BLOCK - 1))] as number) >>> (bits & 31)) & 1) === 0)
        return false;
    }
    return true;
  }

  private enterFilter(filter: number, blocks: number, a: number, b: number): void {
    const { memory } = this;
    const at = filter + blockOf(a, b, blocks) * BLOCK;
    let bits = Math.imul(b, 0x9e3779b1) ^ a;
    for (let i = 0; i < PROBES; i++) {
      bits = Math.imul(bits ^ (bits >>> 15), 0x2c1b3c6d);
      const word = at + ((bits >>> 5) & (BLOCK - 1));
      memory[word] = (memory[word] as number) | (1 << (bits & 31));
    }
  }

  /** `hi` and `lo` are the unsigned halves of the fingerprint. */
  private isIn(file: File, hi: number, lo: number): boolean {
    const { memory } = this;
    const pages = Math.ceil(file.keys / PAGE);
    let from = 0;
    let to = pages;
    // Find the first page that starts with a greater upper half.
    while (from < to) {
      const middle = (from + to) >> 1;
      if ((memory[file.index + middle] as number) >>> 0 > hi) to = middle;
      else from = middle + 1;
    }
    // Fingerprints with the same upper half may span several pages.
    for (let page = from - 1; page >= 0; page--) {
      if (this.isOnPage(file, page, hi, lo)) return true;
      if ((memory[file.index + page] as number) >>> 0 !== hi) return false;
    }
    return false;
  }

  private isOnPage(file: File, number: number, hi: number, lo: number): boolean {
    const { page } = this;
    const bytes = readSync(file.handle, page, 0, PAGE * 8, number * PAGE * 8);
    let from = 0;
    let to = bytes >> 3;
    while (from < to) {
      const middle = (from + to) >> 1;
      const upper = (page[middle * 2 + 1] as number) >>> 0;
      const lower = (page[middle * 2] as number) >>> 0;
      if (upper === hi && lower === lo) return true;
      if (upper > hi || (upper === hi && lower > lo)) to = middle;
      else from = middle + 1;
    }
    return false;
  }

  /** Writes these fingerprints to a file. No other thread may be working. */
  add(keys: BigUint64Array): void {
    const { control } = this;
    this.look();
    const merged = this.files.length < MOST_FILES ? [] : this.files;
    const old = merged.reduce((n, f) => n + f.keys, 0);
    keys.sort();
    const name = Atomics.add(control, NEXT_NAME, 1);
    mkdirSync(this.shared.folder, { recursive: true });
    let checksum = 0;
    withFile(this.path(name), 'w', (file) => {
      for (const part of old === 0 ? [keys] : this.mergedWith(merged, keys)) {
        checksum = checksumOf(part, checksum);
        writeAll(file, part);
      }
    });
    if (merged.length > 0) {
      verifyFiles(this.list());
      Atomics.store(control, FILES, 0);
      Atomics.store(control, USED, 0);
    }
    this.register(name, old + keys.length, checksum);
    for (const file of merged) rmSync(this.path(file.name), { force: true });
    this.look();
  }

  /**
   * Merges the files and `keys` in sorted order. It works on one range of values at a time, which
   * is possible because keys are evenly distributed.
   */
  private *mergedWith(files: readonly File[], keys: BigUint64Array): Generator<BigUint64Array> {
    const total = files.reduce((n, f) => n + f.keys, keys.length);
    const ranges = Math.max(1, Math.ceil(total / 2 ** 20));
    const starts = files.map(() => 0);
    let start = 0;
    for (let r = 1; r <= ranges; r++) {
      const end = r === ranges ? undefined : (2n ** 64n * BigInt(r)) / BigInt(ranges);
      const upTo = end === undefined ? keys.length : lowerBound(keys, end);
      const parts = [
        keys.subarray(start, upTo),
        ...files.map((f, i) => this.range(f, starts, i, end)),
      ];
      start = upTo;
      yield joined(parts).sort();
    }
  }

  /** Reads a file's keys from the end of the previous range up to `end`. */
  private range(file: File, starts: number[], i: number, end: bigint | undefined): BigUint64Array {
    const from = starts[i] ?? 0;
    const found: BigUint64Array[] = [];
    for (let at = from; at < file.keys; ) {
      const piece = new BigUint64Array(Math.min(file.keys - at, 2 ** 16));
      readingBack(this.path(file.name), () => readAll(file.handle, piece, at * 8));
      const within = end === undefined ? piece.length : lowerBound(piece, end);
      found.push(piece.subarray(0, within));
      at += within;
      starts[i] = at;
      if (within < piece.length) break;
    }
    return joined(found);
  }

  /** Builds a file's filter and index, and adds the file to the list. */
  private register(name: number, keys: number, checksum: number): void {
    const { control, memory } = this;
    const filter = Atomics.load(control, USED);
    const blocks = Math.max(1, Math.ceil((keys * BITS_A_KEY) / (BLOCK * 32)));
    const pages = Math.ceil(keys / PAGE);
    const index = filter + blocks * BLOCK;
    if (index + pages > memory.length)
      throw exceeded({
        most: memory.byteLength,
        what: 'bytes for the index of the states on disk',
      });
    memory.fill(0, filter, index);
    withFile(this.path(name), 'r', (handle) => {
      const piece = new Int32Array(PAGE * 2 * 64);
      for (let at = 0; at < keys; at += PAGE * 64) {
        const read = Math.min(PAGE * 64, keys - at);
        readingBack(this.path(name), () => readAll(handle, piece.subarray(0, read * 2), at * 8));
        for (let i = 0; i < read; i++) {
          const b = piece[i * 2] as number;
          const a = piece[i * 2 + 1] as number;
          if (i % PAGE === 0) memory[index + (at + i) / PAGE] = a;
          this.enterFilter(filter, blocks, a, b);
        }
      }
    });
    const files = Atomics.load(control, FILES);
    control.set([name, keys, filter, blocks, index, checksum], FIRST_RECORD + files * RECORD);
    Atomics.store(control, USED, index + pages);
    Atomics.store(control, FILES, files + 1);
  }

  list(): readonly SearchFile[] {
    return this.files.map(({ name, keys, checksum }) => ({
      name: Archive.fileName(name),
      path: this.path(name),
      bytes: keys * 8,
      checksum,
    }));
  }

  static fileName(name: number): string {
    return `${PREFIX}${name}`;
  }

  /** Whether a file name belongs to an archive. */
  static isFile(name: string): boolean {
    return name.startsWith(PREFIX);
  }

  /** Names and sizes of the files. */
  image(): readonly number[] {
    return this.files.flatMap((f) => [f.name, f.keys]);
  }

  /** Restores the archive from an image. Exactly the image's files must exist. */
  restore(image: readonly number[], checksumFor: (file: string) => number): void {
    for (let i = 0; i < image.length; i += 2) {
      const name = image[i] ?? 0;
      this.register(name, image[i + 1] ?? 0, checksumFor(Archive.fileName(name)));
      Atomics.store(
        this.control,
        NEXT_NAME,
        Math.max(Atomics.load(this.control, NEXT_NAME), name + 1),
      );
    }
    this.look();
  }

  bytes(): number {
    return Atomics.load(this.control, USED) * 4;
  }

  diskBytes(): number {
    return this.files.reduce((n, f) => n + f.keys * 8, 0);
  }

  close(): void {
    for (const file of this.files) closeSync(file.handle);
    this.files = [];
  }
}

function blockOf(a: number, b: number, blocks: number): number {
  // The halves are independent, and the index already orders by the first one.
  return ((b ^ (Math.imul(a, 0x85ebca6b) >>> 7)) >>> 0) % blocks;
}

/** How many of the sorted keys are less than `end`. */
function lowerBound(keys: BigUint64Array, end: bigint): number {
  let from = 0;
  let to = keys.length;
  while (from < to) {
    const middle = (from + to) >> 1;
    if ((keys[middle] ?? 0n) < end) from = middle + 1;
    else to = middle;
  }
  return from;
}

function joined(parts: readonly BigUint64Array[]): BigUint64Array {
  const all = new BigUint64Array(parts.reduce((n, p) => n + p.length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
