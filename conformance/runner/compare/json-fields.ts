/** The JSON form of the code's values and calls. */

import type { Json } from '../../traces/index.ts';

export type Fields = { readonly [name: string]: Json };

/**
 * An action of the code or a step of the specification, with its parameters by name:
 * `{ type: 'Acquire', c: 'c1' }`.
 */
export type Action = Fields & { readonly type: string };

export function isFields(x: Json | undefined): x is Fields {
  return typeof x === 'object' && x !== null && !Array.isArray(x);
}

export function isList(x: Json | undefined): x is readonly Json[] {
  return Array.isArray(x);
}

/**
 * The items of a list. `{}` and null count as empty lists, because Go writes an empty collection as
 * null.
 */
export function itemsIn(x: readonly Json[] | Fields | null): readonly Json[] | undefined {
  if (isList(x)) return x;
  return Object.keys(x ?? {}).length === 0 ? [] : undefined;
}
