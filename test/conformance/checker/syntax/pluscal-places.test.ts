/** Expressions in a PlusCal translation are traced back to the text of the algorithm. */
import { describe, expect, it } from 'vitest';
import { algorithmPlaces, translatePlusCal } from '../../../../conformance/checker/index.ts';

const path = 'Test.tla';

function translated(algorithm: string, options: readonly string[] = []): string {
  return translatePlusCal(
    {
      path,
      text: `---- MODULE Test ----\nEXTENDS Integers, Sequences, TLC\n(* ${algorithm} *)\n====\n`,
    },
    options,
  ).text;
}

/** The text of the algorithm for the first occurrence of `part` after `BEGIN TRANSLATION`. */
function traced(text: string, part: string): string | undefined {
  const source = { path, text };
  const start = text.indexOf(part, text.indexOf('BEGIN TRANSLATION'));
  expect(start, `${part} in\n${text}`).toBeGreaterThan(0);
  const position = (offset: number): readonly [number, number] => [
    text.slice(0, offset).split('\n').length,
    offset - text.lastIndexOf('\n', offset - 1),
  ];
  const [line, col] = position(start);
  const [endLine, endCol] = position(start + part.length);
  const found = algorithmPlaces(source)?.({ source, line, col, endLine, endCol });
  if (found === undefined || found === 'generated') return found;
  const offset = (row: number, column: number): number =>
    text.split('\n', row - 1).join('\n').length + column;
  return text.slice(offset(found.line, found.col), offset(found.endLine, found.endCol));
}

const BRACES = translated(`--algorithm Test {
  variables a = 0, b \\in 1..2, f = <<0, 0>>, blank;
  define { Small == a < 9 }
  macro take(v, n) { await v >= n; v := v - n }
  macro wait(c) { await c }
  macro twice(k) { take(b, k * 2) }
  procedure set(to) variable old = 5; { s: a := to; return }
  fair process (p \\in {1, 2}) variable mine = 3; {
    one:+ await a = 0 /\\ Len(f) > mine;
\t\tmine :=\tmine + 1;
    two: if (mine # 4) { f[1] := 7 || f[2] := 8 || b := 6 };
    three: with (i \\in 1..a, j = i) { take(a, j + 1) };
    four: wait(b <= 7); twice(3); call set(a + 2);
  }
  fair+ process (q = 3) { five: while (b < 5) { assert a # 8; skip } }
}`);

const CASES: readonly (readonly [string, string])[] = [
  ['b \\in 1..2', 'b \\in 1..2'],
  ['mine = [self \\in {1, 2} |-> 3]', 'mine = 3'],
  ['a < 9', 'a < 9'],
  ['a = 0 /\\ Len(f) > mine[self]', 'a = 0 /\\ Len(f) > mine'],
  ['Len(f) > mine[self]', 'Len(f) > mine'],
  ["mine' = [mine EXCEPT ![self] = mine[self] + 1]", 'mine :=\tmine + 1'],
  ['mine[self] # 4', 'mine # 4'],
  ['![2] = 8', 'f[2] := 8'],
  ["b' = 6", 'b := 6'],
  ['\\E i \\in 1..a', 'i \\in 1..a'],
  ['a >= (j + 1)', 'v >= n'],
  ["a' = a - (j + 1)", 'v := v - n'],
  ['b <= 7', 'b <= 7'],
  ['b >= (3 * 2)', 'v >= n'],
  ['3 * 2', 'k * 2'],
  ["to' = [to EXCEPT ![self] = a + 2]", 'a + 2'],
  ['b < 5', 'b < 5'],
  ['WF_vars(p(self))', 'fair process (p \\in {1, 2})'],
  ['WF_vars(set(self))', 'fair process (p \\in {1, 2})'],
  ['SF_vars(one(self))', 'one:+'],
  ['SF_vars(q)', 'fair+ process (q = 3)'],
  ['blank = defaultInitValue', 'generated'],
  ['pc[3] = "five"', 'generated'],
  ['pc\' = [pc EXCEPT ![3] = "five"]', 'generated'],
  ["old' = [old EXCEPT ![self] = Head(stack[self]).old]", 'generated'],
  ["stack' = [stack EXCEPT ![self] = Tail(stack[self])]", 'generated'],
  ['UNCHANGED << b, f >>', 'generated'],
  ['({1, 2}) \\cup {3}', 'generated'],
  ['pc[self] = "Done"', 'generated'],
];

describe('the source map of a PlusCal translation', () => {
  it.each(CASES)(
    'an expression in the generated TLA+ maps back to the PlusCal text that it came from (%s to %s)',
    (part, expected) => {
      expect(traced(BRACES, part)).toBe(expected);
    },
  );

  it.each<readonly [string, (text: string) => string]>([
    ['CRLF', (text) => text.replaceAll('\n', '\r\n')],
    ['no checksums', (text) => text.replace(/ \(chksum.*/, '')],
    ['lines added above', (text) => text.replace('EXTENDS', '\n\nEXTENDS')],
    [
      'the translation above the algorithm',
      (text) => text.replace(/(\(\* --.*?\*\)\n)(\\\* BEGIN.*END TRANSLATION \n)/s, '$2$1'),
    ],
    [
      'other parentheses and unchanged variables',
      (text) => text.replace('/\\ a = 0\n', '/\\ a = (0)\n').replaceAll('<< a, b,', '<<b, a,'),
    ],
  ])(
    'the source map from generated TLA+ back to PlusCal stays correct after the file is reformatted (%s)',
    (_, change) => {
      const text = change(BRACES);
      expect(text).not.toBe(BRACES);
      expect(CASES.map(([part]) => [part, traced(text, part)])).toEqual(CASES);
    },
  );

  const LOOP =
    '--fair algorithm Test\nvariable a = 0;\nbegin l: while TRUE do await a < 3;\n  a := a + 1 end while end algorithm';

  it.each([[[]], [['-version', '1.4']]])(
    "generated TLA+ maps back to an algorithm written in PlusCal's begin/end syntax (translator options %j)",
    (options) => {
      const text = translated(LOOP, options);
      expect(['a < 3', "a' = a + 1", 'WF_vars(Next)'].map((part) => traced(text, part))).toEqual([
        'a < 3',
        'a := a + 1',
        '--fair',
      ]);
    },
  );

  it('a fairness condition added by the -wf option maps back to the PlusCal process declaration', () => {
    const text = translated(
      '--algorithm Test variable a = 0; process p = 1 begin l: a := 1 end process end algorithm',
      ['-wf'],
    );
    expect(traced(text, 'WF_vars(p)')).toBe('process p = 1');
  });

  it("a translated expression still maps to its PlusCal source after a formatter changes an operator's spelling", () => {
    expect(traced(BRACES.replace('mine[self] # 4', 'mine[self] /= 4'), 'mine[self] /= 4')).toBe(
      'mine # 4',
    );
  });

  it('generated TLA+ is not mapped back to a PlusCal expression that the user has edited since the translation', () => {
    const text = BRACES.replace('mine # 4', 'mine # 5').replace('v >= n', 'v + 1 >= n');
    expect(['mine[self] # 4', 'a >= (j + 1)', "b' = 6"].map((part) => traced(text, part))).toEqual([
      undefined,
      undefined,
      'b := 6',
    ]);
  });

  it('a TLA+ definition written after END TRANSLATION is not mapped to any PlusCal source text', () => {
    expect(traced(BRACES.replace('====', 'Inv == a < 77\n===='), 'a < 77')).toBeUndefined();
  });

  it.each([
    ['an algorithm', '---- MODULE Test ----\n===='],
    ['a translation', `---- MODULE Test ----\n(* ${LOOP} *)\n====`],
    ['a valid algorithm', BRACES.replace('await c', 'await')],
  ])(
    'no source map is built for a module unless it has both a valid PlusCal algorithm and its TLA+ translation (missing: %s)',
    (_, text) => {
      expect(algorithmPlaces({ path, text })).toBeUndefined();
    },
  );
});
