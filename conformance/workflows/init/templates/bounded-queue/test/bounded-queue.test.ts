import { expectLockstep } from 'lockstep-consensus/vitest';
import { test } from 'vitest';
import { boundedQueue } from '../binding.ts';

test('the ring is a queue, in every reachable state', async () => {
  await expectLockstep(boundedQueue, { coverage: 'guards' });
}, 60_000);
