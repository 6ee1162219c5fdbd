/**
 * A checkpoint that cannot be saved is refused before the search, not when the user interrupts it.
 */
import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { Folder, type Ran, spec } from './support.ts';

const folder = new Folder();
folder.write(spec('Ring', "Init == x = 0\nNext == x' = (x + 1) % 3"));
afterAll(() => folder.remove());

const check = (checkpoint: string): Promise<Ran> =>
  folder.run(['check', 'Ring.tla', '--workers', '1', '--checkpoint', checkpoint]);

test('a finished check leaves no checkpoint folder behind', async () => {
  const before = folder.list();
  expect(await check('new/saved')).toMatchObject({ code: 0 });
  expect(folder.list()).toEqual(before);
});

test('`check` rejects a checkpoint folder whose parent is a file instead of a folder', async () => {
  const err = expect.stringContaining(
    'The folder Ring.cfg/saved cannot be made: a part of the path is not a folder',
  );
  expect(await check('Ring.cfg/saved')).toMatchObject({ code: 1, out: '', err });
});

test('`lockstep tlc` rejects a -metadir folder whose parent is a file instead of a folder', async () => {
  const { code, out, err } = await folder.run([
    'tlc',
    '-checkpoint',
    '1',
    '-metadir',
    'Ring.cfg/saved',
    'Ring.tla',
  ]);
  expect(code).not.toBe(0);
  expect(out + err).toContain('The folder Ring.cfg/saved cannot be made');
});

test('a read-only checkpoint folder is rejected', () => {
  mkdirSync(join(folder.path, 'locked'), { mode: 0o555 });
  chmodSync(folder.path, 0o755);
  // Root may write anywhere, so a child process gives up that right.
  const script = `import { checkWritable } from '${new URL('../../../conformance/support/files.ts', import.meta.url)}';
    if (process.getuid() === 0) process.setuid(65534);
    for (const path of ['locked/saved', 'locked'])
      try { checkWritable(process.argv[1], path); } catch (error) { console.log(error.message); }`;
  const { stdout } = spawnSync(
    process.execPath,
    ['--import', 'tsx', '--input-type=module', '-e', script, folder.path],
    {
      encoding: 'utf8',
    },
  );
  expect(stdout).toBe(
    'The folder locked/saved cannot be made: permission denied\nThe folder locked cannot be written: permission denied\n',
  );
});
