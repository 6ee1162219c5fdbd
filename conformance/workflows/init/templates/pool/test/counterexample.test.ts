import { expectRefusal } from 'lockstep-consensus/vitest';
import { expect, test } from 'vitest';
import { pool } from '../binding.ts';

test('the pool lends no more than it has', async () => {
  const refusal = await expectRefusal(pool, 'traces/broken/overdrawn.out', {
    config: 'spec/Pool_overdrawn_bug.cfg',
  });
  expect(refusal).toMatchObject({ step: 'Borrow(w3)', specGuard: { text: 'free > 0' } });
}, 60_000);
