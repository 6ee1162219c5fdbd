import { asGiven } from '../../../core/assert.ts';
import { changed, entriesOf, type Tree, TreeBuilder, valueAt } from './sorted-tree.ts';

/** The constructor's argument for a tree that exists already. Users cannot create it. */
class BuiltTree {
  readonly root: Tree;
  readonly size: number;
  readonly isFrozen: boolean;

  constructor(root: Tree, size: number, isFrozen: boolean) {
    this.root = root;
    this.size = size;
    this.isFrozen = isFrozen;
  }
}

function treeFrom(entries: Iterable<readonly [string, unknown]>): BuiltTree {
  const sorted = [...entries]
    .map(([key, value]) => ({ key: String(key), value }))
    .sort((a, b) => (a.key < b.key ? -1 : Number(a.key > b.key)));
  const builder = new TreeBuilder(false);
  for (const [n, { key, value }] of sorted.entries())
    if (value !== undefined && key !== sorted[n + 1]?.key) builder.add(key, value);
  return new BuiltTree(builder.finish(), builder.size, true);
}

/**
 * A map's only visible property. Without it, deep comparisons would find all maps equal, and
 * `{ ...map }` would be a valid state that has lost every entry.
 */
const CONTENTS: PropertyDescriptor = {
  enumerable: true,
  get(this: SortedMap<unknown>) {
    return new Map(this);
  },
};

/** Gives the library access to a map's tree. */
export let rootOf: (map: SortedMap<unknown>) => Tree;

/**
 * An immutable map for large states. It may appear anywhere in a state without a codec, and its
 * values are checked and frozen like the rest of that state. Reading or changing a key takes
 * logarithmic time. Keys are converted to strings, as in an object, and are ordered as by `<`.
 * @example
 * const stock = new SortedMap<number>().with('tea', 2).with('milk', 1);
 * console.log([...stock.keys()]); // => [ 'milk', 'tea' ]
 * console.log(stock.without('tea').has('tea'), stock.has('tea')); // => false true
 */
export class SortedMap<V> implements Iterable<[string, V]> {
  readonly #root: Tree;
  readonly #size: number;

  static {
    rootOf = (map) => map.#root;
    Object.defineProperty(SortedMap.prototype, Symbol.for('nodejs.util.inspect.custom'), {
      value: CONTENTS.get,
    });
  }

  /** If a key occurs twice, its last value counts. */
  constructor(entries: Iterable<readonly [string, V]> = []) {
    const { root, size, isFrozen } = entries instanceof BuiltTree ? entries : treeFrom(entries);
    this.#root = root;
    this.#size = size;
    Object.defineProperty(this, 'contents', CONTENTS);
    if (isFrozen) Object.freeze(this);
  }

  get size(): number {
    return this.#size;
  }

  get(key: string): V | undefined {
    return asGiven(valueAt(this.#root, String(key)));
  }

  has(key: string): boolean {
    return this.get(key) !== undefined;
  }

  /**
   * Returns a map in which the key has this value. As in JSON, the value `undefined` removes the
   * key.
   */
  with(key: string, value: V): SortedMap<V> {
    const size = this.#size - Number(this.has(key)) + Number(value !== undefined);
    return mapOf(changed(this.#root, String(key), value), size);
  }

  /** Returns a map that lacks the key. */
  without(key: string): SortedMap<V> {
    return this.has(key)
      ? mapOf(changed(this.#root, String(key), undefined), this.#size - 1)
      : this;
  }

  /** Iterates in the order of the keys. @param from skips the keys below this one */
  entries(from: string = ''): IterableIterator<[string, V]> {
    return asGiven(entriesOf(this.#root, String(from)));
  }

  *keys(): IterableIterator<string> {
    for (const [key] of this) yield key;
  }

  *values(): IterableIterator<V> {
    for (const [, value] of this) yield value;
  }

  [Symbol.iterator](): IterableIterator<[string, V]> {
    return this.entries();
  }

  /** Returns the entries as a plain object. */
  toJSON(): Record<string, V> {
    return Object.fromEntries(this);
  }
}

export function mapOf<V>(root: Tree, size: number, isFrozen: boolean = true): SortedMap<V> {
  return new SortedMap<V>(asGiven(new BuiltTree(root, size, isFrozen)));
}

/** An instance of a subclass does not count, because a snapshot could not restore it. */
export function isSortedMap(x: object): x is SortedMap<unknown> {
  return Object.getPrototypeOf(x) === SortedMap.prototype;
}
