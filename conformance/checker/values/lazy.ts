/**
 * Membership in lazy sets, decided by structure without enumerating them, and the set algebra where
 * an operand is lazy. As in TLC, a union, intersection or difference with a lazy operand is itself
 * lazy unless one side decides it.
 */

import { HeapEnumerate } from './enumerate.ts';
import {
  type Id,
  K_FN,
  K_LAZY,
  K_LONG,
  K_REC,
  K_SEQ,
  K_SET,
  K_STR,
  L_ANY,
  L_CAP,
  L_CUP,
  L_DIFF,
  L_FCNSET,
  L_FILTER,
  L_INT,
  L_INTERVAL,
  L_KSUBSET,
  L_NAT,
  L_PROD,
  L_RECSET,
  L_SEQ,
  L_STRING,
  L_SUBSET,
  NONE,
  TRUE,
} from './kinds.ts';
import { fail } from './storage.ts';

/** A union of more sets is listed if possible, because a loop over it compares all their heads. */
const MAX_MERGED = 64;

export abstract class HeapLazy extends HeapEnumerate {
  // ---- membership -------------------------------------------------------------------------------

  protected hasLazy(set: Id, x: Id): boolean {
    const kind = this.kind(set);
    switch (kind) {
      case L_ANY:
        return true;
      case L_NAT:
        return this.isInt(x) ? this.intVal(x) >= 0 : this.notMember(set, x);
      case L_INT:
        return this.isInt(x) || this.notMember(set, x);
      case L_STRING:
        return this.kind(x) === K_STR || this.notMember(set, x);
      case L_INTERVAL:
        return this.inInterval(this.part(set, 0), this.part(set, 1), x);
      case L_SUBSET:
        return this.inPowerSet(set, x);
      case L_KSUBSET:
        return this.inPowerSet(set, x) && this.cardinality(x) === this.intVal(this.part(set, 1));
      case L_FCNSET:
        return this.inFunctionSet(set, x);
      case L_RECSET:
        return this.inRecordSet(set, x);
      case L_PROD:
        return this.inProduct(set, x);
      case L_SEQ:
        return this.inSeqSet(set, x);
      case L_CUP:
        return this.inUnion(this.part(set, 0), this.part(set, 1), x);
      case L_CAP:
        return this.has(this.part(set, 0), x) && this.has(this.part(set, 1), x);
      case L_FILTER:
        return this.has(this.part(set, 0), x) && this.ask(set, x) === TRUE;
      case L_DIFF:
        return this.has(this.part(set, 0), x) && !this.has(this.part(set, 1), x);
      default:
        return fail(`\\in needs a set on its right, not ${this.toText(set)}`);
    }
  }

  /**
   * Handles an `x` of the wrong kind for the set. As in TLC, that is an error unless `x` is an
   * untyped model value.
   */
  private notMember(set: Id, x: Id): boolean {
    return this.isUntypedModel(x) ? false : this.wrongKind(this.toText(set), x);
  }

  private wrongKind(set: string, x: Id): never {
    return fail(`Cannot test whether ${this.toText(x)} is in ${set}`);
  }

  /** x \in low..high. */
  protected inInterval(low: Id, high: Id, x: Id): boolean {
    if (this.isInt(x)) {
      const n = this.intVal(x);
      return n >= this.intVal(low) && n <= this.intVal(high);
    }
    if (this.isUntypedModel(x)) return false;
    return this.wrongKind(`${this.toText(low)}..${this.toText(high)}`, x);
  }

  private inPowerSet(set: Id, x: Id): boolean {
    if (this.isSet(x)) return this.subseteq(x, this.part(set, 0));
    return this.wrongKind(this.toText(set), x);
  }

  private inFunctionSet(set: Id, x: Id): boolean {
    const kind = this.kind(x);
    if (kind < K_SEQ || kind > K_LONG) return this.notMember(set, x);
    const isSequence = kind === K_SEQ || kind === K_LONG;
    const keys = isSequence ? this.interval(1, this.lengthOf(x)) : this.part(x, 0);
    if (!this.eq(this.part(set, 0), keys)) return false;
    const range = this.part(set, 1);
    if (isSequence) return this.allItemsIn(range, x);
    const n = this.words(x);
    for (let i = 1; i < n; i++) if (!this.has(range, this.part(x, i))) return false;
    return true;
  }

  private inRecordSet(set: Id, x: Id): boolean {
    const kind = this.kind(x);
    const n = this.words(set);
    if (x === this.emptySeq) return n === 1;
    if (kind !== K_REC) return this.notMember(set, x);
    if (this.words(x) !== n) return false;
    const names = this.part(set, 0);
    const fields = this.part(x, 0);
    for (let i = 1; i < n; i++) {
      if (this.elem(names, i - 1) !== this.elem(fields, i - 1)) return false;
      if (!this.has(this.part(set, i), this.part(x, i))) return false;
    }
    return true;
  }

  private inProduct(set: Id, x: Id): boolean {
    const kind = this.kind(x);
    const n = this.words(set);
    if (kind !== K_SEQ && kind !== K_LONG) {
      if (kind === K_FN && this.isInt(this.elem(this.part(x, 0), 0))) return false;
      return this.notMember(set, x);
    }
    if (this.lengthOf(x) !== n) return false;
    for (let i = 0; i < n; i++) if (!this.has(this.part(set, i), this.itemOf(x, i))) return false;
    return true;
  }

  private inSeqSet(set: Id, x: Id): boolean {
    const kind = this.kind(x);
    return kind === K_SEQ || kind === K_LONG
      ? this.allItemsIn(this.part(set, 0), x)
      : this.notMember(set, x);
  }

  private allItemsIn(range: Id, s: Id): boolean {
    const n = this.lengthOf(s);
    for (let i = 0; i < n; i++) if (!this.has(range, this.itemOf(s, i))) return false;
    return true;
  }

  /**
   * As in TLC, an explicit operand is tested first, so `-1 \in [a : S] \cup {-1}` raises no type
   * error.
   */
  private inUnion(a: Id, b: Id, x: Id): boolean {
    const [first, second] = this.isExplicit(b) ? [b, a] : [a, b];
    return this.has(first, x) || this.has(second, x);
  }

  // ---- algebra ----------------------------------------------------------------------------------

  /** Enumerates an interval, because TLC computes with intervals eagerly. */
  private operand(s: Id): Id {
    return this.kind(s) === L_INTERVAL ? this.norm(s) : s;
  }

  private isExplicit(s: Id): boolean {
    return (s & 1) === 0 && this.kindOf(s) === K_SET;
  }

  protected unionLazy(a: Id, b: Id): Id {
    if (!this.isSet(a) || !this.isSet(b)) {
      return fail(`\\cup needs two sets, not ${this.toText(a)} and ${this.toText(b)}`);
    }
    const x = this.operand(a);
    const y = this.operand(b);
    if (this.isExplicit(x) && this.isExplicit(y)) return this.union(x, y);
    if (x === this.emptySet || x === y) return y;
    return y === this.emptySet ? x : this.made(L_CUP, x, y);
  }

  protected interLazy(a: Id, b: Id): Id {
    if (this.isExplicit(a)) return this.filterBy(a, b, true);
    if (!this.isSet(a)) {
      return fail(`\\cap needs two sets, not ${this.toText(a)} and ${this.toText(b)}`);
    }
    if (this.isExplicit(b)) return this.filterBy(b, a, true);
    if (!this.isSet(b)) this.has(b, a);
    if (this.kind(a) === L_INTERVAL) return this.filterBy(this.norm(a), b, true);
    if (this.kind(b) === L_INTERVAL) return this.filterBy(this.norm(b), a, true);
    return a === b ? a : this.made(L_CAP, a, b);
  }

  protected diffLazy(a: Id, b: Id): Id {
    if (!this.isSet(a)) return fail(`The left side of \\ must be a set, not ${this.toText(a)}`);
    const x = this.operand(a);
    return this.isExplicit(x) ? this.filterBy(x, b, false) : this.made(L_DIFF, x, b);
  }

  private filterBy(a: Id, b: Id, keep: boolean): Id {
    const base = this.begin();
    const n = this.words(a);
    for (let i = 0; i < n; i++) {
      const x = this.elem(a, i);
      if (this.has(b, x) === keep) this.push(x);
    }
    return this.intern(K_SET, base);
  }

  protected bigUnionLazy(s: Id): Id {
    if (this.kind(s) === L_SUBSET && this.isSet(this.part(s, 0))) return this.part(s, 0);
    const sets = this.norm(s);
    if (!this.isExplicit(sets)) return fail(`Cannot list the elements of UNION ${this.toText(s)}`);
    if (sets !== s) return this.bigUnion(sets);
    let all = this.emptySet;
    for (let i = 0; i < this.words(sets); i++) {
      const part = this.elem(sets, i);
      if (!this.isSet(part))
        fail(`UNION needs a set of sets, but one element is ${this.toText(part)}`);
      all = this.union(all, part);
    }
    return all;
  }

  /**
   * The union of the sets `st[base .. sp)`; pops them. Unlike `bigUnion`, it needs no order of
   * these sets, which may be too large to list.
   */
  protected unionFrom(base: number): Id {
    const sets = Array.from(this.st.subarray(base, this.sp));
    const { maxSet, keptCandidates } = this.thresholds;
    const most = sets.length <= MAX_MERGED ? Math.min(keptCandidates, maxSet) : maxSet;
    if (sets.reduce((size, set) => size + this.sizeBound(set), 0) <= most)
      return this.bigUnion(this.setFrom(base));
    this.sp = base;
    return sets.reduce((all, set) => this.union(all, set), this.emptySet);
  }

  protected subseteqLazy(a: Id, b: Id): boolean {
    const kind = this.kind(a);
    if (kind === L_INTERVAL) return this.intervalIncluded(a, b);
    if (kind === L_SUBSET && this.kind(b) === L_SUBSET)
      return this.subseteq(this.part(a, 0), this.part(b, 0));
    if (kind !== K_SET && (kind < K_LAZY || (kind >= L_SEQ && kind <= L_ANY))) {
      fail(`The left side of \\subseteq must be a set that can be listed, not ${this.toText(a)}`);
    }
    const cursor = this.cursor(a);
    for (let x = cursor.next(); x !== NONE; x = cursor.next()) if (!this.has(b, x)) return false;
    return true;
  }

  private intervalIncluded(a: Id, b: Id): boolean {
    const low = this.intVal(this.part(a, 0));
    const high = this.intVal(this.part(a, 1));
    switch (this.kind(b)) {
      case L_INT:
        return true;
      case L_NAT:
        return low >= 0;
      case L_INTERVAL:
        return low >= this.intVal(this.part(b, 0)) && high <= this.intVal(this.part(b, 1));
      default:
        for (let i = low; i <= high; i++) if (!this.has(b, this.int(i))) return false;
        return true;
    }
  }
}
