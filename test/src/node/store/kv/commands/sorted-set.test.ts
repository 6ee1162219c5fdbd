import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Store } from '../../../../../../src/node/store/kv/data/store.ts';
import { keyStore } from '../../../../../../src/node/store/kv/key-store.ts';
import '../../../../../seed.ts';

const { machine, save, load } = keyStore;

type Scores = ReadonlyMap<string, number>;
type Words = readonly [name: string, ...args: string[]];

/** The expected order of a sorted set: by score, then by name. */
const ordered = (scores: Scores): readonly (readonly [string, number])[] =>
  [...scores].toSorted(([a, x], [b, y]) => x - y || (a < b ? -1 : 1));

const member = fc.constantFrom(...'abcdefghijklmnopqrstuvwxyz');
const score = fc.integer({ min: -5, max: 5 });
const place = fc.integer({ min: -6, max: 6 });

/** A command on the key `z`, and its effect on the model. */
interface Step {
  readonly words: Words;
  leave(scores: Scores): Scores;
}

const without = (scores: Scores, gone: readonly (readonly [string, number])[]): Scores => {
  const names = new Set(gone.map(([name]) => name));
  return new Map([...scores].filter(([name]) => !names.has(name)));
};

const steps: fc.Arbitrary<Step> = fc.oneof(
  fc.array(fc.tuple(score, member), { minLength: 1, maxLength: 9 }).map((added) => ({
    words: ['zadd', ...added.flatMap(([s, m]) => [String(s), m])] as const,
    leave: (scores: Scores) => new Map([...scores, ...added.map(([s, m]) => [m, s] as const)]),
  })),
  fc.tuple(score, member).map(([by, m]) => ({
    words: ['zincrby', String(by), m] as const,
    leave: (scores: Scores) => new Map([...scores, [m, (scores.get(m) ?? 0) + by]]),
  })),
  member.map((m) => ({
    words: ['zrem', m] as const,
    leave: (scores: Scores) => without(scores, [[m, 0]]),
  })),
  fc.nat({ max: 3 }).map((n) => ({
    words: ['zpopmin', String(n)] as const,
    leave: (scores: Scores) => without(scores, ordered(scores).slice(0, n)),
  })),
  fc.nat({ max: 3 }).map((n) => ({
    words: ['zpopmax', String(n)] as const,
    leave: (scores: Scores) => without(scores, ordered(scores).toReversed().slice(0, n)),
  })),
  fc.tuple(place, place).map(([from, to]) => ({
    words: ['zremrangebyrank', String(from), String(to)] as const,
    leave: (scores: Scores) =>
      without(scores, ordered(scores).slice(from, to === -1 ? undefined : to + 1)),
  })),
  fc.tuple(score, score).map(([min, max]) => ({
    words: ['zremrangebyscore', String(min), `(${max}`] as const,
    leave: (scores: Scores) =>
      without(
        scores,
        [...scores].filter(([, s]) => s >= min && s < max),
      ),
  })),
);

function ask(store: Store, [name, ...args]: Words): unknown {
  const response = machine.query(store, { type: 'ask', key: 'z', words: [name, 'z', ...args] });
  if (response.type !== 'value' || response.value === null)
    throw new Error(JSON.stringify(response));
  return JSON.parse(response.value);
}

function run(all: readonly Step[]): readonly [store: Store, scores: Scores] {
  let store: Store = machine.init;
  let scores: Scores = new Map();
  for (const { words, leave } of all) {
    const [name, ...args] = words;
    store = machine.execute(store, { type: 'call', key: 'z', words: [name, 'z', ...args] }).value;
    scores = leave(scores);
  }
  return [store, scores];
}

const pairsOf = (members: readonly (readonly [string, number])[]): unknown => ({
  pairs: members.flatMap(([name, s]) => [name, { double: String(s) }]),
});

describe('a sorted set', () => {
  it('after random changes to a sorted set, ZRANGE, ZRANK, ZSCORE and ZCOUNT agree with a plain sorted array', () => {
    fc.assert(
      fc.property(fc.array(steps, { maxLength: 40 }), score, score, (all, min, max) => {
        const [store, scores] = run(all);
        const members = ordered(scores);
        expect(ask(store, ['zrange', '0', '-1', 'withscores'])).toEqual(pairsOf(members));
        expect(ask(store, ['zrange', '0', '-1', 'rev', 'withscores'])).toEqual(
          pairsOf(members.toReversed()),
        );
        expect(members.map(([name]) => ask(store, ['zrank', name]))).toEqual(
          members.map((_, n) => n),
        );
        expect(members.map(([name]) => ask(store, ['zscore', name]))).toEqual(
          members.map(([, s]) => ({ double: String(s) })),
        );
        const between = members.filter(([, s]) => s >= min && s <= max);
        expect(ask(store, ['zcount', String(min), String(max)])).toBe(between.length);
        expect(
          ask(store, ['zrangebyscore', String(min), String(max), 'withscores', 'limit', '1', '3']),
        ).toEqual(pairsOf(between.slice(1, 4)));
        // An empty sorted set is deleted.
        expect(store.has('z')).toBe(members.length > 0);
      }),
    );
  });

  it('a sorted set survives save and load, including infinite and tiny scores', () => {
    fc.assert(
      fc.property(fc.array(steps, { maxLength: 20 }), (all) => {
        const [store] = run([
          ...all,
          {
            words: ['zadd', 'inf', 'a', '-inf', 'b', '0.1', 'c', '-0', 'd', '5e-324', 'e'],
            leave: (s) => s,
          },
        ]);
        const loaded = load(JSON.parse(JSON.stringify([...save(store)])));
        if (loaded === undefined) throw new Error('it is not read again');
        const whole: Words = ['zrange', '0', '-1', 'withscores'];
        expect(ask(loaded, whole)).toEqual(ask(store, whole));
        expect([...save(loaded)]).toEqual([...save(store)]);
      }),
    );
  });
});
