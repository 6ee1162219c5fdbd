/** Sets: loops over them, membership, and the operators that build them. */
import { nth } from '../../common/cast.ts';
import type { Loc } from '../../common/errors.ts';
import type { Binder, ParamSym, X, XOf } from '../../semantics/ir.ts';
import { K_SET, L_INTERVAL } from '../../values/heap.ts';
import { bool, type Code, type Ctx, konst } from '../generator/code.ts';
import type { Gen, Handlers } from '../generator/gen.ts';
import { isPower, unfold, unfoldCalls } from '../generator/names.ts';
import { domainOfPath, elementsOf, isBag, keyAt, keysOf, type Path, pathOf, readPath, segmentMethod } from '../generator/state.ts';
import { earlyGuards } from '../passes/early-guards.ts';
import { RUN_ALL } from '../runtime/step-cache.ts';
import { filtered, type Wanted } from './filter.ts';
import { memberOfKnown } from './membership.ts';

/** Hints for compiling a loop. */
interface Loop {
  readonly wanted?: Wanted | undefined;
  /** Its body generates steps, and does not depend on the other elements. */
  readonly isOfSteps?: boolean | undefined;
}

/** Runs `body` for every element of a set, in TLC's order; the code of the loop goes to the block of `ctx`. */
export function forEach(g: Gen, set: X, ctx: Ctx, body: (element: Code, ctx: Ctx) => void, loop: Loop = {}): void {
  const known = g.constantOf(set);
  if (known !== undefined) return overConstant(g, known, set.loc, ctx, body);
  const { x, ctx: at } = unfold(g, set, ctx);
  if (x.k === 'call' && x.op.k === 'op' && x.op.native === 'Naturals!..' && x.args.length === 2) {
    const [a, b] = x.args;
    if (a !== undefined && b !== undefined && a.k !== 'opArg' && b.k !== 'opArg') return overInterval(g, a, b, at, ctx, body);
  }
  if (x.k === 'setFilter' && !x.bound.tuple) return overFilter(g, x, at, ctx, body, loop);
  if (x.k === 'prim' && x.op === 'DOMAIN') {
    const domain = domainOfPath(g, nth(x.args, 0), at);
    if (domain !== undefined) return overConstant(g, domain, set.loc, ctx, body);
  }
  const path = keysOf(g, x, at);
  if (path !== undefined) return overSegment(g, path, ctx, body, loop);
  overValue(g, set, ctx, body);
}

function overConstant(g: Gen, set: number, loc: Loc, ctx: Ctx, body: (element: Code, ctx: Ctx) => void): void {
  const explicit = tryNorm(g, set);
  if (explicit === undefined) {
    const inner = g.loop(ctx);
    const c = g.name('c');
    const e = g.name('e');
    ctx.block.out.line(`for (let ${c} = ${g.at(loc, `H.cursor(${set})`)}, ${e} = ${c}.next(); ${e} !== -2; ${e} = ${c}.next()) {`);
    body({ js: e, rep: 'id' }, inner);
    ctx.block.out.parts.push(inner.block.out);
    ctx.block.out.line('}');
    return;
  }
  const n = g.heap.size(explicit);
  if (n === 0) return;
  if (n === 1) return body(konst(g.heap.elem(explicit, 0)), ctx);
  const array = g.elements(explicit);
  const inner = g.loop(ctx);
  const i = g.name('i');
  const e = g.name('e');
  ctx.block.out.line(`for (let ${i} = 0; ${i} < ${n}; ${i}++) {\nconst ${e} = ${array}[${i}];`);
  body({ js: e, rep: 'id', pos: { set: explicit, js: i } }, inner);
  ctx.block.out.parts.push(inner.block.out);
  ctx.block.out.line('}');
}

/** The explicit form of a constant set, where it is small enough to be listed while compiling. */
function tryNorm(g: Gen, set: number): number | undefined {
  if (!g.heap.isSet(set)) return undefined;
  if (g.heap.kind(set) === K_SET) return set;
  return g.heap.isEnumerable(set) && g.heap.sizeBound(set) <= g.thresholds.listedConstant ? g.heap.norm(set) : undefined;
}

function overInterval(g: Gen, a: X, b: X, at: Ctx, ctx: Ctx, body: (element: Code, ctx: Ctx) => void): void {
  const lo = g.tmp(ctx, { js: g.int(a, { ...at, block: ctx.block }), rep: 'int' }).js;
  const hi = g.tmp(ctx, { js: g.int(b, { ...at, block: ctx.block }), rep: 'int' }).js;
  const inner = g.loop(ctx);
  const i = g.name('n');
  ctx.block.out.line(`for (let ${i} = ${lo}; ${i} <= ${hi}; ${i}++) {`);
  body({ js: i, rep: 'int' }, inner);
  ctx.block.out.parts.push(inner.block.out);
  ctx.block.out.line('}');
}

/** Iterates over `{x \in S : P}` without building the set. */
function overFilter(g: Gen, x: XOf<'setFilter'>, at: Ctx, ctx: Ctx, body: (element: Code, ctx: Ctx) => void, { isOfSteps }: Loop): void {
  const each = (element: Code, inner: Ctx): void => {
    const [sym] = x.bound.syms;
    if (sym === undefined) return;
    const test = g.bool(x.body, g.bind(inner, sym, element));
    if (test === 'false') return;
    const then = g.branch(inner);
    body(element, { ...then, env: ctx.env, mode: ctx.mode });
    inner.block.out.enclose(`if (${test}) {`, then);
  };
  forEach(g, x.bound.set, { ...ctx, env: at.env, mode: at.mode }, each, { ...wanting(x.bound, x.body, at), isOfSteps });
}

/** Emits the head of a loop over a segment. @returns the name of the key */
export function openLoop(g: Gen, p: Path, ctx: Ctx, { wanted, isOfSteps }: Loop): string {
  const [i, e, n] = [g.name('i'), g.name('e'), g.name('n')];
  const site = isOfSteps === true && p.buffer === 'S' ? g.cache?.site() : undefined;
  const all = { first: `((${n} = ${segmentMethod(p, 'size')}()) > 0 ? 0 : -1)`, next: `(${i} + 1 < ${n} ? ${i} + 1 : -1)` };
  let { first, next } = (site === undefined && wanted !== undefined ? filtered(g, p, wanted, i, ctx) : undefined) ?? all;
  if (site !== undefined) {
    // The cache of steps runs the loop for one element at a time.
    const one = g.tmpJs(ctx, `W.enter(${site}, ${g.layout.sets.indexOf(p.v.index)})`);
    [first, next] = [`${one} === ${RUN_ALL} ? ${first} : ${one}`, `${one} === ${RUN_ALL} ? ${next} : W.leave()`];
  }
  ctx.block.out.line(`let ${n};\nfor (let ${i} = ${first}; ${i} >= 0; ${i} = ${next}) {\nconst ${e} = ${keyAt(p, i)};`);
  return e;
}

function overSegment(g: Gen, p: Path, ctx: Ctx, body: (element: Code, ctx: Ctx) => void, loop: Loop = {}): void {
  const e = openLoop(g, p, ctx, loop);
  const inner = g.loop(ctx);
  body(memberOfSegment(p.v.index, e, inner), inner);
  ctx.block.out.parts.push(inner.block.out, '}');
}

/** Hints that a loop may skip the elements that do not satisfy `formula`. */
function wanting({ syms: [sym], tuple }: Pick<Binder, 'syms' | 'tuple'>, formula: X, ctx: Ctx, isPremise = false): Loop {
  return sym === undefined || tuple ? {} : { wanted: { sym, formula, ctx, isPremise } };
}

/** Returns the code for an element of a set variable, and reserves room for declarations before its first use. */
export function memberOfSegment(variable: number, js: string, ctx: Ctx): Code {
  return { js, rep: 'id', member: { variable, js, ordinal: undefined, head: ctx.block.out.nested() } };
}

function overValue(g: Gen, set: X, ctx: Ctx, body: (element: Code, ctx: Ctx) => void): void {
  const c = g.gen(set, ctx);
  const inner = g.loop(ctx);
  const e = g.name('e');
  const { out } = ctx.block;
  const value = g.tmp(ctx, { js: c.rep === 'id' ? c.js : g.toId(c), rep: 'id' }).js;
  if (c.lazy === true) {
    // Sets in lazy form are enumerated one by one: they may be huge and the loop may end early.
    const k = g.name('c');
    out.line(`for (let ${k} = ${g.at(set.loc, `H.cursor(${value})`)}, ${e} = ${k}.next(); ${e} !== -2; ${e} = ${k}.next()) {`);
  } else {
    const s = g.name('s');
    const i = g.name('i');
    out.line(
      `const ${s} = SET(${value}, ${g.loc(set.loc)});\nfor (let ${i} = 0, ${i}n = H.size(${s}); ${i} < ${i}n; ${i}++) {\nconst ${e} = H.elem(${s}, ${i});`,
    );
  }
  body({ js: e, rep: 'id' }, inner);
  out.parts.push(inner.block.out);
  out.line('}');
}

/**
 * Nested loops over the binders of a quantifier, function or set. As in TLC, the first name changes fastest: the last
 * binder is the outermost loop. `formula` and `isPremise` say which elements matter (see `Wanted`).
 */
export function forEachBinding(
  g: Gen,
  bounds: readonly Binder[],
  ctx: Ctx,
  body: (ctx: Ctx, elements: readonly Code[]) => void,
  { formula, isPremise, isOfSteps }: { readonly formula?: X | undefined; readonly isPremise?: boolean; readonly isOfSteps?: boolean } = {},
): void {
  const names = bounds.flatMap((b) => (b.tuple ? [b] : b.syms.map((s) => ({ ...b, syms: [s] }))));
  // Bound sets are evaluated outside of the names that they bind; a set that takes work is evaluated once.
  let outer = ctx;
  const sets = names.map((b) => {
    if (names.length === 1 || g.analysis.isClosedConstant(b.set) || b.set.k === 'ref') return b.set;
    const sym: ParamSym = { k: 'param', name: 'S', arity: 0, loc: b.set.loc };
    outer = { ...outer, env: { sym, binding: g.closure(b.set, ctx.env, ctx), outer: outer.env } };
    return { k: 'ref', sym, loc: b.set.loc } as const;
  });
  const condition = isPremise !== true ? formula : formula?.k === 'prim' && ['=>', '~'].includes(formula.op) ? formula.args[0] : undefined;
  const early = condition && earlyGuards(g, names, condition, ctx);
  const go = (i: number, at: Ctx, elements: readonly Code[]): void => {
    const b = names[i];
    const set = sets[i];
    if (b === undefined || set === undefined) return body(at, elements);
    const { env } = at;
    const each = (element: Code, inner: Ctx): void => {
      const round = bindElement(g, b, element, { ...inner, env });
      const guard = i > 0 ? early?.of.get(b) : undefined;
      if (guard === undefined) return go(i - 1, round, [element, ...elements]);
      const [test, then] = [g.branch(round), g.branch(round)];
      const mayPass = both(g, `!${early?.areSafe}`, test, g.bool(guard, test), round, '||');
      go(i - 1, then, [element, ...elements]);
      round.block.out.enclose(`if (${mayPass.js}) {`, then);
    };
    // Only the innermost loop knows all the other names.
    const loop = i === 0 && formula !== undefined ? wanting(b, formula, at, isPremise) : {};
    forEach(g, set, { ...at, env: outer.env }, each, { ...loop, isOfSteps });
  };
  go(names.length - 1, ctx, []);
}

/** Binds one element to a name, or to the names of a tuple pattern. */
export function bindElement(g: Gen, b: Pick<Binder, 'syms' | 'tuple' | 'set'>, element: Code, ctx: Ctx): Ctx {
  const [first] = b.syms;
  if (!b.tuple) return first === undefined ? ctx : g.bind(ctx, first, element);
  const e = g.tmp(ctx, { js: g.toId(element), rep: 'id' }).js;
  ctx.block.out.line(`TUPLE(${e}, ${b.syms.length}, ${g.loc(b.set.loc)});`);
  return b.syms.reduce((c, sym, i) => g.bind(c, sym, g.tmp(ctx, { js: `H.at(${e}, ${i + 1})`, rep: 'id' })), ctx);
}

export function genQuant(g: Gen, x: XOf<'quant'>, ctx: Ctx): Code {
  const t = g.name('q');
  const label = g.name('L');
  const found = x.q === 'E';
  const { out } = ctx.block;
  const scope = g.branch(ctx);
  const each = (inner: Ctx): void => {
    const c = g.bool(x.body, inner);
    inner.block.out.line(`if (${found ? c : `!${c}`}) { ${t} = ${found}; break ${label}; }`);
  };
  forEachBinding(g, x.bounds, scope, each, { formula: x.body, isPremise: !found });
  out.enclose(`let ${t} = ${!found};\n${label}: {`, scope);
  return bool(t);
}

/** `x \in S`. */
export function genMember(g: Gen, element: X, set: X, ctx: Ctx): Code {
  const path = pathOf(g, element, ctx);
  if (path !== undefined && path.shape.k !== 'atom') {
    const structural = pathMember(g, path, set, ctx);
    if (structural !== undefined) return structural;
  }
  return memberOf(g, g.tmp(ctx, g.gen(element, ctx)), set, ctx);
}

/** Tests slot by slot whether a flattened value is in a set of functions or records. */
function pathMember(g: Gen, p: Path, set: X, ctx: Ctx): Code | undefined {
  const { x, ctx: at } = unfold(g, set, ctx);
  const inner: Ctx = { ...at, block: ctx.block };
  if (p.shape.k === 'fn' && x.k === 'fcnSet' && g.constantOf(x.from) === p.shape.dom)
    return allOf(
      g,
      elementsOf(p.shape).map(({ elem, offset }) => ({ path: { ...p, offset: `${p.offset} + ${offset}`, shape: elem }, set: x.to })),
      inner,
    );
  if ((p.shape.k === 'rec' || p.shape.k === 'fn') && x.k === 'recordSet') {
    const fields = elementsOf(p.shape);
    const byName = new Map(x.fields.map((f) => [g.heap.str(f.name), f.value] as const));
    if (byName.size !== fields.length || fields.some(({ key }) => !byName.has(key))) return undefined;
    return allOf(
      g,
      fields.flatMap(({ key, elem, offset }) => {
        const set = byName.get(key);
        return set === undefined ? [] : [{ path: { ...p, offset: `${p.offset} + ${offset}`, shape: elem }, set }];
      }),
      inner,
    );
  }
  if (p.shape.k === 'set' && !isBag(p) && x.k === 'prim' && x.op === 'SUBSET') return segmentSubset(g, p, nth(x.args, 0), ctx, inner);
  return undefined;
}

function allOf(g: Gen, items: readonly { path: Path; set: X }[], ctx: Ctx): Code {
  const t = g.name('a');
  const { out } = ctx.block;
  out.line(`let ${t} = true;`);
  for (const { path, set } of items) {
    const sub = g.branch(ctx);
    const nested = path.shape.k === 'atom' ? undefined : pathMember(g, path, set, sub);
    const c = nested ?? memberOf(g, g.tmp(sub, readPath(g, path)), set, sub);
    out.enclose(`if (${t}) {`, sub, `${t} = ${c.js};\n}`);
  }
  return bool(t);
}

/** All elements of a set variable are in `set`. */
function segmentSubset(g: Gen, p: Path, set: X, ctx: Ctx, setCtx: Ctx): Code {
  const t = g.name('a');
  const scope = g.branch(ctx);
  overSegment(g, p, scope, (element, inner) => {
    const c = memberOf(g, element, set, { ...inner, env: setCtx.env, mode: setCtx.mode });
    inner.block.out.line(`if (!${c.js}) { ${t} = false; break; }`);
  });
  const { out } = ctx.block;
  out.line(`let ${t} = true;`);
  out.parts.push(scope.block.out);
  return bool(t);
}

/** Membership of a value that has been computed. */
export function memberOf(g: Gen, e: Code, set: X, ctx: Ctx): Code {
  const known = g.constantOf(set);
  if (known !== undefined) return memberOfKnown(g, e, known, set, ctx);
  const { x, ctx: unfolded } = unfoldCalls(g, set, ctx);
  const at: Ctx = { ...unfolded, block: ctx.block };
  switch (x.k) {
    case 'setFilter': {
      if (x.bound.tuple) break;
      const [sym] = x.bound.syms;
      const base = memberOf(g, e, x.bound.set, at);
      const sub = g.branch(at);
      const test = sym === undefined ? 'false' : g.bool(x.body, g.bind(sub, sym, e));
      return both(g, base.js, sub, test, ctx, '&&');
    }
    case 'fcnSet': {
      const functions = memberOfFunctions(g, e, x, at);
      if (functions !== undefined) return functions;
      break;
    }
    case 'prim': {
      const [a, b] = x.args;
      if (a !== undefined && x.op === 'UNION') {
        const union = memberOfUnion(g, e, a, at);
        if (union !== undefined) return union;
      }
      // The indices of a long sequence need not be listed to find one of them.
      if (a !== undefined && x.op === 'DOMAIN' && (pathOf(g, a, at)?.shape.k ?? 'atom') === 'atom')
        return bool(g.at(set.loc, `H.has(H.lazyDomain(${g.any(a, at)}), ${g.toPart(e)})`));
      if (a === undefined || b === undefined) break;
      if (x.op === '\\cup' || x.op === '\\cap' || x.op === '\\') {
        const [one, other] = x.op === '\\cup' && isFormed(g, a, at) && !isFormed(g, b, at) ? [b, a] : [a, b];
        const first = memberOf(g, e, one, at);
        const sub = g.branch(at);
        const second = memberOf(g, e, other, sub);
        return both(g, first.js, sub, x.op === '\\' ? `!${second.js}` : second.js, ctx, x.op === '\\cup' ? '||' : '&&');
      }
      break;
    }
    case 'call':
      if (x.op.k === 'op' && x.op.native === 'Naturals!..' && e.rep === 'int') {
        const [a, b] = x.args;
        if (a === undefined || b === undefined || a.k === 'opArg' || b.k === 'opArg') break;
        return bool(`(${e.js} >= ${g.int(a, at)} && ${e.js} <= ${g.int(b, at)})`);
      }
      break;
    default:
      break;
  }
  const path = keysOf(g, x, at);
  if (path !== undefined) return bool(`(${g.at(set.loc, `${segmentMethod(path, 'get')}(${g.toId(e)})`)} !== -2)`);
  return bool(g.at(set.loc, `H.has(${g.any(set, ctx)}, ${g.toPart(e)})`));
}

/** Whether membership is tested by structure, as for `[a : S]`. As in TLC, a union tests its other operand first. */
function isFormed(g: Gen, set: X, ctx: Ctx): boolean {
  const known = g.constantOf(set);
  if (known !== undefined) return ![K_SET, L_INTERVAL].includes(g.heap.kind(known));
  const { x, ctx: at } = unfold(g, set, ctx);
  if (x.k === 'prim' && x.op === '\\cup') return x.args.some((part) => isFormed(g, part, at));
  return isPower(x);
}

/** `f \in [S -> {x \in T : P(x)}]`: value by value, as T may be infinite. */
function memberOfFunctions(g: Gen, e: Code, set: XOf<'fcnSet'>, ctx: Ctx): Code | undefined {
  if (unfold(g, set.to, ctx).x.k !== 'setFilter') return undefined;
  const [f, t, i] = [g.tmpJs(ctx, g.toId(e)), g.name('q'), g.name('i')];
  const inner = g.loop(ctx);
  const test = memberOf(g, g.tmp(inner, { js: `H.fnValue(${f}, ${i})`, rep: 'id' }), set.to, inner);
  const { out } = ctx.block;
  // First check only that the value is a function with this domain.
  out.line(`let ${t} = ${g.at(set.loc, `H.has(H.fcnSet(${g.any(set.from, ctx)}, ${g.heap.anySet}), ${f})`)};`);
  out.line(`if (${t}) for (let ${i} = 0, ${i}n = H.fnSize(${f}); ${i} < ${i}n; ${i}++) {`);
  out.parts.push(inner.block.out);
  out.line(`if (!${test.js}) { ${t} = false; break; }\n}`);
  return bool(t);
}

/** `e \in UNION {S, T}` and `e \in UNION {S(x) : x \in D}`: member by member, as the members may be too large to enumerate. */
function memberOfUnion(g: Gen, e: Code, sets: X, ctx: Ctx): Code | undefined {
  const { x, ctx: unfolded } = unfold(g, sets, ctx);
  const at: Ctx = { ...unfolded, block: ctx.block };
  if (x.k !== 'setEnum' && x.k !== 'setMap') return undefined;
  const t = g.name('q');
  const label = g.name('L');
  const scope = g.branch(at);
  if (x.k === 'setMap') {
    forEachBinding(g, x.bounds, scope, (inner) =>
      inner.block.out.line(`if (${memberOf(g, e, x.body, inner).js}) { ${t} = true; break ${label}; }`),
    );
  } else {
    for (const s of x.items) scope.block.out.line(`if (${memberOf(g, e, s, scope).js}) { ${t} = true; break ${label}; }`);
  }
  ctx.block.out.enclose(`let ${t} = false;\n${label}: {`, scope);
  return bool(t);
}

function both(g: Gen, first: string, sub: Ctx, second: string, ctx: Ctx, op: '&&' | '||'): Code {
  if (sub.block.out.empty) return bool(`(${first} ${op} ${second})`);
  const t = g.name('b');
  ctx.block.out.enclose(`let ${t} = ${first};\nif (${op === '&&' ? t : `!${t}`}) {`, sub, `${t} = ${second};\n}`);
  return bool(t);
}

/** Builds a set from the elements that `fill` pushes. */
function build(g: Gen, ctx: Ctx, loc: Loc, fill: (scope: Ctx) => void, method = 'setFrom'): Code {
  const scope = g.branch(ctx);
  fill(scope);
  const base = g.name('z');
  const t = g.name('s');
  const { out } = ctx.block;
  out.line(`const ${base} = H.begin();`);
  out.parts.push(scope.block.out);
  out.line(`const ${t} = ${g.at(loc, `H.${method}(${base})`)};`);
  return { js: t, rep: 'id' };
}

/** Compiles `UNION {S(x) : x \in D}` lazily if S(x) has a form that may be too large to list. Returns undefined for other operands. */
export function genUnionOfPowers(g: Gen, sets: X, ctx: Ctx): Code | undefined {
  const { x, ctx: at } = unfold(g, sets, ctx);
  if (x.k !== 'setMap' || !isPower(x.body.k === 'call' && x.body.op.k === 'op' ? (x.body.op.body ?? x.body) : x.body)) return undefined;
  const fill = (scope: Ctx): void =>
    forEachBinding(g, x.bounds, scope, (inner) => inner.block.out.line(`H.push(${g.any(x.body, inner)});`));
  return { ...build(g, { ...at, block: ctx.block }, x.loc, fill, 'unionFrom'), lazy: true };
}

export const SETS: Handlers<'setEnum' | 'setFilter' | 'setMap' | 'quant' | 'choose' | 'unboundedQuant' | 'times' | 'fcnSet' | 'recordSet'> =
  {
    setEnum: (g, x, ctx) => {
      // The elements are evaluated before the stack of the heap is in use.
      const ids = x.items.map((i) => g.tmpJs(ctx, g.part(i, ctx)));
      return build(g, ctx, x.loc, (c) => c.block.out.line(ids.map((i) => `H.push(${i});`).join(' ')));
    },
    setFilter: (g, x, ctx) => {
      const { bound, body } = x;
      const each = (e: Code, inner: Ctx): void => {
        const test = g.bool(body, bindElement(g, bound, e, inner));
        inner.block.out.line(`if (${test}) H.push(${g.toId(e)});`);
      };
      // The elements of a variable are in order already.
      const isOrdered = bound.set.k === 'ref' && bound.set.sym.k === 'var';
      return build(
        g,
        ctx,
        x.loc,
        (c) => forEach(g, bound.set, c, each, wanting(bound, body, ctx)),
        isOrdered ? 'setFromSorted' : 'setFrom',
      );
    },
    setMap: (g, x, ctx) => {
      const { bounds, body } = x;
      return build(g, ctx, x.loc, (c) =>
        forEachBinding(g, bounds, c, (inner) => {
          inner.block.out.line(`H.push(${g.part(body, inner)});`);
        }),
      );
    },
    quant: (g, x, ctx) => genQuant(g, x, ctx),
    choose: (g, x, ctx) => genChoose(g, x, ctx),
    unboundedQuant: (g, x, ctx) => g.fail(ctx, 'TLC and this engine cannot evaluate a quantifier without a bound', x.loc),
    times: (g, x, ctx) => lazySet(g, x.items, ctx, (base) => `H.prod(${base})`),
    fcnSet: (g, x, ctx) => {
      const { from, to } = x;
      return { js: `H.fcnSet(${g.tmpJs(ctx, g.any(from, ctx))}, ${g.tmpJs(ctx, g.any(to, ctx))})`, rep: 'id', lazy: true };
    },
    recordSet: (g, x, ctx) => {
      const { fields } = x;
      const shape = g.heap.shape(fields.map((f) => f.name));
      const order = g.heap.shapeFields(shape);
      const sorted = order.flatMap((id) => fields.filter((f) => g.heap.str(f.name) === id).map((f) => f.value));
      return lazySet(g, sorted, ctx, (base) => `H.recSet(${shape}, ${base})`);
    },
  };

function lazySet(g: Gen, sets: readonly X[], ctx: Ctx, make: (base: string) => string): Code {
  const ids = sets.map((s) => g.tmpJs(ctx, g.any(s, ctx)));
  const base = g.name('z');
  const t = g.name('s');
  ctx.block.out.line(`const ${base} = H.begin(); ${ids.map((i) => `H.push(${i});`).join(' ')} const ${t} = ${make(base)};`);
  return { js: t, rep: 'id', lazy: true };
}

function genChoose(g: Gen, x: XOf<'choose'>, ctx: Ctx): Code {
  if (x.set === undefined)
    return g.fail(
      ctx,
      'A CHOOSE without a set cannot be evaluated; add one, or give the definition a model value in the configuration',
      x.loc,
    );
  const t = g.name('v');
  const label = g.name('L');
  const scope = g.branch(ctx);
  const { set } = x;
  const each = (e: Code, inner: Ctx): void => {
    const test = g.bool(x.body, bindElement(g, { syms: x.syms, tuple: x.tuple, set }, e, inner));
    inner.block.out.line(`if (${test}) { ${t} = ${g.toId(e)}; break ${label}; }`);
  };
  forEach(g, set, scope, each, wanting(x, x.body, ctx));
  const { out } = ctx.block;
  out.line(`let ${t} = -2;\n${label}: {`);
  out.parts.push(scope.block.out);
  out.line(`fail("CHOOSE found no element that satisfies its condition", ${g.loc(x.loc)});\n}`);
  return { js: t, rep: 'id' };
}
