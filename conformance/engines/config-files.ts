/**
 * Finds the configurations of a specification: they are beside it, or in the folders `models` and
 * `bugs` beside it.
 */
import { readdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isFolder } from '../support/index-node.ts';

const SUBFOLDERS: readonly string[] = ['models', 'bugs'];

/** The configurations that belong to a folder of specifications, as paths from that folder. */
export function configsIn(cwd: string, folder: string): readonly string[] {
  return ['.', ...SUBFOLDERS.filter((name) => isFolder(cwd, join(folder, name)))].flatMap((name) =>
    readdirSync(resolve(cwd, folder, name))
      .filter((file) => file.endsWith('.cfg'))
      .sort()
      .map((file) => join(name, file)),
  );
}

/** The folder of the specifications that a configuration belongs to. */
export function specFolderOf(config: string): string {
  const folder = dirname(config);
  return SUBFOLDERS.includes(basename(folder)) ? dirname(folder) : folder;
}
