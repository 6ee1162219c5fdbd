/** Looks through the parameters of an expression to their arguments. */
import type { Analysis } from '../compile/analysis/analysis.ts';
import { bindingOf, type Scope } from '../compile/program/temporal-scope.ts';
import type { X } from '../semantics/ir.ts';

/** The argument that a parameter stands for, or else the expression itself. */
export function meaningOf(x: X, scope: Scope): X {
  const found = x.k === 'ref' && x.sym.k === 'param' ? bindingOf(scope, x.sym) : undefined;
  return found?.k === 'argument' && found.arg.k !== 'opArg' ? meaningOf(found.arg, found.within) : x;
}

/** Whether `test` holds for the expression, or for an argument that it uses. */
export function someArgument(analysis: Analysis, x: X, scope: Scope, test: (x: X, scope: Scope) => boolean): boolean {
  if (test(x, scope)) return true;
  return analysis.parameters(x).some((sym) => {
    const found = sym.k === 'param' ? bindingOf(scope, sym) : undefined;
    if (found?.k !== 'argument') return false;
    const { arg, within } = found;
    return someArgument(analysis, arg.k === 'opArg' ? { k: 'call', op: arg.op, args: [], loc: arg.loc } : arg, within, test);
  });
}
