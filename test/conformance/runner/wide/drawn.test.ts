import fc from 'fast-check';
import { expect, test } from 'vitest';
import { drawn } from '../../../../conformance/runner/wide/drawn.ts';

const lists = drawn((draw) => Array.from({ length: draw.below(40) }, () => draw.below(100)));

test.each([1, 2, 3, 4, 5])(
  'fast-check shrinks a drawn list to the one item that matters (seed %i)',
  (seed) => {
    const { counterexample } = fc.check(
      fc.property(lists, (list) => list.every((n) => n < 90)),
      { seed },
    );
    expect(counterexample).toEqual([[90]]);
  },
);

test('every choice is in its range, also while shrinking', () => {
  const pairs = drawn((draw) => {
    const size = draw.below(50);
    return { size, index: draw.below(size) };
  });
  const seen: { size: number; index: number }[] = [];
  const property = fc.property(pairs, (pair) => seen.push(pair) > 0 && pair.index < 20);
  expect(fc.check(property, { seed: 1 }).counterexample).toEqual([{ size: 21, index: 20 }]);
  expect(seen.filter(({ size, index }) => index >= Math.max(size, 1))).toEqual([]);
});
