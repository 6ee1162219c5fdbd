/**
 * Finds the entries of variables that a part of a formula reads, such as `pc[2]` for `pc[i] = "cs"`
 * where i is 2.
 */

import { orUndefined } from '../common/errors.ts';
import {
  type Arg,
  bodyOf,
  type Expr,
  type ExprOf,
  forEachChild,
  type OpSym,
  type ParamSym,
  type VarSym,
} from '../semantics/ir.ts';
import type { Heap, Id } from '../values/heap.ts';
import { type Explainer, inCall, inLet, type Place } from './explain.ts';

/** A variable, or a part of its value. */
export interface Entry {
  readonly variable: VarSym;
  /** Each key selects an entry of a function, or an element of a set. */
  readonly keys: readonly Id[];
  readonly isPrimed: boolean;
}

/** The context of an expression. `keys` are applied to its value. */
interface Use extends Omit<Entry, 'variable'> {
  readonly place: Place;
}

/**
 * After this many calls, each definition is read only once more, because the number of calls can
 * grow exponentially.
 */
const MAX_CALLS = 200;
/**
 * Each key that is not a literal or a witness needs a compiled program. Later keys count as
 * unknown.
 */
const MAX_EVALUATIONS = 24;

/**
 * Collects entries. If a key has no single value, as under a quantifier, the whole function counts
 * as read.
 */
export class Entries {
  private readonly found: Map<string, Entry> = new Map();
  private readonly seen: readonly [unprimed: Set<OpSym>, primed: Set<OpSym>] = [
    new Set(),
    new Set(),
  ];
  private readonly explainer: Explainer;
  private readonly heap: Heap;
  private calls = 0;
  private evaluations: number;

  /** @param evaluations how many keys may be evaluated */
  constructor(explainer: Explainer, heap: Heap, evaluations: number = MAX_EVALUATIONS) {
    this.evaluations = evaluations;
    this.explainer = explainer;
    this.heap = heap;
  }

  /** @param keys are applied to the value of `x` */
  of(x: Expr, place: Place, keys: readonly Id[] = []): readonly Entry[] {
    this.visit(x, { place, keys, isPrimed: false });
    return [...this.found.values()];
  }

  private visit(x: Arg, use: Use): void {
    const whole = { ...use, keys: [] };
    switch (x.k) {
      case 'opArg':
        if (x.op.k === 'op') this.visitOnce(x.op, whole);
        return;
      case 'ref':
        if (x.sym.k === 'var')
          this.add({ variable: x.sym, keys: use.keys, isPrimed: use.isPrimed });
        if (x.sym.k === 'param') this.visitName(x.sym, use);
        return;
      case 'dot':
        this.visit(x.rec, { ...use, keys: [this.heap.str(x.field), ...use.keys] });
        return;
      case 'fcnApply': {
        const key = this.explainer.analysis.isClosedConstant(x.fn)
          ? undefined
          : this.keyOf(x.arg, use);
        this.visit(x.fn, key === undefined ? whole : { ...use, keys: [key, ...use.keys] });
        this.visit(x.arg, whole);
        return;
      }
      case 'let':
        this.visit(x.body, { ...use, place: inLet(x, use.place) });
        return;
      case 'call':
        this.visitCall(x, use);
        return;
      default:
        if (x.k === 'prim' && x.op === "'")
          forEachChild(x, (child) => this.visit(child, { ...use, isPrimed: true }));
        else forEachChild(x, (child) => this.visit(child, whole));
        if (x.k === 'prim' && x.op === 'UNCHANGED')
          forEachChild(x, (child) => this.visit(child, { ...whole, isPrimed: true }));
    }
  }

  private add(entry: Entry): void {
    this.found.set([entry.variable.index, entry.isPrimed, ...entry.keys].join(), entry);
  }

  /**
   * A parameter reads what its argument reads. The witness m of `\A m \in msgs` is an element of
   * that variable.
   */
  private visitName(sym: ParamSym, use: Use): void {
    const meaning = use.place.meanings.get(sym);
    if (meaning === undefined) return;
    if ('arg' in meaning) this.visit(meaning.arg, { ...use, place: meaning.place });
    else if (isSelection(meaning.set))
      this.visit(meaning.set, { place: meaning.place, keys: [meaning.witness], isPrimed: false });
  }

  private visitCall(x: ExprOf<'call'>, use: Use): void {
    const op = this.explainer.definitionOf(x);
    const isEntered = op !== undefined && !op.recursive && ++this.calls <= MAX_CALLS;
    for (const arg of x.args)
      if (!isEntered || arg.k === 'opArg') this.visit(arg, { ...use, keys: [] });
    if (isEntered) this.visit(bodyOf(op), { ...use, place: inCall(x, op, use.place) });
    else if (op !== undefined) this.visitOnce(op, use);
  }

  /** Reads a definition without knowing its arguments. */
  private visitOnce(op: OpSym, { place, isPrimed }: Use): void {
    const seen = this.seen[isPrimed ? 1 : 0];
    if (op.body === undefined || seen.has(op)) return;
    seen.add(op);
    const meanings = new Map([...place.meanings].filter(([sym]) => !op.params.includes(sym)));
    this.visit(op.body, { place: { ...place, meanings }, keys: [], isPrimed });
  }

  private keyOf(x: Expr, use: Use): Id | undefined {
    const { place, isPrimed } = use;
    if (x.k === 'str') return this.heap.str(x.value);
    const meaning = x.k === 'ref' && x.sym.k === 'param' ? place.meanings.get(x.sym) : undefined;
    if (meaning !== undefined && 'witness' in meaning) return meaning.witness;
    if (meaning !== undefined && meaning.arg.k !== 'opArg')
      return this.keyOf(meaning.arg, { ...use, place: meaning.place });
    if (!this.isKnown(x, place) || this.evaluations-- <= 0) return undefined;
    return orUndefined(() =>
      this.explainer.valueOf(
        place.around(isPrimed ? { k: 'prim', op: "'", args: [x], loc: x.loc } : x),
      ),
    );
  }

  /** Whether every parameter in an expression has one value. */
  private isKnown(x: Arg, place: Place): boolean {
    if (x.k === 'opArg') return false;
    return this.explainer.analysis.free(x).every((sym) => {
      if (sym.k === 'op') return true;
      const meaning = place.meanings.get(sym);
      return (
        meaning !== undefined && ('witness' in meaning || this.isKnown(meaning.arg, meaning.place))
      );
    });
  }
}

/** Whether an expression is a variable or selects a part of one, as `inbox[p]` does. */
export function isSelection(x: Expr): boolean {
  if (x.k === 'fcnApply') return isSelection(x.fn);
  if (x.k === 'dot') return isSelection(x.rec);
  if (x.k === 'prim') return x.op === "'" && x.args.every(isSelection);
  return x.k === 'ref' && x.sym.k === 'var';
}
