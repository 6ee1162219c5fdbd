/** Runs one nightly check, and keeps the evidence if it fails. */
import { spawn } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { ToolName } from '../../conformance/engines/tools/locate.ts';
import { packageRoot } from '../../conformance/runner/project/folder.ts';
import { shellWords } from '../../conformance/support/text/escape.ts';
import { roundSeconds } from '../../conformance/support/text/format.ts';
import { openEngines } from '../../conformance/workflows/crosscheck/models.ts';
import type { Check, Part } from './checks.ts';
import type { Failure, Output } from './judge.ts';

export interface Result {
  readonly part: Part;
  readonly name: string;
  readonly verdict: 'passed' | 'failed' | 'not run';
  readonly reason?: string;
  readonly seed?: number | undefined;
  /** The command that repeats the check. */
  readonly repeat: string;
  /** The folder with the evidence of a failure. */
  readonly folder?: string;
  readonly seconds: number;
}

export interface RunOptions {
  /** The arguments of Node.js that start `lockstep`. */
  readonly program: readonly string[];
  /** The folder for failures. */
  readonly out: string;
  /** Seconds per command. */
  readonly timeLimit: number;
  readonly workers?: number | undefined;
  /** Stops the running command. */
  readonly signal?: AbortSignal;
}

/** Runs the checks one after another. A failure does not stop the others. */
export async function* runChecks(
  checks: readonly Check[],
  options: RunOptions,
  onStart: (check: Check) => void,
): AsyncGenerator<Result> {
  const missing = await missingTools(checks);
  for (const check of checks) {
    const { part, name, needs, args } = check;
    const reason =
      options.signal?.aborted === true ? 'the run was interrupted' : needs && missing.get(needs);
    if (reason === undefined) onStart(check);
    yield reason === undefined
      ? await runCheck(check, options)
      : { part, name, verdict: 'not run', reason, repeat: repeatLine(args), seconds: 0 };
  }
}

/** A tool that is installed but broken is not missing, so its checks run and fail. */
async function missingTools(checks: readonly Check[]): Promise<ReadonlyMap<string, string>> {
  const needed: readonly ToolName[] = [...new Set(checks.flatMap(({ needs }) => needs ?? []))];
  // A wrong TLA2TOOLS_JAR or APALACHE_HOME throws, and each check then reports that error.
  const opened = await Promise.allSettled(needed.map((tool) => openEngines([tool])));
  const absent = opened.flatMap((one) => (one.status === 'fulfilled' ? one.value.absent : []));
  return new Map(
    absent
      .filter(({ failed }) => !failed)
      .map(({ name, why }) => [name, `${name} is missing: ${why}`]),
  );
}

async function runCheck(check: Check, options: RunOptions): Promise<Result> {
  const { part, name, args, seed, judge } = check;
  const started = performance.now();
  const folder = join(
    options.out,
    [part, ...name.split('/'), ...(seed === undefined ? [] : [seed])].join('-'),
  );
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const output = await lockstep([...args, ...extraArguments(check, folder, options)], options);
  const seconds = roundSeconds((performance.now() - started) / 1000);
  const result = { part, name, seed, repeat: repeatLine(args), seconds };
  const isInterrupted = options.signal?.aborted === true;
  const failure: Failure | undefined = output.stopped
    ? { reason: `no result after ${options.timeLimit} s` }
    : judge.failureOf(output);
  if (failure === undefined || isInterrupted) {
    rmSync(folder, { recursive: true });
    return isInterrupted
      ? { ...result, verdict: 'not run', reason: 'the run was interrupted' }
      : { ...result, verdict: 'passed' };
  }
  const { reason, narrowed } = failure;
  // Logs of all seeds would be too large, so the failed seed runs again to write them.
  if (narrowed !== undefined)
    await lockstep([...narrowed.args, '--trace', join(folder, 'trace')], options);
  const only =
    narrowed === undefined ? {} : { seed: narrowed.seed, repeat: repeatLine(narrowed.args) };
  const failed: Result = { ...result, ...only, verdict: 'failed', reason, folder };
  writeFileSync(
    join(folder, 'failure.txt'),
    `${part} ${name}: ${failureLines(failed).join('\n')}\n`,
  );
  writeFileSync(join(folder, judge.json ? 'stdout.json' : 'stdout.txt'), output.stdout);
  writeFileSync(join(folder, 'stderr.txt'), output.stderr);
  return failed;
}

export function failureLines({ reason = '', seed, repeat }: Result): readonly string[] {
  return [reason, ...(seed === undefined ? [] : [`Seed: ${seed}`]), `Repeat: ${repeat}`];
}

export function repeatLine(args: readonly string[]): string {
  return `npm run -s lockstep -- ${shellWords(args)}`;
}

/** The options that do not change the result. */
function extraArguments(
  { args, judge }: Check,
  folder: string,
  { workers }: RunOptions,
): readonly string[] {
  const [command] = args;
  // `check --runs` would write every behaviour. Its output contains the one that fails.
  const writesTrace = command === 'conform' || (command === 'check' && !args.includes('--runs'));
  return [
    ...(judge.json ? ['--json'] : []),
    ...(writesTrace ? ['--trace-out', join(folder, 'trace.itf.json')] : []),
    ...(command === 'check' || workers === undefined ? [] : ['--workers', String(workers)]),
  ];
}

/** The time that a command gets to print its partial result before it is killed. */
const GRACE_MS = 10_000;

async function lockstep(
  args: readonly string[],
  { program, timeLimit, signal }: RunOptions,
): Promise<Output & { readonly stopped: boolean }> {
  const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: '0' };
  const child = spawn(process.execPath, [...program, ...args], {
    cwd: packageRoot(),
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const stop = (): void => {
    child.kill('SIGTERM');
    setTimeout(() => child.kill('SIGKILL'), GRACE_MS).unref();
  };
  const timer = setTimeout(stop, timeLimit * 1000);
  signal?.addEventListener('abort', stop);
  const closed = new Promise<number | null>((resolve, reject) =>
    child.on('close', resolve).on('error', reject),
  );
  try {
    const [stdout, stderr, code] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      closed,
    ]);
    return {
      code: code ?? 1,
      stdout,
      stderr: code === null ? `killed by ${child.signalCode}\n${stderr}` : stderr,
      stopped: child.killed,
    };
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', stop);
  }
}
