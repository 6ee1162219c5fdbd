/**
 * From lazy sets to explicit ones.
 */

import {
  type Cursor,
  ListCursor,
  productCursor,
  rangeCursor,
  SubsetCursor,
  unionCursor,
} from './cursors.ts';
import {
  type Id,
  K_LAZY,
  K_SET,
  L_CAP,
  L_CUP,
  L_DIFF,
  L_FCNSET,
  L_FILTER,
  L_FUNCTION,
  L_INTERVAL,
  L_KSUBSET,
  L_PROD,
  L_RECSET,
  L_SEQ,
  L_SUBSET,
  NONE,
  TRUE,
} from './kinds.ts';
import { HeapSizes } from './sizes.ts';
import { fail } from './storage.ts';

const MAX_INT = 2 ** 31 - 1;
/** The deferred values are cleared once there are more than this. */
const DEFERRED = 10_000;

/** Throws the error for a set with more elements than the limit. */
export function tooMany(bound: number): never {
  return fail(`The set is too large to list: it has more than ${bound} elements`);
}

export abstract class HeapEnumerate extends HeapSizes {
  private readonly explicit: Map<Id, Id> = new Map();
  /** Sets that `isListable` found too large. */
  private readonly tooLarge: Set<Id> = new Set();
  /** A cache of the sets 1..n, or `NONE`. */
  private readonly initial: Int32Array = new Int32Array(this.thresholds.listedInterval + 1).fill(
    NONE,
  );

  // ---- constructors -----------------------------------------------------------------------------

  /** The set a..b, for JavaScript integers a and b: explicit when it is small, else lazy. */
  interval(a: number, b: number): Id {
    if (a === 1 && b <= this.thresholds.listedInterval && b > 0) {
      const known = this.initial[b] as number;
      if (known !== NONE) return known;
    }
    const size = b - a + 1;
    if (size <= 0) return this.emptySet;
    if (size > this.thresholds.listedInterval)
      return this.made(L_INTERVAL, this.int(a), this.int(b));
    const base = this.begin();
    for (let i = a; i <= b; i++) this.push(this.int(i));
    const id = this.intern(K_SET, base);
    if (a === 1) this.initial[b] = id;
    return id;
  }

  /** The explicit set 1..n. It is short enough for V8 to inline, unlike `interval`. */
  protected upTo(n: number): Id {
    const known = n < this.initial.length ? (this.initial[n] as number) : NONE;
    return known === NONE ? this.norm(this.interval(1, n)) : known;
  }

  /** SUBSET s. */
  subsetOf(s: Id): Id {
    return this.made(L_SUBSET, s);
  }

  /**
   * [s -> t]. An empty domain gives exactly one function, and otherwise an empty range gives none.
   */
  fcnSet(s: Id, t: Id): Id {
    if (s === this.emptySet) return this.made(K_SET, this.emptySeq);
    return t === this.emptySet && this.kind(s) === K_SET
      ? this.emptySet
      : this.made(L_FCNSET, s, t);
  }

  /** [f1: S1, ...], for the sets `st[base .. sp)` in the order of the shape; pops them. */
  recSet(shape: Id, base: number): Id {
    return this.hasEmptySet(base) ? this.emptySet : this.internKeyed(L_RECSET, shape, base);
  }

  /** S1 \X S2 \X ..., for the sets `st[base .. sp)`; pops them. */
  prod(base: number): Id {
    return this.hasEmptySet(base) ? this.emptySet : this.intern(L_PROD, base);
  }

  /** Whether one of the values `st[base .. sp)` is the empty set; pops them if so. */
  private hasEmptySet(base: number): boolean {
    for (let i = base; i < this.sp; i++) {
      if (this.st[i] !== this.emptySet) continue;
      this.sp = base;
      return true;
    }
    return false;
  }

  /** Seq(s). */
  seqSet(s: Id): Id {
    return this.made(L_SEQ, s);
  }

  // ---- deferred values, which are evaluated per element -----------------------------------------

  private readonly deferred: Map<Id, (x: Id) => Id> = new Map();
  private deferrals = 0;

  /**
   * A lazy subset of `set`, or a lazy function on it, where `set` cannot be enumerated. `f` gives
   * the membership or the value for an element.
   * @param constant caches the id of a constant expression between states, so that it is listed
   *   only once
   */
  protected defer(
    kind: typeof L_FILTER | typeof L_FUNCTION,
    set: Id,
    f: (x: Id) => Id,
    constant: { id?: Id } = {},
  ): Id {
    constant.id ??= this.made(kind, set, this.int(++this.deferrals));
    const { id } = constant;
    this.deferred.set(id, f);
    return id;
  }

  /** Evaluates a value from `defer` for one element. */
  protected ask(id: Id, x: Id): Id {
    const f = this.deferred.get(id);
    return f === undefined
      ? fail(`internal: ${this.toText(id)} was kept for longer than its state`)
      : f(x);
  }

  /**
   * Whether a value comes from `defer` or contains one that does. Such values are valid for one
   * state only.
   */
  protected isDeferred(id: Id): boolean {
    if (this.isSettled(id)) return false;
    if (this.kindOf(id) === L_FILTER || this.kindOf(id) === L_FUNCTION) return true;
    for (let i = 0; i < this.words(id); i++) if (this.isDeferred(this.part(id, i))) return true;
    return false;
  }

  // These are static to keep them out of the public members of a heap.

  static isDeferred(heap: HeapEnumerate, id: Id): boolean {
    return heap.isDeferred(id);
  }

  static settle(heap: HeapEnumerate, id: Id): Id {
    return heap.settle(id);
  }

  static closeSize(heap: HeapEnumerate, id: Id): number {
    return heap.closeSize(id);
  }

  /** The subsets of an explicit set with `k` elements. */
  static kSubsets(heap: HeapEnumerate, set: Id, k: Id): Id {
    return heap.intVal(k) < 0 ? heap.emptySet : heap.made(L_KSUBSET, set, k);
  }

  /** Called between states, to limit the number of deferred values. */
  static forget({ deferred }: HeapEnumerate): void {
    if (deferred.size > DEFERRED) deferred.clear();
  }

  /**
   * Whether a cursor over this set may run within `discarding`, and its elements be copied out.
   * A deferred value runs generated code.
   */
  static canDiscardElements(heap: HeapEnumerate, set: Id): boolean {
    const isPlain = (id: Id): boolean =>
      heap.kind(id) < K_LAZY ? heap.isSettled(id) : heap.parts(id).every(isPlain);
    return !heap.isDeferred(set) && isPlain(set);
  }

  protected override discard(isGone: (id: Id) => boolean): void {
    super.discard(isGone);
    const { explicit, tooLarge, deferred, initial } = this;
    for (const [id, set] of explicit) if (isGone(id) || isGone(set)) explicit.delete(id);
    for (const ids of [tooLarge, deferred])
      for (const id of ids.keys()) if (isGone(id)) ids.delete(id);
    for (const [n, id] of initial.entries()) if (isGone(id)) initial[n] = NONE;
  }

  // ---- enumeration ------------------------------------------------------------------------------

  norm(id: Id): Id {
    if ((id & 1) !== 0 || this.kindOf(id) < K_LAZY) return id;
    const known = this.explicit.get(id);
    if (known !== undefined) return known;
    const set = this.enumerate(id);
    this.explicit.set(id, set);
    return set;
  }

  private enumerate(id: Id): Id {
    const kind = this.kind(id);
    if (kind === L_CUP) return this.union(this.norm(this.part(id, 0)), this.norm(this.part(id, 1)));
    if (kind === L_FUNCTION && this.sizeBound(this.part(id, 0)) < Infinity)
      return this.tabulate(id);
    return this.listed(id, this.listingBound(kind)) ?? this.refuse(id, this.listingBound(kind));
  }

  /**
   * The explicit form of a lazy set, or undefined if it has more than `bound` elements or too many
   * candidates.
   */
  private listed(id: Id, bound: number): Id | undefined {
    const most = isSelection(this.kind(id)) ? this.thresholds.maxTested : bound;
    const estimate = this.sizeBound(id);
    if (estimate > most && estimate < Infinity && this.candidates(id) > most) return undefined;
    const cursor = this.cursor(id);
    const base = this.begin();
    for (let x = cursor.next(); x !== NONE; x = cursor.next()) {
      this.push(x);
      if (this.sp - base <= bound) continue;
      this.sp = base;
      return undefined;
    }
    return this.intern(K_SET, base);
  }

  private refuse(id: Id, bound: number): never {
    const { maxTested } = this.thresholds;
    if (!isSelection(this.kind(id)) || this.candidates(id) <= maxTested) return tooMany(bound);
    return fail(
      `The set is too large to filter: more than ${maxTested} elements would have to be tested`,
    );
  }

  /** As `sizeBound`, but operands of unknown size are listed and counted where that is possible. */
  private candidates(id: Id): number {
    return this.sizeFrom(id, (operand) => this.closeSize(operand));
  }

  /**
   * The exact size of a finite set that can be listed, and an upper bound above the limit for other
   * sets.
   */
  protected closeSize(id: Id): number {
    const kind = this.kind(id);
    if (kind === K_SET) return this.words(id);
    return (kind === L_CUP || isSelection(kind)) && this.isListable(id)
      ? this.words(this.norm(id))
      : this.candidates(id);
  }

  /**
   * Whether `norm` stays within the limits. Unlike `isEnumerable`, this tries to list the set if
   * its form leaves that open.
   */
  private isListable(id: Id): boolean {
    const kind = this.kind(id);
    if (kind === L_FUNCTION) return this.closeSize(this.part(id, 0)) <= this.thresholds.maxPowerSet;
    const estimate = this.sizeBound(id);
    const bound = this.listingBound(kind);
    if (kind === K_SET || estimate <= bound || this.explicit.has(id)) return true;
    if (estimate === Infinity || this.tooLarge.has(id)) return false;
    if (kind === L_CUP)
      return this.isListable(this.part(id, 0)) && this.isListable(this.part(id, 1));
    if (!isSelection(kind)) return this.candidates(id) <= bound;
    const set = this.listed(id, bound);
    if (set === undefined) this.tooLarge.add(id);
    else this.explicit.set(id, set);
    return set !== undefined;
  }

  /** A lazy function with all its values. As in TLC, its domain may be larger than other sets. */
  private tabulate(f: Id): Id {
    const set = this.part(f, 0);
    const bound = this.thresholds.maxPowerSet;
    const domain = this.isListable(set)
      ? this.norm(set)
      : (this.listed(set, bound) ?? this.refuse(set, bound));
    const base = this.begin();
    for (let i = 0; i < this.words(domain); i++)
      this.push(this.settle(this.ask(f, this.elem(domain, i))));
    return this.fnFrom(domain, base);
  }

  /**
   * Enumerates a lazy set if possible, so that it can be part of another value. As in TLC, an
   * infinite set such as Nat stays lazy, but no state may contain it (`unlisted`).
   */
  protected settle(id: Id): Id {
    if ((id & 1) !== 0 || this.kindOf(id) < K_LAZY) return id;
    if (this.isListable(id)) return this.norm(id);
    this.unlisted = true;
    return id;
  }

  /** The most elements that are listed of a lazy set of this kind. */
  private listingBound(kind: number): number {
    const { maxInterval, maxPowerSet, maxSet } = this.thresholds;
    if (kind === L_INTERVAL) return maxInterval;
    return kind === L_SUBSET || kind === L_KSUBSET ? maxPowerSet : maxSet;
  }

  /**
   * The elements one by one, in TLC's order. Throws when the set cannot be enumerated, or is not a
   * set.
   */
  cursor(s: Id): Cursor {
    const kind = this.kind(s);
    const known = kind === K_SET ? s : this.explicit.get(s);
    if (known !== undefined) return new ListCursor(this, known);
    const first = kind >= K_LAZY && this.words(s) > 0 ? this.part(s, 0) : NONE;
    switch (kind) {
      case L_INTERVAL:
        return rangeCursor(this, this.intVal(first), this.intVal(this.part(s, 1)));
      case L_SUBSET:
        return new SubsetCursor(this, this.powerBase(first));
      case L_KSUBSET:
        return new SubsetCursor(this, first, this.intVal(this.part(s, 1)));
      case L_FCNSET:
        return this.functionCursor(s);
      case L_RECSET:
        return productCursor(this, first, this.factors(s, 1));
      case L_PROD:
        return productCursor(this, NONE, this.factors(s, 0));
      case L_CUP:
        return this.unionCursor(s);
      case L_CAP:
        return this.capCursor(s);
      case L_DIFF:
        return this.selecting(s, first, (x) => !this.has(this.part(s, 1), x));
      case L_FILTER:
        if (this.sizeBound(first) < Infinity)
          return this.selecting(s, first, (x) => this.ask(s, x) === TRUE);
        return fail(`Cannot filter ${this.toText(first)}, because it cannot be listed`);
      default:
        return fail(`Cannot list the elements of ${this.toText(s)}`);
    }
  }

  /** The elements of `set`, which are those of `operand` that pass a test. */
  protected abstract selecting(set: Id, operand: Id, test: (x: Id) => boolean): Cursor;

  private unionCursor(s: Id): Cursor {
    const size = this.sizeBound(s);
    if ((this.isEnumerable(s) && size <= this.thresholds.keptCandidates) || size === Infinity)
      return new ListCursor(this, this.norm(s));
    const members = (id: Id): Id[] =>
      this.kind(id) === L_CUP ? this.parts(id).flatMap(members) : [id];
    const cursors = members(s).map((member) => this.cursor(member));
    return unionCursor(this, cursors, this.isListable(s) ? Infinity : this.thresholds.maxUnionWalk);
  }

  private powerBase(s: Id): Id {
    if (this.sizeBound(s) < Infinity) return this.norm(s);
    return fail(`Cannot list the subsets of ${this.toText(s)}`);
  }

  private notListable(s: Id, part: Id): never {
    return fail(
      `Cannot list the elements of ${this.toText(s)}, because ${this.toText(part)} cannot be listed`,
    );
  }

  private functionCursor(s: Id): Cursor {
    const from = this.part(s, 0);
    const to = this.part(s, 1);
    for (const part of [from, to]) if (this.sizeBound(part) === Infinity) this.notListable(s, part);
    const keys = this.norm(from);
    const n = this.size(keys);
    const sets = new Array<Id>(n).fill(n === 0 ? NONE : this.norm(to));
    return productCursor(this, keys, sets);
  }

  /** The operands of a product from word `first` on, as explicit sets. */
  private factors(s: Id, first: number): readonly Id[] {
    const sets = this.parts(s).slice(first);
    return sets.map((set) =>
      this.sizeBound(set) === Infinity ? this.notListable(s, set) : this.norm(set),
    );
  }

  private capCursor(s: Id): Cursor {
    const a = this.part(s, 0);
    const b = this.part(s, 1);
    const [walked, tested] =
      this.isEnumerable(a) || this.sizeBound(a) <= this.sizeBound(b) ? [a, b] : [b, a];
    if (this.sizeBound(walked) < Infinity)
      return this.selecting(s, walked, (x) => this.has(tested, x));
    return fail(
      `Cannot list the intersection of ${this.toText(a)} and ${this.toText(b)}, because neither can be listed`,
    );
  }

  /**
   * Calls `f` with the elements in TLC's order until it returns true; returns whether it did.
   * Throws when the set cannot be enumerated.
   */
  forEachElem(s: Id, f: (x: Id) => boolean): boolean {
    const cursor = this.cursor(s);
    for (let x = cursor.next(); x !== NONE; x = cursor.next()) if (f(x)) return true;
    return false;
  }

  /**
   * Cardinality(s), without listing the set where possible. Throws unless `s` is a finite set, and
   * on overflow.
   */
  cardinality(s: Id): number {
    const kind = this.kind(s);
    if (kind === K_SET) return this.words(s);
    if (kind < K_LAZY || this.sizeBound(s) === Infinity) {
      return fail(`Cardinality cannot count ${this.toText(s)}`);
    }
    if (kind === L_CUP || isSelection(kind)) return this.words(this.norm(s));
    const size = this.sizeFrom(s, (operand) => this.cardinality(operand));
    return size <= MAX_INT
      ? size
      : fail(`${this.toText(s)} has too many elements to count in 32 bits`);
  }
}

/**
 * The elements of such a set are found by testing the elements of an operand, so its size is not
 * known in advance.
 */
function isSelection(kind: number): boolean {
  return kind === L_CAP || kind === L_DIFF || kind === L_FILTER;
}
