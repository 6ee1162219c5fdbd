/** The files that a command line names: a specification with its configuration, which options amend or replace, and what is to be written. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { orUndefined, TlaError, usageError } from '../checker/common/errors.ts';
import { type Loc, loadModule, type Model, type ModuleReader, type Source } from '../checker/index.ts';
import { configInModuleFile, levelOfOperator, type OpSym, type ResolvedModule } from '../checker/internal.ts';
import { configsIn, movedConfig } from '../engines/config-files.ts';
import { makeModel, moduleReader, untranslatedHint } from '../engines/embedded/load.ts';
import type { ModelSources } from '../engines/engine.ts';
import { isFile, isFolder } from '../engines/files.ts';
import { isPipe, readText } from '../engines/read.ts';
import { shellLine } from '../text/escape.ts';
import { typedPath } from './folder.ts';
import { manifestLibraries } from './manifest.ts';
import { amendedText, constantOf, type Parts, refuseUnknownConstant, saysAnything } from './overrides.ts';

/** Where the command found what it works on. Paths are as the user would type them. */
export interface SpecFiles extends ModuleFiles {
  readonly config: Source;
}

interface ModuleFiles {
  readonly spec: Source;
  readonly read: ModuleReader;
  /** The folders in which modules are looked up after that of the specification. */
  readonly libraries: readonly string[];
}

export interface SpecOptions {
  readonly config?: string | undefined;
  /** Where none is named there need be none: then it is empty. */
  readonly configOptional?: boolean;
  readonly library?: readonly string[] | undefined;
}

/** Finds the specification, its configuration (default: SPEC.cfg beside it) and its library folders. @throws TlaError `usage` */
export function findSpec(cwd: string, path: string, options: SpecOptions): SpecFiles {
  const files = findModule(cwd, path, options);
  return { ...files, config: findConfig(cwd, files.spec.path, options) };
}

/** Finds the specification and its library folders, for what needs no configuration. @throws TlaError `usage` */
export function findModule(cwd: string, path: string, options: SpecOptions): ModuleFiles {
  const specPath = withSuffix(cwd, path, '.tla');
  const spec: Source = { path: specPath, text: readText(cwd, specPath, 'The specification') };
  const folder = dirname(specPath);
  for (const library of options.library ?? []) {
    if (!isFolder(cwd, library)) throw usageError(`The library folder ${library} cannot be read: there is no such folder`);
  }
  const libraries = [...(options.library ?? []), ...manifestLibraries(cwd, folder)];
  return { spec, read: moduleReader(cwd, [folder, ...libraries]), libraries };
}

/** TLC takes names of files without the suffix, and so do we. */
function withSuffix(cwd: string, path: string, suffix: string): string {
  return path.endsWith(suffix) || isFile(cwd, path) ? path : `${path}${suffix}`;
}

function findConfig(cwd: string, specPath: string, { config: given, configOptional = false }: SpecOptions): Source {
  if (given !== undefined) {
    const path = given.endsWith('.tla') ? given : movedConfig(cwd, withSuffix(cwd, given, '.cfg'));
    const inside = path.endsWith('.tla') ? configWithin(cwd, path) : undefined;
    if (inside !== undefined) return inside;
    if (path.endsWith('.tla') && isFile(cwd, path))
      throw usageError(`${path} contains no configuration: it has no line ---- CONFIG ${basename(path, '.tla')} ----`);
    return { path, text: readText(cwd, path, 'The configuration') };
  }
  const path = specPath.replace(/(\.tla)?$/, '.cfg');
  const within = isFile(cwd, path) ? undefined : configWithin(cwd, specPath);
  if (within !== undefined) return within;
  if (!isFile(cwd, path) && configOptional) return { path, text: '' };
  if (!isFile(cwd, path))
    throw usageError(`The configuration ${path} cannot be read: there is no such file; name another one with --config`);
  return { path, text: readText(cwd, path, 'The configuration') };
}

/** A configuration in the file of the specification, after its modules, as in those that TLC writes of a trace. */
export function configWithin(cwd: string, path: string): Source | undefined {
  return isFile(cwd, path) ? configInModuleFile({ path, text: readText(cwd, path, 'The specification') }) : undefined;
}

/** Reads and resolves a specification with its configuration. @throws TlaError */
export async function loadSpec(
  cwd: string,
  path: string,
  options: SpecOptions,
): Promise<{ readonly model: Model; readonly files: SpecFiles; readonly sources: ModelSources }> {
  const files = findSpec(cwd, path, options);
  return { files, ...(await makeModel(cwd, files.spec, files.config, files.read)) };
}

/** Finds a specification and its configuration, with what the command line says besides. @throws TlaError `usage` */
export function findModel(cwd: string, argv: readonly string[], spec: string, options: SpecOptions & Parts): SpecFiles {
  const files = findModule(cwd, spec, options);
  const beside = files.spec.path.replace(/(\.tla)?$/, '.cfg');
  const isThere = options.config !== undefined || isFile(cwd, beside) || configWithin(cwd, files.spec.path) !== undefined;
  if (!isThere && !saysAnything(options) && options.configOptional !== true) throw noConfiguration(cwd, argv, files, beside);
  const found = findSpec(cwd, spec, { ...options, configOptional: true });
  // The engine reports a specification that cannot be read.
  const module = options.constant === undefined ? undefined : orUndefined(() => loadModule(files.spec, files.read));
  if (module !== undefined) for (const given of options.constant ?? []) refuseUnknownConstant(module, constantOf(given).text);
  return { ...found, config: amendedText(found.config, options, isThere) };
}

/** TLC and Apalache open files by their names, and would find a pipe empty. @throws TlaError `usage` */
export function refusePipe(cwd: string, { path }: Source): void {
  if (isPipe(resolve(cwd, path))) throw usageError(`${path} is a pipe, which TLC and Apalache cannot read; save it as a file`);
}

/** Writes a configuration from the command line or a pipe to a file, for engines that read one. @returns the files, and what removes them */
export function configurationFile(cwd: string, files: SpecFiles, parts: Parts): { readonly files: SpecFiles; remove(): void } {
  refusePipe(cwd, files.spec);
  if (!saysAnything(parts) && !isPipe(resolve(cwd, files.config.path))) return { files, remove() {} };
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-'));
  const path = join(folder, `${basename(files.spec.path, '.tla')}.cfg`);
  writeFileSync(path, files.config.text);
  return { files: { ...files, config: { ...files.config, path } }, remove: () => rmSync(folder, { recursive: true, force: true }) };
}

/** Says what there is instead of a configuration: others, or operators that look like what one would name. */
function noConfiguration(cwd: string, argv: readonly string[], files: ModuleFiles, path: string): TlaError {
  const head = `The configuration ${path} cannot be read: there is no such file; name another one with --config`;
  const name = basename(files.spec.path, '.tla');
  const folder = dirname(files.spec.path);
  const others = configsIn(cwd, folder).filter((file) => basename(file).startsWith(name));
  if (others.length > 0) return usageError([`${head}. There are:`, ...others.map((file) => `  --config ${join(folder, file)}`)].join('\n'));
  const module = orUndefined(() => loadModule(files.spec, files.read));
  const options = module === undefined ? [] : suggested(module);
  if (module === undefined || options.length === 0) return usageError(head + untranslatedHint(files.spec));
  const constants = module.constants.map((constant) => constant.name);
  const values = constants.length === 0 ? '' : `, with a value for each ?`;
  return usageError(
    [
      `${head}.`,
      `${name} can be checked without one${values}:`,
      `  ${shellLine([...argv, ...options, ...constants.flatMap((constant) => ['--constant', `${constant}=?`])])}`,
    ].join('\n'),
  );
}

/** The options that name what looks like a specification, or like its parts, and like invariants. */
function suggested(module: ResolvedModule): readonly string[] {
  const find = (level: number, usual: string, pattern: RegExp): string | undefined => {
    const known = module.lookup(usual);
    const fits = (op: OpSym): boolean => op.params.length === 0 && levelOfOperator(op) === level;
    if (known?.k === 'op' && fits(known)) return usual;
    return module.definitions.find((op) => pattern.test(op.name) && fits(op))?.name;
  };
  const spec = find(3, 'Spec', /spec/i);
  const [init, next] = [find(1, 'Init', /init/i), find(2, 'Next', /next/i)];
  const invariant = find(1, 'TypeOK', /^type|inv(ariant)?$/i);
  const behaviour =
    spec !== undefined ? ['--spec', spec] : init !== undefined && next !== undefined ? ['--init', init, '--next', next] : [];
  return behaviour.length === 0 || invariant === undefined ? behaviour : [...behaviour, '--invariant', invariant];
}

/** The error with the place in its file shown as the user would type it. */
export function withShownPlace(cwd: string, error: TlaError): TlaError {
  if (error.loc === undefined) return error;
  return new TlaError(error.errorClass, error.message, shownPlace(cwd, error.loc), error.feature);
}

export function shownPlace(cwd: string, loc: Loc): Loc {
  return { ...loc, source: { ...loc.source, path: typedPath(cwd, loc.source.path) } };
}

/** A replay only takes steps, so these sections may name what the specification lacks. */
export const NO_PROPERTIES = { invariants: [], properties: [], postconditions: [], possible: [], alias: undefined } as const;
