/**
 * Finds the folder where a binding's paths start. The command is given the binding's file, but a
 * test has only the binding.
 */

import { existsSync, realpathSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { isRaftBinding } from '../../clusters/index.ts';
import type { AnyBinding } from '../../runner/index.ts';
import { callersOf, isStateful, packageRoot } from '../../runner/index-node.ts';
import { attempt, listOf, uniqueBy } from '../../support/index.ts';

/**
 * A helper may have made the binding, so every file on its stack trace is a candidate, and the
 * binding's paths decide among them.
 */
export function rootOf(binding: AnyBinding): string {
  const cwd = process.cwd();
  const homes = callersOf(binding).map(({ file }) => dirname(file));
  const specs = relativeOnes(binding.models.flatMap(({ spec }) => [binding.spec, spec ?? '']));
  const paths = specs.length > 0 ? specs : codePathsOf(binding);
  const found = filesIn(homes, paths);
  if (found.length > 1)
    throw new Error(
      `A path in ${binding.protocol} is ambiguous, because it fits ${listOf(found.map(({ file }) => file))}. Rename one of them, or choose with { root: FOLDER }.`,
    );
  if (found[0] !== undefined) return found[0].folder;
  if (specs.length === 0) return cwd;
  // A pure binding may have no stack trace, and the paths in Lockstep's own start at the package.
  return filesIn([cwd, packageRoot()], specs)[0]?.folder ?? homes[0] ?? cwd;
}

/** The distinct files that the first existing path names in each folder. */
function filesIn(
  folders: readonly string[],
  paths: readonly string[],
): readonly Readonly<Record<'folder' | 'file', string>>[] {
  const files = folders.flatMap((folder) => {
    const path = paths.find((one) => existsSync(join(folder, one)));
    return path === undefined ? [] : [{ folder, file: realpathSync(join(folder, path)) }];
  });
  return uniqueBy(files, ({ file }) => file);
}

/** The words of a binding's command that look like paths, or else its source file. */
function codePathsOf(binding: AnyBinding): readonly string[] {
  const command = isRaftBinding(binding)
    ? binding.kit.command
    : isStateful(binding)
      ? binding.live.command
      : undefined;
  // The `.` of `go run .` exists in every folder, so it decides nothing.
  const isPath = (word: string): boolean => /[./\\]/.test(word) && /\w/.test(word);
  if (command !== undefined) return relativeOnes(command.filter(isPath));
  return relativeOnes([attempt(() => binding.open((typed) => typed.source('*').file)) ?? '']);
}

function relativeOnes(paths: readonly string[]): readonly string[] {
  return paths.filter((path) => path !== '' && !isAbsolute(path));
}
