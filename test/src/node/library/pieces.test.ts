import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Codec } from '../../../../src/node/library/machine.ts';
import { Joiner, split } from '../../../../src/node/library/pieces.ts';
import { prepare } from '../../../../src/node/library/prepare.ts';
import { cloneJson, frozenCopy, MAX_DEPTH } from '../../../../src/node/server/values/json.ts';
import { SortedMap } from '../../../../src/node/server/values/sorted-map.ts';
import '../../../seed.ts';

const again = (x: unknown): unknown => JSON.parse(JSON.stringify(x));
const range = <T>(length: number, f: (n: number) => T): T[] =>
  Array.from({ length }, (_, n) => f(n));
const nested = (depth: number, inner: unknown = 0): unknown =>
  range(depth, (n) => n).reduce((x, n) => (n % 2 ? [x] : { x }), inner);
const isFrozen = (x: unknown): boolean =>
  Object.isFrozen(x) &&
  (typeof x !== 'object' ||
    (x instanceof SortedMap ? [...x.values()] : Object.values(x ?? {})).every(isFrozen));

function frozen(x: unknown): unknown {
  const result = frozenCopy(x, 'state');
  return result.fault === undefined ? result.copy : result.fault.message;
}

function joined(pieces: Iterable<unknown>, freezes = true): unknown {
  const joiner = new Joiner(freezes);
  return [...pieces].every((piece) => joiner.add(piece)) ? joiner.finish() : undefined;
}

function appOf<S>(initial: S, state?: Codec<S>) {
  return prepare({
    initial,
    apply: (same) => ({ state: same }),
    ...(state && { codec: { state } }),
  }).app;
}

const text = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 40 }),
  fc.constantFrom('', '😀😀😀', '\ud83d', '{}'),
);
const key = fc.oneof(
  text,
  fc.nat(20).map(String),
  fc.constantFrom('__proto__', 'constructor', 'toString', 'length', '-1', '4294967295'),
);
const scalar = fc.oneof(
  text,
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.constantFrom(0, -0, 1, 2, true, false, null),
);
const { json } = fc.letrec((tie) => ({
  json: fc.oneof(
    { maxDepth: 4 },
    scalar,
    fc.array(tie('json'), { maxLength: 5 }),
    fc
      .array(fc.tuple(key, fc.option(tie('json'), { nil: undefined })), { maxLength: 5 })
      .map(Object.fromEntries),
  ),
}));
const size = fc.integer({ min: 1, max: 100 });

describe('pieces', () => {
  it('a random JSON state is unchanged after it is split into snapshot pieces of any size and joined again', () => {
    const restores = (data: unknown, length: number, freezes: boolean): void => {
      const restored = joined([...split(data, 'state', length)].map(again), freezes);
      expect(JSON.stringify(restored)).toBe(JSON.stringify(data));
      if (typeof restored === 'object' && restored !== null)
        expect(isFrozen(restored)).toBe(freezes);
      // The next command need not copy the loaded state.
      if (freezes) expect(frozen(restored)).toBe(restored);
    };
    fc.assert(fc.property(json, size, fc.boolean(), restores), { numRuns: 500 });
  });

  it('reassembling a snapshot fails if its last piece is missing or an extra piece follows', () => {
    const refuses = (data: unknown, length: number): void => {
      const pieces = [...split(data, 'state', length)];
      expect(joined(pieces.slice(0, -1))).toBeUndefined();
      expect(joined([...pieces, [null]])).toBeUndefined();
    };
    fc.assert(fc.property(json, size, refuses));
  });

  it('loading a snapshot with random contents either fails cleanly or returns a valid, frozen state', () => {
    const token = fc.constantFrom<unknown>(
      [0],
      [1],
      [2],
      [],
      [],
      [],
      [3],
      [4],
      'a',
      '__proto__',
      1,
      Infinity,
      {},
      undefined,
    );
    const isSafe = (tokens: readonly unknown[]): boolean => {
      const data = joined([[[0], ...tokens, []]]);
      return (
        data === undefined ||
        (frozenCopy(cloneJson(data), 'state').fault === undefined && isFrozen(data))
      );
    };
    fc.assert(fc.property(fc.array(token, { maxLength: 5 }), isSafe), { numRuns: 3000 });
  });

  it.each([
    ['a key that is a number', [[1], 1, 1, []]],
    ['a key without a value', [[1], 'a', []]],
    ['a duplicate key', [[1], 'a', 1, 'a', 2, []]],
    ['an unfinished string', [[0], [2], 'a', []]],
    ['a string fragment that is not a string', [[0], [2], 1, 'a', 'b', []]],
    ['an end without a start', [[]]],
    ['too many levels', [...range(MAX_DEPTH + 1, () => [0]), ...range(MAX_DEPTH + 1, () => [])]],
  ])('loading rejects a malformed snapshot piece (one with %s)', (_, piece) =>
    expect(joined([piece])).toBeUndefined(),
  );

  it('the stored format of snapshot pieces is unchanged', () => {
    expect(JSON.stringify([...split({ a: [1, 'long'] }, 'state', 22)])).toBe(
      '[[[1],"a",[0],1,[2],"lo"],["ng",[],[]]]',
    );
  });

  it('the limit on how deeply a state may be nested also counts the levels of data that was loaded from a snapshot', () => {
    const state = joined(split(nested(MAX_DEPTH - 1), 'state'));
    expect(frozen([state])).toEqual([state]);
    expect(frozen([[state]])).toContain('levels deep');
  });
});

describe('a state without a codec', () => {
  it.each([
    [
      'a wide object',
      () =>
        Object.fromEntries([
          ...range(30_000, (n) => [n % 2 ? `key ${n}` : n, n]),
          ['toString', undefined],
        ]),
    ],
    ['a long list', () => range(30_000, (n) => [n / 7])],
    [
      'a long key and a long string, deep down',
      () => nested(MAX_DEPTH - 1, { ['k'.repeat(300_000)]: '😀'.repeat(200_000) }),
    ],
  ])(
    'a large state is split into snapshot pieces of bounded size (a state with %s)',
    (_, create) => {
      const app = appOf<unknown>(0);
      const state = frozen(create());
      const textsOf = (pieces: Iterable<unknown>) =>
        [...pieces].filter((piece) => piece !== undefined).map((piece) => JSON.stringify(piece));
      const texts = textsOf(app.save({ state }));
      expect(texts.length).toBeGreaterThan(2);
      expect(Math.max(...texts.map(({ length }) => length))).toBeLessThan(140_000);
      const box = app.load(texts.map((piece) => JSON.parse(piece))) ?? expect.unreachable();
      expect(JSON.stringify(box.state) === JSON.stringify(state)).toBe(true);
      expect(frozen(box.state) === box.state).toBe(true);
      expect(textsOf(app.save(box)).join() === texts.join()).toBe(true);
    },
  );

  it('saving a large state yields the first piece of the snapshot before the rest of the state has been read', () => {
    const state = ['x'.repeat(500_000), new Map()];
    const pieces = appOf<unknown>(0).save({ state })[Symbol.iterator]();
    expect(pieces.next().done).toBe(false);
    expect(() => range(5, () => pieces.next())).toThrow('state[1] is an instance of Map');
  });

  it('a snapshot in the older format, which is JSON text split into strings, still loads', () => {
    const app = appOf<unknown>(0);
    expect(app.load(['{"a":', '[1]}'])).toEqual({ state: { a: [1] } });
    expect([app.load(['1', [1]]), app.load([[1], '1'])]).toEqual([undefined, undefined]);
    expect(app.load([...app.save(app.machine.init)])).toBe(app.machine.init);
  });
});

describe('a state with a codec', () => {
  type Counters = Map<number, { count: number }>;
  const codec: Codec<Counters> = {
    encode: (map) => [...map],
    decode: (pairs: [number, { count: number }][]) => new Map(pairs),
  };

  it('a snapshot of a mutable Map holds the values from when saving began, even if the Map changes during the save', () => {
    const app = appOf(new Map(), codec);
    const state = new Map(range(20_000, (n) => [n, { count: 0 }]));
    const pieces: unknown[] = [];
    for (const piece of app.save({ state })) {
      for (const counter of state.values()) counter.count += 1;
      pieces.push(again(piece));
    }
    const counters = [...(app.load(pieces)?.state.values() ?? [])];
    expect(pieces.length).toBeGreaterThan(2);
    expect(
      counters.filter((counter) => counter.count === 0 && !Object.isFrozen(counter)),
    ).toHaveLength(20_000);
  });

  it('saving a snapshot throws if the state could not be loaded back from it, for example because it contains NaN or a cycle', () => {
    const app = appOf<unknown>(0, {
      encode: (x) => x,
      decode: (x) => (x === 1 ? expect.unreachable('decode refuses') : x),
    });
    const cycle: unknown[] = [];
    cycle.push(cycle);
    const saving = (state: unknown) => () => [...app.save({ state })];
    expect(saving(1)).toThrow('decode refuses');
    expect(saving({ a: [Number.NaN] })).toThrow(
      'the state cannot be saved: its codec fails: encode(state).a[0] is NaN',
    );
    expect(saving([undefined])).toThrow('encode(state)[0] is undefined');
    expect(saving(cycle)).toThrow('contains itself');
    expect(saving(nested(MAX_DEPTH + 1))).toThrow('levels deep');
  });
});
