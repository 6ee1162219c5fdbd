/** Random behaviours on the command line: how long they are, and where their seed is from. Apart from host.ts, as it brings the engine with it. */
import { randomInt } from 'node:crypto';
import { MAX_SEED } from '../checker/index.ts';

/** Steps of a behaviour, unless something else is said. */
export const DEPTH = 100;

/** A seed that nobody chose. */
export function anySeed(): number {
  return randomInt(MAX_SEED + 1);
}
