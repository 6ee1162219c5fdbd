/**
 * Random simulation by several threads. Each runs different behaviours of a round. The results are
 * merged in order, so they are the same as with one thread.
 */
import { availableParallelism } from 'node:os';
import {
  type Crew,
  type Duty,
  every,
  Heap,
  type Model,
  type Run,
  type SimulateOptions,
  type SimulateResult,
  simulateModel,
  walkAlone,
} from '../../checker/index.ts';
import {
  ALONE,
  dismissHelper,
  type Helper,
  hearHelper,
  startHelper,
  unpackError,
} from '../../support/index-node.ts';
import type { ModelSources } from '../engine.ts';
import {
  ANSWERS,
  CONTROL_BYTES,
  openRound,
  packLayout,
  type RoundMessage,
  unpackRuns,
  type WalkMessage,
  type WalkStart,
  workOff,
} from './runs.ts';
import type { Setup as SearchSetup } from './search.ts';

export interface ParallelSimulateOptions extends SimulateOptions {
  /** The number of threads. Default: the number of processors. */
  readonly workers?: number;
  /**
   * Milliseconds until helper threads are started. With 0, the simulation waits for them. Default:
   * 300.
   */
  readonly alone?: number;
}

/** Milliseconds between progress reports while this thread waits. */
const REPORT_EVERY = 50;
/** Steps between checks of the clock. */
const LOOK_EVERY = 16;

/**
 * Like `simulateModel`, with several threads and the same result. It uses one thread if
 * `whyInOrder` gives a reason.
 * @throws TlaError
 */
export function simulateInParallel(
  model: Model,
  sources: ModelSources,
  options: ParallelSimulateOptions,
): SimulateResult {
  const { workers = availableParallelism(), alone = ALONE } = options;
  if (workers === 1) return simulateModel(model, options);
  return simulateModel(
    model,
    options,
    (duty) => new Team(duty, { sources, workers, alone, coverage: options.coverage ?? false }),
  );
}

type Setup = Pick<SearchSetup, 'sources' | 'workers' | 'alone' | 'coverage'>;

interface Member extends Helper {
  ready: boolean;
  /** How many known states the helper has been sent. */
  told: number;
}

/** This thread and its helpers. A helper takes part from the first round after it becomes ready. */
class Team implements Crew {
  private readonly duty: Duty;
  private readonly setup: Setup;
  private readonly control: Int32Array = new Int32Array(new SharedArrayBuffer(CONTROL_BYTES));
  private readonly tallies: Float64Array;
  private readonly started: number = performance.now();
  private helpers: readonly Member[] = [];
  private runs: Run[] = [];
  /** Helpers that have not answered. */
  private waiting = 0;

  constructor(duty: Duty, setup: Setup) {
    this.duty = duty;
    this.setup = setup;
    this.tallies = new Float64Array(new SharedArrayBuffer(setup.workers * 8));
  }

  round(first: number, count: number): readonly Run[] {
    const { duty, control, setup } = this;
    this.hear();
    if (setup.alone === 0 && this.helpers.length === 0) this.awaitHelpers();
    const members = count === 1 ? [] : this.helpers.filter((h) => h.ready);
    if (members.length === 0) return walkAlone(duty.walker, first, count, this.look);
    openRound(control, count);
    this.runs = [];
    this.waiting = members.length;
    for (const helper of members) this.tell(helper, first);
    const own = workOff(duty.walker, control, first, this.look);
    this.waitUntil(() => this.waiting === 0);
    return [...own, ...this.runs].sort((a, b) => a.index - b.index);
  }

  generated(): number {
    return this.tallies.reduce((n, m) => n + m, this.duty.walker.generatedInAll);
  }

  close(): void {
    this.helpers.forEach(dismissHelper);
  }

  /** Reports progress, and starts helpers once the simulation has run for a while. */
  private readonly look: () => void = every(LOOK_EVERY, () => {
    const { started, setup } = this;
    if (this.helpers.length === 0 && performance.now() - started > setup.alone) this.callHelpers();
    this.duty.report();
  });

  private callHelpers(): void {
    const { setup, duty, control, tallies } = this;
    const layout = packLayout(duty.program.model.heap, duty.program.layout);
    this.helpers = Array.from({ length: setup.workers - 1 }, (_, i): Member => {
      const { sources, coverage } = setup;
      const start: WalkStart = {
        index: i + 1,
        sources,
        thresholds: Heap.thresholdsOf(duty.program.model.heap),
        layout,
        run: duty.program.model.run.options,
        options: duty.options,
        coverage,
        control,
        tallies,
      };
      return {
        ...startHelper(new URL('./walk-thread.ts', import.meta.url), start),
        ready: false,
        told: 0,
      };
    });
  }

  private awaitHelpers(): void {
    this.callHelpers();
    this.waitUntil(() => this.helpers.every((h) => h.ready));
  }

  private tell(helper: Member, first: number): void {
    const { known } = this.duty;
    const from = helper.told;
    helper.told = known.count;
    const round: RoundMessage = {
      first,
      fpA: known.fpA.slice(from, known.count),
      fpB: known.fpB.slice(from, known.count),
    };
    helper.port.postMessage(round);
  }

  private waitUntil(done: () => boolean): void {
    const { control } = this;
    for (;;) {
      const answers = Atomics.load(control, ANSWERS);
      this.hear();
      if (done()) return;
      Atomics.wait(control, ANSWERS, answers, REPORT_EVERY);
      this.duty.report();
    }
  }

  /** Handles the helpers' pending messages. @throws the error of a helper that failed */
  private hear(): void {
    for (const helper of this.helpers) {
      hearHelper(helper, (message: WalkMessage) => this.take(helper, message));
    }
  }

  private take(helper: Member, message: WalkMessage): void {
    if (message.k === 'failed') throw unpackError(message.error);
    if (message.k === 'ready') {
      helper.ready = true;
      return;
    }
    this.waiting -= 1;
    for (const [about, text] of message.warnings) this.duty.program.model.run.warn(about, text);
    this.runs.push(...unpackRuns(this.duty.program.model.heap, message.runs));
  }
}
