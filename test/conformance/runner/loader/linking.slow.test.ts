/** Runs the same text as `.mts` files in the loader, and as `.mjs` files in Node. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { below, type Files, observe, project } from './support.ts';

/** @param programs the modules of each program by name, without a suffix; `main` is the first */
function expectSameAsNode(programs: readonly Files[]): void {
  const folder = project({
    'tsconfig.json': '{ "compilerOptions": { "verbatimModuleSyntax": true } }',
  });
  const write = (place: string, suffix: string, ending = ''): Files =>
    Object.fromEntries(
      programs.map((modules, i) => {
        for (const [name, text] of Object.entries(modules))
          folder.write(below(`${place}/${i}`, { [name + suffix]: text + ending }));
        return [JSON.stringify(modules), `./${place}/${i}/main${suffix}`];
      }),
    );
  const expected = observe(folder, 'node', write('native', '.mjs'));
  expect(Object.entries(expected).filter(([, seen]) => /^$|threw/.test(String(seen)))).toEqual([]);
  expect(observe(folder, 'lockstep', write('typed', '.mts'))).toEqual(expected);
  // A computed import keeps JavaScript from being left to Node.
  const computed = write('computed', '.mjs', '\n;(name) => import(name);');
  expect(observe(folder, 'lockstep', computed)).toEqual(expected);
}

const LIBRARY = `export let n = 1;
  export function add() { n++; return this; }
  export class Box { static size = 2; }
  export const { a, b: [c, , ...d] } = { a: 1, b: [2, 3, 4] }, none = undefined;
  export { n as 'two words' };
  export default 7;`;

const USES = [
  'see(n, add(), n, (add)(), add?.(), add`a`, n, `$' + '{n}`)',
  'let x = 1\nadd()\nif (x) add()\nelse add()\nsee(n)',
  'see({ n }, { n: 5 }.n, { [n]: n }, { n() { return n; } }.n())',
  'const { n: x, y = n } = { n: 5 }; let z; ({ z = n } = {}); see(x, y, z)',
  'see(((n) => n)(5), (function n() { return typeof n; })(), class n { static x = typeof n; }.x)',
  '{ let n = 5; see(n); } try { throw 6; } catch (n) { see(n); } for (const n of [7]) see(n)',
  'function f(x = n) { see(x, n); { var n = 5; } } f()',
  '{ function n() {} see(typeof n); } see(n); n: for (;;) break n',
  'class A extends Box { n = n; static { see(n); } [n]() {} constructor(n) { super(); } } see(new A(5), A.size, new Box)',
  'try { n = 5; } catch (error) { see(error.name, n); }',
  'Box.extra = function () { return 3; }; Box.prototype.m = () => 4; see(Box.extra(), new Box().m())',
  "see(seven, Object.entries(all), all.add() === all, all === await import('./library.mjs'))",
  'see(this, typeof require, typeof module, typeof n)',
  "add(); see((await import('./library.mjs?again')).n, n)",
  "see(await (n), await /a/.test('a'))",
  'for await (const x of [n]) see(x)',
  "see(import.meta.resolve('./no.txt') === new URL('no.txt', import.meta.url).href)",
];

const EXPORTS = [
  'export default function () {}',
  'export default async function* () {}',
  'export default function named() {}',
  'export default class {}\n[1].map(String)',
  'export default class Named {}',
  'export default () => {}',
  "import { add } from './library.mjs'\nexport default add",
  "import { add } from './library.mjs'; export { add as default, add }",
  "export * from './library.mjs'; export * from './exporter.mjs'; export const n = 5",
  "export * as inner from './library.mjs'; export { default, 'two words' as m } from './library.mjs'",
  '#!/usr/bin/env node\nexport const require = 1, exports = 2, Object = 3',
];

test('every form of import and export behaves as in Node', () => {
  const imports =
    "import seven, { n, add, Box } from './library.mjs'\nimport * as all from './library.mjs'";
  const main =
    "import * as all from './exporter.mjs'; see(Object.entries(all), all.default?.name);";
  expectSameAsNode([
    ...USES.map((use) => ({ library: LIBRARY, main: `${imports}\n${use}` })),
    ...EXPORTS.map((exporter) => ({ library: LIBRARY, exporter, main })),
    {
      failing: "see('ran'); throw new RangeError(); export {};",
      main: "for (const _ of [1, 2]) await import('./failing.mjs').catch(({ name }) => see(name));",
    },
    {
      failing: 'await 1; throw new RangeError(); export {};',
      importer: "import './failing.mjs'; see('must not run');",
      main: "for (const _ of [1, 2]) await import('./importer.mjs').catch(({ name }) => see(name));",
    },
    {
      slow: "see('ran'); await new Promise(setImmediate); export const x = 1;",
      main: "for (const { x } of await Promise.all([1, 2].map(() => import('./slow.mjs')))) see(x);",
    },
  ]);
});

const NAMES = ['main', 'a', 'b', 'c', 'd'];

function moduleOf(name: string, imports: readonly string[], waits: boolean): string {
  return [
    ...imports.map((one) => `import { read as ${one} } from './${one}.mjs';`),
    `see('${name} starts');`,
    waits ? `await new Promise(setImmediate); see('${name} resumes');` : '',
    ...imports.map((one) => `try { see(${one}()); } catch (error) { see(error.name); }`),
    `const value = '${name}';`,
    'export function read() { return value; }',
  ].join('\n');
}

test('generated modules with cycles and top-level awaits run in the same order as in Node', () => {
  const imports = fc.shuffledSubarray(NAMES, { minLength: 1, maxLength: 3 });
  const modules = NAMES.map((name) =>
    fc.tuple(imports, fc.nat(3)).map(([names, n]) => [name, moduleOf(name, names, n === 0)]),
  );
  // `a` waits for `c`, but not for `b`, although `c` imports `b`.
  const partOfCycle = {
    main: moduleOf('main', ['b', 'a'], false),
    a: moduleOf('a', ['c'], false),
    b: moduleOf('b', ['c'], true),
    c: moduleOf('c', ['b', 'main'], true),
  };
  expectSameAsNode([partOfCycle, ...fc.sample(fc.tuple(...modules), 20).map(Object.fromEntries)]);
});
