/**
 * Compares what `read` returns with the values of an ITF trace. As with a specification, the
 * expected value decides how the JSON is read.
 */
import { groupBy, truncate } from '../../support/index.ts';
import type { ItfRecord, ItfValue } from '../../traces/index.ts';
import { isNilName } from '../compare/matcher.ts';
import { bigintOf, toJson } from '../compare/to-json.ts';
import {
  type Fields,
  isFields,
  isList,
  itemsIn,
  type Json,
} from '../stateful/contract/contract.ts';

/** A place where the code differs from the trace. A side is null if it has no value there. */
export interface PlainDifference {
  readonly path: string;
  readonly trace: string | null;
  readonly nearest: string | null;
}

type Differences = readonly PlainDifference[];

/** Where the JSON may differ in form from the trace. */
export interface Leniency {
  /** True if the JSON may lack this field of the record, and does. */
  omits?(record: ItfRecord, field: string, json: Fields): boolean;
}

const MAX_TEXT = 200;

export function differences(
  expected: ItfValue | undefined,
  json: Json | undefined,
  path: string,
  leniency: Leniency = {},
): Differences {
  const whole = (): Differences => [
    {
      path,
      trace: expected === undefined ? null : jsonText(toJson(expected, path)),
      nearest: json === undefined ? null : jsonText(json),
    },
  ];
  if (expected === undefined || json === undefined) return whole();
  if (json === null && isNilName(expected)) return [];
  const big = bigintOf(json);
  // A number never equals a bigint, because it may have been rounded to that value.
  if (typeof expected !== 'object') return expected === json || expected === big ? [] : whole();
  if (typeof json !== 'object' || big !== undefined) return whole();

  const items = itemsIn(json);
  const place = { path, leniency };
  if (expected instanceof Set)
    return items === undefined ? whole() : ofSets([...expected], items, path, leniency);
  if (isSequence(expected)) return ofSequence(expected, json, place) ?? whole();
  if (expected instanceof Map) return ofMap(expected, json, place) ?? whole();
  return ofRecord(expected, json, place) ?? whole();
}

// The next three functions return `undefined` if the JSON has another shape, so that no parts can
// be compared.

interface Place {
  readonly path: string;
  readonly leniency: Leniency;
}

type Collection = Extract<Json, object | null>;

function ofSequence(
  expected: readonly ItfValue[],
  json: Collection,
  { path, leniency }: Place,
): Differences | undefined {
  const items = itemsIn(json);
  if (items !== undefined) return ofParts([...expected.entries()], items, path, leniency);

  // TLA+ cannot tell a sequence from a map with the keys 1 to n.
  const isMap = Object.keys(json ?? {}).every((key) => /^[1-9]\d*$/.test(key));
  const entries = expected.map((item, i) => [i + 1, item] as const);
  return isMap ? ofParts(entries, json ?? {}, path, leniency) : undefined;
}

function ofRecord(
  expected: ItfRecord,
  json: Collection,
  { path, leniency }: Place,
): Differences | undefined {
  const fields = itemsIn(json)?.length === 0 ? {} : fieldsOf(json);
  if (fields === undefined) return undefined;
  const shown = Object.entries(expected).filter(
    ([field]) => leniency.omits?.(expected, field, fields) !== true,
  );
  return ofParts(shown, fields, path, leniency);
}

function ofMap(
  expected: ReadonlyMap<ItfValue, ItfValue>,
  json: Collection,
  { path, leniency }: Place,
): Differences | undefined {
  const items = itemsIn(json);
  const entries = [...expected];
  if (items === undefined)
    return entries.some(([key]) => typeof key === 'object')
      ? undefined
      : ofParts(entries, json ?? {}, path, leniency);

  const first = [0, 1].find((start) => entries.every((_, i) => expected.has(start + i)));
  if (first === undefined) return ofSets(entries, items, path, leniency);
  const byKey = Object.fromEntries(items.map((item, i) => [first + i, item]));
  return ofParts(entries, byKey, path, leniency);
}

/** A record may also be a list of pairs, each with a name of its own. */
function fieldsOf(json: Json): Fields | undefined {
  if (!isList(json)) return isFields(json) ? json : undefined;
  const pairs = json.flatMap((pair) =>
    isList(pair) && pair.length === 2 && typeof pair[0] === 'string' ? [[pair[0], pair[1]]] : [],
  );
  const fields: Fields = Object.fromEntries(pairs);
  return Object.keys(fields).length === json.length ? fields : undefined;
}

export function isSequence(value: ItfValue): value is readonly ItfValue[] {
  return Array.isArray(value);
}

function ofParts(
  entries: readonly (readonly [ItfValue, ItfValue])[],
  json: object,
  path: string,
  leniency: Leniency,
): Differences {
  const expected = new Map(entries.map(([key, value]) => [String(key), value]));
  const actual = new Map<string, Json>(Object.entries(json));
  return [...new Set([...expected.keys(), ...actual.keys()])].flatMap((key) =>
    differences(
      expected.get(key),
      actual.get(key),
      /^[A-Za-z_]\w*$/.test(key) ? `${path}.${key}` : `${path}[${key}]`,
      leniency,
    ),
  );
}

function ofSets(
  elements: readonly ItfValue[],
  items: readonly Json[],
  path: string,
  leniency: Leniency,
): Differences {
  // Looking up the same text first avoids comparing all pairs. The text has the fields of the first
  // item, in one order.
  const fields = [...new Set(fieldsIn(items[0]))];
  const byText = groupBy([...items.keys()], (i) => JSON.stringify(items[i], fields));
  const unmatched = new Set(items.keys());
  const fits = (element: ItfValue, i: number): boolean =>
    differences(element, items[i], '', leniency).length === 0;
  const missing = elements.filter((element) => {
    const isMatch = (i: number): boolean => unmatched.has(i) && fits(element, i);
    const alike = byText.get(JSON.stringify(toJson(element, path), fields));
    return !unmatched.delete(alike?.find(isMatch) ?? [...unmatched].find(isMatch) ?? -1);
  });
  const extraItemPath = (i: number): string =>
    `${elements.some((element) => fits(element, i)) ? 'a duplicate' : 'an'} element of ${path}`;
  return [
    ...missing.flatMap((element) => differences(element, undefined, `an element of ${path}`)),
    ...[...unmatched].flatMap((i) => differences(undefined, items[i], extraItemPath(i))),
  ];
}

function fieldsIn(json: Json | undefined): readonly string[] {
  if (isList(json)) return json.flatMap(fieldsIn);
  return isFields(json) ? [...Object.keys(json), ...Object.values(json).flatMap(fieldsIn)] : [];
}

export function jsonText(json: Json): string {
  if (typeof json === 'number' && Math.abs(json) > Number.MAX_SAFE_INTEGER)
    return `${json} (too large for a number; use a bigint)`;
  return truncate(JSON.stringify(json).replace(/\{"#bigint":"(-?\d+)"\}/g, '$1'), MAX_TEXT);
}

/** True if a value contains an integer that the evaluator cannot hold. */
export function exceeds32Bits(value: ItfValue): boolean {
  if (typeof value === 'number') return (value | 0) !== value;
  if (typeof value !== 'object') return typeof value === 'bigint';
  return (value instanceof Set || value instanceof Map ? [...value] : Object.values(value)).some(
    exceeds32Bits,
  );
}
