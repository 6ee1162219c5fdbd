/**
 * Finds the files that export a project's bindings, for `conform`, `review` and `init --ci`. It
 * runs none of the project's code.
 */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { orUndefined, usageError } from '../../checker/index.ts';
import { git, isRegularFile, readTextFile, reason } from '../../support/index-node.ts';
import { NOT_SEARCHED } from './folder-models.ts';

export interface FoundBinding {
  readonly file: string;
  readonly isKit: boolean;
  readonly needsGo: boolean;
}

interface Found {
  readonly bindings: readonly FoundBinding[];
  /** A sentence for each file with a binding that the commands cannot run. */
  readonly leftOut: readonly string[];
}

/**
 * The files below a folder that git does not ignore.
 * @param root the root of the repository, if the paths shall start there and not at the folder
 * @throws TlaError outside a repository
 */
export function repositoryFiles(folder: string, root?: string): readonly string[] {
  const listed = git(folder, [
    'ls-files',
    '-z',
    ...(root === undefined ? [] : ['--full-name']),
    '--cached',
    '--others',
    '--exclude-standard',
  ]);
  return [...new Set(listed.split('\0'))]
    .filter(
      (file) =>
        !file.split('/').includes('node_modules') && isRegularFile(join(root ?? folder, file)),
    )
    .sort();
}

/**
 * Without git, only a package is searched, because the bindings will be run, and another folder may
 * contain anyone's code.
 */
export function bindingsBelow(folder: string): Found {
  const listed = (orUndefined(() => repositoryFiles(folder)) ?? []).map((file) => `./${file}`);
  try {
    return bindingsAmong(
      folder,
      listed.length === 0 && existsSync(join(folder, 'package.json'))
        ? filesBelow(folder, '.').sort()
        : listed,
    );
  } catch (error) {
    throw usageError(
      `The search for bindings failed: ${reason(error)}. Name the file that exports them`,
    );
  }
}

function filesBelow(root: string, folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (NOT_SEARCHED.test(entry.name)) return [];
    return entry.isDirectory()
      ? filesBelow(root, path)
      : isRegularFile(join(root, path))
        ? [path]
        : [];
  });
}

export function bindingsAmong(root: string, files: readonly string[]): Found {
  const leftOut: string[] = [];
  return { bindings: files.flatMap((file) => bindingIn(root, file, leftOut) ?? []), leftOut };
}

function bindingIn(root: string, file: string, notes: string[]): FoundBinding | undefined {
  const isJson = /binding[^/]*\.json$/i.test(file);
  if (!isJson && !/(?<!\.d)\.[cm]?[jt]s$/.test(file)) return undefined;
  const text = readTextFile(join(root, file));
  const makes = (names: string): boolean =>
    text.includes('lockstep-consensus/') && new RegExp(`\\b(${names})Binding\\s*[<(]`).test(text);
  if (isJson ? !/"command"\s*:/.test(text) : !makes('any|live|raft|trace')) return undefined;
  if (isJson ? /"spec"\s*:\s*null/.test(text) : !makes('any|live|raft'))
    notes.push(`${file} is left out, because it only replays traces.`);
  else if (!isJson && (/\.(test|spec)\.\w+$/.test(file) || !/\bexports?\b/.test(text)))
    notes.push(`${file} is left out, because it is a test or does not export its binding.`);
  else
    return {
      file,
      isKit: isJson ? /"kit"\s*:/.test(text) : makes('raft'),
      needsGo: /"command"\s*:\s*\[\s*"go"/.test(text),
    };
  return undefined;
}
