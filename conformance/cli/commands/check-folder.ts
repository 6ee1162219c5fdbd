/**
 * `lockstep check FOLDER` checks every configuration below a folder, and compares each result with
 * the expected one. Several models of a protocol or a binding are checked in the same way.
 */

import { availableParallelism } from 'node:os';
import { basename, dirname, relative, sep } from 'node:path';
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
  type FolderPlan,
  firstModels,
  isProtocol,
  judgedRows,
  type NamedModels,
  pickFlags,
  planFolder,
  planModels,
  type Row,
  runFolder,
  type SiblingSearch,
  searchSiblings,
  simulationWords,
  withDecidableGaps,
} from '../../workflows/index.ts';
import { type FolderRun, folderDocument, folderReport, folderText } from '../print/check-folder.ts';
import { announceModels, statusLine } from '../print/progress.ts';
import type { Host } from '../shared/host.ts';
import type { JsonFlag } from '../shared/options.ts';
import { pageStyle } from '../shared/page-style.ts';
import { beginShare } from '../shared/shards.ts';
import { siblingSearch } from '../shared/siblings.ts';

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
  'constant',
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
];

/** @param given the options on the command line @returns the exit code @throws TlaError `usage` */
export async function checkAll(
  host: Host,
  folder: string,
  flags: CheckFlags,
  given: readonly Option[],
  cache?: ResultCache,
): Promise<number> {
  const { cwd } = host.io;
  // The modules of a folder do not share their constants.
  const refused = given.find((option) => !suitsMany(option, flags) || option.long === '--constant');
  if (refused !== undefined)
    throw usageError(
      `${refused.long} needs a single specification, SPEC.tla, but ${folder} is a folder`,
    );

  const plan = planFolder(cwd, folder, flags);
  const smaller = plan.models
    .filter(({ expectation }) => expectation.verdict === 'holds')
    .slice(-1)
    .flatMap(({ spec, config }) => [
      ...(/^[^.]/.test(relative(folder, dirname(spec))) ? [['check', dirname(spec)]] : []),
      ['check', config],
    ]);
  return checkPlan(host, { ...plan, folder, smaller }, flags, given, cache);
}

/** Like `checkAll`, for the models that a name stands for. */
export async function checkSeveral(
  host: Host,
  { name, models }: { readonly name: string; readonly models: NamedModels },
  flags: CheckFlags,
  given: readonly Option[],
  cache?: ResultCache,
): Promise<number> {
  const one = ['--model', models[0].name];
  const others = host.argv.filter(
    (word, i) => !/^--model(=|$)/.test(word) && host.argv[i - 1] !== '--model',
  );
  const refused = given.find(
    (option) => !suitsMany(option, flags) && !['--model', '--config'].includes(option.long ?? ''),
  );
  if (refused !== undefined)
    throw usageError(
      `${refused.long} needs a single model, but there are ${models.length}. For example: ${shellLine([...others, ...one])}`,
    );

  const plan = planModels(host.io.cwd, models, flags);
  const folder = (await isProtocol(name))
    ? `Lockstep's ${name === 'all' ? 'protocols' : name}`
    : name;
  return checkPlan(
    host,
    { ...plan, folder, smaller: [['check', name, ...one]] },
    flags,
    given,
    cache,
  );
}

interface Plan extends FolderPlan {
  /** The folder, or whatever else contains the models. */
  readonly folder: string;
  /** The arguments of shorter runs. */
  readonly smaller: readonly (readonly string[])[];
}

async function checkPlan(
  host: Host,
  { folder, smaller, models, unusable, leftOut, foreign }: Plan,
  flags: CheckFlags,
  given: readonly Option[],
  cache: ResultCache | undefined,
): Promise<number> {
  const { cwd } = host.io;
  const seconds = stopwatch();
  const missing = flags.library?.find((path) => !isFolder(cwd, path));
  if (missing !== undefined)
    throw usageError(`The library folder ${missing} cannot be read: there is no such folder`);

  const mine = shareOf(models, flags.shard);
  const first = firstModels(
    mine.filter(({ counts }) => counts.generated !== undefined),
    ({ spec }) => dirname(spec),
    ({ counts }) => counts.generated ?? 0,
  );
  const jobs = [...new Set([...first, ...mine])].map(jobMaker(cwd, given, flags));
  if (flags.quiet !== true) announceModels(host.io, 'Checking', jobs.length, () => smaller);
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
    flags: { deadlock: flags.deadlock, library: flags.library, skipJava: flags.skipJava === true },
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

/** A run whose rows have not been judged together yet. */
interface CheckedRun extends Omit<FolderRun, 'command' | 'unfinished'> {
  readonly flags: SiblingSearch['flags'];
}

/** Reports the shares of several machines as one run. */
export function mergeFolder(host: Host, shares: Shares, flags: JsonFlag): Promise<number> {
  const found = foundIn<CheckedRun>(shares);
  const rows = found.flatMap((run) => run.rows);
  const seconds = Math.max(...found.map((run) => run.seconds));
  return printRun(host, { ...found[0], rows, seconds }, flags);
}

function suitsMany(option: Option, { engine }: CheckFlags): boolean {
  const name = option.attributeName();
  return (
    [...FOR_EACH_MODEL, ...FOR_THE_RUN].includes(name) ||
    (name === 'engine' && engine === 'embedded')
  );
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

async function printRun(
  host: Host,
  { flags, ...checked }: CheckedRun,
  { json, quiet }: Pick<CheckFlags, 'json' | 'quiet'>,
): Promise<number> {
  const { io } = host;
  const sorted = checked.rows.toSorted((a, b) => (a.config < b.config ? -1 : 1));
  const rows = withDecidableGaps(sorted, checked.share !== undefined);
  const done = rows.map(({ config }) => config);
  const { evidence, unfinished } = await searchSiblings(rows, siblingSearch(io, flags, done));
  const run = {
    ...checked,
    rows: judgedRows(rows, evidence, checked.failOnVacuity),
    unfinished,
    command: shellLine(host.argv),
  };
  const style = { ...pageStyle(io), quiet: quiet === true };
  io.out(json === true ? `${JSON.stringify(folderDocument(run))}\n` : folderText(run, style));
  const report = folderReport(run);
  host.report(report);
  return report.verdict.exitCode;
}
