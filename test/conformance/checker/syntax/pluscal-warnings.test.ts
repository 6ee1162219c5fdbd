/**
 * The translator warns where a translation does not mean what the algorithm suggests, and not about
 * similar harmless code.
 */
import { describe, expect, it } from 'vitest';
import { algorithmWarnings, translatePlusCal } from '../../../../conformance/checker/index.ts';

/** The warnings as `line: message`. The given lines are lines 4 and up of the module. */
function warnings(
  lines: readonly string[],
  options: readonly string[] = [],
  extended: string = 'Integers, Sequences, TLC',
): string {
  const path = 'Test.tla';
  const head = `---- MODULE Test ----\nEXTENDS ${extended} CONSTANT Size\n(* --algorithm Test { variables a = 0, b = 0;\n`;
  const { text } = translatePlusCal(
    { path, text: `${head}${lines.join('\n')}\n} *)\n====\n` },
    options,
  );
  return algorithmWarnings({ path, text }, () => undefined)
    .map(({ loc, message }) => `${loc.line}: ${message}`)
    .join('\n');
}

const SET = 'procedure set() { s: a := 1; return }';

describe('PlusCal warnings', () => {
  it.each<readonly [string, readonly string[], RegExp]>([
    [
      'a definition that reads through another',
      ['define { A == a  Sum(n) == A + n }', '{ l: a := 1;', 'b := Sum(2) }'],
      /^6: Sum reads the old value of a, although line 5 /,
    ],
    [
      'a definition after one branch',
      ['define { A == a }', '{ l: if (b = 0) { a := 1 };', 'await A > 0 }'],
      /^6: A reads the old/,
    ],
    [
      'a definition in a macro',
      ['define { A == a }', 'macro show() { print A }', '{ l: a := 1; show() }'],
      /^5: A reads the old/,
    ],
    [
      'a definition in an argument',
      ['define { A == a }', 'procedure p(n) { s: return }', '{ l: a := 1; call p(A) }'],
      /^6: A reads/,
    ],
    [
      'a definition in an initializer',
      [
        'define { A == a }',
        'procedure p() variable v = A; { s: return }',
        '{ l: a := 1; call p() }',
      ],
      /^5: A reads/,
    ],
    [
      'an infix definition',
      ['define { m ++ n == m + n + a }', '{ l: a := 1; b := 1 ++ 2 }'],
      /^5: \+\+ reads/,
    ],
    [
      'a with of the macro itself',
      ['macro m(n) {', 'with (n \\in {1}) { a := n } }', '{ l: m(b) }'],
      /^5: .* replaces n .* macro m/,
    ],
    [
      'a quantifier two macros down',
      [
        'macro i() { await \\E n \\in {1} : n > 0 }',
        'macro m() { i() }',
        'macro o(n) { m() }',
        '{ l: o(2) }',
      ],
      /^4: .* replaces n .* macro o/,
    ],
    [
      'a variable of an inner macro',
      ['macro i() { a := 1 }', 'macro o(a) { i() }', '{ l: o(b) }'],
      /^4: .* replaces a .* macro o/,
    ],
    [
      'a constant of an inner macro',
      ['macro i() { a := Size }', 'macro o(Size) { i() }', '{ l: o(1) }'],
      /^4: .* replaces Size /,
    ],
    [
      'a LET that is a parameter',
      ['macro m(n) { a := LET n == 1 IN n }', '{ l: m(2) }'],
      /^4: .* replaces n /,
    ],
    [
      'a captured argument',
      ['macro m(e) { with (n = 1) { a := e } }', '{ l: with (n = 2) { m(n) } }'],
      /^4: n is bound here and captures/,
    ],
    [
      'a with that is a parameter of a procedure',
      ['procedure p(n) {', 's: with (n \\in {1}) { a := n }; return }', '{ l: call p(1) }'],
      /^5: n is bound here and is also the variable of line 4/,
    ],
    [
      'a constructor that binds a renamed variable',
      [
        'process (p \\in {1}) variable i = 0; { l: a := {i : i \\in {1}} }',
        'process (q \\in {2}) variable i = 0; { m: skip }',
      ],
      /^4: i is bound here/,
    ],
    [
      'a call in a macro in a procedure',
      [
        'macro m() { call set() }',
        SET,
        'procedure go() { g: m(); h: return }',
        'fair process (p \\in {1}) { l: call go() }',
      ],
      /^4: the steps of procedure set are not fair in process p/,
    ],
    [
      'a call behind a call in a macro',
      [
        'macro m() { call go() }',
        SET,
        'procedure go() { g: call set(); return }',
        'fair+ process (p = 1) { l:- m() }',
      ],
      /^4: .* go .*\n6: .* set are not fair/,
    ],
    [
      'self in a single process',
      ['process (p = 1)', '{ l: a :=', '1 + self }'],
      /^6: self has no meaning/,
    ],
    [
      'self in an initializer',
      ['process (p = 1)', 'variable me = self;', '{ l: skip }'],
      /^5: self has no meaning/,
    ],
    ['self without processes', ['{ l: a := self }'], /^4: self has no meaning/],
    ['an unknown name', ['{ l: a := 1;', 'b := Missing }'], /^5: .* not valid TLA\+.*Missing/],
    [
      'a syntax error',
      ['{ l: a := 1;', 'b := IF a THEN 1;', 'm: skip }'],
      /^[56]: .* not valid TLA\+/,
    ],
    [
      'a label with the name of a constant',
      ['{ l: skip;', 'Size: skip }'],
      /^5: .* not valid TLA\+.*Size/,
    ],
    [
      'a disjunction over two lines',
      ['{ l: a := TRUE', '       \\/ FALSE }'],
      /^4: .* only the first operand/,
    ],
    [
      'a disjunction as an initializer',
      ['process (p = 1) variable v = TRUE \\/ FALSE; { l: skip }'],
      /^4: .* v only the first operand/,
    ],
    [
      'a choice that depends on the process',
      ['process (p \\in {1, 2}) variables me = self,', 'v \\in {me}; { l: skip }'],
      /^5: .* chooses v .* me /,
    ],
    [
      'a tail call in a recursion',
      [
        SET,
        'procedure r(n) { t: if (n > 0) { call r(0) } else {',
        'call set(); return }; u: b := n; return }',
        '{ l: call r(1) }',
      ],
      /^6: .* parameters of the recursive procedure r/,
    ],
    [
      'a goto to a renamed label',
      [SET, 'process (p = 1) { l: call set(); goto l }', 'process (q = 2) { l: skip }'],
      /^5: the goto .* label l /,
    ],
  ])(
    'PlusCal code that would translate to invalid or misleading TLA+ gets a warning with its line number (case: %s)',
    (_, lines, expected) => {
      expect(warnings(lines)).toMatch(expected);
    },
  );

  it('the PlusCal translator warns that -wf gives no fairness to a procedure that is called from a macro', () => {
    const lines = (fair: string): readonly string[] => [
      'macro m() { call set() }',
      SET,
      `${fair} process (p = 1) { l: m() }`,
    ];
    expect(warnings(lines(''), ['-wf'])).toContain('not fair');
    expect([warnings(lines('')), warnings(lines('fair'), ['-nof'])]).toEqual(['', '']);
    expect(warnings(['{ l: skip;', 'm:- skip }'], ['-wf'])).toMatch(
      /^5: the \+ or - after this label has no effect/,
    );
  });

  it.each<readonly [string, readonly string[]]>([
    ['a definition in the assignment itself', ['define { A == a }', '{ l: a := A + 1 || b := A }']],
    [
      'a definition in another step or branch',
      ['define { A == a }', '{ l: either { a := 1 } or { b := A }; m: b := A }'],
    ],
    [
      'a definition of other variables, or with a prime',
      ['define { A == a  B == b }', "{ l: a := 1; print B; print A' }"],
    ],
    [
      'a field with the name of a definition',
      ['define { A == a }', '{ l: a := 1; b := [A |-> 1].A }'],
    ],
    [
      'a parameter that is passed on',
      ['macro i(n) { a := n }', 'macro o(n) { i(n) }', '{ l: o(1) }'],
    ],
    [
      'a bound name that the caller chooses',
      ['macro m(v, test) { a := CHOOSE v \\in {1} : test }', '{ l: m(i, i > 0) }'],
    ],
    [
      'a fair procedure that is also called directly',
      ['macro m() { call set() }', SET, 'fair process (p = 1) { l: m(); k: call set() }'],
    ],
    ['a list of disjuncts', ['{ l: a := \\/ TRUE', '          \\/ FALSE }']],
    ['self in a set of processes', ['process (p \\in {1}) variable me = self; { l: a := self }']],
  ])('harmless PlusCal code gets no warning (case: %s)', (_, lines) => {
    expect(warnings(lines)).toBe('');
  });

  it('the PlusCal translator does not warn about undefined names if it cannot find one of the modules in EXTENDS', () => {
    expect(warnings(['{ l: a := Elsewhere }'], [], 'Library')).toBe('');
  });
});
