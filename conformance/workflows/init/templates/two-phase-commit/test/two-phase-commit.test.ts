import { expectLockstep } from 'lockstep-consensus/vitest';
import { expect, test } from 'vitest';
import { twoPhaseCommit } from '../binding.ts';
import { VoteNo, VoteYes } from '../src/two-phase-commit.ts';

test('the code does what the specification says, in every reachable state', async () => {
  await expectLockstep(twoPhaseCommit, { coverage: 'guards' });
}, 60_000);

test('who has voted yes cannot take it back', () => {
  const yes = VoteYes('working');
  expect(yes).toEqual({ state: 'prepared', send: 'yes' });
  expect(VoteNo('prepared')).toBeUndefined();
});
