/**
 * The breadth-first queue that all threads share. States are rows in blocks of shared memory. A
 * thread takes a block of the current level, and fills its own blocks with new states. A thread
 * that runs out of blocks gets half of another thread's block. The next level starts when all
 * blocks are done. Blocks beyond the memory budget go to a file.
 */
import { closeSync, mkdirSync, openSync } from 'node:fs';
import { join } from 'node:path';
import {
  exceeded,
  type Gate,
  type Layout,
  locked,
  type Program,
  reserve,
  type Waiting,
} from '../../checker/index.ts';
import { readAll, writeAll } from './bytes.ts';
import { checksumOf, damagedFile, readingBack } from './checksums.ts';

/** The shared buffers, which can be sent to other threads. */
export interface SharedQueue {
  readonly folder: string;
  /**
   * Blocks of `blockWords` words. Each starts with the end of its rows and the offset of the next
   * row to expand. Each row is preceded by its state's number and fingerprint.
   */
  readonly blocks: SharedArrayBuffer;
  /**
   * Five lists: the blocks of this level and of the next, the free blocks, the free slots in the
   * file, and the checksum of each slot. A block in the file is listed as `~slot`.
   */
  readonly lists: SharedArrayBuffer;
  readonly control: SharedArrayBuffer;
  /** The number of blocks to keep in memory. */
  readonly resident: number;
  readonly blockWords: number;
}

/** Words of the control buffer. */
const LOCK = 0;
/** A counter that changes at each level and at the end, for threads to wait on. */
const LEVEL = 1;
const BUSY = 2;
const ENDED = 3;
/**
 * `WHICH` selects the current level's list, `TAKEN` counts its taken blocks, and `LENGTHS` holds
 * the lengths of both lists.
 */
const WHICH = 4;
const TAKEN = 5;
const LENGTHS = 6;
const FREE = 8;
/** The number of blocks ever allocated in memory, and in the file. */
const BLOCKS_TOP = 9;
const FILE_TOP = 10;
const FILE_FREE = 11;
/** The current and the peak number of blocks in memory. */
const IN_MEMORY = 12;
const PEAK = 13;
const DEPTH = 14;
/** While this word is nonzero, no thread takes a block. */
const PAUSED = 15;
/** Nonzero if a thread waits because the current level has no block left. */
const IDLE = 16;
/**
 * Nonzero if a thread has found a state of the next level. The state may still be in that thread's
 * own block.
 */
const FOUND = 17;
const CONTROL_WORDS = 18;

/** The header of a block. */
const USED = 0;
const NEXT = 1;
const HEAD = 2;
/** Words before each row. */
export const LABEL = 3;
/** The capacity of each list. */
const LIST = 2 ** 22;
const LISTS = 5;
/** Bytes that are reserved for blocks. */
const MEMORY = 2 ** 32;
/** The longest wait before a thread checks its condition again, in milliseconds. */
const LOOK = 100;

/** Reserves the buffers. @param bytes the memory budget for blocks, beyond which they go to disk */
export function reserveQueue(bytes: number, folder: string, blockWords: number): SharedQueue {
  const blocks = reserve(MEMORY);
  const most = Math.floor(blocks.byteLength / (blockWords * 4)) - 64;
  return {
    folder,
    blockWords,
    blocks,
    lists: reserve(LIST * LISTS * 4),
    control: new SharedArrayBuffer(CONTROL_WORDS * 4),
    resident: Math.max(4, Math.min(most, Math.floor(bytes / (blockWords * 4)))),
  };
}

/** A block that a thread has taken. `words[at]` is its first word. */
export interface Block {
  readonly words: Int32Array;
  readonly at: number;
  /** The number of memory blocks that it occupies, or 0 for a copy from the file. */
  readonly count: number;
}

/** One thread's access to the queue. */
export class WorkQueue implements Waiting {
  private readonly shared: SharedQueue;
  private readonly gate: Gate;
  private readonly control: Int32Array;
  private readonly words: Int32Array;
  private readonly lists: readonly [Int32Array, Int32Array];
  private readonly free: Int32Array;
  private readonly fileFree: Int32Array;
  private readonly checksums: Int32Array;
  private readonly path: string;
  private readonly maxDepth: number;
  /** Whether this thread is working on the current level. */
  private busy = false;
  /** The block that is being filled. */
  private output = -1;
  private file: number | undefined;
  private readonly copy: Int32Array;
  private readonly blockWords: number;

  constructor(shared: SharedQueue, gate: Gate, maxDepth: number) {
    this.shared = shared;
    this.gate = gate;
    this.blockWords = shared.blockWords;
    this.copy = new Int32Array(shared.blockWords);
    this.maxDepth = maxDepth;
    this.control = new Int32Array(shared.control);
    this.words = new Int32Array(shared.blocks);
    const length = Math.floor(shared.lists.byteLength / (LISTS * 4));
    const list = (i: number): Int32Array => new Int32Array(shared.lists, i * length * 4, length);
    this.lists = [list(0), list(1)];
    this.free = list(2);
    this.fileFree = list(3);
    this.checksums = list(4);
    this.path = join(shared.folder, 'waiting');
  }

  // ---- filling ----------------------------------------------------------------------------------

  push(program: Program, n: number, a: number, b: number): void {
    const { words } = this;
    const need = LABEL + program.rowLength();
    if (HEAD + need > this.blockWords) return this.pushLarge(program, n, a, b, need);
    if (
      this.output >= 0 &&
      (words[this.output * this.blockWords] as number) + need > this.blockWords
    )
      this.finish();
    if (this.output < 0) this.output = this.fresh(1);
    const at = this.output * this.blockWords;
    words[at] = this.write(program, at, words[at] as number, n, a, b);
  }

  private write(
    program: Program,
    at: number,
    used: number,
    n: number,
    a: number,
    b: number,
  ): number {
    const { words } = this;
    words[at + used] = n;
    words[at + used + 1] = a;
    words[at + used + 2] = b;
    return used + LABEL + program.store(words, at + used + LABEL);
  }

  /** Stores a row that needs several blocks. */
  private pushLarge(program: Program, n: number, a: number, b: number, need: number): void {
    const at = this.fresh(Math.ceil((HEAD + need) / this.blockWords)) * this.blockWords;
    this.words[at] = this.write(program, at, HEAD, n, a, b);
    locked(this.control, LOCK, () =>
      this.list(at / this.blockWords, 1 - (this.control[WHICH] as number)),
    );
  }

  /**
   * Allocates empty blocks. Several at once always come from unused memory, because they must be
   * adjacent.
   */
  private fresh(count: number): number {
    const { control, words } = this;
    const block = locked(control, LOCK, () => {
      control[IN_MEMORY] = (control[IN_MEMORY] as number) + count;
      control[PEAK] = Math.max(control[PEAK] as number, control[IN_MEMORY] as number);
      if (count === 1 && (control[FREE] as number) > 0) {
        control[FREE] = (control[FREE] as number) - 1;
        return this.free[control[FREE] as number] as number;
      }
      const top = control[BLOCKS_TOP] as number;
      control[BLOCKS_TOP] = top + count;
      return top;
    });
    if ((block + count) * this.blockWords > words.length)
      throw exceeded({ most: words.byteLength, what: 'bytes of queued states in memory' });
    words[block * this.blockWords + USED] = HEAD;
    words[block * this.blockWords + NEXT] = HEAD;
    return block;
  }

  /** Hands this thread's current output block over to the next level. */
  private finish(): void {
    const { output } = this;
    this.output = -1;
    if (output >= 0) this.hand(output, 1 - (this.control[WHICH] as number));
  }

  /** Adds a block to a list, and moves it to the file if memory is full. */
  private hand(block: number, which: number): void {
    const { control, words } = this;
    if ((control[IN_MEMORY] as number) <= this.shared.resident) {
      locked(control, LOCK, () => this.list(block, which));
      return;
    }
    const place = locked(control, LOCK, () => {
      const n = control[FILE_FREE] as number;
      if (n > 0) {
        control[FILE_FREE] = n - 1;
        return this.fileFree[n - 1] as number;
      }
      const top = control[FILE_TOP] as number;
      if (top >= this.fileFree.length)
        throw exceeded({ most: top, what: 'blocks of queued states on disk' });
      control[FILE_TOP] = top + 1;
      return top;
    });
    const contents = words.subarray(block * this.blockWords, (block + 1) * this.blockWords);
    this.checksums[place] = checksumOf(contents);
    writeAll(this.handle(), contents, place * this.blockWords * 4);
    locked(control, LOCK, () => {
      this.list(~place, which);
      this.release(block, 1);
    });
  }

  private listOf(which: number): Int32Array {
    return which === 0 ? this.lists[0] : this.lists[1];
  }

  /** Adds a block to a list. The caller holds the lock. */
  private list(block: number, which: number): void {
    const { control } = this;
    const n = control[LENGTHS + which] as number;
    if (n >= this.listOf(which).length)
      throw exceeded({ most: n, what: 'blocks of queued states in one level' });
    this.listOf(which)[n] = block;
    control[LENGTHS + which] = n + 1;
  }

  /** Frees blocks. The caller holds the lock. */
  private release(block: number, count: number): void {
    const { control } = this;
    for (let i = 0; i < count; i++) this.free[(control[FREE] as number) + i] = block + i;
    control[FREE] = (control[FREE] as number) + count;
    control[IN_MEMORY] = (control[IN_MEMORY] as number) - count;
  }

  private handle(): number {
    if (this.file === undefined) {
      mkdirSync(this.shared.folder, { recursive: true });
      closeSync(openSync(this.path, 'a'));
      this.file = openSync(this.path, 'r+');
    }
    return this.file;
  }

  // ---- taking -----------------------------------------------------------------------------------

  /**
   * Takes a block of the current level, or waits for the next level. The thread must be inside the
   * gate, and leaves it while waiting.
   * @param idle called periodically while waiting
   * @returns `undefined` when the search is over
   */
  take(idle: () => void): Block | undefined {
    const { control } = this;
    for (;;) {
      let level = 0;
      const block = locked(control, LOCK, () => {
        level = control[LEVEL] as number;
        if (control[ENDED] !== 0) return undefined;
        if (control[PAUSED] !== 0) return Number.NaN;
        const which = control[WHICH] as number;
        const taken = control[TAKEN] as number;
        if (taken >= (control[LENGTHS + which] as number)) {
          if (control[BUSY] === 0) this.advance();
          else if (!this.busy) control[IDLE] = 1;
          return Number.NaN;
        }
        if (!this.busy) control[BUSY] = (control[BUSY] as number) + 1;
        this.busy = true;
        control[TAKEN] = taken + 1;
        return this.listOf(which)[taken] as number;
      });
      if (block === undefined) return undefined;
      if (!Number.isNaN(block)) return block >= 0 ? this.inMemory(block) : this.fromFile(~block);
      if (this.busy) this.rest();
      else {
        this.outsideGate(() => Atomics.wait(control, LEVEL, level, LOOK));
        idle();
      }
    }
  }

  private inMemory(block: number): Block {
    const { words } = this;
    return {
      words,
      at: block * this.blockWords,
      count: Math.ceil((words[block * this.blockWords + USED] as number) / this.blockWords),
    };
  }

  /** Reads a slot of the file into `copy`. @throws TlaError if it is damaged */
  private readBlock(place: number): void {
    const { copy, path } = this;
    readingBack(path, () => readAll(this.handle(), copy, place * this.blockWords * 4));
    if (checksumOf(copy) !== this.checksums[place]) throw damagedFile(path, 'has a wrong checksum');
  }

  private fromFile(place: number): Block {
    const { control, copy } = this;
    this.readBlock(place);
    locked(control, LOCK, () => {
      this.fileFree[control[FILE_FREE] as number] = place;
      control[FILE_FREE] = (control[FILE_FREE] as number) + 1;
    });
    return { words: copy, at: 0, count: 0 };
  }

  /**
   * Returns the offset of the block's next unexpanded row, starting at its number, or -1 if there
   * is none.
   */
  nextRow({ words, at }: Block): number {
    const next = words[at + NEXT] as number;
    return next < (words[at + USED] as number) ? at + next : -1;
  }

  /** Marks the next row, of `length` words, as expanded. */
  expanded({ words, at }: Block, length: number): void {
    words[at + NEXT] = (words[at + NEXT] as number) + LABEL + length;
  }

  /** Whether another thread is waiting for work. */
  get isWanted(): boolean {
    return this.control[IDLE] !== 0;
  }

  /** The number of blocks in the current level. */
  get blocks(): number {
    return this.control[LENGTHS + (this.control[WHICH] as number)] as number;
  }

  /**
   * Gives half of a block's unexpanded rows to the waiting threads, if it has at least `least` of
   * them.
   */
  split({ words, at }: Block, layout: Layout, least: number): void {
    const { control } = this;
    const end = at + (words[at + USED] as number);
    const starts: number[] = [];
    for (
      let row = at + (words[at + NEXT] as number);
      row < end;
      row = endOfRow(layout, words, row + LABEL)
    )
      starts.push(row);
    if (starts.length < least) return;
    const middle = starts[starts.length >> 1] as number;
    const block = this.fresh(1);
    this.words.set(words.subarray(middle, end), block * this.blockWords + HEAD);
    this.words[block * this.blockWords + USED] = HEAD + end - middle;
    words[at + USED] = middle - at;
    locked(control, LOCK, () => {
      this.list(block, control[WHICH] as number);
      control[IDLE] = 0;
    });
    this.wakeAll();
  }

  /** Records that this thread has found a state of the next level. */
  markFound(): void {
    Atomics.store(this.control, FOUND, 1);
  }

  /** Frees a block whose rows are all expanded. */
  done(block: Block): void {
    if (block.count > 0)
      locked(this.control, LOCK, () => this.release(block.at / this.blockWords, block.count));
  }

  /**
   * Marks this thread as done with the level. The first thread to find all threads done starts the
   * next level.
   */
  private rest(): void {
    const { control } = this;
    this.finish();
    locked(control, LOCK, () => {
      this.busy = false;
      control[BUSY] = (control[BUSY] as number) - 1;
    });
    Atomics.notify(control, BUSY);
  }

  /** Starts the next level, or ends the search. The caller holds the lock. */
  private advance(): void {
    const { control } = this;
    const next = 1 - (control[WHICH] as number);
    control[LENGTHS + (control[WHICH] as number)] = 0;
    control[TAKEN] = 0;
    control[IDLE] = 0;
    control[FOUND] = 0;
    control[WHICH] = next;
    if (control[LENGTHS + next] === 0) control[ENDED] = 1;
    else control[DEPTH] = (control[DEPTH] as number) + 1;
    if ((control[DEPTH] as number) >= this.maxDepth) control[ENDED] = 1;
    this.wakeAll();
  }

  /** Runs `work` outside the gate, so that no thread that grows a table has to wait for it. */
  outsideGate(work: () => void): void {
    this.gate.leave();
    try {
      work();
    } finally {
      this.gate.enter();
    }
  }

  // ---- pausing ----------------------------------------------------------------------------------

  get paused(): boolean {
    return this.control[PAUSED] !== 0;
  }

  /** Returns a partly expanded block to the queue. */
  putBack(block: Block): void {
    const { control, words } = this;
    const isCopy = block.count === 0;
    const number = isCopy ? this.fresh(1) : block.at / this.blockWords;
    if (isCopy)
      words.set(
        block.words.subarray(block.at, block.at + this.blockWords),
        number * this.blockWords,
      );
    locked(control, LOCK, () => this.list(number, control[WHICH] as number));
  }

  /**
   * Runs `work` while the other threads go on, even to later levels. The calling thread must not
   * hold a block, and `work` must not use values.
   */
  aside(work: () => void): void {
    if (this.busy) {
      this.rest();
      this.wakeAll();
    }
    this.outsideGate(work);
  }

  /**
   * Runs `work` once all threads have returned their blocks, unless the search ends first. The
   * calling thread must not hold a block.
   */
  whilePaused(work: () => void): void {
    const { control, gate } = this;
    if (this.busy) this.rest();
    // Without the lock, a thread in `take` could miss the pause before it counts as busy.
    locked(control, LOCK, () => Atomics.store(control, PAUSED, 1));
    try {
      this.outsideGate(() => {
        // A thread that ends the search never returns its block.
        for (
          let n = Atomics.load(control, BUSY);
          n > 0 && !this.ended;
          n = Atomics.load(control, BUSY)
        )
          Atomics.wait(control, BUSY, n, LOOK);
      });
      gate.alone(() => !this.ended, work);
    } finally {
      Atomics.store(control, PAUSED, 0);
      this.wakeAll();
    }
  }

  /** Yields the queued blocks, current level first. All threads must be paused. */
  *image(): Generator<{ readonly level: 0 | 1; readonly words: Int32Array }> {
    const { control } = this;
    for (const level of [0, 1] as const) {
      const which = level === 0 ? (control[WHICH] as number) : 1 - (control[WHICH] as number);
      const list = this.listOf(which);
      for (
        let i = level === 0 ? (control[TAKEN] as number) : 0;
        i < (control[LENGTHS + which] as number);
        i++
      ) {
        const block = list[i] as number;
        if (block < 0) this.readBlock(~block);
        const [words, at] = block < 0 ? [this.copy, 0] : [this.words, block * this.blockWords];
        yield { level, words: words.subarray(at, at + (words[at] as number)) };
      }
    }
  }

  /** Restores the blocks from `image` into an empty queue. */
  restore(
    blocks: Iterable<{ readonly level: 0 | 1; readonly words: Int32Array }>,
    depth: number,
  ): void {
    const { control } = this;
    control[DEPTH] = depth;
    for (const { level, words } of blocks) {
      const count = Math.ceil(words.length / this.blockWords);
      const block = this.fresh(count);
      this.words.set(words, block * this.blockWords);
      const which = level === 0 ? (control[WHICH] as number) : 1 - (control[WHICH] as number);
      if (count === 1) this.hand(block, which);
      else locked(control, LOCK, () => this.list(block, which));
    }
  }

  /** Starts the first level with the states that this thread has pushed. */
  begin(): void {
    this.finish();
    locked(this.control, LOCK, () => this.advance());
  }

  /** Ends the search for all threads. */
  end(): void {
    Atomics.store(this.control, ENDED, 1);
    this.wakeAll();
  }

  private wakeAll(): void {
    Atomics.add(this.control, LEVEL, 1);
    Atomics.notify(this.control, LEVEL);
  }

  /** The number of levels started. */
  get depth(): number {
    return this.control[DEPTH] as number;
  }

  get ended(): boolean {
    return this.control[ENDED] !== 0;
  }

  /** Whether any thread has found a state of the next level. */
  get foundOthers(): boolean {
    return (
      this.control[FOUND] !== 0 ||
      (this.control[LENGTHS + 1 - (this.control[WHICH] as number)] as number) > 0
    );
  }

  /** The peak memory of the blocks. */
  peakBytes(): number {
    return (this.control[PEAK] as number) * this.blockWords * 4;
  }

  diskBytes(): number {
    return (this.control[FILE_TOP] as number) * this.blockWords * 4;
  }

  close(): void {
    if (this.file !== undefined) closeSync(this.file);
    this.file = undefined;
  }
}

/**
 * The offsets of the unexpanded rows in a block from `image`, each at its state's number. Returns
 * `undefined` if the block is malformed.
 */
export function rowsIn(words: Int32Array, layout: Layout): readonly number[] | undefined {
  const starts: number[] = [];
  let row = words[NEXT] ?? 0;
  if (words[USED] !== words.length || row < HEAD) return undefined;
  while (row < words.length) {
    starts.push(row);
    const end = endOfRow(layout, words, row + LABEL);
    if (end <= row) return undefined;
    row = end;
  }
  return row === words.length ? starts : undefined;
}

/** A row has its slots, and then the length and the elements of each segment. */
function endOfRow({ slots, sets }: Layout, words: Int32Array, start: number): number {
  let at = start + slots;
  for (let i = 0; i < sets.length; i++) at += 1 + (words[at] as number);
  return at;
}
