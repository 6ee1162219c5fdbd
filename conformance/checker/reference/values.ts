/**
 * The values of the reference interpreter. Sequences are functions on 1..n, and records are
 * functions on strings.
 */
import { nth } from '../common/cast.ts';

/** The expression has no value. TLC reports an evaluation error for it. */
export class NoValue extends Error {}

/**
 * The interpreter gave up, which says nothing about the expression. The message names the obstacle.
 */
export class OutOfReach extends Error {}

export type Value =
  | boolean
  | number
  | string
  | { readonly k: 'model'; readonly name: string }
  | SetValue
  | FunctionValue;
export type SetValue = { readonly k: 'set'; readonly items: readonly Value[] } | LazySet;
export type FunctionValue =
  | Table
  | { readonly k: 'lazyFunction'; readonly domain: SetValue; readonly at: (key: Value) => Value };

/** A function with ordered keys. */
export interface Table {
  readonly k: 'table';
  readonly keys: readonly Value[];
  readonly values: readonly Value[];
}

/** A set that is given by rules, because it may be infinite or too large to list. */
export interface LazySet {
  readonly k: 'lazySet';
  readonly has: (value: Value) => boolean;
  /** Yields the elements in any order, possibly more than once. */
  readonly generate: () => Iterable<Value>;
  readonly isFinite: () => boolean;
  items?: readonly Value[];
}

export function kindOf(value: Value): string {
  if (typeof value !== 'object') return typeof value;
  return value.k === 'model'
    ? 'model value'
    : value.k === 'set' || value.k === 'lazySet'
      ? 'set'
      : 'function';
}

export function fail(message: string): never {
  throw new NoValue(message);
}

export function giveUp(obstacle: string): never {
  throw new OutOfReach(obstacle);
}

/** Returns the result of `work`, or the error that says why it has none. */
export function attempt<T>(work: () => T): T | NoValue {
  try {
    return work();
  } catch (error) {
    if (error instanceof NoValue) return error;
    throw error;
  }
}

export function once<T>(compute: () => T): () => T {
  let value: T | undefined;
  return () => (value ??= compute());
}

const wrongKind = (wanted: string, value: Value): never =>
  fail(`a ${wanted} is needed, not a ${kindOf(value)}`);

export const asBoolean = (v: Value): boolean =>
  typeof v === 'boolean' ? v : wrongKind('boolean', v);
export const asNumber = (v: Value): number => (typeof v === 'number' ? v : wrongKind('number', v));
export const asSet = (v: Value): SetValue =>
  typeof v === 'object' && (v.k === 'set' || v.k === 'lazySet') ? v : wrongKind('set', v);
export const asFunction = (v: Value): FunctionValue =>
  typeof v === 'object' && (v.k === 'table' || v.k === 'lazyFunction')
    ? v
    : wrongKind('function', v);

export const int32 = (n: number): number =>
  n >= -(2 ** 31) && n < 2 ** 31 ? n + 0 : fail('a number does not fit into 32 bits');
export const sequence = (values: readonly Value[]): Table => ({
  k: 'table',
  keys: values.map((_, i) => i + 1),
  values,
});
export const isSequence = ({ keys }: Table): boolean => keys.every((key, i) => key === i + 1);
export const isFiniteSet = (set: SetValue): boolean => set.k === 'set' || set.isFinite();
export const domainOf = (f: FunctionValue): SetValue =>
  f.k === 'table' ? { k: 'set', items: f.keys } : f.domain;

const modelName = (v: Value): string | undefined =>
  typeof v === 'object' && v.k === 'model' ? v.name : undefined;
/** A model value such as `a_1` has the type `a`. */
const typeOf = (name: string): string => (name.length > 2 && name[1] === '_' ? name.charAt(0) : '');
/** Whether it is a model value without a type. Only those can be compared with everything. */
export const isUntyped = (v: Value): boolean =>
  typeof v === 'object' && v.k === 'model' && typeOf(v.name) === '';

/**
 * TLA+ leaves open whether an error counts in a part that cannot affect the result, and TLC is not
 * consistent about it. A `lazy` reading skips such parts of sets and functions, and an `eager` one
 * evaluates them. Where both have a value, it is the same.
 */
export type Reading = 'lazy' | 'eager';

/** A list of this length is first searched for an identical value, which needs no comparisons. */
const SHORT_LIST = 16;
/** The texts of longer values are not kept, because nested ones would take quadratic memory. */
const SHORT_TEXT = 1000;

/** Compares, lists and searches values, and counts the work. */
export class Universe {
  readonly isEager: boolean;
  work = 0;
  /** The interpreter gives up when `work` exceeds this. */
  limit: number = Infinity;
  private readonly texts: WeakMap<object, { readonly text: string; readonly work: number }> =
    new WeakMap();
  private readonly rank: (name: string) => number;

  /** @param rank orders strings and model values, which decides what CHOOSE returns */
  constructor(reading: Reading, rank: (name: string) => number) {
    this.isEager = reading === 'eager';
    this.rank = rank;
  }

  spend(work = 1): void {
    if (this.work + work > this.limit) giveUp('too much work');
    this.work += work;
  }

  /**
   * TLC's order: model values come first, and collections are ordered by size, then by their first
   * difference.
   */
  compare(a: Value, b: Value): number {
    if (a === b) return 0;
    this.spend();
    if (typeof a === 'string' && typeof b === 'string')
      return this.rank(a) - this.rank(b) || (a < b ? -1 : 1);
    if (typeof a !== 'object' && typeof a === typeof b) return Number(a) - Number(b);
    const kind = kindOf(a);
    if (kind !== kindOf(b))
      return isUntyped(a)
        ? -1
        : isUntyped(b)
          ? 1
          : fail(`a ${kind} cannot be compared with a ${kindOf(b)}`);
    if (kind === 'set') return this.compareLists(this.list(a), this.list(b));
    if (kind === 'function') return this.compareTables(this.table(a), this.table(b));
    const x = modelName(a) ?? '';
    const y = modelName(b) ?? '';
    return typeOf(x) === typeOf(y) || isUntyped(a) || isUntyped(b)
      ? this.compare(x, y)
      : fail(`${x} and ${y} have different types`);
  }

  private compareTables(f: Table, g: Table): number {
    const isRecord = ({ keys }: Table): boolean => typeof keys[0] === 'string';
    if (this.isEager && f.keys.length > 0 && g.keys.length > 0 && isRecord(f) !== isRecord(g))
      fail('only one function is a record');
    return this.compareLists(f.keys, g.keys) || this.compareLists(f.values, g.values);
  }

  private compareLists(a: readonly Value[], b: readonly Value[]): number {
    let order = a.length - b.length;
    for (let i = 0; order === 0 && i < a.length; i++) order = this.compare(nth(a, i), nth(b, i));
    return order;
  }

  equal(a: Value, b: Value): boolean {
    return this.compare(a, b) === 0;
  }

  /** The position of a value in an ordered list, or -1. */
  indexOf(items: readonly Value[], value: Value): number {
    // Most searches are for the field of a record.
    const found = items.length <= SHORT_LIST ? items.indexOf(value) : -1;
    if (found >= 0) return found;
    for (let low = 0, high = items.length; low < high; ) {
      const middle = (low + high) >> 1;
      const order = this.compare(value, nth(items, middle));
      if (order === 0) return middle;
      if (order < 0) high = middle;
      else low = middle + 1;
    }
    return -1;
  }

  set(values: Iterable<Value>): SetValue {
    const sorted = [...values].sort((a, b) => this.compare(a, b));
    return {
      k: 'set',
      items: sorted.filter((value, i) => i === 0 || !this.equal(nth(sorted, i - 1), value)),
    };
  }

  /** The elements of a set, in order. */
  list(value: Value): readonly Value[] {
    const set = asSet(value);
    if (set.k === 'set') return set.items;
    set.items ??= this.list(this.set(set.generate()));
    return set.items;
  }

  /** Like `list`, for a loop that may end before it reaches an element that has no value. */
  elements(value: Value): Iterable<Value> {
    const set = asSet(value);
    if (set.k === 'set' || this.isEager) return this.list(set);
    const items = attempt(() => this.list(set));
    return items instanceof NoValue ? set.generate() : items;
  }

  has(collection: Value, value: Value): boolean {
    const set = asSet(collection);
    this.spend();
    if (set.k === 'set') return this.indexOf(set.items, value) >= 0;
    const found = attempt(() => set.has(value));
    if (!(found instanceof NoValue)) return found;
    if (this.isEager || !set.isFinite()) throw found;
    // A rule may reject the value's type although no element is compared with it, for example
    // because the set is empty.
    return this.indexOf(this.list(set), value) >= 0;
  }

  tabulate(domain: Value, at: (key: Value) => Value): Table {
    const keys = this.list(domain);
    this.spend(keys.length);
    return { k: 'table', keys, values: keys.map((key) => at(key)) };
  }

  table(value: Value): Table {
    const f = asFunction(value);
    return f.k === 'table' ? f : this.tabulate(f.domain, f.at);
  }

  /** The items of a sequence. */
  items(value: Value): readonly Value[] {
    const f = this.table(value);
    this.spend(f.keys.length >> 2);
    return isSequence(f) ? f.values : fail('a sequence is needed, not another function');
  }

  /** `f[key]`, or undefined if the key is outside the domain. */
  find(value: Value, key: Value): Value | undefined {
    const f = asFunction(value);
    if (f.k === 'table') return f.values[this.indexOf(f.keys, key)];
    return this.has(f.domain, key) ? f.at(key) : undefined;
  }

  apply(f: Value, key: Value): Value {
    return this.find(f, key) ?? fail('a function is applied outside its domain');
  }

  /** The value in TLA+ notation. Two values are equal exactly if their texts are. */
  show(value: Value): string {
    this.spend();
    if (typeof value === 'string') return JSON.stringify(value);
    if (typeof value !== 'object') return String(value).toUpperCase();
    if (value.k === 'model') return value.name;
    const known = this.texts.get(value);
    const before = this.work;
    // A known text counts as the same work, so that a sample stays the same size.
    this.spend(known?.work ?? 0);
    const text = known?.text ?? this.showCollection(value);
    if (known === undefined && text.length <= SHORT_TEXT)
      this.texts.set(value, { text, work: this.work - before });
    return text;
  }

  private showCollection(value: SetValue | FunctionValue): string {
    const shown = (values: readonly Value[]): readonly string[] =>
      values.map((item) => this.show(item));
    if (kindOf(value) === 'set') return `{${shown(this.list(value)).join(', ')}}`;
    const f = this.table(value);
    const values = shown(f.values);
    if (isSequence(f)) return `<<${values.join(', ')}>>`;
    if (f.keys.every((key) => typeof key === 'string' && /^\w*[a-z]\w*$/i.test(key)))
      return `[${f.keys.map((key, i) => `${key} |-> ${values[i]}`).join(', ')}]`;
    return `(${f.keys.map((key, i) => `${this.show(key)} :> ${values[i]}`).join(' @@ ')})`;
  }
}
