/** Finds the configurations of the built-in models by their names. */
import type { BugScenario } from '../../mutation/index.ts';
import type { BoundModel } from '../../runner/index.ts';

/**
 * By default, a model has the configuration `models/STEM_NAME.cfg`, and the size `default`, or
 * `walks` if it sets `walks`.
 */
export type ListedModel = Pick<BoundModel, 'name'> & Partial<BoundModel>;

export function modelsOf(stem: string, models: readonly ListedModel[]): readonly BoundModel[] {
  return models.map(({ name, ...settings }) => ({
    name,
    config: `models/${stem}_${name}.cfg`,
    size: settings.walks === undefined ? 'default' : 'walks',
    ...settings,
  }));
}

/** Finds the model in which a module has the same bug as a mutant, and violates the property. */
export function bugStories(
  folder: string,
  module: string,
  root: string = `MC${module}Bug`,
): (name: string) => BugScenario {
  return (name) => ({
    spec: `spec/${folder}/${root}.tla`,
    config: `spec/${folder}/bugs/${module}_${name}_bug.cfg`,
  });
}
