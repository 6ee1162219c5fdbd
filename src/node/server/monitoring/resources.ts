import { readdir, stat, statfs } from 'node:fs/promises';
import { totalmem } from 'node:os';
import { join } from 'node:path';
import { getHeapStatistics } from 'node:v8';

/** Measures a server's use of disk space and memory. */

/** A limit, beside its current use. */
export interface Limit {
  readonly name: string;
  readonly used: number;
  readonly max: number;
  /** How often the limit has turned a client away. It is absent if the limit never does that. */
  readonly refusals?: number;
}

/** Sizes in bytes. */
export interface Space {
  readonly folder: number;
  /** The part of the data directory that holds the log, including preallocated space. */
  readonly log: number;
  readonly diskFree: number;
  readonly diskTotal: number;
}

async function bytesAt(path: string): Promise<number> {
  try {
    const found = await stat(path);
    if (!found.isDirectory()) return found.size;
    let sum = 0;
    // One file at a time, because the log's writes use the same few threads.
    for (const name of await readdir(path)) sum += await bytesAt(join(path, name));
    return sum;
  } catch {
    // The file was deleted meanwhile.
    return 0;
  }
}

/** @throws Error if the data directory cannot be read */
export async function spaceOf(data: string): Promise<Space> {
  let folder = 0;
  let log = 0;
  for (const name of await readdir(data)) {
    const bytes = await bytesAt(join(data, name));
    folder += bytes;
    if (/^(log|base)-\d+/.test(name)) log += bytes;
  }
  const { bavail, blocks, bsize } = await statfs(data);
  return { folder, log, diskFree: bavail * bsize, diskTotal: blocks * bsize };
}

/**
 * The free bytes that a server should keep: room for a copy of its data directory, and a tenth of
 * the disk up to 10 GiB.
 */
export function reserveOf({ folder, diskTotal }: Space): number {
  return Math.max(folder, Math.min(diskTotal / 10, 10 * 2 ** 30));
}

/** The process ends if it reaches one of these limits. */
export function memoryLimits(): readonly Limit[] {
  const heap = getHeapStatistics();
  return [
    { name: 'heap_bytes', used: heap.used_heap_size, max: heap.heap_size_limit },
    {
      name: 'memory_bytes',
      used: process.memoryUsage.rss(),
      max: Math.min(totalmem(), process.constrainedMemory() || totalmem()),
    },
  ];
}
