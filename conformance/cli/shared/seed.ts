/**
 * Parses `--seed`. It is separate from options.ts because it loads the model checker, which the
 * commands for servers do not need.
 */
import { MAX_SEED, usageError } from '../../checker/index.ts';

export function seedOption(text: string): number {
  const n = Number(text);
  if (/^\d+$/.test(text) && n <= MAX_SEED) return n;
  throw usageError(
    `--seed needs a whole number from 0 to ${MAX_SEED}, not ${JSON.stringify(text)}`,
  );
}
