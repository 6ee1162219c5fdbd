/**
 * Recognizes the formulas that cannot tell permuted values apart, so that no sample has to test
 * them (symmetry-audit.ts).
 *
 * TLA+ can treat two model values differently only through a constant that singles one out, or
 * through their order. `CHOOSE` and some built-in operators see that order. A formula without these
 * has the permuted value in a permuted state, by induction on its structure.
 */
import { type Analysis, analysisOf } from '../compile/analysis/analysis.ts';
import { boundsOfInterval, nativeOf } from '../compile/analysis/forms.ts';
import type { Program } from '../compile/program/program.ts';
import { attempt } from '../compile/runtime/tentative.ts';
import {
  type Callee,
  calledBy,
  type Expr,
  type ExprOf,
  subexpressionsOf,
  substitutesOf,
} from '../semantics/ir.ts';
import { NONE, type Permutation } from '../values/heap.ts';

/** The built-in operators that ignore the order and the names of model values. */
const ORDERLESS =
  /^(Naturals|Integers|Sequences|FiniteSets|Bags)!|^TLC!(:>|@@|Assert|Permutations)$/;
const COMPARISON = /^Naturals![<>]=?$/;

function isOrderless(op: Callee): boolean {
  if (op.k !== 'op') return op.k === 'param';
  return op.native === undefined || (op.host === undefined && ORDERLESS.test(op.native));
}

/** Recognizes a choice from `a..b`, and forms such as `CHOOSE x \in S : \A y \in S : x >= y`. */
function choosesInteger({ set, syms, tuple, body }: ExprOf<'choose'>): boolean {
  if (set === undefined || tuple) return false;
  if (boundsOfInterval(set) !== undefined) return true;
  if (body.k !== 'quant' || body.q !== 'A' || body.bounds.length !== 1) return false;
  const [bound] = body.bounds;
  const test = body.body;
  if (set.k !== 'ref' || bound?.set.k !== 'ref' || bound.set.sym !== set.sym || bound.tuple)
    return false;
  return (
    test.k === 'call' &&
    COMPARISON.test(nativeOf(test)) &&
    [...syms, ...bound.syms].every((sym) => test.args.some((a) => a.k === 'ref' && a.sym === sym))
  );
}

/** The parts that an evaluation may reach. A LET definition counts where it is used. */
function partsOf(x: Expr): readonly Expr[] {
  const bodies = calledBy(x).flatMap((op) =>
    op.k === 'op' && op.native === undefined ? (op.body ?? []) : [],
  );
  return [...(x.k === 'let' ? [x.body] : subexpressionsOf(x)), ...bodies, ...substitutesOf(x)];
}

export class SymmetricForm {
  private readonly program: Program;
  private readonly permutations: readonly Permutation[];
  private readonly analysis: Analysis;
  private readonly suspects: WeakMap<Expr, boolean> = new WeakMap();
  private readonly fixed: Map<number, boolean> = new Map();

  constructor(program: Program, permutations: readonly Permutation[]) {
    this.program = program;
    this.permutations = permutations;
    this.analysis = analysisOf(program.model);
  }

  /** If in doubt, the answer is false. */
  holdsOf(formula: Expr): boolean {
    const { program, analysis } = this;
    const isSuspect = (x: Expr): boolean => this.isSuspect(x);
    // The loop also visits the parts that it adds.
    const reached = new Set([formula]);
    for (const x of reached) {
      if (analysis.isClosedConstant(x) && analysis.deep(x, this.suspects, isSuspect)) {
        // `{a, b}` singles out nothing, although its parts do.
        const value = attempt(program.model, () => program.constant(x));
        if (value !== NONE && value !== undefined && this.isFixed(value)) continue;
      }
      if (isSuspect(x)) return false;
      for (const part of partsOf(x)) reached.add(part);
    }
    return true;
  }

  /** Whether this node alone may tell values apart. */
  private isSuspect(x: Expr): boolean {
    if (x.k === 'choose') return !choosesInteger(x);
    if (x.k !== 'ref' || x.sym.k !== 'const') return !calledBy(x).every(isOrderless);
    const value = this.program.model.values.get(x.sym);
    return value === undefined || !this.isFixed(value);
  }

  private isFixed(value: number): boolean {
    const { heap } = this.program.model;
    // A lazy set is not permuted.
    const isFixed =
      this.fixed.get(value) ??
      (heap.isSettled(value) && this.permutations.every((p) => heap.permute(value, p) === value));
    this.fixed.set(value, isFixed);
    return isFixed;
  }
}
