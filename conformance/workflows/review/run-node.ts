/** Runs a review: finds the models that a change affects, compares both versions in each, and tries mutants in the changed lines. */

import { existsSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { isRaftBinding } from '../../clusters/index.ts';
import { titleOf } from '../../runner/index.ts';
import { BINDING_FILES, isChild, type Place } from '../../runner/index-node.ts';
import { pathIn } from '../../support/index-node.ts';
import { type CheckChange, isOfBinding } from './checks-node.ts';
import { compareModels } from './compare-node.ts';
import { emptyReview, type ModelChange, type ModelReview } from './model-node.ts';
import { NO_SLIPS, type Slip, type SlipOptions, type Slips, slipsOf } from './mutants-node.ts';
import { type Apart, apartOf, type Counterpart, type Side } from './places-node.ts';
import { type Plan, type PlanOptions, planned, type Ready } from './plan-node.ts';
import { Repository } from './repository-node.ts';

export interface Review {
  /** The two versions, as the user named them. */
  readonly names: readonly [before: string, after: string];
  readonly models: readonly ModelReview[];
  readonly checks: readonly CheckChange[];
  /** The models that the change may affect, but that were not selected. */
  readonly notRun: readonly string[];
  /** The changed functions and definitions. */
  readonly counterparts: readonly Counterpart[];
  /** The rule and the code of a model's action, followed by the changed helpers that they use. */
  counterpartsFor(model: string, action: string): readonly Counterpart[];
  /** Changed files that no model runs. */
  readonly besides: readonly string[];
  readonly slips: readonly Slip[];
  /** The number of further mutants that were not tried. */
  readonly moreSlips: number;
  readonly apart: readonly Apart[];
  /** Notes about the parts of the review that had to be skipped. */
  readonly notes: readonly string[];
  /** Locates a check or a definition of a model. Without either, it returns the model's configuration. */
  placeOf(model: string, subject?: string): Place;
  readonly command: string;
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

const SIDES = { code: ['code'], specification: ['specification'], both: ['code', 'specification'] } as const;

/** Merges the changes of all models, and keeps the shortest example of each. Changes that the specification refutes come first. */
export function changesOf({ models }: Review): readonly ActionChange[] {
  const found = new Map<string, ActionChange>();
  for (const { name, changes } of models) {
    for (const change of changes) {
      const key = `${change.action} ${change.kind}`;
      const known = found.get(key);
      const isNearer = known === undefined || change.example.path.length < known.example.path.length;
      const nearest = isNearer ? { ...change, model: name } : known;
      // A step that changed in both code and specification counts once.
      const earlier = changes.find((one) => one.action === change.action && one.kind === change.kind);
      const steps = earlier === change ? change.steps : Math.max(0, change.steps - (earlier?.steps ?? 0));
      found.set(key, {
        ...nearest,
        sides: [...new Set([...(known?.sides ?? []), ...SIDES[change.side]])],
        models: [...new Set([...(known?.models ?? []), name])],
        steps: (known?.steps ?? 0) + steps,
        refuted: (known?.refuted ?? 0) + change.refuted,
      });
    }
  }
  return [...found.values()].sort((a, b) => Number(b.refuted > 0) - Number(a.refuted > 0) || a.example.path.length - b.example.path.length);
}

/**
 * `unchanged` means that both versions take the same steps. `changed` means that steps or checks differ, but the new code matches the new specification.
 * `refuted` means that the new code does not match it. `violated` means that the specification violates a property. `incomplete` means that a
 * limit was reached or a model could not run.
 */
export type ReviewVerdict = 'unchanged' | 'changed' | 'refuted' | 'violated' | 'incomplete';

export function verdictOf({ models, checks }: Review): ReviewVerdict {
  if (models.some((model) => model.refuted > 0)) return 'refuted';
  if (models.some((model) => model.violated !== undefined)) return 'violated';
  if (models.some((model) => model.changes.length > 0) || checks.some(({ mayWeaken }) => mayWeaken)) return 'changed';
  return models.some((model) => !model.complete) ? 'incomplete' : 'unchanged';
}

export interface ReviewRequest
  extends Pick<PlanOptions, 'model' | 'maxStates' | 'explored'>,
    Pick<SlipOptions, 'known' | 'workers' | 'program'> {
  readonly cwd: string;
  /** `BASE` or `BASE..HEAD`. */
  readonly change: string | undefined;
  /** The module that exports the bindings. */
  readonly binding: string | undefined;
  /** The time limit for the models. `slipSeconds` is the limit for the mutants. */
  readonly seconds: number;
  readonly slipSeconds: number;
}

/** Follows a review. Models come first, then mutants. */
export interface ReviewWatcher {
  onPlanned(models: number): void;
  onModelProgress(name: string, states: number): void;
  onModel(review: ModelReview): void;
  onSlipProgress(model: string): void;
  interrupted(): boolean;
}

export async function runReview(request: ReviewRequest, watcher: ReviewWatcher): Promise<Omit<Review, 'command' | 'explorer' | 'seconds'>> {
  const { cwd, model, maxStates, explored, workers } = request;
  const repository = new Repository(cwd);
  const range = repository.range(request.change);
  const entry = entryOf(repository, cwd, request.binding);
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'lockstep-review-')));
  try {
    const plan = await planned(repository, {
      cwd,
      entry,
      range,
      folder,
      model,
      maxStates,
      explored,
      until: Date.now() + request.seconds * 1000,
    });
    watcher.onPlanned(plan.jobs.length);
    const { interrupted, onModel: heed, onModelProgress: onProgress } = watcher;
    const models = await compareModels(plan, { size: workers, interrupted, heed, onProgress });
    const here = (side: Side | undefined): Side | undefined => side && { ...side, file: repository.fromHere(side.file) };
    const fromHere = (one: Counterpart): Counterpart => ({ ...one, code: here(one.code), specification: here(one.specification) });
    const { slips, others, notes } = await trySlips(request, watcher, plan, models);
    return {
      names: range.names,
      models: [...models, ...uncompared(plan, model)],
      checks: plan.checks,
      notRun: plan.notRun,
      counterparts: plan.counterparts.map(fromHere),
      counterpartsFor: (name, action) => plan.counterpartsFor(models.find((one) => one.name === name)?.binding ?? '', action).map(fromHere),
      besides: plan.besides.map((file) => repository.fromHere(file)),
      slips: slips.map((slip) => ({ ...slip, file: repository.fromHere(slip.file) })),
      moreSlips: others,
      apart: apartIn(plan, models),
      notes,
      placeOf: (name, subject = '') => placeIn(repository, plan.after, name, subject),
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function placeIn(repository: Repository, { checks, entry, loaded, snapshot }: Ready, model: string, subject: string): Place {
  const found = checks.get(model);
  if (found === undefined || isOfBinding(subject)) return { file: repository.fromHere(entry) };
  const loc = found.settings.get(subject)?.loc ?? found.module.lookup(subject)?.loc;
  const inRepository = (path: string): string | undefined => pathIn(snapshot.root, resolve(loaded.home, path));
  // A definition may come from a library outside the repository.
  const file = loc && inRepository(loc.source.path);
  if (loc !== undefined && file !== undefined) return { file: repository.fromHere(file), line: loc.line };
  return { file: repository.fromHere(inRepository(found.config) ?? entry) };
}

/** Tries mutants in the changed lines, unless the code already differs from the specification, in which case every mutant would seem caught. */
async function trySlips(
  { slipSeconds: seconds, workers, known, program }: ReviewRequest,
  { interrupted, onSlipProgress: onProgress }: ReviewWatcher,
  { after: version, isChanged, changed }: Plan,
  models: readonly ModelReview[],
): Promise<Slips> {
  if (seconds === 0) return NO_SLIPS;
  if (models.some((model) => model.refuted > 0))
    return { ...NO_SLIPS, notes: changed.length === 0 ? [] : ['No mutants were tried, because code and specification already differ.'] };
  const bindings = new Map<string, string[]>();
  const children = version.bindings.filter(({ binding }) => isChild(binding)).map(({ binding }) => titleOf(binding));
  for (const { binding, name } of models.filter((model) => !children.includes(model.binding)))
    bindings.set(binding, [...(bindings.get(binding) ?? []), name.slice(binding.length + 1)]);
  return slipsOf({ version, isChanged, changed, bindings, known, program, workers, seconds, interrupted, onProgress });
}

const BINDINGS: readonly string[] = ['conformance/bindings/index.ts', ...BINDING_FILES];

/** The module that exports the bindings, relative to the root of the repository. @throws TlaError `usage` */
function entryOf(repository: Repository, cwd: string, given: string | undefined): string {
  const found = given ?? BINDINGS.find((name) => existsSync(join(cwd, name)));
  if (found === undefined || !existsSync(join(cwd, found)))
    throw usageError(
      `${given === undefined ? `There is no ${BINDING_FILES.join(', ')} here` : `There is no file ${given}`}: name the module that exports bindings with --binding`,
    );
  return repository.fromRoot(found.replaceAll('\\', '/'));
}

const KIT_NOT_RUN = '`review` does not run the Raft kit, but `lockstep conform` does';

/**
 * Entries for the changed bindings that have no model to run, so that the review does not call them unchanged. They are omitted if `--model`
 * selected a model that ran.
 */
function uncompared({ leftOut, jobs, after }: Plan, model: string | undefined): readonly ModelReview[] {
  if (model !== undefined && jobs.length > 0) return [];
  const unread = `the change may affect it, but not in ${model === undefined ? 'a default model' : `the model ${model}`}`;
  const kits = after.bindings.flatMap(({ binding }) => (isRaftBinding(binding) ? titleOf(binding) : []));
  return leftOut.map((title) => ({ ...emptyReview(title, title), unread: kits.includes(title) ? KIT_NOT_RUN : unread }));
}

function apartIn({ after, constants, counterparts }: Plan, models: readonly ModelReview[]): readonly Apart[] {
  return after.bindings.flatMap(({ binding }) => {
    const own = models.filter((model) => model.binding === titleOf(binding));
    if (own.length === 0 || binding.relation === 'refines') return [];
    return apartOf(binding, constants.get(titleOf(binding)) ?? new Set(), after.loaded.home, own, counterparts);
  });
}
