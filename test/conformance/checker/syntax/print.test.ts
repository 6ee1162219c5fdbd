import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseModule } from '../../../../conformance/checker/syntax/parser.ts';
import { printExpr, printModule, printUnit } from './print.ts';
import { expressions } from './random.ts';
import { exprOf, moduleOf, sourceOf, unitOf, withoutPlaces } from './support.ts';

describe('printExpr', () => {
  it.each([
    ['a+b*c', 'a + b * c'],
    ['(a+b)*c', '(a + b) * c'],
    ['(a - b) - c', 'a - b - c'],
    ['a - (b - c)', 'a - (b - c)'],
    ['~(a = b)', '~(a = b)'],
    ['~a', '~a'],
    ['-(-x)', '-(-x)'],
    ["(f')[x]", "f'[x]"],
    ["([]x)'", "([]x)'"],
    ['[](P => <>Q)', '[](P => <>Q)'],
    ['SUBSET (S \\ T)', 'SUBSET (S \\ T)'],
    ['x ∈ S ∪ T', 'x \\in S \\cup T'],
    ['(S \\X T) \\X U \\X V', '(S \\X T) \\X U \\X V'],
    ['(\\E x \\in S : P) => Q', '(\\E x \\in S : P) => Q'],
    ['\\A x, y \\in S, <<a, b>> \\in T : P', '\\A x, y \\in S, <<a, b>> \\in T : P'],
    ['{(x \\in S) : y \\in T}', '{(x \\in S) : y \\in T}'],
    ['[f EXCEPT ![1,2].a = @]', '[f EXCEPT ![1, 2].a = @]'],
    ['Op(-, x)', 'Op( -, x )'],
    ['LET a == 1 IN a', 'LET a == 1 IN a'],
    ['"a\\"\\n"', '"a\\"\\n"'],
    ['\\b11', '3'],
    ['WF_(<<x>>)(A)', 'WF_<<x>>(A)'],
    ['[A]_(x.y)', '[A]_(x.y)'],
    ['F! !!(1, 2)', 'F! !!(1, 2)'],
  ])(
    'the printer writes the expression %s with normalized spacing and parentheses',
    (text, printed) => {
      expect(printExpr(exprOf(text))).toBe(printed);
    },
  );

  it('the printer aligns the bullets of /\\ and \\/ lists', () => {
    expect(printExpr(exprOf('/\\ a', '     /\\ x => \\/ b', '             \\/ c'))).toBe(
      '/\\ a\n/\\ x => (\\/ b\n         \\/ c)',
    );
  });

  it('the printer writes each definition of a LET on its own line', () => {
    expect(printExpr(exprOf('LET a == 1 f[x \\in S] == x IN a'))).toBe(
      'LET a == 1\n    f[x \\in S] == x\nIN a',
    );
  });

  it('the printer wraps a long expression over several lines', () => {
    const lines = printExpr(
      exprOf(`{${Array.from({ length: 100 }, (_, i) => i).join(', ')}}`),
    ).split('\n');
    expect(lines.length).toBeGreaterThan(2);
    expect(Math.max(...lines.map((l) => l.length))).toBeLessThan(130);
  });
});

it('the printer writes an INSTANCE definition and a whole module as TLA+ text', () => {
  const text = 'LOCAL I(x, _ + _) == INSTANCE N WITH a <- 1, + <- Op';
  expect(printUnit(unitOf(text))).toBe(text);
  expect(printModule(moduleOf('EXTENDS Naturals', 'CONSTANTS C, Op(_)', 'ASSUME A == C > 1'))).toBe(
    '---- MODULE M ----\nEXTENDS Naturals\nCONSTANTS C, Op(_)\nASSUME A == C > 1\n====\n',
  );
});

describe('round trips', () => {
  const spec = fileURLToPath(new URL('../../../../spec', import.meta.url));
  const files = readdirSync(spec, { recursive: true, encoding: 'utf8' }).filter((f) =>
    f.endsWith('.tla'),
  );

  it.each(files)('printing and reparsing spec/%s gives the same syntax tree', (file) => {
    const source = { path: file, text: readFileSync(`${spec}/${file}`, 'utf8') };
    const module = parseModule(source);
    expect(withoutPlaces(parseModule(sourceOf(printModule(module))))).toBe(withoutPlaces(module));
  });

  it('printing and reparsing a random expression gives the same syntax tree', () => {
    fc.assert(
      fc.property(expressions, (t) => {
        const first = exprOf(t);
        const again = exprOf(printExpr(first).replaceAll('\n', '\n     '));
        expect(withoutPlaces(again)).toBe(withoutPlaces(first));
      }),
      { numRuns: 300 },
    );
  });
});
