/** An edit of a constant changes the branches that read it, and no others. */
import { expect, test } from 'vitest';
import { loadCompiler } from '../../../../conformance/mutation/index-node.ts';
import {
  type Branch,
  branchesIn,
  changedBranches,
} from '../../../../conformance/workflows/review/branches.ts';
import { Constants } from '../../../../conformance/workflows/review/constants.ts';
import type { Files } from './support.ts';

const ts = loadCompiler();

/** The edit replaces `EDITED` in every file. The module under test is the first file. */
function changedReaders(files: Files): readonly string[] {
  const paths = Object.keys(files);
  const [main = ''] = paths;
  const specifiers = new Map(paths.map((path) => [`./${path}`, path]));
  const imports = new Map(paths.map((path) => [path, specifiers]));
  const branchesWith = (value: string): readonly Branch[] => {
    const texts = new Map(
      Object.entries(files).map(([path, text]) => [path, text.replace('EDITED', value)]),
    );
    const reads = new Constants(ts, { texts, imports }).readsIn(main);
    return branchesIn(ts, main, texts.get(main) ?? '', reads);
  };
  const { added } = changedBranches(branchesWith('1'), branchesWith('2'));
  return added.flatMap(({ node, reads }) => (reads.length > 0 ? node.getText() : []));
}

const reading = (edited: string, other: string): string =>
  `\nfunction f() { use(${edited}); use(${other}); }`;

test.each([
  ['const A = EDITED, B = 0;', 'A', 'B'],
  ['const A = EDITED, B = 0;', '{ A }', '{ A: B }'],
  ['const A = EDITED; const B = [A + 1]; const C = 0;', 'B', 'C'],
  ['const A = { b: { c: EDITED, d: 0 } } as const;', 'A.b.c', "A.b['d']"],
  ['const A = Object.freeze({ b: EDITED, c: 0 });', 'A[key]', 'A.c'],
  ['const A = { b: EDITED, c: 0 }; const { b, c } = A;', 'b', 'c'],
  ['const A = { b: EDITED, c: 0 }; const B = A;', 'B.b', 'B.c'],
  ['const [a = EDITED] = [], b = 0;', 'a', 'b'],
  ['const A = { b: EDITED }; const B = { b: 0, ...A }; const C = 0;', 'B.b', 'C'],
  ['const A = { b: EDITED, c() { return this.b; }, d() {} };', 'A.c()', 'A.d()'],
  ['const A = new Map(), B = new Map(); A.set(0, EDITED);', 'A.get(0)', 'B.get(0)'],
  ['const A = make().partEDITED, B = make().other;', 'A', 'B'],
  ['const A = Math.LNEDITED, B = Math.PI;', 'A', 'B'],
  ['function g1() {} function g2() {} const A = gEDITED;', 'A()', 'g1()'],
  ['const A = EDITED, B = 0; log(A, B);', 'A', 'B'],
  ['let a, b; if (c) a = EDITED;', 'a', 'b'],
  ['enum E { A, B = EDITED, C }', 'E.C', 'E.A'],
  ['const N = EDITED; enum E { A, B = N, C }', 'E.C', 'E.A'],
  ['class C { static A = EDITED; static B = 0; }', 'C.A', 'new C(C.B)'],
  ['var a = a.b + EDITED, c = c.d;', 'a', 'c'],
  ['const A = EDITED; const g = () => 0;', 'A', 'g() as typeof A'],
])('after %s, the edit reaches %s but not %s', (constants, edited, other) => {
  expect(changedReaders({ 'a.ts': constants + reading(edited, other) })).toEqual([
    `use(${edited});`,
  ]);
});

test.each([
  ['class C { a = EDITED; b = 0; f() { use(this.a); use(this.b); } }', 'use(this.a);'],
  ['class C { #a = EDITED; f = () => { use(this.#a); use(this); } }', 'use(this.#a);'],
  ['const A = EDITED; class C { a = { A }; f() { use(this.a.A); } }', 'use(this.a.A);'],
  [
    'class C { static a = EDITED; static f() { use(this.a); } g() { no(this.a); } }',
    'use(this.a);',
  ],
])('in %s, the edit of a field reaches %s', (text, reader) => {
  expect(changedReaders({ 'a.ts': text }).filter((one) => one.endsWith(';'))).toEqual([reader]);
});

const MODULES: Files = {
  'b.ts': 'export const A = EDITED; export const B = 0; export default { A, B };',
  'c.ts': "export * from './b.ts'; export { A as C } from './b.ts';",
  'd.json': '{ "a": EDITED, "b": 0 }',
  'e.cjs': 'const A = EDITED, B = 0; module.exports = { A, B };',
  'f.cjs': 'exports.A = EDITED; exports.B = 0;',
};

test.each([
  ['a.ts', "import { A as X, B } from './b.ts';", 'X', 'B'],
  ['a.ts', "import b from './b.ts';", 'b.A', 'b.B'],
  ['a.ts', "import { A, B } from './c.ts';", 'A', 'B'],
  ['a.ts', "import * as c from './c.ts';", 'c.C', 'c.B'],
  ['a.ts', "import * as c from './c.ts';", 'c', 'c.B'],
  ['a.ts', "const { A, B } = await import('./b.ts');", 'A', 'B'],
  ['a.ts', '', "import('./b.ts')", '0'],
  ['a.ts', "import d from './d.json' with { type: 'json' };", 'd.a', 'd.b'],
  ['a.js', "import d from './d.json' with { type: 'json' };", 'd', 'd.b'],
  ['a.ts', "import * as d from './d.json';", 'd.default.a', '0'],
  ['a.ts', "import { a, b } from './d.json';", 'a', 'b'],
  ['a.ts', "const d = require('./d.json');", 'd.a', 'd.b'],
  ['a.cjs', "const d = require('./d.json');", 'd.a', 'd.b'],
  ['a.cjs', "const { a, b } = require('./d.json');", 'a', 'b'],
  ['a.cjs', "const { A, B } = require('./e.cjs');", 'A', 'B'],
  ['a.cjs', "const e = require('./e.cjs');", 'e.A', 'e.B'],
  ['a.cjs', "const g = require('./f.cjs');", 'g.A', 'g.B'],
  ['a.js', "import e from './e.cjs';", 'e.A', 'e.B'],
])('in %s, after %s, the edit reaches %s but not %s', (path, imports, edited, other) => {
  expect(changedReaders({ [path]: imports + reading(edited, other), ...MODULES })).toEqual([
    `use(${edited});`,
  ]);
});

test.each([
  ['a local variable of the same name', 'function f() { const A = 0; return A; }', []],
  ['a condition at the top level', 'const B = A > 5 ? 1 : 0;', []],
  ['a condition in a function', 'function f(n) { if (n > A) g(); }', ['n > A']],
  ['a default argument', 'function f(n = A) {}', ['A']],
  ['a field', 'class C { n = A + 1; }', ['A + 1']],
])('the changed branches of %s', (_, code, expected) => {
  expect(changedReaders({ 'a.ts': `const A = EDITED; ${code}` })).toEqual(expected);
});
