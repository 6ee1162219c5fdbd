import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  countOf,
  entriesAt,
  entriesOf,
  find,
  type HashTable,
  hashAfter,
  hashOf,
  type Scanned,
  scanned,
  withEntries,
  withEntry,
  withoutEntry,
} from '../../../../../../src/node/store/kv/data/hash-table.ts';
import type { Entry, Weighed } from '../../../../../../src/node/store/kv/data/page.ts';
import '../../../../../seed.ts';
import { COLLIDING, seeded } from './keys.ts';

type Model = Map<string, Entry<Weighed>>;

/** The real hash, one with a few collisions, and one with more collisions than a page holds. */
const HASHES: readonly ((key: string) => number)[] = [
  hashOf,
  (key) => (hashOf(key) & 0xff80_0000) >>> 0,
  (key) => 2 ** 32 - 1 - (hashOf(key) % 20),
];

const sorted = (model: Model): readonly Entry<Weighed>[] =>
  [...model.values()].sort((a, b) => a.hash - b.hash || (a.key < b.key ? -1 : 1));
const weightOf = ({ key, value }: Entry<Weighed>): number =>
  5 + key.length + (typeof value === 'string' ? value.length : value.weight);

/**
 * Grows a table and shrinks it again. Returns some of its versions, each with the entries that it
 * must hold.
 */
function versions(
  seed: number,
  hash: (key: string) => number,
): readonly (readonly [HashTable<Weighed>, readonly Entry<Weighed>[]])[] {
  const below = seeded(seed);
  const entry = (): Entry<Weighed> => {
    const key = String(below(1000)).padEnd([0, 0, 0, 0, 0, 220, 221][below(7)] ?? 0, '\xff');
    const value =
      below(10) === 0
        ? { weight: below(100) }
        : String(below(100)).padEnd([0, 0, 100, 512, 513][below(5)] ?? 0, '\0');
    return { hash: hash(key), key, value };
  };
  const model: Model = new Map();
  const kept: [HashTable<Weighed>, readonly Entry<Weighed>[]][] = [];
  let table: HashTable<Weighed>;
  for (let step = 0; step < 1500; step++) {
    const one = entry();
    if (find(table, one.key, one.hash) !== model.get(one.key)?.value)
      throw new Error(`wrong value at step ${step}`);
    if (below(4) === 0) {
      table = withoutEntry(table, one.key, one.hash);
      model.delete(one.key);
    } else if (below(50) > 0) {
      table = withEntry(table, one.key, one.value, one.hash);
      model.set(one.key, one);
    } else {
      const batch = [one, ...Array.from({ length: below(40) }, entry), { ...one, value: 'newer' }];
      table = withEntries(table, batch);
      for (const added of batch) model.set(added.key, added);
    }
    if (step % 500 === 499) kept.push([table, sorted(model)]);
  }
  for (const { key, hash: own } of [...model.values()]) {
    table = withoutEntry(table, key, own);
    model.delete(key);
    if ([100, 3, 0].includes(model.size)) kept.push([table, sorted(model)]);
  }
  return kept;
}

describe('a hash table', () => {
  it.each(HASHES.map((hash, n) => [n, hash] as const))(
    'the immutable hash table agrees with a Map after random changes, and old versions stay unchanged (hash function %i)',
    (_, hash) => {
      const check = (seed: number): void => {
        for (const [table, entries] of versions(seed, hash)) {
          expect(JSON.stringify([...entriesOf(table)]) === JSON.stringify(entries)).toBe(true);
          expect([countOf(table), table?.weight ?? 0]).toEqual([
            entries.length,
            entries.reduce((sum, one) => sum + weightOf(one), 0),
          ]);

          const hashes = [...new Set(entries.map((one) => one.hash))];
          const start = seed % hashes.length;
          const from = hashes[start] ?? 0;
          for (const count of [0, 1, 63])
            expect(hashAfter(table, from, count)).toBe(hashes[(start + count) % hashes.length]);
          expect(entriesAt(table, from)).toEqual(entries.filter((one) => one.hash === from));

          const found: string[] = [];
          for (let next: number | undefined = 0; next !== undefined; ) {
            const step: Scanned = scanned(table, next, 7, 10_000, ({ key }) => [key]);
            found.push(...step.found);
            next = step.next;
          }
          expect(found).toEqual(entries.map(({ key }) => key));
        }
      };
      fc.assert(fc.property(fc.nat(), check), { numRuns: 2, endOnFailure: true });
    },
  );

  it('the hash table computes the same hashes for keys as earlier releases did', () => {
    expect(['', 'a', 'key:1\xff'].map(hashOf)).toEqual([447841614, 187539957, 1576449460]);
    for (const [a, b] of COLLIDING) expect(hashOf(a)).toBe(hashOf(b));
  });
});
