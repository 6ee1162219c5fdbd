/** Converts and compares a log's JSON values and TLA+ values. A JSON array can mean either a sequence or a set in any order. */

import { elementsOf, type Heap, K_FN, K_LONG, K_REC, K_SEQ, K_SET, sequenceOf } from '../../checker/index.ts';
import { pairUp } from '../../support/index.ts';
import { functionEntries, recordEntries, recordOf, scalarOf, sequenceItems } from '../../traces/index.ts';
import { isFields, isList, type Json } from '../adapters/contract.ts';

/** JSON text that does not depend on the order of keys. */
export function sortedJson(x: Json): string {
  return JSON.stringify(x, (_, y: Json) => (isFields(y) ? Object.fromEntries(Object.entries(y).sort(([a], [b]) => (a < b ? -1 : 1))) : y));
}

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
  if (isFields(x)) return recordOf(heap, new Map(Object.entries(x).map(([name, y]) => [name, fromJson(heap, y, modelValues)])));
  const items = x.map((y) => fromJson(heap, y, modelValues));
  return sequenceOf(heap, items);
}

/** Converts a TLA+ value to JSON. Fields are sorted by name, so that reports are the same in every run. */
export function toJson(heap: Heap, id: number): Json {
  if (heap.kind(id) === K_SET) return elementsOf(heap, id).map((e) => toJson(heap, e));
  if (heap.isSeq(id)) return sequenceItems(heap, id).map((item) => toJson(heap, item));
  if (heap.kind(id) !== K_REC) return scalarOf(heap, id) ?? heap.toText(id);
  const fields = recordEntries(heap, id).map(([name, value]) => [name, toJson(heap, value)] as const);
  return Object.fromEntries(fields.sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Returns true if the JSON matches the value. Record fields that the JSON omits may have any value. */
export function matches(heap: Heap, x: Json, id: number): boolean {
  switch (heap.kind(id)) {
    case K_SET:
      return isList(x) && matchesSet(heap, x, id, matches);
    case K_SEQ:
    case K_LONG:
      if (isFields(x)) return heap.len(id) === 0 && Object.keys(x).length === 0;
      return isList(x) && x.length === heap.len(id) && x.every((y, i) => matches(heap, y, heap.at(id, i + 1)));
    case K_REC:
      return isFields(x) && Object.entries(x).every(([name, y]) => matchesField(heap, y, id, name));
    default:
      return x === (scalarOf(heap, id) ?? heap.toText(id));
  }
}

/**
 * Like `matches`, but the JSON must show the whole value. An object stands for any function, an array also for a function whose domain
 * starts at 0, and null for a value with a name such as `Nil`.
 */
export function equals(heap: Heap, x: Json, id: number): boolean {
  const kind = heap.kind(id);
  if (kind === K_SET) return isList(x) && matchesSet(heap, x, id, equals);
  const isSequence = kind === K_SEQ || kind === K_LONG;
  if (!isSequence && kind !== K_REC && kind !== K_FN)
    return x === null ? /^(nil|null|none)$/i.test(String(scalarOf(heap, id))) : x === scalarOf(heap, id);
  if (x === null || typeof x !== 'object') return false;
  if (isSequence && isList(x)) return x.length === heap.len(id) && x.every((y, i) => equals(heap, y, heap.at(id, i + 1)));
  const fields = new Map(Object.entries(x));
  if (fields.size !== heap.fnSize(id)) return false;
  return functionEntries(heap, id).every(([key, value]) => {
    const name = String(scalarOf(heap, key) ?? heap.toText(key));
    const y = fields.get(name);
    return y !== undefined && fields.delete(name) && equals(heap, y, value);
  });
}

/** A repeated element does not match, although two records of the set may differ only in omitted fields. */
function matchesSet(heap: Heap, x: readonly Json[], set: number, isSame: typeof matches): boolean {
  const n = heap.size(set);
  if (x.length !== n || (x.some((y) => typeof y === 'object') && new Set(x.map(sortedJson)).size < n)) return false;
  return pairUp(x, elementsOf(heap, set), (y, element) => isSame(heap, y, element));
}

function matchesField(heap: Heap, x: Json, record: number, name: string): boolean {
  const value = fieldOf(heap, record, name);
  return value !== undefined && matches(heap, x, value);
}

/** Returns undefined if the value is not a record with this field. */
export function fieldOf(heap: Heap, value: number | undefined, name: string): number | undefined {
  if (value === undefined || heap.kind(value) !== K_REC) return undefined;
  const at = heap.fieldPos(heap.domain(value), heap.str(name));
  return at < 0 ? undefined : heap.fnValue(value, at);
}

/** Returns a lookup key for JSON. A matching TLA+ value has the same key, but different values may share a key too. */
export function keyOfJson(x: Json): string {
  if (isFields(x)) return recordKey(Object.entries(x).map(([name, y]) => [name, keyOfJson(y)]));
  return isList(x) ? listKey(x.map(keyOfJson)) : String(x);
}

/** Returns the key of a TLA+ value, to compare with `keyOfJson`. */
export function keyOfValue(heap: Heap, id: number): string {
  if (heap.kind(id) === K_SET) return listKey(elementsOf(heap, id).map((e) => keyOfValue(heap, e)));
  if (heap.isSeq(id)) return listKey(sequenceItems(heap, id).map((item) => keyOfValue(heap, item)));
  if (heap.kind(id) === K_REC) return recordKey(recordEntries(heap, id).map(([name, value]) => [name, keyOfValue(heap, value)]));
  return String(scalarOf(heap, id) ?? heap.toText(id));
}

function listKey(keys: readonly string[]): string {
  return `[${[...keys].sort().join()}]`;
}

/** Fields that are zero or empty do not count, because a process omits them for the processes that it has not met. */
function recordKey(fields: readonly (readonly [name: string, key: string])[]): string {
  return listKey(fields.filter(([, key]) => key !== '0' && key !== '[]').map(([name, key]) => `${name}:${key}`));
}
