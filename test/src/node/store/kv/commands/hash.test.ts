import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import '../../../../../seed.ts';
import { Told } from '../commands.ts';

const field = fc.constantFrom('a', 'b', 'c', 'd', '');
const value = fc.constantFrom('', 'x', '7', '-1');

/** A command, and the equivalent operation on a Map, which returns the expected reply. */
type Step = readonly [
  words: readonly (string | number)[],
  model: (map: Map<string, string>) => unknown,
];

const steps: fc.Arbitrary<Step> = fc.oneof(
  fc.array(fc.tuple(field, value), { minLength: 1, maxLength: 4 }).map(
    (pairs): Step => [
      ['hset', 'h', ...pairs.flat()],
      (map) => {
        const size = map.size;
        for (const [name, text] of pairs) map.set(name, text);
        return map.size - size;
      },
    ],
  ),
  fc.tuple(field, value).map(
    ([name, text]): Step => [
      ['hsetnx', 'h', name, text],
      (map) => {
        if (map.has(name)) return 0;
        map.set(name, text);
        return 1;
      },
    ],
  ),
  fc
    .array(field, { minLength: 1, maxLength: 4 })
    .map(
      (names): Step => [
        ['hdel', 'h', ...names],
        (map) => names.filter((name) => map.delete(name)).length,
      ],
    ),
  field.map((name): Step => [['hget', 'h', name], (map) => map.get(name) ?? null]),
  field.map((name): Step => [['hexists', 'h', name], (map) => (map.has(name) ? 1 : 0)]),
  field.map((name): Step => [['hstrlen', 'h', name], (map) => map.get(name)?.length ?? 0]),
  fc.constant<Step>([['hlen', 'h'], (map) => map.size]),
  fc.constant<Step>([
    ['hmget', 'h', 'a', 'b', 'none'],
    (map) => [map.get('a') ?? null, map.get('b') ?? null, null],
  ]),
);

const pairsOf = (words: readonly string[]): readonly (readonly string[])[] =>
  words.flatMap((_, n) => (n % 2 === 0 ? [words.slice(n, n + 2)] : []));

describe('a hash', () => {
  it('a hash behaves like a Map, and its key is deleted when it becomes empty', () => {
    fc.assert(
      fc.property(fc.array(steps, { maxLength: 60, size: 'max' }), (all) => {
        const told = new Told();
        const map = new Map<string, string>();
        for (const [words, model] of all) {
          expect(told.say(...words)).toEqual(model(map));
          expect(told.store.has('h')).toBe(map.size > 0);
          expect(pairsOf(told.list('hgetall', 'h')).toSorted()).toEqual([...map].toSorted());
        }
        expect(told.list('hkeys', 'h').toSorted()).toEqual([...map.keys()].toSorted());
        expect(told.list('hvals', 'h').toSorted()).toEqual([...map.values()].toSorted());
      }),
    );
  });

  it('HSCAN returns every field that exists throughout the scan, with its value', () => {
    fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 600 }),
        fc.integer({ min: 1, max: 100 }),
        (size, count) => {
          const told = new Told();
          for (let n = 0; n < size; n++) told.say('hset', 'h', `f${n}`, n);
          let step = 0;
          // Every third field is deleted during the scan, and new fields are added.
          const found = told.scan('hscan', 'h', count, () => {
            for (let n = 0; n < 5; n++) {
              told.say('hdel', 'h', `f${3 * step}`);
              told.say('hset', 'h', `g${step}`, '');
              step += 1;
            }
          });
          const fields = new Map(pairsOf(found).map(([name, text]) => [name, text]));
          for (let n = 0; n < size; n++)
            if (n % 3 !== 0) expect(fields.get(`f${n}`)).toBe(String(n));
        },
      ),
      { numRuns: 20 },
    );
  });

  it('HSCAN returns a hash of up to 128 fields in one reply', () => {
    const told = new Told();
    for (let n = 0; n < 128; n++) told.say('hset', 'h', n, n);
    expect(told.say('hscan', 'h', 0, 'count', 1)).toEqual(['0', told.list('hgetall', 'h')]);
    told.say('hset', 'h', 'more', '');
    expect(told.say('hscan', 'h', 0, 'count', 1)).not.toEqual(['0', told.list('hgetall', 'h')]);
  });

  it('HRANDFIELD returns distinct fields for a positive count, and allows repeats for a negative count', () => {
    fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 300 }),
        fc.integer({ min: 0, max: 400 }),
        fc.nat(),
        (size, count, seed) => {
          const told = new Told();
          for (let n = 0; n < size; n++) told.say('hset', 'h', `f${n}`, n);
          told.seed = seed;
          const different = told.list('hrandfield', 'h', count, 'withvalues');
          expect(new Set(pairsOf(different).map(([name]) => name)).size).toBe(
            Math.min(count, size),
          );
          const any = told.list('hrandfield', 'h', -count, 'withvalues');
          expect(any).toHaveLength(2 * count);
          for (const [name, text] of pairsOf([...different, ...any])) expect(name).toBe(`f${text}`);
        },
      ),
      { numRuns: 50 },
    );
  });
});
