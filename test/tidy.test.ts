/** Checks that each house rule can fail. `npm run lint` applies the rules to the repository. */
import { describe, expect, it } from 'vitest';
import { RULES } from '../scripts/tidy/rules.ts';

/** Sources that break a rule and similar sources that do not, each with its path. */
interface Planted {
  readonly bad: readonly (readonly [path: string, text: string])[];
  readonly good: readonly (readonly [path: string, text: string])[];
}

const todo = 'TO' + 'DO';
const silence = '@' + 'ts-';
const machine = `/${'ho' + 'me'}/user/lockstep`;
const registry = `https://npm.example-${'artifac' + 'tory'}.test/`;
const long = 'word '.repeat(20).trim();

const planted: Readonly<Record<string, Planted>> = {
  'no any': {
    bad: [
      ['src/core/a.ts', 'export const f = (x: any): number => x;'],
      ['test/a.test.ts', 'const x = y as any;'],
    ],
    good: [['src/core/a.ts', '// any\nconst any = "any";']],
  },
  'no non-null assertion': {
    bad: [
      ['conformance/a.ts', 'const x = a[0]!;'],
      ['conformance/a.ts', 'const x = a!.b;'],
      ['conformance/a.ts', 'let x!: number;'],
    ],
    good: [['conformance/a.ts', 'const x = !a && b !== c;']],
  },
  'no silencing cast': {
    bad: [
      ['src/core/a.ts', 'const x = y as string;'],
      ['src/core/a.ts', 'const x = y[0] as number;'],
      ['conformance/checker/a.ts', 'const x = y as unknown as string;'],
      ['conformance/a.ts', 'const x = <string>y;'],
    ],
    good: [
      [
        'src/core/a.ts',
        'const x = [1] as const;\nimport { a as b } from "./c.ts";\nconst z = { a: 1 } satisfies object;',
      ],
      ['conformance/checker/a.ts', 'const x = row[0] as number;'],
    ],
  },
  'no tuple declaration': {
    bad: [
      ['src/core/a.ts', 'const [a, b] = [x, y];'],
      ['test/a.test.ts', 'const [a = 0, b] = [x, y] as const;'],
      ['scripts/a.mjs', 'for (let [i, j] = [0, 0]; ; ) {}'],
    ],
    good: [
      ['src/core/a.ts', '[a, b] = [b, a];'],
      ['src/core/a.ts', 'const [a, b] = [x, y].map(f);\nconst [first] = [...set];'],
    ],
  },
  'comments fit the line width': {
    bad: [
      ['src/core/a.ts', `// ${long.slice(1)}`],
      ['src/core/a.ts', `/**\n * ${long}\n */\nconst a = 1;`],
      ['src/core/a.ts', `f(\n    a, // ${long}\n);`],
      ['conformance/a.tsx', `const a = <p>{/* ${long} */}</p>;`],
    ],
    good: [
      ['src/core/a.ts', `// ${long.slice(2)}\r\n`],
      ['src/core/a.ts', `const a = \`\n// ${long}\n\`;`],
      ['src/core/a.ts', `/**\n * | ${long} |\n *     ${long}\n * ${'x'.repeat(100)}\n */`],
      ['src/core/a.ts', `// biome-ignore lint/a: ${long}`],
    ],
  },
  'no call of Object': {
    bad: [
      ['src/core/a.ts', 'const x = Object(y).z;'],
      ['test/a.test.ts', 'const x = Object(y);'],
    ],
    good: [['src/core/a.ts', 'const x = Object.keys(isObject(y));']],
  },
  'no comment silences a tool': {
    bad: [
      ['src/core/a.ts', `// ${silence}expect-error: it is late`],
      ['src/core/a.ts', `/* ${silence}ignore */`],
      ['src/core/a.ts', `// ${silence}nocheck`],
      ['src/core/a.ts', `/* ${'v8'} ignore next */`],
      ['src/core/a.ts', `// ${'biome'}-ignore-all lint: all of it`],
    ],
    good: [['src/core/a.ts', '// the option is named ts-ignore\n/** @returns a word */']],
  },
  'no test has its own timeout': {
    bad: [
      ['test/a.test.ts', "it('a', () => {}, 1000);"],
      ['test/a.test.ts', "describe.each([1])('a', { timeout: 1000 }, () => {});"],
      ['test/a.test.ts', 'await expect.poll(read, { timeout: 1000 }).toBe(1);'],
      ['test/a.test.ts', 'await vi.waitFor(read);'],
    ],
    good: [
      ['test/a.test.ts', "it('a', () => expect.poll(() => member.read({ timeout: 50 })).toBe(1));"],
    ],
  },
  'no test is skipped or run alone': {
    bad: [
      ['test/a.test.ts', "it.skip('a', () => {});"],
      ['test/a.test.ts', "describe.only('a', () => {});"],
      ['test/a.test.ts', "it.concurrent.only('a', () => {});"],
      ['test/a.test.ts', "test.todo('a');"],
      ['test/a.test.ts', "it.skipIf(slow)('a', () => {});"],
      ['test/a.test.ts', "it('a', (ctx) => ctx.skip('no'));"],
      ['test/a.test.ts', "xit('a', () => {});"],
    ],
    good: [
      ['test/a.test.ts', "it('a.skip', () => { expect(reader.skip(1)).toBe(2); });"],
      ['test/conformance/engines/real.ts', "ctx.skip('no TLC');"],
    ],
  },
  'nothing is left unfinished': {
    bad: [
      ['src/core/a.ts', `// ${todo}: later`],
      ['README.md', `${'FIX' + 'ME'}`],
      ['spec/a/A.tla', `\\* ${todo}`],
    ],
    good: [['src/core/a.ts', '// nothing to do; the todo list is empty']],
  },
  'src is pure': {
    bad: [
      ['src/paxos/a.ts', 'const t = Date.now();'],
      ['src/paxos/a.ts', 'const t = new Date();'],
      ['src/paxos/a.ts', 'const r = Math.random();'],
      ['src/paxos/a.ts', 'console.log(1);'],
      ['src/paxos/a.ts', 'const e = process.env;'],
      ['src/paxos/a.ts', 'setTimeout(f, 1);'],
      ['src/paxos/a.ts', "import { readFileSync } from 'node:fs';"],
      ['src/paxos/a.ts', 'const u = import.meta.url;'],
      ['src/paxos/a.ts', "const m = import('./b.ts');"],
      ['src/paxos/a.ts', 'globalThis.x = 1;'],
    ],
    good: [
      [
        'src/paxos/a.ts',
        '// Date.now\nconst a = { process: 1, self: "p1" };\nconst b = a.process + a.self.length;\nconst f = (self: string) => self;\nMath.max(1, 2);',
      ],
    ],
  },
  'src has no class and no promise': {
    bad: [
      ['src/paxos/a.ts', 'class A {}'],
      ['src/paxos/a.ts', 'const A = class {};'],
      ['src/paxos/a.ts', 'async function f(): Promise<void> {}'],
      ['src/paxos/a.ts', 'type P = Promise<number>;'],
    ],
    good: [['src/paxos/a.ts', '// a class of promises\nconst promise = "Promise";']],
  },
  'src is readonly': {
    bad: [
      ['src/paxos/a.ts', 'interface S { ballot: number }'],
      ['src/paxos/a.ts', 'type S = { readonly log: number[] };'],
      ['src/paxos/a.ts', 'interface S { readonly m: Map<string, number> }'],
      ['src/paxos/a.ts', 'interface S { [k: string]: number }'],
    ],
    good: [
      [
        'src/paxos/a.ts',
        'interface S { readonly log: readonly number[]; readonly [k: string]: unknown; next(s: S): S }',
      ],
    ],
  },
  'immer is imported once': {
    bad: [
      ['src/paxos/a.ts', "import { produce } from 'immer';"],
      ['conformance/a.ts', "export * from 'immer';"],
    ],
    good: [['src/paxos/a.ts', "import { produce } from '../core/immer.ts';"]],
  },
  'no path of one machine': {
    bad: [
      ['README.md', `cd ${machine}`],
      ['scripts/a.ts', `const dir = '/${'wo' + 'rk'}/out';`],
      ['package.json', `"x": "/${'ro' + 'ot'}/.npmrc"`],
    ],
    good: [['README.md', `https://example.org${machine} and src${machine}, network/work/x`]],
  },
  'no registry but the public one': {
    bad: [
      ['.npmrc', `registry=${registry}`],
      ['package-lock.json', '"resolved":' + ' "http://10.0.0.1:4873/immer.tgz"'],
      ['package-lock.json', `"resolved": "${registry}immer.tgz"`],
      ['README.md', `see ${registry}`],
    ],
    good: [
      [
        'package-lock.json',
        '"resolved": "https://registry.npmjs.org/immer/-/immer-11.2.10.tgz",\n"funding": { "url": "https://example.org" }',
      ],
    ],
  },
};

describe('each rule', () => {
  it('every lint rule has a test case', () => {
    expect(Object.keys(planted).sort()).toEqual(RULES.map((rule) => rule.name).sort());
  });

  it.each(RULES.map((rule) => [rule.name, rule] as const))(
    'the lint rule "%s" flags its bad examples and accepts its good examples',
    (_, rule) => {
      for (const [path, text] of planted[rule.name]?.bad ?? []) {
        expect(rule.applies(path), path).toBe(true);
        expect(rule.check({ path, text }), text).not.toEqual([]);
      }
      for (const [path, text] of planted[rule.name]?.good ?? [])
        expect(rule.check({ path, text }), text).toEqual([]);
    },
  );
});
