/**
 * An array with a repeated element is not a set, so it is converted to a value that equals no value
 * of the specification.
 */
import type { Heap } from '../../checker/index.ts';
import { attempt, isAnyMap, isAnySet, truncate } from '../../support/index.ts';
import { hasJson, typedAs } from './cast.ts';

/**
 * The value for a list with a duplicate, or undefined if it has none. No specification has a model
 * value with such a name.
 */
export function withDuplicate(
  heap: Heap,
  items: readonly number[],
  what: 'element' | 'key',
): number | undefined {
  const duplicate = items[firstRepeat(items)];
  if (duplicate === undefined) return undefined;
  const list = truncate(items.map((item) => heap.toText(item)).join(', '), 200);
  return heap.model(`[${list}] with the duplicate ${what} ${heap.toText(duplicate)}`);
}

/** The index of the first item that equals an earlier one, or -1. */
function firstRepeat(items: readonly unknown[]): number {
  const seen = new Set<unknown>();
  return items.findIndex((item) => seen.size === seen.add(item).size);
}

/**
 * Decides whether the code is to blame for a duplicate in a set of a pure binding. A binding may
 * also build a set from a union, or from one field of several records. So the code is blamed only
 * if removing a duplicate from its state removes one from the set.
 */
export class Duplicates<S> {
  private variable: ((s: S) => unknown) | undefined;
  private state: S | undefined;
  /** Counts the duplicates while a variable is computed for a changed state. */
  private count: number | undefined;

  /** Computes a variable. */
  read<V>(variable: (s: S) => V, state: S): V {
    this.variable = variable;
    this.state = state;
    try {
      return variable(state);
    } finally {
      this.variable = undefined;
    }
  }

  /** Call this for each set that is built with `extra` duplicates. */
  isFault(extra: number): boolean {
    if (this.count !== undefined) this.count += extra;
    if (this.count !== undefined || this.variable === undefined) return false;
    const repeats = repeatsIn(this.state);
    const all = repeats.length === 0 ? undefined : this.countWithout(undefined);
    return all !== undefined && repeats.some((repeat) => (this.countWithout(repeat) ?? all) < all);
  }

  /** Returns undefined if the variable cannot be computed without that item. */
  private countWithout(repeat: Repeat | undefined): number | undefined {
    this.count = 0;
    const count = attempt(() => {
      this.variable?.(typedAs(copyWithout(this.state, repeat)));
      return this.count;
    });
    this.count = undefined;
    return count;
  }
}

/** An item that equals an earlier item of its collection. */
interface Repeat {
  readonly list: unknown;
  readonly index: number;
}

function isList(x: unknown): x is Iterable<unknown> {
  return Array.isArray(x) || isAnySet(x) || isAnyMap(x);
}

function repeatsIn(state: unknown): readonly Repeat[] {
  const found: Repeat[] = [];
  // The text ignores order, because any array may stand for a set.
  const unorderedText = (x: unknown): string => {
    if (typeof x !== 'object' || x === null) return `${typeof x} ${String(x)}`;
    if (hasJson(x)) return JSON.stringify(x);
    const items = isList(x)
      ? Array.from(x, unorderedText)
      : Object.entries(x).map(([name, value]) => `${name}: ${unorderedText(value)}`);
    const index = firstRepeat(items);
    if (index >= 0) found.push({ list: x, index });
    return `[${items.sort()}]`;
  };
  unorderedText(state);
  return found;
}

/** The copy is deep, because a binding may have cached its results for the original objects. */
function copyWithout(x: unknown, repeat: Repeat | undefined): unknown {
  if (typeof x !== 'object' || x === null || hasJson(x)) return x;
  if (!isList(x))
    return Object.fromEntries(
      Object.entries(x).map(([name, value]) => [name, copyWithout(value, repeat)]),
    );
  const items = [...x]
    .filter((_, i) => x !== repeat?.list || i !== repeat.index)
    .map((item) => copyWithout(item, repeat));
  if (isAnyMap(x)) return new Map(typedAs<[unknown, unknown][]>(items));
  return isAnySet(x) ? new Set(items) : items;
}
