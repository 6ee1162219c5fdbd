/** Interns plain data, so that equal values are represented by one entry. */
import { asRecord } from '../../../../src/core/assert.ts';

/** Hashes have 30 bits, because V8 looks up small integers fastest. */
export const HASH_MASK: number = 2 ** 30 - 1;

/** The cache of hashes is cleared when it has this many entries. */
const CACHE_SIZE = 1 << 16;

export function scrambled(n: number): number {
  const x = Math.imul(n + 1, 0x9e3779b1);
  return Math.imul(x ^ (x >>> 15), 0x85ebca6b) >>> 2;
}

interface Entry<T, K> {
  readonly value: T;
  readonly known: K;
  /** The next entry with the same hash. */
  readonly other: Entry<T, K> | undefined;
}

/** Values are looked up by a hash and then compared, so different values never share an entry. */
export class Distinct<T, K> {
  private readonly byHash: Map<number, Entry<T, K>> = new Map();
  private readonly own: Map<T, K> = new Map();
  /**
   * The hashes of nested objects, because a new value shares most of them with the value that it
   * was made from.
   */
  private readonly hashes: Map<object, number> = new Map();
  private readonly make: (value: T, id: number) => K;

  /** @param make creates the entry for a new value, which gets the next free id */
  constructor(make: (value: T, id: number) => K) {
    this.make = make;
  }

  of(value: T): K {
    const found = this.own.get(value);
    if (found !== undefined) return found;
    const hash =
      typeof value === 'object' && value !== null ? this.contentHash(value) : this.hash(value);
    const other = this.byHash.get(hash);
    for (let entry = other; entry !== undefined; entry = entry.other)
      if (isEqual(entry.value, value)) return entry.known;
    const known = this.make(value, this.own.size);
    this.byHash.set(hash, { value, known, other });
    this.own.set(value, known);
    return known;
  }

  private hash(x: unknown): number {
    if (typeof x === 'number') return x | 0;
    if (typeof x === 'string') return textHash(x);
    if (typeof x !== 'object' || x === null) return x === true ? 1 : 0;
    let hash = this.hashes.get(x);
    if (hash === undefined) {
      hash = this.contentHash(x);
      if (this.hashes.size >= CACHE_SIZE) this.hashes.clear();
      this.hashes.set(x, hash);
    }
    return hash;
  }

  private contentHash(x: object): number {
    const data = contentOf(x);
    if (typeof data !== 'object' || data === null) return this.hash(data);
    let hash = 0;
    if (Array.isArray(data)) for (const item of data) hash = scrambled(hash + this.hash(item));
    else for (const name in data) hash = scrambled(hash + this.hash(asRecord(data)[name]));
    return hash;
  }
}

/**
 * The data of an object. Maps, sets and objects with a `toJSON` method do not keep it in their
 * fields.
 */
function contentOf(x: object): unknown {
  if (Array.isArray(x)) return x;
  if (x instanceof Map || x instanceof Set) return [...x];
  const { toJSON } = asRecord(x);
  return typeof toJSON === 'function' ? toJSON.call(x) : x;
}

/**
 * Deep equality. Fields and entries must also be in the same order, because code can observe it.
 */
function isEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Array.isArray(a) || Array.isArray(b))
    return (
      Array.isArray(a) &&
      Array.isArray(b) &&
      a.length === b.length &&
      a.every((item, i) => isEqual(item, b[i]))
    );
  if (Object.getPrototypeOf(a) !== Object.getPrototypeOf(b)) return false;
  const content = contentOf(a);
  if (content !== a) return isEqual(content, contentOf(b));
  const names = Object.keys(a);
  const others = Object.keys(b);
  return (
    names.length === others.length &&
    names.every((name, i) => name === others[i] && isEqual(asRecord(a)[name], asRecord(b)[name]))
  );
}

function textHash(text: string): number {
  let hash = 0;
  for (let i = 0; i < text.length; i++)
    hash = (Math.imul(hash, 31) + text.charCodeAt(i)) & HASH_MASK;
  return hash;
}
