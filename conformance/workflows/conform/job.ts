/**
 * Runs one job of `lockstep conform`, which compares a model or replays traces. Jobs and outcomes
 * are plain data, so that they can pass between threads.
 */

import {
  type Counted,
  initialLayout,
  KeptProgram,
  learnLayout,
  type Model,
  usageError,
  withHint,
  withoutProperties,
} from '../../checker/index.ts';
import { isRaftBinding } from '../../clusters/index.ts';
import {
  BindingError,
  type BoundModel,
  DEFAULT_SEED,
  INTERRUPTION,
  type LockstepProgress,
  stoppedResult,
} from '../../runner/index.ts';
import {
  type Budget,
  builtGaps,
  checkBinding,
  expectedStates,
  isStateful,
  loadSharedModel,
  loadSpec,
  loadWide,
  type Project,
  pathsOf,
  type Selected,
  type StatefulResult,
  selectWithWide,
  shownPath,
  withChoice,
  withPlaces,
} from '../../runner/index-node.ts';
import { Interrupted, type JobContext, shellLine } from '../../support/index-node.ts';
import { lookBeyond } from './beyond.ts';
import { projectFor } from './load.ts';
import { type Job, type ModelReport, type Search, type Walking, withGaps } from './model-report.ts';
import { runKit } from './raft-kit.ts';
import { replayFiles } from './replay-job.ts';
import { explain, reportOf, type TraceDraft, type Watcher } from './run.ts';
import { acceptancesIn } from './stale.ts';
import { originOf } from './untaken.ts';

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
  const { argument, cwd, task } = job;
  if (task.mode === 'replay') return replayFiles({ ...job, task }, watcher);
  const project = withChoice(await projectFor(argument, cwd), job.choice);
  const selected = selectWithWide(project, job.model, task.mode)[job.index];
  if (selected === undefined)
    throw new Error('internal: the models are not those that were selected');
  return compare(project, selected, { ...job, task }, watcher);
}

function defaultWalks({ walks }: BoundModel): Walking | undefined {
  return walks && { mode: 'simulate', walks: walks.count, depth: walks.depth, seed: DEFAULT_SEED };
}

/** Compares specification and code in one model. @throws TlaError */
export async function compare(
  project: Project,
  selected: Selected,
  job: Pick<Job, 'argument' | 'cwd' | 'colors' | 'coverage' | 'exports'> & {
    readonly task: Search;
  },
  watcher: Watcher,
): Promise<Outcome> {
  const { argument, cwd, colors, coverage, exports, task: asked } = job;
  const isWide = selected.wide !== undefined;
  const walked = asked.mode === 'exhaustive' ? defaultWalks(selected.model) : undefined;
  const task: Search =
    isWide && asked.mode !== 'wide' ? { mode: 'wide', seed: DEFAULT_SEED } : (walked ?? asked);
  if (isRaftBinding(selected.binding) && task.mode === 'simulate') {
    if (asked.mode === 'exhaustive' && asked.maxStates !== undefined)
      throw usageError(
        'The Raft kit has no limit on states. Set `runs` in the binding, or use --runs N',
      );
    const report = await runKit(
      selected.binding.kit,
      selected,
      { ...task, audit: asked.audit },
      { root: project.root, cwd },
      watcher,
    );
    return {
      reports: [withGaps(report, builtGaps(selected.binding, project, cwd))],
      cut: report.result.cause === 'interrupted',
    };
  }
  if (walked !== undefined && asked.mode === 'exhaustive' && asked.maxStates !== undefined)
    watcher.warn(
      `--max-states has no effect on ${selected.name}, which is checked by random walks`,
    );
  const paths = pathsOf(project, selected, cwd);
  const model = await load(project, selected, cwd, watcher);
  // Coverage is judged by specification, so a model's own module counts as the one that it extends.
  const spec = shownPath(project, selected.binding.spec, cwd);
  const soFar = (p: LockstepProgress | undefined) => (): ModelReport =>
    reportOf(selected, spec, model, stoppedResult(INTERRUPTION, p));
  watcher.progress(undefined, soFar(undefined));

  const { binding, name } = selected;
  const { root } = project;
  // No other run has checked a model that the command line has changed.
  const rigour = isWide || project.choice === undefined ? project.rigour : 'full';
  const states =
    task.mode === 'exhaustive'
      ? Math.min(expectedStates(project, selected), task.maxStates ?? Number.POSITIVE_INFINITY)
      : 0;
  let found: StatefulResult;
  try {
    found = await checkBinding(
      {
        selected,
        model,
        program: () => programFor(selected, model, coverage, states),
        cwd,
        root,
        rigour,
      },
      { ...budgetOf(task), audit: asked.audit },
      {
        onProgress: (p) => watcher.progress(p, soFar(p)),
        onWarning: watcher.warn,
        exportAs: exports === true ? name : undefined,
      },
    );
  } catch (error) {
    // With fixed models, an unlisted one often has actions or variables that the code lacks.
    if (error instanceof BindingError && project.hasFixedModels && project.choice?.models)
      throw withHint(
        error,
        () =>
          `This model changes the specification. To check it alone: ${shellLine(['check', paths.spec, '--config', paths.config])}`,
      );
    throw withPlaces(error, binding, cwd);
  }
  const context = { cwd, colors, project, selected, model, argument, task };
  const beyond = await lookBeyond(context, found.result);
  const { result } = beyond ?? found;
  const { trace, ...explanation } = explain(beyond?.context ?? context, result);
  const report = {
    ...reportOf(selected, spec, model, result),
    ...explanation,
    ...(walked && { walked }),
    ...(beyond?.hasRun && { looksBeyond: beyond.hasRun }),
    origin: originOf(project, selected, cwd),
    acceptances: acceptancesIn(binding, model, cwd),
  };
  const reports = [withGaps(report, builtGaps(binding, project, cwd))];
  return { reports, trace, paths: found.paths, cut: result.cause === 'interrupted' };
}

/** Loads a model, and reports the likely mistakes in it. @throws TlaError */
async function load(
  project: Project,
  selected: Selected,
  cwd: string,
  { warn }: Watcher,
): Promise<Model> {
  const paths = pathsOf(project, selected, cwd);
  if (selected.wide !== undefined) {
    const model = await loadWide(cwd, paths, selected.wide);
    for (const warning of model.warnings) warn(warning);
    return model;
  }

  const { model } = await loadSpec(cwd, paths.spec, paths, loadSharedModel);
  for (const warning of model.warnings) warn(warning);
  return model;
}

function budgetOf(task: Search): Budget {
  switch (task.mode) {
    case 'exhaustive':
      return { maxStates: task.maxStates, seed: task.seed };
    case 'simulate':
      return { walks: { count: task.walks, depth: task.depth }, seed: task.seed };
    case 'wide':
      return { seed: task.seed };
  }
}

/**
 * Above this many states, a trial search repays its cost, because it learns a better layout than an
 * initial state shows.
 */
const MANY_STATES = 30_000;

/** @param states an estimate of the model's size */
function programFor(
  { binding, wide }: Selected,
  model: Model,
  coverage: Counted,
  states: number,
): KeptProgram {
  // Guards are not counted in property-based tests, whose states may be unreachable.
  if (wide !== undefined) return KeptProgram.ofValues(model);
  const checked = withoutProperties(model);
  if (isStateful(binding)) return KeptProgram.ofValues(checked, { coverage });

  const layoutFor =
    states > MANY_STATES && binding.relation !== 'refines' ? learnLayout : initialLayout;
  return new KeptProgram(checked, { coverage }, layoutFor(checked));
}
