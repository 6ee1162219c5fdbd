/** Gives a version the check that `conform` gives it. */
import { type LockstepResult, limitsOf } from '../../runner/index.ts';
import {
  type Budget,
  checkBinding,
  type Observers,
  type Selected,
} from '../../runner/index-node.ts';
import type { Bound } from './bounds-node.ts';
import { type ModelJob, type ModelReview, rootOf } from './job.ts';

export async function checkVersion(
  job: ModelJob,
  { binding, model, program }: Bound,
  selected: Pick<Selected, 'model' | 'wide'>,
  budget: Budget,
  observers: Observers,
): Promise<LockstepResult> {
  const { isShipped } = job;
  const { result } = await checkBinding(
    {
      selected: { ...selected, binding },
      model,
      program: () => program,
      root: rootOf(job),
      isShipped,
    },
    isShipped ? { ...budget, audit: 'off' } : budget,
    observers,
  );
  return result;
}

/** The size and the limits of a check that has found no difference. */
export function summaryOf(
  result: LockstepResult,
): Pick<ModelReview, 'states' | 'transitions' | 'depth' | 'taken' | 'limits'> {
  const { states, transitions, depth, actions } = result;
  const taken = [...actions].flatMap(([name, count]) => (count > 0 ? name : []));
  return { states, transitions, depth, taken, limits: limitsOf(result) };
}
