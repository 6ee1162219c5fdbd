/**
 * Skips the subsets of the wrong size. `SUBSET S` lists its elements by size. So if the first one
 * of a size fails `Cardinality(t) = k` in `{t \in SUBSET S : Cardinality(t) = k /\ P(t)}`, the loop
 * goes on to the next size. Only the first conjuncts count, because skipping others could hide
 * their errors.
 */
import { boundBy, type Expr, type ParamSym } from '../../semantics/ir.ts';
import { mapParts } from '../../semantics/rewrite.ts';
import { nativeOf, someChild } from '../analysis/forms.ts';
import { branches, isImpure, primed, variablesRead } from '../generator/arguments.ts';
import { type Ctx, id } from '../generator/code.ts';
import type { Gen } from '../generator/gen.ts';
import { conjunctsOf } from '../generator/names.ts';
import type { Conjunct, Wanted } from './wanted.ts';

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

/** The conjuncts of a loop. After `x' \in S`, they get the loop's name in place of `x'`. */
function* conjunctsOfLoop({ sym, formula, ctx, isPremise, action }: Wanted): Generator<Conjunct> {
  if (action?.target === undefined) {
    for (const { x } of conjunctsOf({ x: formula, ctx }, isPremise === true))
      yield { x, env: ctx.env };
    return;
  }
  const isVariable = (x: Expr | undefined): boolean => x?.k === 'ref' && x.sym === action.target;
  const isTarget = (x: Expr): boolean =>
    ctx.initial === true ? isVariable(x) : x.k === 'prim' && x.op === "'" && isVariable(x.args[0]);
  // Definitions are not entered, because the loop's name is not in scope there.
  const renamed = (x: Expr): Expr =>
    isTarget(x)
      ? { k: 'ref', sym, loc: x.loc }
      : mapParts(x, { part: renamed, callee: (op) => op });
  for (const later of action.later())
    for (const { x } of conjunctsOf({ x: later.x, ctx }, false))
      yield { x: isPlain(x) ? renamed(x) : x, env: later.env };
}

/** Whether an expression has only operators and calls, and so binds no names. */
function isPlain(x: Expr): boolean {
  return boundBy(x).length === 0 && !someChild(x, (child) => !isPlain(child));
}

/** The first conjuncts, if they test the size of the element and nothing else about it. */
function sizeTests(g: Gen, wanted: Wanted): readonly Conjunct[] {
  const { analysis } = g;
  const { sym, ctx, action } = wanted;
  const mayAssign = ({ x, env }: Conjunct): boolean =>
    primed(analysis, x, env) ||
    (ctx.initial === true && variablesRead(analysis, x, env).some((v) => !ctx.assigned.has(v)));
  const isTest = (one: Conjunct): boolean =>
    !isImpure(analysis, one.x, one.env) &&
    (action === undefined || !(branches(analysis, one.x, one.env) || mayAssign(one)));

  const tests: Conjunct[] = [];
  for (const conjunct of conjunctsOfLoop(wanted)) {
    if (!needsOnlySize(g, conjunct.x, sym) || !isTest(conjunct)) break;
    tests.push(conjunct);
  }
  return tests.some(({ x }) => analysis.mentions(x, sym)) ? tests : [];
}

/** Emits the start of a round in a loop over a cursor. */
export function skipSizes(g: Gen, wanted: Wanted, cursor: string, element: string, ctx: Ctx): void {
  // Guard coverage counts every round.
  const tests = ctx.path === undefined && wanted.isImage !== true ? sizeTests(g, wanted) : [];
  if (tests.length === 0) return;
  const { mode } = wanted.ctx;
  const first = g.openBranch({ ...ctx, mode }, `if (${cursor}.startsSize === true) {`);
  for (const { x, env } of tests) {
    const passes = g.bool(x, g.bind({ ...first, env }, wanted.sym, id(element)));
    first.block.out.line(`if (!${passes}) { ${cursor}.skipSize(H.size(${element})); continue; }`);
  }
}
