import { types } from 'node:util';
import { withKnownValues } from './known-values.ts';
import type { Codec } from './machine.ts';
import { formOf, isObject } from './parts.ts';

/**
 * Reads the details that same-state.ts ignores: the order of maps, sets and keys, the references
 * that lead to one object, the exact classes, and the presence of defaults.
 */

export interface Layout {
  /** The number of values, in which a long string counts as several. */
  readonly size: number;
  readonly tokens: readonly unknown[];
  /** Each object, and the position of its first token. */
  readonly objects: ReadonlyMap<object, number>;
}

/** The result is incomplete if its size exceeds `limit`. */
export function layoutOf(
  state: unknown,
  ofCodec: Codec<unknown>['contents'],
  limit: number,
): Layout {
  const contents = withKnownValues(ofCodec);
  const tokens: unknown[] = [];
  const objects = new Map<object, number>();
  const values = [state];
  let size = 1;
  for (const value of values) {
    if (typeof value === 'string') size += value.length >> 5;
    if (!isObject(value) || objects.has(value)) {
      tokens.push(isObject(value) ? objects.get(value) : value);
      continue;
    }
    // Listing a large map would create an array for each entry.
    if (types.isMap(value) && value.size > limit) return { size: value.size, tokens, objects };
    objects.set(value, tokens.length);
    const source = contents?.(value) ?? value;
    if (!isObject(source)) {
      tokens.push(source);
      continue;
    }
    objects.set(source, tokens.length);
    const form = formOf(source);
    const items = form.items(source);
    const keys = form.keys(source);
    size += items.length + keys.length;
    if (size > limit) break;
    tokens.push(Object.getPrototypeOf(source), items.length, ...keys);
    values.push(...(form.kind === 'map' ? items.flat() : items));
    for (const key of keys) values.push(Object.getOwnPropertyDescriptor(source, key)?.value);
  }
  return { size, tokens, objects };
}

export function isSameLayout({ tokens: a }: Layout, { tokens: b }: Layout): boolean {
  return a.length === b.length && a.every((token, n) => Object.is(token, b[n]));
}

/** Freezing does not protect the contents of a map, a set or a date. */
function isConstant(x: object): boolean {
  return Object.isFrozen(x) && (Array.isArray(x) || formOf(x).kind === 'object');
}

/** Whether a change to one state could change the other. */
export function areEntangled(a: Layout, b: Layout): boolean {
  return [...a.objects.keys()].some((x) => b.objects.has(x) && !isConstant(x));
}
