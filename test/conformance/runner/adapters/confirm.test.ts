import { expect, test } from 'vitest';
import { check, counter, module, project } from './support.ts';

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
    act: (q: Quota) => q.use(),
    read: (q: Quota) => ({ full: q.isFull() }),
  };
}

test.each([undefined, { mode: 'simulate', walks: 2, depth: 6, seed: 1 } as const])(
  'the conformance check finds an off-by-one bug in a counter that is hidden in a closure (options %o)',
  async (task) => {
    expect((await check(folder, quota(3), task)).claim).toMatch(
      /^TESTED .* the key does not identify the whole state/,
    );
    expect((await check(folder, quota(4), task)).divergence?.path).toEqual(['Use', 'Use']);
    expect((await check(folder, quota(2), task)).divergence?.path).toEqual(['Use']);
  },
);

test('if a mismatch between code and specification does not recur in a second run, the code is reported as not deterministic', async () => {
  let calls = 0;
  const { claim } = await check(folder, {
    ...counter,
    act: (c, a) => calls++ > 0 && counter.act(c, a),
  });
  expect(claim).toMatch(/^INCOMPLETE .* did not recur on a new system.* not deterministic/);
});
