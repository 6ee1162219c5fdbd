/** Finds the conjuncts of a formula that give a constant its value, such as `N = 3`. */
import type { Expr } from './ir.ts';
import { closed, entered, type Scope } from './unfolding.ts';

interface Equation {
  readonly constant: string;
  readonly value: Expr;
}

/** Looks through definitions and LET. Each value can be evaluated alone. */
export function equationsOf(formula: Expr): readonly Equation[] {
  const visit = (x: Expr, scope: Scope): readonly Equation[] => {
    if (x.k === 'prim' && x.op === '/\\') return x.args.flatMap((part) => visit(part, scope));
    const [left, right] = x.k === 'prim' && x.op === '=' ? x.args : [];
    if (left?.k === 'ref' && left.sym.k === 'const' && right !== undefined)
      return [{ constant: left.sym.name, value: closed(right, scope) }];
    const inner = entered(x, scope);
    return inner === undefined ? [] : visit(inner.x, inner.scope);
  };
  return visit(formula, undefined);
}
