/**
 * Recognises whether a folder is a user's project or part of Lockstep itself, and finds the root of
 * this package.
 */

import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { attempt } from '../../support/index.ts';
import { isFolder, packageOf, readTextFile } from '../../support/index-node.ts';

/** The default names of a project's binding file, in order of preference. */
export const BINDING_FILES: readonly string[] = ['ts', 'mts', 'js', 'mjs', 'json'].map(
  (suffix) => `binding.${suffix}`,
);

export function bindingFileIn(folder: string): string | undefined {
  return BINDING_FILES.find((name) => existsSync(join(folder, name)));
}

/** Whether a folder belongs to Lockstep's own package, and not to a project that uses it. */
export function isInLockstep(folder: string): boolean {
  if (bindingFileIn(folder) !== undefined) return false;
  if (existsSync(join(folder, 'package.json')))
    return packageJsonIn(folder)?.name === 'lockstep-consensus';
  return dirname(folder) !== folder && isInLockstep(dirname(folder));
}

/** Whether a folder has a specification at its top or in `spec`. */
export function hasSpecification(folder: string): boolean {
  return ['.', 'spec'].some(
    (path) =>
      isFolder(folder, path) &&
      readdirSync(join(folder, path)).some((name) => name.endsWith('.tla')),
  );
}

/** Whether a folder outside Lockstep contains a binding file or a specification. */
export function isUserProject(folder: string): boolean {
  return !isInLockstep(folder) && (bindingFileIn(folder) !== undefined || hasSpecification(folder));
}

export function packageJsonIn(
  folder: string,
): { readonly name?: unknown; readonly lockstep?: { readonly explorer?: unknown } } | undefined {
  // npm reports a malformed package.json, which may belong to an unrelated folder above the
  // project.
  return attempt(() => JSON.parse(readTextFile(join(folder, 'package.json'))));
}

/** The root folder of this package, whether it runs from the sources or from the build. */
export function packageRoot(): string {
  const { root } = packageOf();
  if (root === '') throw new Error('internal: the folder of the package was not found');
  return root;
}

/**
 * An absolute path as the user would type it: relative if it is below the current folder, and
 * otherwise unchanged.
 */
export function typedPath(cwd: string, path: string): string {
  const below = relative(cwd, path);
  return below.startsWith('..') ? path : below;
}
