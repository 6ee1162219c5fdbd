/** Converts the plain data that has the same form in every specification. */
import { asRecord } from '../../../src/core/assert.ts';
import { none } from '../../../src/core/index.ts';
import type { Tla, TlaValue } from '../../index.ts';

/**
 * Converts the fields that are numbers, booleans or strings. A string is a model value, except in
 * the field `type`. The caller must add all other fields, or the record will differ from the
 * specification's.
 * @param omitted the fields that the specification's record does not have
 */
export function scalarFields(
  t: Tla,
  x: object,
  omitted: readonly string[] = none(),
): Record<string, TlaValue> {
  const fields: Record<string, TlaValue> = {};
  for (const name in x) {
    if (omitted.includes(name)) continue;
    const value = asRecord(x)[name];
    if (typeof value === 'number') fields[name] = t.int(value);
    if (typeof value === 'boolean') fields[name] = t.bool(value);
    if (typeof value === 'string') fields[name] = name === 'type' ? t.str(value) : t.model(value);
  }
  return fields;
}

/** Converts a list of objects that have only such fields to a set of records. */
export function recordSet(t: Tla, all: readonly object[] = none()): TlaValue {
  return t.set(all.map((x) => t.record(scalarFields(t, x))));
}
