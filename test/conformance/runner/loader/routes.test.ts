/** Node 22.18 and later can load TypeScript, and would define a field that `tsc` leaves out. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { LOCKSTEP } from '../../../processes.ts';
import { spec } from '../../cli/support.ts';
import { below, type Files, observe, project, runNode } from './support.ts';

const targeting = (target: string, module = 'nodenext'): string =>
  JSON.stringify({ compilerOptions: { target, module } });

const BOX =
  "export class Box { field?: number }\nsee('field' in new Box() ? 'defined' : 'left out');";

/** The first file of each route is its entry. */
const ROUTES: readonly Files[] = [
  { 'main.ts': "import './box.ts';" },
  { 'main.ts': "import './box.js';", 'box.js': "see('outdated build');" },
  { 'main.ts': "import './a.mjs'; import './box';", 'a.mjs': "export * from './box.ts';" },
  { 'main.ts': "import './a.cjs'; import './box';", 'a.cjs': "require('./box.ts');" },
  { 'main.cts': "import box = require('./box'); box.Box;" },
  { 'main.mjs': "import './a.js';", 'a.js': "import './main.mjs'; import'./box.ts';" },
  { 'main.mjs': "import {} from /* 'a' */ // b\n './box.ts';" },
  { 'main.mjs': "/* from ' */ import './box.ts';" },
  { 'main.mjs': "import '#box';" },
  { 'main.mjs': "await import('./box.ts');" },
  { 'main.mjs': "await import('./box' + '.ts');" },
  { 'main.mjs': "await import(new URL('box.ts', import.meta.url));" },
  { 'main.mjs': "import { createRequire as at } from 'module'; at(import.meta.url)('./box.ts');" },
  { 'main.mjs': "import m from 'node:module'; m.createRequire(import.meta.url)('./box.ts');" },
  { 'main.cjs': "require('./a.mjs');", 'a.mjs': "import './box.ts';" },
  { 'main.cjs': "const load = require; load('./box.ts');" },
  { 'main.cjs': "module.require(require.resolve('./box.ts'));" },
  { 'main.cjs': "exports.done = import('./box.ts');" },
];

test('a module gets its tsconfig.json and runs once, however it is reached', () => {
  const folder = project({ 'tsconfig.json': targeting('es2020') });
  const entries: Record<string, string> = {};
  for (const type of ['module', 'commonjs'])
    for (const [i, files] of ROUTES.entries()) {
      const manifest = JSON.stringify({ type, imports: { '#box': './box.ts' } });
      folder.write(below(type + i, { ...files, 'box.ts': BOX, 'package.json': manifest }));
      entries[`${type} ${JSON.stringify(files)}`] = `./${type}${i}/${Object.keys(files)[0]}`;
    }
  expect(observe(folder, 'lockstep', entries)).toEqual(
    Object.fromEntries(Object.keys(entries).map((title) => [title, ['left out']])),
  );
});

test('a package of a workspace has its own options and aliases', () => {
  const folder = project({
    'tsconfig.json': '{ "compilerOptions": { "paths": { "~/*": ["./*"] } } }',
    'main.ts': "import 'part'; import '~/box';",
    'box.ts': BOX,
    ...below('part', {
      'package.json': '{ "type": "module", "exports": "./index.ts" }',
      'tsconfig.json': '{ "compilerOptions": { "target": "es2020", "paths": { "~/*": ["./*"] } } }',
      'index.ts': "import '~/box';",
      'box.ts': BOX,
    }),
  });
  symlinkSync('../part', join(folder.path, 'node_modules/part'));
  expect(observe(folder, 'lockstep', { main: './main.ts' }).main).toEqual(['left out', 'defined']);
});

test('the target of an alias may have the extension .ts', () => {
  const folder = project({
    'tsconfig.json': '{ "compilerOptions": { "paths": { "@box": ["./box.ts"] } } }',
    'main.ts': "import { size } from '@box'; void size;",
    'box.ts': `${BOX} export const size = 1;`,
  });
  expect(observe(folder, 'lockstep', { main: './main.ts' }).main).toEqual(['defined']);
});

test('compiled modules share Lockstep, packages and plain JavaScript with the modules of Node', () => {
  const main = `import { liveBinding } from 'lockstep-consensus/live';
    import { token } from 'library';
    import { same } from './plain.mjs';
    see(same[0] === liveBinding, same[1] === token);`;
  const folder = project({
    'node_modules/library/package.json': '{ "type": "module", "exports": "./index.js" }',
    'node_modules/library/index.js': 'export const token = {};',
    'plain.mjs': `import { liveBinding } from 'lockstep-consensus/live';
      import { token } from 'library';
      see('ran');
      export const same = [liveBinding, token];`,
    'main.mts': main,
    'main.cts': main,
  });
  expect(observe(folder, 'lockstep', { imported: './main.mts', required: './main.cts' })).toEqual({
    imported: ['ran', true, true],
    required: [true, true],
  });
});

test('JavaScript that Node rejects runs at most once', () => {
  const folder = project({
    'throws.mjs': "see('ran'); throw new SyntaxError('own');",
    'broken.mjs': '\nconst x = ;',
    'computed.cjs': "see('ran'); exports['a' + 'b'] = 1;",
    'named.mjs': "import { ab } from './computed.cjs'; see(ab);",
    'node_modules/bundled/index.mjs': "import './part';",
    'node_modules/bundled/part.mjs': "see('ran');",
  });
  expect(
    observe(folder, 'lockstep', {
      throws: './throws.mjs',
      broken: './broken.mjs',
      named: './named.mjs',
      bundled: 'bundled/index.mjs',
    }),
  ).toEqual({
    throws: ['ran', 'threw SyntaxError: own'],
    broken: [expect.stringContaining('broken.mjs:2:11: ')],
    named: ['ran', 1],
    bundled: ['ran'],
  });
});

test('in a project that builds CommonJS, a binding may import a helper that awaits', () => {
  const folder = project({
    'tsconfig.json': targeting('es2022', 'commonjs'),
    'main.ts': "import { x } from './index'; see(x);",
    'index.ts': "export * from './helper';",
    'helper.ts': "see('ran'); export const x = await Promise.resolve(1);",
  });
  expect(observe(folder, 'lockstep', { main: './main.ts' }).main).toEqual(['ran', 1]);
});

const COUNTER: Files = {
  ...spec('Counter', "Init == x = 0\nAdd == x' = (x + 1) % 3\nNext == Add"),
  'code/counter.ts': `class Base { step?: number = 2; }
    export default class Counter extends Base {
      step?: number;
      x = 0;
      add(): void { this.x = (this.x + (this.step ?? 1)) % 3; }
    }`,
  'binding.mjs': `import { liveBinding } from 'lockstep-consensus/live';
    import Counter from './code/counter.ts';
    export const counter = liveBinding({
      spec: 'Counter.tla',
      create: () => new Counter(),
      handlers: { Add: (one) => one.add() },
      read: ({ x }) => ({ x }),
    });`,
};

test("the verdict follows the tsconfig.json in the code's folder, even with --cache", () => {
  const folder = project(COUNTER);
  const conform = (target: string): ReturnType<typeof runNode> => {
    folder.write({ 'code/tsconfig.json': targeting(target) });
    return runNode(folder, ...LOCKSTEP, 'conform', './binding.mjs', '--cache', 'results');
  };
  expect(conform('es2022')).toEqual({
    status: 0,
    output: expect.stringContaining('Checked every'),
  });
  expect(folder.list().filter((name) => name.startsWith('results/'))).not.toEqual([]);
  expect(conform('es2020')).toEqual({ status: 20, output: expect.stringContaining('DIVERGENT') });
});

test.each(['esnext', 'commonjs'])(
  'state behind a re-export prevents an exhaustive search (module %s)',
  (module) => {
    const folder = project({
      ...COUNTER,
      'tsconfig.json': targeting('es2022', module),
      'code/calls.ts': 'export const calls = { count: 0 };',
      'code/index.ts': "export * from './calls';",
      'code/counter.ts': `import { calls } from '.';
        export default class Counter {
          x = 0;
          constructor() { calls.count = 0; }
          add(): void { if (++calls.count < 1e6) this.x = (this.x + 1) % 3; }
        }`,
    });
    const { output } = runNode(folder, ...LOCKSTEP, 'conform', './binding.mjs');
    expect(output).toContain("accept: { hidden: ['calls'] },");
    expect(output).not.toContain('Checked every');
  },
);
