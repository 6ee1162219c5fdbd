/**
 * A rough estimate of the nanoseconds that optimized code takes to evaluate an expression. It
 * decides only which expressions get a cache.
 */

import { getOrCompute } from '../../common/memo.ts';
import { type Binder, type Expr, type ExprOf, forEachChild } from '../../semantics/ir.ts';
import type { Gen } from './gen.ts';

/** Making a set, a record or a sequence. */
export const BUILDING = 20;
const RECURSION = 400;
/**
 * The number of elements that is assumed for a set which depends on the state, and the most that
 * count for a constant one.
 */
const SOME = 3;
const MANY = 32;
const MAX = 100_000;

const BUILDERS: ReadonlySet<string> = new Set([
  ...[
    'setEnum',
    'setFilter',
    'setMap',
    'fcn',
    'record',
    'tuple',
    'except',
    'times',
    'fcnSet',
    'recordSet',
  ],
  ...['\\cup', '\\cap', '\\', '\\subseteq', 'SUBSET', 'UNION', 'DOMAIN'],
]);
const ARITHMETIC: ReadonlySet<string> = new Set(['Naturals', 'Integers']);

const known = new WeakMap<Gen['analysis'], Map<Expr, number>>();

export function costOf(g: Gen, x: Expr): number {
  const costs = getOrCompute(known, g.analysis, () => new Map());
  const before = costs.get(x);
  if (before !== undefined) return before;
  // This placeholder ends the recursion for a function that refers to itself.
  costs.set(x, RECURSION);
  const cost = g.analysis.isClosedConstant(x) ? 0 : Math.min(MAX, compute(g, x));
  costs.set(x, cost);
  return cost;
}

function compute(g: Gen, x: Expr): number {
  const own = BUILDERS.has(x.k === 'prim' ? x.op : x.k) ? BUILDING : 1;
  switch (x.k) {
    case 'ref':
      return x.sym.k === 'var' ? 1 : 0;
    case 'let':
      return costOf(g, x.body);
    case 'quant':
    case 'setMap':
    case 'fcn':
      return own + ofLoop(g, x.bounds, x.body);
    case 'setFilter':
      return own + ofLoop(g, [x.bound], x.body);
    case 'choose':
      return own + (x.set === undefined ? 0 : ofLoop(g, [{ set: x.set }], x.body));
    default: {
      // An action mostly fails at one of its first conjuncts.
      if (x.k === 'prim' && x.op === '/\\' && g.analysis.hasPrime(x))
        return x.args.reduceRight((rest, y) => costOf(g, y) + (rest >> 1), 0);
      let cost = x.k === 'call' ? ofCallee(g, x) : own;
      forEachChild(x, (child) => {
        cost += costOf(g, child);
      });
      return cost;
    }
  }
}

function ofCallee(g: Gen, { op }: ExprOf<'call'>): number {
  if (op.k !== 'op') return BUILDING;
  if (op.native !== undefined) return ARITHMETIC.has(op.module) || op.name === 'Len' ? 1 : BUILDING;
  return op.recursive || op.body === undefined ? RECURSION : costOf(g, op.body);
}

function ofLoop(g: Gen, bounds: readonly Pick<Binder, 'set'>[], body: Expr): number {
  const rounds = bounds.reduce((n, { set }) => n * sizeOf(g, set), 1);
  return bounds.reduce((cost, { set }) => cost + costOf(g, set), rounds * (1 + costOf(g, body)));
}

function sizeOf(g: Gen, set: Expr): number {
  const value = g.constantOf(set);
  return value === undefined || !g.heap.isSet(value)
    ? SOME
    : Math.min(MANY, g.heap.sizeBound(value));
}
