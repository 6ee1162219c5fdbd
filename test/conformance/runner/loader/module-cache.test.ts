import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { withModuleCache } from '../../../../conformance/runner/loader/module-cache.ts';
import { Folder } from '../../cli/support.ts';

let folder: Folder;
beforeEach(() => {
  folder = new Folder();
});
afterEach(() => folder.remove());

const CACHE = 'node_modules/.cache/lockstep/modules';
const MODULE = { filename: '/project/a.ts', source: 'let x = 1;', async: true };

/** Loads a module as a new process would. @param code the compiler's output, if it is called */
function load(code: string, module = MODULE, compiler = 'v1'): string {
  return withModuleCache(() => code, compiler, folder.path)(module);
}

test('an unchanged module is not compiled again', () => {
  load('old');
  const compile = vi.fn();
  expect(withModuleCache(compile, 'v1', folder.path)(MODULE)).toBe('old');
  expect(compile).not.toHaveBeenCalled();
});

test.each([
  ['text', { source: 'let x = 2;' }, 'v1'],
  ['path', { filename: '/other/a.ts' }, 'v1'],
  ['kind of import', { async: false }, 'v1'],
  ['compiler', {}, 'v2'],
])('a module is compiled again if its %s changes', (_, change, compiler) => {
  load('old');
  expect(load('new', { ...MODULE, ...change }, compiler)).toBe('new');
});

test('a failed compilation is not stored', () => {
  load('exports.__JITI_ERROR__ = {}');
  expect(load('new')).toBe('new');
});

test('a module is compiled again if its cached file is damaged', () => {
  load('old');
  const file = join(CACHE, ...readdirSync(join(folder.path, CACHE)));
  folder.write({ [file]: folder.read(file).replace('old', 'bad') });
  expect(load('new')).toBe('new');
});

test('modules still load if the cache cannot be written', () => {
  folder.write({ node_modules: '' });
  expect([load('old'), load('new')]).toEqual(['old', 'new']);
});

test("other users cannot read a user's cached modules", () => {
  load('old');
  expect(statSync(join(folder.path, CACHE)).mode & 0o077).toBe(0);
});
