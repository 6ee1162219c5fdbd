/** Finds the bindings that can run a configuration, and makes it a model of each. */
import { dirname, join, parse, relative, resolve } from 'node:path';
import { loadModel, orUndefined, type Source, usageError } from '../../checker/index.ts';
import { type AnyBinding, commentsOf, titleOf } from '../../runner/index.ts';
import {
  extensionDistance,
  findConfig,
  findSpec,
  type ModelOptions,
  modelOfConfig,
  modelsOf,
  type Project,
  pathsOf,
  realPath,
  recordedFor,
  type Selected,
  shownPath,
  type Unlisted,
} from '../../runner/index-node.ts';
import { DEPTH, uniqueBy } from '../../support/index.ts';
import { isFile, isPipe, shellLine } from '../../support/index-node.ts';

/** The walks for a model that is too large to search, and whose binding sets none. */
export const USUAL_WALKS: { readonly count: number; readonly depth: number } = {
  count: 100,
  depth: DEPTH,
};

/** The bindings with the least finite distance. */
export function closest(
  bindings: readonly AnyBinding[],
  distanceOf: (binding: AnyBinding) => number,
): readonly AnyBinding[] {
  const least = Math.min(...bindings.map(distanceOf));
  return least === Infinity ? [] : bindings.filter((one) => distanceOf(one) === least);
}

/** The models that the bindings list with this configuration. */
export function listedWith(cwd: string, project: Project, config: string): readonly Selected[] {
  return modelsOf(project).filter(
    (one) =>
      !('kit' in one.binding) &&
      realPath(cwd, pathsOf(project, one, cwd).config) === realPath(cwd, config),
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
  project: Project,
  config: Source,
  named: string | undefined,
): { readonly bindings: readonly AnyBinding[]; readonly module?: string } {
  const all = project.bindings.filter((one) => one.spec && !('kit' in one));
  const specOf = ({ spec }: AnyBinding): string => shownPath(project, spec, cwd);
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

type Wanted = Pick<Unlisted, 'config'> & Partial<Unlisted> & Pick<ModelOptions, 'module'>;

/** Makes a configuration a model of each binding that can run it. @throws TlaError */
export function boundTo(cwd: string, whole: Project, wanted: Wanted): readonly Selected[] {
  const { config: given, name: shortName, module: named, titles } = wanted;
  const project = {
    ...whole,
    bindings: whole.bindings.filter((one) => titles?.includes(titleOf(one)) ?? true),
  };
  if (isPipe(resolve(cwd, given)))
    throw usageError(
      `${given} is a pipe, but a binding's model is read several times; save it as a file`,
    );
  const config = findConfig(cwd, '', { config: given });
  const distance = extensionDistance(cwd);
  const listed = listedWith(cwd, project, config.path).filter(
    (one) => named === undefined || distance(pathsOf(project, one, cwd).spec, named) < Infinity,
  );
  if (listed.length > 0 && project.hasFixedModels) return listed;
  // Another binding of the same module can run the configuration too.
  const [first] = listed;

  const { bindings, module } = bindingsFor(
    cwd,
    project,
    config,
    first === undefined ? named : pathsOf(project, first, cwd).spec,
  );
  const name = shortName ?? parse(config.path).base;
  const isWalked = recordedFor(cwd, config.path)?.size === 'walks';
  // With fixed models, a further binding of a specification runs whole steps of a server, and
  // needs configurations that are written for it.
  const chosen = project.hasFixedModels ? uniqueBy(bindings, ({ spec }) => spec) : bindings;
  const added = chosen
    .filter((binding) => !listed.some((one) => one.binding === binding))
    .map((binding): Selected => {
      const spec =
        module === undefined ? resolve(project.root, binding.spec) : resolve(cwd, module);
      const paths = {
        spec: relative(project.root, spec),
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
  return [...listed, ...added];
}
