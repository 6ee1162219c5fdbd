/**
 * Finds the variables that no action can change. It reads the text of the actions, and not their
 * steps, because a variable that only a bug would change never changes in a correct model.
 */
import type { Analysis } from '../compile/analysis/analysis.ts';
import { calledBy, type Expr, subexpressionsOf, type VarSym } from '../semantics/ir.ts';
import type { Model } from '../semantics/model.ts';

/** The variables that the actions only keep, with `UNCHANGED` or `v' = v`. */
export function fixedVariables(model: Model, analysis: Analysis): readonly VarSym[] {
  if (model.next === undefined) return [];
  const nodes = [...nodesOf([model.next.x], keepsVariable)];
  const primed = nodes.flatMap((x) => (x.k === 'prim' && x.op === "'" ? x.args : []));
  // An operator that primes a parameter may change any variable that is passed to it.
  const passed = primed.some((x) => analysis.parameters(x).length > 0)
    ? nodes.flatMap((x) => (x.k === 'call' ? subexpressionsOf(x) : []))
    : [];
  const changed = new Set([...primed, ...passed].flatMap((x) => analysis.variables(x)));
  return model.module.variables.filter(({ index }) => !changed.has(index));
}

function keepsVariable(x: Expr): boolean {
  const [left, right] = x.k === 'prim' && x.op === '=' ? x.args : [];
  const [target] = left?.k === 'prim' && left.op === "'" ? left.args : [];
  return (
    target?.k === 'ref' && target.sym.k === 'var' && right?.k === 'ref' && right.sym === target.sym
  );
}

/** The nodes of some formulas, and of all operators that they call or pass on. */
export function nodesOf(
  roots: readonly Expr[],
  isSkipped: (x: Expr) => boolean = () => false,
): ReadonlySet<Expr> {
  const nodes = new Set(roots.filter((x) => !isSkipped(x)));
  // The loop also visits the nodes that it adds.
  for (const x of nodes) {
    const bodies = calledBy(x).flatMap((op) => (op.k === 'op' ? (op.body ?? []) : []));
    for (const part of [...subexpressionsOf(x), ...bodies]) if (!isSkipped(part)) nodes.add(part);
  }
  return nodes;
}
