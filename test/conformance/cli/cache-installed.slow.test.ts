/** `--cache` in copies of the built package. */
import { execFile } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { Folder } from './support.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const place = new Folder();
afterAll(() => place.remove());

it('shares the folder between processes and installations, and notices a patch of Lockstep or of its dependencies', async () => {
  const cache = join(place.path, 'cache');
  const install = (name: string) => {
    const folder = join(place.path, name);
    const parts = [
      'package.json',
      'spec/paxos',
      'spec/consensus',
      'dist/hashes.json',
      'dist/src',
      'dist/conformance',
      'dist/chunks',
    ];
    for (const part of [
      ...parts,
      'node_modules/immer',
      'node_modules/ts-pattern',
      'node_modules/@noble',
    ])
      cpSync(join(root, part), join(folder, part), { recursive: true, dereference: true });
    return folder;
  };
  const walk = ['--mode', 'simulate', '--runs', '1', '--depth', '2', '--seed', '1'];
  const isCached = async (folder: string) => {
    const argv = [
      'dist/conformance/cli/main.js',
      'conform',
      'paxos',
      '--model',
      'small',
      ...walk,
      '--json',
      '--cache',
      cache,
    ];
    return (
      JSON.parse((await promisify(execFile)(process.execPath, argv, { cwd: folder })).stdout)
        .models[0].cached === true
    );
  };
  const one = install('one');
  const other = install('other');
  await Promise.all([isCached(one), isCached(one)]);
  expect(readdirSync(cache)).toHaveLength(1);
  expect(await isCached(other)).toBe(true);
  for (const file of [
    join(one, 'dist/chunks/engine.js'),
    join(other, 'node_modules/immer/dist/immer.mjs'),
  ])
    writeFileSync(file, `${readFileSync(file, 'utf8')}\n// patched\n`);
  expect([await isCached(one), await isCached(other)]).toEqual([false, false]);
});
