import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { importFile } from '../../../../conformance/runner/loader/import-file.ts';
import { LOCKSTEP } from '../../../processes.ts';
import { Folder, spec } from '../../cli/support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

function load(files: Readonly<Record<string, string>>): ReturnType<typeof importFile> {
  folder.write(files);
  return importFile(join(folder.path, 'main.ts'));
}

const COUNTER = {
  ...spec('Counter', "Init == x = 0\nAdd == x' = (x + 1) % 3\nNext == Add"),
  'src/types.ts':
    'export interface State { x: number }\nexport enum Step { One = 1 }\nexport namespace Limits { export const top = 3; }',
  'src/index.ts': "export { State, Step, Limits } from './types';",
  'src/counter.ts': `import { State, Step, Limits } from './index.js';
    export class Counter {
      constructor(private readonly state: State) {}
      add(): State { return { x: (this.state.x + Step.One) % Limits.top }; }
    }`,
  // The real package may not be built.
  'node_modules/bind/package.json': '{ "type": "module", "exports": "./index.js" }',
  'node_modules/bind/index.js':
    'export const anyBinding = (binding) => ({ ...binding, open: (use) => use(binding) });',
  'binding.ts': `import { anyBinding, AnyBinding } from 'bind';
    import { Counter } from './src/counter';
    export const counter: AnyBinding = anyBinding({
      protocol: 'counter',
      spec: 'Counter.tla',
      models: ['a', 'b'].map((name) => ({ name, config: 'Counter.cfg', size: 'default' })),
      code: () => ({ init: () => [{ x: 0 }], actions: () => [{ type: 'Add' }], next: (s) => new Counter(s).add() }),
      refinement: (t) => ({ variables: { x: (s) => t.int(s.x) }, actions: { Add: () => [{ name: 'Add', parameters: [] }] } }),
      source: () => ({ file: 'src/counter.ts', name: 'Counter.add' }),
    });`,
};

test.each([
  ['{ "type": "module" }', '1'],
  ['{}', '2'],
])(
  'conform loads a TypeScript binding in both ES module and CommonJS projects (package.json %s, workers: %s)',
  (manifest, workers) => {
    folder.write({ ...COUNTER, 'package.json': manifest });
    const command = [...LOCKSTEP, 'conform', './binding.ts', '--workers', workers];
    const { status, stdout, stderr } = spawnSync(process.execPath, command, {
      cwd: folder.path,
      encoding: 'utf8',
    });
    // A busy machine adds progress lines.
    expect({ status, stderr: stderr.replace(/^\.\.\. .*\n/gm, '') }).toEqual({
      status: 0,
      stderr: '',
    });
    expect(stdout).toContain('Checked every');
  },
);

test("loading a user's TypeScript keeps #private fields native, and keeps line numbers in stack traces", async () => {
  const { text, stack } = await load({
    'tsconfig.json': '{ "compilerOptions": { "target": "es2020" } }',
    'main.ts': `enum A {
        B,
      }
      class Box {
        #secret = 1;
        constructor(
          private a: A,
        ) {}
        fail() { return new Error(String(this.#secret)); }
      }
      export const text = String(Box), stack = new Box(A.B).fail().stack;`,
  });
  expect(text).toContain('this.#secret');
  expect(stack).toContain('main.ts:9:');
});

const tsconfig = (compilerOptions: object, rest: object = {}): string =>
  JSON.stringify({ compilerOptions, ...rest });

test.each(['commonjs', 'esnext'])(
  'a stack has the positions in the source, although the compiler moves and joins lines (%s)',
  async (module) => {
    const lines = [
      "import { call } from './call';",
      'interface Unused {',
      '}',
      'class Box {',
      '  constructor(public first = new Error()) {}',
      '  method() { return new Error(); }',
      '  field = call(',
      '    () => call(() => new Error()),',
      '    () => new Error(),',
      '  );',
      '}',
      'const box = new Box();',
      'export const stacks = [box.first, box.method(), box.field].flat(2).map((e) => e.stack);',
    ];
    const { stacks } = await load({
      'tsconfig.json': tsconfig({ target: 'es2020', module }),
      'call.ts': 'export const call = (...all) => all.map((one) => one());',
      'main.ts': lines.join('\n'),
    });
    expect(stacks).toEqual(
      lines.flatMap((text, i) =>
        text.includes('new Error')
          ? expect.stringMatching(`^Error\n.*main.ts:${i + 1}:${text.indexOf('new Error') + 1}\\b`)
          : [],
      ),
    );
  },
);

test("a user's TypeScript may rely on the conveniences of bundlers", async () => {
  const { seen } = await load({
    'package.json': '{ "type": "module" }',
    'tsconfig.json': tsconfig({ paths: { '@/*': ['./src/*'] } }),
    'src/count/index.ts': 'export let n = 0;\nexport default function add() { n += 1; }',
    'old.cjs': "module.exports = Object.fromEntries([['seven', 7]]);",
    'data.json': '{ "a": 1 }',
    'main.ts': `import add, { n } from '@/count';
      import { seven } from './old.cjs';
      import data, { a } from './data.json';
      export const seen = [n, add(), n, seven, data, a, require('@/count').n, __dirname === import.meta.dirname];`,
  });
  expect(seen).toEqual([0, undefined, 1, 7, { a: 1 }, 1, 1, true]);
});

test.each([
  ['5.9.3', [[], false]],
  ['6.0.3', [['field'], true]],
])("the default target is that of the project's TypeScript %s", async (version, expected) => {
  const { seen } = await load({
    'node_modules/typescript/package.json': JSON.stringify({ version }),
    'tsconfig.json': tsconfig({ outDir: 'out' }),
    'main.ts': `class Box { field?: number }
      class Failure extends Error {}
      export const seen = [Object.keys(new Box()), new Failure() instanceof Failure];`,
  });
  expect(seen).toEqual(expected);
});

test.each([
  ['a syntax error', { 'other.ts': '\nconst x = ;' }, /other\.ts:2:11: Expression expected/],
  ['a missing module', {}, /Cannot find module '\.\/other' imported from .*main\.ts/],
  [
    'a missing export',
    { 'other.ts': "import { no } from './main'; export const f = () => no;" },
    /other\.ts: '\.\/main' does not provide an export named 'no'/,
  ],
  [
    'a top-level await below CommonJS',
    {
      'other.ts': "export const x = [require('./late')];",
      'late.ts': 'export const x = await 1;',
      'tsconfig.json': tsconfig({ target: 'es2022', module: 'commonjs' }),
    },
    /other\.ts is CommonJS, so it cannot load .*late\.ts/,
  ],
  ['a missing base', { 'tsconfig.json': '{ "extends": "./no" }' }, /tsconfig\.json cannot be read/],
  [
    'two projects that disagree',
    {
      'other.ts': 'export class Box { field?: number }',
      'tsconfig.json': tsconfig({ target: 'es2020' }, { references: [{ path: 'new.json' }] }),
      'new.json': tsconfig({ target: 'es2022' }),
    },
    /tsconfig\.json and .*new\.json compile the classes of .*other\.ts differently/,
  ],
])('the loader refuses %s, and names the file', async (_, files, message) => {
  await expect(load({ ...files, 'main.ts': "import './other';" })).rejects.toThrow(message);
});

test("a second run does not load the compiler, but sees a change to the user's code or to an extended tsconfig.json", () => {
  const runWith = (files: Readonly<Record<string, string>>): string => {
    folder.write(files);
    return spawnSync(process.execPath, [...LOCKSTEP, 'conform', './binding.ts'], {
      cwd: folder.path,
      encoding: 'utf8',
    }).stderr;
  };
  const project = {
    'package.json': '{}',
    'tsconfig.json': '{ "extends": "./base.json" }',
    'base.json': '{ "compilerOptions": { "target": "ES2022" } }',
    'box.ts': 'export class Box { a: number; b = 1; }',
    'binding.ts': `import { Box } from './box';
      const isCompiled = Object.keys(require.cache).some((file) => file.endsWith('typescript.cjs'));
      throw new Error((isCompiled ? 'compiled ' : 'cached ') + Object.keys(new Box()));`,
  };
  expect(runWith(project)).toContain('compiled a,b');
  expect(runWith({})).toContain('cached a,b');
  expect(runWith({ 'box.ts': 'export class Box { a: number; c = 1; }' })).toContain('compiled a,c');
  expect(runWith({ 'base.json': '{ "compilerOptions": { "target": "ES2020" } }' })).toContain(
    'compiled c',
  );
});
