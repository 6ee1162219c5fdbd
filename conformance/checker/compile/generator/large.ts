/**
 * Definitions that are too large to inline become JavaScript functions that keep their results.
 * Without this, a chain in which each definition uses the one before it twice would take
 * exponential time, both to compile and to evaluate.
 *
 * A result is valid while a stamp stays the same. The stamp is the number of the state, or, while
 * the next state is being built, an epoch that each outermost call starts anew.
 */
import { nth } from '../../common/cast.ts';
import { type Arg, bodyOf, type Expr, type OpSym, type ParamSym } from '../../semantics/ir.ts';
import { branches, primed, readsState, variablesRead } from './arguments.ts';
import {
  assignedKey,
  type Binding,
  type Cached,
  type Closure,
  type Code,
  type Ctx,
  type Env,
  type Home,
  Out,
} from './code.ts';
import type { Gen } from './gen.ts';
import { memoizedFunction } from './memo.ts';
import { closureOf, operatorBinding, variableOf } from './names.ts';
import { readsAll } from './state.ts';

/** The body of a large definition counts as a cached expression, because it keeps its results. */
const IN_LARGE: Cached = { cost: Infinity, region: 0, depth: 1 };

/** A call of a large definition, or the use of a large closure. */
export interface LargeCall {
  readonly body: Expr;
  /** Calls with the same key can share a function. */
  readonly key: string;
  /** Where the function must be declared, or undefined if that can be anywhere. */
  readonly home: Home | undefined;
  /** The arguments that are passed at run time, as a value or as a function that computes it. */
  readonly passed: readonly { readonly arg: Expr; readonly isStrict: boolean }[];
  /** The environment of the body, given the names of the function's parameters. */
  readonly env: (names: readonly string[], inner: Ctx) => Env | undefined;
}

/**
 * Whether a call can be compiled to a JavaScript function. It cannot if the body captures names
 * from the call site, as a LAMBDA does.
 * @param local the binding of a LET definition
 */
export function isLargeCall(g: Gen, op: OpSym, local: Env | undefined): boolean {
  if (op.body === undefined || !g.isLarge(op.body)) return false;
  return (
    local?.binding.k === 'operator' ||
    (!op.captures &&
      g.analysis.free(op.body).every((sym) => sym.k === 'param' && op.params.includes(sym)))
  );
}

export function closureCall(c: Closure): LargeCall {
  return { body: c.x, key: `closure ${c.serial}`, home: c, passed: [], env: () => c.env };
}

/**
 * Describes a call of a large definition. An argument that cannot be passed as a value gets its own
 * copy of the function: an operator, a variable, or an expression that the body primes or uses as a
 * conjunct of an action.
 * @param local the binding of a LET definition
 */
export function definitionCall(
  g: Gen,
  op: OpSym,
  args: readonly Arg[],
  local: Env | undefined,
  ctx: Ctx,
  isAction: boolean,
): LargeCall {
  const home = local?.binding.k === 'operator' ? local.binding : undefined;
  const keys = [`definition ${g.ordinal(op)} ${home?.serial}`];
  const passed: LargeCall['passed'][number][] = [];
  const homes: Home[] = home === undefined ? [] : [home];
  const strict = isAction ? undefined : g.analysis.strictParams(op);
  const binders = op.params.map((param, i): ((names: readonly string[], inner: Ctx) => Binding) => {
    const arg = nth(args, i);
    const sym = arg.k === 'opArg' ? undefined : variableOf(g, arg, ctx);
    if (arg.k !== 'opArg' && sym === undefined && isValue(g, op, param, arg, ctx, isAction)) {
      const isStrict = strict?.has(i) === true && !g.analysis.shows(arg);
      const at = passed.push({ arg, isStrict }) - 1;
      keys.push(isStrict ? 'value' : 'lazy');
      return (names) => ({
        k: 'code',
        code: { js: isStrict ? nth(names, at) : `FORCE(${names[at]})`, rep: 'id', lazy: true },
      });
    }
    if (sym !== undefined) {
      keys.push(`variable ${sym.index}`);
      return (_, inner) => g.closure({ k: 'ref', sym, loc: arg.loc }, undefined, inner);
    }
    const binding = arg.k === 'opArg' ? operatorBinding(g, arg.op, ctx) : closureOf(g, arg, ctx);
    keys.push(String(binding.serial));
    homes.push(binding);
    return () => binding;
  });
  const env: LargeCall['env'] = (names, inner) =>
    op.params.reduce<Env | undefined>(
      (outer, sym, i) => ({ sym, binding: nth(binders, i)(names, inner), outer }),
      local,
    );
  return {
    body: bodyOf(op),
    key: keys.join(' '),
    home: homes.sort((a, b) => a.serial - b.serial).at(-1),
    passed,
    env,
  };
}

function isValue(
  g: Gen,
  op: OpSym,
  param: ParamSym,
  x: Expr,
  ctx: Ctx,
  isAction: boolean,
): boolean {
  const { analysis } = g;
  const { env } = ctx;
  if (isAction && branches(analysis, x, env)) return false;
  if (!readsState(analysis, x, env)) return true;
  return (
    !g.weights.use(op, param).isPrimed &&
    !(isAction && (ctx.initial === true || primed(analysis, x, env)))
  );
}

/**
 * JavaScript for the arguments that are passed at run time. An argument that may not be needed is
 * not evaluated yet.
 */
export function passedArguments(g: Gen, { passed }: LargeCall, ctx: Ctx): readonly string[] {
  return passed.map(({ arg, isStrict }) =>
    isStrict ? g.tmpJs(ctx, g.any(arg, ctx)) : lazily(g, arg, ctx),
  );
}

/** JavaScript for a value, or for a function that computes it. `FORCE` takes either. */
export function lazily(g: Gen, x: Expr, ctx: Ctx): string {
  const inner = g.loop(ctx);
  const js = g.any(x, inner);
  // A parameter that is passed on stays the same function, so that results can be found by it.
  const plain = /^(?:FORCE\((\w+)\)|(-?\w+|I\(\w+\)))$/.exec(js);
  if (plain !== null && inner.block.out.empty) return plain[1] ?? js;
  return `LAZY(() => {\n${inner.block.out}\nreturn ${js};\n})`;
}

/**
 * The context of a function's body. It reuses no value of the code around it, because that code may
 * run after a call.
 */
export function bodyContext(g: Gen, call: LargeCall, names: readonly string[], ctx: Ctx): Ctx {
  const root: Ctx = {
    ...ctx,
    block: g.root(ctx.mode, ctx.frozen).block,
    tabulating: false,
    cached: IN_LARGE,
    unrecorded: false,
  };
  return { ...root, env: call.env(names, root) };
}

/**
 * Compiles the use of a large closure.
 * @param stable whether its value stays the same while it is in scope
 */
export function forceLarge(g: Gen, c: Closure, stable: boolean, ctx: Ctx): Code {
  return callFunction(
    g,
    closureCall(c),
    stable ? '0' : 'EPOCH',
    { ...ctx, env: c.env },
    primed(g.analysis, c.x, c.env),
  );
}

/** The value of a call of a large definition. */
export function callLarge(
  g: Gen,
  op: OpSym,
  args: readonly Arg[],
  local: Env | undefined,
  ctx: Ctx,
): Code {
  const { analysis } = g;
  const x: Expr = { k: 'call', op, args, loc: op.loc };
  const call = definitionCall(g, op, args, local, ctx, false);
  const isPrimed = primed(analysis, x, ctx.env) || primed(analysis, call.body, local);
  const readsNext = ctx.mode === 'T' || isPrimed;
  // As in TLC, a definition that prints or is random is evaluated at each use.
  return callFunction(
    g,
    call,
    analysis.shows(x) ? undefined : stampOf(readsNext, ctx),
    ctx,
    isPrimed,
  );
}

/** JavaScript for a number that changes whenever a state that the code reads may have changed. */
export function stampOf(readsNext: boolean, { frozen }: Ctx): string {
  if (!readsNext) return 'Z.currentVersion';
  return frozen ? 'Z.currentVersion + Z.nextVersion' : 'EPOCH';
}

function callFunction(
  g: Gen,
  call: LargeCall,
  stamp: string | undefined,
  ctx: Ctx,
  isPrimed: boolean,
): Code {
  const inEpoch = stamp === 'EPOCH' || ctx.inEpoch === true;
  const state =
    ctx.mode === 'S' && !isPrimed
      ? ''
      : ctx.frozen
        ? 'complete'
        : `${assignedKey(ctx)} ${ctx.initial}`;
  const key = `${call.key}/${ctx.mode}/${state}/${stamp}/${inEpoch}`;
  const known = g.calls.get(key) ?? declare(g, call, stamp, { ...ctx, inEpoch });
  g.calls.set(key, known);
  const js = `${known.js}(${passedArguments(g, call, ctx).join(', ')})`;
  return { ...known, js: stamp === 'EPOCH' && ctx.inEpoch !== true ? `(EPOCH++, ${js})` : js };
}

/** Writes the function. @returns its name, with the representation of its result */
function declare(g: Gen, call: LargeCall, stamp: string | undefined, ctx: Ctx): Code {
  const f = g.name('D');
  const names = call.passed.map(() => g.name('p'));
  const inner = bodyContext(g, call, names, ctx);
  const { js, rep, lazy = false } = g.gen(call.body, inner);
  const out = new Out();
  out.line(`let ${f}e = -1, ${f}v;\nfunction ${f}(${names.join(', ')}) {`);
  const isPerState = call.home === undefined && stamp?.startsWith('Z.') === true;
  if (isPerState)
    out.line(
      readsAll(g, variablesRead(g.analysis, call.body, inner.env), stamp !== 'Z.currentVersion'),
    );
  let result = js;
  if (stamp !== undefined && names.length === 0) {
    out.line(`if (${f}e === ${stamp}) return ${f}v;`);
    result = `(${f}v = ${js}, ${f}e = ${stamp}, ${f}v)`;
  } else if (stamp !== undefined) {
    out.line(`if (${f}e !== ${stamp}) { ${f}e = ${stamp}; ${f}v = new Map(); }`);
    out.line(
      `const ${f}r = RESULT(${f}v, [${names.join(', ')}]); if (${f}r.value !== undefined) return ${f}r.value;`,
    );
    result = `${f}r.value = ${js}`;
  }
  out.parts.push(inner.block.out);
  out.line(`return ${result};\n}`);
  if (call.home === undefined) g.link.globals.parts.push(out);
  else call.home.slot.text += `${out}\n`;
  const declared = { js: f, rep, lazy };
  return isPerState ? memoizedFunction(g, declared, names, call.body) : declared;
}
