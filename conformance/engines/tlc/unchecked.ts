/**
 * Finds the parts of a model that a successful run of TLC does not cover. TLC's output does not
 * list them.
 */
import { type Config, joinsStates, type Model } from '../../checker/index.ts';
import { checksNamed } from '../engine.ts';

interface Gap {
  readonly unchecked: readonly string[];
  readonly message: string;
}

/**
 * @param model undefined if our own engine cannot load it, in which case any property may be
 *   temporal
 */
export function uncheckedByTlc(
  config: Config,
  model: Model | undefined,
  random: boolean,
): Gap | undefined {
  const gap = (unchecked: readonly string[], why: string): Gap | undefined =>
    unchecked.length === 0
      ? undefined
      : { unchecked, message: `not checked: ${unchecked.join(', ')}, because ${why}` };
  if (random)
    return gap(
      checksNamed(
        'property',
        model === undefined ? config.properties : [...model.impliedInits, ...model.liveness],
      ),
      "TLC's simulation checks only invariants and steps reliably",
    );
  const merges =
    model === undefined
      ? config.symmetry.length > 0 || config.view !== undefined
      : joinsStates(model);
  const temporal = checksNamed('property', model?.liveness ?? config.properties);
  if (merges) return gap(temporal, 'TLC can miss a temporal violation under SYMMETRY or VIEW');
  const mayBeVacuous =
    config.constraints.length + config.actionConstraints.length > 0 && model?.fairness.length !== 0;
  return mayBeVacuous
    ? gap(temporal, 'TLC does not test whether any fair behaviour stays within the constraints')
    : undefined;
}
