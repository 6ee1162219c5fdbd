/** The rules that all runs of many models share. */
import { uniqueBy } from '../support/index.ts';

/** A run of at least this many models says so before it starts. */
export const MANY_MODELS = 10;

/**
 * The cheapest model of each protocol, or none if the run is short. They run first, because a
 * mistake that breaks a whole protocol then shows within seconds.
 */
export function firstModels<T>(
  models: readonly T[],
  protocolOf: (model: T) => string,
  costOf: (model: T) => number,
): readonly T[] {
  if (models.length < MANY_MODELS) return [];
  return uniqueBy(
    models.toSorted((a, b) => costOf(a) - costOf(b)),
    protocolOf,
  );
}
