/** Compares the modules that Lockstep loads with those that the built program loads under Node. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buildSync } from 'esbuild';
import { expect, test, vi } from 'vitest';
import { packageOf } from '../../../../conformance/support/package.ts';
import { BUNDLED, LAYOUTS } from './layouts.ts';
import { observe, project, runNode } from './support.ts';

const TSC = join(packageOf().root, 'node_modules/typescript-7/bin/tsc');

test.each(Object.entries(LAYOUTS))('%s loads as its build does', (_, layout) => {
  const { files, links = {}, builds = ['.'], main = '.', conditions } = layout;
  if (conditions !== undefined) vi.stubEnv('NODE_OPTIONS', `--conditions=${conditions}`);
  const folder = project(files);
  for (const [link, target] of Object.entries(links)) {
    mkdirSync(dirname(join(folder.path, link)), { recursive: true });
    symlinkSync(join(folder.path, target), join(folder.path, link));
  }
  const source = { main: `./${main}/src/main.ts` };
  const output = { main: `./${main}/dist/main.js` };
  const unbuilt = observe(folder, 'lockstep', source);

  const before = folder.list();
  for (const build of builds)
    expect(runNode(folder, TSC, '-p', build)).toEqual({ status: 0, output: '' });
  const expected = observe(folder, 'node', output);
  expect(String(expected.main)).not.toMatch(/^$|threw/);
  expect(unbuilt, 'in a fresh checkout').toEqual(expected);

  for (const file of folder.list().filter((one) => !before.includes(one))) {
    if (file.endsWith('.js')) folder.write({ [file]: "see('outdated');" });
    if (file.endsWith('.d.ts')) folder.write({ [file]: folder.read(file).replace('three', 'old') });
  }
  expect(observe(folder, 'lockstep', source), 'beside an outdated build').toEqual(expected);
  expect(observe(folder, 'lockstep', output), 'from an outdated build').toEqual(expected);
});

test('a project for a bundler loads as its bundle does', () => {
  const folder = project(BUNDLED);
  buildSync({
    absWorkingDir: folder.path,
    entryPoints: ['src/main.ts'],
    outfile: 'bundle.cjs',
    bundle: true,
    platform: 'node',
    conditions: ['draft'],
  });
  const expected = observe(folder, 'node', { main: './bundle.cjs' });
  expect(expected.main).toContain('installed light');
  expect(observe(folder, 'lockstep', { main: './src/main.ts' })).toEqual(expected);
});
