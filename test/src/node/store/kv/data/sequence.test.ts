import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  concat,
  countWhile,
  itemAt,
  itemsOf,
  lengthOf,
  replaced,
  type Sequence,
  sequenceOf,
  slice,
  split,
  withItem,
  without,
} from '../../../../../../src/node/store/kv/data/sequence.ts';

function depthOf(s: Sequence<unknown>): number {
  return s === undefined ? 0 : 1 + Math.max(depthOf(s.before), depthOf(s.after));
}

/** A change applied to both a sequence and an array. */
type Step = (
  s: Sequence<number>,
  a: readonly number[],
) => readonly [Sequence<number>, readonly number[]];

const place = fc.nat(1000);
const within = (n: number, length: number): number => n % (length + 1);

const steps = fc.oneof(
  fc.tuple(place, fc.nat()).map(
    ([n, x]): Step =>
      (s, a) => {
        const at = within(n, a.length);
        return [withItem(s, at, x), a.toSpliced(at, 0, x)];
      },
  ),
  fc.tuple(place, place).map(
    ([n, m]): Step =>
      (s, a) => {
        const from = within(n, a.length);
        const to = within(m, a.length);
        return [without(s, from, to), from < to ? a.toSpliced(from, to - from) : a];
      },
  ),
  fc.tuple(place, place).map(
    ([n, m]): Step =>
      (s, a) => {
        const from = within(n, a.length);
        const to = within(m, a.length);
        return [concat(slice(s, from, to), s), [...a.slice(from, to), ...a]];
      },
  ),
  fc.tuple(place, fc.nat()).map(
    ([n, x]): Step =>
      (s, a) => {
        if (a.length === 0) return [s, a];
        const at = n % a.length;
        return [replaced(s, at, x), a.with(at, x)];
      },
  ),
  fc.array(fc.nat(), { maxLength: 100 }).map(
    (more): Step =>
      (s, a) => [concat(s, sequenceOf(more)), [...a, ...more]],
  ),
);

describe('a sequence', () => {
  it('the tree-based list holds the same items as a plain array after the same random edits', () => {
    fc.assert(
      fc.property(fc.array(steps, { maxLength: 60, size: 'max' }), place, (all, n) => {
        let s: Sequence<number>;
        let a: readonly number[] = [];
        for (const step of all) {
          [s, a] = step(s, a.slice(0, 5000));
          s = slice(s, 0, 5000);
          expect([...itemsOf(s)]).toEqual(a.slice(0, 5000));
          a = a.slice(0, 5000);
          // Each subtree has at most 71% of its parent's weight.
          expect(depthOf(s)).toBeLessThanOrEqual(Math.log(a.length + 1) / Math.log(1 / 0.71) + 1);
        }
        const at = within(n, a.length);
        expect([itemAt(s, at), lengthOf(s)]).toEqual([a[at], a.length]);
        expect([...itemsOf(s, at)]).toEqual(a.slice(at));
        expect([...itemsOf(s, at, true)]).toEqual(a.slice(0, at + 1).toReversed());
        expect(split(s, at).map((part) => [...itemsOf(part)])).toEqual([
          a.slice(0, at),
          a.slice(at),
        ]);
      }),
      { numRuns: 200 },
    );
  });

  it('countWhile returns the length of the prefix that satisfies a predicate', () => {
    const s = sequenceOf(Array.from({ length: 100 }, (_, n) => 2 * n));
    expect([-1, 0, 1, 50, 198, 500].map((least) => countWhile(s, (x) => x < least))).toEqual([
      0, 0, 1, 25, 99, 100,
    ]);
  });
});
