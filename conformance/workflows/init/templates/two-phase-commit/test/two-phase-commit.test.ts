import { expectLockstep } from 'lockstep-consensus/vitest';
import { expect, test } from 'vitest';
import { twoPhaseCommit } from '../binding.ts';
import { participant } from '../src/two-phase-commit.ts';

test('the code does what the specification says, in every reachable state', async () => {
  await expectLockstep(twoPhaseCommit, { coverage: 'guards' });
}, 60_000);

test('a participant cannot take back its yes', () => {
  expect(participant({ id: 'p1', vote: 'prepared' }, { type: 'refuse' })).toBeUndefined();
});
