/** A message must not contain half of a surrogate pair, because strict JSON parsers reject it. */
import { expect, test } from 'vitest';
import { textAt } from '../../../../conformance/checker/explore/explain.ts';
import { loadModule } from '../../../../conformance/checker/index.ts';
import { truncate } from '../../../../conformance/support/index.ts';

test('a string is cut between characters', () => {
  const text = '"😀😀😀😀"';
  const loc = {
    source: { path: 'A.tla', text },
    line: 1,
    col: 1,
    endLine: 1,
    endCol: text.length + 1,
  };
  expect([6, 7].map((length) => truncate(text, length))).toEqual(['"😀...', '"😀...']);
  expect([6, 7].map((length) => textAt(loc, length))).toEqual(['"😀...', '"😀...']);
});

test.each(['A == 😀', 'A == "\\😀"', '😀'])(
  'the syntax error in %s contains only whole characters',
  (line) => {
    const load = (): unknown =>
      loadModule({ path: 'A.tla', text: `---- MODULE A ----\n${line}\n====` }, () => undefined);
    expect(load).toThrow(/^\P{Surrogate}+$/u);
  },
);
