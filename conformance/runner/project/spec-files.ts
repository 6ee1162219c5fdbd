/**
 * Finds and loads the specification that a command line names, with its configuration and its
 * libraries.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import {
  adviceOf,
  configInModuleFile,
  type Loc,
  levelOfOperator,
  loadModule,
  type Model,
  type ModuleReader,
  type OpSym,
  orUndefined,
  type ResolvedModule,
  type Source,
  TlaError,
  usageError,
  withAdvice,
} from '../../checker/index.ts';
import type { ModelSources } from '../../engines/index.ts';
import {
  type ModelLoader,
  makeModel,
  moduleReader,
  untranslatedHint,
} from '../../engines/index-node.ts';
import { counted } from '../../support/index.ts';
import { isFile, isFolder, isPipe, readText, shellLine } from '../../support/index-node.ts';
import { libraryComments } from './expectation.ts';
import { typedPath } from './folder.ts';
import { manifestLibraries } from './manifest.ts';
import { modelsOfModule } from './module-models.ts';
import {
  constantOf,
  hasOverrides,
  type Overrides,
  refuseUnknownConstant,
  withOverrides,
} from './overrides.ts';

/** A specification and its configuration. Paths are as the user would type them. */
export interface SpecFiles extends ModuleFiles {
  readonly config: Source;
}

interface ModuleFiles {
  readonly spec: Source;
  readonly read: ModuleReader;
  /** The folders that are searched for modules after the specification's own folder. */
  readonly libraries: readonly string[];
}

export interface SpecOptions {
  readonly config?: string | undefined;
  /** Replaces the contents of `config`, to try an edit without saving it. */
  readonly configText?: string;
  /** Use an empty configuration if none is named and the default file is missing. */
  readonly configOptional?: boolean;
  readonly library?: readonly string[] | undefined;
  /** The values of `--constant`. */
  readonly constant?: readonly string[] | undefined;
}

/**
 * Finds the specification, its configuration (default: SPEC.cfg beside it) and its library folders.
 * @throws TlaError `usage`
 */
export function findSpec(cwd: string, path: string, options: SpecOptions): SpecFiles {
  const files = findModule(cwd, path, options);
  const found = withConfig(cwd, files, findConfig(cwd, files.spec.path, options));
  return overridden(found, { constant: options.constant }, true);
}

/**
 * Adds a configuration, and the library folders that its comments name.
 * @throws TlaError `config`
 */
function withConfig(cwd: string, files: ModuleFiles, config: Source): SpecFiles {
  const own = libraryComments(config).map(({ folder, loc }) => {
    const path = join(dirname(config.path), folder);
    if (!isFolder(cwd, path))
      throw new TlaError(
        'config',
        `The library folder ${path} cannot be read: there is no such folder`,
        loc,
      );
    return path;
  });
  if (own.length === 0) return { ...files, config };
  const libraries = [...files.libraries, ...own];
  return {
    ...files,
    config,
    libraries,
    read: moduleReader(cwd, [dirname(files.spec.path), ...libraries]),
  };
}

/**
 * Finds the specification and its library folders, but no configuration.
 * @throws TlaError `usage`
 */
export function findModule(cwd: string, path: string, options: SpecOptions): ModuleFiles {
  const specPath = withSuffix(cwd, path, '.tla');
  const spec: Source = { path: specPath, text: readText(cwd, specPath, 'The specification') };
  const folder = dirname(specPath);
  for (const library of options.library ?? []) {
    if (!isFolder(cwd, library))
      throw usageError(`The library folder ${library} cannot be read: there is no such folder`);
  }
  const libraries = [...(options.library ?? []), ...manifestLibraries(cwd, folder)];
  return { spec, read: moduleReader(cwd, [folder, ...libraries]), libraries };
}

/** The suffix of a file name is optional, as in TLC. */
function withSuffix(cwd: string, path: string, suffix: string): string {
  return path.endsWith(suffix) || isFile(cwd, path) ? path : `${path}${suffix}`;
}

export function findConfig(
  cwd: string,
  specPath: string,
  { config: given, configText, configOptional = false }: SpecOptions,
): Source {
  if (given !== undefined) {
    if (configText !== undefined) return { path: given, text: configText };
    const path = given.endsWith('.tla') ? given : withSuffix(cwd, given, '.cfg');
    const inside = path.endsWith('.tla') ? configWithin(cwd, path) : undefined;
    if (inside !== undefined) return inside;
    if (path.endsWith('.tla') && isFile(cwd, path))
      throw usageError(
        `${path} contains no configuration: it has no line ---- CONFIG ${basename(path, '.tla')} ----`,
      );
    return { path, text: readText(cwd, path, 'The configuration') };
  }
  const path = specPath.replace(/(\.tla)?$/, '.cfg');
  if (isFile(cwd, path)) return { path, text: readText(cwd, path, 'The configuration') };
  const within = configWithin(cwd, specPath);
  if (within !== undefined) return within;
  if (configOptional) return { path, text: '' };
  throw usageError(
    `The configuration ${path} cannot be read: there is no such file; name another one with --config`,
  );
}

/**
 * The configuration that follows the modules in a .tla file, as in the trace files that TLC writes.
 */
export function configWithin(cwd: string, path: string): Source | undefined {
  return isFile(cwd, path)
    ? configInModuleFile({ path, text: readText(cwd, path, 'The specification') })
    : undefined;
}

/** Reads and resolves a specification with its configuration. @throws TlaError */
export async function loadSpec(
  cwd: string,
  path: string,
  options: SpecOptions,
  load?: ModelLoader,
): Promise<{ readonly model: Model; readonly files: SpecFiles; readonly sources: ModelSources }> {
  const files = findSpec(cwd, path, options);
  return { files, ...(await makeModel(cwd, files.spec, files.config, files.read, 0, false, load)) };
}

/**
 * Finds a specification and its configuration, and applies the overrides from the command line.
 * @throws TlaError `usage`
 */
export function findModel(
  cwd: string,
  argv: readonly string[],
  spec: string,
  options: SpecOptions & Overrides,
): SpecFiles {
  const files = findModule(cwd, spec, options);
  const beside = files.spec.path.replace(/(\.tla)?$/, '.cfg');
  const isThere =
    options.config !== undefined ||
    isFile(cwd, beside) ||
    configWithin(cwd, files.spec.path) !== undefined;
  if (!isThere && !hasOverrides(options) && options.configOptional !== true)
    throw noConfiguration(cwd, argv, spec, files, beside);
  const found = withConfig(
    cwd,
    files,
    findConfig(cwd, files.spec.path, { ...options, configOptional: true }),
  );
  return overridden(found, options, isThere);
}

/** @param isThere whether the configuration is a file @throws TlaError `usage` */
function overridden(found: SpecFiles, options: Overrides, isThere: boolean): SpecFiles {
  // If the specification does not parse, the engine reports that later.
  const module =
    options.constant === undefined
      ? undefined
      : orUndefined(() => loadModule(found.spec, found.read));
  if (module !== undefined)
    for (const given of options.constant ?? [])
      refuseUnknownConstant(module, constantOf(given).text);
  return { ...found, config: withOverrides(found.config, options, isThere) };
}

/**
 * Rejects a pipe, because TLC and Apalache would open it again and find it empty.
 * @throws TlaError `usage`
 */
export function refusePipe(cwd: string, { path }: Source): void {
  if (isPipe(resolve(cwd, path)))
    throw usageError(`${path} is a pipe, which TLC and Apalache cannot read; save it as a file`);
}

/**
 * External engines need a file, so this writes a configuration from options or from a pipe to a
 * temporary one. `remove` deletes it.
 */
export function configurationFile(
  cwd: string,
  files: SpecFiles,
  parts: Overrides,
): { readonly files: SpecFiles; remove(): void } {
  refusePipe(cwd, files.spec);
  if (!hasOverrides(parts) && !isPipe(resolve(cwd, files.config.path)))
    return { files, remove() {} };
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-'));
  const path = join(folder, `${basename(files.spec.path, '.tla')}.cfg`);
  writeFileSync(path, files.config.text);
  return {
    files: { ...files, config: { ...files.config, path } },
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}

const MAX_SUGGESTED = 3;

/**
 * The error for a missing configuration. It suggests models of the module, or options that work
 * without a configuration.
 * @param typed the word of `argv` that names the module
 */
function noConfiguration(
  cwd: string,
  argv: readonly string[],
  typed: string,
  files: ModuleFiles,
  path: string,
): TlaError {
  const head = `The configuration ${path} cannot be read: there is no such file; name another one with --config`;
  const name = basename(files.spec.path, '.tla');
  const others = modelsOfModule(cwd, files.spec.path);
  if (others.length > 0) {
    const commands = others
      .slice(0, MAX_SUGGESTED)
      .map(({ spec, config }) =>
        shellLine([
          ...argv.map((word, i) => (i === argv.indexOf(typed, 1) ? spec : word)),
          '--config',
          config,
        ]),
      );
    const count = `${name} has ${counted(others.length, 'model')}${others.length > MAX_SUGGESTED ? ', such as' : ''}:`;
    return usageError([`${head}.\n${count}`, ...commands].join('\n  '));
  }
  const module = orUndefined(() => loadModule(files.spec, files.read));
  // `codegen` has no options that replace a configuration.
  const options = module === undefined || argv[0] === 'codegen' ? [] : suggested(module);
  if (module === undefined || options.length === 0)
    return usageError(head + untranslatedHint(files.spec));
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

/**
 * Guesses `--formula`, `--init`, `--next` and `--invariant` from the names and levels of the
 * definitions.
 */
function suggested(module: ResolvedModule): readonly string[] {
  const find = (level: number, usual: string, pattern: RegExp): string | undefined => {
    const known = module.lookup(usual);
    const fits = (op: OpSym): boolean => op.params.length === 0 && levelOfOperator(op) === level;
    if (known?.k === 'op' && fits(known)) return usual;
    return module.definitions.find((op) => pattern.test(op.name) && fits(op))?.name;
  };
  const spec = find(3, 'Spec', /spec/i);
  const init = find(1, 'Init', /init/i);
  const next = find(2, 'Next', /next/i);
  const invariant = find(1, 'TypeOK', /^type|inv(ariant)?$/i);
  const initAndNext =
    init === undefined || next === undefined ? [] : ['--init', init, '--next', next];
  const behaviour = spec === undefined ? initAndNext : ['--formula', spec];
  return behaviour.length === 0 || invariant === undefined
    ? behaviour
    : [...behaviour, '--invariant', invariant];
}

/** Rewrites the path in an error's location as the user would type it. */
export function withShownPlace(cwd: string, error: TlaError): TlaError {
  if (error.loc === undefined) return error;
  const shown = new TlaError(
    error.errorClass,
    error.message,
    shownPlace(cwd, error.loc),
    error.feature,
  );
  return withAdvice(shown, () => adviceOf(error));
}

export function shownPlace(cwd: string, loc: Loc): Loc {
  return { ...loc, source: { ...loc.source, path: typedPath(cwd, loc.source.path) } };
}

/**
 * Clears the properties of a configuration. A run that only takes steps does not need them, and
 * they may name missing definitions.
 */
export const NO_PROPERTIES = {
  invariants: [],
  properties: [],
  postconditions: [],
  possible: [],
  alias: undefined,
} as const;
