/**
 * A variable that holds messages, in the current and the next state. It is a set, or a function
 * with a growing domain, such as a bag. The elements of a function are its pairs `<<key, value>>`,
 * and an element of a set is its own key and value.
 *
 * The next state is usually a few changes to the current one. Its elements are listed only when
 * something reads them.
 */
import { TlaError } from '../../common/errors.ts';
import { FALSE, Heap, K_SET, NONE, TRUE } from '../../values/heap.ts';
import { withRoom } from '../../values/storage.ts';
import { LayoutMismatch } from './layout.ts';
import { DenseIds, Numbering } from './numbering.ts';
import { keyBit, type Reads, Source } from './reads.ts';

const ORDER_BITS = 13;

/** The elements of one state, in the order of their keys. */
export class Elements {
  items: Int32Array = new Int32Array(32);
  count = 0;
  /** The `Segment.ordinal` of each key, if `hasOrdinals`. */
  ordinals: Int32Array = new Int32Array(0);
  hasOrdinals = false;

  /** Prepares for other elements. @returns the array for them */
  reset(count: number): Int32Array {
    if (count > this.items.length) this.items = new Int32Array(2 * count);
    this.count = count;
    this.hasOrdinals = false;
    return this.items;
  }
}

export class Segment {
  current: Elements = new Elements();
  /** Valid after `list`. It is `current` itself if nothing changed. */
  next: Elements = this.current;
  /** The changes that lead to the next state: a key, and its new element or `NONE`. */
  readonly changes: Int32Array;
  changed = 0;
  /** The next value, if it was given as a whole. */
  whole: number = NONE;
  /** The `keyBit` of each key in which the current state differs from the one before. */
  differed = 0;
  /** Numbers for the lists of keys that filters have selected. */
  readonly lists: Numbering;
  readonly variable: number;
  readonly isFunction: boolean;
  private readonly heap: Heap;
  private readonly reads: Reads;
  /** The questions about the segment that a cache can record. */
  private readonly sources: Readonly<
    Record<'inCurrent' | 'inNext' | 'same' | 'counts' | 'sizes', Source>
  > = {
    inCurrent: new Source((key) => this.get(key), true),
    inNext: new Source((key) => this.getNext(key)),
    same: new Source(() => (this.isUnchanged() ? TRUE : FALSE)),
    counts: new Source(() => (this.hasCounts() ? TRUE : FALSE)),
    sizes: new Source((isNext) => this.elements(isNext === 1).count),
  };
  private spare: Elements = new Elements();
  /** Whether `changes` describes the next state. */
  private isRelative = false;
  private isListed = true;
  /**
   * The current element of each key that is not an integer, by the key's id. `NONE` is subtracted,
   * so that 0 means absent.
   */
  private byKey: Int32Array = new Int32Array(0);
  private boxed: number = NONE;
  /** Recent comparisons: two keys, and their order. */
  private orders: Int32Array = new Int32Array(0);
  private readonly keys: DenseIds = new DenseIds();

  constructor(heap: Heap, reads: Reads, variable: number, isFunction: boolean) {
    this.heap = heap;
    this.reads = reads;
    this.variable = variable;
    this.isFunction = isFunction;
    this.lists = new Numbering(Math.max(1, Heap.thresholdsOf(heap).cachedEdges >> 2));
    this.changes = new Int32Array(2 * Heap.thresholdsOf(heap).segmentChanges);
  }

  /** Reads the current state from a row. @returns where the segment ends */
  load(rows: Int32Array, at: number): number {
    const n = rows[at] as number;
    this.differed = this.reindex(rows, at + 1, n);
    // The next state stays readable.
    if (this.next === this.current) {
      this.current = this.spare;
      this.spare = this.next;
    }
    const items = this.current.reset(n);
    for (let i = 0; i < n; i++) items[i] = rows[at + 1 + i] as number;
    this.isRelative = false;
    this.boxed = NONE;
    return at + 1 + n;
  }

  // ---- reading ----------------------------------------------------------------------------------

  elements(isNext: boolean): Elements {
    return isNext ? this.list() : this.current;
  }

  size(): number {
    this.reads.giveUp();
    return this.current.count;
  }

  sizeNext(): number {
    this.reads.giveUp();
    return this.list().count;
  }

  cardinality(): number {
    return this.reads.isOn ? this.reads.ask(this.sources.sizes, 0) : this.current.count;
  }

  cardinalityNext(): number {
    return this.reads.isOn && !this.reads.isBuilding
      ? this.reads.ask(this.sources.sizes, 1)
      : this.sizeNext();
  }

  /** The current element with this key, or `NONE`. */
  element(key: number): number {
    if ((key & 1) !== 0) return this.search(key);
    return key >> 1 < this.byKey.length ? (this.byKey[key >> 1] as number) + NONE : NONE;
  }

  private search(key: number): number {
    const { items, count } = this.current;
    for (let i = 0; i < count; i++)
      if (this.keyOf(items[i] as number) === key) return items[i] as number;
    return NONE;
  }

  /** The current value at a key, or `NONE`. */
  get(key: number): number {
    if (this.reads.isOn) return this.reads.ask(this.sources.inCurrent, key);
    const element = this.element(key);
    // A key that cannot be compared with the others is an error.
    if (element === NONE) this.insertionIndex(this.current.items, this.current.count, key);
    return this.valueOf(element);
  }

  getNext(key: number): number {
    const { reads, heap } = this;
    if (reads.isOn && !reads.isBuilding) return reads.ask(this.sources.inNext, key);
    if (this.isRelative) {
      const at = this.changeOf(key);
      if (at < this.changed) return this.valueOf(this.changes[at + 1] as number);
      // The key must be comparable with the new ones too.
      for (let c = 0; c < this.changed; c += 2)
        if (this.changes[c + 1] !== NONE) this.compare(this.changes[c] as number, key);
      return this.get(key);
    }
    const value = this.valueNext();
    const at = heap.posIn(this.isFunction ? heap.domain(value) : value, key);
    return at < 0 ? NONE : this.isFunction ? heap.fnValue(value, at) : key;
  }

  /** `f[key]`. The whole function gives the error for a key outside of the domain. */
  apply(key: number): number {
    const value = this.get(key);
    return value === NONE ? this.heap.apply(this.value(), key) : value;
  }

  applyNext(key: number): number {
    const value = this.getNext(key);
    return value === NONE ? this.heap.apply(this.valueNext(), key) : value;
  }

  /** Whether the next state has this key and the current one does not. */
  isAdded(key: number): boolean {
    return (!this.isRelative || this.changeOf(key) < this.changed) && this.element(key) === NONE;
  }

  isUnchanged(): boolean {
    const { reads, changes } = this;
    if (reads.isOn && !reads.isBuilding) return reads.ask(this.sources.same, 0) === TRUE;
    if (this.isRelative) {
      for (let at = 0; at < this.changed; at += 2)
        if (this.get(changes[at] as number) !== this.valueOf(changes[at + 1] as number))
          return false;
      return true;
    }
    const n = this.sizeNext();
    for (let i = 0; i < n; i++) if (this.current.items[i] !== this.next.items[i]) return false;
    return n === this.current.count;
  }

  /** The current value as a whole. */
  value(): number {
    const n = this.size();
    if (this.boxed === NONE) this.boxed = this.box(this.current.items, n);
    return this.boxed;
  }

  valueNext(): number {
    if (this.whole !== NONE && this.reads.isBuilding) return this.whole;
    const n = this.sizeNext();
    if (this.whole !== NONE) return this.whole;
    return this.next === this.current ? this.value() : this.box(this.next.items, n);
  }

  /**
   * A dense index for a key, or -1 for an integer. It keeps tables that are indexed by key small.
   */
  ordinal(key: number): number {
    return this.keys.of(key) - 1;
  }

  /** The `ordinal` of each key. */
  ordinalsOf(elements: Elements): Int32Array {
    if (elements.hasOrdinals) return elements.ordinals;
    elements.ordinals = withRoom(elements.ordinals, elements.count);
    for (let i = 0; i < elements.count; i++)
      elements.ordinals[i] = this.ordinal(this.keyOf(elements.items[i] as number));
    elements.hasOrdinals = true;
    return elements.ordinals;
  }

  keyOf(element: number): number {
    return this.isFunction === true ? this.heap.elem(element, 0) : element;
  }

  // ---- writing ----------------------------------------------------------------------------------

  /** Makes the next state equal to the current one. */
  keep(): void {
    this.changed = 0;
    this.whole = NONE;
    this.isRelative = true;
    this.isListed = false;
  }

  /** @throws LayoutMismatch */
  replace(value: number): void {
    if (!(this.isFunction ? this.heap.isFn(value) : this.heap.kind(value) === K_SET))
      throw new LayoutMismatch(this.variable);
    this.whole = value;
    this.isRelative = false;
    this.isListed = false;
  }

  /** Gives a key its next element, or removes it with `NONE`. There must be room for the change. */
  change(key: number, element: number): void {
    const at = this.changeOf(key);
    if (at === this.changed) this.changed += 2;
    this.changes[at] = key;
    this.changes[at + 1] = element;
    this.isListed = false;
  }

  /** The `@` of `EXCEPT ![key]`, or `NONE`. */
  old(key: number): number {
    const value = this.getNext(key);
    return value === NONE ? this.heap.applyOr(this.valueNext(), key) : value;
  }

  /** `EXCEPT ![key] = value`, for a key of the domain. */
  except(key: number, value: number): void {
    if (this.hasRoom(1)) this.change(key, this.pair(key, value));
    else this.replace(this.heap.except(this.valueNext(), key, value));
  }

  // The operators below change the next state. They return false, and change nothing, if the caller
  // must compute the whole value.

  /** `\cup` */
  union(set: number): boolean {
    return this.changeAll(set, true);
  }

  /** `\`, on a set or on the domain of a function. */
  remove(set: number): boolean {
    return this.changeAll(set, false);
  }

  /** `@@`, with this function on the left. */
  extend(f: number): boolean {
    return this.combine(f, (key, value) => {
      const old = this.getNext(key);
      return old === NONE ? value : old;
    });
  }

  /** `@@`, with this function on the right. */
  override(f: number): boolean {
    return this.combine(f, (_, value) => value);
  }

  /** `(+)` */
  plus(bag: number): boolean {
    return this.count(bag, 1);
  }

  /** `(-)` */
  minus(bag: number): boolean {
    return this.count(bag, -1);
  }

  /** Lists the elements of the next state. @throws LayoutMismatch if they cannot be ordered */
  list(): Elements {
    if (this.isListed) return this.next;
    if (this.isRelative && this.changed === 0) this.next = this.current;
    else if (this.isRelative) this.listChanges();
    else if (this.whole !== NONE) this.listWhole();
    this.isListed = true;
    return this.next;
  }

  private listChanges(): void {
    const { changes } = this;
    const { items } = this.current;
    let n = this.current.count;
    const next = this.room(n + this.changed);
    for (let i = 0; i < n; i++) next[i] = items[i] as number;
    for (let c = 0; c < this.changed; c += 2) {
      const old = this.element(changes[c] as number);
      const element = changes[c + 1] as number;
      if (old === element) continue;
      let at = old === NONE ? this.insertionIndex(next, n, changes[c] as number) : 0;
      if (old === NONE) for (let i = n++; i > at; i--) next[i] = next[i - 1] as number;
      else while (next[at] !== old) at++;
      if (element !== NONE) next[at] = element;
      else for (n--; at < n; at++) next[at] = next[at + 1] as number;
    }
    this.next.count = n;
  }

  private listWhole(): void {
    const { heap, whole } = this;
    const keys = this.isFunction ? heap.domain(whole) : whole;
    const n = heap.size(keys);
    const next = this.room(n);
    for (let i = 0; i < n; i++)
      next[i] = this.isFunction
        ? this.pair(heap.elem(keys, i), heap.fnValue(whole, i))
        : heap.elem(keys, i);
  }

  private room(n: number): Int32Array {
    this.next = this.spare;
    return this.next.reset(n);
  }

  private hasRoom(changes: number): boolean {
    return this.isRelative && this.changed + 2 * changes <= this.changes.length;
  }

  private changeOf(key: number): number {
    let at = 0;
    while (at < this.changed && this.changes[at] !== key) at += 2;
    return at;
  }

  private changeAll(set: number, isAdded: boolean): boolean {
    const { heap } = this;
    if (heap.kind(set) !== K_SET || !this.hasRoom(heap.size(set))) return false;
    for (let i = 0; i < heap.size(set); i++) {
      const key = heap.elem(set, i);
      // This finds a key that cannot be compared with the others.
      if (this.isFunction || !isAdded) this.getNext(key);
      this.change(key, isAdded ? key : NONE);
    }
    return true;
  }

  private combine(f: number, next: (key: number, value: number) => number): boolean {
    const { heap } = this;
    if (!heap.isFn(f) || !this.hasRoom(heap.fnSize(f))) return false;
    const keys = heap.domain(f);
    for (let i = 0; i < heap.size(keys); i++) {
      const key = heap.elem(keys, i);
      const value = next(key, heap.fnValue(f, i));
      this.change(key, value === NONE ? NONE : this.pair(key, value));
    }
    return true;
  }

  private count(bag: number, sign: number): boolean {
    const { heap, changes } = this;
    if (!this.isRelative || !heap.isFn(bag) || !this.hasCounts()) return false;
    for (let i = 0; i < heap.fnSize(bag); i++) if (!isCount(heap.fnValue(bag, i))) return false;
    for (let at = 1; at < this.changed; at += 2)
      if (changes[at] !== NONE && !isCount(this.valueOf(changes[at] as number))) return false;
    return this.combine(bag, (key, copies) => {
      const old = this.getNext(key);
      const sum = (old === NONE ? 0 : old >> 1) + sign * (copies >> 1);
      return sum > 0 ? heap.int(sum) : NONE;
    });
  }

  /** Whether the current value is a bag. */
  private hasCounts(): boolean {
    if (this.reads.isOn) return this.reads.ask(this.sources.counts, 0) === TRUE;
    for (let i = 0; i < this.current.count; i++)
      if (!isCount(this.valueOf(this.current.items[i] as number))) return false;
    return true;
  }

  /**
   * Updates `byKey` for the elements in which a row differs from the current state. Both are in the
   * same order.
   * @returns the new `differed`
   */
  private reindex(rows: Int32Array, from: number, n: number): number {
    const { items, count } = this.current;
    // A key that is absent from an empty segment may not be comparable with the keys of the next
    // one.
    let bits = count === 0 && n > 0 ? -1 : 0;
    let i = 0;
    for (let at = from; at < from + n; at++) {
      const element = rows[at] as number;
      if (i < count && items[i] === element) i++;
      else if (this.element(this.keyOf(element)) !== element) bits |= this.enter(element);
      else while (items[i++] !== element) bits |= this.forget(items[i - 1] as number);
    }
    for (; i < count; i++) bits |= this.forget(items[i] as number);
    return bits;
  }

  /** @returns the bit of the element's key */
  private enter(element: number): number {
    const key = this.keyOf(element);
    if ((key & 1) === 0) {
      if (key >> 1 >= this.byKey.length) this.byKey = withRoom(this.byKey, key >> 1);
      this.byKey[key >> 1] = element - NONE;
    }
    return keyBit(key);
  }

  /** The opposite of `enter`, unless the key already has its new element. */
  private forget(element: number): number {
    const key = this.keyOf(element);
    if ((key & 1) === 0 && this.byKey[key >> 1] === element - NONE) this.byKey[key >> 1] = 0;
    return keyBit(key);
  }

  /** Where an absent key belongs among ordered elements. */
  private insertionIndex(elements: Int32Array, n: number, key: number): number {
    let low = 0;
    let high = n;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.compare(this.keyOf(elements[middle] as number), key) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  private compare(a: number, b: number): number {
    if (this.orders.length === 0) this.orders = new Int32Array(3 << ORDER_BITS);
    const { orders } = this;
    const at = 3 * (Math.imul(Math.imul(a, 0x2c1b3c6d) + b, 0x9e3779b1) >>> (32 - ORDER_BITS));
    if (orders[at] === a && orders[at + 1] === b) return orders[at + 2] as number;
    try {
      orders[at + 2] = this.heap.cmp(a, b);
    } catch (error) {
      // Fall back to a single slot, so that the error is raised at the right location.
      throw error instanceof TlaError ? new LayoutMismatch(this.variable) : error;
    }
    orders[at] = a;
    orders[at + 1] = b;
    return orders[at + 2] as number;
  }

  private valueOf(element: number): number {
    return this.isFunction && element !== NONE ? this.heap.elem(element, 1) : element;
  }

  private pair(key: number, value: number): number {
    const { heap } = this;
    const base = heap.begin();
    heap.push(key);
    heap.push(value);
    return heap.seqFrom(base);
  }

  private box(elements: Int32Array, n: number): number {
    const { heap } = this;
    const base = heap.begin();
    for (let i = 0; i < n; i++) heap.push(this.keyOf(elements[i] as number));
    const keys = heap.setFromSorted(base);
    if (!this.isFunction) return keys;
    for (let i = 0; i < n; i++) heap.push(this.valueOf(elements[i] as number));
    return heap.fnFrom(keys, base);
  }
}

/** Whether an id is a small positive integer. */
function isCount(id: number): boolean {
  return (id & 1) === 1 && id > 1;
}
