/**
 * Definitions that are given parts of an action, or of a specification, as arguments. The counts
 * are TLC's.
 */
import { expect, it } from 'vitest';
import { checkModel, loadModel } from '../../../../conformance/checker/published.ts';

function check(
  definitions: string,
  config: string,
): readonly [verdict: string, generated: number, distinct: number, depth: number] {
  const spec = {
    path: 'M.tla',
    text: `---- MODULE M ----\nEXTENDS Naturals\nVARIABLE n\nInit == n = 0\n${definitions}\n====\n`,
  };
  const { verdict, generated, distinct, depth } = checkModel(
    loadModel(spec, { path: 'M.cfg', text: config }, () => undefined),
  );
  return [verdict, generated, distinct, depth];
}

const behaviour = 'INIT Init\nNEXT Next\n';

it.each([
  [
    'a primed variable that is assigned and read',
    'Pick(next) == \\E k \\in 0..3 : next = k /\\ next # n',
    "Pick(n')",
    ['ok', 13, 4, 2],
  ],
  [
    'a forwarded primed variable',
    'Other(next) == next # n\nPick(next) == next \\in 0..3 /\\ Other(next)',
    "Pick(n')",
    ['ok', 13, 4, 2],
  ],
  ['two actions', 'Either(A, B) == A \\/ B', "Either(n' = 1 - n, n' = n)", ['ok', 5, 2, 2]],
] as const)(
  'passing a primed variable or an action to an operator gives the same state counts as in TLC (case: %s)',
  (_, definitions, next, expected) => {
    expect(check(`${definitions}\nNext == ${next}`, behaviour)).toEqual(expected);
  },
);

it('the checker finds the next-state relation when a specification passes it as an argument', () => {
  const always = "Next == n' = 1 - n\nAlways(F) == F\n";
  expect(check(`${always}Spec == Init /\\ Always([][Next]_n)`, 'SPECIFICATION Spec\n')).toEqual([
    'ok',
    3,
    2,
    2,
  ]);
  expect(
    check(`${always}Steps == [][Next]_n\nSpec == Init /\\ Always(Steps)`, 'SPECIFICATION Spec\n'),
  ).toEqual(['ok', 3, 2, 2]);
  const mixed = `${always}Both(F, x) == F /\\ x = 0\nSpec == Both([][Next]_n, n)`;
  expect(check(mixed, 'SPECIFICATION Spec\n')).toEqual(['ok', 3, 2, 2]);
});

it('a RECURSIVE operator accepts a LAMBDA that reads the state', () => {
  const over = `RECURSIVE Over(_, _, _)
Over(op(_, _), v, S) == IF S = {} THEN v ELSE LET x == CHOOSE x \\in S : TRUE IN Over(op, op(v, x), S \\ {x})
Next == n < 40 /\\ n' = Over(LAMBDA a, b : a + b + n, n, {1, 2})
Past(m) == Over(LAMBDA a, b : a + b + m, 0, {1, 2}) > m
Inv == Past(n)
Grows == [][Past(n')]_n
`;
  expect(check(over, `${behaviour}INVARIANT Inv\nPROPERTY Grows\nCHECK_DEADLOCK FALSE\n`)).toEqual([
    'ok',
    5,
    5,
    5,
  ]);
});

it('ENABLED works on an action that is passed as an argument', () => {
  const can = "Can(A) == ENABLED A\nNext == n' = (n + 1) % 3\nStep == n < 2 /\\ n' = n + 1\n";
  const config = `${behaviour}INVARIANT Inv\n`;
  expect(check(`${can}Inv == Can(n' = 1) /\\ (Can(Step) <=> n < 2)`, config)).toEqual([
    'ok',
    4,
    3,
    3,
  ]);
  // TLC does not find the variable of the instance here.
  const instance = `---- MODULE Cell ----\nVARIABLE cell\nCan(A) == ENABLED (A /\\ cell' # 1)\n====\nC == INSTANCE Cell WITH cell <- n\n`;
  expect(check(`${instance}${can}Inv == C!Can(Step)`, config)).toEqual(['safety', 1, 1, 1]);
});

it('a parameterized instance accepts operators as arguments', () => {
  const inner = String.raw`---- MODULE Inner ----
EXTENDS Naturals
CONSTANT F(_), c
VARIABLE v
Twice(a) == F(F(a)) + c
Fold[i \in 0..5] == IF i = 0 THEN c ELSE F(Fold[i - 1])
RECURSIVE Iter(_, _)
Iter(i, a) == IF i = 0 THEN a ELSE Iter(i - 1, F(a))
Apply(Op(_), a) == Op(a)
Both(a) == Apply(Twice, a)
Step == v < 9 /\ v' = F(v)
====
I(G(_), k) == INSTANCE Inner WITH F <- G, c <- k, v <- n
Inc(a) == a + 1
Outer(H(_), a) == I(H, a)!Twice(a)
Next == I(LAMBDA a : a + 2, 0)!Step \/ I(Inc, 0)!Step
`;
  const holds = String.raw`I(Inc, 2)!Twice(3) = 7 /\ I(Inc, 4)!Fold[3] = 7 /\ I(Inc, 1)!Iter(4, n) = n + 4 /\ I(LAMBDA z : z + 1, 1)!Both(n) = n + 3 /\ Outer(Inc, 2) = 6`;
  const config = `${behaviour}INVARIANT Inv\nCHECK_DEADLOCK FALSE\n`;
  expect(check(`${inner}Inv == ${holds}`, config)).toEqual(['ok', 19, 11, 6]);
  expect(check(`${inner}Inv == ~(${holds})`, config)[0]).toBe('safety');
});
