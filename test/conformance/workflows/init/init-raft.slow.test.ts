/**
 * The projects of `lockstep init --raft`. A saved schedule stands in for the search for Figure 8,
 * which takes too long here.
 */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { raftBinding } from '../../../../conformance/clusters/raft-kit/index.ts';
import { packageRoot } from '../../../../conformance/runner/index-node.ts';
import { LANGUAGES } from '../../../../conformance/workflows/init/language.ts';
import { expectLockstep } from '../../../../conformance/workflows/vitest/index.ts';
import { Folder } from '../../cli/support.ts';
import { realToolchain } from '../../engines/real.ts';
import { TOOLCHAIN_ENV } from '../../runner/stateful/toolchains.ts';
import { FIGURE_8, withBugOfReadme } from './figure-8.ts';

const plantBugOfReadme = (folder: Folder): void =>
  folder.write(withBugOfReadme((path) => folder.read(path)));

it.for(LANGUAGES)(
  'a new Raft project in %s passes, and loses a committed entry with the bug that its README suggests',
  async (language, ctx) => {
    realToolchain(ctx, language);
    for (const [name, value] of Object.entries(TOOLCHAIN_ENV)) vi.stubEnv(name, value);
    const folder = new Folder();
    ctx.onTestFinished(() => folder.remove());
    expect(await folder.run(['init', '--raft', '--language', language])).toMatchObject({
      code: 0,
      err: '',
    });
    const options = JSON.parse(folder.read('binding.json'));

    folder.write({
      'binding.json': JSON.stringify({
        ...options,
        level: 'steps',
        runs: 3,
        schedules: [FIGURE_8],
      }),
    });
    expect(await folder.run(['conform', '--workers', '1'])).toMatchObject({
      code: 0,
      out: expect.stringMatching(/^Tested +4 schedules/m),
    });

    plantBugOfReadme(folder);
    const run = expectLockstep(raftBinding({ command: options.command }), {
      root: folder.path,
      schedule: FIGURE_8,
    });
    await expect(run).rejects.toThrow('LeaderCompleteness is violated');
  },
);

it('a new Raft project is in TypeScript by default, and loses a committed entry with the bug that its README suggests', async (ctx) => {
  const folder = new Folder();
  ctx.onTestFinished(() => folder.remove());
  expect(await folder.run(['init', '--raft'])).toMatchObject({
    code: 0,
    out: expect.stringContaining('npm test'),
  });
  plantBugOfReadme(folder);
  mkdirSync(join(folder.path, 'node_modules'));
  symlinkSync(packageRoot(), join(folder.path, 'node_modules/lockstep-consensus'), 'junction');
  const { binding } = await import(join(folder.path, 'binding.ts'));
  await expect(expectLockstep(binding, { schedule: FIGURE_8 })).rejects.toThrow(
    'LeaderCompleteness is violated',
  );
});
