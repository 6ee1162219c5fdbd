/**
 * Finds and reads the traces in files and folders. A file in a folder is read exactly as a named
 * file is, or it is listed as left out.
 */

import { readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { TlaError } from '../checker/index.ts';
import { keepPipe, orUsageError, readText } from '../support/index-node.ts';
import { type NoTrace, type OpenTrace, openTraces, whyNoTrace } from '../traces/index.ts';

/** An entry of a folder that is not replayed. */
export interface LeftOut extends NoTrace {
  readonly path: string;
}

/** A trace, and the file that contains it. */
export interface TraceInFile {
  /**
   * The path, followed by the number of the trace if the file contains several, as in
   * `tlc.out (2)`.
   */
  readonly name: string;
  readonly path: string;
  readonly trace: OpenTrace;
}

/**
 * Reads all traces of files and folders, in any format that `openTraces` reads. Subfolders are not
 * searched.
 * @param cwd the folder in which relative paths start
 * @returns the traces, and each entry of a folder that was left out, with the reason
 * @throws TlaError `usage` if there is no trace, if a named file is not a trace, or if a trace is
 *   damaged
 */
export function readTraces(
  paths: string | URL | readonly (string | URL)[],
  cwd: string = process.cwd(),
): { readonly traces: readonly TraceInFile[]; readonly leftOut: readonly LeftOut[] } {
  const named = [paths]
    .flat()
    .map((path) => (typeof path === 'string' ? path : fileURLToPath(path)));
  const { files, leftOut } = findTraces(cwd, named);
  return { traces: files.flatMap((file) => readTraceFile(cwd, file)), leftOut };
}

/** Reads the traces of one file. @throws TlaError `usage` if it contains none */
export function readTraceFile(cwd: string, path: string): readonly TraceInFile[] {
  const traces = openTraces(readText(cwd, path, 'The trace'), path);
  return traces.map((trace, i) => ({
    name: traces.length === 1 ? path : `${path} (${i + 1})`,
    path,
    trace,
  }));
}

/**
 * Lists the named files and the trace files of the named folders, without parsing their states.
 * @throws TlaError `usage` if there is none
 */
export function findTraces(
  cwd: string,
  paths: readonly string[],
): { readonly files: readonly string[]; readonly leftOut: readonly LeftOut[] } {
  const files = new Map<string, string>();
  const others = new Map<string, LeftOut>();
  for (const named of paths) {
    const inFolder = isNamedFolder(cwd, named);
    for (const path of inFolder ? entriesOf(cwd, named) : [named]) {
      const why = inFolder ? whyLeftOut(cwd, path) : undefined;
      const key = resolve(cwd, path);
      if (why !== undefined) others.set(key, { path, ...why });
      else if (!files.has(key)) files.set(key, path);
    }
  }
  // A subfolder that was named too is not left out.
  const read = new Set([...files.keys(), ...paths.map((path) => resolve(cwd, path))]);
  const leftOut = [...others].flatMap(([key, entry]) =>
    read.has(key) ? [] : [isCopy(key, read) ? { ...entry, ...COPY } : entry],
  );
  if (files.size > 0) return { files: [...files.values()], leftOut };
  const reasons = leftOut.map(({ path, reason }) => `\n  ${path}: ${reason}`).join('');
  throw new TlaError('usage', `There is no trace in the folder ${paths.join(', ')}${reasons}`);
}

const COPY: NoTrace = {
  reason: 'this is a binary copy of the trace in the .tla file of the same name',
  holdsTrace: false,
};

/** By default, TLC writes each counterexample to two files. */
function isCopy(path: string, read: ReadonlySet<string>): boolean {
  return /_TTrace_\d+\.bin$/.test(path) && read.has(path.replace(/bin$/, 'tla'));
}

/** @throws TlaError `usage` if the path does not exist */
function isNamedFolder(cwd: string, path: string): boolean {
  return orUsageError('The trace', path, () => {
    keepPipe(resolve(cwd, path));
    return statSync(resolve(cwd, path)).isDirectory();
  });
}

function entriesOf(cwd: string, folder: string): readonly string[] {
  const names = orUsageError('The folder', folder, () => readdirSync(resolve(cwd, folder)));
  return names
    .sort(new Intl.Collator('en', { numeric: true }).compare)
    .map((name) => join(folder, name));
}

function whyLeftOut(cwd: string, path: string): NoTrace | undefined {
  const found = orUsageError('The trace', path, () => statSync(resolve(cwd, path)));
  if (found.isDirectory())
    return { reason: 'this is a folder; name it to replay its traces', holdsTrace: false };
  // Reading a pipe that nobody writes to would never end.
  if (!found.isFile())
    return { reason: 'this is not a regular file; name it to read it', holdsTrace: false };
  const text = readText(cwd, path, 'The trace');
  // An empty file or an `.itf.json` file was meant to be a trace, so its reader must report it.
  // Hidden files, such as `.gitkeep`, were not.
  const isHidden = /(^|[\\/])\.[^\\/]*$/.test(path);
  return !isHidden && (text === '' || path.endsWith('.itf.json')) ? undefined : whyNoTrace(text);
}
