import { isAscii } from 'node:buffer';
import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';
import type { ChunkStore, Done } from '../world/world.ts';
import type { Chunk } from './manifest.ts';

/** A chunk is missing from the disk, or has changed since it was written. */
export class ChunkError extends Error {
  constructor(name: string, how: string, options?: ErrorOptions) {
    super(`the snapshot is damaged: chunk-${name} ${how}`, options);
    this.name = 'ChunkError';
  }
}

/** Runs background work, unless the server has stopped. An exception stops the server. */
export type Guard = (f: () => void) => void;

const LINE_BREAK = 10;

/**
 * Decodes one line at a time, because a whole chunk as a string would stay in memory until the next
 * full garbage collection.
 */
function* linesIn({ buffer, byteOffset, length }: Uint8Array): Generator<string, undefined> {
  const text = Buffer.from(buffer, byteOffset, length);
  // Decoding Latin-1 is a mere copy.
  const encoding = isAscii(text) ? 'latin1' : 'utf8';
  let from = 0;
  for (let to = text.indexOf(LINE_BREAK); to >= 0; to = text.indexOf(LINE_BREAK, from)) {
    yield text.toString(encoding, from, to);
    from = to + 1;
  }
  yield text.toString(encoding, from);
}

const checksumOf = (bytes: Uint8Array): string => `-${crc32(bytes).toString(16).padStart(8, '0')}`;

/**
 * The chunks of one group on this server's disk. A chunk's name has a hash of its bytes, which
 * identifies it, and a CRC-32. Both are verified when a chunk is received. A read verifies the
 * CRC-32, as the log does, because hashing is slow on processors without SHA instructions.
 */
export class Chunks {
  /** How many chunks another program has deleted since the start. */
  lost = 0;
  private readonly store: ChunkStore;
  private readonly prefix: string;
  private readonly guard: Guard;
  /** The chunks that are durable. */
  private readonly stored: Set<string>;
  /**
   * The callbacks of each write under way. A second write of the same chunk could land before the
   * removal that follows the first.
   */
  private readonly writing: Map<string, (() => void)[]> = new Map();
  /** The reads under way. A removal cancels them. */
  private readonly reading: Set<{ readonly name: string }> = new Set();

  constructor(store: ChunkStore, group: number, guard: Guard) {
    [this.store, this.prefix, this.guard] = [store, `${group}-`, guard];
    this.stored = new Set(store.names().filter((name) => name.startsWith(this.prefix)));
  }

  has(name: string): boolean {
    return this.stored.has(name);
  }

  /**
   * Forgets the chunks that another program has deleted, so that they are written again.
   * @throws DiskError
   */
  refresh(): void {
    if (this.stored.size === 0) return;
    let present: ReadonlySet<string>;
    try {
      present = new Set(this.store.names());
    } catch (error) {
      throw error instanceof Error ? new DiskError(error) : error;
    }
    for (const name of this.stored)
      if (!present.has(name) && this.stored.delete(name)) this.lost += 1;
  }

  /**
   * Writes lines of UTF-8 as a chunk. The next `keepOnly` must list the chunk, or it is deleted.
   * @param length the number of characters
   * @param prefersSpeed see `ChunkStore.compress`
   */
  write(
    text: Uint8Array,
    length: number,
    done: (chunk: Chunk) => void,
    prefersSpeed: boolean = false,
  ): void {
    const written = (bytes: Uint8Array): void => {
      const name = this.hashOf(bytes) + checksumOf(bytes);
      this.keep(name, bytes, () => done({ name, length, bytes: bytes.length }));
    };
    this.store.compress(text, this.checked(written), prefersSpeed);
  }

  /** Writes a chunk from another server. Returns false if the bytes do not match the name. */
  accept(name: string, bytes: Uint8Array, done: () => void): boolean {
    if (!this.matches(name, bytes)) return false;
    this.keep(name, bytes, done);
    return true;
  }

  /** Reads a chunk's file. `done` is not called if the chunk was deleted in the meantime. */
  bytes(name: string, done: (bytes: Uint8Array) => void): void {
    const read = { name };
    this.reading.add(read);
    this.store.read(name, (result) =>
      this.guard(() => {
        if (!this.reading.delete(read)) return;
        if (result instanceof Error)
          throw new ChunkError(name, `cannot be read (${result.message})`, { cause: result });
        if (!name.endsWith(checksumOf(result)) && !this.matches(name, result))
          throw new ChunkError(name, 'has changed on the disk since it was written');
        done(result);
      }),
    );
  }

  lines(name: string, done: (lines: Iterable<string>) => void): void {
    const split = this.checked((text: Uint8Array) => done(linesIn(text)));
    this.bytes(name, (bytes) => this.store.expand(bytes, split));
  }

  /** @throws ChunkError unless all these chunks are on the disk */
  require(chunks: readonly Chunk[]): void {
    const lost = chunks.find(({ name }) => !this.has(name));
    if (lost !== undefined) throw new ChunkError(lost.name, 'is missing');
  }

  /** Deletes all other chunks. */
  keepOnly(chunks: readonly Chunk[]): void {
    const kept = new Set(chunks.map(({ name }) => name));
    for (const read of this.reading) if (!kept.has(read.name)) this.reading.delete(read);
    for (const name of this.stored) {
      if (kept.has(name)) continue;
      this.stored.delete(name);
      this.store.remove(
        name,
        this.checked(() => {}),
      );
    }
  }

  private keep(name: string, bytes: Uint8Array, done: () => void): void {
    if (this.has(name)) return done();
    const waiting = this.writing.get(name);
    if (waiting !== undefined) return void waiting.push(done);
    const all = [done];
    this.writing.set(name, all);
    const written = (): void => {
      this.writing.delete(name);
      this.stored.add(name);
      for (const tell of all) tell();
    };
    this.store.write(name, bytes, this.checked(written));
  }

  private hashOf(bytes: Uint8Array): string {
    return this.prefix + createHash('sha256').update(bytes).digest('hex').slice(0, 32);
  }

  /** Existing data directories may have names without the CRC-32. */
  private matches(name: string, bytes: Uint8Array): boolean {
    const hash = this.hashOf(bytes);
    return name === hash || name === hash + checksumOf(bytes);
  }

  private checked<T>(done: (result: T) => void): Done<T> {
    return (result) =>
      this.guard(() => {
        if (result instanceof Error) throw new DiskError(result);
        done(result);
      });
  }
}

/** The disk has refused to write, list or delete chunks. */
export class DiskError extends Error {
  declare readonly cause: Error;

  constructor(cause: Error) {
    super(cause.message, { cause });
  }
}
