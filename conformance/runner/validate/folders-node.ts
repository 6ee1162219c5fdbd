/**
 * Finds the logs in the folders that a user names. A log that is not read must not go unnoticed.
 */
import { readdirSync, realpathSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { attempt, GZIP, uniqueBy } from '../../support/index.ts';
import { isFolder, readLines } from '../../support/index-node.ts';
import type { Mapping } from './mapping.ts';

/** The suffix of trace logs. */
const SUFFIX = '.ndjson';
const LOG_NAME = /\.(ndjson|jsonl|json|log)$/i;
const COMPRESSED_LOG = /\.(ndjson|jsonl|json|log)\b.*\.(gz|zst|bz2|xz|lz4|zip)$/i;

export interface FoundLogs {
  readonly logs: readonly string[];
  /** A note about what the folders have besides. */
  readonly notes: readonly string[];
  /** Files that may have events, although their names are not those of logs. */
  readonly unread: readonly string[];
}

function filesIn(cwd: string, folder: string): readonly string[] {
  return readdirSync(resolve(cwd, folder))
    .sort()
    .map((name) => join(folder, name));
}

/** Replaces each folder with the files in it that may be trace logs. */
export function filesLikeTraceLogs(cwd: string, paths: readonly string[]): readonly string[] {
  return paths.flatMap((path) =>
    isFolder(cwd, path) ? filesIn(cwd, path).filter((file) => file.endsWith(SUFFIX)) : path,
  );
}

/**
 * A trace log names all servers of its cluster, so a missing one is noticed.
 * @throws TlaError `usage`
 */
export function findTraceLogs(cwd: string, paths: readonly string[]): FoundLogs {
  const folders = paths.filter((path) => isFolder(cwd, path));
  const empty = folders.find((path) => filesLikeTraceLogs(cwd, [path]).length === 0);
  if (empty !== undefined) throw usageError(`The folder ${empty} has no files *${SUFFIX}`);
  const notes = folders
    .flatMap((path) => filesIn(cwd, path))
    .filter((file) => /\.(ndjson|jsonl)\b/i.test(basename(file)) && !file.endsWith(SUFFIX))
    .map((file) => `${file} is skipped, because its name does not end with ${SUFFIX}`);
  return { logs: filesLikeTraceLogs(cwd, paths), notes, unread: [] };
}

/** The notes list at most this many files. */
const MAX_LISTED = 5;

/**
 * @param mapping is loaded only if a folder has other files than `*.ndjson`
 * @throws TlaError `usage`
 */
export function findOrdinaryLogs(
  cwd: string,
  paths: readonly string[],
  mapping: () => Mapping,
): FoundLogs {
  const kindOf = (file: string): 'log' | 'unread' | 'other' => {
    if (isFolder(cwd, file)) return 'other';
    if (file.endsWith(SUFFIX)) return 'log';
    if (COMPRESSED_LOG.test(file)) return 'unread';
    const { mayBeEvent, mentionsAction } = mapping();
    const isAboutSteps = (line: string): boolean => mayBeEvent(line) || mentionsAction(line);
    if (LOG_NAME.test(file)) return mayHaveLine(cwd, file, isAboutSteps) ? 'log' : 'other';
    // The specification itself names its actions, but not in JSON.
    const isEvent = (line: string): boolean =>
      /\{\s*\\?"\w[^"]*":/.test(line) && isAboutSteps(line);
    return mayHaveLine(cwd, file, isEvent) ? 'unread' : 'other';
  };

  const all = paths.flatMap((path) => {
    if (!isFolder(cwd, path)) return { file: path, kind: 'log' };
    // A link such as current.log is no second log.
    const files = filesIn(cwd, path).toSorted(
      (a, b) => Number(!LOG_NAME.test(a)) - Number(!LOG_NAME.test(b)),
    );
    const own = uniqueBy(files, (file) => identityOf(cwd, file)).map((file) => ({
      file,
      kind: kindOf(file),
    }));
    if (own.some(({ kind }) => kind !== 'other')) return own;
    throw usageError(
      `The folder ${path} has no files *.ndjson, and no *.jsonl, *.json or *.log with events`,
    );
  });
  const ofKind = (wanted: string): readonly string[] =>
    all.flatMap(({ file, kind }) => (kind === wanted ? file : []));
  const others = ofKind('other').map((file) => (isFolder(cwd, file) ? join(file, '/') : file));
  const more = others.length > MAX_LISTED ? ` and ${others.length - MAX_LISTED} more` : '';
  const note = `these are not read as logs: ${others.slice(0, MAX_LISTED).join(', ')}${more}`;
  return {
    logs: ofKind('log'),
    notes: others.length === 0 ? [] : [note],
    unread: ofKind('unread'),
  };
}

/** The same for a file and a link to it. */
export function identityOf(cwd: string, file: string): string {
  const path = resolve(cwd, file);
  return attempt(() => realpathSync(path)) ?? path;
}

/** A file that cannot be read may have any line. */
function mayHaveLine(cwd: string, file: string, isWanted: (line: string) => boolean): boolean {
  const found = attempt(() => {
    for (const line of readLines(resolve(cwd, file)))
      if (line.startsWith(GZIP) || isWanted(line)) return true;
    return false;
  });
  return found ?? true;
}
