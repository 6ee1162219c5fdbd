/** The defaults for random behaviours. */
import { randomInt } from 'node:crypto';
import { MAX_SEED } from '../checker/index.ts';

/** The default number of steps in a behaviour. */
export const DEPTH = 100;

/** A random seed. */
export function anySeed(): number {
  return randomInt(MAX_SEED + 1);
}
