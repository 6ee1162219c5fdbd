/** Prints the result of `lockstep mutate` as text and as JSON, and converts it into findings. */

import type { MutantReport } from '../../mutation/index.ts';
import {
  functionOf,
  type GeneratedMutant,
  type MutationResult,
} from '../../mutation/index-node.ts';
import { bound, caveatNotes, fact, type Verdict, verdictText } from '../../runner/index.ts';
import {
  type Colors,
  type Finding,
  NO_EXHIBITS,
  problemFinding,
  type Report,
  seeText,
} from '../../runner/index-node.ts';
import {
  alignColumns,
  counted,
  EXIT,
  groupBy,
  joinBlocks,
  roundSeconds,
} from '../../support/index.ts';
import type { PageStyle } from '../shared/page-style.ts';
import { paragraph } from './layout.ts';
import {
  type Assessed,
  isFalseAlarm,
  isMissed,
  type Judged,
  judgedFields,
  mutationVerdict,
  type Untried,
} from './mutation-verdict.ts';

/**
 * A run on code. Its reports leave out the generated mutants that cannot be loaded, which
 * `noProgram` counts.
 */
export interface CodeRun extends MutationResult, Judged {
  readonly noProgram: number;
}

/** The JSON fields that all kinds of mutants have. */
export function mutantDocument(report: MutantReport): object {
  const {
    id,
    title,
    control,
    verdict,
    by = null,
    depth = null,
    models,
    states,
    violation = null,
    message = null,
  } = report;
  const outcome = {
    verdict,
    by,
    depth,
    models,
    states,
    violation,
    seconds: roundSeconds(report.seconds),
    message,
  };
  return {
    id,
    title,
    control,
    ...outcome,
    reason: report.reason,
    explorer: report.explorer,
    cached: report.cached,
  };
}

export function mutationDocument(run: CodeRun): object {
  const { reports, seconds, command, minScore } = run;
  const mutants = reports.map(mutantDocument);
  return {
    ...judgedFields(assessed(run)),
    mutants,
    notes: run.notes?.length ? run.notes : undefined,
    minScore,
    seconds: roundSeconds(seconds),
    command,
  };
}

/** The text report: a table, remarks on unexpected results, and the verdict. */
export function mutationText(run: CodeRun, style: PageStyle): string {
  const { reports } = run;
  const table = paintedTable(mutationTable(reports, style.columns), reports, style.colors);
  const words = reports.flatMap((r) => [
    ...remark(r),
    ...(remark(r).length === 0 ? [] : seeText(r.explorer)),
  ]);
  return joinBlocks([table, words, run.notes ?? [], verdictText(codeVerdict(run), style)]);
}

/**
 * The header, and a row for each mutant. On a narrow terminal, the last two columns move below the
 * bug's title.
 */
function mutationTable(reports: readonly MutantReport[], columns: number): readonly string[] {
  const head = ['mutant', 'bug', 'verdict', 'depth', 'by', 'then breaks'];
  const rows = reports.map((r) => [
    r.id,
    r.title,
    `${r.verdict}${r.cached ? ' (cached)' : ''}`,
    r.depth === undefined ? '' : String(r.depth),
    r.by ?? '',
    r.violation === undefined
      ? ''
      : `${r.violation.property} after ${counted(r.violation.depth, 'step')}`,
  ]);
  const widths = head.map((h, column) =>
    Math.max(h.length, ...rows.map((row) => row[column]?.length ?? 0)),
  );
  const total = widths.reduce((sum, width) => sum + width + 2, -2);
  if (total <= columns) return alignColumns([head, ...rows], () => false);
  const [first = 0, title = 0, verdict = 0, depth = 0] = widths;
  const bug = Math.min(title, Math.max(20, columns - first - verdict - depth - 6));
  const indent = ' '.repeat(first + 2);
  return [head, ...rows].map(
    ([id = '', what = '', outcome = '', steps = '', by = '', then = ''], i) => {
      const [shown = '', ...rest] = paragraph(what, bug).split('\n');
      const more =
        i === 0
          ? ''
          : [by, then === '' ? '' : `then breaks ${then}`].filter((part) => part !== '').join('; ');
      const below =
        more === '' ? [] : paragraph(more, Math.max(20, columns - indent.length)).split('\n');
      const line =
        `${id.padEnd(first)}  ${shown.padEnd(bug)}  ${outcome.padEnd(verdict)}  ${steps}`.trimEnd();
      return [line, ...rest, ...below].join(`\n${indent}`);
    },
  );
}

/** Colours a header, and the row of each mutant whose verdict is unexpected. */
export function paintedTable(
  [head = '', ...rows]: readonly string[],
  reports: readonly MutantReport[],
  colors: Colors,
): readonly string[] {
  const painted = reports.map((report, i) => {
    const row = rows[i] ?? '';
    if (report.verdict === 'incomplete') return colors.yellow(row);
    return isMissed(report) || isFalseAlarm(report) ? colors.red(row) : row;
  });
  return [colors.bold(head), ...painted];
}

/** The remark on a mutant whose verdict is unexpected. */
function remark(r: MutantReport): readonly string[] {
  if (r.verdict === 'incomplete')
    return [`${r.id} is undecided: ${r.message ?? 'no known reason'}`];
  if (r.verdict === 'survived')
    return [
      `${r.id} survived: the mutated code still takes the same steps as the specification in ${r.models.join(', ')}`,
    ];
  if (isFalseAlarm(r))
    return [`${r.id} is a harmless control, but the check failed: ${r.message ?? ''}`];
  return [];
}

function codeVerdict(run: CodeRun): Verdict {
  return mutationVerdict(assessed(run));
}

function assessed(run: CodeRun): Assessed {
  const { reports, generated, noProgram } = run;
  const models = new Set(reports.flatMap((r) => r.models));
  // Generated mutants include harmless changes, so a survivor is not called a bug.
  const survivors = counted(
    reports.filter(isMissed).length,
    generated.length === 0 ? 'planted bug' : 'change',
  );
  const listed = generated.flatMap(({ accepted = [] }) => accepted);
  return {
    ...run,
    accept: { ...run.accept, untried: [...(run.accept?.untried ?? []), ...listed] },
    untried: untriedOf(run),
    models: [fact('Model', [...models].join(', '))],
    limits: [
      ...caveatNotes(run.limited ?? []),
      bound(
        'Not checked',
        run.files !== undefined && `code outside ${run.files.join(', ')}`,
        noProgram > 0 && `${counted(noProgram, 'mutant')} that cannot be loaded`,
      ),
    ],
    allowsOnlyControls: true,
    survived: `The check misses ${survivors} in the code, within the bounds of these models.`,
  };
}

function untriedOf(run: CodeRun): readonly Untried[] {
  return [
    ...[...untriedByFunction(run)].map(([name, own]) => ({
      name,
      text: `${counted(own.length, 'mutant')} of ${own[0].within} in ${own[0].file}, which no model runs`,
      mutants: own.length,
    })),
    ...(run.foreign ?? []).map((name) => ({
      name,
      text: `the binding ${name}, which runs its code as another program`,
    })),
  ];
}

function generatedById({ generated }: CodeRun): ReadonlyMap<string, GeneratedMutant> {
  return new Map(generated.flatMap(({ all }) => all).map((mutant) => [mutant.id, mutant]));
}

export function generatedDocument(run: CodeRun): object {
  const { reports, noProgram, notes = [] } = run;
  const byId = generatedById(run);
  const mutants = reports.map((report) => {
    const { file, line, before, after, why } = byId.get(report.id) ?? {};
    return { ...mutantDocument(report), file, line, before, after, why };
  });
  const notRun = [...untriedByFunction(run).values()].map((own) => ({
    file: own[0].file,
    function: own[0].within,
    mutants: own.length,
  }));
  const listedButKilled = reports
    .filter((r) => r.verdict === 'killed' && (r.control || r.reason !== undefined))
    .map((r) => r.id);
  return {
    ...mutationDocument(run),
    mutants,
    leftOut: { noProgram, notRun },
    listedButKilled,
    notes,
  };
}

export function generatedText(run: CodeRun, style: PageStyle): string {
  const byId = generatedById(run);
  // The verdict counts the mutants that an interruption has left undecided.
  const remarks = run.reports
    .filter((r) => r.cause !== 'interrupted')
    .flatMap((r) => generatedRemark(r, byId.get(r.id), style.colors));
  return joinBlocks([run.notes ?? [], remarks, verdictText(codeVerdict(run), style)]);
}

/** The remark on a generated mutant whose verdict is unexpected. */
function generatedRemark(
  report: MutantReport,
  mutant: GeneratedMutant | undefined,
  colors: Colors,
): readonly string[] {
  const { id, title, verdict, control, by = '', message = 'no known reason', reason } = report;
  const lines = (label: string, ...more: readonly string[]): readonly string[] => [
    colors.red(`${label}  ${id}  ${mutant === undefined ? '' : `${mutant.file}:${mutant.line}`}`),
    ...[title, ...more].map((line) => `  ${line}`),
  ];
  if (verdict === 'equivalent') return [];
  if (verdict === 'incomplete') return lines('undecided', message);
  if (verdict === 'survived')
    return reason === undefined ? lines('survived ', by) : lines('known survivor', reason);
  if (reason !== undefined)
    return lines('killed   ', `by ${by}, although it is listed as a known survivor: ${reason}`);
  const because = mutant?.control === true ? [`listed as equivalent: ${mutant.why}`] : [];
  return control ? lines('not equivalent', by, ...because) : [];
}

/** The mutants of the functions that no model runs. */
function untriedByFunction({
  generated,
}: CodeRun): ReadonlyMap<string, readonly [GeneratedMutant, ...GeneratedMutant[]]> {
  return groupBy(
    generated.flatMap(({ elsewhere }) => elsewhere),
    functionOf,
  );
}

/** A bug passes if it is killed, and a control passes if it is not. */
export function mutationReport(run: CodeRun): Report {
  const places = new Map(run.places);
  const verdict = codeVerdict(run);
  const finding = (report: MutantReport): Finding => {
    const { id, title, seconds, explorer } = report;
    const of = { suite: 'mutants', name: `${id}: ${title}`, seconds, cached: report.cached };
    const place = places.get(id);
    const problem = {
      message: remark(report).join('\n'),
      places: place === undefined ? [] : [place],
      explorer,
    };
    if (report.verdict === 'incomplete')
      return problemFinding(of, severityOf(report, run, verdict), {
        rule: 'incomplete',
        ...problem,
      });
    if (report.verdict === 'survived')
      return problemFinding(of, severityOf(report, run, verdict), {
        rule: 'mutant-survived',
        ...problem,
      });
    if (isFalseAlarm(report))
      return problemFinding(of, 'failed', { rule: 'false-alarm', ...problem });
    return { ...of, verdict: 'passed' };
  };
  return reportWith(run, run.reports.map(finding), verdict);
}

/**
 * A mutant that is not killed is only a remark if it is a listed survivor, if the score allows it,
 * or if its gap has an entry of its own.
 */
export function severityOf(
  report: MutantReport,
  { minScore }: Judged,
  { exitCode, gaps }: Verdict,
): 'noted' | 'failed' | 'error' {
  if (report.verdict === 'incomplete')
    return exitCode === EXIT.ok || gaps.some(({ name }) => name === report.id) ? 'noted' : 'error';
  return isMissed(report) && (minScore === undefined || exitCode === EXIT.survived)
    ? 'failed'
    : 'noted';
}

export function reportWith(
  { reports, command, minScore }: Pick<CodeRun, 'reports' | 'command' | 'minScore'>,
  ofMutants: readonly Finding[],
  verdict: Verdict,
): Report {
  const below = problemFinding({ suite: 'mutants', name: 'score', seconds: 0 }, 'failed', {
    rule: 'mutant-survived',
    message: verdict.summary,
  });
  const isBelow = minScore !== undefined && verdict.exitCode === EXIT.survived;
  const findings = isBelow ? [...ofMutants, below] : ofMutants;
  return { findings, verdict, command, exhibits: () => ({ ...NO_EXHIBITS, mutants: reports }) };
}
