import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ModuleCompiler } from '../../../../conformance/runner/loader/compile.ts';
import { Emitter } from '../../../../conformance/runner/loader/emit.ts';
import { moduleCacheIn } from '../../../../conformance/runner/loader/module-cache.ts';
import { BUILD_RECORD } from '../../../../conformance/support/build-record.ts';
import { Folder } from '../../cli/support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
  folder.write({
    [BUILD_RECORD]: 'first build',
    'tsconfig.json': '{ "extends": "./base.json" }',
    'base.json': '{ "compilerOptions": { "paths": { "limit": ["./limit"] } } }',
    'limit/index.ts': limit('old'),
    'other.ts': limit('new'),
    'main.ts': "import { Limit } from 'limit';\nexport const top = Limit.Top;",
  });
});
afterEach(() => {
  vi.restoreAllMocks();
  folder.remove();
});

const CACHE = 'node_modules/.cache/lockstep/modules';

const limit = (value: string): string => `export const enum Limit { Top = "${value}" }`;

/** Compiles main.ts as a new process would. */
function compile(): string {
  const compiler = new ModuleCompiler(folder.path, moduleCacheIn(folder.path));
  return compiler.compile(join(folder.path, 'main.ts')).code;
}

test('an unchanged module is compiled once for each build of Lockstep', () => {
  const emit = vi.spyOn(Emitter.prototype, 'emit');
  expect(compile()).toBe(compile());
  expect(emit).toHaveBeenCalledTimes(1);
  folder.write({ [BUILD_RECORD]: 'second build' });
  compile();
  expect(emit).toHaveBeenCalledTimes(2);
});

test.each([
  ['its text changes', { 'main.ts': 'export const top = "new";' }],
  ['an inlined constant changes', { 'limit/index.ts': limit('new') }],
  ['a new file hides an imported folder', { 'limit.ts': limit('new') }],
  [
    'an inherited alias changes',
    { 'base.json': '{ "compilerOptions": { "paths": { "limit": ["./other"] } } }' },
  ],
])('a module is compiled again if %s', (_, files) => {
  expect(compile()).toContain('"old"');
  folder.write(files);
  expect(compile()).toContain('"new"');
});

test('an edit inside a function does not compile the modules that import it again', () => {
  const withBody = (body: string): Record<string, string> => ({
    'limit/index.ts': `${limit('old')}\nexport class Pool { size() { ${body} } }`,
  });
  folder.write(withBody('return 1;'));
  compile();
  const emit = vi.spyOn(Emitter.prototype, 'emit');
  folder.write(withBody('return 20;'));
  expect(compile()).toContain('"old"');
  expect(emit).not.toHaveBeenCalled();
});

test.each([
  'import { chosen } from "./choice";\nexport const top = chosen().Limit.Top;',
  'import * as choice from "./choice";\nexport const top = choice.result.Limit["Top"];',
])('a constant is inlined again if a function decides its enum: %s', (main) => {
  const choosing = (name: string): Record<string, string> => ({
    'choice.ts': `import * as first from 'limit';
      import * as second from './other';
      export function chosen() { return ${name}; }
      export const result = chosen();`,
  });
  folder.write({ 'main.ts': main, ...choosing('first') });
  expect(compile()).toContain('"old"');
  folder.write(choosing('second'));
  expect(compile()).toContain('"new"');
});

test('a module is compiled again if a function decides the metadata of its decorators', () => {
  const returning = (value: string): Record<string, string> => ({
    'other.ts': `function make() { return ${value}; }\nexport type Made = ReturnType<typeof make>;`,
  });
  folder.write({
    'base.json':
      '{ "compilerOptions": { "experimentalDecorators": true, "emitDecoratorMetadata": true } }',
    'main.ts': `import type { Made } from './other';
      const note = (...all: unknown[]) => {};
      export class Row { @note field?: Made }`,
    ...returning('1'),
  });
  expect(compile()).toContain('Number');
  folder.write(returning('"one"'));
  expect(compile()).toContain('String');
});

test('a module is compiled again if its cached file is damaged', () => {
  compile();
  for (const file of readdirSync(join(folder.path, CACHE)).map((name) => join(CACHE, name)))
    folder.write({ [file]: folder.read(file).replace('\\"old', '\\"bad') });
  expect(compile()).toContain('"old"');
});

test('modules still load if the cache cannot be written', () => {
  folder.write({ node_modules: '' });
  expect(compile()).toContain('"old"');
});

test("other users cannot read a user's cached modules", () => {
  compile();
  expect(statSync(join(folder.path, CACHE)).mode & 0o077).toBe(0);
});
