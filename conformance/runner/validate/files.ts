/**
 * Validates the trace logs in files, with one job for each group of the cluster. Logs are read in
 * pieces, because they may not fit in memory.
 */

import { join, resolve } from 'node:path';
import { loadModule, TlaError, usageError } from '../../checker/index.ts';
import { stopwatch } from '../../support/index.ts';
import {
  answerOf,
  type JobContext,
  type PoolWorker,
  readLines,
  reason,
  runInPool,
} from '../../support/index-node.ts';
import type { Gap } from '../notes/notes.ts';
import { acceptedIn } from '../project/expectation.ts';
import { packageRoot, typedPath } from '../project/folder.ts';
import { findSpec } from '../project/spec-files.ts';
import type { Fields } from '../stateful/contract/contract.ts';
import { type Files, filesOf, findOrdinaryLogs, findTraceLogs, identityOf } from './folders.ts';
import { foreignConstants, processesIn } from './foreign.ts';
import { type Acceptances, fileGaps, gapsOf, separateRunsGap } from './gaps.ts';
import { commonHeader, isHeader, type Log, ProcessLog } from './log.ts';
import { OrdinaryLog, type OrdinaryOptions } from './ordinary.ts';
import type { ValidationResult } from './result.ts';
import { isTraceModule, Specification, type SpecificationFiles } from './specification.ts';
import { type LogSource, objectLines, parsed } from './text/lines.ts';
import { Validator } from './validator.ts';

/**
 * The first line that is not blank. As the first read of a pipe, this also saves its contents for
 * the threads.
 * @throws TlaError `usage`
 */
function firstLine(cwd: string, path: string): string | undefined {
  for (const line of linesOf(cwd, path)) if (line.trim() !== '') return line;
  return undefined;
}

function openLog(cwd: string, path: string, onNote?: LogSource['onNote']): LogSource {
  return { name: path, lines: linesOf(cwd, path), onNote };
}

function* linesOf(cwd: string, path: string): Generator<string, void, void> {
  try {
    yield* readLines(resolve(cwd, path));
  } catch (error) {
    throw usageError(`The log ${path} cannot be read: ${reason(error)}`);
  }
}

export interface GroupJob {
  readonly cwd: string;
  readonly logs: readonly string[];
  readonly spec: string;
  readonly config: string | undefined;
  readonly library: readonly string[];
  readonly group: number;
  readonly constants: Fields;
  /** For a log in a foreign format, the processes that write to it. */
  readonly foreign?: readonly string[];
  /** For such a log, the messages of the lines that are no events. */
  readonly skip?: readonly string[] | undefined;
  /** Set for ordinary logs, where each run is a group. */
  readonly ordinary?: OrdinaryOptions;
  readonly acceptances: Acceptances;
}

export interface GroupReport extends ValidationResult {
  readonly group: number;
  readonly seconds: number;
  /** A note for each skipped line, with the reason. */
  readonly notes: readonly string[];
  readonly gaps: readonly Gap[];
}

/** The jobs of one command have one specification, which each thread reads once. */
interface SharedFiles {
  files?: SpecificationFiles;
}

/** A pool's thread ends with its command. */
const ofThread: SharedFiles = {};

/** Validates one group, in this thread or in another one. @throws TlaError */
export async function work(
  job: GroupJob,
  { progress, isStopped }: Omit<JobContext<number>, 'send'>,
  shared: SharedFiles = ofThread,
): Promise<GroupReport> {
  const { cwd, logs, group, config, library } = job;
  const seconds = stopwatch();
  shared.files ??= findSpec(cwd, job.spec, { library, config });
  const { files } = shared;
  const notes = new Set<string>();
  const onNote = (note: string): void => void notes.add(note);
  const reopened = (name: string): LogSource => ({
    name,
    lines: { [Symbol.iterator]: () => linesOf(cwd, name) },
    onNote,
  });
  const validator =
    job.ordinary === undefined
      ? traceValidator(new Specification(files, job.constants), job, onNote)
      : new OrdinaryLog(files, logs.map(reopened), group, job.ordinary);
  const result = validator.run((events) => {
    progress(() => events);
    return isStopped();
  });
  // The logs would be checked against another model than the configuration describes.
  const [ineffective] = validator.warnings;
  if (ineffective !== undefined)
    throw new TlaError('config', `${ineffective}; correct or delete that line`);
  const { accept } = job.acceptances;
  const unchecked = [...(accept?.unchecked ?? []), ...(acceptedIn(files.config).unchecked ?? [])];
  const gaps = gapsOf(result, logs, { ...job.acceptances, accept: { ...accept, unchecked } });
  return { ...result, group, notes: [...notes], gaps, seconds: seconds() };
}

/**
 * A validator for one log per process, or for a single log in a foreign format to which all
 * processes write.
 */
function traceValidator(
  specification: Specification,
  job: GroupJob,
  onNote: LogSource['onNote'],
): Validator {
  const { cwd, group, foreign } = job;
  const open = (path: string): ProcessLog => new ProcessLog(openLog(cwd, path, onNote), group);
  if (foreign === undefined) return new Validator(specification, job.logs.map(open), group);
  const [path = ''] = job.logs;
  const logs = foreign.map(
    (process): Log => ({
      name: path,
      header: { protocol: '', process, groups: [] },
      turns: () => [].values(),
    }),
  );
  return new Validator(specification, logs, 0, {
    areWhole: true,
    foreign: openLog(cwd, path, onNote),
    skip: job.skip,
  });
}

export interface LogsResult {
  /** The reason why the check has ended early. */
  readonly message: string | undefined;
  readonly protocol: string;
  readonly processes: readonly string[];
  readonly spec: string;
  readonly groups: readonly GroupReport[];
  /** For ordinary logs, the files of each group, separated by commas. */
  readonly ordinary?: readonly string[];
  readonly runs?: readonly (readonly string[])[];
  /** The gaps that belong to no single group. */
  readonly gaps: readonly Gap[];
}

function whyUnfinished(
  groups: readonly GroupReport[],
  files?: readonly string[],
): string | undefined {
  const incomplete = groups.find(({ verdict }) => verdict === 'incomplete');
  if (incomplete === undefined) return undefined;
  const of =
    groups.length === 1 ? '' : `${files?.[incomplete.group] ?? `group ${incomplete.group}`}: `;
  return `${of}${incomplete.message}`;
}

export interface LogsRequest {
  readonly cwd: string;
  /** Files and folders. */
  readonly paths: readonly string[];
  /** The name of another implementation's format, or a module that reads it. */
  readonly from?: string;
  readonly spec?: string;
  readonly config?: string;
  readonly library: readonly string[];
  readonly workers: number;
  /** The options for ordinary logs. */
  readonly ordinary?: OrdinaryOptions;
  /** True if the ordinary logs are one run. */
  readonly merge?: boolean | undefined;
  readonly acceptances: Acceptances;
  /** The specifications in this package, by protocol and by foreign format. */
  readonly traceSpecifications: Readonly<Record<string, string>>;
  readonly foreignFormats: Readonly<Record<string, string>>;
  /** Receives the number of actions that are explained so far in a group. */
  onProgress(events: number, group: number): void;
  interrupted(): boolean;
}

export async function validateLogs(request: LogsRequest): Promise<LogsResult> {
  const { cwd, paths, from, config, library, acceptances } = request;
  const files = filesOf(cwd, paths, acceptances.exclude ?? []);
  const { logs, unread } = findTraceLogs(files);
  const hasHeader = logs.some((path) => isHeader(parsed(firstLine(cwd, path) ?? '') ?? {}));
  const own = from === undefined && !hasHeader ? request.spec : undefined;
  if (own !== undefined && !isTraceModule(findSpec(cwd, own, { library, config })))
    return validateOrdinary(request, own, files);

  requireLogs(paths, logs, '*.ndjson');
  const gaps = fileGaps(unread, files.excluded);
  // A server that has written nothing has not started yet.
  const empty = logs.find((path) => firstLine(cwd, path) === undefined);
  if (empty !== undefined) return notChecked(request, `${empty} is empty`);
  const { oneBehaviour: _, skip, ...ordinary } = request.ordinary ?? {};
  const misplaced = [...Object.values(ordinary), from === undefined ? skip : undefined];
  if (misplaced.some((value) => value !== undefined))
    throw usageError(
      'Options such as --field, --skew and --unlogged need an ordinary log and --spec, not a trace log or --from',
    );
  if (from !== undefined) return { ...(await validateForeign(request, logs, from)), gaps };
  const { protocol, groups, processes } = commonHeader(
    logs.map((path) => new ProcessLog(openLog(cwd, path), 0)),
  );
  const spec = request.spec ?? packaged(cwd, request.traceSpecifications[protocol]);
  if (spec === undefined)
    throw usageError(
      `There is no specification for the logs of ${JSON.stringify(protocol)}; name one with --spec`,
    );
  // The specification or its configuration may be a pipe, which has to be read before the threads
  // start.
  findSpec(cwd, spec, { library, config });
  const jobs = groups.map((constants, group) => ({
    cwd,
    logs,
    spec,
    config,
    library,
    group,
    constants,
    acceptances,
  }));
  const reports = await validateAll(jobs, request);
  return { message: whyUnfinished(reports), protocol, processes, spec, groups: reports, gaps };
}

function requireLogs(paths: readonly string[], logs: readonly string[], names: string): void {
  if (logs.length === 0) throw usageError(`The folder ${paths.join(', ')} has no files ${names}`);
}

function notChecked({ spec = '' }: LogsRequest, message: string): LogsResult {
  return { message, protocol: '', processes: [], spec, groups: [], gaps: [] };
}

/** Validates the logs as one run, or each as a run of its own. */
async function validateOrdinary(
  request: LogsRequest,
  spec: string,
  found: Files,
): Promise<LogsResult> {
  const { cwd, paths, config, library, acceptances, ordinary: given = {} } = request;
  const isOneRun =
    request.merge === true ||
    [given.skew, given.time, given.server, given.zone].some((option) => option !== undefined);
  const ordinary = { ...given, merge: isOneRun };
  const { logs, unread } = findOrdinaryLogs(found);
  requireLogs(paths, logs, '*.ndjson, *.jsonl, *.json or *.log');
  const empty = logs.filter((path) => firstLine(cwd, path) === undefined);
  if (empty.length > 0 && (!isOneRun || empty.length === logs.length))
    return notChecked(request, `${empty[0]} is empty`);

  const files = isOneRun ? logs.map((log) => identityOf(cwd, log)) : [];
  const twice = logs[files.findIndex((file, i) => files.indexOf(file) < i)];
  if (twice !== undefined)
    throw usageError(`${twice} is named twice, but a run has each file once`);
  const runs = isOneRun ? [logs] : logs.map((log) => [log]);
  const names = runs.map((run) => run.join(', '));
  const jobs = runs.map((run, group) => ({
    cwd,
    logs: run,
    spec,
    config,
    library,
    group,
    constants: {},
    ordinary,
    acceptances,
  }));
  const groups = await validateAll(jobs, request);
  return {
    message: whyUnfinished(groups, names),
    protocol: '',
    processes: [],
    spec,
    groups,
    ordinary: names,
    runs,
    gaps: [
      ...(runs.length > 1 ? [separateRunsGap(logs, acceptances)] : []),
      ...fileGaps(unread, found.excluded),
    ],
  };
}

/** Validates the single log to which all servers of another implementation have written. */
async function validateForeign(
  request: LogsRequest,
  logs: readonly string[],
  format: string,
): Promise<Omit<LogsResult, 'gaps'>> {
  const { cwd, config, library } = request;
  const [log, ...others] = logs;
  if (log === undefined || others.length > 0)
    throw usageError('--from takes one log, to which all servers write');
  const spec = packaged(cwd, request.foreignFormats[format]) ?? format;
  const files = findSpec(cwd, spec, { library, config });
  if (loadModule(files.spec, files.read).lookup('TraceNames') === undefined)
    throw usageError(
      `${spec} cannot interpret the lines of a log, because it does not define TraceNames`,
    );
  const processes = processesIn(
    new Specification(files, foreignConstants([])),
    objectLines(openLog(cwd, log)),
  );
  const job = {
    cwd,
    logs,
    spec,
    config,
    library,
    group: 0,
    constants: foreignConstants(processes),
    foreign: processes,
    skip: request.ordinary?.skip,
    acceptances: request.acceptances,
  };
  const groups = await validateAll([job], request);
  return { message: whyUnfinished(groups), protocol: format, processes, spec, groups };
}

/** A file of this package, as the user would type it. */
function packaged(cwd: string, path: string | undefined): string | undefined {
  return path && typedPath(cwd, join(packageRoot(), path));
}

async function validateAll(
  jobs: readonly GroupJob[],
  { workers, onProgress, interrupted }: LogsRequest,
): Promise<readonly GroupReport[]> {
  if (workers > 1 && jobs.length > 1) {
    const pool = {
      module: new URL('./files.ts', import.meta.url),
      size: workers,
      interrupted,
      stopsItself: true,
    };
    return runInPool(jobs, pool, (worker: PoolWorker<GroupJob, number, GroupReport>, job) =>
      worker.run(job, { onMessage: (events) => onProgress(events, job.group) }).then(answerOf),
    );
  }
  const reports: GroupReport[] = [];
  const shared: SharedFiles = {};
  for (const job of jobs) {
    const progress = (events: () => number): void => onProgress(events(), job.group);
    reports.push(await work(job, { progress, isStopped: interrupted }, shared));
  }
  return reports;
}
