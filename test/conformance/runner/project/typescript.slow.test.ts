import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { importCompiled } from '../../../../conformance/runner/loader/typescript.ts';
import { LOCKSTEP } from '../../../processes.ts';
import { Folder, spec } from '../../cli/support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

function load(files: Readonly<Record<string, string>>): ReturnType<typeof importCompiled> {
  folder.write(files);
  return importCompiled(join(folder.path, 'main.ts'));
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
    expect(stdout).toContain('Proved');
  },
);

test("loading a user's TypeScript keeps #private fields native, and keeps line numbers in stack traces", async () => {
  const { text, stack } = await load({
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

test("a user's TypeScript file can import through a tsconfig.json path alias such as @/count", async () => {
  const { seen } = await load({
    'tsconfig.json': '{ "compilerOptions": { "paths": { "@/*": ["./src/*"] } } }',
    'src/count.ts': 'export let n = 0;\nexport default function add() { n += 1; }',
    'src/old.cjs': 'module.exports = () => 7;',
    'main.ts':
      "import add, { n } from '@/count';\nimport old from './src/old.cjs';\nexport const seen = [n, add(), n, old()];",
  });
  expect(seen).toEqual([0, undefined, 1, 7]);
});

test("in a user's TypeScript with target ES2020, a field initialiser can read a `constructor(private ttl)` property", async () => {
  const { seen, stack } = await load({
    'tsconfig.json': '{ "compilerOptions": { "target": "ES2020" } }',
    'main.ts': `class Base { name = 'base'; }
      class Lease extends Base {
        name: string;
        #half = this.ttl / 2;
        constructor(private ttl: number) {
          super();
          this.error = new Error();
        }
        all = [this.name, this.#half, this.ttl];
      }
      export const { all: seen, error: { stack } } = new Lease(4);`,
  });
  expect(seen).toEqual(['base', 2, 4]);
  expect(stack).toContain('main.ts:7:');
});

const EXPERIMENTAL = {
  'tsconfig.json': '{ "compilerOptions": { "experimentalDecorators": true } }',
};

test('experimental decorators run on classes, methods and parameters', async () => {
  const { seen } = await load({
    ...EXPERIMENTAL,
    'main.ts': `export const seen: string[] = [];
      const mark = (name: string) => () => { seen.push(name); };
      @mark('class') class A { constructor(@mark('parameter') private b: number) {} @mark('method') m() {} }`,
  });
  expect(seen).toEqual(expect.arrayContaining(['class', 'method', 'parameter']));
});

test.each([
  ['a syntax error', {}, '\nconst x = ;', /other\.ts:2:11: Unexpected token$/],
  [
    'a standard decorator',
    {},
    'class A {\n@d m() {} }',
    /other\.ts:2:1: Lockstep cannot compile a decorator without experimental/,
  ],
  [
    'a decorated field',
    EXPERIMENTAL,
    'class A {\n@d x = 1; }',
    /other\.ts:2:1: Lockstep cannot compile a decorator on a field/,
  ],
])(
  'TypeScript that the loader cannot compile is reported with its file and line (%s)',
  async (_, files, text, message) => {
    await expect(
      load({ ...files, 'main.ts': "import './other.ts';", 'other.ts': text }),
    ).rejects.toThrow(message);
  },
);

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
      const isCompiled = Object.keys(require.cache).some((file) => file.endsWith('babel.cjs'));
      throw new Error((isCompiled ? 'compiled ' : 'cached ') + Object.keys(new Box()));`,
  };
  expect(runWith(project)).toContain('compiled a,b');
  expect(runWith({})).toContain('cached a,b');
  expect(runWith({ 'box.ts': 'export class Box { a: number; c = 1; }' })).toContain('compiled a,c');
  expect(runWith({ 'base.json': '{ "compilerOptions": { "target": "ES2020" } }' })).toContain(
    'compiled c',
  );
});
