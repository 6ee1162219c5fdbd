import { expect, it } from 'vitest';
import { Distinct } from '../../../../../conformance/bindings/common/system/distinct.ts';

/** Each call makes new objects. Many of these values have the same hash, or the same JSON. */
function values(): readonly unknown[] {
  const hidden = (n: number): object => ({ toJSON: () => n + 0.5 });
  const fields = [
    0,
    0.5,
    1,
    1n,
    2n,
    false,
    true,
    null,
    undefined,
    '',
    'Aa',
    'BB',
    [],
    {},
    [0],
    [[]],
    { a: 0 },
    { b: 0 },
  ];
  const collections = [
    new Set([1]),
    new Set([2]),
    new Set([[1, 2]]),
    new Map([[1, 2]]),
    [[1, 2]],
    hidden(1),
    hidden(2),
  ];
  return [...fields, ...collections, { a: 0, b: 0 }, { b: 0, a: 0 }].map((field) => ({ field }));
}

it('an interning table gives the same id to equal values, and different ids to different values', () => {
  const distinct = new Distinct<unknown, number>((_, id) => id);
  const ids = [...values().keys()];
  expect(values().map((value) => distinct.of(value))).toEqual(ids);
  expect(values().map((value) => distinct.of(value))).toEqual(ids);
});
