/** Remembers the images of values under permutations. */
import { type Id, NONE } from './kinds.ts';

/**
 * The shared cache has 2 to this power entries: the number of a permutation, a value, and its
 * image.
 */
const CACHE_BITS = 22;

/**
 * The first permutations get a table with an entry for every value of the heap. That is the fastest
 * way, but eight model values have 40,320 permutations, and their tables would not fit into memory.
 * So the later permutations share a cache of fixed size.
 */
export class Images {
  /** For each permutation, its table (an image plus 1, or 0), or its number in the cache. */
  private readonly tables: WeakMap<object, Int32Array | number> = new WeakMap();
  private readonly maxTables: number;
  private readonly entries: () => number;
  private permutations = 0;
  private cache: Int32Array = new Int32Array(0);
  /**
   * The last permutation that was looked up, and its table. All parts of a state are permuted in a
   * row.
   */
  private last: object | undefined;
  private lastTable: Int32Array | number | undefined;

  /** @param entries the length of a table for all values that the heap has now */
  constructor(maxTables: number, entries: () => number) {
    this.maxTables = maxTables;
    this.entries = entries;
  }

  /** The image, or `NONE` if it is not known. */
  get(permutation: object, id: Id): Id {
    if (permutation !== this.last) {
      this.last = permutation;
      this.lastTable = this.tables.get(permutation);
    }
    const table = this.lastTable;
    if (table === undefined) return NONE;
    if (typeof table !== 'number') {
      const entry = id >> 1 < table.length ? (table[id >> 1] as number) : 0;
      return entry === 0 ? NONE : entry - 1;
    }
    const { cache } = this;
    const at = slotOf(table, id);
    return cache[at] === table && cache[at + 1] === id ? (cache[at + 2] as number) : NONE;
  }

  set(permutation: object, id: Id, image: Id): void {
    const table = this.tableFor(permutation, id);
    if (typeof table !== 'number') {
      table[id >> 1] = image + 1;
      return;
    }
    if (this.cache.length === 0) this.cache = new Int32Array(3 << CACHE_BITS);
    const { cache } = this;
    const at = slotOf(table, id);
    cache[at] = table;
    cache[at + 1] = id;
    cache[at + 2] = image;
  }

  private tableFor(permutation: object, id: Id): Int32Array | number {
    const known = this.tables.get(permutation);
    if (typeof known === 'number' || (known !== undefined && id >> 1 < known.length)) return known;
    const isCached = known === undefined && ++this.permutations > this.maxTables;
    const table = isCached
      ? this.permutations
      : new Int32Array(Math.max((known?.length ?? 512) * 2, this.entries()));
    if (known !== undefined && typeof table !== 'number') table.set(known);
    this.tables.set(permutation, table);
    this.last = undefined;
    return table;
  }
}

function slotOf(permutation: number, id: Id): number {
  // The images of one value under successive permutations are neighbours, because they are asked
  // for in this order.
  return (
    (((Math.imul(id, 0x9e3779b1) >>> (32 - CACHE_BITS)) + permutation) & ((1 << CACHE_BITS) - 1)) *
    3
  );
}
