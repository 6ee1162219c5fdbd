/**
 * Stops a check before the system kills it for its memory, which would leave no verdict.
 *
 * The watchdog reads the resident size of the whole process, so it also sees values, graphs, caches
 * and other threads. A search blocks its thread, so the watchdog has no timer, and is polled by
 * whoever can stop the search:
 *
 * - A single search polls it at each report of progress, and then saves its checkpoint and removes
 *   its temporary files.
 * - One evaluation can fill the memory without a report. So the main thread also polls it, at a
 *   higher limit, and terminates the command's thread (cli/start.ts).
 * - The pool of a folder polls it, and terminates the largest search.
 */
import { totalmem } from 'node:os';
import { bytes } from './text/format.ts';

/** The shares of `usableMemory` at which a folder and a search stop, and a thread is terminated. */
const FOLDER_SHARE = 0.75;
const SEARCH_SHARE = 0.9;
const FORCED_SHARE = 0.95;
/** A search may exceed its limit by this factor while it stops. */
const GRACE = 1.25;

/**
 * A search may always grow by this many bytes, and by as many again for each thread, because code
 * and caches cannot go to disk. So a very small `--memory` only sends all states to disk.
 */
const WORKING_ROOM = 128 * 2 ** 20;

/**
 * Reading the resident size takes several system calls, and deep searches report very often. So the
 * watchdog waits for as long as the fastest growth would need to reach the limit, within bounds.
 */
const FASTEST_BYTES_PER_MS = 32 * 2 ** 20;
const MIN_WAIT_MS = 20;
const MAX_WAIT_MS = 500;

/** The bytes of the machine's memory, or the limit of the container if that is lower. */
export function usableMemory(): number {
  // Without a limit, Node returns 0, undefined or 2^64, depending on its version.
  return Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
}

export class MemoryWatchdog {
  private readonly limit: number;
  private nextRead = 0;

  /** @param limit the resident size of the process, in bytes */
  constructor(limit: number) {
    this.limit = limit;
  }

  /** @param given the value of `--memory` */
  static forSearch(given: number = Number.POSITIVE_INFINITY, threads = 1): MemoryWatchdog {
    const least = process.memoryUsage.rss() + WORKING_ROOM * (1 + threads);
    return new MemoryWatchdog(Math.min(Math.max(given, least), SEARCH_SHARE * usableMemory()));
  }

  /** @param given the value of `--memory` */
  static forFolder(given: number = FOLDER_SHARE * usableMemory()): MemoryWatchdog {
    return new MemoryWatchdog(Math.min(given, SEARCH_SHARE * usableMemory()));
  }

  /** The limit at which to terminate a search that has not stopped itself. */
  get forcedLimit(): number {
    return Math.min(GRACE * this.limit, FORCED_SHARE * usableMemory());
  }

  get message(): string {
    return `the memory ran out at the limit of ${bytes(this.limit)}`;
  }

  isExceeded(): boolean {
    const now = performance.now();
    if (now < this.nextRead) return false;
    const room = this.limit - process.memoryUsage.rss();
    if (room < 0) return true;
    this.nextRead = now + Math.min(MAX_WAIT_MS, Math.max(MIN_WAIT_MS, room / FASTEST_BYTES_PER_MS));
    return false;
  }
}
