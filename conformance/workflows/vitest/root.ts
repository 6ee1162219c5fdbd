/**
 * Finds the folder where a binding's paths start. The command is given the binding's file, but a
 * test has only the binding.
 */

import { existsSync, realpathSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { isRaftBinding } from '../../clusters/index.ts';
import type { AnyBinding } from '../../runner/index.ts';
import { callersOf, isLive, packageRoot } from '../../runner/index-node.ts';
import { attempt, listOf, uniqueBy } from '../../support/index.ts';

/**
 * A helper may have made the binding, so every file on its stack trace is a candidate, and the
 * binding's paths decide among them. The working directory comes first, because tests written for
 * release 0.3.0 must keep checking the same files.
 */
export function rootOf(binding: AnyBinding): string {
  const cwd = process.cwd();
  const homes = callersOf(binding).map(({ file }) => dirname(file));
  const specs = relativeOnes(binding.models.flatMap(({ spec }) => [binding.spec, spec ?? '']));
  const paths = specs.length > 0 ? specs : codePathsOf(binding);
  // The paths in Lockstep's own bindings start at the package.
  const [former] = filesIn(specs.length > 0 ? [cwd, packageRoot()] : [cwd], paths);
  const found = filesIn(homes, former === undefined ? paths : [former.path]);
  if (former !== undefined) {
    const other = found.find(({ file }) => file !== former.file);
    if (other !== undefined)
      process.emitWarning(
        `This test uses ${former.file}, but \`lockstep conform\` may use ${other.file}. Rename one of them, or choose with { root: FOLDER }.`,
        'Lockstep',
      );
    return former.folder;
  }
  if (found.length > 1)
    throw new Error(
      `A path in ${binding.protocol} is ambiguous, because it fits ${listOf(found.map(({ file }) => file))}. Rename one of them, or choose with { root: FOLDER }.`,
    );
  return found[0]?.folder ?? (specs.length > 0 ? homes[0] : undefined) ?? cwd;
}

/** The distinct files that the first existing path names in each folder. */
function filesIn(
  folders: readonly string[],
  paths: readonly string[],
): readonly Readonly<Record<'folder' | 'path' | 'file', string>>[] {
  const files = folders.flatMap((folder) => {
    const path = paths.find((one) => existsSync(join(folder, one)));
    return path === undefined ? [] : [{ folder, path, file: realpathSync(join(folder, path)) }];
  });
  return uniqueBy(files, ({ file }) => file);
}

/** The words of a binding's command that look like paths, or else its source file. */
function codePathsOf(binding: AnyBinding): readonly string[] {
  const command = isRaftBinding(binding)
    ? binding.kit.command
    : isLive(binding)
      ? binding.live.command
      : undefined;
  if (command !== undefined) return relativeOnes(command.filter((word) => /[./\\]/.test(word)));
  return relativeOnes([attempt(() => binding.open((typed) => typed.source('*').file)) ?? '']);
}

function relativeOnes(paths: readonly string[]): readonly string[] {
  return paths.filter((path) => path !== '' && !isAbsolute(path));
}
