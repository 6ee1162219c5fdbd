/** `lockstep check FOLDER` checks every configuration below a folder, and compares each result with the expected one. */

import { availableParallelism, totalmem } from 'node:os';
import { basename, relative, sep } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import type { Command, Option } from 'commander';
import { usageError } from '../../checker/index.ts';
import { type ConfigModel, modelsBelow } from '../../runner/index-node.ts';
import { counted, grouped, INTERRUPTED, stopwatch, sumOf } from '../../support/index.ts';
import {
  type Ending,
  foundIn,
  isFolder,
  OPTIMIZE_LATER_STILL,
  type PoolWorker,
  type ResultCache,
  runInPool,
  type Shares,
  shareOf,
  shellLine,
} from '../../support/index-node.ts';
import { type FolderRun, folderDocument, folderExit, folderReport, folderText, type Row } from '../print/check-folder.ts';
import { pageStyle } from '../print/layout.ts';
import { statusLine } from '../print/progress.ts';
import { EXIT, type Host } from '../shared/host.ts';
import type { JsonFlag } from '../shared/options.ts';
import { beginShare } from '../shared/shards.ts';
import { about, errorRow, type Job } from '../../workflows/check/folder-job.ts';
import { judgeVacuity } from '../../workflows/check/vacuity.ts';
import type { CheckFlags } from '../../workflows/check/task.ts';

/** The options of `check` that apply to each model of a folder. */
const FOR_EACH_MODEL: readonly string[] = [
  'maxStates',
  'maxDepth',
  'deadlock',
  'seed',
  'library',
  'skipJava',
  'allowIo',
  'failOnVacuity',
  'audit',
];
/** The options that apply to the run as a whole. All other options are refused. */
const FOR_THE_RUN: readonly string[] = [
  'workers',
  'memory',
  'timeLimit',
  'include',
  'cache',
  'shard',
  'json',
  'reporter',
  'report',
  'quiet',
];

/** Without a limit, an infinite model would keep the models behind it from ever starting. */
const DEFAULT_SECONDS = 600;

/** @returns the exit code @throws TlaError `usage` */
export async function checkAll(host: Host, folder: string, flags: CheckFlags, command: Command, cache?: ResultCache): Promise<number> {
  const { cwd } = host.io;
  const seconds = stopwatch();
  const given = command.options.filter((option) => command.getOptionValueSource(option.attributeName()) === 'cli');
  refuseForFolder(cwd, folder, given, flags);
  const { models, unusable, foreign } = modelsBelow(cwd, folder);
  const isWanted = ({ mark }: ConfigModel): boolean => mark === undefined || mark === flags.include || flags.include === 'all';
  const wanted = models.filter(isWanted).sort((a, b) => cost(b) - cost(a));
  const leftOut = models.flatMap((model) =>
    model.mark === undefined || isWanted(model) ? [] : [{ config: model.config, mark: model.mark }],
  );
  const jobs = shareOf(wanted, flags.shard).map(jobMaker(cwd, given, command.opts(), flags.cache));
  const threads = given.some(({ long }) => long === '--workers') ? flags.workers : availableParallelism();
  const keepShare = await beginShare(host, flags.shard, (find) => [find.readByModels(cwd, wanted, flags.library)]);
  const checked = await runJobs(host, jobs, threads, flags);
  for (const { notCached } of checked) if (notCached !== undefined) cache?.note(notCached);
  const rows = sorted([...checked, ...shareOf(unusable, flags.shard).map(({ config, error }) => errorRow(config, error))]);
  const run: FolderRun = {
    folder,
    rows,
    leftOut,
    foreign,
    failOnVacuity: flags.failOnVacuity === true,
    seconds: seconds(),
    command: shellLine(host.argv),
  };
  if (flags.shard === undefined) return printRun(host, run, flags);
  const all = [...wanted, ...unusable];
  // A manifest decides the order of the models, and the counts that they must have.
  const items = all.map((one) => [relative(folder, one.config).split(sep), 'counts' in one && [one.counts, one.expectation]]);
  keepShare(run, { of: 'configurations', items });
  const share = `${flags.shard.index} of ${flags.shard.count}`;
  return printRun(host, all.length === 0 ? run : { ...run, share }, flags);
}

/** Reports the shares of several machines as one run. */
export function mergeFolder(host: Host, shares: Shares, flags: JsonFlag): number {
  const found = foundIn<FolderRun>(shares);
  const rows = sorted(found.flatMap((run) => run.rows));
  const seconds = Math.max(...found.map((run) => run.seconds));
  return printRun(host, { ...found[0], rows, seconds, command: shellLine(host.argv) }, flags);
}

function refuseForFolder(cwd: string, folder: string, given: readonly Option[], { engine, library = [] }: CheckFlags): void {
  const isAllowed = (name: string): boolean =>
    [...FOR_EACH_MODEL, ...FOR_THE_RUN].includes(name) || (name === 'engine' && engine === 'embedded');
  const refused = given.find((option) => !isAllowed(option.attributeName()));
  if (refused !== undefined) throw usageError(`${refused.long} needs a single specification, SPEC.tla, but ${folder} is a folder`);
  const missing = library.find((path) => !isFolder(cwd, path));
  if (missing !== undefined) throw usageError(`The library folder ${missing} cannot be read: there is no such folder`);
}

/** Models of about the same size keep their order, so that a thread meets the models of one module together and resolves it once. */
function cost({ counts: { generated }, mark }: ConfigModel): number {
  if (generated === undefined) return mark === undefined ? 0 : Number.MAX_SAFE_INTEGER;
  return generated < 100_000 ? 0 : generated;
}

function jobMaker(
  cwd: string,
  given: readonly Option[],
  values: Readonly<Record<string, unknown>>,
  cache?: string,
): (model: ConfigModel) => Job {
  const passed = given.filter((option) => FOR_EACH_MODEL.includes(option.attributeName()));
  const words = passed.flatMap((option) => {
    const { long = '', required } = option;
    return required ? [values[option.attributeName()]].flat().flatMap((value) => [long, String(value)]) : [long];
  });
  // The seed is fixed, so that a model with random choices gives the same result in every run.
  const defaults: CheckFlags = { engine: 'embedded', workers: 1, deadlock: true, seed: 0 };
  const flags = { ...defaults, ...Object.fromEntries(passed.map((option) => [option.attributeName(), values[option.attributeName()]])) };
  const typed = (path: string): string => (path.startsWith('-') ? `./${path}` : path);
  return (model) => ({ cwd, model, flags, cache, argv: ['check', typed(model.spec), '--config', typed(model.config), ...words] });
}

async function runJobs({ io }: Host, jobs: readonly Job[], threads: number, flags: CheckFlags): Promise<readonly Row[]> {
  const rows: Row[] = [];
  const running = new Map<Job, number>();
  const secondsFor = ({ model }: Job): number => flags.timeLimit ?? (model.mark === 'slow' ? Number.POSITIVE_INFINITY : DEFAULT_SECONDS);
  const progress = (): readonly string[] => {
    const failed = sumOf(rows, ({ status }) => Number(status !== 'passed'));
    return [
      `${grouped(rows.length)} of ${counted(jobs.length, 'model')} done`,
      failed === 0 ? '' : `${grouped(failed)} failed`,
      ...[...running].map(([{ model }, states]) => `${basename(model.config)}${states === 0 ? '' : ` ${counted(states, 'state')}`}`),
    ];
  };
  setFlagsFromString(OPTIMIZE_LATER_STILL);
  const line = flags.quiet === true ? undefined : statusLine(io, progress);
  const pool = { module: new URL('../../workflows/check/folder-job.ts', import.meta.url), size: threads, interrupted: () => io.interrupted() };
  const isOutOfMemory = memoryLimit(running, flags.memory);
  try {
    await runInPool(jobs, pool, async (worker: PoolWorker<Job, number, Row>, job) => {
      const elapsed = stopwatch();
      running.set(job, 0);
      const ending = await worker.run(job, {
        onMessage: (states) => running.set(job, states),
        limit() {
          if (elapsed() > secondsFor(job)) return `stopped at the time limit of ${grouped(secondsFor(job))} s (--time-limit)`;
          return isOutOfMemory(job) ? NO_MEMORY : undefined;
        },
      });
      rows.push({ ...rowOf(job, ending, running.get(job) ?? 0), seconds: elapsed() });
      running.delete(job);
    });
  } finally {
    line?.end();
  }
  return rows;
}

const NO_MEMORY = 'stopped because the memory ran out';

/** Returns a test that picks the job with the most states once the process uses too much memory, by default three quarters of the machine's. */
function memoryLimit(running: ReadonlyMap<Job, number>, given: number | undefined): (job: Job) => boolean {
  const bytes = given ?? 0.75 * Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
  let picked: Job | undefined;
  return (job) => {
    // The previous pick keeps its memory until its thread has ended.
    if (picked !== undefined && running.has(picked)) return false;
    if (running.get(job) === Math.max(...running.values()) && process.memoryUsage.rss() > bytes) picked = job;
    return picked === job;
  };
}

function rowOf(job: Job, ending: Ending<Row>, states: number): Row {
  if (ending.k === 'done') return ending.answer;
  const row = { ...about(job), counts: states === 0 ? {} : { distinct: states }, seconds: 0, warnings: [] };
  const problem = { places: [{ file: job.model.config, line: 1 }], trace: [], details: '' };
  if (ending.k === 'crash' || ending.k === 'threw' || ending.k === 'outside') {
    const message = `internal error: ${ending.message}`;
    return { ...row, status: 'error', exit: EXIT.internal, problem: { ...problem, rule: 'internal', message } };
  }
  const message = { interrupted: INTERRUPTED, limit: ending.message, memory: NO_MEMORY }[ending.k];
  return { ...row, status: 'incomplete', exit: EXIT.incomplete, problem: { ...problem, rule: 'incomplete', message } };
}

function sorted(rows: readonly Row[]): readonly Row[] {
  return [...rows].sort((a, b) => (a.config < b.config ? -1 : 1));
}

function printRun(host: Host, checked: FolderRun, { json, quiet }: Pick<CheckFlags, 'json' | 'quiet'>): number {
  const { io } = host;
  const run = { ...checked, rows: judgeVacuity(checked.rows, checked.failOnVacuity) };
  const style = { ...pageStyle(io), quiet: quiet === true };
  io.out(json === true ? `${JSON.stringify(folderDocument(run))}\n` : folderText(run, style));
  host.report(folderReport(run));
  return folderExit(run);
}
