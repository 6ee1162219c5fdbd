/**
 * The worker pool. Workers are reused, because their code is already compiled. If a worker dies or
 * passes a limit, its job ends with a `Loss` that names the cause, and the next job gets a new
 * worker.
 */
import type { ResourceLimits } from 'node:worker_threads';
import { moduleAddress, unpackError } from '../threads.ts';
import {
  INTERRUPTION,
  type Launched,
  type Listeners,
  type Loss,
  launchProcess,
  launchThread,
} from './launch.ts';
import type { Reply } from './messages.ts';

export interface PoolOptions {
  /** The source file of a module that exports `work(job, context)`. */
  readonly module: URL;
  readonly size: number;
  interrupted(): boolean;
  /**
   * Set it if `work` polls `isStopped` and then returns a partial answer. Otherwise an interruption
   * kills the workers.
   */
  readonly stopsItself?: boolean;
  readonly threadLimits?: ResourceLimits;
  /**
   * Makes the workers child processes with a heap of this size, for code that could crash a whole
   * process.
   */
  readonly processMegabytes?: number;
}

export type Ending<Answer> =
  | { readonly k: 'done'; readonly answer: Answer }
  | { readonly k: 'threw'; readonly message: string; readonly error: Error }
  | Loss;

/** Follows one job. */
interface JobWatch<Message> {
  onMessage?(message: Message): void;
  /** Called every `POLL_MS`. If it returns a reason, the worker is killed. */
  limit?(): string | undefined;
}

export const POLL_MS = 50;

/** Runs one job at a time. Its thread or process is started when needed. */
export class PoolWorker<Job, Message, Answer> {
  /** The number of jobs that the latest thread or process has received. */
  jobs = 0;
  private readonly options: PoolOptions;
  private readonly stop: Int32Array;
  private launched: Launched | undefined;
  /** A death between two jobs costs the second job, so that it cannot go unnoticed. */
  private death: Loss | undefined;
  private running:
    | (JobWatch<Message> & { end(ending: Ending<Answer>): void; fail(error: unknown): void })
    | undefined;

  constructor(options: PoolOptions, stop: Int32Array) {
    this.options = options;
    this.stop = stop;
  }

  /** Whether the pool has noticed an interruption. */
  get isStopped(): boolean {
    return Atomics.load(this.stop, 0) !== 0;
  }

  async run(job: Job, watch: JobWatch<Message> = {}): Promise<Ending<Answer>> {
    if (this.isCancelled()) return INTERRUPTION;
    const ending = await new Promise<Ending<Answer>>((end, fail) => {
      this.launched ??= this.launch();
      this.jobs += 1;
      if (this.death !== undefined) return end(this.death);
      this.launched.send({ module: moduleAddress(this.options.module), job });
      this.running = { ...watch, end, fail };
    });
    this.running = undefined;
    if (ending.k !== 'done') await this.kill();
    return ending;
  }

  enforceLimits(): void {
    if (this.isCancelled()) this.running?.end(INTERRUPTION);
    const message = this.running?.limit?.();
    if (message !== undefined) this.running?.end({ k: 'limit', message });
  }

  async kill(): Promise<void> {
    const { launched } = this;
    this.launched = undefined;
    this.death = undefined;
    this.running?.end(INTERRUPTION);
    await launched?.kill();
  }

  private isCancelled(): boolean {
    return this.isStopped && this.options.stopsItself !== true;
  }

  private launch(): Launched {
    const { processMegabytes: megabytes, threadLimits } = this.options;
    // Events of a killed worker must not reach the job of its successor.
    const listeners: Listeners<Reply<Message, Answer>> = {
      onReply: (reply) => this.launched === launched && this.receive(reply),
      onDeath: (loss) => {
        if (this.launched !== launched) return;
        this.death ??= loss;
        this.running?.end(loss);
      },
    };
    const launched =
      megabytes === undefined
        ? launchThread(this.stop, threadLimits, listeners)
        : launchProcess(megabytes, listeners);
    this.jobs = 0;
    return launched;
  }

  private receive(reply: Reply<Message, Answer>): void {
    try {
      if (reply.k === 'message') this.running?.onMessage?.(reply.message);
      if (reply.k === 'done') this.running?.end(reply);
      if (reply.k !== 'threw') return;
      const error = unpackError(reply.error);
      this.running?.end({ k: 'threw', message: error.message, error });
    } catch (error) {
      this.running?.fail(error);
    }
  }
}

type Perform<Task, Result, Job, Message, Answer> = (
  worker: PoolWorker<Job, Message, Answer>,
  task: Task,
) => Promise<Result>;

/** Workers that may serve several lists of tasks, one list at a time. */
export class Pool<Job, Message, Answer> {
  private readonly options: PoolOptions;
  private readonly stop: Int32Array = new Int32Array(new SharedArrayBuffer(4));
  private readonly workers: PoolWorker<Job, Message, Answer>[] = [];

  constructor(options: PoolOptions) {
    this.options = options;
  }

  /**
   * Calls `perform` for each task in order, with a free worker, even after an interruption.
   * @param keepsWorkers leaves idle workers running for the next list, until `close`
   * @returns the results in the order of the tasks
   * @throws the first error of `perform`, after killing all workers
   */
  async run<Task, Result>(
    tasks: readonly Task[],
    perform: Perform<Task, Result, Job, Message, Answer>,
    keepsWorkers: boolean = false,
  ): Promise<readonly Result[]> {
    const { options, stop, workers } = this;
    while (workers.length < Math.min(tasks.length, options.size))
      workers.push(new PoolWorker(options, stop));

    const waiting = tasks.entries();
    const results: Result[] = [];
    let hasFailed = false;
    const timer = setInterval(() => {
      if (options.interrupted()) Atomics.store(stop, 0, 1);
      for (const worker of workers) worker.enforceLimits();
    }, POLL_MS);
    const lanes = workers.map(async (worker) => {
      for (const [i, task] of waiting) if (!hasFailed) results[i] = await perform(worker, task);
      if (!keepsWorkers || hasFailed) await worker.kill();
    });

    try {
      await Promise.all(lanes);
      return results;
    } catch (error) {
      hasFailed = true;
      await Promise.allSettled([this.close(), ...lanes]);
      throw error;
    } finally {
      clearInterval(timer);
    }
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.workers.map((worker) => worker.kill()));
  }
}

/** Runs one list of tasks in a pool of its own. */
export function runInPool<Task, Result, Job, Message, Answer>(
  tasks: readonly Task[],
  options: PoolOptions,
  perform: Perform<Task, Result, Job, Message, Answer>,
): Promise<readonly Result[]> {
  return new Pool<Job, Message, Answer>(options).run(tasks, perform);
}

/**
 * For a run that needs every answer.
 * @throws the job's own error, or an error that names the cause of the loss
 */
export function answerOf<Answer>(ending: Ending<Answer>): Answer {
  if (ending.k === 'done') return ending.answer;
  if (ending.k === 'threw') throw ending.error;
  // `outOfMemory` recognizes this error.
  throw ending.k === 'memory'
    ? new RangeError('allocation failed: a worker ran out of memory')
    : new Error(ending.message);
}
