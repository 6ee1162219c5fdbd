/** Lists behave like arrays, whether they are stored as arrays or in chunks. */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  append,
  changedPlaces,
  finder,
  items,
  type List,
  replaced,
  spliced,
} from '../../../src/core/index.ts';

/** Items are objects, so that identity shows which are shared. */
interface Item {
  readonly n: number;
}

let made = 0;
function some(length: number): readonly Item[] {
  return Array.from({ length }, () => ({ n: made++ }));
}

/** A change to a list. */
type Change = readonly [kind: 'append' | 'splice' | 'replace', place: number, length: number];

const change: fc.Arbitrary<Change> = fc.tuple(
  fc.constantFrom('append', 'append', 'splice', 'replace'),
  fc.nat(2000),
  fc.oneof(fc.nat(3), fc.nat(700)),
);

function changed(
  list: List<Item>,
  [kind, place, length]: Change,
): readonly [List<Item>, readonly Item[]] {
  const before = items(list);
  const added = some(length);
  if (kind === 'splice') {
    // Mostly near the end, where logs are truncated.
    const n = Math.max(0, before.length - (place % 300));
    return [spliced(list, n, added), [...before.slice(0, n), ...added]];
  }
  const item = { n: made++ };
  if (kind === 'append' || before.length === 0) return [append(list, item), [...before, item]];
  return [replaced(list, place % before.length, item), before.with(place % before.length, item)];
}

/** Are these the same objects? */
function same<T>(a: readonly T[], b: readonly T[]): boolean {
  return a.length === b.length && a.every((item, n) => item === b[n]);
}

describe('a list', () => {
  it('the immutable list holds the same items as a plain array after the same random changes', () => {
    const isOdd = finder<Item>(({ n }) => n % 2 === 1);
    fc.assert(
      fc.property(
        fc.nat(1500),
        fc.array(change, { maxLength: 12 }),
        fc.nat(6000),
        fc.nat(6000),
        (length, changes, first, end) => {
          let list: List<Item> = some(length);
          for (const one of changes) {
            const before = items(list);
            const [next, expected] = changed(list, one);
            const places = [-1, 0, expected.length - 1, expected.length, first - 3000, end - 3000];
            const changedThere = changedPlaces(list, next);
            const odd = isOdd(next);
            expect({
              items: same(items(next), expected),
              length: next.length,
              at: places.map((n) => next.at(n)),
              slice: same(
                next.slice(first - 3000, end - 3000),
                expected.slice(first - 3000, end - 3000),
              ),
              changed: same(
                changedThere,
                [...expected.keys()].filter((n) => before[n] !== expected[n]),
              ),
              found: same(
                odd,
                [...expected.keys()].filter((n) => (expected[n]?.n ?? 0) % 2 === 1),
              ),
              before: same(items(list), before),
            }).toEqual({
              items: true,
              length: expected.length,
              at: places.map((n) => expected.at(n)),
              slice: true,
              changed: true,
              found: true,
              before: true,
            });
            list = next;
          }
        },
      ),
      { numRuns: 100 },
    );
  });

  it('a splice that changes nothing returns the same list', () => {
    const short = some(3);
    const long = append(some(2000), { n: 0 });
    for (const list of [short, long]) expect(spliced(list, list.length, [])).toBe(list);
  });

  it('two long lists with the same items are deeply equal, however they were built', () => {
    const all = some(100);
    expect(all.reduce<List<Item>>(append, [])).toStrictEqual(spliced([], 0, all));
  });

  it("appending to an immutable list of 100,000 items reuses the original's storage instead of copying all items", () => {
    const list = append(some(100_000), { n: 0 });
    const next = append(list, { n: 1 });
    expect('full' in list && 'full' in next && next.full === list.full).toBe(true);
  });
});
