import { describe, expect, test } from 'vitest';
import { TlaError } from '../../../../conformance/checker/common/errors.ts';
import type { Id } from '../../../../conformance/checker/values/heap.ts';
import { Heap } from '../../../../conformance/checker/values/heap.ts';
import { fnOf, messageOf, recOf, seqOf, setOf } from './support.ts';

function productOf(h: Heap, ...sets: Id[]): Id {
  const mark = h.begin();
  for (const set of sets) h.push(set);
  return h.prod(mark);
}

/** Operations that are errors in TLC too, each with the engine's message. */
const cases: readonly [string, (h: Heap) => unknown][] = [
  ['Cannot compare 1 with "a"', (h) => h.eq(h.int(1), h.str('a'))],
  ['Cannot compare "a" with 1', (h) => h.eq(h.str('a'), h.int(1))],
  ['Cannot compare TRUE with 1', (h) => h.eq(2, h.int(1))],
  ['Cannot compare {1} with 1', (h) => h.eq(setOf(h, h.int(1)), h.int(1))],
  ['Cannot compare {} with Nat', (h) => h.eq(h.emptySet, h.nat)],
  [
    'Cannot compare [a |-> 1] with <<1>>',
    (h) => h.eq(recOf(h, { a: h.int(1) }), seqOf(h, h.int(1))),
  ],
  ['Cannot compare <<1>> with {}', (h) => h.eq(seqOf(h, h.int(1)), h.emptySet)],
  [
    'Cannot compare 1 with "b"',
    (h) => h.eq(seqOf(h, h.int(5), h.int(1)), seqOf(h, h.int(5), h.str('b'))),
  ],
  ['Cannot compare 1 with "b"', (h) => h.eq(setOf(h, h.int(1)), setOf(h, h.str('b')))],
  ['Cannot compare "a" with 1', (h) => h.eq(seqOf(h, h.int(1)), recOf(h, { a: h.int(1) }))],
  ['Cannot compare 1 with "a"', (h) => h.cmp(h.int(1), h.str('a'))],
  ['Cannot compare "a" with 1', (h) => setOf(h, h.int(1), h.str('a'))],
  ['Cannot compare TRUE with 1', (h) => h.cmp(2, h.int(1))],
  ['Cannot compare {1} with 1', (h) => h.cmp(setOf(h, h.int(1)), h.int(1))],
  [
    'Cannot compare [a |-> 1] with <<1, 2>>',
    (h) => h.cmp(recOf(h, { a: h.int(1) }), seqOf(h, h.int(1), h.int(2))),
  ],
  ['Cannot compare a_1 with b_1', (h) => h.cmp(h.model('a_1'), h.model('b_1'))],
  ['Cannot compare a_1 with b_1', (h) => h.eq(h.model('a_1'), h.model('b_1'))],
  ['Cannot compare 1 with a_1', (h) => h.eq(h.int(1), h.model('a_1'))],
  ['Cannot compare a_1 with 1', (h) => h.cmp(h.model('a_1'), h.int(1))],
  ['Cannot compare 1 with "x"', (h) => h.has(setOf(h, h.str('x')), h.int(1))],
  ['Cannot test whether "x" is in 1..2000', (h) => h.has(h.interval(1, 2000), h.str('x'))],
  ['Cannot test whether "x" is in Nat', (h) => h.has(h.nat, h.str('x'))],
  ['Cannot test whether 1 is in STRING', (h) => h.has(h.stringSet, h.int(1))],
  ['Cannot test whether 1 is in Seq(Nat)', (h) => h.has(h.seqSet(h.nat), h.int(1))],
  ['\\in needs a set on its right, not 5', (h) => h.has(h.int(5), h.int(1))],
  ['\\in needs a set on its right, not <<5>>', (h) => h.has(seqOf(h, h.int(5)), h.int(5))],
  [
    '\\in needs a set on its right, not [a |-> 1]',
    (h) => h.has(recOf(h, { a: h.int(1) }), h.int(1)),
  ],
  ['Cannot test whether 1 is in {{}, {1}}', (h) => h.has(h.subsetOf(h.interval(1, 1)), h.int(1))],
  [
    'Cannot test whether 1 is in [{1} -> Nat]',
    (h) => h.has(h.fcnSet(h.interval(1, 1), h.nat), h.int(1)),
  ],
  ['Cannot test whether a_1 is in Nat', (h) => h.has(h.nat, h.model('a_1'))],
  ['1 is not a function, so it cannot be applied', (h) => h.apply(h.int(1), h.int(1))],
  [
    '6 is outside the domain of (5 :> 1)',
    (h) => h.apply(fnOf(h, [[h.int(5), h.int(1)]]), h.int(6)),
  ],
  ['2 is outside the domain of <<1>>', (h) => h.apply(seqOf(h, h.int(1)), h.int(2))],
  [
    'The index of a sequence must be an integer, not "a"',
    (h) => h.apply(seqOf(h, h.int(1)), h.str('a')),
  ],
  ['"b" is outside the domain of [a |-> 1]', (h) => h.apply(recOf(h, { a: h.int(1) }), h.str('b'))],
  [
    'The field of a record must be a string, not 1',
    (h) => h.apply(recOf(h, { a: h.int(1) }), h.int(1)),
  ],
  ['The record [a |-> 1] has no field "b"', (h) => h.field(recOf(h, { a: h.int(1) }), h.str('b'))],
  ['1 is not a record, so it has no field "b"', (h) => h.field(h.int(1), h.str('b'))],
  ['EXCEPT needs a function, not 1', (h) => h.except(h.int(1), h.int(1), h.int(1))],
  ['Len needs a sequence as its argument, not 1', (h) => h.len(h.int(1))],
  ['Head needs a sequence that is not empty', (h) => h.head(h.emptySeq)],
  ['Tail needs a sequence that is not empty', (h) => h.tail(h.emptySeq)],
  ['Append needs a sequence, not 1', (h) => h.append(h.int(1), h.int(1))],
  ['SubSeq: the index 0 is outside <<1>>', (h) => h.subSeq(seqOf(h, h.int(1)), 0, 1)],
  ['@@ needs a function as its first argument, not 1', (h) => h.fnMerge(h.int(1), h.emptySeq)],
  ['Cardinality cannot count Nat', (h) => h.cardinality(h.nat)],
  ['Cardinality cannot count <<1>>', (h) => h.cardinality(seqOf(h, h.int(1)))],
  ['IsFiniteSet needs a set, not 1', (h) => h.isFiniteSet(h.int(1))],
  [
    'The left side of \\subseteq must be a set that can be listed, not Nat',
    (h) => h.subseteq(h.nat, h.intSet),
  ],
  [
    'Cannot list the elements of [{1} -> Nat], because Nat cannot be listed',
    (h) => h.norm(h.fcnSet(h.interval(1, 1), h.nat)),
  ],
  ['Cannot list the subsets of Nat', (h) => h.norm(h.subsetOf(h.nat))],
  ['UNION needs a set of sets, but one element is 1', (h) => h.bigUnion(setOf(h, h.int(1)))],
  ['Cannot compare the infinite sets Nat and STRING', (h) => h.eq(h.nat, h.stringSet)],
  ['Cannot compare a_1 with 1', (h) => h.has(setOf(h, h.int(1)), h.model('a_1'))],
  [
    'Cardinality cannot count ({1} \\X Nat)',
    (h) => h.cardinality(productOf(h, h.interval(1, 1), h.nat)),
  ],
  ['Overflow: 2147483648 is not a 32-bit integer', (h) => h.int(2 ** 31)],
];

describe('errors', () => {
  test.each(cases)(
    'an invalid operation on TLA+ values throws an evaluation error with the message "%s"',
    (message, run) => {
      const h = new Heap();
      expect(messageOf(() => run(h))).toBe(message);
      try {
        run(h);
      } catch (error) {
        expect(error).toBeInstanceOf(TlaError);
        expect(error).toMatchObject({ errorClass: 'evaluation' });
      }
    },
  );

  test('comparisons across types that TLC allows, such as an integer with a model value, give FALSE instead of an error', () => {
    const h = new Heap();
    const m = h.model('m');
    const mixed = setOf(h, h.int(1), m);
    expect(h.eq(h.int(1), m)).toBe(false);
    expect(h.has(mixed, h.int(2))).toBe(false);
    expect(h.has(setOf(h, h.int(1)), m)).toBe(false);
    expect(h.has(h.nat, m)).toBe(false);
    expect(h.eq(seqOf(h, h.int(1)), seqOf(h, h.str('a'), h.int(1)))).toBe(false);
    expect(h.eq(setOf(h, h.int(1)), h.emptySet)).toBe(false);
    expect(h.eq(seqOf(h, h.int(1), h.int(1)), seqOf(h, h.int(2), h.str('a')))).toBe(false);
    expect(h.eq(recOf(h, { a: h.int(1) }), recOf(h, { b: h.str('x') }))).toBe(false);
    expect(h.eq(recOf(h, { a: h.int(1) }), h.emptySeq)).toBe(false);
    expect(h.eq(h.model('a_1'), m)).toBe(false);
    expect(h.has(h.emptySet, h.str('x'))).toBe(false);
    expect(h.has(setOf(h, h.emptySet), setOf(h, h.str('x')))).toBe(false);
  });
});
