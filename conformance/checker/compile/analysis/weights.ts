/**
 * How much code an expression becomes if every definition and every argument is inlined wherever it
 * is used.
 */

import { getOrCompute } from '../../common/memo.ts';
import {
  type Expr,
  type ExprOf,
  forEachChild,
  type OpSym,
  type ParamSym,
} from '../../semantics/ir.ts';
import { type Analysis, isAction } from './analysis.ts';

/** Weights grow exponentially along a chain of definitions, and must stay finite. */
const MAX = 1e9;

/** How an expression uses a parameter. */
interface Use {
  /** The number of copies of the argument. */
  readonly count: number;
  /** The argument may be evaluated in another state than the expression, as under a prime. */
  readonly isPrimed: boolean;
}

const UNUSED: Use = { count: 0, isPrimed: false };

export class Weights {
  private readonly analysis: Analysis;
  private readonly weights: Map<Expr, number> = new Map();
  private readonly uses: Map<ParamSym, Map<Expr, Use>> = new Map();

  constructor(analysis: Analysis) {
    this.analysis = analysis;
  }

  /** The number of nodes after inlining. */
  of(x: Expr): number {
    const known = this.weights.get(x);
    if (known !== undefined) return known;
    // This placeholder ends the recursion for a function that refers to itself.
    this.weights.set(x, 0);
    let n = 1;
    if (x.k === 'let') n += this.of(x.body);
    else if (x.k === 'call') n += this.ofCall(x);
    else
      forEachChild(x, (child) => {
        n += this.of(child);
      });
    this.weights.set(x, Math.min(n, MAX));
    return Math.min(n, MAX);
  }

  private ofCall(x: ExprOf<'call'>): number {
    const body = this.analysis.inlined(x.op);
    // A constant, such as a large table, is replaced by its value.
    if (
      body !== undefined &&
      x.args.length === 0 &&
      this.analysis.size(body) > 64 &&
      this.analysis.isClosedConstant(body)
    )
      return 0;
    return this.argumentsOf(x).reduce(
      (n, { arg, use }) => n + use.count * this.of(arg),
      body === undefined ? 0 : this.of(body),
    );
  }

  /** How a definition uses its own parameter. */
  use(op: OpSym, param: ParamSym): Use {
    return op.body === undefined ? UNUSED : this.useIn(op.body, param);
  }

  /** The arguments of a call, each with the use that the callee makes of it. */
  private argumentsOf({
    op,
    args,
  }: ExprOf<'call'>): readonly { readonly arg: Expr; readonly use: Use }[] {
    const isInlined = this.analysis.inlined(op) !== undefined;
    const other: Use = {
      count: 1,
      isPrimed: op.k !== 'op' || (op.body !== undefined && this.analysis.hasPrime(op.body)),
    };
    return args.flatMap((a, i) => {
      const arg = a.k === 'opArg' ? this.analysis.inlined(a.op) : a;
      const param = op.k === 'op' ? op.params[i] : undefined;
      return arg === undefined
        ? []
        : [
            {
              arg,
              use: isInlined && op.k === 'op' && param !== undefined ? this.use(op, param) : other,
            },
          ];
    });
  }

  private useIn(x: Expr, param: ParamSym): Use {
    if (!this.analysis.mentions(x, param)) return UNUSED;
    const known = getOrCompute(this.uses, param, () => new Map());
    const before = known.get(x);
    if (before !== undefined) return before;
    known.set(x, { count: 1, isPrimed: this.analysis.hasPrime(x) });
    const use = this.compute(x, param);
    known.set(x, use);
    return use;
  }

  private compute(x: Expr, param: ParamSym): Use {
    if (x.k === 'let') return this.useIn(x.body, param);
    let count = x.k === 'ref' ? 1 : 0;
    let isPrimed = isAction(x);
    const add = (part: Expr, outer: Use = { count: 1, isPrimed: false }): void => {
      const inner = this.useIn(part, param);
      count += outer.count * inner.count;
      isPrimed ||= inner.isPrimed || (inner !== UNUSED && outer.isPrimed);
    };
    if (x.k !== 'call') forEachChild(x, add);
    else {
      const { op } = x;
      if (op === param) count += 1;
      if (op.k === 'op' && op.body !== undefined && !op.params.includes(param)) add(op.body);
      for (const { arg, use } of this.argumentsOf(x)) add(arg, use);
      // An operator argument may prime what the callee gives to it.
      isPrimed ||= x.args.some((a) => a.k === 'opArg') && this.analysis.hasPrime(x);
    }
    return { count: Math.min(Math.max(count, 1), MAX), isPrimed };
  }
}

const shared = new WeakMap<Analysis, Weights>();

/** The weights that all users of an analysis share. */
export function weightsOf(analysis: Analysis): Weights {
  return getOrCompute(shared, analysis, () => new Weights(analysis));
}
