/**
 * Converts between the code's data and TLA+ values: builders for values, and readers for a
 * specification's constants.
 */
import {
  constantValue,
  elementsOf,
  functionOf,
  type Heap,
  K_FN,
  K_REC,
  K_SEQ,
  K_SET,
  type Model,
  pushed,
  sequenceOf,
  setOf,
  TlaError,
} from '../../checker/index.ts';
import { functionEntries, scalarOf, sequenceItems } from '../../traces/index.ts';
import { quoted } from './binding-problem.ts';
import { type TlaValue, tlaValue } from './cast.ts';
import { withDuplicate } from './duplicates.ts';
import { Recent } from './recent.ts';
import { setBuilder } from './set-builder.ts';

export type { TlaValue } from './cast.ts';

/** Builds TLA+ values in one heap. */
export interface Tla {
  readonly int: (n: number) => TlaValue;
  readonly str: (s: string) => TlaValue;
  readonly bool: (b: boolean) => TlaValue;
  /**
   * A model value, such as a server's name. A name that no model value can have, such as `''`,
   * `'10'` or `'node-1'`, gives a string.
   */
  readonly model: (name: string) => TlaValue;
  /**
   * An array of the state with a repeated element is a difference. To ignore duplicates, pass
   * `[...new Set(elements)]`.
   */
  readonly set: (elements: readonly TlaValue[]) => TlaValue;
  readonly seq: (elements: readonly TlaValue[]) => TlaValue;
  readonly record: (fields: Readonly<Record<string, TlaValue>>) => TlaValue;
  /** `[k \in keys |-> value(k)]` over model values. */
  readonly fn: <K extends string>(keys: readonly K[], value: (key: K) => TlaValue) => TlaValue;
  /**
   * A function with keys of any kind. A repeated key is a difference. To let a later entry replace
   * an earlier one, pass `[...new Map(entries)]`.
   */
  readonly map: (entries: readonly (readonly [TlaValue, TlaValue])[]) => TlaValue;
  /**
   * Memoizes `f` by object identity. This pays off because successive states share their unchanged
   * parts.
   */
  readonly cached: <T extends object>(f: (x: T) => TlaValue) => (x: T) => TlaValue;
}

/** A record's shape, with its field names in the heap's order. */
interface Shape {
  readonly shape: number;
  readonly order: readonly string[];
}

/**
 * A function's domain. For each element in the heap's order, `order` has its index in the original
 * list of keys.
 */
interface Domain {
  readonly domain: number;
  readonly order: readonly number[];
}

/**
 * Creates the value builder for a heap.
 * @param isFault returns true if this many duplicates in a set are a fault of the code
 */
export function createTla(heap: Heap, isFault: (extra: number) => boolean = () => false): Tla {
  const model = modelValues(heap);
  const set = setBuilder(heap);
  const domainOf = memoized((keys: readonly string[]): Domain => {
    const values: readonly number[] = keys.map(model);
    const domain = setOf(heap, values);
    const order = elementsOf(heap, domain).map((key) => values.indexOf(key));
    return { domain, order };
  });
  return {
    int: (n) => tlaValue(heap.int((n | 0) === n ? n : requireInteger(n))),
    str: (s) => tlaValue(heap.str(s)),
    bool: (b) => tlaValue(b ? 2 : 0),
    model,
    set: (items) => {
      const value = set(items);
      const extra = items.length - heap.size(value);
      return tlaValue(
        (extra > 0 && isFault(extra) ? withDuplicate(heap, items, 'element') : undefined) ?? value,
      );
    },
    seq: (elements) => tlaValue(sequenceOf(heap, elements)),
    record: recordBuilder(heap),
    fn: <K extends string>(keys: readonly K[], value: (key: K) => TlaValue) => {
      const { domain, order } = domainOf(keys);
      const extra = keys.length - order.length;
      const wrong =
        extra > 0 && isFault(extra) ? withDuplicate(heap, keys.map(model), 'key') : undefined;
      if (wrong !== undefined) return tlaValue(wrong);
      const values: TlaValue[] = [];
      for (const i of order) {
        const key = keys[i];
        if (key !== undefined) values.push(value(key));
      }
      return tlaValue(heap.fnFrom(domain, pushed(heap, values)));
    },
    map: (entries) => {
      const keys = entries.map(([key]) => key);
      return tlaValue(withDuplicate(heap, keys, 'key') ?? functionOf(heap, new Map(entries)));
    },
    cached: memoized,
  };
}

/**
 * Rejects non-integers, such as the `undefined` of a missing property. The heap rejects integers
 * beyond 32 bits.
 * @throws TlaError
 */
function requireInteger(n: number): number {
  if (Number.isInteger(n)) return n;
  throw new TlaError('config', `t.int needs a whole number, not ${quoted(n)}`);
}

/** A configuration can have only such model values, but a module can make others. */
export function isIdentifier(name: string): boolean {
  return /^\w+$/.test(name) && /[a-z]/i.test(name);
}

function modelValues(heap: Heap): Tla['model'] {
  const known = new Map<string, TlaValue>();
  return (name) => {
    let v = known.get(name);
    if (v === undefined) {
      v = tlaValue(isIdentifier(name) || heap.hasModel(name) ? heap.model(name) : heap.str(name));
      known.set(name, v);
    }
    return v;
  };
}

function recordBuilder(heap: Heap): Tla['record'] {
  const shapes = new Map<string, Shape>();
  return (fields) => {
    const names = Object.keys(fields);
    const key = names.join(' ');
    let s = shapes.get(key);
    if (s === undefined) {
      const shape = heap.shape(names);
      s = { shape, order: heap.shapeFields(shape).map((f) => heap.strVal(f)) };
      shapes.set(key, s);
    }
    const base = heap.begin();
    for (const name of s.order) heap.push(present(fields[name]));
    return tlaValue(heap.recFrom(s.shape, base));
  };
}

/**
 * Unwraps the result of a lookup that cannot fail, because its key came from the same collection.
 */
function present(x: TlaValue | undefined): TlaValue {
  if (x === undefined) throw new Error('internal: a value has no entry for its own key');
  return x;
}

/** Memoizes `f` for recent arguments, by identity. */
function memoized<K extends object, V>(f: (x: K) => V): (x: K) => V {
  const known = new Recent<V>();
  return (x) => {
    let v = known.get(x);
    if (v === undefined) {
      v = f(x);
      known.set(x, v);
    }
    return v;
  };
}

/** Expands a lazily represented set, such as `1..3`, so that equal values have equal ids. */
export function explicit(heap: Heap, id: number): number {
  return heap.isSet(id) && heap.isEnumerable(id) ? heap.norm(id) : id;
}

/** Returns the function with which a binding reads the constants of a model. */
export function constantReader(model: Model): (name: string) => Plain {
  return (name) => toPlain(model.heap, constantValue(model, name));
}

/** Converts a TLA+ value to plain data. @throws TlaError for sets that cannot be enumerated */
export function toPlain(heap: Heap, id: number): Plain {
  const scalar = scalarOf(heap, id);
  if (scalar !== undefined) return scalar;
  switch (heap.kind(id)) {
    case K_SET:
      return elementsOf(heap, id).map((x) => toPlain(heap, x));
    case K_SEQ:
      return sequenceItems(heap, id).map((x) => toPlain(heap, x));
    case K_FN:
    case K_REC:
      return new Map(
        functionEntries(heap, id).map(([key, value]) => [toPlain(heap, key), toPlain(heap, value)]),
      );
    default: {
      const expanded = heap.norm(id);
      if (expanded === id) throw new TlaError('evaluation', `${heap.toText(id)} has no plain form`);
      return toPlain(heap, expanded);
    }
  }
}

/** A TLA+ value as plain data. Sets and sequences are arrays; functions and records are maps. */
export type Plain = boolean | number | string | readonly Plain[] | ReadonlyMap<Plain, Plain>;

function wrong(what: string, x: Plain): never {
  throw new Error(
    `a constant of the specification should be ${what}, but it is ${typeof x === 'object' ? 'a collection' : String(x)}`,
  );
}

function list(x: Plain): readonly Plain[] {
  return Array.isArray(x) ? x : wrong('a set', x);
}

/**
 * Reads a constant as a set of model values or strings.
 * @example
 * // With `Client = {c1, c2}` in the model, `constant('Client')` returns this argument.
 * console.log(asNames(['c1', 'c2'])); // => [ 'c1', 'c2' ]
 */
export function asNames(x: Plain): readonly string[] {
  return list(x).map((e) => (typeof e === 'string' ? e : wrong('a set of names', e)));
}

/**
 * Reads a constant as a set of integers.
 * @example
 * // With `Amount = {1, 3}` in the model, `constant('Amount')` returns this argument.
 * console.log(asNumbers([1, 3])); // => [ 1, 3 ]
 */
export function asNumbers(x: Plain): readonly number[] {
  return list(x).map((e) => (typeof e === 'number' ? e : wrong('a set of numbers', e)));
}

/**
 * Reads a constant as a number.
 * @example
 * // With `Limit = 10` in the model, `constant('Limit')` returns this argument.
 * console.log(asNumber(10)); // => 10
 */
export function asNumber(x: Plain): number {
  return typeof x === 'number' ? x : wrong('a number', x);
}

/** Reads a constant as a model value or string. */
export function asName(x: Plain): string {
  return typeof x === 'string' ? x : wrong('a name', x);
}
