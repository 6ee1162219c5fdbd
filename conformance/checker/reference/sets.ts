/** The sets that the reference interpreter describes by rules. */
import { nth } from '../common/cast.ts';
import {
  asNumber,
  asSet,
  attempt,
  domainOf,
  giveUp,
  isFiniteSet,
  isSequence,
  isUntyped,
  type LazySet,
  NoValue,
  once,
  type SetValue,
  sequence,
  type Table,
  type Universe,
  type Value,
} from './values.ts';

/** A set that is evaluated when it is needed. */
export type Operand = () => SetValue;

function lazySet(
  has: LazySet['has'],
  generate: LazySet['generate'],
  isFiniteNow: () => boolean,
): LazySet {
  return { k: 'lazySet', has, generate, isFinite: once(isFiniteNow) };
}

export function infinite(has: LazySet['has']): LazySet {
  return lazySet(
    (value) => !isUntyped(value) && has(value),
    () => giveUp('an infinite set'),
    () => false,
  );
}

export function interval(u: Universe, low: number, high: number): LazySet {
  const length = Math.max(0, high - low + 1);
  const generate = (): readonly number[] => {
    u.spend(length);
    return Array.from({ length }, (_, i) => low + i);
  };
  return lazySet(
    (value) => !isUntyped(value) && asNumber(value) >= low && asNumber(value) <= high,
    generate,
    () => true,
  );
}

/** All ways to take one item from each list. */
function combinations<T>(u: Universe, lists: readonly (readonly T[])[]): readonly (readonly T[])[] {
  if (lists.some((list) => list.length === 0)) return [];
  u.spend(lists.reduce((count, list) => count * list.length, lists.length));
  return lists.reduce<readonly (readonly T[])[]>(
    (starts, list) => starts.flatMap((start) => list.map((item) => [...start, item])),
    [[]],
  );
}

export function isSubset(u: Universe, part: Value, whole: () => Value): boolean {
  for (const item of u.elements(part)) if (!u.has(whole(), item)) return false;
  return true;
}

export function subsets(u: Universe, base: Operand): LazySet {
  const generate = (): readonly Value[] =>
    combinations(
      u,
      u.list(base()).map((item) => [[], [item]]),
    ).map((chosen) => ({ k: 'set', items: chosen.flat() }));
  return lazySet(
    (value) => isSubset(u, value, base),
    generate,
    () => isFiniteSet(base()),
  );
}

/**
 * The functions that map each key of the domain into its own range. This covers `[S -> T]`, sets of
 * records, and products.
 */
export function functions(
  u: Universe,
  domain: () => Value,
  range: (key: Value) => SetValue,
): LazySet {
  const has = (value: Value): boolean => {
    if (isUntyped(value)) return false;
    const f = u.table(value);
    // TLC may compare keys and values before it notices that the domains differ.
    if (u.isEager)
      for (const key of f.keys) if (u.has(domain(), key)) u.has(range(key), u.apply(f, key));
    return (
      u.equal(domainOf(f), domain()) &&
      f.keys.every((key, i) => u.has(range(key), nth(f.values, i)))
    );
  };
  const hasEmptyRange = (): boolean =>
    !u.isEager && u.list(domain()).some((key) => attempt(() => u.list(range(key)).length) === 0);
  const generate = (): readonly Table[] => {
    const keys = u.list(domain());
    if (hasEmptyRange()) return [];
    return combinations(
      u,
      keys.map((key) => u.list(range(key))),
    ).map((values) => ({ k: 'table', keys, values }));
  };
  const hasFiniteRanges = (): boolean => {
    const found = attempt(() => u.list(domain()).every((key) => isFiniteSet(range(key))));
    // An empty range makes the whole set empty, whatever the other ranges are.
    if (found instanceof NoValue && !hasEmptyRange()) throw found;
    return found !== false;
  };
  return lazySet(has, generate, () => isFiniteSet(asSet(domain())) && hasFiniteRanges());
}

export function product(u: Universe, factors: readonly Operand[]): LazySet {
  return functions(
    u,
    () => domainOf(sequence(factors.map(() => true))),
    (i) => nth(factors, asNumber(i) - 1)(),
  );
}

export function sequences(u: Universe, base: Value): LazySet {
  return infinite(
    (value) =>
      (u.isEager || isSequence(u.table(value))) &&
      u.items(value).every((item) => u.has(base, item)),
  );
}

/** An eager reading lists a finite set at once, to meet all its errors. */
function evaluated(u: Universe, set: LazySet): LazySet {
  if (!u.isEager || !set.isFinite()) return set;
  const items = u.list(set);
  return { ...set, has: (value) => [u.indexOf(items, value) >= 0, set.has(value)].includes(true) };
}

export function filter(u: Universe, base: SetValue, test: (value: Value) => boolean): LazySet {
  function* generate(): Iterable<Value> {
    for (const item of u.elements(base)) if (test(item)) yield item;
  }
  return evaluated(
    u,
    lazySet(
      (value) => u.has(base, value) && test(value),
      generate,
      () => isFiniteSet(base),
    ),
  );
}

export function intersection(u: Universe, a: SetValue, b: Operand): LazySet {
  const generate = (): readonly Value[] => {
    if (attempt(b) instanceof NoValue && u.list(a).length === 0) return [];
    const [listed, other] =
      a.k !== 'set' && (b().k === 'set' || !isFiniteSet(a)) ? [b(), a] : [a, b()];
    return u.list(listed).filter((item) => u.has(other, item));
  };
  return evaluated(
    u,
    lazySet(
      (value) => u.has(a, value) && u.has(b(), value),
      generate,
      () => isFiniteSet(a) || isFiniteSet(b()),
    ),
  );
}

export function union(u: Universe, parts: readonly (() => Value)[]): LazySet {
  const has = (value: Value): boolean => {
    // `"none" \in Nat \cup {"none"}` is true, although the first test has no value.
    let error: NoValue | undefined;
    let isFound = false;
    for (const part of parts) {
      const found = attempt(() => u.has(part(), value));
      if (found instanceof NoValue) error = found;
      else isFound ||= found;
      if (isFound && !u.isEager) return true;
    }
    if (error !== undefined) throw error;
    return isFound;
  };
  const generate = (): readonly Value[] => parts.flatMap((part) => u.list(part()));
  return evaluated(
    u,
    lazySet(has, generate, () => parts.every((part) => isFiniteSet(asSet(part())))),
  );
}
