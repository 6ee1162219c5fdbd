/** Follows the calls in a specification. */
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
