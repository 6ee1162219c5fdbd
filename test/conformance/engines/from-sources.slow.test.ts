/**
 * The other tests start the built program. Scripts of this repository also start it from the
 * TypeScript sources.
 */
import { execFileSync } from 'node:child_process';
import { expect, it, vi } from 'vitest';
import { nodeArgs } from '../../../conformance/support/threads.ts';

it('the CLI can run a Raft simulation directly from its TypeScript sources, without a build', () => {
  vi.stubEnv('LOCKSTEP_BUILT', undefined);
  const program = nodeArgs(new URL('../../../conformance/cli/main.ts', import.meta.url));
  expect(program.at(-1)).toMatch(/main\.ts$/);
  const args = [
    'simulate',
    'raft',
    '--seed',
    '1',
    '--runs',
    '1',
    '--steps',
    '200',
    '--validate',
    '0',
    '--json',
  ];
  expect(
    JSON.parse(execFileSync(process.execPath, [...program, ...args], { encoding: 'utf8' })),
  ).toMatchObject({ verdict: 'ok' });
});
