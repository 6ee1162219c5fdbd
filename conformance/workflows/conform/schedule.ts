/** Runs jobs in this thread or in a pool of threads. */

import { usageError } from '../../checker/index.ts';
import type { LockstepProgress } from '../../runner/index.ts';
import { stopped } from '../../runner/index.ts';
import { OUT_OF_MEMORY } from '../../runner/index-node.ts';
import {
  CONFORM_LIMITS,
  Interrupted,
  type PoolWorker,
  runInPool,
} from '../../support/index-node.ts';
import { type JobMessage, type Outcome, perform } from './job.ts';
import type { Job, ModelReport } from './model-report.ts';
import { emptyReport } from './run.ts';

/** The outcomes in the order of the jobs, with undefined for each job that did not finish. */
export type Outcomes = readonly (Outcome | undefined)[];

/** Follows the jobs, which are identified by their positions in the list. */
interface Listener {
  /** Returns the outcome of a job that need not run. */
  stored?(job: number): Outcome | undefined;
  warn(job: number, text: string): void;
  started?(job: number): void;
  progress?(job: number, p: LockstepProgress | undefined, soFar: () => ModelReport): void;
  ended(job: number, outcome: Outcome | undefined): void;
  /** Called when a job in a thread fails, unless an earlier job of the list has failed already. */
  failed?(job: number): void;
  outOfMemory(): void;
  interrupted(): boolean;
}

/**
 * Runs the jobs, `workers` at a time. They start in the given order, but the result is the
 * same as if they ran in the order of the list: an error ends the run once all earlier jobs of the
 * list are done.
 */
export async function runJobs(
  jobs: readonly Job[],
  order: readonly number[],
  workers: number,
  listener: Listener,
): Promise<Outcomes> {
  if (Math.min(workers, jobs.length) > 1) return runInThreads(jobs, order, workers, listener);
  const outcomes: (Outcome | undefined)[] = jobs.map(() => undefined);
  let failure: { readonly job: number; readonly error: unknown } | undefined;
  for (const i of order) {
    const job = jobs[i];
    if (job === undefined || i > (failure?.job ?? i)) continue;
    // A small model can end before it reports progress, so it would not notice an interruption.
    if (i !== order[0] && listener.interrupted()) break;
    listener.started?.(i);
    try {
      outcomes[i] =
        listener.stored?.(i) ??
        (await perform(job, {
          warn: (text) => listener.warn(i, text),
          progress(p, soFar) {
            listener.progress?.(i, p, soFar);
            if (p !== undefined && listener.interrupted()) throw new Interrupted();
          },
        }));
    } catch (error) {
      failure = { job: i, error };
    }
    listener.ended(i, outcomes[i]);
    if (outcomes[i]?.cut) break;
  }
  if (failure !== undefined) throw failure.error;
  return outcomes;
}

async function runInThreads(
  jobs: readonly Job[],
  order: readonly number[],
  size: number,
  listener: Listener,
): Promise<Outcomes> {
  const outcomes: (Outcome | undefined)[] = jobs.map(() => undefined);
  const module = new URL('./job.ts', import.meta.url);
  const pool = {
    module,
    size,
    interrupted: listener.interrupted,
    stopsItself: true,
    threadLimits: CONFORM_LIMITS,
  };
  let firstFailed = jobs.length;
  let error: Error | undefined;
  await runInPool(order, pool, async (worker: PoolWorker<Job, JobMessage, Outcome>, i) => {
    const job = jobs[i];
    if (job === undefined || worker.isStopped || i > firstFailed) return;
    let soFar = emptyReport(job.name);
    listener.started?.(i);
    outcomes[i] = listener.stored?.(i);
    if (outcomes[i] !== undefined) return listener.ended(i, outcomes[i]);
    const ending = await worker.run(job, {
      onMessage(message) {
        if (message.k === 'warning') return listener.warn(i, message.text);
        soFar = message.soFar;
        listener.progress?.(i, message.progress, () => message.soFar);
      },
      limit: () => (i > firstFailed ? 'an earlier job failed' : undefined),
    });
    if (ending.k === 'done') outcomes[i] = ending.answer;
    else if (ending.k === 'memory') {
      listener.outOfMemory();
      outcomes[i] = {
        reports: [{ ...soFar, result: stopped(soFar.result, { message: OUT_OF_MEMORY }) }],
        cut: false,
      };
    } else if (i < firstFailed) {
      firstFailed = i;
      const why = `${job.name} was not compared, because ${ending.message}`;
      if (ending.k === 'crash')
        error = usageError(`${why}. Look for process.exit or an uncaught error in the code`);
      else error = ending.k === 'threw' ? ending.error : new Error(why);
      listener.failed?.(i);
    }
    listener.ended(i, outcomes[i]);
  });
  if (error !== undefined) throw error;
  return outcomes;
}
