/**
 * Runs the models of a review in two rounds, so that a bug costs little more than in `conform`.
 *
 * 1. The new version takes its check in every model, in threads that have not loaded the old one. A
 *    difference between code and specification ends the review.
 * 2. The versions are compared (compare.ts).
 *
 * If possible, the first round starts while the review is still being planned. It then has no
 * probes, so it is repeated with them if the second round has not reached every edit.
 *
 * Tests: test/conformance/workflows/review/early-answer.slow.test.ts.
 */
import { type Compared, compareModels } from './compare.ts';
import type { ModelJob, ModelReview } from './job.ts';
import type { Plan } from './plan.ts';
import type { Threads } from './pool.ts';
import { type ReviewWatcher, silenced } from './request.ts';

/** @param early the checks that need no plan */
export async function runRounds(
  early: readonly ModelJob[],
  makePlan: () => Plan,
  threads: Threads,
  watcher: ReviewWatcher,
): Promise<{ readonly plan: Plan; readonly compared: Compared }> {
  await threads.ready();
  const started = early.length > 0 ? threads.run({ jobs: early }, watcher) : undefined;
  // The round fails if its threads are closed, which matters only to a caller that awaits it.
  const ended = started?.catch(() => undefined);
  const plan = makePlan();
  watcher.onPlanned(plan.jobs.length);

  const unprobed = early.length === plan.jobs.length ? await started : undefined;
  if (started !== undefined) await Promise.all([threads.close(), ended]);
  plan.instrument();

  const checked = unprobed ?? (await threads.run(plan, watcher));
  const compared = await compareModels(plan, checked, threads, watcher);
  if (unprobed === undefined) return { plan, compared };

  const models = await withProbedChecks(compared.models, plan, threads, watcher);
  return { plan, compared: { ...compared, models } };
}

/** A check runs more than the comparison does, such as races and the states beyond a constraint. */
async function withProbedChecks(
  models: readonly ModelReview[],
  { edits, jobs }: Plan,
  threads: Threads,
  watcher: ReviewWatcher,
): Promise<readonly ModelReview[]> {
  const isOpen =
    models.every(({ hasPassed, refuted }) => hasPassed && refuted === 0) &&
    edits?.unreached(models).some(({ isRemoved }) => !isRemoved);
  if (!isOpen) return models;

  const again = await threads.run({ jobs }, silenced(watcher)).finally(() => threads.close());
  return models.map((model) => {
    const { reached = [] } = again.find(({ name }) => name === model.name) ?? {};
    return { ...model, reached: [...(model.reached ?? []), ...reached] };
  });
}
