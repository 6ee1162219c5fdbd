/**
 * The table of handlers for each kind of expression, and the evaluation of constants at compile
 * time.
 */
import { linked } from '../../common/cast.ts';
import { isStackOverflow, TlaError } from '../../common/errors.ts';
import { getOrCompute } from '../../common/memo.ts';
import { balanced } from '../../semantics/chains.ts';
import { bodyOf, type Expr, type ExprOf, type ParamSym } from '../../semantics/ir.ts';
import type { Model } from '../../semantics/model.ts';
import { Heap } from '../../values/heap.ts';
import { compileAction } from '../actions/actions.ts';
import { genComposed } from '../actions/composition.ts';
import { genEnabled } from '../actions/enabled.ts';
import { type Analysis, analysisOf } from '../analysis/analysis.ts';
import { changedOf, nativeOf, prim, unchangedOf } from '../analysis/forms.ts';
import {
  FUNCTIONS,
  genEndlessFunction,
  genEndlessSet,
  isEndless,
} from '../collections/functions.ts';
import {
  forEach,
  genMember,
  genUnionOfPowers,
  memberOf,
  quantified,
  SETS,
} from '../collections/sets.ts';
import { arg, CONTROL, drawn, LOGIC } from '../expressions/expr.ts';
import { genRecursiveApply } from '../expressions/recursive-definitions.ts';
import {
  type Binding,
  bool,
  type Code,
  type Ctx,
  type Env,
  fromId,
  konst,
  lookup,
  type Member,
} from '../generator/code.ts';
import { Gen, type Handler, type Handlers } from '../generator/gen.ts';
import { memoized } from '../generator/memo.ts';
import { unfold } from '../generator/names.ts';
import { link } from '../generator/runtime.ts';
import { domainOfPath, keysOf, segmentName } from '../generator/state.ts';
import { cachedLoop } from '../passes/by-value.ts';
import { type Layout, plainLayout } from '../runtime/layout.ts';

type Primitive = (g: Gen, x: ExprOf<'prim'>, ctx: Ctx) => Code;

/** A set operator of the heap; the result is lazy where an operand may be. */
function setOperator(method: string): Primitive {
  return (g, x, ctx) => {
    const a = g.gen(arg(x, 0), ctx);
    const b = g.gen(arg(x, 1), ctx);
    const lazy = [a, b].some(
      (c) => c.lazy === true || (c.konst !== undefined && !g.heap.isSettled(c.konst)),
    );
    return { js: g.at(x.loc, `H.${method}(${g.toAny(a)}, ${g.toAny(b)})`), rep: 'id', lazy };
  };
}

function genSubseteq(g: Gen, x: ExprOf<'prim'>, ctx: Ctx): Code {
  const a = arg(x, 0);
  const b = arg(x, 1);
  if (keysOf(g, a, ctx) === undefined && keysOf(g, b, ctx) === undefined)
    return bool(g.at(x.loc, `H.subseteq(${g.any(a, ctx)}, ${g.any(b, ctx)})`));
  return quantified(g, 'A', ctx, (scope, test) =>
    forEach(g, a, scope, (e, inner) => test(memberOf(g, e, b, inner).js, inner)),
  );
}

function genDomain(g: Gen, x: ExprOf<'prim'>, ctx: Ctx): Code {
  const known = domainOfPath(g, arg(x, 0), ctx);
  if (known !== undefined) return konst(known);
  const f = g.gen(arg(x, 0), ctx);
  // The domain of a lazy function stays lazy.
  if (f.lazy === true) return { js: g.at(x.loc, `H.domain(${f.js})`), rep: 'id', lazy: true };
  return { js: g.at(x.loc, `H.domain(${g.toId(f)})`), rep: 'id' };
}

function bigUnion(g: Gen, x: ExprOf<'prim'>, ctx: Ctx): Code {
  return { js: g.at(x.loc, `H.bigUnion(${g.any(arg(x, 0), ctx)})`), rep: 'id', lazy: true };
}

/** As in TLC, a temporal formula is an error only when it is evaluated, not when it is compiled. */
function temporal(g: Gen, form: string, x: Expr, ctx: Ctx): Code {
  return g.fail(ctx, `A temporal formula (${form}) has no value in a single state or step`, x.loc);
}

const PRIMITIVES: Readonly<Record<string, Primitive>> = {
  ...LOGIC,
  '\\in': (g, x, ctx) => genMember(g, arg(x, 0), arg(x, 1), ctx),
  '\\notin': (g, x, ctx) => bool(`!${genMember(g, arg(x, 0), arg(x, 1), ctx).js}`),
  '\\subseteq': genSubseteq,
  '\\cup': setOperator('union'),
  '\\cap': setOperator('inter'),
  '\\': setOperator('diff'),
  SUBSET: (g, x, ctx) => ({ js: `H.subsetOf(${g.any(arg(x, 0), ctx)})`, rep: 'id', lazy: true }),
  // The members of a listed set of sets may be too large to enumerate: UNION {S, T} is S \cup T.
  UNION: (g, x, ctx) => {
    const sets = arg(x, 0);
    if (sets.k !== 'setEnum' || sets.items.length === 0)
      return genUnionOfPowers(g, sets, ctx) ?? bigUnion(g, x, ctx);
    // A single member must be a set too.
    const members = sets.items.length === 1 ? [...sets.items, { ...sets, items: [] }] : sets.items;
    const union = balanced(members, (a, b) => prim('\\cup', [a, b], x.loc));
    return g.gen(union, ctx);
  },
  DOMAIN: genDomain,
  ENABLED: genEnabled,
  '\\cdot': (g, x, ctx) => genComposed(g, x, ctx, compileAction),
  BOOLEAN: (g) => konst(g.heap.booleanSet),
  STRING: (g) => konst(g.heap.stringSet),
  '[]': (g, x, ctx) => temporal(g, '[]A', x, ctx),
  '<>': (g, x, ctx) => temporal(g, '<>A', x, ctx),
  '~>': (g, x, ctx) => temporal(g, 'a ~> b', x, ctx),
  '-+->': (g, x, ctx) => temporal(g, 'a -+-> formula', x, ctx),
};

/** Compiles a primitive operator. */
function genPrimitive(g: Gen, x: ExprOf<'prim'>, ctx: Ctx): Code {
  const f = PRIMITIVES[x.op];
  if (f === undefined) throw g.unsupported(`The operator ${x.op}`, x.loc);
  return f(g, x, ctx);
}

// Tables of values. An expression may depend only on constants of its action, elements of constant
// sets and one element of a set variable, such as the message `[type |-> "1a", bal |-> b]`. Each of
// its values is then computed once, when it is first needed.

/** A test with fewer nodes is as fast as a table lookup. */
const MIN_TEST = 4;

/**
 * The dimensions of a table: JavaScript indices with their ranges, and at most one element of a set
 * variable.
 */
interface Axes {
  readonly constant: Map<string, number>;
  member: Member | undefined;
  /** The bindings that were already visited. */
  readonly seen: Set<Binding>;
}

/** Wraps the handler of a costly kind of expression, so that it uses a table where possible. */
function tabulating<K extends Expr['k']>(handler: Handler<K>): Handler<K> {
  return (g, x, ctx) => tabulated(g, x, ctx, (inner) => handler(g, x, inner)) ?? handler(g, x, ctx);
}

/** Compiles `x` as a table lookup. Undefined if a table is impossible or not worthwhile. */
function tabulated(g: Gen, x: Expr, ctx: Ctx, compute: (ctx: Ctx) => Code): Code | undefined {
  if (ctx.tabulating === true) return undefined;
  const axes: Axes = { constant: new Map(), member: undefined, seen: new Set() };
  if (!axesOf(g, x, ctx.env, axes)) return undefined;
  if (x.k === 'prim' && (axes.member === undefined || g.analysis.size(x) < MIN_TEST))
    return undefined;
  const size = [...axes.constant.values()].reduce((n, m) => n * m, 1);
  if (size > g.thresholds.maxTable) return undefined;
  const inner: Ctx = { ...g.branch(ctx), tabulating: true };
  const value = compute(inner);
  const { out } = ctx.block;
  if (value.rep === 'int' || (value.konst !== undefined && inner.block.out.empty)) {
    out.parts.push(inner.block.out);
    return value;
  }
  let at = axes.member === undefined ? '0' : ordinal(g, axes.member);
  for (const [index, range] of axes.constant)
    at = at === '0' ? index : `(${at}) * ${range} + ${index}`;
  const table = g.ref('V', { of: new Int32Array(size).fill(-2) });
  const t = g.name('t');
  const miss = `let ${t} = ${table}.of[${at}];\nif (${t} === -2 || ${t} === undefined) {`;
  out.enclose(miss, inner, `${t} = ${g.toAny(value)};\nKEEP(${table}, ${at}, ${t});\n}`);
  return fromId(t, value);
}

/** The number of an element. */
function ordinal(g: Gen, member: Member): string {
  if (member.ordinal === undefined) {
    member.ordinal = g.name('o');
    member.head.line(
      `const ${member.ordinal} = ${segmentName(member.variable)}.ordinal(${member.js});`,
    );
  }
  return member.ordinal;
}

/**
 * Collects the dimensions for `x`, or returns false if it has other dependencies. `own` lists the
 * parameters bound inside it.
 */
function axesOf(
  g: Gen,
  x: Expr,
  env: Env | undefined,
  axes: Axes,
  own: readonly ParamSym[] = [],
): boolean {
  if (!g.analysis.isStable(x)) return false;
  return g.analysis.free(x).every((sym) => {
    if (own.some((p) => p === sym)) return true;
    const binding = lookup(env, sym)?.binding;
    if (binding === undefined) return false;
    if (axes.seen.has(binding)) return true;
    axes.seen.add(binding);
    switch (binding.k) {
      case 'code':
        return axisOf(g, binding.code, axes);
      case 'closure':
        return !g.isLarge(binding.x) && axesOf(g, binding.x, binding.env, axes);
      case 'operator': {
        const { op } = binding;
        return (
          op.k === 'op' &&
          op.body !== undefined &&
          !g.isLarge(op.body) &&
          axesOf(g, op.body, binding.env, axes, op.params)
        );
      }
      default:
        return false;
    }
  });
}

function axisOf(g: Gen, { konst, instance, pos, member }: Code, axes: Axes): boolean {
  if (konst !== undefined) return true;
  if (instance !== undefined) axes.constant.set(instance.js, instance.values.length);
  else if (pos !== undefined) axes.constant.set(pos.js, g.heap.size(pos.set));
  else if (member !== undefined && (axes.member === undefined || axes.member === member))
    axes.member = member;
  else return false;
  return true;
}

const PLAIN: Handlers = {
  ...CONTROL,
  ...SETS,
  ...FUNCTIONS,
  fcn: (g, x, ctx) =>
    isEndless(g, x.bounds) ? genEndlessFunction(g, x, ctx) : FUNCTIONS.fcn(g, x, ctx),
  fcnApply: (g, x, ctx) => genRecursiveApply(g, x, ctx) ?? FUNCTIONS.fcnApply(g, x, ctx),
  setFilter: (g, x, ctx) =>
    isEndless(g, [x.bound]) ? genEndlessSet(g, x, ctx) : SETS.setFilter(g, x, ctx),
  prim: genPrimitive,
  boxAction: (g, x, ctx) => {
    const same: Expr = unchangedOf(x.sub, x.loc);
    // Test for stuttering first, because that is cheaper. If A has visible effects, evaluate it
    // first, as TLC does.
    const args = g.analysis.shows(x.action) ? [x.action, same] : [same, x.action];
    return g.gen({ k: 'prim', op: '\\/', args, loc: x.loc }, ctx);
  },
  angleAction: (g, x, ctx) => g.gen(prim('/\\', [x.action, changedOf(x.sub, x.loc)], x.loc), ctx),
  fairness: (g, x, ctx) => temporal(g, x.strong ? 'SF' : 'WF', x, ctx),
};

/**
 * Wraps a handler with a cache where that pays off. `isPassedOver` is true if the subexpressions
 * should be cached instead.
 */
function memoizing<K extends Expr['k']>(
  handler: Handler<K>,
  isPassedOver?: (g: Gen, x: ExprOf<K>, ctx: Ctx) => boolean,
): Handler<K> {
  return (g, x, ctx) =>
    (isPassedOver?.(g, x, ctx) === true
      ? undefined
      : memoized(g, x, ctx, (inner) => handler(g, x, inner))) ?? handler(g, x, ctx);
}

/** Wraps the handler of a loop with a cache by the values of its inputs. */
function byValue<K extends Expr['k']>(handler: Handler<K>): Handler<K> {
  return (g, x, ctx) => cachedLoop(g, x, ctx, (inner) => handler(g, x, inner));
}

/** `Cardinality` counts a filter in a loop of its own, and a fold loops over its operator. */
function isNativeLoop(g: Gen, x: ExprOf<'call'>, ctx: Ctx): boolean {
  return (
    nativeOf(x) !== '' &&
    x.args.some((arg) => arg.k === 'opArg' || unfold(g, arg, ctx).x.k === 'setFilter')
  );
}

const HANDLERS: Handlers = {
  ...PLAIN,
  // Each conjunct of an invariant reads less than all of them.
  prim: tabulating(
    memoizing(
      PLAIN.prim,
      (_, x, ctx) => x.op === "'" || (x.op === '/\\' && ctx.cached === undefined),
    ),
  ),
  record: tabulating(PLAIN.record),
  tuple: tabulating(PLAIN.tuple),
  setEnum: tabulating(PLAIN.setEnum),
  setFilter: tabulating(memoizing(byValue(PLAIN.setFilter))),
  setMap: tabulating(memoizing(byValue(PLAIN.setMap))),
  quant: tabulating(memoizing(byValue(PLAIN.quant))),
  choose: tabulating(memoizing(byValue(PLAIN.choose))),
  fcn: tabulating(memoizing(byValue(PLAIN.fcn))),
  except: tabulating(PLAIN.except),
  fcnApply: tabulating(PLAIN.fcnApply),
  if: memoizing(PLAIN.if),
  case: memoizing(PLAIN.case),
  let: memoizing(PLAIN.let),
  call: memoizing(
    (g, x, ctx) => (isNativeLoop(g, x, ctx) ? byValue(PLAIN.call) : PLAIN.call)(g, x, ctx),
    (g, { op, args }) =>
      args.length === 0 && !(op.k === 'op' && op.body !== undefined && g.isLarge(op.body)),
  ),
};

/**
 * The values of constant expressions. The programs of one run share them, as they share the
 * analysis.
 */
const constantsOf = new WeakMap<Analysis, WeakMap<Expr, { id: number | undefined }>>();

/** A generator for one program over `model`. */
export function createGen(model: Model, layout: Layout, onPrint: Print = discard): Gen {
  const constants = getOrCompute(constantsOf, analysisOf(model), () => new WeakMap());
  return new Gen(model, layout, {
    handlers: HANDLERS,
    evaluate: (g, x) => evaluateConstant(g, x, undefined, onPrint),
    constants,
  });
}

/** Receives the output of Print and PrintT while constants are evaluated. */
type Print = (text: string) => void;
/** Makes the environment of an expression, in the program that evaluates it. */
type Bind = (g: Gen, ctx: Ctx) => Env | undefined;
const discard: Print = () => {};

/**
 * Evaluates a constant expression at compile time. Returns undefined if that fails, so that the
 * error is raised only if the generated code reaches the expression.
 */
export function evaluateConstant(
  g: Gen,
  x: Expr,
  bind: Bind | undefined,
  onPrint: Print = discard,
): number | undefined {
  const inner = g.fork();
  // No variable has a value: reading one is an error.
  const root = inner.root('T', false);
  let isCompiled = false;
  try {
    const ctx = { ...root, env: bind?.(inner, root) };
    const js = inner.any(x, ctx);
    isCompiled = true;
    // Most constants are names of values that are already known, and need no code.
    const isKnown = /^-?\d+$/.test(js) && ctx.block.out.empty;
    const value = isKnown
      ? Number(js)
      : linked<() => number>(link(inner, `${ctx.block.out}\nreturn ${js};`, onPrint).run)();
    return Heap.isDeferred(g.heap, value) ? undefined : value;
  } catch (e) {
    if (e instanceof TlaError && e.errorClass === 'evaluation') return undefined;
    // A stack overflow during compilation leaves the analysis half done, so nothing can go on.
    if (e instanceof RangeError && (isCompiled || !isStackOverflow(e))) return undefined;
    throw e;
  }
}

/**
 * Evaluates, in order, the parameterless definitions that print or use random operators. TLC does
 * the same at start-up.
 */
export function drawConstants(
  model: Model,
  onPrint: Print,
  what: 'all' | 'without chance' = 'all',
): void {
  const g = createGen(model, plainLayout(model.module), onPrint);
  for (const op of model.module.allDefinitions)
    if (g.analysis.isDrawn(op) && (what === 'all' || !g.analysis.isChance(bodyOf(op))))
      drawn(g, op);
}
