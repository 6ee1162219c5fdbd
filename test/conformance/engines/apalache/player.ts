/**
 * A program that takes Apalache's place. It plays the recording of its input. Given a real
 * Apalache, it runs that instead, and checks or renews the recording. `recorded.ts` installs it.
 */
import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import {
  commandOf,
  declarationsRead,
  intermediateOf,
  linesRead,
  optionOf,
  type Recording,
  recordingName,
  traceRead,
} from './recording.ts';

export interface PlayerSettings {
  /** The folder of the recordings. */
  readonly folder: string;
  /** The file to which a missing or outdated recording is reported. */
  readonly problems: string;
  /** The launcher of a real Apalache. */
  readonly real: string | undefined;
  readonly renews: boolean;
}

const settings: PlayerSettings = JSON.parse(process.env.APALACHE_PLAYER ?? '');
const args = process.argv.slice(2);
const name = recordingName(args);
const path = join(settings.folder, name);
const runFolder = optionOf(args, 'run-dir');
const output = optionOf(args, 'output');

function report(problem: string): void {
  appendFileSync(settings.problems, `${name} (${commandOf(args)}) ${problem}\n`);
}

function play({ exit, stdout, files, declarations }: Recording): void {
  for (const file of files) writeFileSync(join(runFolder ?? '.', file.name), file.text);
  if (output !== undefined && declarations !== undefined)
    writeFileSync(output, intermediateOf(declarations));
  process.stdout.write(stdout.map((line) => `${line}\n`).join(''));
  process.exitCode = exit;
}

/** Runs the real program, whose files stay in their folders. */
function run(launcher: string): { readonly stdout: string; readonly answer: Recording } {
  const { status, stdout } = spawnSync(launcher, args, {
    encoding: 'utf8',
    maxBuffer: Infinity,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const traces = runFolder === undefined ? [] : readdirSync(runFolder).sort();
  const files = traces
    .filter((file) => /^(violation|example)\d+\.itf\.json$/.test(file))
    .map((file) => ({
      name: file,
      text: traceRead(readFileSync(join(runFolder ?? '.', file), 'utf8')),
    }));
  const types =
    output !== undefined && existsSync(output)
      ? { declarations: declarationsRead(readFileSync(output, 'utf8')) }
      : {};
  const lines = linesRead(stdout.split('\n'));
  return {
    stdout,
    answer: { command: commandOf(args), exit: status ?? 1, stdout: lines, files, ...types },
  };
}

/**
 * The part of an answer that every run repeats. The solver may choose other states, and a
 * simulation other steps, so the test itself judges those. Builds of one version differ in a label.
 */
function repeatable({ exit, stdout, files, declarations }: Recording): unknown {
  const lines = stdout
    .filter((line) => args[0] !== 'simulate' || !/^St(ep|ate) /.test(line))
    .map((line) => line.replace(/ \| build: \S+/, ''));
  return { exit, lines, files: files.map((file) => file.name), declarations };
}

const stored: Recording | undefined = existsSync(path)
  ? JSON.parse(readFileSync(path, 'utf8'))
  : undefined;

if (settings.real === undefined) {
  if (stored === undefined) {
    report('is missing, because the input of this run has changed');
    process.exitCode = 1;
  } else play(stored);
} else {
  const { stdout, answer } = run(settings.real);
  const isSame = stored !== undefined && isDeepStrictEqual(repeatable(stored), repeatable(answer));
  if (!isSame && settings.renews) writeFileSync(path, `${JSON.stringify(answer, null, 1)}\n`);
  else if (stored === undefined) report('is missing');
  else if (!isSame) report(`differs from Apalache's answer: ${JSON.stringify(repeatable(answer))}`);
  process.stdout.write(stdout);
  process.exitCode = answer.exit;
}
