/**
 * Lazy evaluation of infinite values and self-referential functions. The expected results come from
 * TLC.
 */
import { describe, expect, it } from 'vitest';
import {
  type CheckResult,
  checkModel,
  loadModel,
} from '../../../../conformance/checker/published.ts';

function check(body: string, cfg = 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n'): CheckResult {
  const text = `---- MODULE M ----\nEXTENDS Integers, Sequences, FiniteSets, TLC, TLCExt\n${body}\n====\n`;
  return checkModel(
    loadModel({ path: 'M.tla', text }, { path: 'M.cfg', text: cfg }, () => undefined),
  );
}

const VALUES = String.raw`VARIABLE x
Numbers == [next |-> [i \in Int |-> i + 1], even |-> {n \in Nat : n % 2 = 0}, all |-> Nat]
Above == [k \in 0..3 |-> {n \in Nat : n > k}]
Pair == <<Nat, [i \in Nat |-> <<i>>]>>
Up[i \in 0..4] == [j \in Nat |-> IF i = 0 THEN j ELSE Up[i - 1][j + 1]]
Factorial[n \in Nat] == IF n = 0 THEN 1 ELSE n * Factorial[n - 1]
Functions == [factorial |-> Factorial, up |-> Up]
Init == x = 0
Next == /\ x < 6
        /\ x' \in {Numbers.next[x], Numbers.next[x] + 1}
        /\ x' \in Above[0]
        /\ \E S \in {Nat, Int} : x' \in S
`;

const holds: readonly string[] = [
  String.raw`x \in Numbers.all /\ (x \in Numbers.even) = (x % 2 = 0) /\ DOMAIN Numbers.next = Int`,
  String.raw`x \in Pair[1] /\ Pair[2][x] = <<x>> /\ Len(Pair) = 2`,
  'Up[4][x] = x + 4 /\\ Functions.up[2][x] = x + 2 /\\ Functions.factorial[5] = 120',
  '[Numbers EXCEPT !.next[x] = 100].next[x] = 100 /\\ [Numbers EXCEPT !.all = {x}].all = {x}',
  String.raw`Nat \in {Nat, Int} /\ (CHOOSE S \in {Nat, Int} : -1 \in S) = Int /\ {<<S, 1>> : S \in {Nat}} = {<<Nat, 1>>}`,
  String.raw`Append(<<x>>, Nat)[2] = Nat /\ (1 :> Nat)[1] = Nat /\ [S \in {Nat} |-> x][Nat] = x`,
];

describe('values that cannot be listed', () => {
  it.each(holds)(
    'an invariant evaluates correctly when a value contains a set that cannot be enumerated: %s',
    (invariant) => {
      const cfg = 'INIT Init\nNEXT Next\nINVARIANT Inv\nCHECK_DEADLOCK FALSE\n';
      expect(check(`${VALUES}Inv == ${invariant}`, cfg)).toMatchObject({
        verdict: 'ok',
        generated: 13,
        distinct: 8,
        depth: 5,
      });
      expect(check(`${VALUES}Inv == x < 3 \\/ ~(${invariant})`, cfg)).toMatchObject({
        verdict: 'safety',
      });
    },
  );

  it.each([
    ["y' = Nat", 'A state cannot contain Nat'],
    ["y' = [a |-> Nat, b |-> 1]", 'A state cannot contain Nat'],
    ["y' = {<<Int, 1>>}", 'A state cannot contain Int'],
    ["y' = SUBSET SUBSET (1..40)", 'has too many elements to count'],
  ])(
    'assigning an infinite or huge set to a variable is an evaluation error: %s',
    (action, message) => {
      const states = `VARIABLES x, y\nInit == x = 0 /\\ y = {}\nNext == x' = x + 1 /\\ ${action}`;
      const r = check(states);
      expect(r).toMatchObject({ verdict: 'error', generated: 2, distinct: 1, depth: 1 });
      expect(r.message).toContain(message);
      expect(check(`${states} /\\ x' > 1`)).toMatchObject({
        verdict: 'ok',
        generated: 1,
        distinct: 1,
      });
    },
  );

  it('an infinite set in an initial state is an error', () => {
    expect(check("VARIABLE x\nInit == x = <<Nat>>\nNext == x' = x")).toMatchObject({
      verdict: 'error',
      generated: 1,
      distinct: 0,
    });
  });
});

describe('a function whose values are functions', () => {
  it('a recursive definition f[i] == [j \\in S |-> ...] may read f[i][j - 1] while f[i] is being computed', () => {
    const r = check(
      String.raw`VARIABLE x
Sum[i \in 0..6] == [j \in 0..6 |-> IF j = 0 THEN i ELSE Sum[i][j - 1] + 1]
Both[i, j \in 0..3] == [k \in 0..3 |-> IF k = 0 THEN i + j + x ELSE Both[i, j][k - 1] * 2]
Init == x = 0
Next == x < 6 /\ x' = Sum[x][1]
Inv == Sum[x][6 - x] = 6 /\ Both[1, 2][3] = 24 + 8 * x`,
      'INIT Init\nNEXT Next\nINVARIANT Inv\nCHECK_DEADLOCK FALSE\n',
    );
    expect(r).toMatchObject({ verdict: 'ok', distinct: 7, generated: 7 });
  });
});

it("an action that assigns x' but leaves y' unassigned ends the model check with an error", () => {
  const r = check(
    "VARIABLES x, y\nInit == x = 0 /\\ y \\in 0..1\nNext == \\/ x = 0 /\\ x' = 1\n        \\/ x' = 2 /\\ y' = 2",
  );
  expect(r).toMatchObject({ verdict: 'error', generated: 3, distinct: 2 });
});

it('TLCCache(expression, key) evaluates the expression only once for each key', () => {
  const r = check(
    String.raw`ASSUME TLCSet(1, 0)
Count(v) == CASE TLCSet(1, TLCGet(1) + 1) -> v
Kept(n) == TLCCache(Count({n, 5}), n)
VARIABLE x
Init == x = 0
Next == x < 5 /\ x' = x + Cardinality(Kept(1)) - 1 /\ 5 \in Kept(2) /\ 1 \notin Kept(2)
Inv == TLCGet(1) <= 2 /\ (x < 1 \/ TLCGet(1) = 2)`,
    'INIT Init\nNEXT Next\nINVARIANT Inv\nCHECK_DEADLOCK FALSE\n',
  );
  expect(r).toMatchObject({ verdict: 'ok', distinct: 6 });
});

it('with Op <- MyOp in the configuration, a call of Op inside MyOp becomes a recursive call', () => {
  const spec = `VARIABLE x
Down(n) == n
Init == x = 0
Next == x < Down(5) /\\ x' = x + 1
MyDown(n) == IF n > 3 THEN Down(n - 1) ELSE n
MyNext == Next /\\ x < 9`;
  const cfg = 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n';
  expect(check(spec, `${cfg}CONSTANT Down <- MyDown\n`)).toMatchObject({
    verdict: 'ok',
    distinct: 4,
  });
  const endless = check(spec, `${cfg}CONSTANT Next <- MyNext\n`);
  expect(endless).toMatchObject({ verdict: 'error', generated: 1 });
  expect(endless.message).toContain('nested too deeply');
});

it('a temporal formula in an action is an error only if it is evaluated', () => {
  const spec = (first: string): string =>
    `VARIABLE x\nInit == x = 0 /\\ ${first}\nNext == [][x' = x]_x`;
  expect(check(spec('FALSE'))).toMatchObject({ verdict: 'ok', generated: 0 });
  expect(check(spec('TRUE')).message).toContain('A temporal formula ([]A)');
});
