/** What `lockstep conform` found, for programs and for people. */
import type { Relation } from '../../lockstep/binding.ts';
import type { LockstepResult } from '../../lockstep/result.ts';
import type { TraceResult } from '../../replay/index.ts';
import type { SpaceTime } from '../../report/index.ts';
import type { Task } from '../conform/catalogue.ts';
import type { DivergenceDocument, TraceFailureDocument } from '../conform/documents.ts';
import { coverageLine, coverageTable, type ProtocolCoverage } from './coverage.ts';
import { type Colors, counted, duration, grouped, paragraph } from './numbers.ts';

export type { DivergenceDocument };

export type ConformVerdict = LockstepResult['verdict'];

/** One model with its outcome, as plain data: it may come from another thread. */
export interface ModelReport {
  /** `paxos/default`. */
  readonly name: string;
  /** The specification, as the user would type it. */
  readonly spec: string;
  /** The binding's title; its models complete one another. */
  readonly binding: string;
  readonly relation: Relation;
  readonly result: Omit<LockstepResult, 'divergence'>;
  /** Within which bounds the model was checked, in a sentence. */
  readonly bounds: string;
  readonly traces: readonly TraceReport[];
  /** Details of a divergence, for the document. */
  readonly divergence: DivergenceDocument | undefined;
  /** The report of what went wrong, as text. */
  readonly details: string;
  /** The way to a divergence, and the step on which the sides differ, as a diagram. */
  readonly way?: SpaceTime | undefined;
}

/** What came of one trace. */
export interface TraceReport extends Pick<TraceResult, 'name' | 'verdict' | 'steps' | 'message' | 'stateNumber' | 'line'> {
  readonly failure: TraceFailureDocument | undefined;
  /** The report of a failure, as text. Empty after the first few failures of a model. */
  readonly details: string;
}

/** This many failed traces of a model are explained. */
export const EXPLAINED = 10;

/** What went wrong in a model: its first failed traces, and the divergence of the two sides. */
export function detailsOf({ traces, details }: ModelReport): string {
  const failed = traces.filter(({ verdict }) => verdict !== 'identical');
  const shown = failed.slice(0, EXPLAINED).map((trace) => trace.details);
  const more = failed.length - shown.length;
  return [...shown, more > 0 ? `${counted(more, 'more trace')} failed; --json names them all\n` : '', details]
    .filter((part) => part !== '')
    .join('\n');
}

/** All that was run, with the verdict. */
export interface ConformReport {
  readonly verdict: ConformVerdict;
  /** Why it is incomplete. */
  readonly message: string | undefined;
  readonly models: readonly ModelReport[];
  readonly task: Task;
  /** Actions that were not taken in any model, as `paxos: Learn`. */
  readonly never: readonly string[];
  /** Actions that a named model does not take; the verdict is about its other actions. */
  readonly outside?: readonly string[];
  /** What was seen of the actions and guards of each protocol, if they were counted. */
  readonly coverage: readonly ProtocolCoverage[] | undefined;
  /** The command that repeats the run. */
  readonly command: string;
}

/** The verdict on all models together: what was not reached was not compared. */
export function overallVerdict(
  models: readonly ModelReport[],
  never: readonly string[],
  task?: Task,
): { verdict: ConformVerdict; message: string | undefined } {
  // A difference of the two sides counts more than a trace that is wrong.
  const divergent = models.find((m) => m.divergence !== undefined) ?? models.find((m) => m.result.verdict === 'divergent');
  if (divergent !== undefined)
    return {
      verdict: 'divergent',
      message: `${divergent.name}: ${divergent.result.message ?? divergent.divergence?.message}`,
    };
  const incomplete = models.find((m) => m.result.verdict === 'incomplete');
  if (incomplete !== undefined) return { verdict: 'incomplete', message: `${incomplete.name}: ${incomplete.result.message}` };
  const unread = task?.mode === 'replay' ? task.leftOut.find(({ holdsTrace }) => holdsTrace) : undefined;
  if (unread !== undefined) return { verdict: 'incomplete', message: `the trace ${unread.path} was not replayed` };
  if (models.length === 0) return { verdict: 'incomplete', message: 'no model was checked' };
  if (never.length > 0) return { verdict: 'incomplete', message: `never taken, so not compared: ${never.join(', ')}` };
  return { verdict: 'identical', message: undefined };
}

/** The actions that no model of their binding took. */
export function neverTaken(models: readonly ModelReport[]): readonly string[] {
  const out: string[] = [];
  for (const binding of new Set(models.map((m) => m.binding))) {
    const own = models.filter((m) => m.binding === binding);
    const names = new Set(own.flatMap((m) => [...m.result.actions.keys()]));
    for (const name of names) if (own.every((m) => (m.result.actions.get(name) ?? 0) === 0)) out.push(`${binding}: ${name}`);
  }
  return out;
}

export function conformDocument(report: ConformReport): unknown {
  const { verdict, message, models, task, command } = report;
  return {
    verdict,
    models: models.map(({ name, relation, result, bounds, traces, divergence }) => ({
      name,
      bounds,
      ...(relation === 'identical' ? {} : { relation }),
      verdict: result.verdict,
      complete: result.complete,
      states: result.states,
      transitions: result.transitions,
      depth: result.depth,
      actions: Object.fromEntries(result.actions),
      ...(result.sequences === undefined ? {} : { sequences: result.sequences }),
      ...(result.oneWay === undefined ? {} : { oneWay: true }),
      seconds: Math.round(result.seconds * 1000) / 1000,
      ...(result.message === undefined ? {} : { message: result.message }),
      ...(divergence === undefined ? {} : { divergence }),
      ...(traces.length === 0
        ? {}
        : {
            traces: traces.map(({ name: file, verdict, steps, message, stateNumber, line, failure }) => ({
              file,
              verdict,
              steps,
              message: message ?? null,
              stateNumber,
              line,
              ...(failure === undefined ? {} : { failure }),
            })),
          }),
    })),
    ...(message === undefined ? {} : { message }),
    neverTaken: verdict === 'divergent' ? [] : [...report.never, ...(report.outside ?? [])],
    ...(report.coverage === undefined ? {} : { coverage: report.coverage }),
    mode: task.mode,
    ...(task.mode === 'simulate' ? { seed: task.seed, walks: task.walks, walkDepth: task.depth } : {}),
    ...(task.mode === 'replay' ? { leftOut: task.leftOut, generated: task.generated } : {}),
    command,
  };
}

/** How much of a run is told that went well; of any other, everything is. */
export interface ConformStyle {
  readonly colors: Colors;
  /** The width of the terminal. */
  readonly columns: number;
  /** The width of paragraphs; undefined: each is one line. */
  readonly reading?: number | undefined;
  /** Each model with its bounds, and how often each action was taken. */
  readonly verbose: boolean;
  /** Each guard, where they were counted. */
  readonly guards: boolean;
}

/** The summary: what went wrong, the models, the actions, the claim. */
export function conformText(report: ConformReport, { colors, columns, reading, verbose, guards }: ConformStyle): string {
  const { models, command, task } = report;
  const full = verbose || report.verdict !== 'identical';
  const parts = [
    ...models.filter((m) => detailsOf(m) !== '').map((m) => `${colors.bold(colors.red(m.name))}\n${detailsOf(m).trimEnd()}`),
    full || models.length <= MANY ? modelTable(report, colors) : bindingTable(report, colors),
    ...(verbose || (full && task.mode !== 'replay')
      ? [actionTable(report, columns, colors), ...models.map((m) => sequenceTable(m, columns, colors))]
      : []),
    coverageText(report, colors, full || guards),
    outsideText(report),
    leftOutText(task),
    verbose && models.length > FEW ? models.map((m) => paragraph(`${m.name}: ${m.bounds}`, reading)).join('\n') : '',
    `${full ? '' : 'More: --verbose prints each model and action, and --report DIR writes a page.\n'}Repeat: ${command}\n${paragraph(claim(report, colors), reading)}`,
  ];
  return `${parts.filter((p) => p !== '').join('\n\n')}\n`;
}

function leftOutText(task: Task): string {
  if (task.mode !== 'replay' || task.leftOut.length === 0) return '';
  return ['Left out:', ...task.leftOut.map(({ path, reason }) => `  ${path}: ${reason}`)].join('\n');
}

/** The line about the actions outside a named model shows this many names. */
const NAMED = 3;

function outsideText({ outside = [], verdict }: ConformReport): string {
  if (outside.length === 0 || verdict !== 'identical') return '';
  const names = outside.slice(0, NAMED).map((action) => action.slice(action.indexOf(': ') + 2));
  const more = outside.length > NAMED ? ` and ${outside.length - NAMED} more` : '';
  return `Not compared: ${counted(outside.length, 'action')} never taken in this model (${names.join(', ')}${more}).`;
}

/** A table of guards where one was missed, or where it is asked for; else a line of each protocol. */
function coverageText({ coverage = [] }: ConformReport, colors: Colors, tables: boolean): string {
  const [seen, missed] = [coverage.filter((c) => c.full && !tables), coverage.filter((c) => !c.full || tables)];
  const lines = seen.map((c) => coverageLine(c.actions, c.protocol, colors)).join('\n');
  return [...missed.map((c) => coverageTable(c.actions, c.protocol, colors)), lines].filter((part) => part !== '').join('\n\n');
}

function paint(verdict: ConformVerdict, colors: Colors): (text: string) => string {
  return verdict === 'identical' ? colors.green : verdict === 'divergent' ? colors.red : colors.yellow;
}

/** What a verdict without a difference says. */
const WORDS: Readonly<Record<Relation, string>> = { identical: 'identical', refines: 'refines' };

function modelTable({ models, task }: ConformReport, colors: Colors): string {
  const rows = models.map(({ name, relation, result }) => {
    const { verdict, states, transitions, depth, seconds, message } = result;
    const word = verdict === 'identical' ? WORDS[relation] : verdict;
    const cells = [name, word, grouped(states), grouped(transitions), String(depth), duration(seconds)];
    return { cells, verdict, note: verdict === 'incomplete' ? `  ${message}` : '' };
  });
  return table(['model', 'verdict', 'states', stepsOf(task), 'depth', 'time'], rows, colors);
}

/** So many models have a line each. */
const MANY = 12;

/** The models of each binding in one line, where all of them are identical. */
function bindingTable({ models, task }: ConformReport, colors: Colors): string {
  const rows = [...new Set(models.map((m) => m.binding))].map((binding) => {
    const own = models.filter((m) => m.binding === binding);
    const word = WORDS[own[0]?.relation ?? 'identical'];
    const seconds = own.reduce((sum, m) => sum + m.result.seconds, 0);
    const counts = [total(own, (r) => r.states), total(own, (r) => r.transitions)];
    return { cells: [binding, word, grouped(own.length), ...counts, duration(seconds)], verdict: 'identical', note: '' } as const;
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
  const widths = head.map((h, i) => Math.max(h.length, ...rows.map((r) => r.cells[i]?.length ?? 0)));
  const line = (cells: readonly string[]): string =>
    cells.map((c, i) => (i < 2 ? c.padEnd(widths[i] ?? 0) : c.padStart(widths[i] ?? 0))).join('  ');
  return [colors.bold(line(head)), ...rows.map((r) => paint(r.verdict, colors)(line(r.cells)) + r.note)].join('\n');
}

/** A column of the table of actions: a model, or the models of one binding together. */
interface Column {
  readonly title: string;
  readonly models: readonly ModelReport[];
}

/** A line longer than this is hard to read, on any terminal. */
const WIDEST = 100;

/** Model by model if that fits; else those of a binding together: each by itself is in the JSON. */
function columnsOf(models: readonly ModelReport[], left: number, most: number): readonly Column[] {
  const each = models.map((m) => ({ title: m.name, models: [m] }));
  if (each.reduce((width, c) => width + 2 + widthOf(c), left) <= Math.min(most, WIDEST)) return each;
  const bindings = [...new Set(models.map((m) => m.binding))];
  return bindings.map((binding) => ({ title: binding, models: models.filter((m) => m.binding === binding) }));
}

/** The columns that a terminal has room for beside one another; the others stand below them. */
function beside(columns: readonly Column[], room: number): readonly (readonly Column[])[] {
  const tables: Column[][] = [];
  let used = 0;
  for (const column of columns) {
    const width = 2 + widthOf(column);
    const last = tables.at(-1);
    if (last === undefined || used + width > room) {
      tables.push([column]);
      used = width;
    } else {
      last.push(column);
      used += width;
    }
  }
  return tables;
}

function widthOf(column: Column): number {
  return Math.max(column.title.length, 12);
}

/** How often the models of a column took an action; `undefined` if it is none of theirs. */
function taken({ models }: Column, name: string): number | undefined {
  const counts = models.flatMap((m) => m.result.actions.get(name) ?? []);
  return counts.length === 0 ? undefined : counts.reduce((sum, n) => sum + n, 0);
}

/** How often each action was taken, model by model; one that never was is worth a warning, as what it does was not compared. */
function actionTable(report: ConformReport, most: number, colors: Colors): string {
  const { models, never, task, verdict } = report;
  // What a divergence kept the check from reaching is no news, and what a trace does not take neither.
  const quiet = task.mode === 'replay' || verdict === 'divergent';
  const names = [...new Set(models.flatMap((m) => [...m.result.actions.keys()]))];
  if (names.length === 0) return '';
  const left = Math.max('action'.length, ...names.map((n) => n.length));
  const tables = beside(columnsOf(models, left, most), most - left).map((columns) => {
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
    const head = colors.bold(`${'action'.padEnd(left)}  ${columns.map((c) => c.title.padStart(widthOf(c))).join('  ')}`);
    return [head, ...lines].join('\n');
  });
  const warning =
    never.length === 0 || quiet
      ? []
      : ['', `${colors.yellow('Warning')} ${counted(never.length, 'action')} never taken: ${never.join(', ')}. They were not compared.`];
  return [tables.join('\n\n'), ...warning].join('\n');
}

/** So many kinds of sequences are listed. */
const SEQUENCES = 40;

/** So much room have the names of the steps in any case. */
const MIN_STEPS = 30;

/** Which steps of the specification were one step of the code, and how often. */
function sequenceTable({ name, result: { sequences = [] } }: ModelReport, columns: number, colors: Colors): string {
  if (sequences.length === 0) return '';
  const rows = sequences.slice(0, SEQUENCES).map((s) => [s.steps.length === 0 ? '(none)' : s.steps.join('; '), grouped(s.count)] as const);
  const head = ['steps of the specification in one step of the code', name] as const;
  const [widest = 0, right = 0] = [0, 1].map((i) => Math.max(...[head, ...rows].map((r) => r[i]?.length ?? 0)));
  const left = Math.min(widest, Math.max(MIN_STEPS, columns - right - 2));
  const line = ([steps, count]: readonly [string, string]): string => {
    const [first = '', ...others] = paragraph(steps, left).split('\n');
    return [`${first.padEnd(left)}  ${count.padStart(right)}`, ...others.map((more) => `  ${more}`)].join('\n');
  };
  const more = sequences.length - rows.length;
  return [colors.bold(line(head)), ...rows.map(line), ...(more > 0 ? [`and ${grouped(more)} more kinds of sequences`] : [])].join('\n');
}

/** The last line: what was proved, and within which bounds. */
export function claim(report: ConformReport, colors: Colors): string {
  const { verdict, models, message } = report;
  const bounds = boundsOf(models);
  const [states, transitions] = [total(models, (r) => r.states), total(models, (r) => r.transitions)];
  if (verdict === 'divergent') {
    const oneWay = models.find((m) => m.result.verdict === 'divergent')?.relation === 'refines';
    const sides = oneWay ? 'The code does not refine the specification' : 'Specification and code differ';
    const what = models.some((m) => m.divergence !== undefined) ? sides : 'A trace is not a behaviour of specification and code';
    return `${colors.red(colors.bold('DIVERGENT'))} ${what}: ${message}.`;
  }
  if (verdict === 'incomplete')
    return `${colors.yellow(colors.bold('INCOMPLETE'))} Not proved: ${message}; ${states} states and ${transitions} transitions compared without a difference. ${bounds}`;
  const groups = [
    models.filter((m) => m.relation === 'identical'),
    models.filter((m) => m.relation === 'refines' && m.result.oneWay === undefined),
    models.filter((m) => m.relation === 'refines' && m.result.oneWay === true),
  ];
  const shown = groups.flatMap((own) => {
    const [first] = own;
    return first === undefined
      ? []
      : [`${colors.green(colors.bold(WORDS[first.relation].toUpperCase()))} ${shownText(first, own, report.task)}`];
  });
  return [...shown, bounds].join(' ');
}

/** Of so many models the last line repeats names and bounds. */
const FEW = 4;

/** The bounds of a few models; of many, how they are to be seen. */
function boundsOf(models: readonly ModelReport[]): string {
  const [first] = models;
  if (models.length === 1) return first?.bounds ?? '';
  if (models.length <= FEW) return models.map((m) => `${m.name}: ${m.bounds}`).join(' ');
  return `--verbose prints the bounds of each model. To check one model, add --model ${first?.name ?? ''}`;
}

/** The names of a few models; of many, how many of each protocol. */
function namesOf(models: readonly ModelReport[]): string {
  if (models.length <= FEW) return models.map((m) => m.name).join(', ');
  const titles = [...new Set(models.map((m) => m.binding))];
  return titles.map((title) => `${title} (${counted(models.filter((m) => m.binding === title).length, 'model')})`).join(', ');
}

function total(models: readonly ModelReport[], f: (r: ModelReport['result']) => number): string {
  return grouped(models.reduce((s, m) => s + f(m.result), 0));
}

/** What was shown of models that are compared in the same way, as the first of them is. */
function shownText({ relation, result: { oneWay } }: ModelReport, models: readonly ModelReport[], task: Task): string {
  const names = namesOf(models);
  const [states, steps] = [total(models, (r) => r.states), total(models, (r) => r.transitions)];
  const composite = relation === 'refines';
  const owed = oneWay === true ? '' : ' and skips none that it owes';
  const limit =
    oneWay === true ? ' One way only: the binding does not say which steps the code owes, so a skipped step is no difference.' : '';
  switch (task.mode) {
    case 'exhaustive':
      return composite
        ? `Proved for ${names}: every step of the code is a sequence of steps of the specification${owed}, in all ${states} reachable states, ${steps} steps of the code.${limit}`
        : `Proved for ${names}: specification and code take the same steps in all ${states} reachable states, ${steps} transitions.`;
    case 'simulate': {
      const walks = `${counted(task.walks, 'random walk')} of up to ${counted(task.depth, 'step')} on ${names} (seed ${task.seed}), ${states} states`;
      return composite
        ? `In ${walks}, every step of the code was a sequence of steps of the specification${owed}, ${steps} steps of the code. Nothing is proved of what the walks did not reach.${limit}`
        : `No difference in ${walks} and ${steps} transitions. Nothing is proved of what the walks did not reach.`;
    }
    case 'replay': {
      const { generated, leftOut } = task;
      const seed = generated?.seed === undefined ? '' : ` (seed ${generated.seed})`;
      const from = generated === undefined ? '' : ` from ${generated.engine} ${generated.version}${seed}`;
      const left = leftOut.length === 0 ? '' : ` (${counted(leftOut.length, 'other file')} left out)`;
      const traces = `${counted(
        models.reduce((sum, m) => sum + m.traces.length, 0),
        'trace',
      )}${from}, ${steps} step${steps === '1' ? '' : 's'}${left}`;
      return composite
        ? `${traces}: every step of the code is a sequence of steps of the specification${owed}, for ${names}. Nothing is proved of other behaviours.${limit}`
        : `${traces}: behaviours of both specification and code, for ${names}. Nothing is proved of other behaviours.`;
    }
  }
}
