/**
 * Makes the example projects of `lockstep init` from templates, and writes a project to its folder.
 */

import {
  existsSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { packageRoot } from '../../runner/index-node.ts';
import {
  lockstepCommand,
  orUsageError,
  packageOf,
  readTextFile,
  reason,
} from '../../support/index-node.ts';

/** The examples. Each has a folder of templates. */
export const EXAMPLES = {
  'two-phase-commit': 'two-phase commit: reducers that send messages',
  counter: 'a counter with a limit: the smallest example',
  'basic-raft': "a copy of basic Raft's specification, code and binding",
  'bounded-queue': 'a ring buffer with a stateful binding: a class that changes its own state',
  pool: "the manual's example: a class with a typed stateful binding, a planted bug and TLC's traces",
  replay: "an election whose tests replay TLC's traces and a counterexample",
  'replicated-list': 'a replicated to-do list built on the library, tested on an in-memory cluster',
} as const;

export type Example = keyof typeof EXAMPLES;

/** The example that is a program to run. The others only have tests. */
export const APPLICATION: Example = 'replicated-list';

/**
 * The path of the templates from the root of the package. It is the same in a clone and in an
 * installed package.
 */
const TEMPLATES = 'conformance/workflows/init/templates';

/** A file to write, with its path in the project. */
export interface ProjectFile {
  readonly path: string;
  readonly text: string;
}

export interface BinaryFile {
  readonly path: string;
  readonly bytes: Uint8Array;
}

/**
 * Yarn's Plug'n'Play runs a package from a zip archive. A new project cannot depend on a folder in
 * there, and Yarn lists such a folder's files with wrong paths, which lead to the user's own files.
 */
export function refuseYarnArchive(): void {
  if (process.versions.pnp !== undefined && /\.zip[\\/]/.test(packageRoot()))
    throw usageError(
      "init does not work under Yarn's Plug'n'Play, which keeps Lockstep in a zip archive. Nothing was written; first run: yarn config set nodeLinker node-modules && yarn install",
    );
}

/** @throws TlaError `usage` under Yarn's Plug'n'Play */
export function templateFiles(name: string): readonly ProjectFile[] {
  refuseYarnArchive();
  const folder = join(packageRoot(), TEMPLATES, name);
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  );
  return entries.map((entry) => {
    const path = relative(folder, join(entry.parentPath, entry.name));
    return { path, text: readTextFile(join(folder, path)) };
  });
}

/** It is no template, because the binding that it imports is not beside the templates. */
const BASIC_RAFT_TEST = `import { expectLockstep } from 'lockstep-consensus/vitest';
import { test } from 'vitest';
import { basicRaft } from '../binding.ts';

test('the code does what the specification says, in every reachable state', async () => {
  await expectLockstep(basicRaft);
}, 600_000);
`;

/** Copies of the package's own files, which differ only in their imports. */
function basicRaftFiles(): readonly ProjectFile[] {
  const copy = (from: string, path: string = from): ProjectFile => ({
    path,
    text: readTextFile(join(packageRoot(), from))
      .replace("'../core/index.ts'", `'${OWN}/core'`)
      .replace("'../../index.ts'", `'${OWN}/conformance'`)
      .replaceAll("'../../../src/", "'./src/"),
  });
  const models = readdirSync(join(packageRoot(), 'spec/basic/models'))
    .filter((file) => file.startsWith('MCBasicRaft_'))
    .map((file) => `models/${file}`);
  const specs = ['BasicRaft.tla', 'BasicBounds.tla', 'MCBasicRaft.tla', ...models];
  return [
    ...specs.map((file) => copy(`spec/basic/${file}`)),
    copy('src/basic/raft.ts'),
    copy('conformance/bindings/basic/raft.ts', 'binding.ts'),
    { path: 'test/raft.test.ts', text: BASIC_RAFT_TEST },
  ];
}

/**
 * The files that every project has, followed by the files of the example, if there is one.
 * @param project the folder of the project
 */
export function filesOf(
  example: Example | 'raft' | undefined,
  project: string,
): readonly ProjectFile[] {
  const isApplication = example === APPLICATION;
  const files = (example === undefined ? ['common'] : ['common', example])
    .flatMap(templateFiles)
    .concat(example === 'basic-raft' ? basicRaftFiles() : [])
    .map(({ path, text }) => ({
      path,
      text: path === 'package.json' ? manifestText(text, project, isApplication) : text,
    }));
  const allowed = npmSettings(ownOrigin(project)).map((setting): ProjectFile => {
    return {
      path: '.npmrc',
      text: `# From version 12 on, npm installs ${OWN} from a URL only with this setting.\n${setting}\n`,
    };
  });
  // `.gitignore` cannot be a template, because npm leaves it out of packages.
  return [
    { path: '.gitignore', text: isApplication ? 'node_modules\ndata\n' : 'node_modules\n' },
    ...allowed,
    ...files,
  ];
}

export const OWN = 'lockstep-consensus';

export function ownOrigin(project: string): string {
  return originFor(packageRoot(), { name: OWN, version: packageOf().version }, project);
}

/**
 * The settings that let npm 12 install a dependency from this origin. Older versions accept them,
 * but do not need them.
 */
export function npmSettings(origin: string): readonly string[] {
  if (
    /^(git(\+\w+)?|github|gitlab|bitbucket|gist):|^git@|^[\w-]+\/[\w.-]+(#|$)|^https?:.*\.git(#|$)/.test(
      origin,
    )
  )
    return ['allow-git=root'];
  return /^https?:/.test(origin) ? ['allow-remote=root'] : [];
}

/**
 * Fills in the project's name and its dependency on this package. The dependency points to this
 * very installation, because the templates are tested with no other version.
 * @param isApplication whether the project needs this package at run time, and tsx because Node 20
 *   cannot run TypeScript
 */
function manifestText(text: string, project: string, isApplication: boolean): string {
  const manifest: Manifest = JSON.parse(text);
  const own = { [OWN]: ownOrigin(project) };
  const changes = isApplication
    ? {
        scripts: { start: 'node --import tsx src/main.ts', ...manifest.scripts },
        dependencies: { ...own, tsx: '4.23.15' },
        devDependencies: { ...manifest.devDependencies, [OWN]: undefined },
      }
    : { devDependencies: { ...manifest.devDependencies, ...own } };
  return `${JSON.stringify({ ...manifest, name: packageName(project), ...changes }, undefined, 2)}\n`;
}

/** Derives a valid npm package name from a folder's name. */
export function packageName(folder: string): string {
  const name = basename(folder)
    .toLowerCase()
    .replace(/[^a-z0-9._-]+/g, '-')
    .replace(/^[._-]+|-+$/g, '');
  return name === '' ? 'example' : name;
}

/**
 * Writes all files or none, and never overwrites a file.
 * @param shown the folder as the user named it
 * @throws TlaError `usage`
 */
export function writeProject(
  folder: string,
  shown: string,
  files: readonly (ProjectFile | BinaryFile)[],
): void {
  if (existsSync(folder) && !statSync(folder).isDirectory())
    throw usageError(
      `The project cannot be written to ${shown}: it is a file. Nothing was written`,
    );
  const there = files.filter(({ path }) => existsSync(join(folder, path))).map(({ path }) => path);
  if (there.length > 0)
    throw usageError(
      `${there.join(', ')} ${there.length === 1 ? 'is' : 'are'} already in ${shown}. Nothing was written; name a new folder: ${lockstepCommand()} init DIR`,
    );
  const made: string[] = [];
  try {
    for (const one of files) {
      const file = join(folder, one.path);
      const first = mkdirSync(dirname(file), { recursive: true });
      if (first !== undefined) made.push(resolve(first));
      // The flag also protects a file that was created after the check above.
      writeFileSync(file, 'text' in one ? one.text : one.bytes, { flag: 'wx' });
      made.push(file);
    }
  } catch (error) {
    for (const path of made.reverse()) rmSync(path, { recursive: true, force: true });
    throw usageError(
      `The project cannot be written to ${shown}: ${reason(error)}. Nothing was written`,
    );
  }
}

interface Manifest {
  readonly [kind: string]: Readonly<Record<string, string>> | undefined;
}

/** URLs and paths contain a colon or a slash, and versions, ranges and tags do not. */
export const isOfRegistry = (wanted: string): boolean => !/[:/]/.test(wanted);

/**
 * The dependency specifier that gives a project the same package as the installed one.
 * @param installed the folder of the package
 * @param project the folder of the project, which need not exist yet
 */
export function originFor(
  installed: string,
  { name, version }: { readonly name: string; readonly version: string },
  project: string,
): string {
  const user =
    basename(dirname(installed)) === 'node_modules' ? dirname(dirname(installed)) : undefined;
  const wanted = user === undefined ? undefined : wantedBy(user, name);
  // The origin of a clone or a global installation is not recorded, so the project refers to its
  // folder.
  if (user === undefined || wanted === undefined) return fileAddress(installed, project);
  if (isOfRegistry(wanted)) return version;
  const path = pathOf(wanted);
  return path === undefined ? wanted : fileAddress(resolve(user, path), project);
}

/** The local path in a dependency specifier, if it has one. */
export function pathOf(wanted: string): string | undefined {
  return /^(?:file:|link:|(?=[./]|~\/))(.+)$/.exec(wanted)?.[1];
}

export const DEPENDENCY_KINDS: readonly string[] = [
  'dependencies',
  'devDependencies',
  'optionalDependencies',
];

/** The specifier with which the package.json in a folder depends on a package. */
export function wantedBy(user: string, name: string): string | undefined {
  const file = join(user, 'package.json');
  if (!existsSync(file)) return undefined;
  const manifest: Manifest = orUsageError('The manifest', file, () =>
    JSON.parse(readTextFile(file)),
  );
  return DEPENDENCY_KINDS.map((kind) => manifest[kind]?.[name]).find((text) => text !== undefined);
}

/** npm resolves a `file:` path from the project's real folder, after following symbolic links. */
function fileAddress(target: string, project: string): string {
  return `file:${relative(realFolder(project), target).replaceAll('\\', '/')}`;
}

function realFolder(folder: string): string {
  return existsSync(folder)
    ? realpathSync(folder)
    : join(realFolder(dirname(folder)), basename(folder));
}
