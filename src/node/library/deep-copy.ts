import { types } from 'node:util';
import { asGiven } from '../../core/assert.ts';
import { formOf, hasBytes, isObject } from './parts.ts';

/**
 * Copies a value that its codec cannot copy. Unlike `structuredClone`, it keeps the classes.
 * The copy is not frozen.
 * @throws TypeError if the value has hidden data
 */
export function deepCopy<T>(x: T, copies: Map<object, object> = new Map()): T {
  if (!isObject(x)) return x;
  const known = copies.get(x);
  if (known !== undefined) return asGiven(known);
  const { hidden } = formOf(x);
  if (hidden !== undefined) throw new TypeError(`a part of the state ${hidden}`);
  const copy = emptyCopy(x);
  if (copy === undefined) return x;
  copies.set(x, Object.setPrototypeOf(copy, Object.getPrototypeOf(x)));
  if (types.isMap(x) && types.isMap(copy))
    for (const [key, value] of x)
      Map.prototype.set.call(copy, deepCopy(key, copies), deepCopy(value, copies));
  if (types.isSet(x) && types.isSet(copy))
    for (const item of x) Set.prototype.add.call(copy, deepCopy(item, copies));
  if (ArrayBuffer.isView(x)) return asGiven(copy);
  for (const key of Reflect.ownKeys(x)) {
    const property = Object.getOwnPropertyDescriptor(x, key) ?? {};
    const value = 'value' in property && {
      value: deepCopy(property.value, copies),
      writable: true,
    };
    // The `length` of an array exists already, and is never configurable.
    const configurable = !Object.hasOwn(copy, key);
    Object.defineProperty(copy, key, { ...property, ...value, configurable });
  }
  return asGiven(copy);
}

/** Returns `undefined` for a persistent collection or a URL, which the copy shares. */
export function emptyCopy(x: object): object | undefined {
  if (formOf(x).kind === 'object') return {};
  if (Array.isArray(x)) return new Array(x.length);
  if (types.isMap(x)) return new Map();
  if (types.isSet(x)) return new Set();
  return hasBytes(x) || types.isDate(x) || types.isRegExp(x) ? structuredClone(x) : undefined;
}
