import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { Resolver } from '../../../../conformance/runner/loader/resolve.ts';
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
  const resolve = new Resolver(join(packages, 'project')).locate;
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
    new Resolver(folder.path).locate('part', join(folder.path, 'main.mjs'), false)?.file;
  expect(find()).toMatch(/a\.js$/);
  vi.stubEnv('NODE_OPTIONS', '--conditions=source');
  expect(find()).toMatch(/a\.ts$/);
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
  const found = new Resolver(join(app, 'test')).locate(
    '#app/a.js',
    join(app, 'test/main.ts'),
    false,
  );
  expect(found?.file).toBe(join(app, 'lib/a.ts'));
});
