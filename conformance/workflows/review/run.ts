/**
 * Runs a review: finds the models that a change affects, compares both versions in each, and tries
 * mutants in the changed lines.
 */

import { existsSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { isRaftBinding } from '../../clusters/index.ts';
import { type AcceptedNames, titleOf } from '../../runner/index.ts';
import { BINDING_FILES, type Place } from '../../runner/index-node.ts';
import { pathIn } from '../../support/index-node.ts';
import type { Untaken } from '../conform/model-report.ts';
import { type CheckChange, isOfBinding } from './checks.ts';
import { type Compared, compareModels } from './compare.ts';
import { type EditedData, editedData } from './edited-data.ts';
import { BUILT_IN_ENTRY, reviewedProject } from './find-project.ts';
import { emptyReview, type ModelChange, type ModelReview } from './job.ts';
import { loadVersions } from './load.ts';
import { type ReviewMutants, reviewMutants } from './mutants.ts';
import { neverTakenIn } from './never-taken.ts';
import type { Counterpart, Side, UntestedPairs } from './places.ts';
import { earlyJobs, type Plan, planReview } from './plan.ts';
import { Threads } from './pool.ts';
import { Repository } from './repository.ts';
import type { ReviewRequest, ReviewWatcher } from './request.ts';
import { runRounds } from './rounds.ts';
import type { Unreached } from './unreached.ts';
import type { Ready } from './versions.ts';

export interface Review
  extends ReviewMutants,
    Pick<Plan, 'checks' | 'notRun' | 'counterparts' | 'besides'> {
  /** The two versions, as the user named them. */
  readonly names: readonly [before: string, after: string];
  readonly models: readonly ModelReview[];
  /** The rule and the code of a model's action, followed by the changed helpers that they use. */
  counterpartsFor(model: string, action: string): readonly Counterpart[];
  readonly apart: readonly UntestedPairs[];
  /**
   * Locates a check or a definition of a model. Without either, it returns the model's
   * configuration.
   */
  placeOf(model: string, subject?: string): Place;
  readonly command: string;
  /** The command that checks the properties which the review has left out. */
  readonly checkCommand?: string;
  readonly neverTaken: readonly Untaken[];
  /** The changed branches that no model has run, even if the review has ended early. */
  readonly unreached: readonly Unreached[];
  /** The edited files that the code has read without an import. */
  readonly editedData: readonly EditedData[];
  /** Set by `--accept`. */
  readonly accepted?: AcceptedNames | undefined;
  /** The file of bindings, if the change has edited it. */
  readonly editedBindings: string | undefined;
  /** True if only the new version got a short test. */
  readonly isQuick: boolean;
  /** Set by `--exit-code`. */
  readonly failsOnChange?: boolean;
  /** The URL of the hosted explorer, if there is one. */
  readonly explorer: string | undefined;
  readonly seconds: number;
}

/** Steps of one action that changed in the same way, in all models together. */
export interface ActionChange extends Omit<ModelChange, 'side'> {
  readonly sides: readonly ('code' | 'specification')[];
  readonly models: readonly string[];
  /** The model of the example. */
  readonly model: string;
}

const SIDES = {
  code: ['code'],
  specification: ['specification'],
  both: ['code', 'specification'],
} as const;

/** An example without a path counts as farther than any path. */
function distanceOf({ example }: Pick<ModelChange, 'example'>): number {
  return example.state === undefined ? example.path.length : Number.MAX_SAFE_INTEGER;
}

/**
 * Merges the changes of all models, and keeps the shortest example of each. Changes that the
 * specification refutes come first.
 */
export function changesOf({ models }: Review): readonly ActionChange[] {
  const found = new Map<string, ActionChange>();
  for (const { name, changes } of models) {
    for (const change of changes) {
      const key = `${change.action} ${change.kind}`;
      const known = found.get(key);
      const isNearer = known === undefined || distanceOf(change) < distanceOf(known);
      const nearest = isNearer ? { ...change, model: name } : known;
      // A step that changed in both code and specification counts once.
      const earlier = changes.find(
        (one) => one.action === change.action && one.kind === change.kind,
      );
      const steps =
        earlier?.side === change.side
          ? change.steps
          : Math.max(0, change.steps - (earlier?.steps ?? 0));
      found.set(key, {
        ...nearest,
        sides: [...new Set([...(known?.sides ?? []), ...SIDES[change.side]])],
        models: [...new Set([...(known?.models ?? []), name])],
        steps: (known?.steps ?? 0) + steps,
        refuted: (known?.refuted ?? 0) + change.refuted,
      });
    }
  }
  return [...found.values()].sort(
    (a, b) => Number(b.refuted > 0) - Number(a.refuted > 0) || distanceOf(a) - distanceOf(b),
  );
}

export async function runReview(
  request: ReviewRequest,
  watcher: ReviewWatcher,
): Promise<Omit<Review, 'command' | 'explorer' | 'seconds'>> {
  const { cwd, model, workers } = request;
  const repository = new Repository(cwd);
  const entry = entryOf(repository, cwd, request.binding);
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'lockstep-review-')));
  const threads = new Threads(workers, watcher.interrupted);
  try {
    // Starting a thread takes about as long as loading the versions.
    threads.warmUp();
    const range = repository.range(request.change);
    const project = await reviewedProject(repository.root, entry);
    const options = { ...request, project, range };
    const loaded = await loadVersions(repository, options, folder);
    const early = earlyJobs(repository, options, loaded);
    const makePlan = (): Plan => planReview(repository, options, loaded);
    const { plan, compared } = await runRounds(early, makePlan, threads, watcher);
    const { models, dropped } = request.quick
      ? withoutIdleLooks(compared)
      : await withSpareModels(compared, plan, threads, watcher);
    plan.edits?.removeProbes();
    const isPartial = dropped.length > 0 || plan.jobs.some(({ look }) => look?.only !== undefined);
    const neverTaken = isPartial ? [] : neverTakenIn(models, plan, model !== undefined);
    const here = (side: Side | undefined): Side | undefined =>
      side && { ...side, file: repository.fromHere(side.file) };
    const fromHere = (one: Counterpart): Counterpart => ({
      ...one,
      code: here(one.code),
      specification: here(one.specification),
    });
    const { mutants, moreMutants, notes } = await reviewMutants(options, watcher, plan, models);
    return {
      names: range.names,
      isQuick: request.quick,
      // A quick review runs only a sample, which need not take every action.
      neverTaken: neverTaken.map((one) => (request.quick ? { ...one, gap: undefined } : one)),
      unreached: unreachedBy(models, plan, request.quick).map((one) => ({
        ...one,
        file: repository.fromHere(one.file),
      })),
      editedData: editedData(repository, range, plan.after, models).map((one) => ({
        ...one,
        file: repository.fromHere(one.file),
      })),
      editedBindings:
        plan.changed.some(({ file }) => file === entry) && !models.every(({ isNew }) => isNew)
          ? repository.fromHere(entry)
          : undefined,
      models: [...models, ...uncompared(plan, model)],
      checks: [...removedFromBindings(models), ...plan.checks],
      notRun: [...dropped, ...plan.notRun],
      counterparts: plan.counterparts.map(fromHere),
      counterpartsFor(name, action) {
        const { binding = '', changes = [] } = models.find((one) => one.name === name) ?? {};
        const event = changes.find((one) => one.action === action && one.event)?.event;
        return plan.counterpartsFor(binding, action, event).map(fromHere);
      },
      besides: plan.besides.map((file) => repository.fromHere(file)),
      mutants: mutants.map((mutant) => ({ ...mutant, file: repository.fromHere(mutant.file) })),
      moreMutants,
      apart: plan.apart(models),
      notes,
      placeOf: (name, subject = '') => placeIn(repository, plan.after, name, subject),
    };
  } finally {
    await threads.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** An action that the affected models never take may be taken by another model of its binding. */
async function withSpareModels(
  { models, dropped }: Compared,
  plan: Plan,
  threads: Threads,
  watcher: ReviewWatcher,
): Promise<Compared> {
  const { spare, checks } = plan;
  const bindings = neverTakenIn(models, plan, false).map(({ binding }) => binding);
  const jobs = spare.filter(({ binding }) => bindings.includes(binding));
  const isRefuted = models.some(({ refuted }) => refuted > 0);
  if (jobs.length === 0 || dropped.length > 0 || isRefuted) return { models, dropped };

  const uncounted = { ...watcher, onModel() {} };
  const checked = await threads.run({ jobs }, uncounted);
  const more = await compareModels({ jobs, checks }, checked, threads, uncounted);
  return { models: [...models, ...more.models], dropped: more.dropped };
}

/** A quick review runs only a sample, so it can name only the files that no model loads. */
function unreachedBy(
  models: readonly ModelReview[],
  { edits, after }: Plan,
  isQuick: boolean,
): readonly Unreached[] {
  const all = edits?.unreached(models) ?? [];
  return isQuick && models.length > 0 ? all.filter(({ file }) => !after.texts.has(file)) : all;
}

function removedFromBindings(models: readonly ModelReview[]): readonly CheckChange[] {
  const subjects = new Set(models.flatMap(({ removedChecks = [] }) => removedChecks));
  return [...subjects].map((subject) => ({
    subject,
    change: 'removed',
    before: null,
    after: null,
    mayWeaken: true,
    models: models.filter((one) => one.removedChecks?.includes(subject)).map(({ name }) => name),
  }));
}

/** Some models do not enable the changed actions. It is enough if one model of a protocol does. */
function withoutIdleLooks({ models, dropped }: Compared): Compared {
  const protocolOf = ({ binding }: ModelReview): string | undefined => binding.split('/')[0];
  const active = new Set(models.filter(({ transitions }) => transitions > 0).map(protocolOf));
  const idle = models.filter(
    (one) => one.leftOut?.cause === 'noStep' && active.has(protocolOf(one)),
  );
  return {
    models: models.filter((one) => !idle.includes(one)),
    dropped: [...dropped, ...idle.map(({ name }) => name)],
  };
}

function placeIn(
  repository: Repository,
  { checks, entry, loaded, snapshot }: Ready,
  model: string,
  subject: string,
): Place {
  const found = checks.get(model);
  if (found === undefined || isOfBinding(subject)) return { file: repository.fromHere(entry) };
  const loc = found.settings.get(subject)?.loc ?? found.module.lookup(subject)?.loc;
  const inRepository = (path: string): string | undefined =>
    pathIn(snapshot.root, resolve(loaded.home, path));
  // A definition may come from a library outside the repository.
  const file = loc && inRepository(loc.source.path);
  if (loc !== undefined && file !== undefined)
    return { file: repository.fromHere(file), line: loc.line };
  return { file: repository.fromHere(inRepository(found.config) ?? entry) };
}

export function defaultEntryIn(cwd: string): string | undefined {
  return [BUILT_IN_ENTRY, ...BINDING_FILES].find((name) => existsSync(join(cwd, name)));
}

/**
 * The module that exports the bindings, relative to the root of the repository.
 * @throws TlaError `usage`
 */
function entryOf(repository: Repository, cwd: string, given: string | undefined): string {
  const found = given ?? defaultEntryIn(cwd);
  if (found === undefined || !existsSync(join(cwd, found)))
    throw usageError(
      `${given === undefined ? `There is no ${BINDING_FILES.join(', ')} here` : `There is no file ${given}`}: name the module that exports bindings with --binding`,
    );
  return repository.fromRoot(found.replaceAll('\\', '/'));
}

const KIT_NOT_RUN = '`review` does not run the Raft kit, but `lockstep conform` does';

/**
 * Entries for the changed bindings that have no model to run, so that the review does not call them
 * unchanged. They are omitted if `--model` selected a model that ran.
 */
function uncompared(
  { leftOut, jobs, after }: Plan,
  model: string | undefined,
): readonly ModelReview[] {
  if (model !== undefined && jobs.length > 0) return [];
  const unread = `the change may affect it, but not in ${model === undefined ? 'a default model' : `the model ${model}`}`;
  const kits = after.bindings.filter(isRaftBinding).map(titleOf);
  return leftOut.map((title) => ({
    ...emptyReview(title, title),
    cannotRun: true,
    unread: { message: kits.includes(title) ? KIT_NOT_RUN : unread },
  }));
}
