/**
 * How `lockstep tlc` reports errors: with TLC's exit codes, message codes and form of locations,
 * and with the engine's own messages.
 */
import { afterAll, describe, expect, it } from 'vitest';
import { Folder } from './support.ts';

const HEAD = `EXTENDS Naturals, Sequences, FiniteSets, TLC
VARIABLES x, y
f == [i \\in 1..2 |-> i]
D(a) == 10 \\div a
Init == x = 2 /\\ y = <<>>
Step == x > 0 /\\ x' = x - 1 /\\ UNCHANGED y
`;

/**
 * Formulas that fail when x is 1, with TLC's exit code and message code, and the part of the
 * formula that the error points at.
 */
const FAILING: readonly (readonly [formula: string, exit: number, code: number, part: string])[] = [
  ['D(x - 1) = 3', 255, 2179, '10 \\div a'],
  ['\\E i \\in 0..2 : D(i) = 7', 255, 2179, '10 \\div a'],
  ['Assert(FALSE, <<"no", x>>)', 14, 2132, 'Assert(FALSE, <<"no", x>>)'],
  ['TLCGet(x) = 1', 255, 2145, 'TLCGet(x)'],
  ['(IF x = 1 THEN Nat ELSE {}) = STRING', 255, 2155, '(IF x = 1 THEN Nat ELSE {}) = STRING'],
  ['y \\in Nat', 255, 2158, 'Nat'],
  ['x % (x - 1) = 1', 255, 2169, 'x % (x - 1)'],
  ['RandomElement(x) = 1', 255, 2176, 'RandomElement(x)'],
  ['x + 2147483647 = 1', 255, 2178, 'x + 2147483647'],
  ['(x - 1) ^ (x - 1) = 1', 255, 2180, '(x - 1) ^ (x - 1)'],
  ['Cardinality(x) = 1', 255, 2181, 'Cardinality(x)'],
  ['Append(x, 1) = y', 255, 2182, 'Append(x, 1)'],
  ['SubSeq(y, x, x) = y', 255, 2183, 'SubSeq(y, x, x)'],
  ['Head(SubSeq(<<1>>, 2, x)) = 1', 255, 2184, 'Head(SubSeq(<<1>>, 2, x))'],
  ['x < "a"', 255, 2266, '"a"'],
  ['Len(x) = 1', 255, 2283, 'Len(x)'],
  ['x + "a" = 3', 75, 1000, '"a"'],
  ['x = "a"', 75, 1000, 'x = "a"'],
  ['f[x + 5] = 3', 75, 1000, 'f[x + 5]'],
  ['f[y] = 1', 75, 1000, 'f[y]'],
  ['y[<<2, 3>>[x]] = 1', 75, 1000, 'y[<<2, 3>>[x]]'],
  ['(CHOOSE i \\in 1..2 : i > 5) = 3', 75, 1000, 'CHOOSE i \\in 1..2 : i > 5'],
  ['x + 1', 75, 1000, 'x + 1'],
];

/** Errors outside the next-state relation, with TLC's exit code. */
const ELSEWHERE: readonly (readonly [
  what: string,
  body: string,
  config: string,
  exit: number,
  says: string,
])[] = [
  [
    'an invariant',
    'Next == Step\nInv == D(x) > 0\n',
    'INVARIANT Inv',
    76,
    'Evaluating invariant Inv failed.\nDivision by zero\nline 5, col 9',
  ],
  // TLC goes on to the other successor, where the invariant fails too.
  [
    'an invariant, in two successors',
    'Next == Step \\/ (x = 1 /\\ x\' \\in {"a", "b"} /\\ y\' = y)\nTypeOK == x \\in 0..2\n',
    'INVARIANT TypeOK',
    75,
    '4 states generated, 5 distinct states found, 1 states left on queue.',
  ],
  [
    'an invariant of an initial state',
    'Next == Step\nInv == f[x + 1] > 0\n',
    'INVARIANT Inv',
    75,
    'initial state:\n/\\ x = 2\n/\\ y = <<>>\n',
  ],
  [
    'a constraint',
    'Next == Step\nCon == D(x) > 0\n',
    'CONSTRAINT Con',
    255,
    'State 3: <Step line 7, col 9 to line 7, col 42 of module M>\n/\\ x = 0',
  ],
  [
    'an action property',
    "Next == Step\nAct == [][D(x') > 0]_x\n",
    'PROPERTY Act',
    255,
    'Evaluating action property Act failed.\nDivision by zero',
  ],
  [
    'a temporal property',
    'Next == Step\nLive == <>(D(x) = 1)\n',
    'PROPERTY Live',
    255,
    '0. Line 5, column 9 to line 5, column 17 in M\n',
  ],
  [
    'a view',
    'Next == Step\nView == IF x = 1 THEN f[3] ELSE x\n',
    'VIEW View',
    75,
    '0. Line 9, column 23 to line 9, column 26 in M\n',
  ],
  [
    'an alias',
    'Next == Step\nInv == x > 0\nAl == [v |-> x, w |-> IF x = 1 THEN f[3] ELSE x]\n',
    'INVARIANT Inv ALIAS Al',
    12,
    '/\\ x = 1\n/\\ y = <<>>\n/\\ _ALIASEvalError = "3 is outside',
  ],
  [
    'an action that leaves out a variable',
    "Half == x' = 1\nNext == Step \\/ Half\n",
    '',
    75,
    'The action Half gives no next value to y\nline 8, col 9 to line 8, col 14 of module M\n',
  ],
  [
    'an EXCEPT outside the domain, which the engine cannot judge',
    "Next == x' = x /\\ y' = [f EXCEPT ![5] = 1]\n",
    '',
    0,
    'Warning: EXCEPT changes nothing here, as 5 is not in the domain\nline 8,',
  ],
  [
    'AssertError with another message, which is only a warning',
    'Next == UNCHANGED <<x, y>>\nExt == INSTANCE TLCExt\nASSUME Ext!AssertError("other", f[3]) /\\ ~Ext!AssertError("none", f[2])\n',
    '',
    150,
    'AssertError cannot tell whether TLC would give the expected message',
  ],
];

/** Models that TLC rejects before the search, and similar ones that it accepts. */
const REFUSED: readonly (readonly [
  what: string,
  body: string,
  config: string,
  exit: number,
  says: string,
])[] = [
  [
    'a variable for a constant',
    'CONSTANT C\nFoo == 1 + Len(y)\nNext == Step\n',
    'INIT Init NEXT Next CONSTANT C <- Foo',
    151,
    'C by Foo, which is not constant\nline 9, col 16 to line 9, col 16 of module Refused\n',
  ],
  [
    'a malformed set element',
    'CONSTANT C\nNext == Step\n',
    'CONSTANT C = {%1%} INIT Init NEXT Next',
    255,
    'is expected here',
  ],
  [
    'a FALSE conjunct after [][Next]_v',
    'No == 1 > 2\nSpec == Init /\\ [][Step]_x /\\ No\n',
    'SPECIFICATION Spec',
    151,
    'A conjunct of the specification is always FALSE\nline 9, col 31',
  ],
  [
    'a field named like a definition is only a warning',
    'a == 1\nR == [a |-> 1, b |-> 2]\nS == [a |-> 1]\nNext == Step\n',
    'INIT Init NEXT Next CHECK_DEADLOCK FALSE',
    0,
    'line 10, col 6 to line 10, col 14 of module Refused\n\nThe field a is the string "a"',
  ],
  [
    'a temporal property without a value in a state',
    'Spec == Init /\\ [][Step]_x\nLive == <>(x = "a")\n',
    'SPECIFICATION Spec PROPERTY Live',
    255,
    '0. Line 9, column 12 to line 9, column 18',
  ],
  [
    'an action for a property',
    "Act == x' = x\nNext == Step\n",
    'INIT Init NEXT Next PROPERTY Act',
    151,
    'The property Act is an action',
  ],
  [
    '[]P in a specification',
    'Spec == Init /\\ [][Step]_x /\\ [](x > 0)\n',
    'SPECIFICATION Spec',
    255,
    'cannot be a conjunct of the specification Spec',
  ],
  [
    'a name that is not defined',
    'Next == Step\n',
    'INIT Init NEXT Nothing',
    151,
    'The next-state relation Nothing is not defined',
  ],
  [
    'a tautology',
    'Spec == Init /\\ [][Step]_x\nLive == <>[]TRUE => TRUE\n',
    'SPECIFICATION Spec PROPERTY Live',
    77,
    'hold for every behaviour',
  ],
  [
    'a configuration that cannot be read',
    'Next == Step\n',
    'INIT Init NEXT Next CONSTANT C = {',
    255,
    'not the end of the file\nin the configuration file at line 1\n',
  ],
  [
    'a theorem for an invariant',
    'Next == Step\nTHEOREM Low == x < 3\n',
    'INIT Init NEXT Next INVARIANT Low',
    151,
    'The invariant Low is not defined',
  ],
  [
    'a variable without an initial value',
    'Start == y = 1\nNext == Step\n',
    'INIT Start NEXT Next',
    255,
    'The initial predicate gives no value to x\n',
  ],
  [
    'an ASSUME that prints variables',
    'Next == Step\nBoth == <<x, y>>\nASSUME PrintT(<<"both", Both>>)\n',
    'INIT Init NEXT Next',
    10,
    'The variable x has no value here, because there is no current state\nline 9, col 11 to line 9, col 11 of module Refused\n',
  ],
  [
    'NEXT given twice',
    'Next == Step\n',
    'INIT Init NEXT Next\nCONSTANT N = 1\nNEXT Next',
    255,
    'NEXT is given twice\nin the configuration file at line 3\n',
  ],
  [
    'a comma between names',
    'Next == Step\n',
    'INIT Init NEXT Next INVARIANT D, Init',
    151,
    'The invariant D takes arguments',
  ],
  [
    'text after a stray semicolon is only a warning',
    "Next == x' = x /\\ y' = y\n",
    'INIT Init NEXT Next; INVARIANT Nothing',
    0,
    'Warning: The configuration is read up to line 1, column 20 only',
  ],
  [
    'a property that is FALSE',
    'Spec == Init /\\ [][Step]_x\nNever == 1 > 2\n',
    'SPECIFICATION Spec PROPERTY Never',
    151,
    'The property Never is always FALSE',
  ],
  [
    'a conjunct that is FALSE',
    'Never == 1 > 2\nSpec == Init /\\ Never /\\ [][Step]_x\n',
    'SPECIFICATION Spec',
    151,
    'A conjunct of the specification is always FALSE',
  ],
  [
    'a specification that is a variable',
    'Spec == x\n',
    'SPECIFICATION Spec',
    151,
    'The variable x cannot be a conjunct',
  ],
  [
    'a constant for an initial predicate',
    'All == TRUE\nNext == Step\n',
    'INIT All NEXT Next',
    151,
    'The initial predicate All is always TRUE',
  ],
  [
    'no initial predicate',
    'Spec == [][Step]_x\n',
    'SPECIFICATION Spec',
    151,
    'has no initial predicate',
  ],
  ['an empty configuration', 'Next == Step\n', '', 151, 'gives no initial predicate'],
  [
    'an initial set of mixed kinds',
    'Mixed == x = {1, "a"} /\\ y = 1\n',
    'INIT Mixed NEXT Step',
    255,
    'Cannot compare',
  ],
  ['INIT without NEXT', 'Next == Step\n', 'INIT Init', 75, 'INIT without NEXT'],
  [
    'a specification for an initial predicate',
    'Spec == Init /\\ [][Step]_x\n',
    'INIT Spec NEXT Step',
    75,
    'A temporal formula ([]A)',
  ],
  [
    'an invariant and an action before an unknown property',
    "Act == x' = x\nNext == Step\n",
    'INIT Init NEXT Next PROPERTY Nothing INVARIANT Act',
    76,
    'The invariant Act is about more than one state',
  ],
  [
    'circular substitutions',
    'One == 1\nTwo == 2\nNext == Step\n',
    'INIT Init NEXT Next CONSTANT One <- Two Two <- One',
    151,
    'replaces One by Two, which is replaced itself',
  ],
  [
    'a constraint on steps',
    "Act == x' = x\nNext == Step\n",
    'INIT Init NEXT Next CONSTRAINT Act',
    75,
    'The constraint Act',
  ],
  [
    'an infinite set for a variable',
    "Next == x' \\in Nat /\\ y' = y\n",
    'INIT Init NEXT Next',
    75,
    'Cannot list the elements of Nat',
  ],
  [
    'infinite recursion in the initial predicate',
    'RECURSIVE F(_)\nF(n) == 1 + F(n + 1)\nBegin == x = F(0) /\\ y = <<>>\n',
    'INIT Begin NEXT Step',
    75,
    'nested too deeply',
  ],
  [
    'a specification built with higher-order operators',
    'Same(a) == a\nBy(A(_)) == A(Init /\\ [][Step]_<<x, y>>)\nSpec == By(Same)\n',
    'SPECIFICATION Spec CHECK_DEADLOCK FALSE',
    0,
    '3 states generated, 3 distinct',
  ],
  [
    'a constraint on the search level',
    'Near == TLCGet("level") < 2\n',
    'INIT Init NEXT Step CONSTRAINT Near CHECK_DEADLOCK FALSE',
    0,
    '2 states generated, 1 distinct',
  ],
  [
    'a quantifier over a set that is infinite, before the search',
    'Spec == Init /\\ [][Step]_x\nWide == \\A n \\in Nat : <>(x = n)\n',
    'SPECIFICATION Spec PROPERTY Wide',
    255,
    'A temporal formula can be quantified',
  ],
  [
    'an AXIOM is ignored',
    'AXIOM \\A g : g[0] => g[1]\nNext == Step\n',
    'INIT Init NEXT Next CHECK_DEADLOCK FALSE',
    0,
    'No error has been found',
  ],
];

const folder = new Folder();
afterAll(() => folder.remove());

const moduleOf = (name: string, body: string): string =>
  `---- MODULE ${name} ----\n${HEAD}${body}====\n`;

describe('an evaluation error', () => {
  it.each(FAILING)(
    '`lockstep tlc` reports an evaluation error with the same exit code and message code as TLC (formula %s, exit %i, message %i)',
    async (formula, exit, code, part) => {
      const text = moduleOf(
        'M',
        `Next == Step \\/ (x = 1 /\\ (${formula}) /\\ UNCHANGED <<x, y>>)\n`,
      );
      folder.write({ 'M.tla': text, 'M.cfg': 'INIT Init NEXT Next' });
      const tlc = await folder.run(['tlc', '-tool', 'M.tla']);
      const [, found, message = 'no message'] = /STARTMSG (\d+):1 .*\n(.*)/.exec(tlc.out) ?? [];
      const [, line, from, to] = (
        /^0\. Line (\d+), column (\d+) to line \d+, column (\d+) in M$/m.exec(tlc.out) ?? []
      ).map(Number);
      expect([
        tlc.code,
        Number(found),
        text.split('\n')[(line ?? 0) - 1]?.slice((from ?? 0) - 1, to),
      ]).toEqual([exit, code, part]);
      expect((await folder.run(['check', 'M.tla'])).out).toContain(message);
    },
  );

  it.each(ELSEWHERE)(
    'wherever in a model an evaluation error occurs, `lockstep tlc` prints it and exits with the same code as TLC (error in %s)',
    async (_, body, config, exit, says) => {
      folder.write({ 'M.tla': moduleOf('M', body), 'M.cfg': `INIT Init NEXT Next ${config}` });
      const { code, out } = await folder.run(['tlc', 'M.tla']);
      expect([code, out]).toEqual([exit, expect.stringContaining(says)]);
    },
  );
});

it.each(REFUSED)(
  'lockstep tlc exits with the same code as TLC on a malformed or borderline model (case: %s)',
  async (_, body, config, exit, says) => {
    folder.write({ 'Refused.tla': moduleOf('Refused', body), 'Refused.cfg': config });
    const { code, out } = await folder.run(['tlc', 'Refused.tla']);
    expect([code, out]).toEqual([exit, expect.stringContaining(says)]);
  },
);

it("lockstep tlc reports an unsupported temporal formula with TLC's message code", async () => {
  folder.write({
    'Odd.tla': moduleOf('Odd', 'Live == (<>(x = 0)) -+-> <>(x = 1)\n'),
    'Odd.cfg': 'INIT Init NEXT Step PROPERTY Live',
  });
  expect((await folder.run(['tlc', '-tool', 'Odd.tla'])).out).toContain(
    '@!@!@STARTMSG 2213:1 @!@!@',
  );
});

it('lockstep tlc rejects a module with a Java override class, unless --skip-java is given', async () => {
  const text = "---- MODULE Compiled ----\nVARIABLE x\nInit == x = 1\nNext == x' = x\n====\n";
  folder.write({ 'Compiled.tla': text, 'Compiled.cfg': 'INIT Init NEXT Next' });
  expect(await folder.run(['tlc', 'Compiled.tla'])).toMatchObject({ code: 0 });
  folder.write({ 'Compiled.class': '' });
  expect(await folder.run(['tlc', 'Compiled.tla'])).toMatchObject({
    code: 150,
    out: expect.stringContaining('Compiled.class'),
  });
  const { code, out, err } = await folder.run(['check', '--skip-java', 'Compiled.tla']);
  expect([code, out + err]).toEqual([0, expect.stringContaining('Compiled.class')]);
});
