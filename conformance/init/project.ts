/** Makes the example projects of `lockstep init` from templates, and writes a project to its folder. */

import { existsSync, mkdirSync, readdirSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { usageError } from '../checker/common/errors.ts';
import { reason } from '../engines/files.ts';
import { packageOf } from '../engines/package.ts';
import { readTextFile } from '../engines/read.ts';
import { packageRoot } from '../project/folder.ts';

/** The examples, each a folder of templates. */
export const EXAMPLES = {
  counter: 'a counter with a limit: the smallest there is',
  'two-phase-commit': 'two-phase commit: several processes and a network',
  'bounded-queue': 'a bounded queue: code structured unlike its specification',
  replay: "an election whose tests replay TLC's traces and a counterexample",
  'replicated-list': 'a replicated to-do list that uses the library, with tests on a cluster in memory',
} as const;

export type Example = keyof typeof EXAMPLES;

/** The example that is a program to run. The others only have tests. */
export const APPLICATION: Example = 'replicated-list';

/** The templates are read where they stand in the package, in the sources and in what is installed. */
const TEMPLATES = 'conformance/init/templates';

/** A file that is to be written: its path in the project, and its text. */
export interface ProjectFile {
  readonly path: string;
  readonly text: string;
}

/** The files of a project. @param project its folder */
export function filesOf(example: Example, project: string): readonly ProjectFile[] {
  return partsOf(['common', example], project);
}

/** The files that every project has. @param project its folder */
export function commonFiles(project: string): readonly ProjectFile[] {
  return partsOf(['common'], project);
}

function partsOf(parts: readonly string[], project: string): readonly ProjectFile[] {
  const isApplication = parts.includes(APPLICATION);
  const files = parts.flatMap((part) => {
    const folder = join(packageRoot(), TEMPLATES, part);
    const entries = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    return entries.map((entry) => {
      const path = relative(folder, join(entry.parentPath, entry.name));
      const text = readTextFile(join(folder, path));
      return { path, text: path === 'package.json' ? manifestText(text, project, isApplication) : text };
    });
  });
  const allowed = npmSettings(ownOrigin(project)).map((setting): ProjectFile => {
    return { path: '.npmrc', text: `# From version 12 on, npm installs ${OWN} from its address only with this setting.\n${setting}\n` };
  });
  // No template, as a package cannot hold a file of this name.
  return [{ path: '.gitignore', text: isApplication ? 'node_modules\ndata\n' : 'node_modules\n' }, ...allowed, ...files];
}

const OWN = 'lockstep-consensus';

export function ownOrigin(project: string): string {
  return originFor(packageRoot(), { name: OWN, version: packageOf().version }, project);
}

/** The settings that let npm 12 install a dependency from this origin; older versions need none, and accept them. */
export function npmSettings(origin: string): readonly string[] {
  if (/^(git(\+\w+)?|github|gitlab|bitbucket|gist):|^git@|^[\w-]+\/[\w.-]+(#|$)|^https?:.*\.git(#|$)/.test(origin))
    return ['allow-git=root'];
  return /^https?:/.test(origin) ? ['allow-remote=root'] : [];
}

/**
 * The manifest with the name of the project, and with this package, from where it was installed: the templates are tested with no other.
 * @param isApplication the project is a program that needs this package when it runs, and tsx because Node 20 cannot run TypeScript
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

/** A name that npm accepts, from that of a folder. */
export function packageName(folder: string): string {
  const name = basename(folder)
    .toLowerCase()
    .replace(/[^a-z0-9._-]+/g, '-')
    .replace(/^[._-]+|-+$/g, '');
  return name === '' ? 'example' : name;
}

/** Writes the files, all or none, and never in the place of others. @param shown the folder as the user named it @throws TlaError `usage` */
export function writeProject(folder: string, shown: string, files: readonly ProjectFile[]): void {
  if (existsSync(folder) && !statSync(folder).isDirectory())
    throw usageError(`The project cannot be written to ${shown}: it is a file. Nothing was written`);
  const there = files.filter(({ path }) => existsSync(join(folder, path))).map(({ path }) => path);
  if (there.length > 0)
    throw usageError(
      `${there.join(', ')} ${there.length === 1 ? 'is' : 'are'} already in ${shown}. Nothing was written; name a new folder: lockstep init DIR`,
    );
  const made: string[] = [];
  try {
    for (const { path, text } of files) {
      const file = join(folder, path);
      const first = mkdirSync(dirname(file), { recursive: true });
      if (first !== undefined) made.push(resolve(first));
      // Not even a file that came into being since the look above.
      writeFileSync(file, text, { flag: 'wx' });
      made.push(file);
    }
  } catch (error) {
    for (const path of made.reverse()) rmSync(path, { recursive: true, force: true });
    throw usageError(`The project cannot be written to ${shown}: ${reason(error)}. Nothing was written`);
  }
}

interface Manifest {
  readonly [kind: string]: Readonly<Record<string, string>> | undefined;
}

/** What npm calls a version, a range or a tag has neither; addresses and paths have one of them. */
const isOfRegistry = (wanted: string): boolean => !/[:/]/.test(wanted);

/**
 * What a project writes into its `package.json` to have the same package.
 * @param installed the folder of the package @param project the folder of the project, which need not be there yet
 */
export function originFor(
  installed: string,
  { name, version }: { readonly name: string; readonly version: string },
  project: string,
): string {
  const user = basename(dirname(installed)) === 'node_modules' ? dirname(dirname(installed)) : undefined;
  const wanted = user === undefined ? undefined : wantedBy(user, name);
  // A clone, or the folder of all that is installed for every project: nobody has written down where that came from.
  if (user === undefined || wanted === undefined) return fileAddress(installed, project);
  if (isOfRegistry(wanted)) return version;
  const path = /^(?:file:|(?=[./]))(.+)$/.exec(wanted)?.[1];
  return path === undefined ? wanted : fileAddress(resolve(user, path), project);
}

function wantedBy(user: string, name: string): string | undefined {
  const file = join(user, 'package.json');
  if (!existsSync(file)) return undefined;
  const manifest: Manifest = JSON.parse(readTextFile(file));
  return ['dependencies', 'devDependencies', 'optionalDependencies']
    .map((kind) => manifest[kind]?.[name])
    .find((text) => text !== undefined);
}

/** npm reads a path from the folder of the project, after all links. */
function fileAddress(target: string, project: string): string {
  return `file:${relative(realFolder(project), target).replaceAll('\\', '/')}`;
}

function realFolder(folder: string): string {
  return existsSync(folder) ? realpathSync(folder) : join(realFolder(dirname(folder)), basename(folder));
}
