/**
 * Converts and compares a log's JSON values and TLA+ values. A JSON array can mean either a
 * sequence or a set in any order.
 */

import { elementsOf, type Heap, K_REC, K_SET, sequenceOf } from '../../checker/index.ts';
import { recordEntries, recordOf, scalarOf, sequenceItems } from '../../traces/index.ts';
import { fits, isNilName, type MatchOptions } from '../compare/matcher.ts';
import { isFields, isList, type Json } from '../stateful/contract/contract.ts';

export { sortedJson } from '../compare/matcher.ts';

const PARTIAL: MatchOptions = { mayOmitFields: true, mayBeText: true };

/** Merges objects into one object, or lists into one sorted list without duplicates. */
export function union(parts: readonly Json[]): Json {
  return parts.some(isFields) ? Object.assign({}, ...parts) : [...new Set(parts.flat())].sort();
}

/** Converts JSON to a TLA+ value. Arrays become sequences. */
export function fromJson(heap: Heap, x: Json, modelValues?: ReadonlySet<string>): number {
  if (typeof x === 'string') return modelValues?.has(x) === true ? heap.model(x) : heap.str(x);
  if (typeof x === 'number') return (x | 0) === x ? heap.int(x) : heap.str(String(x));
  if (typeof x === 'boolean') return x ? 2 : 0;
  if (x === null) return heap.str('null');
  if (isFields(x))
    return recordOf(
      heap,
      new Map(Object.entries(x).map(([name, y]) => [name, fromJson(heap, y, modelValues)])),
    );
  const items = x.map((y) => fromJson(heap, y, modelValues));
  return sequenceOf(heap, items);
}

/**
 * Converts a TLA+ value to JSON. Fields are sorted by name, so that reports are the same in every
 * run.
 */
export function toJson(heap: Heap, id: number): Json {
  if (heap.kind(id) === K_SET) return elementsOf(heap, id).map((e) => toJson(heap, e));
  if (heap.isSeq(id)) return sequenceItems(heap, id).map((item) => toJson(heap, item));
  if (heap.kind(id) !== K_REC) return scalarOf(heap, id) ?? heap.toText(id);
  const fields = recordEntries(heap, id).map(
    ([name, value]) => [name, toJson(heap, value)] as const,
  );
  return Object.fromEntries(fields.sort(([a], [b]) => (a < b ? -1 : 1)));
}

/**
 * Returns true if the JSON matches the value. Record fields that the JSON omits may have any value.
 */
export function matches(heap: Heap, x: Json, id: number): boolean {
  return fits(heap, x, id, PARTIAL);
}

/** Like `matches`, but the JSON must show the whole value. */
export function equals(heap: Heap, x: Json, id: number): boolean {
  return fits(heap, x, id);
}

/** Returns undefined if the value is not a record with this field. */
export function fieldOf(heap: Heap, value: number | undefined, name: string): number | undefined {
  if (value === undefined || heap.kind(value) !== K_REC) return undefined;
  const at = heap.fieldPos(heap.domain(value), heap.str(name));
  return at < 0 ? undefined : heap.fnValue(value, at);
}

/**
 * Returns a lookup key for JSON. A matching TLA+ value has the same key if the JSON writes its
 * functions as `toJson` does. Different values may share a key too.
 */
export function keyOfJson(x: Json): string {
  if (isFields(x)) return recordKey(Object.entries(x).map(([name, y]) => [name, keyOfJson(y)]));
  return isList(x) ? listKey(x.map(keyOfJson)) : scalarKey(x);
}

/** Returns the key of a TLA+ value, to compare with `keyOfJson`. */
export function keyOfValue(heap: Heap, id: number): string {
  if (heap.kind(id) === K_SET) return listKey(elementsOf(heap, id).map((e) => keyOfValue(heap, e)));
  if (heap.isSeq(id)) return listKey(sequenceItems(heap, id).map((item) => keyOfValue(heap, item)));
  if (heap.kind(id) === K_REC)
    return recordKey(
      recordEntries(heap, id).map(([name, value]) => [name, keyOfValue(heap, value)]),
    );
  return scalarKey(scalarOf(heap, id) ?? heap.toText(id));
}

/** Nil has the key of an empty collection, because null stands for both. */
function scalarKey(x: Json): string {
  return x === null || isNilName(x) ? '[]' : String(x);
}

function listKey(keys: readonly string[]): string {
  return `[${[...keys].sort().join()}]`;
}

/**
 * Fields that are zero or empty do not count, because a process omits them for the processes that
 * it has not met.
 */
function recordKey(fields: readonly (readonly [name: string, key: string])[]): string {
  return listKey(
    fields.filter(([, key]) => key !== '0' && key !== '[]').map(([name, key]) => `${name}:${key}`),
  );
}
