/** Sets: loops over them, membership, and the operators that build them. */
import { nth } from '../../common/cast.ts';
import type { Loc } from '../../common/errors.ts';
import type { Binder, Expr, ExprOf } from '../../semantics/ir.ts';
import { K_SET, L_INTERVAL } from '../../values/heap.ts';
import { boundsOfInterval, parameterAt } from '../analysis/forms.ts';
import { bool, type Code, type Ctx, id, int, konst } from '../generator/code.ts';
import type { Gen, Handlers } from '../generator/gen.ts';
import { conjunctsOf, isPower, unfold, unfoldCalls } from '../generator/names.ts';
import {
  domainOfPath,
  isBag,
  keyAt,
  keysOf,
  type Path,
  partsOfPath,
  pathOf,
  readPath,
  segmentMethod,
} from '../generator/state.ts';
import { earlyGuards } from '../passes/early-guards.ts';
import { RUN_ALL } from '../runtime/step-recorder.ts';
import { filtered } from './filter.ts';
import { memberOfKnown } from './membership.ts';
import { sieved } from './sieve.ts';
import { skipSizes } from './subset-sizes.ts';
import type { Wanted } from './wanted.ts';

/** Hints for compiling a loop. */
interface Loop {
  readonly wanted?: Wanted | undefined;
  /** Its body generates steps, and does not depend on the other elements. */
  readonly isOfSteps?: boolean | undefined;
}

/** Compiles one round of a loop. */
export type Round = (element: Code, ctx: Ctx) => void;

/**
 * Runs `body` for every element of a set, in TLC's order; the code of the loop goes to the block of
 * `ctx`.
 */
export function forEach(g: Gen, set: Expr, ctx: Ctx, body: Round, loop: Loop = {}): void {
  const known = g.constantOf(set);
  if (known !== undefined) return overConstant(g, known, set.loc, ctx, body, loop);
  const { x, ctx: at } = unfold(g, set, ctx);
  const interval = boundsOfInterval(x);
  if (interval !== undefined) return overInterval(g, interval, at, ctx, body);
  if (x.k === 'setFilter' && !x.bound.tuple) return overFilter(g, x, at, ctx, body, loop);
  if (x.k === 'prim' && x.op === 'DOMAIN') {
    const domain = domainOfPath(g, nth(x.args, 0), at);
    if (domain !== undefined) return overConstant(g, domain, set.loc, ctx, body);
  }
  const path = keysOf(g, x, at);
  if (path !== undefined) return overSegment(g, path, ctx, body, loop);
  overValue(g, set, ctx, body, loop);
}

function overConstant(g: Gen, set: number, loc: Loc, ctx: Ctx, body: Round, loop: Loop = {}): void {
  const explicit = tryNorm(g, set);
  if (explicit === undefined) return overCursor(g, String(set), loc, ctx, body, loop);
  const n = g.heap.size(explicit);
  if (n === 0) return;
  if (n === 1) return body(konst(g.heap.elem(explicit, 0)), ctx);
  const i = g.name('i');
  const inner = g.openLoop(ctx, `for (let ${i} = 0; ${i} < ${n}; ${i}++) {`);
  body(
    g.tmp(inner, { js: `${g.elements(explicit)}[${i}]`, rep: 'id', pos: { set: explicit, js: i } }),
    inner,
  );
}

/**
 * Sets in lazy form are enumerated one by one, because they may be huge and the loop may end early.
 */
function overCursor(g: Gen, set: string, loc: Loc, ctx: Ctx, body: Round, { wanted }: Loop): void {
  const c = g.name('c');
  const e = g.name('e');
  const sieve = wanted && sieved(g, wanted, ctx);
  const cursor = g.at(loc, `${sieve?.maker ?? 'H'}.cursor(${set})`);
  const inner = g.openLoop(
    ctx,
    `for (let ${c} = ${cursor}, ${e} = ${c}.next(); ${e} !== -2; ${e} = ${c}.next()) {`,
  );
  sieve?.begin(c, inner);
  if (wanted !== undefined) skipSizes(g, wanted, c, e, inner);
  body(id(e), inner);
}

/** The explicit form of a constant set, where it is small enough to be listed while compiling. */
function tryNorm(g: Gen, set: number): number | undefined {
  if (!g.heap.isSet(set)) return undefined;
  if (g.heap.kind(set) === K_SET) return set;
  return g.heap.isEnumerable(set) && g.heap.sizeBound(set) <= g.thresholds.listedConstant
    ? g.heap.norm(set)
    : undefined;
}

function overInterval(g: Gen, ends: readonly Expr[], at: Ctx, ctx: Ctx, body: Round): void {
  const [low, high] = ends.map((end) => g.tmpJs(ctx, g.int(end, at)));
  const i = g.name('n');
  body(int(i), g.openLoop(ctx, `for (let ${i} = ${low}; ${i} <= ${high}; ${i}++) {`));
}

/** Iterates over `{x \in S : P}` without building the set. */
function overFilter(
  g: Gen,
  x: ExprOf<'setFilter'>,
  at: Ctx,
  ctx: Ctx,
  body: Round,
  { wanted: next, isOfSteps }: Loop,
): void {
  const each = (element: Code, inner: Ctx): void => {
    const test = g.bool(x.body, bindElement(g, x.bound, element, inner));
    if (test !== 'false')
      body(element, { ...g.openBranch(inner, `if (${test}) {`), env: ctx.env, mode: ctx.mode });
  };
  forEach(g, x.bound.set, { ...ctx, env: at.env, mode: at.mode }, each, {
    ...wanting(x.bound, x.body, at, { next }),
    isOfSteps,
  });
}

export function overSegment(
  g: Gen,
  p: Path,
  ctx: Ctx,
  body: Round,
  { wanted, isOfSteps }: Loop = {},
): void {
  const i = g.name('i');
  const e = g.name('e');
  const n = g.name('n');
  const site = isOfSteps === true && p.buffer === 'S' ? g.cache?.site() : undefined;
  const all = {
    first: `((${n} = ${segmentMethod(p, 'size')}()) > 0 ? 0 : -1)`,
    next: `(${i} + 1 < ${n} ? ${i} + 1 : -1)`,
  };
  let { first, next } =
    (site === undefined && wanted !== undefined ? filtered(g, p, wanted, i, ctx) : undefined) ??
    all;
  if (site !== undefined) {
    // The cache of steps runs the loop for one element at a time.
    const one = g.tmpJs(ctx, `W.enter(${site}, ${g.layout.sets.indexOf(p.v.index)})`);
    first = `${one} === ${RUN_ALL} ? ${first} : ${one}`;
    next = `${one} === ${RUN_ALL} ? ${next} : W.leave()`;
  }
  const inner = g.openLoop(
    ctx,
    `let ${n};\nfor (let ${i} = ${first}; ${i} >= 0; ${i} = ${next}) {\nconst ${e} = ${keyAt(p, i)};`,
  );
  body(
    {
      ...id(e),
      member: { variable: p.v.index, js: e, ordinal: undefined, head: inner.block.out.nested() },
    },
    inner,
  );
}

/** Hints that a loop may skip the elements that do not satisfy `formula`. */
function wanting(
  { syms: [sym], tuple }: Pick<Binder, 'syms' | 'tuple'>,
  formula: Expr,
  ctx: Ctx,
  kind: Omit<Wanted, 'sym' | 'formula' | 'ctx'> = {},
): Loop {
  return sym === undefined || tuple ? {} : { wanted: { sym, formula, ctx, ...kind } };
}

function overValue(g: Gen, set: Expr, ctx: Ctx, body: Round, loop: Loop): void {
  const c = g.gen(set, ctx);
  const value = g.tmpJs(ctx, g.toAny(c));
  if (c.lazy === true) return overCursor(g, value, set.loc, ctx, body, loop);
  const s = g.tmpJs(ctx, `SET(${value}, ${g.loc(set.loc)})`);
  const i = g.name('i');
  const inner = g.openLoop(ctx, `for (let ${i} = 0, ${i}n = H.size(${s}); ${i} < ${i}n; ${i}++) {`);
  body(g.tmp(inner, id(`H.elem(${s}, ${i})`)), inner);
}

/**
 * Nested loops over the binders of a quantifier, function or set. As in TLC, the first name changes
 * fastest: the last binder is the outermost loop. `formula` and its kind say which elements
 * matter (see `Wanted`).
 */
export function forEachBinding(
  g: Gen,
  names: readonly Binder[],
  ctx: Ctx,
  body: (ctx: Ctx) => void,
  {
    formula,
    isOfSteps,
    ...kind
  }: Pick<Wanted, 'isPremise' | 'isImage' | 'action'> & {
    readonly formula?: Expr | undefined;
    readonly isOfSteps?: boolean;
  } = {},
): void {
  // Bound sets are evaluated outside of the names that they bind; a set that takes work is
  // evaluated once.
  let outer = ctx;
  const sets = names.map((b) => {
    if (names.length === 1 || g.analysis.isClosedConstant(b.set) || b.set.k === 'ref') return b.set;
    const sym = parameterAt(b.set.loc);
    outer = { ...outer, env: { sym, binding: g.closure(b.set, ctx.env, ctx), outer: outer.env } };
    return { k: 'ref', sym, loc: b.set.loc } as const;
  });
  const early =
    formula === undefined || kind.isImage === true
      ? undefined
      : earlyGuards(g, names, conjunctsOf({ x: formula, ctx }, kind.isPremise === true), ctx);
  const go = (i: number, at: Ctx): void => {
    const b = names[i];
    const set = sets[i];
    if (b === undefined || set === undefined) return body(at);
    const { env } = at;
    const each = (element: Code, inner: Ctx): void => {
      const round = bindElement(g, b, element, { ...inner, env });
      const guard = i > 0 ? early?.of.get(b) : undefined;
      if (guard === undefined) return go(i - 1, round);
      const test = g.branch(round);
      const mayPass = shortCircuit(g, `!${early?.areSafe}`, test, g.bool(guard, test), round, '||');
      go(i - 1, g.openBranch(round, `if (${mayPass.js}) {`));
    };
    // Only the innermost loop knows all the other names.
    const loop = i === 0 && formula !== undefined ? wanting(b, formula, at, kind) : {};
    forEach(g, set, { ...at, env: outer.env }, each, { ...loop, isOfSteps });
  };
  go(names.length - 1, ctx);
}

/** Binds one element to a name, or to the names of a tuple pattern. */
export function bindElement(g: Gen, b: Binder, element: Code, ctx: Ctx): Ctx {
  if (!b.tuple) return g.bind(ctx, nth(b.syms, 0), element);
  const e = g.tmpJs(ctx, g.toId(element));
  ctx.block.out.line(`TUPLE(${e}, ${b.syms.length}, ${g.loc(b.set.loc)});`);
  return b.syms.reduce(
    (c, sym, i) => g.bind(c, sym, g.tmp(ctx, { js: `H.at(${e}, ${i + 1})`, rep: 'id' })),
    ctx,
  );
}

/**
 * Whether all or some of the tests hold that `loops` passes to `test`. The loops end as soon as
 * that is known.
 */
export function quantified(
  g: Gen,
  q: 'A' | 'E',
  ctx: Ctx,
  loops: (scope: Ctx, test: (js: string, at: Ctx) => void) => void,
): Code {
  const t = g.name('q');
  const label = g.name('L');
  const scope = g.openBranch(ctx, `let ${t} = ${q === 'A'};\n${label}: {`);
  loops(scope, (js, at) =>
    at.block.out.line(`if (${q === 'A' ? '!' : ''}${js}) { ${t} = ${q === 'E'}; break ${label}; }`),
  );
  return bool(t);
}

function genQuant(g: Gen, { q, bounds, body }: ExprOf<'quant'>, ctx: Ctx): Code {
  return quantified(g, q, ctx, (scope, test) =>
    forEachBinding(g, bounds, scope, (inner) => test(g.bool(body, inner), inner), {
      formula: body,
      isPremise: q === 'A',
    }),
  );
}

/** Emits the error for a function's argument that fails the test of its domain. */
export function requireInDomain(g: Gen, test: Code, argument: Code, loc: Loc, ctx: Ctx): void {
  if (test.js !== 'true')
    ctx.block.out.line(`if (!${test.js}) outside(${g.toId(argument)}, ${g.loc(loc)});`);
}

/** `x \in S`. */
export function genMember(g: Gen, element: Expr, set: Expr, ctx: Ctx): Code {
  const path = pathOf(g, element, ctx);
  return (
    (path && pathMember(g, path, set, ctx)) ??
    memberOf(g, g.tmp(ctx, g.gen(element, ctx)), set, ctx)
  );
}

/** Tests slot by slot whether a flattened value is in a set of functions or records. */
function pathMember(g: Gen, p: Path, set: Expr, ctx: Ctx): Code | undefined {
  if (p.shape.k === 'atom') return undefined;
  const { x, ctx: at } = unfold(g, set, ctx);
  const parts = [...partsOfPath(p)];
  const allIn = (setOf: (key: number) => Expr): Code =>
    quantified(g, 'A', at, (scope, test) => {
      for (const [key, part] of parts) {
        const sub = g.openBranch(scope, '{');
        const isIn =
          pathMember(g, part, setOf(key), sub) ??
          memberOf(g, g.tmp(sub, readPath(g, part)), setOf(key), sub);
        test(isIn.js, sub);
      }
    });
  if (p.shape.k === 'fn' && x.k === 'fcnSet' && g.constantOf(x.from) === p.shape.dom)
    return allIn(() => x.to);
  if (p.shape.k !== 'set' && x.k === 'recordSet') {
    const names = x.fields.map((f) => g.heap.str(f.name));
    const hasSameFields =
      new Set(names).size === parts.length && parts.every(([key]) => names.includes(key));
    return hasSameFields ? allIn((key) => nth(x.fields, names.lastIndexOf(key)).value) : undefined;
  }
  if (p.shape.k !== 'set' || isBag(p) || x.k !== 'prim' || x.op !== 'SUBSET') return undefined;
  const base = nth(x.args, 0);
  return quantified(g, 'A', at, (scope, test) =>
    overSegment(g, p, scope, (e, inner) => test(memberOf(g, e, base, inner).js, inner)),
  );
}

/** Membership of a value that has been computed. */
export function memberOf(g: Gen, e: Code, set: Expr, ctx: Ctx): Code {
  const known = g.constantOf(set);
  if (known !== undefined) return memberOfKnown(g, e, known, set, ctx);
  const { x, ctx: at } = unfoldCalls(g, set, ctx);
  const byForm = memberByForm(g, e, x, set.loc, at);
  if (byForm !== undefined) return byForm;
  const path = keysOf(g, x, at);
  if (path !== undefined)
    return bool(`(${g.at(set.loc, `${segmentMethod(path, 'get')}(${g.toId(e)})`)} !== -2)`);
  return bool(g.at(set.loc, `H.has(${g.any(set, ctx)}, ${g.toPart(e)})`));
}

/**
 * Tests membership without building the set.
 * @returns undefined if the form of the set does not allow that
 */
function memberByForm(g: Gen, e: Code, x: Expr, loc: Loc, ctx: Ctx): Code | undefined {
  const sub = g.branch(ctx);
  if (x.k === 'setFilter' && !x.bound.tuple) {
    const base = memberOf(g, e, x.bound.set, ctx);
    return shortCircuit(
      g,
      base.js,
      sub,
      g.bool(x.body, bindElement(g, x.bound, e, sub)),
      ctx,
      '&&',
    );
  }
  if (x.k === 'fcnSet') return memberOfFunctions(g, e, x, ctx);
  const ends = boundsOfInterval(x);
  if (ends !== undefined && e.rep === 'int')
    return bool(`(${e.js} >= ${g.int(ends[0], ctx)} && ${e.js} <= ${g.int(ends[1], ctx)})`);
  const [a, b] = x.k === 'prim' ? x.args : [];
  if (x.k !== 'prim' || a === undefined) return undefined;
  if (x.op === 'UNION') return memberOfUnion(g, e, a, ctx);
  // The indices of a long sequence need not be listed to find one of them.
  if (x.op === 'DOMAIN' && (pathOf(g, a, ctx)?.shape.k ?? 'atom') === 'atom')
    return bool(g.at(loc, `H.has(H.lazyDomain(${g.any(a, ctx)}), ${g.toPart(e)})`));
  if (b === undefined || !['\\cup', '\\cap', '\\'].includes(x.op)) return undefined;
  const [one, other] =
    x.op === '\\cup' && isFormed(g, a, ctx) && !isFormed(g, b, ctx) ? [b, a] : [a, b];
  const first = memberOf(g, e, one, ctx);
  const second = memberOf(g, e, other, sub);
  return shortCircuit(
    g,
    first.js,
    sub,
    x.op === '\\' ? `!${second.js}` : second.js,
    ctx,
    x.op === '\\cup' ? '||' : '&&',
  );
}

/**
 * Whether membership is tested by structure, as for `[a : S]`. As in TLC, a union tests its other
 * operand first.
 */
function isFormed(g: Gen, set: Expr, ctx: Ctx): boolean {
  const known = g.constantOf(set);
  if (known !== undefined) return ![K_SET, L_INTERVAL].includes(g.heap.kind(known));
  const { x, ctx: at } = unfold(g, set, ctx);
  if (x.k === 'prim' && x.op === '\\cup') return x.args.some((part) => isFormed(g, part, at));
  return isPower(x);
}

/** `f \in [S -> {x \in T : P(x)}]`: value by value, as T may be infinite. */
function memberOfFunctions(g: Gen, e: Code, set: ExprOf<'fcnSet'>, ctx: Ctx): Code | undefined {
  if (unfold(g, set.to, ctx).x.k !== 'setFilter') return undefined;
  const f = g.tmpJs(ctx, g.toId(e));
  const t = g.name('q');
  const i = g.name('i');
  const inner = g.loop(ctx);
  const test = memberOf(g, g.tmp(inner, { js: `H.fnValue(${f}, ${i})`, rep: 'id' }), set.to, inner);
  const { out } = ctx.block;
  // First check only that the value is a function with this domain.
  out.line(
    `let ${t} = ${g.at(set.loc, `H.has(H.fcnSet(${g.any(set.from, ctx)}, ${g.heap.anySet}), ${f})`)};`,
  );
  const head = `if (${t}) for (let ${i} = 0, ${i}n = H.fnSize(${f}); ${i} < ${i}n; ${i}++) {`;
  out.enclose(head, inner, `if (!${test.js}) { ${t} = false; break; }\n}`);
  return bool(t);
}

/**
 * `e \in UNION {S, T}` and `e \in UNION {S(x) : x \in D}`: member by member, as the members may be
 * too large to enumerate.
 */
function memberOfUnion(g: Gen, e: Code, sets: Expr, ctx: Ctx): Code | undefined {
  const { x, ctx: at } = unfold(g, sets, ctx);
  if (x.k !== 'setEnum' && x.k !== 'setMap') return undefined;
  return quantified(g, 'E', at, (scope, test) => {
    if (x.k === 'setMap')
      forEachBinding(g, x.bounds, scope, (inner) => test(memberOf(g, e, x.body, inner).js, inner));
    else for (const set of x.items) test(memberOf(g, e, set, scope).js, scope);
  });
}

/**
 * Joins two tests. The statements of `sub`, which the second one needs, run only if the first
 * leaves the result open.
 */
export function shortCircuit(
  g: Gen,
  first: string,
  sub: Ctx,
  second: string,
  ctx: Ctx,
  op: '&&' | '||',
): Code {
  if (sub.block.out.empty) return bool(`(${first} ${op} ${second})`);
  const t = g.name('b');
  ctx.block.out.enclose(
    `let ${t} = ${first};\nif (${op === '&&' ? t : `!${t}`}) {`,
    sub,
    `${t} = ${second};\n}`,
  );
  return bool(t);
}

/** Builds a set from the elements that `fill` pushes. */
function build(g: Gen, ctx: Ctx, loc: Loc, fill: (scope: Ctx) => void, method = 'setFrom'): Code {
  const base = g.name('z');
  fill(g.openBranch(ctx, `const ${base} = H.begin();`, ''));
  return g.tmp(ctx, id(g.at(loc, `H.${method}(${base})`)));
}

/**
 * Builds a value from parts that have been computed. `make` gets their position on the heap's
 * stack.
 */
export function fromParts(
  g: Gen,
  parts: readonly string[],
  ctx: Ctx,
  make: (base: string) => string,
): Code {
  const base = g.tmpJs(ctx, 'H.begin()');
  ctx.block.out.line(parts.map((js) => `H.push(${js});`).join(' '));
  return g.tmp(ctx, id(make(base)));
}

/**
 * Compiles `UNION {S(x) : x \in D}` lazily if S(x) has a form that may be too large to list.
 * Returns undefined for other operands.
 */
export function genUnionOfPowers(g: Gen, sets: Expr, ctx: Ctx): Code | undefined {
  const { x, ctx: at } = unfold(g, sets, ctx);
  if (
    x.k !== 'setMap' ||
    !isPower(x.body.k === 'call' && x.body.op.k === 'op' ? (x.body.op.body ?? x.body) : x.body)
  )
    return undefined;
  const fill = (scope: Ctx): void =>
    forEachBinding(g, x.bounds, scope, (inner) =>
      inner.block.out.line(`H.push(${g.any(x.body, inner)});`),
    );
  return { ...build(g, at, x.loc, fill, 'unionFrom'), lazy: true };
}

export const SETS: Handlers<
  | 'setEnum'
  | 'setFilter'
  | 'setMap'
  | 'quant'
  | 'choose'
  | 'unboundedQuant'
  | 'times'
  | 'fcnSet'
  | 'recordSet'
> = {
  setEnum: (g, x, ctx) => {
    // The elements are evaluated before the stack of the heap is in use.
    const ids = x.items.map((i) => g.tmpJs(ctx, g.part(i, ctx)));
    return fromParts(g, ids, ctx, (base) => g.at(x.loc, `H.setFrom(${base})`));
  },
  setFilter: (g, x, ctx) => {
    const { bound, body } = x;
    const each = (e: Code, inner: Ctx): void => {
      const test = g.bool(body, bindElement(g, bound, e, inner));
      inner.block.out.line(`if (${test}) H.push(${g.toId(e)});`);
    };
    // The elements of a variable are in order already.
    const method = bound.set.k === 'ref' && bound.set.sym.k === 'var' ? 'setFromSorted' : 'setFrom';
    return build(
      g,
      ctx,
      x.loc,
      (c) => forEach(g, bound.set, c, each, wanting(bound, body, ctx)),
      method,
    );
  },
  setMap: (g, x, ctx) => {
    const each = (inner: Ctx): void => inner.block.out.line(`H.push(${g.part(x.body, inner)});`);
    return build(g, ctx, x.loc, (c) =>
      forEachBinding(g, x.bounds, c, each, { formula: x.body, isImage: true }),
    );
  },
  quant: genQuant,
  choose: genChoose,
  unboundedQuant: (g, x, ctx) =>
    g.fail(ctx, 'TLC and this engine cannot evaluate a quantifier without a bound', x.loc),
  times: (g, x, ctx) => lazySet(g, x.items, ctx, (base) => `H.prod(${base})`),
  fcnSet: (g, x, ctx) => {
    const { from, to } = x;
    return {
      js: `H.fcnSet(${g.tmpJs(ctx, g.any(from, ctx))}, ${g.tmpJs(ctx, g.any(to, ctx))})`,
      rep: 'id',
      lazy: true,
    };
  },
  recordSet: (g, x, ctx) => {
    const { fields } = x;
    const shape = g.heap.shape(fields.map((f) => f.name));
    const order = g.heap.shapeFields(shape);
    const sorted = order.flatMap((id) =>
      fields.filter((f) => g.heap.str(f.name) === id).map((f) => f.value),
    );
    return lazySet(g, sorted, ctx, (base) => `H.recSet(${shape}, ${base})`);
  },
};

function lazySet(g: Gen, sets: readonly Expr[], ctx: Ctx, make: (base: string) => string): Code {
  const ids = sets.map((s) => g.tmpJs(ctx, g.any(s, ctx)));
  return { ...fromParts(g, ids, ctx, make), lazy: true };
}

const UNBOUNDED_CHOOSE =
  'A CHOOSE without a set cannot be evaluated; add one, or give the definition a model value in the configuration';

function genChoose(g: Gen, x: ExprOf<'choose'>, ctx: Ctx): Code {
  if (x.set === undefined) return g.fail(ctx, UNBOUNDED_CHOOSE, x.loc);
  const t = g.name('v');
  const label = g.name('L');
  const scope = g.openBranch(ctx, `let ${t} = -2;\n${label}: {`);
  const { set } = x;
  const each = (e: Code, inner: Ctx): void => {
    const test = g.bool(x.body, bindElement(g, { syms: x.syms, tuple: x.tuple, set }, e, inner));
    inner.block.out.line(`if (${test}) { ${t} = ${g.toId(e)}; break ${label}; }`);
  };
  forEach(g, set, scope, each, wanting(x, x.body, ctx));
  g.fail(scope, 'CHOOSE found no element that satisfies its condition', x.loc);
  return { js: t, rep: 'id' };
}
