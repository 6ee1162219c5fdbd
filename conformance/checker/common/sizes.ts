/** The limits that every reader of values, and every report, shares. */

/** A reader refuses deeper values, because they could overflow the stack or take very long. */
export const MAX_DEPTH = 500;

export const TOO_DEEP: string = `nested deeper than ${MAX_DEPTH} levels`;

/** Whether parsed JSON exceeds `MAX_DEPTH`. */
export function isTooDeep(x: unknown, levels: number = MAX_DEPTH): boolean {
  if (typeof x !== 'object' || x === null) return false;
  return levels === 0 || Object.values(x).some((part) => isTooDeep(part, levels - 1));
}

/** A report shortens a value with more characters. Traces and JSON have all of it. */
export const MAX_SHOWN = 20_000;

export function shortValue(text: string): string {
  if (text.length <= MAX_SHOWN) return text;
  const start = text.slice(0, 800).replace(/[\ud800-\udbff]$/, '');
  const end = text.slice(-200).replace(/^[\udc00-\udfff]/, '');
  const count = text.length - start.length - end.length;
  return `${start} ... (${count.toLocaleString('en')} more characters) ... ${end}`;
}
