/**
 * `npm run bench product` times each command and test assertion on a user's project, at two sizes.
 * docs/reference/benchmarks.md describes the method, and `--write` writes its table. Words select
 * the rows whose names contain them, and `--clone FOLDER` times another built clone. It needs git
 * and Python.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { type Cost, commitText, machineText, runProcess } from './bench/process.ts';
import { Project } from './bench/product-inputs.ts';
import { ROWS, type Row } from './bench/product-rows.ts';
import { median } from './bench/runs.ts';
import { megabytes, publish, table, whole } from './bench/tables.ts';

interface Run extends Cost {
  readonly size: number;
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    clone: { type: 'string' },
    rounds: { type: 'string', default: '3' },
    write: { type: 'boolean', default: false },
  },
});
const root = resolve(values.clone ?? fileURLToPath(new URL('..', import.meta.url)));
const rounds = Number(values.rounds);
const rows = ROWS.filter(
  ([name]) => positionals.length === 0 || positionals.some((part) => name.includes(part)),
);
if (!Number.isInteger(rounds) || rounds < 1) throw new Error('--rounds must be a positive number');
if (rows.length === 0) throw new Error(`The rows are: ${ROWS.map(([name]) => name).join('; ')}`);
if (values.write && (rows.length < ROWS.length || values.clone !== undefined))
  throw new Error('--write needs all rows, and this clone');

/**
 * Each run gets a new project, so that it finds no result of an earlier run.
 * @throws Error for another exit code than the row's, and then leaves the project for inspection
 */
async function time([name, input, words, expected = 0]: Row, scale: number): Promise<Run> {
  const project = new Project(root, mkdtempSync(join(tmpdir(), 'lockstep-bench-')));
  const size = input.write(project, scale) ?? scale;
  const [first = '', ...rest] = words.replace(/\bN\b/, String(scale)).split(' ');
  const start = first === 'assert' ? ['--import', 'tsx', 'assertions.ts'] : [project.bin, first];
  const ended = await runProcess(process.execPath, [...start, ...rest], project.folder);
  if (ended.exit !== expected)
    throw new Error(
      `"${name}" exited with ${ended.exit} instead of ${expected} in ${project.folder}:\n${ended.stdout}${ended.stderr}`,
    );
  rmSync(project.folder, { recursive: true });
  const { wall, cpu } = ended.cost;
  console.error(
    `${name}, ${size} ${input.unit}: ${wall.toFixed(2)} s, processor ${cpu?.toFixed(2)} s`,
  );
  return { ...ended.cost, size };
}

function cells([name, { unit }]: Row, small: readonly Run[], large: readonly Run[]): string[] {
  const seconds = (runs: readonly Run[]): number => median(runs.map(({ wall }) => wall));
  return [
    name,
    unit,
    ...[small, large].map(([run]) => whole(run?.size ?? Number.NaN)),
    ...[small, large].map((runs) => seconds(runs).toFixed(2)),
    (seconds(large) / seconds(small)).toFixed(1),
    megabytes(large[0]?.rss && median(large.map(({ rss = 0 }) => rss))),
  ];
}

const measured = rows.map((row): [Row, small: Run[], large: Run[]] => [row, [], []]);
for (let round = 1; round <= rounds; round += 1)
  for (const [row, small, large] of measured) {
    const [, { scales }] = row;
    small.push(await time(row, scales[0]));
    large.push(await time(row, scales[1]));
  }

const text = [
  `- ${machineText()}`,
  `- lockstep ${values.clone ?? commitText()}, Node ${process.version}`,
  `- Figures are medians of ${rounds} interleaved ${rounds === 1 ? 'round' : 'rounds'}.`,
  '',
  table(
    2,
    ['job', 'input', 'small', 'large', 'small, s', 'large, s', 'ratio', 'large, MB'],
    measured.map((runs) => cells(...runs)),
  ),
].join('\n');
publish(text, values.write, 'bench product');
