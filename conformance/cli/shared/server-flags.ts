/** Tunes V8 for `lockstep node`. */

import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { FEW_CORES_FLAGS } from '../../support/index-node.ts';

/**
 * Optimizes a function after it has run this much bytecode. The flag only exists up to Node.js 20,
 * because later versions count calls instead.
 */
function optimizeAfter(bytes: number): readonly string[] {
  return Number.parseInt(process.versions.v8, 10) < 12 ? [`--interrupt-budget=${bytes}`] : [];
}

/**
 * While a server loads its data, its code is compiled at once but optimized late, because the
 * optimizer would compete with loading.
 */
export const LOADING: readonly string[] = ['--always-sparkplug', ...optimizeAfter(400_000)];

/** Afterwards it repeats the same work while clients wait, so its code is optimized early. */
export const OPTIMIZE_EARLY: readonly string[] = optimizeAfter(40_000);

/**
 * V8 would learn to allocate the store's pages as old objects. That helps loading, but under writes
 * most pages are soon replaced by a copy.
 */
export const ALLOCATE_YOUNG = '--no-allocation-site-pretenuring';

const MIB = 2 ** 20;
/**
 * The amount of garbage, in bytes, that a server's heap may contain. It falls from `most` to
 * `least` as the heap approaches `heap`. While a server loads its data it falls only to `loading`,
 * because each collection delays the start.
 */
const SPARE = { most: 96 * MIB, loading: 64 * MIB, least: 32 * MIB, heap: 224 * MIB } as const;
/** A large heap is compacted if more bytes than this are unused. */
const UNUSED = 80 * MIB;
/** The interval between two adjustments, in milliseconds. */
const PAUSE = 200;

/**
 * Returns the V8 flags for a heap of which `used` of `total` bytes are in use. Small heaps keep the
 * defaults.
 */
function heapFlags(used: number, total: number, isLoading: boolean): string {
  const spare = Math.min(
    SPARE.most,
    Math.max(isLoading ? SPARE.loading : SPARE.least, SPARE.heap - used),
  );
  // 0 selects V8's default, which lets the heap grow by half or more between collections.
  const percent = used < SPARE.most / 2 ? 0 : Math.max(8, Math.round((100 * spare) / used));
  // Continuous overwrites leave gaps all over the heap. V8 closes them only when it optimizes for
  // size, which lengthens its pauses.
  const isSparse =
    !isLoading && used > SPARE.heap - SPARE.most && total - used > Math.max(UNUSED, used / 4);
  return `--heap-growing-percent=${percent} --${isSparse ? '' : 'no-'}optimize-for-size`;
}

/** Limits the garbage and the gaps in the heap, until `close` is called. */
export class ServerFlags {
  private isLoading = true;
  private known: string = heapFlags(0, 0, true);
  private readonly timer: NodeJS.Timeout = setInterval(() => this.adjust(), PAUSE);

  constructor() {
    for (const flag of [...LOADING, ...FEW_CORES_FLAGS]) setFlagsFromString(flag);
  }

  /** The server has loaded its data, and serves clients. */
  loaded(): void {
    this.isLoading = false;
    for (const flag of [...OPTIMIZE_EARLY, ALLOCATE_YOUNG]) setFlagsFromString(flag);
  }

  close(): void {
    clearInterval(this.timer);
  }

  private adjust(): void {
    const { used_heap_size: used, total_heap_size: total } = getHeapStatistics();
    const flags = heapFlags(used, total, this.isLoading);
    if (flags !== this.known) setFlagsFromString(flags);
    this.known = flags;
  }
}
