/** Finds the actions whose code a review has not compared, because no model takes them. */
import { groupBy } from '../../support/index.ts';
import { neverTaken } from '../conform/model-report.ts';
import type { ModelReview } from './job.ts';
import type { Plan } from './plan-node.ts';

export interface NeverTaken {
  readonly binding: string;
  readonly action: string;
  /** Whether the change has edited or added the action, or the binding is new. */
  readonly isEdited: boolean;
}

/** A binding counts only if all of its models have run to their end. */
export function neverTakenIn(
  models: readonly ModelReview[],
  plan: Pick<Plan, 'counterpartsFor'>,
): readonly NeverTaken[] {
  return [...groupBy(models, ({ binding }) => binding)].flatMap(([binding, own]) => {
    const counted = own.flatMap(({ complete, counts }) =>
      complete && counts !== undefined ? { binding, result: counts } : [],
    );
    if (counted.length < own.length) return [];

    return neverTaken(counted).map((name) => {
      const action = name.slice(`${binding}: `.length);
      const sides = plan
        .counterpartsFor(binding, action)
        .flatMap(({ code, specification }) => [code, specification]);
      const hasEdit = sides.some((side) => side !== undefined && side.change !== 'unchanged');
      return { binding, action, isEdited: hasEdit || own.some(({ isNew }) => isNew) };
    });
  });
}
