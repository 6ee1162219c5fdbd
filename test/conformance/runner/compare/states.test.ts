/** Keys of code states. CodeHash must give equal keys exactly for equal data. */
import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { CodeHash } from '../../../../conformance/runner/compare/code-hash.ts';

const leaf = fc.oneof(
  fc.constantFrom<unknown>(
    undefined,
    null,
    true,
    false,
    '',
    'a',
    '1',
    0,
    1,
    -1,
    2 ** 40,
    0.5,
    Number.NaN,
    1n,
    2n,
  ),
  fc.integer(),
  fc.string({ maxLength: 3 }),
);
const key = fc.constantFrom('a', 'b', 'c', 'a.b', '[0]');
const { data } = fc.letrec((tie) => ({
  data: fc.oneof(
    { maxDepth: 4, depthSize: 'small' },
    leaf,
    fc.array(tie('data'), { maxLength: 3 }),
    fc.dictionary(key, tie('data'), { maxKeys: 3, noNullPrototype: true }),
    fc.array(fc.tuple(key, tie('data')), { maxLength: 3 }).map((entries) => new Map(entries)),
    fc.array(leaf, { maxLength: 3 }).map((items) => new Set(items)),
  ),
}));

describe('any data', () => {
  test('a value and its deep copy have the same hash', () => {
    fc.assert(
      fc.property(data, (x) => {
        const hash = new CodeHash();
        const copy = structuredClone(x);
        expect(hash.of(copy)).toEqual(hash.of(x));
      }),
    );
  });

  test('two random values have the same hash exactly if they are deeply equal', () => {
    fc.assert(
      fc.property(data, data, (x, y) => {
        const hash = new CodeHash();
        expect(hash.keyOf(x) === hash.keyOf(y)).toBe(isDeepStrictEqual(x, y));
      }),
      { numRuns: 1000 },
    );
  });

  test('an incrementally updated hash equals the hash computed from scratch', () => {
    fc.assert(
      fc.property(data, data, data, (x, y, shared) => {
        const hash = new CodeHash();
        for (const [from, to] of [
          [x, y],
          [
            { x, shared },
            { x: y, shared },
          ],
          [
            [shared, x],
            [shared, y, x],
          ],
        ])
          expect(hash.moved(from, hash.of(from), to)).toEqual(hash.of(to));
      }),
      { numRuns: 1000 },
    );
  });
});

describe('similar values', () => {
  const alike: readonly (readonly [unknown, unknown])[] = [
    [1, '1'],
    [1n, 1],
    [0.5, '0.5'],
    [null, undefined],
    [{}, []],
    [{}, '{}'],
    [{ a: undefined }, {}],
    [[1, 2], new Set([1, 2])],
    [new Map([['a', 1]]), { a: 1 }],
    [new Map([['a', 1]]), [['a', 1]]],
    [{ 'a b': 1 }, { a: 1, b: 1 }],
    [
      [[1], []],
      [[], [1]],
    ],
    ['ab', ['a', 'b']],
    [true, 'true'],
  ];
  test.each(alike.map(([x, y], i) => [i, x, y] as const))(
    'similar but unequal JavaScript values get different hashes (pair %i)',
    (_, x, y) => {
      const hash = new CodeHash();
      expect(hash.of(x)).not.toEqual(hash.of(y));
    },
  );
});

test("a state's key ignores the order of fields, map entries and set elements, but its second fingerprint does not", () => {
  const hash = new CodeHash();
  const ab = {
    m: new Map([
      ['a', 1],
      ['b', 2],
    ]),
    s: new Set([1, 2]),
  };
  const ba = {
    s: new Set([2, 1]),
    m: new Map([
      ['b', 2],
      ['a', 1],
    ]),
  };
  expect(hash.keyOf(ab)).toEqual(hash.keyOf(ba));
  expect(hash.of(ab)).not.toEqual(hash.of(ba));
  expect(hash.keyOf([1, 2])).not.toEqual(hash.keyOf([2, 1]));
});

test.each<readonly [string, unknown]>([
  ['a function', { f: () => 1 }],
  ['a symbol', [Symbol('s')]],
  ['an instance of a class', new Date(0)],
])('hashing a state throws if the state contains an unsupported value (%s)', (_, x) => {
  expect(() => new CodeHash().of(x)).toThrow(/not data/);
});
