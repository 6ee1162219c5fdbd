/** Finds what a repository has for CI to check, and how a runner can install it. It runs none of the repository's code. */

import { existsSync } from 'node:fs';
import { basename, dirname, join, posix, resolve } from 'node:path';
import { orUndefined, usageError } from '../../checker/index.ts';
import { bindingsAmong, type FoundBinding, modelsBelow, repositoryFiles } from '../../runner/index-node.ts';
import { git, isFolder, packageOf, readTextFile } from '../../support/index-node.ts';
import { OWN, pathOf, wantedBy } from './project.ts';

/** A folder whose dependencies include Lockstep. */
export interface Installation {
  readonly folder: string;
  readonly command: string;
  /** Where the package, and so its action, is after the installation. */
  readonly action: string;
}

/** All paths are relative to the root of the repository. */
export interface Survey {
  readonly root: string;
  /** The deepest folder that contains all configurations, if there are any. */
  readonly models: string | undefined;
  readonly bindings: readonly FoundBinding[];
  readonly installations: readonly Installation[];
  /** What the workflow leaves out, or would fail on. */
  readonly notes: readonly string[];
}

const INSTALL: Readonly<Record<string, string>> = {
  'package-lock.json': 'npm ci',
  'pnpm-lock.yaml': 'corepack enable && pnpm install --frozen-lockfile',
  'yarn.lock': 'corepack enable && yarn install --frozen-lockfile',
};

/** @param folder the part of a repository to search @throws TlaError `usage` outside a repository */
export function survey(folder: string): Survey {
  if (!isFolder(folder, '.')) throw usageError(`There is no folder ${folder}`);
  const root = orUndefined(() => git(folder, ['rev-parse', '--show-toplevel']).trim());
  if (root === undefined) throw usageError(`${folder} is not in a git repository. Run git init there first`);
  const all = new Set(repositoryFiles(root));
  const files = resolve(folder) === resolve(root) ? all : new Set(repositoryFiles(folder, root));
  const notes: string[] = [];

  const { models, unusable } = modelsBelow(root, '.');
  const broken = unusable.filter(({ config }) => files.has(config));
  const configs = [...models, ...broken].map(({ config }) => config).filter((config) => files.has(config));
  for (const { config, error } of broken) notes.push(`${config} will fail the check: ${error.message}`);
  if (configs.length === 0) notes.push('No specification is checked, because none has a .cfg file.');

  const { bindings, leftOut } = bindingsAmong(root, [...files]);
  notes.push(...leftOut.map((note) => `${note} Add a step that runs your tests.`));
  const manifests = [...all].filter((file) => basename(file) === 'package.json' && readTextFile(join(root, file)).includes(OWN));
  const used = new Set([...configs, ...bindings.map(({ file }) => file)].flatMap(foldersAbove));
  const packages = manifests.map(dirname).filter((one) => used.has(one) && wantedBy(join(root, one), OWN) !== undefined);
  for (const { file } of bindings)
    if (!file.endsWith('.json') && !foldersAbove(file).some((one) => packages.includes(one)))
      notes.push(`${file} will not load on a runner, because no package.json above it depends on ${OWN}.`);
  const installations = new Map(packages.map((one) => installationOf(root, one, all, notes)).map((one) => [one.folder, one]));
  const shared = foldersAbove(configs[0] ?? '').find((one) => configs.every((config) => foldersAbove(config).includes(one)));
  return { root, models: configs.length === 0 ? undefined : shared, bindings, installations: [...installations.values()], notes };
}

/** For `a/b/c.ts`, these are `a/b`, `a` and `.`. */
function foldersAbove(path: string): readonly string[] {
  return path === '.' ? [] : [dirname(path), ...foldersAbove(dirname(path))];
}

function installationOf(root: string, project: string, files: ReadonlySet<string>, notes: string[]): Installation {
  const manifest = posix.join(project, 'package.json');
  const wanted = wantedBy(join(root, project), OWN) ?? '';
  const path = pathOf(wanted);
  if (path !== undefined && ![path, `${path}/package.json`].some((one) => files.has(posix.join(project, one))))
    notes.push(
      `The workflow will fail, because ${manifest} takes ${OWN} from the local path ${wanted}, which a runner cannot reach. Install it from a git URL or a release, or commit a tarball from \`npm pack\` and install that.`,
    );
  // In a workspace, the lock file is above the package.
  const [lock] = foldersAbove(manifest).flatMap((folder) =>
    Object.entries(INSTALL).flatMap(([name, command]) => (files.has(posix.join(folder, name)) ? [{ folder, command }] : [])),
  );
  const { folder, command } = lock ?? { folder: project, command: 'npm install' };
  const copies = foldersAbove(manifest).map((one) => posix.join(one, 'node_modules', OWN));
  return { folder, command, action: `./${copies.find((copy) => existsSync(join(root, copy))) ?? posix.join(folder, 'node_modules', OWN)}` };
}

/** This copy of Lockstep as an action on GitHub, such as `owner/lockstep@v1.0.0`, if its repository is known. */
export function publishedAction(): string | undefined {
  const { root, version, bugs } = packageOf();
  const inClone = (...args: readonly string[]): string | undefined =>
    existsSync(join(root, '.git')) ? orUndefined(() => git(root, args).trim()) : undefined;
  const [, repository] =
    /\bgithub\.com[/:]([\w.-]+\/[\w.-]+?)(?:\.git|\/issues)?$/.exec(bugs ?? inClone('remote', 'get-url', 'origin') ?? '') ?? [];
  return repository && `${repository}@${inClone('rev-parse', 'HEAD') ?? `v${version}`}`;
}
