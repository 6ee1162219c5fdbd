import { type FileHandle, open } from 'node:fs/promises';
import { join } from 'node:path';
import type { Key } from '../world/world.ts';
import { makeFile } from './files.ts';
import { BLOCK, changesIn, encodeRecord, headOf, isGood, placesOf, type RawChange, seedOf, spaceFor } from './records.ts';

/**
 * An index of what a disk has. The values stay on the disk, as the server that wrote them has them in memory already, in a form of its own. From time to time
 * all of them are written into one file, a base.
 */

/** A value that there is. It has another place when a base is made. */
interface Held {
  readonly key: Key;
  /** The name of the file, and where the record with the value begins in it. */
  file: string;
  at: number;
  /** Where the value stands in that record, in bytes. */
  from: number;
  to: number;
  /** The value itself, from when it is read until it is taken. */
  text: string | undefined;
}

function idOf({ group, part, index }: Key): string {
  return `${group} ${part} ${index}`;
}

export class Contents {
  /** In the order in which they were written. */
  private readonly held: Map<string, Held> = new Map();
  private bytes = 0;

  /** The length of all values together, in bytes. */
  get length(): number {
    return this.bytes;
  }

  /** Does what a record says. @param at where it begins in the file @param isRead is it new to the server? */
  apply(file: string, at: number, record: Buffer, isRead = false): void {
    for (const { key, place } of changesIn(record)) {
      const id = idOf(key);
      const before = this.held.get(id);
      if (before !== undefined) {
        this.bytes -= before.to - before.from;
        this.held.delete(id);
      }
      if (place === undefined) continue;
      this.bytes += place.to - place.from;
      const text = isRead ? record.toString('utf8', place.from, place.to) : undefined;
      this.held.set(id, { key, file, at, ...place, text });
    }
  }

  all(): readonly Held[] {
    return [...this.held.values()];
  }

  /** All values that were read, which are not kept here any longer. */
  take(): readonly (readonly [key: Key, value: string])[] {
    return this.all().flatMap((value) => {
      const { key, text } = value;
      value.text = undefined;
      return text === undefined ? [] : [[key, text] as const];
    });
  }
}

/** The bytes of values in a record of a base, and the bytes that are read at once. */
const PORTION = 2 ** 20;

/** Reads records again that were written before. What the disk has changed since then must not get a new checksum. */
class Reader {
  private readonly folder: string;
  private readonly store: string;
  private file: { readonly name: string; readonly handle: FileHandle } | undefined;
  /** What was read last, and where it stood. */
  private window: Buffer = Buffer.alloc(0);
  private begin = 0;
  private last: { readonly at: number; readonly bytes: Buffer } | undefined;

  constructor(folder: string, store: string) {
    [this.folder, this.store] = [folder, store];
  }

  /** The record that begins there. @throws Error where it is not what was written */
  async record(name: string, at: number): Promise<Buffer> {
    if (this.file?.name !== name) {
      await this.close();
      this.file = { name, handle: await open(join(this.folder, name), 'r') };
    }
    if (this.last?.at === at) return this.last.bytes;
    const block = await this.bytes(at, BLOCK);
    const head = block.length < BLOCK ? undefined : headOf(block);
    const bytes = head === undefined ? undefined : await this.bytes(at, spaceFor(head.length));
    if (head === undefined || bytes === undefined || !isGood(seedOf(this.store, name), head, bytes))
      throw new Error(`a record of ${name} has changed on the disk since it was written`);
    this.last = { at, bytes };
    return bytes;
  }

  async close(): Promise<void> {
    const { file } = this;
    [this.file, this.last, this.window] = [undefined, undefined, Buffer.alloc(0)];
    await file?.handle.close();
  }

  private async bytes(at: number, length: number): Promise<Buffer> {
    if (at < this.begin || at + length > this.begin + this.window.length) {
      const window = Buffer.allocUnsafe(Math.max(length, PORTION));
      const found = await this.file?.handle.read(window, 0, window.length, at);
      [this.window, this.begin] = [window.subarray(0, found?.bytesRead ?? 0), at];
    }
    return this.window.subarray(at - this.begin, at - this.begin + length);
  }
}

/** A record of a base: where it begins, and the first of the values in it. */
interface Portion {
  readonly at: number;
  readonly first: number;
}

/**
 * Makes a base of these values, which have their places there from then on.
 * @param isOver is asked again and again: nobody needs the base any more
 */
export async function makeBase(folder: string, store: string, name: string, values: readonly Held[], isOver: () => boolean): Promise<void> {
  const reader = new Reader(folder, store);
  const seed = seedOf(store, name);
  const written: Portion[] = [];
  async function* portions(): AsyncGenerator<Buffer> {
    let [at, first, length, changes]: [number, number, number, RawChange[]] = [0, 0, 0, []];
    for (const [n, { key, file, at: place, from, to }] of values.entries()) {
      changes.push({ key, value: (await reader.record(file, place)).subarray(from, to) });
      length += to - from;
      if (length < PORTION) continue;
      if (isOver()) throw new Error('closed');
      const bytes = encodeRecord(seed, written.length, 'changes', changes);
      yield bytes;
      written.push({ at, first });
      [at, first, length, changes] = [at + bytes.length, n + 1, 0, []];
    }
    yield encodeRecord(seed, written.length, 'end', changes);
    written.push({ at, first });
  }
  try {
    await makeFile(folder, name, portions());
  } finally {
    await reader.close();
  }
  for (const [k, { at, first }] of written.entries()) {
    const moved = values.slice(first, written[k + 1]?.first);
    for (const [n, place] of placesOf(moved.map(({ from, to }) => to - from)).entries())
      Object.assign(moved[n] ?? {}, { file: name, at, ...place });
  }
}
