/** `npm run nightly` runs the checks that are too slow for every push. See docs/development.md. */
import { fileURLToPath } from 'node:url';
import { EXIT } from '../conformance/cli/shared/host.ts';
import { alignColumns, counted, duration } from '../conformance/support/text/format.ts';
import { allChecks, type Check } from './nightly/checks.ts';
import { jobsOf, selected } from './nightly/jobs.ts';
import { type Options, optionsOf } from './nightly/options.ts';
import { failureLines, type Result, repeatLine, runChecks } from './nightly/run.ts';

const PROGRAM = fileURLToPath(new URL('../dist/conformance/cli/main.js', import.meta.url));

/** The nightly workflow starts one job for each element of `jobs`. */
function listText(checks: readonly Check[], { json }: Options): string {
  const rows = checks.map(({ part, name, args }) => ({ part, name, repeat: repeatLine(args) }));
  if (json === true) return JSON.stringify({ jobs: jobsOf(checks), checks: rows });
  const cells = rows.map(({ part, name, repeat }) => [part, name, repeat]);
  return [...alignColumns(cells, () => false), counted(checks.length, 'check')].join('\n');
}

async function runAll(checks: readonly Check[], options: Options): Promise<readonly Result[]> {
  const abort = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => abort.abort());
  const results: Result[] = [];
  const onStart = ({ part, name }: Check): void =>
    console.error(`[${results.length + 1}/${checks.length}] ${part} ${name}`);
  for await (const result of runChecks(
    checks,
    { ...options, program: [PROGRAM], signal: abort.signal },
    onStart,
  )) {
    if (result.verdict !== 'not run')
      console.error(`  ${result.verdict} after ${duration(result.seconds)}`);
    results.push(result);
  }
  return results;
}

function repeatCommand({ seed }: Options): string {
  const args = process.argv.slice(2);
  const hasSeed = args.some((arg) => /^--seed(=|$)/.test(arg));
  return repeatLine(hasSeed ? args : [...args, '--seed', String(seed)]).replace(
    'lockstep',
    'nightly',
  );
}

/** Prints the failures and the counts. @returns the exit code */
function report(results: readonly Result[], options: Options): number {
  const those = (verdict: Result['verdict']): readonly Result[] =>
    results.filter((result) => result.verdict === verdict);
  const passed = those('passed');
  const failed = those('failed');
  const notRun = those('not run');
  const verdict = failed.length > 0 ? 'failed' : notRun.length > 0 ? 'incomplete' : 'passed';
  const counts = { passed: passed.length, failed: failed.length, notRun: notRun.length };
  const command = repeatCommand(options);
  const reasons = [...new Set(notRun.map(({ reason }) => reason))];
  const lines = [
    ...failed.map(
      (one) =>
        `FAILED ${one.part} ${one.name}: ${[...failureLines(one), `Kept in: ${one.folder}`].join('\n  ')}`,
    ),
    ...reasons.map(
      (reason) =>
        `NOT RUN ${counted(notRun.filter((one) => one.reason === reason).length, 'check')}: ${reason}`,
    ),
    `Repeat: ${command}`,
    `${counts.passed} passed, ${counts.failed} failed, ${counts.notRun} not run`,
  ];
  console.log(
    options.json === true
      ? JSON.stringify({ verdict, ...counts, seed: options.seed, checks: results, command })
      : lines.join('\n'),
  );
  return { passed: EXIT.ok, failed: EXIT.divergence, incomplete: EXIT.incomplete }[verdict];
}

async function main(options: Options): Promise<number> {
  const checks = selected(allChecks(options), options);
  if (checks.length === 0) {
    console.error('No check matches these options. To see all checks: npm run nightly -- --list');
    return EXIT.usage;
  }
  if (options.list === true) {
    console.log(listText(checks, options));
    return EXIT.ok;
  }
  console.error(`Running ${counted(checks.length, 'check')} with --seed ${options.seed}`);
  return report(await runAll(checks, options), options);
}

process.exitCode = await main(optionsOf(process.argv.slice(2)));
