/** Compares pure or live code with its specification in one model, as `conform` does. */

import type { KeptProgram, Program } from '../../checker/index.ts';
import { type AnyBinding, type LockstepResult, type SearchOptions, search, searchWaiting, stoppedResult } from '../../runner/index.ts';
import { checkLive, isLive, type LiveBinding } from '../../runner/index-node.ts';
import { type Finding, findingOf } from './judge.ts';

/** Checks a generated mutant, or the original code. @throws TlaError */
export async function conformOnce(kept: KeptProgram, binding: AnyBinding, root: string, options: SearchOptions): Promise<Finding> {
  const result = await kept.run((program) =>
    isLive(binding) ? conformLive(program, binding, root, options) : binding.open((typed) => search(program, typed, options)),
  );
  return findingOf(result);
}

/** Checks a live system, which includes the test of its key. @throws TlaError */
export async function conformLive(program: Program, binding: LiveBinding, root: string, options: SearchOptions): Promise<LockstepResult> {
  const { result } = await checkLive(program, binding, {
    root,
    detectsGrowth: true,
    exportAs: undefined,
    search: (started) => searchWaiting(program, started, options),
    stopped: stoppedResult,
    onProgress: () => options.onProgress?.({ states: 0, transitions: 0, depth: 0, seconds: 0, queue: 0 }),
  });
  return result;
}
