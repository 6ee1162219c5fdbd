/** Runs the models of a review in threads. Every model gets a result, or the review fails. */

import { usageError } from '../../checker/index.ts';
import { answerOf, type PoolWorker, runInPool } from '../../support/index-node.ts';
import type { ModelJob, ModelReview } from './model-node.ts';
import type { Plan } from './plan-node.ts';
import type { ReviewWatcher } from './request.ts';

/**
 * Compares the versions in each model. They run in one thread, where shared state could make them seem equal. If that is possible, equality
 * is confirmed by running each version in threads of its own.
 */
export async function compareModels({ jobs, mayShareState }: Plan, size: number, watcher: ReviewWatcher): Promise<readonly ModelReview[]> {
  let models = await run(jobs, size, watcher);
  for (const version of mayShareState ? (['after', 'before'] as const) : []) {
    if (models.some(({ refuted, changes }) => refuted + changes.length > 0)) break;
    // The old version runs with its own bounds here, so its counts are comparable only if the bounds are the same.
    const again = jobs.filter(
      ({ compares }, i) => models[i]?.complete === true && compares.code && (version === 'after' || !compares.checks),
    );
    const compares = { code: false, spec: false, checks: false };
    const single = again.map((job) => ({ ...job, before: job[version], after: job[version], compares }));
    const results = await run(single, size, { ...watcher, onModel() {} });
    models = models.map((model) => {
      const alone = results.find(({ name }) => name === model.name);
      if (alone === undefined) return model;
      return version === 'after' && alone.refuted > 0 ? alone : confirmed(model, alone, model.digests[version]);
    });
  }
  return models;
}

function confirmed(model: ModelReview, alone: ModelReview, digest: string | undefined): ModelReview {
  if (!alone.complete) return { ...model, complete: false, leftOut: alone.unread ?? alone.leftOut };
  if (alone.digests.after === digest && alone.refuted === 0) return model;
  const leftOut = 'a version takes other steps when it runs alone, so the versions seem to share global state';
  return { ...model, complete: false, leftOut };
}

/** After the time limit, the threads may be silent for this long, because not every phase of a model reports progress. */
const SILENCE_MS = 60_000;

function run(jobs: readonly ModelJob[], size: number, watcher: ReviewWatcher): Promise<readonly ModelReview[]> {
  const pool = { size, interrupted: watcher.interrupted, module: new URL('./model-node.ts', import.meta.url), stopsItself: true };
  let heard = Date.now();
  return runInPool(jobs, pool, async (worker: PoolWorker<ModelJob, number, ModelReview>, job) => {
    const name = `${job.binding}/${job.model}`;
    heard = Date.now();
    const ending = await worker.run(job, {
      onMessage(states) {
        heard = Date.now();
        watcher.onModelProgress(name, states);
      },
      limit: () =>
        jobs.every(({ until }) => Date.now() > Math.max(until, heard) + SILENCE_MS) ? 'the thread stopped responding' : undefined,
    });
    if (ending.k === 'crash' || ending.k === 'limit')
      throw usageError(
        `${name} was not compared, because ${ending.message}. Look for process.exit, an uncaught error or an endless loop in the code`,
      );
    const review = answerOf(ending);
    watcher.onModel(review);
    return review;
  });
}
