/**
 * Action composition: `A \cdot B` takes a step of A and then a step of B. Both actions get their
 * own buffers, so the intermediate state never enters the main program. The result is the values
 * that B assigns.
 */

import type { Loc } from '../../common/errors.ts';
import {
  type Arg,
  bodyOf,
  calledBy,
  type Expr,
  type ExprOf,
  type ParamSym,
  type VarSym,
  withArguments,
  withDefinitions,
} from '../../semantics/ir.ts';
import { someChild } from '../analysis/forms.ts';
import { GrowingMap } from '../analysis/growing-map.ts';
import { primed } from '../generator/arguments.ts';
import { linkSeparately, type Separate, stateCode } from '../generator/buffer-code.ts';
import {
  type At,
  type Code,
  type Ctx,
  type Env,
  hasTwoStates,
  lookup,
  type Mode,
} from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { parameterEnv, passedSymbols, RECURSION_AROUND_SEARCH } from '../generator/names.ts';
import { readVariable } from '../generator/state.ts';
import { copyCode } from './state-code.ts';

/**
 * Compiles an action into the block of `ctx` (see actions.ts). `emit` is called wherever a step is
 * complete.
 */
export type CompileAction = (g: Gen, action: Expr, ctx: Ctx, emit: (ctx: Ctx) => void) => void;

/**
 * One of the two actions, as a program of its own. It calls `each` with the result of every step.
 */
type Half<Result> = Separate<
  [each: (result: Result) => void, ...parameters: readonly number[]],
  void
>;

/**
 * Emits code that computes a composition's outcome in the current state: the number of states
 * `between`, and the values `found` in each composed step. `fixes` lists the variables that B
 * assigns.
 */
export function genComposition(
  g: Gen,
  x: ExprOf<'prim'>,
  from: Ctx,
  compile: CompileAction,
): { js: string; fixes: readonly VarSym[] } {
  const [before, after] = x.args;
  if (before === undefined || after === undefined || (from.mode === 'T' && !from.frozen))
    throw g.unsupported('Action composition of a state that is not complete', x.loc);
  // An argument that reads the state has a different value in the intermediate state.
  const { x: a, ctx: outer } = enclosed(g, before, from, true);
  const { x: b, ctx } = enclosed(g, after, outer, true);
  const { symbols, values } = passedSymbols(g, { ...x, args: [a, b] }, ctx, 'Action composition');
  // As in TLC, the first step does not change variables that are already assigned.
  const fixed = ctx.frozen ? [] : ctx.assigned.keys().sort((v, w) => v - w);
  const { variables } = g.model.module;
  const half = <Result>(
    action: Expr,
    kept: readonly number[],
    emit: (inner: Gen, at: Ctx) => void,
  ): Half<Result> => {
    const inner = g.fork();
    stateCode(inner);
    const assigned = GrowingMap.of(kept.map((v): readonly [number, Mode] => [v, 'S']));
    const root = { ...inner.root('S', false, assigned), env: parameterEnv(symbols) };
    compile(inner, action, root, (at) => emit(inner, at));
    return linkSeparately(
      inner,
      ['each', ...symbols.map((_, i) => `p${i}`)],
      String(root.block.out),
    );
  };
  // Other conjuncts assign the variables that neither action mentions.
  const needed = g.analysis.variables(b);
  const first = half<Int32Array>(a, fixed, (inner, at) => emitRow(inner, needed, a.loc, at));
  let fixes: readonly VarSym[] | undefined;
  const second = half<readonly number[]>(b, [], (inner, at) => {
    const here = variables.filter((v) => at.assigned.has(v.index));
    fixes ??= here;
    if (here.length !== fixes.length || here.some((v) => !fixes?.includes(v)))
      throw g.unsupported(
        'Action composition whose second action fixes now these variables, now those',
        b.loc,
      );
    at.block.out.line(`each([${here.map((v) => nextValue(inner, v, at)).join(', ')}]);`);
  });
  const outcome = g.ref('O', (row: Int32Array, ...parameters: readonly number[]) => {
    let between = 0;
    const found: (readonly number[])[] = [];
    const goOn = (middle: Int32Array): void => {
      between += 1;
      second(middle, (assigned) => found.push(assigned), ...parameters);
    };
    first(row, goOn, ...parameters);
    return { between, found };
  });
  return {
    js: g.tmpJs(ctx, g.at(x.loc, `${outcome}(${[`Z.row('${ctx.mode}')`, ...values].join(', ')})`)),
    fixes: fixes ?? [],
  };
}

/** Completes the intermediate state, and passes its row on. */
function emitRow(g: Gen, needed: readonly number[], loc: Loc, ctx: Ctx): void {
  const { variables } = g.model.module;
  const missing = variables
    .filter((v) => !ctx.assigned.has(v.index) && needed.includes(v.index))
    .map((v) => v.name);
  if (missing.length > 0)
    g.fail(
      ctx,
      `The first action of a composition does not specify the next value of ${missing.join(', ')}`,
      loc,
    );
  for (const v of variables)
    if (ctx.assigned.get(v.index) !== 'T') ctx.block.out.line(copyCode(g, v.index));
  ctx.block.out.line("each(Z.row('T'));");
}

export function nextValue(g: Gen, v: VarSym, ctx: Ctx): string {
  return readVariable(g, v, { ...ctx, mode: 'T' }, v.loc).js;
}

/** Compiles `A \cdot B` as a predicate, for a step whose two states are both known. */
export function genComposed(g: Gen, x: ExprOf<'prim'>, ctx: Ctx, compile: CompileAction): Code {
  const { js, fixes } = genComposition(g, x, ctx, compile);
  const values = fixes.map((v) => g.tmpJs(ctx, nextValue(g, v, ctx)));
  const same = values.map((v, i) => `u[${i}] === ${v}`).join(' && ') || 'true';
  return { js: `${js}.found.some((u) => ${same})`, rep: 'bool' };
}

/**
 * ENABLED and the operands of a composition are compiled as separate programs, which receive outer
 * parameters by value. A parameter that reads the state must be inlined instead, because the action
 * may prime it.
 */

export const WITHIN_ITSELF =
  'ENABLED, or a composition, of an action within another use of its own definition';

/**
 * Wraps an action in the definitions and arguments that it needs. With `everywhere`, that includes
 * the ones that are not read in the next state.
 */
export function enclosed(g: Gen, action: Expr, ctx: Ctx, everywhere: boolean): At {
  let { env } = ctx;
  const keep = (sym: ParamSym, from: Env | undefined): void => {
    const found = lookup(from, sym);
    const here = lookup(env, sym);
    if (found === undefined || here?.binding === found.binding) return;
    if (here !== undefined) throw g.unsupported(WITHIN_ITSELF, action.loc);
    env = { sym, binding: found.binding, outer: env };
  };
  const argumentOf = (
    body: Expr,
    sym: ParamSym,
    from: Env | undefined,
    all: boolean,
  ): Arg | undefined => {
    const binding = lookup(from, sym)?.binding;
    if (binding?.k === 'operator' && binding.op.k === 'op') {
      const { op } = binding;
      const own =
        op.captures && op.body !== undefined
          ? { ...op, body: close(op.body, binding.env, true) }
          : op;
      return { k: 'opArg', op: own, loc: body.loc };
    }
    if (
      binding?.k === 'closure' &&
      (all || isReadNext(g, body, sym) || primed(g.analysis, binding.x, binding.env))
    )
      return close(binding.x, binding.env, true);
    if (everywhere && hasTwoStates(binding))
      throw g.unsupported(RECURSION_AROUND_SEARCH, action.loc);
    keep(sym, from);
    return undefined;
  };
  const close = (x: Expr, from: Env | undefined, all: boolean): Expr => {
    const body = withLocals(g, x, from);
    return withArguments(body, (sym) => argumentOf(body, sym, from, all));
  };
  return { x: close(action, env, everywhere), ctx: { ...ctx, env } };
}

/** Wraps an expression in the enclosing LET definitions that it uses. */
function withLocals(g: Gen, x: Expr, env: Env | undefined): Expr {
  return withDefinitions(x, (op) => {
    const kind = lookup(env, op)?.binding.k;
    if (kind === 'recursive' && g.analysis.searches(bodyOf(op)))
      throw g.unsupported(WITHIN_ITSELF, x.loc);
    return kind === 'closure' || kind === 'operator' || kind === 'recursive';
  });
}

/** Whether the parameter is primed, explicitly or by an operator such as UNCHANGED. */
function isReadNext(g: Gen, x: Expr, sym: ParamSym): boolean {
  if (!g.analysis.mentions(x, sym)) return false;
  if (x.k === 'prim' && (x.op === "'" || x.op === 'UNCHANGED')) return true;
  if ((x.k === 'boxAction' || x.k === 'angleAction') && g.analysis.mentions(x.sub, sym))
    return true;
  if (
    calledBy(x).some(
      (op) => op.k !== 'op' || (op.body !== undefined && g.analysis.hasPrime(op.body)),
    )
  )
    return true;
  return someChild(x, (child) => isReadNext(g, child, sym));
}
