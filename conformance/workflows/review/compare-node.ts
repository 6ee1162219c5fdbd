/** Runs the models of a review in threads. Every model gets a result, or the review fails. */
import { usageError } from '../../checker/common/errors.ts';
import { type Duty, ThreadDied, workInThreads } from '../../support/threads.ts';
import type { ModelJob, ModelReview } from './model-node.ts';
import type { Plan } from './plan-node.ts';

interface Threads extends Pick<Duty<number, ModelReview>, 'size' | 'interrupted' | 'heed'> {
  onProgress(name: string, states: number): void;
}

/**
 * Compares the versions in each model. They run in one thread, where shared state could make them seem equal. If that is possible, equality
 * is confirmed by running each version in threads of its own.
 */
export async function compareModels({ jobs, mayShareState }: Plan, threads: Threads): Promise<readonly ModelReview[]> {
  let models = await run(jobs, threads);
  for (const version of mayShareState ? (['after', 'before'] as const) : []) {
    if (models.some(({ refuted, changes }) => refuted + changes.length > 0)) break;
    // The old version runs with its own bounds here, so its counts are comparable only if the bounds are the same.
    const again = jobs.filter(
      ({ compares }, i) => models[i]?.complete === true && compares.code && (version === 'after' || !compares.checks),
    );
    const compares = { code: false, spec: false, checks: false };
    const single = again.map((job) => ({ ...job, before: job[version], after: job[version], compares }));
    const results = await run(single, { ...threads, heed() {} });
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
  return {
    ...model,
    complete: false,
    leftOut: 'a version takes other steps when it runs alone, so the versions seem to share global state',
  };
}

/** After the time limit, the threads may be silent for this long, because not every phase of a model reports progress. */
const SILENCE_MS = 60_000;

async function run(jobs: readonly ModelJob[], { onProgress, ...threads }: Threads): Promise<readonly ModelReview[]> {
  const nameOf = (job: number): string => `${jobs[job]?.binding}/${jobs[job]?.model}`;
  let heard = Date.now();
  const answers = await workInThreads<ModelJob, number, ModelReview>(jobs, {
    ...threads,
    module: new URL('./model-node.ts', import.meta.url),
    hear(states, job) {
      heard = Date.now();
      onProgress(nameOf(job), states);
    },
    isStuck: () => jobs.every(({ until }) => Date.now() > Math.max(until, heard) + SILENCE_MS),
  }).catch((error: unknown) => {
    if (!(error instanceof ThreadDied)) throw error;
    throw usageError(
      `${nameOf(error.job)} was not compared, because ${error.message}. Look for process.exit, an uncaught error or an endless loop in the code`,
    );
  });
  return answers.map((answer, job) => {
    if (answer === undefined) throw new Error(`internal: ${nameOf(job)} has no result`);
    return answer;
  });
}
