/**
 * RECURSIVE operators and recursive functions in expressions. Each becomes one JavaScript function
 * for every way in which it is read: in the current state, in the next state, or while an action
 * has assigned only some variables.
 */
import { nth } from '../../common/cast.ts';
import type { Loc } from '../../common/errors.ts';
import {
  type Arg,
  bodyOf,
  type Expr,
  type ExprOf,
  type OpArg,
  type OpSym,
  type ParamSym,
} from '../../semantics/ir.ts';
import { asExpression } from '../../semantics/unfolding.ts';
import { parameterAt } from '../analysis/forms.ts';
import {
  deferFunction,
  genEndlessFunction,
  isEndless,
  tabulate,
  withArgument,
} from '../collections/functions.ts';
import { primed, readsState } from '../generator/arguments.ts';
import {
  assignedKey,
  type Binding,
  type Code,
  type Ctx,
  closureAt,
  type Env,
  lookup,
  NO_CACHES,
} from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { lazily, stampOf } from '../generator/large.ts';
import { RECURSION_AROUND_SEARCH, variableOf } from '../generator/names.ts';
import { readsAll } from '../generator/state.ts';
import { isPureOperator, lookUp } from '../passes/by-value.ts';

/** Marks a function value that is being computed. No value has this id. */
const BEGUN = -4;

/**
 * How an argument is passed: as a value, as a function that computes it, or as two such functions,
 * for the current and the next state.
 *
 * `varying` is like `lazy`, for a call in the next state, where invariants are evaluated. Only an
 * ENABLED can prime the argument there. The parameter gets a `next` all the same, so that the
 * ENABLED refuses the prime instead of taking the argument for a constant.
 */
export type Passing = 'value' | 'lazy' | 'both' | 'varying';

/** Whether the body of a definition contains a prime, also through the names around it. */
function hasPrimedBody(g: Gen, op: OpSym, env: Env | undefined): boolean {
  return primed(g.analysis, bodyOf(op), op.captures ? lookup(env, op)?.at : undefined);
}

/**
 * Returns the name of the function for a use of `op` in `ctx`. `write` declares it, if that use is
 * the first of its kind.
 */
function variant(
  g: Gen,
  op: OpSym,
  env: Env | undefined,
  ctx: Ctx,
  kind: string,
  write: (name: string, inner: Ctx, readsNext: boolean) => void,
): { name: string; startsEpoch: boolean } {
  const found = op.captures ? lookup(env, op) : undefined;
  const local = found?.binding.k === 'recursive' ? found.binding : undefined;
  const varies = readsState(g.analysis, bodyOf(op), found?.at);
  const readsNext = varies && (ctx.mode === 'T' || hasPrimedBody(g, op, env));
  const inEpoch = readsNext && !ctx.frozen;
  const { mode, frozen } = varies ? ctx : ({ mode: 'S', frozen: true } as const);
  const key = `recursive ${g.ordinal(op)} ${local?.serial}/${kind}/${mode}/${frozen}/${inEpoch && `${assignedKey(ctx)} ${ctx.initial}`}`;
  const name = g.declareOnce(key, 'O', (f) => {
    const root = g.root(mode, frozen, inEpoch ? ctx.assigned : undefined);
    write(
      f,
      { ...root, env: found?.at, inEpoch, initial: inEpoch && ctx.initial === true },
      readsNext,
    );
    if (local === undefined) g.link.globals.parts.push(root.block.out);
    else local.slot.text += `${root.block.out}\n`;
  });
  return { name, startsEpoch: inEpoch && ctx.inEpoch !== true };
}

/** Compiles `f[e]` if `f` names a recursive function. */
export function genRecursiveApply(g: Gen, x: ExprOf<'fcnApply'>, ctx: Ctx): Code | undefined {
  const behind = (fn: Expr, at: Ctx): Code | undefined => {
    const given = fn.k === 'ref' ? closureAt(at.env, fn.sym) : undefined;
    if (given !== undefined) return behind(given.x, { ...at, env: given.env });
    if (fn.k === 'prim' && fn.op === "'") return behind(nth(fn.args, 0), { ...at, mode: 'T' });
    const op = fn.k === 'call' ? fn.op : undefined;
    if (op?.k !== 'op' || !isRecursiveFunction(g, op)) return undefined;
    return { js: functionCall(g, op, at.env, at, x.loc)(g.computed(x.arg, ctx)), rep: 'id' };
  };
  return behind(x.fn, ctx);
}

/** Whether it has the form `f[x \in S] == e`, where `e` uses `f`. */
export function isRecursiveFunction(g: Gen, op: OpSym): boolean {
  return (
    op.body?.k === 'fcn' &&
    op.body.self !== undefined &&
    op.params.length === op.instanceParams &&
    (op.captures || op.params.length === 0) &&
    g.analysis.isSelfRecursive(op)
  );
}

/** Compiles a recursive function as a whole value. */
export function genRecursiveFunction(
  g: Gen,
  op: OpSym,
  env: Env | undefined,
  ctx: Ctx,
  loc: Loc,
): Code {
  const { bounds } = functionOf(op);
  const call = functionCall(g, op, env, ctx, loc);
  const at: Ctx = { ...ctx, env: op.captures ? lookup(env, op)?.at : undefined };
  return isEndless(g, bounds)
    ? deferFunction(g, bounds, `(a) => ${call('a')}`, at)
    : tabulate(g, bounds, at, (_, arg) => call(arg));
}

function functionCall(
  g: Gen,
  op: OpSym,
  env: Env | undefined,
  ctx: Ctx,
  loc: Loc,
): (argument: string) => string {
  const { name, startsEpoch } = variant(g, op, env, ctx, 'function', (f, root, readsNext) => {
    const { analysis } = g;
    const inner = { ...g.loop(root), cached: NO_CACHES };
    // The values are cached until a state that they depend on changes (see generator/large.ts).
    const isFixed = op.captures || !analysis.varies(bodyOf(op));
    const stamp = isFixed && root.inEpoch !== true ? '0' : stampOf(readsNext, root);
    const read = stamp.startsWith('Z.')
      ? readsAll(g, analysis.variables(bodyOf(op)), readsNext)
      : '';
    const argument = g.name('a');
    fcnBody(g, op, inner, `${f}m`, argument, loc);
    const fresh =
      stamp === '0' ? '' : `${read} if (${f}e !== ${stamp}) { ${f}m.clear(); ${f}e = ${stamp}; }`;
    root.block.out.parts.push(
      `const ${f}m = new Map(); let ${f}e = -1;\nfunction ${f}(${argument}) {\n${fresh}`,
      inner.block.out,
      '}',
    );
  });
  return (argument) => (startsEpoch ? `(EPOCH++, ${name}(${argument}))` : `${name}(${argument})`);
}

function functionOf(op: OpSym): ExprOf<'fcn'> {
  if (op.body?.k !== 'fcn') throw new Error(`internal: ${op.name} is not a function`);
  return op.body;
}

/**
 * Emits the body of a memoized function. Functions nest, so the argument `a` needs a unique name. A
 * value that is itself a function may refer to itself, so it is applied lazily until it is
 * complete. For example:
 *
 *     f[i \in S] == [j \in T |-> IF j = 0 THEN i ELSE f[i][j - 1]]
 */
function fcnBody(g: Gen, op: OpSym, inner: Ctx, memo: string, a: string, loc: Loc): void {
  const fn = functionOf(op);
  const { out } = inner.block;
  const { body } = fn;
  const ofFunctions = body.k === 'fcn';
  out.line(
    `const known = ${memo}.get(${a}); if (known !== undefined${ofFunctions ? ` && known !== ${BEGUN}` : ''}) return known;`,
  );
  const at = withArgument(g, fn.bounds, a, inner, loc);
  if (ofFunctions) {
    const again = g.branch(at);
    const { js } = genEndlessFunction(g, body, again);
    out.enclose(
      `if (known === ${BEGUN}) {`,
      again,
      `return ${js};\n}\n${memo}.set(${a}, ${BEGUN});\ntry {`,
    );
  }
  const value = g.tmpJs(at, g.part(body, at));
  out.line(`if (!H.isDeferred(${value})) ${memo}.set(${a}, ${value});\nreturn ${value};`);
  // A cache repeats an evaluation that failed, and it must fail again.
  if (ofFunctions) out.line(`} catch (error) { ${memo}.delete(${a}); throw error; }`);
}

/**
 * Decides how the arguments of a recursive operator are passed. One that reads the state has a
 * second value under a prime.
 */
export function passingOf(
  g: Gen,
  op: OpSym,
  args: readonly Arg[],
  env: Env | undefined,
  ctx: Ctx,
): readonly Passing[] {
  const { analysis } = g;
  const isPrimed = (a: Arg): boolean => primed(analysis, asExpression(a), ctx.env);
  // ENABLED gives primes another meaning, which an evaluated argument cannot follow.
  if (analysis.searches(bodyOf(op)) && args.some(isPrimed))
    g.refuse(ctx, RECURSION_AROUND_SEARCH, op.loc);
  const hasTwoStates =
    ctx.mode === 'S' &&
    (hasPrimedBody(g, op, env) || args.some((a) => a.k === 'opArg' && isPrimed(a)));
  const strict = analysis.strictParams(op);
  return args.map((a, i) => {
    if (hasTwoStates && (a.k === 'opArg' || readsState(analysis, a, ctx.env))) return 'both';
    if (ctx.mode === 'T' && variesInSearch(g, op, a, args, env, ctx)) return 'varying';
    return strict.has(i) ? 'value' : 'lazy';
  });
}

/**
 * Whether an ENABLED may receive a value that depends on the state through the argument `a`, or as
 * an argument of the operator `a`.
 */
function variesInSearch(
  { analysis }: Gen,
  op: OpSym,
  a: Arg,
  args: readonly Arg[],
  env: Env | undefined,
  ctx: Ctx,
): boolean {
  if (a.k !== 'opArg') return analysis.searches(bodyOf(op)) && readsState(analysis, a, ctx.env);
  if (!analysis.searches(asExpression(a))) return false;
  const isVarying = (other: Arg): boolean =>
    other !== a && readsState(analysis, asExpression(other), ctx.env);
  return (
    args.some(isVarying) ||
    readsState(analysis, bodyOf(op), op.captures ? lookup(env, op)?.at : undefined)
  );
}

/** Compiles a call of a RECURSIVE operator. */
export function genRecursiveCall(
  g: Gen,
  op: OpSym,
  args: readonly Arg[],
  env: Env | undefined,
  ctx: Ctx,
  loc: Loc,
): Code {
  const passing = passingOf(g, op, args, env, ctx);
  const { name, startsEpoch } = variant(g, op, env, ctx, passing.join(), (f, root) =>
    operatorBody(g, op, f, passing, root),
  );
  return {
    js: g.at(
      loc,
      `${startsEpoch ? 'EPOCH++, ' : ''}${name}(${passed(g, args, passing, ctx).join(', ')})`,
    ),
    rep: 'id',
    lazy: true,
  };
}

/** A call of an operator that was passed to a RECURSIVE one. */
export function genPassedCall(
  g: Gen,
  { js, next }: Extract<Binding, { k: 'function' }>,
  args: readonly Arg[],
  ctx: Ctx,
  loc: Loc,
): Code {
  const passing = args.map(
    (): Passing => (next !== undefined && ctx.mode === 'S' ? 'both' : 'lazy'),
  );
  return {
    js: g.at(
      loc,
      `${ctx.mode === 'T' ? (next ?? js) : js}(${passed(g, args, passing, ctx).join(', ')})`,
    ),
    rep: 'id',
    lazy: true,
  };
}

/** The JavaScript arguments of a call. */
export function passed(
  g: Gen,
  args: readonly Arg[],
  passing: readonly Passing[],
  ctx: Ctx,
): readonly string[] {
  const one = (a: Arg, how: Passing, at: Ctx): string => {
    if (a.k === 'opArg') return operatorFunction(g, a, how, at);
    const isAtHand = variableOf(g, a, at) !== undefined && (at.mode === 'S' || at.frozen);
    return how === 'value' || isAtHand ? g.any(a, at) : lazily(g, a, at);
  };
  return args.flatMap((a, i) => [
    one(a, nth(passing, i), ctx),
    ...(passing[i] === 'both' ? [one(a, 'lazy', { ...ctx, mode: 'T' })] : []),
  ]);
}

/**
 * Names the JavaScript parameters that receive the arguments from `passed`, and binds the symbols
 * to them.
 */
export function receive(
  g: Gen,
  params: readonly ParamSym[],
  passing: readonly Passing[],
  outer: Env | undefined,
): { names: readonly string[]; env: Env | undefined } {
  const names: string[] = [];
  const env = params.reduce<Env | undefined>((rest, sym, i) => {
    const js = g.name('p');
    const next = passing[i] === 'both' ? g.name('p') : undefined;
    names.push(js, ...(next === undefined ? [] : [next]));
    if (sym.arity > 0) return { sym, binding: { k: 'function', js, next }, outer: rest };
    const code: Code = { js: passing[i] === 'value' ? js : `FORCE(${js})`, rep: 'id', lazy: true };
    return {
      sym,
      binding: {
        k: 'code',
        code,
        next: passing[i] === 'varying' ? code.js : next && `FORCE(${next})`,
      },
      outer: rest,
    };
  }, outer);
  return { names, env };
}

/** An operator as a JavaScript function. */
function operatorFunction(g: Gen, { op, loc }: OpArg, how: Passing, ctx: Ctx): string {
  const known = op.k === 'param' ? lookup(ctx.env, op)?.binding : undefined;
  if (known?.k === 'function' && ctx.mode === 'T') return known.next ?? known.js;
  if (known?.k === 'function' && (known.next !== undefined) === (how === 'both')) return known.js;
  const arity = op.k === 'op' ? op.params.length : op.arity;
  const params = Array.from({ length: arity }, () => parameterAt(loc));
  const passing = params.map((): Passing => (how === 'value' ? 'lazy' : how));
  const { names, env } = receive(g, params, passing, ctx.env);
  const inner = { ...g.loop(ctx), env };
  const js = g.any(
    { k: 'call', op, args: params.map((sym): Expr => ({ k: 'ref', sym, loc })), loc },
    inner,
  );
  return `(${names.join(', ')}) => {\n${inner.block.out}\nreturn ${js};\n}`;
}

/** Writes `function name(p_1, ...) {...}` to the block of `ctx`. */
function operatorBody(
  g: Gen,
  op: OpSym,
  name: string,
  passing: readonly Passing[],
  ctx: Ctx,
): void {
  const inner = g.loop(ctx);
  const { names, env } = receive(g, op.params, passing, ctx.env);
  const isPure = isPureOperator(g, op);
  const body = isPure ? g.branch(inner) : inner;
  const result: Code = {
    js: g.any(bodyOf(op), { ...body, env, recursive: true }),
    rep: 'id',
    lazy: true,
  };
  const hasKeys = names.map((js) => `typeof ${js} === 'number'`).join(' && ');
  const call = { signature: `recursive ${g.ordinal(op)}`, keys: names, hasKeys };
  const { js } = isPure ? lookUp(g, call, result, body, inner) : result;
  ctx.block.out.enclose(`function ${name}(${names.join(', ')}) {`, inner, `return ${js};\n}`);
}
