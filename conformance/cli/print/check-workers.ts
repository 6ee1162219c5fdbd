/** Suggests more threads after a long search on one. */
import type { Answer, Question } from '../../engines/index.ts';
import { whyAlone } from '../../engines/index-node.ts';

/** Each thread compiles the model and warms up by itself, so a shorter search gains little. */
const LONG_SECONDS = 30;

export function workersNote(
  { model, workers = 1, simulate }: Question,
  { seconds, cached }: Pick<Answer, 'seconds' | 'cached'>,
  cores: number,
): string | undefined {
  if (workers > 1 || cores < 2 || seconds < LONG_SECONDS || cached === true || simulate !== undefined) return undefined;
  if (model === undefined || whyAlone(model.model) !== undefined) return undefined;
  return `This search used 1 of ${cores} cores. With --workers auto it may finish sooner, but needs more memory.`;
}
