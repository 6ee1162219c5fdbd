/** Compares pure or live code with its specification in one model, as `conform` does. */

import type { KeptProgram, Program } from '../../checker/internal.ts';
import { type AnyBinding, type LockstepResult, type SearchOptions, search, searchWaiting } from '../../runner/index.ts';
import { checkLive, isLive, type LiveBinding } from '../../runner/index-node.ts';
import { differenceText, type Finding, hasPassed } from './judge.ts';

/** Checks a generated mutant, or the original code. @throws TlaError */
export async function conformOnce(kept: KeptProgram, binding: AnyBinding, root: string, options: SearchOptions): Promise<Finding> {
  const result = await kept.run((program) =>
    isLive(binding) ? conformLive(program, binding, root, options) : binding.open((typed) => search(program, typed, options)),
  );
  const { states, depth, message, divergence } = result;
  const common = { states, violation: undefined };
  if (divergence === undefined)
    return { ...common, verdict: hasPassed(result) ? 'identical' : 'incomplete', by: undefined, depth, message };
  return {
    ...common,
    verdict: 'killed',
    by: `lockstep: ${differenceText(divergence)}`,
    depth: divergence.path.length,
    message: divergence.message,
  };
}

/** Checks a live system, which includes the test of its key. @throws TlaError */
export async function conformLive(program: Program, binding: LiveBinding, root: string, options: SearchOptions): Promise<LockstepResult> {
  const nothing = { complete: false, states: 0, transitions: 0, depth: 0, seconds: 0, divergence: undefined } as const;
  const { result } = await checkLive(program, binding, {
    root,
    detectsGrowth: true,
    exportAs: undefined,
    search: (started) => searchWaiting(program, started, options),
    stopped: (message) => ({ ...nothing, verdict: 'incomplete', actions: new Map(), message }),
    onProgress: () => options.onProgress?.({ ...nothing, queue: 0 }),
  });
  return result;
}
