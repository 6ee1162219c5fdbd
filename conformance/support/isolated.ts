/** Runs jobs on a pool of threads, so that a job that crashes, never ends or fills the memory costs only its own result. */
import { totalmem } from 'node:os';
import type { Worker } from 'node:worker_threads';
import { messageOf } from './text/message.ts';
import { moduleAddress, type PoolStart, type Said, startThread, threadOutOfMemory, unpackError } from './threads.ts';

/** Why a job has no answer. */
export type Loss = { readonly k: 'interrupted' | 'time' | 'memory' } | { readonly k: 'crash'; readonly message: string };

export type Ending<Answer> = { readonly k: 'done'; readonly answer: Answer } | Loss;

export interface Isolation<Job, Answer> {
  /** The source file of a module with a function `work(job, workplace)`. Its messages are the job's size, such as a number of states. */
  readonly module: URL;
  readonly threads: number;
  /** If the process uses more bytes, the largest job is stopped. Default: three quarters of the machine's memory. */
  readonly memory: number | undefined;
  secondsFor(job: Job): number;
  interrupted(): boolean;
  /** Called with size 0 when a job starts, and again whenever the job reports its size. */
  onProgress(job: Job, size: number): void;
  /** Called once for each job, including the jobs that an interrupt keeps from starting. */
  onEnd(job: Job, ending: Ending<Answer>, seconds: number): void;
}

interface Running {
  readonly deadline: number;
  size: number;
  stop(loss: Loss): void;
}

/** Milliseconds between two checks of the limits. */
const POLL_MS = 50;

/** Starts the jobs in order. A thread is reused unless its job was lost. */
export async function runIsolated<Job, Answer>(jobs: readonly Job[], how: Isolation<Job, Answer>): Promise<void> {
  const module = moduleAddress(how.module);
  const memory = how.memory ?? 0.75 * Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
  const waiting = jobs.values();
  const running = new Set<Running>();
  /** The number of threads that are being terminated, and so still hold their memory. */
  let exiting = 0;

  const enforceLimits = (): void => {
    if (how.interrupted()) for (const job of running) job.stop({ k: 'interrupted' });
    for (const job of running) if (performance.now() > job.deadline) job.stop({ k: 'time' });
    if (exiting === 0 && process.memoryUsage.rss() > memory) [...running].sort((a, b) => b.size - a.size)[0]?.stop({ k: 'memory' });
  };

  const ask = (thread: Worker, job: Job): Promise<Ending<Answer>> =>
    new Promise((resolve) => {
      const end = (ending: Ending<Answer>): void => {
        if (running.delete(state) && ending.k !== 'done') exiting += 1;
        thread.off('message', onMessage).off('error', onError).off('exit', onExit);
        resolve(ending);
      };
      const state: Running = { deadline: performance.now() + 1000 * how.secondsFor(job), size: 0, stop: end };
      const onMessage = (said: Said<number, Answer>): void => {
        if (said.k !== 'word') return end(said.k === 'done' ? said : lossOf(unpackError(said.error)));
        state.size = said.word;
        how.onProgress(job, said.word);
      };
      const onError = (error: unknown): void => end(lossOf(error));
      const onExit = (code: number): void => end({ k: 'crash', message: `the thread ended with code ${code}` });
      running.add(state);
      how.onProgress(job, 0);
      thread.on('message', onMessage).on('error', onError).on('exit', onExit).postMessage({ module, job });
    });

  const work = async (): Promise<void> => {
    let thread: Worker | undefined;
    for (const job of waiting) {
      if (how.interrupted()) {
        how.onEnd(job, { k: 'interrupted' }, 0);
        continue;
      }
      const started = performance.now();
      thread ??= newThread();
      const ending = await ask(thread, job);
      how.onEnd(job, ending, (performance.now() - started) / 1000);
      if (ending.k === 'done') continue;
      await thread.terminate();
      thread = undefined;
      exiting -= 1;
    }
    await thread?.terminate();
  };

  const timer = setInterval(enforceLimits, POLL_MS);
  try {
    await Promise.all(Array.from({ length: Math.min(how.threads, jobs.length) }, work));
  } finally {
    clearInterval(timer);
  }
}

function newThread(): Worker {
  const start: PoolStart = { stop: new Int32Array(new SharedArrayBuffer(4)) };
  // An error while the thread is being terminated must not end the process.
  return startThread(new URL('./pool/serve.ts', import.meta.url), start).on('error', () => {});
}

function lossOf(error: unknown): Loss {
  return threadOutOfMemory(error) ? { k: 'memory' } : { k: 'crash', message: messageOf(error) };
}
