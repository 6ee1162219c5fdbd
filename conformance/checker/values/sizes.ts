/** Computes the size of a lazy set from its form, without enumerating it. */
import {
  type Id,
  K_LAZY,
  K_SET,
  L_CAP,
  L_CUP,
  L_DIFF,
  L_FCNSET,
  L_FILTER,
  L_INTERVAL,
  L_KSUBSET,
  L_PROD,
  L_RECSET,
  L_SUBSET,
} from './kinds.ts';
import { HeapSets } from './sets.ts';
import { fail } from './storage.ts';

export abstract class HeapSizes extends HeapSets {
  isEnumerable(id: Id): boolean {
    return (
      this.sizeBound(id) <=
      (this.kind(id) === L_INTERVAL ? this.thresholds.maxInterval : this.thresholds.maxSet)
    );
  }

  /**
   * An upper bound for the number of elements, exact without \cup, \cap, \ and filters. Infinity if
   * it is not a set, or infinite.
   */
  sizeBound(id: Id): number {
    return this.kind(id) === K_SET
      ? this.words(id)
      : this.sizeFrom(id, (operand) => this.sizeBound(operand));
  }

  /** The bound for a lazy set, given the sizes of its operands. */
  protected sizeFrom(id: Id, sizeOf: (operand: Id) => number): number {
    const operand = (i: number): number => sizeOf(this.part(id, i));
    const kind = this.kind(id);
    switch (kind) {
      case L_INTERVAL:
        return this.intVal(this.part(id, 1)) - this.intVal(this.part(id, 0)) + 1;
      case L_SUBSET:
        return power(2, operand(0));
      case L_KSUBSET:
        return binomial(operand(0), this.intVal(this.part(id, 1)));
      case L_FCNSET:
        return power(operand(1), operand(0));
      case L_RECSET:
      case L_PROD: {
        const factors = this.parts(id)
          .slice(kind === L_RECSET ? 1 : 0)
          .map(sizeOf);
        return factors.includes(Infinity)
          ? Infinity
          : factors.reduce((product, factor) => finite(product * factor), 1);
      }
      case L_CUP: {
        const a = operand(0);
        const b = operand(1);
        return a === Infinity || b === Infinity ? Infinity : finite(a + b);
      }
      case L_CAP:
        return Math.min(operand(0), operand(1));
      case L_DIFF:
      case L_FILTER:
        return operand(0);
      default:
        return Infinity;
    }
  }

  /**
   * IsFiniteSet(s). As in TLC, a function counts as finite. Throws for other values that are not
   * sets.
   */
  isFiniteSet(s: Id): boolean {
    const kind = this.kind(s);
    if (kind >= K_SET && kind < K_LAZY) return true;
    if (kind < K_SET) return fail(`IsFiniteSet needs a set, not ${this.toText(s)}`);
    switch (kind) {
      case L_INTERVAL:
      case L_KSUBSET:
        return true;
      case L_SUBSET:
        return this.isFiniteSet(this.part(s, 0));
      case L_CUP:
      case L_FCNSET:
        return this.isFiniteSet(this.part(s, 0)) && this.isFiniteSet(this.part(s, 1));
      case L_RECSET:
      case L_PROD:
        for (let i = kind === L_RECSET ? 1 : 0; i < this.words(s); i++)
          if (!this.isFiniteSet(this.part(s, i))) return false;
        return true;
      case L_CAP:
        if (this.isFiniteSet(this.part(s, 0)) || this.isFiniteSet(this.part(s, 1))) return true;
        return fail(`Cannot decide whether ${this.toText(s)} is finite`);
      case L_DIFF:
        if (this.isFiniteSet(this.part(s, 0))) return true;
        if (this.isFiniteSet(this.part(s, 1))) return false;
        return fail(`Cannot decide whether ${this.toText(s)} is finite`);
      case L_FILTER:
        return (
          this.isFiniteSet(this.part(s, 0)) ||
          fail(`Cannot decide whether ${this.toText(s)} is finite`)
        );
      default:
        return false;
    }
  }
}

/** Numbers that left the range of doubles are still finite set sizes. */
function finite(n: number): number {
  return Math.min(n, Number.MAX_VALUE);
}

/** The number of ways to choose k of n things. */
export function binomial(n: number, k: number): number {
  if (k < 0 || k > n) return 0;
  let out = 1;
  for (let i = 1; i <= Math.min(k, n - k); i++) out = finite((out * (n - i + 1)) / i);
  return out;
}

function power(base: number, exponent: number): number {
  return base === Infinity || exponent === Infinity ? Infinity : finite(base ** exponent);
}
