/** Finds the parts of a model that a successful run of TLC does not cover. TLC's output does not list them. */
import type { Model } from '../../checker/index.ts';
import { type Config, joinsStates } from '../../checker/internal.ts';
import { type Answer, checksNamed } from '../engine.ts';

/** @param model undefined if our own engine cannot load it, in which case any property may be temporal */
export function uncheckedByTlc(
  config: Config,
  model: Model | undefined,
  random: boolean,
): Pick<Answer, 'unchecked' | 'message'> | undefined {
  const gap = (unchecked: readonly string[], why: string): ReturnType<typeof uncheckedByTlc> =>
    unchecked.length === 0 ? undefined : { unchecked, message: `not checked: ${unchecked.join(', ')}, because ${why}` };
  if (config.specification === undefined && config.init === undefined)
    return gap(
      [...checksNamed('invariant', config.invariants), ...checksNamed('property', config.properties)],
      'the configuration names no behaviour',
    );
  if (random)
    return gap(
      checksNamed('property', model === undefined ? config.properties : [...model.impliedInits, ...model.liveness]),
      "TLC's simulation checks only invariants and steps reliably",
    );
  const merges = model === undefined ? config.symmetry.length > 0 || config.view !== undefined : joinsStates(model);
  const temporal = checksNamed('property', model?.liveness ?? config.properties);
  return merges ? gap(temporal, 'TLC can miss a temporal violation under SYMMETRY or VIEW') : undefined;
}
