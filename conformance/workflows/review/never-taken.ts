/** Finds the actions whose code a review has not compared, because no model takes them. */

import { titleOf } from '../../runner/index.ts';
import { projectOf } from '../../runner/index-node.ts';
import type { Untaken } from '../conform/model-report.ts';
import { originOf, untakenIn } from '../conform/untaken.ts';
import { allModelsOf } from './checks.ts';
import type { ModelReview } from './job.ts';
import type { Plan } from './plan.ts';

/**
 * A binding counts only if the new version has passed all of its models.
 * @param isSelection whether the user has left out models, which may take the actions
 */
export function neverTakenIn(
  models: readonly ModelReview[],
  { after, jobs }: Plan,
  isSelection: boolean,
): readonly Untaken[] {
  const cwd = jobs[0]?.cwdInSnapshot ?? '.';
  const project = projectOf(after.bindings, after.loaded.home);
  const counted = after.bindings.flatMap((binding) => {
    const own = models.filter((model) => model.binding === titleOf(binding));
    if (!own.every(({ hasPassed }) => hasPassed)) return [];

    return allModelsOf([binding]).flatMap((selected) => {
      const result = own.find(({ name }) => name === selected.name)?.counts;
      if (result === undefined) return [];
      return { binding: titleOf(binding), result, origin: originOf(project, selected, cwd) };
    });
  });
  return untakenIn(counted, isSelection);
}
