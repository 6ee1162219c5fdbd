import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { ALLOCATE_YOUNG, LOADING, OPTIMIZE_EARLY, SCAVENGE_ALONE } from '../../../conformance/cli/shared/server-flags.ts';
import { CONFORM } from '../../../conformance/cli/start.ts';
import { realThreadPriorities } from '../engines/real.ts';

// V8 ignores an unknown flag, so the command would only be slower.
it.each([CONFORM, ALLOCATE_YOUNG, SCAVENGE_ALONE, ...LOADING, ...OPTIMIZE_EARLY])(
  'passes only flags that this version of V8 knows: %s',
  (flags) => {
    const { status, stderr } = spawnSync(process.execPath, [...flags.split(' '), '--eval', '0'], { encoding: 'utf8' });
    expect([status, stderr]).toEqual([0, '']);
  },
);

// The threads have no names, so this keeps the pool busy, and looks which threads do that work.
it("lowers the priority of four threads, which are not in Node's thread pool", (ctx) => {
  realThreadPriorities(ctx);
  const program = `
    import { pbkdf2 } from 'node:crypto';
    import { readdirSync, readFileSync } from 'node:fs';
    import { getPriority } from 'node:os';
    import { promisify } from 'node:util';
    import { lowerHelpers } from ${JSON.stringify(new URL('../../../conformance/cli/shared/server-flags.ts', import.meta.url).href)};
    lowerHelpers();
    const lowered = readdirSync('/proc/self/task').filter((id) => getPriority(Number(id)) > getPriority());
    const ticksOf = (id) => Number(readFileSync('/proc/self/task/' + id + '/stat', 'utf8').split(') ')[1].split(' ')[11]);
    const ticks = () => lowered.reduce((sum, id) => sum + ticksOf(id), 0);
    const [before, used] = [ticks(), process.cpuUsage()];
    await Promise.all([1, 2, 3, 4].map(() => promisify(pbkdf2)('a', 'b', 200_000, 64, 'sha512')));
    console.log(JSON.stringify({ count: lowered.length, share: (10_000 * (ticks() - before)) / process.cpuUsage(used).user }));`;
  const { stdout, stderr } = spawnSync(process.execPath, ['--import', 'tsx', '--input-type=module', '--eval', program], {
    encoding: 'utf8',
  });
  expect(stderr).toBe('');
  const { count, share } = JSON.parse(stdout);
  expect(count).toBe(4);
  expect(share).toBeLessThan(0.15);
});
