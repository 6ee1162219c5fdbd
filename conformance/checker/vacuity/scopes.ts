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

/** The body of a LET or of a called definition, or the argument of a parameter, with its scope. It is undefined for other expressions. */
export function entered(analysis: Analysis, x: X, scope: Scope): { readonly x: X; readonly scope: Scope } | undefined {
  if (x.k === 'let') return { x: x.body, scope: { k: 'let', x, outer: scope } };
  if (x.k === 'ref') {
    const found = x.sym.k === 'param' ? bindingOf(scope, x.sym) : undefined;
    return found?.k === 'argument' && found.arg.k !== 'opArg' ? { x: found.arg, scope: found.within } : undefined;
  }
  if (x.k !== 'call') return undefined;
  const op = analysis.target(x.op);
  const body = analysis.inlined(x.op);
  if (op.k !== 'op' || body === undefined) return undefined;
  const inner = op.params.reduce<Scope>((outer, sym, i) => {
    const arg = x.args[i];
    return arg === undefined ? outer : { k: 'argument', sym, arg, within: scope, outer };
  }, scope);
  return { x: body, scope: inner };
}
