/**
 * Times Lockstep and fast-check's model tests on bugs in published libraries.
 * docs/reference/benchmarks.md describes the method.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runProcess } from './process.ts';
import { median } from './runs.ts';

const SOURCES = fileURLToPath(new URL('libraries', import.meta.url));
const FAST_CHECK = '4.10.2';
/** The number of seeds behind a detection rate. */
const SEEDS = 100;

/** Each has a folder in `SOURCES`. */
const LIBRARIES = [
  { name: 'async-mutex', buggy: '0.3.2', fixed: '0.4.0' },
  { name: 'p-throttle', buggy: '8.0.0', fixed: '8.1.0' },
  { name: 'fastq', buggy: '1.16.0', fixed: '1.17.0' },
  { name: 'lru-cache', buggy: '11.2.6', fixed: '11.2.7' },
  { name: 'generic-pool', buggy: '3.5.0', fixed: '3.6.0' },
] as const;

const RELEASES = ['buggy', 'fixed'] as const;
type Release = (typeof RELEASES)[number];

const TOOLS = ['fastCheck', 'command', 'script'] as const;
type Tool = (typeof TOOLS)[number];

const ARGUMENTS: Readonly<Record<Tool, (library: string, seed: number) => readonly string[]>> = {
  fastCheck: (library, seed) => ['run-fast-check.mjs', library, String(seed)],
  command: (library) => [
    'node_modules/lockstep-consensus/bin/lockstep.mjs',
    'conform',
    `${library}/binding.mjs`,
  ],
  script: (library) => ['run-lockstep.mjs', library],
};

/** The output is checked too, because a script that crashes also exits with 1. */
const EXPECTED: Readonly<
  Record<Tool, Readonly<Record<Release, readonly [exit: number, output: RegExp]>>>
> = {
  fastCheck: { buggy: [1, /Property failed.*AssertionError/s], fixed: [0, /Property passed/] },
  command: { buggy: [20, /path there/], fixed: [0, /tested/i] },
  script: { buggy: [1, /path there/], fixed: [0, /tested/i] },
};

/** One release of a library. */
interface Row {
  readonly library: (typeof LIBRARIES)[number];
  readonly release: Release;
  /** The seeds with which fast-check fails. */
  readonly failing: readonly number[];
  readonly seconds: Readonly<Record<Tool, number[]>>;
}

function install(root: string, folder: string, release: Release): void {
  cpSync(SOURCES, folder, { recursive: true });
  const dependencies = {
    'fast-check': FAST_CHECK,
    ...Object.fromEntries(LIBRARIES.map((library) => [library.name, library[release]])),
  };
  writeFileSync(
    join(folder, 'package.json'),
    JSON.stringify({ private: true, type: 'module', dependencies }),
  );
  execFileSync('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd: folder });
  symlinkSync(root, join(folder, 'node_modules/lockstep-consensus'));
}

/** @throws Error if the model never finds the bug, or rejects the fix */
function failingSeeds(scratch: string, name: string, release: Release): readonly number[] {
  const args = ['--no-warnings', 'failing-seeds.mjs', name, String(SEEDS)];
  const seeds: readonly number[] = JSON.parse(
    execFileSync(process.execPath, args, { cwd: join(scratch, release), encoding: 'utf8' }),
  );
  if ((seeds.length === 0) !== (release === 'fixed'))
    throw new Error(`fast-check fails the ${release} ${name} with ${seeds.length} seeds`);
  return seeds;
}

/** @throws Error if the run has another result than expected */
async function time(
  scratch: string,
  { library, release, failing }: Row,
  tool: Tool,
  round: number,
): Promise<number> {
  // A seed that misses the bug has no time to find it.
  const args = ARGUMENTS[tool](library.name, failing[round % failing.length] ?? round + 1);
  const { exit, stdout, stderr, cost } = await runProcess(
    process.execPath,
    args,
    join(scratch, release),
  );
  const [code, output] = EXPECTED[tool][release];
  if (exit === code && output.test(stdout + stderr)) return cost.wall;
  throw new Error(
    `${args.join(' ')} must print ${output} and exit with ${code} for ${library[release]}. It exited with ${exit}:\n${stdout}${stderr}`,
  );
}

function table(title: string, rows: readonly Row[]): string {
  const ratio = ({ seconds }: Row, tool: Tool): number =>
    median(seconds[tool]) / median(seconds.fastCheck);
  const ours = ['command', 'script'] as const;
  const lines = rows.map((row) => [
    `${row.library.name} ${row.library[row.release]}`,
    `${row.failing.length} of ${SEEDS}`,
    median(row.seconds.fastCheck).toFixed(2),
    ...ours.flatMap((tool) => [median(row.seconds[tool]).toFixed(2), ratio(row, tool).toFixed(1)]),
  ]);
  const medians = [
    'median',
    '',
    '',
    ...ours.flatMap((tool) => ['', median(rows.map((row) => ratio(row, tool))).toFixed(1)]),
  ];
  return [
    `| ${title} | fast-check, failing seeds | fast-check, s | \`conform\`, s | ratio | \`expectLockstep\`, s | ratio |`,
    '|---|---:|---:|---:|---:|---:|---:|',
    ...[...lines, medians].map((cells) => `| ${cells.join(' | ')} |`),
  ].join('\n');
}

/**
 * Runs the benchmark in an empty folder, and returns its conditions and tables as Markdown.
 * @param root the built package
 */
export async function fastCheckFigures(
  root: string,
  scratch: string,
  rounds: number,
  conditions: readonly string[],
): Promise<string> {
  for (const release of RELEASES) install(root, join(scratch, release), release);
  const rows = RELEASES.flatMap((release) =>
    LIBRARIES.map((library): Row => {
      const failing = failingSeeds(scratch, library.name, release);
      return { library, release, failing, seconds: { fastCheck: [], command: [], script: [] } };
    }),
  );
  // Round 0 only fills the caches of files and compiled modules.
  for (let round = 0; round <= rounds; round += 1)
    for (const row of rows)
      for (const tool of TOOLS) {
        const seconds = await time(scratch, row, tool, round);
        if (round > 0) row.seconds[tool].push(seconds);
      }
  const method = `Times are medians of ${rounds} interleaved ${rounds === 1 ? 'round' : 'rounds'}, after one round of warm-up.`;
  const of = (release: Release): readonly Row[] => rows.filter((row) => row.release === release);
  return [
    [...conditions, `fast-check ${FAST_CHECK}`, method].map((line) => `- ${line}`).join('\n'),
    table('finding the bug', of('buggy')),
    table('passing the fix', of('fixed')),
  ].join('\n\n');
}
