/**
 * Selects the models of one module from a file of bindings. The file may bind other modules too,
 * and their pass must not stand in for the module that the user has named.
 */
import { usageError } from '../../checker/index.ts';
import { isDefault } from '../../runner/index.ts';
import {
  extensionDistance,
  hasName,
  isCalled,
  type ModelOptions,
  modelOfConfig,
  modelsOf,
  namesIn,
  type Project,
  pathsOf,
  realPath,
  type Selected,
  type Unlisted,
  unlistedModels,
  wideModelsOf,
} from '../../runner/index-node.ts';
import { once } from '../../support/index.ts';
import { noSuchModel } from './choose.ts';
import { listedWith } from './of-config.ts';

interface OfModule {
  /** The value of `--model` that selects exactly these models. */
  readonly model: string;
  /** Whether the bindings list all of them. */
  readonly isListed: boolean;
}

/**
 * @param asked the value of `--model`. Without it, the result has the module's default models, and
 *   `config` if that is given.
 * @throws TlaError `usage` if the module has no such model
 */
export function selectOfModule(
  cwd: string,
  project: Project,
  spec: string,
  { model: asked, config }: ModelOptions,
): OfModule {
  const distance = extensionDistance(cwd);
  const listed = [...modelsOf(project), ...wideModelsOf(project)].filter(
    (one) => !('kit' in one.binding) && distance(pathsOf(project, one, cwd).spec, spec) < Infinity,
  );
  const unlisted = once(() =>
    unlistedModels(cwd, project).filter(
      (one) => distance(modelOfConfig(cwd, one.config).spec, spec) < Infinity,
    ),
  );
  const known = (): readonly string[] => [...listed, ...unlisted()].map(({ name }) => name);

  const withName = (name: string): readonly (Selected | Unlisted)[] => {
    const own = listed.filter((one) => hasName(one, name));
    const found = own.length > 0 ? own : unlisted().filter((one) => isCalled(one, name));
    if (found.length === 0) throw noSuchModel(name, known());
    return found;
  };
  const defaults = (): readonly (Selected | Unlisted)[] => {
    const usual = listed.filter(({ model, wide }) => isDefault(model) || wide !== undefined);
    if (config === undefined) return usual;
    const own = listedWith(cwd, project, config).filter(({ name }) =>
      listed.some((one) => one.name === name),
    );
    if (own.length > 0) return [...usual, ...own];
    return [
      ...usual,
      ...unlisted().filter((one) => realPath(cwd, one.config) === realPath(cwd, config)),
    ];
  };

  const found = asked === undefined ? defaults() : namesIn(asked, listed).flatMap(withName);
  if (found.length === 0)
    throw usageError(
      `${spec} has no default model. Name one with --config${known().length > 0 ? `, or with --model: ${known().join(', ')}` : ''}`,
    );
  const names = found.map((one) => ('binding' in one ? one.name : one.id));
  return { model: [...new Set(names)].join(','), isListed: found.every((one) => 'binding' in one) };
}
