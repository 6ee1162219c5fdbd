/**
 * Compiles logic, conditionals, names and calls. Each handler emits any statements first, and
 * returns an expression without side effects.
 */

import { nth } from '../../common/cast.ts';
import type { Loc } from '../../common/errors.ts';
import {
  type Arg,
  bodyOf,
  type Callee,
  type Expr,
  type ExprOf,
  type OpSym,
} from '../../semantics/ir.ts';
import { K_STR, NONE, TRUE } from '../../values/heap.ts';
import { prim, unchangedOf } from '../analysis/forms.ts';
import { equalInPlace } from '../collections/compare.ts';
import { isOneOf } from '../collections/membership.ts';
import { shortCircuit } from '../collections/sets.ts';
import { anyChanged } from '../generator/arguments.ts';
import { force } from '../generator/closures.ts';
import {
  type Binding,
  bool,
  type Code,
  type Ctx,
  type Env,
  id,
  konst,
  lookup,
  type Placeholder,
} from '../generator/code.ts';
import { type Arms, armsOf, overArms } from '../generator/flat.ts';
import type { Gen, Handlers } from '../generator/gen.ts';
import { callLarge, isLargeCall } from '../generator/large.ts';
import { bindArgs, unfold } from '../generator/names.ts';
import { outlined } from '../generator/outline.ts';
import { isShared, pathOf, readVariable } from '../generator/state.ts';
import { NATIVES } from '../natives/natives.ts';
import { hosted } from '../natives/support.ts';
import { cachedBody } from '../passes/by-value.ts';
import { Source } from '../runtime/reads.ts';
import { attempt } from '../runtime/tentative.ts';
import {
  genPassedCall,
  genRecursiveCall,
  genRecursiveFunction,
  isRecursiveFunction,
} from './recursive-definitions.ts';

/**
 * Conjunctions (`and`) and disjunctions, evaluated from left to right and no further than needed.
 */
function genChain(g: Gen, args: readonly Expr[], ctx: Ctx, and: boolean): Code {
  const unit = and ? 'true' : 'false';
  const zero = and ? 'false' : 'true';
  let acc = unit;
  for (let i = 0; i < args.length; i++) {
    const sub = acc === unit ? ctx : g.branch(ctx);
    const part = nth(args, i);
    const c = (and ? undefined : outlined(g, part, sub)) ?? g.bool(part, sub);
    if (acc === unit) acc = c;
    else if (c !== unit || !sub.block.out.empty)
      acc = shortCircuit(g, acc, sub, c, ctx, and ? '&&' : '||').js;
    if (acc === zero) return bool(zero);
  }
  return bool(acc);
}

/** Picks a common representation for the values of several branches. */
function meet(codes: readonly Code[]): Code['rep'] {
  const [first] = codes;
  return first !== undefined && codes.every((c) => c.rep === first.rep) ? first.rep : 'id';
}

/** Compiles the value of an arm. It gets undefined if no arm applies. */
type Take = (value: Expr | undefined, ctx: Ctx) => Code;

function genCase(g: Gen, x: ExprOf<'if' | 'case'>, ctx: Ctx): Code {
  const none =
    (x.k === 'case' ? x.none : undefined) ??
    'No condition of this CASE is true, and it has no OTHER';
  const take: Take = (value, at) =>
    value === undefined ? g.fail(at, none, x.loc) : g.gen(value, at);
  return genConditional(g, x.k === 'if' ? armsOf(x) : x, take, ctx);
}

function genConditional(g: Gen, { arms, other }: Arms, take: Take, ctx: Ctx): Code {
  if (arms.length > g.thresholds.nestedArms) return genArms(g, { arms, other }, take, ctx);
  const [arm, ...rest] = arms;
  if (arm === undefined) return take(other, ctx);
  const cond = g.bool(arm.guard, ctx);
  if (cond === 'true') return g.gen(arm.value, ctx);
  if (cond === 'false') return genConditional(g, { arms: rest, other }, take, ctx);
  const yes = g.branch(ctx);
  const no = g.branch(ctx);
  const a = g.gen(arm.value, yes);
  const b = genConditional(g, { arms: rest, other }, take, no);
  const rep = meet([a, b]);
  const lazy = rep === 'id' && (a.lazy || b.lazy);
  const text = (c: Code): string => (rep === 'id' ? g.toAny(c) : c.js);
  if (yes.block.out.empty && no.block.out.empty)
    return { js: `(${cond} ? ${text(a)} : ${text(b)})`, rep, lazy };
  const t = g.name('v');
  ctx.block.out.enclose(`let ${t};\nif (${cond}) {`, yes, `${t} = ${text(a)};\n}`);
  ctx.block.out.enclose('else {', no, `${t} = ${text(b)};\n}`);
  return { js: t, rep, lazy };
}

/** Like `genConditional`, but without nesting, for many arms. */
function genArms(g: Gen, arms: Arms, take: Take, ctx: Ctx): Code {
  const t = g.name('v');
  const ends: { readonly code: Code; readonly slot: Placeholder }[] = [];
  ctx.block.out.line(`let ${t};`);
  overArms(g, arms, ctx, (value, inner) => {
    ends.push({ code: take(value, inner), slot: inner.block.out.placeholder() });
  });
  const rep = meet(ends.map(({ code }) => code));
  for (const { code, slot } of ends)
    slot.text = `${t} = ${rep === code.rep ? code.js : g.toId(code)};`;
  return { js: t, rep, lazy: ends.some(({ code }) => code.lazy) };
}

/** Compiles `a = b`. As in TLC, comparing values of different types is an error. */
export function genEq(g: Gen, a: Expr, b: Expr, ctx: Ctx, loc: Loc = a.loc): Code {
  const inPlace = equalInPlace(g, a, b, ctx, loc);
  if (inPlace !== undefined) return bool(inPlace);
  const ca = g.gen(a, ctx);
  const cb = g.gen(b, ctx);
  if (ca.rep === cb.rep && ca.rep !== 'id') return bool(`(${ca.js} === ${cb.js})`);
  const isString = ({ konst }: Code): boolean =>
    konst !== undefined && g.heap.kind(konst) === K_STR;
  // An operator that branches on a tag then gets only the code for the tag of each call.
  if (isString(ca) && isString(cb)) return bool(String(ca.konst === cb.konst));
  const smallInt = (c: Code): boolean => c.konst !== undefined && (c.konst & 1) === 1;
  if (ca.rep === 'int' && smallInt(cb)) return bool(`(${ca.js} === ${(cb.konst ?? 0) >> 1})`);
  if (cb.rep === 'int' && smallInt(ca)) return bool(`(${cb.js} === ${(ca.konst ?? 0) >> 1})`);
  // Sets that cannot be enumerated can still be compared with one another (Nat = Int, SUBSET Nat =
  // SUBSET Nat).
  const operand = (c: Code): string =>
    c.lazy === true || (c.konst !== undefined && !g.heap.isSettled(c.konst)) ? c.js : g.toId(c);
  const ta = g.tmpJs(ctx, operand(ca));
  const tb = g.tmpJs(ctx, operand(cb));
  const compare = g.at(loc, `H.eq(${ta}, ${tb})`);
  const [k, other] = ca.konst === undefined ? [cb.konst, ta] : [ca.konst, tb];
  return bool(
    k === undefined ? `(${ta} === ${tb} || ${compare})` : isOneOf(g.heap, other, [k], compare),
  );
}

export function genNot(g: Gen, x: Expr, ctx: Ctx): Code {
  return negated(g.bool(x, ctx));
}

function negated(js: string): Code {
  return bool(js === 'true' ? 'false' : js === 'false' ? 'true' : `!${js}`);
}

/**
 * The handlers for the logical operators and `'`. Temporal operators are refused here, because they
 * cannot be evaluated on a state or step.
 */
export const LOGIC: Readonly<Record<string, (g: Gen, x: ExprOf<'prim'>, ctx: Ctx) => Code>> = {
  '/\\': (g, x, ctx) => genChain(g, x.args, ctx, true),
  '\\/': (g, x, ctx) => genChain(g, x.args, ctx, false),
  '~': (g, x, ctx) => genNot(g, arg(x, 0), ctx),
  '=>': (g, x, ctx) =>
    genChain(g, [{ k: 'prim', op: '~', args: [arg(x, 0)], loc: x.loc }, arg(x, 1)], ctx, false),
  '<=>': (g, x, ctx) => {
    const a = g.tmp(ctx, { js: g.bool(arg(x, 0), ctx), rep: 'bool' });
    return bool(`(${a.js} === ${g.bool(arg(x, 1), ctx)})`);
  },
  '=': (g, x, ctx) => genEq(g, arg(x, 0), arg(x, 1), ctx, x.loc),
  '/=': (g, x, ctx) => negated(genEq(g, arg(x, 0), arg(x, 1), ctx, x.loc).js),
  "'": (g, x, ctx) => g.gen(arg(x, 0), { ...ctx, mode: 'T' }),
  UNCHANGED: (g, x, ctx) => genUnchanged(g, arg(x, 0), ctx),
};

/** `UNCHANGED e` as a predicate. */
export function genUnchanged(g: Gen, x: Expr, ctx: Ctx): Code {
  const { x: e, ctx: here } = unfold(g, x, ctx);
  const next = prim("'", [e]);
  const slot = e.k === 'ref' && here.frozen && here.mode === 'S' ? pathOf(g, e, here) : undefined;
  if (slot?.shape.k === 'atom' && slot.isRecorded) {
    // A cache then depends on the two values only if they differ.
    const values = [next, e].map((y) => g.id(y, here)).join(', ');
    return bool(`(Z.isUnchanged(${slot.offset}, 1) || ${g.at(e.loc, `H.eq(${values})`)})`);
  }
  if (e.k !== 'tuple') return genEq(g, next, e, here);
  const parts = e.items.map((item) => unchangedOf(item));
  return genChain(g, parts, here, true);
}

export function arg(x: ExprOf<'prim'>, i: number): Expr {
  return nth(x.args, i);
}

/** Compiles a reference to a constant, a variable or a parameter. */
export function genRef(g: Gen, x: ExprOf<'ref'>, ctx: Ctx): Code {
  const { sym } = x;
  if (sym.k === 'var') return readVariable(g, sym, ctx, x.loc);
  if (sym.k === 'const') {
    const value = g.model.values.get(sym);
    return value === undefined
      ? g.fail(ctx, `The constant ${sym.name} has no value`, x.loc)
      : konst(value);
  }
  const found = lookup(ctx.env, sym);
  if (found === undefined)
    throw new Error(`internal: ${sym.name} is not bound (${x.loc.line}:${x.loc.col})`);
  const { binding } = found;
  if (binding.k === 'code')
    return ctx.mode === 'T' && binding.next !== undefined
      ? { ...binding.code, js: binding.next }
      : binding.code;
  if (binding.k === 'closure') return force(g, binding, ctx);
  if (binding.k !== 'operator') throw new Error('internal: a function stands for a value');
  return genCallee(g, binding.op, [], binding.env, ctx, x);
}

export function genCall(g: Gen, x: ExprOf<'call'>, ctx: Ctx): Code {
  if (x.isRedrawn && x.op.k === 'op' && g.analysis.isDrawn(x.op))
    return g.gen(bodyOf(x.op), { ...ctx, env: undefined });
  return genCallee(g, x.op, x.args, ctx.env, ctx, x);
}

/** Compiles a call. The callee is resolved in `env`, and the arguments in `ctx.env`. */
function genCallee(
  g: Gen,
  op: Callee,
  args: readonly Arg[],
  env: Env | undefined,
  ctx: Ctx,
  x: Expr,
): Code {
  if (op.k === 'const')
    return g.fail(ctx, `The constant operator ${op.name} has no definition`, x.loc);
  if (op.k === 'param') {
    const found = lookup(env, op);
    if (found?.binding.k === 'operator')
      return genCallee(g, found.binding.op, args, found.binding.env, ctx, x);
    if (found?.binding.k === 'function') return genPassedCall(g, found.binding, args, ctx, x.loc);
    throw new Error(`internal: operator parameter ${op.name} is not bound`);
  }
  if (op.native !== undefined) {
    const native = op.host === undefined ? NATIVES[op.native] : hosted(op.host);
    if (native === undefined)
      throw g.unsupported(`Operator ${op.name} of module ${op.module}`, x.loc);
    return native(g, args.slice(op.instanceParams), ctx, x.loc);
  }
  const once = drawn(g, op);
  if (once !== undefined) return konst(once);
  const captured = op.captures ? lookup(env, op) : undefined;
  if (captured?.binding.k === 'closure') return force(g, captured.binding, ctx);
  if (captured?.binding.k === 'code') return captured.binding.code;
  if (isRecursiveFunction(g, op)) return genRecursiveFunction(g, op, env, ctx, x.loc);
  if (op.recursive) return genRecursiveCall(g, op, args, env, ctx, x.loc);
  if (op.body === undefined) throw new Error(`internal: ${op.name} has no body`);
  const kept = sharedFunction(g, op, ctx);
  if (kept !== undefined) return kept;
  if (isLargeCall(g, op, captured?.at)) return callLarge(g, op, args, captured?.at, ctx);
  return cachedBody(g, op, {
    ...ctx,
    env: bindArgs(g, op, args, op.captures ? (captured?.at ?? env) : undefined, ctx),
  });
}

/**
 * The value of a parameterless definition that uses random operators, or undefined for other
 * definitions. As in TLC, it is drawn once per run.
 */
export function drawn(g: Gen, op: OpSym): number | undefined {
  return g.analysis.isDrawn(op) ? g.drawn(op, bodyOf(op)) : undefined;
}

/**
 * A definition without parameters becomes a function whose value is kept for as long as the state
 * is the same. For the next state it is not even computed where the variables that it reads did not
 * change.
 */
function sharedFunction(g: Gen, op: OpSym, ctx: Ctx): Code | undefined {
  if (!isShared(g, op, ctx) || op.body === undefined) return undefined;
  const key = `shared/${g.ordinal(op)}/${ctx.mode}`;
  const name = g.declareOnce(key, 'f', (f) => {
    const inner = { ...g.root(ctx.mode, true), unrecorded: true };
    const code = g.gen(bodyOf(op), inner);
    g.calls.set(key, { js: `${f}()`, rep: code.rep, lazy: code.lazy });
    const before = ctx.mode === 'T' ? sharedFunction(g, op, { ...ctx, mode: 'S' }) : undefined;
    const stamp = ctx.mode === 'S' ? 'Z.currentVersion' : 'Z.nextVersion';
    const keep = (js: string): string => `${f}v = ${js}; ${f}e = ${stamp}; return ${f}v;`;
    const skip =
      before === undefined ? '' : `if (!(${anyChanged(g, bodyOf(op))})) { ${keep(before.js)} }`;
    const asked = asQuestion(g, f, code.rep, stamp);
    const head = `var ${f}e = -1, ${f}v;\nfunction ${f}() {\n${asked}if (${f}e === ${stamp}) return ${f}v;\n${skip}`;
    g.link.globals.enclose(head, inner, `${keep(code.js)}\n}`);
  });
  return g.calls.get(key) ?? id(`${name}()`);
}

/**
 * A statement that records the value of a shared definition as one read. Caches then depend on that
 * value, and not on what it is made of.
 */
function asQuestion(g: Gen, name: string, rep: Code['rep'], stamp: string): string {
  if (g.cache === undefined) return '';
  const source = g.name('Q');
  const value = g.toId({ js: `${name}()`, rep });
  const first = `${g.shared(attempt)}(${g.shared(g.model)}, () => ${value})`;
  // One attempt for each state, or a chain of failing definitions would take exponential time.
  const answer = `${name}e === ${stamp} ? ${value} : ${source}e === ${stamp} ? ${NONE} : (${source}e = ${stamp}, ${first})`;
  g.link.globals.line(`var ${source}e = -1, ${source} = new ${g.shared(Source)}(() => ${answer});`);
  return `if (L.isOn && L.ask(${source}, 0) === ${NONE}) L.giveUp();\n`;
}

/**
 * Binds the definitions of a LET. RECURSIVE ones come first, because the others may use them before
 * their definition.
 */
export function bindLet(g: Gen, x: ExprOf<'let'>, ctx: Ctx): Ctx {
  let { env } = ctx;
  const definitions = new Map<OpSym, Env>();
  const whole = { definitions, outer: env };
  for (const d of [...x.defs].sort((a, b) => Number(b.recursive) - Number(a.recursive))) {
    env = { sym: d, binding: localBinding(g, d, env, ctx), outer: env, let: whole };
    definitions.set(d, env);
  }
  return { ...ctx, env };
}

function localBinding(g: Gen, d: OpSym, env: Env | undefined, ctx: Ctx): Binding {
  if (d.recursive || isRecursiveFunction(g, d)) return { k: 'recursive', ...g.home(ctx) };
  return d.params.length === 0 && d.body !== undefined
    ? g.closure(d.body, env, ctx)
    : g.operator(d, env, ctx);
}

export const CONTROL: Handlers<'num' | 'str' | 'bool' | 'if' | 'case' | 'let' | 'ref' | 'call'> = {
  num: genNumber,
  str: (g, x) => konst(g.heap.str(x.value)),
  bool: (_g, x) => ({ js: x.value ? 'true' : 'false', rep: 'bool', konst: x.value ? TRUE : 0 }),
  if: genCase,
  case: genCase,
  let: (g, x, ctx) => g.gen(x.body, bindLet(g, x, ctx)),
  ref: genRef,
  call: genCall,
};

/** Numbers beyond 32 bits are refused as TLC refuses them. */
function genNumber(g: Gen, x: ExprOf<'num'>, ctx: Ctx): Code {
  if (x.value > 2147483647n)
    return g.fail(
      ctx,
      `The number ${x.value} does not fit into 32 bits, the integers of TLC`,
      x.loc,
    );
  return konst(g.heap.int(Number(x.value)));
}
