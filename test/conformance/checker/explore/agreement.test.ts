/**
 * Regression tests for disagreements with TLC. The expected verdicts, counts and output come from
 * TLC.
 */
import { describe, expect, it } from 'vitest';
import {
  type CheckResult,
  checkModel,
  loadModel,
  TlaError,
} from '../../../../conformance/checker/published.ts';

function check(
  body: string,
  cfg: string,
): { readonly result: CheckResult; readonly printed: readonly string[] } {
  const printed: string[] = [];
  const text = `---- MODULE M ----\n${body}\n====\n`;
  const model = loadModel({ path: 'M.tla', text }, { path: 'M.cfg', text: cfg }, () => undefined);
  const result = checkModel(model, { onPrint: (line) => printed.push(line) });
  return { result, printed };
}

describe('_POSSIBLE', () => {
  const CYCLE = `EXTENDS Naturals, TLC
VARIABLE x
Init == x = 0
Next == x' \\in {(x + 1) % 3, 0}
Low == x = 0
High == x = 2
Back == x' < x
Jump == x' = x + 2
Shown == PrintT(TLCGet("all:named"))`;

  it("the checker counts how often each predicate in the .cfg file's _POSSIBLE section is true", () => {
    const { result, printed } = check(
      CYCLE,
      'INIT Init\nNEXT Next\n_POSSIBLE Low High Back\nPOSTCONDITION Shown\n',
    );
    expect(result).toMatchObject({ verdict: 'ok', generated: 6, distinct: 3, depth: 3 });
    expect(printed).toEqual(['("s:_possible" :> <<[Low |-> 4, High |-> 1, Back |-> 2]>>)']);
  });

  it("a model check fails if a predicate in the configuration's _POSSIBLE section is never true", () => {
    const { result, printed } = check(CYCLE, 'INIT Init\nNEXT Next\n_POSSIBLE Low Jump\n');
    expect(result).toMatchObject({
      verdict: 'assumption',
      property: 'Jump',
      generated: 6,
      distinct: 3,
    });
    expect(printed).toEqual(['[Low |-> 4, Jump |-> 0]']);
  });
});

describe('temporal formulas built from operator arguments', () => {
  const COUNTER = `EXTENDS Naturals
VARIABLE x
Both(a, b) == a /\\ b
Id(a) == a
Call(F(_), a) == F(a)
Within(S) == x \\in S
Boxed(a) == [][a]_x
Steps(n) == [][x' = (x + 1) % n]_x
Spec == LET First(n) == x = n
            All(n) == First(0) /\\ Steps(n) /\\ WF_x(x' = (x + 1) % n)
        IN Call(Id, All(4))
Holds == Both(Call(Within, 0..3), Both([](x < 4), Steps(4)))
StartsLow == Call(Within, {1, 2})
Grows == Both([](x >= 0), Boxed(x' > x))
Low(n) == []Within(0..n)
Lower == LET All(n) == Low(n) IN All(2)
Returns == Call(Id, []<>(x = 0))
Stays == Both(Id(TRUE), Call(LAMBDA a: <>[](x = a), 3))
`;

  it.each([
    ['Holds', { verdict: 'ok', generated: 5, distinct: 4, depth: 4 }],
    ['StartsLow', { verdict: 'safety', generated: 1, distinct: 1 }],
    ['Grows', { verdict: 'safety', property: 'Boxed', generated: 5, distinct: 4 }],
    ['Lower', { verdict: 'safety', property: 'Low', generated: 4, distinct: 4 }],
    ['Returns', { verdict: 'ok', generated: 5, distinct: 4 }],
    ['Stays', { verdict: 'liveness', generated: 5, distinct: 4 }],
  ])(
    'a temporal property that is built by passing formulas to helper operators gets the same verdict as in TLC (property %s)',
    (property, expected) => {
      expect(check(COUNTER, `SPECIFICATION Spec\nPROPERTY ${property}\n`).result).toMatchObject(
        expected,
      );
    },
  );

  it('SPECIFICATION and PROPERTY accept a formula from a parameterized instance', () => {
    const body = `EXTENDS Naturals
VARIABLE x
---- MODULE Ring ----
VARIABLE size
Init == size > 1 /\\ x \\in 0..size - 1
Next == x' = (x + 1) % size
Spec == Init /\\ [][Next]_<<x, size>>
====
Of(size) == INSTANCE Ring
Spec == Of(3)!Spec`;
    expect(check(body, 'SPECIFICATION Spec\nPROPERTY Spec\n').result).toMatchObject({
      verdict: 'ok',
      generated: 6,
      distinct: 3,
      depth: 1,
    });
  });
});

describe('assignments through an argument, a function or a LET', () => {
  const MOVES = `EXTENDS Naturals
VARIABLES x, y
All(var, S) == \\A v \\in S : var = v /\\ var \\in S
Step[n \\in 1..3] == x' = (x + n) % 4 /\\ UNCHANGED y
Up(n) == y < n /\\ y' = y + 1 /\\ x' = x
Start == All(x, {2}) /\\ y \\in 0..1
Never == All(x, {2, 3}) /\\ y = 0
Able == x \\in 0..3 /\\ y \\in {0, 1} /\\ ENABLED Up(x)
Next == \\E n \\in {1, 3} : Step[n]
Same == \\A v \\in {x'} : All(v, {x}) /\\ UNCHANGED y
Let == ENABLED ((LET z == x' IN z) = 0)
Both == Next \\/ Up(1)
`;

  it.each([
    ['Start', 'Next', { verdict: 'ok', generated: 18, distinct: 8, depth: 3 }],
    ['Never', 'Next', { generated: 0, distinct: 0 }],
    ['Able', 'Both', { verdict: 'ok', generated: 25, distinct: 8, depth: 2 }],
    ['Start', 'Same', { verdict: 'error', generated: 2 }],
  ])(
    'variables that are assigned inside helper definitions give the same verdict and state counts as in TLC (INIT %s, NEXT %s)',
    (init, next, expected) => {
      expect(check(MOVES, `INIT ${init}\nNEXT ${next}\nINVARIANT Let\n`).result).toMatchObject(
        expected,
      );
    },
  );
});

describe('level checking', () => {
  const load = (definitions: string, cfg = ''): void => {
    check(
      `EXTENDS Naturals\nCONSTANT C\nVARIABLE x\nA == x' = x\nNext(v) == v'\nCan(B) == (ENABLED B)'\n${definitions}`,
      `CONSTANT C = 1\n${cfg}`,
    );
  };

  it.each([
    ['Bad == []A', /not of the form \[A\]_v/],
    ['Bad == <>A', /not of the form <<A>>_v/],
    ['Bad == x = 1 ~> A', /not actions/],
    ['Bad == A /\\ []<>(x = 1)', /joins an action and a temporal formula/],
    ["Bad == \\A i \\in {x'} : [](x = i)", /has a prime/],
    ["Bad == Next(x' + 1) = 2", /already contains a prime/],
    ['Bad == [a |-> 1, b |-> 2, a |-> 3]', /given twice/],
    ['Bad == {r \\in [a : {1}, a : {2}] : TRUE}', /given twice/],
  ])('the checker rejects the ill-formed definition %s', (definition, message) => {
    expect(() => load(definition)).toThrow(message);
  });

  it('well-formed formulas such as [][A]_x and [](ENABLED A) load without an error', () => {
    const good = [
      '[][A]_x',
      '<><<A>>_x',
      '[](ENABLED A)',
      "Can(x' = 1)",
      'Next(x) = 1',
      "\\A i \\in {x'} : i = 1",
      '(x = 1) /\\ A',
      '(x = 1) ~> []<>(x = 2)',
    ];
    expect(() => load(good.map((formula, i) => `Good${i} == ${formula}`).join('\n'))).not.toThrow();
  });

  it('the checker rejects a configuration that replaces a constant with a state function', () => {
    expect(() => check('CONSTANT C\nVARIABLE x\nNow == x', 'CONSTANT C <- Now\n')).toThrow(
      TlaError,
    );
  });
});

describe('infinite sets and functions', () => {
  const ENDLESS = `EXTENDS Integers, Sequences, FiniteSets
VARIABLE x
Plus == [i \\in Nat |-> i + x]
Sum[i, j \\in Int] == i + j
RECURSIVE fact
before[n \\in Nat] == fact[n]
fact[n \\in Nat] == IF n = 0 THEN 1 ELSE n * before[n - 1]
Apply(f, a) == f[a]
Above(n) == {i \\in Int : i > n}
Twice == [i \\in Nat |-> [j \\in Nat |-> 2 * i + j]]
Init == x = 0
Next == x < 3 /\\ x' = Apply(Plus, 1)
Functions ==
  /\\ Apply([Plus EXCEPT ![2] = 7, ![3] = @ + 1], 2) = 7
  /\\ LET g == [Plus EXCEPT ![3] = @ + 1] IN g[3] = x + 4 /\\ g[4] = x + 4
  /\\ Apply(Sum, <<2, x>>) = x + 2
  /\\ [Twice EXCEPT ![5][3] = @ + 1][5][3] = 14
  /\\ before[3] = 6 /\\ fact[4] = 24
  /\\ 5 \\in DOMAIN Plus /\\ -5 \\notin DOMAIN Plus
Sets ==
  /\\ {1, 2, 3} \\cap Above(x) = {n \\in 1..3 : n > x}
  /\\ {1, 2, 3} \\ Above(1) = {1}
  /\\ <<x + 1, x + 2>> \\in Seq(Above(x)) /\\ <<x>> \\notin Seq(Above(x))
  /\\ <<1, 2>> \\in {<<a, b>> \\in Int \\X Int : b > a}
Listed == Cardinality(Above(x)) = 1
Equal == Plus = Plus \\/ [Plus EXCEPT ![1] = 2] = Plus
Kept == x' = [i \\in Nat |-> i]
`;

  it('an invariant can apply infinite functions and test membership in infinite sets', () => {
    const { result } = check(
      ENDLESS,
      'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\nINVARIANTS Functions Sets\n',
    );
    expect(result).toMatchObject({ verdict: 'ok', generated: 4, distinct: 4, depth: 4 });
  });

  it.each(['Listed', 'Equal'])(
    'counting or comparing infinite values is an evaluation error (invariant %s)',
    (invariant) => {
      expect(check(ENDLESS, `INIT Init\nNEXT Next\nINVARIANT ${invariant}\n`).result.verdict).toBe(
        'error',
      );
    },
  );

  it('storing an infinite value in a state is an evaluation error', () => {
    expect(check(ENDLESS, 'INIT Init\nNEXT Kept\n').result).toMatchObject({
      verdict: 'error',
      distinct: 1,
    });
  });
});

describe('duplicate names', () => {
  it('a variable that is declared twice, in one module or in two extended modules, is treated as one variable', () => {
    const other = (name: string, body: string): string =>
      `====\n---- MODULE ${name} ----\nEXTENDS Naturals\nVARIABLES x, y\n${body}\n`;
    const body = `EXTENDS Up, Along
CONSTANTS N, N
VARIABLES y, z, z
Init == x = 0 /\\ y = 0 /\\ z = 0
Next == Rise /\\ Follow /\\ z' = N
${other('Up', "Rise == x < 3 /\\ x' = x + 1")}${other('Along', "Follow == y' = x")}`;
    const { result } = check(body, 'INIT Init\nNEXT Next\nCONSTANT N = 1\nCHECK_DEADLOCK FALSE\n');
    expect(result).toMatchObject({ verdict: 'ok', generated: 4, distinct: 4, depth: 4 });
  });

  it('declaring a name as both a constant and a variable is an error', () => {
    expect(() =>
      check('CONSTANT x\nVARIABLE x\nInit == x = 0\nNext == UNCHANGED x', 'INIT Init\nNEXT Next\n'),
    ).toThrow(/^x has been introduced before/);
  });

  it('a specification that extends SequencesExt may define its own Max, Min and Range', () => {
    const body = `EXTENDS Integers, SequencesExt, Relation
Max(a, b) == IF a > b THEN a ELSE b
Min == 2
VARIABLE Range
Init == Range = Max(1, Min)
Next == \\E Quantify \\in {ToSet(<<1, 2, 3>>)} : Range' \\in Quantify`;
    expect(check(body, 'INIT Init\nNEXT Next\n').result).toMatchObject({
      verdict: 'ok',
      generated: 10,
      distinct: 3,
    });
    expect(
      check(
        "EXTENDS SequencesExt\nVARIABLE x\nInit == x = Max({1, 2})\nNext == x' = 1",
        'INIT Init\nNEXT Next\n',
      ).result,
    ).toMatchObject({
      distinct: 2,
    });
  });

  it('a configuration may put TRUE, BOOLEAN or STRING on the right of a "<-" substitution', () => {
    const body = `EXTENDS Naturals
CONSTANTS Truths, Words
VARIABLE x
IsLow(n) == n < 1
Init == x = 0
Next == IsLow(x) /\\ x < 2 /\\ TRUE \\in Truths /\\ "a" \\in Words /\\ x' = x + 1`;
    const cfg =
      'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\nCONSTANTS IsLow <- TRUE Truths <- BOOLEAN Words <- STRING\n';
    expect(check(body, cfg).result).toMatchObject({ verdict: 'ok', distinct: 3 });
  });
});
