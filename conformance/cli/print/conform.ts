/** Prints the result of `lockstep conform` as text and as JSON. */

import { limitTexts, resultDocument, verdictFields, verdictText } from '../../runner/index.ts';
import { type Colors, coverageLine, protocolTable } from '../../runner/index-node.ts';
import {
  alignColumns,
  counted,
  duration,
  filled,
  groupBy,
  grouped,
  joinBlocks,
  sumOf,
} from '../../support/index.ts';
import {
  briefOf,
  type ConformReport,
  type ConformVerdict,
  conformVerdict,
  detailsOf,
  isExample,
  isWide,
  MAX_LISTED_MODELS,
  type ModelReport,
  modelVerdict,
  sameBug,
  type Task,
  type TraceReport,
  wordOf,
} from '../../workflows/index.ts';
import type { PageStyle } from '../shared/page-style.ts';
import { paragraph } from './layout.ts';

export function conformDocument(report: ConformReport): unknown {
  const { models, task, command } = report;
  const judged = conformVerdict(report);
  const hasOpenGap = report.verdict === 'identical' && judged.exitCode !== 0;
  const verdict = hasOpenGap ? 'incomplete' : report.verdict;
  const message = hasOpenGap ? judged.summary : report.message;
  return {
    verdict,
    ...verdictFields(judged),
    models: models.map(modelDocument),
    message,
    notRun: report.notRun?.length ? report.notRun : undefined,
    neverTaken:
      verdict === 'divergent'
        ? []
        : (report.untaken ?? []).map(({ binding, action }) => `${binding}: ${action}`),
    coverage: report.coverage,
    mode: task.mode,
    ...(task.mode === 'simulate'
      ? { seed: task.seed, walks: task.walks, walkDepth: task.depth }
      : {}),
    ...(task.mode === 'wide' ? { seed: task.seed } : {}),
    ...(task.mode === 'replay' ? { leftOut: task.leftOut, generated: task.generated } : {}),
    command,
    check: report.checkCommand && { command: report.checkCommand },
  };
}

function modelDocument(model: ModelReport): unknown {
  const { name, relation, result, bounds, traces, divergence, walked } = model;
  const { looksBeyond, kit, tracesOnly, cached } = model;
  const verdict = modelVerdict(model);
  return {
    name,
    bounds,
    tracesOnly,
    ...(relation === 'identical' ? {} : { relation }),
    verdict,
    complete: result.complete && verdict === 'identical',
    ...(walked && { seed: walked.seed, walks: walked.walks, walkDepth: walked.depth }),
    ...resultDocument(result, traces.length > 0),
    looksBeyond,
    kit: kit && { ...kit, limits: limitTexts(result.caveats, 'weakness') },
    cached,
    divergence,
    traces: traces.length === 0 ? undefined : traces.map(traceDocument),
  };
}

function traceDocument({
  name: file,
  verdict,
  steps,
  message,
  stateNumber,
  line,
  failure,
  stack,
}: TraceReport): unknown {
  return { file, verdict, steps, message: message ?? null, stateNumber, line, failure, stack };
}

/** The level of detail. */
export interface ConformStyle extends PageStyle {
  /** Print each model's bounds, and how often each action was taken. */
  readonly verbose: boolean;
  /** Print each guard, if guards were counted. */
  readonly guards: boolean;
}

/** The text report: the tables, then the failures, and the verdict last, where the cursor is. */
export function conformText(
  report: ConformReport,
  { colors, columns, reading, verbose, guards }: ConformStyle,
): string {
  const { models, task } = report;

  return joinBlocks([
    ...(verbose
      ? [
          modelTable(report, colors),
          actionTable(report, columns, colors),
          ...models.map((m) => sequenceTable(m, columns, colors)),
        ]
      : overview(report, colors)),
    coverageText(report, colors, verbose || guards),
    leftOutText(task),
    verbose && models.length > MAX_LISTED_MODELS
      ? models.map((m) => paragraph(`${m.name}: ${m.bounds}`, reading)).join('\n')
      : '',
    ...failureTexts(models, { colors, reading, verbose }),
    verdictText(conformVerdict(report), { colors, reading }),
  ]);
}

/** The report of each failure. A bug that several models find is told once, unless `verbose`. */
function failureTexts(
  models: readonly ModelReport[],
  { colors, reading, verbose }: Pick<ConformStyle, 'colors' | 'reading' | 'verbose'>,
): readonly string[] {
  const failed = models.filter((model) => detailsOf(model) !== '');
  const titleOf = ({ name }: ModelReport): string =>
    models.length > 1 ? `${colors.bold(colors.red(name))}\n` : '';
  if (verbose) return failed.map((model) => titleOf(model) + detailsOf(model).trimEnd());

  return failed
    .filter((model) => isExample(models, model))
    .flatMap((model) => {
      const { others } = sameBug(models, model);
      const more = `The same action differs in ${counted(others.length, 'more model')}; --verbose shows each example.`;
      return [
        titleOf(model) + briefOf(model).trimEnd(),
        others.length === 0 ? '' : paragraph(more, reading),
      ];
    });
}

/** The tables of a run with several models. The verdict says everything about a single one. */
function overview(report: ConformReport, colors: Colors): readonly string[] {
  const { models } = report;
  if (models.length <= 1) return [];
  if (models.length <= MAX_MODEL_ROWS) return [modelTable(report, colors)];

  const passed = models.filter((model) => modelVerdict(model) === 'identical');
  const others = models.filter((model) => modelVerdict(model) !== 'identical');
  return [
    passed.length === 0 ? '' : bindingTable({ ...report, models: passed }, colors),
    others.length === 0 ? '' : modelTable({ ...report, models: others }, colors),
  ];
}

function leftOutText(task: Task): string {
  if (task.mode !== 'replay' || task.leftOut.length === 0) return '';
  return ['Left out:', ...task.leftOut.map(({ path, reason }) => `  ${path}: ${reason}`)].join(
    '\n',
  );
}

/**
 * A table of guards for each protocol with missing coverage, or for all if `tables` is set. The
 * other protocols get one line each.
 */
function coverageText({ coverage = [] }: ConformReport, colors: Colors, tables: boolean): string {
  const seen = coverage.filter((c) => c.full && !tables);
  const missed = coverage.filter((c) => !c.full || tables);
  const lines = seen.map((c) => coverageLine(c.actions, c.protocol, colors)).join('\n');
  return [...missed.map((c) => protocolTable(c, colors)), lines]
    .filter((part) => part !== '')
    .join('\n\n');
}

function modelTable({ models, task }: ConformReport, colors: Colors): string {
  const rows = models.map((model) => {
    const { name, result, walked } = model;
    const { states, transitions, depth, seconds, message = 'it has a gap' } = result;
    const verdict = modelVerdict(model);
    const cells = [
      name,
      wordOf(model),
      grouped(states),
      grouped(transitions),
      String(depth),
      model.cached ? 'cached' : duration(seconds),
    ];
    const how = isWide(model) ? '  wide' : walked === undefined ? '' : '  random walks';
    return { cells, verdict, note: verdict === 'incomplete' ? `  ${message}` : how };
  });
  return table(['model', 'verdict', 'states', stepsOf(task), 'depth', 'time'], rows, colors);
}

/** With more models than this, those that passed share one row per binding. */
const MAX_MODEL_ROWS = 12;

/** One row for each binding, for models that passed. */
function bindingTable({ models, task }: ConformReport, colors: Colors): string {
  const rows = [...groupBy(models, (m) => m.binding)].map(([binding, own]) => {
    const word = [...new Set(own.map(wordOf))].join(', ');
    const seconds = sumOf(own, (m) => (m.cached ? 0 : m.result.seconds));
    const cached = own.filter((m) => m.cached).length;
    const counts = [
      sumOf(own, (m) => m.result.states),
      sumOf(own, (m) => m.result.transitions),
    ].map(grouped);
    const walked = own.filter((m) => m.walked !== undefined).length;
    const notes = { 'by random walks': walked, wide: own.filter(isWide).length, cached };
    const note = Object.entries(notes)
      .map(([what, count]) => (count === 0 ? '' : `  ${count} ${what}`))
      .join('');
    return {
      cells: [binding, word, grouped(own.length), ...counts, duration(seconds)],
      verdict: 'identical',
      note,
    } as const;
  });
  return table(['protocol', 'verdict', 'models', 'states', stepsOf(task), 'time'], rows, colors);
}

function stepsOf({ mode }: Task): string {
  return mode === 'replay' ? 'steps' : 'transitions';
}

interface TableRow {
  readonly cells: readonly string[];
  readonly verdict: ConformVerdict;
  readonly note: string;
}

function table(head: readonly string[], rows: readonly TableRow[], colors: Colors): string {
  const [title = '', ...lines] = alignColumns(
    [head, ...rows.map((r) => r.cells)],
    (column) => column >= 2,
  );
  const paint = { identical: colors.green, divergent: colors.red, incomplete: colors.yellow };
  return [
    colors.bold(title),
    ...rows.map((r, i) => paint[r.verdict](lines[i] ?? '') + r.note),
  ].join('\n');
}

/** A column of the table of actions: a model, or the models of one binding together. */
interface Column {
  readonly title: string;
  readonly models: readonly ModelReport[];
}

/** A line longer than this is hard to read, on any terminal. */
const WIDEST = 100;

/** One column per model if they fit, and otherwise one per binding. */
function columnsOf(models: readonly ModelReport[], left: number, most: number): readonly Column[] {
  const each = models.map((m) => ({ title: m.name, models: [m] }));
  if (each.reduce((width, c) => width + 2 + widthOf(c), left) <= Math.min(most, WIDEST))
    return each;
  return [...groupBy(models, (m) => m.binding)].map(([title, own]) => ({ title, models: own }));
}

function widthOf(column: Column): number {
  return Math.max(column.title.length, 12);
}

/** How often the models of a column took an action. Undefined if they do not have the action. */
function taken({ models }: Column, name: string): number | undefined {
  const counts = models.flatMap((m) => m.result.actions.get(name) ?? []);
  return counts.length === 0 ? undefined : sumOf(counts, (n) => n);
}

/**
 * The table of actions. It warns about actions that were never taken, because they were not
 * compared.
 */
function actionTable(report: ConformReport, most: number, colors: Colors): string {
  const { models, task, verdict } = report;
  // Untaken actions are expected after a divergence and in a replay.
  const quiet = task.mode === 'replay' || verdict === 'divergent';
  const names = [...new Set(models.flatMap((m) => [...m.result.actions.keys()]))];
  if (names.length === 0) return '';
  const left = Math.max('action'.length, ...names.map((n) => n.length));
  const tables = filled(
    columnsOf(models, left, most),
    (column) => 2 + widthOf(column),
    most - left,
  ).map((columns) => {
    const own = names.filter((name) => columns.some((column) => taken(column, name) !== undefined));
    const lines = own.map((name) => {
      const cells = columns.map((column) => {
        const n = taken(column, name);
        return (n === undefined ? '' : grouped(n)).padStart(widthOf(column));
      });
      const line = `${name.padEnd(left)}  ${cells.join('  ')}`;
      const missing = models.every((m) => (m.result.actions.get(name) ?? 0) === 0);
      return missing && !quiet ? colors.yellow(`${line}   never taken`) : line;
    });
    const head = colors.bold(
      `${'action'.padEnd(left)}  ${columns.map((c) => c.title.padStart(widthOf(c))).join('  ')}`,
    );
    return [head, ...lines].join('\n');
  });
  return tables.join('\n\n');
}

/** The maximum number of sequences in the table. */
const SEQUENCES = 40;

/** The minimum width of the column with the steps. */
const MIN_STEPS = 30;

/** Counts the sequences of specification steps that matched a single step of the code. */
function sequenceTable(
  { name, result: { sequences = [] } }: ModelReport,
  columns: number,
  colors: Colors,
): string {
  if (sequences.length === 0) return '';
  const rows = sequences
    .slice(0, SEQUENCES)
    .map((s) => [s.steps.length === 0 ? '(none)' : s.steps.join('; '), grouped(s.count)] as const);
  const head = ['steps of the specification in one step of the code', name] as const;
  const [widest = 0, right = 0] = [0, 1].map((i) =>
    Math.max(...[head, ...rows].map((r) => r[i]?.length ?? 0)),
  );
  const left = Math.min(widest, Math.max(MIN_STEPS, columns - right - 2));
  const line = ([steps, count]: readonly [string, string]): string => {
    const [first = '', ...others] = paragraph(steps, left).split('\n');
    return [
      `${first.padEnd(left)}  ${count.padStart(right)}`,
      ...others.map((more) => `  ${more}`),
    ].join('\n');
  };
  const more = sequences.length - rows.length;
  return [
    colors.bold(line(head)),
    ...rows.map(line),
    ...(more > 0 ? [`and ${grouped(more)} more kinds of sequences`] : []),
  ].join('\n');
}
