import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { resolverFor } from '../../../../conformance/runner/loader/resolve.ts';
import { Folder } from '../../cli/support.ts';

const folder = new Folder();
afterAll(() => folder.remove());

test('the module loader resolves a package to its .mjs file for `import` and to its .cjs file for `require`', async () => {
  folder.write({
    'node_modules/dual/package.json':
      '{ "exports": { "require": "./index.cjs", "import": "./index.mjs" } }',
    'node_modules/dual/index.cjs': '',
    'node_modules/dual/index.mjs': '',
    'node_modules/project/own.ts': '',
  });
  const packages = realpathSync(join(folder.path, 'node_modules'));
  const from = join(packages, 'project/main.ts');
  const resolve = await resolverFor(join(packages, 'project'), undefined);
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
