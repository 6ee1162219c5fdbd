/** Applies `--model`, `--config` and `--constant` to a replay. */
import { orUndefined, usageError } from '../../checker/index.ts';
import { titleOf } from '../../runner/index.ts';
import {
  type Caller,
  fullName,
  isPlantedBug,
  type ModelChoice,
  type ModelOptions,
  modelOfConfig,
  type Project,
  realPath,
  type Selected,
} from '../../runner/index-node.ts';
import {
  choiceOf,
  lookUp,
  moduleOf,
  refuseMisread,
  refuseTwoModels,
  refuseWithoutModels,
} from './choose.ts';
import { boundTo } from './of-config.ts';

/**
 * Like `chooseModels`, for traces. A replay compares a broken variant's traces with the intact
 * specification, so it reads such a configuration itself (runner/replay/configs.ts). It also
 * does so for `--config` after a binding or its module, because that option may name a broken
 * variant too. Any other model is taken as it is, as in `conform`.
 * @param isGenerated whether the traces come from this run. The variables of given traces select
 *   their bindings, but generated ones would have those of whichever binding fits first.
 * @throws TlaError `usage`
 */
export function chooseForReplay(
  caller: Caller,
  project: Project,
  { model, config, constant, module, subject }: ModelOptions,
  isGenerated: boolean,
): Pick<ModelOptions, 'model' | 'config'> & { readonly choice: ModelChoice | undefined } {
  const { cwd } = caller;
  refuseTwoModels({ model, config });
  refuseWithoutModels(project, { constant });
  const unchanged = { choice: constant && { constant }, model, config };
  const only = (selected: readonly Selected[]): ModelChoice => ({
    constant,
    titles: selected.map(({ binding }) => titleOf(binding)),
  });
  const asItIs = (selected: readonly Selected[]): ReturnType<typeof chooseForReplay> => ({
    choice: {
      ...choiceOf(project, selected, constant),
      module: module && moduleOf(cwd, project, selected),
    },
    model: selected.map(({ name }) => name).join(','),
    config: undefined,
  });
  const isSound = (path: string): boolean => {
    const expected = orUndefined(() => modelOfConfig(cwd, path).expectation.verdict);
    return !project.hasFixedModels && !isPlantedBug(path) && expected !== 'violates';
  };

  if (config !== undefined) {
    const bound = orUndefined(() => boundTo(cwd, project, { config, module })) ?? [];
    const listed = bound.filter(({ binding, model: own }) => binding.models.includes(own));
    if (subject === config) refuseMisread(cwd, project, config, listed);
    // Listed models can share a configuration, and differ in their modules.
    if (listed.length === bound.length && listed.some((one) => one.model.spec !== undefined))
      return { ...unchanged, model: listed.map(({ name }) => name).join(','), config: undefined };
    const namesBinding =
      subject === undefined ||
      bound.some(({ binding }) => realPath(project.root, binding.spec) === realPath(cwd, subject));
    if (!namesBinding && listed.length < bound.length && isSound(config)) return asItIs(bound);
    const named =
      listed.length < bound.length ? module && moduleOf(cwd, project, bound) : undefined;
    const isNarrowed = bound.length > 0 && (isGenerated || named !== undefined);
    return isNarrowed ? { ...unchanged, choice: { ...only(bound), module: named } } : unchanged;
  }

  const { listed = [], unlisted = [] } = model === undefined ? {} : lookUp(caller, project, model);
  const [first] = unlisted;
  if (first === undefined) return unchanged;
  if (unlisted.every((one) => isSound(one.config)))
    return asItIs([...listed, ...unlisted.flatMap((one) => boundTo(cwd, project, one))]);

  const names = [...listed.map(({ name }) => name), ...unlisted.map(fullName)];
  if (names.length > 1)
    throw usageError(
      `A model that no binding lists must be replayed alone. Give --model one of: ${names.join(', ')}`,
    );
  return { choice: only(boundTo(cwd, project, first)), model: undefined, config: first.config };
}
