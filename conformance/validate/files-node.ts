/** The logs that a command line names, read a piece at a time, as a log may be larger than memory; and the validation of one group by them. */

import { readdirSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { usageError } from '../checker/common/errors.ts';
import { isFolder, reason } from '../engines/files.ts';
import { readLines } from '../engines/read.ts';
import type { Workplace } from '../engines/threads.ts';
import { findSpec } from '../project/spec-files.ts';
import { type ForeignLine, foreignLines } from './foreign.ts';
import { type Fields, type Log, type LogSource, ProcessLog } from './log.ts';
import type { ValidationResult } from './result.ts';
import { Specification } from './specification.ts';
import { Validator } from './validator.ts';

/** How the files in a folder are called that are taken for logs. */
const SUFFIX = '.ndjson';

/** A note for each file in a folder that looks like a log, and is not taken for one: a rotated or compressed log, for example. */
export function skippedFiles(cwd: string, paths: readonly string[]): readonly string[] {
  return paths
    .filter((path) => isFolder(cwd, path))
    .flatMap((path) => readdirSync(resolve(cwd, path)).map((name) => join(path, name)))
    .filter((file) => /\.(ndjson|jsonl)\b/i.test(basename(file)) && !file.endsWith(SUFFIX))
    .map((file) => `${file} is skipped, because its name does not end with ${SUFFIX}`);
}

/** The files: a folder stands for the logs in it. @throws TlaError `usage` */
export function findLogs(cwd: string, paths: readonly string[]): readonly string[] {
  return paths.flatMap((path) => {
    if (!isFolder(cwd, path)) return [path];
    const found = readdirSync(resolve(cwd, path)).filter((name) => name.endsWith(SUFFIX));
    if (found.length === 0) throw usageError(`The folder ${path} has no files *${SUFFIX}`);
    return found.sort().map((name) => join(path, name));
  });
}

/** Does a file contain only white space? This is the first read, so it keeps a pipe for the threads. @throws TlaError `usage` */
export function isEmpty(cwd: string, path: string): boolean {
  for (const line of linesOf(cwd, path)) if (line.trim() !== '') return false;
  return true;
}

/** The log of one process, as far as it is about a group. @throws TlaError `usage` */
export function openLog(cwd: string, path: string, group: number, onNote?: LogSource['onNote']): ProcessLog {
  return new ProcessLog({ name: path, lines: linesOf(cwd, path), onNote }, group);
}

/** @throws TlaError `usage` where the file cannot be read */
function* linesOf(cwd: string, path: string): Generator<string, void, void> {
  try {
    yield* readLines(resolve(cwd, path));
  } catch (error) {
    throw usageError(`The log ${path} cannot be read: ${reason(error)}`);
  }
}

/** Plain data. */
export interface GroupJob {
  readonly cwd: string;
  readonly logs: readonly string[];
  readonly spec: string;
  readonly config: string | undefined;
  readonly library: readonly string[];
  readonly group: number;
  readonly constants: Fields;
  /** The log is the only one, of another format, and these processes write in it. */
  readonly foreign?: readonly string[];
}

/** Plain data. */
export interface GroupReport extends ValidationResult {
  readonly group: number;
  readonly seconds: number;
  /** The lines that were skipped, and why. */
  readonly notes: readonly string[];
}

/** Validates a group in a thread, which is told of the events that are explained so far. @throws TlaError */
export function work(job: GroupJob, { mention, isStopped }: Workplace<number>): Promise<GroupReport> {
  return validateGroup(job, (events) => {
    mention(events);
    return isStopped();
  });
}

/** @param onProgress is told of the events that are explained so far; true: stop @throws TlaError */
export async function validateGroup(job: GroupJob, onProgress: (events: number) => boolean): Promise<GroupReport> {
  const { cwd, logs, group, config, library, constants, foreign } = job;
  const started = performance.now();
  const files = findSpec(cwd, job.spec, { library, ...(config === undefined ? {} : { config }) });
  const specification = new Specification(files, constants);
  const notes: string[] = [];
  const onNote = (note: string): void => void notes.push(note);
  const validator =
    foreign === undefined
      ? new Validator(
          specification,
          logs.map((path) => openLog(cwd, path, group, onNote)),
          group,
        )
      : foreignValidator(specification, cwd, logs[0] ?? '', foreign, onNote);
  return { ...validator.run(onProgress), group, notes, seconds: (performance.now() - started) / 1000 };
}

/** One of a log in which all processes write. */
function foreignValidator(
  specification: Specification,
  cwd: string,
  path: string,
  processes: readonly string[],
  onNote: LogSource['onNote'],
): Validator {
  const logs = processes.map((process): Log => ({ name: path, header: { protocol: '', process, groups: [] }, turns: () => [].values() }));
  return new Validator(specification, logs, 0, { areWhole: true, foreign: openForeign(cwd, path, onNote), foreignName: path, onNote });
}

/** The lines of a log of another format. @throws TlaError `usage` */
export function openForeign(cwd: string, path: string, onNote?: LogSource['onNote']): Generator<ForeignLine, void, void> {
  return foreignLines({ name: path, lines: linesOf(cwd, path), onNote });
}
