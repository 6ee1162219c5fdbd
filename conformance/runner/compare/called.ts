/** Follows the calls and branches in a specification. */
import { forEachChild, type OpSym, type X } from '../../checker/index.ts';

/** The definitions that these formulas call, directly or indirectly, in depth-first order. */
export function calledDefinitions(formulas: readonly X[]): ReadonlySet<OpSym> {
  const called = new Set<OpSym>();
  const visit = (x: X): void => {
    if (x.k === 'call' && x.op.k === 'op' && !called.has(x.op)) {
      called.add(x.op);
      if (x.op.body !== undefined) visit(x.op.body);
    }
    forEachChild(x, visit);
  };
  formulas.forEach(visit);
  return called;
}

/** The actions that a formula consists of. `rebuild` copies the formula with each of them replaced. */
export type Subactions = { readonly parts: readonly X[]; readonly rebuild: (f: (part: X) => X) => X };

export function subactionsOf(x: X): Subactions {
  if (x.k === 'prim' && (x.op === '/\\' || x.op === '\\/')) return { parts: x.args, rebuild: (f) => ({ ...x, args: x.args.map(f) }) };
  if (x.k === 'let' || (x.k === 'quant' && x.q === 'E')) return { parts: [x.body], rebuild: (f) => ({ ...x, body: f(x.body) }) };
  if (x.k === 'if') return { parts: [x.then, x.else], rebuild: (f) => ({ ...x, then: f(x.then), else: f(x.else) }) };
  if (x.k === 'case')
    return {
      parts: [...x.arms.map(({ value }) => value), ...(x.other === undefined ? [] : [x.other])],
      rebuild: (f) => ({ ...x, arms: x.arms.map((arm) => ({ ...arm, value: f(arm.value) })), other: x.other && f(x.other) }),
    };
  return { parts: [], rebuild: () => x };
}
