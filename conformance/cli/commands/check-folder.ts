/**
 * `lockstep check FOLDER` checks every configuration below a folder, and compares each result with
 * the expected one.
 */

import { availableParallelism } from 'node:os';
import { basename, relative, sep } from 'node:path';
import type { Option } from 'commander';
import { usageError } from '../../checker/index.ts';
import type { ConfigModel } from '../../runner/index-node.ts';
import { counted, grouped, stopwatch, sumOf } from '../../support/index.ts';
import {
  foundIn,
  isFolder,
  type ResultCache,
  type Shares,
  shareOf,
  shellLine,
} from '../../support/index-node.ts';
import {
  type CheckFlags,
  errorRow,
  type FolderJob,
  judgeVacuity,
  pickFlags,
  planFolder,
  type Row,
  runFolder,
  simulationWords,
} from '../../workflows/index.ts';
import {
  type FolderRun,
  folderDocument,
  folderExit,
  folderReport,
  folderText,
} from '../print/check-folder.ts';
import { statusLine } from '../print/progress.ts';
import type { Host } from '../shared/host.ts';
import type { JsonFlag } from '../shared/options.ts';
import { pageStyle } from '../shared/page-style.ts';
import { beginShare } from '../shared/shards.ts';

/** The options of `check` that apply to each model of a folder. */
const FOR_EACH_MODEL = [
  'maxStates',
  'maxDepth',
  'deadlock',
  'seed',
  'library',
  'skipJava',
  'allowIo',
  'failOnVacuity',
  'audit',
] as const;
/** A check of a single model refuses these together with `--runs`. */
const FOR_A_SEARCH: readonly string[] = ['maxStates', 'maxDepth', 'failOnVacuity'];
/** The options that apply to the run as a whole. All other options are refused. */
const FOR_THE_RUN = [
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
  'verbose',
];

/** @param given the options on the command line @returns the exit code @throws TlaError `usage` */
export async function checkAll(
  host: Host,
  folder: string,
  flags: CheckFlags,
  given: Option[],
  cache?: ResultCache,
): Promise<number> {
  const { cwd } = host.io;
  const seconds = stopwatch();
  refuseForFolder(cwd, folder, given, flags);
  const { models, unusable, leftOut, foreign } = planFolder(cwd, folder, flags);
  const jobs = shareOf(models, flags.shard).map(jobMaker(cwd, given, flags));
  const threads = given.some(({ long }) => long === '--workers')
    ? flags.workers
    : availableParallelism();
  const keepShare = await beginShare(host, flags.shard, (find) => [
    find.readByModels(cwd, models, flags.library),
  ]);
  const checked = await runJobs(host, jobs, threads, flags);
  for (const { notCached } of checked) if (notCached !== undefined) cache?.note(notCached);
  const rows = [
    ...checked,
    ...shareOf(unusable, flags.shard).map(({ config, error }) => errorRow(config, error)),
  ];
  const run = {
    folder,
    rows,
    leftOut,
    foreign,
    failOnVacuity: flags.failOnVacuity === true,
    seconds: seconds(),
  };
  if (flags.shard === undefined) return printRun(host, run, flags);
  const all = [...models, ...unusable];
  // A manifest decides the order of the models, and the counts that they must have.
  const items = all.map((one) => [
    relative(folder, one.config).split(sep),
    'counts' in one && [one.counts, one.expectation],
  ]);
  keepShare(run, { of: 'configurations', items });
  const share = `${flags.shard.index} of ${flags.shard.count}`;
  return printRun(host, all.length === 0 ? run : { ...run, share }, flags);
}

/** Reports the shares of several machines as one run. */
export function mergeFolder(host: Host, shares: Shares, flags: JsonFlag): number {
  const found = foundIn<FolderRun>(shares);
  const rows = found.flatMap((run) => run.rows);
  const seconds = Math.max(...found.map((run) => run.seconds));
  return printRun(host, { ...found[0], rows, seconds }, flags);
}

function refuseForFolder(
  cwd: string,
  folder: string,
  given: readonly Option[],
  { engine, library = [] }: CheckFlags,
): void {
  const isAllowed = (name: string): boolean =>
    [...FOR_EACH_MODEL, ...FOR_THE_RUN].includes(name) ||
    (name === 'engine' && engine === 'embedded');
  const refused = given.find((option) => !isAllowed(option.attributeName()));
  if (refused !== undefined)
    throw usageError(
      `${refused.long} needs a single specification, SPEC.tla, but ${folder} is a folder`,
    );
  const missing = library.find((path) => !isFolder(cwd, path));
  if (missing !== undefined)
    throw usageError(`The library folder ${missing} cannot be read: there is no such folder`);
}

function jobMaker(
  cwd: string,
  given: readonly Option[],
  { cache, ...all }: CheckFlags,
): (model: ConfigModel) => FolderJob {
  const wordsFor = ({ limits }: ConfigModel): readonly string[] =>
    given.flatMap((option) => {
      const { long = '', required } = option;
      const name = FOR_EACH_MODEL.find((one) => one === option.attributeName());
      if (name === undefined || (limits.simulate !== undefined && FOR_A_SEARCH.includes(name)))
        return [];
      return required ? [all[name]].flat().flatMap((value) => [long, String(value)]) : [long];
    });
  // The seed is fixed, so that a model with random choices gives the same result in every run.
  const flags: CheckFlags = {
    engine: 'embedded',
    workers: 1,
    deadlock: true,
    seed: 0,
    ...pickFlags(all, FOR_EACH_MODEL),
  };
  const typed = (path: string): string => (path.startsWith('-') ? `./${path}` : path);
  return (model) => ({
    cwd,
    model,
    flags,
    cache,
    argv: [
      'check',
      typed(model.spec),
      '--config',
      typed(model.config),
      ...simulationWords(model),
      ...wordsFor(model),
    ],
  });
}

export async function runJobs(
  { io }: Host,
  jobs: readonly FolderJob[],
  threads: number,
  flags: CheckFlags,
): Promise<readonly Row[]> {
  const rows: Row[] = [];
  const running = new Map<FolderJob, number>();
  const progress = (): readonly string[] => {
    const failed = sumOf(rows, ({ status }) => Number(status !== 'passed'));
    return [
      `${grouped(rows.length)} of ${counted(jobs.length, 'model')} done`,
      failed === 0 ? '' : `${grouped(failed)} failed`,
      ...[...running].map(
        ([{ model }, states]) =>
          `${basename(model.config)}${states === 0 ? '' : ` ${counted(states, 'state')}`}`,
      ),
    ];
  };
  const line = flags.quiet === true ? undefined : statusLine(io, progress);
  const pool = {
    module: new URL('./check-folder-job.ts', import.meta.url),
    size: threads,
    interrupted: () => io.interrupted(),
  };
  await runFolder(jobs, pool, flags, { rows, running }).finally(() => line?.end());
  return rows;
}

function printRun(
  host: Host,
  checked: Omit<FolderRun, 'command'>,
  { json, quiet }: Pick<CheckFlags, 'json' | 'quiet'>,
): number {
  const { io } = host;
  const sorted = checked.rows.toSorted((a, b) => (a.config < b.config ? -1 : 1));
  const run = {
    ...checked,
    rows: judgeVacuity(sorted, checked.failOnVacuity),
    command: shellLine(host.argv),
  };
  const style = { ...pageStyle(io), quiet: quiet === true };
  io.out(json === true ? `${JSON.stringify(folderDocument(run))}\n` : folderText(run, style));
  host.report(folderReport(run));
  return folderExit(run);
}
