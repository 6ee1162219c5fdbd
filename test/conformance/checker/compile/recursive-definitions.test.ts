/** Recursion together with primes. The audit is off, so that these test the compiler alone. */
import { expect, it } from 'vitest';
import { checkModel, loadModel } from '../../../../conformance/checker/published.ts';

const DEFINITIONS = String.raw`
RECURSIVE Now(_), After(_), Primed(_, _), With(_, _, _), Put(_, _, _), Later(_, _)
Now(n) == IF n = 0 THEN x ELSE Now(n - 1)
After(n) == IF n = 0 THEN x' ELSE After(n - 1)
Primed(n, e) == IF n = 0 THEN e' ELSE Primed(n - 1, e + 0)
With(F(_), n, e) == IF n = 0 THEN F(e) ELSE With(F, n - 1, e)
Put(n, v, e) == IF n = 0 THEN v' = e ELSE Put(n - 1, v, e)
Later(n, A) == IF n = 0 THEN A ELSE Later(n - 1, A)
now[n \in 0 .. 1] == IF n = 0 THEN x ELSE now[n - 1]
after[n \in 0 .. 1] == IF n = 0 THEN x' ELSE after[n - 1]`;

function check(next: string, rule = 'TRUE') {
  const formulas = `Init == x = 0 /\\ y = 0\nNext == ${next}\nSame == x = y\nRule == [][${rule}]_x`;
  const text = `---- MODULE M ----\nEXTENDS Integers\nVARIABLES x, y${DEFINITIONS}\n${formulas}\n====`;
  const config = 'INIT Init NEXT Next INVARIANT Same PROPERTY Rule';
  return checkModel(
    loadModel({ path: 'M.tla', text }, { path: 'M.cfg', text: config }, () => undefined),
    { audit: 'off' },
  );
}

it.each([
  "Now(1)'",
  'After(1)',
  "now[1]'",
  "now'[1]",
  'after[1]',
  'Primed(2, x)',
  "With(LAMBDA v : v', 1, x)",
  "LET RECURSIVE R(_) R(n) == IF n = 0 THEN x ELSE R(n - 1) IN R(1) + R(1)' - x",
  "LET f[n \\in 0 .. 1] == IF n = 0 THEN x ELSE f[n - 1] IN f[1] + f[1]' - x",
  "LET RECURSIVE R(_) first == R(1) R(n) == IF n = 0 THEN x' ELSE R(n - 1) IN first",
])(
  'priming a variable through a recursive definition gives its value in the next state: %s',
  (e) => {
    expect(check(`x' \\in 0 .. 2 /\\ y' = (${e})`, `x' = (${e})`)).toMatchObject({
      verdict: 'ok',
      distinct: 3,
      generated: 10,
    });
    expect(check(`x' \\in 0 .. 2 /\\ y' = x'`, `(${e}) < 2`)).toMatchObject({
      verdict: 'safety',
      property: 'Rule',
    });
  },
);

it.each([
  'Put(1, x, 1 - x) /\\ Put(2, y, 1 - x)',
  "Later(1, x' = 1 - x) /\\ Later(1, Later(1, y' = x'))",
  "With(LAMBDA v : x' = v /\\ y' = v, 1, 1 - x)",
  "LET f[n \\in 0 .. 1] == IF n = 0 THEN x' ELSE f[0] IN x' \\in {0, 1} /\\ y' = f[1]",
])(
  "an action can give x' and y' their values by calling a recursive operator or function: %s",
  (next) => {
    expect(check(next)).toMatchObject({ verdict: 'ok', distinct: 2 });
  },
);

it('ENABLED of an action that is passed as an argument to a recursive operator is reported as unsupported', () => {
  const rule =
    "LET RECURSIVE Can(_, _) Can(n, A) == IF n = 0 THEN ENABLED A ELSE Can(n - 1, A) IN ~Can(1, x' = 5)";
  expect(check("x' = 1 /\\ y' = 1", rule).error?.errorClass).toBe('unsupported');
});

/**
 * Checks an invariant that may use `Can`, and `I!Can` of an instance that substitutes an expression
 * for its variable.
 */
function checkEnabled(invariant: string, condition: string) {
  const can = `RECURSIVE Can(_, _)\nCan(n, e) == IF n = 0 THEN ENABLED (x' = 1 - x /\\ ${condition}) ELSE Can(n - 1, e)`;
  const start = (name: string) =>
    `---- MODULE ${name} ----\nEXTENDS Integers\nVARIABLE x\n${can}\n`;
  const inner = { path: 'Inner.tla', text: `${start('Inner')}CanVary(n) == Can(n, x)\n====` };
  const withOperator =
    'RECURSIVE With(_, _, _)\nWith(F(_), n, e) == IF n = 0 THEN F(e) ELSE With(F, n - 1, e)';
  const text = `${start('M')}${withOperator}\nI == INSTANCE Inner WITH x <- x + 0\nInit == x = 0\nNext == x' = 1 - x\nInv == ${invariant}\n====`;
  const config = { path: 'M.cfg', text: 'INIT Init NEXT Next INVARIANT Inv' };
  return checkModel(
    loadModel({ path: 'M.tla', text }, config, (name) => (name === 'Inner' ? inner : undefined)),
    { audit: 'off' },
  );
}

const KEEPS = "LAMBDA v : ENABLED (x' = 1 - x /\\ v' = v)";

it.each(['Can(1, x)', 'I!CanVary(1)', 'I!Can(1, 5) /\\ I!CanVary(1)', `With(${KEEPS}, 1, x)`])(
  'an invariant is reported as unsupported if ENABLED primes an argument of a recursive operator that reads the state: %s',
  (invariant) => {
    expect(checkEnabled(invariant, "e' = e").error?.errorClass).toBe('unsupported');
  },
);

it('in an invariant, ENABLED may prime a constant argument of a recursive operator, and read any argument without a prime', () => {
  expect(
    checkEnabled("With(LAMBDA v : ENABLED (x' = 1 - x /\\ x' # v), 1, x)", 'TRUE').verdict,
  ).toBe('ok');
  expect(checkEnabled(`Can(1, 5) /\\ I!Can(1, 5) /\\ With(${KEEPS}, 1, 5)`, "e' = e").verdict).toBe(
    'ok',
  );
  expect(checkEnabled('Can(x + 1, x) /\\ I!CanVary(x + 1)', "x' # e").verdict).toBe('ok');
  expect(checkEnabled('Can(x + 1, x)', "x' = e").verdict).toBe('safety');
});

it.each([1, 4, 8, 12, 16])(
  'a recursive operator inside ENABLED or a composition sees all %i bound variables around it',
  (count) => {
    const names = Array.from({ length: count }, (_, i) => `b${i}`);
    const sum = names.join(' + ');
    const recursion = (base: string) =>
      `(LET RECURSIVE F(_) F(k) == IF k = 0 THEN ${base} ELSE F(k - 1) IN F(x))`;
    const bound = `\\E ${names} \\in {1} :`;
    for (const assignment of [recursion(`x' = ${sum}`), `x' = ${recursion(sum)}`]) {
      const step = `(${assignment} /\\ y' = ${count})`;
      expect(check(`${bound} ${step} \\cdot (UNCHANGED <<x, y>>)`)).toMatchObject({
        verdict: 'ok',
        distinct: 2,
      });
      const rule = `~${bound} ENABLED (${step} /\\ x' = y')`;
      expect(check("x' = 1 /\\ y' = 1", rule)).toMatchObject({
        verdict: 'safety',
        property: 'Rule',
      });
    }
  },
);
