import fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  countExpired,
  type Expiries,
  firstExpiry,
  withExpiry,
  withoutExpired,
  withoutExpiry,
} from '../../../../../../src/node/store/kv/data/expiry.ts';
import '../../../../../seed.ts';
import { seeded } from './keys.ts';

type Pair = readonly [due: number, hash: number];

it.each([
  [1e9, 2 ** 32],
  [3, 2 ** 32],
  [5, 4],
])(
  'the index of key expiry times agrees with a sorted list after random changes (%i distinct times, %i key hashes)',
  (times, hashes) => {
    const check = (seed: number): void => {
      const below = seeded(seed);
      const pairs: Pair[] = [];
      const kept: [Expiries, readonly Pair[]][] = [];
      let index: Expiries;
      for (let step = 0; step < 4000 || pairs.length > 0; step++) {
        const [gone] =
          step >= 4000 || (step > 2000 && below(3) === 0)
            ? pairs.splice(below(pairs.length), 1)
            : [];
        if (gone === undefined) {
          const pair: Pair = [1.8e12 + below(times), below(hashes)];
          pairs.push(pair);
          index = withExpiry(index, ...pair, step < 2000);
        } else index = withoutExpiry(index, ...gone);
        if (step >= 2000 && step % 500 === 0)
          kept.push([index, pairs.toSorted((a, b) => a[0] - b[0] || a[1] - b[1])]);
      }
      expect(index).toBeUndefined();
      for (const [version, all] of kept) {
        const time = all[below(all.length)]?.[0] ?? 0;
        const expired = all.filter(([due]) => due <= time);
        expect([firstExpiry(version), countExpired(version, time)]).toEqual([
          all[0]?.[0] ?? Number.POSITIVE_INFINITY,
          expired.length,
        ]);
        for (const limit of [60, 1e9]) {
          const taken: Pair[] = [];
          const rest = withoutExpired(version, time, limit, (...pair) => taken.push(pair));
          expect(taken.join()).toBe(expired.slice(0, limit).join());
          expect([rest?.count ?? 0, countExpired(rest, time)]).toEqual([
            all.length - taken.length,
            expired.length - taken.length,
          ]);
        }
      }
    };
    fc.assert(fc.property(fc.nat(), check), { numRuns: 2, endOnFailure: true });
  },
);
