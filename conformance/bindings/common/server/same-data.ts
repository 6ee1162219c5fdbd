/** Compares plain data by what JSON would keep of it. */
import { asRecord } from '../../../../src/core/assert.ts';

/**
 * The path to the first place where two values differ, such as `.state.log[3]`, or undefined if
 * they are the same. The order of fields and the chunks of a long list do not count, and a field
 * that is undefined counts as missing.
 */
export function firstDifference(a: unknown, b: unknown): string | undefined {
  if (a === b) return undefined;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return '';
  const left = contentOf(a);
  const right = contentOf(b);
  if (Array.isArray(left) && Array.isArray(right)) return inItems(left, right);
  if (Array.isArray(left) || Array.isArray(right)) return '';
  return inFields(asRecord(left), asRecord(right));
}

function contentOf(x: object): object {
  const { toJSON } = asRecord(x);
  return typeof toJSON === 'function' ? toJSON.call(x) : x;
}

function inItems(a: readonly unknown[], b: readonly unknown[]): string | undefined {
  for (let n = 0; n < a.length && n < b.length; n++) {
    const path = firstDifference(a[n], b[n]);
    if (path !== undefined) return `[${n}]${path}`;
  }
  return a.length === b.length ? undefined : '.length';
}

type Fields = Readonly<Record<string, unknown>>;

function inFields(a: Fields, b: Fields): string | undefined {
  let unmatched = 0;
  for (const name in b) if (b[name] !== undefined) unmatched += 1;
  for (const name in a) {
    const field = a[name];
    if (field !== undefined) unmatched -= 1;
    // Most fields are identical, and `hasOwn` is slow.
    if (field === b[name]) continue;
    const path = firstDifference(field, Object.hasOwn(b, name) ? b[name] : undefined);
    if (path !== undefined) return `.${name}${path}`;
  }
  if (unmatched === 0) return undefined;
  return `.${Object.keys(b).find((name) => !Object.hasOwn(a, name) && b[name] !== undefined)}`;
}
