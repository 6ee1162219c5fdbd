/**
 * Assignments to a set or bag of messages. `msgs' = (msgs \ {m}) \cup {r}` becomes two changes, and
 * builds no set.
 */
import { nth } from '../../common/cast.ts';
import type { Expr, ExprOf, VarSym } from '../../semantics/ir.ts';
import { nativeOf, parameterAt } from '../analysis/forms.ts';
import { genUpdate, ifInDomain, keyOf } from '../collections/functions.ts';
import { bindLet } from '../expressions/expr.ts';
import { variablesRead } from '../generator/arguments.ts';
import type { Code, Ctx } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { inlinedCall, unfold, variableOf } from '../generator/names.ts';
import { segmentName } from '../generator/state.ts';

/**
 * The methods of `Segment` for an operator, if the variable is its left operand and if it is its
 * right one.
 */
type Methods = readonly [left: string, right?: string];

const ON_SETS: Readonly<Record<string, Methods>> = {
  '\\cup': ['union', 'union'],
  '\\': ['remove'],
};
const ON_FUNCTIONS: Readonly<Record<string, Methods>> = {
  'TLC!@@': ['extend', 'override'],
  'Bags!(+)': ['plus', 'plus'],
  'Bags!(-)': ['minus'],
};

/** Emits a choice between two blocks. */
export function storeBranches(
  g: Gen,
  e: ExprOf<'if'>,
  ctx: Ctx,
  store: (x: Expr, ctx: Ctx) => void,
): void {
  store(e.then, g.openBranch(ctx, `if (${g.bool(e.cond, ctx)}) {`));
  store(e.else, g.openBranch(ctx, 'else {'));
}

/** Writes the value of `x` to the segment of `v` in the next state. */
export function storeSegment(g: Gen, v: VarSym, x: Expr, ctx: Ctx): void {
  const isRead = ctx.mode === 'S' && variablesRead(g.analysis, x, ctx.env).includes(v.index);
  if (!isRead || !storeChanges(g, v, x, ctx))
    ctx.block.out.line(`${segmentName(v.index)}.replace(${g.part(x, ctx)});`);
}

function storeChanges(g: Gen, v: VarSym, x: Expr, from: Ctx): boolean {
  const { x: e, ctx } = unfold(g, x, from);
  const shape = nth(g.layout.shapes, v.index);
  const isFunction = shape.k === 'set' && shape.pairs === true;
  const call = e.k === 'call' && e.args.length > 0 ? inlinedCall(g, e, ctx) : undefined;
  if (e.k === 'ref' && e.sym === v) ctx.block.out.line(`${segmentName(v.index)}.keep();`);
  else if (e.k === 'if') storeBranches(g, e, ctx, (y, at) => storeSegment(g, v, y, at));
  else if (e.k === 'let') storeSegment(g, v, e.body, bindLet(g, e, ctx));
  else if (call !== undefined) storeSegment(g, v, call.x, call.ctx);
  else if (e.k === 'except' && isFunction) storeExcept(g, v, e, ctx);
  else if (e.k === 'fcn' && isFunction) return storeRestriction(g, v, e, ctx);
  else if (e.k === 'prim' && !isFunction) return storeOperator(g, v, e, ON_SETS[e.op], ctx);
  else if (e.k === 'call' && isFunction)
    return storeOperator(g, v, e, ON_FUNCTIONS[nativeOf(e)], ctx);
  else return false;
  return true;
}

function storeOperator(
  g: Gen,
  v: VarSym,
  e: ExprOf<'prim'> | ExprOf<'call'>,
  methods: Methods | undefined,
  ctx: Ctx,
): boolean {
  const [a, b, more] = e.args;
  if (
    methods === undefined ||
    a === undefined ||
    b === undefined ||
    more !== undefined ||
    a.k === 'opArg' ||
    b.k === 'opArg'
  )
    return false;
  const isLeft = isBuiltOn(g, v, a, ctx);
  const method = methods[isLeft ? 0 : 1];
  if (method === undefined || !(isLeft || isBuiltOn(g, v, b, ctx))) return false;
  if (isLeft) storeSegment(g, v, a, ctx);
  const other = operand(g, isLeft ? b : a, ctx);
  if (!isLeft) storeSegment(g, v, b, ctx);
  const segment = segmentName(v.index);
  const own: Code = { js: `${segment}.valueNext()`, rep: 'id' };
  orReplace(g, v, `${segment}.${method}(${other.js})`, ctx, (slow) => {
    const bound = bindValues(
      g,
      [a, b],
      isLeft ? [g.tmp(slow, own), other] : [other, g.tmp(slow, own)],
      slow,
    );
    return g.part({ ...e, args: bound.refs }, bound.ctx);
  });
  return true;
}

/**
 * Whether an expression starts from the variable, as `(v \ a) \cup b` does, and does not only read
 * it. If in doubt, it is taken to do so.
 */
function isBuiltOn(g: Gen, v: VarSym, x: Expr, ctx: Ctx): boolean {
  const { x: e, ctx: at } = unfold(g, x, ctx);
  const isNew =
    ['setEnum', 'setMap', 'setFilter', 'record'].includes(e.k) ||
    (e.k === 'call' && e.op.name === ':>');
  return !isNew && variablesRead(g.analysis, e, at.env).includes(v.index);
}

function storeExcept(g: Gen, v: VarSym, e: ExprOf<'except'>, ctx: Ctx): void {
  const segment = segmentName(v.index);
  storeSegment(g, v, e.fn, ctx);
  for (const u of e.updates) {
    const key = keyOf(g, nth(u.path, 0), ctx);
    const old = g.tmpJs(ctx, g.at(u.loc, `${segment}.old(${key})`));
    const sub = ifInDomain(g, old, key, u, ctx);
    sub.block.out.line(`${segment}.except(${key}, ${genUpdate(g, old, u, 1, sub)});`);
  }
}

/** `[m \in DOMAIN v \ S |-> v[m]]`, the usual way to take a message out of a bag. */
function storeRestriction(g: Gen, v: VarSym, e: ExprOf<'fcn'>, ctx: Ctx): boolean {
  const [bound, more] = e.bounds;
  const { body } = e;
  if (bound === undefined || more !== undefined || bound.tuple || body.k !== 'fcnApply')
    return false;
  if (body.arg.k !== 'ref' || body.arg.sym !== bound.syms[0] || variableOf(g, body.fn, ctx) !== v)
    return false;
  const [domain, gone] = bound.set.k === 'prim' && bound.set.op === '\\' ? bound.set.args : [];
  if (
    domain?.k !== 'prim' ||
    domain.op !== 'DOMAIN' ||
    variableOf(g, nth(domain.args, 0), ctx) !== v
  )
    return false;
  if (gone === undefined || g.analysis.shows(gone)) return false;
  const segment = segmentName(v.index);
  const keys = operand(g, gone, ctx);
  ctx.block.out.line(`${segment}.keep();`);
  orReplace(g, v, `${segment}.remove(${keys.js})`, ctx, (slow) => g.part(e, slow));
  return true;
}

function operand(g: Gen, x: Expr, ctx: Ctx): Code {
  const code = g.gen(x, ctx);
  return g.tmp(ctx, code.rep === 'id' ? code : { js: g.toId(code), rep: 'id' });
}

/**
 * Emits a change. If the segment refuses it, the whole value is computed, which also gives the
 * errors.
 */
function orReplace(g: Gen, v: VarSym, change: string, ctx: Ctx, whole: (ctx: Ctx) => string): void {
  const slow = g.openBranch(ctx, `if (!${change}) {`);
  slow.block.out.line(`${segmentName(v.index)}.replace(${whole(slow)});`);
}

/** Binds computed values to fresh parameters, so that expressions can refer to them. */
function bindValues(
  g: Gen,
  places: readonly Expr[],
  values: readonly Code[],
  from: Ctx,
): { readonly refs: readonly Expr[]; readonly ctx: Ctx } {
  const syms = places.map(({ loc }) => parameterAt(loc));
  const ctx = syms.reduce((at, sym, i) => g.bind(at, sym, nth(values, i)), from);
  return { refs: syms.map((sym): Expr => ({ k: 'ref', sym, loc: sym.loc })), ctx };
}
