/** Applies `--model`, `--config` and `--constant` to the bindings of a protocol or a file. */
import { basename } from 'node:path';
import { nearest, usageError } from '../../checker/index.ts';
import { type AnyBinding, isDefault, titleOf } from '../../runner/index.ts';
import {
  type Caller,
  extensionDistance,
  fullName,
  hasName,
  isCalled,
  type ModelChoice,
  type ModelOptions,
  modelsOf,
  namesIn,
  type Project,
  pathsOf,
  refuseOtherMeaning,
  type Selected,
  selectModels,
  shownPath,
  type Unlisted,
  unlistedModels,
  wideModelsOf,
} from '../../runner/index-node.ts';
import { once, uniqueBy } from '../../support/index.ts';
import { boundTo } from './of-config.ts';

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
  caller: Caller,
  project: Project,
  asked: string,
): { readonly listed: readonly Selected[]; readonly unlisted: readonly Unlisted[] } {
  const all = [...modelsOf(project), ...wideModelsOf(project)];
  const names = namesIn(asked, all);
  const listed = all.filter((one) => names.some((name) => hasName(one, name)));
  const rest = names.filter((name) => !listed.some((one) => hasName(one, name)));
  // A trace binding has no models, which `selectModels` explains.
  if (all.length === 0) selectModels(project, asked, false);

  const others = once(() => unlistedModels(caller.cwd, project));
  for (const one of hiddenByListed(caller.cwd, project, asked))
    caller.err(
      `Warning: ${one.config} is left out, because its binding does not list it. Its name is ${fullName(one)}\n`,
    );

  const unlisted = rest.flatMap((name) => {
    const found = others().filter((one) => isCalled(one, name));
    // With a title, the name selects the model of that binding only.
    if (found.length > 0)
      return found.map((one) => {
        const titles = one.titles.filter((title) => name.startsWith(`${title}/`));
        return titles.length === 0 || project.naming === 'protocols' ? one : { ...one, titles };
      });

    const used = new Set(all.map(({ model }) => basename(model.config)));
    const further = others().filter(({ config }) => !used.has(basename(config)));
    throw noSuchModel(name, [...all.map((one) => one.name), ...further.map(fullName)]);
  });
  return { listed, unlisted: uniqueBy(unlisted, fullName) };
}

/** A name that a binding lists selects no unlisted model. */
function hiddenByListed(cwd: string, project: Project, asked: string): readonly Unlisted[] {
  if (project.bindings.length === 1 || project.naming === 'protocols') return [];
  const all = [...modelsOf(project), ...wideModelsOf(project)];
  const names = namesIn(asked, all).filter((name) => all.some((one) => hasName(one, name)));
  return unlistedModels(cwd, project).filter(({ name }) => names.includes(name));
}

/**
 * What a reader could take to be part of a run, although the options have not selected it.
 * @param chosen the bindings that will run
 */
export function notSelected(
  cwd: string,
  listed: Project,
  chosen: readonly AnyBinding[],
  { model }: ModelOptions,
): readonly string[] {
  if (listed.naming === 'protocols') return [];
  const distance = extensionDistance(cwd);
  const isRelated = (a: AnyBinding, b: AnyBinding): boolean => {
    const [one, other] = [a, b].map(({ spec }) => spec && shownPath(listed, spec, cwd));
    return !!one && !!other && Math.min(distance(one, other), distance(other, one)) < Infinity;
  };
  const titles = chosen.map(titleOf);
  const bindings = listed.bindings.filter(
    (one) => !titles.includes(titleOf(one)) && chosen.some((own) => isRelated(one, own)),
  );

  const hidden = model === undefined ? [] : hiddenByListed(cwd, listed, model);
  return [
    ...bindings.map(
      (one) => `${titleOf(one)}, which is bound to ${shownPath(listed, one.spec, cwd)}`,
    ),
    ...hidden.map((one) => `${fullName(one)}, which its binding does not list`),
  ];
}

export function noSuchModel(name: string, known: readonly string[]): Error {
  const short = known.map((one) => basename(one));
  const near = short.find((one) => one === `${name}-bug`) ?? nearest(name, short);
  const list = known.length === 0 ? '' : `; there are: ${[...new Set(known)].join(', ')}`;
  return usageError(`There is no model ${name}${list}${near ? `\nDid you mean ${near}?` : ''}`);
}

/** The options need a binding with a specification of its own. @throws TlaError `usage` */
export function refuseWithoutModels(
  { bindings }: Project,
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
  project: Project,
  selected: readonly Selected[],
  constant: ModelOptions['constant'],
): ModelChoice {
  const wide = selected.find((one) => one.wide !== undefined);
  if (wide !== undefined)
    throw usageError(
      `${wide.name} is a property-based test, which only conform runs, and only beside listed models`,
    );
  const models = selected.map(({ binding, model }) => ({
    binding: project.bindings.indexOf(binding),
    title: titleOf(binding),
    model: isDefault(model) ? model : { ...model, size: 'default' as const },
  }));
  return { models, constant };
}

/**
 * Splits the options into a change of the project, for `withChoice`, and the value of `--model`
 * that then selects from it.
 * @throws TlaError
 */
export function chooseModels(
  caller: Caller,
  project: Project,
  options: ModelOptions,
): { readonly choice: ModelChoice | undefined; readonly model: string | undefined } {
  const { cwd } = caller;
  const { model, config, constant } = options;
  refuseTwoModels(options);
  refuseWithoutModels(project, options);
  const { listed = [], unlisted = [] } = model === undefined ? {} : lookUp(caller, project, model);
  if (config === undefined && unlisted.length === 0)
    return { choice: constant && { constant }, model };

  const added =
    config === undefined
      ? unlisted.flatMap((one) => boundTo(cwd, project, one))
      : boundTo(cwd, project, { config, module: options.module });
  if (config !== undefined && options.module === undefined)
    refuseMisread(cwd, project, config, added);
  const module = options.module && moduleOf(cwd, project, added);
  return {
    choice: { ...choiceOf(project, [...listed, ...added], constant), module },
    model: undefined,
  };
}

/** A listed model that names a module has said how its configuration is to be read. */
export function refuseMisread(
  cwd: string,
  project: Project,
  config: string,
  bound: readonly Selected[],
): void {
  for (const one of bound) {
    const isListed = one.binding.models.includes(one.model);
    if (!isListed || (one.model.spec === undefined && !project.hasFixedModels))
      refuseOtherMeaning(cwd, config, pathsOf(project, one, cwd).spec);
  }
}

/** The module that runs. It extends the named one if the binding's specification does. */
export function moduleOf(
  cwd: string,
  project: Project,
  [first]: readonly Selected[],
): string | undefined {
  return first && pathsOf(project, first, cwd).spec;
}
