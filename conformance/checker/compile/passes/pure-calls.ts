/**
 * Remembers the results of an operator that loops and reads no variable, such as `Quorums(S)`, by
 * the values of its arguments.
 */
import { nth } from '../../common/cast.ts';
import { getOrCompute } from '../../common/memo.ts';
import { type Arg, bodyOf, type Expr, type OpSym } from '../../semantics/ir.ts';
import { NONE } from '../../values/heap.ts';
import { isCostly } from '../generator/arguments.ts';
import { type Code, type Ctx, fromId, isSimple, lookup, NO_CACHES } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { unfold } from '../generator/names.ts';
import { pathOf } from '../generator/state.ts';
import { CallCache } from '../runtime/call-cache.ts';

/** Whether the result of an operator depends only on the values of its arguments. */
export function isPureOperator({ analysis }: Gen, op: OpSym): boolean {
  return (
    !op.captures &&
    op.params.length > 0 &&
    op.params.every(({ arity }) => arity === 0) &&
    analysis.isStable(bodyOf(op))
  );
}

/**
 * Whether an argument may be evaluated before the call, and is a stored value that need not be
 * built.
 */
function isAtHand(g: Gen, arg: Expr, isStrict: boolean, ctx: Ctx): boolean {
  if (g.constantOf(arg) !== undefined) return true;
  const { x, ctx: at } = unfold(g, arg, ctx);
  const binding = x.k === 'ref' && x.sym.k === 'param' ? lookup(at.env, x.sym)?.binding : undefined;
  if (binding?.k === 'code') return isSimple(binding.code.js);
  if (!isStrict || !['ref', 'dot', 'fcnApply'].includes(x.k) || isCostly(g.analysis, x, at.env))
    return false;
  return (pathOf(g, x, g.branch(at))?.shape.k ?? 'atom') === 'atom';
}

/** @returns undefined if the call cannot have a cache, or would not gain from one */
export function rememberedCall(
  g: Gen,
  op: OpSym,
  args: readonly Arg[],
  ctx: Ctx,
): Code | undefined {
  if (
    g.cache === undefined ||
    ctx.tabulating === true ||
    !g.analysis.loops(bodyOf(op)) ||
    !isPureOperator(g, op)
  )
    return undefined;
  const strict = g.analysis.strictParams(op);
  if (
    !args.every((arg, i): arg is Expr => arg.k !== 'opArg' && isAtHand(g, arg, strict.has(i), ctx))
  )
    return undefined;
  const values = args.map((arg) => g.tmp(ctx, g.gen(arg, ctx)));
  const start: Ctx = { ...g.branch(ctx), env: undefined, cached: NO_CACHES };
  const inner = op.params.reduce((at, sym, i) => g.bind(at, sym, nth(values, i)), start);
  const keys = values.map((value) => g.toAny(value));
  return remembered(g, op, keys, g.gen(bodyOf(op), inner), inner, ctx);
}

/**
 * Emits a lookup in an operator's cache. After a miss, the block of `inner` computes `result`.
 * @param areValues JavaScript for whether all arguments have been evaluated. If not, the cache is
 *   bypassed
 */
export function remembered(
  g: Gen,
  op: OpSym,
  keys: readonly string[],
  result: Code,
  inner: Ctx,
  ctx: Ctx,
  areValues = 'true',
): Code {
  // Only the code that produced a lazy set is ready for one.
  const name = `results/${g.ordinal(op)}/${keys.length}/${result.lazy === true}`;
  const cache = getOrCompute(g.functions, name, () => g.ref('kept', new CallCache(keys.length)));
  const js = g.name('t');
  const push = keys.map((key) => `${cache}.push(${key})`).join(', ');
  const find = `let ${js} = ${areValues} ? (${push}, ${cache}.find()) : ${NONE};`;
  // A deferred value, such as a function on Nat, may read the state.
  const areFixed = [...keys, js].map((id) => `!H.isDeferred(${id})`).join(' && ');
  const keep = `if (${areValues} && ${areFixed}) ${push}, ${cache}.keep(${js});`;
  ctx.block.out.enclose(
    `${find}\nif (${js} === ${NONE}) {`,
    inner,
    `${js} = ${g.toAny(result)};\n${keep}\n}`,
  );
  return fromId(js, result);
}
