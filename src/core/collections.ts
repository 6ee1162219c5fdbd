import { asRecord, assert } from './assert.ts';

/**
 * Immutable collections as plain data. A helper that changes nothing returns its argument, so a
 * checker can see by identity which parts of a state a step left alone.
 */

const RANK: readonly string[] = [
  'undefined',
  'null',
  'boolean',
  'number',
  'string',
  'array',
  'object',
];

/** Values of different types are ordered by type. */
function rank(value: unknown): number {
  return RANK.indexOf(value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value);
}

function compareObjects(a: object, b: object): number {
  const left = asRecord(a);
  const right = asRecord(b);
  const leftKeys = Object.keys(left);
  const rightKeys = Object.keys(right);
  const shared = Math.min(leftKeys.length, rightKeys.length);
  for (let i = 0; i < shared; i++) {
    const key = leftKeys[i] ?? '';
    const other = rightKeys[i] ?? '';
    if (key !== other) return key < other ? -1 : 1;
    const order = compare(left[key], right[key]);
    if (order !== 0) return order;
  }
  return leftKeys.length - rightKeys.length;
}

/**
 * A total order on plain data, for `Array.prototype.sort`. Zero means deeply equal, so a set can be
 * stored as a sorted array. Objects are compared key by key in insertion order, so all objects of
 * one type must list their keys in the same order.
 */
export function compare(a: unknown, b: unknown): number {
  if (a === b) return 0;
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  if (typeof a === 'string' && typeof b === 'string') return a < b ? -1 : 1;
  if (typeof a === 'boolean' && typeof b === 'boolean') return a ? 1 : -1;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null)
    return rank(a) - rank(b);
  if (Array.isArray(a) !== Array.isArray(b)) return rank(a) - rank(b);
  return compareObjects(a, b);
}

/** All empty lists are this one object, so they are equal by identity. */
const EMPTY: readonly never[] = [];

/** Returns the shared empty list. */
export function none<T>(): readonly T[] {
  return EMPTY;
}

/** The function `[x \in keys |-> value(x)]` of TLA+, as an object. */
export function mapOf<V>(
  keys: readonly string[],
  value: (key: string) => V,
): Readonly<Record<string, V>> {
  return Object.fromEntries(keys.map((key) => [key, value(key)]));
}

/** `[k \in DOMAIN map |-> f(map[k])]`. */
export function mapValues<T, U>(
  map: Readonly<Record<string, T>>,
  f: (value: T) => U,
): Readonly<Record<string, U>> {
  return Object.fromEntries(Object.entries(map).map(([key, value]) => [key, f(value)]));
}

/** `map[key]`, which must exist. Keys come from the configuration, so a missing key is a bug. */
export function at<V>(map: Readonly<Record<string, V>>, key: string): V {
  const value = map[key];
  if (value === undefined) assert(false, `no entry for ${key}`);
  return value;
}

/** `[map EXCEPT ![key] = value]`. */
export function except<V>(
  map: Readonly<Record<string, V>>,
  key: string,
  value: V,
): Readonly<Record<string, V>> {
  if (map[key] === value) return map;
  // This runs in every step, and `{ ...map, [key]: value }` is several times slower.
  const copy: Record<string, V> = { ...map };
  copy[key] = value;
  return copy;
}

/** Binary search: returns the index of the first element that is not less than `value`. */
function position<T>(sorted: readonly T[], value: T): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compare(sorted[middle], value) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the element of a sorted list that is deeply equal to `value`. */
export function find<T>(sorted: readonly T[], value: T): T | undefined {
  const found = sorted[position(sorted, value)];
  return found !== undefined && compare(found, value) === 0 ? found : undefined;
}

/** `sorted \cup {value}`, for a set that is kept as a sorted list. */
export function insert<T>(sorted: readonly T[], value: T): readonly T[] {
  const index = position(sorted, value);
  const isMember = index < sorted.length && compare(sorted[index], value) === 0;
  return isMember ? sorted : sorted.toSpliced(index, 0, value);
}

/** `Cardinality(S \cap T)`. `S` must not contain duplicates. */
export function countIn<X>(S: readonly X[], T: readonly X[]): number {
  let count = 0;
  for (const value of S) if (T.includes(value)) count += 1;
  return count;
}

/** Returns true if `bound` contains `value`. An undefined bound allows every value. */
export function within<T>(bound: readonly T[] | undefined, value: T): boolean {
  return bound === undefined || bound.includes(value);
}

/** Adds one copy of `value` to a bag that is stored as a sorted list. */
export function insertCopy<T>(sorted: readonly T[], value: T): readonly T[] {
  return sorted.toSpliced(position(sorted, value), 0, value);
}

/**
 * Removes one copy of `value`, compared by identity. Returns the same list if it contains no copy.
 */
export function removeCopy<T>(sorted: readonly T[], value: T): readonly T[] {
  const index = sorted.indexOf(value);
  return index < 0 ? sorted : sorted.toSpliced(index, 1);
}

/**
 * Returns `before` if the two objects are shallowly equal, and `after` otherwise. Unchanged data
 * thus keeps its identity.
 */
export function same<T extends object>(before: T, after: T): T {
  const left = asRecord(before);
  const right = asRecord(after);
  for (const key in left) if (left[key] !== right[key]) return after;
  for (const key in right) if (!(key in left)) return after;
  return before;
}

/** Returns `{ ...before, ...changes }`, or `before` itself if no field changes. */
export function update<T extends object>(before: T, changes: Partial<T>): T {
  const left = asRecord(before);
  const right = asRecord(changes);
  for (const key in right) if (left[key] !== right[key]) return { ...before, ...changes };
  return before;
}

/**
 * Memoizes `f` by the identity of its argument. A cached result lives as long as the argument does.
 */
export function kept<K extends object, V extends object>(f: (x: K) => V): (x: K) => V {
  const known = new WeakMap<K, V>();
  return (x) => {
    let answer = known.get(x);
    if (answer === undefined) {
      answer = f(x);
      known.set(x, answer);
    }
    return answer;
  };
}

/**
 * Sorts names and removes duplicates. Decoders accept sets only in this form, and a configuration
 * may list its servers in any order.
 */
export const sortedSet: (names: readonly string[]) => readonly string[] = kept((names) =>
  names.reduce<readonly string[]>(insert, none()),
);
