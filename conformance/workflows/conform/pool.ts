/** Runs jobs in this thread or in a pool of threads. */

import type { Worker } from 'node:worker_threads';
import type { LockstepProgress } from '../../runner/compare/result.ts';
import {
  CONFORM_LIMITS,
  Interrupted,
  type PackedError,
  type PoolStart,
  startThread,
  threadOutOfMemory,
  unpackError,
} from '../../support/threads.ts';
import { type Job, type Outcome, outOfMemoryOutcome, perform } from './job.ts';
import type { ModelReport } from './model-report.ts';

/** Follows the jobs, which are identified by their positions in the list. */
interface Listener {
  warn(job: number, text: string): void;
  started?(job: number): void;
  progress?(job: number, p: LockstepProgress | undefined, soFar: () => ModelReport): void;
  ended(job: number, outcome: Outcome | undefined): void;
  /** Called when a job in a thread fails, unless an earlier job of the list has failed already. */
  failed?(job: number): void;
  outOfMemory(): void;
  interrupted(): boolean;
}

/** The interval, in milliseconds, at which the pool checks for an interruption. */
const POLL_MS = 50;

/**
 * Runs the jobs, `workers` at a time. Threads start them in the given order, but the result is the same as if they ran in the order of the list:
 * an error ends the run once all earlier jobs of the list are done.
 * @returns the outcomes in the order of the list, with undefined for each job that did not finish
 */
export async function runJobs(
  jobs: readonly Job[],
  order: readonly number[],
  workers: number,
  listener: Listener,
): Promise<readonly (Outcome | undefined)[]> {
  if (Math.min(workers, jobs.length) > 1) return new Pool(jobs, order, workers, listener).run();
  const outcomes: (Outcome | undefined)[] = jobs.map(() => undefined);
  for (const [i, job] of jobs.entries()) {
    listener.started?.(i);
    const outcome = await perform(job, {
      warn: (text) => listener.warn(i, text),
      progress(p, soFar) {
        listener.progress?.(i, p, soFar);
        if (p !== undefined && listener.interrupted()) throw new Interrupted();
      },
    });
    outcomes[i] = outcome;
    listener.ended(i, outcome);
    if (outcome.cut) break;
  }
  return outcomes;
}

class Pool {
  private readonly jobs: readonly Job[];
  private readonly waiting: number[];
  private readonly workers: number;
  private readonly listener: Listener;
  /** Each thread with its current job. Threads are reused, because their code is already compiled. */
  private readonly threads: Map<Worker, number | undefined> = new Map();
  private readonly outcomes: (Outcome | undefined)[];
  private readonly soFar: (ModelReport | undefined)[];
  private readonly stop: Int32Array = new Int32Array(new SharedArrayBuffer(4));
  /** The first job in the list that failed. */
  private failed: { readonly job: number; readonly error: Error } | undefined;
  private end: () => void = () => {};

  constructor(jobs: readonly Job[], order: readonly number[], workers: number, listener: Listener) {
    this.jobs = jobs;
    this.waiting = [...order];
    this.workers = workers;
    this.listener = listener;
    this.outcomes = jobs.map(() => undefined);
    this.soFar = jobs.map(() => undefined);
  }

  async run(): Promise<readonly (Outcome | undefined)[]> {
    const look = setInterval(() => {
      if (this.listener.interrupted()) this.interrupt();
    }, POLL_MS);
    try {
      await new Promise<void>((resolve) => {
        this.end = resolve;
        this.fill();
      });
    } finally {
      clearInterval(look);
    }
    if (this.failed !== undefined) throw this.failed.error;
    return this.outcomes;
  }

  /** Starts no more jobs, and tells the running jobs to return partial results. */
  private interrupt(): void {
    this.waiting.length = 0;
    Atomics.store(this.stop, 0, 1);
  }

  private fill(): void {
    while (this.threads.size < this.workers && this.waiting.length > 0) this.assignNext(this.thread());
    if (this.threads.size === 0) this.end();
  }

  /** Gives a thread its next job. If there is none, it terminates the thread, because a timer of the binding could keep the thread alive. */
  private assignNext(thread: Worker): void {
    const index = this.waiting.shift();
    const job = index === undefined ? undefined : this.jobs[index];
    this.threads.set(thread, index);
    if (index === undefined || job === undefined) void thread.terminate();
    else {
      this.listener.started?.(index);
      thread.postMessage(job);
    }
  }

  private thread(): Worker {
    const thread = startThread(new URL('./thread.ts', import.meta.url), { stop: this.stop } satisfies PoolStart, CONFORM_LIMITS);
    thread.on('message', (message: ThreadMessage) => {
      const job = this.threads.get(thread);
      if (job !== undefined) this.onMessage(thread, job, message);
    });
    thread.on('error', (error: unknown) => {
      const job = this.threads.get(thread);
      if (job !== undefined) this.onCrash(thread, job, error);
    });
    thread.on('exit', (code) => {
      const job = this.threads.get(thread);
      this.threads.delete(thread);
      if (job !== undefined) {
        this.fail(job, new Error(`the thread that checked ${this.jobs[job]?.name} ended with code ${code} before it finished`));
        this.listener.ended(job, undefined);
      }
      this.fill();
    });
    return thread;
  }

  private onMessage(thread: Worker, job: number, message: ThreadMessage): void {
    switch (message.k) {
      case 'warning':
        return this.listener.warn(job, message.text);
      case 'progress':
        this.soFar[job] = message.soFar;
        return this.listener.progress?.(job, message.progress, () => message.soFar);
      case 'done':
        this.outcomes[job] = message.outcome;
        break;
      case 'failed':
        this.fail(job, unpackError(message.error));
    }
    this.listener.ended(job, this.outcomes[job]);
    this.assignNext(thread);
  }

  /** Handles a thread that died of an error. */
  private onCrash(thread: Worker, index: number, error: unknown): void {
    const job = this.jobs[index];
    if (threadOutOfMemory(error) && job !== undefined) {
      this.listener.outOfMemory();
      this.outcomes[index] = outOfMemoryOutcome(job, this.soFar[index]);
    } else this.fail(index, error instanceof Error ? error : new Error(String(error)));
    this.threads.set(thread, undefined);
    this.listener.ended(index, this.outcomes[index]);
  }

  /** Cancels the jobs that come later in the list. Earlier jobs continue, because the error of an earlier job takes precedence. */
  private fail(index: number, error: Error): void {
    if (this.failed !== undefined && this.failed.job <= index) return;
    this.failed = { job: index, error };
    this.listener.failed?.(index);
    const before = this.waiting.filter((job) => job < index);
    this.waiting.splice(0, this.waiting.length, ...before);
    for (const [thread, job] of this.threads) {
      if (job === undefined || job <= index) continue;
      this.threads.set(thread, undefined);
      this.listener.ended(job, undefined);
      void thread.terminate();
    }
  }
}

export type ThreadMessage =
  | { readonly k: 'warning'; readonly text: string }
  | { readonly k: 'progress'; readonly progress: LockstepProgress | undefined; readonly soFar: ModelReport }
  | { readonly k: 'done'; readonly outcome: Outcome | undefined }
  | { readonly k: 'failed'; readonly error: PackedError };
