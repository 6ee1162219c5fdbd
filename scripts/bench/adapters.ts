/**
 * Measures how fast `lockstep conform` drives an adapter in a child process.
 * docs/reference/benchmarks.md describes the method.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { LANGUAGES, type Language } from '../../conformance/workflows/init/language.ts';
import { runProcess } from './process.ts';
import { median } from './runs.ts';

const SOURCES = fileURLToPath(new URL('counters', import.meta.url));
const MODEL = 'CONSTANTS N = 5 Limit = 7\nINIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n';
const CARGO = `package = { name = "counters", edition = "2021" }
bin = [{ name = "counters", path = "examples/adapter/main.rs" }]
dependencies = { serde = { version = "1", features = ["derive"] }, serde_json = "1" }
`;

const COMMANDS: Readonly<Record<Language, readonly string[]>> = {
  go: ['./counters'],
  rust: ['target/release/counters'],
  python: ['python3', 'counters.py'],
};

/** Builds all three adapters in one folder. @returns the versions of the toolchains */
function build(bin: string, folder: string): string {
  const run = (program: string, ...args: readonly string[]): string =>
    execFileSync(program, args, { cwd: folder, encoding: 'utf8' }).trim();
  cpSync(SOURCES, folder, { recursive: true });
  cpSync(join(SOURCES, 'main.rs'), join(folder, 'examples/adapter/main.rs'));
  writeFileSync(join(folder, 'Counters.cfg'), MODEL);
  writeFileSync(join(folder, 'Cargo.toml'), CARGO);
  writeFileSync(join(folder, 'go.mod'), 'module counters\n\ngo 1.22\n');
  for (const language of LANGUAGES) run(process.execPath, bin, 'init', '--language', language);
  run('go', 'build', '.');
  run('cargo', 'build', '--quiet', '--release', '--target-dir', 'target');
  return [
    run('go', 'env', 'GOVERSION'),
    run('rustc', '--version').replace(/ \(.*/, ''),
    run('python3', '--version'),
  ].join(', ');
}

interface Result {
  readonly seconds: number;
  readonly transitions: number;
}

interface Row {
  readonly language: Language;
  readonly mode: 'replay' | 'copy';
  readonly runs: Result[];
}

async function conform(bin: string, folder: string, command: readonly string[]): Promise<Result> {
  writeFileSync(join(folder, 'binding.json'), JSON.stringify({ spec: 'Counters.tla', command }));
  const { exit, stdout, stderr, cost } = await runProcess(
    process.execPath,
    [bin, 'conform', '--workers', '1', '--json'],
    folder,
  );
  const { models }: { readonly models?: readonly { readonly transitions: number }[] } = JSON.parse(
    stdout || '{}',
  );
  const transitions = models?.[0]?.transitions;
  if (exit !== 0 || transitions === undefined)
    throw new Error(`conform failed with ${command.join(' ')}:\n${stdout}${stderr}`);
  return { seconds: cost.wall, transitions };
}

/**
 * The runner sends every language the same requests, so one recording gives the number of steps for
 * all.
 */
async function countSteps(
  bin: string,
  folder: string,
): Promise<{ readonly replay: number; readonly copy: number }> {
  await conform(bin, folder, ['sh', '-c', 'tee -a requests.jsonl | ./counters']);
  const steps = { replay: 0, copy: 0 };
  for (const line of readFileSync(join(folder, 'requests.jsonl'), 'utf8').trim().split('\n')) {
    const { path = [], next = [] }: Readonly<Record<string, readonly unknown[]>> = JSON.parse(line);
    steps.replay += path.length + next.length * (path.length + 1);
    steps.copy += path.length + next.length;
  }
  rmSync(join(folder, 'requests.jsonl'));
  return steps;
}

/** Runs the benchmark in an empty folder, and returns its conditions and table as Markdown. */
export async function adapterFigures(
  bin: string,
  folder: string,
  rounds: number,
  conditions: readonly string[],
): Promise<string> {
  const versions = build(bin, folder);
  const steps = await countSteps(bin, folder);
  const rows = LANGUAGES.flatMap((language) =>
    (['replay', 'copy'] as const).map((mode): Row => ({ language, mode, runs: [] })),
  );
  for (let round = 1; round <= rounds; round += 1)
    for (const { language, mode, runs } of rows)
      runs.push(await conform(bin, folder, [...COMMANDS[language], mode]));
  const counts = new Set(rows.flatMap(({ runs }) => runs.map(({ transitions }) => transitions)));
  const [transitions] = counts;
  if (transitions === undefined || counts.size > 1)
    throw new Error(`The runs compared different numbers of transitions: ${[...counts]}`);
  const whole = (n: number): string => Math.round(n).toLocaleString('en-US');
  const table = rows.map(({ language, mode, runs }) => {
    const seconds = median(runs.map((run) => run.seconds));
    const cells = [
      language,
      mode === 'copy' ? 'yes' : 'no',
      seconds.toFixed(1),
      whole(transitions / seconds),
      whole(steps[mode] / seconds),
    ];
    return `| ${cells.join(' | ')} |`;
  });
  const sizes = `Each run compares ${whole(transitions)} transitions. Times are medians of ${rounds} interleaved ${rounds === 1 ? 'round' : 'rounds'}.`;
  return [
    ...[...conditions, versions, sizes].map((line) => `- ${line}`),
    '',
    '| language | `copy` | seconds | transitions per second | steps per second |',
    '|---|---|---:|---:|---:|',
    ...table,
  ].join('\n');
}
