import { expect, test } from 'vitest';
import { both, check, counter, module, project, step } from './support.ts';

const folder = project();
folder.write(
  module(
    'Quota',
    `VARIABLES used, full
Init == used = 0 /\\ full = FALSE
Use == ~full /\\ used' = used + 1 /\\ full' = (used' = 3)
Next == Use`,
  ),
);

function quota(limit: number) {
  const create = () => {
    let used = 0;
    return { use: () => used < limit && used++, isFull: () => used === limit };
  };
  type Quota = ReturnType<typeof create>;
  return {
    spec: 'Quota.tla',
    create,
    handlers: { Use: (q: Quota) => q.use() },
    read: (q: Quota) => ({ full: q.isFull() }),
    omit: ['used'],
  };
}

test.each([undefined, { mode: 'simulate', walks: 2, depth: 6, seed: 1 } as const])(
  'the conformance check finds an off-by-one bug in a counter that is hidden in a closure (options %o)',
  async (task) => {
    expect((await check(folder, quota(3), task)).claim).toMatch(
      /^TESTED .* the default key cannot see all of the state/,
    );
    expect((await check(folder, quota(4), task)).divergence?.path).toEqual(['Use', 'Use']);
    expect((await check(folder, quota(2), task)).divergence?.path).toEqual(['Use']);
  },
);

test('if a mismatch between code and specification does not recur in a second run, the code is reported as not deterministic', async () => {
  // The random calls before the search never read the system.
  let isRead = false;
  let calls = 0;
  const { claim } = await check(folder, {
    ...counter,
    handlers: both((c, a) => (!isRead || calls++ > 0) && step(c, a)),
    read(c) {
      isRead = true;
      return counter.read(c);
    },
  });
  expect(claim).toMatch(/^INCOMPLETE .* did not recur on a new system.* not deterministic/);
});
