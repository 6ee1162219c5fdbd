/**
 * Caches a costly expression by the values of its inputs, wherever it stands.
 *
 * The step cache and generator/memo.ts find a result by the slots that were read. That cannot help
 * if an expression reads a whole set, or if many different steps compute the same argument:
 *
 *     LET all == booked \cup {b} IN booked' = all /\ clashes' = Clashes(all)
 *
 * The inputs of an expression are its free names, and its largest parts that read the state and use
 * none of its own bound names. An input that would cost too much is replaced by its own inputs
 * (inputs.ts). So `Clashes(all)`, `Clashes(booked')`, `Clashes(booked \cup {b})` and the body of
 * `Clashes` written in place all have one input, the new set.
 *
 * TLA+ evaluates an argument only where it is needed, but a lookup needs all inputs first. So they
 * are evaluated apart from the expression, and tentatively (runtime/tentative.ts). If that fails,
 * or the cache misses, the expression runs as it would without a cache, and reports its own errors.
 *
 * Invariant: the inputs determine the result, and a recording for another cache sees the same reads
 * whatever this cache contains. The step cache needs that, because it runs the start of an action
 * again for each part, and assumes that it has recorded those reads already. So a lookup is never
 * paused during a recording, and a miss takes the expression's own reads out of the log.
 *
 * Tests: test/conformance/checker/compile/by-value.test.ts, and the specifications that
 * test/conformance/checker/oracle/spellings.ts generates for the reference interpreter.
 */
import { getOrCompute } from '../../common/memo.ts';
import { bodyOf, type Expr, type OpSym } from '../../semantics/ir.ts';
import { NONE } from '../../values/heap.ts';
import { THRESHOLDS } from '../../values/thresholds.ts';
import { type Code, type Ctx, fromId, NO_CACHES } from '../generator/code.ts';
import { costOf } from '../generator/cost.ts';
import type { Gen } from '../generator/gen.ts';
import { CacheSite } from '../runtime/cache-site.ts';
import { ValueCache } from '../runtime/value-cache.ts';
import { inputsOf } from './inputs.ts';

/** Inputs, and a cached part of a cached expression, must be this many times cheaper than it. */
const CHEAPER = 4;

type Compile = (ctx: Ctx) => Code;

/** Compiles a loop, with a cache if it is worth one. */
export function cachedLoop(g: Gen, x: Expr, ctx: Ctx, compile: Compile): Code {
  if (g.cache === undefined) return compile(ctx);
  const cost = costOf(g, x);
  const { valueCost = THRESHOLDS.valueCost } = g.thresholds;
  const isWorthIt = cost >= valueCost && CHEAPER * cost <= (ctx.valueCost ?? Infinity);
  return isWorthIt ? cached(g, x, cost, ctx, compile) : compile(ctx);
}

/**
 * Compiles the body of a called operator. A loop over arguments, as in `Max(S)`, counts as costly
 * whatever the estimate, because their sizes are unknown.
 */
export function cachedBody(g: Gen, op: OpSym, ctx: Ctx): Code {
  const x = bodyOf(op);
  const compile: Compile = (inner) => g.gen(x, inner);
  if (g.cache === undefined || !g.analysis.loops(x) || !isPureOperator(g, op)) return compile(ctx);
  return cached(g, x, Math.max(costOf(g, x), g.thresholds.cachedCost), ctx, compile);
}

/** Whether the result of an operator depends only on the values of its arguments. */
export function isPureOperator({ analysis }: Gen, op: OpSym): boolean {
  return (
    !op.captures &&
    op.params.length > 0 &&
    op.params.every(({ arity }) => arity === 0) &&
    analysis.isStable(bodyOf(op))
  );
}

function cached(g: Gen, x: Expr, cost: number, ctx: Ctx, compile: Compile): Code {
  const before: Ctx = { ...g.branch(ctx), tabulating: true, isInput: true };
  const mostCost = Math.max(g.thresholds.inputCost ?? THRESHOLDS.inputCost, cost / CHEAPER);
  const inputs = ctx.tabulating === true ? undefined : inputsOf(g, { x, ctx: before }, mostCost);
  if (inputs === undefined) return compile(ctx);
  // The cache of memo.ts around this expression finds a result by a few slots just as well. While
  // it records, a lookup could not be paused, and its inputs would be evaluated without any cache.
  if (ctx.cached !== undefined && !inputs.hasWideRead && !g.analysis.isStable(x))
    return compile(ctx);

  const inner: Ctx = {
    ...g.branch(ctx),
    valueCost: cost,
    cached: g.analysis.isStable(x) && !inputs.hasWideRead ? NO_CACHES : ctx.cached,
  };
  const missed = inner.block.out.placeholder();
  const result = compile(inner);
  if (result.konst !== undefined && inner.block.out.empty) return result;

  const keys = inputs.values.map((input) => {
    const key = g.name('k');
    before.block.out.line(`${key} = ${g.any(input.x, input.ctx)};`);
    return key;
  });
  const site = g.ref('site', new CacheSite(g.model, cost, inputs.cost));
  const hasKeys = g.name('b');
  // The expression may need only a few of the slots that an input reads. A recording with all
  // of them would fit fewer states.
  const isUsed = `L.isOn ? ${!inputs.hasWideRead} : ${site}.isUsed()`;
  const opening = `let ${hasKeys} = ${isUsed}, ${keys.map((key) => `${key} = 0`).join(', ')};\nif (${hasKeys}) {`;
  if (inputs.cost === 0 || onlyCopiesSlots(String(before.block.out)))
    ctx.block.out.enclose(opening, before);
  else
    ctx.block.out.enclose(
      `${opening} ${site}.begin(); try {`,
      before,
      `} catch (error) { ${hasKeys} = false; ${site}.abandon(error, L); } finally { ${site}.end(); } }`,
    );

  const logged = g.name('n');
  missed.text = `const ${logged} = L.length;`;
  const after = { onHit: `${site}.hit();`, onKeep: `L.length = ${logged};` };
  return lookUp(g, { signature: inputs.signature, keys, hasKeys, ...after }, result, inner, ctx);
}

/** A statement that copies a variable or a slot, as in `const t_1 = getS(10 + i_2);`. */
const COPY = /^(const )?\w+ = (\w+|get[ST]\([\w +*]+\)|[ST]\[[\w +*]+\]);$/;

/** Such code cannot fail or have an effect, so it need not run tentatively. */
function onlyCopiesSlots(code: string): boolean {
  return code.split('\n').every((line) => line === '' || COPY.test(line));
}

interface Lookup {
  /** Lookups with the same signature share a cache. */
  readonly signature: string;
  readonly keys: readonly string[];
  /** JavaScript for whether the keys are values. If not, the cache is bypassed. */
  readonly hasKeys: string;
  /** Statements to run after a hit, and after a result has been stored. */
  readonly onHit?: string;
  readonly onKeep?: string;
}

/** Emits a lookup. After a miss, the block of `inner` computes `result`. */
export function lookUp(
  g: Gen,
  { signature, keys, hasKeys, onHit = '', onKeep = '' }: Lookup,
  result: Code,
  inner: Ctx,
  ctx: Ctx,
): Code {
  // Only the code that produced a lazy set is ready for one.
  const name = `results/${signature}/${keys.length}/${result.lazy === true}`;
  const cache = getOrCompute(g.functions, name, () => g.ref('kept', new ValueCache(keys.length)));
  const js = g.name('t');
  const push = keys.map((key) => `${cache}.push(${key})`).join(', ');
  const found = keys.length === 1 ? `${cache}.findOne(${keys[0]})` : `(${push}, ${cache}.find())`;
  const find = `let ${js} = ${hasKeys} ? ${found} : ${NONE};`;
  // A deferred value, such as a function on Nat, may read the state.
  const areFixed = [...keys, js].map((id) => `!H.isDeferred(${id})`).join(' && ');
  const keep = `if (${hasKeys} && ${areFixed}) { ${push}, ${cache}.keep(${js}); ${onKeep} }`;
  ctx.block.out.enclose(
    `${find}\nif (${js} === ${NONE}) {`,
    inner,
    `${js} = ${g.toAny(result)};\n${keep}\n} else { ${onHit} }`,
  );
  return fromId(js, result);
}
