/** The defaults for random walks. */
import { MAX_SEED } from '../checker/index.ts';

/** The default number of steps in a behaviour. */
export const DEPTH = 100;

/** A random seed. It is no secret, so it is not worth loading `node:crypto`. */
export function anySeed(): number {
  return Math.floor(Math.random() * (MAX_SEED + 1));
}
