/**
 * Finds the variables that no action can change. It reads the text of the actions, and not their
 * steps, because a variable that only a bug would change never changes in a correct model.
 */
import type { Analysis } from '../compile/analysis/analysis.ts';
import { calledBy, type Expr, subexpressionsOf, type VarSym } from '../semantics/ir.ts';
import type { Model } from '../semantics/model.ts';

/**
 * The variables that have one initial value, and that no action can change. If the initial
 * predicate chooses a value, each initial state is a test.
 */
export function fixedVariables(model: Model, analysis: Analysis): readonly VarSym[] {
  const { init, next, module } = model;
  if (init === undefined || next === undefined) return [];
  const changed = changedBy(next.x, analysis);
  // If nothing can change, the model only serves to evaluate some formulas.
  if (changed.size === 0) return [];
  const set = setBy(init.x, analysis);
  return module.variables.filter(({ index }) => set.includes(index) && !changed.has(index));
}

/** The variables to which a conjunct of the initial predicate gives a constant value. */
function setBy(x: Expr, analysis: Analysis): readonly number[] {
  const body = x.k === 'call' && x.args.length === 0 ? analysis.inlined(x.op) : undefined;
  if (body !== undefined) return setBy(body, analysis);
  if (x.k !== 'prim') return [];
  if (x.op === '/\\') return x.args.flatMap((y) => setBy(y, analysis));
  const [left, right] = x.op === '=' ? x.args : [];
  const isConstant = right !== undefined && analysis.isClosedConstant(right);
  return isConstant && left?.k === 'ref' && left.sym.k === 'var' ? [left.sym.index] : [];
}

/** The variables that an action does not only keep, with `UNCHANGED` or `v' = v`. */
function changedBy(action: Expr, analysis: Analysis): ReadonlySet<number> {
  const nodes = [...nodesOf([action], keepsVariable)];
  const primed = nodes.flatMap((x) => (x.k === 'prim' && x.op === "'" ? x.args : []));
  // An operator that primes a parameter may change any variable that is passed to it.
  const passed = primed.some((x) => analysis.parameters(x).length > 0)
    ? nodes.flatMap((x) => (x.k === 'call' ? subexpressionsOf(x) : []))
    : [];
  return new Set([...primed, ...passed].flatMap((x) => analysis.variables(x)));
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
