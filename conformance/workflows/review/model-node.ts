/** Reviews one model, in a thread. */
import type { AnyBinding } from '../../runner/index.ts';
import { once, stopwatch } from '../../support/index.ts';
import type { JobContext } from '../../support/index-node.ts';
import { bindingOf } from './bounds-node.ts';
import { inputDoubts } from './inputs-node.ts';
import {
  emptyReview,
  type JobMessage,
  type ModelJob,
  type ModelReview,
  nameOf,
  TIME_IS_UP,
} from './job.ts';
import { reachedProbes, recordProbes } from './reached.ts';
import { searchModel } from './search-node.ts';
import { testModel } from './test-node.ts';
import { startWatching } from './watch-node.ts';

/**
 * The first message is sent when the versions are loaded.
 * @throws TlaError if the new version cannot be loaded
 */
export async function work(
  job: ModelJob,
  { send, progress, isStopped }: JobContext<JobMessage>,
): Promise<ModelReview> {
  const seconds = stopwatch();
  recordProbes();
  if (job.watched !== undefined) await startWatching();
  const load = async (version: ModelJob['after']): Promise<AnyBinding> => {
    const binding = await bindingOf(version, job);
    if (binding === undefined) throw new Error(`internal: there is no binding ${job.binding}`);
    return binding;
  };
  const before = once(() => load(job.before));
  // Loading takes seconds, and the old version may not be needed.
  if (job.look === undefined && job.calls === undefined) await before();
  const after = await load(job.after);
  send(0);
  const until = Date.now() + job.milliseconds;
  const nothing = {
    ...emptyReview(nameOf(job), job.binding, job.method),
    isNew: job.isNew,
  };
  const onProgress = (states: number): boolean => {
    progress(() => states);
    return Date.now() <= until && !isStopped();
  };
  if (!onProgress(0)) return { ...nothing, seconds: seconds(), unread: TIME_IS_UP };
  const onDifference = (differsIn: string | undefined): void => send({ differsIn });
  const compared = async (): Promise<Partial<ModelReview>> => {
    if (job.method !== 'search')
      return testModel(job, { before, after }, { onProgress, onDifference });
    return searchModel(job, { before, after }, onProgress);
  };

  const found = { ...nothing, ...(await compared()), reached: reachedProbes() };
  const { stale, shared } = job.watched === undefined ? {} : await inputDoubts(job.watched);
  if (stale !== undefined) return { ...found, stale, seconds: seconds() };
  // The doubts below concern only the comparison of the versions.
  if (found.unread !== undefined || job.look !== undefined) return { ...found, seconds: seconds() };
  // The time limit must not hide a doubt, which is a gap.
  const doubt = job.doubt ?? (job.isNew ? undefined : shared);
  const leftOut = (found.leftOut === TIME_IS_UP ? doubt : undefined) ?? found.leftOut ?? doubt;
  return {
    ...found,
    leftOut,
    complete: found.complete && leftOut === undefined,
    seconds: seconds(),
  };
}
