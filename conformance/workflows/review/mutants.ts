/**
 * Tests whether the models would catch a mistake in the changed lines. It generates mutants there,
 * and finds a model that kills each.
 */
import { join, posix } from 'node:path';
import { type MutantReport, MutationSetupError } from '../../mutation/index.ts';
import {
  type GeneratedMutant,
  generateAll,
  mutantPool,
  survey,
} from '../../mutation/index-node.ts';
import { titleOf } from '../../runner/index.ts';
import { isChild } from '../../runner/index-node.ts';
import { withAbortSignal } from '../../support/index-node.ts';
import type { Declaration } from './declarations.ts';
import type { ModelReview } from './job.ts';
import type { Plan } from './plan.ts';
import type { ReviewedProject } from './project.ts';
import type { ReviewRequest, ReviewWatcher } from './request.ts';
import { isCode, loadable } from './versions.ts';

/** The result for one mutant. */
export interface JudgedMutant {
  readonly id: string;
  readonly title: string;
  readonly file: string;
  readonly line: number;
  /** The model that kills the mutant. */
  readonly model: string | undefined;
  /** The difference that kills the mutant, or the recorded reason why it survives. */
  readonly by: string | undefined;
  /** Whether any model executes the mutated code. */
  readonly isMet: boolean;
  /** Whether the time ran out before all models were tried. */
  readonly isOpen: boolean;
  /** The reason why a mutant that no model killed could not be tried in full. */
  readonly untried: string | undefined;
}

/** The maximum number of mutants. A longer list would not be read. */
const MAX_MUTANTS = 60;
/** A new process starts in about the time in which a running one judges this many mutants. */
const MUTANTS_PER_PROCESS = 8;

export interface ReviewMutants {
  readonly mutants: readonly JudgedMutant[];
  /** The number of mutants beyond the maximum. */
  readonly moreMutants: number;
  /** Notes about the changed code that has no mutants. */
  readonly notes: readonly string[];
}

const NO_MUTANTS: ReviewMutants = { mutants: [], moreMutants: 0, notes: [] };

/** Generates mutants in the changed lines, and tries them. */
export async function reviewMutants(
  request: ReviewRequest,
  watcher: ReviewWatcher,
  plan: Plan,
  models: readonly ModelReview[],
): Promise<ReviewMutants> {
  const { mutantSeconds, workers } = request;
  const { after: version, isChanged, changed } = plan;
  if (mutantSeconds === 0 || request.quick) return NO_MUTANTS;
  // If the code already differs from the specification, every mutant would seem caught.
  if (models.some((model) => model.refuted > 0))
    return {
      ...NO_MUTANTS,
      notes:
        changed.length === 0
          ? []
          : ['No mutants were tried, because code and specification already differ.'],
    };
  const stages = stagesOf(plan, models);
  if (stages.length === 0) return NO_MUTANTS;
  const { home, entry, isPure, known } = version;
  const root = join(loadable(version).folder, home);
  const inRepository = (file: string): string => posix.join(home, file);
  const isMutated = (file: string): boolean =>
    isCode(version, inRepository(file)) && isChanged(inRepository(file), 1, Infinity);
  if (![...version.texts.keys()].some((file) => isMutated(posix.relative(home, file))))
    return { ...NO_MUTANTS, notes: withoutMutants(plan, []) };
  try {
    const generated = await generateAll({
      root,
      entry: posix.relative(home, entry),
      isMutated,
      isPure,
      stripTypes: version.containsEngine ? plan.compile : undefined,
      exportsBindings: true,
    });
    const all = generated.mutants.filter(({ file, line, lastLine }) =>
      isChanged(inRepository(file), line, lastLine),
    );
    const mutants = spreadOut(all, MAX_MUTANTS);
    const located = (mutant: GeneratedMutant): GeneratedMutant => ({
      ...mutant,
      file: inRepository(mutant.file),
    });
    const notes = withoutMutants(plan, all.map(located));
    if (mutants.length === 0) return { ...NO_MUTANTS, notes };
    const end = performance.now() + mutantSeconds * 1000;
    const isStopped = (): boolean => performance.now() > end || watcher.interrupted();
    const program = new URL('./mutant-process.ts', import.meta.url);
    const { judged } = await withAbortSignal(isStopped, (signal) => {
      const size = Math.min(workers, Math.ceil(mutants.length / MUTANTS_PER_PROCESS));
      // A mutant of other code may leave global state behind, in which the original would fail.
      const pool = isPure ? mutantPool({ program, workers: size, signal }) : undefined;
      return survey({ ...generated, mutants }, () => true, stages, {
        root: version.loaded.home,
        program,
        workers,
        pool,
        signal,
        endsEarly: true,
        onProgress: (_, { model }) => watcher.onMutantProgress(model),
      }).finally(() => pool?.close());
    });
    const reports = new Map(judged.map((report) => [report.id, report]));
    const results = mutants.map((mutant) =>
      judgedMutant(located(mutant), reports.get(mutant.id), known),
    );
    return { mutants: results, moreMutants: all.length - mutants.length, notes };
  } catch (error) {
    if (!(error instanceof MutationSetupError)) throw error;
    return { ...NO_MUTANTS, notes: [`The mutants could not be judged. ${error.message}`] };
  }
}

/**
 * Each model is a stage of its own, so that the small ones kill most mutants before the time is up.
 * The models that take an edited action come first.
 */
function stagesOf(
  { after, counterparts }: Plan,
  models: readonly ModelReview[],
): Parameters<typeof survey>[2] {
  const children = after.bindings.filter(isChild).map(titleOf);
  const edited = counterparts.flatMap(({ name, usedBy }) => [name, ...usedBy]);
  const rank = ({ taken }: ModelReview): number =>
    taken.some((action) => edited.includes(action)) ? 0 : 1;

  return models
    .filter(({ binding, method }) => method === 'search' && !children.includes(binding))
    .sort((a, b) => rank(a) - rank(b))
    .map(({ binding, name }) => [
      { protocol: binding, models: [name.slice(binding.length + 1)], prefix: `${binding}/` },
    ]);
}

/** Names the changed declarations for which there is no mutant. */
function withoutMutants(
  { changed, after: version }: Plan,
  mutants: readonly GeneratedMutant[],
): readonly string[] {
  const hasMutant = ({ file, line, endLine }: Declaration): boolean =>
    mutants.some((mutant) => mutant.file === file && line <= mutant.line && mutant.line <= endLine);
  const bare = changed.filter((one) => !hasMutant(one));
  const names = new Set(bare.filter(({ file }) => isCode(version, file)).map(({ name }) => name));
  const files = new Set(bare.map(({ file }) => file).filter((file) => !isCode(version, file)));
  return [
    ...(names.size === 0
      ? []
      : [`No kind of mutant applies to the changed lines of ${[...names].join(', ')}.`]),
    ...(files.size === 0
      ? []
      : [`No mutants were made in ${[...files].join(', ')}, because bindings are not mutated.`]),
  ];
}

/** Picks at most `most` items, evenly spaced. */
function spreadOut<T>(all: readonly T[], most: number): readonly T[] {
  return all.length <= most
    ? all
    : all.filter(
        (_, i) => Math.floor((i * most) / all.length) !== Math.floor(((i - 1) * most) / all.length),
      );
}

/** @param report is undefined if no model reaches the mutant */
function judgedMutant(
  { id, title, file, line }: GeneratedMutant,
  report: MutantReport | undefined,
  reasons: ReviewedProject['known'],
): JudgedMutant {
  const alive = {
    id,
    title,
    file,
    line,
    model: undefined,
    by: undefined,
    isMet: report !== undefined,
    isOpen: false,
    untried: undefined,
  };
  if (report?.verdict === 'killed')
    return { ...alive, model: report.models.at(-1), by: report.by?.replace(/^lockstep: /, '') };
  if (reasons.has(id)) return { ...alive, by: reasons.get(id) };
  if (report?.verdict !== 'incomplete') return alive;
  if (report.cause === 'interrupted') return { ...alive, isOpen: true };
  return {
    ...alive,
    untried: report.unloadable
      ? 'the mutated code does not load'
      : `the search did not end: ${report.message}`,
  };
}
