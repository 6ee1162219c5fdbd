/**
 * Converts the plain values of the code to TLA+ values.
 *
 * JavaScript has one array for sets and sequences, and one string for strings and model values. A
 * `Shape` remembers what the specification keeps in one place of its state, and reads the code's
 * value in that way. Where it has seen nothing yet, it guesses. A wrong guess gives a value that
 * the specification does not have, so it cannot cause a pass. The caller then shows the shape more
 * of the specification's states, and converts again.
 *
 * Tests: test/conformance/runner/pure/values.test.ts.
 */
import {
  elementsOf,
  functionOf,
  type Heap,
  K_FN,
  K_REC,
  K_SEQ,
  K_SET,
  K_STR,
  type Model,
  pushed,
  sequenceOf,
  setOf,
  TlaError,
} from '../../checker/index.ts';
import { getOrCompute, isAnyMap, isAnySet, truncate } from '../../support/index.ts';
import { functionEntries, scalarOf } from '../../traces/index.ts';
import { hasJson, typedAs } from './cast.ts';
import { withDuplicate } from './duplicates.ts';
import type { Fields } from './json-fields.ts';
import { isNilName, keyName } from './matcher.ts';
import { Recent } from './recent.ts';
import { setBuilder } from './set-builder.ts';
import { toJson } from './to-json.ts';

/** What the shapes of one model share. */
export class Shapes {
  /** It grows whenever a shape learns something that may change a conversion. */
  version = 0;
  readonly heap: Heap;
  readonly modelValues: ReadonlySet<string>;
  readonly setOf: (elements: readonly number[]) => number;

  /** Receives each made-up value that stands for data which TLA+ cannot express. */
  readonly standIn: (value: number, data: unknown) => number;

  constructor({ heap, modelValues }: Model, standIn: Shapes['standIn'] = (value) => value) {
    this.standIn = standIn;
    this.heap = heap;
    this.modelValues = modelValues;
    this.setOf = setBuilder(heap);
  }
}

/** `array` is a function over 0..n, and `function` is one over any other domain. */
type Kind = 'set' | 'sequence' | 'array' | 'function' | 'record';

/** The domain for some property names. */
interface Domain {
  readonly names: readonly string[];
  readonly domain: number;
  /** The properties in the order of the domain. */
  readonly order: readonly { readonly name: string; readonly shape: Shape }[];
  /** The last object with these names. */
  last: { readonly fields: Fields; readonly value: number } | undefined;
}

const CACHED_OBJECTS = 1 << 12;
/** A place stops caching after this many new objects in a row. */
const MAX_MISSES = 500;
const INTEGER = /^(0|-?[1-9]\d{0,8})$/;

export class Shape {
  private readonly all: Shapes;
  private readonly heap: Heap;
  private readonly kinds: Set<Kind> = new Set();
  /** The strings and model values in this place, by their names. */
  private readonly names: Map<string, number> = new Map();
  /** The keys of the functions in this place, by their names as properties. */
  private readonly properties: Map<string, number> = new Map();
  private readonly parts: Map<string, Shape> = new Map();
  private readonly learned: Set<number> = new Set();
  private version = 0;
  private converted: Recent<number> = new Recent(CACHED_OBJECTS);
  private misses = 0;
  private lastDomain: Domain | undefined;
  private domains: Map<string, Domain> = new Map();

  constructor(all: Shapes) {
    this.all = all;
    this.heap = all.heap;
  }

  /** Notes a value that the specification has in this place. */
  learn(value: number): void {
    const { heap, learned } = this;
    if (learned.size === learned.add(value).size) return;

    const scalar = scalarOf(heap, value);
    if (typeof scalar === 'string' && this.nameFor(scalar) !== value) this.all.version += 1;
    if (typeof scalar === 'string') this.note(this.names, scalar, value, isNilName(scalar));
    else if (heap.kind(value) === K_SET) {
      this.noteKind('set');
      for (const element of elementsOf(heap, value)) this.item.learn(element);
    } else if ([K_SEQ, K_FN, K_REC].includes(heap.kind(value))) this.learnFunction(value);
  }

  private learnFunction(value: number): void {
    const { heap } = this;
    const entries = functionEntries(heap, value);
    const kind = kindOfFunction(heap, value);
    this.noteKind(kind);
    for (const [key, image] of entries) {
      const name = keyName(heap, key);
      if (kind !== 'sequence') this.note(this.properties, name, key, true);
      if (kind === 'function') this.key.learn(key);
      (heap.kind(key) === K_STR ? this.field(name) : this.item).learn(image);
    }
  }

  private note(known: Map<string, number>, name: string, value: number, matters: boolean): void {
    if (matters && !known.has(name)) this.all.version += 1;
    known.set(name, value);
  }

  private noteKind(kind: Kind): void {
    if (!this.kinds.has(kind)) this.all.version += 1;
    this.kinds.add(kind);
  }

  /** The elements of a set, and the values of a function that is no record. */
  private get item(): Shape {
    return this.part('item');
  }

  private get key(): Shape {
    return this.part('key');
  }

  private field(name: string): Shape {
    return this.part(`.${name}`);
  }

  private part(name: string): Shape {
    return this.parts.get(name) ?? getOrCompute(this.parts, name, () => new Shape(this.all));
  }

  /** @throws TlaError if the value is no data */
  convert(x: unknown): number {
    if (typeof x === 'string') return this.nameFor(x);
    if (typeof x === 'boolean') return x ? 2 : 0;
    // No specification has a model value with a name such as 1.5.
    if (typeof x === 'number')
      return (x | 0) === x ? this.heap.int(x) : this.all.standIn(this.heap.model(String(x)), x);
    if (x === undefined || x === null) return this.nothing();
    if (typeof x !== 'object') return this.convert(toJson(x, READ));

    if (this.version !== this.all.version) {
      this.version = this.all.version;
      this.converted = new Recent(CACHED_OBJECTS);
      this.domains = new Map();
      this.lastDomain = undefined;
    }
    // The objects that `read` builds are new each time, and caching them would only cost.
    if (this.misses > MAX_MISSES) return this.collection(x);

    let value = this.converted.get(x);
    this.misses = value === undefined ? this.misses + 1 : 0;
    if (value === undefined) {
      value = this.collection(x);
      this.converted.set(x, value);
    }
    return value;
  }

  private nameFor(name: string): number {
    const { heap, all } = this;
    return this.names.get(name) ?? (all.modelValues.has(name) ? heap.model(name) : heap.str(name));
  }

  private nothing(): number {
    const own = [...this.names.keys()].find(isNilName);
    if (own === undefined && this.kinds.size > 0) return this.list([], false);

    const name = own ?? [...this.all.modelValues].find(isNilName);
    return name === undefined ? this.heap.model('null') : this.nameFor(name);
  }

  private collection(x: object): number {
    if (Array.isArray(x)) return this.list(x, false);
    if (isAnySet(x)) return this.list([...x], true);
    if (isAnyMap(x)) return this.map([...x]);

    const prototype: object | null = Object.getPrototypeOf(x);
    const isPlain = prototype === null || Object.getPrototypeOf(prototype) === null;
    return isPlain && !hasJson(x) ? this.object(x) : this.convert(toJson(x, READ));
  }

  private list(items: readonly unknown[], isSet: boolean): number {
    const { heap, kinds } = this;
    const isTlaSet = isSet
      ? kinds.has('set') || kinds.size === 0
      : kinds.has('set') && kinds.size === 1;
    if (isTlaSet) return this.set(items, isSet);
    if (kinds.has('array')) return this.map([...items.entries()]);
    if (kinds.has('function') && items.length > 0 && items.every(isPair)) return this.map(items);

    const { item } = this;
    return sequenceOf(
      heap,
      Array.from(items, (one) => item.convert(one)),
    );
  }

  /** An array with a repeated element is no set, because the code may count that element twice. */
  private set(items: readonly unknown[], mayRepeat: boolean): number {
    const { heap, item } = this;
    const elements = Array.from(items, (one) => item.convert(one));
    return this.comparable(items, elements, () => {
      const set = this.all.setOf(elements);
      const isWhole = mayRepeat || heap.size(set) === elements.length;
      const wrong = isWhole ? undefined : withDuplicate(heap, elements, 'element');
      return wrong === undefined ? set : this.all.standIn(wrong, items);
    });
  }

  private map(pairs: readonly (readonly [unknown, unknown])[]): number {
    const { heap } = this;
    if (pairs.length === 0) return this.list([], false);

    const entries = pairs.map(([x, y]): [number, number] => {
      const key = typeof x === 'string' ? this.keyFor(x) : this.key.convert(x);
      return [key, this.imageOf(key).convert(y)];
    });
    const keys = entries.map(([key]) => key);
    return this.comparable(pairs, keys, () => {
      const wrong = withDuplicate(heap, keys, 'key');
      return wrong === undefined
        ? functionOf(heap, new Map(entries))
        : this.all.standIn(wrong, pairs);
    });
  }

  private object(x: object): number {
    const { heap } = this;
    const names = Object.keys(x);
    if (names.length === 0) return this.list([], false);

    const last = this.lastDomain;
    const found =
      last?.names.length === names.length && last.names.every((name, i) => name === names[i])
        ? last
        : getOrCompute(this.domains, names.join('\0'), () => this.domainOf(names));
    this.lastDomain = found;
    if (found.order.length === 0) return this.all.standIn(found.domain, x);

    // A step leaves most variables as they were, although `read` builds them anew.
    const fields = typedAs<Fields>(x);
    const { order, last: before } = found;
    if (before !== undefined && order.every(({ name }) => fields[name] === before.fields[name]))
      return before.value;

    const images = order.map(({ name, shape }) => shape.convert(fields[name]));
    const value = heap.fnFrom(found.domain, pushed(heap, images));
    found.last = { fields, value };
    return value;
  }

  /** If the keys cannot be in one set, the domain is a stand-in and has no order. */
  private domainOf(names: readonly string[]): Domain {
    const { heap } = this;
    const keys = names.map((name) => this.keyFor(name));
    const domain = this.comparable(names, keys, () => setOf(heap, keys));
    const sorted = heap.kind(domain) === K_SET ? elementsOf(heap, domain) : [];
    const order = sorted.map((key) => ({
      name: names[keys.indexOf(key)] ?? '',
      shape: this.imageOf(key),
    }));
    return { names, domain, order, last: undefined };
  }

  private keyFor(name: string): number {
    const { heap } = this;
    const known = this.properties.get(name);
    if (known !== undefined) return known;
    if (this.kinds.has('record')) return heap.str(name);
    return INTEGER.test(name) ? heap.int(Number(name)) : this.key.nameFor(name);
  }

  private imageOf(key: number): Shape {
    return this.heap.kind(key) === K_STR ? this.field(this.heap.strVal(key)) : this.item;
  }

  /** TLA+ cannot put values of different kinds into one set, so they get a stand-in. */
  private comparable(data: unknown, values: readonly number[], build: () => number): number {
    try {
      return build();
    } catch (error) {
      if (!(error instanceof TlaError)) throw error;
      const texts = values.map((value) => this.heap.toText(value));
      const name = `[${truncate(texts.join(', '), 200)}] of different kinds`;
      return this.all.standIn(this.heap.model(name), data);
    }
  }
}

const READ = 'The result of `read`';

function isPair(x: unknown): x is readonly [unknown, unknown] {
  return Array.isArray(x) && x.length === 2;
}

function kindOfFunction(heap: Heap, f: number): Kind {
  if (heap.kind(f) === K_SEQ) return 'sequence';
  if (heap.kind(f) === K_REC) return 'record';
  const keys = elementsOf(heap, heap.domain(f));
  return keys.every((key, i) => scalarOf(heap, key) === i) ? 'array' : 'function';
}
