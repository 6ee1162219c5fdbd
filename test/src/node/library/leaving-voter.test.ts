import { expect, it } from 'vitest';
import { createTestCluster } from '../../../../src/node/library/test-cluster.ts';

it('changeAddress announces the new address of a voter whose removal still needs its vote', async () => {
  const cluster = createTestCluster({
    initial: 0,
    apply: (state) => ({ state }),
    members: ['a', 'b'],
    protocol: 'multi-paxos',
  });
  const leader = await cluster.leader();
  const other = leader.name === 'a' ? 'b' : 'a';
  const removal = leader.removeMember(other, { timeout: 60_000 });
  while (leader.status.voters.includes(other)) await cluster.advance(0.05);
  cluster.crash(other);
  // Without a majority the call cannot be confirmed, but it must take effect.
  await expect(leader.changeAddress(other, 'elsewhere:7001')).rejects.toMatchObject({
    name: 'TimeoutError',
    mayHaveApplied: true,
  });
  cluster.start(other);
  await removal;
});
