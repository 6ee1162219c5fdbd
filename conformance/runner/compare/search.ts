/**
 * Checks a model in the way that its binding asks for: exhaustively, or along the same random walks
 * in every run.
 */
import type { Tagged } from '../../../src/core/index.ts';
import type { BoundModel } from './binding.ts';
import type { Coroutine } from './coroutine.ts';
import { type LockstepOptions, lockstepWaiting, type OnPair } from './exhaustive.ts';
import type { LockstepResult } from './result.ts';
import type { Sides } from './sides.ts';
import { walksWaiting } from './walk.ts';

/**
 * The seed of default walks. It is fixed, so that a verdict depends only on the code and the
 * specification.
 */
export const DEFAULT_SEED = 1;

export interface SearchOptions extends LockstepOptions, Pick<BoundModel, 'walks'> {
  readonly seed?: number | undefined;
}

/**
 * Yields whenever the code must be awaited.
 * @throws LayoutMismatch (see `withProgram`), TlaError
 */
export function searchWaiting<S, A extends Tagged>(
  sides: Sides<S, A>,
  options: SearchOptions,
  onPair?: OnPair<S, A>,
): Coroutine<LockstepResult> {
  if (options.walks === undefined) return lockstepWaiting(sides, options, onPair);
  const { count, depth, rare } = options.walks;
  return walksWaiting(
    sides,
    { ...options, walks: count, depth, rare, seed: options.seed ?? DEFAULT_SEED },
    onPair,
  );
}
