/** `lockstep validate`: the logs of running servers are a behaviour of the specification. */

import { availableParallelism } from 'node:os';
import { join, relative } from 'node:path';
import type { Command } from 'commander';
import { foreignFormats, traceSpecifications } from '../../bindings/traces.ts';
import { usageError } from '../../checker/common/errors.ts';
import { loadModule } from '../../checker/index.ts';
import { workInThreads } from '../../engines/threads.ts';
import { packageRoot } from '../../project/folder.ts';
import { findSpec } from '../../project/spec-files.ts';
import { type Colors, colorsFor } from '../../report/colors.ts';
import { type Finding, NO_EXHIBITS, type Place, problemFinding, type Report, seeText } from '../../report/finding.ts';
import { oneLine, shellLine } from '../../text/escape.ts';
import { counted, duration, grouped } from '../../text/numbers.ts';
import {
  findLogs,
  type GroupJob,
  type GroupReport,
  isEmpty,
  openForeign,
  openLog,
  skippedFiles,
  validateGroup,
} from '../../validate/files-node.ts';
import { foreignConstants, processesIn } from '../../validate/foreign.ts';
import { commonHeader } from '../../validate/log.ts';
import type { Unexplained, ValidationResult } from '../../validate/result.ts';
import { Specification } from '../../validate/specification.ts';
import { type SteadyLine, steadyLine } from '../print/progress.ts';
import { EXIT, type Host, type Io } from '../shared/host.ts';
import { appended, threadCount } from '../shared/options.ts';
import { reporterOption, reportOption } from '../shared/reporting.ts';

interface ValidateFlags {
  readonly from?: string;
  readonly spec?: string;
  readonly config?: string;
  readonly library: readonly string[];
  readonly workers?: number;
  readonly json?: boolean;
}

export function registerValidate(program: Command, host: Host): void {
  program
    .command('validate')
    .description(
      'Looks for a behaviour of the specification that explains the trace logs of all servers in a cluster. Servers write these logs with --trace (see docs/trace-log.md). If no behaviour explains a line, it prints the first such line and what the specification says there.',
    )
    .argument('<logs...>', 'the trace logs, one per server, or a folder of them')
    .option(
      '--from <format>',
      `read the log of another implementation: ${Object.keys(foreignFormats).join(', ')}, or your own module that reads it (see docs/other-logs.md)`,
    )
    .option('--spec <file>', 'your own specification (default: that of the protocol named in the logs)')
    .option('--config <file>', 'its configuration (default: SPEC.cfg beside it)')
    .option('--library <dir>', 'another folder to search for modules; repeatable', appended, [])
    .option(
      '--workers <n>',
      'number of threads, which share the groups of the cluster (default: one per processor)',
      threadCount('--workers'),
    )
    .option('--json', 'print one JSON document on stdout, and everything else on stderr')
    .addOption(reporterOption())
    .addOption(reportOption())
    .action(async (logs: readonly string[], flags: ValidateFlags) => host.exit(await validate(host, logs, flags)));
}

const CODES: Readonly<Record<ValidationResult['verdict'], number>> = {
  explained: EXIT.ok,
  unexplained: EXIT.divergence,
  incomplete: EXIT.incomplete,
};

async function validate(host: Host, paths: readonly string[], flags: ValidateFlags): Promise<number> {
  const { io } = host;
  const started = performance.now();
  const logs = findLogs(io.cwd, paths);
  const empty = logs.find((path) => isEmpty(io.cwd, path));
  if (empty !== undefined) return answer(host, flags, nothingIn(empty, flags, host));
  if (flags.from !== undefined) return validateForeign(host, logs, flags.from, flags);
  const { protocol, groups, processes } = commonHeader(logs.map((path) => openLog(io.cwd, path, 0)));
  const spec = flags.spec ?? ownSpecification(io.cwd, protocol);
  const { config, library } = flags;
  // Either may be a pipe, which has to be read before the threads start.
  findSpec(io.cwd, spec, { library, ...(config === undefined ? {} : { config }) });
  const jobs = groups.map((constants, group) => ({ cwd: io.cwd, logs, spec, config, library, group, constants }));
  const reports = await validateAll(io, jobs, flags.workers ?? availableParallelism());
  const seconds = (performance.now() - started) / 1000;
  const command = shellLine(host.argv);
  const found = overall(reports);
  const isShown = found.verdict === 'unexplained' && flags.spec === undefined;
  const explorer = isShown ? shellLine(['explore', ...paths, '--open']) : undefined;
  return answer(host, flags, {
    ...found,
    protocol,
    processes,
    spec,
    groups: reports,
    notes: skippedFiles(io.cwd, paths),
    seconds,
    explorer,
    command,
  });
}

/** One log, in which all servers of a cluster of another implementation have written. */
async function validateForeign(host: Host, logs: readonly string[], format: string, flags: ValidateFlags): Promise<number> {
  const { io, argv } = host;
  const started = performance.now();
  const [log, ...others] = logs;
  if (log === undefined || others.length > 0) throw usageError('--from takes one log, to which all servers write');
  const known = foreignFormats[format];
  const spec = known === undefined ? format : packaged(io.cwd, known);
  const { config, library } = flags;
  const files = findSpec(io.cwd, spec, { library, ...(config === undefined ? {} : { config }) });
  if (loadModule(files.spec, files.read).lookup('TraceNames') === undefined)
    throw usageError(`${spec} does not define what the lines of a log mean: it lacks TraceNames`);
  const processes = processesIn(new Specification(files, foreignConstants([])), openForeign(io.cwd, log));
  const job = { cwd: io.cwd, logs, spec, config, library, group: 0, constants: foreignConstants(processes), foreign: processes };
  const groups = await validateAll(io, [job], 1);
  const seconds = (performance.now() - started) / 1000;
  return answer(host, flags, { ...overall(groups), protocol: format, processes, spec, groups, seconds, command: shellLine(argv) });
}

/** A server that has written nothing has not started yet. */
function nothingIn(log: string, { spec = '' }: ValidateFlags, { argv }: Host): ValidateReport {
  const message = `${log} is empty`;
  return { verdict: 'incomplete', message, protocol: '', processes: [], spec, groups: [], seconds: 0, command: shellLine(argv) };
}

function answer(host: Host, flags: ValidateFlags, report: ValidateReport): number {
  const { io } = host;
  host.report(validateReport(report));
  io.out(flags.json === true ? `${JSON.stringify(validateDocument(report))}\n` : validateText(report, colorsFor(io.colors)));
  return CODES[report.verdict];
}

/** The specification for the logs of a protocol, as the user would type it. */
function ownSpecification(cwd: string, protocol: string): string {
  const path = traceSpecifications[protocol];
  if (path === undefined) throw usageError(`There is no specification for the logs of ${JSON.stringify(protocol)}; name one with --spec`);
  return packaged(cwd, path);
}

/** A file of the package, as the user would type it. */
function packaged(cwd: string, path: string): string {
  const full = join(packageRoot(), path);
  const near = relative(cwd, full);
  return near.startsWith('..') ? full : near;
}

/** Milliseconds between two reports of progress. */
const LOOK = 50;

/** What is shown while the groups are validated. */
class Board {
  private readonly events: number[];
  private readonly line: SteadyLine;
  private readonly started = performance.now();

  constructor(io: Io, groups: number) {
    this.events = Array.from({ length: groups }, () => 0);
    this.line = steadyLine(io, () => this.text());
  }

  update(job: number, events: number): void {
    this.events[job] = events;
    this.line.update();
  }

  end(): void {
    this.line.end();
  }

  private text(): string {
    const total = this.events.reduce((sum, n) => sum + n, 0);
    const seconds = (performance.now() - this.started) / 1000;
    return `${counted(total, 'action')} · ${grouped(total / Math.max(seconds, 0.001))}/s · ${duration(seconds)}`;
  }
}

/** Does the jobs, so many at a time. @returns the reports in their order @throws TlaError */
export async function validateAll(io: Io, jobs: readonly GroupJob[], workers: number): Promise<readonly GroupReport[]> {
  const board = new Board(io, jobs.length);
  try {
    return await (workers > 1 && jobs.length > 1 ? atOnce(io, jobs, workers, board) : inTurn(io, jobs, board));
  } finally {
    board.end();
  }
}

async function inTurn(io: Io, jobs: readonly GroupJob[], board: Board): Promise<readonly GroupReport[]> {
  const reports: GroupReport[] = [];
  for (const [n, job] of jobs.entries()) {
    let shown = performance.now();
    const report = await validateGroup(job, (events) => {
      if (performance.now() - shown >= LOOK) {
        shown = performance.now();
        board.update(n, events);
      }
      return io.interrupted();
    });
    reports.push(report);
  }
  return reports;
}

async function atOnce(io: Io, jobs: readonly GroupJob[], workers: number, board: Board): Promise<readonly GroupReport[]> {
  const reports = await workInThreads<GroupJob, number, GroupReport>(jobs, {
    module: new URL('../../validate/files-node.ts', import.meta.url),
    size: workers,
    hear: (events, job) => board.update(job, events),
    interrupted: () => io.interrupted(),
  });
  return reports.map((report) => {
    if (report === undefined) throw new Error('a thread ended before it finished');
    return report;
  });
}

export interface ValidateReport {
  readonly verdict: ValidationResult['verdict'];
  /** Why it is incomplete. */
  readonly message: string | undefined;
  readonly protocol: string;
  readonly processes: readonly string[];
  readonly spec: string;
  readonly groups: readonly GroupReport[];
  /** The files that were skipped; each group notes its lines. */
  readonly notes?: readonly string[];
  readonly seconds: number;
  /** The command that opens the first line without an explanation in the explorer; undefined where that does not know these logs. */
  readonly explorer?: string | undefined;
  /** The command that repeats the run. */
  readonly command: string;
}

/** The verdict on all groups together. */
export function overall(groups: readonly GroupReport[]): Pick<ValidateReport, 'verdict' | 'message'> {
  if (groups.some(({ verdict }) => verdict === 'unexplained')) return { verdict: 'unexplained', message: undefined };
  const incomplete = groups.find(({ verdict }) => verdict === 'incomplete');
  if (incomplete === undefined) return { verdict: 'explained', message: undefined };
  const of = groups.length === 1 ? '' : `group ${incomplete.group}: `;
  return { verdict: 'incomplete', message: `${of}${incomplete.message}` };
}

function eventsOf({ groups }: ValidateReport): number {
  return groups.reduce((sum, { events }) => sum + events, 0);
}

/** The first line that is not explained, of the first group that has one. */
export function firstUnexplained({ groups }: ValidateReport): Unexplained | undefined {
  return groups.find(({ at }) => at !== undefined)?.at;
}

function notesOf({ groups, notes = [] }: ValidateReport): readonly string[] {
  return [...notes, ...new Set(groups.flatMap((group) => group.notes))];
}

const rounded = (seconds: number): number => Math.round(seconds * 1000) / 1000;

export function validateDocument(report: ValidateReport): unknown {
  const { verdict, message, protocol, processes, spec, groups, seconds, command, explorer } = report;
  const at = firstUnexplained(report);
  const unknown = groups.find((g) => g.unknown !== undefined)?.unknown;
  const notes = notesOf(report);
  return {
    verdict,
    events: eventsOf(report),
    seconds: rounded(seconds),
    ...(message === undefined ? {} : { message }),
    ...(at === undefined ? {} : { at }),
    ...(unknown === undefined ? {} : { unknown }),
    ...(notes.length === 0 ? {} : { notes }),
    protocol,
    processes,
    spec,
    groups: groups.map((g) => ({
      group: g.group,
      verdict: g.verdict,
      events: g.events,
      seconds: rounded(g.seconds),
      ...(g.message === undefined ? {} : { message: g.message }),
      ...(g.at === undefined ? {} : { at: g.at }),
      actions: Object.fromEntries(g.actions),
    })),
    ...(explorer === undefined ? {} : { explorer }),
    command,
  };
}

/** More than this of a value is not shown. */
const WIDEST = 300;

function cut(text: string): string {
  return text.length <= WIDEST ? text : `${text.slice(0, WIDEST)}... (${grouped(text.length)} characters)`;
}

/** A line that is not explained, with what the specification says there. */
export function unexplainedText(at: Unexplained, colors: Colors): string {
  const rows = at.differences.map(({ variable, log, spec }) => [
    `  ${colors.bold(oneLine(variable))}`,
    `    log:           ${log === undefined ? 'as before' : cut(JSON.stringify(log))}`,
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

/** The last line: what was shown, and of what. */
export function validateClaim(report: ValidateReport, colors: Colors): string {
  const { verdict, message, processes, spec, groups, seconds } = report;
  const of = processes.length === 0 ? '' : ` of ${oneLine(processes.join(', '))}`;
  const size = `${counted(eventsOf(report), 'action')}${of}${groups.length < 2 ? '' : ` in ${groups.length} groups`}`;
  const at = firstUnexplained(report);
  const skips = notesOf(report).length === 0 ? '' : ' Some input was skipped.';
  if (verdict === 'explained')
    return `${colors.green(colors.bold('EXPLAINED'))} The logs are a behaviour of ${spec}: ${size} (${duration(seconds)}).${skips} This shows nothing about what the logs leave out.`;
  if (verdict === 'incomplete') return `${colors.yellow(colors.bold('INCOMPLETE'))} Not shown: ${message}; ${size} were explained.`;
  return `${colors.red(colors.bold('UNEXPLAINED'))} No behaviour of ${spec} explains ${at?.file}:${at?.line}; ${size} before it were explained.`;
}

export function validateText(report: ValidateReport, colors: Colors): string {
  const unexplained = report.groups.flatMap(({ at }) => (at === undefined ? [] : [unexplainedText(at, colors)]));
  const parts = [
    ...unexplained,
    actionTable(report, colors),
    notesOf(report)
      .map((note) => `Note: ${note}`)
      .join('\n'),
    [...seeText(report.explorer), `Repeat: ${report.command}`, validateClaim(report, colors)].join('\n'),
  ];
  return `${parts.filter((p) => p !== '').join('\n\n')}\n`;
}

export function validateReport(report: ValidateReport): Report {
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
  const places: readonly Place[] = [{ file: at.file, line: at.line, role: 'log' }, ...at.guards.map((g) => placeOf(g.at))];
  return problemFinding(of, 'failed', {
    rule: 'divergence',
    message: `${at.action}: ${at.message}`,
    places,
    details: unexplainedText(at, colorsFor(false)),
    explorer,
  });
}

/** `file:line:col` */
function placeOf(text: string): Place {
  const [, file = text, line, column] = /^(.*):(\d+):(\d+)$/s.exec(text) ?? [];
  return { file, line: Number(line), column: Number(column), role: 'specification' };
}
