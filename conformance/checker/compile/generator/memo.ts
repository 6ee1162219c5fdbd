/**
 * Caches the value of a costly expression by its arguments and the slots that it reads, as
 * runtime/step-cache.ts does for actions.
 */
import type { Expr } from '../../semantics/ir.ts';
import { Heap } from '../../values/heap.ts';
import { Credit, EDGE_COST, MISS_COST } from '../runtime/credit.ts';
import { type DecisionTrees, MISS, UNCACHED } from '../runtime/decision-trees.ts';
import type { StepCache } from '../runtime/step-cache.ts';
import { type Code, type Ctx, fromId } from './code.ts';
import { costOf } from './cost.ts';
import type { Gen } from './gen.ts';
import { declare, type Outline, outline } from './outline.ts';

type Evaluate = (a: number, b: number, c: number, d: number) => number;

const MAX_ARGUMENTS = 4;
/** Caches within caches each cost a lookup, so their nesting is limited. */
const MAX_DEPTH = 3;
/**
 * Lookups in a large tree are charged more: once more for every `2 ** SMALL_TREE_BITS` recorded
 * reads, up to `MAX_SLOWDOWN` times.
 */
const SMALL_TREE_BITS = 14;
const MAX_SLOWDOWN = 5;
/** The highest cost that is assumed for an action whose parts have caches of their own. */
const COST_OF_CACHED_PARTS = 400;

/** The cache of one expression. */
class Memo {
  /** Set by the generated code. */
  evaluate: Evaluate = () => MISS;
  private readonly heap: Heap;
  private readonly trees: DecisionTrees;
  private readonly root: number;
  private readonly arity: number;
  private readonly cost: number;
  private readonly credit: Credit;
  /** How many reads have been recorded. */
  private size = 0;

  constructor(heap: Heap, trees: DecisionTrees, arity: number, cost: number) {
    this.heap = heap;
    this.trees = trees;
    this.root = trees.root();
    this.arity = arity;
    this.cost = cost;
    this.credit = new Credit(Heap.thresholdsOf(heap).cacheMisses);
  }

  get(a: number, b: number, c: number, d: number): number {
    const { trees, arity, credit } = this;
    let root = credit.isPaused() ? 0 : this.root;
    if (arity > 1 && root !== 0) root = trees.below(root, b);
    if (arity > 2 && root !== 0) root = trees.below(root, c);
    if (arity > 3 && root !== 0) root = trees.below(root, d);
    if (root === 0) return this.evaluate(a, b, c, d);
    const value = trees.find(root, a);
    credit.spend(
      EDGE_COST *
        (arity + 1 + trees.depth) *
        Math.min(MAX_SLOWDOWN, 1 + (this.size >> SMALL_TREE_BITS)),
    );
    if (value !== MISS && value !== UNCACHED) {
      credit.earn(this.cost);
      return value;
    }
    return value === UNCACHED || trees.isFull
      ? this.evaluate(a, b, c, d)
      : this.record(root, a, b, c, d);
  }

  private record(root: number, a: number, b: number, c: number, d: number): number {
    const { reads } = this.trees;
    const outer = reads.open();
    try {
      const value = this.evaluate(a, b, c, d);
      this.size += reads.length - reads.start;
      this.credit.spend((MISS_COST * (2 + reads.length - reads.start)) >> 3);
      const until = reads.completeUntil(reads.start, reads.length);
      const isKept = until === reads.length && !reads.isFull && !Heap.isDeferred(this.heap, value);
      this.trees.insert(root, a, reads.start, until, isKept ? value : UNCACHED);
      return value;
    } finally {
      reads.close(outer);
    }
  }
}

/**
 * Whether an expression with this cost is far enough from the cached expression around it to need a
 * cache of its own.
 */
function isApart({ cached, block }: Ctx, cost: number): boolean {
  return (
    cached === undefined ||
    (cached.depth < MAX_DEPTH && (cached.region !== block.region || 2 * cost <= cached.cost))
  );
}

/**
 * Compiles an expression with a cache.
 * @returns undefined if it is not worth one, or cannot have one
 */
export function memoized(g: Gen, x: Expr, ctx: Ctx, compile: (ctx: Ctx) => Code): Code | undefined {
  const { analysis } = g;
  if (
    g.cache === undefined ||
    ctx.path !== undefined ||
    ctx.tabulating === true ||
    ctx.recursive === true
  )
    return undefined;
  // Actions use the step cache instead, and passes/by-value.ts.
  if (!ctx.frozen) return undefined;
  const cost = costOf(g, x);
  if (
    cost < g.thresholds.cachedCost ||
    !isApart(ctx, cost) ||
    analysis.shows(x) ||
    analysis.isClosedConstant(x)
  )
    return undefined;
  // Each cache would get its own copies of the large definitions that it calls.
  if (ctx.cached !== undefined && g.isLarge(x)) return undefined;
  const part = outline(g, x, ctx);
  if (
    part === undefined ||
    part.names.length > MAX_ARGUMENTS ||
    part.borrowed.some((y) => analysis.shows(y))
  )
    return undefined;
  const key = `memo/${g.ordinal(x)}/${ctx.mode}`;
  const isClosed = part.ctx.env === undefined;
  const known = isClosed ? g.calls.get(key) : undefined;
  if (known !== undefined) return known;
  const caches = g.memos;
  const value = compile({
    ...part.ctx,
    cached: { cost, region: part.ctx.block.region, depth: (ctx.cached?.depth ?? 0) + 1 },
  });
  if (value.konst !== undefined && part.ctx.block.out.empty) return value;
  const call = cachedCall(
    g,
    g.cache,
    part,
    value,
    g.memos > caches && analysis.hasPrime(x) ? Math.min(cost, COST_OF_CACHED_PARTS) : cost,
  );
  if (isClosed) g.calls.set(key, call);
  return call;
}

/** Gives a cache to the top-level function of a large definition. @returns the new function */
export function memoizedFunction(g: Gen, f: Code, names: readonly string[], body: Expr): Code {
  if (
    g.cache === undefined ||
    names.length === 0 ||
    names.length > MAX_ARGUMENTS ||
    !g.analysis.loops(body)
  )
    return f;
  const ctx = g.root('S', true);
  const direct: Code = { ...f, js: `${f.js}(${names.join(', ')})` };
  const call = cachedCall(
    g,
    g.cache,
    { ctx, names, values: names, thunks: names },
    direct,
    costOf(g, body),
  );
  return { ...call, js: declare(g, 'D', { ctx: g.root('S', true), names }, call.js) };
}

/**
 * Declares a function that returns `result`.
 * @returns its call through a new cache, which is bypassed for arguments that have not been
 *   evaluated
 */
function cachedCall(
  g: Gen,
  { trees }: StepCache,
  part: Omit<Outline, 'borrowed' | 'hasLazyValues'>,
  result: Code,
  cost: number,
): Code {
  const { values, thunks } = part;
  const f = declare(g, 'memo', part, g.toAny(result));
  const memo = g.ref('M', new Memo(g.heap, trees, values.length, cost));
  g.memos += 1;
  g.link.globals.line(`${memo}.evaluate = ${f};`);
  const cached = `${memo}.get(${Array.from({ length: MAX_ARGUMENTS }, (_, i) => values[i] ?? '0').join(', ')})`;
  const areValues = thunks.map((thunk) => `typeof ${thunk} === 'number'`).join(' && ');
  const js = areValues === '' ? cached : `(${areValues} ? ${cached} : ${f}(${values.join(', ')}))`;
  return fromId(js, result);
}
