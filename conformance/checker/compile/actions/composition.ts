/**
 * Action composition: `A \cdot B` takes a step of A and then a step of B. Both actions get their own buffers, so the intermediate state never enters the main
 * program. The result is the values that B assigns.
 */
import { linked } from '../../common/cast.ts';
import {
  type Arg,
  type Binder,
  bodyOf,
  calledBy,
  forEachChild,
  type ParamSym,
  type VarSym,
  withArguments,
  withDefinitions,
  type X,
  type XOf,
} from '../../semantics/ir.ts';
import { GrowingMap } from '../analysis/growing-map.ts';
import { bindElement } from '../collections/sets.ts';
import { primed } from '../generator/arguments.ts';
import { assignedKey, type Code, type Ctx, type Env, hasTwoStates, lookup, type Mode, Out } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { type Passed, parameterEnv, passedSymbols, RECURSION_AROUND_SEARCH } from '../generator/names.ts';
import { link } from '../generator/runtime.ts';
import { readVariable } from '../generator/state.ts';
import { copyCode, stateCode } from './state-code.ts';

/** The number of intermediate states, and the values that B assigns in each composed step. */
interface Outcome {
  readonly between: number;
  readonly found: readonly (readonly number[])[];
}

/** Compiles an action into the block of `ctx` (see actions.ts). `emit` is called wherever a step is complete. */
export type CompileAction = (g: Gen, action: X, ctx: Ctx, emit: (ctx: Ctx) => void) => void;

type Load = (row: Int32Array, offset: number, fpA: number, fpB: number) => number;

/** One of the two actions, as a program of its own. */
interface Half {
  readonly load: Load;
  /** Calls `each` for every step, with the row of the next state (A) or the assigned values (B). */
  readonly run: (each: (x: never) => void, ...parameters: readonly number[]) => void;
}

/** Emits code that computes a composition's outcome in the current state. `fixes` lists the variables that B assigns. */
function genComposition(
  g: Gen,
  x: XOf<'prim'>,
  from: Ctx,
  compile: CompileAction,
): { readonly js: string; readonly fixes: readonly VarSym[] } {
  const [before, after] = x.args;
  if (before === undefined || after === undefined || (from.mode === 'T' && !from.frozen))
    throw g.unsupported('Action composition of a state that is not complete', x.loc);
  // An argument that reads the state has a different value in the intermediate state.
  const { x: a, ctx: outer } = enclosed(g, before, from, true);
  const { x: b, ctx } = enclosed(g, after, outer, true);
  const { symbols, values } = passedSymbols(g, { ...x, args: [a, b] }, ctx, 'Action composition');
  // As in TLC, the first step does not change variables that are already assigned.
  const fixed = ctx.frozen ? [] : ctx.assigned.keys().sort((v, w) => v - w);
  // Other conjuncts assign the variables that neither action mentions.
  const about = g.analysis.variables(b);
  const first = firstHalf(g, a, symbols, fixed, (v) => !about.includes(v), compile);
  const { half: second, fixes } = secondHalf(g, b, symbols, compile);
  let row = new Int32Array(64);
  const outcome = (size: number, store: (row: Int32Array, offset: number) => void, ...parameters: readonly number[]): Outcome => {
    if (size > row.length) row = new Int32Array(size * 2);
    store(row, 0);
    first.load(row, 0, 0, 0);
    let between = 0;
    const found: (readonly number[])[] = [];
    first.run(
      (t: Int32Array) => {
        between += 1;
        second.load(t, 0, 0, 0);
        second.run((u: readonly number[]) => void found.push(u), ...parameters);
      },
      ...parameters,
    );
    return { between, found };
  };
  const { mode } = ctx;
  const js = g.tmpJs(
    ctx,
    g.at(x.loc, `${g.ref('O', outcome)}(${[`Z.length('${mode}')`, `(r, o) => Z.store('${mode}', r, o)`, ...values].join(', ')})`),
  );
  return { js, fixes };
}

function firstHalf(
  g: Gen,
  action: X,
  symbols: Passed['symbols'],
  fixed: readonly number[],
  isFree: (variable: number) => boolean,
  compile: CompileAction,
): Half {
  const inner = g.fork();
  const { variables } = inner.model.module;
  stateCode(inner);
  const assigned = GrowingMap.of(fixed.map((v): readonly [number, Mode] => [v, 'S']));
  const ctx = { ...inner.root('S', false, assigned), env: parameterEnv(symbols) };
  compile(inner, action, ctx, (at) => {
    const missing = variables.filter((v) => !at.assigned.has(v.index) && !isFree(v.index));
    if (missing.length > 0) {
      const names = missing.map((v) => v.name).join(', ');
      inner.fail(at, `The first action of a composition does not specify the next value of ${names}`, action.loc);
      return;
    }
    const { out } = at.block;
    for (const v of variables) if (at.assigned.get(v.index) !== 'T') out.line(copyCode(inner, v.index));
    out.line("const r = new Int32Array(Z.length('T')); Z.store('T', r, 0); each(r);");
  });
  return half(inner, ctx, symbols.length);
}

function secondHalf(g: Gen, action: X, symbols: Passed['symbols'], compile: CompileAction): { half: Half; fixes: readonly VarSym[] } {
  const inner = g.fork();
  const { variables } = inner.model.module;
  stateCode(inner);
  const ctx = { ...inner.root('S', false), env: parameterEnv(symbols) };
  let fixes: readonly VarSym[] | undefined;
  compile(inner, action, ctx, (at) => {
    const here = variables.filter((v) => at.assigned.has(v.index));
    fixes ??= here;
    if (here.length !== fixes.length || here.some((v) => !fixes?.includes(v)))
      throw g.unsupported('Action composition whose second action fixes now these variables, now those', action.loc);
    const values = here.map((v) => inner.toId(readVariable(inner, v, { ...at, mode: 'T' }, v.loc)));
    at.block.out.line(`each([${values.join(', ')}]);`);
  });
  return { half: half(inner, ctx, symbols.length), fixes: fixes ?? [] };
}

function half(g: Gen, ctx: Ctx, parameters: number): Half {
  const names = ['each', ...Array.from({ length: parameters }, (_, i) => `p${i}`)];
  const body = `return { load: (r, o, a, b) => Z.load(r, o, a, b), run: (${names.join(', ')}) => {\n${ctx.block.out}\n} };`;
  return linked<() => Half>(link(g, body, () => {}).run)();
}

/** Compiles `A \cdot B` as a predicate, for a step whose two states are both known. */
export function genComposed(g: Gen, x: XOf<'prim'>, ctx: Ctx, compile: CompileAction): { readonly js: string; readonly rep: 'bool' } {
  const { js, fixes } = genComposition(g, x, ctx, compile);
  const values = fixes.map((v) => g.tmpJs(ctx, g.toId(readVariable(g, v, { ...ctx, mode: 'T' }, v.loc))));
  const same = values.map((v, i) => `u[${i}] === ${v}`).join(' && ') || 'true';
  return { js: `${js}.found.some((u) => ${same})`, rep: 'bool' };
}

/**
 * Emits a loop over the outcomes of `A \cdot B`. `each` emits the body: it gets the values of the unassigned variables, and a test that the
 * assigned ones match. `counts` says whether the intermediate states count as generated.
 */
export function overOutcomes(
  g: Gen,
  x: XOf<'prim'>,
  ctx: Ctx,
  { compile, counts }: { readonly compile: CompileAction; readonly counts: boolean },
  each: (values: readonly (readonly [VarSym, Code])[], test: string, inner: Ctx) => void,
): void {
  const { js, fixes } = genComposition(g, x, ctx, compile);
  if (counts) ctx.block.out.line(`W.passed(${js}.between);`);
  const u = g.name('u');
  const inner = g.loop(ctx);
  const values = fixes.map((v, i): readonly [VarSym, Code] => [v, { js: `${u}[${i}]`, rep: 'id' }]);
  const known = values.filter(([v]) => ctx.assigned.has(v.index));
  const tests = known.map(([v, { js: given }]) => `${given} === ${g.toId(readVariable(g, v, { ...inner, mode: 'T' }, x.loc))}`);
  each(
    values.filter((entry) => !known.includes(entry)),
    tests.join(' && ') || 'true',
    inner,
  );
  ctx.block.out.enclose(`for (const ${u} of ${js}.found) {`, inner);
}

/**
 * Emits recursive functions that iterate over a set, so that every way to satisfy the body for one element continues with the next element.
 * There is one function for each set of assigned variables. `each` emits the body and gets the continuing call from `next`; `done` emits
 * the code after the last element.
 */
export function overElements(
  g: Gen,
  bound: Binder,
  ctx: Ctx,
  done: (ctx: Ctx) => void,
  each: (inner: Ctx, next: (at: Ctx) => string) => void,
): void {
  const [s, i, functions, out] = [g.name('s'), g.name('i'), new Map<string, string>(), new Out()];
  const from = ({ assigned }: Ctx): string => {
    const key = assignedKey({ ...ctx, assigned });
    const known = functions.get(key);
    if (known !== undefined) return known;
    const name = g.name('k');
    functions.set(key, name);
    const after = g.loop({ ...ctx, assigned });
    done(after);
    const inner = g.loop({ ...ctx, assigned });
    const element = g.tmp(inner, { js: `H.elem(${s}, ${i})`, rep: 'id' });
    each(bindElement(g, bound, element, inner), (at) => `${from(at)}(${i} + 1);`);
    out.enclose(`const ${name} = (${i}) => {\nif (${i} === H.size(${s})) {`, after, 'return;\n}');
    out.parts.push(inner.block.out);
    out.line('};');
    return name;
  };
  ctx.block.out.line(`const ${s} = SET(${g.any(bound.set, ctx)}, ${g.loc(bound.set.loc)});`);
  const first = from(ctx);
  ctx.block.out.parts.push(out);
  ctx.block.out.line(`${first}(0);`);
}

/**
 * ENABLED and the operands of a composition are compiled as separate programs, which receive outer parameters by value. A parameter that reads the state must
 * be inlined instead, because the action may prime it.
 */

export const WITHIN_ITSELF = 'ENABLED, or a composition, of an action within another use of its own definition';

/** An action with the context that binds its free names. */
export interface Enclosed {
  readonly x: X;
  readonly ctx: Ctx;
}

/** Wraps an action in the definitions and arguments that it needs. With `everywhere`, that includes the ones that are not read in the next state. */
export function enclosed(g: Gen, action: X, ctx: Ctx, everywhere: boolean): Enclosed {
  let { env } = ctx;
  const keep = (sym: ParamSym, from: Env | undefined): void => {
    const found = lookup(from, sym);
    const here = lookup(env, sym);
    if (found === undefined || here?.binding === found.binding) return;
    if (here !== undefined) throw g.unsupported(WITHIN_ITSELF, action.loc);
    env = { sym, binding: found.binding, outer: env };
  };
  const argumentOf = (body: X, sym: ParamSym, from: Env | undefined, all: boolean): Arg | undefined => {
    const binding = lookup(from, sym)?.binding;
    if (binding?.k === 'operator' && binding.op.k === 'op') {
      const { op } = binding;
      const own = op.captures && op.body !== undefined ? { ...op, body: close(op.body, binding.env, true) } : op;
      return { k: 'opArg', op: own, loc: body.loc };
    }
    if (binding?.k === 'closure' && (all || isReadNext(g, body, sym) || primed(g.analysis, binding.x, binding.env)))
      return close(binding.x, binding.env, true);
    if (everywhere && hasTwoStates(binding)) throw g.unsupported(RECURSION_AROUND_SEARCH, action.loc);
    keep(sym, from);
    return undefined;
  };
  const close = (x: X, from: Env | undefined, all: boolean): X => {
    const body = withLocals(g, x, from);
    return withArguments(body, (sym) => argumentOf(body, sym, from, all));
  };
  return { x: close(action, env, everywhere), ctx: { ...ctx, env } };
}

/** Wraps an expression in the enclosing LET definitions that it uses. */
function withLocals(g: Gen, x: X, env: Env | undefined): X {
  return withDefinitions(x, (op) => {
    const kind = lookup(env, op)?.binding.k;
    if (kind === 'recursive' && g.analysis.searches(bodyOf(op))) throw g.unsupported(WITHIN_ITSELF, x.loc);
    return kind === 'closure' || kind === 'operator' || kind === 'recursive';
  });
}

/** Whether the parameter is primed, explicitly or by an operator such as UNCHANGED. */
function isReadNext(g: Gen, x: X, sym: ParamSym): boolean {
  if (!g.analysis.mentions(x, sym)) return false;
  if (x.k === 'prim' && (x.op === "'" || x.op === 'UNCHANGED')) return true;
  if ((x.k === 'boxAction' || x.k === 'angleAction') && g.analysis.mentions(x.sub, sym)) return true;
  if (calledBy(x).some((op) => op.k !== 'op' || (op.body !== undefined && g.analysis.hasPrime(op.body)))) return true;
  let found = false;
  forEachChild(x, (child) => {
    found ||= isReadNext(g, child, sym);
  });
  return found;
}
