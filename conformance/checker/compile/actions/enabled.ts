/** Compiles `ENABLED A` to a search for an A step. The search has its own buffers, because ENABLED may be evaluated while the next state is being built. */
import { linked } from '../../common/cast.ts';
import { type Loc, TlaError } from '../../common/errors.ts';
import { type OwnAction, ownVariable, searched, type VarSym, type X, type XOf } from '../../semantics/ir.ts';
import { Rewriter } from '../../semantics/rewrite.ts';
import { type Code, type Ctx, hasTwoStates, lookup } from '../generator/code.ts';
import { type Gen, NO_VALUE_YET } from '../generator/gen.ts';
import { parameterEnv, passedSymbols, RECURSION_AROUND_SEARCH, variableOf } from '../generator/names.ts';
import { link } from '../generator/runtime.ts';
import { plainLayout } from '../runtime/layout.ts';
import { ActionCompiler } from './actions.ts';
import { enclosed, WITHIN_ITSELF } from './composition.ts';
import { stateCode } from './state-code.ts';

/** A separate program that searches for a step of one action. */
interface Finder {
  readonly load: (row: Int32Array, offset: number, fpA: number, fpB: number) => number;
  readonly find: (...parameters: readonly number[]) => boolean;
}

/** The searches that are being compiled. Each is a new program, so a recursion through ENABLED would never end. */
const open: X[] = [];
const MAX_NESTED = 3;

/** Compiles `ENABLED A`. The parameters and bound variables that A uses are passed to it as arguments. */
export function genEnabled(g: Gen, x: XOf<'prim'>, from: Ctx): Code {
  if (open.filter((outer) => outer === x).length >= MAX_NESTED) return g.refuse(from, WITHIN_ITSELF, x.loc);
  open.push(x);
  try {
    return genSearch(g, x, from);
  } finally {
    open.pop();
  }
}

function genSearch(g: Gen, x: XOf<'prim'>, from: Ctx): Code {
  const [given] = x.args;
  const isOpen = from.mode === 'T' && !from.frozen;
  if (given === undefined || (isOpen && !isComplete(g, from))) return g.refuse(from, 'ENABLED of a state that is not complete', x.loc);
  if (x.own !== undefined) return genOwnEnabled(g, x.own, from, x.loc);
  const { mode } = from;
  const { x: action, ctx } = enclosed(g, given, from, false);
  const { symbols, values } = passedSymbols(g, action, ctx, 'ENABLED');
  const key = `enabled ${mode} ${g.ordinal(action)} ${symbols.map((sym) => hasTwoStates(lookup(ctx.env, sym)?.binding))}`;
  let name = g.functions.get(key);
  if (name === undefined) {
    name = g.name('enabled');
    g.functions.set(key, name);
    const finder = g.ref('N', finderOf(g.fork(), action, symbols, ctx));
    const parameters = values.map((_, i) => `p${i}`).join(', ');
    g.link.globals.line(
      `let ${name}r = new Int32Array(64);\nfunction ${name}(${parameters}) { const n = Z.length('${mode}'); if (n > ${name}r.length) ${name}r = new Int32Array(n * 2); Z.store('${mode}', ${name}r, 0); ${finder}.load(${name}r, 0, 0, 0); return ${finder}.find(${parameters}); }`,
    );
  }
  return { js: g.at(x.loc, `${name}(${values.join(', ')})`), rep: 'bool' };
}

/** Whether the initial predicate has assigned every variable. */
function isComplete(g: Gen, { assigned }: Ctx): boolean {
  return g.model.module.variables.every((v) => assigned.get(v.index) === 'T');
}

/** Compiles ENABLED for an action of an instance whose variables are substituted. Those variables get a separate state. */
export function genOwnEnabled(g: Gen, own: OwnAction, from: Ctx, loc: Loc): Code {
  const { x: closed, ctx } = enclosed(g, searched(own), from, false);
  const renamed = own.values.map((value) => variableOf(g, value, from));
  const { action, variables, current } = inOwnTerms(closed, own, renamed);
  const { symbols, values } = passedSymbols(g, action, ctx, 'ENABLED');
  const parts = closed.k === 'angleAction' ? [closed.action, closed.sub] : [closed];
  const key = `enabled own ${[...parts, ...own.values].map((x) => g.ordinal(x))} ${renamed.map((v) => v?.index)}`;
  let name = g.functions.get(key);
  if (name === undefined) {
    const model = { ...g.model, module: { ...g.model.module, variables } };
    const { load, find } = finderOf(g.fork(model, plainLayout({ variables })), action, symbols, ctx);
    const row = new Int32Array(variables.length);
    const [r, l, f] = [g.ref('N', row), g.ref('N', load), g.ref('N', find)];
    const parameters = values.map((_, i) => `p${i}`);
    const slots = variables.map((_, i) => `v${i}`);
    name = g.name('enabled');
    g.link.globals.line(
      `function ${name}(${[...slots, ...parameters].join(', ')}) { ${slots.map((v, i) => `${r}[${i}] = ${v};`).join(' ')} ${l}(${r}, 0, 0, 0); return ${f}(${parameters.join(', ')}); }`,
    );
    g.functions.set(key, name);
  }
  const state = current.map((v) => g.tmpJs(from, g.id(v, from)));
  return { js: g.at(loc, `${name}(${[...state, ...values].join(', ')})`), rep: 'bool' };
}

/** Restores an instance's variables in an action. An argument or a replacement may read other variables, which join their state. */
function inOwnTerms(
  x: X,
  own: OwnAction,
  renamed: readonly (VarSym | undefined)[],
): { readonly action: X; readonly variables: readonly VarSym[]; readonly current: readonly X[] } {
  const found = new Map<VarSym, { readonly sym: VarSym; readonly value: X }>();
  const action = new Rewriter((y) => {
    const variable = ownVariable(own, renamed, y) ?? (y.k === 'ref' && y.sym.k === 'var' ? y.sym : undefined);
    if (variable === undefined) return undefined;
    const entry = found.get(variable) ?? { sym: { ...variable, index: found.size }, value: y };
    found.set(variable, entry);
    return { k: 'ref', sym: entry.sym, loc: y.loc };
  }).expression(x);
  return { action, variables: [...found.values()].map(({ sym }) => sym), current: [...found.values()].map(({ value }) => value) };
}

function finderOf(inner: Gen, action: X, symbols: ReturnType<Gen['analysis']['free']>, outer: Ctx): Finder {
  stateCode(inner);
  const names = symbols.map((_, i) => `p${i}`);
  const env = parameterEnv(symbols, (sym) =>
    hasTwoStates(lookup(outer.env, sym)?.binding) ? inner.refusal(RECURSION_AROUND_SEARCH, action.loc) : undefined,
  );
  const ctx = { ...inner.root('S', false), env };
  const flag = compileEnabled(
    inner,
    action.k === 'angleAction' ? action.action : action,
    action.k === 'angleAction' ? action.sub : undefined,
    ctx,
  );
  const refuse = inner.ref('N', (e: unknown) => refusal(e, action.loc));
  const body = `return { load: (r, o, a, b) => Z.load(r, o, a, b), find: (${names.join(', ')}) => { try {\n${ctx.block.out}\nreturn ${flag};\n} catch (e) { throw ${refuse}(e); } } };`;
  return linked<() => Finder>(link(inner, body, () => {}).run)();
}

/**
 * The error to throw if the search for an ENABLED step fails with `e`. An action that reads a primed variable before assigning it is refused. Such a
 * step may exist, but the engine cannot find it.
 */
export function refusal(e: unknown, loc: Loc): unknown {
  if (!(e instanceof TlaError && e.errorClass === 'evaluation' && e.message.includes(NO_VALUE_YET))) return e;
  return new TlaError(
    'unsupported',
    `ENABLED of an action that reads the next value of what it does not assign: ${e.message}`,
    loc,
    'ENABLED',
  );
}

/**
 * Emits a search for a step that satisfies `action` and changes `sub`, if given. The search overwrites the next state's buffers.
 * @returns the name of a boolean variable that holds the result
 */
export function compileEnabled(g: Gen, action: X, sub: X | undefined, ctx: Ctx): string {
  const flag = g.name('en');
  ctx.block.out.line(`let ${flag} = false;`);
  const changed: X | undefined = sub && {
    k: 'prim',
    op: '~',
    args: [{ k: 'prim', op: 'UNCHANGED', args: [sub], loc: sub.loc }],
    loc: sub.loc,
  };
  const emit = (at: Ctx): void => {
    if (sub === undefined || changed === undefined) return at.block.out.line(`${flag} = true;`);
    const open = g.analysis.variables(sub).filter((v) => !at.assigned.has(v));
    if (open.length > 0) {
      // The unassigned variables could take any value, which would enable the action, but TLC reports an error.
      const names = open.map((v) => g.model.module.variables[v]?.name).join(', ');
      g.fail(at, `The action A of <<A>>_v, WF_v(A) or SF_v(A) does not specify the next value of ${names}, which occurs in v`, sub.loc);
      return;
    }
    const inner = g.branch({ ...at, env: ctx.env });
    const js = g.bool(changed, inner);
    at.block.out.enclose(`if (!${flag}) {`, inner, `${flag} = ${js};\n}`);
  };
  new ActionCompiler(g, false, emit, { found: flag }).compile(action, ctx);
  return flag;
}
