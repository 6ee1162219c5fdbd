/** Functions, records, tuples and EXCEPT. */
import { nth } from '../../common/cast.ts';
import type { Loc } from '../../common/errors.ts';
import type { Binder, ExceptUpdate, Expr, ExprOf } from '../../semantics/ir.ts';
import { FALSE, L_FILTER, L_FUNCTION, TRUE } from '../../values/heap.ts';
import { type Code, type Ctx, hasTwoStates, id, konst, lookup } from '../generator/code.ts';
import type { Gen, Handlers } from '../generator/gen.ts';
import { unfold } from '../generator/names.ts';
import { isBag, pathOf, readPath, segmentMethod } from '../generator/state.ts';
import { bindElement, fromParts, memberOf, requireInDomain } from './sets.ts';

/** `f[e]`. */
function genApply(g: Gen, x: ExprOf<'fcnApply'>, ctx: Ctx): Code {
  const path = pathOf(g, x, ctx);
  if (path !== undefined) return readPath(g, path);
  const bag = g.analysis.size(x.fn) <= 2 ? pathOf(g, x.fn, ctx) : undefined;
  if (isBag(bag))
    return {
      js: g.at(x.loc, `${segmentMethod(bag, 'apply')}(${g.tmpJs(ctx, g.part(x.arg, ctx))})`),
      rep: 'id',
    };
  const { x: fn, ctx: at } = unfold(g, x.fn, ctx);
  if (fn.k === 'fcn' && fn.self === undefined && isBeta(g, fn)) return beta(g, fn, at, x, ctx);
  const item =
    fn.k === 'tuple' && x.arg.k === 'num' ? fn.items[Number(x.arg.value) - 1] : undefined;
  if (fn.k === 'tuple' && item !== undefined && areAtoms(g, fn.items, at)) return g.gen(item, at);
  const { js: f, lazy } = functionValue(g, x.fn, ctx);
  const a = g.gen(x.arg, ctx);
  const [key] = g.operands(ctx, [a.rep === 'int' ? a.js : g.toPart(a)]);
  const js = `${a.rep === 'int' ? 'AT' : 'H.apply'}(${f}, ${key})`;
  return { js: g.at(x.loc, js), rep: 'id', lazy };
}

/**
 * Whether expressions are literals or values at hand. They cannot fail, so one part of a tuple or
 * record of them is taken without building it. That also lets a test of its tag be decided here.
 */
function areAtoms(g: Gen, items: readonly Expr[], ctx: Ctx): boolean {
  return items.every((item) => {
    const { x, ctx: at } = unfold(g, item, ctx);
    const binding =
      x.k === 'ref' && x.sym.k === 'param' ? lookup(at.env, x.sym)?.binding : undefined;
    if (binding?.k === 'code') return binding.code.lazy !== true && !hasTwoStates(binding);
    const known = ['str', 'num', 'bool', 'ref'].includes(x.k) ? g.constantOf(x) : undefined;
    return known !== undefined && g.heap.isSettled(known);
  });
}

/** `r.a`. */
function genField(g: Gen, x: ExprOf<'dot'>, ctx: Ctx): Code {
  const path = pathOf(g, x, ctx);
  if (path !== undefined) return readPath(g, path);
  const { x: record, ctx: at } = unfold(g, x.rec, ctx);
  const fields = record.k === 'record' ? record.fields : [];
  const field = fields.findLast(({ name }) => name === x.field);
  const values = fields.map(({ value }) => value);
  if (field !== undefined && areAtoms(g, values, at)) return g.gen(field.value, at);
  return { js: g.at(x.loc, `H.field(${g.id(x.rec, ctx)}, ${g.heap.str(x.field)})`), rep: 'id' };
}

/** Compiles a function value, which may be lazy. */
function functionValue(g: Gen, x: Expr, ctx: Ctx): Code {
  const c = g.gen(x, ctx);
  return c.lazy === true ? g.tmp(ctx, c) : { js: g.tmpJs(ctx, g.toId(c)), rep: 'id' };
}

/**
 * `[x \in S |-> e][a]` is computed without the function where it is cheap, or where S cannot be
 * enumerated.
 */
function isBeta(g: Gen, fn: ExprOf<'fcn'>): boolean {
  if (fn.bounds.length !== 1 || fn.bounds[0]?.tuple === true) return false;
  const domain = g.constantOf(nth(fn.bounds, 0).set);
  return (
    g.analysis.size(fn.body) <= g.thresholds.inlinedFunction ||
    (domain !== undefined && !g.heap.isEnumerable(domain))
  );
}

function beta(g: Gen, fn: ExprOf<'fcn'>, at: Ctx, x: ExprOf<'fcnApply'>, ctx: Ctx): Code {
  const b = nth(fn.bounds, 0);
  const a = g.tmp(ctx, g.gen(x.arg, ctx));
  // An argument of the wrong kind is an error in the application, not in the definition of the
  // domain.
  const isInterval = b.set.k === 'call' && b.set.op.name === '..';
  requireInDomain(
    g,
    memberOf(g, a, isInterval ? { ...b.set, loc: x.loc } : b.set, at),
    a,
    x.loc,
    ctx,
  );
  return g.gen(fn.body, bindElement(g, b, a, at));
}

/** Compiles `[x \in S, y \in T |-> e]`, computing the values in the order of the domain. */
export function tabulate(
  g: Gen,
  bounds: readonly Binder[],
  ctx: Ctx,
  value: (ctx: Ctx, argument: string) => string,
): Code {
  const { set } = nth(bounds, 0);
  const isUnary = bounds.length === 1;
  const known = isUnary ? g.constantOf(set) : undefined;
  const isSmall =
    known !== undefined &&
    g.heap.isEnumerable(known) &&
    g.heap.sizeBound(known) <= g.thresholds.listedConstant;
  const explicit = isSmall ? g.heap.norm(known) : undefined;
  const listed = (js: string): string =>
    isUnary ? `SET(${js}, ${g.loc(set.loc)})` : `H.norm(${js})`;
  const dom = explicit ?? g.tmpJs(ctx, listed(domainOf(g, bounds, ctx)));
  const base = g.tmpJs(ctx, 'H.begin()');
  const i = g.name('i');
  const inner = g.openLoop(
    ctx,
    `for (let ${i} = 0, ${i}n = H.size(${dom}); ${i} < ${i}n; ${i}++) {`,
  );
  const e = g.tmpJs(inner, `H.elem(${dom}, ${i})`);
  const key: Code = explicit === undefined ? id(e) : { ...id(e), pos: { set: explicit, js: i } };
  const at = bounds.reduce(
    (outer, b, n) =>
      bindElement(g, b, isUnary ? key : g.tmp(inner, id(`H.at(${e}, ${n + 1})`)), outer),
    inner,
  );
  inner.block.out.line(`H.push(${value(at, e)});`);
  return g.tmp(ctx, id(`H.fnFrom(${dom}, ${base})`));
}

/** The domain of a function, which may be a lazy set. */
function domainOf(g: Gen, bounds: readonly Binder[], ctx: Ctx): string {
  const sets = bounds.map((b) => g.tmpJs(ctx, g.any(b.set, ctx)));
  return sets.length === 1 ? nth(sets, 0) : fromParts(g, sets, ctx, (base) => `H.prod(${base})`).js;
}

function genExcept(g: Gen, x: ExprOf<'except'>, ctx: Ctx): Code {
  const { js, lazy } = functionValue(g, x.fn, ctx);
  if (lazy !== true && x.updates.length > g.thresholds.separateUpdates)
    return genManyUpdates(g, js, x.updates, ctx);
  let f = js;
  for (const u of x.updates) f = genUpdate(g, f, u, 0, ctx, lazy);
  return { js: f, rep: 'id', lazy };
}

/**
 * The new values are collected first, because storing the function after each update would take
 * quadratic time and memory.
 */
function genManyUpdates(g: Gen, f: string, updates: readonly ExceptUpdate[], ctx: Ctx): Code {
  const changes = g.tmpJs(ctx, 'new Map()');
  for (const u of updates) {
    const key = keyOf(g, nth(u.path, 0), ctx);
    const old = g.tmpJs(ctx, `${changes}.get(${key}) ?? ${g.at(u.loc, `H.applyOr(${f}, ${key})`)}`);
    const sub = ifInDomain(g, old, key, u, ctx);
    sub.block.out.line(`${changes}.set(${key}, ${genUpdate(g, old, u, 1, sub)});`);
  }
  return g.tmp(ctx, { js: `UPDATED(${f}, ${changes})`, rep: 'id' });
}

/**
 * Opens the block that applies an update, given the old value at its key. A key outside the domain
 * gets a warning instead.
 */
export function ifInDomain(g: Gen, old: string, key: string, { loc }: ExceptUpdate, ctx: Ctx): Ctx {
  return g.openBranch(ctx, `if (${old} !== -2) {`, `} else unchanged(${key}, ${g.loc(loc)});`);
}

/** The key that a selector of EXCEPT names. */
export function selectorKey(g: Gen, selector: ExceptUpdate['path'][number], ctx: Ctx): Code {
  return selector.k === 'field' ? konst(g.heap.str(selector.name)) : g.gen(selector.arg, ctx);
}

/** The same key as an id. */
export function keyOf(g: Gen, selector: ExceptUpdate['path'][number], ctx: Ctx): string {
  return selector.k === 'field' ? String(g.heap.str(selector.name)) : g.computed(selector.arg, ctx);
}

/**
 * Compiles one EXCEPT update of `f`, starting at selector `from` of its path. As in TLC, a key
 * outside the domain changes nothing.
 */
export function genUpdate(
  g: Gen,
  f: string,
  u: ExceptUpdate,
  from: number,
  ctx: Ctx,
  lazy = false,
): string {
  const selector = u.path[from];
  if (selector === undefined) {
    const old: Code = { js: f, rep: 'id', lazy };
    return g.tmpJs(ctx, (lazy ? g.any : g.part).call(g, u.value, g.bind(ctx, u.at, old)));
  }
  const key = keyOf(g, selector, ctx);
  const old = g.tmpJs(ctx, g.at(u.loc, `H.applyOr(${f}, ${key})`));
  const result = g.name('u');
  ctx.block.out.line(`let ${result} = ${f};`);
  const sub = ifInDomain(g, old, key, u, ctx);
  sub.block.out.line(
    `${result} = H.except(${f}, ${key}, ${genUpdate(g, old, u, from + 1, sub, lazy)});`,
  );
  return result;
}

function genRecord(g: Gen, x: ExprOf<'record'>, ctx: Ctx): Code {
  const shape = g.heap.shape(x.fields.map((f) => f.name));
  const values = new Map(
    x.fields.map((f) => [g.heap.str(f.name), g.tmpJs(ctx, g.part(f.value, ctx))] as const),
  );
  const ordered = g.heap.shapeFields(shape).flatMap((field) => values.get(field) ?? []);
  return fromParts(g, ordered, ctx, (base) => `H.recFrom(${shape}, ${base})`);
}

export const FUNCTIONS: Handlers<'fcn' | 'fcnApply' | 'dot' | 'except' | 'record' | 'tuple'> = {
  fcn: (g, x, ctx) => tabulate(g, x.bounds, ctx, (at) => g.part(x.body, at)),
  fcnApply: genApply,
  dot: genField,
  except: genExcept,
  record: genRecord,
  tuple: (g, x, ctx) => {
    const ids = x.items.map((i) => g.tmpJs(ctx, g.part(i, ctx)));
    return fromParts(g, ids, ctx, (base) => `H.seqFrom(${base})`);
  },
};

/**
 * Lazy values over infinite sets, such as `[x \in Nat |-> x + 1]` and `{x \in Nat : x > 5}`, are
 * evaluated per element.
 */

/** Whether one of the bound sets is known to be infinite. */
export function isEndless(g: Gen, bounds: readonly Binder[]): boolean {
  return bounds.some(({ set }) => {
    const known = g.constantOf(set);
    return known !== undefined && g.heap.isSet(known) && !g.heap.isEnumerable(known);
  });
}

/** Compiles a function with an infinite domain. Its body is evaluated at each application. */
export function genEndlessFunction(g: Gen, fn: ExprOf<'fcn'>, ctx: Ctx): Code {
  const a = g.name('a');
  const name = g.lambda(ctx, [a], (inner) =>
    g.any(fn.body, withArgument(g, fn.bounds, a, inner, fn.loc)),
  );
  return deferFunction(g, fn.bounds, name, ctx);
}

/** Creates a lazy function that is backed by the JavaScript function `name`. */
export function deferFunction(g: Gen, bounds: readonly Binder[], name: string, ctx: Ctx): Code {
  return g.tmp(ctx, {
    js: `H.defer(${L_FUNCTION}, ${domainOf(g, bounds, ctx)}, ${name})`,
    rep: 'id',
    lazy: true,
  });
}

/** Compiles a subset of an infinite set. Its predicate is evaluated at each membership test. */
export function genEndlessSet(g: Gen, x: ExprOf<'setFilter'>, ctx: Ctx): Code {
  const { bound, body } = x;
  const constant = g.analysis.isClosedConstant(x) ? g.ref('kept', {}) : '{}';
  const e = g.name('e');
  const name = g.lambda(
    ctx,
    [e],
    (inner) => `${g.bool(body, bindElement(g, bound, id(e), inner))} ? ${TRUE} : ${FALSE}`,
  );
  return g.tmp(ctx, {
    js: `H.defer(${L_FILTER}, ${g.any(bound.set, ctx)}, ${name}, ${constant})`,
    rep: 'id',
    lazy: true,
  });
}

/**
 * Binds a function's bound variables to the argument `a`, after a check that it is in the domain.
 */
export function withArgument(
  g: Gen,
  bounds: readonly Binder[],
  a: string,
  inner: Ctx,
  loc: Loc,
): Ctx {
  if (bounds.length > 1) inner.block.out.line(`TUPLE(${a}, ${bounds.length}, ${g.loc(loc)});`);
  return bounds.reduce((at, b, i) => {
    const part = bounds.length === 1 ? id(a) : g.tmp(inner, id(`H.at(${a}, ${i + 1})`));
    requireInDomain(g, memberOf(g, part, b.set, inner), id(a), loc, inner);
    return bindElement(g, b, part, at);
  }, inner);
}
