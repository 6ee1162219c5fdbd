/** Checks the new version of one model, or compares its two versions, in a thread. */
import type { AnyBinding } from '../../runner/index.ts';
import { once, stopwatch } from '../../support/index.ts';
import type { JobContext } from '../../support/index-node.ts';
import { bindingOf } from './bounds.ts';
import { checkFormerProperties } from './former-properties.ts';
import { inputDoubts } from './inputs.ts';
import {
  because,
  emptyReview,
  type JobMessage,
  type ModelJob,
  type ModelReview,
  nameOf,
  TIME_IS_UP,
  WARM_UP,
} from './job.ts';
import { reachedProbes, recordProbes } from './reached.ts';
import { searchModel } from './search.ts';
import { testModel } from './test.ts';
import { startWatching } from './watch.ts';

/**
 * The first message is sent when the versions are loaded.
 * @throws TlaError if the new version cannot be loaded
 */
export async function work(
  job: ModelJob | typeof WARM_UP,
  context: JobContext<JobMessage>,
): Promise<ModelReview | undefined> {
  if (job === WARM_UP) return undefined;
  recordProbes();
  if (job.watched !== undefined) startWatching();

  const seconds = stopwatch();
  const review = await withDoubts(job, await reviewed(job, context));
  return { ...review, seconds: (job.checked?.seconds ?? 0) + seconds() };
}

async function reviewed(
  job: ModelJob,
  { send, progress, isStopped }: JobContext<JobMessage>,
): Promise<ModelReview> {
  const { checked, method } = job;
  const load = async (version: ModelJob['after']): Promise<AnyBinding> => {
    const binding = await bindingOf(version, job);
    if (binding === undefined) throw new Error(`internal: there is no binding ${job.binding}`);
    return binding;
  };
  // The check runs without the old version, which could influence it through global state.
  const before = once(() => load(job.before));
  if (checked !== undefined) await before();
  const bindings = { before, after: await load(job.after) };
  send(0);

  const until = Date.now() + job.milliseconds;
  const onProgress = (states: number): boolean => {
    progress(() => states);
    return Date.now() <= until && !isStopped();
  };
  const known: ModelReview = checked
    ? { ...checked, awaitsComparison: false }
    : { ...emptyReview(nameOf(job), job.binding, method), isNew: job.isNew };
  if (!onProgress(0)) {
    const former = job.former.map((one) => ({ ...one, unchecked: TIME_IS_UP.message }));
    return checked ? { ...known, former } : { ...known, unread: TIME_IS_UP };
  }

  const onDifference = (differsIn: string | undefined): void => send({ differsIn });
  const found =
    method === 'search'
      ? await searchModel(job, bindings, onProgress)
      : await testModel(job, bindings, { onProgress, onDifference });
  const review = { ...known, ...found, reached: [...(known.reached ?? []), ...reachedProbes()] };
  const isLast = !review.awaitsComparison && job.look === undefined;
  if (!isLast || review.refuted > 0 || review.violated !== undefined) return review;
  return {
    ...review,
    former: await checkFormerProperties(job, bindings, review.states, onProgress),
  };
}

async function withDoubts(job: ModelJob, review: ModelReview): Promise<ModelReview> {
  const { watched } = job;
  // Listing the files that a thread has used takes as long as a small check.
  if (review.refuted > 0 && watched?.stale.length === 0) return review;

  const { stale, shared, dataRead = [] } = watched === undefined ? {} : await inputDoubts(watched);
  const found = { ...review, dataRead: [...(review.dataRead ?? []), ...dataRead] };
  if (stale !== undefined) return { ...found, stale, awaitsComparison: false };
  // The doubts below concern only the comparison of the versions.
  if (found.unread !== undefined || job.look !== undefined) return found;

  const doubt = job.doubt ?? (job.isNew ? undefined : shared) ?? job.checked?.doubt;
  if (found.awaitsComparison) return { ...found, doubt };
  // The time limit must not hide a doubt, which is a gap.
  const isTimeUp = found.leftOut?.cause === 'time';
  const leftOut = (isTimeUp ? undefined : found.leftOut) ?? because(doubt) ?? found.leftOut;
  return { ...found, leftOut, complete: found.complete && leftOut === undefined };
}
