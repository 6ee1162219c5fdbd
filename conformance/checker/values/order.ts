/**
 * Equality and order, as TLC defines them (tlc2.value.impl.*.equals and compareTo). The order
 * decides in which sequence sets are enumerated and so what CHOOSE returns; both throw when the
 * values are not comparable.
 *
 * Equal values have equal ids. So two functions or sets with different ids differ, and the only
 * question left is whether TLC would raise an error while it finds out: that depends on the first
 * part in which they differ.
 *
 * One thing TLC distinguishes and the heap does not: a record and a function over strings.
 * Comparing either with a sequence or another function is done as for a record.
 */

import {
  BLOCK,
  type Id,
  K_BOOL,
  K_FN,
  K_INT,
  K_LAZY,
  K_LONG,
  K_MODEL,
  K_REC,
  K_SEQ,
  K_SET,
  K_STR,
  KIND_MASK,
  L_ANY,
  L_FCNSET,
  L_FUNCTION,
  L_INT,
  L_NAT,
  L_PROD,
  L_RECSET,
  L_SEQ,
  L_SUBSET,
} from './kinds.ts';
import { HeapScalars } from './scalars.ts';
import { fail } from './storage.ts';

/**
 * Nat, Int, STRING, Any and Seq(S): TLC's user-defined sets, which compare only with one another.
 */
function isSpecialSet(kind: number): boolean {
  return kind >= L_SEQ && kind <= L_ANY;
}

export abstract class HeapOrder extends HeapScalars {
  protected abstract closeSize(id: Id): number;

  isSeq(id: Id): boolean {
    return (id & 1) === 0 && (this.kindOf(id) === K_SEQ || this.kindOf(id) === K_LONG);
  }

  /** The number of elements of the domain. */
  fnSize(f: Id): number {
    return this.isSeq(f) ? this.lengthOf(f) : this.words(f) - 1;
  }

  // ---- order ------------------------------------------------------------------------------------

  /** Negative, 0 or positive, in TLC's order. Throws when the two values are not comparable. */
  cmp(a: Id, b: Id): number {
    if (a === b) return 0;
    if ((a & b & 1) !== 0) return a < b ? -1 : 1;
    return this.cmpAlike(a, b) || this.cmpSlow(a, b);
  }

  /**
   * The common case, without recursion: two values of the same form, down to different scalars of
   * one kind.
   * @returns their order, or 0 in any other case
   */
  private cmpAlike(first: Id, second: Id): number {
    const { arena } = this;
    let a = first;
    let b = second;
    while (((a | b) & 1) === 0) {
      const header = arena[a << 1] as number;
      if (header !== arena[b << 1]) return 0;
      const kind = header & KIND_MASK;
      let i = (a << 1) + BLOCK;
      let j = (b << 1) + BLOCK;
      // The payload of a name is its index, its rank, and its type.
      if (kind === K_STR || kind === K_MODEL)
        return arena[i + 2] === arena[j + 2]
          ? (arena[i + 1] as number) - (arena[j + 1] as number)
          : 0;
      if (kind < K_SET || kind > K_REC || (kind >= K_FN && arena[i] !== arena[j]))
        return kind === K_BOOL ? a - b : 0;
      while (arena[i] === arena[j]) {
        i++;
        j++;
      }
      a = arena[i] as number;
      b = arena[j] as number;
    }
    return (a & b & 1) === 0 ? 0 : a < b ? -1 : 1;
  }

  private cmpSlow(a: Id, b: Id): number {
    const { arena } = this;
    if (((a | b) & 1) === 0 && arena[a << 1] === arena[b << 1]) {
      const kind = this.kindOf(a);
      const oa = this.offset(a);
      const ob = this.offset(b);
      if (
        kind === K_SET ||
        kind === K_SEQ ||
        ((kind === K_REC || kind === K_FN) && arena[oa] === arena[ob])
      ) {
        return this.cmpWords(oa, ob, this.words(a));
      }
    }
    return this.cmpOther(a, b);
  }

  /** Two payloads of the same length, by the first word that differs. */
  private cmpWords(oa: number, ob: number, n: number): number {
    for (let i = 0; i < n; i++) {
      const x = this.arena[oa + i] as number;
      const y = this.arena[ob + i] as number;
      if (x === y) continue;
      const c = this.cmp(x, y);
      if (c !== 0) return c;
    }
    return 0;
  }

  private cmpOther(a: Id, b: Id): number {
    const ka = this.kind(a);
    const kb = this.kind(b);
    if (ka === K_MODEL || kb === K_MODEL) return this.cmpModels(a, ka, b, kb);
    if (ka >= K_LAZY || kb >= K_LAZY) return this.cmpLazy(a, ka, b, kb);
    switch (ka) {
      case K_INT:
        if (kb === K_INT) return this.intVal(a) < this.intVal(b) ? -1 : 1;
        return this.notComparable(a, b);
      case K_STR:
        return kb === K_STR ? this.cmpNames(a, b) : this.notComparable(a, b);
      case K_BOOL:
        return kb === K_BOOL ? a - b : this.notComparable(a, b);
      case K_SET:
        return kb === K_SET ? this.cmpParts(a, b) : this.notComparable(a, b);
      default:
        return kb >= K_SEQ ? this.cmpFunctions(a, ka, b, kb) : this.notComparable(a, b);
    }
  }

  /**
   * By the rank of the name, and alphabetically among names that came after the others were sealed.
   */
  private cmpNames(a: Id, b: Id): number {
    const ra = this.part(a, 1);
    const rb = this.part(b, 1);
    if (ra !== rb) return ra - rb;
    return this.nameOf(a) < this.nameOf(b) ? -1 : 1;
  }

  /**
   * Untyped model values come before everything else; typed ones compare only with model values of
   * their type and untyped ones.
   */
  private cmpModels(a: Id, ka: number, b: Id, kb: number): number {
    const ta = ka === K_MODEL ? this.modelType(a) : 0;
    const tb = kb === K_MODEL ? this.modelType(b) : 0;
    if (ka === K_MODEL && kb === K_MODEL) {
      if (ta === tb || ta === 0 || tb === 0) return this.cmpNames(a, b);
      this.notComparable(a, b);
    }
    if (ta !== 0 || tb !== 0) this.notComparable(a, b);
    return ka === K_MODEL ? -1 : 1;
  }

  /** By length, then by the first part that differs. */
  private cmpParts(a: Id, b: Id): number {
    const n = this.words(a);
    const m = this.words(b);
    if (n !== m) return n - m;
    return this.cmpWords(this.offset(a), this.offset(b), n);
  }

  private cmpFunctions(a: Id, ka: number, b: Id, kb: number): number {
    if (ka === K_SEQ && kb === K_SEQ) return this.cmpParts(a, b);
    if (ka === K_REC && kb !== K_REC && b !== this.emptySeq) this.notComparable(a, b);
    const bySize = this.fnSize(a) - this.fnSize(b);
    if (bySize !== 0) return bySize;
    if (this.isSeq(a) !== this.isSeq(b))
      return this.isSeq(a) ? this.cmpSeqKeys(b, 1) : this.cmpSeqKeys(a, -1);
    // The first part is the domain.
    if (!this.isSeq(a)) return this.cmpParts(a, b);
    const i = this.firstDifference(a, b);
    return this.cmp(this.itemOf(a, i), this.itemOf(b, i));
  }

  /** The domain 1..n against the domain of `f`, another one of the same size; times `sign`. */
  private cmpSeqKeys(f: Id, sign: number): number {
    const domain = this.arena[this.offset(f)] as number;
    const keys = this.offset(domain);
    const n = this.words(domain);
    for (let i = 0; i < n; i++) {
      const key = this.arena[keys + i] as number;
      if (!this.isInt(key)) this.notComparable(key, this.int(i + 1));
      const value = this.intVal(key);
      if (value !== i + 1) return i + 1 < value ? -sign : sign;
    }
    return 0;
  }

  private cmpLazy(a: Id, ka: number, b: Id, kb: number): number {
    if (isSpecialSet(ka)) return this.cmpSpecial(a, ka, b, kb);
    if (isSpecialSet(kb) || (ka < K_LAZY && ka !== K_SET && kb !== L_FUNCTION))
      return this.notComparable(a, b);
    if (ka === L_SUBSET && kb === L_SUBSET && !(this.isEnumerable(a) && this.isEnumerable(b))) {
      return this.cmp(this.part(a, 0), this.part(b, 0));
    }
    return this.cmp(this.norm(a), this.norm(b));
  }

  private cmpSpecial(a: Id, ka: number, b: Id, kb: number): number {
    if (ka === kb && ka === L_SEQ) return this.cmp(this.part(a, 0), this.part(b, 0));
    if (ka === L_NAT && kb === L_INT) return -1;
    if (ka === L_INT && kb === L_NAT) return 1;
    return isSpecialSet(kb)
      ? fail(`Cannot compare the infinite sets ${this.toText(a)} and ${this.toText(b)}`)
      : this.notComparable(a, b);
  }

  private notComparable(a: Id, b: Id): never {
    return fail(`Cannot compare ${this.toText(a)} with ${this.toText(b)}`);
  }

  // ---- equality ---------------------------------------------------------------------------------

  /** Whether two values are equal. Throws when they are not comparable, such as 1 = "a". */
  eq(a: Id, b: Id): boolean {
    if (a === b) return true;
    if ((a & b & 1) !== 0) return false;
    return this.cmpAlike(a, b) === 0 && this.eqSlow(a, b);
  }

  /** Equality follows from the order, except for lazy sets, which may be parts of a value too. */
  private eqSlow(a: Id, b: Id): boolean {
    const ka = this.kind(a);
    const kb = this.kind(b);
    if (ka === kb && ka >= K_SET && ka <= K_REC) return this.eqParts(a, b);
    if ((ka >= K_LAZY || kb >= K_LAZY) && ka !== K_MODEL && kb !== K_MODEL)
      return this.eqLazy(a, ka, b, kb);
    return this.cmpOther(a, b) === 0;
  }

  private eqParts(a: Id, b: Id): boolean {
    const n = this.words(a);
    if (n !== this.words(b)) return false;
    for (let i = 0; i < n; i++) if (!this.eq(this.part(a, i), this.part(b, i))) return false;
    return true;
  }

  private eqLazy(a: Id, ka: number, b: Id, kb: number): boolean {
    if (isSpecialSet(ka)) return this.cmpSpecial(a, ka, b, kb) === 0;
    if (isSpecialSet(kb) || (ka < K_LAZY && ka !== K_SET && kb !== L_FUNCTION))
      return this.notComparable(a, b);
    if (ka === kb && ka === L_SUBSET) return this.eqParts(a, b);
    // Different operands give different sets, unless an empty one leaves no element, or only the
    // empty function.
    const isLarge =
      (ka === L_PROD || ka === L_RECSET) && !(this.isEnumerable(a) && this.isEnumerable(b));
    if (
      ka === kb &&
      (ka === L_FCNSET || isLarge) &&
      Math.max(this.closeSize(a), this.closeSize(b)) > 1
    )
      return this.eqParts(a, b);
    return this.eq(this.norm(a), this.norm(b));
  }

  /** The operands of a lazy value, in the order in which its constructor takes them. */
  parts(id: Id): readonly Id[] {
    const parts: Id[] = [];
    for (let i = 0, n = this.words(id); i < n; i++) parts.push(this.part(id, i));
    return parts;
  }
}
