import { typedAs } from '../compare/cast.ts';

/**
 * Builds a function of the specification, such as `[n \in Node |-> ...]`.
 * @example
 * console.log(each(['a', 'b'], (name) => name === 'a')); // => { a: true, b: false }
 */
export function each<K extends string | number, V>(
  keys: readonly K[],
  value: (key: K) => V,
): Readonly<Record<K, V>>;
/** Maps the values of an object, such as the states of a role's nodes. */
export function each<K extends string | number, T, V>(
  items: Readonly<Record<K, T>>,
  value: (item: T) => V,
): Readonly<Record<K, V>>;
export function each(given: object, value: (x: never) => unknown): object {
  const result: Record<string, unknown> = {};
  if (Array.isArray(given)) for (const key of given) result[key] = value(typedAs(key));
  else
    for (const key of Object.keys(given))
      result[key] = value(typedAs(typedAs<typeof result>(given)[key]));
  return result;
}
