/** Compares what `read` returns with the values of an ITF trace. As with a specification, the expected value decides how the JSON is read. */
import { truncate } from '../../support/index.ts';
import type { ItfValue } from '../../traces/index.ts';
import { isFields, isList, type Json } from '../adapters/contract.ts';
import { bigintOf, toJson } from '../adapters/to-json.ts';

/** A place where the code differs from the trace. A side is null if it has no value there. */
export interface PlainDifference {
  readonly path: string;
  readonly trace: string | null;
  readonly nearest: string | null;
}

type Differences = readonly PlainDifference[];

const MAX_TEXT = 200;

export function differences(expected: ItfValue | undefined, json: Json | undefined, path: string): Differences {
  const whole = (): Differences => [
    { path, trace: expected === undefined ? null : textOf(toJson(expected, path)), nearest: json === undefined ? null : textOf(json) },
  ];
  if (expected === undefined || json === undefined) return whole();
  const big = bigintOf(json);
  // A number never equals a bigint, because it may have been rounded to that value.
  if (typeof expected !== 'object') return expected === json || expected === big ? [] : whole();
  if (typeof json !== 'object' || big !== undefined) return whole();
  // Go writes an empty collection as null.
  const isEmpty = Object.keys(json ?? {}).length === 0;
  const items = isEmpty ? [] : isList(json) ? json : undefined;
  if (expected instanceof Set) return items === undefined ? whole() : ofSets([...expected], items, path);
  if (Array.isArray(expected)) return items === undefined ? whole() : ofParts([...expected.entries()], items, path);
  if (!(expected instanceof Map)) return isFields(json) || isEmpty ? ofParts(Object.entries(expected), json ?? {}, path) : whole();
  const entries = [...expected];
  if (items === undefined) return entries.some(([key]) => typeof key === 'object') ? whole() : ofParts(entries, json ?? {}, path);
  const first = [0, 1].find((start) => entries.every((_, i) => expected.has(start + i)));
  if (first === undefined) return ofSets(entries, items, path);
  return ofParts(entries, Object.fromEntries(items.map((item, i) => [first + i, item])), path);
}

function ofParts(entries: readonly (readonly [ItfValue, ItfValue])[], json: object, path: string): Differences {
  const expected = new Map(entries.map(([key, value]) => [String(key), value]));
  const actual = new Map<string, Json>(Object.entries(json));
  return [...new Set([...expected.keys(), ...actual.keys()])].flatMap((key) =>
    differences(expected.get(key), actual.get(key), /^[A-Za-z_]\w*$/.test(key) ? `${path}.${key}` : `${path}[${key}]`),
  );
}

function ofSets(elements: readonly ItfValue[], items: readonly Json[], path: string): Differences {
  // Looking up the same text first avoids comparing all pairs.
  const byText = new Map(items.map((item, i) => [JSON.stringify(item), i]));
  const unmatched = new Set(items.keys());
  const fits = (element: ItfValue, i: number): boolean => differences(element, items[i], '').length === 0;
  const missing = elements.filter((element) => {
    const same = byText.get(JSON.stringify(toJson(element, path))) ?? -1;
    return !unmatched.delete(unmatched.has(same) && fits(element, same) ? same : ([...unmatched].find((i) => fits(element, i)) ?? -1));
  });
  const placeOf = (i: number): string => `${elements.some((element) => fits(element, i)) ? 'a duplicate' : 'an'} element of ${path}`;
  return [
    ...missing.flatMap((element) => differences(element, undefined, `an element of ${path}`)),
    ...[...unmatched].flatMap((i) => differences(undefined, items[i], placeOf(i))),
  ];
}

export function textOf(json: Json): string {
  if (typeof json === 'number' && Math.abs(json) > Number.MAX_SAFE_INTEGER) return `${json} (too large for a number; use a bigint)`;
  return truncate(JSON.stringify(json).replace(/\{"#bigint":"(-?\d+)"\}/g, '$1'), MAX_TEXT);
}

/** True if a value contains an integer that the evaluator cannot hold. */
export function exceeds32Bits(value: ItfValue): boolean {
  if (typeof value === 'number') return (value | 0) !== value;
  if (typeof value !== 'object') return typeof value === 'bigint';
  return (value instanceof Set || value instanceof Map ? [...value] : Object.values(value)).some(exceeds32Bits);
}
