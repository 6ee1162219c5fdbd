/** Tests of ENABLED. The expected counts and verdicts come from TLC. */
import { describe, expect, it } from 'vitest';
import {
  type CheckResult,
  checkModel,
  loadModel,
} from '../../../../conformance/checker/published.ts';

const SPEC = `---- MODULE M ----
EXTENDS Integers
VARIABLES x, y
vars == <<x, y>>
Init == x = 0 /\\ y \\in {0, 1}
Inc(n) == x < n /\\ x' = x + 1 /\\ y' = y
Jump == x = 3 /\\ x' = 0 /\\ y' = 1 - y
Half == x % 2 = 0 /\\ x' = x
Next == Inc(3) \\/ (~ ENABLED Inc(3) /\\ Jump)
Spec == Init /\\ [][Next]_vars
Guard == ENABLED Inc(3) <=> x < 3
Parameters == \\A n \\in 0 .. 4 : (ENABLED Inc(n)) = (x < n)
Always == ENABLED Next
Changes == ~ ENABLED <<x' = x /\\ y' = y>>_vars
SomeVariables == ENABLED Half <=> x % 2 = 0
Unspecified == ENABLED <<Half>>_vars
Can(action) == ENABLED action
Passed == (Can(Inc(3)) <=> x < 3) /\\ Can(Next) /\\ ~ Can(x' = x /\\ x' = x + 1)
Wrong == ENABLED Inc(2)
TooSoon == ENABLED ((x + 0)' = 1 /\\ x' = 1 /\\ y' = y)
====
`;

function check(cfg: string): CheckResult {
  return checkModel(
    loadModel({ path: 'M.tla', text: SPEC }, { path: 'M.cfg', text: cfg }, () => undefined),
  );
}

describe('ENABLED', () => {
  it('in an invariant, ENABLED A is true exactly in the states where the action A can be taken', () => {
    expect(
      check(
        'SPECIFICATION Spec\nINVARIANTS Guard Parameters Always Changes SomeVariables Passed\n',
      ),
    ).toMatchObject({
      verdict: 'ok',
      generated: 10,
      distinct: 8,
      depth: 4,
    });
  });

  it('ENABLED is false if the action has no successor', () => {
    expect(check('SPECIFICATION Spec\nINVARIANT Wrong\n')).toMatchObject({
      verdict: 'safety',
      property: 'Wrong',
      depth: 3,
    });
  });

  it('ENABLED <<A>>_v is an error if A does not assign v', () => {
    const result = check('SPECIFICATION Spec\nINVARIANT Unspecified\n');
    expect(result.verdict).toBe('error');
    expect(result.message).toMatch(/does not specify the next value of y/);
  });

  it('ENABLED is reported as unsupported if the action reads a primed variable before assigning it', () => {
    const result = check('SPECIFICATION Spec\nINVARIANT TooSoon\n');
    expect(result.verdict).toBe('error');
    expect(result.error).toMatchObject({ errorClass: 'unsupported', feature: 'ENABLED' });
  });
});

const INNER = `---- MODULE Inner ----
EXTENDS Naturals
VARIABLES v, w
Inc == v < 3 /\\ v' = v + 1 /\\ w' = w
Add(n) == v + n < 4 /\\ v' = v + n /\\ UNCHANGED w
Far == v' = 5 /\\ w' = w
Spec == v = 0 /\\ [][Inc]_<<v, w>> /\\ WF_<<v, w>>(Inc)
CanInc == ENABLED Inc
CanAdd == \\A n \\in 1..3 : (ENABLED Add(n)) <=> v + n < 4
CanFar == ENABLED Far
CanChange == ENABLED <<Inc>>_<<v, w>>
Can(action) == ENABLED action
Also(action) == ENABLED (action /\\ v' = v)
====
`;

const OUTER = `---- MODULE M ----
EXTENDS Naturals
VARIABLES x, y, w
vars == <<x, y, w>>
Init == x = 0 /\\ y = 0 /\\ w = 7
Next == x + y < 3 /\\ ((x' = x + 1 /\\ y' = y) \\/ (y' = y + 1 /\\ x' = x)) /\\ w' = w
Spec == Init /\\ [][Next]_vars
Fair == Spec /\\ WF_vars(Next)
I == INSTANCE Inner WITH v <- x + y
J(k) == INSTANCE Inner WITH v <- (x + y) % k
ISpec == I!Spec
Inc == I!CanInc <=> x + y < 3
Add == I!CanAdd
Far == I!CanFar
Change == I!CanChange <=> x + y < 3
Given == (I!Can(Next) <=> x + y < 3) /\\ (J(2)!Can(Next) <=> x + y < 3)
Mixed == I!Also(Next) <=> x + y < 3
Mod == J(2)!CanInc /\\ J(2)!CanFar /\\ J(3)!CanAdd
Wrong == I!CanInc
====
`;

describe('primed parameters', () => {
  const body = `---- MODULE M ----
EXTENDS Naturals
VARIABLES x, y
Init == x = 0 /\\ y = 0
Up(A, B) == A' = A + 1 /\\ B' = B
Twice(A, B) == (Up(A, B) /\\ A < 2) \\cdot (Up(A, B) /\\ A % 2 = 1)
Next == Twice(x, y) \\/ (x = 2 /\\ UNCHANGED <<x, y>>)
May(A) == ENABLED (x' = x /\\ A' = x + 1)
Inv == May(y) /\\ ~May(x)
Local == LET Z == y IN ENABLED (Z' = 2 /\\ x' = Z + 1) /\\ ~ENABLED (Z' = 2 /\\ y' = Z + 1)
Each == \\A n \\in 1..3 : LET Z == y + n IN ENABLED (y' = n /\\ x' = x /\\ Z' = 2 * n)
====
`;

  it("ENABLED works on an action that primes an operator's parameter, as in Op(v) == ENABLED (v' = 1)", () => {
    const cfg = 'INIT Init\nNEXT Next\nINVARIANTS Inv Local Each\n';
    const result = checkModel(
      loadModel({ path: 'M.tla', text: body }, { path: 'M.cfg', text: cfg }, () => undefined),
    );
    expect(result).toMatchObject({ verdict: 'ok', generated: 4, distinct: 2, depth: 2 });
  });
});

describe('ENABLED in an instance that replaces a variable by an expression', () => {
  const refine = (cfg: string): CheckResult => {
    const read = (name: string): { path: string; text: string } | undefined =>
      name === 'Inner' ? { path: 'Inner.tla', text: INNER } : undefined;
    return checkModel(
      loadModel({ path: 'M.tla', text: OUTER }, { path: 'M.cfg', text: cfg }, read),
    );
  };

  it('ENABLED works inside an instantiated module whose variable is replaced by an expression, as in WITH v <- x + y', () => {
    expect(
      refine('SPECIFICATION Fair\nINVARIANTS Inc Add Far Change Mod Given\nCHECK_DEADLOCK FALSE\n'),
    ).toMatchObject({
      verdict: 'ok',
      generated: 13,
      distinct: 10,
      depth: 4,
    });
    expect(refine('SPECIFICATION Fair\nINVARIANT Wrong\nCHECK_DEADLOCK FALSE\n')).toMatchObject({
      verdict: 'safety',
      property: 'Wrong',
    });
  });

  it('ENABLED of an action that is passed into an instantiated module is independent of the variables that the instance computes', () => {
    expect(refine('SPECIFICATION Fair\nINVARIANT Mixed\nCHECK_DEADLOCK FALSE\n')).toMatchObject({
      verdict: 'ok',
      distinct: 10,
    });
  });

  it('a refinement check fails if the abstract specification requires fairness and the concrete one has none', () => {
    expect(refine('SPECIFICATION Fair\nPROPERTY ISpec\nCHECK_DEADLOCK FALSE\n')).toMatchObject({
      verdict: 'ok',
      distinct: 10,
    });
    const result = refine('SPECIFICATION Spec\nPROPERTY ISpec\nCHECK_DEADLOCK FALSE\n');
    expect(result).toMatchObject({ verdict: 'liveness', property: 'ISpec', distinct: 10 });
    expect(result.trace?.states).toHaveLength(1);
  });
});
