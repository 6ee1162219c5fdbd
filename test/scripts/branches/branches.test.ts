import { transformSync } from 'esbuild';
import { afterEach, expect, test } from 'vitest';
import { takeCounters } from '../../../scripts/branches/counters.ts';
import { instrumented } from '../../../scripts/branches/instrument.ts';
import { isReached, problemsOf, type Unreached } from '../../../scripts/branches/judge.ts';

const { code, branches } = instrumented(
  'a.ts',
  'function f(n: number, most?: number): number {\n  if (n < 0) return 0;\n  return most ?? n;\n}',
);
afterEach(() => Reflect.deleteProperty(globalThis, '__coverage__'));

/** What some calls of f reach. */
function reachedBy(calls: string): ReadonlySet<string> {
  new Function(`${transformSync(code, { loader: 'ts' }).code}; ${calls}`)();
  return new Set(takeCounters());
}

test.each([
  ['f(-1); f(1); f(1, 2)', []],
  ['f(1); f(1, 2)', ['a.ts f: true in if (n < 0) return 0;']],
  ['f(-1); f(1)', ['a.ts f: most is defined']],
  ['f(-1); f(1, 2)', ['a.ts f: n in most ?? n']],
])('%s leaves out %j', (calls, missed) => {
  const reached = reachedBy(calls);
  expect(branches.filter((one) => !isReached(one, reached)).map(({ name }) => name)).toEqual(
    missed,
  );
});

test('a branch that no model reaches must be listed, and its test must take it', () => {
  const byModels = reachedBy('f(1); f(1, 2)');
  const byTest = new Map([
    ['right', reachedBy('f(-1)')],
    ['wrong', reachedBy('f(5)')],
  ]);
  const problems = (...list: Unreached[]) => problemsOf(branches, list, byModels, byTest);
  const listed = (start: string, name: string) => ({
    reason: '',
    branches: [start],
    tests: [name],
  });

  expect(problems()).toEqual([expect.stringContaining('not listed: line 2 of a.ts f: true')]);
  expect(problems(listed('a.ts f: true', 'right'))).toEqual([]);
  expect(problems(listed('a.ts f: true', 'wrong'))).toEqual([
    expect.stringContaining('Not reached by its tests'),
  ]);
  expect(problems(listed('a.ts g', 'right'))[0]).toContain('names no branch');
});
