/**
 * Fingerprints the states of the code, which must be plain data. A fingerprint is a sum over all
 * fields, so it can be updated incrementally: a step rehashes only the fields that it changes. The
 * fingerprints of nested objects are cached by identity.
 *
 * The key covers the data. The other fingerprint, called the order, covers what else code can see
 * in equal data, above all the order of sets, maps and fields.
 */
import { asRecord } from '../../../src/core/assert.ts';
import { usageError } from '../../checker/index.ts';
import { getOrCompute, isAnyMap, isAnySet, isPrototypeFor } from '../../support/index.ts';
import { hasJson } from './cast.ts';
import { Recent } from './recent.ts';

/**
 * A position inside a value (the root, a field or an array index), with two hashes that identify
 * the position.
 */
class Path {
  readonly a: number;
  readonly b: number;
  private readonly fields: Map<string, Path> = new Map();
  private readonly items: Path[] = [];

  constructor(a: number, b: number) {
    this.a = a;
    this.b = b;
  }

  field(name: string): Path {
    let path = this.fields.get(name);
    if (path === undefined) {
      path = this.child(`.${name}`);
      this.fields.set(name, path);
    }
    return path;
  }

  item(i: number): Path {
    let path = this.items[i];
    while (path === undefined) {
      this.items.push(this.child(`[${this.items.length}]`));
      path = this.items[i];
    }
    return path;
  }

  private child(step: string): Path {
    const [a, b] = hashText(step);
    return new Path(mix(this.a, a), mix(this.b ^ 0x5bd1e995, b));
  }
}

/** The number of nested objects whose fingerprints are cached. */
const CACHE_SIZE = 1 << 17;

/** A fingerprint: the key and the order, each as two 32-bit sums. */
export interface CodeKey {
  readonly keyA: number;
  readonly keyB: number;
  readonly orderA: number;
  readonly orderB: number;
}

/** A fingerprint without the order. */
export type DataKey = Pick<CodeKey, 'keyA' | 'keyB'>;

const EMPTY: CodeKey = { keyA: 0, keyB: 0, orderA: 0, orderB: 0 };

/** Type tags, so that values such as the number 1.5 and the string "1.5" get different hashes. */
const KIND = {
  missing: 1,
  null: 2,
  false: 3,
  true: 4,
  integer: 5,
  number: 6,
  bigint: 7,
  text: 8,
  object: 9,
  array: 10,
  map: 11,
  set: 12,
  item: 13,
} as const;

type Kind = (typeof KIND)[keyof typeof KIND];

/** Computes fingerprints of states. */
export class CodeHash {
  private readonly root: Path = new Path(0x2545f491, 0x1b873593);
  private readonly texts: Map<string, readonly [number, number]> = new Map();
  /** The cached fingerprints of nested objects. */
  private readonly contents: Recent<CodeKey> = new Recent(CACHE_SIZE);
  /** The number of objects that `changedIn` has hashed, which measures its cost. */
  rehashed = 0;
  /** False while a state is checked for changes in place, which the cache would hide. */
  private caches = true;
  private a = 0;
  private b = 0;
  private orderA = 0;
  private orderB = 0;
  /**
   * Numbers the objects that contain more than their key covers. Each counts as an order of its
   * own.
   */
  private readonly opaque: WeakMap<object, number> = new WeakMap();
  private opaqueCount = 0;

  /**
   * The fingerprint of a state.
   * @throws TlaError for data that is not plain (a function, a class instance)
   */
  of(state: unknown): CodeKey {
    this.start(EMPTY);
    this.add(this.root, state, 1);
    return this.sums();
  }

  private start({ keyA, keyB, orderA, orderB }: CodeKey): void {
    this.a = keyA;
    this.b = keyB;
    this.orderA = orderA;
    this.orderB = orderB;
  }

  private sums(): CodeKey {
    return { keyA: this.a, keyB: this.b, orderA: this.orderA, orderB: this.orderB };
  }

  /** The key of a state as a string. It ignores the order. */
  keyOf(state: unknown): string {
    const { keyA, keyB } = this.of(state);
    return `${keyA},${keyB}`;
  }

  /** Computes the fingerprint of `to` incrementally from `key`, the fingerprint of `from`. */
  moved(from: unknown, key: CodeKey, to: unknown): CodeKey {
    if (from === to) return key;
    if (!isRecord(from) || !isRecord(to) || hasJson(to) || hasJson(from)) return this.of(to);
    const before = asRecord(from);
    const after = asRecord(to);
    const names = Object.keys(before);
    let n = 0;
    this.start(key);
    for (const name in after) {
      if (name !== names[n++]) return this.of(to);
      if (Object.is(before[name], after[name])) continue;
      const path = this.root.field(name);
      this.item(path, before[name], -1);
      this.item(path, after[name], 1);
    }
    const isAlike = n === names.length && Object.getPrototypeOf(from) === Object.getPrototypeOf(to);
    return isAlike && !hasMoreKeys(to, n) ? this.sums() : this.of(to);
  }

  /**
   * Finds a change in place. Returns the path of the changed field, such as `queues.a`, an empty
   * string if the field is unknown, or undefined if the state still has the fingerprint `key`.
   * @param fields an earlier shallow copy of the state
   */
  changedIn(state: unknown, key: DataKey, fields: object): string | undefined {
    if (!isObject(state) || this.stillHas(state, key)) return undefined;
    const before = asRecord(fields);
    const after = asRecord(state);
    return (
      Object.keys({ ...before, ...after }).find((name) => !Object.is(before[name], after[name])) ??
      this.stalePath(state).replace(/^\./, '')
    );
  }

  private stillHas(x: object, key: DataKey): boolean {
    this.caches = false;
    try {
      const { keyA, keyB } = this.rehash(x);
      return keyA === key.keyA && keyB === key.keyB;
    } finally {
      this.caches = true;
    }
  }

  private rehash(x: object): CodeKey {
    this.rehashed += 1;
    return this.nestedKey(x);
  }

  /** The path to the innermost object below `x` that no longer has its cached fingerprint. */
  private stalePath(x: object): string {
    for (const [name, child] of Object.entries(x)) {
      if (!isObject(child)) continue;
      const key = this.contents.get(child);
      if (key !== undefined && this.stillHas(child, key)) continue;
      const below = this.stalePath(child);
      if (key !== undefined || below !== '')
        return `${Array.isArray(x) ? `[${name}]` : `.${name}`}${below}`;
    }
    return '';
  }

  /** Adds a field's or item's hash to the sums, or subtracts it if `sign` is -1. */
  private item(path: Path, x: unknown, sign: 1 | -1): void {
    if (!isObject(x)) return this.add(path, x, sign);
    let key = this.caches ? this.contents.get(x) : this.rehash(x);
    if (key === undefined) {
      key = this.nestedKey(x);
      this.contents.set(x, key);
    }
    this.put(path, KIND.item, key.keyA, key.keyB, sign);
    this.addToOrder(path, key.orderA, key.orderB, sign);
  }

  /** Computes the fingerprint of a nested value without disturbing the running sums. */
  private nestedKey(x: unknown): CodeKey {
    const sums = this.sums();
    const key = this.of(x);
    this.start(sums);
    return key;
  }

  /** Like `item`, but hashes an object's contents directly instead of using the cache. */
  private add(path: Path, x: unknown, sign: 1 | -1): void {
    switch (typeof x) {
      case 'undefined':
        return this.leaf(path, KIND.missing, 0, sign);
      case 'boolean':
        return this.leaf(path, x ? KIND.true : KIND.false, 0, sign);
      case 'number':
        if (Object.is(x, -0)) this.addToOrder(path, KIND.number, KIND.number, sign);
        return Number.isInteger(x) && Math.abs(x) < 2 ** 31
          ? this.leaf(path, KIND.integer, x, sign)
          : this.text(path, KIND.number, String(x), sign);
      case 'bigint':
        return this.text(path, KIND.bigint, String(x), sign);
      case 'string':
        return this.text(path, KIND.text, x, sign);
      case 'object':
        return x === null ? this.leaf(path, KIND.null, 0, sign) : this.object(path, x, sign);
      default:
        throw usageError(`A state of the code contains a ${typeof x}, which is not data`);
    }
  }

  private object(path: Path, x: object, sign: 1 | -1): void {
    const prototype: unknown = Object.getPrototypeOf(x);
    let isOpaque = true;
    if (Array.isArray(x)) {
      this.leaf(path, KIND.array, x.length, sign);
      for (let i = 0; i < x.length; i++) {
        this.item(path.item(i), x[i], sign);
        if (x[i] === undefined && !(i in x))
          this.addToOrder(path.item(i), KIND.missing, KIND.missing, sign);
      }
      // Listing the keys of every array would be slow, so further properties are left to the sample
      // of copies.
      isOpaque = !isPrototypeFor(prototype, Array);
    } else if (isAnyMap(x) || isAnySet(x)) {
      this.entries(path, isAnyMap(x) ? KIND.map : KIND.set, [...x], sign);
      isOpaque =
        (!isPrototypeFor(prototype, Map) && !isPrototypeFor(prototype, Set)) || hasMoreKeys(x, 0);
    } else if (hasJson(x)) this.add(path, x.toJSON(), sign);
    else if (isRecord(x)) {
      const fields = asRecord(x);
      let n = 0;
      for (const name in fields) {
        n += 1;
        const field = path.field(name);
        this.item(field, fields[name], sign);
        this.addToOrder(field, n << 8, n << 8, sign);
      }
      this.leaf(path, KIND.object, n, sign);
      if (prototype === null) this.addToOrder(path, KIND.null, KIND.null, sign);
      isOpaque = hasMoreKeys(x, n);
    } else throw usageError('A state of the code contains a class instance, which is not data');
    if (!isOpaque) return;
    const number = getOrCompute(this.opaque, x, () => --this.opaqueCount);
    this.addToOrder(path, number, number, sign);
  }

  /**
   * Hashes a map or set. The entries' keys are summed, so only the second fingerprint depends on
   * their order.
   */
  private entries(path: Path, kind: Kind, entries: readonly unknown[], sign: 1 | -1): void {
    this.leaf(path, kind, entries.length, sign);
    entries.forEach((entry, i) => {
      const { keyA, keyB, orderA, orderB } = this.nestedKey(entry);
      this.put(path, kind, keyA, keyB, sign);
      this.addToOrder(path.item(i), mix(keyA, orderA), mix(keyB, orderB), sign);
    });
  }

  private addToOrder(path: Path, a: number, b: number, sign: 1 | -1): void {
    this.orderA = (this.orderA + sign * mix(path.a, a)) | 0;
    this.orderB = (this.orderB + sign * mix(path.b, b)) | 0;
  }

  private leaf(path: Path, kind: Kind, n: number, sign: 1 | -1): void {
    this.put(path, kind, n, n, sign);
  }

  private text(path: Path, kind: Kind, text: string, sign: 1 | -1): void {
    let hash = this.texts.get(text);
    if (hash === undefined) {
      hash = hashText(text);
      this.texts.set(text, hash);
    }
    this.put(path, kind, hash[0], hash[1], sign);
  }

  private put(path: Path, kind: Kind, a: number, b: number, sign: 1 | -1): void {
    this.a = (this.a + sign * mix(path.a + kind, a)) | 0;
    this.b = (this.b + sign * mix(path.b ^ (kind << 8), b)) | 0;
  }
}

function isObject(x: unknown): x is object {
  return typeof x === 'object' && x !== null;
}

function isRecord(x: unknown): x is object {
  if (!isObject(x) || Array.isArray(x)) return false;
  const proto: unknown = Object.getPrototypeOf(x);
  return isPrototypeFor(proto, Object) || proto === null;
}

/**
 * True if an object has symbols or properties that are not enumerable, besides its `count` fields.
 */
function hasMoreKeys(x: object, count: number): boolean {
  return (
    Object.getOwnPropertyNames(x).length !== count || Object.getOwnPropertySymbols(x).length > 0
  );
}

/** Mixes two numbers, using the finalizer of MurmurHash3. */
export function mix(h: number, k: number): number {
  let x = Math.imul(k ^ (k >>> 15), 0xcc9e2d51);
  x = (Math.imul(h ^ ((x << 15) | (x >>> 17)), 0x1b873593) + 0xe6546b64) | 0;
  x = Math.imul(x ^ h ^ (x >>> 16), 0x85ebca6b);
  x = Math.imul(x ^ (x >>> 13), 0xc2b2ae35);
  return x ^ (x >>> 16);
}

function hashText(text: string): readonly [number, number] {
  let a = 0x811c9dc5;
  let b = 0x9747b28c;
  for (let i = 0; i < text.length; i++) {
    const c = text.charCodeAt(i);
    a = mix(a, c);
    b = mix(b ^ 0x3c6ef372, c + 0x10000);
  }
  return [a, b];
}
