import { expect, it } from 'vitest';
import { createTestCluster, PROTOCOLS } from '../../../../src/node/library/index.ts';

it.each(PROTOCOLS)(
  'in a %s cluster, every member reports how far a crashed member is behind, until it has caught up',
  async (protocol) => {
    const cluster = createTestCluster({
      protocol,
      initial: 0,
      apply: (sum: number, n: number) => ({ state: sum + n }),
    });
    const leader = await cluster.leader();
    await leader.submit(1);
    await leader.addMember('absent', '', { learner: true });
    await cluster.advance(600);
    const [down = '', up = ''] = leader.status.voters.filter((name) => name !== leader.name);
    const { applied } = leader;
    cluster.crash(down);
    for (const n of [1, 2, 3]) await leader.submit(n);
    await cluster.advance(600);
    const current = { applied: applied + 3, entries: 0 };
    for (const member of [leader, cluster.member(up)]) {
      expect(member.applied).toBe(applied + 3);
      expect(member.lag).toMatchObject({
        [leader.name]: current,
        [up]: current,
        [down]: { applied, entries: 3 },
        absent: undefined,
      });
      expect(member.lag[down]?.reportAge).toBeGreaterThanOrEqual(600);
    }
    cluster.start(down);
    await cluster.advance(1500);
    expect(leader.lag[down]).toMatchObject(current);
  },
);
