import { expect, test } from 'vitest';
import {
  firstDifference,
  snapshot,
  structuralKey,
} from '../../../../conformance/runner/stateful/keys/key.ts';

const same = (x: unknown) => x;
const keyOf = (x: unknown) => structuralKey(x, same);

class Box {
  #value: unknown;

  constructor(value: unknown) {
    this.#value = value;
  }

  get value() {
    return this.#value;
  }
}
class Labelled extends Box {}

const values = new WeakMap<object, number>();
class Compiled {
  constructor() {
    values.set(this, 0);
  }
}

function shared() {
  const set = new Set();
  return { a: set, b: set };
}

function ring(length: number) {
  const first: { next?: object } = {};
  let last = first;
  for (let i = 1; i < length; i++) last = Object.assign(last, { next: {} }).next;
  last.next = first;
  return first;
}

const STATES: readonly (() => unknown)[] = [
  () => ({ a: new Set(), b: new Set() }),
  shared,
  ...[1, '1', 1n, 0, -0, null, undefined, Number.NaN, 'a,b', [], {}].map((x) => () => ({
    x: structuredClone(x),
  })),
  () => ({}),
  () => ['a', 'b'],
  () => class Queue extends Array {}.of('a', 'b'),
  () => [['a'], 'b'],
  () => new Set([1, 2]),
  () => new Set([2, 1]),
  () => new Map([[1, 2]]),
  () => new Map([[2, 1]]),
  () => new Date(1),
  () => new Date(2),
  () => new Uint8Array([1]),
  () => new Uint8Array([2]),
  () => new Error('a'),
  () => new Error('b'),
  ...[1, 2, undefined, null, -0, 0, [1], [2]].map((x) => () => new Box(structuredClone(x))),
  () => new Labelled(1),
  () => new Labelled(2),
  () => ring(2),
  () => ring(20_000),
  () => Object.defineProperty({}, 'hidden', { value: 1 }),
  () => Object.defineProperty({}, 'hidden', { value: 2 }),
];

test('two JavaScript states get the same fingerprint exactly if they are equal', () => {
  const keys = STATES.map((make) => keyOf(make()));
  expect(STATES.map((make) => keyOf(make()))).toEqual(keys);
  expect(new Set(keys.map(({ key }) => key)).size).toBe(STATES.length);
  expect(keys.flatMap(({ unseen }) => unseen ?? [])).toEqual([]);
});

test.each<[unknown, string]>([
  [{ on: { done() {} } }, 'the field on.done is a function'],
  [new Box(Promise.resolve()), 'the field #value is a Promise'],
  [{ mode: Symbol() }, 'the field mode is a symbol without a description'],
  [{ seen: new WeakSet() }, 'the field seen is a WeakSet'],
  [{ left: [1].values() }, 'the field left is an Array Iterator'],
  [{ ids: (function* () {})() }, 'the field ids is a Generator'],
  [new Compiled(), 'seems to keep fields in a WeakMap'],
  [new Proxy({}, {}), 'the system is a proxy'],
  [Object.defineProperty({}, 'n', { get: () => 1 }), 'the field n is a function'],
  [Object.create({ inherited: 1 }), 'the system is an object that inherits from another object'],
])(
  'fingerprinting a state reports any part that cannot be inspected, such as a function or Promise (case %#)',
  (state, unseen) => {
    expect(keyOf(state).unseen).toContain(unseen);
  },
);

test("comparing two states that differ in one nested field gives that field's path, such as stats.lock.#value", () => {
  const state = (calls: number) =>
    snapshot({ name: 'a', stats: new Map([['lock', new Box(calls)]]) }, same);
  expect([firstDifference(state(1), state(2)), firstDifference(state(1), state(1))]).toEqual([
    'the field stats.lock.#value',
    undefined,
  ]);
});
