/** The command in a package that is not built, as npm 12 leaves a linked clone. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Folder } from '../conformance/cli/support.ts';

function cloneWith(
  prepare: string,
): () => { readonly status: number | null; readonly stdout: string; readonly stderr: string } {
  const clone = new Folder();
  onTestFinished(() => clone.remove());
  clone.write({
    'bin/lockstep.mjs': readFileSync(new URL('../../bin/lockstep.mjs', import.meta.url), 'utf8'),
    'scripts/build.ts': '',
    'scripts/prepare.mjs': prepare,
  });
  return () =>
    spawnSync(process.execPath, [join(clone.path, 'bin/lockstep.mjs')], { encoding: 'utf8' });
}

test('in an unbuilt clone, the lockstep command builds itself on first use only, and prints the build output on stderr', () => {
  const run = cloneWith(`import { mkdirSync, writeFileSync } from 'node:fs';
const folder = new URL('../dist/conformance/cli/', import.meta.url);
mkdirSync(folder, { recursive: true });
writeFileSync(new URL('main.js', folder), 'console.log("ran")');
console.log('building');`);
  expect(run()).toMatchObject({ status: 0, stdout: 'ran\n', stderr: 'building\n' });
  expect(run()).toMatchObject({ status: 0, stdout: 'ran\n', stderr: '' });
});

test('if the automatic build fails, the lockstep command prints the commands to run the build again', () => {
  expect(cloneWith('process.exit(1);')()).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('npm ci && npm run build'),
  });
});
