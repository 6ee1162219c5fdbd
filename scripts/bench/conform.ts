/** Times whole `conform` processes of this build and of another clone, on the same models. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { bindings } from '../../conformance/bindings/index.ts';
import { isDefault, titleOf } from '../../conformance/runner/index.ts';
import { runProcess } from './process.ts';
import { median } from './runs.ts';
import { megabytes } from './tables.ts';

/** A model in the output of `conform --json`. */
interface Compared {
  readonly name: string;
  readonly verdict: string;
  readonly states: number;
  readonly transitions: number;
}

interface Run {
  readonly models: readonly Compared[];
  readonly cpu: number;
  readonly rss: number;
}

/** The runs of both builds on the same models. */
interface Runs {
  readonly theirs: Run[];
  readonly ours: Run[];
}

async function conform(root: string, names: readonly string[]): Promise<Run> {
  const args = [
    join(root, 'dist/conformance/cli/main.js'),
    'conform',
    'all',
    '--model',
    names.join(),
    '--workers',
    '1',
    '--json',
  ];
  const { stdout, stderr, cost } = await runProcess(process.execPath, args, root);
  const { models = [] }: { readonly models?: readonly Compared[] } = JSON.parse(stdout || '{}');
  // The exit code does not decide, because a selection of models need not take every action.
  const failed = names.filter(
    (name) => models.find((model) => model.name === name)?.verdict !== 'identical',
  );
  if (failed.length > 0)
    throw new Error(`These models did not pass in ${root}: ${failed.join(', ')}\n${stderr}`);
  const { cpu, rss } = cost;
  if (cpu === undefined || rss === undefined)
    throw new Error('Processor time and memory can only be measured on Linux');
  console.error(`${root}: ${cpu.toFixed(1)} s`);
  return { models, cpu, rss };
}

function transitionsOf(models: readonly Compared[]): string {
  return models.reduce((sum, { transitions }) => sum + transitions, 0).toLocaleString('en-US');
}

/** The models of the first run that have other counts in the second. */
function differing(run: Run | undefined, other: Run | undefined): readonly Compared[] {
  const isSame = (a: Compared, b: Compared): boolean =>
    a.name === b.name && a.states === b.states && a.transitions === b.transitions;
  return run?.models.filter((a) => !other?.models.some((b) => isSame(a, b))) ?? [];
}

function countsText({ theirs: [theirs], ours: [ours] }: Runs): string {
  const before = differing(theirs, ours);
  const after = differing(ours, theirs);
  if (after.length === 0) return 'Every model has the same counts in both builds.';
  console.error(`The counts differ in: ${after.map(({ name }) => name).join(', ')}`);
  return `The counts differ in ${after.length} of these models, which have ${transitionsOf(before)} transitions in the first build and ${transitionsOf(after)} in the second.`;
}

function row(root: string, runs: readonly Run[], reference: readonly Run[]): string {
  if (runs.some((run) => differing(run, runs[0]).length > 0))
    throw new Error(`The rounds in ${root} gave different counts`);
  const seconds = (of: readonly Run[]): number => median(of.map(({ cpu }) => cpu));
  const cells = [
    execFileSync('git', ['rev-parse', '--short', 'HEAD'], { cwd: root, encoding: 'utf8' }).trim(),
    transitionsOf(runs[0]?.models ?? []),
    seconds(runs).toFixed(1),
    `${(seconds(reference) / seconds(runs)).toFixed(2)}x`,
    megabytes(median(runs.map(({ rss }) => rss))),
  ];
  return `| ${cells.join(' | ')} |`;
}

interface Plan {
  readonly root: string;
  readonly clone: string;
  readonly rounds: number;
  /** The models to run, or none for all default models of this build. */
  readonly only: readonly string[];
  /** Runs only the first of every so many of these models. */
  readonly every: number;
}

/** Runs the benchmark, and returns its conditions and table as Markdown. */
export async function conformFigures(
  { root, clone, rounds, only, every }: Plan,
  conditions: readonly string[],
): Promise<string> {
  const defaults = bindings.flatMap((binding) =>
    binding.models.filter(isDefault).map(({ name }) => `${titleOf(binding)}/${name}`),
  );
  const names = (only.length > 0 ? only : defaults).filter((_, i) => i % every === 0);
  const runs: Runs = { theirs: [], ours: [] };
  for (let round = 1; round <= rounds; round += 1) {
    runs.theirs.push(await conform(clone, names));
    runs.ours.push(await conform(root, names));
  }
  const notes = [
    `Each build checks the same ${names.length} models, with its own specifications and code.`,
    countsText(runs),
    `Figures are medians of ${rounds} interleaved ${rounds === 1 ? 'round' : 'rounds'}, with one worker and the default options.`,
  ];
  return [
    ...[...conditions, ...notes].map((line) => `- ${line}`),
    '',
    '| commit | transitions | processor seconds | speed | peak memory (MB) |',
    '|---|---:|---:|---:|---:|',
    row(clone, runs.theirs, runs.theirs),
    row(root, runs.ours, runs.theirs),
  ].join('\n');
}
