/** Functions, records, tuples and EXCEPT. */
import { nth } from '../../common/cast.ts';
import type { Loc } from '../../common/errors.ts';
import type { Binder, ExceptUpdate, X, XOf } from '../../semantics/ir.ts';
import { FALSE, L_FILTER, L_FUNCTION, TRUE } from '../../values/heap.ts';
import type { Code, Ctx } from '../generator/code.ts';
import type { Gen, Handlers } from '../generator/gen.ts';
import { unfold } from '../generator/names.ts';
import { isBag, pathOf, readPath, segmentMethod } from '../generator/state.ts';
import { bindElement, memberOf } from './sets.ts';

/** `f[e]`. */
function genApply(g: Gen, x: XOf<'fcnApply'>, ctx: Ctx): Code {
  const path = pathOf(g, x, ctx);
  if (path !== undefined) return readPath(g, path);
  const bag = g.analysis.size(x.fn) <= 2 ? pathOf(g, x.fn, ctx) : undefined;
  if (isBag(bag)) return { js: g.at(x.loc, `${segmentMethod(bag, 'apply')}(${g.tmpJs(ctx, g.part(x.arg, ctx))})`), rep: 'id' };
  const { x: fn, ctx: at } = unfold(g, x.fn, ctx);
  if (fn.k === 'fcn' && fn.self === undefined && isBeta(g, fn)) return beta(g, fn, at, x, ctx);
  const { js: f, lazy } = functionValue(g, x.fn, ctx);
  const a = g.gen(x.arg, ctx);
  const [key] = g.operands(ctx, [a.rep === 'int' ? a.js : g.toPart(a)]);
  const js = `${a.rep === 'int' ? 'AT' : 'H.apply'}(${f}, ${key})`;
  return { js: g.at(x.loc, js), rep: 'id', ...(lazy === true ? { lazy } : {}) };
}

/** Compiles a function value, which may be lazy. */
function functionValue(g: Gen, x: X, ctx: Ctx): Code {
  const c = g.gen(x, ctx);
  return c.lazy === true ? g.tmp(ctx, c) : { js: g.tmpJs(ctx, g.toId(c)), rep: 'id' };
}

/** `[x \in S |-> e][a]` is computed without the function where it is cheap, or where S cannot be enumerated. */
function isBeta(g: Gen, fn: XOf<'fcn'>): boolean {
  if (fn.bounds.length !== 1 || fn.bounds[0]?.tuple === true) return false;
  const domain = g.constantOf(nth(fn.bounds, 0).set);
  return g.analysis.size(fn.body) <= g.thresholds.inlinedFunction || (domain !== undefined && !g.heap.isEnumerable(domain));
}

function beta(g: Gen, fn: XOf<'fcn'>, at: Ctx, x: XOf<'fcnApply'>, ctx: Ctx): Code {
  const b = nth(fn.bounds, 0);
  const a = g.tmp(ctx, g.gen(x.arg, ctx));
  const inner: Ctx = { ...at, block: ctx.block };
  // An argument of the wrong kind is an error in the application, not in the definition of the domain.
  const isInterval = b.set.k === 'call' && b.set.op.name === '..';
  const test = memberOf(g, a, isInterval ? { ...b.set, loc: x.loc } : b.set, inner);
  if (test.js !== 'true') ctx.block.out.line(`if (!${test.js}) outside(${g.toId(a)}, ${g.loc(x.loc)});`);
  const [sym] = b.syms;
  return sym === undefined ? a : g.gen(fn.body, g.bind(inner, sym, a));
}

/** Compiles `[x \in S, y \in T |-> e]`, computing the values in the order of the domain. */
export function tabulate(g: Gen, bounds: readonly Binder[], ctx: Ctx, value: (ctx: Ctx, argument: string) => string): Code {
  const { out } = ctx.block;
  const names = bounds.flatMap((b) => (b.tuple ? [b] : b.syms.map((s) => ({ ...b, syms: [s] }))));
  const [only] = names;
  const dom = g.name('d');
  const base = g.name('z');
  const i = g.name('i');
  const e = g.name('e');
  const inner = g.loop(ctx);
  let at = inner;
  if (names.length === 1 && only !== undefined) {
    const known = g.constantOf(only.set);
    const explicit =
      known !== undefined && g.heap.isEnumerable(known) && g.heap.sizeBound(known) <= g.thresholds.listedConstant
        ? g.heap.norm(known)
        : undefined;
    out.line(`const ${dom} = ${explicit ?? `SET(${g.any(only.set, ctx)}, ${g.loc(only.set.loc)})`};`);
    const element: Code = { js: e, rep: 'id', ...(explicit === undefined ? {} : { pos: { set: explicit, js: i } }) };
    at = bindElement(g, only, element, inner);
  } else {
    const sets = names.map((b) => g.tmpJs(ctx, g.any(b.set, ctx)));
    out.line(`const ${dom}b = H.begin(); ${sets.map((s) => `H.push(${s});`).join(' ')} const ${dom} = H.norm(H.prod(${dom}b));`);
    names.forEach((b, n) => {
      const part = g.tmp(inner, { js: `H.at(${e}, ${n + 1})`, rep: 'id' });
      at = bindElement(g, b, part, at);
    });
  }
  const js = value(at, e);
  out.line(
    `const ${base} = H.begin();\nfor (let ${i} = 0, ${i}n = H.size(${dom}); ${i} < ${i}n; ${i}++) {\nconst ${e} = H.elem(${dom}, ${i});`,
  );
  out.parts.push(inner.block.out);
  const t = g.name('f');
  out.line(`H.push(${js});\n}\nconst ${t} = H.fnFrom(${dom}, ${base});`);
  return { js: t, rep: 'id' };
}

function genExcept(g: Gen, x: XOf<'except'>, ctx: Ctx): Code {
  const { js, lazy } = functionValue(g, x.fn, ctx);
  if (lazy !== true && x.updates.length > g.thresholds.separateUpdates) return genManyUpdates(g, js, x.updates, ctx);
  let f = js;
  for (const u of x.updates) f = genUpdate(g, f, u, 0, ctx, lazy);
  return { js: f, rep: 'id', ...(lazy === true ? { lazy } : {}) };
}

/** The new values are collected first, because storing the function after each update would take quadratic time and memory. */
function genManyUpdates(g: Gen, f: string, updates: readonly ExceptUpdate[], ctx: Ctx): Code {
  const { out } = ctx.block;
  const changes = g.name('u');
  out.line(`const ${changes} = new Map();`);
  for (const u of updates) {
    const key = keyOf(g, nth(u.path, 0), ctx);
    const old = g.tmpJs(ctx, `${changes}.get(${key}) ?? ${g.at(u.loc, `H.applyOr(${f}, ${key})`)}`);
    const sub = g.branch(ctx);
    const value = genUpdate(g, old, u, 1, sub);
    out.parts.push(`if (${old} !== -2) {`, sub.block.out, `${changes}.set(${key}, ${value});\n} else unchanged(${key}, ${g.loc(u.loc)});`);
  }
  return g.tmp(ctx, { js: `UPDATED(${f}, ${changes})`, rep: 'id' });
}

/** The key that a selector of EXCEPT names. */
export function keyOf(g: Gen, selector: ExceptUpdate['path'][number], ctx: Ctx): string {
  return g.tmpJs(ctx, selector.k === 'field' ? String(g.heap.str(selector.name)) : g.id(selector.arg, ctx));
}

/** Compiles one EXCEPT update of `f`, starting at selector `from` of its path. As in TLC, a key outside the domain changes nothing. */
export function genUpdate(g: Gen, f: string, u: ExceptUpdate, from: number, ctx: Ctx, lazy = false): string {
  const selector = u.path[from];
  if (selector === undefined) {
    const old: Code = { js: f, rep: 'id', ...(lazy ? { lazy } : {}) };
    return g.tmpJs(ctx, (lazy ? g.any : g.part).call(g, u.value, g.bind(ctx, u.at, old)));
  }
  const key = keyOf(g, selector, ctx);
  const { out } = ctx.block;
  const old = g.name('o');
  const r = g.name('u');
  const sub = g.branch(ctx);
  const value = genUpdate(g, old, u, from + 1, sub, lazy);
  out.line(`const ${old} = ${g.at(u.loc, `H.applyOr(${f}, ${key})`)}; let ${r} = ${f};\nif (${old} !== -2) {`);
  out.parts.push(sub.block.out);
  out.line(`${r} = H.except(${f}, ${key}, ${value});\n} else unchanged(${key}, ${g.loc(u.loc)});`);
  return r;
}

function genRecord(g: Gen, x: XOf<'record'>, ctx: Ctx): Code {
  const shape = g.heap.shape(x.fields.map((f) => f.name));
  const values = new Map(x.fields.map((f) => [g.heap.str(f.name), g.tmpJs(ctx, g.part(f.value, ctx))] as const));
  const t = g.name('r');
  const base = g.name('z');
  const pushes = g.heap.shapeFields(shape).map((id) => `H.push(${values.get(id)});`);
  ctx.block.out.line(`const ${base} = H.begin(); ${pushes.join(' ')} const ${t} = H.recFrom(${shape}, ${base});`);
  return { js: t, rep: 'id' };
}

export const FUNCTIONS: Handlers<'fcn' | 'fcnApply' | 'dot' | 'except' | 'record' | 'tuple'> = {
  fcn: (g, x, ctx) => tabulate(g, x.bounds, ctx, (at) => g.part(x.body, at)),
  fcnApply: (g, x, ctx) => genApply(g, x, ctx),
  dot: (g, x, ctx) => {
    const path = pathOf(g, x, ctx);
    if (path !== undefined) return readPath(g, path);
    const { rec, field, loc } = x;
    return { js: g.at(loc, `H.field(${g.id(rec, ctx)}, ${g.heap.str(field)})`), rep: 'id' };
  },
  except: (g, x, ctx) => genExcept(g, x, ctx),
  record: (g, x, ctx) => genRecord(g, x, ctx),
  tuple: (g, x, ctx) => {
    const ids = x.items.map((i) => g.tmpJs(ctx, g.part(i, ctx)));
    const t = g.name('t');
    const base = g.name('z');
    ctx.block.out.line(`const ${base} = H.begin(); ${ids.map((i) => `H.push(${i});`).join(' ')} const ${t} = H.seqFrom(${base});`);
    return { js: t, rep: 'id' };
  },
};

/** Lazy values over infinite sets, such as `[x \in Nat |-> x + 1]` and `{x \in Nat : x > 5}`, are evaluated per element. */

/** Whether one of the bound sets is known to be infinite. */
export function isEndless(g: Gen, bounds: readonly Binder[]): boolean {
  return bounds.some(({ set }) => {
    const known = g.constantOf(set);
    return known !== undefined && g.heap.isSet(known) && !g.heap.isEnumerable(known);
  });
}

/** Compiles a function with an infinite domain. Its body is evaluated at each application. */
export function genEndlessFunction(g: Gen, fn: XOf<'fcn'>, ctx: Ctx): Code {
  const [a, name] = [g.name('a'), g.name('l')];
  const inner = g.loop(ctx);
  const js = g.any(fn.body, withArgument(g, fn.bounds, a, inner, fn.loc));
  ctx.block.out.enclose(`const ${name} = (${a}) => {`, inner, `return ${js};\n};`);
  return deferFunction(g, fn.bounds, name, ctx);
}

/** Creates a lazy function that is backed by the JavaScript function `name`. */
export function deferFunction(g: Gen, bounds: readonly Binder[], name: string, ctx: Ctx): Code {
  const { out } = ctx.block;
  const names = bounds.flatMap((b) => (b.tuple ? [b] : b.syms.map(() => b)));
  const sets = names.map((b) => g.tmpJs(ctx, g.any(b.set, ctx)));
  if (sets.length === 1) return g.tmp(ctx, { js: `H.defer(${L_FUNCTION}, ${nth(sets, 0)}, ${name})`, rep: 'id', lazy: true });
  const base = g.name('z');
  out.line(`const ${base} = H.begin(); ${sets.map((s) => `H.push(${s});`).join(' ')}`);
  return g.tmp(ctx, { js: `H.defer(${L_FUNCTION}, H.prod(${base}), ${name})`, rep: 'id', lazy: true });
}

/** Compiles a subset of an infinite set. Its predicate is evaluated at each membership test. */
export function genEndlessSet(g: Gen, x: XOf<'setFilter'>, ctx: Ctx): Code {
  const { bound, body } = x;
  const constant = g.analysis.isClosedConstant(x) ? g.ref('kept', {}) : '{}';
  const [e, name] = [g.name('e'), g.name('l')];
  const inner = g.loop(ctx);
  const test = g.bool(body, bindElement(g, bound, { js: e, rep: 'id' }, inner));
  ctx.block.out.enclose(`const ${name} = (${e}) => {`, inner, `return ${test} ? ${TRUE} : ${FALSE};\n};`);
  return g.tmp(ctx, { js: `H.defer(${L_FILTER}, ${g.any(bound.set, ctx)}, ${name}, ${constant})`, rep: 'id', lazy: true });
}

/** Binds a function's bound variables to the argument `a`, after a check that it is in the domain. */
export function withArgument(g: Gen, bounds: readonly Binder[], a: string, inner: Ctx, loc: Loc): Ctx {
  const { out } = inner.block;
  const names = bounds.flatMap((b) => (b.tuple ? [{ ...b }] : b.syms.map((s) => ({ ...b, syms: [s] }))));
  let at = inner;
  if (names.length > 1) out.line(`TUPLE(${a}, ${names.length}, ${g.loc(loc)});`);
  names.forEach((b, i) => {
    const part: Code = names.length === 1 ? { js: a, rep: 'id' } : g.tmp(inner, { js: `H.at(${a}, ${i + 1})`, rep: 'id' });
    const test = memberOf(g, part, b.set, inner);
    if (test.js !== 'true') out.line(`if (!${test.js}) outside(${a}, ${g.loc(loc)});`);
    at = bindElement(g, b, part, at);
  });
  return at;
}
