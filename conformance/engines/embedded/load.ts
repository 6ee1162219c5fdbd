/** Loads a model from files. */

import { basename, dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import {
  algorithmWarnings,
  allOf,
  type Heap,
  loadModel,
  type Model,
  type ModuleReader,
  orUndefined,
  refuseMistakes,
  refuseOutdated,
  type Source,
  TlaError,
  translationState,
  warningText,
  withOthers,
} from '../../checker/index.ts';
import {
  isFile,
  isPipe,
  lockstepCommand,
  readBytes,
  readDataFile,
  readText,
  reason,
  shellLine,
} from '../../support/index-node.ts';
import type { ModelSources, ReadModel } from '../engine.ts';
import { orShipped } from '../shipped.ts';
import { withAlgorithmPlaces } from './algorithm-errors.ts';

/**
 * Looks for a module beside the module that imports it, in `folders`, and among the shipped
 * modules. Paths are relative to `cwd`, and are shown as given.
 */
export function moduleReader(cwd: string, folders: readonly string[]): ModuleReader {
  return orShipped((name, from) => {
    for (const folder of new Set([dirname(from.path), ...folders])) {
      const path = join(folder, `${name}.tla`);
      if (isFile(cwd, path)) return { path, text: readText(cwd, path, 'The module') };
    }
    return undefined;
  });
}

/** Resolves a specification and applies a configuration to it. @throws TlaError */
export type ModelLoader = (spec: Source, config: Source, read: ModuleReader) => Model;

/**
 * Reads and resolves a specification with its configuration, and rejects the mistakes that would
 * make a check miss what it should find.
 * @throws TlaError
 */
export async function makeModel(...inputs: Parameters<typeof makeTlcModel>): Promise<ReadModel> {
  const read = await makeTlcModel(...inputs);
  refuseMistakes(read.model, read.sources.config, shellLine);
  return read;
}

/**
 * Applies the same rules before TLC or Apalache checks a model. They may accept a model that
 * Lockstep cannot load, so the result is then undefined.
 * @throws TlaError
 */
export function vettedModel(...[spec, config, read]: Parameters<ModelLoader>): Model | undefined {
  const model = orUndefined(() => loadModel(spec, config, read));
  if (model === undefined) refuseOutdated(spec, shellLine);
  else refuseMistakes(model, config, shellLine);
  return model;
}

/** Like `makeModel`, but accepts the mistakes that TLC accepts. @throws TlaError */
export async function makeTlcModel(
  cwd: string,
  spec: Source,
  config: Source,
  reader: ModuleReader,
  polynomial = 0,
  skipJava = false,
  load: ModelLoader = loadModel,
): Promise<ReadModel> {
  const { sources, read } = remembering(spec, config, reader);
  const loaded = loadOrHint(load, spec, config, read, sources.modules);
  const classes = javaClasses(cwd, [spec, ...sources.modules.values()]);
  const skipped = classes.map(
    (path) => `${path} is beside its module but does not run: the TLA+ definitions apply`,
  );
  const model: Model = {
    ...loaded,
    warnings: [...loaded.warnings, ...translationFaults(loaded), ...skipped],
  };
  const expected = basename(spec.path, '.tla');
  if (model.module.name !== expected.replace(/\.TLA$/, '') && !isPipe(resolve(cwd, spec.path)))
    throw new TlaError(
      'parse',
      `The file ${spec.path} holds module ${model.module.name}; its name must be ${model.module.name}.tla`,
    );
  if (!skipJava) refuseJava(classes);
  model.run.outside = outsideOf(cwd);
  model.run.polynomial = polynomial;
  return { model, sources: { ...sources, cwd, polynomial } };
}

/**
 * Lets a model that was loaded for another engine read files, so that it can run here too.
 * @throws TlaError `unsupported` if TLC would run Java in place of its definitions
 */
export function prepareToRun(model: Model, cwd: string): void {
  refuseJava(javaClasses(cwd, model.module.sources ?? []));
  model.run.outside = outsideOf(cwd);
}

/**
 * Finds Java classes beside the modules. TLC would use such a class to override the operators of
 * the module with the same name.
 */
function javaClasses(cwd: string, modules: readonly (Source | undefined)[]): readonly string[] {
  const paths = modules.flatMap((module) =>
    module?.path.endsWith('.tla') ? [module.path.replace(/\.tla$/, '.class')] : [],
  );
  return paths.filter((path) => isFile(cwd, path));
}

/** @throws TlaError `unsupported` */
function refuseJava([compiled]: readonly string[]): void {
  if (compiled === undefined) return;
  const message = `${compiled} is beside its module: TLC would run it instead of the definitions, but this engine runs no Java. ${lockstepCommand()} check --skip-java uses the definitions`;
  throw new TlaError('unsupported', message, undefined, 'Java classes');
}

/**
 * Loads a model. If that fails, the error points to a PlusCal algorithm that is untranslated or
 * faulty, if there is one.
 * @throws TlaError
 */
function loadOrHint(
  load: ModelLoader,
  spec: Source,
  config: Source,
  read: ModuleReader,
  modules: ModelSources['modules'],
): Model {
  try {
    return load(spec, config, read);
  } catch (error) {
    if (!(error instanceof TlaError) || !['parse', 'config'].includes(error.errorClass))
      throw error;
    const hint = untranslatedHint(spec);
    if (hint === '') throw withAlgorithmPlaces(error, [spec, ...modules.values()], read);
    const hinted = new TlaError(error.errorClass, error.message + hint, error.loc, error.feature);
    hinted.cause = error;
    throw withOthers(hinted, allOf(error).slice(1));
  }
}

/** Warns of PlusCal algorithms, in any module, whose translation does not mean what they say. */
export function translationFaults({ module: { sources = [] } }: Model): readonly string[] {
  return sources.flatMap((source) => algorithmWarnings(source).map(warningText));
}

/**
 * Returns a hint to append to an error if the module's algorithm was never translated, and
 * otherwise ''.
 */
export function untranslatedHint({ path, text }: Source): string {
  return translationState(text).isMissing
    ? `. ${path} has a PlusCal algorithm that was never translated: ${shellLine(['pcal', path])}`
    : '';
}

/** The key of a module in `ModelSources.modules`. */
function moduleKey(name: string, from: Source): string {
  return `${from.path}\n${name}`;
}

/**
 * Wraps a reader so that it records the sources, from which other threads can load the same model.
 */
export function remembering(
  spec: Source,
  config: Source,
  read: ModuleReader,
): {
  readonly sources: Pick<ModelSources, 'spec' | 'config' | 'modules'>;
  readonly read: ModuleReader;
} {
  const modules = new Map<string, Source | undefined>();
  return {
    sources: { spec, config, modules },
    read(name, from) {
      const found = read(name, from);
      modules.set(moduleKey(name, from), found);
      return found;
    },
  };
}

/** Loads a model again from its recorded sources. @param heap the heap for its values */
export function modelAgain(
  { spec, config, modules, cwd, polynomial = 0, followsTlc = false }: ModelSources,
  heap?: Heap,
): Model {
  const model = loadModel(spec, config, (name, from) => modules.get(moduleKey(name, from)), heap);
  model.run.outside = outsideOf(cwd);
  model.run.polynomial = polynomial;
  model.run.followsTlc = followsTlc;
  return model;
}

/**
 * Gives a specification access to environment variables and files.
 * @param cwd the base of relative paths
 */
function outsideOf(cwd: string): Model['run']['outside'] {
  return {
    environment: environment(),
    installation: dirname(fileURLToPath(import.meta.url)),
    read: (file) => readOutside(file, () => readDataFile(resolve(cwd, file))),
    exists: (file) => isFile(cwd, file),
    bytes: (file, isCompressed) =>
      readOutside(file, () => {
        const bytes = readBytes(resolve(cwd, file));
        return isCompressed ? gunzipSync(bytes) : bytes;
      }),
  };
}

function environment(): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(process.env).flatMap(([name, text]) =>
      text === undefined ? [] : [[name, text]],
    ),
  );
}

/** Reads a file that a specification names. @throws TlaError `evaluation` */
function readOutside<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new TlaError('evaluation', `The file ${path} cannot be read: ${reason(error)}`);
  }
}
