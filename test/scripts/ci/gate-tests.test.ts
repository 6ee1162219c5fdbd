/** Every test file runs in some tier, and the gate omits only the files that are named as slow. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { GATE_TESTS } from '../../../scripts/ci/gate-tests.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const tests = readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith('.test.ts'))
  .map((path) => `test/${path}`)
  .toSorted();
const fast = tests.filter((path) => !path.endsWith('.slow.test.ts') && !GATE_TESTS.includes(path));

it("every test file is in one of vitest's projects, and the gate's project has its whole list", () => {
  const listed: readonly { readonly file: string; readonly projectName: string }[] = JSON.parse(
    execFileSync(
      process.execPath,
      ['node_modules/vitest/vitest.mjs', 'list', '--filesOnly', '--json'],
      { cwd: root, encoding: 'utf8' },
    ),
  );
  const filesOf = (prefix: string) =>
    listed
      .filter(({ projectName }) => projectName.startsWith(prefix))
      .map(({ file }) => relative(root, file))
      .toSorted();
  expect([...filesOf('fast'), ...filesOf('slow')].toSorted()).toEqual(tests);
  expect(filesOf('fast')).toEqual(fast);
  expect(filesOf('slow-gate')).toEqual(GATE_TESTS.toSorted());
});

it('`npm test` keeps a test of each source folder that has tests in GATE_TESTS', () => {
  const untested = GATE_TESTS.map((path) => dirname(path))
    .filter((folder) => existsSync(join(root, relative('test', folder))))
    .filter((folder) => !fast.some((path) => path.startsWith(`${folder}/`)));
  expect(untested).toEqual([]);
});
