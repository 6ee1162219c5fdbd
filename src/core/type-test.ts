import type { Tagged } from './types.ts';

/** Builds the type guard for one member of the union `T`. */
export type TypeTest<T extends Tagged> = <K extends T['type']>(type: K) => (x: T) => x is Extract<T, { readonly type: K }>;

/** A guard for ts-pattern's `when`. It accepts the same values as the pattern `{ type }`, which is much slower in a long `match`. */
export function hasType<T extends Tagged, K extends T['type']>(type: K): (x: T) => x is Extract<T, { readonly type: K }> {
  return (x): x is Extract<T, { readonly type: K }> => x.type === type;
}
