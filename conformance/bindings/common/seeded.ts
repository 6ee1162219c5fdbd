/** Derives many choices from one, so that shrinking clears all of them at once. */
import { asGiven, assert } from '../../../src/core/assert.ts';
import type { Draw } from '../../index.ts';

/** The generator is mulberry32. */
export function drawFrom(seed: number): Draw {
  let state = Math.imul(seed ^ 0x9e3779b1, 0x85ebca6b) ^ (seed >>> 13);
  const random = (n: number): number => {
    state = (state + 0x6d2b79f5) | 0;
    let x = Math.imul(state ^ (state >>> 15), 1 | state);
    x = (x + Math.imul(x ^ (x >>> 7), 61 | x)) ^ x;
    return Math.floor((((x ^ (x >>> 14)) >>> 0) / 2 ** 32) * n);
  };
  const below = (n: number): number => (n < 2 ? 0 : random(n));
  const pick = <T>(all: readonly T[]): T => {
    assert(all.length > 0, 'pick needs at least one item');
    return asGiven(all[random(all.length)]);
  };
  return { below, oneIn: (n) => below(n) === n - 1, pick };
}
