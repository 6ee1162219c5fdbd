/**
 * Merges the results of several checks of one model, such as its traces or its shards.
 *
 * Each field has a rule, and the types demand one for a new field. No rule depends on how the
 * results are grouped. Their order decides only the order of lists.
 *
 * Tests: test/conformance/workflows/conform/merge.test.ts.
 */
import { mergeAudits, mergeCoverage } from '../../checker/index.ts';
import { groupBy, sumOf, uniqueBy } from '../../support/index.ts';
import { united, unitedNames } from '../notes/caveats.ts';
import { typedAs } from './cast.ts';
import type { PlainResult, SearchedProperties, StatefulFigures } from './result.ts';

type Some<T> = readonly [T, ...T[]];

/** A rule gets the values of the parts that have its field, and the value of the worst part. */
export type MergeRules<T> = {
  readonly [K in keyof Required<T>]: (all: Some<NonNullable<T[K]>>, worst: T[K]) => T[K];
};

/** @param worst the part whose failure is reported */
export function merge<T extends object>(
  rules: MergeRules<T>,
  parts: Some<T>,
  worst: T = parts[0],
): T {
  if (parts.length === 1) return parts[0];
  const fields = typedAs<readonly (keyof T)[]>(Object.keys(rules)).flatMap((key) => {
    const [first, ...others] = parts.map((part) => part[key]).filter(isDefined);
    return first === undefined ? [] : [[key, rules[key]([first, ...others], worst[key])]];
  });
  return typedAs(Object.fromEntries(fields));
}

function isDefined<T>(value: T): value is NonNullable<T> {
  return value !== undefined;
}

export function ofWorst<T>(_: unknown, worst: T): T {
  return worst;
}

/** For a flag that is either set or absent. */
export function ifAny(): true {
  return true;
}

export function union<T>(lists: readonly (readonly T[])[]): readonly T[] {
  return uniqueBy(lists.flat(), (item) => JSON.stringify(item));
}

/** For figures that describe one whole search, and say nothing about several. */
function dropped(): undefined {
  return undefined;
}

function sum(numbers: readonly number[]): number {
  return sumOf(numbers, (n) => n);
}

function sumByName(counts: readonly (readonly [string, number])[]): ReadonlyMap<string, number> {
  const groups = [...groupBy(counts, ([name]) => name)];
  return new Map(groups.map(([name, own]) => [name, sumOf(own, ([, count]) => count)]));
}

const LIVE: MergeRules<StatefulFigures> = {
  compared: unitedNames,
  deviations: (all) => Object.fromEntries(sumByName(all.flatMap((one) => Object.entries(one)))),
  notes: union,
  isPathLonger: ifAny,
  seed: (all) => Math.min(...all),
  longRuns: (all) => merge({ count: sum, calls: sum }, all),
  races: (all) =>
    merge(
      {
        states: sum,
        transitions: sum,
        runs: sum,
        conflicts: (some) => merge({ tried: sum, all: sum }, some),
      },
      all,
    ),
};

const PROPERTIES: MergeRules<SearchedProperties> = {
  checked: union,
  notChecked: union,
  untested: union,
  testedParts: union,
  temporal: union,
};

/** A property counts as checked only if no part has left it out. */
function mergeProperties(all: Some<SearchedProperties>): SearchedProperties {
  const merged = merge(PROPERTIES, all);
  const isChecked = (title: string): boolean => !merged.notChecked.includes(title);
  return {
    ...merged,
    checked: merged.checked.filter(isChecked),
    ...(merged.temporal && { temporal: merged.temporal.filter(isChecked) }),
  };
}

export const RESULT_RULES: MergeRules<PlainResult> = {
  verdict: ofWorst,
  message: ofWorst,
  cause: ofWorst,
  violation: ofWorst,
  complete: () => false,
  caveats: united,

  states: sum,
  transitions: sum,
  seconds: sum,
  depth: (all) => all.reduce((most, depth) => Math.max(most, depth)),
  actions: (all) => sumByName(all.flatMap((counts) => [...counts])),
  untakenSteps: (all) => all[0].filter((name) => all.every((names) => names.includes(name))),
  choices: (all) => all.flat(),
  coverage: mergeCoverage,
  audit: mergeAudits,
  properties: mergeProperties,
  live: (all) => merge(LIVE, all),
  inferred: (all) => ({ isOneToOne: all.every(({ isOneToOne }) => isOneToOne) }),

  levels: dropped,
  sameness: dropped,
  sequences: dropped,
  wide: dropped,
};
