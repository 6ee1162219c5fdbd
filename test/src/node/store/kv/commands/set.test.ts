import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import '../../../../../seed.ts';
import { Told } from '../commands.ts';

const KEYS = ['x', 'y', 'z'] as const;
type Key = (typeof KEYS)[number];
type Model = Record<Key, ReadonlySet<string>>;

const key = fc.constantFrom(...KEYS);
const keys = fc.array(key, { minLength: 1, maxLength: 3 });
const member = fc.nat(12).map(String);
const members = fc.array(member, { minLength: 1, maxLength: 8 });

/** Runs a command on the store and on the model. */
type Step = (told: Told, model: Model) => void;

const combine = {
  sinter: ([first, ...others]: readonly ReadonlySet<string>[]) =>
    [...(first ?? [])].filter((m) => others.every((set) => set.has(m))),
  sunion: (sets: readonly ReadonlySet<string>[]) => [...new Set(sets.flatMap((set) => [...set]))],
  sdiff: ([first, ...others]: readonly ReadonlySet<string>[]) =>
    [...(first ?? [])].filter((m) => !others.some((set) => set.has(m))),
} as const;

const steps: fc.Arbitrary<Step> = fc.oneof(
  fc.tuple(key, members).map(
    ([k, added]): Step =>
      (told, model) => {
        const all = new Set([...model[k], ...added]);
        expect(told.say('sadd', k, ...added)).toBe(all.size - model[k].size);
        model[k] = all;
      },
  ),
  fc.tuple(key, members).map(
    ([k, removed]): Step =>
      (told, model) => {
        const left = new Set([...model[k]].filter((m) => !removed.includes(m)));
        expect(told.say('srem', k, ...removed)).toBe(model[k].size - left.size);
        model[k] = left;
      },
  ),
  fc.tuple(key, key, member).map(
    ([from, to, m]): Step =>
      (told, model) => {
        const isThere = model[from].has(m);
        expect(told.say('smove', from, to, m)).toBe(isThere ? 1 : 0);
        if (!isThere) return;
        model[from] = new Set([...model[from]].filter((other) => other !== m));
        model[to] = new Set([...model[to], m]);
      },
  ),
  fc.tuple(key, fc.nat(9)).map(
    ([k, count]): Step =>
      (told, model) => {
        const taken = told.list('spop', k, count);
        expect(new Set(taken).size).toBe(Math.min(count, model[k].size));
        expect(taken.every((m) => model[k].has(m))).toBe(true);
        model[k] = new Set([...model[k]].filter((m) => !taken.includes(m)));
      },
  ),
  fc.tuple(fc.constantFrom('sinter', 'sunion', 'sdiff'), key, keys).map(
    ([name, to, from]): Step =>
      (told, model) => {
        const expected = combine[name](from.map((k) => model[k])).toSorted();
        expect(told.list(name, ...from).toSorted()).toEqual(expected);
        if (name === 'sinter')
          expect(told.say('sintercard', from.length, ...from, 'limit', 2)).toBe(
            Math.min(2, expected.length),
          );
        expect(told.say(`${name}store`, to, ...from)).toBe(expected.length);
        model[to] = new Set(expected);
      },
  ),
);

/** How often SRANDMEMBER returns each member in `times` calls. */
function drawn(size: number, times: number): readonly number[] {
  const told = new Told();
  for (let n = 0; n < size; n++) told.say('sadd', 'x', n);
  const counts = new Array<number>(size).fill(0);
  for (let n = 0; n < times; n++) {
    const m = Number(told.say('srandmember', 'x'));
    counts[m] = (counts[m] ?? 0) + 1;
  }
  return counts;
}

describe('a set', () => {
  it('a set behaves like a JavaScript Set, and its key is deleted when it becomes empty', () => {
    fc.assert(
      fc.property(fc.array(steps, { maxLength: 60, size: 'max' }), (all) => {
        const told = new Told();
        const model: Model = { x: new Set(), y: new Set(), z: new Set() };
        for (const step of all) {
          step(told, model);
          for (const k of KEYS) {
            expect(told.list('smembers', k).toSorted()).toEqual([...model[k]].toSorted());
            expect(told.say('scard', k)).toBe(model[k].size);
            expect(told.store.has(k)).toBe(model[k].size > 0);
          }
        }
      }),
    );
  });

  it('SSCAN returns every member that exists throughout the scan', () => {
    const told = new Told();
    for (let n = 0; n < 1000; n++) told.say('sadd', 'x', n);
    let step = 0;
    const found = new Set(
      told.scan(
        'sscan',
        'x',
        7,
        () => told.say('spop', 'x') && told.say('sadd', 'x', `new ${step++}`),
      ),
    );
    const left = told.list('smembers', 'x').filter((m) => !m.startsWith('new'));
    expect(left.length).toBeGreaterThan(700);
    expect(left.filter((m) => !found.has(m))).toEqual([]);
  });

  // The seeds are fixed, so this test is deterministic.
  it('SRANDMEMBER picks members about uniformly', () => {
    const few = drawn(50, 10_000);
    // 200 each, with a standard deviation of 14.
    expect([Math.min(...few) > 140, Math.max(...few) < 260]).toEqual([true, true]);
    const many = drawn(500, 50_000);
    // 100 each. Sampling adds a standard deviation of 10, and the uneven gaps between hashes add
    // 12.
    expect([Math.min(...many) > 40, Math.max(...many) < 170]).toEqual([true, true]);
  });
});
