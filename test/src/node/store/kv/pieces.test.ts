import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { NEVER, type Store } from '../../../../../src/node/store/kv/data/store.ts';
import { keyStore } from '../../../../../src/node/store/kv/key-store.ts';
import '../../../../seed.ts';
import { Told } from './commands.ts';
import { COLLIDING, seeded } from './data/keys.ts';

const { machine, save, load, size = () => 0 } = keyStore;
const piecesOf = (store: Store): readonly unknown[] => JSON.parse(JSON.stringify([...save(store)]));

describe('loading a store', () => {
  it('accepts keys in any order, and keeps the last value of a repeated key', () => {
    const check = (seed: number): void => {
      const below = seeded(seed);
      let expected = machine.init;
      const pieces = Array.from({ length: 3000 }, (_, n) => {
        const key = COLLIDING.flat()[below(80)] ?? `k${below(2000)}`;
        const [value, due] = [String(n).padEnd(below(600)), below(2) === 0 ? NEVER : 1 + below(50)];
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

  it('restores structures of many parts', () => {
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

  it('accepts the members of a sorted set in any order, and repeated', () => {
    const told = new Told();
    const loaded = (...items: readonly unknown[]): readonly string[] => {
      told.store = load([{ key: 'z', revision: 1, part: { type: 'zset', from: 0, items } }]) ?? machine.init;
      return told.list('zrange', 'z', 0, -1);
    };
    expect(loaded(['b', 2], ['a', 1])).toEqual(['a', 'b']);
    expect(loaded(['a', 1], ['b', 2], ['a', 3])).toEqual(['b', 'a']);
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
  ])('follows a value that grows and shrinks (%#)', (grow, shrink) => {
    const told = new Told();
    told.say(...grow);
    expect(size(told.store)).toBeGreaterThan(long.length);
    told.say(...shrink);
    expect(size(told.store)).toBeLessThan(100);
    expect(size(told.store.delete('k'))).toBe(0);
  });
});
