/**
 * Runs the models of a review in threads. Every model gets a result or is dropped after a
 * refutation, or the review fails.
 */

import { usageError } from '../../checker/index.ts';
import { answerOf, CONFORM_LIMITS, Pool, type PoolWorker } from '../../support/index-node.ts';
import {
  type JobMessage,
  type Method,
  type ModelJob,
  type ModelReview,
  nameOf,
  WARM_UP,
} from './job.ts';
import type { Plan } from './plan.ts';
import type { ReviewWatcher } from './request.ts';

/**
 * After a refutation, only the start of a few searches is worth waiting for. It may give a shortest
 * path, and the step of the old version.
 */
const AFTERWARDS = { searches: 2, states: 1000 };

/** Decides how much time and how many states each job gets. */
class Schedule {
  /** When a thread has last started a job or sent a message. */
  heard: number = Date.now();
  /**
   * Each method has its own clock, so that tests take no time from searches. It starts when a
   * thread has loaded the versions for its first job.
   */
  private readonly started: Map<Method, number> = new Map();
  private readonly refuted: Set<string> = new Set();
  /** The test that was the first to find a difference. It goes on until it has shrunk that. */
  private shrinking: ModelJob | undefined;
  private searches = 0;

  start({ method }: ModelJob): void {
    if (!this.started.has(method)) this.started.set(method, Date.now());
  }

  deadline({ method, milliseconds }: ModelJob): number | undefined {
    const started = this.started.get(method);
    return started === undefined ? undefined : started + milliseconds;
  }

  /** The job with its limits, or undefined if it is no longer needed. */
  admit(job: ModelJob): ModelJob | undefined {
    const deadline = this.deadline(job);
    const timed = deadline === undefined ? job : { ...job, milliseconds: deadline - Date.now() };
    if (this.refuted.size === 0) return timed;
    if (!this.isWanted(job, 0) || ++this.searches > AFTERWARDS.searches) return undefined;
    return { ...timed, maxStates: Math.min(job.maxStates, AFTERWARDS.states) };
  }

  /** Whether a job that has reached this many states may go on. */
  isWanted(job: ModelJob, states: number): boolean {
    const { method, binding } = job;
    return (
      this.refuted.size === 0 ||
      job === this.shrinking ||
      (method === 'search' && this.refuted.has(binding) && states <= 2 * AFTERWARDS.states)
    );
  }

  /** Takes note of a difference that a test has not yet shrunk. @returns true if it is the first */
  refute(job: ModelJob): boolean {
    if (this.refuted.size > 0) return false;
    this.refuted.add(job.binding);
    this.shrinking = job;
    return true;
  }

  /**
   * Takes note of a result.
   * @returns false if it was cut short after a refutation, and shows nothing
   */
  accept({ binding, refuted, hasPassed, changes, violated }: ModelReview): boolean {
    if (refuted > 0) this.refuted.add(binding);
    return (
      this.refuted.size === 0 || hasPassed || refuted + changes.length > 0 || violated !== undefined
    );
  }
}

/**
 * After the time limit, the threads may be silent for this long, because not every phase of a model
 * reports progress.
 */
const SILENCE_MS = 60_000;

type Job = ModelJob | typeof WARM_UP;
type Worker = PoolWorker<Job, JobMessage, ModelReview>;

/** The threads of a review. They keep the versions that they have loaded, until `close`. */
export class Threads {
  private readonly pool: Pool<Job, JobMessage, ModelReview>;
  private warming: Promise<unknown> | undefined;

  constructor(size: number, interrupted: () => boolean) {
    this.pool = new Pool({
      size,
      interrupted,
      module: new URL('./model.ts', import.meta.url),
      stopsItself: true,
      threadLimits: CONFORM_LIMITS,
    });
  }

  /** Starts the first thread. If that fails, the first job starts another one. */
  warmUp(): void {
    this.warming = this.pool.run([WARM_UP], (worker) => worker.run(WARM_UP), true);
  }

  /** After this, `run` hands out its first jobs at once, even if the caller then stays busy. */
  async ready(): Promise<void> {
    await this.warming;
  }

  /** Call `ready` first. Each call has its own time limits. */
  async run(
    { looks = [], jobs }: Pick<Plan, 'jobs'> & Partial<Pick<Plan, 'looks'>>,
    watcher: ReviewWatcher,
  ): Promise<readonly ModelReview[]> {
    const schedule = new Schedule();
    const perform = async (worker: Worker, job: ModelJob): Promise<readonly ModelReview[]> => {
      const review = await runJob(worker, job, schedule, watcher);
      if (review === undefined) return [];
      if ((looks.includes(job) && review.refuted === 0) || !schedule.accept(review)) return [];
      if (!review.awaitsComparison) watcher.onModel(review);
      return [review];
    };

    return (await this.pool.run([...looks, ...jobs], perform, true)).flat();
  }

  /** Later jobs get new threads. */
  async close(): Promise<void> {
    await this.pool.close();
    await this.warming;
  }
}

/** @returns undefined if the job is no longer needed */
async function runJob(
  worker: Worker,
  planned: ModelJob,
  schedule: Schedule,
  watcher: ReviewWatcher,
): Promise<ModelReview | undefined> {
  const job = schedule.admit(planned);
  if (job === undefined) return undefined;

  const name = nameOf(job);
  let reached = 0;
  schedule.heard = Date.now();
  let isNeeded = true;
  const ending = await worker.run(job, {
    onMessage(message) {
      schedule.start(job);
      schedule.heard = Date.now();
      if (typeof message === 'number') {
        reached = message;
        watcher.onModelProgress(name, message);
      } else if (schedule.refute(job)) watcher.onDifference(name, message.differsIn);
    },
    limit() {
      isNeeded &&= schedule.isWanted(job, reached);
      if (!isNeeded) return 'the change is already refuted';
      const deadline = schedule.deadline(planned) ?? schedule.heard + planned.milliseconds;
      const isSilent = Date.now() > Math.max(schedule.heard, deadline) + SILENCE_MS;
      return isSilent ? 'the thread stopped responding' : undefined;
    },
  });

  if (ending.k === 'limit' && !isNeeded) return undefined;
  if (ending.k === 'crash' || ending.k === 'limit')
    throw usageError(
      `${name} was not compared, because ${ending.message}. Look for process.exit, an uncaught error or an endless loop in the code`,
    );
  return answerOf(ending);
}
