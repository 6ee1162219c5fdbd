/**
 * Compiles `ENABLED A` to a search for an A step. The search has its own buffers, because ENABLED
 * may be evaluated while the next state is being built.
 */
import { type Loc, TlaError } from '../../common/errors.ts';
import { getOrCompute } from '../../common/memo.ts';
import {
  type Expr,
  type ExprOf,
  type OwnAction,
  ownVariable,
  searched,
  type VarSym,
} from '../../semantics/ir.ts';
import { Rewriter } from '../../semantics/rewrite.ts';
import { changedOf } from '../analysis/forms.ts';
import { linkSeparately, type Separate, stateCode } from '../generator/buffer-code.ts';
import { bool, type Code, type Ctx, hasTwoStates, lookup } from '../generator/code.ts';
import { type Gen, NO_VALUE_YET } from '../generator/gen.ts';
import {
  type Passed,
  parameterEnv,
  passedSymbols,
  RECURSION_AROUND_SEARCH,
  variableOf,
} from '../generator/names.ts';
import { plainLayout } from '../runtime/layout.ts';
import { ActionCompiler } from './actions.ts';
import { enclosed, WITHIN_ITSELF } from './composition.ts';

/**
 * The searches that are being compiled. Each is a new program, so a recursion through ENABLED would
 * never end.
 */
const open: Expr[] = [];
const MAX_NESTED = 3;

/**
 * Compiles `ENABLED A`. The parameters and bound variables that A uses are passed to it as
 * arguments.
 */
export function genEnabled(g: Gen, x: ExprOf<'prim'>, from: Ctx): Code {
  if (open.filter((outer) => outer === x).length >= MAX_NESTED)
    return g.refuse(from, WITHIN_ITSELF, x.loc);
  open.push(x);
  try {
    return genSearch(g, x, from);
  } finally {
    open.pop();
  }
}

function genSearch(g: Gen, x: ExprOf<'prim'>, from: Ctx): Code {
  const [given] = x.args;
  const isOpen = from.mode === 'T' && !from.frozen;
  if (given === undefined || (isOpen && !isComplete(g, from)))
    return g.refuse(from, 'ENABLED of a state that is not complete', x.loc);
  if (x.own !== undefined) return genOwnEnabled(g, x.own, from, x.loc);
  const { mode } = from;
  const { x: action, ctx } = enclosed(g, given, from, false);
  const { symbols, values } = passedSymbols(g, action, ctx, 'ENABLED');
  const key = `enabled ${mode} ${g.ordinal(action)} ${varyingKey(symbols, ctx)}`;
  const find = getOrCompute(g.functions, key, () =>
    g.ref('enabled', finderOf(g.fork(), action, symbols, ctx)),
  );
  return bool(g.at(x.loc, `${find}(${[`Z.row('${mode}')`, ...values].join(', ')})`));
}

/**
 * A search refuses to prime the arguments that read the state, so two uses can share it only if
 * those arguments are the same.
 */
function varyingKey(symbols: Passed['symbols'], ctx: Ctx): string {
  return symbols.map((sym) => hasTwoStates(lookup(ctx.env, sym)?.binding)).join();
}

/** Whether the initial predicate has assigned every variable. */
function isComplete(g: Gen, { assigned }: Ctx): boolean {
  return g.model.module.variables.every((v) => assigned.get(v.index) === 'T');
}

/**
 * Compiles ENABLED for an action of an instance whose variables are substituted. Those variables
 * get a separate state.
 */
export function genOwnEnabled(g: Gen, own: OwnAction, from: Ctx, loc: Loc): Code {
  const { x: closed, ctx } = enclosed(g, searched(own), from, false);
  const renamed = own.values.map((value) => variableOf(g, value, from));
  const { action, variables, current } = inOwnTerms(closed, own, renamed);
  const { symbols, values } = passedSymbols(g, action, ctx, 'ENABLED');
  const parts = closed.k === 'angleAction' ? [closed.action, closed.sub] : [closed];
  const key = `enabled own ${[...parts, ...own.values].map((x) => g.ordinal(x))} ${renamed.map((v) => v?.index)} ${varyingKey(symbols, ctx)}`;
  const model = { ...g.model, module: { ...g.model.module, variables } };
  const find = getOrCompute(g.functions, key, () =>
    g.ref('enabled', finderOf(g.fork(model, plainLayout({ variables })), action, symbols, ctx)),
  );
  const row = g.ref('row', new Int32Array(variables.length));
  const fill = current.map((v, i) => `${row}[${i}] = ${g.computed(v, from)}, `).join('');
  return bool(g.at(loc, `${fill}${find}(${[row, ...values].join(', ')})`));
}

/**
 * Restores an instance's variables in an action. An argument or a replacement may read other
 * variables, which join their state.
 */
function inOwnTerms(
  x: Expr,
  own: OwnAction,
  renamed: readonly (VarSym | undefined)[],
): {
  readonly action: Expr;
  readonly variables: readonly VarSym[];
  readonly current: readonly Expr[];
} {
  const found = new Map<VarSym, { readonly sym: VarSym; readonly value: Expr }>();
  const action = new Rewriter((y) => {
    const variable =
      ownVariable(own, renamed, y) ?? (y.k === 'ref' && y.sym.k === 'var' ? y.sym : undefined);
    if (variable === undefined) return undefined;
    const entry = getOrCompute(found, variable, () => ({
      sym: { ...variable, index: found.size },
      value: y,
    }));
    return { k: 'ref', sym: entry.sym, loc: y.loc };
  }).expression(x);
  return {
    action,
    variables: [...found.values()].map(({ sym }) => sym),
    current: [...found.values()].map(({ value }) => value),
  };
}

/** A separate program that searches for a step of one action. */
function finderOf(
  inner: Gen,
  action: Expr,
  symbols: Passed['symbols'],
  outer: Ctx,
): Separate<readonly number[], boolean> {
  stateCode(inner);
  const names = symbols.map((_, i) => `p${i}`);
  const env = parameterEnv(symbols, (sym) =>
    hasTwoStates(lookup(outer.env, sym)?.binding)
      ? inner.refusal(RECURSION_AROUND_SEARCH, action.loc)
      : undefined,
  );
  const ctx = { ...inner.root('S', false), env };
  const step = action.k === 'angleAction' ? action : { action, sub: undefined };
  const flag = compileEnabled(inner, step.action, step.sub, ctx);
  const refuse = inner.ref('N', (e: unknown) => refusal(e, action.loc));
  return linkSeparately(
    inner,
    names,
    `try {\n${ctx.block.out}\nreturn ${flag};\n} catch (e) { throw ${refuse}(e); }`,
  );
}

/**
 * The error to throw if the search for an ENABLED step fails with `e`. An action that reads a
 * primed variable before assigning it is refused. Such a step may exist, but the engine cannot find
 * it.
 */
export function refusal(e: unknown, loc: Loc): unknown {
  if (!(e instanceof TlaError && e.errorClass === 'evaluation' && e.message.includes(NO_VALUE_YET)))
    return e;
  const message = `ENABLED of an action that reads the next value of what it does not assign: ${e.message}`;
  return new TlaError('unsupported', message, loc, 'ENABLED');
}

/**
 * Emits a search for a step that satisfies `action` and changes `sub`, if given. The search
 * overwrites the next state's buffers.
 * @returns the name of a boolean variable that holds the result
 */
export function compileEnabled(g: Gen, action: Expr, sub: Expr | undefined, ctx: Ctx): string {
  const flag = g.name('en');
  ctx.block.out.line(`let ${flag} = false;`);
  const emit = (at: Ctx): void => {
    if (sub === undefined) return at.block.out.line(`${flag} = true;`);
    const open = g.analysis.variables(sub).filter((v) => !at.assigned.has(v));
    if (open.length > 0) {
      // The unassigned variables could take any value, which would enable the action, but TLC
      // reports an error.
      const names = open.map((v) => g.model.module.variables[v]?.name).join(', ');
      g.fail(
        at,
        `The action A of <<A>>_v, WF_v(A) or SF_v(A) does not specify the next value of ${names}, which occurs in v`,
        sub.loc,
      );
      return;
    }
    const inner = g.openBranch({ ...at, env: ctx.env }, `if (!${flag}) {`);
    inner.block.out.line(`${flag} = ${g.bool(changedOf(sub), inner)};`);
  };
  new ActionCompiler(g, false, emit, { found: flag }).compile(action, ctx);
  return flag;
}
