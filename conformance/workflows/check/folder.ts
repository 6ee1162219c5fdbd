/** Selects the models below a folder, and checks them in threads. */

import { setFlagsFromString } from 'node:v8';
import { orUndefined } from '../../checker/index.ts';
import { HOLDS, type Mark } from '../../runner/index.ts';
import {
  type ConfigModel,
  type ModelOptions,
  modelOfConfig,
  modelsBelow,
} from '../../runner/index-node.ts';
import { grouped, INTERRUPTED, stopwatch } from '../../support/index.ts';
import {
  type Ending,
  MemoryWatchdog,
  OPTIMIZE_LATER_STILL,
  type PoolOptions,
  type PoolWorker,
  runInPool,
} from '../../support/index-node.ts';
import type { NamedModel } from '../names/resolve.ts';
import { about, type FolderJob, type Row } from './folder-job.ts';
import { checkPastDeadlock } from './past-deadlock.ts';
import type { CheckFlags } from './question.ts';

/** Without a limit, an infinite model would keep the models behind it from ever starting. */
const DEFAULT_SECONDS = 600;

export interface FolderPlan extends ReturnType<typeof modelsBelow> {
  readonly leftOut: readonly { readonly config: string; readonly mark: Mark }[];
}

/** The plan's `models` are those to check, the largest first. */
export function planFolder(cwd: string, folder: string, { include }: CheckFlags): FolderPlan {
  const found = modelsBelow(cwd, folder);
  const isLeftOut = (mark: Mark | undefined): mark is Mark =>
    mark !== undefined && mark !== include && include !== 'all';
  const models = found.models
    .filter(({ mark }) => !isLeftOut(mark))
    .sort((a, b) => cost(b) - cost(a));
  const leftOut = [...found.models, ...found.unusable].flatMap(({ config, mark }) =>
    isLeftOut(mark) ? [{ config, mark }] : [],
  );
  return {
    ...found,
    models,
    leftOut,
    unusable: found.unusable.filter(({ mark }) => !isLeftOut(mark)),
  };
}

/**
 * The plan for models that the user has named. As for a single model, a violation fails even if it
 * is expected, and so does a missing one. A default model that is marked `skip` is left out, as in
 * a folder.
 */
export function planModels(
  cwd: string,
  named: readonly NamedModel[],
  { constant, include, model }: CheckFlags & ModelOptions,
): FolderPlan {
  const all = named.map(({ spec, config = '', walks }): ConfigModel => {
    const stated = orUndefined(() => modelOfConfig(cwd, config));
    const isRecorded = constant === undefined && walks === undefined && stated?.spec === spec;
    return {
      spec,
      config,
      isGuessed: false,
      expectation: HOLDS,
      isStated: false,
      loc: undefined,
      prediction: constant === undefined && stated !== undefined ? predictionOf(stated) : undefined,
      vacuous: stated?.vacuous,
      mark: stated?.mark,
      limits: walks === undefined ? {} : { simulate: walks.count, depth: walks.depth },
      counts: isRecorded ? stated.counts : {},
    };
  });
  const isLeftOut = ({ mark }: ConfigModel): boolean =>
    mark === 'skip' && model === undefined && include !== 'all';

  return {
    models: all.filter((one) => !isLeftOut(one)).sort((a, b) => cost(b) - cost(a)),
    leftOut: all.filter(isLeftOut).map(({ config }) => ({ config, mark: 'skip' })),
    unusable: [],
    foreign: [],
  };
}

function predictionOf({ expectation, loc, prediction }: ConfigModel): ConfigModel['prediction'] {
  return expectation.verdict === 'holds' ? prediction : { expectation, loc, isProse: false };
}

/**
 * Models of about the same size keep their order, so that a thread meets the models of one module
 * together and resolves it once.
 */
function cost({ counts: { generated }, mark }: ConfigModel): number {
  if (generated === undefined) return mark === undefined ? 0 : Number.MAX_SAFE_INTEGER;
  return generated < 100_000 ? 0 : generated;
}

/** The finished rows, and the number of states that each running job has found. */
export interface FolderProgress {
  readonly rows: Row[];
  readonly running: Map<FolderJob, number>;
}

type FolderWorker = PoolWorker<FolderJob, number, Row>;

/** Adds a row to `progress` for each job. */
export async function runFolder(
  jobs: readonly FolderJob[],
  pool: PoolOptions,
  flags: CheckFlags,
  progress: FolderProgress,
): Promise<void> {
  const { rows, running } = progress;
  const isOutOfMemory = largestJobOver(MemoryWatchdog.forFolder(flags.memory), running);
  setFlagsFromString(OPTIMIZE_LATER_STILL);
  const search = async (
    worker: FolderWorker,
    job: FolderJob,
    defaultSeconds: number,
  ): Promise<Row> => {
    const seconds = flags.timeLimit ?? defaultSeconds;
    const elapsed = stopwatch();
    const notRun = worker.isStopped ? { notRun: true as const } : {};
    running.set(job, 0);
    const ending = await worker.run(job, {
      onMessage: (states) => running.set(job, states),
      limit() {
        if (elapsed() > seconds) return noTimeText(seconds);
        return isOutOfMemory(job) ? NO_MEMORY : undefined;
      },
    });
    const row = { ...rowOf(job, ending, running.get(job) ?? 0), ...notRun, seconds: elapsed() };
    running.delete(job);
    return row;
  };
  await runInPool(jobs, pool, async (worker: FolderWorker, job) => {
    const { limits, mark } = job.model;
    const seconds = limits.timeLimit ?? (mark === 'slow' ? Infinity : DEFAULT_SECONDS);
    const row = await search(worker, job, seconds);
    const isExpectedDeadlock =
      row.status === 'passed' && job.model.expectation.verdict === 'deadlock';
    rows.push(
      isExpectedDeadlock
        ? await checkPastDeadlock(job, row, (next) => search(worker, next, seconds))
        : row,
    );
  });
}

const NO_MEMORY = 'stopped because the memory ran out';

function noTimeText(seconds: number): string {
  const advice =
    'To pass after a part of the search, add states N to the expect comment, as in \\* expect: holds (states 1000000)';
  return `stopped at the time limit of ${grouped(seconds)} s (--time-limit). ${advice}`;
}

/** Returns a test that picks the job with the most states once the process uses too much memory. */
function largestJobOver(
  watchdog: MemoryWatchdog,
  running: ReadonlyMap<FolderJob, number>,
): (job: FolderJob) => boolean {
  let picked: FolderJob | undefined;
  return (job) => {
    // The previous pick keeps its memory until its thread has ended.
    if (picked !== undefined && running.has(picked)) return false;
    if (running.get(job) === Math.max(...running.values()) && watchdog.isExceeded()) picked = job;
    return picked === job;
  };
}

function rowOf(job: FolderJob, ending: Ending<Row>, states: number): Row {
  if (ending.k === 'done') return ending.answer;
  const row = {
    ...about(job),
    counts: states === 0 ? {} : { distinct: states },
    seconds: 0,
    warnings: [],
  };
  const problem = { places: [{ file: job.model.config, line: 1 }], trace: [], details: '' };
  if (ending.k === 'crash' || ending.k === 'threw' || ending.k === 'outside') {
    const message = `internal error: ${ending.message}`;
    return { ...row, status: 'error', problem: { ...problem, rule: 'internal', message } };
  }
  const message = { interrupted: INTERRUPTED, limit: ending.message, memory: NO_MEMORY }[ending.k];
  const stoppedBy = ending.k === 'interrupted' ? 'user' : 'limit';
  return {
    ...row,
    status: 'incomplete',
    stoppedBy,
    problem: { ...problem, rule: 'incomplete', message },
  };
}
