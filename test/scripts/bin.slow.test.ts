/** Builds that fail, are killed, or run at the same time. */
import { existsSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { printing, smallClone } from './small-clone.ts';

const saving = (word: string) => `fs.writeFileSync('src/main.ts', "${printing(word)}")`;

test('after a failed build, the command does not run the old code', async () => {
  const { clone, launch } = smallClone();
  await launch();
  clone.write({ 'src/main.ts': printing('new') });

  expect(await launch({ BEFORE: 'throw new Error("Unexpected token")' })).toEqual({
    code: 1,
    out: '',
    err: expect.stringMatching(/Unexpected token.*npm ci && npm run build/s),
  });
});

test('the output of a killed build is not used, even if the edit is undone', async () => {
  const { clone, launch } = smallClone();
  await launch();
  clone.write({ 'src/main.ts': printing('new') });
  expect(await launch({ AFTER: 'process.kill(process.pid, 9)' })).toMatchObject({ code: 1 });

  clone.write({ 'src/main.ts': printing('old') });
  expect(await launch()).toMatchObject({ code: 0, out: 'old' });
});

test.each([
  ['an edit', { AFTER: saving('new') }, 'new'],
  ['an edit that is undone', { BEFORE: saving('new'), AFTER: saving('old') }, 'old'],
])('%s during the build starts it again', async (_, hooks, out) => {
  expect(await smallClone().launch(hooks)).toMatchObject({ code: 0, out });
});

test('of four commands that start together, one builds and all run', async () => {
  const { launch } = smallClone();
  const slowly = { BEFORE: 'return new Promise((resolve) => setTimeout(resolve, 1500))' };

  const runs = await Promise.all([1, 2, 3, 4].map(() => launch(slowly)));
  expect(runs.map(({ out }) => out)).toEqual(Array(4).fill('old'));
  expect(runs.filter(({ err }) => err.includes('Building'))).toHaveLength(1);
});

test('an old lock is removed, even if another process now has its id', async () => {
  const { clone, launch } = smallClone();
  const claim = `dist/locks/program/${process.pid}`;
  clone.write({ [claim]: '' });
  utimesSync(join(clone.path, claim), 1000, 1000);

  expect(await launch()).toMatchObject({ code: 0, out: 'old' });
  expect(existsSync(join(clone.path, claim))).toBe(false);
});
