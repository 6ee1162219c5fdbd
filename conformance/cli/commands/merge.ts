/** `lockstep merge` reports the shards from several machines as one run. */
import type { Command } from 'commander';
import { usageError } from '../../checker/index.ts';
import { fact, verdictText } from '../../runner/index.ts';
import { joined, type Report } from '../../runner/index-node.ts';
import { readShares, SHARDS, type Shares } from '../../support/index-node.ts';
import type { Host } from '../shared/host.ts';
import type { JsonFlag } from '../shared/options.ts';
import { pageStyle } from '../shared/page-style.ts';
import { reporterOption, reportOption } from '../shared/reporting.ts';

/** Prints one run. @returns its exit code */
type Merger = (host: Host, shares: Shares, flags: JsonFlag) => number | Promise<number>;

/** The commands that have `--shard`. */
const MERGERS: Readonly<Record<string, (argv: readonly string[]) => Promise<Merger>>> = {
  check: async (argv) =>
    argv.some((word) => /^--runs(=|$)/.test(word))
      ? (await import('./check.ts')).mergeBehaviours
      : (await import('./check-folder.ts')).mergeFolder,
  conform: async () => (await import('./conform-result.ts')).mergeConform,
  mutate: async () => (await import('./mutate.ts')).mergeMutation,
  simulate: async () => (await import('./simulate.ts')).mergeSimulation,
};

export function registerMerge(program: Command, host: Host): void {
  program
    .command('merge')
    .description(
      `Combines the results of a command that several machines ran with --shard. Each machine saves its result in ${SHARDS}, so copy those files into one folder first. The exit code applies to the whole run. It is an error if a shard is missing, or if the shards saw different models, specifications or code.`,
    )
    .argument('[folder]', 'the folder that contains the results of all shards', SHARDS)
    .option(
      '--json',
      'print one JSON document for each run on stdout, and everything else on stderr',
    )
    .addOption(reporterOption())
    .addOption(reportOption())
    .action(async (folder: string, flags: JsonFlag) => host.exit(await merge(host, folder, flags)));
}

async function merge(host: Host, folder: string, flags: JsonFlag): Promise<number> {
  const reports: Report[] = [];
  for (const shares of readShares(host.io.cwd, folder)) {
    const [{ argv }] = shares;
    const load = MERGERS[argv[0] ?? ''];
    if (load === undefined)
      throw usageError(
        `${folder} contains a shard of lockstep ${argv[0]}, which does not support --shard`,
      );
    if (reports.length > 0 && flags.json !== true) host.io.out('\n');
    const merger = await load(argv);
    await merger({ ...host, argv, report: (found) => void reports.push(found) }, shares, flags);
    for (const input of new Set(shares.flatMap(({ seen }) => seen.unknown)))
      host.io.err(`Not compared between the shards: ${input}\n`);
  }

  const [first, ...others] = reports;
  const whole = first !== undefined && others.length === 0 ? first : joined(reports);
  host.report(whole);
  // Otherwise a pass of the last run would be the last line, even after a failure of another run.
  if (others.length > 0 && flags.json !== true) {
    const runs = fact(
      'Runs',
      ...reports.map(({ command, verdict }) => `${verdict.label}: ${command}`),
    );
    host.io.out(`\n${verdictText({ ...whole.verdict, facts: [runs] }, pageStyle(host.io))}\n`);
  }
  return whole.verdict.exitCode;
}
