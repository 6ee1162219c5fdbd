import type { Tagged } from './types.ts';

/** Builds the type guard for one member of the union `T`. */
export type TypeTest<T extends Tagged> = <K extends T['type']>(
  type: K,
) => (x: T) => x is T & { readonly type: K };

/**
 * Guards for ts-pattern's `when`. Each accepts the same values as the pattern `{ type }`, which is
 * much slower in a long `match`.
 */
export function typeTest<T extends Tagged>(): TypeTest<T> {
  return <K extends T['type']>(type: K) =>
    (x: T): x is T & { readonly type: K } =>
      x.type === type;
}
