/** Compiles and compares the scopes within a temporal formula. */
import type { Expr } from '../../semantics/ir.ts';
import {
  type Argument,
  asExpression,
  type Bound,
  bindingOf,
  type Scope,
} from '../../semantics/unfolding.ts';
import type { Analysis } from '../analysis/analysis.ts';
import { bindLet } from '../expressions/expr.ts';
import { type Code, type Ctx, type Env, konst } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { operatorBinding } from '../generator/names.ts';
import { evaluateConstant } from './evaluate.ts';

/**
 * Converts a scope for the compiler of expressions.
 * @param codes replaces the values of some bound variables
 */
export function environment(
  g: Gen,
  scope: Scope,
  ctx: Ctx,
  codes?: ReadonlyMap<Bound, Code>,
): Env | undefined {
  if (scope === undefined) return undefined;
  const outer = environment(g, scope.outer, ctx, codes);
  if (scope.k === 'value')
    return {
      sym: scope.sym,
      binding: { k: 'code', code: codes?.get(scope) ?? konst(scope.value) },
      outer,
    };
  if (scope.k === 'let') return bindLet(g, scope.x, { ...ctx, env: outer }).env;
  const within = scope.within === scope.outer ? outer : environment(g, scope.within, ctx, codes);
  const { arg, sym } = scope;
  if (arg.k === 'opArg')
    return { sym, binding: operatorBinding(g, arg.op, { ...ctx, env: within }), outer };
  return { sym, binding: g.closure(arg, within, ctx), outer };
}

/** The value of an expression, or undefined if it depends on the state. */
export function constantIn(g: Gen, x: Expr, scope: Scope): number | undefined {
  return evaluateConstant(g, x, (inner, ctx) => environment(inner, scope, ctx));
}

export function isSameScope(a: Scope, b: Scope): boolean {
  if (a === b) return true;
  return (
    a?.k === 'value' &&
    b?.k === 'value' &&
    a.sym === b.sym &&
    a.value === b.value &&
    isSameScope(a.outer, b.outer)
  );
}

/**
 * The part of a scope that some expressions use. Two uses with the same `shape` differ only in the
 * values of `bound`.
 */
export interface Use {
  readonly shape: string;
  readonly bound: readonly Bound[];
}

/** @returns undefined if the expressions use an operator argument or a local definition */
export function useOf(g: Gen, xs: readonly Expr[], scope: Scope): Use | undefined {
  const seen: (Bound | Argument)[] = [];
  const shape: (number | string)[] = [];
  const visit = (x: Expr, at: Scope): boolean => {
    shape.push(`x${g.ordinal(x)}`);
    return g.analysis.free(x).every((sym) => {
      const found = sym.k === 'param' ? bindingOf(at, sym) : undefined;
      if (found === undefined) return false;
      shape.push(seen.indexOf(found));
      if (seen.includes(found)) return true;
      seen.push(found);
      return found.k === 'value' || (found.arg.k !== 'opArg' && visit(found.arg, found.within));
    });
  };
  if (!xs.every((x) => visit(x, scope))) return undefined;
  return { shape: shape.join(), bound: seen.filter((s) => s.k === 'value') };
}

/** Whether `test` holds for the expression, or for an argument that it uses. */
export function someArgument(
  analysis: Analysis,
  x: Expr,
  scope: Scope,
  test: (x: Expr, scope: Scope) => boolean,
): boolean {
  if (test(x, scope)) return true;
  return analysis.parameters(x).some((sym) => {
    const found = sym.k === 'param' ? bindingOf(scope, sym) : undefined;
    if (found?.k !== 'argument') return false;
    const { arg, within } = found;
    return someArgument(analysis, asExpression(arg), within, test);
  });
}
