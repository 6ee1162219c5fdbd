import {
  closeSync,
  constants,
  fdatasync,
  fsync,
  fsyncSync,
  open,
  openSync,
  write,
  writeFile,
  writeSync,
} from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { read } from '../../../core/index.ts';

/** Durable file writes. */

/**
 * Large writes are synced in portions of this many bytes, because client writes queue behind all
 * unsynced data on the same disk.
 */
const PORTION = 2 ** 20;

export function hasCode(error: unknown, ...codes: readonly string[]): boolean {
  return codes.some((code) => code === read.peek(error, 'code'));
}

/**
 * Closes a file whose data is durable or may be lost. The descriptor is released even after an
 * error, which must not keep other resources open.
 */
export function closeQuietly(fd: number): void {
  try {
    closeSync(fd);
  } catch {}
}

/** Prepares a file that was just opened, and closes it if that fails. */
export function closingOnError<T>(fd: number, prepare: () => T): T {
  try {
    return prepare();
  } catch (error) {
    closeQuietly(fd);
    throw error;
  }
}

/** A new file survives a crash only if its folder was synced. */
export function syncFolder(folder: string): void {
  const fd = openSync(folder, 'r');
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

/**
 * On macOS, an O_DSYNC write reaches only the drive's cache. Node's `fsync` is needed there to
 * reach the disk.
 */
const SYNCS_WRITES = process.platform !== 'darwin';

/** Opens a file for `writeAtOnce` and `writeDurably`. */
export function openDurably(path: string): number {
  return openSync(path, constants.O_RDWR | (SYNCS_WRITES ? constants.O_DSYNC : 0));
}

/** Writes the bytes, and blocks until they are durable. `fd` must come from `openDurably`. */
export function writeAtOnce(fd: number, bytes: Buffer, at: number): void {
  for (let done = 0; done < bytes.length; )
    done += writeSync(fd, bytes, done, bytes.length - done, at + done);
  if (!SYNCS_WRITES) fsyncSync(fd);
}

/**
 * Writes the bytes in portions, and calls `done` when they are durable. `fd` must come from
 * `openDurably`.
 */
export function writeDurably(
  fd: number,
  bytes: Buffer,
  at: number,
  done: (error?: Error) => void,
): void {
  write(fd, bytes, 0, Math.min(bytes.length, PORTION), at, (error, written) => {
    if (error !== null) done(error);
    else if (written < bytes.length) writeDurably(fd, bytes.subarray(written), at + written, done);
    else if (SYNCS_WRITES) done();
    else fsync(fd, (failed) => done(failed ?? undefined));
  });
}

export type Portions = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** Creates a file atomically and durably, in a folder that this process has locked. */
export async function makeFile(
  folder: string,
  name: string,
  portions: Portions,
  size = 0,
): Promise<void> {
  const temporary = join(folder, `${name}.new`);
  try {
    const fd = await promisify(open)(temporary, 'w');
    // Closing, and opening the folder, are synchronous, because each asynchronous call waits for a
    // round of a busy server's event loop.
    await fillFile(fd, portions, size).finally(() => closeSync(fd));
    await renameDurably(temporary, join(folder, name));
  } catch (error) {
    await rm(temporary).catch(() => {});
    throw error;
  }
}

/**
 * Writes a file durably, padded with zeros up to `size`. The padding allocates the blocks, so later
 * writes need no update of file system metadata.
 */
export async function fillFile(fd: number, portions: Portions, size = 0): Promise<void> {
  let length = 0;
  let synced = 0;
  const add = async (bytes: Uint8Array): Promise<void> => {
    await promisify(writeFile)(fd, bytes);
    length += bytes.length;
    if (length - synced < PORTION) return;
    synced = length;
    const began = performance.now();
    await promisify(fdatasync)(fd);
    // Pause for as long as the sync took, to leave the disk to other writes.
    await sleep(performance.now() - began);
  };
  for await (const bytes of portions) await add(bytes);
  const zeros = Buffer.alloc(Math.min(PORTION, Math.max(0, size - length)));
  while (length < size) await add(zeros.subarray(0, size - length));
  if (length === 0 || synced < length) await promisify(fdatasync)(fd);
}

async function renameDurably(from: string, to: string): Promise<void> {
  await rename(from, to);
  const names = openSync(dirname(to), 'r');
  try {
    await promisify(fsync)(names);
  } finally {
    closeSync(names);
  }
}

/** Writes up to this many bytes take about equally long. */
const SHORT = 2 ** 16;
/** A disk counts as fast if a short write takes fewer milliseconds than this. */
const QUICK = 4;
/** The weight of the latest write in the moving average of the latency. */
const WEIGHT = 0.1;

/**
 * Writes synchronously while the disk is fast, because handing a write to another thread would take
 * as long as the write itself. On a slow disk it writes asynchronously, so that the server stays
 * responsive.
 */
export class Writer {
  /**
   * Whether writes may be synchronous. If the disk stalls during such a write, the whole process
   * stands still.
   */
  mayBlock = true;
  /**
   * The average latency of a short write, in milliseconds. The disk is assumed to be slow at first.
   */
  private pace = 2 * QUICK;
  private readonly now: () => number;

  /** @param now a monotonic clock, in milliseconds */
  constructor(now: () => number = () => performance.now()) {
    this.now = now;
  }

  /**
   * Calls `done` when the bytes are durable, possibly before it returns. `fd` must come from
   * `openDurably`.
   */
  write(fd: number, bytes: Buffer, at: number, done: (error?: Error) => void): void {
    const isShort = bytes.length <= SHORT;
    const began = this.now();
    const ended = (error?: Error): void => {
      if (isShort) this.pace += WEIGHT * (this.now() - began - this.pace);
      done(error);
    };
    if (!this.mayBlock || !isShort || this.pace >= QUICK) return writeDurably(fd, bytes, at, ended);
    try {
      writeAtOnce(fd, bytes, at);
    } catch (error) {
      return ended(error instanceof Error ? error : new Error(String(error)));
    }
    ended();
  }
}
