import { expectLockstep } from 'lockstep-consensus/vitest';
import { it } from 'vitest';
import { binding } from '../binding.ts';

it('the Raft stays safe under faults, and makes progress after them', {
  timeout: 600_000,
}, async () => {
  await expectLockstep(binding);
});
