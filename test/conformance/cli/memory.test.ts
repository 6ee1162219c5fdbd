/** The memory limit of a check. The size of the process is simulated. */
import { afterAll, afterEach, expect, it, vi } from 'vitest';
import { placeFor } from '../../../conformance/cli/first-thread.ts';
import { Folder, spec } from './support.ts';

const MB = 2 ** 20;

const folder = new Folder();
folder.write(spec('Ring', "Init == x = 0\nNext == x' = (x + 1) % 3000\nReturns == <>(x = 0)"));
afterAll(() => folder.remove());
afterEach(() => vi.restoreAllMocks());

/** The process has 100 MB before the search. A container of 0 MB means that there is none. */
function growTo(megabytes: number, container = 0): void {
  vi.spyOn(process.memoryUsage, 'rss')
    .mockReturnValueOnce(100 * MB)
    .mockReturnValue(megabytes * MB);
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(container * MB);
}

it.each([
  ['--memory 450MB', 0],
  ['--memory 450MB --property Returns', 0],
  ['--memory 8GB', 500],
  ['--workers 1', 500],
  ['--workers 2', 500],
  ['--runs 5', 500],
])(
  '`check %s` stops above its limit, but not below (container: %i MB)',
  async (options, container) => {
    const argv = ['check', 'Ring.tla', ...options.split(' ')];
    growTo(449, container);
    expect(await folder.run(argv)).toMatchObject({ code: 0 });
    growTo(451, container);
    const out = expect.stringContaining('memory ran out at the limit of 450 MB');
    expect(await folder.run(argv)).toMatchObject({ code: 21, out });
  },
);

it("`lockstep tlc` stops at a container's limit", async () => {
  growTo(451, 500);
  const { code, out } = await folder.run(['tlc', 'Ring.tla']);
  expect(code).not.toBe(0);
  expect(out).toContain('memory ran out');
});

it('a limit below the size of Node itself only sends the states to disk', async () => {
  growTo(300);
  const { out } = await folder.run(['check', 'Ring.tla', '--memory', '1MB', '--json']);
  expect(JSON.parse(out)).toMatchObject({ verdict: 'ok', distinct: 3000 });
  expect(JSON.parse(out).memory.disk).toBeGreaterThan(0);
});

it('a search that runs out of memory can be resumed with more', async () => {
  const argv = ['check', 'Ring.tla', '--checkpoint', 'saved', '--json', '--memory'];
  growTo(451);
  expect((await folder.run([...argv, '450MB'])).out).toContain('--resume continues');
  const { out } = await folder.run([...argv, '1GB', '--resume']);
  expect(JSON.parse(out)).toMatchObject({ verdict: 'ok', distinct: 3000 });
});

it('in a container with a limit, the main thread stays free to watch the memory', () => {
  expect(placeFor(['check', 'Ring.tla'], 2 ** 32, true)).toBe('thread');
});
