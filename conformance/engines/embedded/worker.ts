/**
 * The work of each thread in a parallel search: take a block of states, expand them, and queue the
 * new ones.
 */

import {
  type ActionCoverage,
  type AuditMode,
  type AuditSummary,
  BehaviourGraph,
  type Counted,
  Expander,
  type Gate,
  type GraphPiece,
  Heap,
  type Layout,
  limitReached,
  type Program,
  type Progress,
  type SearchOptions,
  type SharedValues,
  type Stop,
  type Tally,
  type Thresholds,
} from '../../checker/index.ts';
import type { ModelSources } from '../engine.ts';
import { type Block, type SharedQueue, WorkQueue } from './queue.ts';
import type { Packed, PackedThrown } from './runs.ts';
import { KnownStates, type SharedStates } from './states.ts';

/** The buffers that the threads of a search share. */
export interface SharedSearch {
  readonly values: SharedValues;
  readonly states: SharedStates;
  readonly queue: SharedQueue;
  /** Shared words, indexed by `STOPPED`, `JOINED`, `READY`, `LEFT` and `OVER`. */
  readonly control: SharedArrayBuffer;
  /**
   * Each thread's counts of generated, found and expanded states, followed by its generated and
   * found states per action instance.
   */
  readonly tallies: SharedArrayBuffer;
  /** The statuses of a `Watch`, if vacuity warnings were requested. */
  readonly witnesses: Uint8Array | undefined;
  /** The levels and actions that the audit has seen. */
  readonly audited: Int32Array | undefined;
  /** Whether the threads record their steps, for temporal properties. */
  readonly hasGraph: boolean;
}

/**
 * Indexes of shared counters. `STOPPED` holds 1 plus the index of the thread that stopped the
 * search, and the others count helper threads.
 */
export const STOPPED = 0;
export const JOINED = 1;
export const READY = 2;
export const LEFT = 3;
/** Nonzero once no more helpers may join. */
export const OVER = 4;
/** Bytes of the control buffer. */
export const CONTROL_BYTES = 20;
/** The positions of a thread's counts. The counts per action instance start at `TALLY`. */
const GENERATED = 0;
const DISTINCT = 1;
const EXPANDED = 2;
const TALLY = 3;
/** The counts `taken`, `found` and `cutOff`. */
const PER_INSTANCE = 3;

/** Lets no more helpers join, and waits until those that have joined have left. */
export function awaitLeaving(control: Int32Array): void {
  Atomics.store(control, OVER, 1);
  // `LEFT` is read first. Otherwise a latecomer that joins and leaves between the reads would be
  // taken for a helper that is still working.
  for (
    let left = Atomics.load(control, LEFT);
    left !== Atomics.load(control, JOINED);
    left = Atomics.load(control, LEFT)
  )
    Atomics.wait(control, LEFT, left);
}

/** The size of the tallies for this many threads, in bytes. */
export function tallyBytes(program: Program, threads: number): number {
  return (TALLY + PER_INSTANCE * program.instances.length) * threads * 8;
}

/** One thread's part of a search. */
export class SearchWorker {
  readonly expander: Expander;
  readonly states: KnownStates;
  readonly queue: WorkQueue;
  /** Why this thread wants the search to end. */
  stop: Stop | undefined;
  private readonly index: number;
  private readonly maxStates: number;
  private readonly layout: Layout;
  private readonly splitRows: number;
  private readonly control: Int32Array;
  private readonly tallies: Float64Array;
  private readonly stride: number;
  /** The steps that this thread has recorded since its last piece. */
  private readonly steps: BehaviourGraph | undefined;
  private expanded = 0;

  constructor(
    program: Program,
    options: SearchOptions,
    shared: SharedSearch,
    gate: Gate,
    index: number,
  ) {
    this.index = index;
    this.maxStates = options.maxStates;
    this.layout = program.layout;
    this.splitRows = Heap.thresholdsOf(program.model.heap).splitRows;
    this.control = new Int32Array(shared.control);
    this.tallies = new Float64Array(shared.tallies);
    this.stride = TALLY + PER_INSTANCE * program.instances.length;
    this.states = new KnownStates(shared.states, gate);
    this.queue = new WorkQueue(shared.queue, gate, options.maxDepth);
    this.steps =
      shared.hasGraph && program.temporal !== undefined
        ? new BehaviourGraph(program.temporal.atoms)
        : undefined;
    this.expander = new Expander(
      program,
      { ...options, graph: this.steps, onExpanded: undefined },
      this.states,
      this.queue,
    );
    program.setSink(this.expander);
  }

  /** Generates the initial states. One thread does this before the others start. */
  init(onProgress: (progress: Omit<Progress, 'seconds'>) => void): void {
    this.declare(this.expander.init(onProgress));
    this.publish();
    if (this.stop === undefined) this.queue.begin();
  }

  /**
   * Works until the search is over.
   * @param look called after each block, and while idle
   * @param onPiece receives the recorded steps of each block
   */
  run(look: () => void, onPiece: (piece: GraphPiece) => void): void {
    for (;;) {
      const block = this.queue.take(look);
      if (block === undefined) return;
      const before = this.expander.distinct;
      this.expand(block);
      const piece = this.steps?.cut();
      if (piece !== undefined) onPiece(piece);
      if (this.expander.distinct > before) this.queue.markFound();
      this.publish();
      if (this.sum(DISTINCT) > this.maxStates)
        this.declare(limitReached(this.maxStates, 'distinct states'));
      look();
    }
  }

  private expand(block: Block): void {
    const { queue, expander } = this;
    for (let row = queue.nextRow(block); row >= 0; row = queue.nextRow(block)) {
      const { words } = block;
      // Under a VIEW, the counts can depend on the order of states. A level of one block keeps the
      // order of a single thread.
      if (queue.isWanted && (expander.canonical === undefined || queue.blocks > 1))
        queue.split(block, this.layout, this.splitRows);
      const stop = expander.expand(
        words,
        row + 3,
        words[row] as number,
        words[row + 1] as number,
        words[row + 2] as number,
        queue.depth,
      );
      this.expanded += 1;
      if (stop !== undefined) return this.declare(stop);
      queue.expanded(block, expander.length);
      if (queue.ended) return;
      if (queue.paused) return queue.putBack(block);
    }
    queue.done(block);
  }

  /** Continues from the counts in a checkpoint. */
  resume(tally: Tally, expanded: number): void {
    this.expander.resume(tally);
    this.expanded = expanded;
    this.publish();
  }

  /** Ends the search for this reason, unless another thread has already ended it. */
  declare(stop: Stop | undefined): void {
    if (stop === undefined) return;
    if (Atomics.compareExchange(this.control, STOPPED, 0, this.index + 1) === 0) this.stop = stop;
    this.queue.end();
  }

  private publish(): void {
    const { generated, distinct, taken, found, cutOff } = this.expander;
    const at = this.index * this.stride;
    this.tallies[at + GENERATED] = generated;
    this.tallies[at + DISTINCT] = distinct;
    this.tallies[at + EXPANDED] = this.expanded;
    this.tallies.set(taken, at + TALLY);
    this.tallies.set(found, at + TALLY + taken.length);
    this.tallies.set(cutOff, at + TALLY + 2 * taken.length);
  }

  /** The counts of all threads, as they last published them. */
  tally(): Tally {
    const { initial, taken, found, cutOff } = this.expander;
    return {
      generated: this.sum(GENERATED),
      distinct: this.sum(DISTINCT),
      initial,
      taken: taken.map((_, i) => this.sum(TALLY + i)),
      found: found.map((_, i) => this.sum(TALLY + taken.length + i)),
      cutOff: cutOff.map((_, i) => this.sum(TALLY + 2 * taken.length + i)),
    };
  }

  /** States expanded by all threads. */
  expandedByAll(): number {
    return this.sum(EXPANDED);
  }

  private sum(which: number): number {
    let n = 0;
    for (let i = which; i < this.tallies.length; i += this.stride) n += this.tallies[i] as number;
    return n;
  }

  close(): void {
    this.publish();
    this.states.close();
    this.queue.close();
  }
}

/** The data that a search thread starts with. */
export interface WorkerStart
  extends Pick<SearchOptions, 'checkDeadlock' | 'maxStates' | 'maxDepth'> {
  readonly index: number;
  readonly sources: ModelSources;
  readonly thresholds: Thresholds;
  readonly layout: Layout;
  readonly shared: SharedSearch;
  readonly isExhaustive: boolean;
  readonly coverage: Counted;
  readonly audit: AuditMode;
  /** Whether this search uses the model's SYMMETRY. */
  readonly hasSymmetry: boolean;
  readonly testsSymmetry: boolean;
  /** The first thread's `temporalText`. */
  readonly temporal: string | undefined;
}

/**
 * Describes a program's temporal formulas and their numbered tests, if it has any. Threads must
 * agree on them, or their bits would be confused.
 */
export function temporalText({ temporal }: Program): string | undefined {
  return temporal && JSON.stringify(temporal);
}

/** A message from a search thread. */
export type WorkerMessage =
  | { readonly k: 'print'; readonly text: string }
  | { readonly k: 'piece'; readonly piece: GraphPiece }
  | { readonly k: 'done'; readonly report: WorkerReport }
  | { readonly k: 'failed'; readonly error: PackedThrown };

/** A search thread's final report. */
export interface WorkerReport {
  readonly stop: Packed<Stop> | undefined;
  readonly coverage: readonly ActionCoverage[] | undefined;
  readonly audit: AuditSummary | undefined;
  /** The states in which this thread has tested the SYMMETRY. */
  readonly permuted: number;
  readonly warnings: ReadonlyMap<string, string>;
}
