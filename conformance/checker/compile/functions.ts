/** Functions, records, tuples, EXCEPT, and definitions that are recursive. */
import { nth } from '../common/cast.ts';
import type { Loc } from '../common/errors.ts';
import {
  type Arg,
  type Binder,
  bodyOf,
  type ExceptUpdate,
  type OpArg,
  type OpSym,
  type ParamSym,
  type X,
  type XOf,
} from '../semantics/ir.ts';
import { FALSE, L_FILTER, L_FUNCTION, TRUE } from '../values/heap.ts';
import { type Code, type Ctx, type Env, lookup, NO_CACHES } from './code.ts';
import type { Gen, Handlers } from './gen.ts';
import { unfold } from './names.ts';
import { bindElement, memberOf } from './sets.ts';
import { isBag, pathOf, readPath, readsAll, segmentMethod } from './state.ts';

/** Stands for the value of a function that is being computed. It is no value's id. */
const BEGUN = -4;

/** So many results are kept of one operator: they take little memory. */
const ENTRIES = 1 << 14;

/** A cache of one operator's recent results, keyed by its arguments. */
export class CallCache {
  private readonly width: number;
  /** Entries of `width` words: the arguments, and the result. */
  private readonly words: Int32Array;
  private readonly used: Uint8Array = new Uint8Array(ENTRIES);
  private readonly args: Int32Array;
  private n = 0;

  /** @param arity the number of arguments, at least one */
  constructor(arity: number) {
    this.width = arity + 1;
    this.words = new Int32Array(ENTRIES * this.width);
    this.args = new Int32Array(arity);
  }

  /** Adds an argument of the call for the next `find` or `keep`. */
  push(id: number): void {
    this.args[this.n++] = id;
  }

  /** The cached result of the call, or -2 if there is none. */
  find(): number {
    const entry = this.entry();
    const at = entry * this.width;
    if (this.used[entry] === 0) return -2;
    for (let i = 0; i < this.args.length; i++) if (this.words[at + i] !== this.args[i]) return -2;
    return this.words[at + this.args.length] as number;
  }

  /** Caches the result of the call. */
  keep(result: number): void {
    const entry = this.entry();
    const at = entry * this.width;
    for (let i = 0; i < this.args.length; i++) this.words[at + i] = this.args[i] as number;
    this.words[at + this.args.length] = result;
    this.used[entry] = 1;
  }

  private entry(): number {
    let h = 0;
    for (let i = 0; i < this.args.length; i++) h = Math.imul(h ^ (this.args[i] as number), 0x9e3779b1);
    this.n = 0;
    return (h ^ (h >>> 15)) & (ENTRIES - 1);
  }
}

/** `f[e]`. */
function genApply(g: Gen, x: XOf<'fcnApply'>, ctx: Ctx): Code {
  const path = pathOf(g, x, ctx);
  if (path !== undefined) return readPath(g, path);
  const bag = g.analysis.size(x.fn) <= 2 ? pathOf(g, x.fn, ctx) : undefined;
  if (isBag(bag)) return { js: g.at(x.loc, `${segmentMethod(bag, 'apply')}(${g.tmpJs(ctx, g.part(x.arg, ctx))})`), rep: 'id' };
  const recursive = recursiveFcn(g, x.fn, ctx);
  if (recursive !== undefined) return genFcnCall(g, recursive.op, x.arg, recursive.env, ctx, x.loc);
  const { x: fn, ctx: at } = unfold(g, definitionBehind(g, x.fn), ctx);
  if (fn.k === 'fcn' && fn.self === undefined && isBeta(g, fn)) return beta(g, fn, at, x, ctx);
  const { js: f, lazy } = functionValue(g, x.fn, ctx);
  const a = g.gen(x.arg, ctx);
  const [key] = g.operands(ctx, [a.rep === 'int' ? a.js : g.toPart(a)]);
  const js = `${a.rep === 'int' ? 'AT' : 'H.apply'}(${f}, ${key})`;
  return { js: g.at(x.loc, js), rep: 'id', ...(lazy === true ? { lazy } : {}) };
}

/** A function, which may be one that is asked argument by argument. */
function functionValue(g: Gen, x: X, ctx: Ctx): Code {
  const c = g.gen(x, ctx);
  return c.lazy === true ? g.tmp(ctx, c) : { js: g.tmpJs(ctx, g.toId(c)), rep: 'id' };
}

/** What a configuration has put in the place of a constant, where it has no value that can be written down: as [i \in Server |-> STRING]. */
function definitionBehind(g: Gen, x: X): X {
  if (x.k !== 'ref' || x.sym.k !== 'const' || g.constantOf(x) !== undefined) return x;
  const op = g.analysis.target(x.sym);
  return op.k === 'op' ? { k: 'call', op, args: [], loc: x.loc } : x;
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

/** The recursive function definition that an expression names, if it does. */
function recursiveFcn(g: Gen, x: X, ctx: Ctx): { op: OpSym; env: Env | undefined } | undefined {
  const { x: fn, ctx: at } = unfoldToCall(g, x, ctx);
  if (fn.k !== 'call' || fn.args.length > (fn.op.k === 'op' ? fn.op.instanceParams : 0)) return undefined;
  const op = g.analysis.target(fn.op);
  if (op.k !== 'op' || op.body?.k !== 'fcn' || op.body.self === undefined || op.params.length > 0) return undefined;
  if (op.captures) return lookup(at.env, op)?.binding.k === 'function' ? { op, env: at.env } : undefined;
  return g.analysis.isSelfRecursive(op) ? { op, env: undefined } : undefined;
}

/** Follows parameters, but not definitions. */
function unfoldToCall(g: Gen, x: X, ctx: Ctx): { x: X; ctx: Ctx } {
  if (x.k !== 'ref' || x.sym.k !== 'param') return { x, ctx };
  const found = lookup(ctx.env, x.sym);
  return found?.binding.k === 'closure' ? unfoldToCall(g, found.binding.x, { ...ctx, env: found.binding.env }) : { x, ctx };
}

/** Compiles the application of a recursive function to `argument`. Without an argument, it computes the whole function as a value. */
export function genFcnCall(g: Gen, op: OpSym, argument: X | undefined, env: Env | undefined, ctx: Ctx, loc: Loc): Code {
  const fn = functionOf(op);
  const found = op.captures ? lookup(env, op) : undefined;
  const name = found?.binding.k === 'function' ? found.binding.js : globalFcn(g, op, ctx, loc);
  if (argument !== undefined) return { js: `${name}(${g.id(argument, ctx)})`, rep: 'id' };
  const at: Ctx = { ...ctx, env: op.captures ? env : undefined };
  return isEndless(g, fn.bounds) ? deferFunction(g, fn.bounds, name, at) : tabulate(g, fn.bounds, at, (_, arg) => `${name}(${arg})`);
}

function globalFcn(g: Gen, op: OpSym, ctx: Ctx, loc: Loc): string {
  const mode = functionMode(g, op, ctx, loc);
  const key = `fcn/${g.opKey(op)}/${mode.mode}/${mode.frozen}`;
  const known = g.functions.get(key);
  if (known !== undefined) return known;
  const name = g.name('F');
  g.functions.set(key, name);
  const inner = { ...g.root(mode.mode, mode.frozen), cached: NO_CACHES };
  const { analysis } = g;
  const stamp = mode.mode === 'S' ? 'Z.es' : 'Z.et';
  const read = readsAll(g, analysis.variables(bodyOf(op)), mode.frozen && (mode.mode === 'T' || analysis.hasPrime(bodyOf(op))));
  // The values of a function of the state hold for one state only.
  const fresh = analysis.varies(bodyOf(op)) ? `${read} if (${name}e !== ${stamp}) { ${name}m.clear(); ${name}e = ${stamp}; }` : '';
  const argument = g.name('a');
  // What the body refers to is declared outside of it.
  fcnBody(g, op, inner, `${name}m`, argument, loc);
  g.link.globals.line(`const ${name}m = new Map(); let ${name}e = -1;\nfunction ${name}(${argument}) {\n${fresh}`);
  g.link.globals.parts.push(inner.block.out);
  g.link.globals.line('}');
  return name;
}

/** What a recursive function is defined as. */
function functionOf(op: OpSym): XOf<'fcn'> {
  if (op.body?.k !== 'fcn') throw new Error(`internal: ${op.name} is not a function`);
  return op.body;
}

/**
 * The body of a memoised function of the argument `a`, a name of its own: functions are nested. Where its values are functions, one may need itself, as in
 * f[i \in S] == [j \in T |-> IF j = 0 THEN i ELSE f[i][j - 1]]. While such a value is being computed it is asked element by element.
 */
function fcnBody(g: Gen, op: OpSym, inner: Ctx, memo: string, a: string, loc: Loc): void {
  const fn = functionOf(op);
  const { out } = inner.block;
  const { body } = fn;
  const ofFunctions = body.k === 'fcn';
  out.line(`const known = ${memo}.get(${a}); if (known !== undefined${ofFunctions ? ` && known !== ${BEGUN}` : ''}) return known;`);
  const at = withArgument(g, fn.bounds, a, inner, loc);
  if (ofFunctions) {
    const again = g.branch(at);
    const { js } = genEndlessFunction(g, body, again);
    out.line(`if (known === ${BEGUN}) {`);
    out.parts.push(again.block.out);
    out.line(`return ${js};\n}\n${memo}.set(${a}, ${BEGUN});\ntry {`);
  }
  const value = g.tmpJs(at, g.part(body, at));
  out.line(`if (!H.isDeferred(${value})) ${memo}.set(${a}, ${value});\nreturn ${value};`);
  // A cache repeats an evaluation that failed, and it must fail again.
  if (ofFunctions) out.line(`} catch (error) { ${memo}.delete(${a}); throw error; }`);
}

/** In which mode a function that stands alone is compiled: what does not read the state needs only one. */
function functionMode(g: Gen, op: OpSym, ctx: Ctx, loc: Loc): Pick<Ctx, 'mode' | 'frozen'> {
  if (op.body !== undefined && !g.analysis.varies(op.body)) return { mode: 'S', frozen: true };
  // Without parameters it has no end, which TLC finds out by the size of its stack.
  if (ctx.mode === 'T' && !ctx.frozen && op.recursive && op.params.length === 0) throw new RangeError('The call stack would have no end');
  if (ctx.mode === 'T' && !ctx.frozen)
    throw g.unsupported(
      `A recursive definition that reads the ${ctx.initial === true ? 'initial' : 'next'} state while it is being determined`,
      loc,
    );
  return { mode: ctx.mode, frozen: ctx.frozen };
}

/** Compiles a call of a RECURSIVE operator. With `'define'`, it emits the definition of a recursive LET operator instead. */
export function genRecursiveCall(g: Gen, op: OpSym, args: readonly Arg[] | 'define', env: Env | undefined, ctx: Ctx, x: X): Code {
  const found = op.captures ? lookup(env, op) : undefined;
  const local = found?.binding.k === 'function' ? found.binding : undefined;
  if (args === 'define') {
    if (local !== undefined) defineLocal(g, op, local.js, local.isFcn, env, ctx, x.loc);
    return { js: '0', rep: 'id' };
  }
  if (local?.isFcn === true) return genFcnCall(g, op, undefined, env, ctx, x.loc);
  const name = local?.js ?? globalOperator(g, op, ctx, x.loc);
  const strict = g.analysis.strictParams(op);
  return { js: g.at(x.loc, `${name}(${passed(g, args, strict, ctx, x.loc).join(', ')})`), rep: 'id', lazy: true };
}

/** Arguments for a JavaScript function: ids, what gives an id once it is needed, and functions for operators. `strict`: what is needed in any case. */
function passed(g: Gen, args: readonly Arg[], strict: ReadonlySet<number>, ctx: Ctx, loc: Loc): readonly string[] {
  return args.map((a, i) => {
    if (a.k === 'opArg') return operatorFunction(g, a, ctx, loc);
    if (strict.has(i) || a.k === 'num' || a.k === 'str' || a.k === 'ref') return g.any(a, ctx);
    const inner = g.loop(ctx);
    const js = g.any(a, inner);
    return inner.block.out.empty && /^[\w$-]+$/.test(js) ? js : `LAZY(() => {\n${inner.block.out}\nreturn ${js};\n})`;
  });
}

/** An operator as a JavaScript function. */
function operatorFunction(g: Gen, { op }: OpArg, ctx: Ctx, loc: Loc): string {
  const target = g.analysis.target(op);
  const known = target.k === 'param' ? lookup(ctx.env, target)?.binding : undefined;
  if (known?.k === 'function') return known.js;
  const arity = target.k === 'op' ? target.params.length : target.arity;
  const params = Array.from({ length: arity }, (_, i): ParamSym => ({ k: 'param', name: `v${i}`, arity: 0, loc }));
  const names = params.map(() => g.name('v'));
  const inner = params.reduce((c, p, i) => g.bind(c, p, { js: `FORCE(${names[i]})`, rep: 'id', lazy: true }), g.loop(ctx));
  const js = g.any({ k: 'call', op, args: params.map((sym): X => ({ k: 'ref', sym, loc })), loc }, inner);
  return `(${names.join(', ')}) => {\n${inner.block.out}\nreturn ${js};\n}`;
}

/** A call of an operator that was passed to a RECURSIVE one. */
export function genPassedCall(g: Gen, js: string, args: readonly Arg[], ctx: Ctx, loc: Loc): Code {
  return { js: g.at(loc, `${js}(${passed(g, args, new Set(), ctx, loc).join(', ')})`), rep: 'id', lazy: true };
}

function globalOperator(g: Gen, op: OpSym, ctx: Ctx, loc: Loc): string {
  const mode = functionMode(g, op, ctx, loc);
  const key = `op/${g.opKey(op)}/${mode.mode}/${mode.frozen}`;
  const known = g.functions.get(key);
  if (known !== undefined) return known;
  const name = g.name('O');
  g.functions.set(key, name);
  const inner = g.root(mode.mode, mode.frozen);
  operatorBody(g, op, name, inner);
  g.link.globals.parts.push(inner.block.out);
  return name;
}

/** Writes `function name(p1, ...) {...}` to the block of `ctx`. */
function operatorBody(g: Gen, op: OpSym, name: string, ctx: Ctx): void {
  const strict = g.analysis.strictParams(op);
  const inner = g.loop(ctx);
  const names = op.params.map(() => g.name('p'));
  const env = op.params.reduce<Env | undefined>((outer, sym, i) => {
    const js = nth(names, i);
    if (sym.arity > 0) return { sym, binding: { k: 'function', js, isFcn: false }, outer };
    return { sym, binding: { k: 'code', code: { js: strict.has(i) ? js : `FORCE(${js})`, rep: 'id', lazy: true } }, outer };
  }, inner.env);
  const at: Ctx = { ...inner, env, recursive: true };
  const js = g.any(bodyOf(op), at);
  const { out } = ctx.block;
  out.line(`function ${name}(${names.join(', ')}) {`);
  // An operator that reads no state gives the same result for the same arguments in all states. Arguments that were not evaluated yet are left alone.
  const keeps = !op.captures && names.length > 0 && op.params.every((p) => p.arity === 0) && g.analysis.isStable(bodyOf(op));
  const kept = keeps ? g.ref('kept', new CallCache(names.length)) : undefined;
  if (kept === undefined) {
    out.parts.push(inner.block.out);
    out.line(`return ${js};\n}`);
    return;
  }
  const lazy = names.filter((_, i) => !strict.has(i)).map((n) => `typeof ${n} === 'number'`);
  const pushes = names.map((n) => `${kept}.push(${n});`).join(' ');
  const known = g.name('c');
  out.line(`const ${known} = ${lazy.length === 0 ? 'true' : `(${lazy.join(' && ')})`};`);
  out.line(`if (${known}) { ${pushes} const v = ${kept}.find(); if (v !== -2) return v; }`);
  out.parts.push(inner.block.out);
  out.line(`const v = ${js};\nif (${known} && !H.isDeferred(v)) { ${pushes} ${kept}.keep(v); }\nreturn v;\n}`);
}

function defineLocal(g: Gen, op: OpSym, name: string, isFcn: boolean, env: Env | undefined, ctx: Ctx, loc: Loc): void {
  const here: Ctx = { ...ctx, env };
  if (!isFcn) return operatorBody(g, op, name, here);
  const inner = { ...g.loop(here), cached: NO_CACHES };
  const argument = g.name('a');
  fcnBody(g, op, inner, `${name}m`, argument, loc);
  const { out } = ctx.block;
  out.line(`const ${name}m = new Map();\nfunction ${name}(${argument}) {`);
  out.parts.push(inner.block.out);
  out.line('}');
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
    at = only.tuple ? destructure(g, only, element, inner) : g.bind(inner, nth(only.syms, 0), element);
  } else {
    const sets = names.map((b) => g.tmpJs(ctx, g.any(b.set, ctx)));
    out.line(`const ${dom}b = H.begin(); ${sets.map((s) => `H.push(${s});`).join(' ')} const ${dom} = H.norm(H.prod(${dom}b));`);
    names.forEach((b, n) => {
      const part = g.tmp(inner, { js: `H.at(${e}, ${n + 1})`, rep: 'id' });
      at = b.tuple ? destructure(g, b, part, at) : g.bind(at, nth(b.syms, 0), part);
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

/** Functions and sets over what cannot be listed, as values: `[x \\in Nat |-> x + 1]` and `{x \\in Nat : x > 5}` are asked element by element. */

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
  const { out } = ctx.block;
  out.line(`const ${name} = (${a}) => {`);
  out.parts.push(inner.block.out);
  out.line(`return ${js};\n};`);
  return deferFunction(g, fn.bounds, name, ctx);
}

/** The function that has its values from the JavaScript function `name`. */
function deferFunction(g: Gen, bounds: readonly Binder[], name: string, ctx: Ctx): Code {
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
  const { out } = ctx.block;
  out.line(`const ${name} = (${e}) => {`);
  out.parts.push(inner.block.out);
  out.line(`return ${test} ? ${TRUE} : ${FALSE};\n};`);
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
    at = b.tuple ? destructure(g, b, part, at) : g.bind(at, nth(b.syms, 0), part);
  });
  return at;
}

/** Binds the names of a tuple pattern. */
export function destructure(g: Gen, b: Binder, e: Code, ctx: Ctx): Ctx {
  return b.syms.reduce((c, sym, i) => g.bind(c, sym, g.tmp(ctx, { js: `H.at(${e.js}, ${i + 1})`, rep: 'id' })), ctx);
}
