/** How long the JSON of plain data will be. Nothing is made for that. */

/** Has the data more characters than this? It is looked at only as far as that takes. */
export function isLong(x: unknown, limit: number): boolean {
  return rest(x, limit) < 0;
}

/** About as many characters as the text of the data will have. */
export function lengthOf(x: unknown): number {
  return Number.MAX_SAFE_INTEGER - rest(x, Number.MAX_SAFE_INTEGER);
}

/** What is left of a number of characters after the data. */
function rest(x: unknown, left: number): number {
  if (typeof x === 'string') return left - x.length;
  if (typeof x !== 'object' || x === null) return left - 1;
  for (const value of Object.values(x)) {
    left = rest(value, left - 1);
    if (left < 0) break;
  }
  return left;
}
