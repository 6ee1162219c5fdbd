/** Estimates the JSON length of plain data without serializing it. */

/** Whether the estimated length exceeds `limit`. The walk stops as soon as it does. */
export function isLong(x: unknown, limit: number): boolean {
  return rest(x, limit) < 0;
}

export function lengthOf(x: unknown): number {
  return Number.MAX_SAFE_INTEGER - rest(x, Number.MAX_SAFE_INTEGER);
}

/** Subtracts the length of the data from `left`, and stops once the result is negative. */
function rest(x: unknown, left: number): number {
  if (typeof x === 'string') return left - x.length;
  if (typeof x !== 'object' || x === null) return left - 1;
  for (const value of Object.values(x)) {
    left = rest(value, left - 1);
    if (left < 0) break;
  }
  return left;
}
