/** Finds the lines that `--since` selects. */
import { posix } from 'node:path';
import { orUndefined, usageError } from '../checker/index.ts';
import { git } from '../support/index-node.ts';

/** Returns whether any line from `first` to `last` of a file has changed. */
export type Changed = (file: string, first: number, last: number) => boolean;

/** The advice for a checkout that lacks a branch or a part of its history. */
export const FETCH_ALL =
  'In GitHub Actions, give actions/checkout `fetch-depth: 0`, and name a branch as origin/NAME. Elsewhere, fetch the branch, with `git fetch --unshallow` in a shallow clone';

/** Resolves a revision. @throws TlaError `usage` */
export function commitOf(root: string, revision: string): string {
  // This reports a folder that is not in a repository.
  git(root, ['rev-parse', '--git-dir']);
  // `--end-of-options` keeps a name that starts with a dash from being read as an option.
  const commit = orUndefined(() =>
    git(root, ['rev-parse', '--verify', '--end-of-options', `${revision}^{commit}`]),
  );
  if (commit === undefined)
    throw usageError(`There is no revision ${revision} in this checkout. ${FETCH_ALL}`);
  return commit.trim();
}

/**
 * Finds the lines that differ from a revision, committed or not. All lines of an untracked file
 * count as changed.
 * @param until a second revision to compare with instead of the working tree
 * @throws TlaError `usage`
 */
export function changedLines(root: string, revision: string, until?: string): Changed {
  const ask = (...args: readonly string[]): string =>
    git(root, args, process.env, `git cannot list the changes since ${revision}`);
  const commit = commitOf(root, revision);
  const diff = ask(
    '-c',
    'core.quotePath=false',
    'diff',
    '--no-color',
    '--no-ext-diff',
    '--no-renames',
    '--no-relative',
    '--unified=0',
    '--src-prefix=a/',
    '--dst-prefix=b/',
    commit,
    ...(until === undefined ? [] : [until]),
  );
  const fresh = new Set(
    until === undefined
      ? ask('ls-files', '--others', '--exclude-standard', '--full-name', '-z', ':/').split('\0')
      : [],
  );
  const changes = hunksOf(diff);
  // The code may be outside the folder of its binding, so paths are compared from the top of the
  // repository.
  const prefix = ask('rev-parse', '--show-prefix').trim();
  return (file, first, last) => {
    const path = posix.join(prefix, file);
    return (
      fresh.has(path) ||
      (changes.get(path) ?? []).some((hunk) => hunk.first <= last && first <= hunk.last)
    );
  };
}

interface Hunk {
  readonly first: number;
  readonly last: number;
}

/**
 * Returns the new lines of each file. For a pure deletion, it returns the two neighbouring lines.
 */
function hunksOf(diff: string): ReadonlyMap<string, readonly Hunk[]> {
  const hunks = new Map<string, Hunk[]>();
  let file: Hunk[] = [];
  for (const line of diff.split('\n')) {
    const name = /^\+\+\+ b\/(.*?)\t?$/.exec(line)?.[1];
    if (name !== undefined) {
      file = [];
      hunks.set(name, file);
    }
    const [, start, count = '1'] = /^@@ -\S+ \+(\d+)(?:,(\d+))? @@/.exec(line) ?? [];
    if (start === undefined) continue;
    const first = Number(start);
    file.push(
      count === '0' ? { first, last: first + 1 } : { first, last: first + Number(count) - 1 },
    );
  }
  return hunks;
}
