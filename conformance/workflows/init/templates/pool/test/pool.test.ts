import { expectLockstep } from 'lockstep-consensus/vitest';
import { test } from 'vitest';
import { pool } from '../binding.ts';

test('the pool matches its specification', async () => {
  await expectLockstep(pool, { coverage: 'guards' });
}, 60_000);
