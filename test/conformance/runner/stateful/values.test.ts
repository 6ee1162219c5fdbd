import { beforeAll, expect, test } from 'vitest';
import { constantValue } from '../../../../conformance/checker/index.ts';
import { toJson } from '../../../../conformance/runner/compare/to-json.ts';
import { loadSpec } from '../../../../conformance/runner/project/spec-files.ts';
import type { Json } from '../../../../conformance/runner/stateful/contract/contract.ts';
import { Values } from '../../../../conformance/runner/stateful/values/values.ts';
import { project } from './support.ts';

/**
 * Each row has a TLA+ value, its accepted JSON forms (the canonical form first), and JSON that must
 * not match.
 */
const CASES: readonly (readonly [tla: string, fits: readonly Json[], differs: readonly Json[]])[] =
  [
    ['0', [0], ['0', false, null, 0.5, []]],
    ['FALSE', [false], [0, null, 'FALSE']],
    ['""', [''], [null, []]],
    ['a', ['a'], ['b', null]],
    ['Nil', ['Nil', null], ['', []]],
    ['{}', [[], null, {}], [[null], 0]],
    ['<<>>', [[], null, {}], [[[]], '']],
    [
      '1 .. 2',
      [
        [1, 2],
        [2, 1],
      ],
      [[1], [2, 1, 2], [1, 1], [1, 2, 3], { 1: 1, 2: 2 }],
    ],
    ['<<1, 2>>', [[1, 2], { 1: 1, 2: 2 }], [[2, 1], [1, 2, 2], { 0: 1, 1: 2 }]],
    ['[i \\in 0 .. 1 |-> i + 5]', [{ 0: 5, 1: 6 }, [5, 6]], [[6, 5], { 1: 5, 2: 6 }]],
    [
      '[x |-> {a, b}, y |-> <<a, b>>]',
      [
        { x: ['a', 'b'], y: ['a', 'b'] },
        { y: ['a', 'b'], x: ['b', 'a'] },
      ],
      [{ x: ['a', 'b'], y: ['b', 'a'] }, { x: ['a', 'b'] }],
    ],
    ['[x |-> {}]', [{ x: [] }, { x: null }], [{}, { y: [] }, { x: [], y: 1 }]],
    ['[c \\in {a} |-> 1]', [{ a: 1 }, [['a', 1]]], [{ b: 1 }, [1]]],
    [
      '[k \\in {<<1, 2>>, <<2, 1>>} |-> k[1]]',
      [
        [
          [[1, 2], 1],
          [[2, 1], 2],
        ],
        [
          [[2, 1], 2],
          [[1, 2], 1],
        ],
      ],
      [
        [
          [[1, 2], 2],
          [[2, 1], 1],
        ],
        [
          [[1, 2], 1],
          [[1, 2], 1],
        ],
      ],
    ],
    [
      '{{1}, {1, 2}}',
      [
        [[1], [1, 2]],
        [[2, 1], [1]],
      ],
      [
        [[1], [2]],
        [[1], 'x'],
      ],
    ],
  ];

const folder = project();
let values: Values;
let ids: readonly number[];

beforeAll(async () => {
  const definitions = CASES.map(([tla], i) => `V${i} == ${tla}`).join('\n');
  folder.write({
    'V.tla': `---- MODULE V ----\nEXTENDS Naturals\nCONSTANTS a, b, Nil, All, Op(_)\nId(x) == x\n${definitions}\n====`,
    'V.cfg': 'CONSTANTS a = a b = b Nil = Nil All <- Nat Op <- Id',
  });
  const { model } = await loadSpec(folder.path, 'V.tla', { config: 'V.cfg' });
  values = new Values(model);
  ids = CASES.map((_, i) => constantValue(model, `V${i}`));
});

test.each(CASES.map((one, i) => [...one, i] as const))(
  'the TLA+ value %s compares equal to its JSON representations, and unequal to other JSON values',
  (_, fitting, differing, i) => {
    const id = ids[i] ?? -1;
    expect(values.toJson(id)).toEqual(fitting[0]);
    expect(fitting.filter((json) => !values.fits(json, id))).toEqual([]);
    expect(differing.filter((json) => values.fits(json, id))).toEqual([]);
    // A report must never show two equal values as the difference.
    const text = (value: number) => values.heap.toText(value);
    expect(differing.filter((json) => text(values.toValue(json, id)) === text(id))).toEqual([]);
  },
);

test('TLA+ constants that have no JSON form are left out of the constants passed to the code', () => {
  expect(values.constants()).toEqual({ a: 'a', b: 'b', Nil: 'Nil' });
});

test('the value converter converts Sets, Maps and byte arrays to JSON, and rejects cycles and promises', () => {
  const value = {
    set: new Set([1n]),
    map: new Map([[1, undefined]]),
    pairs: new Map([[[1], 2]]),
    bytes: new Uint8Array([7]),
  };
  expect(toJson(value, 'It')).toEqual({
    set: [1],
    map: { 1: null },
    pairs: [[[1], 2]],
    bytes: [7],
  });
  const cycle: unknown[] = [];
  cycle.push(cycle);
  expect(() => toJson(cycle, 'It')).toThrow('It contains itself');
  expect(() => toJson({ x: Promise.resolve(1) }, 'It')).toThrow('It contains a promise');
});
