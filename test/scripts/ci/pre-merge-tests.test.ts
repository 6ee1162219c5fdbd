/** Every test file runs in some tier, and pre-merge CI omits only the files named as slow. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { PRE_MERGE_TESTS } from '../../../scripts/ci/pre-merge-tests.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const tests = readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith('.test.ts'))
  .map((path) => `test/${path}`)
  .toSorted();
const fast = tests.filter(
  (path) => !path.endsWith('.slow.test.ts') && !PRE_MERGE_TESTS.includes(path),
);

it("every test file is in one of vitest's projects, and the pre-merge project has its whole list", () => {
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
  expect(filesOf('slow-pre-merge')).toEqual(PRE_MERGE_TESTS.toSorted());
});

it('`npm test` keeps a test of each source folder that has tests in PRE_MERGE_TESTS', () => {
  const untested = PRE_MERGE_TESTS.map((path) => dirname(path))
    .filter((folder) => existsSync(join(root, relative('test', folder))))
    .filter((folder) => !fast.some((path) => path.startsWith(`${folder}/`)));
  expect(untested).toEqual([]);
});
