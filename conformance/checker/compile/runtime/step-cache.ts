/**
 * The step cache, which generates successors mostly without running an action.
 *
 * An action instance, such as `Timeout(s1)`, reads only a few slots, so most states look the same
 * to it. When it runs, its reads are logged (reads.ts) and its steps are recorded as lists of
 * changes (step-recorder.ts). The reads become a path in the instance's decision tree, and the
 * steps become the leaf:
 *
 *     Timeout(i) == role[i] = "follower" /\ term' = [term EXCEPT ![i] = @ + 1] /\ UNCHANGED role
 *
 *     role[s1]?  "leader"   -> no steps
 *                "follower" -> term[s1]?  1 -> one step: term[s1] becomes 2
 *                                         2 -> one step: term[s1] becomes 3
 *
 * Any later state with the same answers replays the leaf. Keeping a slot unchanged is not a read,
 * so the other servers' terms and roles do not matter.
 *
 * A leaf may refer to parts, which have trees of their own. Each message of `\E m \in msgs` is a
 * part, because the other messages do not matter to it. If an action still misses the cache too
 * often, it is split, and each of its large alternatives becomes a part too. A tree that costs more
 * than it saves is bypassed for a while (credit.ts), and a full cache is emptied.
 *
 * Invariant: a replay offers the same steps, in the same order, as running the action would. That
 * holds only if every read of the state during a recording goes through `Reads`, so new generated
 * code must log its reads or call `Reads.giveUp`. Answers are compared as ids, so the cache adds no
 * hash collisions. An action with visible effects, such as `Print`, is never cached. An evaluation
 * that fails is run again without the cache, and then reports its error.
 *
 * Tests: "cached searches" in test/conformance/checker/explore/cache.slow.test.ts compares searches
 * under several settings of the cache with a search without it. In a user's run, the audit compares
 * a sample of the replayed steps with the reference interpreter.
 */
import { objectAt } from '../../common/cast.ts';
import { Heap } from '../../values/heap.ts';
import type { Buffers } from './buffers.ts';
import { Credit, EDGE_COST, MISS_COST } from './credit.ts';
import { DecisionTrees, MISS, UNCACHED } from './decision-trees.ts';
import { Ignored, WORDS } from './ignored.ts';
import { nonZeroBit } from './reads.ts';
import {
  ALTERNATIVE,
  BIT,
  DISABLED,
  END,
  NUMBER,
  PART,
  PART_WORDS,
  type Recorded,
  ROOT,
  SEGMENT,
  SITE,
  StepRecorder,
} from './step-recorder.ts';

const ALWAYS_IDLE = 0;
const NEVER_IDLE = 1;
/** The time that a hit saves (see credit.ts) for an enabled action, and for a disabled one. */
const STEP_GAIN = 300;
const GUARD_GAIN = 30;
/** The cost of rerunning an action from its start to a part. */
const RESTART_COST = 120;
/** A new loop has to record each message again. */
const LOOP_COST = 4 * MISS_COST;

interface Instance extends Recorded {
  /** The root of its decision tree, or 0 if its evaluation has visible effects. */
  readonly root: number;
  /** The credit of the instance itself, and then of each part, by site. */
  credits: (Credit | undefined)[];
  isToSplit: boolean;
}

export class StepCache {
  readonly trees: DecisionTrees;
  readonly recorder: StepRecorder;
  /** While this is set, an action that misses the cache runs without being recorded. */
  isReadOnly = false;
  private readonly heap: Heap;
  private readonly buffers: Buffers;
  private readonly ignored: readonly Ignored[];
  private instances: readonly Instance[] = [];
  private sites = 0;
  /**
   * The leaf of each instance in the state with the number `state`, and the slots and keys that led
   * to it.
   */
  private leaves: Int32Array = new Int32Array(0);
  private slotsRead: Int32Array = new Int32Array(0);
  private keysRead: Int32Array = new Int32Array(0);
  private state = -1;
  /**
   * The bit of `idle` that is set if an instance's leaf gives no steps. After the first word, these
   * are the loops that ignore all messages.
   */
  private idleBits: Int32Array = new Int32Array(0);
  private readonly idle: Int32Array;

  constructor(heap: Heap, buffers: Buffers) {
    this.heap = heap;
    this.buffers = buffers;
    this.trees = new DecisionTrees(buffers.reads, Heap.thresholdsOf(heap).cachedEdges);
    this.idle = new Int32Array(1 + WORDS * buffers.segments.length).fill(1 << ALWAYS_IDLE, 0, 1);
    this.ignored = buffers.segments.map(
      (segment, i) => new Ignored(segment, this.idle.subarray(1 + WORDS * i, 1 + WORDS * (i + 1))),
    );
    this.recorder = new StepRecorder(heap, buffers, this.trees, this.ignored);
  }

  /** A number for a place in the generated code where a part starts. */
  site(): number {
    return ++this.sites;
  }

  /**
   * @param run evaluates an action instance
   * @param isCached for each instance, whether its steps may be cached
   */
  link(run: (instance: number) => void, isCached: readonly boolean[]): void {
    this.recorder.run = run;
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
    if (!this.recorder.isFull()) return;
    this.trees.clear();
    for (const ignored of this.ignored) ignored.clear();
    for (const segment of this.buffers.segments) segment.lists.clear();
    this.recorder.clear();
    this.state = -1;
  }

  /** Generates all successors of the current state. */
  next(): void {
    const { instances, leaves, slotsRead, keysRead, idleBits, idle, ignored, buffers } = this;

    // Neighbours in the queue differ in few slots, so most leaves of the last state still apply.
    const isNew = this.state === buffers.currentVersion - 1 ? 0 : 1;
    const slots = buffers.slotsDiffered;
    // A leaf with all bits must be looked up in any case.
    const keys = buffers.keysDiffered === 0 ? 1 : buffers.keysDiffered;
    this.state = -1;

    for (let i = 0; i < ignored.length; i++)
      if (objectAt(ignored, i).loops > 0) objectAt(ignored, i).read(buffers.currentVersion);

    const n = instances.length;
    for (let first = 0; first < n; first += 32) {
      // This loop has no branch on the state, because the processor could not predict it.
      let stale = 0;
      let busy = 0;
      for (let i = first, end = Math.min(first + 32, n); i < end; i++) {
        const changedReads =
          ((slotsRead[i] as number) & slots) | ((keysRead[i] as number) & keys) | isNew;
        const bit = idleBits[i] as number;
        stale |= nonZeroBit(changedReads) << i;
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

    this.state = buffers.currentVersion;
  }

  /** Generates the successors by one action instance. */
  one(number: number): void {
    const instance = this.instances[number];
    if (instance !== undefined) this.generate(instance, this.leafOf(instance));
  }

  private refresh(i: number): void {
    const leaf = this.leafOf(objectAt(this.instances, i));
    const { trees } = this;
    const { code } = this.recorder;
    this.leaves[i] = leaf;
    this.slotsRead[i] = trees.slotsRead;
    this.keysRead[i] = leaf === UNCACHED ? -1 : trees.keysRead;

    const isLoop =
      leaf > DISABLED &&
      code[leaf] === PART &&
      code[leaf + PART_WORDS] === END &&
      (code[leaf + BIT] as number) >= 0;
    if (isLoop)
      this.idleBits[i] =
        32 * (1 + WORDS * (code[leaf + SEGMENT] as number)) + (code[leaf + BIT] as number);
    else this.idleBits[i] = leaf === DISABLED ? ALWAYS_IDLE : NEVER_IDLE;
  }

  private generate(instance: Instance, leaf: number): void {
    this.buffers.sink.action = instance.number;
    if (leaf === UNCACHED) this.recorder.run(instance.number);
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

    return this.find(
      instance,
      this.creditOf(instance, 0),
      instance.root,
      instance.isSplit ? 1 : 0,
      0,
    );
  }

  /** The leaf of an instance, or of its part at the end of `path`. */
  private find(
    instance: Instance,
    credit: Credit,
    root: number,
    key: number,
    level: number,
  ): number {
    if (credit.isPaused()) return this.uncached(instance);

    const found = this.trees.find(root, key);
    if (found === MISS && this.isReadOnly) return UNCACHED;
    if (found < DISABLED) {
      const leaf = found === MISS ? this.recorder.record(instance, root, key, level) : found;
      return this.charge(instance, credit, found, leaf);
    }

    credit.earn(found === DISABLED ? GUARD_GAIN : STEP_GAIN);
    return found;
  }

  /** Pays for a lookup that found no steps to replay. @returns `leaf` */
  private charge(instance: Instance, credit: Credit, found: number, leaf: number): number {
    const { depth } = this.trees;
    if (found === MISS) credit.spend(this.recorder.loops * LOOP_COST);
    // A part that reads nothing is recorded only once.
    if (depth > 0 || leaf === UNCACHED)
      credit.spend(found === MISS ? MISS_COST : EDGE_COST * (1 + depth));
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
    const { code } = this.recorder;
    for (let at = leaf; code[at] !== END; ) {
      const length = code[at] as number;
      if (length !== PART) this.buffers.offer(code, at);
      else if (code[at + SEGMENT] === ALTERNATIVE)
        this.replayAlternative(instance, site, at, level);
      else this.replayLoop(instance, site, at, level);
      at += length === PART ? PART_WORDS : length;
    }
  }

  private replayAlternative(instance: Instance, outer: number, at: number, level: number): void {
    const { code, path } = this.recorder;
    const site = code[at + SITE] as number;
    path[2 * level] = code[at + NUMBER] as number;
    path[2 * level + 1] = 0;
    const leaf = this.find(
      instance,
      this.creditOf(instance, site),
      code[at + ROOT] as number,
      0,
      level + 1,
    );
    if (leaf !== DISABLED) this.replayPart(instance, outer, site, leaf, level + 1);
  }

  private replayLoop(instance: Instance, outer: number, at: number, level: number): void {
    const { code, path } = this.recorder;
    const ignored = objectAt(this.ignored, code[at + SEGMENT] as number);
    const bit = code[at + BIT] as number;
    const site = code[at + SITE] as number;
    const root = code[at + ROOT] as number;
    const credit = this.creditOf(instance, site);
    const { items, count } = ignored.segment.current;
    path[2 * level] = code[at + NUMBER] as number;
    ignored.read(this.buffers.currentVersion);

    for (let first = 0; first < count; first += 32) {
      for (let rest = ignored.wanted(bit, first); rest !== 0; rest &= (rest - 1) | 0) {
        const i = first + 31 - Math.clz32(rest & (~rest + 1));
        path[2 * level + 1] = i;
        const leaf = this.find(instance, credit, root, items[i] as number, level + 1);
        if (leaf !== DISABLED) this.replayPart(instance, outer, site, leaf, level + 1);
        else if (this.trees.depth === 0) ignored.ignore(bit, i);
      }
    }
  }

  /** @param outer the site of the part around it */
  private replayPart(
    instance: Instance,
    outer: number,
    site: number,
    leaf: number,
    level: number,
  ): void {
    if (leaf !== UNCACHED) return this.replay(instance, site, leaf, level);
    // If that happens to many parts, it is faster to run the part around them once.
    instance.credits[outer]?.spend(RESTART_COST);
    this.recorder.runPart(instance, level, false);
  }
}
