/** Random behaviours on the command line: how long they are, and where their seed is from. Apart from host.ts, as it brings the engine with it. */
import { randomInt } from 'node:crypto';
import { MAX_SEED } from '../checker/index.ts';
import { usageError } from './host.ts';

/** Steps of a behaviour, unless something else is said. */
export const DEPTH = 100;

/** A seed from the command line. */
export function seedOption(text: string): number {
  const n = Number(text);
  if (/^\d+$/.test(text) && n <= MAX_SEED) return n;
  throw usageError(`--seed needs a whole number from 0 to ${MAX_SEED}, not ${JSON.stringify(text)}`);
}

/** A seed that nobody chose. */
export function anySeed(): number {
  return randomInt(MAX_SEED + 1);
}
