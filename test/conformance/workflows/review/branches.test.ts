/** Which branches an edit changes, and that their probes leave the code's behaviour alone. */
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { loadCompiler } from '../../../../conformance/mutation/index-node.ts';
import {
  branchesIn,
  changedBranches,
  withProbes,
} from '../../../../conformance/workflows/review/branches.ts';

const ts = loadCompiler();

function changes(before: string, after: string): readonly string[] {
  const { removed, added } = changedBranches(
    branchesIn(ts, 'a.ts', before),
    branchesIn(ts, 'a.ts', after),
  );
  return [
    ...removed.map(({ node }) => `- ${node.getText()}`),
    ...added.map(({ node }) => `+ ${node.getText()}`),
  ];
}

test.each([
  ['a comment', 'function f(a) { return a; }', '/** One. */ function f(a) {\n return a // a\n}'],
  ['types', 'function f(a) { return a; }', 'function f<T>(a: T): T { return a! as T; }'],
  ['declared types', 'f();', 'interface A { a: 1 }\ntype B = A;\ndeclare const c: B;\nf();'],
  [
    'imported types',
    "import { a } from 'a';",
    "import { a, type B } from 'a';\nimport type { C } from 'c';",
  ],
  ['an overload', 'class A { f(a) {} }', 'class A implements B { f(a: 1): void; f(a) {} }'],
])('an edit of %s changes no branch', (_, before, after) => {
  expect(changes(before, after)).toEqual([]);
});

test.each([
  ['if (a) b(); else c();', 'if (a) b(); else d();', ['- c();', '+ d();']],
  ['if (a || b > 9) c();', 'if (a || b > 8) c();', ['- b > 9', '+ b > 8']],
  ['x = a ? 1 : 2;', 'x = a ? 1 : 3;', ['- 2', '+ 3']],
  ['x = a ?? 1;', 'x = a ?? 2;', ['- 1', '+ 2']],
  ['x = [(a = 1) => a];', 'x = [(a = 2) => a];', ['- 1', '+ 2']],
  ['try { a(); } catch { b(); }', 'try { a(); } catch {}', ['- b();']],
  ['if (a) { b(); } c();', 'if (a) { b(); c(); }', ['- c();', '+ c();']],
])('the edit of %s to %s changes only its own branch', (before, after, expected) => {
  const inFunction = (body: string): string => `function f() { ${body} }`;
  expect(changes(inFunction(before), inFunction(after))).toEqual(expected);
});

test('the initial value of a field is a branch, because it needs an object', () => {
  expect(changes('class A { n = 1; }', 'class A { n = 2; }')).toEqual(['- 1', '+ 2']);
});

const TRICKY = `
function strict() { 'use strict'; return this === undefined }
function empty() {}
class A { constructor(n = 2) { this.n = n } }
class B extends A { constructor() { super() } get twice() { return this.n * 2 } }
const pair = (a) => (b) => ({ a, b })
function sum(list) {
  let total = 0
  outer: for (const n of list) for (let k = 0; k < n; k++)
    if (k > 1 && !(n % 2)) continue outer
    else if (k) total += n > 3 ? 10 : n || 1
    else total++
  switch (total) { case 0: case 1: return 'few'; default: total ??= 0 }
  do total--; while (total > 20)
  return total
}
function never(a) { return a }
result = [strict(), empty(), new B().twice, pair(1)(2), sum([3, 4]), sum([])] // The end`;

test('probes keep results and line numbers, and record only what runs', () => {
  const branches = branchesIn(ts, 'a.js', TRICKY);
  const probed = withProbes(
    ts,
    TRICKY,
    branches.map((branch, i) => ({ branch, probe: `seen.add(${i})`, ifFalse: `seen.add(${i})` })),
  );
  const seen = new Set<number>();
  const resultOf = (code: string): string =>
    runInNewContext(`${code}\nJSON.stringify(result)`, { seen });

  expect(resultOf(probed)).toBe(resultOf(TRICKY));
  const lineOfNever = (code: string): number =>
    code.split('\n').findIndex((line) => line.includes('never'));
  expect(lineOfNever(probed)).toBe(lineOfNever(TRICKY));
  expect(branches.flatMap(({ node }, i) => (seen.has(i) ? [] : node.getText()))).toEqual([
    '1',
    '0',
    'function never(a) { return a }',
    'return a',
  ]);
});

test('the probe of a condition does not join two lines without a semicolon', () => {
  const code = 'let a = 1\na ? a++ : a--\na';
  const probed = branchesIn(ts, 'a.js', code)
    .filter(({ kind }) => kind === 'condition')
    .map((branch) => ({ branch, probe: '0', ifFalse: '0' }));
  expect(probed).toHaveLength(1);
  expect(runInNewContext(withProbes(ts, code, probed))).toBe(2);
});
