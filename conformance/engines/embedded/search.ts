/**
 * Breadth-first search by several threads over shared memory. This thread starts alone, and helpers
 * join if the search takes long. All threads expand the same level, so a complete search has the
 * same counts and depth as with one thread. At a violation, both depend on how far the other
 * threads got.
 */
import {
  behaviourOf,
  type CheckResult,
  type Counted,
  ENDED,
  type Explored,
  GraphAssembly,
  Heap,
  limitReached,
  mergeCoverage,
  type Program,
  type Progress,
  reachedNextLevel,
  resultOf,
  type SearchOptions,
  type Stop,
  type Trace,
  traceOf,
} from '../../checker/index.ts';
import { dismissHelper, type Helper, hearHelper, startHelper } from '../../support/index-node.ts';
import type { ModelSources } from '../engine.ts';
import {
  type OpenCheckpoint,
  restoreCheckpointStates,
  type SearchParts,
  saveCheckpoint,
} from './checkpoint.ts';
import { verifyFiles } from './checksums.ts';
import { reserveQueue } from './queue.ts';
import { unpackStop, unpackThrown } from './runs.ts';
import { reserveStates } from './states.ts';
import {
  awaitLeaving,
  CONTROL_BYTES,
  LEFT,
  READY,
  SearchWorker,
  type SharedSearch,
  STOPPED,
  tallyBytes,
  temporalText,
  type WorkerMessage,
  type WorkerReport,
  type WorkerStart,
} from './worker.ts';

/** The memory budget, in bytes. */
export interface Budget {
  /** Reserved for values, which cannot go to disk. */
  readonly values: number;
  readonly states: number;
  readonly queue: number;
}

export interface Setup {
  readonly sources: ModelSources;
  /** The total number of threads. */
  readonly workers: number;
  readonly budget: Budget;
  /** A folder for data that does not fit into memory. It is created when needed. */
  readonly folder: string;
  /**
   * Milliseconds until helper threads are started, because short searches end before a thread is
   * ready. With 0, the search waits for them.
   */
  readonly alone: number;
  /** Where to save the search, periodically and on interruption. */
  readonly checkpoint?:
    | { readonly folder: string; readonly digest: string; readonly every: number }
    | undefined;
  /** The checkpoint to resume from. Its values must already be restored. */
  readonly resume?: OpenCheckpoint | undefined;
  readonly coverage: Counted;
  readonly onPrint: (text: string) => void;
}

/** Milliseconds between two reports of progress. */
const REPORT = 100;

export class ParallelSearch implements Explored {
  private stop: Stop | undefined;
  private failure: Error | undefined;
  private readonly program: Program;
  private readonly options: SearchOptions;
  private readonly setup: Setup;
  private readonly isExhaustive: boolean;
  private readonly shared: SharedSearch;
  private readonly control: Int32Array;
  private readonly worker: SearchWorker;
  private readonly reports: WorkerReport[] = [];
  private helpers: Helper[] = [];
  private started = 0;
  private spoken = 0;
  private saved = 0;
  private assembly: GraphAssembly | undefined;
  /** The level that was being searched when the graph was last extended. */
  private assembledAt = 0;
  /** A violation of a temporal property in the graph so far. */
  private violation: Stop | undefined;

  constructor(program: Program, options: SearchOptions, setup: Setup) {
    this.program = program;
    this.options = options;
    this.setup = setup;
    this.isExhaustive = setup.resume?.isExhaustive ?? false;
    const { heap } = program.model;
    const { budget, folder, workers } = setup;
    this.shared = {
      values: heap.share(budget.values),
      states: reserveStates(budget.states, folder, Heap.thresholdsOf(heap).fingerprintChunk),
      queue: reserveQueue(budget.queue, folder, Heap.thresholdsOf(heap).queueBlock),
      control: new SharedArrayBuffer(CONTROL_BYTES),
      tallies: new SharedArrayBuffer(tallyBytes(program, workers)),
      witnesses: options.watch?.share(),
      audited: options.audit?.sample.share(),
      hasGraph: options.graph !== undefined,
    };
    if (setup.resume !== undefined) options.watch?.restore(setup.resume.witnesses);
    if (heap.gate === undefined) throw new Error('internal: the values are not shared');
    this.control = new Int32Array(this.shared.control);
    this.worker = new SearchWorker(
      program,
      { ...options, isExhaustive: this.isExhaustive },
      this.shared,
      heap.gate,
      0,
    );
  }

  /**
   * Runs the search to its end.
   * @throws LayoutMismatch, or the error from `onProgress`, in which case the checkpoint is saved
   *   first
   */
  run(): void {
    this.started = performance.now();
    this.saved = this.started;
    try {
      this.begin();
      if (this.setup.alone === 0) this.awaitHelpers();
      this.worker.run(
        () => this.look(),
        (piece) => this.assembly?.receive(piece),
      );
    } finally {
      this.worker.queue.end();
      this.collect();
    }
    this.judge();
  }

  private begin(): void {
    const { resume, checkpoint, folder } = this.setup;
    if (resume === undefined || checkpoint === undefined) return this.init();
    restoreCheckpointStates(checkpoint.folder, resume, folder, this.program, this.parts());
    this.worker.resume(resume.tally, resume.expanded);
  }

  private init(): void {
    const { graph, onInitial } = this.options;
    this.generateInitial();
    if (graph === undefined || this.worker.stop !== undefined) return;
    const { initial, distinct } = this.worker.expander;
    this.assembly = new GraphAssembly(graph, distinct);
    onInitial?.({ generated: initial, distinct });
  }

  /**
   * A checkpoint needs all initial states. So if `onProgress` throws to stop a search that is to be
   * saved, the search first completes them.
   */
  private generateInitial(): void {
    let interruption: { readonly error: unknown } | undefined;
    this.worker.init((progress) => {
      try {
        this.options.onProgress?.({
          ...progress,
          seconds: (performance.now() - this.started) / 1000,
        });
      } catch (error) {
        if (this.setup.checkpoint === undefined) throw error;
        interruption ??= { error };
      }
    });
    if (interruption === undefined || this.worker.queue.ended) return;
    this.save();
    throw interruption.error;
  }

  /**
   * Extends the graph as far as the threads' pieces allow, and ends the search if it violates a
   * temporal property.
   */
  private assemble(): void {
    const { assembly, worker } = this;
    const { graph, onExpanded } = this.options;
    if (assembly === undefined || graph === undefined) return;
    this.assembledAt = worker.queue.depth;
    this.hear();
    worker.queue.aside(() => {
      while (this.violation === undefined && assembly.advance()) {
        const stop = onExpanded?.(graph.states - 1);
        this.violation = stop && { ...stop, at: assembly.original(stop.at) };
      }
    });
    worker.declare(this.violation);
  }

  private parts(): SearchParts {
    return { values: this.shared.values, states: this.worker.states, queue: this.worker.queue };
  }

  /** Saves a checkpoint, if checkpoints are enabled. */
  private save(): void {
    const { checkpoint } = this.setup;
    if (checkpoint === undefined || this.worker.queue.ended) return;
    const { folder, digest } = checkpoint;
    const started = performance.now();
    this.worker.queue.whilePaused(() => {
      const head = {
        digest,
        layout: this.program.layout,
        isExhaustive: this.isExhaustive,
        tally: this.worker.tally(),
        expanded: this.worker.expandedByAll(),
        depth: this.worker.queue.depth,
        witnesses: this.options.watch?.save(),
      };
      saveCheckpoint(folder, head, this.parts());
    });
    // Delay the next checkpoint, so that saving takes a small share of the time.
    this.saved = performance.now() + 10 * (performance.now() - started);
  }

  /** Does the periodic work: starts helpers, reads their messages, saves and reports progress. */
  private look(): void {
    const now = performance.now();
    if (this.helpers.length < this.setup.workers - 1 && now - this.started > this.setup.alone)
      this.callHelpers();
    const isDue = now - this.spoken >= REPORT;
    if (isDue || this.worker.queue.depth > this.assembledAt) this.assemble();
    if (!isDue) return;
    this.spoken = now;
    this.hear();
    if (this.setup.checkpoint !== undefined && now - this.saved > this.setup.checkpoint.every)
      this.save();
    try {
      this.options.onProgress?.({ ...this.progress(), seconds: (now - this.started) / 1000 });
    } catch (error) {
      // `onProgress` throws to stop the search. Saving is safe here, because this thread holds no
      // block.
      this.save();
      throw error;
    }
    if (this.program.model.run.ended && !this.worker.queue.ended) this.worker.declare(ENDED);
  }

  private callHelpers(): void {
    const { setup, options, shared, program } = this;
    this.helpers = Array.from({ length: setup.workers - 1 }, (_, i): Helper => {
      const { sources, coverage } = setup;
      const thresholds = Heap.thresholdsOf(program.model.heap);
      const { checkDeadlock, maxStates, maxDepth } = options;
      const start: WorkerStart = {
        index: i + 1,
        sources,
        thresholds,
        layout: program.layout,
        shared,
        checkDeadlock,
        maxStates,
        maxDepth,
        isExhaustive: this.isExhaustive,
        coverage,
        audit: options.audit?.mode ?? 'off',
        hasSymmetry: program.model.symmetry !== undefined,
        testsSymmetry: options.symmetryAudit !== undefined,
        temporal: temporalText(program),
      };
      return startHelper(new URL('./thread.ts', import.meta.url), start);
    });
  }

  private awaitHelpers(): void {
    const { control } = this;
    this.callHelpers();
    this.worker.queue.outsideGate(() => {
      for (;;) {
        const ready = Atomics.load(control, READY);
        if (ready + Atomics.load(control, LEFT) >= this.helpers.length) break;
        Atomics.wait(control, READY, ready, REPORT);
      }
    });
  }

  /** Handles the helpers' pending messages. */
  private hear(): void {
    for (const helper of this.helpers)
      hearHelper(helper, (message: WorkerMessage) => this.take(message));
  }

  private take(message: WorkerMessage): void {
    if (message.k === 'print') this.setup.onPrint(message.text);
    else if (message.k === 'piece') this.assembly?.receive(message.piece);
    else if (message.k === 'done') {
      this.reports.push(message.report);
      if (message.report.audit !== undefined) this.options.audit?.add(message.report.audit);
      const { symmetryAudit } = this.options;
      if (symmetryAudit !== undefined) symmetryAudit.states += message.report.permuted;
      for (const [about, text] of message.report.warnings) this.program.model.run.warn(about, text);
    } else this.failure ??= unpackThrown(message.error);
  }

  /** Waits for the helpers that have joined, and terminates all helpers. */
  private collect(): void {
    this.worker.queue.outsideGate(() => awaitLeaving(this.control));
    try {
      this.hear();
    } finally {
      this.helpers.splice(0).forEach(dismissHelper);
    }
  }

  private judge(): void {
    if (this.failure !== undefined) throw this.failure;
    verifyFiles(this.worker.states.files());
    this.assemble();
    const { worker, reports, control, options, violation } = this;
    const other = reports.find((r) => r.stop !== undefined)?.stop;
    this.stop = worker.stop ?? (other && unpackStop(other));
    // The graph lags behind the search, so its violation comes first. A deadlock in the same state
    // is reported with it.
    if (violation !== undefined && violation.at !== this.stop?.at) this.stop = violation;
    if (this.stop === undefined && Atomics.load(control, STOPPED) !== 0)
      throw new Error('internal: a thread stopped the search and did not say why');
    if (this.stop === undefined && worker.queue.depth >= options.maxDepth)
      this.stop = limitReached(options.maxDepth, 'levels');
    if (
      this.stop === undefined &&
      options.graph !== undefined &&
      options.graph.states !== worker.tally().distinct
    )
      throw new Error('internal: the graph lacks states that the threads have found');
    if (this.stop === undefined && worker.expandedByAll() !== worker.tally().distinct)
      throw new Error('internal: the search did not expand each state exactly once');
  }

  private progress(): Omit<Progress, 'seconds'> {
    const { worker, stop } = this;
    const { generated, distinct } = worker.tally();
    const depth = worker.queue.depth + (reachedNextLevel(stop, worker.queue.foundOthers) ? 1 : 0);
    return { generated, distinct, depth, queue: Math.max(0, distinct - worker.expandedByAll()) };
  }

  result(): CheckResult {
    const { program, worker, stop, reports } = this;
    const { states, queue } = worker;
    // Read the coverage first, because building the trace repeats some steps.
    const coverage = program.coverage();
    const disk = states.diskBytes() + queue.diskBytes();
    return {
      ...resultOf(program, worker.tally(), stop),
      ...this.progress(),
      complete: stop === undefined,
      memory: {
        visited: states.bytes(),
        frontier: queue.peakBytes(),
        values: program.model.heap.bytes(),
        disk,
      },
      trace: traceOf(program, states, worker.expander.canonical, stop),
      ...(coverage && {
        coverage: mergeCoverage([coverage, ...reports.map((report) => report.coverage ?? [])]),
      }),
    };
  }

  behaviour(numbers: readonly number[]): Trace['states'] {
    const originals = numbers.map((n) => this.assembly?.original(n) ?? n);
    return behaviourOf(this.program, this.worker.states, this.worker.expander.canonical, originals);
  }

  /** Closes the files. Call it after reading the results. */
  close(): void {
    this.worker.close();
  }
}
