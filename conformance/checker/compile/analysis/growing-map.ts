/**
 * Entries that several versions of a map have in common: each version sees the first ones, up to
 * its size.
 */
interface Layer<K, V> {
  /** The older version that this layer was started on. */
  readonly below: GrowingMap<K, V> | undefined;
  readonly depth: number;
  readonly positions: Map<K, number>;
  readonly list: (readonly [K, V])[];
}

/** Layers beyond this depth are merged, so that lookups stay fast. */
const MAX_DEPTH = 8;

/**
 * An immutable map that grows in constant time: the newest version extends its layer, and an older
 * version starts another layer. Along a chain of expressions or assignments, a copy at each step
 * would take quadratic time and memory.
 */
export class GrowingMap<K, V> {
  readonly size: number;
  private readonly layer: Layer<K, V> | undefined;
  /** The number of entries of the layer that belong to this version. */
  private readonly own: number;

  constructor(layer?: Layer<K, V>) {
    this.layer = layer;
    this.own = layer?.list.length ?? 0;
    this.size = this.own + (layer?.below?.size ?? 0);
  }

  static of<K, V>(list: readonly (readonly [K, V])[]): GrowingMap<K, V> {
    if (list.length === 0) return new GrowingMap();
    return new GrowingMap({
      below: undefined,
      depth: 0,
      positions: new Map(list.map(([key], i) => [key, i])),
      list: [...list],
    });
  }

  has(key: K): boolean {
    return this.get(key) !== undefined;
  }

  get(key: K): V | undefined {
    const { layer, own } = this;
    const at = layer?.positions.get(key) ?? own;
    return at < own ? layer?.list[at]?.[1] : layer?.below?.get(key);
  }

  /** The entries in the order in which they were added, from position `from` on. */
  list(from = 0): readonly (readonly [K, V])[] {
    const { layer, own, size } = this;
    const start = from - (size - own);
    const last = layer?.list.slice(Math.max(0, start), own) ?? [];
    return start < 0 && layer?.below !== undefined ? layer.below.list(from).concat(last) : last;
  }

  keys(): K[] {
    return this.list().map(([key]) => key);
  }

  /** Adds an entry, unless the key has one. */
  with(key: K, value: V): GrowingMap<K, V> {
    if (this.has(key)) return this;
    const { layer } = this;
    if (layer?.list.length === this.own) {
      layer.positions.set(key, layer.list.push([key, value]) - 1);
      return new GrowingMap(layer);
    }
    if (layer === undefined || layer.depth === MAX_DEPTH)
      return GrowingMap.of([...this.list(), [key, value]]);
    return new GrowingMap({
      below: this,
      depth: layer.depth + 1,
      positions: new Map([[key, 0]]),
      list: [[key, value]],
    });
  }

  /** The entries of both, in time that is proportional to the smaller one. */
  union(other: GrowingMap<K, V>): GrowingMap<K, V> {
    const large = this.size >= other.size ? this : other;
    const small = large === this ? other : this;
    return small.size === 0 || small.layer === large.layer ? large : large.withAll(small.list());
  }

  /**
   * Adds the entries that `longer` has after its first `size` ones, which must have the keys of
   * this map.
   */
  extendedAs(longer: GrowingMap<K, V>): GrowingMap<K, V> {
    return this.withAll(longer.list(this.size));
  }

  without(keys: readonly K[]): GrowingMap<K, V> {
    if (!keys.some((key) => this.has(key))) return this;
    const dropped = new Set(keys);
    return GrowingMap.of(this.list().filter(([key]) => !dropped.has(key)));
  }

  private withAll(list: readonly (readonly [K, V])[]): GrowingMap<K, V> {
    return list.reduce<GrowingMap<K, V>>((map, [key, value]) => map.with(key, value), this);
  }
}
