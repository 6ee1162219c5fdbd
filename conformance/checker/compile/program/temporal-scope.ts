/** The parameters, bound variables and local definitions that are in scope within a temporal formula. */
import { nth } from '../../common/cast.ts';
import type { Arg, Callee, ParamSym, X, XOf } from '../../semantics/ir.ts';
import { levelOf } from '../../semantics/levels.ts';
import { bindLet } from '../expressions/expr.ts';
import { type Code, type Ctx, type Env, konst } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { operatorBinding } from '../generator/names.ts';
import { evaluateConstant } from './evaluate.ts';

/** A bound variable with one element of its set. */
export interface Bound {
  readonly k: 'value';
  readonly sym: ParamSym;
  readonly value: number;
  readonly outer: Scope;
}

interface Argument {
  readonly k: 'argument';
  readonly sym: ParamSym;
  readonly arg: Arg;
  readonly within: Scope;
  level?: number;
  readonly outer: Scope;
}

export type Scope = undefined | Bound | Argument | { readonly k: 'let'; readonly x: XOf<'let'>; readonly outer: Scope };

/** Converts a scope for the compiler of expressions. @param codes replaces the values of some bound variables */
export function environment(g: Gen, scope: Scope, ctx: Ctx, codes?: ReadonlyMap<Bound, Code>): Env | undefined {
  if (scope === undefined) return undefined;
  const outer = environment(g, scope.outer, ctx, codes);
  if (scope.k === 'value') return { sym: scope.sym, binding: { k: 'code', code: codes?.get(scope) ?? konst(scope.value) }, outer };
  if (scope.k === 'let') return bindLet(g, scope.x, { ...ctx, env: outer }).env;
  const within = scope.within === scope.outer ? outer : environment(g, scope.within, ctx, codes);
  const { arg, sym } = scope;
  if (arg.k === 'opArg') return { sym, binding: operatorBinding(g, arg.op, { ...ctx, env: within }), outer };
  return { sym, binding: g.closure(arg, within, ctx), outer };
}

/** The value of an expression, or undefined if it depends on the state. */
export function constantIn(g: Gen, x: X, scope: Scope): number | undefined {
  return evaluateConstant(g, x, (inner, ctx) => environment(inner, scope, ctx));
}

export function bindingOf(scope: Scope, sym: ParamSym): Bound | Argument | undefined {
  for (let s = scope; s !== undefined; s = s.outer) if (s.k !== 'let' && s.sym === sym) return s;
  return undefined;
}

/** The level of an expression, with the arguments that its parameters stand for. */
export function levelIn(x: X, scope: Scope): number {
  return levelOf(x, (sym) => {
    const found = bindingOf(scope, sym);
    if (found?.k !== 'argument') return 0;
    const { arg, within } = found;
    found.level ??= levelIn(arg.k === 'opArg' ? { k: 'call', op: arg.op, args: [], loc: arg.loc } : arg, within);
    return found.level;
  });
}

/** The body of a LET or of a called definition, or the argument of a parameter, with its scope. It is undefined for other expressions. */
export function entered(x: X, scope: Scope): { readonly x: X; readonly scope: Scope } | undefined {
  if (x.k === 'let') return { x: x.body, scope: { k: 'let', x, outer: scope } };
  if (x.k === 'ref') {
    const found = x.sym.k === 'param' ? bindingOf(scope, x.sym) : undefined;
    return found?.k === 'argument' && found.arg.k !== 'opArg' ? { x: found.arg, scope: found.within } : undefined;
  }
  if (x.k !== 'call') return undefined;
  const { op, home } = operatorIn(x.op, scope);
  if (op.k !== 'op' || op.body === undefined || op.native !== undefined || op.recursive) return undefined;
  const inner = op.params.reduce<Scope>((outer, sym, i) => ({ k: 'argument', sym, arg: nth(x.args, i), within: scope, outer }), home);
  return { x: op.body, scope: inner };
}

/** The operator behind a parameter. Its body sees the names of the place that passed it, and not those of the call. */
function operatorIn(op: Callee, scope: Scope): { readonly op: Callee; readonly home: Scope } {
  const found = op.k === 'param' ? bindingOf(scope, op) : undefined;
  return found?.k === 'argument' && found.arg.k === 'opArg' ? operatorIn(found.arg.op, found.within) : { op, home: scope };
}

export function isSameScope(a: Scope, b: Scope): boolean {
  if (a === b) return true;
  return a?.k === 'value' && b?.k === 'value' && a.sym === b.sym && a.value === b.value && isSameScope(a.outer, b.outer);
}

/** The part of a scope that some expressions use. Two uses with the same `shape` differ only in the values of `bound`. */
export interface Use {
  readonly shape: string;
  readonly bound: readonly Bound[];
}

/** @returns undefined if the expressions use an operator argument or a local definition */
export function useOf(g: Gen, xs: readonly X[], scope: Scope): Use | undefined {
  const seen: (Bound | Argument)[] = [];
  const shape: (number | string)[] = [];
  const visit = (x: X, at: Scope): boolean => {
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
