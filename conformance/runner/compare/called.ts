/** Follows the calls and branches in a specification. */
import { type Analysis, type Expr, forEachChild, type OpSym } from '../../checker/index.ts';

/** The definitions that these formulas call, directly or indirectly, in depth-first order. */
export function calledDefinitions(formulas: readonly Expr[]): ReadonlySet<OpSym> {
  const called = new Set<OpSym>();
  const visit = (x: Expr): void => {
    if (x.k === 'call' && x.op.k === 'op' && !called.has(x.op)) {
      called.add(x.op);
      if (x.op.body !== undefined) visit(x.op.body);
    }
    forEachChild(x, visit);
  };
  formulas.forEach(visit);
  return called;
}

/**
 * The actions that a formula consists of. `rebuild` copies the formula with each of them replaced.
 */
type Subactions = {
  readonly parts: readonly Expr[];
  readonly rebuild: (f: (part: Expr) => Expr) => Expr;
};

export function subactionsOf(x: Expr): Subactions {
  if (x.k === 'prim' && (x.op === '/\\' || x.op === '\\/'))
    return { parts: x.args, rebuild: (f) => ({ ...x, args: x.args.map(f) }) };
  if (x.k === 'let' || (x.k === 'quant' && x.q === 'E'))
    return { parts: [x.body], rebuild: (f) => ({ ...x, body: f(x.body) }) };
  if (x.k === 'if')
    return {
      parts: [x.then, x.else],
      rebuild: (f) => ({ ...x, then: f(x.then), else: f(x.else) }),
    };
  if (x.k === 'case')
    return {
      parts: [...x.arms.map(({ value }) => value), ...(x.other === undefined ? [] : [x.other])],
      rebuild: (f) => ({
        ...x,
        arms: x.arms.map((arm) => ({ ...arm, value: f(arm.value) })),
        other: x.other && f(x.other),
      }),
    };
  return { parts: [], rebuild: () => x };
}

/**
 * Applies `hit` once on each branch of an action, and `miss` to the branches where it does not
 * apply. Undefined if it applies nowhere.
 */
export function onEachBranch(
  analysis: Analysis,
  x: Expr,
  hit: (x: Expr) => Expr | undefined,
  miss: (x: Expr) => Expr = (part) => part,
): Expr | undefined {
  if (!analysis.hasPrime(x)) return undefined;
  const own = hit(x);
  if (own !== undefined) return own;
  const { parts, rebuild } = subactionsOrBody(x);
  const found = new Map(parts.map((part) => [part, onEachBranch(analysis, part, hit, miss)]));
  const count = [...found.values()].filter((part) => part !== undefined).length;
  const isConjunction = x.k === 'prim' && x.op === '/\\';
  // If two conjuncts bind the same name, it is unknown which one is meant.
  if (count === 0 || (isConjunction && count > 1)) return undefined;
  return rebuild((part) => found.get(part) ?? (isConjunction ? part : miss(part)));
}

/** Like `subactionsOf`, but also enters a definition. */
function subactionsOrBody(x: Expr): Subactions {
  const op = x.k === 'call' ? x.op : undefined;
  if (x.k !== 'call' || op?.k !== 'op' || op.body === undefined || op.recursive)
    return subactionsOf(x);
  const { body } = op;
  const rebuild = (f: (part: Expr) => Expr): Expr => {
    const copy = { ...op, body: f(body) };
    return op.captures
      ? { k: 'let', defs: [copy], body: { ...x, op: copy }, loc: x.loc }
      : { ...x, op: copy };
  };
  return { parts: [body], rebuild };
}
