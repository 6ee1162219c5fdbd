import { closeSync, constants, fsync, fsyncSync, openSync, write, writeSync } from 'node:fs';
import { type FileHandle, open, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { BLOCK } from './records.ts';

/** Files whose bytes are on the disk when a function says so. */

/** The bytes that are written at once, and synced. The writes that clients wait for stand behind all that is still to be synced, on the same disk. */
const PORTION = 2 ** 20;

/** A file is there after a crash only if the folder that names it was synced. */
export function syncFolder(folder: string): void {
  const fd = openSync(folder, 'r');
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

/** On macOS a synchronous write ends when the drive has the bytes in its cache; only `fsync`, as Node calls it there, waits for the disk. */
const SYNCS_WRITES = process.platform !== 'darwin';

/** Opens a file so that a write ends when its bytes are on the disk, or for `syncWritten` where the system has no such writes. */
export function openDurably(path: string): number {
  return openSync(path, constants.O_RDWR | (SYNCS_WRITES ? constants.O_DSYNC : 0));
}

/** Writes all of it, and returns when it is on the disk. `fd`: of `openDurably`. */
export function writeAtOnce(fd: number, bytes: Buffer, at: number): void {
  for (let done = 0; done < bytes.length; ) done += writeSync(fd, bytes, done, bytes.length - done, at + done);
  if (!SYNCS_WRITES) fsyncSync(fd);
}

/** Writes all of it, and calls back when it is on the disk. `fd`: of `openDurably`. What is long is written in portions: others wait for the same disk. */
export function writeDurably(fd: number, bytes: Buffer, at: number, done: (error?: Error) => void): void {
  write(fd, bytes, 0, Math.min(bytes.length, PORTION), at, (error, written) => {
    if (error !== null) done(error);
    else if (written < bytes.length) writeDurably(fd, bytes.subarray(written), at + written, done);
    else if (SYNCS_WRITES) done();
    else fsync(fd, (failed) => done(failed ?? undefined));
  });
}

/**
 * Makes a file with these bytes, and then zeros up to `size`. Their blocks exist from then on, so that to write one is no change of the file
 * system's, which would have to be written, too. The file appears under its name when all of it is on the disk.
 */
export async function makeFile(folder: string, name: string, portions: AsyncIterable<Buffer> | Iterable<Buffer>, size = 0): Promise<void> {
  const temporary = join(folder, `${name}.new`);
  const file = await open(temporary, 'w');
  try {
    let [length, synced] = [0, 0];
    const add = async (bytes: Buffer): Promise<void> => {
      length += await writeAll(file, bytes);
      if (length - synced < PORTION) return;
      synced = length;
      const began = performance.now();
      await file.datasync();
      // Others have the disk for as long.
      await sleep(performance.now() - began);
    };
    for await (const bytes of portions) await add(bytes);
    const zeros = Buffer.alloc(Math.min(PORTION, Math.max(0, size - length)));
    while (length < size) await add(zeros.subarray(0, size - length));
    await file.datasync();
  } finally {
    await file.close();
  }
  await rename(temporary, join(folder, name));
  // Not with `syncFolder`: the server would stand still meanwhile.
  const names = await open(folder);
  try {
    await names.sync();
  } finally {
    await names.close();
  }
}

async function writeAll(file: FileHandle, bytes: Buffer): Promise<number> {
  for (let done = 0; done < bytes.length; ) done += (await file.write(bytes, done)).bytesWritten;
  return bytes.length;
}

/** Up to the next block. */
export function roundUp(size: number): number {
  return Math.ceil(size / BLOCK) * BLOCK;
}

/** Up to this length a write takes about as long as the shortest one. */
const SHORT = 2 ** 16;
/** A disk that takes fewer milliseconds for a write is quick. */
const QUICK = 4;
/** How much the last write says of how quick the disk is; those before it say the rest. */
const WEIGHT = 0.1;

/**
 * Writes to the disk, and does so on the server's own thread while the disk is quick. To hand a write to another thread and to hear of its end takes
 * as long as a quick disk does, and clients wait for both. With a slow disk the server would hear nobody for too long.
 */
export class Writer {
  /** Milliseconds for a short write. Nothing is known of the disk at first, and it is taken for a slow one. */
  private pace = 2 * QUICK;
  private readonly now: () => number;

  /** @param now milliseconds since any moment */
  constructor(now: () => number = () => performance.now()) {
    this.now = now;
  }

  /** Calls back, perhaps before it returns, when all of it is on the disk. `fd`: of `openDurably`. */
  write(fd: number, bytes: Buffer, at: number, done: (error?: Error) => void): void {
    const isShort = bytes.length <= SHORT;
    const began = this.now();
    const ended = (error?: Error): void => {
      if (isShort) this.pace += WEIGHT * (this.now() - began - this.pace);
      done(error);
    };
    if (!isShort || this.pace >= QUICK) return writeDurably(fd, bytes, at, ended);
    try {
      writeAtOnce(fd, bytes, at);
    } catch (error) {
      return ended(error instanceof Error ? error : new Error(String(error)));
    }
    ended();
  }
}
