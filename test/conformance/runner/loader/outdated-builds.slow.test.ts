/** The package `core` inlines an enum of `util`, and never loads that package. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageOf } from '../../../../conformance/support/package.ts';
import { LOCKSTEP } from '../../../processes.ts';
import { type Folder, spec } from '../../cli/support.ts';
import { type Files, project, runNode } from './support.ts';

const TSC: string = join(packageOf().root, 'node_modules/typescript-7/bin/tsc');

const base = (options: object = {}): string =>
  JSON.stringify({
    compilerOptions: { module: 'nodenext', composite: true, lib: ['es5'], types: [], ...options },
  });

const config = (references: readonly string[]): string =>
  JSON.stringify({
    extends: '../base.json',
    compilerOptions: { rootDir: 'src', outDir: 'dist' },
    references: references.map((path) => ({ path })),
  });

const FILES: Files = {
  ...spec('Counter', "Init == x = 0\nAdd == x' = (x + 1) % 3\nNext == Add"),
  'base.json': base(),
  'util/package.json': '{ "type": "module", "exports": "./dist/size.js" }',
  'util/tsconfig.json': config([]),
  'util/src/size.ts': 'export const enum Size { Ring = 3 }',
  'core/package.json': '{ "type": "module" }',
  'core/src/counter.ts': `import { Size } from '@app/util';
    export class Counter { x = 0; add(): void { this.x = (this.x + 1) % Size.Ring; } }`,
  'binding.mjs': `import { liveBinding } from 'lockstep-consensus/live';
    import { Counter } from './core/dist/counter.js';
    export const counter = liveBinding({
      spec: 'Counter.tla',
      create: () => new Counter(),
      handlers: { Add: (one) => one.add() },
      read: ({ x }) => ({ x }),
    });`,
};

const EDITED_ENUM: Files = { 'util/src/size.ts': 'export const enum Size { Ring = 3, Other }' };

function builtWorkspace(references: readonly string[]): Folder {
  const folder = project({ ...FILES, 'core/tsconfig.json': config(references) });
  mkdirSync(join(folder.path, 'node_modules/@app'));
  symlinkSync(join(folder.path, 'util'), join(folder.path, 'node_modules/@app/util'));
  for (const name of ['util', 'core']) tsc(folder, '-b', name);
  return folder;
}

function tsc(folder: Folder, ...words: readonly string[]): void {
  expect(runNode(folder, TSC, ...words)).toEqual({ status: 0, output: '' });
}

/** Returns "proved", or the input that prevents the proof. */
function verdict(folder: Folder): string {
  const { status, output } = runNode(folder, ...LOCKSTEP, 'conform', './binding.mjs');
  expect(status, output).toBe(0);
  if (output.includes('Proved')) return 'proved';
  return /Limits .* is older than ([^,]*),.*\nTESTED/s.exec(output)?.[1] ?? output;
}

test.each([
  ['base.json', base({ strict: false })],
  ['core/tsconfig.json', config(['../util'])],
  ['core/src/counter.ts', String(FILES['core/src/counter.ts'])],
])('saving %s ends the proof until tsc -b has run, although it emits nothing', (file, text) => {
  const folder = builtWorkspace(['../util']);
  folder.write({ [file]: text });
  expect(verdict(folder)).toBe(file);
  tsc(folder, '-b', 'core');
  expect(verdict(folder)).toBe('proved');
});

test('a type check does not count as a build', () => {
  const folder = builtWorkspace(['../util']);
  folder.write({ 'base.json': base({ target: 'es2020' }) });
  tsc(folder, '-p', 'core', '--noEmit');
  expect(verdict(folder)).toBe('base.json');
});

test('an edit of an inlined enum ends the proof until both packages are built', () => {
  const folder = builtWorkspace(['../util']);
  folder.write(EDITED_ENUM);
  expect(verdict(folder)).toBe('util/src/size.ts');
  tsc(folder, '-b', 'util');
  expect(verdict(folder)).toBe('util/dist/size.d.ts');
  tsc(folder, '-b', 'core');
  expect(verdict(folder)).toBe('proved');
});

test('a build from the outdated declarations of a linked package is not proved', () => {
  const folder = builtWorkspace([]);
  folder.write(EDITED_ENUM);
  tsc(folder, '-b', 'core', '--force');
  expect(verdict(folder)).toBe('util/src/size.ts');
});

test("other edits keep the proof, such as a test's enum or a linter's configuration", () => {
  const folder = builtWorkspace([]);
  folder.write({
    'util/src/size.test.ts': 'const enum Case { First }',
    'core/tsconfig.eslint.json': '{ "extends": "./tsconfig.json" }',
  });
  expect(verdict(folder)).toBe('proved');
});
