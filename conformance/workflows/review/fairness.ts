/** Tells whether the fairness of a specification has changed. */
import { type Expr, levelOf } from '../../checker/index.ts';
import { fingerprintOf } from '../../runner/index-node.ts';

/**
 * Identifies the fairness conditions of a specification, if it has any. Its actions count by name,
 * because their steps are compared.
 */
export function fairnessOf(specification: Expr): string | undefined {
  const conjuncts = (x: Expr): readonly Expr[] => {
    if (levelOf(x) < 3) return [];
    if (x.k === 'prim' && x.op === '/\\') return x.args.flatMap(conjuncts);
    return x.k === 'call' &&
      x.args.length === 0 &&
      x.op.k === 'op' &&
      !x.op.recursive &&
      x.op.body !== undefined
      ? conjuncts(x.op.body)
      : [x];
  };
  const isNext = (x: Expr): boolean =>
    x.k === 'prim' && x.op === '[]' && x.args[0]?.k === 'boxAction';
  const all = conjuncts(specification);
  const fairness = all.filter((x) => !isNext(x));
  return fairness.length === 0
    ? undefined
    : fingerprintOf(fairness, fingerprintOf(all.filter(isNext)).parts).hash;
}
