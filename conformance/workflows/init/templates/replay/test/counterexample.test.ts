import { expectRefusal } from 'lockstep-consensus/vitest';
import { expect, test } from 'vitest';
import { election } from '../binding.ts';

test('a server does not vote twice', async () => {
  const refusal = await expectRefusal(election, 'traces/broken/twice.out', {
    config: 'spec/Election_twice_bug.cfg',
  });
  expect(refusal).toMatchObject({
    stateNumber: 6,
    step: 'Vote(s1, s2)',
    specGuard: { text: 'votedFor[s] = Nobody' },
    codeGuard: { text: 'if (e.votedFor[server] !== undefined) return undefined;' },
  });
}, 60_000);
