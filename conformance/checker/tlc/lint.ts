/**
 * Finds record fields whose author may have expected the value of a definition, as in `a == "x"`
 * and `[a |-> 1]`.
 */
import type { Loc } from '../common/errors.ts';
import {
  type Expr,
  type ExprOf,
  forEachChild,
  type ResolvedModule,
  subexpressionsOf,
} from '../semantics/ir.ts';

type RecordExpression = ExprOf<'record' | 'recordSet'>;

/**
 * Returns the fields that have the same name as a definition or declaration. A record is skipped if
 * it, or another record with the same fields, is built from constants, variables or parameters,
 * because that suggests that the author knows how fields work.
 */
export function misleadingFields(
  module: ResolvedModule,
): readonly { readonly name: string; readonly loc: Loc }[] {
  const records: RecordExpression[] = [];
  const collect = (x: Expr): void => {
    forEachChild(x, collect);
    if (x.k === 'record' || x.k === 'recordSet') records.push(x);
  };
  for (const { body } of [...module.allDefinitions, ...module.assumes])
    if (body !== undefined) collect(body);
  const keyOf = ({ fields }: RecordExpression): string =>
    fields
      .map(({ name }) => name)
      .sort()
      .join();
  const deliberate = new Set(records.filter((record) => hasInputs(record, new Set())).map(keyOf));
  return records
    .filter((record) => !deliberate.has(keyOf(record)))
    .flatMap(({ fields, loc }) =>
      fields.flatMap(({ name }) => (module.lookup(name) === undefined ? [] : [{ name, loc }])),
    );
}

/**
 * Whether an expression uses a constant, a variable, a parameter or an operator that the engine
 * implements.
 */
function hasInputs(x: Expr, seen: Set<Expr>): boolean {
  if (seen.has(x)) return false;
  seen.add(x);
  if (x.k === 'ref') return true;
  if (x.k === 'call')
    return (
      x.op.k !== 'op' || x.op.body === undefined || x.args.length > 0 || hasInputs(x.op.body, seen)
    );
  return subexpressionsOf(x).some((child) => hasInputs(child, seen));
}
