/** `lockstep validate` checks that the logs of running servers are a behaviour of the specification. */

import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import { foreignFormats, plainTraceSpecifications, traceSpecifications } from '../../bindings/index.ts';
import { usageError } from '../../checker/index.ts';
import { type ConfiguredChecks, propertyTitle, type Unexplained, type ValidationResult } from '../../runner/index.ts';
import {
  type Colors,
  colorsFor,
  type Finding,
  type GroupReport,
  type LogsRequest,
  type LogsResult,
  NO_EXHIBITS,
  type Place,
  parsePlace,
  problemFinding,
  type Report,
  seeText,
  validateLogs,
} from '../../runner/index-node.ts';
import { counted, duration, grouped, joinBlocks, oneLine, roundSeconds, stopwatch, sumOf } from '../../support/index.ts';
import { shellLine } from '../../support/index-node.ts';
import { statusLine } from '../print/progress.ts';
import { EXIT, type Host } from '../shared/host.ts';
import { jsonOption, libraryOption, threadCount } from '../shared/options.ts';
import { reporterOption, reportOption } from '../shared/reporting.ts';

interface ValidateFlags extends Pick<LogsRequest, 'from' | 'spec' | 'config' | 'library'> {
  readonly workers?: number;
  readonly json?: boolean;
}

export function registerValidate(program: Command, host: Host): void {
  program
    .command('validate')
    .description(
      'Checks that the specification allows the steps recorded in the trace logs of a cluster. Servers write these logs when started with --trace (see docs/trace-log.md). If the check fails, the command prints the first line that the specification does not allow, and the reason.',
    )
    .argument('<logs...>', 'the trace logs, one per server, or a folder of them')
    .option(
      '--from <format>',
      `read another implementation's log format: ${Object.keys(foreignFormats).join(', ')}, or the path of your own reader module (see docs/other-logs.md)`,
    )
    .option('--spec <file>', 'your own specification (default: the specification of the protocol named in the logs)')
    .option('--config <file>', 'the configuration for --spec (default: SPEC.cfg beside the specification)')
    .addOption(libraryOption())
    .option(
      '--workers <n>',
      'number of threads; each consensus group is checked by one thread (default: one per CPU core)',
      threadCount('--workers'),
    )
    .addOption(jsonOption())
    .addOption(reporterOption())
    .addOption(reportOption())
    .action(async (logs: readonly string[], flags: ValidateFlags) => host.exit(await validate(host, logs, flags)));
}

const CODES: Readonly<Record<ValidationResult['verdict'], number>> = {
  explained: EXIT.ok,
  unexplained: EXIT.divergence,
  incomplete: EXIT.incomplete,
};

interface ValidateReport extends LogsResult {
  /** The number of explained actions in all groups. */
  readonly events: number;
  readonly seconds: number;
  /** The command that opens the first unexplained line in the explorer. Undefined if the explorer cannot read these logs. */
  readonly explorer: string | undefined;
  /** The command that repeats the run. */
  readonly command: string;
}

async function validate(host: Host, paths: readonly string[], flags: ValidateFlags): Promise<number> {
  const { io } = host;
  if (flags.from !== undefined && flags.spec !== undefined && flags.from !== flags.spec)
    throw usageError('--from and --spec both name the specification; give your own module to --from');
  const seconds = stopwatch();
  const explained: number[] = [];
  const line = statusLine(io, () => {
    const total = sumOf(explained, Number);
    return [counted(total, 'action'), `${grouped(total / Math.max(seconds(), 0.001))}/s`];
  });
  const result = await validateLogs({
    ...flags,
    cwd: io.cwd,
    paths,
    traceSpecifications: flags.config === undefined ? traceSpecifications : plainTraceSpecifications,
    foreignFormats,
    workers: flags.workers ?? availableParallelism(),
    onProgress(events, group) {
      explained[group] = events;
      line.update();
    },
    interrupted: () => io.interrupted(),
  }).finally(line.end);
  const isShown = result.verdict === 'unexplained' && flags.spec === undefined && flags.from === undefined;
  const explorer = isShown ? shellLine(['explore', ...paths, '--open']) : undefined;
  const report = { ...result, events: sumOf(result.groups, (g) => g.events), seconds: seconds(), explorer, command: shellLine(host.argv) };
  for (const text of new Set(result.groups.flatMap(({ warnings }) => warnings))) io.err(`Warning: ${text}\n`);
  host.report(validateReport(report));
  io.out(flags.json === true ? `${JSON.stringify(validateDocument(report))}\n` : validateText(report, colorsFor(io.colors)));
  return firstUnexplained(report)?.violated === undefined ? CODES[report.verdict] : EXIT.safety;
}

/** The first unexplained line, from the first group that has one. */
function firstUnexplained({ groups }: ValidateReport): Unexplained | undefined {
  return groups.find(({ at }) => at !== undefined)?.at;
}

function notesOf({ groups, notes = [] }: ValidateReport): readonly string[] {
  return [...notes, ...new Set(groups.flatMap((group) => group.notes))];
}

function validateDocument(report: ValidateReport): unknown {
  const { verdict, message, protocol, processes, spec, groups, seconds, command, explorer } = report;
  const at = firstUnexplained(report);
  const unknown = groups.find((g) => g.unknown !== undefined)?.unknown;
  const notes = notesOf(report);
  return {
    verdict,
    events: report.events,
    seconds: roundSeconds(seconds),
    message,
    at,
    unknown,
    properties: verdict === 'explained' ? checksOf(report) : undefined,
    ...(notes.length === 0 ? {} : { notes }),
    protocol,
    processes,
    spec,
    groups: groups.map((g) => ({
      group: g.group,
      verdict: g.verdict,
      events: g.events,
      seconds: roundSeconds(g.seconds),
      message: g.message,
      at: g.at,
      actions: Object.fromEntries(g.actions),
    })),
    explorer,
    command,
  };
}

/** Longer values are truncated. */
const WIDEST = 300;

function cut(text: string): string {
  return text.length <= WIDEST ? text : `${text.slice(0, WIDEST)}... (${grouped(text.length)} characters)`;
}

/** Prints an unexplained line, with the specification's values and false guards. */
function unexplainedText(at: Unexplained, colors: Colors): string {
  const rows = at.differences.map(({ variable, log, spec }) => [
    `  ${colors.bold(oneLine(variable))}`,
    `    log:           ${log === undefined ? 'unchanged' : cut(JSON.stringify(log))}`,
    `    specification: ${spec === undefined ? 'there is no such variable' : cut(spec)}`,
  ]);
  const guards = at.guards.map(({ at: place, text }) => `  ${place}: false here: ${text}`);
  return [`${colors.bold(`${at.file}:${at.line}`)}: ${colors.red(at.action)}`, `  ${cut(at.message)}`, ...rows.flat(), ...guards].join(
    '\n',
  );
}

/** How often each action was taken, in all groups. */
function actionTable({ groups }: ValidateReport, colors: Colors): string {
  const counts = new Map<string, number>();
  for (const { actions } of groups) for (const [name, n] of actions) counts.set(name, (counts.get(name) ?? 0) + n);
  if (counts.size === 0) return '';
  const left = Math.max('action'.length, ...[...counts.keys()].map((name) => name.length));
  const line = (name: string, n: string): string => `${oneLine(name).padEnd(left)}  ${n.padStart(12)}`;
  return [colors.bold(line('action', 'lines')), ...[...counts].map(([name, n]) => line(name, grouped(n)))].join('\n');
}

/** A property counts as checked only if every group has checked it. */
function checksOf({ groups }: ValidateReport): ConfiguredChecks {
  const all = groups.flatMap(({ properties }) => properties ?? []);
  const union = (key: Exclude<keyof ConfiguredChecks, 'isOnlyBehaviour'>): readonly string[] => [
    ...new Set(all.flatMap((one) => one[key])),
  ];
  const notChecked = union('notChecked');
  const checked = union('checked').filter((title) => !notChecked.includes(title));
  return {
    checked,
    notChecked,
    notApplied: union('notApplied'),
    falseAssumptions: union('falseAssumptions'),
    isOnlyBehaviour: all.every((one) => one.isOnlyBehaviour),
  };
}

function checksClaim({ checked, notChecked, notApplied, falseAssumptions, isOnlyBehaviour }: ConfiguredChecks): string {
  const list = (title: string, items: readonly string[]): string => (items.length === 0 ? '' : ` ${title}: ${items.join(', ')}.`);
  const where = isOnlyBehaviour ? 'Checked in its states' : 'Checked in this behaviour, but not in others that may explain the logs too';
  return `${list(where, checked)}${list('False for the constants of the logs', falseAssumptions)}${list('Not checked', notChecked)}${list('Not applied', notApplied)}`;
}

/** The last line, which states the result and the logs that it covers. */
function validateClaim(report: ValidateReport, colors: Colors): string {
  const { verdict, message, processes, spec, groups, seconds } = report;
  const of = processes.length === 0 ? '' : ` of ${oneLine(processes.join(', '))}`;
  const size = `${counted(report.events, 'action')}${of}${groups.length < 2 ? '' : ` in ${groups.length} groups`}`;
  const at = firstUnexplained(report);
  const skips = notesOf(report).length === 0 ? '' : ' Some input was skipped.';
  if (verdict === 'explained')
    return `${colors.green(colors.bold('EXPLAINED'))} The logs are a behaviour of ${spec}: ${size} (${duration(seconds)}).${skips}${checksClaim(checksOf(report))} Anything that the logs do not record was not checked.`;
  if (verdict === 'incomplete') return `${colors.yellow(colors.bold('INCOMPLETE'))} Not fully checked: ${message}; ${size} were explained.`;
  if (at?.violated !== undefined)
    return `${colors.red(colors.bold('VIOLATED'))} A behaviour of ${spec} explains the logs up to ${at.file}:${at.line}, where ${propertyTitle(at.violated)} does not hold.`;
  return `${colors.red(colors.bold('UNEXPLAINED'))} No behaviour of ${spec} explains ${at?.file}:${at?.line}; ${size} before it were explained.`;
}

function validateText(report: ValidateReport, colors: Colors): string {
  const unexplained = report.groups.flatMap(({ at }) => (at === undefined ? [] : [unexplainedText(at, colors)]));
  const notes = notesOf(report).map((note) => `Note: ${note}`);
  const last = [...seeText(report.explorer), `Repeat: ${report.command}`, validateClaim(report, colors)];
  return joinBlocks([...unexplained, actionTable(report, colors), notes, last]);
}

function validateReport(report: ValidateReport): Report {
  return {
    findings: report.groups.map((g) => groupFinding(report, g)),
    claim: validateClaim(report, colorsFor(false)),
    command: report.command,
    exhibits: () => ({
      ...NO_EXHIBITS,
      actions: report.groups.map(({ group, actions }) => ({
        of: report.groups.length === 1 ? `the logs of ${report.processes.join(', ')}` : `group ${group}`,
        actions: [...actions].map(([name, count]) => ({ name, count })),
      })),
    }),
  };
}

function groupFinding(
  { protocol, spec, explorer }: ValidateReport,
  { group, verdict, message, at, unknown, seconds }: GroupReport,
): Finding {
  const of = { suite: `logs of ${protocol}`, name: `group ${group}`, seconds };
  if (verdict === 'explained') return { ...of, verdict: 'passed' };
  if (at === undefined)
    return problemFinding(of, 'error', {
      rule: 'incomplete',
      message: message ?? 'the check is incomplete',
      places: [unknown === undefined ? { file: spec, line: 1 } : { file: unknown.file, line: unknown.line, role: 'log' }],
    });
  const places: readonly Place[] = [
    { file: at.file, line: at.line, role: 'log' },
    ...at.guards.map((g) => ({ ...parsePlace(g.at), role: 'specification' })),
  ];
  return problemFinding(of, 'failed', {
    rule: at.violated === undefined ? 'divergence' : 'safety',
    message: `${at.action}: ${at.message}`,
    places,
    details: unexplainedText(at, colorsFor(false)),
    explorer,
  });
}
