/**
 * Random expressions, each operand in parentheses: the printer takes away those that are not
 * needed.
 */
import fc from 'fast-check';
import { operatorOfSymbol } from '../../../../conformance/checker/syntax/operators.ts';

const ops = [...operatorOfSymbol.values()];
const atom = fc.constantFrom(
  'x',
  '1',
  '"s"',
  'f[x]',
  'Op(y)',
  'r.a',
  '{x}',
  '<<x, y>>',
  '[f EXCEPT ![1] = @]',
  'I!Op(x)',
  '@',
);
export const expressions: fc.Arbitrary<string> = fc.letrec<{ text: string }>((tie) => ({
  text: fc.oneof(
    { maxDepth: 5, withCrossShrink: true },
    atom,
    fc.tuple(fc.constantFrom(...ops), tie('text'), tie('text')).map(([op, a, b]) => {
      if (op.fixity === 'infix') return `((${a}) ${op.symbol} (${b}))`;
      return op.fixity === 'prefix'
        ? `(${op.symbol === '-.' ? '-' : op.symbol} (${a}))`
        : `((${a})${op.symbol})`;
    }),
    fc.tuple(tie('text'), tie('text')).map(([a, b]) => `(IF ${a} THEN ${b} ELSE ${a})`),
    fc.tuple(tie('text'), tie('text')).map(([a, b]) => `(\\E z \\in (${a}) : ${b})`),
    fc.tuple(tie('text'), tie('text')).map(([a, b]) => `(LET q == ${a} IN ${b})`),
    fc.tuple(tie('text'), tie('text')).map(([a, b]) => `(CASE ${a} -> ${b} [] OTHER -> ${a})`),
    fc.tuple(tie('text'), tie('text')).map(([a, b]) => `{${a} : v \\in ${b}}`),
    fc.tuple(tie('text'), tie('text')).map(([a, b]) => `(${a})[${b}]`),
    fc.tuple(tie('text'), tie('text')).map(([a, b]) => `[${a}]_(${b})`),
    tie('text').map((a) => `(${a}).b`),
  ),
})).text;
