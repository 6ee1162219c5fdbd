/**
 * Finds what a repository has for CI to check, and how a runner can install it. It runs none of the
 * repository's code.
 */

import { resolve } from 'node:path';
import { orUndefined, usageError } from '../../checker/index.ts';
import {
  bindingsAmong,
  type FoundBinding,
  modelsBelow,
  repositoryFiles,
} from '../../runner/index-node.ts';
import { git, isFolder } from '../../support/index-node.ts';
import { foldersAbove, type Installation, installationFor } from './installation.ts';

/** All paths are relative to the root of the repository. */
export interface Survey {
  readonly root: string;
  /** The deepest folder that contains all configurations, if there are any. */
  readonly models: string | undefined;
  readonly bindings: readonly FoundBinding[];
  readonly installation: Installation;
  /** What the workflow leaves out, or would fail on. */
  readonly notes: readonly string[];
}

/** @throws TlaError `usage` outside a repository */
export function repositoryRoot(folder: string): string {
  if (!isFolder(folder, '.')) throw usageError(`There is no folder ${folder}`);
  const root = orUndefined(() => git(folder, ['rev-parse', '--show-toplevel']).trim());
  if (root === undefined)
    throw usageError(`${folder} is not in a git repository. Run git init there first`);
  return root;
}

/**
 * @param folder the part of a repository to search
 * @throws TlaError `usage` outside a repository
 */
export function survey(folder: string): Survey {
  const root = repositoryRoot(folder);
  const all = new Set(repositoryFiles(root));
  const files = resolve(folder) === resolve(root) ? all : new Set(repositoryFiles(folder, root));
  const notes: string[] = [];

  const { models, unusable } = modelsBelow(root, '.');
  const broken = unusable.filter(({ config }) => files.has(config));
  const configs = [...models, ...broken]
    .map(({ config }) => config)
    .filter((config) => files.has(config));
  for (const { config, error, mark } of broken)
    if (mark === undefined) notes.push(`${config} will fail the check: ${error.message}`);
  if (configs.length === 0)
    notes.push('No specification is checked, because none has a .cfg file.');

  const { bindings, leftOut } = bindingsAmong(root, [...files]);
  notes.push(...leftOut.map((note) => `${note} Add a step that runs your tests.`));
  const bindingFiles = bindings.map(({ file }) => file);
  const installation = installationFor({ root, files: all }, configs, bindingFiles, notes);
  const shared = foldersAbove(configs[0] ?? '').find((one) =>
    configs.every((config) => foldersAbove(config).includes(one)),
  );
  return { root, models: configs.length === 0 ? undefined : shared, bindings, installation, notes };
}
