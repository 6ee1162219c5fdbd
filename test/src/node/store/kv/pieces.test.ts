import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { hashOf, withEntry } from '../../../../../src/node/store/kv/data/hash-table.ts';
import { NEVER, type Store } from '../../../../../src/node/store/kv/data/store.ts';
import { keyStore } from '../../../../../src/node/store/kv/key-store.ts';
import '../../../../seed.ts';
import { propertiesOf } from '../../../../../src/core/assert.ts';
import { Told } from './commands.ts';
import { COLLIDING, seeded } from './data/keys.ts';

const { machine, save, load, size = () => 0 } = keyStore;
const piecesOf = (store: Store): readonly unknown[] => JSON.parse(JSON.stringify([...save(store)]));

describe('loading a store', () => {
  it('loading a snapshot accepts keys in any order, and keeps the last value of a repeated key', () => {
    const check = (seed: number): void => {
      const below = seeded(seed);
      let expected = machine.init;
      const pieces = Array.from({ length: 3000 }, (_, n) => {
        const key = COLLIDING.flat()[below(80)] ?? `k${below(2000)}`;
        const value = String(n).padEnd(below(600));
        const due = below(2) === 0 ? NEVER : 1 + below(50);
        expected = expected.set(key, value, due);
        return due === NEVER ? [key, value] : { due: [key, value, due] };
      });
      const loaded = load(pieces) ?? machine.init;
      expect([...loaded].join() === [...expected].join()).toBe(true);
      expect(size(loaded)).toBe(size(expected));
      const live = [...expected].filter(([, , due]) => due > 25).map(([key]) => key);
      expect(loaded.at(25).size()).toBe(live.length);
      expect([...loaded.at(25).swept(3000)].map(([key]) => key)).toEqual(live);
    };
    fc.assert(fc.property(fc.nat(), check), { numRuns: 3, endOnFailure: true });
  });

  it('large sets, hashes, lists and sorted sets are restored from several snapshot pieces', () => {
    const told = new Told();
    const members = Array.from({ length: 600 }, (_, n) => String(n).padEnd(100));
    told.say('sadd', 's', ...members);
    told.say('hset', 'h', ...members);
    told.say('rpush', 'l', ...members);
    told.say('zadd', 'z', ...members.flatMap((member, n) => [n % 7, member]));
    const pieces = piecesOf(told.store);
    expect(pieces.length).toBeGreaterThan(12);
    told.store = load(pieces) ?? machine.init;
    expect(piecesOf(told.store)).toEqual(pieces);
    expect(told.say('zscore', 'z', members[599] ?? '')).toEqual({ double: '4' });
    expect(load(pieces.slice(1))).toBeUndefined();
  });

  it("loading a snapshot accepts a sorted set's members in any order, and keeps a repeated member’s last score", () => {
    const told = new Told();
    const loaded = (...items: readonly unknown[]): readonly string[] => {
      told.store =
        load([{ key: 'z', revision: 1, part: { type: 'zset', from: 0, items } }]) ?? machine.init;
      return told.list('zrange', 'z', 0, -1);
    };
    expect(loaded(['b', 2], ['a', 1])).toEqual(['a', 'b']);
    expect(loaded(['a', 1], ['b', 2], ['a', 3])).toEqual(['b', 'a']);
  });
});

describe('pages in a snapshot', () => {
  const hasPages = (pieces: readonly unknown[]): boolean =>
    pieces.some((piece) => 'pages' in propertiesOf(piece));

  it.each([
    ['only short strings', 0],
    ['a few long strings and structures', 1],
    ['many long strings and structures', 15],
  ])(
    'a store has the same contents after it is saved to a snapshot and loaded again (contents: %s)',
    (_, others) => {
      const check = (seed: number): void => {
        const below = seeded(seed);
        // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: a scenario reads best in one piece
        const changed = (before: Store, count: number, pick: typeof below): Store => {
          let store = before;
          for (let n = 0; n < count; n++) {
            const key =
              COLLIDING.flat()[pick(200)] ??
              `${pick(3000)}`.padEnd([0, 57, 220][pick(3)] ?? 0, '\xff');
            const value = `"\\\n\0\xe9\ud800${n}`.repeat(pick(20));
            const due = pick(3) === 0 ? 1 + pick(50) : NEVER;
            const other =
              pick(2) === 0
                ? value.padEnd(600)
                : ({ type: 'set', members: withEntry(undefined, value, '') } as const);
            store =
              pick(8) === 0
                ? store.delete(key)
                : store.set(key, pick(200) < others ? other : value, due);
          }
          return store;
        };
        const store = changed(machine.init, 6000, below);
        const pieces = piecesOf(store);
        expect(hasPages(pieces)).toBe(true);
        const contents = (one: Store): string =>
          JSON.stringify([[...one], [...one.at(25).swept(6000)], one.at(25).size(), size(one)]);
        const loaded = load(pieces) ?? machine.init;
        expect(contents(loaded) === contents(store)).toBe(true);
        expect(
          contents(changed(loaded, 3000, seeded(seed + 1))) ===
            contents(changed(store, 3000, seeded(seed + 1))),
        ).toBe(true);
      };
      fc.assert(fc.property(fc.nat(), check), { numRuns: 2, endOnFailure: true });
    },
  );

  // The keys are in hash order. Chunks on users' disks have this form.
  const [first = '', second = ''] = ['a', 'bc']
    .sort((a, b) => hashOf(a) - hashOf(b))
    .map((key) => (key === 'a' ? '$a0one' : '%bc1@\x59\0\0\0\0\0\0two'));
  const page = (...entries: readonly string[]): unknown => [
    entries.join(''),
    entries.map(({ length }) => length),
  ];

  it('snapshot pages that an earlier release wrote still load', () => {
    const loaded = load([{ pages: [page(first, second)] }]);
    expect([...(loaded ?? [])].sort()).toEqual([
      ['a', 'one', NEVER],
      ['bc', 'two', 100],
    ]);
  });

  it.each([
    ['no page', []],
    ['an empty page', [['', []]]],
    ['a page that is not a list', ['$a0one']],
    ['lengths that are too short', [['$a0one', [5]]]],
    ['lengths that are too long', [['$a0one', [7]]]],
    ['a fractional length', [['$a0$b0', [3.5, 2.5]]]],
    ['a key that is longer than its entry', [page('9a0one')]],
    ['a value without a tag', [page('$a')]],
    ['an entry tagged as a data structure', [page('$a2one')]],
    ['an incomplete expiry time', [page('$a1one')]],
    ['entries out of order', [page(second, first)]],
    ['pages out of order', [page(second), page(first)]],
    ['a repeated key', [page('$a0one', '$a0two')]],
    ['a repeated page', [page('$a0one'), page('$a0one')]],
  ])('loading rejects a malformed snapshot piece (one with %s)', (_, pages) => {
    expect(load([{ pages }])).toBeUndefined();
  });
});

describe('the size of a store', () => {
  const long = 'x'.repeat(100_000);
  it.each([
    [
      ['rpush', 'k', 'a', long],
      ['rpop', 'k'],
    ],
    [
      ['rpush', 'k', 'a', long],
      ['lset', 'k', 1, 'b'],
    ],
    [
      ['hset', 'k', 'a', long],
      ['hset', 'k', 'a', 'b'],
    ],
    [
      ['sadd', 'k', 'a', long],
      ['srem', 'k', long],
    ],
    [
      ['zadd', 'k', 1, 'a', 2, long],
      ['zpopmax', 'k'],
    ],
    [
      ['xadd', 'k', '1-1', 'a', long],
      ['xdel', 'k', '1-1'],
    ],
    [
      ['msetnx', 'k', long, 'short', 'a'],
      ['rename', 'short', 'k'],
    ],
  ])(
    "the store's reported size rises when a long value is added and falls when it is removed (case %#)",
    (grow, shrink) => {
      const told = new Told();
      told.say(...grow);
      expect(size(told.store)).toBeGreaterThan(long.length);
      told.say(...shrink);
      expect(size(told.store)).toBeLessThan(100);
      expect(size(told.store.delete('k'))).toBe(0);
    },
  );
});
