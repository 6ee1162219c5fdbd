import { expect, it } from 'vitest';
import { withLoopLimits } from '../../../../conformance/mutation/code/loop-limits.ts';
import { loadCompiler } from '../../../../conformance/mutation/code/sources.ts';

function run(code: string): unknown {
  return new Function(withLoopLimits(loadCompiler(), `let n = 0\n${code}\nreturn n`))();
}

it.each(['while (true);', 'for (;;) n++', 'do n++\nwhile (n)', 'a: for (;;) for (;;) continue a'])(
  'the endless loop `%s` throws',
  (code) => {
    expect(() => run(code)).toThrow('a loop has not ended');
  },
);

it.each([
  ['if (n) while (n) n--; else n = 3', 3],
  ['a: b: for (let i = 0; i < 3; i++) { n++; while (true) continue a }', 3],
  ['while (n < (() => { let k = 0; while (k < 4) k++; return k })()) n++', 4],
  ['for (var i = 0; i < 2; i++);\nn = i', 2],
  ['for (let i = 0; i < 3; i++) for (let j = 0; j < 500000; j++) n++', 1_500_000],
])('`%s` keeps its meaning', (code, result) => {
  expect(run(code)).toBe(result);
});
