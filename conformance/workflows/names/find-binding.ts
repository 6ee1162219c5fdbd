/** Finds the binding that a command line means, if it names none or names a specification. */

import { readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { usageError } from '../../checker/index.ts';
import { titleOf } from '../../runner/index.ts';
import {
  bindingsBelow,
  type Caller,
  extensionDistance,
  isBindingFile,
  isInLockstep,
  isSpecFile,
  modelOfConfig,
  type Project,
  packageRoot,
} from '../../runner/index-node.ts';
import { readText, readTextFile, shellLine } from '../../support/index-node.ts';
import { projectFor } from '../conform/load.ts';
import { closest, listedWith } from './of-config.ts';
import { filesToRun } from './project-bindings.ts';

/**
 * The project's only file of bindings, for a command that runs one file.
 * @throws TlaError `usage` if there are several
 */
export async function onlyBinding(io: Caller): Promise<string | undefined> {
  const { bindings, leftOut } = bindingsBelow(io.cwd);
  for (const note of leftOut) io.err(`Warning: ${note}\n`);
  return theOnly(
    io,
    (await filesToRun(io.cwd, bindings)).map(({ file }) => file),
  );
}

/**
 * The project's files of bindings that pass a test. A file is loaded if it mentions one of the
 * paths, because its text may mean another file of the same name.
 */
async function filesWith(
  cwd: string,
  paths: readonly string[],
  test: (project: Project) => boolean,
): Promise<readonly string[]> {
  const found: string[] = [];
  for (const { file } of isInLockstep(cwd) ? [] : bindingsBelow(cwd).bindings) {
    const text = readTextFile(resolve(cwd, file));
    if (paths.some((path) => text.includes(basename(path))) && test(await projectFor(file, cwd)))
      found.push(file);
  }
  return found;
}

/** The file that binds one of these modules. @throws TlaError `usage` if there are several */
export async function findBindingOf(
  io: Caller,
  ...specs: readonly string[]
): Promise<string | undefined> {
  const wanted = specs.map((spec) => resolve(io.cwd, spec));
  const binds = ({ bindings, root }: Project): boolean =>
    bindings.some(({ spec }) => spec && wanted.includes(resolve(root, spec)));
  return theOnly(io, await filesWith(io.cwd, specs, binds));
}

/** Like `findBindingOf`, but explains how to write a missing binding. @throws TlaError `usage` */
export async function requireBindingOf(io: Caller, spec: string): Promise<string> {
  // A misspelled name must not be reported as a missing binding.
  readText(io.cwd, spec, 'The specification');
  const file = await findBindingOf(io, spec);
  if (file === undefined) throw noBinding(spec);
  return file;
}

export function noBinding(spec: string, model: string = spec): Error {
  return usageError(
    [
      `No binding of ${spec} was found. Name the file that binds the specification to your code, or run the command in a folder above that file, within a git repository or beside a package.json.`,
      `To write a binding: ${shellLine(['init', '--from', spec])}`,
      `To check the specification alone: ${shellLine(['check', model])}`,
    ].join('\n  '),
  );
}

interface CodeOfModule {
  /** A protocol, or a file of bindings. */
  readonly argument: string;
  /** Whether the module extends the binding's specification, and so is none of its own modules. */
  readonly isExtension: boolean;
}

/**
 * Finds the binding of a module. Failing that, it finds a binding of a module that extends this
 * one, as `MCPool` extends `Pool`, and then of a module that this one extends.
 * @throws TlaError `usage` if there are several
 */
export async function codeOfModule(io: Caller, spec: string): Promise<CodeOfModule | undefined> {
  const { cwd } = io;
  const direct = await findBindingOf(io, spec);
  if (direct !== undefined) return { argument: direct, isExtension: false };

  const distance = extensionDistance(cwd);
  const folder = resolve(cwd, dirname(spec));
  const beside = readdirSync(folder)
    .filter(isSpecFile)
    .map((name) => join(folder, name));
  for (const isExtension of [false, true]) {
    const distanceTo = (bound: string): number =>
      isExtension ? distance(spec, bound) : distance(bound, spec);
    const argument =
      (await findBindingOf(io, ...beside.filter((one) => distanceTo(one) < Infinity))) ??
      (await protocolIn(io, folder, distanceTo));
    if (argument !== undefined) return { argument, isExtension };
  }
  return undefined;
}

/** The nearest of Lockstep's own bindings, if the folder is that of its specification. */
async function protocolIn(
  io: Caller,
  folder: string,
  distanceTo: (bound: string) => number,
): Promise<string | undefined> {
  const real = realpathSync(folder);
  if (dirname(real) !== join(packageRoot(), 'spec')) return undefined;

  const { bindings, root } = await projectFor('all', io.cwd);
  const own = bindings.filter(({ spec }) => join(root, dirname(spec)) === real);
  const [nearest] = closest(own, ({ spec }) => distanceTo(join(folder, basename(spec))));
  if (nearest !== undefined) io.err(`Found Lockstep's own protocol ${titleOf(nearest)}\n`);
  return nearest && titleOf(nearest);
}

/** Finds the binding that lists a configuration, or else that of its module. @throws TlaError */
export async function codeOfConfig(io: Caller, config: string): Promise<string> {
  const { cwd } = io;
  const lists = (project: Project): boolean => listedWith(cwd, project, config).length > 0;
  const file = theOnly(io, await filesWith(cwd, [config], lists));
  if (file !== undefined) return file;

  const { spec } = modelOfConfig(cwd, config);
  const found = await codeOfModule(io, spec);
  if (found === undefined) throw noBinding(spec, config);
  // Any part of a protocol may list the configuration.
  return isBindingFile(found.argument) ? found.argument : found.argument.replace(/\/.*/, '');
}

function theOnly(io: Caller, files: readonly string[]): string | undefined {
  if (files.length > 1)
    throw usageError(`Several files export bindings. Name one of them: ${files.join(', ')}`);
  const [file] = files;
  if (file !== undefined) io.err(`Found ${file}\n`);
  return file;
}
