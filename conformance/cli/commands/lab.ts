/**
 * `lockstep lab` tests a solution of MIT's Raft lab. It writes bindings for the Raft kit, and runs
 * them as `conform` does.
 */

import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, relative, resolve } from 'node:path';
import { type Command, Option } from 'commander';
import { usageError } from '../../checker/index.ts';
import { raftBinding } from '../../clusters/index.ts';
import { DEFAULT_SEED, listedAcceptances } from '../../runner/index.ts';
import { checkOutput, readText, shellLine, writeWhole } from '../../support/index-node.ts';
import {
  buildLab,
  commonScope,
  findLayout,
  type Lab,
  labReport,
  nextScope,
  progressOf,
  type Scope,
  type Stage,
  serviceFor,
  sourcesIn,
} from '../../workflows/index.ts';
import { type AcceptFlag, acceptOption } from '../shared/accept.ts';
import type { Host, Io } from '../shared/host.ts';
import { jsonOption, positiveInteger } from '../shared/options.ts';
import { reporterOption, reportOption } from '../shared/reporting.ts';
import { seedOption } from '../shared/seed.ts';
import { type Compared, compare } from './conform.ts';
import { type ConformFlags, printResult } from './conform-result.ts';

type Binding = Parameters<typeof raftBinding>[0];

interface LabFlags
  extends Pick<ConformFlags, 'seed' | 'verbose' | 'json' | 'report'>,
    Pick<Binding, 'level'>,
    AcceptFlag,
    Scope {
  readonly runs?: number;
  readonly schedule?: string;
  readonly prints?: string;
  readonly reader?: string;
}

/** A correct solution takes about a minute of processor time. */
const RUNS = 400;

export function registerLab(program: Command, host: Host): void {
  program
    .command('lab')
    .description(
      "Tests a solution of the Raft lab of MIT's 6.5840 or 6.824 with lost and late messages, restarts, snapshots and a slow service. Each part of the lab gets its own verdict. It needs Go 1.25 or later, and changes none of your files.",
    )
    .argument('[folder]', "the Raft's folder, or a folder above it", '.')
    .option(
      '--runs <n>',
      `number of schedules to generate (default: ${RUNS})`,
      positiveInteger('--runs'),
    )
    .option(
      '--seed <n>',
      `another seed generates other schedules (default: ${DEFAULT_SEED})`,
      seedOption,
    )
    .addOption(
      new Option('--schedule <steps>', 'run only this schedule from a report').conflicts([
        'runs',
        'seed',
      ]),
    )
    .option('--prints <file>', 'with --schedule: write what the solution prints to this file')
    .option('--no-snapshots', 'leave out part D: never call Snapshot')
    .option('--no-restarts', 'leave out part C: never restart a server')
    .option('--no-commands', 'leave out parts B and D: never call Start')
    .option(
      '--reader <file>',
      'a Go file with the method LockstepLog, which adds the rules about logs',
    )
    .addOption(
      new Option(
        '--level <level>',
        'steps also checks each step, and needs a reader (default: safety)',
      ).choices(['safety', 'steps']),
    )
    .addOption(acceptOption())
    .option('--verbose', 'also print how often each kind of step was taken')
    .addOption(jsonOption())
    .addOption(reporterOption())
    .addOption(reportOption())
    .action(async (folder: string, flags: LabFlags) =>
      host.exit(await testLab(host, folder, flags)),
    );
}

/** @returns the exit code @throws TlaError */
async function testLab(host: Host, folder: string, flags: LabFlags): Promise<number> {
  const { io } = host;
  // This reports a wrong rule or schedule before the build.
  raftBinding(bindingOf(folder, flags));
  const { layout, sources } = labOf(io, folder, flags);
  io.err(
    `Testing the Raft in ${relative(io.cwd, layout.raft) || 'this folder'}. The first build can take a minute or two.\n`,
  );

  const copy = realpathSync(mkdtempSync(join(tmpdir(), 'lockstep-lab-')));
  const search = (scope: Scope): Promise<Compared> =>
    searchLab(host, folder, { ...flags, ...scope }, copy);
  // Without commands there are no snapshots either.
  const asked = commonScope(flags, flags);
  try {
    // A saved schedule names its own options, and keeps its meaning while the solution grows.
    if (flags.schedule !== undefined) {
      const { found, command } = await search(asked);
      return printResult(host, found, command);
    }
    const { begun, written } = progressOf(sources);
    const scope = commonScope(asked, begun);
    const { found, command } = await search(scope);
    const [report] = found.models;
    if (report === undefined) return printResult(host, found, command);

    const stages: [Stage, ...Stage[]] = [{ scope, report }];
    for (let next = nextScope(stages[0]); next !== undefined && !io.interrupted(); ) {
      io.err(`Testing ${next.commands ? 'the earlier parts' : 'part A'} without the later ones.\n`);
      const [earlier] = (await search(next)).found.models;
      const stage = earlier && { scope: next, report: earlier };
      if (stage !== undefined) stages.push(stage);
      next = stage && nextScope(stage);
    }
    const models = [labReport(stages, asked, written)];
    return printResult(host, { ...found, models }, command);
  } finally {
    rmSync(copy, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** @param copy the folder in which the solution is built @throws TlaError */
async function searchLab(
  host: Host,
  folder: string,
  flags: LabFlags,
  copy: string,
): Promise<Compared> {
  const { io } = host;
  const built = await buildLab(labOf(io, folder, flags), copy, {
    note: (text) => io.err(`${text}\n`),
    interrupted: () => io.interrupted(),
  });
  const file = join(built.folder, 'lockstep-binding.json');
  const binding = { ...bindingOf(folder, flags), kit: 'raft', command: [built.program] };
  writeFileSync(file, JSON.stringify(binding));
  // The binding has the runs already. As an option, they ask for random runs alone.
  const { runs = RUNS, accept: _, ...others } = flags;
  return compare(host, file, flags.seed === undefined ? others : { ...others, runs });
}

/** The course's fault model. The build supplies the real `command`. */
function bindingOf(
  folder: string,
  { level, accept, commands, restarts, snapshots, reader, schedule, runs = RUNS }: LabFlags,
): Binding {
  const commandLine = shellLine([
    'lab',
    ...(folder === '.' ? [] : [folder]),
    ...(commands ? [] : ['--no-commands']),
    ...(snapshots || !commands ? [] : ['--no-snapshots']),
    ...(restarts ? [] : ['--no-restarts']),
    ...(reader === undefined ? [] : ['--reader', reader]),
    ...(level === undefined ? [] : ['--level', level]),
    ...listedAcceptances(accept).flatMap(({ of, name }) => ['--accept', `${of}=${name}`]),
  ]);
  const search = schedule === undefined ? { runs } : { runs: 0, schedules: [schedule] };
  return {
    protocol: 'lab',
    command: ['go'],
    commandLine,
    level,
    accept,
    commands,
    restarts,
    duplicates: false,
    ...search,
  };
}

/** @throws TlaError `usage` */
function labOf(
  { cwd }: Io,
  folder: string,
  { reader, snapshots, level, prints, schedule }: LabFlags,
): Lab {
  if (prints !== undefined && schedule === undefined) throw usageError('--prints needs --schedule');
  if (prints !== undefined) checkOutput(cwd, prints);
  const layout = findLayout(cwd, folder);
  const sources = new Map(sourcesIn(layout.raft));
  if (reader !== undefined) {
    const text = readText(cwd, reader, 'The reader');
    if (sources.get(basename(reader)) !== text) sources.set('lockstep_reader.go', text);
  }
  const service = serviceFor(sources, snapshots);
  if (!service.readsLog && reader !== undefined)
    throw usageError(`The reader ${reader} has no method LockstepLog. See docs/raft-lab.md`);
  if (!service.readsLog && level === 'steps')
    throw usageError(
      '--level steps needs --reader, because its rules are about logs. See docs/raft-lab.md',
    );
  if (prints !== undefined) writeWhole(cwd, prints, '');
  return { layout, sources, service, prints: prints && resolve(cwd, prints) };
}
