import { realpathSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { resolverFor } from '../../../../conformance/runner/loader/resolve.ts';
import { Folder } from '../../cli/support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

test('the module loader resolves a package to its .mjs file for `import` and to its .cjs file for `require`', () => {
  folder.write({
    'node_modules/dual/package.json':
      '{ "exports": { "require": "./index.cjs", "import": "./index.mjs" } }',
    'node_modules/dual/index.cjs': '',
    'node_modules/dual/index.mjs': '',
    'node_modules/project/own.ts': '',
  });
  const packages = realpathSync(join(folder.path, 'node_modules'));
  const from = join(packages, 'project/main.ts');
  const resolve = resolverFor(join(packages, 'project'));
  expect(resolve('dual', from, false)).toEqual({
    file: join(packages, 'dual/index.mjs'),
    isCopied: false,
  });
  expect(resolve('dual', from, true)).toEqual({
    file: join(packages, 'dual/index.cjs'),
    isCopied: false,
  });
  expect(resolve('./own.js', from, false)).toEqual({
    file: join(packages, 'project/own.ts'),
    isCopied: true,
  });
});

test("a package's exports follow Node's --conditions", () => {
  folder.write({
    'node_modules/part/package.json': '{ "exports": { "source": "./a.ts", "default": "./a.js" } }',
    'node_modules/part/a.ts': '',
    'node_modules/part/a.js': '',
  });
  const find = (): string | undefined =>
    resolverFor(folder.path)('part', join(folder.path, 'main.mjs'), false)?.file;
  expect(find()).toMatch(/a\.js$/);
  vi.stubEnv('NODE_OPTIONS', '--conditions=source');
  expect(find()).toMatch(/a\.ts$/);
});

test('JavaScript beside its source is loaded only while the whole build is current', () => {
  const names = ['tsconfig.json', 'a.ts', 'sub/b.ts', 'a.js', 'sub/b.js'];
  const at = (name: string) => join(folder.path, 'beside', name);
  for (const [time, name] of names.entries()) {
    folder.write({ [`beside/${name}`]: '{}' });
    utimesSync(at(name), time, time);
  }
  const find = () => resolverFor(at('.'))('./a.js', at('binding.ts'), false)?.file;
  expect(find()).toMatch(/a\.js$/);
  for (const edited of ['sub/b.ts', 'tsconfig.json']) {
    utimesSync(at(edited), 100, 100);
    expect(find()).toMatch(/a\.ts$/);
    utimesSync(at(edited), 0, 0);
  }
});

test('an alias of package.json leads to the source, and not to an earlier build', () => {
  folder.write({
    'app/package.json': '{ "imports": { "#app/*": "./dist/*" } }',
    'app/tsconfig.json': '{ "compilerOptions": { "outDir": "dist", "rootDir": "lib" } }',
    'app/test/tsconfig.json': '{}',
    'app/lib/a.ts': '',
    'app/dist/a.js': '',
  });
  const app = realpathSync(join(folder.path, 'app'));
  const found = resolverFor(join(app, 'test'))('#app/a.js', join(app, 'test/main.ts'), false);
  expect(found?.file).toBe(join(app, 'lib/a.ts'));
});
