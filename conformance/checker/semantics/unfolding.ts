/** Looks through the definitions, LETs and arguments of a temporal formula. */
import { nth } from '../common/cast.ts';
import {
  type Arg,
  bodyOf,
  type Callee,
  type Expr,
  type ExprOf,
  isClosed,
  isLocal,
  type ParamSym,
  passedOn,
  withArguments,
  withDefinitions,
} from './ir.ts';
import { levelOf } from './levels.ts';
import { lambda } from './scope.ts';

/** A bound variable with one element of its set. */
export interface Bound {
  readonly k: 'value';
  readonly sym: ParamSym;
  readonly value: number;
  readonly outer: Scope;
}

export interface Argument {
  readonly k: 'argument';
  readonly sym: ParamSym;
  readonly arg: Arg;
  readonly within: Scope;
  /** Caches, because an argument may be used many times at each level of calls. */
  level?: number;
  closed?: Arg;
  readonly outer: Scope;
}

export type Scope =
  | undefined
  | Bound
  | Argument
  | { readonly k: 'let'; readonly x: ExprOf<'let'>; readonly outer: Scope };

export function bindingOf(scope: Scope, sym: ParamSym): Bound | Argument | undefined {
  for (let s = scope; s !== undefined; s = s.outer) if (s.k !== 'let' && s.sym === sym) return s;
  return undefined;
}

/** The level of an expression, with the arguments that its parameters stand for. */
export function levelIn(x: Expr, scope: Scope): number {
  return levelOf(x, (sym) => {
    const found = bindingOf(scope, sym);
    if (found?.k !== 'argument') return 0;
    const { arg, within } = found;
    found.level ??= levelIn(asExpression(arg), within);
    return found.level;
  });
}

/**
 * The body of a LET or of a called definition, or the argument of a parameter, with its scope. It
 * is undefined for other expressions.
 */
export function entered(
  x: Expr,
  scope: Scope,
): { readonly x: Expr; readonly scope: Scope } | undefined {
  if (x.k === 'let') return { x: x.body, scope: { k: 'let', x, outer: scope } };
  if (x.k === 'ref') {
    const found = x.sym.k === 'param' ? bindingOf(scope, x.sym) : undefined;
    return found?.k === 'argument' && found.arg.k !== 'opArg'
      ? { x: found.arg, scope: found.within }
      : undefined;
  }
  if (x.k !== 'call') return undefined;
  const { op, home } = operatorIn(x.op, scope);
  if (op.k !== 'op' || op.body === undefined || op.native !== undefined || op.recursive)
    return undefined;
  return { x: op.body, scope: applied(op.params, x.args, scope, home) };
}

function applied(
  params: readonly ParamSym[],
  args: readonly Arg[],
  within: Scope,
  home: Scope,
): Scope {
  return params.reduce<Scope>(
    (outer, sym, i) => ({ k: 'argument', sym, arg: nth(args, i), within, outer }),
    home,
  );
}

/**
 * Gives bound names new symbols. Otherwise a helper that is used inside itself would capture its
 * own names.
 */
export function renamed(
  params: readonly ParamSym[],
  fresh: readonly ParamSym[],
  scope: Scope,
): Scope {
  return applied(
    params,
    fresh.map((sym) => passedOn(sym, sym.loc)),
    undefined,
    scope,
  );
}

/**
 * The operator behind a parameter. Its body sees the names of the place that passed it, and not
 * those of the call.
 */
export function operatorIn(
  op: Callee,
  scope: Scope,
): { readonly op: Callee; readonly home: Scope } {
  const found = op.k === 'param' ? bindingOf(scope, op) : undefined;
  return found?.k === 'argument' && found.arg.k === 'opArg'
    ? operatorIn(found.arg.op, found.within)
    : { op, home: scope };
}

/** The argument that a parameter stands for, or else the expression itself. */
export function meaningOf(x: Expr, scope: Scope): Expr {
  const found = x.k === 'ref' && x.sym.k === 'param' ? bindingOf(scope, x.sym) : undefined;
  return found?.k === 'argument' && found.arg.k !== 'opArg'
    ? meaningOf(found.arg, found.within)
    : x;
}

/** For analyses, an operator argument counts as a call. */
export function asExpression(arg: Arg): Expr {
  return arg.k === 'opArg' ? { k: 'call', op: arg.op, args: [], loc: arg.loc } : arg;
}

/**
 * Wraps an expression in the definitions and arguments that it uses, so that it needs no scope.
 * Names from `renamed` stay free.
 */
export function closed(x: Expr, scope: Scope): Expr {
  if (scope === undefined || isClosed(x)) return x;
  if (x.k === 'call' && x.op.k === 'op' && !x.op.captures)
    return { ...x, args: x.args.map((arg) => closedArgument(arg, scope)) };
  return withArguments(withDefinitions(x), (sym) => argumentOf(sym, scope));
}

function argumentOf(sym: ParamSym, scope: Scope): Arg | undefined {
  const found = bindingOf(scope, sym);
  if (found?.k !== 'argument') return undefined;
  found.closed ??= closedArgument(found.arg, found.within);
  return found.closed;
}

function closedArgument(arg: Arg, scope: Scope): Arg {
  if (arg.k !== 'opArg') return closed(arg, scope);
  const { op, loc } = arg;
  if (op.k === 'param') return argumentOf(op, scope) ?? arg;
  if (op.k === 'const' || !op.captures) return arg;
  const params = op.params.map((sym) => ({ ...sym }));
  const body: Expr = isLocal(op)
    ? { k: 'call', op, args: params.map((sym) => passedOn(sym, loc)), loc }
    : bodyOf(op);
  return {
    ...arg,
    op: lambda(
      op.module,
      params,
      closed(body, isLocal(op) ? scope : renamed(op.params, params, scope)),
      op.loc,
    ),
  };
}
