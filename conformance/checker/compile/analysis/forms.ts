/** Builds and recognises common forms of expressions. */

import type { Loc } from '../../common/errors.ts';
import { type Expr, forEachChild, type ParamSym } from '../../semantics/ir.ts';

export function prim(op: string, args: readonly [Expr, ...Expr[]], loc: Loc = args[0].loc): Expr {
  return { k: 'prim', op, args, loc };
}

export const unchangedOf = (x: Expr, loc?: Loc): Expr => prim('UNCHANGED', [x], loc);
export const changedOf = (x: Expr, loc?: Loc): Expr => prim('~', [unchangedOf(x, loc)]);

/** A fresh name, by which an expression can refer to a computed value. */
export const parameterAt = (loc: Loc): ParamSym => ({ k: 'param', name: 'v', arity: 0, loc });

/** The built-in operator that an expression calls, such as `Sequences!Len`, or the empty string. */
export function nativeOf(x: Expr): string {
  return x.k === 'call' && x.op.k === 'op' ? (x.op.native ?? '') : '';
}

/** The two ends, if the expression is `a..b`. */
export function boundsOfInterval(x: Expr): readonly [low: Expr, high: Expr] | undefined {
  if (x.k !== 'call' || nativeOf(x) !== 'Naturals!..') return undefined;
  // The parameters of an instance come first.
  const [low, high] = x.args.slice(-2).filter((end) => end.k !== 'opArg');
  return low && high && [low, high];
}

export function someChild(x: Expr, test: (child: Expr) => boolean): boolean {
  let found = false;
  forEachChild(x, (child) => {
    found ||= test(child);
  });
  return found;
}
