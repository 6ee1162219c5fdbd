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
import { replayTestsIn } from './replay-tests.ts';

/** All paths are relative to the root of the repository. */
export interface Survey {
  readonly root: string;
  /** The part of the repository that was searched. */
  readonly folder: string;
  /** The same folder, if `check` would run any configuration in it. */
  readonly models: string | undefined;
  readonly bindings: readonly FoundBinding[];
  /** True if there are models, and each one is marked skip or slow. */
  readonly areAllMarked: boolean;
  /** The folders whose `npm test` runs replay tests. */
  readonly tested: readonly string[];
  readonly installation: Installation;
  /** What the workflow leaves out, or would fail on. */
  readonly notes: readonly string[];
}

export const ALL_LEFT_OUT =
  'No job checks the models, because each one is marked skip or slow. After you remove a mark, make a new workflow.';

/** The folders that contain configurations, but none that `check` would run in a fresh checkout. */
export function idleFolders(root: string): readonly string[] {
  const files = new Set(repositoryFiles(root));
  const { models, unusable } = modelsBelow(root, '.');
  const found = [...models, ...unusable].filter(({ config }) => files.has(config));
  const active = new Set(
    found.flatMap(({ config, mark }) => (mark === undefined ? foldersAbove(config) : [])),
  );
  return found.flatMap(({ config }) => foldersAbove(config)).filter((one) => !active.has(one));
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
  const found = [...models, ...broken].filter(({ config }) => files.has(config));
  const configs = found.map(({ config }) => config);
  const isChecked = found.some(({ mark }) => mark === undefined);
  for (const { config, error, mark } of broken)
    if (mark === undefined) notes.push(`${config} will fail the check: ${error.message}`);
  if (configs.length === 0)
    notes.push('No specification is checked, because none has a .cfg file.');
  else if (!isChecked) notes.push(ALL_LEFT_OUT);

  const { bindings, leftOut } = bindingsAmong(root, [...files]);
  notes.push(...leftOut.map((note) => `${note} Add a step that runs your tests.`));
  const bindingFiles = bindings.map(({ file }) => file);
  const tests = replayTestsIn(root, files, all);
  const importers = [...bindingFiles, ...tests.map(({ file }) => file)];
  const installation = installationFor({ root, files: all }, configs, importers, notes);
  const part = git(folder, ['rev-parse', '--show-prefix']).replace(/\/?\n$/, '') || '.';
  return {
    root,
    folder: part,
    models: isChecked ? part : undefined,
    areAllMarked: configs.length > 0 && !isChecked,
    bindings,
    tested: [...new Set(tests.map((one) => one.folder))],
    installation,
    notes,
  };
}
