import { asRecord } from '../../core/assert.ts';

/** Estimates the JSON length of plain data without serializing it. */

/** A typical length of a number. */
const SCALAR = 5;
/**
 * Counting stops here, above the length of any string. With a larger number, V8 would allocate each
 * intermediate result.
 */
const MAX_LENGTH = 2 ** 30 - 1;

/** Whether the estimated length exceeds `limit`. The walk stops as soon as it does. */
export function isLong(x: unknown, limit: number): boolean {
  return rest(x, limit) < 0;
}

export function lengthOf(x: unknown): number {
  return MAX_LENGTH - rest(x, MAX_LENGTH);
}

/** Subtracts the length of the data from `left`, and stops once the result is negative. */
function rest(x: unknown, left: number): number {
  if (typeof x === 'string') return left - x.length;
  if (typeof x !== 'object' || x === null) return left - SCALAR;
  // This runs for every message, so it avoids the array that `Object.values` allocates.
  if (Array.isArray(x)) for (let n = 0; n < x.length && left >= 0; n++) left = rest(x[n], left - 1);
  else for (const key in x) if (left >= 0) left = rest(asRecord(x)[key], left - key.length - 1);
  return left;
}
