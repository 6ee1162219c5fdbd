/** Converts other tools' ITF values to the form that Apalache expects. */
import { describe, expect, it } from 'vitest';
import { inDialect, typesIn } from '../../../../conformance/engines/apalache/validate.ts';
import type { Json } from '../../../../conformance/traces/itf/index.ts';
import { readType } from '../../../../conformance/traces/itf/types.ts';

const int = (n: number): Json => ({ '#bigint': String(n) });

describe('a value', () => {
  it.each<readonly [type: string, written: Json, read: Json]>([
    ['Int', 3, int(3)],
    ['Int', int(-3), int(-3)],
    ['Bool', true, true],
    ['Str', 'a_OF_NAME', 'a_OF_NAME'],
    ['NAME', 'a', 'a_OF_NAME'],
    ['NAME', 'a_OF_NAME', 'a_OF_NAME'],
    ['Set(Int)', { '#set': [1, int(2)] }, { '#set': [int(1), int(2)] }],
    ['Seq(NAME)', ['a'], ['a_OF_NAME']],
    ['Seq(NAME)', { '#tup': ['a'] }, ['a_OF_NAME']],
    ['<<Int, NAME>>', [1, 'a'], { '#tup': [int(1), 'a_OF_NAME'] }],
    [
      'Int -> Bool',
      [true, false],
      {
        '#map': [
          [int(1), true],
          [int(2), false],
        ],
      },
    ],
    ['Int -> Bool', [], { '#map': [] }],
    ['Str -> Int', { a: 1 }, { '#map': [['a', int(1)]] }],
    ['NAME -> Seq(Int)', { '#map': [['a', [1]]] }, { '#map': [['a_OF_NAME', [int(1)]]] }],
    [
      '{ n: Int, s: Set(NAME) }',
      { n: 1, s: { '#set': ['a'] } },
      { n: int(1), s: { '#set': ['a_OF_NAME'] } },
    ],
    ['Some(Int) | None(Str)', { tag: 'Some', value: 1 }, { tag: 'Some', value: int(1) }],
    // Our checker writes variants in this form.
    ['Some(Int) | None(Str)', { Some: 1 }, { tag: 'Some', value: int(1) }],
  ])(
    "a JSON value is converted to the encoding that Apalache expects for the variable's declared type (type %s, value %j)",
    (type, written, read) => {
      expect(inDialect({ x: written }, new Map([['x', readType(type)]]))).toEqual({ x: read });
    },
  );

  it.each<readonly [type: string, value: Json]>([
    ['Int', 'one'],
    ['Set(Int)', [1]],
    ['<<Int, Int>>', [1]],
    ['Seq(Int)', { a: 1 }],
    ['Int -> Int', { '#set': [] }],
    ['{ n: Int }', 'n'],
    ['Some(Int)', { tag: 'Other', value: 1 }],
  ])(
    'conversion for Apalache leaves a value unchanged if it does not fit its declared type %s (value %j)',
    (type, value) => {
      expect(inDialect({ x: value }, new Map([['x', readType(type)]]))).toEqual({ x: value });
    },
  );
});

it("the Apalache driver reads variable types from a trace's #meta.varTypes", () => {
  expect(typesIn({ '#meta': { varTypes: { x: 'Set(Int)' } }, states: [] })).toEqual(
    new Map([['x', readType('Set(Int)')]]),
  );
  expect([typesIn(undefined), typesIn({ vars: [] }), typesIn([])]).toEqual([
    new Map(),
    new Map(),
    new Map(),
  ]);
});
