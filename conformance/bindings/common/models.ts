/** Finds the configurations of the built-in models by their names. */
import type { BoundModel } from '../../index.ts';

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
