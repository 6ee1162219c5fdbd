import fc from 'fast-check';
import { expect, test } from 'vitest';
import { firstDifference } from '../../../../../conformance/bindings/common/server/same-data.ts';
import { append } from '../../../../../src/core/index.ts';

const sortedText = (x: unknown): string =>
  JSON.stringify(x, (_, value) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );

const { value: data } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 2 },
    fc.constantFrom(0, 1, '', '0', false, null),
    fc.array(tie('value'), { maxLength: 2 }),
    fc.dictionary(fc.constantFrom('0', 'length', 'constructor'), tie('value'), { maxKeys: 2 }),
  ),
}));

test('two values differ if and only if their JSON does, apart from the order of fields', () => {
  fc.assert(
    fc.property(data, data, (a, b) => {
      expect(firstDifference(a, b) === undefined).toBe(sortedText(a) === sortedText(b));
      expect(firstDifference(a, JSON.parse(sortedText(a)))).toBeUndefined();
    }),
    { numRuns: 2000 },
  );
});

test('chunks and undefined fields do not count, and the path leads to the difference', () => {
  const numbers = Array.from({ length: 70 }, (_, n) => n);
  expect(firstDifference({ a: append(numbers, 70), b: undefined }, { a: [...numbers, 70] })).toBe(
    undefined,
  );
  expect(firstDifference({ a: append(numbers, 70) }, { a: [...numbers, 71] })).toBe('.a[70]');
});
