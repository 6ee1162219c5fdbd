/** The tables of docs/reference/benchmarks.md, made from the runs. */
import { readFileSync, writeFileSync } from 'node:fs';

import type { Group } from './derived-models.ts';
import { enginesOf, OURS, PEER, THEIRS, TWO_WORKERS } from './engines.ts';
import type { Task } from './models.ts';
import { type Figures, figuresOf, type Measured, median, type Run } from './runs.ts';

/** One model's figures by engine. */
interface Line {
  readonly task: Task;
  readonly by: ReadonlyMap<string, Figures>;
}

/** The scripts rewrite only the text between these two markers. */
const begin = (script: string): string =>
  `<!-- figures: written by \`npm run ${script}${script.includes(' -- ') ? '' : ' --'} --write\` -->`;
const END = '<!-- end of the figures -->';

/** Replaces the tables between the script's markers. @throws Error if the markers are missing */
export function replaceFigures(document: string, figures: string, script = 'bench'): string {
  const line = begin(script);
  const from = document.indexOf(line);
  const to = document.indexOf(END, from);
  if (from < 0 || to < from)
    throw new Error(`The document has no place for figures, between ${line} and ${END}`);
  return `${document.slice(0, from + line.length)}\n\n${figures.trim()}\n\n${document.slice(to)}`;
}

/** Prints the figures. With `write`, it also puts them on the page. */
export function publish(figures: string, write: boolean, script?: string): void {
  const page = new URL('../../docs/reference/benchmarks.md', import.meta.url);
  console.log(figures);
  if (write) writeFileSync(page, replaceFigures(readFileSync(page, 'utf8'), figures, script));
}

/** The tables of all models that have runs. */
export function figuresText(tasks: readonly Task[], { runs, conditions }: Measured): string {
  const lines = tasks
    .map((task): Line => ({ task, by: byEngine(task, runs) }))
    .filter(({ by }) => by.size > 0);
  const of = (...groups: readonly Group[]): readonly Line[] =>
    lines.filter(({ task }) => groups.includes(task.group));
  const commits = `Measured at commit ${[...new Set(runs.map(({ commit }) => commit))].join(', ')}`;
  const sections = [
    ['Conditions', [...conditions, commits].map((line) => `- ${line}`).join('\n')],
    ['Summary of the public models', summaryTable(tasks, lines)],
    ['Models that were never profiled', speedTable(of('untouched'))],
    [
      'Models that were tuned on',
      speedTable(of('tuned', 'industrial', 'public', 'vanlightly', 'ours')),
    ],
    ['Long runs', speedTable(of('long'))],
    ['Two workers', workersTable(of('workers'))],
    ['Temporal properties', workersTable(of('temporal'))],
    ['Ten times the states', growthTable(of('growth'))],
  ] as const;
  return sections
    .flatMap(([title, text]) => (text === '' ? [] : [`### ${title}`, text]))
    .join('\n\n');
}

function byEngine(task: Task, runs: readonly Run[]): ReadonlyMap<string, Figures> {
  const own = runs.filter((run) => run.group === task.group && run.task === task.name);
  return new Map(
    enginesOf(task.group).flatMap((engine) => {
      const figures = figuresOf(own.filter((run) => run.engine === engine));
      return figures === undefined ? [] : [[engine, figures] as const];
    }),
  );
}

/**
 * A Markdown table with `words` text columns followed by numeric columns. It is empty if there are
 * no rows.
 */
export function table(
  words: number,
  heading: readonly string[],
  rows: readonly (readonly string[])[],
): string {
  if (rows.length === 0) return '';
  const widths = heading.map((title, column) =>
    Math.max(4, title.length, ...rows.map((row) => row[column]?.length ?? 0)),
  );
  const text = (cells: readonly string[]): string =>
    `| ${cells.map((cell, n) => (n < words ? cell.padEnd(widths[n] ?? 0) : cell.padStart(widths[n] ?? 0))).join(' | ')} |`;
  const rule = `|${widths.map((width, n) => (n < words ? '-'.repeat(width + 2) : `${'-'.repeat(width + 1)}:`)).join('|')}|`;
  return [text(heading), rule, ...rows.map(text)].join('\n');
}

function summaryTable(tasks: readonly Task[], lines: readonly Line[]): string {
  const rows = (['short', 'long'] as const).flatMap((length) => {
    const measured = lines.filter(
      (line) => line.task.length === length && ratio(line, THEIRS, OURS) !== undefined,
    );
    if (measured.length === 0) return [];
    const all = tasks.filter((task) => task.length === length).length;
    const ratios = (of: 'wall' | 'cpu'): readonly number[] =>
      measured.flatMap((line) => ratio(line, THEIRS, OURS, of) ?? []);
    const least = Math.min(...ratios('wall'));
    const slowest = measured.find((line) => ratio(line, THEIRS, OURS) === least)?.task.name;
    const count = measured.length === all ? all : `${measured.length} of the ${all}`;
    const medians = [median(ratios('wall')), median(ratios('cpu'))].map((n) => times(n));
    return [
      [`${count} ${length} models`, ...medians, `${times(least)} (${slowest})`, rounds(measured)],
    ];
  });
  return table(1, ['models', 'median ratio', 'median CPU ratio', 'least ratio', 'rounds'], rows);
}

function speedTable(lines: readonly Line[]): string {
  const peer = lines.some(({ by }) => by.has(PEER)) ? [PEER] : [];
  const engines = [OURS, THEIRS, ...peer];
  const rows = lines.map((line) => [
    line.task.name,
    distinct(line),
    ...engines.map((name) => seconds(line.by.get(name)?.wall)),
    times(ratio(line, THEIRS, OURS)),
    times(ratio(line, THEIRS, OURS, 'cpu')),
    ...engines.map((name) => megabytes(line.by.get(name)?.rss)),
    rounds([line]),
  ]);
  return table(
    1,
    [
      'model',
      'distinct states',
      ...headings(engines, 's'),
      'ratio',
      'CPU ratio',
      ...headings(engines, 'MB'),
      'rounds',
    ],
    rows,
  );
}

function workersTable(lines: readonly Line[]): string {
  const engines = [OURS, TWO_WORKERS];
  const rows = lines.map((line) => [
    line.task.name,
    distinct(line),
    ...engines.map((name) => seconds(line.by.get(name)?.wall)),
    times(ratio(line, OURS, TWO_WORKERS), 2),
    ...engines.map((name) => megabytes(line.by.get(name)?.rss)),
    rounds([line]),
  ]);
  return table(
    1,
    [
      'model',
      'distinct states',
      ...headings(engines, 's'),
      'ratio',
      ...headings(engines, 'MB'),
      'rounds',
    ],
    rows,
  );
}

function headings(engines: readonly string[], unit: string): readonly string[] {
  return engines.map((name) => `${name}, ${unit}`);
}

function growthTable(lines: readonly Line[]): string {
  const rows = lines.map((line) => {
    const { distinct: states, wall, rss } = line.by.get(OURS) ?? {};
    return [
      line.task.name,
      seconds(wall),
      megabytes(rss),
      times(quotient(wall, quotient(states, 1e6))),
      whole(quotient(rss, states)),
      rounds([line]),
    ];
  });
  return table(
    1,
    ['model and states', 's', 'MB', 'µs per state', 'bytes per state', 'rounds'],
    rows,
  );
}

/** How many times as long one engine took as another. */
function ratio(
  { by }: Line,
  slow: string,
  fast: string,
  of: 'wall' | 'cpu' = 'wall',
): number | undefined {
  return quotient(by.get(slow)?.[of], by.get(fast)?.[of]);
}

function quotient(a: number | undefined, b: number | undefined): number | undefined {
  return a === undefined || b === undefined ? undefined : a / b;
}

/** The number of runs behind each median, as a range if it varies. */
function rounds(lines: readonly Line[]): string {
  const counts = lines.flatMap(({ by }) => [...by.values()].map(({ runs }) => runs));
  const least = Math.min(...counts);
  const most = Math.max(...counts);
  return least === most ? String(least) : `${least} to ${most}`;
}

function distinct({ by }: Line): string {
  const [first] = by.values();
  return whole(first?.distinct);
}

export function whole(n: number | undefined): string {
  return n === undefined ? '-' : Math.round(n).toLocaleString('en');
}

function seconds(n: number | undefined): string {
  return n === undefined ? '-' : n.toFixed(2);
}

function times(n: number | undefined, digits = 1): string {
  return n === undefined || Number.isNaN(n) ? '-' : n.toFixed(digits);
}

export function megabytes(bytes: number | undefined): string {
  return bytes === undefined ? '-' : whole(bytes / 1e6);
}
