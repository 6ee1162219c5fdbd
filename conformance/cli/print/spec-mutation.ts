/** Prints the mutants of a specification as text and as JSON, and converts them into findings. */

import {
  DEADLOCK,
  type Path,
  type PropertyWork,
  type SpecMutant,
  type SpecReport,
  workOf,
} from '../../mutation/index.ts';
import type { SpecResult } from '../../mutation/index-node.ts';
import { bound, boundsFact, fact, verdictText } from '../../runner/index.ts';
import { type Colors, type Finding, problemFinding, type Report } from '../../runner/index-node.ts';
import {
  alignColumns,
  counted,
  duration,
  joinBlocks,
  oneLine,
  roundSeconds,
  truncate,
} from '../../support/index.ts';
import type { PageStyle } from '../shared/page-style.ts';
import { paragraph } from './layout.ts';
import { mutantDocument, paintedTable, reportWith, severityOf } from './mutation.ts';
import {
  type Assessed,
  isMissed,
  type Judged,
  judgedFields,
  mutationVerdict,
} from './mutation-verdict.ts';

type SpecRun = SpecResult & Judged;

interface SpecStyle extends PageStyle {
  readonly wholeStates: boolean;
}

type Row = readonly [mutant: SpecMutant, report: SpecReport];

const TITLE_WIDTH = 64;
/** The changes of one step are cut to this length, unless whole states are printed. */
const STEP_WIDTH = 200;

function rowsOf({ mutants, reports }: SpecResult): readonly Row[] {
  return mutants.flatMap((mutant, i) =>
    reports[i] === undefined ? [] : [[mutant, reports[i]] as const],
  );
}

export function specDocument(run: SpecRun): object {
  const { reports, models, properties, hasTable, notes, seconds, command } = run;
  const mutants = rowsOf(run).map(([{ kind, text, file, line, column }, report]) => {
    const { noticedBy, isExhaustive, path = null } = report;
    const guard = kind === 'guard' ? text : undefined;
    return {
      ...mutantDocument(report),
      noticedBy,
      isExhaustive,
      path,
      kind,
      text,
      guard,
      file,
      line,
      column,
    };
  });
  const summary = {
    hasTable,
    properties: workOf(properties, reports),
    leftOut: leftOut(run),
    notes,
  };
  return {
    ...judgedFields(assessed(run)),
    ...summary,
    models,
    mutants,
    seconds: roundSeconds(seconds),
    command,
  };
}

export function specText(run: SpecRun, style: SpecStyle): string {
  const { colors } = style;
  const rows = rowsOf(run);
  const work = workOf(run.properties, run.reports);
  const sentences = (lines: readonly string[]): readonly string[] =>
    lines.map((line) => paragraph(oneLine(line), style.reading));
  return joinBlocks([
    mutantTable(run, run.hasTable ? work : [], colors),
    ...rows.map((row) => remark(row, style, colors)),
    rows.length === 0 ? [] : propertyTable(work, run.hasTable, colors),
    sentences([...idleText(run, work), ...run.notes, ...leftOut(run)]),
    verdictText(mutationVerdict(assessed(run)), style),
  ]);
}

/** A, B, ..., Z, AA, AB, ... */
function letterOf(n: number): string {
  return (n < 26 ? '' : letterOf(Math.floor(n / 26) - 1)) + String.fromCharCode(65 + (n % 26));
}

/** A row for each mutant, and a column for each property. */
function mutantTable(
  run: SpecRun,
  work: readonly PropertyWork[],
  colors: Colors,
): readonly string[] {
  const rows = rowsOf(run);
  if (rows.length === 0) return [];
  const hasOneFile = rows.every(([{ file }]) => file === rows[0]?.[0].file);
  const cells = rows.map(([{ module, line, title }, report]) => [
    hasOneFile ? String(line) : `${module}:${line}`,
    truncate(oneLine(title), TITLE_WIDTH),
    ...work.map(({ name }) => cellText(report, name)),
    `${resultText(report)}${report.cached ? ' (cached)' : ''}`,
  ]);
  const head = ['line', 'mutant', ...work.map((_, n) => letterOf(n)), 'result'];
  const lines = alignColumns([head, ...cells], (column) => column > 1 && column < 2 + work.length);
  const legend = [
    `${work.map(({ name }, n) => `${letterOf(n)}: ${name}`).join(', ')}.`,
    'A number gives the steps to a violation of that property; "." means that it holds, and "?" that the search ended early.',
  ];
  return [...paintedTable(lines, run.reports, colors), ...(work.length === 0 ? [] : legend)];
}

function cellText({ noticedBy, isExhaustive }: SpecReport, property: string): string {
  if (Object.hasOwn(noticedBy, property)) return String(noticedBy[property]);
  return isExhaustive ? '.' : '?';
}

function resultText({ verdict, by, depth = 0, reason }: SpecReport): string {
  if (verdict === 'killed')
    return `killed by ${by} ${depth === 0 ? 'in an initial state' : `after ${counted(depth, 'step')}`}`;
  if (verdict === 'survived' && reason !== undefined) return 'survived, as accepted';
  return verdict === 'incomplete' ? 'undecided' : verdict;
}

/** The block on a survivor, or on a mutant that is accepted as a survivor but is none. */
function remark([mutant, report]: Row, style: SpecStyle, colors: Colors): readonly string[] {
  const { verdict, reason } = report;
  const heading = (label: string): string =>
    `${label}  ${oneLine(`${mutant.file}:${mutant.line}`)}  ${oneLine(mutant.title)}  (${mutant.id})`;
  if (verdict === 'incomplete' || (verdict !== 'survived' && reason === undefined)) return [];
  if (verdict !== 'survived')
    return [heading(verdict), '  It is listed as a survivor. Remove it from the list.'];
  if (reason !== undefined) return [heading('accepted'), `  ${oneLine(reason)}`];
  return [
    colors.red(heading('survived')),
    ...survivorLines(report, style.wholeStates).map((line) => `  ${line}`),
  ];
}

const SHOWN: Readonly<Record<Path['shows'], readonly [ofStep: string, ofInitialState: string]>> = {
  state: [
    'Only the mutant reaches the last state of this path:',
    'Only the mutant has this state, which is initial:',
  ],
  step: [
    'It reaches no new state, but only the mutant takes the last step of this path:',
    'It reaches no new state, but only the mutant starts in this one:',
  ],
  lost: [
    'It reaches no new state, and it lacks the last step of this path:',
    'It reaches no new state, and it lacks this initial state:',
  ],
  behaviour: ['Only the mutant allows this behaviour:', 'Only the mutant allows this behaviour:'],
};

function survivorLines(
  { by = '', path, models }: SpecReport,
  wholeStates: boolean,
): readonly string[] {
  const verdict = `${by.charAt(0).toUpperCase()}${by.slice(1)}.`;
  if (path === undefined) return [verdict];
  const { shows, steps, loop, model } = path;
  const lines = steps.flatMap(({ action, changes, state }, n) => {
    const label = action ?? 'initial state';
    const values = Object.entries(state).map(([name, value]) => `${name} = ${value}`);
    if (wholeStates) return values.map((value, i) => [i === 0 ? label : '', value]);
    const row = (name: string, parts: readonly string[]): readonly string[] => [
      truncate(name, TITLE_WIDTH),
      truncate(parts.join(', '), STEP_WIDTH),
    ];
    if (action === null) return [row(label, values)];
    return [
      row(label, changes),
      ...(shows === 'state' && n === steps.length - 1 ? [row('last state', values)] : []),
    ];
  });
  const repeated = steps.length - (loop ?? 0);
  const end =
    repeated === 1
      ? 'The last state repeats for ever.'
      : `The last ${repeated} states repeat for ever.`;
  const where = models.length > 1 ? ` (model ${model})` : '';
  return [
    `${verdict} ${SHOWN[shows][steps.length === 1 ? 1 : 0]}${where}`,
    ...alignColumns(lines, () => false).map((line) => `  ${oneLine(line)}`),
    ...(loop === undefined ? [] : [end]),
  ];
}

function propertyTable(
  work: readonly PropertyWork[],
  hasTable: boolean,
  colors: Colors,
): readonly string[] {
  if (work.length === 0) return [];
  const rows = hasTable
    ? [
        ['', 'property', 'kills', 'alone'],
        ...work.map(({ name, kills, alone }, n) => [
          letterOf(n),
          name,
          String(kills),
          String(alone),
        ]),
      ]
    : [['property', 'kills first'], ...work.map(({ name, kills }) => [name, String(kills)])];
  const [head = '', ...lines] = alignColumns(rows, (column) => column > (hasTable ? 1 : 0));
  return [colors.bold(head), ...lines];
}

/** The sentence on the properties that no mutant violates. */
function idleText(
  { hasTable, reports }: SpecRun,
  work: readonly PropertyWork[],
): readonly string[] {
  const idle = work.filter(({ name, kills }) => kills === 0 && name !== DEADLOCK);
  if (!hasTable || reports.length === 0 || idle.length === 0) return [];
  const unknown = Math.max(...idle.map((property) => property.unknown));
  const caveat =
    unknown === 0
      ? ''
      : `, as far as they were searched: the search of ${counted(unknown, 'mutant')} ended early`;
  return [`No mutant is noticed by ${idle.map(({ name }) => name).join(' or ')}${caveat}.`];
}

/** Sentences on the work that was not done. */
function leftOut(run: SpecRun): readonly string[] {
  const { stop } = run;
  const open = rowsOf(run).filter(([, { verdict }]) => verdict === 'incomplete');
  if (stop === undefined)
    return open.map(
      ([{ file, line, title }, { message }]) => `Left out: ${file}:${line}, ${title}: ${message}.`,
    );
  const what =
    open.length === 0
      ? 'the rest of the table'
      : `the verdict on ${counted(open.length, 'mutant')}, which the table marks as undecided`;
  if (stop.k === 'time')
    return [
      `Left out: ${what}. The time limit of ${duration(stop.seconds)} was reached; --time-limit raises it.`,
    ];
  if (stop.k === 'memory')
    return [`Left out: ${what}. A thread ran out of memory; --max-states shortens the searches.`];
  return [
    run.reports.length === 0
      ? 'The run was interrupted.'
      : `Left out: ${what}. The run was interrupted.`,
  ];
}

function assessed(run: SpecRun): Assessed {
  const { reports, models } = run;
  const survivors = reports.filter(isMissed);
  const where = survivors.some((r) => r.isExhaustive) ? '' : ' in the states that were searched';
  const [only] = models.length === 1 ? models : [];
  const limits = new Set(models.flatMap(({ unproved }) => unproved ?? []));
  return {
    ...run,
    isInterrupted: run.isInterrupted === true || run.stop?.k === 'interrupted',
    isStopped: run.stop !== undefined,
    models: [
      fact('Model', only?.name ?? counted(models.length, 'model')),
      boundsFact(only?.bounds),
      bound(
        'Limits',
        ...limits,
        limits.size > 0 &&
          'a mutant that counts as equivalent may differ in steps that were not tried',
      ),
    ],
    survived: `No property notices ${counted(survivors.length, 'change')} to the specification${where}.`,
  };
}

/** A mutant passes if it is killed or equivalent. */
export function specReport(run: SpecRun): Report {
  const verdict = mutationVerdict(assessed(run));
  const findings = rowsOf(run).map(
    ([{ id, title, module, file, line, column }, report]): Finding => {
      const of = {
        suite: module,
        name: `${id}: ${title}`,
        seconds: report.seconds,
        cached: report.cached,
      };
      const places = [{ file, line, column }];
      if (report.verdict === 'incomplete')
        return problemFinding(of, severityOf(report, run, verdict), {
          rule: 'incomplete',
          message: `${title} is undecided: ${report.message}`,
          places,
        });
      if (report.verdict !== 'survived') return { ...of, verdict: 'passed' };
      const problem = {
        message: `${title}: ${report.reason ?? report.by}`,
        places,
        details: survivorLines(report, false).join('\n'),
      };
      return problemFinding(of, severityOf(report, run, verdict), {
        rule: 'mutant-survived',
        ...problem,
      });
    },
  );
  return reportWith(run, findings, verdict);
}
