/**
 * Comparisons with constants use ids only. They must still report each type error that the
 * reference interpreter reports.
 */
import { expect, it } from 'vitest';
import { checkModel, loadModel } from '../../../../conformance/checker/published.ts';

const VALUES = [
  '0',
  '-1',
  '2000000000',
  'TRUE',
  'FALSE',
  '"a"',
  '"b"',
  'plain',
  'a_1',
  'a_2',
  'b_1',
  '{1, 2, 3}',
  '<<0>>',
];
const CONFIG =
  'INIT Init NEXT Next INVARIANT Inv CONSTANTS plain = plain a_1 = a_1 a_2 = a_2 b_1 = b_1';

function verdictOf(x: string, y: string, invariant: string): string {
  const text = String.raw`---- MODULE M ----
EXTENDS Integers
CONSTANTS plain, a_1, a_2, b_1
VARIABLES x, y
Init == x = (${x}) /\ y = (${y})
Next == UNCHANGED <<x, y>>
Inv == ${invariant}
====`;
  const model = loadModel(
    { path: 'M.tla', text },
    { path: 'M.cfg', text: CONFIG },
    () => undefined,
  );
  return checkModel(model, { audit: 'all' }).verdict;
}

it.each(VALUES)(
  'comparing any value with the constant %s gives the same verdict as comparing it with a variable',
  (constant) => {
    for (const value of VALUES) {
      const expected = verdictOf(value, constant, 'x # y');
      expect(verdictOf(value, constant, `x # ${constant}`), value).toBe(expected);
      if (value !== 'plain')
        expect(verdictOf(value, constant, `x \\notin {plain, ${constant}}`), value).toBe(expected);
    }
  },
);
