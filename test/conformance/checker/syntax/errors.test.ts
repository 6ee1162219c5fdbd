import { describe, expect, it } from 'vitest';
import { TlaError } from '../../../../conformance/checker/common/errors.ts';
import { parseModule } from '../../../../conformance/checker/syntax/parser.ts';
import { errorOf, moduleOf, sourceOf } from './support.ts';

const end = 'the end of the module (====) is not expected here; expected:';

describe('syntax errors', () => {
  it.each([
    [['d == 1 +'], `3:1 ${end} an operand of +`],
    [['d == (1', 'e == 2'], '3:1 e is not expected here; expected: ) for the ( in line 2'],
    [['d == 1)'], '2:7 ) is not expected here; expected: an operator or the next definition'],
    [['d == 1 2'], '2:8 2 is not expected here; expected: an operator or the next definition'],
    [['d == x y'], '2:8 y is not expected here; expected: an operator or the next definition'],
    [['d(x) = x'], '2:6 = is not expected here; a definition is written with =='],
    [['d == {x in S : P}'], '2:9 in is not expected here; membership is written \\in'],
    [['d == {1, 2'], `3:1 ${end} } for the { in line 2`],
    [
      ['d == IF a THEN b', 'e == 3'],
      '3:1 e is not expected here; expected: ELSE for the IF in line 2',
    ],
    [['d == [f EXCEPT ![1] == 2]'], '2:21 == is not expected here; equality is written with ='],
    [['d == [f EXCEPT [1] = 2]'], '2:16 [ is not expected here; expected: !'],
    [['d == [f'], `3:1 ${end} ->, |->, EXCEPT or ]_ for the [ in line 2`],
    [['d == /\\ a', '     /\\ b', '    c'], `5:1 ${end} == for the definition of c`],
    [['d == \\A x \\in S P'], '2:17 P is not expected here; expected: a colon'],
    [['VARIABLES x,, y'], '2:13 , is not expected here; expected: a name'],
    [['EXTENDS A B'], '2:11 B is not expected here; expected: an operator or the next definition'],
    [['d == a \\in \\in'], '2:12 \\in is not expected here; expected: an operand of \\in'],
    [['d == a == b'], '2:8 == is not expected here; equality is written with ='],
    [['d == 1', '== 2'], '3:1 == is not expected here; expected: a name before =='],
    [
      ['d == 1', '--', 'e == 2'],
      '4:1 the definition of e begins before the one above it is complete',
    ],
    [
      ['d == a =', 'e(x, y) == 2'],
      '3:1 the definition of e begins before the one above it is complete',
    ],
    [['d == CASE a -> 1 [] OTHER 2'], '2:27 2 is not expected here; expected: ->'],
    [
      ['d == LET INSTANCE M2 IN 1'],
      '2:10 INSTANCE is not expected here; expected: a definition (in LET an instance has a name)',
    ],
    [['d == r.1'], '2:8 1 is not expected here; expected: the name of a field'],
    [['d == \u0001'], '2:6 \u0001 is not expected here; expected: an expression'],
    [['VARIABLE IF'], '2:10 IF is a reserved word and cannot be a name'],
    [['IF == 1'], '2:1 IF is a reserved word and cannot be a name'],
    [['TRUE == 1'], '2:1 TRUE is built in and cannot be defined'],
    [['d == "abc', 'e == "x"'], '2:6 this string has no closing quote'],
    [['d == "a\\qb"'], '2:8 \\q is not an escape of TLA+ strings; \\\\ \\" \\n \\t \\r \\f are'],
    [['d == 1 (* never', '(* closed *)'], '2:8 this comment is never closed'],
    [['d == /\\ (a', '  )'], '3:3 ) is not indented enough for the list item that it belongs to'],
    [
      ['THEOREM a', '<1>1. b', 'd == 1'],
      '4:1 d is not expected here; expected: the next step of this proof, the last of which is QED',
    ],
    [['d == <1>1'], '2:6 <1>1 is not expected here; expected: an expression'],
  ])('the parser reports the location and cause of the syntax error in %j', (lines, error) => {
    expect(errorOf(() => moduleOf(...lines))).toBe(`parse ${error}`);
  });

  it('the parser reports the first of two syntax errors in a long module', () => {
    const lines = Array.from({ length: 400 }, (_, i) =>
      i === 300 || i === 350 ? `d${i} == [x |-> ]` : `d${i} == /\\ ${i}\n     /\\ TRUE`,
    );
    expect(errorOf(() => moduleOf(...lines))).toBe(
      'parse 602:16 ] is not expected here; expected: an expression',
    );
  });

  it('the parser reports the correct column after tabs and comments', () => {
    expect(errorOf(() => moduleOf('\t(* \t *)\td == \t)'))).toBe(
      'parse 2:16 ) is not expected here; expected: an expression',
    );
  });

  it('the parser renders a syntax error with the source line and a caret', () => {
    expect.assertions(1);
    try {
      moduleOf('d == a ++', 'e == 1');
    } catch (error) {
      if (!(error instanceof TlaError)) throw error;
      expect(error.render()).toBe(
        'M.tla:3:1: the definition of e begins before the one above it is complete\n3 | e == 1\n    ^',
      );
    }
  });
});

describe('a file', () => {
  it.each(['', 'hello', 'd == 1', '---- MOD ULE M ----', '--algorithm x begin skip end algorithm'])(
    'the parser rejects a file without a module: %j',
    (text) => {
      expect(errorOf(() => parseModule(sourceOf(text)))).toContain(
        'parse 1:1 the file contains no module',
      );
    },
  );

  it('the parser reports a missing ==== at the end of a module', () => {
    expect(errorOf(() => parseModule(sourceOf('---- MODULE M ----\nd == 1\n\n')))).toBe(
      'parse 2:7 the module has no end: ==== is missing, or something before it',
    );
  });

  it('the parser reports a module header without its closing dashes', () => {
    expect(errorOf(() => parseModule(sourceOf('---- MODULE M\nd == 1\n====')))).toBe(
      'parse 2:1 d is not expected here; expected: the line ----',
    );
  });
});

describe('limits', () => {
  it.each([
    ['parentheses', () => ['d == ', '(\n'.repeat(20_000), '1', ')\n'.repeat(20_000)].join('')],
    ['junction lists', () => `d == ${'/\\ '.repeat(20_000)}1`],
  ])('the parser gives an error for input nested 20,000 levels deep (nested: %s)', (_, text) => {
    expect(errorOf(() => moduleOf(text()))).toMatch(
      /^unsupported .*this module is nested too deeply/,
    );
  });

  it('the parser reads a chain of 50,000 operators, and bulleted /\\ and \\/ lists nested 300 deep', () => {
    expect(moduleOf(`d == ${'"x" \\o '.repeat(50_000)} y`).units).toHaveLength(1);
    expect(moduleOf(`d == ${'/\\ '.repeat(300)}1`).units).toHaveLength(1);
  });

  it('the parser reads a conjunction of 1,000 items', () => {
    const conjunction = Array.from({ length: 1000 }, (_, i) =>
      `${i === 0 ? 'd == ' : '     '}/\\ x${i} /\\ y \\/ z`.replace('/\\ y \\/ z', '/\\ y /\\ z'),
    );
    expect(moduleOf(...conjunction).units).toHaveLength(1);
    expect(
      moduleOf(`d == ${Array.from({ length: 500 }, () => 'a /\\ b').join(' /\\ ')}`).units,
    ).toHaveLength(1);
  });
});
