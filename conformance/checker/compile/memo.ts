/** Caches the value of a costly expression by its arguments and by the slots that it reads, as step-cache.ts does for actions. */
import type { X } from '../semantics/ir.ts';
import { Heap, TRUE } from '../values/heap.ts';
import { primed, readsState } from './arguments.ts';
import type { Code, Ctx } from './code.ts';
import { Credit, type DecisionTrees, MISS, MISS_COST, UNCACHED } from './decision-trees.ts';
import type { Gen } from './gen.ts';
import { declare, outline } from './outline.ts';
import type { Reads } from './reads.ts';

type Evaluate = (a: number, b: number, c: number, d: number) => number;

const MAX_ARGUMENTS = 4;
/** Caches within caches each cost a lookup, so their nesting is limited. */
const MAX_DEPTH = 3;
/** An expression without loops must be this many times as large as one with loops. */
const LOOP_FACTOR = 5;
const MAX_GAIN = 64;

/** The cache of one expression. */
class Memo {
  /** Set by the generated code. */
  evaluate: Evaluate = () => MISS;
  private readonly heap: Heap;
  private readonly reads: Reads;
  private readonly trees: DecisionTrees;
  private readonly root: number;
  private readonly arity: number;
  private readonly gain: number;
  private readonly credit: Credit;

  constructor(heap: Heap, reads: Reads, trees: DecisionTrees, arity: number, gain: number) {
    this.heap = heap;
    this.reads = reads;
    this.trees = trees;
    this.root = trees.root();
    this.arity = arity;
    this.gain = gain;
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
    if (value !== MISS && value !== UNCACHED) {
      credit.earn(this.gain);
      return value;
    }
    credit.spend(value === MISS ? MISS_COST : 1);
    return value === UNCACHED || trees.isFull ? this.evaluate(a, b, c, d) : this.record(root, a, b, c, d);
  }

  private record(root: number, a: number, b: number, c: number, d: number): number {
    const { reads } = this;
    const outer = reads.open();
    try {
      const value = this.evaluate(a, b, c, d);
      const until = reads.completeUntil(reads.start, reads.length);
      const isKept = until === reads.length && !reads.isFull && !Heap.isDeferred(this.heap, value);
      this.trees.insert(root, a, reads.start, until, isKept ? value : UNCACHED);
      return value;
    } finally {
      reads.close(outer);
    }
  }
}

/** How much work an evaluation is, in units of the least work that is worth a cache. */
function workOf(g: Gen, x: X): number {
  const { analysis, weights, thresholds } = g;
  const weight = weights.of(x) + (analysis.recurses(x) ? LOOP_FACTOR * thresholds.cachedWeight : 0);
  return weight / Math.max(1, thresholds.cachedWeight) / (analysis.loops(x) ? 1 : LOOP_FACTOR);
}

/** Whether an expression with this much work is far enough from the cached expression around it to need a cache of its own. */
function isApart({ cached, block }: Ctx, work: number): boolean {
  return cached === undefined || (cached.depth < MAX_DEPTH && (cached.region !== block.region || 2 * work <= cached.work));
}

/** Compiles an expression with a cache. @returns undefined if it is not worth one, or cannot have one */
export function memoized(g: Gen, x: X, ctx: Ctx, compile: (ctx: Ctx) => Code): Code | undefined {
  const { analysis, cache, buffers } = g;
  if (cache === undefined || buffers === undefined || ctx.path !== undefined || ctx.tabulating === true || ctx.recursive === true)
    return undefined;
  const work = workOf(g, x);
  if (work < 1 || !isApart(ctx, work) || analysis.shows(x)) return undefined;
  // An action has the cache of steps, and the next state is no fixed thing to read while the action builds it.
  if (!ctx.frozen && (ctx.mode === 'T' || primed(analysis, x, ctx.env) || !(analysis.recurses(x) || g.isLarge(x)))) return undefined;
  if (analysis.parameters(x).length === 0 && !readsState(analysis, x, ctx.env)) return undefined;
  const part = outline(g, x, ctx);
  if (part === undefined || part.names.length > MAX_ARGUMENTS || part.borrowed.some((y) => analysis.shows(y))) return undefined;
  const key = `memo/${g.ordinal(x)}/${ctx.mode}`;
  const isClosed = part.ctx.env === undefined;
  const known = isClosed ? g.calls.get(key) : undefined;
  if (known !== undefined) return known;
  const cached = { work, region: part.ctx.block.region, depth: (ctx.cached?.depth ?? 0) + 1 };
  const value = compile({ ...part.ctx, cached });
  if (value.konst !== undefined && part.ctx.block.out.empty) return value;
  const gain = Math.min(MAX_GAIN, MISS_COST - 1 + Math.floor(work / 2));
  const memo = g.ref('M', new Memo(g.heap, buffers.reads, cache.trees, part.names.length, gain));
  g.link.globals.line(`${memo}.evaluate = ${declare(g, 'memo', part, value.rep === 'id' ? value.js : g.toId(value))};`);
  const js = `${memo}.get(${Array.from({ length: MAX_ARGUMENTS }, (_, i) => part.values[i] ?? '0').join(', ')})`;
  const call: Code =
    value.rep === 'bool' ? { js: `(${js} === ${TRUE})`, rep: 'bool' } : { js, rep: 'id', ...(value.lazy === true ? { lazy: true } : {}) };
  if (isClosed) g.calls.set(key, call);
  return call;
}
