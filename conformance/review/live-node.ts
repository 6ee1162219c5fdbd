/** Runs a live system for a review. */
import type { LiveBinding } from '../adapters/binding.ts';
import { checkLive } from '../adapters/check.ts';
import type { Program } from '../checker/internal.ts';
import { type LockstepOptions, lockstepWaiting } from '../lockstep/exhaustive.ts';
import type { LockstepResult } from '../lockstep/result.ts';

/** Thrown to end a search when the time is up. */
export class TimeUp extends Error {}

/** Compares a live system with its specification as `conform` does, which includes the test of its key. @throws TlaError */
export async function conformLive(program: Program, binding: LiveBinding, root: string, options: LockstepOptions): Promise<LockstepResult> {
  const nothing = { complete: false, states: 0, transitions: 0, depth: 0, seconds: 0, divergence: undefined } as const;
  const { result } = await checkLive(program, binding, {
    root,
    detectsGrowth: true,
    exportAs: undefined,
    search: (started) => lockstepWaiting(program, started, options),
    stopped: (message) => ({ ...nothing, verdict: 'incomplete', actions: new Map(), message }),
    onProgress: () => options.onProgress?.({ ...nothing, queue: 0 }),
  });
  return result;
}
