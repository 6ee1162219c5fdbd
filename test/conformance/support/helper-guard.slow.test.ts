import { spawnSync } from 'node:child_process';
import { expect, it, onTestFinished } from 'vitest';
import { LOCKSTEP } from '../../processes.ts';
import { Folder } from '../cli/support.ts';

it('`lockstep check` exits with advice to raise --max-old-space-size, instead of hanging, if a worker thread runs out of memory', () => {
  const folder = new Folder();
  onTestFinished(() => folder.remove());
  folder.write({
    'Grid.tla':
      "---- MODULE Grid ----\nEXTENDS Naturals\nVARIABLE p\nInit == p = <<0, 0>>\nNext == \\E i \\in 1..2 : p' = [p EXCEPT ![i] = @ + 1]\n====\n",
    'Grid.cfg': 'INIT Init\nNEXT Next\n',
    // Fills the helper's heap in the middle of the search.
    'leak.cjs': `const { add } = Atomics;
      let calls = 0;
      if (require('node:worker_threads').workerData?.start)
        Atomics.add = (...args) => {
          if (++calls > 50) for (const kept = []; ; ) kept.push(new Array(10000).fill(1));
          return add(...args);
        };`,
  });
  const node = ['--require', './leak.cjs', '--max-old-space-size=100'];
  const ran = spawnSync(
    process.execPath,
    [...node, ...LOCKSTEP, 'check', 'Grid.tla', '--workers', '2'],
    {
      cwd: folder.path,
      encoding: 'utf8',
    },
  );
  expect(ran).toMatchObject({
    status: 21,
    stderr: expect.stringContaining('--max-old-space-size'),
  });
});
