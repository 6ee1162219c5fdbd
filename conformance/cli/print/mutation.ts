/** Prints the result of `lockstep mutate` as text and as JSON, and converts it into findings. */

import { type MutantReport, type MutationVerdict, scoreOf } from '../../mutation/index.ts';
import type { GeneratedMutant, MutationResult } from '../../mutation/index-node.ts';
import {
  type Colors,
  cachedText,
  type Finding,
  NO_EXHIBITS,
  type Place,
  problemFinding,
  type Report,
  seeText,
} from '../../runner/index-node.ts';
import { counted, duration, groupBy, INTERRUPTED, joinBlocks, roundSeconds, sumOf } from '../../support/index.ts';
import { type PageStyle, paragraph } from './layout.ts';

/** The JSON document. @param extra returns further fields for a mutant */
export function mutationDocument(
  verdict: MutationVerdict,
  reports: readonly MutantReport[],
  { seconds, command, minScore }: Pick<MutationTextOptions, 'seconds' | 'command' | 'minScore'>,
  extra: (id: string) => object | undefined = () => undefined,
): object {
  const mutants = reports.map((r) => {
    const { id, title, control, by = null, depth = null, models, states, violation = null, message = null, reason, explorer } = r;
    const outcome = { verdict: r.verdict, by, depth, models, states, violation, seconds: roundSeconds(r.seconds), message };
    return { id, title, control, ...outcome, reason, explorer, cached: r.cached, ...extra(id) };
  });
  return { verdict, mutants, score: scoreOf(reports) ?? null, minScore, seconds: roundSeconds(seconds), command };
}

/** The last lines: the score if one is required, the command that repeats the run, and the claim. */
function closing(claimed: string, reports: readonly MutantReport[], options: MutationTextOptions): readonly string[] {
  const { command, seconds, reading, minScore } = options;
  const score = scoreOf(reports);
  const required =
    score === undefined || minScore === undefined
      ? []
      : [`Score: ${score}%, which ${score >= minScore ? 'reaches' : 'is below'} the required ${minScore}%.`];
  return [...required, `Repeat: ${command}`, paragraph(`${claimed}${cachedText(reports, 'mutant')} (${duration(seconds)})`, reading)];
}

interface MutationTextOptions extends PageStyle {
  readonly seconds: number;
  readonly command: string;
  readonly minScore?: number | undefined;
}

/** The text report: a table, remarks on unexpected verdicts, and the claim. */
export function mutationText(verdict: MutationVerdict, reports: readonly MutantReport[], options: MutationTextOptions): string {
  const { colors, columns } = options;
  const [head = '', ...rows] = mutationTable(reports, columns);
  const table = [colors.bold(head), ...rows.map((row, i) => paint(reports[i], colors)(row))];
  const words = reports.flatMap((r) => [...remark(r), ...(remark(r).length === 0 ? [] : seeText(r.explorer))]);
  return joinBlocks([table, words, closing(claim(verdict, reports), reports, options)]);
}

/** The header, and a row for each mutant. On a narrow terminal, the last two columns move below the bug's title. */
function mutationTable(reports: readonly MutantReport[], columns: number): readonly string[] {
  const head = ['mutant', 'bug', 'verdict', 'depth', 'by', 'then breaks'];
  const rows = reports.map((r) => [
    r.id,
    r.title,
    `${r.verdict}${r.cached ? ' (cached)' : ''}`,
    r.depth === undefined ? '' : String(r.depth),
    r.by ?? '',
    violationText(r),
  ]);
  const widths = head.map((h, column) => Math.max(h.length, ...rows.map((row) => row[column]?.length ?? 0)));
  const line = (cells: readonly string[], room: readonly number[]): string =>
    cells
      .map((cell, column) => cell.padEnd(room[column] ?? 0))
      .join('  ')
      .trimEnd();
  const total = widths.reduce((sum, width) => sum + width + 2, -2);
  if (total <= columns) return [head, ...rows].map((row) => line(row, widths));
  const [first = 0, title = 0, verdict = 0, depth = 0] = widths;
  const bug = Math.min(title, Math.max(20, columns - first - verdict - depth - 6));
  const indent = ' '.repeat(first + 2);
  return [head, ...rows].map(([id = '', what = '', outcome = '', steps = '', by = '', then = ''], i) => {
    const [shown = '', ...rest] = paragraph(what, bug).split('\n');
    const more = i === 0 ? '' : [by, then === '' ? '' : `then breaks ${then}`].filter((part) => part !== '').join('; ');
    const below = more === '' ? [] : paragraph(more, Math.max(20, columns - indent.length)).split('\n');
    return [line([id, shown, outcome, steps], [first, bug, verdict, depth]), ...[...rest, ...below].map((text) => indent + text)].join(
      '\n',
    );
  });
}

function violationText(r: MutantReport): string {
  return r.violation === undefined ? '' : `${r.violation.property} after ${counted(r.violation.depth, 'step')}`;
}

function paint(report: MutantReport | undefined, colors: Colors): (text: string) => string {
  if (report === undefined) return (text) => text;
  const { verdict, control } = report;
  if (verdict === 'incomplete') return colors.yellow;
  return verdict === 'survived' || (verdict === 'killed' && control) ? colors.red : (text) => text;
}

/** The remark on a mutant whose verdict is unexpected. */
function remark(r: MutantReport): readonly string[] {
  if (r.verdict === 'incomplete') return [`${r.id} is undecided: ${r.message ?? 'no known reason'}`];
  if (r.verdict === 'survived')
    return [`${r.id} survived: the mutated code still takes the same steps as the specification in ${r.models.join(', ')}`];
  if (r.control && r.verdict === 'killed') return [`${r.id} is a harmless control, but the check failed: ${r.message ?? ''}`];
  return [];
}

function summaryOf(reports: readonly MutantReport[]): { readonly models: string; readonly rest: string } {
  const count = (wanted: MutantReport['verdict']): number => reports.filter((r) => r.verdict === wanted).length;
  const models = [...new Set(reports.flatMap((r) => r.models))].join(', ');
  const rest = `${counted(count('killed'), 'mutant')} killed, ${count('survived')} survived, ${count('equivalent')} equivalent, ${count('incomplete')} undecided`;
  return { models, rest };
}

function claim(verdict: MutationVerdict, reports: readonly MutantReport[]): string {
  const { models, rest } = summaryOf(reports);
  switch (verdict) {
    case 'ok':
      if (reports.some((r) => r.verdict === 'survived'))
        return `Shown: the lockstep check (models ${models}) kills every mutant except the known survivors: ${rest}.`;
      return `Shown: the lockstep check (models ${models}) catches every planted bug and accepts every control: ${rest}.`;
    case 'survived':
      return `Not shown: the models ${models} miss a bug within their bounds: ${rest}.`;
    case 'false-alarm':
      return `Not shown: the check rejects a harmless change: ${rest}.`;
    case 'incomplete':
      return reports.length === 0 ? 'Not shown: nothing ran.' : `Not shown: the run did not decide every mutant: ${rest}.`;
  }
}

export function generatedText(
  verdict: MutationVerdict,
  all: readonly MutantReport[],
  selections: MutationResult['generated'],
  options: MutationTextOptions & { readonly json: boolean; readonly notes?: MutationResult['notes'] },
): string {
  const mutants = new Map(selections.flatMap((s) => s.all).map((m) => [m.id, m]));
  const reports = all.filter((r) => r.unloadable !== true);
  const { notes = [] } = options;
  const leftOut = {
    noProgram: all.length - reports.length,
    notRun: functionsOf(selections.flatMap((s) => s.elsewhere)),
  };
  if (options.json) {
    const document = mutationDocument(verdict, reports, options, (id) => {
      const { file, line, before, after, why } = mutants.get(id) ?? {};
      return { file, line, before, after, why };
    });
    const listedButKilled = reports.filter((r) => r.verdict === 'killed' && (r.control || r.reason !== undefined)).map((r) => r.id);
    return `${JSON.stringify({ ...document, leftOut, listedButKilled, notes })}\n`;
  }
  // The claim counts the mutants that an interruption has left undecided.
  const remarks = reports
    .filter((r) => r.message !== INTERRUPTED)
    .flatMap((report) => generatedRemark(report, mutants.get(report.id), options.colors));
  return joinBlocks([remarks, leftOutText(leftOut), notes, closing(generatedClaim(verdict, reports), reports, options)]);
}

/** Generated mutants include harmless changes, so a survivor is not called a bug. */
function generatedClaim(verdict: MutationVerdict, reports: readonly MutantReport[]): string {
  const { models, rest } = summaryOf(reports);
  const counts = `${rest}; score ${scoreOf(reports) ?? 100}%`;
  if (verdict === 'survived') return `Not shown: some mutants pass the lockstep check (models ${models}): ${counts}.`;
  if (verdict !== 'ok' || reports.some((r) => r.verdict !== 'killed')) return claim(verdict, reports);
  return `Shown: the lockstep check (models ${models}) kills every mutant that was tried: ${counts}.`;
}

/** The remark on a generated mutant whose verdict is unexpected. */
function generatedRemark(report: MutantReport, mutant: GeneratedMutant | undefined, colors: Colors): readonly string[] {
  const { id, title, verdict, control, by = '', message = 'no known reason', reason } = report;
  const lines = (label: string, ...more: readonly string[]): readonly string[] => [
    colors.red(`${label}  ${id}  ${mutant === undefined ? '' : `${mutant.file}:${mutant.line}`}`),
    ...[title, ...more].map((line) => `  ${line}`),
  ];
  if (verdict === 'equivalent') return [];
  if (verdict === 'incomplete') return lines('undecided', message);
  if (verdict === 'survived') return reason === undefined ? lines('survived ', by) : lines('known survivor', reason);
  if (reason !== undefined) return lines('killed   ', `by ${by}, although it is listed as a known survivor: ${reason}`);
  const because = mutant?.control === true ? [`listed as equivalent: ${mutant.why}`] : [];
  return control ? lines('not equivalent', by, ...because) : [];
}

/** The generated mutants that were not judged. */
interface LeftOut {
  /** The number of mutants that cannot be loaded. */
  readonly noProgram: number;
  /** The functions that no model runs. */
  readonly notRun: readonly { readonly file: string; readonly function: string; readonly mutants: number }[];
}

function functionsOf(mutants: readonly GeneratedMutant[]): LeftOut['notRun'] {
  const functions = groupBy(mutants, ({ file, within }) => `${file} ${within}`);
  return [...functions.values()].map((own) => ({ file: own[0].file, function: own[0].within, mutants: own.length }));
}

function leftOutText({ noProgram, notRun }: LeftOut): string {
  const files = groupBy(notRun, ({ file }) => file);
  const count = sumOf(notRun, (f) => f.mutants);
  return [
    ...(noProgram === 0 ? [] : [`Left out: ${counted(noProgram, 'mutant')} that do not load.`]),
    ...(count === 0 ? [] : [`Left out: ${counted(count, 'mutant')} in functions that no model runs:`]),
    ...[...files].map(([file, own]) => `  ${file}: ${own.map((f) => f.function).join(', ')}`),
  ].join('\n');
}

/** A bug passes if it is killed, and a control passes if it is not. @param placeOf gives the location of a mutant */
export function mutationReport(
  verdict: MutationVerdict,
  reports: readonly MutantReport[],
  command: string,
  placeOf: (id: string) => Place | undefined,
): Report {
  const finding = (report: MutantReport): Finding => {
    const { id, title, control, seconds, explorer } = report;
    const of = { suite: 'mutants', name: `${id}: ${title}`, seconds, cached: report.cached };
    const place = placeOf(id);
    const problem = { message: remark(report).join('\n'), places: place === undefined ? [] : [place], explorer };
    if (report.verdict === 'incomplete') return problemFinding(of, 'error', { rule: 'incomplete', ...problem });
    if (report.verdict === 'survived') return problemFinding(of, 'failed', { rule: 'mutant-survived', ...problem });
    if (control && report.verdict === 'killed') return problemFinding(of, 'failed', { rule: 'false-alarm', ...problem });
    return { ...of, verdict: 'passed' };
  };
  return {
    findings: reports.map(finding),
    claim: `${claim(verdict, reports)}${cachedText(reports, 'mutant')}`,
    command,
    exhibits: () => ({ ...NO_EXHIBITS, mutants: reports }),
  };
}
