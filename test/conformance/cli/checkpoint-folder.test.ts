/** A checkpoint that cannot be saved is refused before the search, not when the user interrupts it. */
import { chmodSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { Folder, type Ran, spec } from './support.ts';

const folder = new Folder();
folder.write(spec('Ring', "Init == x = 0\nNext == x' = (x + 1) % 3"));
afterAll(() => folder.remove());

const check = (checkpoint: string): Promise<Ran> => folder.run(['check', 'Ring.tla', '--workers', '1', '--checkpoint', checkpoint]);

test('a usable folder is not left behind', async () => {
  const before = folder.list();
  expect(await check('new/saved')).toMatchObject({ code: 0 });
  expect(folder.list()).toEqual(before);
});

test('a folder below a file cannot be made', async () => {
  const err = expect.stringContaining('The folder Ring.cfg/saved cannot be made: a part of the path is not a folder');
  expect(await check('Ring.cfg/saved')).toMatchObject({ code: 1, out: '', err });
});

test('the tlc command refuses it too', async () => {
  const { code, out, err } = await folder.run(['tlc', '-checkpoint', '1', '-metadir', 'Ring.cfg/saved', 'Ring.tla']);
  expect(code).not.toBe(0);
  expect(out + err).toContain('The folder Ring.cfg/saved cannot be made');
});

// Root may write anywhere, and Windows ignores the mode.
test.skipIf((process.getuid?.() ?? 0) === 0)('a read-only folder is refused', async () => {
  mkdirSync(join(folder.path, 'locked'));
  chmodSync(join(folder.path, 'locked'), 0o555);
  expect(await check('locked/saved')).toMatchObject({ code: 1, err: expect.stringContaining('cannot be made: permission denied') });
  expect(await check('locked')).toMatchObject({ code: 1, err: expect.stringContaining('cannot be written: permission denied') });
});
