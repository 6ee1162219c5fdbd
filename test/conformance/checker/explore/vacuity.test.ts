/** Vacuity warnings: each kind beside a similar property that must not get one. */
import { describe, expect, it } from 'vitest';
import {
  type CheckOptions,
  type CheckResult,
  checkModel,
  Heap,
  loadModel,
} from '../../../../conformance/checker/published.ts';
import { THRESHOLDS, type Thresholds } from '../../../../conformance/checker/values/thresholds.ts';

/** x counts to 3, y flips, `seen` collects the values of x, and `lost` stays empty. */
const BASE = String.raw`EXTENDS Integers, FiniteSets, TLC
VARIABLES x, y, seen, lost
vars == <<x, y, seen, lost>>
N == 2
Init == x = 0 /\ y = 0 /\ seen = {} /\ lost = {}
Inc == x < 3 /\ x' = x + 1 /\ seen' = seen \cup {x} /\ UNCHANGED <<y, lost>>
Flip == y' = 1 - y /\ UNCHANGED <<x, seen, lost>>
Move(n) == x = n /\ Inc
Next == Inc \/ Flip
Spec == Init /\ [][Next]_vars /\ WF_vars(Inc) /\ SF_vars(Flip) /\ \A n \in 0..2 : WF_vars(Move(n))
Small(S) == \A n \in S : n < 9
Implies(a, b) == a => b
Low == x < 2
`;

/** These make the search start again on a learned layout, and compile every witness with caches. */
const OPTIMIZED: Thresholds = {
  ...THRESHOLDS,
  sampledStates: 1,
  segmentSamples: 0,
  cachedCost: 0,
  witnessEvaluations: 1,
};

function check(
  body: string,
  cfg: string,
  options: CheckOptions = {},
  thresholds: Thresholds = THRESHOLDS,
): CheckResult {
  const spec = { path: 'M.tla', text: `---- MODULE M ----\n${body}\n====\n` };
  const model = loadModel(
    spec,
    { path: 'M.cfg', text: cfg },
    () => undefined,
    new Heap(undefined, thresholds),
  );
  return checkModel(model, { vacuity: true, ...options });
}

/** Each warning as its kind and the expressions that it quotes. */
function summary({ verdict, message, vacuity }: CheckResult): readonly string[] | undefined {
  expect(verdict, message).toBe('ok');
  return vacuity?.map((warning) =>
    [warning.kind, ...(warning.message.match(/`.*?`/g) ?? [])].join(' ').replaceAll('`', ''),
  );
}

/** Each line has a formula and, after `--`, its warnings, which are separated by semicolons. */
function cases(table: string): readonly (readonly [string, readonly string[]])[] {
  return table
    .trim()
    .split('\n')
    .map((line) => {
      const [formula = '', warnings] = line.split(' -- ');
      return [formula.trim(), warnings?.split('; ') ?? []];
    });
}

function expectWarnings(section: string, formula: string, expected: readonly string[]): void {
  for (const thresholds of [THRESHOLDS, OPTIMIZED])
    expect(
      summary(check(`${BASE}P == ${formula}`, `SPECIFICATION Spec\n${section} P`, {}, thresholds)),
    ).toEqual(expected);
}

describe('vacuity', () => {
  it.each(
    cases(String.raw`
      x = 7 => FALSE -- premise x = 7
      x = 3 => y < 2
      x >= 0 /\ (x = 7 => y = 0) -- premise x = 7
      \A n \in 3..9 : x = n => y < 2
      \A n \in 4..9 : x = n => y < 2 -- premise x = n
      x = 1 => (x = 2 => y = 5) -- premise x = 2
      x = 7 => (x = 8 => \A n \in lost : n > y) -- premise x = 7
      LET Is(n) == x = n IN \A m \in {8} : Is(m) => y = 5 -- premise Is(m)
      LET F(n) == x = n => y < 2 IN F(1) /\ F(7) -- premise F(7) x = n
      \A n \in {7} : Implies(x = n, y = 5) -- premise Implies(x = n, y = 5) x = n
      \A n \in {1} : Implies(x = n, x = n + 1 => y = 5) -- premise Implies(x = n, x = n + 1 => y = 5) x = n + 1
      Implies(y = 0, Implies(x = 3, y < 2))
      Implies(FALSE, y = 5) /\ x < 9
      (x = 7 => y = 5) => x < 9
      ~(x = 7 => y = 5) \/ x < 9
      x > 0 \/ (x = 1 => y = 5) -- premise x = 1
      x >= 0 \/ (x = 1 => y = 5)
      IF x = 7 THEN y = 0 => y = 5 ELSE x < 9
      IF x = 1 THEN x = 2 => y = 5 ELSE x < 9 -- premise x = 2
      \A n \in lost : n > x -- empty-set lost
      \A n \in seen : n < x
      \A m \in seen, n \in lost : n > m -- empty-set lost
      \A m \in seen \cap {x}, n \in seen : n > m -- empty-set seen \cap {x}
      ~\E n \in lost : n > x -- empty-set lost
      x < 9 /\ ~\E n \in lost : TRUE
      x = 0 => ~\E n \in seen : n > x
      x < 9 \/ \E n \in lost : n > x
      Small(seen) /\ Small(lost) -- empty-set Small(lost) lost
      x < 9 /\ (N > 5 => y = 5) -- premise N > 5
      N > 1 -- constant
      N > 5 => y = 5 -- constant
      N > 1 => y < 5
      TRUE \/ y = 5 -- constant
      x = x /\ y <= y -- constant
      x = 1 \/ x # 1 -- constant
      x = 1 \/ x # 7
      \A n \in seen : Implies(n < x, n < x) -- constant
      \A n \in 3..N : x = n -- constant
      \E n \in {1, 0} : 1 \div (1 - n) = 1 => y < 2
      \E n \in {0, 1} : 1 \div (1 - n) = x + 7 => y = 5
      TLCGet("level") = 99 => y = 5
      Assert(x < 9, "too large") \/ TRUE
    `),
  )(
    'the checker warns about vacuously true invariants, such as P => Q where P never holds, without false alarms: %s',
    (formula, expected) => expectWarnings('INVARIANT', formula, expected),
  );

  it.each(
    cases(String.raw`
      x = 7 ~> x = 8 -- premise x = 7
      x = 1 ~> x = 2
      \A n \in 2..9 : x = n ~> x = 3
      \A n \in 4..9 : x = n ~> x = 3 -- premise x = n
      x = 0 ~> (x = 1 => y = 0)
      [](x = 7 => <>(y = 5)) -- premise x = 7
      [](x = 1 => [](x = 3 => y < 2))
      [](x = 7 => y = 5) -- premise x = 7
      x = 1 => <>(y = 5) -- premise x = 1
      x = 0 => <>(y = 1)
      []<>(x = 7) => <>(y = 5) -- premise x = 7
      <>(x = 3) => <>(y = 1)
      [][x' < x => y = 5]_vars -- premise x' < x
      [][x' > x => y' = y]_vars
      [][x = 0 /\ y = 1 /\ y' = 0 => x' = 0]_vars
      [][x = 1 /\ y = 0 => y' >= 0]_<<x > 2, y>>
      [][x = 0 /\ x' = 1 => y = 5]_<<x > 2, y>> -- premise x = 0 /\ x' = 1
      [][\A n \in 1..N : x > n]_lost -- premise
      \A m \in 1..N : [][\A n \in 1..m : x > n]_lost -- premise
      [][x' = x => y = 5]_x -- premise x' = x
      \A n \in {7} : [][x = n => y = 5]_x -- premise x = n
      Init /\ [][Next \/ (x = 7 /\ \A n \in lost : n > x')]_vars
      [][x' = x \/ x' # x]_vars -- constant
      x = 1 ~> x = 1 -- constant
      [](x < 9) => <>(x < 9) -- constant
      WF_vars(Inc) -- fairness
      WF_vars(Flip) -- fairness
      SF_<<y, x, lost, seen>>(Flip) -- fairness
      SF_vars(Inc)
      WF_vars(Next)
      \A m \in 0..1 : WF_vars(Move(m)) -- fairness
      WF_vars(Move(1)) -- fairness
      WF_vars(Move(3))
      WF_vars(Inc) /\ <>(x = 3)
      <>[](ENABLED <<Inc>>_vars) => []<><<Inc>>_vars -- fairness
      []<><<Flip>>_vars -- fairness
      <><<Inc>>_vars
    `),
  )(
    'the checker warns about vacuously true temporal properties, such as P ~> Q where P never holds, without false alarms: %s',
    (formula, expected) => expectWarnings('PROPERTY', formula, expected),
  );

  it.each([
    ['x < 9 /\\ (x = 7 => y = 5)', true],
    ['\\A n \\in seen : n < 9 /\\ Small(lost)', true],
    ['x = 0 \\/ (y < 2 /\\ Small(lost))', true],
    ['x = 7 => y = 5', false],
    ['N > 1 /\\ Small(lost)', false],
    ['x = 1 => Small(lost)', false],
    ['x = 0 \\/ Small(lost)', false],
    ['~(x = 0 /\\ ~(y = 0 \\/ Small(lost)))', false],
  ])(
    'a warning tells whether another part of the property was tested: %s',
    (formula, isPartial) => {
      const { vacuity } = check(`${BASE}P == ${formula}`, 'SPECIFICATION Spec\nINVARIANT P');
      expect(vacuity).toMatchObject([{ isPartial }]);
    },
  );

  it('P ~> Q is reported as vacuously true if P holds only in states that the CONSTRAINT excludes', () => {
    const body = `${BASE}I == x = 2 => y < 2\nL == x = 2 ~> y = 5\nSafe == Init /\\ [][Next]_vars`;
    const { vacuity } = check(body, 'SPECIFICATION Safe\nINVARIANT I\nPROPERTY L\nCONSTRAINT Low');
    expect(vacuity?.map(({ property }) => property)).toEqual(['L']);
  });

  it('[][P => Q]_v is not reported as vacuously true if P holds on a step to an already visited state', () => {
    const body = `${BASE}Either == x = 0 /\\ y \\in {0, 1} /\\ seen = {} /\\ lost = {}\nP == [][x = 0 => x' = 0]_vars`;
    expect(summary(check(body, 'INIT Either\nNEXT Flip\nPROPERTY P'))).toEqual([]);
  });

  it('the vacuity check finds a never-true premise inside an instantiated module', () => {
    const inner =
      '---- MODULE Inner ----\nCONSTANT Top\nVARIABLE v\nSafe == v = Top => v # 5\nLive == v = Top ~> v # 5\n====';
    const body = `${BASE}I(n) == INSTANCE Inner WITH Top <- n, v <- x + y\nGood == I(4)!Safe\nBad == I(6)!Safe\nLive == \\A n \\in 6..7 : I(n)!Live`;
    const model = loadModel(
      { path: 'M.tla', text: `---- MODULE M ----\n${body}\n====\n` },
      { path: 'M.cfg', text: 'SPECIFICATION Spec\nINVARIANT Good Bad\nPROPERTY Live' },
      (name) => (name === 'Inner' ? { path: 'Inner.tla', text: inner } : undefined),
    );
    expect(summary(checkModel(model, { vacuity: true }))).toEqual([
      'premise I(6)!Safe v = Top',
      'premise I(n)!Live v = Top',
    ]);
  });

  it('a search that stops early does not report any invariant as vacuously true', () => {
    const body = `${BASE}P == x = 3 => y < 2`;
    expect(check(body, 'SPECIFICATION Spec\nINVARIANT P Low').vacuity).toBeUndefined();
    expect(check(body, 'SPECIFICATION Spec\nINVARIANT P', { maxDepth: 2 }).vacuity).toBeUndefined();
    expect(
      check(body, 'SPECIFICATION Spec\nINVARIANT P', { vacuity: false }).vacuity,
    ).toBeUndefined();
  });

  it('the vacuity check causes no extra PrintT output', () => {
    const printed: string[] = [];
    const body = `${BASE}P == (PrintT(x) /\\ x = 7) => y = 5`;
    const lines = [false, true].map((vacuity) => {
      check(body, 'SPECIFICATION Spec\nINVARIANT P', {
        vacuity,
        onPrint: (text) => printed.push(text),
      });
      return printed.splice(0);
    });
    expect(lines[0]).not.toEqual([]);
    expect(lines[1]).toEqual(lines[0]);
  });

  it('an invariant P => Q is not reported as vacuously true just because SYMMETRY skips the state where P holds', () => {
    const body = String.raw`EXTENDS TLC
CONSTANTS a, b
VARIABLE owner
Both == {a, b}
Perms == Permutations(Both)
Init == owner \in Both
Next == UNCHANGED owner
Each == (owner = a => owner # b) /\ (owner = b => owner # a)
Nobody == \A p \in Both : {owner} = {p} \ {p} => FALSE`;
    const result = check(
      body,
      'INIT Init\nNEXT Next\nCONSTANTS a = a b = b\nSYMMETRY Perms\nINVARIANT Each Nobody',
    );
    expect(result.vacuity?.map(({ property }) => property)).toEqual(['Nobody']);
  });

  it('the check for vacuously true invariants reports "undecided" for an invariant that is too large to analyse', () => {
    const levels = Array.from(
      { length: 10 },
      (_, i) => `D${i + 1}(n) == D${i}(n) /\\ D${i}(n + 0)`,
    );
    const body = `${BASE}D0(n) == x = n => y < 2\n${levels.join('\n')}\nP == D10(0)`;
    expect(summary(check(body, 'SPECIFICATION Spec\nINVARIANT P'))).toEqual(['undecided']);
  });
});
