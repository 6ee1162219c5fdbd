import type { Key } from '../world/world.ts';
import type { Files, Output } from './files.ts';
import {
  BLOCK,
  changesIn,
  encodeRecord,
  headOf,
  isGood,
  placesOf,
  type RawChange,
  seedOf,
  spaceFor,
} from './records.ts';
import { call, type Task } from './tasks.ts';

/**
 * Indexes the live values on the disk, and compacts them into one file, called a base. The index
 * stores only positions, because the server already keeps the values in memory in its own form.
 */

/** The position of a live value. Compaction updates it. */
export interface Held {
  readonly key: Key;
  /** How many values were written before this one. */
  readonly order: number;
  /** The file's name. `at` is the offset of the record that contains the value. */
  file: string;
  at: number;
  /** The byte range of the value within that record. */
  from: number;
  to: number;
  /** The value itself, held only between loading and `take`. */
  text: string | undefined;
}

export function idOf({ group, part, index }: Key): string {
  return `${group} ${part} ${index}`;
}

export class Contents {
  /** The total size of all values, in bytes. */
  length = 0;
  private readonly held: Map<string, Held> = new Map();
  private written = 0;

  /**
   * Applies a record's changes to the index.
   * @param at the record's offset in the file
   * @param isRead whether the record was loaded from disk, in which case its values are kept for
   *   `take`
   */
  apply(file: string, at: number, record: Buffer, isRead = false): void {
    for (const { key, place } of changesIn(record)) {
      const id = idOf(key);
      const before = this.held.get(id);
      if (before !== undefined) this.length -= before.to - before.from;
      if (place === undefined) {
        this.held.delete(id);
        continue;
      }
      this.length += place.to - place.from;
      const text = isRead ? record.toString('utf8', place.from, place.to) : undefined;
      // Deleting the key first would keep the map in write order, but V8 then searches past every
      // earlier deletion of that key.
      this.held.set(id, {
        key,
        order: this.written++,
        file,
        at,
        from: place.from,
        to: place.to,
        text,
      });
    }
  }

  /** In write order, so that compaction reads each file from start to end. */
  all(): readonly Held[] {
    return [...this.held.values()].sort((a, b) => a.order - b.order);
  }

  /** Returns the values that were loaded from disk, and releases them. */
  take(): readonly (readonly [key: Key, value: string])[] {
    return this.all().flatMap((value) => {
      const { key, text } = value;
      value.text = undefined;
      return text === undefined ? [] : [[key, text] as const];
    });
  }
}

/** The size of a record in a base, and of one read, in bytes. */
const PORTION = 2 ** 20;

/**
 * Reads records back and verifies their checksums, so that corrupted data does not get a fresh
 * checksum in the base.
 */
class Reader {
  private readonly files: Files;
  private readonly store: string;
  private file: { readonly name: string; readonly fd: number } | undefined;
  /** The read buffer. `begin` is its offset in the file. */
  private window: Buffer = Buffer.alloc(0);
  private begin = 0;
  private last: { readonly at: number; readonly bytes: Buffer } | undefined;

  constructor(files: Files, store: string) {
    [this.files, this.store] = [files, store];
  }

  /** Reads the record at this offset. @throws Error if it is corrupted */
  *record(name: string, at: number): Task<Buffer> {
    if (this.file?.name !== name) {
      this.close();
      this.file = { name, fd: yield* this.files.open(name, 'r') };
    }
    if (this.last?.at === at) return this.last.bytes;
    const { fd } = this.file;
    const block = yield* this.bytes(fd, at, BLOCK);
    const head = headOf(block);
    const bytes = head === undefined ? undefined : yield* this.bytes(fd, at, spaceFor(head.length));
    if (head === undefined || bytes === undefined || !isGood(seedOf(this.store, name), head, bytes))
      throw new Error(`a record of ${name} has changed on the disk since it was written`);
    this.last = { at, bytes };
    return bytes;
  }

  close(): void {
    const { file } = this;
    [this.file, this.last, this.window] = [undefined, undefined, Buffer.alloc(0)];
    if (file !== undefined) this.files.fs.closeSync(file.fd);
  }

  private *bytes(fd: number, at: number, length: number): Task<Buffer> {
    if (at < this.begin || at + length > this.begin + this.window.length) {
      const window = Buffer.allocUnsafe(Math.max(length, PORTION));
      const found = yield* call<number>((done) =>
        this.files.fs.read(fd, window, 0, window.length, at, done),
      );
      [this.window, this.begin] = [window.subarray(0, found), at];
    }
    return this.window.subarray(at - this.begin, at - this.begin + length);
  }
}

/** A record of a base, with its offset and the index of its first value. */
interface Portion {
  readonly at: number;
  readonly first: number;
}

/**
 * Copies the values into a new base, and updates their positions.
 * @param isOver polled during the copy, which is aborted when it returns true
 */
export function* makeBase(
  files: Files,
  store: string,
  name: string,
  values: readonly Held[],
  isOver: () => boolean,
): Task {
  const reader = new Reader(files, store);
  const seed = seedOf(store, name);
  const written: Portion[] = [];
  function* fill(output: Output): Task {
    let at: number = 0;
    let first: number = 0;
    let length: number = 0;
    let changes: RawChange[] = [];
    for (const [n, { key, file, at: place, from, to }] of values.entries()) {
      changes.push({ key, value: (yield* reader.record(file, place)).subarray(from, to) });
      length += to - from;
      if (length < PORTION) continue;
      if (isOver()) throw new Error('closed');
      const bytes = encodeRecord(seed, written.length, 'changes', changes);
      yield* output.add(bytes);
      written.push({ at, first });
      [at, first, length, changes] = [at + bytes.length, n + 1, 0, []];
    }
    yield* output.add(encodeRecord(seed, written.length, 'end', changes));
    written.push({ at, first });
  }
  try {
    yield* files.make(name, fill);
  } finally {
    reader.close();
  }
  for (const [k, { at, first }] of written.entries()) {
    const moved = values.slice(first, written[k + 1]?.first);
    for (const [n, place] of placesOf(moved.map(({ from, to }) => to - from)).entries())
      Object.assign(moved[n] ?? {}, { file: name, at, ...place });
  }
}
