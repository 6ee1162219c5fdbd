/** Selects the property-based tests of a project, and derives each from its configuration. */
import { type Model, type Source, usageError, withoutProperties } from '../../checker/index.ts';
import { makeModel } from '../../engines/index-node.ts';
import { titleOf } from '../compare/binding.ts';
import { suggestion } from '../compare/binding-problem.ts';
import { LONG_WALKS, type WideModel } from '../compare/wide.ts';
import { loadSharedModel, loadSharedModule } from '../project/modules.ts';
import { constantOf, withOverrides } from '../project/overrides.ts';
import { type ModelPaths, type Project, type Selected, selectModels } from '../project/project.ts';
import { findSpec } from '../project/spec-files.ts';
import { isStateful } from '../stateful/binding/binding.ts';
import { validWideModels } from './fit.ts';
import { checkRenamedValues, renamed } from './names.ts';

type WideConstants = Pick<WideModel, 'constants' | 'names'>;

export function wideModelsOf({ bindings }: Pick<Project, 'bindings'>): readonly Selected[] {
  return bindings.flatMap((binding) =>
    validWideModels(binding).map((wide): Selected => {
      const { name, config, spec } = wide;
      return {
        name: `${titleOf(binding)}/${name}`,
        binding,
        model: { name, config, spec, size: 'large' },
        wide,
      };
    }),
  );
}

/**
 * An ordinary model as a property-based test: it keeps its constants, but loses its constraints.
 */
function widened({ model: { name, config, spec, walks }, ...selected }: Selected): Selected {
  const far = walks?.rare === undefined ? undefined : { ...LONG_WALKS, rare: walks.rare };
  return {
    ...selected,
    model: { name, config, spec, size: 'large' },
    wide: { name, config, spec, far },
  };
}

/**
 * Like `selectModels`, with the property-based tests too. The mode `wide` selects only those, and
 * widens the ordinary models of a binding that has none.
 * @throws TlaError `usage`
 */
export function selectWithWide(
  project: Pick<Project, 'bindings'>,
  asked: string | undefined,
  mode: string,
): readonly Selected[] {
  const selected = selectModels(
    project,
    asked,
    mode === 'simulate',
    mode === 'simulate' ? [] : wideModelsOf(project),
  );
  if (mode !== 'wide') return selected;
  const ordinary = selected.filter(
    ({ wide, binding }) =>
      wide === undefined && (asked !== undefined || binding.wide === undefined),
  );
  const live = ordinary.find(({ binding }) => isStateful(binding) || 'kit' in binding);
  if (live !== undefined)
    throw usageError(
      `--mode wide needs pure functions, but ${titleOf(live.binding)} is a stateful binding`,
    );
  return selected.flatMap((one) =>
    ordinary.includes(one) ? [widened(one)] : one.wide === undefined ? [] : [one],
  );
}

/**
 * A configuration with the constants and the names of a property-based test.
 * @param given the values of `--constant`, which take precedence
 * @throws TlaError
 */
export function wideConfig(
  config: Source,
  { constants, names }: WideConstants = {},
  given?: readonly string[],
): Source {
  const wide = withOverrides(config, { constant: constants }, true);
  const whole = withOverrides(wide, { constant: given }, true);
  if (names === undefined) return whole;
  checkRenamedValues(wide, names);
  return renamed(whole, names);
}

/**
 * Loads the model of a property-based test. A misspelled constant is an error, because the model
 * would otherwise stay small.
 * @throws TlaError
 */
export async function loadWide(
  cwd: string,
  { spec, config, constant }: ModelPaths,
  wide: WideConstants,
): Promise<Model> {
  const names = (wide.constants ?? []).map(
    (given) => constantOf(given, 'A constant of a property-based test').name,
  );
  const files = findSpec(cwd, spec, { config, constant });
  const module = loadSharedModule(files.spec, files.read);
  for (const name of names) {
    if (module.lookup(name) !== undefined) continue;
    const known = module.constants.map((constant) => constant.name);
    throw usageError(
      `A property-based test sets ${name}, but module ${module.name} has no such constant${suggestion(name, known)}`,
    );
  }
  const { model } = await makeModel(
    cwd,
    files.spec,
    wideConfig(files.config, wide, constant),
    files.read,
    0,
    false,
    loadSharedModel,
  );
  return unbounded(model);
}

/**
 * Long random walks leave the constraints behind, and properties need not hold in generated states.
 * The assumptions stay.
 */
export function unbounded(model: Model): Model {
  const bounds = { constraints: [], actionConstraints: [], symmetry: undefined, view: undefined };
  return { ...withoutProperties(model), ...bounds, postconditions: [], checkDeadlock: false };
}
