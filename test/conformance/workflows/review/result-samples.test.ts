import { expect, test } from 'vitest';
import { partsOf } from '../../../../conformance/workflows/review/result-parts.ts';
import {
  changedParts,
  type Sample,
} from '../../../../conformance/workflows/review/result-samples.ts';

function sample(value: unknown, isReseeded: boolean = false): Sample {
  const parts = partsOf(value, { system: {}, home: '/copy' });
  return { results: new Map([[0, parts]]), failedAt: undefined, isReseeded };
}

function changedPlaces(old: readonly Sample[], now: readonly Sample[]): readonly string[] {
  return changedParts(old, now, 0).map(({ place }) => place);
}

class Lease {
  readonly #seconds: number;

  constructor(seconds: number, fields: object = {}) {
    this.#seconds = seconds;
    Object.assign(this, fields);
  }

  get seconds(): number {
    return this.#seconds;
  }

  release(): void {}
}

function cyclic(n: number): object {
  const all = new Set<object>();
  for (let i = 0; i < 12; i++) all.add({ all });
  return { a: n, all };
}

test.each<[string, unknown, unknown, readonly string[]]>([
  ['null and undefined', null, undefined, ['result']],
  ['a number and its string', 1, '1', ['result']],
  ['a new field', { a: 1 }, { a: 1, b: 2 }, ['result.b']],
  ['the order of an array', [1, 2], [2, 1], ['result[0]', 'result[1]']],
  ['the value of a map', new Map([['a', 1]]), new Map([['a', 2]]), ['result[0][1]']],
  ['a getter of a private field', new Lease(1), new Lease(2), ['result.seconds']],
  ['a shared field', new Lease(1, { id: 1 }), new Lease(1, { id: 2 }), ['result.id']],
  ['the message of an error', new Error('a'), new Error('b'), ['result.message']],
  ['bytes', Buffer.from('a'), Buffer.from('b'), ['result']],
  ['a field beside cycles', cyclic(1), cyclic(2), ['result.a']],
  ['the order of fields', { a: 1, b: 2 }, { b: 2, a: 1, c: undefined }, []],
  ['the order of a set', new Set([1, 2]), new Set([2, 1]), []],
  ['the stack of an error', new Error('a'), new Error('a'), []],
  ['a renamed field of a class', new Lease(1, { a: [1] }), new Lease(1, { b: [1] }), []],
  ['two functions', { release: () => 1 }, { release: () => 2 }, []],
])('results are compared as a caller sees them: %s', (_, before, after, expected) => {
  expect(changedPlaces([sample(before)], [sample(after)])).toEqual(expected);
});

test('the status and the headers of a response are compared', () => {
  const refusal = (status: number, seconds: string): Sample =>
    sample(new Response(null, { status, headers: { 'retry-after': seconds } }));
  expect(changedPlaces([refusal(429, '1')], [refusal(503, '2')])).toEqual([
    'result.headers[0][1]',
    'result.status',
  ]);
});

test('an error that has lost its code has changed', () => {
  const coded = Object.assign(new Error('a'), { code: 'FULL' });
  expect(changedPlaces([sample(coded)], [sample(new Error('a'))])).toEqual(['result.code']);
});

test('a changed flag counts even if other random numbers give both values', () => {
  const reseeded = [true, false, true, false].map((flag) => sample(flag, true));
  expect(changedPlaces([sample(false), ...reseeded], [sample(true), ...reseeded])).toEqual([
    'result',
  ]);
});
