/**
 * Compares plain JSON with TLA+ values, for both bindings and logs. JSON cannot tell a set from a
 * sequence or a string from a model value, so the specification's value decides how the JSON is
 * read.
 */
import { elementsOf, type Heap, K_FN, K_REC, K_SET, TlaError } from '../../checker/index.ts';
import { pairUp } from '../../support/index.ts';
import type { Json } from '../../traces/index.ts';
import { functionEntries, scalarOf } from '../../traces/index.ts';
import { type Fields, isFields, isList, itemsIn } from './json-fields.ts';

export interface MatchOptions {
  /** An object may omit fields of a record, at any depth. */
  readonly mayOmitFields?: boolean;
  /** A function or a lazy set may be a string with its TLA+ text, as in trace logs. */
  readonly mayBeText?: boolean;
  /** An infinite set is an error instead of a mismatch. */
  readonly mustBeFinite?: boolean;
}

/** True for the names of the strings and model values that `null` stands for. */
export function isNilName(name: unknown): boolean {
  return typeof name === 'string' && /^(nil|none|null)$/i.test(name);
}

/** The name of a function's key in a JSON object. */
export function keyName(heap: Heap, key: number): string {
  return String(scalarOf(heap, key) ?? heap.toText(key));
}

/** JSON text that does not depend on the order of keys. */
export function sortedJson(x: Json): string {
  return JSON.stringify(x, (_, y: Json) =>
    isFields(y) ? Object.fromEntries(Object.entries(y).sort(([a], [b]) => (a < b ? -1 : 1))) : y,
  );
}

/** @throws TlaError for an infinite set */
export function finiteElements(heap: Heap, set: number): readonly number[] {
  if (heap.kind(set) === K_SET) return elementsOf(heap, set);
  if (!heap.isEnumerable(set))
    throw new TlaError('evaluation', `${heap.toText(set)} has no JSON form`);
  return elementsOf(heap, heap.norm(set));
}

/** True if the JSON stands for the value. */
export function fits(
  heap: Heap,
  x: Json | undefined,
  id: number,
  options: MatchOptions = {},
): boolean {
  const scalar = scalarOf(heap, id);
  if (scalar !== undefined) return x === scalar || (x === null && isNilName(scalar));
  if (typeof x !== 'object')
    return options.mayBeText === true && hasTextForm(heap, id) && x === heap.toText(id);
  if (heap.isSet(id)) return fitsSet(heap, itemsIn(x), id, options);
  if (isFields(x))
    return heap.kind(id) === K_REC
      ? fitsRecord(heap, x, id, options)
      : fitsByName(heap, x, id, options);
  const items = x ?? [];
  if (items.length !== heap.fnSize(id)) return false;
  if (heap.isSeq(id) || isFromZero(heap, id))
    return items.every((item, i) => fits(heap, item, heap.fnValue(id, i), options));
  // An array also stands for a record whose fields are named "0", "1" and so on.
  return (
    fitsPairs(heap, items, id, options) ||
    fitsByName(heap, Object.fromEntries(items.entries()), id, options)
  );
}

/** The part of a JSON collection that stands for `f[key]`. */
export function partOf(heap: Heap, x: Json | undefined, f: number, key: number): Json | undefined {
  const name = keyName(heap, key);
  if (isFields(x)) return Object.hasOwn(x, name) ? x[name] : undefined;
  if (!isList(x)) return undefined;
  if (heap.isSeq(f)) return x[Number(name) - 1];
  const pair = isFromZero(heap, f) ? undefined : x.find((item) => isPairFor(heap, item, key));
  return isList(pair) ? pair[1] : x[Number(name)];
}

/** True for a function over 0..n-1. Only the ends are tested, because a domain is sorted. */
function isFromZero(heap: Heap, f: number): boolean {
  if (heap.kind(f) !== K_FN) return false;
  const domain = heap.domain(f);
  const last = heap.fnSize(f) - 1;
  return (
    scalarOf(heap, heap.elem(domain, 0)) === 0 && scalarOf(heap, heap.elem(domain, last)) === last
  );
}

function hasTextForm(heap: Heap, id: number): boolean {
  return heap.isSet(id) ? heap.kind(id) !== K_SET : heap.kind(id) === K_FN;
}

function fitsSet(
  heap: Heap,
  items: readonly Json[] | undefined,
  set: number,
  options: MatchOptions,
): boolean {
  const isImpossible =
    heap.kind(set) === K_SET
      ? items?.length !== heap.size(set)
      : options.mustBeFinite !== true && !heap.isEnumerable(set);
  if (isImpossible) return false;
  const elements = finiteElements(heap, set);
  if (items === undefined) return false;
  // A repeated item must not pass as two records that differ only in omitted fields.
  const inner = options.mayOmitFields === true && repeatsObject(items) ? {} : options;
  return pairUp(items, elements, (item, element) => fits(heap, item, element, inner));
}

function repeatsObject(items: readonly Json[]): boolean {
  return (
    items.some((item) => typeof item === 'object') &&
    new Set(items.map(sortedJson)).size < items.length
  );
}

function fitsRecord(heap: Heap, x: Fields, record: number, options: MatchOptions): boolean {
  const size = heap.fnSize(record);
  let left = Object.keys(x).length;
  if (left !== size && options.mayOmitFields !== true) return false;
  const domain = heap.domain(record);
  for (let i = 0; i < size && left > 0; i++) {
    const name = heap.strVal(heap.elem(domain, i));
    if (!Object.hasOwn(x, name)) continue;
    if (!fits(heap, x[name], heap.fnValue(record, i), options)) return false;
    left -= 1;
  }
  return left === 0;
}

function fitsByName(heap: Heap, x: Fields, f: number, options: MatchOptions): boolean {
  // Each field is used once, because a string and a model value may have the same name.
  const unused = new Set(Object.keys(x));
  if (unused.size !== heap.fnSize(f)) return false;
  return functionEntries(heap, f).every(([key, value]) => {
    const name = keyName(heap, key);
    return unused.delete(name) && fits(heap, x[name], value, options);
  });
}

function fitsPairs(heap: Heap, items: readonly Json[], f: number, options: MatchOptions): boolean {
  return pairUp(
    items,
    functionEntries(heap, f),
    (item, [key, value]) => isPairFor(heap, item, key) && fits(heap, item[1], value, options),
  );
}

function isPairFor(heap: Heap, item: Json, key: number): item is readonly [Json, Json] {
  return isList(item) && item.length === 2 && fits(heap, item[0], key);
}
