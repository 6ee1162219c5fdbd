/**
 * Skips the subsets of the wrong size. `SUBSET S` lists its elements by size. So if the first one
 * of a size fails `Cardinality(t) = k` in `{t \in SUBSET S : Cardinality(t) = k /\ P(t)}`, the loop
 * goes on to the next size. Only the first conjuncts count, because skipping others could hide
 * their errors.
 */
import type { Expr, ParamSym } from '../../semantics/ir.ts';
import { nativeOf, prim, someChild } from '../analysis/forms.ts';
import { branches, isImpure, primed, readsState } from '../generator/arguments.ts';
import { type Ctx, id } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { conjunctsOf } from '../generator/names.ts';
import type { Wanted } from './wanted.ts';

/** Whether an expression has the same value for all sets `sym` of one size. */
function needsOnlySize(g: Gen, x: Expr, sym: ParamSym): boolean {
  if (!g.analysis.mentions(x, sym)) return true;
  const isSet = (y: Expr | { readonly k: 'opArg' }): boolean => y.k === 'ref' && y.sym === sym;
  const isEmpty = (y: Expr): boolean => y.k === 'setEnum' && y.items.length === 0;
  const allParts = (): boolean => !someChild(x, (child) => !needsOnlySize(g, child, sym));

  if (x.k === 'prim' && ['=', '/='].includes(x.op) && x.args.some(isSet))
    return x.args.some(isEmpty);
  if (x.k === 'prim' || x.k === 'if') return allParts();
  if (x.k !== 'call' || x.op.k !== 'op' || x.op.captures) return false;
  if (x.args.some((arg) => arg.k === 'opArg')) return false;
  if (nativeOf(x) === 'FiniteSets!Cardinality' && x.args.some(isSet)) return true;
  const body = g.analysis.inlined(x.op);
  if (body === undefined) return allParts();
  return x.op.params.every((param, i) => {
    const arg = x.args[i];
    if (arg === undefined || arg.k === 'opArg') return false;
    return isSet(arg) ? needsOnlySize(g, body, param) : needsOnlySize(g, arg, sym);
  });
}

function sizeTest(g: Gen, { sym, formula, ctx, isPremise, action }: Wanted): Expr | undefined {
  const { analysis } = g;
  const mayAssign = ctx.initial === true ? readsState : primed;
  const isTest = (x: Expr): boolean =>
    !isImpure(analysis, x, ctx.env) &&
    (action === undefined || !(branches(analysis, x, ctx.env) || mayAssign(analysis, x, ctx.env)));
  const tests: Expr[] = [];
  for (const { x } of conjunctsOf({ x: formula, ctx }, isPremise === true)) {
    if (!needsOnlySize(g, x, sym) || !isTest(x)) break;
    tests.push(x);
  }
  const [first, ...more] = tests;
  if (first === undefined || !tests.some((x) => analysis.mentions(x, sym))) return undefined;
  return more.length === 0 ? first : prim('/\\', [first, ...more], formula.loc);
}

/** Emits the start of a round in a loop over a cursor. */
export function skipSizes(g: Gen, wanted: Wanted, cursor: string, element: string, ctx: Ctx): void {
  // Guard coverage counts every round.
  const test = ctx.path === undefined && wanted.isImage !== true ? sizeTest(g, wanted) : undefined;
  if (test === undefined) return;
  const { env, mode } = wanted.ctx;
  const first = g.openBranch({ ...ctx, env, mode }, `if (${cursor}.startsSize === true) {`);
  const passes = g.bool(test, g.bind(first, wanted.sym, id(element)));
  first.block.out.line(`if (!${passes}) { ${cursor}.skipSize(H.size(${element})); continue; }`);
}
