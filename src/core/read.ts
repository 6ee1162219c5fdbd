import { asRead } from './assert.ts';
import { compare } from './collections.ts';
import type { Tagged } from './types.ts';

/**
 * Validators for untrusted data. Each reader returns a deep copy of its input, or `undefined` if
 * the input does not have exactly the expected shape. Readers never call getters or read inherited
 * properties.
 */

/** Validates and copies one value. Returns `undefined` if the value is invalid. */
export type Reader<T> = (x: unknown) => T | undefined;

/**
 * Tests for a plain object. It may come from another realm, as the result of `structuredClone` does
 * in a test runner's sandbox.
 */
function isPlain(x: unknown): x is object {
  if (typeof x !== 'object' || x === null || Array.isArray(x)) return false;
  const prototype: unknown = Object.getPrototypeOf(x);
  return (
    prototype === Object.prototype ||
    prototype === null ||
    Object.getPrototypeOf(prototype) === null
  );
}

/**
 * Returns the values of the named fields, or `undefined` unless the object has exactly these own
 * data properties.
 */
export function fieldsOf(x: unknown, names: readonly string[]): readonly unknown[] | undefined {
  if (!isPlain(x)) return undefined;
  if (Reflect.ownKeys(x).length !== names.length) return undefined;
  const values: unknown[] = [];
  for (const name of names) {
    const property = Object.getOwnPropertyDescriptor(x, name);
    if (property === undefined || !('value' in property)) return undefined;
    values.push(property.value);
  }
  return values;
}

/** Returns the value of an own data property, without calling a getter. */
export function peek(x: unknown, name: string): unknown {
  return typeof x === 'object' && x !== null
    ? Object.getOwnPropertyDescriptor(x, name)?.value
    : undefined;
}

export const index: Reader<number> = (x) =>
  typeof x === 'number' && Number.isSafeInteger(x) && x >= 0 ? x + 0 : undefined;
export const text: Reader<string> = (x) => (typeof x === 'string' ? x : undefined);
export const name: Reader<string> = (x) => (typeof x === 'string' && x !== '' ? x : undefined);
export const flag: Reader<boolean> = (x) => (typeof x === 'boolean' ? x : undefined);

/** Accepts only the given value. */
export function is<T extends string | number | boolean>(value: T): Reader<T> {
  return (x) => (x === value ? value : undefined);
}

/** The readers that `maybe` has created. */
const maybes = new WeakSet<Reader<unknown>>();

/** Allows a field's value to be `undefined`. The field itself must still be present. */
export function maybe<T>(element: Reader<T>): Reader<T | undefined> {
  const reader: Reader<T> = (x) => (x === undefined ? undefined : element(x));
  maybes.add(reader);
  return reader;
}

/** A reader for each field of an object. The copy gets its fields in this order. */
type Fields<T> = { readonly [K in keyof T]: Reader<T[K]> };

/**
 * Reads the fields of an object into a copy of `start`. The object must have exactly these fields
 * and `known` additional ones.
 */
function fieldReader<T extends object>(fields: Fields<T>, known: number, start: object): Reader<T> {
  const readers = Object.entries<Reader<unknown>>(fields).map(([key, reader]) => ({
    key,
    reader,
    isMaybe: maybes.has(reader),
  }));
  const count = readers.length + known;
  // The template has every field, because overwriting a property is faster than adding one.
  const all = { ...start, ...Object.fromEntries(readers.map(({ key }) => [key, undefined])) };
  return (x) => {
    if (!isPlain(x) || Reflect.ownKeys(x).length !== count) return undefined;
    const result: Record<string, unknown> = { ...all };
    for (const { key, reader, isMaybe } of readers) {
      // This runs for every message, so it avoids the array that `fieldsOf` allocates.
      const property = Object.getOwnPropertyDescriptor(x, key);
      if (property === undefined || !('value' in property)) return undefined;
      const value = reader(property.value);
      if (value === undefined && !(isMaybe && property.value === undefined)) return undefined;
      result[key] = value;
    }
    return asRead<T>(result);
  };
}

/** Reads an object with exactly these fields. */
export function object<T extends object>(fields: Fields<T>): Reader<T> {
  return fieldReader(fields, 0, {});
}

/** Reads a tagged union. The field `type` selects which other fields the object must have. */
export function tagged<T extends Tagged>(
  kinds: {
    readonly [K in T['type']]: Fields<Omit<Extract<T, { readonly type: K }>, 'type'>>;
  },
): Reader<T> {
  const readers = new Map<unknown, Reader<T>>(
    Object.entries<Fields<object>>(kinds).map(([type, fields]) => [
      type,
      fieldReader<T>(asRead(fields), 1, { type }),
    ]),
  );
  return (x) => readers.get(peek(x, 'type'))?.(x);
}

/**
 * Like `reader`, but a missing field `key` counts as `undefined`, because JSON omits fields with
 * that value.
 */
export function omittable<T>(key: string, reader: Reader<T>): Reader<T> {
  return (x) => {
    if (!isPlain(x) || Object.hasOwn(x, key)) return reader(x);
    // Descriptors are copied instead of values, so that no getter runs.
    return reader(
      Object.defineProperties({ [key]: undefined }, Object.getOwnPropertyDescriptors(x)),
    );
  };
}

/** Tries the readers in order and returns the first result. */
export function either<T>(...readers: readonly Reader<T>[]): Reader<T> {
  return (x) => {
    for (const reader of readers) {
      const value = reader(x);
      if (value !== undefined) return value;
    }
    return undefined;
  };
}

/** Like `element`, but also rejects values that do not satisfy `isWanted`. */
export function where<T>(element: Reader<T>, isWanted: (value: T) => boolean): Reader<T> {
  return (x) => {
    const value = element(x);
    return value !== undefined && isWanted(value) ? value : undefined;
  };
}

/** Reads an array without holes, using `element` for each item. */
export function list<T>(element: Reader<T>): Reader<readonly T[]> {
  return (x) => {
    if (!Array.isArray(x) || Reflect.ownKeys(x).length !== x.length + 1) return undefined;
    const result: T[] = [];
    for (let n = 0; n < x.length; n++) {
      const value = element(peek(x, String(n)));
      if (value === undefined) return undefined;
      result.push(value);
    }
    return result;
  };
}

/** Reads a set of names, which must be sorted and free of duplicates. */
export const names: Reader<readonly string[]> = (x) => {
  const found = list(name)(x);
  const inOrder = found?.every((value, n) => n === 0 || compare(found[n - 1], value) < 0);
  return inOrder === true ? found : undefined;
};

/** Reads an object with arbitrary non-empty string keys, using `element` for each value. */
export function record<T>(element: Reader<T>): Reader<Readonly<Record<string, T>>> {
  return (x) => {
    const keys = typeof x === 'object' && x !== null ? Reflect.ownKeys(x) : [];
    const found = keys.flatMap((key) => (typeof key === 'string' && key !== '' ? [key] : []));
    if (found.length !== keys.length) return undefined;
    const values = fieldsOf(x, found)?.map(element);
    if (values === undefined) return undefined;
    const result: (readonly [string, T])[] = [];
    for (const [n, key] of found.entries()) {
      const value = values[n];
      if (value === undefined) return undefined;
      result.push([key, value]);
    }
    return Object.fromEntries(result);
  };
}

/** Returns true if no value is `undefined`. */
export function all<T extends readonly unknown[]>(
  values: T,
): values is T & { readonly [K in keyof T]: Exclude<T[K], undefined> } {
  return !values.includes(undefined);
}
