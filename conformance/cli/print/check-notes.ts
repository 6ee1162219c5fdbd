/** The advice that follows the check of a single model. It never changes the exit code. */
import type { Answer, Question } from '../../engines/index.ts';
import { whyAlone } from '../../engines/index-node.ts';

/**
 * This threshold was chosen, not measured. It keeps the advice away from short searches, in which
 * each thread must first warm up.
 */
const LONG_SECONDS = 30;

/** Suggests more threads after a long search on one. */
export function workersNote(
  { model, workers = 1, simulate }: Question,
  { seconds, cached }: Pick<Answer, 'seconds' | 'cached'>,
  cores: number,
): string | undefined {
  if (
    workers > 1 ||
    cores < 2 ||
    seconds < LONG_SECONDS ||
    cached === true ||
    simulate !== undefined
  )
    return undefined;
  if (model === undefined || whyAlone(model.model) !== undefined) return undefined;
  return `This search used 1 of ${cores} cores. With --workers auto it may finish sooner, but needs more memory.`;
}
