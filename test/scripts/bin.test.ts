/** In a clone, the command builds if and only if an input has changed. */
import { rmSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readSources } from '../../scripts/build/bundle.ts';
import { inputFiles, PROGRAM, stateOf } from '../../scripts/build/state.mjs';
import { printing, root, smallClone } from './small-clone.ts';

test('the command builds on first use and after an edit that keeps size and time, and says so on stderr', async () => {
  const { clone, launch } = smallClone();
  const setTime = () => utimesSync(join(clone.path, 'src/main.ts'), 1000, 1000);
  setTime();
  expect(await launch()).toEqual({ code: 0, out: 'old', err: expect.stringMatching(/^Building/) });
  expect(await launch()).toEqual({ code: 0, out: 'old', err: '' });

  clone.write({ 'src/main.ts': printing('new') });
  setTime();
  expect(await launch()).toMatchObject({ out: 'new', err: expect.stringContaining('changed') });
});

test('a build depends on its sources, settings, tools and output, and on no other file', async () => {
  const { clone, launch } = smallClone();
  await launch();
  const stateWith = (path: string) => {
    clone.write({ [path]: '{ "version": "2" }' });
    const state = stateOf(clone.path, PROGRAM);
    rmSync(join(clone.path, path));
    return state;
  };
  clone.write({ 'src/main.ts': printing('old') });

  for (const path of [
    'src/deep/new.ts',
    'conformance/tools.lock.json',
    'scripts/build/new.ts',
    'package-lock.json',
    'node_modules/tool/package.json',
  ])
    expect(stateWith(path), path).toBe('stale');
  for (const path of [
    'spec/Raft.tla',
    'test/new.ts',
    'src/README.md',
    'src/.#main.ts',
    'conformance/explorer/page/main.ts',
  ])
    expect(stateWith(path), path).toBe('current');
  expect(stateWith('dist/conformance/cli/main.js')).toBe('missing');
});

test('every asset of the real build is one of its inputs', () => {
  const assets = readSources(root).assets.filter(([path, from]) => path === from);
  expect(assets).not.toEqual([]);
  expect(inputFiles(root, PROGRAM)).toEqual(expect.arrayContaining(assets.map(([path]) => path)));
});
