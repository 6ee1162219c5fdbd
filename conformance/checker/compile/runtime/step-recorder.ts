/** Runs an action, or one part of it, and records its steps for step-cache.ts. */

import { objectAt } from '../../common/cast.ts';
import { Heap } from '../../values/heap.ts';
import { withRoom } from '../../values/storage.ts';
import type { Buffers } from './buffers.ts';
import { type DecisionTrees, UNCACHED } from './decision-trees.ts';
import type { Ignored } from './ignored.ts';

/**
 * A leaf is a position in `code`, where steps (see buffers.ts) and parts follow each other until
 * `END`.
 */
export const END = 0;
export const PART = -1;
/**
 * The words after `PART`: the segment that it loops over or `ALTERNATIVE`, its root, its number in
 * the record, its place in the code, and its bit in `Ignored`.
 */
export const SEGMENT = 1;
export const ROOT = 2;
export const NUMBER = 3;
export const SITE = 4;
export const BIT = 5;
export const PART_WORDS = 6;
export const ALTERNATIVE = -1;
/** The leaf without steps. */
export const DISABLED = 0;
/** Deeper parts are recorded with the part around them. */
const MAX_NESTING = 6;
/** A record may take this many words for each read that it may have. */
const WORDS_A_READ = 4;

/** The special results of `enter`. Any other result is the position of the one message to visit. */
export const SKIP = -1;
export const RUN_ALL = -2;

/** Ends a recording that is getting too long. */
const TOO_LONG = new Error('too many steps to record');

/** An action instance. */
export interface Recorded {
  readonly number: number;
  isSplit: boolean;
}

export class StepRecorder {
  /** Evaluates an action instance. */
  run: (instance: number) => void = () => {};
  private readonly heap: Heap;
  private readonly buffers: Buffers;
  private readonly trees: DecisionTrees;
  private readonly ignored: readonly Ignored[];
  /** The step of an action that is running without being recorded. */
  private readonly step: Int32Array;
  private readonly maxRecord: number;
  code: Int32Array = new Int32Array(1);
  /** The end of the finished records, and of the one that is being written. */
  private top = 1;
  private end = 1;

  /**
   * The way to the part that is being replayed: for each level, the part's number and the position
   * of its message.
   */
  readonly path: Int32Array = new Int32Array(2 * MAX_NESTING);
  /**
   * To evaluate a part, the action runs from its start and skips all other parts. This many levels
   * are still to be entered, or -1 after the part.
   */
  private ahead = 0;
  private level = 0;
  /** The parts that the run has met on its level. */
  private met = 0;
  /** The loops in the latest record. */
  loops = 0;
  private isSplit = false;
  /** The reads of the part itself, in the log. */
  private readsStart = 0;
  private readsEnd = -1;

  constructor(heap: Heap, buffers: Buffers, trees: DecisionTrees, ignored: readonly Ignored[]) {
    this.heap = heap;
    this.buffers = buffers;
    this.trees = trees;
    this.ignored = ignored;
    this.step = new Int32Array(buffers.maxStep);
    this.maxRecord = WORDS_A_READ * Heap.thresholdsOf(heap).cachedReads;
  }

  /** Whether the run is counting parts, to find the one that it must enter. */
  get isSeeking(): boolean {
    return this.ahead > 0;
  }

  /** Runs the part that this many levels of `path` lead to. */
  runPart({ number, isSplit }: Recorded, levels: number, isRecorded: boolean): void {
    const { reads } = this.buffers;
    this.ahead = levels;
    this.level = 0;
    this.met = 0;
    this.isSplit = isSplit;
    reads.isBuilding = isRecorded;
    try {
      this.run(number);
    } finally {
      this.ahead = 0;
      reads.isBuilding = false;
    }
  }

  /** @returns the new leaf */
  record(instance: Recorded, root: number, key: number, levels: number): number {
    const { trees, heap } = this;
    const { reads } = this.buffers;
    this.loops = 0;
    if (this.isFull()) return UNCACHED;

    const { sp } = heap;
    const outer = reads.open();
    this.end = this.top;
    this.readsStart = reads.length;
    this.readsEnd = -1;
    try {
      this.runPart(instance, levels, true);
    } catch {
      // The action runs again, and then reports its error after the steps that come before it.
      heap.sp = sp;
      reads.giveUp();
      this.readsEnd = -1;
    }

    const { readsStart } = this;
    const to = this.readsEnd < 0 ? reads.length : this.readsEnd;
    const leaf =
      reads.isFull || reads.completeUntil(reads.start, to) < to ? UNCACHED : this.finish();

    // The insertion repeats reads, which must not be logged.
    reads.isOn = false;
    try {
      trees.insert(root, key, readsStart, reads.completeUntil(readsStart, to), leaf);
    } finally {
      reads.close(outer);
    }

    trees.keysRead = -1;
    trees.depth = to - readsStart;
    return leaf;
  }

  private finish(): number {
    const leaf = this.top;
    if (this.end === leaf) return DISABLED;
    this.code[this.end] = END;
    this.top = this.end + 1;
    return leaf;
  }

  clear(): void {
    this.top = 1;
  }

  isFull(): boolean {
    const { trees } = this;
    return (
      trees.isFull ||
      this.top > trees.most * WORDS_A_READ ||
      this.buffers.segments.some(({ lists }) => lists.isFull)
    );
  }

  /** Makes room in the record for a step or a part. */
  private reserve(): void {
    if (this.end - this.top > this.maxRecord) throw TOO_LONG;
    this.code = withRoom(this.code, this.end + this.step.length + PART_WORDS);
  }

  // The generated code calls the methods below.

  /** An action has completed a step, by assigning these variables. */
  emit(variables: Int32Array): void {
    const { buffers } = this;
    if (this.ahead !== 0) return;
    if (buffers.reads.isBuilding) {
      this.reserve();
      this.end = buffers.describe(variables, this.code, this.end);
    } else {
      buffers.describe(variables, this.step, 0);
      buffers.offer(this.step, 0);
    }
  }

  /** Counts states that the sink does not get to see. */
  passed(states: number): void {
    const { reads, sink } = this.buffers;
    if (reads.isBuilding) reads.giveUp();
    else if (this.ahead === 0) sink.passed?.(states);
  }

  /**
   * An action starts a large alternative.
   * @returns `SKIP`, `RUN_ALL`, or 0 if it must call `leave` afterwards
   */
  alternative(site: number): number {
    return this.isSplit ? this.enter(site, ALTERNATIVE) : RUN_ALL;
  }

  /**
   * An action starts a loop over a segment.
   * @returns `SKIP`, `RUN_ALL`, or the position of the one message after which it must call `leave`
   */
  enter(site: number, segment: number): number {
    const { reads, segments } = this.buffers;
    if (this.ahead === 0) {
      if (!reads.isBuilding || this.level === MAX_NESTING) return RUN_ALL;
      this.reserve();
      if (segment !== ALTERNATIVE) this.loops += 1;
      const bit = segment === ALTERNATIVE ? -1 : objectAt(this.ignored, segment).loop();
      this.code.set([PART, segment, this.trees.node(), this.met++, site, bit], this.end);
      this.end += PART_WORDS;
      return SKIP;
    }

    if (this.ahead < 0 || this.met++ !== this.path[2 * this.level]) return SKIP;
    const position = this.path[2 * this.level + 1] as number;
    const messages = segments[segment];
    // The message is the key of its tree, so reading it again needs no question.
    if (reads.isOn && messages !== undefined)
      messages.get(messages.keyOf(messages.current.items[position] as number));

    this.ahead -= 1;
    this.level += 1;
    this.met = 0;
    this.readsStart = reads.length;
    return position;
  }

  /** The action has come to the end of a part that it was told to enter. @returns `SKIP` */
  leave(): number {
    if (this.ahead === 0) this.readsEnd = this.buffers.reads.length;
    this.ahead = -1;
    return SKIP;
  }
}
