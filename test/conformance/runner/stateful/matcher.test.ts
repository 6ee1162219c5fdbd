import fc from 'fast-check';
import { expect, it } from 'vitest';
import { functionOf, Heap, sequenceOf, setOf } from '../../../../conformance/checker/index.ts';
import type { Json } from '../../../../conformance/runner/stateful/contract/contract.ts';
import {
  equals,
  fromJson,
  keyOfJson,
  keyOfValue,
  matches,
} from '../../../../conformance/runner/validate/json.ts';
import { addFields, omittedChanges } from '../../../../conformance/runner/validate/omitted.ts';
import { pairUp } from '../../../../conformance/support/index.ts';
import { SEED } from '../../../seed.ts';

const heap = new Heap();
const value = (x: Json): number => fromJson(heap, x, new Set(['Nil', 'm']));

/** Generates values of one type, each with one of its JSON forms. */
type Type = fc.Arbitrary<{ readonly id: number; readonly json: Json }>;

function written(id: number, ...forms: readonly Json[]): Type {
  return fc.constantFrom(...forms).map((json) => ({ id, json }));
}

function setsOf(type: Type): Type {
  return fc.uniqueArray(type, { maxLength: 3, selector: ({ id }) => id }).chain((items) => {
    const ids = items.map(({ id }) => id);
    const forms = items.length === 0 ? [[], {}, null] : [items.map(({ json }) => json)];
    return written(setOf(heap, ids), ...forms);
  });
}

function functionsOf(type: Type, keys: readonly [Json, Json]): Type {
  return fc.tuple(type, type).chain(([first, second]) => {
    const id = functionOf(
      heap,
      new Map([
        [value(keys[0]), first.id],
        [value(keys[1]), second.id],
      ]),
    );
    const pairs = [
      [keys[1], second.json],
      [keys[0], first.json],
    ];
    return written(
      id,
      Object.fromEntries(pairs),
      keys[0] === 0 || keys[0] === 1 ? [first.json, second.json] : pairs,
    );
  });
}

const SCALARS = fc.oneof(
  written(value(0), 0),
  written(value('m'), 'm'),
  written(value('Nil'), 'Nil', null),
);
const CONSTRUCTORS: readonly ((type: Type) => Type)[] = [
  setsOf,
  (type) => functionsOf(type, [0, 1]),
  (type) => functionsOf(type, [1, 2]),
  (type) => functionsOf(type, [3, 5]),
  (type) => functionsOf(type, ['p', 'q']),
  (type) => functionsOf(type, ['m', 'Nil']),
];

it('every JSON form of a value matches that value, and no other value of its type', () => {
  const samples = fc
    .array(fc.constantFrom(...CONSTRUCTORS), { maxLength: 3 })
    .chain((constructors) => {
      const type = constructors.reduce((inner, wrap) => wrap(inner), SCALARS);
      return fc.array(type, { minLength: 4, maxLength: 4 });
    });
  const agrees = fc.property(samples, (all) =>
    [equals, matches].every((fits) =>
      all.every((a) => all.every((b) => fits(heap, a.json, b.id) === (a.id === b.id))),
    ),
  );
  fc.assert(agrees, { seed: SEED });
});

it('pairUp agrees with trying all orders, for every relation between three items', () => {
  const items = [0, 1, 2];
  for (let relation = 0; relation < 512; relation++) {
    const fits = (i: number, j: number): boolean => ((relation >> (3 * i + j)) & 1) === 1;
    const exists = ['012', '021', '102', '120', '201', '210'].some((order) =>
      items.every((i) => fits(i, Number(order[i]))),
    );
    expect(pairUp(items, items, fits)).toBe(exists);
  }
});

it('only an object may omit fields, and a repeated item is not two records', () => {
  const record = value({ p: 1, q: 1 });
  const set = setOf(heap, [record, value({ p: 1, q: 2 })]);
  expect(matches(heap, [{ p: 1 }, { q: 1 }], set)).toBe(true);
  expect(equals(heap, [{ p: 1 }, { q: 1 }], set)).toBe(false);
  expect(matches(heap, [{ p: 1 }, { p: 1 }], set)).toBe(false);
  for (const json of [null, [], [['p', 1]], { r: 1 }])
    expect(matches(heap, json, record)).toBe(false);
});

it.each<[number, (record: Json) => Json]>([
  [0, (record) => [record]],
  [1, (record) => ({ 1: record })],
  [3, (record) => ({ 3: record })],
  [3, (record) => [[3, record]]],
])('a trace log cannot hide a changed field inside a function over {%i}', (key, write) => {
  const withQ = (q: number): number => heap.single(value(key), value({ p: 1, q }));
  const shown = addFields(new Map(), write({ p: 1, q: 1 }));
  expect(matches(heap, write({ p: 1 }), withQ(2))).toBe(true);
  expect(omittedChanges(heap, write({ p: 1 }), withQ(2), withQ(1), shown)).toEqual([
    [`[${key}].q`, value(2)],
  ]);
});

it('null has the lookup key of the values that it matches', () => {
  for (const id of [value('Nil'), sequenceOf(heap, [])])
    expect(keyOfValue(heap, id)).toBe(keyOfJson(null));
});
