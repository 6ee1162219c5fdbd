/**
 * An expression that an INSTANCE substitutes for a variable is evaluated lazily, once per state, in
 * the scope of the INSTANCE.
 */
import { describe, expect, it } from 'vitest';
import { compileProgram } from '../../../../conformance/checker/compile/program/program.ts';
import { learnLayout } from '../../../../conformance/checker/explore/sampling.ts';
import { checkModel, loadModel, type Model } from '../../../../conformance/checker/published.ts';

/**
 * A module whose variable `v` is replaced in a module with the variable x, which goes from 0 to 3.
 */
function model(inner: string, outer: string, cfg: string): Model {
  const text = `---- MODULE M ----
EXTENDS Integers, TLC
VARIABLE x
---- MODULE Inner ----
EXTENDS Integers
VARIABLE v
${inner}
====
Init == x = 0
Next == x < 3 /\\ x' = x + 1
${outer}
====
`;
  return loadModel(
    { path: 'M.tla', text },
    { path: 'M.cfg', text: `INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n${cfg}\n` },
    () => undefined,
  );
}

const ABOVE = 'J == INSTANCE Inner WITH v <- {y * 7 : y \\in {z \\in 1..5 : z > x}}';

describe('an expression substituted for a variable of an instance', () => {
  /**
   * Counts the set constructions in the generated code when the action uses the variable `uses`
   * times.
   */
  const sets = (uses: number): number => {
    const parts = Array.from(
      { length: uses },
      (_, i) => `(\\A n \\in v' : n + ${i} \\in v \\/ n > ${i})`,
    );
    const m = model(
      `Same == [][${parts.join(' /\\ ')}]_v`,
      `${ABOVE}\nSame == J!Same`,
      'PROPERTY Same',
    );
    return compileProgram(m, learnLayout(m)).text.split('H.setFrom(').length;
  };

  it('an expression substituted by INSTANCE ... WITH is not compiled again for each use', () => {
    expect(sets(12)).toBe(sets(2));
  });

  it('an expression substituted by INSTANCE ... WITH is re-evaluated in each state', () => {
    const inner =
      "Fewer == [][v' \\subseteq v /\\ v # v' /\\ \\A n \\in v : n > 0]_v\nMany == \\E n, m \\in v : n # m /\\ v # {n, m}";
    const m = model(
      inner,
      `${ABOVE}\nFewer == J!Fewer\nMany == J!Many`,
      'PROPERTY Fewer\nINVARIANT Many',
    );
    expect(checkModel(m)).toMatchObject({ verdict: 'safety', property: 'Many', distinct: 4 });
  });

  it('an error in an expression substituted by INSTANCE ... WITH is raised only if the expression is used', () => {
    const outer =
      'J == INSTANCE Inner WITH v <- {6 \\div (2 - x) + y : y \\in 1..2}\nUsed == J!Ok\nGuarded == x = 2 \\/ J!Ok';
    const inner = 'Ok == \\A n \\in v : n \\in v';
    expect(checkModel(model(inner, outer, 'INVARIANT Guarded'))).toMatchObject({
      verdict: 'ok',
      distinct: 4,
    });
    const failed = checkModel(model(inner, outer, 'INVARIANT Used'));
    expect(failed).toMatchObject({ verdict: 'error', distinct: 3, message: 'Division by zero' });
  });

  it('in I(p) == INSTANCE M WITH c <- e, the expression e may use the parameter p', () => {
    const outer = `J(b) == INSTANCE Inner WITH v <- {y \\in 0..3 : y < b}
Each == \\A b \\in 1..3 : J(b)!Ends(b)`;
    const inner = 'Ends(b) == b - 1 \\in v /\\ b \\notin v';
    expect(checkModel(model(inner, outer, 'INVARIANT Each'))).toMatchObject({
      verdict: 'ok',
      distinct: 4,
    });
  });

  it('a Print in an expression substituted by INSTANCE ... WITH prints at each use', () => {
    const printed: string[] = [];
    const outer =
      'J == INSTANCE Inner WITH v <- {Print("seen", y + x) : y \\in 1..1}\nTwice == J!Twice';
    checkModel(model('Twice == v # {0} /\\ v # {9}', outer, 'INVARIANT Twice'), {
      onPrint: (text) => printed.push(text),
    });
    expect(printed).toHaveLength(8);
  });
});

it('a nested module sees only the definitions that precede it', () => {
  const nested = (first: string, last: string): string =>
    `---- MODULE M ----\nEXTENDS Naturals\n${first}\n---- MODULE Inner ----\nEXTENDS Naturals\nVARIABLE x\nStep == x < a /\\ x' = x + 1\n====\n${last}\nVARIABLE x\nInit == x = 0\nI == INSTANCE Inner\nNext == I!Step\n====\n`;
  const load = (text: string): Model =>
    loadModel(
      { path: 'M.tla', text },
      { path: 'M.cfg', text: 'INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n' },
      () => undefined,
    );
  expect(checkModel(load(nested('a == 3', '')))).toMatchObject({ verdict: 'ok', generated: 4 });
  expect(() => load(nested('', 'a == 3'))).toThrow("Unknown operator: `a'");
});
