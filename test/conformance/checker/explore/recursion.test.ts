/** RECURSIVE operators that assign primed variables. The expected counts come from TLC. */
import { expect, it } from 'vitest';
import { checkModel, loadModel } from '../../../../conformance/checker/published.ts';

const cases: readonly (readonly [
  what: string,
  body: string,
  generated: number,
  distinct: number,
])[] = [
  [
    'is called before and after variables have a value',
    String.raw`Init == x = 0 /\ y = 0 /\ z = 0
RECURSIVE Go(_)
Go(n) == IF n > 2 THEN UNCHANGED x ELSE \/ Go(n + 1) \/ (x' = n /\ y' = n)
Next == Go(0) /\ (y' = y \/ y' = z) /\ z' \in 0..1`,
    65,
    8,
  ],
  [
    'is defined in a LET or assigns initial values',
    String.raw`RECURSIVE Start(_)
Start(n) == IF n = 0 THEN x = 0 /\ y \in 0..1 ELSE \/ Start(n - 1) \/ (x = n /\ y = n)
Init == Start(2) /\ z = 0
Next == LET RECURSIVE Up(_, _)
            Up(n, s) == IF n = 0 THEN x' = s ELSE \E k \in 0..1 : Up(n - 1, (s + k) % 4)
        IN Up(2, x) /\ y' = y /\ z' = x'`,
    60,
    14,
  ],
  [
    'is mutually recursive',
    String.raw`Init == x = 0 /\ y = 0 /\ z = 0
RECURSIVE A(_)
RECURSIVE B(_)
A(n) == IF n = 0 THEN x' = (x + 1) % 3 ELSE B(n - 1) /\ y' \in 0..1
B(n) == IF n = 0 THEN z' = 1 ELSE \/ A(n - 1) \/ z' = 0
Next == \E n \in 0..3 : A(n) /\ (x' = x \/ x' = 0 \/ x' = 1) /\ (y' = y \/ y' = 1) /\ (z' = z \/ z' = 1)`,
    141,
    8,
  ],
  [
    'assigns only through mutual recursion',
    String.raw`Init == x = 0 /\ y = 0 /\ z = 0
RECURSIVE Up(_), Down(_)
Up(n) == IF n > 0 THEN x < 2 /\ Down(n - 1) ELSE x' = x + 1
Down(n) == x # 3 /\ Up(n)
Next == Up(1) /\ UNCHANGED <<y, z>>`,
    3,
    3,
  ],
  [
    'leaves some assignments to later conjuncts',
    String.raw`Init == x = 0 /\ y = 0 /\ z = 0
RECURSIVE Twice(_)
Twice(n) == IF n = 0 THEN TRUE ELSE Twice(n - 1) /\ (IF n = 1 THEN x' = (x + 1) % 3 ELSE IF n = 2 THEN y' \in {x, x'} ELSE z' = y')
Next == Twice(3)`,
    13,
    6,
  ],
  [
    'contains another recursive action',
    String.raw`Init == x = 0 /\ y = 0 /\ z = 0
RECURSIVE Go(_)
Go(n) == LET RECURSIVE Up(_)
             Up(k) == IF k = 0 THEN TRUE ELSE Up(k - 1) /\ (IF k = 1 THEN x' \in {n, 0} ELSE Up(k - 2) /\ y' = k)
         IN IF n = 0 THEN Up(1) ELSE (\/ Up(2) /\ Go(n - 1)
                                      \/ Up(1)
                                      \/ Go(n - 1) /\ z' = n)
Next == Go(2) /\ (y' = y \/ y' = 1) /\ z' = (z + 1) % 3`,
    73,
    14,
  ],
  [
    'is given an action, and passes it on',
    String.raw`Init == x = 0 /\ y = 0 /\ z = 0
RECURSIVE Later(_, _)
Later(n, A) == IF n = 0 THEN A ELSE Later(n - 1, A)
RECURSIVE Or(_, _)
Or(S, A) == IF S = {} THEN A ELSE \E s \in S : (x' = s /\ y' = 0) \/ Or(S \ {s}, A)
Next == /\ \/ \E k \in 1..2 : Later(k, x < 3 /\ x' = x + k /\ y' = y)
           \/ y < 2 /\ Later(1, y' = y + 1) /\ x' = x
           \/ Or({7, 8}, x = 8 /\ x' = 1 /\ y' = 2)
        /\ UNCHANGED z`,
    123,
    21,
  ],
  [
    'is given the variable that it assigns first',
    String.raw`RECURSIVE Start(_, _, _)
Start(v, b, n) == IF n = 0 THEN v = b ELSE Start(v, b, n - 1) \/ (n = 1 /\ v \in {3, b})
RECURSIVE Swap(_, _, _)
Swap(v, w, n) == IF n = 0 THEN v \in 0..1 /\ w = 5 ELSE Swap(w, v, n - 1) \/ (n = 2 /\ v = 7 /\ w = 8)
Init == Start(x, 0, 2) /\ Swap(y, z, 3)
Next == x < 5 /\ x' = x + 1 /\ UNCHANGED <<y, z>>`,
    24,
    18,
  ],
];

it.each(cases)(
  'a RECURSIVE action gives the same state counts as in TLC (the action %s)',
  (_, body, generated, distinct) => {
    const text = `---- MODULE M ----\nEXTENDS Naturals\nVARIABLES x, y, z\n${body}\n====\n`;
    const cfg = 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n';
    const model = loadModel({ path: 'M.tla', text }, { path: 'M.cfg', text: cfg }, () => undefined);
    expect(checkModel(model)).toMatchObject({ verdict: 'ok', generated, distinct });
  },
);

it('the checker handles 40 mutually recursive definitions without exponential work', () => {
  const count = 40;
  const names = Array.from({ length: count }, (_, i) => `F${i}`);
  const bodies = names.map(
    (name, i) =>
      `${name}(n) == IF n = 0 THEN ${i} ELSE F${(i + 1) % count}(n - 1) + F${(i + 2) % count}(0)`,
  );
  const declared = `RECURSIVE ${names.map((name) => `${name}(_)`).join(', ')}`;
  const text = `---- MODULE M ----\nEXTENDS Naturals\n${declared}\n${bodies.join('\n')}\nASSUME F0(3) = 12\n====\n`;
  expect(
    checkModel(loadModel({ path: 'M.tla', text }, { path: 'M.cfg', text: '' }, () => undefined))
      .verdict,
  ).toBe('ok');
});
