/**
 * Runs one job of `lockstep conform`, which compares a model or replays traces. Jobs and outcomes
 * are plain data, so that they can pass between threads.
 */

import { join, resolve, sep } from 'node:path';
import { usageError, withHint } from '../../checker/index.ts';
import { isRaftBinding } from '../../clusters/index.ts';
import {
  BindingError,
  type BoundModel,
  DEFAULT_SEED,
  type LockstepProgress,
  refuseMisspelledOverrides,
  stoppedResult,
  unreadParts,
} from '../../runner/index.ts';
import {
  type Catalogue,
  expectedStates,
  isLive,
  isOwnCatalogue,
  type LiveResult,
  loadSharedModel,
  loadSpec,
  packageRoot,
  pathsOf,
  type Selected,
  selectWithWide,
  shownPath,
  withChoice,
  withPlaces,
} from '../../runner/index-node.ts';
import { INTERRUPTED } from '../../support/index.ts';
import { Interrupted, type JobContext, shellLine } from '../../support/index-node.ts';
import { catalogueFor } from './load.ts';
import type { Job, ModelReport, Search, Walking } from './model-report.ts';
import { unlessOutdated } from './outdated.ts';
import { runKit } from './raft-kit.ts';
import { replayFiles } from './replay-job.ts';
import { explain, ModelRun, reportOf, type TraceDraft, type Watcher } from './run.ts';
import { compareWide, lookBeyond } from './wide-job.ts';

/** The result of a job. */
export interface Outcome {
  /** One report for a search. A replay has one for each model that its traces fit. */
  readonly reports: readonly ModelReport[];
  readonly trace?: TraceDraft | undefined;
  /** The lines for `--export`. */
  readonly paths?: readonly string[] | undefined;
  /** Whether the user interrupted the job. */
  readonly cut: boolean;
}

export type JobMessage =
  | { readonly k: 'warning'; readonly text: string }
  | {
      readonly k: 'progress';
      readonly progress: LockstepProgress | undefined;
      readonly soFar: ModelReport;
    };

/** Performs a job in a thread of the pool. */
export function work(job: Job, context: JobContext<JobMessage>): Promise<Outcome> {
  return perform(job, {
    warn: (text) => context.send({ k: 'warning', text }),
    progress(progress, soFar) {
      if (progress !== undefined && context.isStopped()) throw new Interrupted();
      context.progress(() => ({ k: 'progress', progress, soFar: soFar() }));
    },
  });
}

export async function perform(job: Job, watcher: Watcher): Promise<Outcome> {
  const outcome = await outcomeOf(job, watcher);
  return { ...outcome, reports: outcome.reports.map((one) => unlessOutdated(one, job.cwd)) };
}

async function outcomeOf(job: Job, watcher: Watcher): Promise<Outcome> {
  const { argument, cwd, task } = job;
  if (task.mode === 'replay') return replayFiles({ ...job, task }, watcher);
  const catalogue = withChoice(await catalogueFor(argument, cwd), job.choice);
  const selected = selectWithWide(catalogue, job.model, task.mode)[job.index];
  if (selected === undefined)
    throw new Error('internal: the models are not those that were selected');
  return compare(catalogue, selected, { ...job, task }, watcher);
}

function defaultWalks({ walks }: BoundModel): Walking | undefined {
  return walks && { mode: 'simulate', walks: walks.count, depth: walks.depth, seed: DEFAULT_SEED };
}

/** Compares specification and code in one model. @throws TlaError */
export async function compare(
  catalogue: Catalogue,
  selected: Selected,
  job: Pick<Job, 'argument' | 'cwd' | 'colors' | 'coverage' | 'exports' | 'looksBeyond'> & {
    readonly task: Search;
  },
  watcher: Watcher,
): Promise<Outcome> {
  const { argument, cwd, colors, coverage, exports, task: asked } = job;
  if (asked.mode === 'wide' || selected.wide !== undefined)
    return compareWide({ ...job, catalogue, selected }, watcher);
  const walked = asked.mode === 'exhaustive' ? defaultWalks(selected.model) : undefined;
  const task = walked ?? asked;
  if (isRaftBinding(selected.binding) && task.mode === 'simulate') {
    if (asked.mode === 'exhaustive' && asked.maxStates !== undefined)
      throw usageError(
        'The Raft kit has no limit on states. Set `runs` in the binding, or use --runs N',
      );
    const report = await runKit(
      selected.binding.kit,
      selected,
      { ...task, audit: asked.audit },
      { root: catalogue.root, cwd },
      watcher,
    );
    return { reports: [report], cut: report.result.message === INTERRUPTED };
  }
  if (walked !== undefined && asked.mode === 'exhaustive' && asked.maxStates !== undefined)
    watcher.warn(
      `--max-states has no effect on ${selected.name}, which is checked by random walks`,
    );
  const paths = pathsOf(catalogue, selected, cwd);
  const { model, files } = await loadSpec(cwd, paths.spec, paths, loadSharedModel);
  // Coverage is judged by specification, so a model's own module counts as the one that it extends.
  const spec = shownPath(catalogue, selected.binding.spec, cwd);
  refuseMisspelledOverrides(model, files.config);
  for (const warning of model.warnings) watcher.warn(warning);
  for (const { text } of selected.binding.open(unreadParts)) watcher.warn(text);
  const soFar = (p: LockstepProgress | undefined) => (): ModelReport =>
    reportOf(selected, spec, model, stoppedResult(INTERRUPTED, p));
  watcher.progress(undefined, soFar(undefined));
  const listener = {
    onProgress: (p: LockstepProgress) => watcher.progress(p, soFar(p)),
    onWarning: watcher.warn,
  };
  const states =
    task.mode === 'exhaustive'
      ? Math.min(expectedStates(catalogue, selected), task.maxStates ?? Number.POSITIVE_INFINITY)
      : 0;
  const { binding, name } = selected;
  const isShipped =
    catalogue.choice === undefined &&
    resolve(cwd, paths.config).startsWith(join(packageRoot(), 'spec', sep));
  const run = new ModelRun(model, {
    ...listener,
    task,
    coverage,
    states,
    isShipped,
    audit: asked.audit,
    rare: selected.model.walks?.rare,
  });
  let found: LiveResult;
  try {
    found = isLive(binding)
      ? await run.live(binding, {
          root: catalogue.root,
          exportAs: exports === true ? name : undefined,
        })
      : { result: binding.open((typed) => run.pure(typed)), paths: undefined };
  } catch (error) {
    // Many of our unlisted models have actions or variables that the code lacks.
    if (error instanceof BindingError && isOwnCatalogue(catalogue) && catalogue.choice?.models)
      throw withHint(
        error,
        () =>
          `This model changes the specification. To check it alone: ${shellLine(['check', paths.spec, '--config', paths.config])}`,
      );
    throw withPlaces(error, binding, cwd);
  }
  const { trace, ...explanation } = explain(
    { cwd, colors, catalogue, selected, model, argument, task },
    found.result,
  );
  const report = {
    ...reportOf(selected, spec, model, found.result),
    ...explanation,
    ...(walked && { walked }),
  };
  const beyond =
    job.looksBeyond === true && !isShipped && !isOwnCatalogue(catalogue)
      ? await lookBeyond({ ...job, catalogue, selected, model }, found.result, watcher)
      : undefined;
  return {
    reports: [{ ...report, ...(beyond && { beyond }) }],
    trace,
    paths: found.paths,
    cut: found.result.message === INTERRUPTED,
  };
}
