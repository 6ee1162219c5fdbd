import { expectLockstep } from 'lockstep-consensus/vitest';
import { test } from 'vitest';
import { counter } from '../binding.ts';

test('the counter does what its specification says, in every reachable state', async () => {
  await expectLockstep(counter, { coverage: 'guards' });
}, 60_000);
