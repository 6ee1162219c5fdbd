/**
 * Finds and reads the traces in files and folders. A file below a folder is read exactly as a
 * named file is, or it is listed as left out.
 */

import { readdirSync, realpathSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { orUndefined, parseModules, TlaError } from '../checker/index.ts';
import { keepPipe, orUsageError, readText } from '../support/index-node.ts';
import {
  type NoTrace,
  type OpenTrace,
  openTraces,
  whyNoTrace,
  whyPartIsLeftOut,
} from '../traces/index.ts';

/** An entry of a folder that is not replayed, or a file of which a part is not. */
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
 * Reads all traces of files and folders, in any format that `openTraces` reads. A folder means
 * everything below it.
 * @param cwd the folder in which relative paths start
 * @returns the traces, and each entry of a folder that was left out, with the reason
 * @throws TlaError `usage` if there is no trace, if a named file is not a trace, or if a trace is
 *   damaged
 * @example
 * // In this trace, count is 0, 3 and 2.
 * for (const { trace } of readTraces('good.itf.json').traces)
 *   console.log(trace.plain?.().states.length); // => 3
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
    for (const path of inFolder ? filesBelow(cwd, named, new Set()) : [named]) {
      const why = inFolder ? whyLeftOut(cwd, path) : undefined;
      const key = resolve(cwd, path);
      if (why !== undefined) others.set(key, { path, ...why });
      else if (!files.has(key)) files.set(key, path);
    }
  }
  // A file that was named too is not left out.
  const read = new Set(files.keys());
  const leftOut = [...others].flatMap(([key, entry]) =>
    read.has(key) ? [] : [isCopy(key, read) ? { ...entry, ...COPY } : entry],
  );
  const parts = [...files.values()].flatMap((path) => {
    const why = whyPartIsLeftOut(readText(cwd, path, 'The trace'));
    return why === undefined ? [] : { path, ...why };
  });
  if (files.size > 0) return { files: [...files.values()], leftOut: [...leftOut, ...parts] };
  const reasons = leftOut.map(({ path, reason }) => `\n  ${path}: ${reason}`).join('');
  throw new TlaError('usage', `There is no trace in the folder ${paths.join(', ')}${reasons}`);
}

const COPY: NoTrace = {
  reason: 'this is a binary copy of the trace in the .tla file of the same name',
  holdsTrace: false,
};

/** TLC and Apalache write traces as modules too, so only a complete module counts as a model. */
const DAMAGED_MODULE: NoTrace = {
  reason: 'this is neither a trace nor a module that can be parsed; it may be truncated',
  holdsTrace: true,
};

/**
 * The files that are kept beside traces: hidden files, notes, models, and Apalache's logs. Any
 * other file may be a trace that is damaged beyond recognition.
 */
const COMPANION = /^\.|\.(md|tla|cfg|qnt|smt)$|^(detailed\.log|run\.txt)$/;

/** Whether a file that was left out may have been meant as a trace. */
export function isUnread({ path, reason, holdsTrace }: LeftOut): boolean {
  return holdsTrace || !(reason === COPY.reason || COMPANION.test(basename(path)));
}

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

/** @param seen the real paths of the folders so far, because a link may lead back to one */
function filesBelow(cwd: string, folder: string, seen: Set<string>): readonly string[] {
  const real = realpathSync(resolve(cwd, folder));
  if (seen.has(real)) return [];
  seen.add(real);

  const names = orUsageError('The folder', folder, () => readdirSync(real));
  return names.sort(new Intl.Collator('en', { numeric: true }).compare).flatMap((name) => {
    const path = join(folder, name);
    if (!orUsageError('The trace', path, () => statSync(resolve(cwd, path))).isDirectory())
      return path;
    return name === '.git' || name === 'node_modules' ? [] : filesBelow(cwd, path, seen);
  });
}

function whyLeftOut(cwd: string, path: string): NoTrace | undefined {
  const found = orUsageError('The trace', path, () => statSync(resolve(cwd, path)));
  // Reading a pipe that nobody writes to would never end.
  if (!found.isFile())
    return { reason: 'this is not a regular file; name it to read it', holdsTrace: false };
  const text = readText(cwd, path, 'The trace');
  // An empty file or an `.itf.json` file was meant to be a trace, so its reader must report it.
  // Hidden files, such as `.gitkeep`, were not.
  const isHidden = /(^|[\\/])\.[^\\/]*$/.test(path);
  if (!isHidden && (text === '' || path.endsWith('.itf.json'))) return undefined;

  const why = whyNoTrace(text);
  if (why?.holdsTrace !== false || isHidden || !path.endsWith('.tla')) return why;
  return orUndefined(() => parseModules({ path, text }))?.length ? why : DAMAGED_MODULE;
}
