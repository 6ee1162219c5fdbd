/**
 * Mistakes whose message must name the real cause: wrong substitutions, unset variables, and
 * assumptions without a value.
 */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Folder, type Ran, spec } from './support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

function check(body: string, config = '', ...flags: readonly string[]): Promise<Ran> {
  folder.write(spec('M', body, config));
  return folder.run(['check', 'M.tla', ...flags]);
}

describe('a substitution', () => {
  const OPERATORS = 'zero == 0  one(a) == a  two(a, b) == a  higher(F(_)) == F(1)';
  const instance = (declared: string, rest: string, uses = ''): Promise<Ran> => {
    folder.write({ 'Inner.tla': `---- MODULE Inner ----\n${declared}\n${uses}\n====\n` });
    return check(`${OPERATORS}\n${rest}`);
  };

  it.each([
    [
      'CONSTANT C(_)',
      'INSTANCE Inner WITH C <- zero',
      'C takes 1 argument, but its substitute takes no arguments',
    ],
    [
      'CONSTANT C(_)',
      'I == INSTANCE Inner WITH C <- LAMBDA a, b : a',
      'C takes 1 argument, but its substitute takes 2 arguments',
    ],
    [
      'CONSTANT C',
      'INSTANCE Inner WITH C <- one',
      'C takes no arguments, but its substitute takes 1 argument',
    ],
    [
      'VARIABLE v',
      'INSTANCE Inner WITH v <- two',
      'v takes no arguments, but its substitute takes 2 arguments',
    ],
    [
      'CONSTANT C(_)',
      'INSTANCE Inner WITH C <- higher',
      'C takes values as arguments, but its substitute takes an operator',
    ],
    [
      'CONSTANT two(_)',
      'I == INSTANCE Inner',
      'the two of this module, which replaces it implicitly, takes 2 arguments',
    ],
    ['CONSTANT C', 'INSTANCE Inner WITH C <- 1, C <- 2', 'C is substituted twice'],
    ['', 'N == INSTANCE Naturals WITH C <- 1', 'declares no constant or variable C'],
  ])(
    'an invalid WITH substitution is reported at the line of the INSTANCE (declaration %s, statement %s)',
    async (declared, rest, message) => {
      const { code, err } = await instance(declared, rest);
      expect(err).toMatch(/^M\.tla:5:/);
      expect(err).toContain(message);
      expect(code).toBe(150);
    },
  );

  it('a WITH substitution with the wrong number of arguments is reported at the INSTANCE, not inside the instantiated module', async () => {
    const { err } = await instance(
      'CONSTANT C(_, _)',
      'INSTANCE Inner WITH C <- one',
      'Use == C(1, 2)',
    );
    expect(err).toMatch(/^M\.tla:5:/);
    expect(err).not.toContain('Inner.tla');
  });

  it('`check` accepts valid substitutions for an operator constant, such as `INSTANCE Inner WITH C <- \\cup`', async () => {
    expect(
      await instance(
        'CONSTANT C(_, _)',
        'INSTANCE Inner WITH C <- \\cup\nASSUME Use = {1, 2}',
        'Use == C({1}, {2})',
      ),
    ).toMatchObject({
      code: 0,
    });
    folder.write({
      'Mid.tla': '---- MODULE Mid ----\nCONSTANT K\nC(a) == <<K, a>>\nINSTANCE Inner\n====\n',
    });
    expect(
      await instance(
        'CONSTANT C(_)',
        'I(K) == INSTANCE Mid\nASSUME I(3)!Use = <<3, 4>>',
        'Use == C(4)',
      ),
    ).toMatchObject({ code: 0 });
  });

  it.each([
    ['one <- two', 'one has 1 argument, but two, which is to replace it, has 2 arguments'],
    [
      'one <- higher',
      'Argument 1 of one is a value, but its replacement higher takes an operator with 1 argument',
    ],
    [
      'higher <- one',
      'Argument 1 of higher is an operator with 1 argument, but its replacement one takes a value',
    ],
  ])(
    'check rejects a configuration substitution with mismatched arguments: %s',
    async (line, message) => {
      const { code, err } = await check(
        `${OPERATORS}\nASSUME one(1) = higher(one)`,
        `CONSTANT ${line}`,
      );
      expect(err).toContain(`M.cfg:1:10: ${message}`);
      expect(code).toBe(151);
    },
  );
});

describe('a variable without a value', () => {
  const STEPS = 'INIT Init\nNEXT Next\n';

  it.each(['x > 0 /\\ x = 1', 'x = <<x>>', 'x[1] = 0'])(
    'check reports that a variable is read before it is assigned in the initial predicate %s',
    async (init) => {
      const { code, out } = await check(`Init == ${init}\nNext == x' = x`, STEPS);
      expect(out).toContain('x has no value yet in the initial state');
      expect(out).not.toContain('next state');
      expect(code).toBe(75);
    },
  );

  it.each(["x[1]' = 2", "x'[1] = 2", "x'[1] \\in {2}", 'UNCHANGED x[1]', "First' = 2"])(
    'check suggests EXCEPT when an action sets only a part of a variable: %s',
    async (next) => {
      const { code, out } = await check(`First == x[1]\nInit == x = <<1>>\nNext == ${next}`, STEPS);
      expect(out).toMatch(/a part of x cannot be set alone.*EXCEPT/);
      expect(code).toBe(75);
    },
  );

  it("`x' > 0 /\\ x' = 1` is an error, because it reads x' before giving it a value", async () => {
    const early = await check("Init == x = 1\nNext == x' > 0 /\\ x' = 1", STEPS);
    expect(early.out).toContain(
      'x has no value in the next state yet. An earlier conjunct must set it',
    );
    expect(await check("Init == x = <<1>>\nNext == x' = x /\\ x'[1] = 1", STEPS)).toMatchObject({
      code: 0,
    });
  });
});

describe('a formula that cannot be evaluated', () => {
  it.each([
    ['assumption 1', 'ASSUME <<1>>[2] = 1', ''],
    ['assumption Named', 'ASSUME Named == 1 \\div 0 = 1', ''],
    [
      'postcondition Post',
      "Post == Head(<<>>)\nInit == x = 0\nNext == x' = x",
      'INIT Init\nNEXT Next\nPOSTCONDITION Post',
    ],
  ])(
    'a formula that cannot be evaluated is reported as an error, not as false: %s',
    async (name, body, config) => {
      const { code, out } = await check(body, config);
      expect(code).toBe(10);
      expect(out).toMatch(/^M\.tla:4:/m);
      expect(out).toContain(`ERROR  No result: ${name} could not be evaluated.`);
      expect(out).not.toMatch(/violated|does not hold/i);
      const json = await check(body, config, '--json');
      expect(JSON.parse(json.out)).toMatchObject({
        verdict: 'assumption',
        error: { class: 'evaluation', file: 'M.tla', line: 4 },
      });
      for (const reporter of ['junit', 'sarif', 'github']) {
        const report = await check(body, config, '--reporter', reporter);
        expect(report.out).toContain(`${name} could not be evaluated: `);
        expect(report.out).not.toMatch(/<failure|"ruleId": ?"assumption"|at the violation/);
      }
    },
  );
});

it('the bounds list the rows of a table as the configuration has them', async () => {
  const { out } = await check(
    "CONSTANT N, F(_, _)\nInit == x = F(1, N)\nNext == x' = x",
    'INIT Init NEXT Next CONSTANT N = 7 F(1, 7) = 2 F(3, a) = {4}',
  );
  expect(out).toMatch(/^Bounds +N = 7, F\(1, 7\) = 2, F\(3, a\) = \{4\}$/m);
});

it.each([
  ['1/2', 'x \\in {}', 'the initial predicate has no solution'],
  ['2/2', 'x = 0', 'no run was made; there may be more shards than runs'],
])('shard %s of one run from %s says that %s', async (shard, init, cause) => {
  const flags = ['--runs', '1', '--seed', '1', '--shard', shard];
  const { code, out } = await check(
    `Init == ${init}\nNext == x' = x`,
    'INIT Init NEXT Next',
    ...flags,
  );
  expect([code, out]).toEqual([21, expect.stringContaining(cause)]);
});
