/**
 * Functions, sequences and records. A function is kept in exactly one of three forms (see
 * kinds.ts), which its domain decides.
 */

import {
  BLOCK,
  HEADER_BITS,
  type Id,
  K_FN,
  K_LONG,
  K_REC,
  K_SEQ,
  K_SET,
  K_STR,
  KIND_MASK,
  L_FUNCTION,
  NONE,
} from './kinds.ts';
import { HeapLazy } from './lazy.ts';
import { fail } from './storage.ts';

/** The id of the integer 1. */
const ONE = 3;

export abstract class HeapFunctions extends HeapLazy {
  // ---- building ---------------------------------------------------------------------------------

  /**
   * The record of this shape with the values `st[base .. sp)`, in the order of the shape; pops
   * them.
   */
  recFrom(shape: Id, base: number): Id {
    return shape === this.emptySet ? this.emptySeq : this.internKeyed(K_REC, shape, base);
  }

  /**
   * The function with this domain and the values `st[base .. sp)`, in the order of the domain; pops
   * them. Raises an error if the domain cannot be enumerated.
   */
  fnFrom(domain: Id, base: number): Id {
    const keys = this.norm(domain);
    const n = this.words(keys);
    if (n === 0) return this.emptySeq;
    const first = this.elem(keys, 0);
    // The domain is ordered: its first and last element tell whether it is 1..n, or consists of
    // strings only.
    if (first === ONE && this.elem(keys, n - 1) === ((n << 1) | 1)) return this.seqFrom(base);
    const isRecord = (first & 1) === 0 && this.kindOf(first) === K_STR;
    return this.internKeyed(isRecord ? K_REC : K_FN, keys, base);
  }

  /**
   * The shape of a record with these field names, which is the set of the names. A record stores
   * its fields in the order of its shape, and `recFrom` expects that order.
   */
  shape(names: readonly string[]): Id {
    const base = this.begin();
    for (const name of names) this.push(this.str(name));
    const id = this.setFrom(base);
    if (this.size(id) !== names.length) {
      const twice = names.find((name, i) => names.indexOf(name) !== i) ?? '';
      fail(`The field ${twice} is given twice`);
    }
    return id;
  }

  /** The field names of a shape (string ids), in its order. */
  shapeFields(shape: Id): Id[] {
    const o = this.offset(shape);
    return Array.from(this.arena.subarray(o, o + this.words(shape)));
  }

  /** The index of a field in a shape, or -1. */
  fieldPos(shape: Id, field: Id): number {
    for (let i = 0, n = this.words(shape); i < n; i++) if (this.part(shape, i) === field) return i;
    return -1;
  }

  /** The shape of a record, or -1 when the value is not a record. */
  recShape(id: Id): Id {
    return (id & 1) === 0 && this.kindOf(id) === K_REC ? this.part(id, 0) : -1;
  }

  // ---- functions --------------------------------------------------------------------------------

  /** Whether the value is a function: a sequence or a record too. */
  isFn(id: Id): boolean {
    if ((id & 1) !== 0) return false;
    const kind = this.kindOf(id);
    return kind >= K_SEQ && kind <= K_LONG;
  }

  /** DOMAIN f, as an explicit set unless `f` is itself lazy. Throws when `f` is not a function. */
  domain(f: Id): Id {
    if (this.kind(f) === K_SEQ) return this.upTo(this.words(f));
    return this.isSeq(f) ? this.norm(this.lazyDomain(f)) : this.lazyDomain(f);
  }

  /** As `domain`, but the domain of a long sequence is not listed. */
  protected lazyDomain(f: Id): Id {
    if ((f & 1) === 0) {
      const kind = this.kindOf(f);
      if (kind === K_SEQ || kind === K_LONG) return this.interval(1, this.lengthOf(f));
      if (kind === K_FN || kind === K_REC || kind === L_FUNCTION) return this.part(f, 0);
    }
    return this.lacksDomain(f);
  }

  private lacksDomain(value: Id): never {
    return fail(`DOMAIN needs a function, not ${this.toText(value)}`);
  }

  /**
   * The index of the value of `f` at `x` within the payload, or -1 when `x` is not in the domain.
   * `f` is a function.
   */
  private slotOf(f: Id, x: Id): number {
    const { arena } = this;
    const o = this.offset(f);
    if (this.isSeq(f)) {
      const i = x >> 1;
      if ((x & 1) !== 0 && i > 0 && i <= this.lengthOf(f)) return i - 1;
      if (!this.isInt(x)) fail(`The index of a sequence must be an integer, not ${this.toText(x)}`);
      return -1;
    }
    const keys = arena[o] as number;
    const k = this.offset(keys);
    const n = this.words(keys);
    if (n < this.thresholds.linearDomain) {
      for (let i = 0; i < n; i++) if (arena[k + i] === x) return i + 1;
    }
    if (this.kindOf(f) === K_REC && this.kind(x) !== K_STR) {
      fail(`The field of a record must be a string, not ${this.toText(x)}`);
    }
    const at = this.posIn(keys, x);
    return at < 0 ? -1 : at + 1;
  }

  /** f[x]. Throws when `f` is not a function or `x` is not in its domain. */
  apply(f: Id, x: Id): Id {
    if ((f & 1) === 0) {
      // The fast paths read each word once; everything else, and every error, is in `applySlow`.
      const { arena } = this;
      const at = f << 1;
      const header = arena[at] as number;
      const kind = header & KIND_MASK;
      if (kind === K_SEQ) {
        const i = x >> 1;
        if ((x & 1) !== 0 && i > 0 && i <= header >>> HEADER_BITS)
          return arena[at + BLOCK - 1 + i] as number;
      } else if (
        (kind === K_FN || kind === K_REC) &&
        header >>> HEADER_BITS <= this.thresholds.linearDomain
      ) {
        const keys = this.offset(arena[at + BLOCK] as number);
        const n = (header >>> HEADER_BITS) - 1;
        for (let i = 0; i < n; i++)
          if (arena[keys + i] === x) return arena[at + BLOCK + 1 + i] as number;
      }
    }
    return this.applySlow(f, x);
  }

  private applySlow(f: Id, x: Id): Id {
    if (!this.isFn(f) && !this.isAsked(f))
      return fail(`${this.toText(f)} is not a function, so it cannot be applied`);
    const value = this.applyOr(f, x);
    return value === NONE ? this.notInDomain(f, x) : value;
  }

  /** f[x], or `NONE` when `x` is not in the domain of `f`. Throws when `f` is not a function. */
  applyOr(f: Id, x: Id): Id {
    if (!this.isFn(f)) {
      if (!this.isAsked(f)) return fail(`EXCEPT needs a function, not ${this.toText(f)}`);
      return this.has(this.part(f, 0), x) ? this.ask(f, x) : NONE;
    }
    const at = this.slotOf(f, x);
    if (at < 0) return NONE;
    return this.kindOf(f) === K_LONG ? this.itemOf(f, at) : this.part(f, at);
  }

  private isAsked(f: Id): boolean {
    return (f & 1) === 0 && this.kindOf(f) === L_FUNCTION;
  }

  private notInDomain(f: Id, x: Id): never {
    return fail(`${this.toText(x)} is outside the domain of ${this.toText(f)}`);
  }

  /**
   * [f EXCEPT ![x] = v]. As in TLC, `f` itself when `x` is not in its domain. Throws when `f` is
   * not a function.
   */
  except(f: Id, x: Id, v: Id): Id {
    if (!this.isFn(f)) {
      if (!this.isAsked(f)) return fail(`EXCEPT needs a function, not ${this.toText(f)}`);
      return this.defer(L_FUNCTION, this.part(f, 0), (y) => (this.eq(x, y) ? v : this.ask(f, y)));
    }
    const at = this.slotOf(f, x);
    if (at < 0) return f;
    return this.kindOf(f) === K_LONG ? this.replacedIn(f, at, v) : this.internReplaced(f, at, v);
  }

  /** r.field. Throws when `r` is not a record, or has no such field. */
  field(r: Id, field: Id): Id {
    const { arena } = this;
    const at = r << 1;
    const header = (r & 1) === 0 ? (arena[at] as number) : 0;
    if ((header & KIND_MASK) === K_REC) {
      const keys = ((arena[at + BLOCK] as number) << 1) + BLOCK - 1;
      for (let i = 1; i < header >>> HEADER_BITS; i++)
        if (arena[keys + i] === field) return arena[at + BLOCK + i] as number;
    }
    return this.fieldSlow(r, field);
  }

  private fieldSlow(r: Id, field: Id): Id {
    if (this.kind(r) === K_REC)
      return fail(`The record ${this.toText(r)} has no field ${this.toText(field)}`);
    if (this.isFn(r)) return this.apply(r, field);
    return fail(`${this.toText(r)} is not a record, so it has no field ${this.toText(field)}`);
  }

  /** [r EXCEPT !.field = v]; `r` itself when it has no such field. */
  exceptField(r: Id, field: Id, v: Id): Id {
    return this.except(r, field, v);
  }

  /** f @@ g. Throws when one of the two is not a function. */
  fnMerge(f: Id, g: Id): Id {
    if (this.isAsked(f) || this.isAsked(g)) return this.fnMerge(this.norm(f), this.norm(g));
    if (!this.isFn(f)) fail(`@@ needs a function as its first argument, not ${this.toText(f)}`);
    if (!this.isFn(g)) fail(`@@ needs a function as its second argument, not ${this.toText(g)}`);
    const df = this.domain(f);
    const dg = this.domain(g);
    if (df === dg) return f;
    const both = this.union(df, dg);
    const base = this.begin();
    const n = this.size(both);
    let i = 0;
    let j = 0;
    for (let k = 0; k < n; k++) {
      const key = this.elem(both, k);
      const inF = i < this.size(df) && this.elem(df, i) === key;
      const inG = j < this.size(dg) && this.elem(dg, j) === key;
      this.push(inF ? this.fnValue(f, i) : this.fnValue(g, j));
      if (inF) i++;
      if (inG) j++;
    }
    return this.fnFrom(both, base);
  }

  /** The value of a function at element `i`, from 0, of its domain. */
  fnValue(f: Id, i: number): Id {
    const kind = this.kindOf(f);
    if (kind === K_LONG) return this.itemOf(f, i);
    return this.part(f, kind === K_SEQ ? i : i + 1);
  }

  /** x :> v. */
  single(x: Id, v: Id): Id {
    const domain = this.made(K_SET, x);
    const base = this.begin();
    this.push(v);
    return this.fnFrom(domain, base);
  }

  // ---- sequences --------------------------------------------------------------------------------

  /**
   * Len(s), as a JavaScript number; of a string too, as in TLC. Throws when `s` is not a sequence.
   */
  len(s: Id): number {
    const kind = this.kind(s);
    if (kind === K_SEQ) return this.words(s);
    if (kind === K_LONG) return this.lengthOf(s);
    if (kind === K_STR) return this.strVal(s).length;
    return fail(`Len needs a sequence as its argument, not ${this.toText(s)}`);
  }

  /**
   * Element `i` of a sequence, from 1. Throws when `s` is not a sequence or has no such element.
   */
  at(s: Id, i: number): Id {
    const kind = this.kind(s);
    if (kind === K_SEQ)
      return i > 0 && i <= this.words(s) ? this.part(s, i - 1) : this.notInDomain(s, this.int(i));
    if (kind !== K_LONG) return this.apply(s, this.int(i));
    return i > 0 && i <= this.lengthOf(s)
      ? this.itemOf(s, i - 1)
      : this.notInDomain(s, this.int(i));
  }

  /** Append(s, v). */
  append(s: Id, v: Id): Id {
    if (this.isSeq(s)) return this.extended(s, v);
    return fail(`Append needs a sequence, not ${this.toText(s)}`);
  }

  /** s \o t, of sequences or of strings. */
  concat(s: Id, t: Id): Id {
    if (this.isSeq(s) && this.isSeq(t)) {
      if (s === this.emptySeq) return t;
      if (t === this.emptySeq) return s;
      return this.joined(s, t);
    }
    if (this.kind(s) === K_STR && this.kind(t) === K_STR)
      return this.str(this.strVal(s) + this.strVal(t));
    return fail(
      `\\o needs two sequences or two strings, not ${this.toText(s)} and ${this.toText(t)}`,
    );
  }

  /** Head(s). */
  head(s: Id): Id {
    if (!this.isSeq(s)) return fail(`Head needs a sequence as its argument, not ${this.toText(s)}`);
    if (s === this.emptySeq) return fail('Head needs a sequence that is not empty');
    return this.itemOf(s, 0);
  }

  /** Tail(s), of a sequence or a string. */
  tail(s: Id): Id {
    if (this.kind(s) === K_STR) {
      const text = this.strVal(s);
      return text === ''
        ? fail('Tail needs a sequence that is not empty')
        : this.str(text.slice(1));
    }
    if (!this.isSeq(s)) return fail(`Tail needs a sequence as its argument, not ${this.toText(s)}`);
    if (s === this.emptySeq) return fail('Tail needs a sequence that is not empty');
    return this.between(s, 1, this.lengthOf(s));
  }

  /** SubSeq(s, m, n), of a sequence or a string; `m` and `n` are JavaScript numbers. */
  subSeq(s: Id, m: number, n: number): Id {
    const isString = this.kind(s) === K_STR;
    if (!isString && !this.isSeq(s)) {
      return fail(`SubSeq needs a sequence as its first argument, not ${this.toText(s)}`);
    }
    if (m > n) return isString ? this.str('') : this.emptySeq;
    const length = this.len(s);
    if (m < 1 || n > length)
      fail(`SubSeq: the index ${m < 1 || m > length ? m : n} is outside ${this.toText(s)}`);
    if (isString) return this.str(this.strVal(s).slice(m - 1, n));
    if (m === 1 && n === length) return s;
    return this.between(s, m - 1, n);
  }
}
