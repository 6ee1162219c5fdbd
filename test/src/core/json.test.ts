import { expect, test } from 'vitest';
import { isIndex } from '../../../src/core/json.ts';

test('an index is a whole number from 0 that JavaScript can count exactly', () => {
  expect([0, 1, 2 ** 53 - 1].filter(isIndex)).toHaveLength(3);
  expect([-1, 0.5, 2 ** 53, Number.NaN, '1', null].filter(isIndex)).toEqual([]);
});
