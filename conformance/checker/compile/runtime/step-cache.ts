/**
 * Generates successors, mostly without running an action. An action instance reads only a few slots, so most states look the same to it. Its
 * steps are recorded once for each combination of what it read, and are replayed afterwards in the same order.
 *
 * A record may refer to parts, which have trees of their own. Each message of `\E m \in msgs` is a part, because the other messages do not
 * matter to it. If an action still misses the cache too often, it is split, and each of its large alternatives becomes a part too.
 */
import { objectAt } from '../../common/cast.ts';
import { Heap } from '../../values/heap.ts';
import { withRoom } from '../../values/storage.ts';
import type { Buffers } from './buffers.ts';
import { Credit, EDGE_COST, MISS_COST } from './credit.ts';
import { DecisionTrees, MISS, UNCACHED } from './decision-trees.ts';
import { Ignored, WORDS } from './ignored.ts';

/** A leaf is a position in `code`, where steps (see buffers.ts) and parts follow each other until `END`. */
const END = 0;
const PART = -1;
/** The words after `PART`: the segment that it loops over or `ALTERNATIVE`, its root, its number in the record, its place in the code, and its bit in `Ignored`. */
const SEGMENT = 1;
const ROOT = 2;
const NUMBER = 3;
const SITE = 4;
const BIT = 5;
const PART_WORDS = 6;
const ALTERNATIVE = -1;
/** The leaf without steps. */
const DISABLED = 0;
const ALWAYS_IDLE = 0;
const NEVER_IDLE = 1;
/** Deeper parts are recorded with the part around them. */
const MAX_NESTING = 6;
/** The time that a hit saves (see credit.ts) for an enabled action, and for a disabled one. */
const STEP_GAIN = 300;
const GUARD_GAIN = 30;
/** The cost of rerunning an action from its start to a part. */
const RESTART_COST = 120;
/** A new loop has to record each message again. */
const LOOP_COST = 4 * MISS_COST;
/** A record may take this many words for each read that it may have. */
const WORDS_A_READ = 4;

/** The special results of `enter`. Any other result is the position of the one message to visit. */
export const SKIP = -1;
export const RUN_ALL = -2;

/** Ends a recording that is getting too long. */
const TOO_LONG = new Error('too many steps to record');

interface Instance {
  readonly number: number;
  /** The root of its decision tree, or 0 if its evaluation has visible effects. */
  readonly root: number;
  /** The credit of the instance itself, and then of each part, by site. */
  credits: (Credit | undefined)[];
  isSplit: boolean;
  isToSplit: boolean;
}

export class StepCache {
  readonly trees: DecisionTrees;
  /** While this is set, an action that misses the cache runs without being recorded. */
  isReadOnly = false;
  private readonly heap: Heap;
  private readonly buffers: Buffers;
  private readonly ignored: readonly Ignored[];
  private instances: readonly Instance[] = [];
  private run: (instance: number) => void = () => {};
  private sites = 0;
  /** The leaf of each instance in the state with the number `state`, and the slots and keys that led to it. */
  private leaves: Int32Array = new Int32Array(0);
  private slotsRead: Int32Array = new Int32Array(0);
  private keysRead: Int32Array = new Int32Array(0);
  private state = -1;
  /** The bit of `idle` that is set if an instance's leaf gives no steps. After the first word, these are the loops that ignore all messages. */
  private idleBits: Int32Array = new Int32Array(0);
  private readonly idle: Int32Array;
  /** The step of an action that is running without being recorded. */
  private readonly step: Int32Array;
  private readonly maxRecord: number;
  private code: Int32Array = new Int32Array(1);
  /** The end of the finished records, and of the one that is being written. */
  private top = 1;
  private end = 1;

  /** The way to the part that is being replayed: for each level, the part's number and the position of its message. */
  private readonly path: Int32Array = new Int32Array(2 * MAX_NESTING);
  /** To evaluate a part, the action runs from its start and skips all other parts. This many levels are still to be entered, or -1 after the part. */
  private ahead = 0;
  private level = 0;
  /** The parts that the run has met on its level. */
  private met = 0;
  /** The loops in the latest record. */
  private loops = 0;
  private isSplit = false;
  /** The reads of the part itself, in the log. */
  private readsStart = 0;
  private readsEnd = -1;

  constructor(heap: Heap, buffers: Buffers) {
    const { cachedEdges, cachedReads } = Heap.thresholdsOf(heap);
    this.heap = heap;
    this.buffers = buffers;
    this.trees = new DecisionTrees(buffers.reads, cachedEdges);
    this.idle = new Int32Array(1 + WORDS * buffers.segments.length).fill(1 << ALWAYS_IDLE, 0, 1);
    this.ignored = buffers.segments.map((segment, i) => new Ignored(segment, this.idle.subarray(1 + WORDS * i, 1 + WORDS * (i + 1))));
    this.step = new Int32Array(buffers.maxStep);
    this.maxRecord = WORDS_A_READ * cachedReads;
  }

  /** A number for a place in the generated code where a part starts. */
  site(): number {
    return ++this.sites;
  }

  /** @param run evaluates an action instance @param isCached for each instance, whether its steps may be cached */
  link(run: (instance: number) => void, isCached: readonly boolean[]): void {
    this.run = run;
    this.instances = isCached.map((is, number) => ({
      number,
      root: is ? this.trees.root() : 0,
      credits: [],
      isSplit: false,
      isToSplit: false,
    }));
    this.leaves = new Int32Array(isCached.length);
    this.slotsRead = new Int32Array(isCached.length);
    this.keysRead = new Int32Array(isCached.length);
    this.idleBits = new Int32Array(isCached.length);
  }

  /** Starts again if the cache is full. Call it between evaluations. */
  makeRoom(): void {
    if (!this.isFull()) return;
    this.trees.clear();
    for (const ignored of this.ignored) ignored.clear();
    for (const segment of this.buffers.segments) segment.lists.clear();
    this.top = 1;
    this.state = -1;
  }

  /** Generates all successors of the current state. */
  next(): void {
    const { instances, leaves, slotsRead, keysRead, idleBits, idle, ignored, buffers } = this;
    // Neighbours in the queue differ in few slots, so most leaves of the last state still apply.
    const isNew = this.state === buffers.es - 1 ? 0 : 1;
    const slots = buffers.slotsDiffered;
    // A leaf with all bits must be looked up in any case.
    const keys = buffers.keysDiffered === 0 ? 1 : buffers.keysDiffered;
    this.state = -1;
    for (let i = 0; i < ignored.length; i++) if (objectAt(ignored, i).loops > 0) objectAt(ignored, i).read(buffers.es);
    const n = instances.length;
    for (let first = 0; first < n; first += 32) {
      // This loop has no branch on the state, because the processor could not predict it.
      let stale = 0;
      let busy = 0;
      for (let i = first, end = Math.min(first + 32, n); i < end; i++) {
        const x = ((slotsRead[i] as number) & slots) | ((keysRead[i] as number) & keys) | isNew;
        const bit = idleBits[i] as number;
        stale |= ((x | (~x + 1)) >>> 31) << i;
        busy |= (~((idle[bit >> 5] as number) >> bit) & 1) << i;
      }
      for (let rest = stale | busy; rest !== 0; ) {
        const bit = rest & (~rest + 1);
        const i = first + 31 - Math.clz32(bit);
        rest ^= bit;
        if ((stale & bit) !== 0) this.refresh(i);
        if (leaves[i] !== DISABLED) this.generate(objectAt(instances, i), leaves[i] as number);
      }
    }
    this.state = buffers.es;
  }

  /** Generates the successors by one action instance. */
  one(number: number): void {
    const instance = this.instances[number];
    if (instance !== undefined) this.generate(instance, this.leafOf(instance));
  }

  private refresh(i: number): void {
    const leaf = this.leafOf(objectAt(this.instances, i));
    const { trees, code } = this;
    this.leaves[i] = leaf;
    this.slotsRead[i] = trees.slotsRead;
    this.keysRead[i] = leaf === UNCACHED ? -1 : trees.keysRead;
    const isLoop = leaf > DISABLED && code[leaf] === PART && code[leaf + PART_WORDS] === END && (code[leaf + BIT] as number) >= 0;
    if (isLoop) this.idleBits[i] = 32 * (1 + WORDS * (code[leaf + SEGMENT] as number)) + (code[leaf + BIT] as number);
    else this.idleBits[i] = leaf === DISABLED ? ALWAYS_IDLE : NEVER_IDLE;
  }

  private generate(instance: Instance, leaf: number): void {
    this.buffers.sink.action = instance.number;
    if (leaf === UNCACHED) this.run(instance.number);
    else this.replay(instance, 0, leaf, 0);
  }

  private leafOf(instance: Instance): number {
    if (instance.root === 0) return UNCACHED;
    if (instance.isToSplit) {
      instance.isSplit = true;
      instance.isToSplit = false;
      instance.credits = [];
      this.state = -1;
    }
    return this.find(instance, this.creditOf(instance, 0), instance.root, instance.isSplit ? 1 : 0, 0);
  }

  /** The leaf of an instance, or of its part at the end of `path`. */
  private find(instance: Instance, credit: Credit, root: number, key: number, level: number): number {
    if (credit.isPaused()) return this.uncached(instance);
    const found = this.trees.find(root, key);
    if (found === MISS && this.isReadOnly) return UNCACHED;
    if (found < DISABLED) return this.charge(instance, credit, found, found === MISS ? this.record(instance, root, key, level) : found);
    credit.earn(found === DISABLED ? GUARD_GAIN : STEP_GAIN);
    return found;
  }

  /** Pays for a lookup that found no steps to replay. @returns `leaf` */
  private charge(instance: Instance, credit: Credit, found: number, leaf: number): number {
    const { depth } = this.trees;
    if (found === MISS) credit.spend(this.loops * LOOP_COST);
    // A part that reads nothing is recorded only once.
    if (depth > 0 || leaf === UNCACHED) credit.spend(found === MISS ? MISS_COST : EDGE_COST * (1 + depth));
    return leaf === UNCACHED ? this.uncached(instance) : leaf;
  }

  private uncached(instance: Instance): number {
    instance.isToSplit = !instance.isSplit;
    this.keysRead[instance.number] = -1;
    return UNCACHED;
  }

  private creditOf({ credits }: Instance, site: number): Credit {
    credits[site] ??= new Credit(Heap.thresholdsOf(this.heap).cacheMisses);
    return credits[site];
  }

  /** @param site where the leaf's own part starts, or 0 */
  private replay(instance: Instance, site: number, leaf: number, level: number): void {
    // Recording a part may replace the array, but existing records do not change.
    const { code, buffers } = this;
    for (let at = leaf; code[at] !== END; ) {
      const length = code[at] as number;
      if (length !== PART) buffers.offer(code, at);
      else if (code[at + SEGMENT] === ALTERNATIVE) this.replayAlternative(instance, site, at, level);
      else this.replayLoop(instance, site, at, level);
      at += length === PART ? PART_WORDS : length;
    }
  }

  private replayAlternative(instance: Instance, outer: number, at: number, level: number): void {
    const { code, path } = this;
    const site = code[at + SITE] as number;
    path[2 * level] = code[at + NUMBER] as number;
    path[2 * level + 1] = 0;
    const leaf = this.find(instance, this.creditOf(instance, site), code[at + ROOT] as number, 0, level + 1);
    if (leaf !== DISABLED) this.replayPart(instance, outer, site, leaf, level + 1);
  }

  private replayLoop(instance: Instance, outer: number, at: number, level: number): void {
    const { code, path } = this;
    const ignored = objectAt(this.ignored, code[at + SEGMENT] as number);
    const bit = code[at + BIT] as number;
    const site = code[at + SITE] as number;
    const root = code[at + ROOT] as number;
    const credit = this.creditOf(instance, site);
    const { s, sn } = ignored.segment;
    path[2 * level] = code[at + NUMBER] as number;
    ignored.read(this.buffers.es);
    for (let first = 0; first < sn; first += 32) {
      for (let rest = ignored.wanted(bit, first); rest !== 0; rest &= (rest - 1) | 0) {
        const i = first + 31 - Math.clz32(rest & (~rest + 1));
        path[2 * level + 1] = i;
        const leaf = this.find(instance, credit, root, s[i] as number, level + 1);
        if (leaf !== DISABLED) this.replayPart(instance, outer, site, leaf, level + 1);
        else if (this.trees.depth === 0) ignored.ignore(bit, i);
      }
    }
  }

  /** @param outer the site of the part around it */
  private replayPart(instance: Instance, outer: number, site: number, leaf: number, level: number): void {
    if (leaf !== UNCACHED) return this.replay(instance, site, leaf, level);
    // If that happens to many parts, it is faster to run the part around them once.
    instance.credits[outer]?.spend(RESTART_COST);
    this.runPart(instance, level, false);
  }

  /** Runs the part that this many levels of `path` lead to. */
  private runPart({ number, isSplit }: Instance, levels: number, isRecorded: boolean): void {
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
  private record(instance: Instance, root: number, key: number, levels: number): number {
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
    const leaf = reads.isFull || reads.completeUntil(reads.start, to) < to ? UNCACHED : this.finish();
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

  private isFull(): boolean {
    const { trees } = this;
    return trees.isFull || this.top > trees.most * WORDS_A_READ || this.buffers.segments.some(({ lists }) => lists.isFull);
  }

  /** Makes room in the record for a step or a part. */
  private reserve(): void {
    if (this.end - this.top > this.maxRecord) throw TOO_LONG;
    this.code = withRoom(this.code, this.end + this.step.length + PART_WORDS);
  }

  // ---- for generated code -----------------------------------------------------------------------------------------------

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

  /** An action starts a large alternative. @returns `SKIP`, `RUN_ALL`, or 0 if it must call `leave` afterwards */
  alternative(site: number): number {
    return this.isSplit ? this.enter(site, ALTERNATIVE) : RUN_ALL;
  }

  /** An action starts a loop over a segment. @returns `SKIP`, `RUN_ALL`, or the position of the one message after which it must call `leave` */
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
    if (reads.isOn && messages !== undefined) messages.get(messages.keyOf(messages.s[position] as number));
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
