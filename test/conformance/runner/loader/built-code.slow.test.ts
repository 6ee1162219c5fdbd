/** No command and no assertion may pass on an outdated build, unless the binding accepts that. */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { LOCKSTEP } from '../../../processes.ts';
import { type Folder, spec } from '../../cli/support.ts';
import { type Files, project, runNode } from './support.ts';

const counter = (size: number): string => `export class Counter {
  x = 0;
  add() { this.x = (this.x + 1) % ${size}; }
}`;

const binding = (more = ''): string => `import { liveBinding } from 'lockstep-consensus/live';
import { Counter } from 'core';
export const counter = liveBinding({
  spec: 'Counter.tla',
  create: () => new Counter(),
  handlers: { Add: (one) => one.add() },
  read: ({ x }) => ({ x }),
  ${more}
});`;

const ACCEPT = "accept: { built: ['core'] },";
const WITH_OUT_DIR = { 'core/tsconfig.json': '{ "compilerOptions": { "outDir": "made" } }' };

/** The build is right, and stays as it is. */
function workspace(files: Files): Folder {
  const folder = project({
    ...spec('Counter', "Init == x = 0\nAdd == x' = (x + 1) % 3\nNext == Add"),
    '.gitignore': 'made\nnode_modules\n',
    'core/package.json': '{ "type": "module", "exports": "./made/index.js" }',
    'core/code/index.ts': counter(3),
    'core/made/index.js': counter(3),
    'binding.mjs': binding(),
    'test.mjs': `import { expectLockstep } from 'lockstep-consensus/vitest';
      import { counter } from './binding.mjs';
      await expectLockstep(counter);`,
    ...files,
  });
  mkdirSync(join(folder.path, 'node_modules'), { recursive: true });
  symlinkSync(join(folder.path, 'core'), join(folder.path, 'node_modules/core'));
  const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
  for (const words of [['init'], ['add', '.'], [...identity, 'commit', '-m', 'first']])
    execFileSync('git', words, { cwd: folder.path, stdio: 'ignore' });
  return folder;
}

const run = (folder: Folder, command: string, ...words: readonly string[]) =>
  runNode(folder, ...LOCKSTEP, command, './binding.mjs', ...words);

test('the commands find a bug that is only in the source', () => {
  const folder = workspace(WITH_OUT_DIR);
  expect(run(folder, 'conform', '--cache', 'made/cache').output).toContain('Checked every');
  folder.write({ 'core/code/index.ts': counter(4) });
  expect(run(folder, 'conform', '--cache', 'made/cache').status).toBe(20);
  expect(run(folder, 'replay').status).toBe(20);
  const review = runNode(folder, ...LOCKSTEP, 'review', 'HEAD');
  expect(review.status, review.output).toBe(20);
  expect(review.output).toContain('core/code/index.ts');
});

test('a test that runs a build fails, until the binding accepts it', () => {
  const folder = workspace(WITH_OUT_DIR);
  expect(runNode(folder, 'test.mjs')).toEqual({
    status: 1,
    output: expect.stringContaining(ACCEPT),
  });
  folder.write({ 'binding.mjs': binding(ACCEPT) });
  expect(runNode(folder, 'test.mjs')).toEqual({ status: 0, output: '' });
});

test.each([
  ['git ignores it', {}],
  [
    'it is in an outDir',
    {
      '.gitignore': 'node_modules',
      'core/tsconfig.json': '{ "compilerOptions": { "outDir": "made", "rootDir": "." } }',
    },
  ],
])('a bundle without a known source is a gap, because %s', (_, files) => {
  const folder = workspace(files);
  for (const command of ['conform', 'replay', 'mutate'])
    expect(run(folder, command), command).toEqual({
      status: 21,
      output: expect.stringContaining(ACCEPT),
    });
  folder.write({ 'binding.mjs': binding(ACCEPT) });
  expect(run(folder, 'conform').status).toBe(0);
});

const IS_A_GAP = { status: 21, output: expect.stringContaining(ACCEPT) };

test('a .gitignore needs no repository', () => {
  const folder = workspace({});
  rmSync(join(folder.path, '.git'), { recursive: true });
  expect(run(folder, 'conform')).toEqual(IS_A_GAP);
});

const FOR_A_BUNDLER = {
  '.gitignore': 'node_modules',
  'core/package.json': '{ "name": "core", "type": "module", "exports": "./made/index.js" }',
  'core/tsconfig.json': '{ "compilerOptions": { "noEmit": true }, "include": ["code"] }',
};

test('a committed bundle of a package in TypeScript is a gap', () => {
  expect(run(workspace(FOR_A_BUNDLER), 'conform')).toEqual(IS_A_GAP);
});

test('a bundle that is not built yet gets advice', () => {
  const folder = workspace(FOR_A_BUNDLER);
  rmSync(join(folder.path, 'core/made'), { recursive: true });
  expect(run(folder, 'conform').output).toContain(
    'If the file is not built yet, import the source',
  );
});

test.each([
  ['file:./core', 21],
  ['file:./core.tgz', 0],
  ['^1.0.0', 0],
])('an installed copy of the version %s exits with %i', (core, status) => {
  const folder = workspace({ 'package.json': JSON.stringify({ dependencies: { core } }) });
  rmSync(join(folder.path, 'node_modules/core'));
  cpSync(join(folder.path, 'core'), join(folder.path, 'node_modules/core'), { recursive: true });
  expect(run(folder, 'conform').status).toBe(status);
});

test('JavaScript that git keeps is no build', () => {
  expect(run(workspace({ '.gitignore': 'node_modules' }), 'conform').status).toBe(0);
});

test("a package's `types` lead from its bundle to its source", () => {
  const folder = workspace({
    'core/package.json': '{ "type": "module", "main": "made/index.js", "types": "code/index.ts" }',
    'core/code/index.ts': counter(4),
  });
  expect(run(folder, 'conform').status).toBe(20);
});
