import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import {
  ALLOCATE_YOUNG,
  LOADING,
  OPTIMIZE_EARLY,
} from '../../../conformance/cli/shared/server-flags.ts';
import { packageOf } from '../../../conformance/support/package.ts';
import { CONFORM_FLAGS, SCAVENGE_ALONE } from '../../../conformance/support/v8-flags.ts';
import { loadedWith, readSources } from '../../../scripts/build/bundle.ts';
import { LOCKSTEP } from '../../processes.ts';
import { Folder } from './support.ts';

// V8 ignores an unknown flag, so the command would only be slower.
it.each([CONFORM_FLAGS.join(' '), ALLOCATE_YOUNG, SCAVENGE_ALONE, ...LOADING, ...OPTIMIZE_EARLY])(
  'the CLI starts Node only with flags that the running V8 knows: %s',
  (flags) => {
    const { status, stderr } = spawnSync(process.execPath, [...flags.split(' '), '--eval', '0'], {
      encoding: 'utf8',
    });
    expect([status, stderr]).toEqual([0, '']);
  },
);

it("process.exit(0) in the user's code is the user's error, and never a pass", ({
  onTestFinished,
}) => {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  folder.write({ 'binding.mjs': 'process.exit(0);' });
  const argv = [...LOCKSTEP, 'conform', '--reporter', 'junit'];
  const { status, stdout, stderr } = spawnSync(process.execPath, argv, {
    cwd: folder.path,
    encoding: 'utf8',
  });
  expect([status, stderr]).toEqual([
    1,
    expect.stringMatching(/^error: your code called process\.exit\(0\)/),
  ]);
  expect(stdout).toContain('the run did not end');
});

it("conform starts without Lockstep's own bindings, because a user's binding does not need them", () => {
  const loaded = [
    ...loadedWith(readSources(packageOf().root).modules, 'conformance/cli/commands/conform.ts'),
  ];
  expect(loaded).toContain('conformance/workflows/conform/load.ts');
  expect(loaded.filter((path) => path.startsWith('conformance/bindings/'))).toEqual([]);
});
