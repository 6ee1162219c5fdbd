/**
 * Generates successors, mostly without running an action. An action instance reads only a few slots, so most states look the same to it. Its
 * steps are recorded once for each combination of what it read, and are replayed afterwards in the same order.
 *
 * A loop over messages (`\E m \in msgs`) is not part of that record. Each message has a tree of its own, because the others do not matter to it.
 */
import { objectAt } from '../common/cast.ts';
import { Heap } from '../values/heap.ts';
import { withRoom } from '../values/storage.ts';
import type { Buffers } from './buffers.ts';
import { Credit, EDGE_COST, MISS_COST } from './credit.ts';
import { DecisionTrees, MISS, UNCACHED } from './decision-trees.ts';
import { Ignored } from './ignored.ts';

/** A leaf is a position in `code`, where steps (see buffers.ts) and loops follow each other until `END`. */
const END = 0;
/** A loop is followed by its segment, the root of its messages' trees, its number among the loops that the action enters, and its bit in `Ignored`. */
const LOOP = -1;
const LOOP_WORDS = 5;
/** The leaf without steps. */
const DISABLED = 0;
/** What a hit saves (see credit.ts) if the action is enabled, and if it is not. */
const STEP_GAIN = 300;
const GUARD_GAIN = 30;
/** A record may take this many words for each read that it may have. */
const WORDS_A_READ = 4;

/** What a run of an action does with loops: it goes through all of them, or skips them. Any other value is the number of the one loop that it enters. */
const ALL_LOOPS = -2;
const NO_LOOPS = -1;

/** Ends a recording that is getting too long. */
const TOO_LONG = new Error('too many steps to record');

interface Instance {
  readonly number: number;
  /** 0 if its evaluation has visible effects. */
  readonly root: number;
  readonly credit: Credit;
}

export class StepCache {
  readonly trees: DecisionTrees;
  private readonly heap: Heap;
  private readonly buffers: Buffers;
  private instances: readonly Instance[] = [];
  private readonly ignored: readonly Ignored[];
  /** The leaf of each instance in the state with the number `state`, and the slots and keys that led to it. */
  private leaves: Int32Array = new Int32Array(0);
  private slotsRead: Int32Array = new Int32Array(0);
  private keysRead: Int32Array = new Int32Array(0);
  private state = -1;
  private run: (instance: number) => void = () => {};
  /** The step of an action that is running without being recorded. */
  private readonly step: Int32Array;
  private readonly maxRecord: number;
  private code: Int32Array = new Int32Array(1);
  /** The end of the finished records, and of the one that is being written. */
  private top = 1;
  private end = 1;
  private wanted: number = ALL_LOOPS;
  private position = 0;
  private loops = 0;
  /** Whether the run is outside of the one loop that it was started for. */
  private isMuted = false;
  /** The part of the log of reads that belongs to that loop. */
  private loopStart = 0;
  private loopEnd = -1;

  constructor(heap: Heap, buffers: Buffers) {
    const { cachedEdges, cachedReads } = Heap.thresholdsOf(heap);
    this.heap = heap;
    this.buffers = buffers;
    this.trees = new DecisionTrees(buffers.reads, cachedEdges);
    this.ignored = buffers.segments.map((segment) => new Ignored(segment));
    this.step = new Int32Array(buffers.maxStep);
    this.maxRecord = WORDS_A_READ * cachedReads;
  }

  /** @param run evaluates an action instance @param isCached for each instance, whether its steps may be cached */
  link(run: (instance: number) => void, isCached: readonly boolean[]): void {
    const { cacheMisses } = Heap.thresholdsOf(this.heap);
    this.run = run;
    this.instances = isCached.map((is, number) => ({ number, root: is ? this.trees.root() : 0, credit: new Credit(cacheMisses) }));
    this.leaves = new Int32Array(isCached.length);
    this.slotsRead = new Int32Array(isCached.length);
    this.keysRead = new Int32Array(isCached.length);
  }

  /** Starts again if the cache is full. Call it between evaluations. */
  makeRoom(): void {
    if (!this.isFull()) return;
    this.trees.clear();
    for (const ignored of this.ignored) ignored.clear();
    this.top = 1;
    this.state = -1;
  }

  /** Generates all successors of the current state. */
  next(): void {
    const { instances, leaves, slotsRead, keysRead, buffers, trees } = this;
    // Neighbours in the queue differ in few slots, so most leaves of the last state still apply.
    const isNeighbour = this.state === buffers.es - 1;
    const slots = buffers.slotsDiffered;
    // A leaf with all bits must be looked up in any case.
    const keys = buffers.keysDiffered === 0 ? 1 : buffers.keysDiffered;
    this.state = -1;
    for (let i = 0; i < leaves.length; i++) {
      if (!isNeighbour || (((slotsRead[i] as number) & slots) | ((keysRead[i] as number) & keys)) !== 0) {
        leaves[i] = this.leafOf(objectAt(instances, i));
        slotsRead[i] = trees.slotsRead;
        keysRead[i] = leaves[i] === UNCACHED ? -1 : trees.keysRead;
      }
      if (leaves[i] !== DISABLED) this.generate(objectAt(instances, i), leaves[i] as number);
    }
    this.state = buffers.es;
  }

  /** Generates the successors by one action instance. */
  one(number: number): void {
    const instance = this.instances[number];
    if (instance !== undefined) this.generate(instance, this.leafOf(instance));
  }

  private generate(instance: Instance, leaf: number): void {
    this.buffers.sink.action = instance.number;
    if (leaf === UNCACHED) this.run(instance.number);
    else this.replay(instance, leaf);
  }

  private leafOf(instance: Instance): number {
    return instance.root === 0 || instance.credit.isPaused() ? UNCACHED : this.find(instance, instance.root, 0, NO_LOOPS, 0);
  }

  private find(instance: Instance, root: number, key: number, loop: number, position: number): number {
    const { trees } = this;
    const leaf = trees.find(root, key);
    if (leaf > DISABLED) instance.credit.earn(STEP_GAIN);
    else if (leaf === UNCACHED) instance.credit.spend(EDGE_COST * (1 + trees.depth));
    else if (leaf === MISS) return this.record(instance, root, key, loop, position);
    else instance.credit.earn(GUARD_GAIN);
    return leaf;
  }

  private replay(instance: Instance, leaf: number): void {
    // A loop may add records, and so replace the array. Those that are there stay the same.
    const { code, buffers } = this;
    for (let at = leaf; code[at] !== END; ) {
      const length = code[at] as number;
      if (length === LOOP) this.replayLoop(instance, code, at);
      else buffers.offer(code, at);
      at += length === LOOP ? LOOP_WORDS : length;
    }
  }

  private replayLoop(instance: Instance, code: Int32Array, at: number): void {
    const ignored = objectAt(this.ignored, code[at + 1] as number);
    const bit = code[at + 4] as number;
    if (ignored.ignoresAll(bit, this.buffers.es)) return;
    const { s, sn } = objectAt(this.buffers.segments, code[at + 1] as number);
    const loop = code[at + 3] as number;
    for (let i = 0; i < sn; i++) {
      if (ignored.ignores(bit, i)) continue;
      const leaf = this.find(instance, code[at + 2] as number, s[i] as number, loop, i);
      if (leaf === UNCACHED) this.runPart(instance, loop, i);
      else if (leaf !== DISABLED) this.replay(instance, leaf);
      else if (this.trees.depth === 0) ignored.ignore(bit, i);
    }
  }

  /** Runs an action without its loops, or for one message of one loop. */
  private runPart({ number }: Instance, loop: number, position: number): void {
    this.wanted = loop;
    this.position = position;
    this.loops = 0;
    this.isMuted = loop !== NO_LOOPS;
    try {
      this.run(number);
    } finally {
      this.wanted = ALL_LOOPS;
      this.isMuted = false;
    }
  }

  /** Records what `runPart` does. @returns the leaf */
  private record(instance: Instance, root: number, key: number, loop: number, position: number): number {
    const { trees, heap } = this;
    const { reads } = this.buffers;
    instance.credit.spend(MISS_COST);
    if (this.isFull()) return UNCACHED;
    const { sp } = heap;
    const outer = reads.open();
    reads.isBuilding = true;
    this.end = this.top;
    this.loopStart = reads.length;
    this.loopEnd = -1;
    try {
      this.runPart(instance, loop, position);
    } catch {
      // The action runs again, and then reports its error after the steps that come before it.
      heap.sp = sp;
      reads.giveUp();
      this.loopEnd = -1;
    }
    const to = this.loopEnd < 0 ? reads.length : this.loopEnd;
    const until = reads.completeUntil(this.loopStart, to);
    const leaf = until < to || reads.isFull || reads.completeUntil(reads.start, to) < to ? UNCACHED : this.finish();
    reads.isBuilding = false;
    reads.isOn = false;
    try {
      trees.insert(root, key, this.loopStart, until, leaf);
    } finally {
      reads.close(outer);
    }
    trees.keysRead = -1;
    trees.depth = to - this.loopStart;
    return leaf;
  }

  private finish(): number {
    const leaf = this.top;
    if (this.end === leaf) return DISABLED;
    this.code[this.end] = END;
    this.top = this.end + 1;
    return leaf;
  }

  private isFull(): boolean {
    return this.trees.isFull || this.top > this.trees.most * WORDS_A_READ;
  }

  /** Makes room in the record for a step or a loop. */
  private reserve(): void {
    if (this.end - this.top > this.maxRecord) throw TOO_LONG;
    this.code = withRoom(this.code, this.end + this.step.length + LOOP_WORDS);
  }

  // ---- for generated code -----------------------------------------------------------------------------------------------

  /** An action has completed a step, by assigning these variables. */
  emit(variables: Int32Array): void {
    const { buffers } = this;
    if (this.isMuted) return;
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
    else if (!this.isMuted) sink.passed?.(states);
  }

  /** An action starts a loop over a segment. @returns the position of the one element to visit, -1 for none, or -2 for all */
  enter(segment: number): number {
    const { reads, segments } = this.buffers;
    if (this.wanted === ALL_LOOPS || (this.wanted !== NO_LOOPS && !this.isMuted)) return -2;
    const loop = this.loops++;
    if (this.wanted === NO_LOOPS) {
      this.reserve();
      this.code.set([LOOP, segment, this.trees.node(), loop, objectAt(this.ignored, segment).loop()], this.end);
      this.end += LOOP_WORDS;
    }
    if (loop !== this.wanted) return -1;
    // The element is the key of its tree, so reading it again needs no question.
    const messages = objectAt(segments, segment);
    if (reads.isOn) messages.get(messages.keyOf(messages.s[this.position] as number));
    this.loopStart = reads.length;
    this.isMuted = false;
    return this.position;
  }

  /** The action has visited the one element. @returns -1 */
  leave(): number {
    this.loopEnd = this.buffers.reads.length;
    this.isMuted = true;
    return -1;
  }
}
