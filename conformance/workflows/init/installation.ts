/**
 * Decides how a runner installs Lockstep and the packages that the bindings need. All paths are
 * relative to the repository's root.
 */

import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { groupBy, shellWords } from '../../support/index.ts';
import { readTextFile } from '../../support/index-node.ts';
import { nodeVersionFile } from './node-version.ts';
import { COPY, COPY_FOLDER } from './packed-copy.ts';
import { DEPENDENCY_KINDS, isOfRegistry, OWN, pathOf, wantedBy } from './project.ts';

/** Shell commands that run in one folder. */
export interface InstallStep {
  readonly folder: string;
  readonly commands: readonly string[];
}

export interface Installation {
  /** The file that names the project's version of Node. */
  readonly nodeFile: string | undefined;
  readonly needsBun: boolean;
  /** Whether the steps install the packed copy. */
  readonly needsCopy: boolean;
  readonly steps: readonly InstallStep[];
  /** Where the package, and so its action, is after the steps. */
  readonly action: string;
}

/** The files of a repository that git does not ignore. */
interface Checkout {
  readonly root: string;
  readonly files: ReadonlySet<string>;
}

/**
 * The commands of a package manager. `frozen` refuses to change the lockfile, and `updating`
 * changes what package.json requires.
 */
interface Manager {
  readonly frozen: string;
  readonly updating: string;
}

const NPM: Manager = { frozen: 'npm ci', updating: 'npm install' };
const BUN: Manager = { frozen: 'bun install --frozen-lockfile', updating: 'bun install' };
const PNPM: Manager = {
  frozen: 'corepack enable && pnpm install --frozen-lockfile',
  updating: 'corepack enable && pnpm install --no-frozen-lockfile',
};
const YARN_1: Manager = {
  frozen: 'corepack enable && yarn install --frozen-lockfile',
  updating: 'corepack enable && yarn install',
};
/**
 * By default, later versions of Yarn make no node_modules, where the runner looks for the action.
 */
const YARN: Manager = {
  frozen: 'corepack enable && YARN_NODE_LINKER=node-modules yarn install --immutable',
  updating: 'corepack enable && YARN_NODE_LINKER=node-modules yarn install --no-immutable',
};

const LOCKFILES: Readonly<Record<string, Manager>> = {
  'package-lock.json': NPM,
  'npm-shrinkwrap.json': NPM,
  'pnpm-lock.yaml': PNPM,
  'yarn.lock': YARN_1,
  'bun.lock': BUN,
  'bun.lockb': BUN,
};

/** A folder with a package.json. */
interface Project {
  readonly folder: string;
  /** The folder in which the package manager runs. In a workspace, it is above the project. */
  readonly top: string;
  /** Undefined if there is no lockfile. */
  readonly manager: Manager | undefined;
  /** The specifier of its dependency on Lockstep. */
  readonly wanted: string | undefined;
}

/** Node 25 and later do not include Corepack. */
const GET_COREPACK: InstallStep = {
  folder: '.',
  commands: ['npm install --global --force corepack@0.34'],
};
const INSTALL_COPY = `npm install --prefix ${COPY_FOLDER} --no-save --ignore-scripts ./${COPY}`;
const INSTALLED_COPY = `${COPY_FOLDER}/node_modules/${OWN}`;
const LINK_COPY = `mkdir -p node_modules && ln -sf ../${INSTALLED_COPY} node_modules/`;

/** @param notes receives the warnings @throws TlaError `usage` if a manifest cannot be read */
export function installationFor(
  checkout: Checkout,
  configs: readonly string[],
  bindings: readonly string[],
  notes: string[],
): Installation {
  const folders = new Set([...configs, ...bindings].flatMap(foldersAbove));
  const projects = [...folders]
    .filter((folder) => checkout.files.has(manifestIn(folder)))
    .map((folder) => projectIn(checkout, folder));
  const above = (file: string): readonly Project[] =>
    foldersAbove(file).flatMap((one) => projects.filter(({ folder }) => folder === one));
  const dependents = projects.filter(({ wanted }) => wanted !== undefined);
  // These bindings import Lockstep, although no package.json provides it.
  const unprovided = bindings.filter(
    (file) => !file.endsWith('.json') && !above(file).some((one) => dependents.includes(one)),
  );
  const installed = [...dependents, ...unprovided.flatMap(above)];
  const unreachable = dependents.filter((project) => !isReachable(checkout, project));
  for (const { folder, wanted } of unreachable)
    notes.push(
      `${manifestIn(folder)} takes ${OWN} from ${wanted}, which a runner cannot reach, so the workflow installs ${COPY} instead.`,
    );

  const steps = [...groupBy(installed, ({ top }) => top)].map(([folder, members]): InstallStep => {
    const replaced = members.filter((one) => unreachable.includes(one));
    return { folder, commands: installCommands(checkout, members[0]?.manager, replaced) };
  });
  const [first] = dependents;
  const isCopyApart = first === undefined || unprovided.length > 0;
  if (isCopyApart)
    steps.push({
      folder: '.',
      commands: unprovided.length > 0 ? [INSTALL_COPY, LINK_COPY] : [INSTALL_COPY],
    });
  const nodeFile = nodeVersionFile(
    checkout.root,
    bindings.flatMap(foldersAbove),
    checkout.files,
    notes,
  );
  if (
    nodeFile !== undefined &&
    installed.some(({ manager }) => manager?.frozen.startsWith('corepack'))
  )
    steps.unshift(GET_COREPACK);
  return {
    nodeFile,
    needsBun: installed.some(({ manager }) => manager === BUN),
    needsCopy: isCopyApart || unreachable.length > 0,
    steps,
    action: `./${first === undefined ? INSTALLED_COPY : packageFolder(checkout, first)}`,
  };
}

/** For `a/b/c.ts`, these are `a/b`, `a` and `.`. */
export function foldersAbove(path: string): readonly string[] {
  return path === '.' ? [] : [posix.dirname(path), ...foldersAbove(posix.dirname(path))];
}

function manifestIn(folder: string): string {
  return posix.join(folder, 'package.json');
}

function projectIn({ root, files }: Checkout, folder: string): Project {
  const read = (path: string): string => (files.has(path) ? readTextFile(join(root, path)) : '');
  const wanted = read(manifestIn(folder)).includes(OWN)
    ? wantedBy(join(root, folder), OWN)
    : undefined;
  const isWorkspace = (top: string): boolean =>
    read(manifestIn(top)).includes('"workspaces"') ||
    files.has(posix.join(top, 'pnpm-workspace.yaml'));
  const tops = foldersAbove(manifestIn(folder)).filter((top) => top === folder || isWorkspace(top));
  for (const top of tops) {
    const [lockfile, manager] =
      Object.entries(LOCKFILES).find(([name]) => files.has(posix.join(top, name))) ?? [];
    if (lockfile === undefined) continue;
    const isLaterYarn = manager === YARN_1 && /^__metadata:/m.test(read(posix.join(top, lockfile)));
    return { folder, top, manager: isLaterYarn ? YARN : manager, wanted };
  }
  return { folder, top: folder, manager: undefined, wanted };
}

function isReachable({ files }: Checkout, { folder, manager, wanted = '' }: Project): boolean {
  // Lockstep is not published, so only a lockfile shows that the project has a registry with it.
  if (isOfRegistry(wanted) && !wanted.endsWith('.tgz')) return manager !== undefined;
  const path = isOfRegistry(wanted) ? wanted : pathOf(wanted);
  if (path === undefined) return !/^(git\+file|portal):/.test(wanted);
  return (
    !posix.isAbsolute(path) &&
    [path, manifestIn(path)].some((one) => files.has(posix.join(folder, one)))
  );
}

/** @param replaced the projects that get the packed copy in place of their own dependency */
function installCommands(
  { root }: Checkout,
  manager: Manager | undefined,
  replaced: readonly Project[],
): readonly string[] {
  // A review would count a new lockfile or an edited manifest as a part of the pull request, so the
  // commands leave neither.
  const unlocked = 'npm install --no-package-lock';
  if (replaced.length === 0) return [manager?.frozen ?? unlocked];
  const edits = replaced.map(({ folder, top }) => {
    const manifest = JSON.parse(readTextFile(join(root, manifestIn(folder))));
    const kinds = DEPENDENCY_KINDS.filter((kind) => manifest[kind]?.[OWN] !== undefined);
    const settings = kinds.map((kind) => `${kind}.${OWN}=file:${posix.relative(folder, COPY)}`);
    return shellWords([
      'npm',
      'pkg',
      'set',
      ...(folder === top ? [] : ['--prefix', `./${posix.relative(top, folder)}`]),
      ...settings,
    ]);
  });
  return [...edits, manager?.updating ?? unlocked, 'git restore .'];
}

function packageFolder({ root }: Checkout, { folder, top, manager }: Project): string {
  const packageIn = (one: string): string => posix.join(one, 'node_modules', OWN);
  const present = foldersAbove(manifestIn(folder)).find((one) =>
    existsSync(join(root, packageIn(one))),
  );
  // Only pnpm never moves a package to the top of a workspace.
  return packageIn(present ?? (manager === PNPM ? folder : top));
}
