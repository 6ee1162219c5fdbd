/**
 * The second round of a review, which compares the versions in each model. They run in one thread,
 * where shared state could make them seem equal, or make the new one fail. If that is possible, the
 * result is confirmed by running each version in threads of its own.
 */

import { emptyReview, type ModelJob, type ModelReview, nameOf } from './job.ts';
import type { Plan } from './plan.ts';
import type { Threads } from './pool.ts';
import { type ReviewWatcher, silenced } from './request.ts';

type Version = 'before' | 'after';

/** Runs one version in those of the named models in which the versions may share state. */
type RunAlone = (names: readonly string[], version: Version) => Promise<readonly ModelReview[]>;

const SHARED_STATE =
  'a version takes other steps when it runs alone, so the versions seem to share global state';

export interface Compared {
  readonly models: readonly ModelReview[];
  /** The models that were not needed, because another had refuted the change. */
  readonly dropped: readonly string[];
}

/** @param checked the results of the first round */
export async function compareModels(
  { jobs, checks }: Pick<Plan, 'jobs' | 'checks'>,
  checked: readonly ModelReview[],
  threads: Threads,
  watcher: ReviewWatcher,
): Promise<Compared> {
  const isRefuted = checked.some(({ refuted }) => refuted > 0);
  // The old version must load first, or it could start with the state that the new one has left.
  if (jobs.some(({ mayShareState }) => mayShareState)) await threads.close();
  const together = isRefuted ? checked : await secondRound(jobs, checked, threads, watcher);
  await threads.close();

  const dropped = jobs.map(nameOf).filter((name) => !together.some((one) => one.name === name));
  const current = together.map((model) => (model.stale ? withdrawn(model, model.stale) : model));
  if (isRefuted) return { models: current, dropped };

  const silent = silenced(watcher);
  const runAlone: RunAlone = async (names, version) => {
    const shared = jobs
      .filter((job) => names.includes(nameOf(job)) && job.mayShareState && job.compares.code)
      .map((job) => withOneVersion(job, version));
    const own = version === 'after' ? checked : await threads.run({ jobs: shared }, silent);
    return secondRound(shared, own, threads, silent).finally(() => threads.close());
  };
  const refutable = await confirmRefutations(current, runAlone);

  // Alone, a version runs with its own bounds and variables, which such a change may have altered.
  const incomparable = new Set(checks.flatMap((one) => (one.mayWeaken ? one.models : [])));
  return { models: await confirmAgreement(refutable, incomparable, runAlone), dropped };
}

/** Compares the versions in each of the jobs whose check has left that open. */
async function secondRound(
  jobs: readonly ModelJob[],
  checks: readonly ModelReview[],
  threads: Threads,
  watcher: ReviewWatcher,
): Promise<readonly ModelReview[]> {
  const resultOf = (job: ModelJob, all: readonly ModelReview[]): readonly ModelReview[] =>
    all.filter(({ name }) => name === nameOf(job));
  const open = jobs.flatMap((job) =>
    resultOf(job, checks).flatMap((checked) =>
      checked.awaitsComparison ? { ...job, checked } : [],
    ),
  );
  const decided = checks.filter(({ awaitsComparison }) => !awaitsComparison);
  const compared = await threads.run({ jobs: open }, watcher);
  return jobs.flatMap((job) => resultOf(job, [...decided, ...compared]));
}

/** Withdraws refutations until one stands when the new version runs alone. */
async function confirmRefutations(
  given: readonly ModelReview[],
  runAlone: RunAlone,
): Promise<readonly ModelReview[]> {
  let models = given;
  // A difference within the old bounds need not occur within the new ones.
  for (const refuted of given.filter((model) => model.refuted > 0 && !model.hasOldBounds)) {
    const [alone] = await runAlone([refuted.name], 'after');
    if (alone?.complete !== true || alone.refuted > 0) break;
    const { hasPassed, counts, caveats, testedParts, reached } = alone;
    const passed = {
      ...withdrawn(refuted, SHARED_STATE),
      hasPassed,
      counts,
      caveats,
      testedParts,
      reached,
    };
    models = models.map((model) => (model === refuted ? passed : model));
  }
  return models;
}

/**
 * Repeats the models with one version at a time, until the verdict is decided.
 * @param incomparable the models in which a version may rightly take other steps alone. They can
 *   still refute the new version.
 */
async function confirmAgreement(
  given: readonly ModelReview[],
  incomparable: ReadonlySet<string>,
  runAlone: RunAlone,
): Promise<readonly ModelReview[]> {
  let models = given;
  for (const version of ['after', 'before'] as const) {
    // `CHANGED` still says that the new code agrees with its specification.
    const isDecided = ({ refuted, changes }: ModelReview): boolean =>
      refuted > 0 || (version === 'before' && changes.length > 0);
    if (models.some(isDecided)) break;

    const again = models
      .filter(({ name, hasPassed, complete }) =>
        version === 'after' ? hasPassed : complete && !incomparable.has(name),
      )
      .map(({ name }) => name);
    const results = await runAlone(again, version);

    models = models.map((model) => {
      const alone = results.find(({ name }) => name === model.name);
      if (alone === undefined) return model;
      if (version === 'after' && (alone.refuted > 0 || alone.violated !== undefined)) return alone;
      return model.complete && !incomparable.has(model.name)
        ? confirmed(model, alone, version)
        : model;
    });
  }
  return models;
}

function withOneVersion(job: ModelJob, version: Version): ModelJob {
  const compares = { code: false, spec: false, checks: false };
  return { ...job, before: job[version], after: job[version], compares, former: [] };
}

/** A model's result stands only if the version takes the same steps when it runs alone. */
function confirmed(model: ModelReview, alone: ModelReview, version: Version): ModelReview {
  if (!alone.complete && alone.refuted === 0)
    return { ...model, complete: false, leftOut: alone.unread ?? alone.leftOut };
  if (alone.hashes.after === model.hashes[version] && alone.refuted === 0) return model;
  return { ...model, complete: false, leftOut: { message: SHARED_STATE } };
}

/** Replaces a result that says nothing about the version under review. */
function withdrawn({ name, binding, method, seconds }: ModelReview, why: string): ModelReview {
  return { ...emptyReview(name, binding, method), seconds, unread: { message: why } };
}
