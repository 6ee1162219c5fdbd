/** Applies `--model`, `--config` and `--constant` to the bindings of a protocol or a file. */
import { basename, dirname, join, parse, relative, resolve } from 'node:path';
import { loadModel, nearest, orUndefined, type Source, usageError } from '../../checker/index.ts';
import { type AnyBinding, commentsOf, isDefault, titleOf } from '../../runner/index.ts';
import {
  type Catalogue,
  extensionDistance,
  findConfig,
  findSpec,
  hasName,
  isOwnCatalogue,
  type ModelChoice,
  modelOfConfig,
  modelsOf,
  namesIn,
  pathsOf,
  realPath,
  recordedFor,
  type Selected,
  selectModels,
  shownPath,
  wideModelsOf,
} from '../../runner/index-node.ts';
import { DEPTH, uniqueBy } from '../../support/index.ts';
import { isFile, isPipe, shellLine } from '../../support/index-node.ts';
import type { ModelOptions } from './kind.ts';
import { isCalled, type Unlisted, unlistedModels } from './unlisted.ts';

/** The walks for a model that is too large to search, and whose binding sets none. */
export const USUAL_WALKS: { readonly count: number; readonly depth: number } = {
  count: 100,
  depth: DEPTH,
};

/** @throws TlaError `usage` */
export function refuseTwoModels({ model, config }: ModelOptions): void {
  if (model !== undefined && config !== undefined)
    throw usageError('--model and --config both name the model; use one of them');
}

/**
 * Looks up each name of `--model` among the bindings' own models, and then among the unlisted ones.
 * @throws TlaError `usage`
 */
export function lookUp(
  cwd: string,
  catalogue: Catalogue,
  asked: string,
): { readonly listed: readonly Selected[]; readonly unlisted: readonly Unlisted[] } {
  const all = [...modelsOf(catalogue), ...wideModelsOf(catalogue)];
  const names = namesIn(asked, all);
  const listed = all.filter((one) => names.some((name) => hasName(one, name)));
  const rest = names.filter((name) => !listed.some((one) => hasName(one, name)));
  // A trace binding has no models, which `selectModels` explains.
  if (all.length === 0) selectModels(catalogue, asked, false);
  if (rest.length === 0) return { listed, unlisted: [] };

  const others = unlistedModels(cwd, catalogue);
  const titles = catalogue.bindings.map(titleOf);
  const unlisted = rest.flatMap((name) => {
    // A report prints the name after the binding's title.
    const short = titles.includes(dirname(name)) ? basename(name) : name;
    const exact = others.filter((one) => isCalled(one, name));
    const found = exact.length > 0 ? exact : others.filter((one) => isCalled(one, short));
    if (found.length > 0) return found;

    const used = new Set(all.map(({ model }) => basename(model.config)));
    const further = others.filter(({ config }) => !used.has(basename(config)));
    throw noSuchModel(
      name,
      [...all, ...further].map((one) => one.name),
    );
  });
  return { listed, unlisted: uniqueBy(unlisted, ({ config }) => config) };
}

export function noSuchModel(name: string, known: readonly string[]): Error {
  const short = known.map((one) => basename(one));
  const near = short.find((one) => one === `${name}-bug`) ?? nearest(name, short);
  const list = known.length === 0 ? '' : `; there are: ${[...new Set(known)].join(', ')}`;
  return usageError(`There is no model ${name}${list}${near ? `\nDid you mean ${near}?` : ''}`);
}

/** The bindings with the least finite distance. */
export function closest(
  bindings: readonly AnyBinding[],
  distanceOf: (binding: AnyBinding) => number,
): readonly AnyBinding[] {
  const least = Math.min(...bindings.map(distanceOf));
  return least === Infinity ? [] : bindings.filter((one) => distanceOf(one) === least);
}

/** The models that the bindings list with this configuration. */
export function listedWith(cwd: string, catalogue: Catalogue, config: string): readonly Selected[] {
  return modelsOf(catalogue).filter(
    (one) =>
      !('kit' in one.binding) &&
      realPath(cwd, pathsOf(catalogue, one, cwd).config) === realPath(cwd, config),
  );
}

/**
 * The module that a configuration is written for, if that can be told. A copy of a configuration
 * may lie anywhere, so the module in its comment is also sought beside the specifications.
 */
function moduleOf(
  cwd: string,
  config: Source,
  specs: readonly string[],
): { readonly path: string; readonly isStated: boolean } | undefined {
  const stated = commentsOf(config).module?.name;
  const isStated = stated !== undefined || recordedFor(cwd, config.path) !== undefined;
  const usual = orUndefined(() => modelOfConfig(cwd, config.path).spec);
  if (usual !== undefined) return { path: usual, isStated };
  if (stated === undefined) return undefined;

  const beside = specs.map((spec) => join(dirname(spec), `${stated}.tla`));
  // If the module is nowhere, `modelOfConfig` says so.
  return {
    path: beside.find((one) => isFile(cwd, one)) ?? modelOfConfig(cwd, config.path).spec,
    isStated,
  };
}

/**
 * The bindings that can run an unlisted configuration. `module` is set if the configuration is
 * written for their specification or for an extension of it.
 * @throws TlaError `usage` if the configuration belongs to a module without code
 */
function bindingsFor(
  cwd: string,
  catalogue: Catalogue,
  config: Source,
  named: string | undefined,
): { readonly bindings: readonly AnyBinding[]; readonly module?: string } {
  const all = catalogue.bindings.filter((one) => one.spec && !('kit' in one));
  const specOf = ({ spec }: AnyBinding): string => shownPath(catalogue, spec, cwd);
  const distance = extensionDistance(cwd);
  const module =
    named !== undefined ? { path: named, isStated: true } : moduleOf(cwd, config, all.map(specOf));

  if (module !== undefined) {
    const extended = closest(all, (one) => distance(module.path, specOf(one)));
    if (extended.length > 0) return { bindings: extended, module: module.path };
    const extending = closest(all, (one) => distance(specOf(one), module.path));
    if (extending.length > 0) return { bindings: extending };
    if (module.isStated)
      throw usageError(
        `${config.path} is a model of ${module.path}, which this code is not bound to.\n  To check the specification alone: ${shellLine(['check', module.path, '--config', config.path])}`,
      );
  }

  const fitting = all.filter((one) => {
    const files = findSpec(cwd, specOf(one), { config: config.path });
    return (
      orUndefined(() => loadModel(files.spec, files.config, files.read))?.warnings.length === 0
    );
  });
  // If it fits none, the run with the first specification reports why.
  return {
    bindings: fitting.length > 0 ? fitting : all.filter(({ spec }) => spec === all[0]?.spec),
  };
}

/** Makes a configuration a model of each binding that can run it. @throws TlaError */
export function boundTo(
  cwd: string,
  catalogue: Catalogue,
  {
    config: given,
    name: shortName,
    module: named,
  }: { readonly config: string; readonly name?: string; readonly module?: string | undefined },
): readonly Selected[] {
  if (isPipe(resolve(cwd, given)))
    throw usageError(
      `${given} is a pipe, but a binding's model is read several times; save it as a file`,
    );
  const config = findConfig(cwd, '', { config: given });
  const listed = listedWith(cwd, catalogue, config.path);
  if (listed.length > 0 && named === undefined) return listed;

  const { bindings, module } = bindingsFor(cwd, catalogue, config, named);
  const name = shortName ?? parse(config.path).base;
  const isWalked = recordedFor(cwd, config.path)?.size === 'walks';
  // A further binding of one of our specifications runs whole steps of a server, and needs
  // configurations that are written for it.
  const chosen = isOwnCatalogue(catalogue) ? uniqueBy(bindings, ({ spec }) => spec) : bindings;
  return chosen.map((binding): Selected => {
    const spec =
      module === undefined ? resolve(catalogue.root, binding.spec) : resolve(cwd, module);
    const paths = {
      spec: relative(catalogue.root, spec),
      config: relative(dirname(spec), resolve(cwd, config.path)),
    };
    return {
      name: `${titleOf(binding)}/${name}`,
      binding,
      model: isWalked
        ? { name, ...paths, size: 'walks', walks: USUAL_WALKS }
        : { name, ...paths, size: 'default' },
    };
  });
}

/** The options need a binding with a specification of its own. @throws TlaError `usage` */
export function refuseWithoutModels(
  { bindings }: Catalogue,
  { config, constant }: ModelOptions,
): void {
  const option = config === undefined ? constant && '--constant' : '--config';
  const kit = bindings.find((one) => 'kit' in one);
  if (option !== undefined && kit !== undefined)
    throw usageError(`${option} has no meaning for ${kit.protocol}, which uses the Raft kit`);
  if (option !== undefined && bindings.every(({ models }) => models.length === 0))
    throw usageError(`${option} needs a specification, but a trace binding has none; leave it out`);
}

/** Describes some models as plain data. @throws TlaError `usage` */
export function choiceOf(
  catalogue: Catalogue,
  selected: readonly Selected[],
  constant: ModelOptions['constant'],
): ModelChoice {
  const wide = selected.find((one) => one.wide !== undefined);
  if (wide !== undefined)
    throw usageError(
      `${wide.name} is a wide model, which only conform tests, and only beside listed models`,
    );
  const models = selected.map(({ binding, model }) => ({
    binding: catalogue.bindings.indexOf(binding),
    title: titleOf(binding),
    model: isDefault(model) ? model : { ...model, size: 'default' as const },
  }));
  return { models, constant };
}

/**
 * Splits the options into a change of the catalogue, for `withChoice`, and the value of `--model`
 * that then selects from it.
 * @throws TlaError
 */
export function chooseModels(
  cwd: string,
  catalogue: Catalogue,
  options: ModelOptions,
): { readonly choice: ModelChoice | undefined; readonly model: string | undefined } {
  const { model, config, constant } = options;
  refuseTwoModels(options);
  refuseWithoutModels(catalogue, options);
  const { listed = [], unlisted = [] } = model === undefined ? {} : lookUp(cwd, catalogue, model);
  if (config === undefined && unlisted.length === 0)
    return { choice: constant && { constant }, model };

  const added =
    config === undefined
      ? unlisted.flatMap((one) => boundTo(cwd, catalogue, one))
      : boundTo(cwd, catalogue, { config, module: options.module });
  return { choice: choiceOf(catalogue, [...listed, ...added], constant), model: undefined };
}

/**
 * Like `chooseModels`, for traces. A replay reads `--config` itself, because it compares a broken
 * variant's traces with the intact specification (runner/replay/configs-node.ts).
 * @throws TlaError `usage`
 */
export function chooseForReplay(
  cwd: string,
  catalogue: Catalogue,
  { model, config, constant }: ModelOptions,
): Pick<ModelOptions, 'model' | 'config'> & { readonly choice: ModelChoice | undefined } {
  refuseTwoModels({ model, config });
  refuseWithoutModels(catalogue, { constant });
  const choice = constant && { constant };
  // A replay tries a model that has its own module only by name.
  const [own] = config === undefined ? [] : listedWith(cwd, catalogue, config);
  if (own?.model.spec !== undefined) return { choice, model: own.name, config: undefined };

  const { listed = [], unlisted = [] } = model === undefined ? {} : lookUp(cwd, catalogue, model);
  const [first] = unlisted;
  if (first === undefined) return { choice, model, config };

  if (listed.length + unlisted.length > 1)
    throw usageError(`No binding lists the model ${first.name}, so it must be replayed alone`);
  // This refuses a model of a module without code.
  boundTo(cwd, catalogue, first);
  return { choice, model: undefined, config: first.config };
}
