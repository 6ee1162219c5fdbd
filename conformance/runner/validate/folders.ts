/** Finds the logs that a user names. A folder means every file below it. */
import { readdirSync, realpathSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { attempt } from '../../support/index.ts';
import { isFolder, reason } from '../../support/index-node.ts';

const TRACE_LOG = /\.ndjson$/;
/** A rotated log has a number or a date at its end. */
const ORDINARY_LOG = /\.(ndjson|jsonl|json|log)([._-]\d+)*$/i;
const MODEL_FILE = /\.(tla|cfg)$/;

export interface Files {
  readonly all: readonly { readonly path: string; readonly isNamed: boolean }[];
  /** The files and subfolders that `--exclude` has taken out. */
  readonly excluded: readonly string[];
}

export interface FoundLogs {
  readonly logs: readonly string[];
  /** The other files of the folders. */
  readonly unread: readonly string[];
}

/** @throws TlaError `usage` */
export function filesOf(cwd: string, paths: readonly string[], exclude: readonly string[]): Files {
  const unwanted = new Set(exclude.map((path) => resolve(cwd, path)));
  const excluded: string[] = [];
  const visited = new Set(paths.map((path) => identityOf(cwd, path)));
  const below = (folder: string): readonly string[] =>
    entriesOf(cwd, folder).flatMap((path) => {
      if (unwanted.has(resolve(cwd, path))) {
        excluded.push(path);
        return [];
      }
      // A link such as current.log is no second log, and a link to a folder may close a cycle.
      const identity = identityOf(cwd, path);
      if (visited.has(identity)) return [];
      visited.add(identity);
      if (isFolder(cwd, path)) return below(path);
      const isEmpty = attempt(() => statSync(identity).size) === 0;
      return MODEL_FILE.test(path) || (isEmpty && !ORDINARY_LOG.test(path)) ? [] : path;
    });

  const all = paths.flatMap((named) => {
    if (!isFolder(cwd, named)) return { path: named, isNamed: true };
    const files = below(named);
    if (files.length === 0) throw usageError(`The folder ${named} has no files that could be logs`);
    return files.map((path) => ({ path, isNamed: false }));
  });
  return { all, excluded };
}

/** Logs come first, so that a log is known by its own name and not by that of a link. */
function entriesOf(cwd: string, folder: string): readonly string[] {
  try {
    return readdirSync(resolve(cwd, folder))
      .sort()
      .sort((a, b) => Number(!ORDINARY_LOG.test(a)) - Number(!ORDINARY_LOG.test(b)))
      .map((name) => join(folder, name));
  } catch (error) {
    throw usageError(`The folder ${folder} cannot be read: ${reason(error)}`);
  }
}

export function findTraceLogs(files: Files): FoundLogs {
  return logsAmong(files, TRACE_LOG);
}

export function findOrdinaryLogs(files: Files): FoundLogs {
  return logsAmong(files, ORDINARY_LOG);
}

function logsAmong({ all }: Files, name: RegExp): FoundLogs {
  const pathsOf = (areLogs: boolean): readonly string[] =>
    all.flatMap(({ path, isNamed }) => ((isNamed || name.test(path)) === areLogs ? path : []));
  return { logs: pathsOf(true), unread: pathsOf(false) };
}

/** The same for a file and a link to it. */
export function identityOf(cwd: string, file: string): string {
  const path = resolve(cwd, file);
  return attempt(() => realpathSync(path)) ?? path;
}
