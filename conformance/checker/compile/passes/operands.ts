/**
 * Decides whether a part of a costly expression may be evaluated before it, as a key of its cache.
 * The expression may never need that part, so the part must be certain to end soon. It may only
 * combine listed values: no recursion, and no set such as `SUBSET S` or `1..n`.
 */
import { nth } from '../../common/cast.ts';
import {
  boundBy,
  type Expr,
  type ExprOf,
  type OpSym,
  type ParamSym,
  subexpressionsOf,
} from '../../semantics/ir.ts';
import { nativeOf } from '../analysis/forms.ts';
import { isImpure } from '../generator/arguments.ts';
import {
  type At,
  type Binding,
  type Code,
  type Ctx,
  forced,
  id,
  isSimple,
  lookup,
} from '../generator/code.ts';
import { BUILDING } from '../generator/cost.ts';
import type { Gen } from '../generator/gen.ts';
import { bindArgs } from '../generator/names.ts';
import type { Shape } from '../runtime/layout.ts';

export interface Operand {
  /** Operands with the same name have the same value. */
  readonly name: string;
  /** Estimated nanoseconds. It is 0 for a value that has been computed already. */
  readonly cost: number;
  /** Set for a part of the state. `cost` then leaves out the work of putting its slots together. */
  readonly shape?: Shape | undefined;
  /** Whether one of its parts `readsMany`. */
  readonly hasWideRead?: boolean | undefined;
  /** It may be a lazy set or function, on which any operation can take long. */
  readonly isLazy?: boolean | undefined;
}

/** The binding of a name that the costly expression binds, and that has no value before it. */
export const INNER: Binding = { k: 'code', code: id('undefined') };
/** The binding of a name that an operand binds itself. */
const OWN: Binding = { k: 'code', code: id('own') };

/** Making one value of a set of messages. */
const SEGMENT_COST = 150;
/** The rounds that are assumed for a loop. */
const ROUNDS = 8;
/** The most nodes that are looked at for one operand. */
const MAX_NODES = 60;

const LOOPS: ReadonlySet<string> = new Set(['setFilter', 'setMap', 'fcn']);
const BUILDERS: ReadonlySet<string> = new Set([
  ...['record', 'tuple', 'setEnum', 'except', '\\cup', '\\cap', '\\', 'DOMAIN'],
  ...['Append', 'Tail', 'SubSeq', '\\o'].map((name) => `Sequences!${name}`),
  ...['TLC!@@', 'TLC!:>'],
  ...LOOPS,
]);
const OTHERS: ReadonlySet<string> = new Set([
  ...['if', '=', '/=', '\\in', '\\notin', '/\\', '\\/', '~'],
  ...['+', '-', '<', '>', '<=', '>='].map((name) => `Naturals!${name}`),
  ...['Sequences!Len', 'Sequences!Head'],
]);

export function bindAll(ctx: Ctx, symbols: readonly (ParamSym | OpSym)[], binding: Binding): Ctx {
  return { ...ctx, env: symbols.reduce((outer, sym) => ({ sym, binding, outer }), ctx.env) };
}

/** The binding of a parameter or a LET definition, if the expression names or calls one. */
export function bindingOf({ x, ctx }: At): Binding | undefined {
  if (x.k === 'ref' && x.sym.k === 'param') return lookup(ctx.env, x.sym)?.binding;
  if (x.k !== 'call' || x.op.k === 'const') return undefined;
  return x.op.k === 'param' || x.op.captures ? lookup(ctx.env, x.op)?.binding : undefined;
}

/** The expression behind a name, a prime, or the call of a definition. */
export function behind(g: Gen, { x, ctx }: At): At | undefined {
  const binding = bindingOf({ x, ctx });
  if (binding?.k === 'closure') return { x: binding.x, ctx: { ...ctx, env: binding.env } };
  if (x.k === 'prim' && x.op === "'") return { x: nth(x.args, 0), ctx: { ...ctx, mode: 'T' } };
  if (x.k !== 'call' || x.op.k !== 'op') return undefined;

  const body = g.analysis.inlined(x.op);
  const local = binding?.k === 'operator' ? binding : undefined;
  if (body === undefined || (x.op.captures && local === undefined)) return undefined;
  return { x: body, ctx: { ...ctx, env: bindArgs(g, x.op, x.args, local?.env, ctx) } };
}

/** The cost of an operand as one value. */
export function wholeCost({ cost, shape }: Operand): number {
  if (shape === undefined || shape.k === 'atom') return cost;
  return cost + (shape.k === 'set' ? SEGMENT_COST : BUILDING + 4 * shape.size);
}

/** Whether an operand puts a value together from several slots, or from a set of messages. */
export function readsMany({ shape, hasWideRead }: Operand): boolean {
  return hasWideRead === true || (shape !== undefined && shape.k !== 'atom');
}

/** @returns undefined if the expression must not be evaluated early */
export function operandOf(g: Gen, whole: At): Operand | undefined {
  let nodes = 0;

  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: one flat list of reasons to give up
  const describe = (at: At): Operand | undefined => {
    const { x, ctx } = at;
    const binding = bindingOf(at);
    if (++nodes > MAX_NODES || binding === INNER) return undefined;
    if (binding?.k === 'code') return binding.next === undefined ? known(binding.code) : undefined;
    if (binding?.k === 'closure' && isImpure(g.analysis, binding.x, binding.env)) return undefined;
    const value = binding?.k === 'closure' ? forced(binding, ctx) : undefined;
    if (value !== undefined) return known(value);

    if (g.analysis.isClosedConstant(x)) return constant(g, x);
    if (x.k === 'ref' && x.sym.k === 'var') return variable(g, x.sym.index, ctx);
    const next = behind(g, at);
    // A large definition would keep its result for later uses (see `Ctx.isInput`).
    if (next !== undefined) return g.isLarge(next.x) ? undefined : describe(next);

    const kind = x.k === 'prim' ? x.op : nativeOf(x) || x.k;
    const isSelection = x.k === 'dot' || x.k === 'fcnApply';
    if (!isSelection && !BUILDERS.has(kind) && !OTHERS.has(kind)) return undefined;
    if (x.k === 'fcn' && x.self !== undefined) return undefined;

    const inner = bindAll(ctx, boundBy(x), OWN);
    const parts: Operand[] = [];
    for (const child of subexpressionsOf(x)) {
      const part = describe({ x: child, ctx: inner });
      if (part === undefined || part.isLazy === true) return undefined;
      parts.push(part);
    }
    return isSelection ? selection(g, x, parts) : combination(g.ordinal(x), kind, parts);
  };

  return describe(whole);
}

/** An argument of a recursive operator may be a function that has not been called yet. */
function known({ js, rep, lazy }: Code): Operand | undefined {
  return isSimple(js) || rep === 'bool'
    ? { name: `${rep} ${js}`, cost: 0, isLazy: lazy }
    : undefined;
}

function constant(g: Gen, x: Expr): Operand | undefined {
  const value = g.constantOf(x);
  if (value === undefined) return undefined;
  return { name: `id ${value}`, cost: 0, isLazy: !g.heap.isSettled(value) };
}

function variable(g: Gen, index: number, { mode, frozen, assigned }: Ctx): Operand | undefined {
  if (mode === 'T' && !frozen && !assigned.has(index)) return undefined;
  return { name: `${mode}${index}`, cost: 1, shape: g.layout.shapes[index] };
}

/** `f[i]` and `r.a` read only their own slots of a variable. */
function selection(g: Gen, x: ExprOf<'dot' | 'fcnApply'>, parts: readonly Operand[]): Operand {
  const { name, cost, shape, hasWideRead } = nth(parts, 0);
  const element = shape?.k === 'fn' ? shape.elem : undefined;
  if (x.k === 'fcnApply') {
    const index = nth(parts, 1);
    return {
      name: `${name}[${index.name}]`,
      cost: cost + 1 + wholeCost(index),
      shape: element,
      hasWideRead: hasWideRead || readsMany(index),
    };
  }
  const field =
    shape?.k === 'rec' ? shape.elems[shape.fields.indexOf(g.heap.str(x.field))] : element;
  return { name: `${name}.${x.field}`, cost: cost + 1, shape: field, hasWideRead };
}

function combination(ordinal: number, kind: string, parts: readonly Operand[]): Operand {
  // The body of a loop is its last part.
  const costs = parts.map((part, i) =>
    LOOPS.has(kind) && i === parts.length - 1
      ? ROUNDS ** i * (1 + wholeCost(part))
      : wholeCost(part),
  );
  return {
    name: `${ordinal}(${parts.map(({ name }) => name).join()})`,
    cost: costs.reduce((sum, cost) => sum + cost, BUILDERS.has(kind) ? BUILDING : 1),
    hasWideRead: parts.some(readsMany),
  };
}
