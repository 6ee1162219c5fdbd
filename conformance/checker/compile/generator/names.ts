/**
 * Resolves names: the parameters of a call, the body of a definition, and the variable that an
 * action assigns.
 */
import { nth } from '../../common/cast.ts';
import {
  type Arg,
  bodyOf,
  type Callee,
  type Expr,
  type ExprOf,
  type OpSym,
  type ParamSym,
  type VarSym,
} from '../../semantics/ir.ts';
import { nativeOf } from '../analysis/forms.ts';
import {
  type At,
  type Closure,
  type Ctx,
  closureAt,
  type Env,
  lookup,
  type OperatorBinding,
} from './code.ts';
import { type Gen, unset } from './gen.ts';
import { isShared } from './state.ts';

/** Binds parameters to arguments that are evaluated where they are used. */
export function bindArgs(
  g: Gen,
  op: OpSym,
  args: readonly Arg[],
  env: Env | undefined,
  ctx: Ctx,
): Env | undefined {
  let out = env;
  op.params.forEach((p, i) => {
    const a = nth(args, i);
    out = {
      sym: p,
      outer: out,
      binding: a.k === 'opArg' ? operatorBinding(g, a.op, ctx) : closureOf(g, a, ctx),
    };
  });
  return out;
}

/** The body of a called operator with its arguments bound, if the call can be inlined. */
export function inlinedCall(g: Gen, e: Expr, ctx: Ctx): At | undefined {
  const op = e.k === 'call' ? e.op : undefined;
  const body = op && g.analysis.inlined(op);
  if (e.k !== 'call' || op?.k !== 'op' || body === undefined || op.captures || g.isLarge(body))
    return undefined;
  return { x: body, ctx: { ...ctx, env: bindArgs(g, op, e.args, undefined, ctx) } };
}

/**
 * The conjuncts of a formula in the order of their evaluation.
 * @param isPremise takes those of `P` in `P => Q` or `~P` instead, which hold if `P` is false.
 *   Other formulas then have none
 * @param enter looks into a call
 */
export function* conjunctsOf(
  { x, ctx }: At,
  isPremise: boolean,
  enter?: (call: At) => At | undefined,
): Generator<At> {
  const body = enter?.({ x, ctx });
  if (body !== undefined) yield* conjunctsOf(body, isPremise, enter);
  else if (isPremise) {
    if (x.k === 'prim' && (x.op === '=>' || x.op === '~'))
      yield* conjunctsOf({ x: nth(x.args, 0), ctx }, false, enter);
  } else if (x.k === 'prim' && x.op === '/\\')
    for (const y of x.args) yield* conjunctsOf({ x: y, ctx }, false, enter);
  else yield { x, ctx };
}

/** The closure for an expression argument. A forwarded parameter keeps its existing closure. */
export function closureOf(g: Gen, arg: Expr, ctx: Ctx): Closure {
  return (
    (arg.k === 'ref' ? closureAt(ctx.env, arg.sym) : undefined) ?? g.closure(arg, ctx.env, ctx)
  );
}

/** The binding for an operator argument. A forwarded parameter is resolved immediately. */
export function operatorBinding(g: Gen, op: Callee, ctx: Ctx): OperatorBinding {
  const forwarded = op.k === 'param' ? lookup(ctx.env, op)?.binding : undefined;
  return forwarded?.k === 'operator' ? forwarded : g.operator(op, ctx.env, ctx);
}

export const RECURSION_AROUND_SEARCH =
  'ENABLED, or a composition, that needs the next value of an argument of a recursive operator';

/** Symbols with the code of their values. */
export interface Passed {
  readonly symbols: readonly (ParamSym | OpSym)[];
  readonly values: readonly string[];
}

/**
 * Returns the free parameters and bound variables of an action with their values, so that they can
 * be passed to a separate program.
 */
export function passedSymbols(g: Gen, action: Expr, ctx: Ctx, what: string): Passed {
  const symbols = g.analysis.free(action);
  const values = symbols.map((sym) => {
    if (sym.k !== 'param' || sym.arity > 0)
      throw g.unsupported(
        `${what} of an action that takes operators, or local definitions, from around it`,
        action.loc,
      );
    return g.tmpJs(ctx, g.id({ k: 'ref', sym, loc: action.loc }, ctx));
  });
  return { symbols, values };
}

/** Binds the symbols from `passedSymbols` to the parameters p0, p1, ... of a function. */
export function parameterEnv(
  symbols: Passed['symbols'],
  nextOf?: (sym: ParamSym | OpSym) => string | undefined,
): Env | undefined {
  return symbols.reduce<Env | undefined>(
    (outer, sym, i) => ({
      sym,
      binding: { k: 'code', code: { js: `p${i}`, rep: 'id' }, next: nextOf?.(sym) },
      outer,
    }),
    undefined,
  );
}

/**
 * Is a definition with this body evaluated as a whole, instead of being taken apart at each use?
 */
function isOpaque(g: Gen, body: Expr): boolean {
  return g.isLarge(body) && !isVast(g, body) && g.constantOf(body) === undefined;
}

function isKept(g: Gen, { x, recurses }: Closure): boolean {
  return isOpaque(g, x) || (recurses && !isVast(g, x));
}

/** Is it a set that may be far too large to list, so that it must be tested element by element? */
function isVast(g: Gen, x: Expr): boolean {
  if (x.k !== 'setFilter')
    return isPower(x) || ['Sequences!Seq', 'Naturals!..'].includes(nativeOf(x));
  const known = g.constantOf(x.bound.set);
  if (known === undefined) return isVast(g, x.bound.set);
  return (
    g.heap.isSet(known) &&
    (!g.heap.isEnumerable(known) || g.heap.sizeBound(known) > g.thresholds.listedConstant)
  );
}

/**
 * Follows parameters and parameterless definitions to the expression behind a name.
 * @param evenLarge also unfolds large definitions, for callers that depend on the expression's form
 */
export function unfold(g: Gen, x: Expr, ctx: Ctx, evenLarge = false): At {
  let named: ParamSym | OpSym | undefined =
    x.k === 'ref' && x.sym.k === 'param' ? x.sym : undefined;
  if (x.k === 'call' && x.args.length === 0) {
    const { op } = x;
    const body = g.analysis.inlined(x.op);
    if (op.k !== 'op' || body === undefined || op.params.length > 0 || isShared(g, op, ctx))
      return { x, ctx };
    if (!op.captures)
      return evenLarge || !isOpaque(g, body)
        ? unfold(g, body, { ...ctx, env: undefined }, evenLarge)
        : { x, ctx };
    named = op;
  }
  const binding = named && lookup(ctx.env, named)?.binding;
  if (binding?.k !== 'closure' || (!evenLarge && isKept(g, binding))) return { x, ctx };
  return unfold(g, binding.x, { ...ctx, env: binding.env }, evenLarge);
}

/**
 * Whether the expression is a power set, a product, or a set of functions or records. Testing
 * membership in such a set is much cheaper than listing it.
 */
export function isPower(set: Expr): boolean {
  return (
    set.k === 'fcnSet' ||
    set.k === 'recordSet' ||
    set.k === 'times' ||
    (set.k === 'prim' && set.op === 'SUBSET')
  );
}

/**
 * Like `unfold`, but also unfolds definitions with arguments. Then `x \in S(a)` does not have to
 * build S(a), which may be infinite or a subset of a very large set.
 */
export function unfoldCalls(g: Gen, set: Expr, ctx: Ctx): At {
  const { x, ctx: at } = unfold(g, set, ctx);
  if (x.k !== 'call') return { x, ctx: at };
  const { op } = x;
  if (
    op.k === 'op' &&
    op.body?.k === 'setFilter' &&
    isShared(g, op, at) &&
    isPower(op.body.bound.set)
  )
    return { x: op.body, ctx: { ...at, env: undefined } };
  if (x.args.length === 0) return { x, ctx: at };
  if (
    op.k !== 'op' ||
    op.body === undefined ||
    op.native !== undefined ||
    op.recursive ||
    op.captures
  )
    return { x, ctx: at };
  if (isOpaque(g, op.body)) return { x, ctx: at };
  return unfoldCalls(g, op.body, { ...at, env: bindArgs(g, op, x.args, undefined, at) });
}

/** The variable that `x'` (or, in an initial predicate, `x`) names. */
export function targetOf(g: Gen, init: boolean, x: Expr, ctx: Ctx): VarSym | undefined {
  if (init) return variableOf(g, x, ctx);
  if (x.k === 'prim' && x.op === "'" && x.args[0] !== undefined)
    return variableOf(g, x.args[0], ctx);
  const next = follow(g, x, ctx);
  return next === undefined ? undefined : targetOf(g, init, next.x, next.ctx);
}

/**
 * The variable of which `x` names a part in the state that is being built: `f'[i]`, `r.a'`, or
 * `f[i]` where `isBuilt`.
 */
function ownerOf(g: Gen, isBuilt: boolean, x: Expr, ctx: Ctx, isPart = false): VarSym | undefined {
  if (x.k === 'dot' || x.k === 'fcnApply')
    return ownerOf(g, isBuilt, x.k === 'dot' ? x.rec : x.fn, ctx, true);
  if (x.k === 'prim' && x.op === "'") return ownerOf(g, true, nth(x.args, 0), ctx, isPart);
  if (x.k === 'ref' && x.sym.k === 'var') return isBuilt && isPart ? x.sym : undefined;
  const next = follow(g, x, ctx);
  return next && ownerOf(g, isBuilt, next.x, next.ctx, isPart);
}

/** Emits an error if a conjunct tries to assign only a part of a variable. */
export function refusePart(g: Gen, isBuilt: boolean, x: Expr, ctx: Ctx): void {
  const v = ownerOf(g, isBuilt, x, ctx);
  if (v === undefined || ctx.assigned.has(v.index)) return;
  const { name } = v;
  const example =
    ctx.initial === true ? `${name} = [k \\in S |-> e]` : `${name}' = [${name} EXCEPT ![k] = e]`;
  g.fail(
    ctx,
    `${unset(v, ctx)}, and a part of ${name} cannot be set alone. Set all of it, as in ${example}`,
    x.loc,
  );
}

/** The variable that an expression refers to, if it is just a variable. */
export function variableOf(g: Gen, x: Expr, ctx: Ctx): VarSym | undefined {
  if (x.k === 'ref' && x.sym.k === 'var') return x.sym;
  const next = follow(g, x, ctx);
  return next === undefined ? undefined : variableOf(g, next.x, next.ctx);
}

/** The expression that a parameter or a parameterless definition refers to. */
export function follow(g: Gen, x: Expr, ctx: Ctx): At | undefined {
  const inside = (c: Closure | undefined): At | undefined =>
    c && { x: c.x, ctx: { ...ctx, env: c.env } };
  if (x.k === 'ref') return inside(closureAt(ctx.env, x.sym));
  if (x.k === 'let') {
    if (x.defs.length === 0) return { x: x.body, ctx };
    // `LET y == x' IN y`
    const named = x.body.k === 'call' ? x.body.op : undefined;
    const found = x.defs.find((d) => d === named && d.params.length === 0 && !d.recursive);
    return found?.body === undefined ||
      g.analysis.free(found.body).some((sym) => x.defs.some((d) => d === sym))
      ? undefined
      : { x: found.body, ctx };
  }
  // `withArguments` has only wrapped an expression in order to bind its parameters.
  if (x.k === 'call' && x.op.k === 'op' && x.op.name === 'LAMBDA' && !x.op.captures)
    return { x: bodyOf(x.op), ctx: { ...ctx, env: bindArgs(g, x.op, x.args, undefined, ctx) } };
  if (x.k !== 'call' || x.args.length > 0) return undefined;
  const { op } = x;
  if (op.k !== 'op' || op.body === undefined || op.recursive) return undefined;
  return op.captures
    ? inside(closureAt(ctx.env, op))
    : { x: op.body, ctx: { ...ctx, env: undefined } };
}

/** The function that an expression defines or refers to, with its environment. */
export function functionBehind(
  g: Gen,
  x: Expr,
  ctx: Ctx,
): { readonly fn: ExprOf<'fcn'>; readonly env: Env | undefined } | undefined {
  if (x.k === 'fcn') return { fn: x, env: ctx.env };
  const op = x.k === 'call' && x.args.length === 0 ? x.op : undefined;
  const local = op?.k === 'op' && op.captures ? lookup(ctx.env, op) : undefined;
  if (op?.k === 'op' && op.body?.k === 'fcn' && local?.binding.k === 'recursive')
    return { fn: op.body, env: local.at };
  const next = follow(g, x, ctx);
  return next === undefined ? undefined : functionBehind(g, next.x, next.ctx);
}
