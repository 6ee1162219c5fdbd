/** The memory limit of a real process. */
import { spawnSync } from 'node:child_process';
import { afterAll, expect, it } from 'vitest';
import { nodeArgs } from '../../../conformance/support/threads.ts';
import { Folder, spec } from './support.ts';

const MAIN = nodeArgs(new URL('../../../conformance/cli/main.ts', import.meta.url));

const folder = new Folder();
afterAll(() => folder.remove());

// Both models need about 2 GB. The false assumption ends its check before any report of progress,
// so only the main thread can stop that check.
it.each([
  ['many states', ''],
  ['one evaluation', 'ASSUME Cardinality({Append(Zeros, n) : n \\in 1..25000}) = 0'],
])('`check --memory` ends with one verdict if the values of %s do not fit', (_, assumption) => {
  const body = String.raw`Zeros == [i \in 1..20000 |-> 0]
${assumption}
Init == x = Zeros
Next == x[1] < 25000 /\ x' = [x EXCEPT ![1] = @ + 1]`;
  folder.write(spec('Wide', body));
  const argv = ['check', 'Wide.tla', '--memory', '100MB', '--no-deadlock', '--json'];
  const { status, stdout } = spawnSync(process.execPath, [...MAIN, ...argv], {
    cwd: folder.path,
    encoding: 'utf8',
    env: { ...process.env, TMPDIR: folder.path },
  });
  expect([status, JSON.parse(stdout)]).toMatchObject([
    21,
    { verdict: 'incomplete', message: expect.stringContaining('memory ran out') },
  ]);
});
