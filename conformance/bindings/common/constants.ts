/** Reads the constants that are nested collections. */
import { asName, asNames, type Plain } from '../../index.ts';

function elementsOf(x: Plain): readonly Plain[] {
  if (Array.isArray(x)) return x;
  throw new Error('a constant of the specification should be a set or a sequence');
}

/** Reads a constant as a set of sets of names. */
export function asSets(x: Plain): readonly (readonly string[])[] {
  return elementsOf(x).map(asNames);
}

/** Reads a constant as a function. A sequence becomes a map with keys from 1. */
export function asMap(x: Plain): ReadonlyMap<string | number, Plain> {
  const entries: readonly (readonly [Plain, Plain])[] =
    x instanceof Map ? [...x] : elementsOf(x).map((v, i) => [i + 1, v] as const);
  return new Map(entries.map(([k, v]) => [typeof k === 'number' ? k : asName(k), v]));
}

/** Reads a constant as a set of functions or records. */
export function asMaps(x: Plain): readonly ReadonlyMap<string | number, Plain>[] {
  return elementsOf(x).map(asMap);
}
