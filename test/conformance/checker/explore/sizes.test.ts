/**
 * Models on both sides of the real thresholds, in every mode. The oracle's tests cross the same
 * thresholds at low values.
 */
import { describe, expect, it } from 'vitest';
import { simulateModel } from '../../../../conformance/checker/explore/simulate.ts';
import {
  initialStatesOf,
  initUpTo,
  permutationsOf,
  successorsOf,
  withProgram,
} from '../../../../conformance/checker/index.ts';
import { type CheckResult, checkModel } from '../../../../conformance/checker/published.ts';
import { loaded } from '../../engines/embedded/support.ts';

const HEAD = 'EXTENDS Integers, Sequences, FiniteSets, TLC, SequencesExt';
const CFG = 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n';

const SEARCHES: readonly (readonly [
  string,
  (body: string, cfg: string, maxStates?: number) => CheckResult,
])[] = [
  [
    'one thread',
    (body, cfg, maxStates = Infinity) => checkModel(loaded(body, cfg).model, { maxStates }),
  ],
  [
    'shared memory',
    (body, cfg, maxStates = Infinity) =>
      loaded(body, cfg).run({ workers: 1, memory: 1, maxStates }),
  ],
];

/** Three steps mark the last three elements of a sequence, which is alone or inside a record. */
function marking(n: number): string {
  return String.raw`${HEAD}
VARIABLES row, box
Init == row = [i \in 1..${n} |-> 0] /\ box = [count |-> 0, row |-> [i \in 1..${n} |-> i]]
Next == /\ box.count < 3
        /\ row' = [row EXCEPT ![Len(row) - box.count] = 1]
        /\ box' = [box EXCEPT !.count = @ + 1, !.row[Len(box.row) - 1] = 0]
Whole == Len(row) = ${n} /\ SetToSeq(DOMAIN row) = [i \in 1..${n} |-> i] /\ box.row[${n} - 2] = ${n} - 2
Unmarked == row[${n} - 2] = 0`;
}

describe.each([64, 65, 1024, 1025, 4097])('a sequence of %i elements', (n) => {
  const cfg = `${CFG}INVARIANTS Whole Unmarked`;
  const violated = { verdict: 'safety', property: 'Unmarked', trace: { states: { length: 4 } } };

  it.each(SEARCHES)(
    'a state with a very long sequence loses no elements during a search (search mode: %s)',
    (_, search) => {
      expect(search(marking(n), cfg)).toMatchObject(violated);
    },
  );

  it('a variable that holds a very long sequence loses no elements during a random simulation', () => {
    expect(
      simulateModel(loaded(marking(n), cfg).model, { runs: 1, depth: 5, seed: 1 }),
    ).toMatchObject(violated);
    const { model } = loaded(marking(n), cfg);
    const [row = 0] = withProgram(
      model,
      (program) => successorsOf(program, initialStatesOf(program)[0] ?? [])[0]?.values ?? [],
    );
    expect(model.heap.toText(row)).toBe(`<<${'0, '.repeat(n - 1)}1>>`);
  });
});

it('a search with two threads finds an invariant violation in a model whose states hold sequences of 2,000 elements', () => {
  expect(
    loaded(marking(2000), `${CFG}INVARIANTS Whole Unmarked`).run({ workers: 2 }),
  ).toMatchObject({ property: 'Unmarked', depth: 4 });
});

it.each([
  ['DOMAIN', String.raw`x' = DOMAIN [i \in x |-> 0]`, '1..1025'],
  ['a branch of IF', String.raw`x' = IF x = {} THEN {} ELSE 1..1025`, '1..1025'],
  ['the parameter of an action', 'Set(1..1025)', '1..1025'],
  ['the parameter of an action, with few elements', 'Set(SUBSET {1})', '{{}, {1}}'],
])(
  'two states that hold equal sets count as one state, however each set was computed (the set comes from %s)',
  (_, next, set) => {
    const body = `${HEAD}\nVARIABLE x\nSet(S) == x' = S\nInit == x = ${set}\nNext == ${next}`;
    expect(checkModel(loaded(body, CFG).model)).toMatchObject({ verdict: 'ok', distinct: 1 });
  },
);

describe.each(SEARCHES)('with %s', (_, search) => {
  it('integers behave the same below and above 2^30, where their representation changes', () => {
    const body = String.raw`${HEAD}
VARIABLE f
Range30 == 1073741822..1073741825
Init == f = [i \in Range30 |-> {}]
Next == \E i \in Range30 : f' = [f EXCEPT ![i] = @ \cup {<<-i>>}]
Inv == \A i \in DOMAIN f : f[i] \subseteq {<<0 - i>>} /\ i \in Range30`;
    expect(search(body, `${CFG}INVARIANT Inv`)).toMatchObject({
      verdict: 'ok',
      distinct: 16,
      generated: 65,
    });
  });

  it('a search with maxStates stops as soon as it exceeds that limit, even while it is still enumerating 2^18 initial states', () => {
    const body = `${HEAD}\nVARIABLE x\nInit == x \\in [1..18 -> BOOLEAN]\nNext == UNCHANGED x`;
    for (const limit of [5, 2000])
      expect(search(body, CFG, limit)).toMatchObject({
        verdict: 'incomplete',
        distinct: limit + 1,
        depth: 1,
      });
  });

  it('a search limited to 50 states stops partway through the 300,000 successors of a single state', () => {
    const body = `${HEAD}\nVARIABLE x\nInit == x = 0\nNext == x = 0 /\\ x' \\in 1..300000`;
    expect(search(body, CFG, 50)).toMatchObject({ verdict: 'incomplete', distinct: 52, depth: 2 });
  });

  it('a search limited to 5 states counts as exhaustive if the model has exactly 5 states', () => {
    const body = `${HEAD}\nVARIABLE x\nInit == x \\in 1..5\nNext == UNCHANGED x`;
    expect(search(body, CFG, 5)).toMatchObject({ verdict: 'ok', complete: true });
  });
});

it('a search that keeps its states on disk returns all 3,001 states of a long counterexample', () => {
  const body = String.raw`${HEAD}
VARIABLES n, pair
Init == n = 0 /\ pair = <<0, 0>>
Next == n' = n + 1 /\ pair' = IF n = 2600 THEN <<>> ELSE pair
Inv == n < 3000`;
  const result = loaded(body, `${CFG}INVARIANT Inv`).run({ workers: 1, memory: 1 });
  expect(result).toMatchObject({ verdict: 'safety', trace: { states: { length: 3001 } } });
});

it('enumerating 30,000 initial states with a limit of 10 stops early and reports that the limit was exceeded', () => {
  const { model } = loaded(
    `${HEAD}\nVARIABLE x\nInit == \\E i \\in 0..59999 : x = i \\div 2\nNext == UNCHANGED x`,
    CFG,
  );
  const offered = (limit: number): readonly [boolean, number] => {
    let count = 0;
    const isOver = withProgram(model, (p) =>
      initUpTo(p, limit, { action: -1, steps: false, offer: () => ++count < 0, take: () => {} }),
    );
    return [isOver, count];
  };
  expect([offered(10), offered(30_000)]).toEqual([
    [true, 21],
    [false, 60_000],
  ]);
});

describe('symmetry', () => {
  const body = (symmetry: string): string => String.raw`${HEAD}
CONSTANTS A, B
VARIABLE on
Init == on = {}
Next == \E v \in (A \cup B) \ on : on' = on \cup {v}
Sym == ${symmetry}`;
  const cfg = (a: number, b: number): string => {
    const values = (prefix: string, n: number): string =>
      Array.from({ length: n }, (_, i) => `${prefix}${i}`).join(', ');
    return `${CFG}CONSTANTS A = {${values('a', a)}} B = {${values('b', b)}}\nSYMMETRY Sym`;
  };

  it.each([
    { symmetry: 'Permutations(A)', a: 7, b: 0, size: 5040, distinct: 8 },
    {
      symmetry: String.raw`Permutations(A) \cup Permutations(B)`,
      a: 5,
      b: 4,
      size: 120 * 24,
      distinct: 6 * 5,
    },
    // One rotation generates all four. There are six necklaces of four beads in two colours.
    {
      symmetry: String.raw`LET s == SetToSeq(A) IN {[v \in A |-> s[((CHOOSE i \in 1..4 : s[i] = v) % 4) + 1]]}`,
      a: 4,
      b: 0,
      size: 4,
      distinct: 6,
    },
  ])(
    'with a SYMMETRY group of $size permutations, the search counts each class of symmetric states once',
    ({ symmetry, a, b, size, distinct }) => {
      const { model } = loaded(body(symmetry), cfg(a, b));
      expect(permutationsOf(model)).toHaveLength(size - 1);
      expect(checkModel(model)).toMatchObject({ verdict: 'ok', distinct });
    },
  );

  it('the checker rejects a symmetry set that is too large to enumerate', () => {
    expect(() => checkModel(loaded(body('Permutations(A)'), cfg(12, 0)).model)).toThrow(
      /too large to list/,
    );
  });
});
