/** The flags that tune V8 for specifications. Scripts load this file without the checker. */
import { availableParallelism } from 'node:os';

/**
 * A V8 option that triples the threshold for optimizing a function. A specification compiles to
 * thousands of functions, and for a small model optimizing them took longer than checking it.
 * Node.js 20 and later versions name the option differently.
 */
export const OPTIMIZE_LATER: string =
  Number.parseInt(process.versions.v8, 10) < 12
    ? '--interrupt-budget=200000'
    : '--invocation-count-for-turbofan=9000';

/**
 * For threads that compile hundreds of small models. On Node.js 20, optimizing still later saves
 * about a sixth of their CPU time.
 */
export const OPTIMIZE_LATER_STILL: string = OPTIMIZE_LATER.replace(
  /^(--interrupt-budget)=\d+$/,
  '$1=1000000',
);

/**
 * V8 flags for `check`. On Node.js 20, optimizing takes a quarter of the processor time of a short
 * check, so V8 does not copy the first round of each loop. Inlining less would save more there, but
 * slows long checks down. Later versions have other compilers, and keep their defaults.
 */
export const CHECK_FLAGS: readonly string[] = [
  OPTIMIZE_LATER,
  ...(process.versions.node.startsWith('20.') ? ['--no-turbo-loop-peeling'] : []),
];

export const SCAVENGE_ALONE = '--no-parallel-scavenge';

/**
 * With few cores, a parallel collection of young objects may have to wait for a helper thread that
 * is not running.
 */
export const FEW_CORES_FLAGS: readonly string[] =
  availableParallelism() <= 2 ? [SCAVENGE_ALONE] : [];

/**
 * V8 flags for `conform` and `replay`. They check small models, and the optimized code of one is
 * useless for the next, so V8 also inlines less and waits longer before it optimizes a large
 * function. Versions after Node.js 20 do the latter by themselves.
 */
export const CONFORM_FLAGS: readonly string[] = [
  ...CHECK_FLAGS,
  ...FEW_CORES_FLAGS,
  '--max-inlined-bytecode-size-cumulative=400',
  ...(process.versions.node.startsWith('20.') ? ['--bytecode-size-allowance-per-tick=50'] : []),
];
