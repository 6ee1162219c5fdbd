import { describe, expect, it } from 'vitest';
import {
  createTestCluster,
  PROTOCOLS,
  type TestCluster,
} from '../../../../src/node/library/index.ts';
import { Operated } from '../server/operated.ts';
import { restart, sum } from './changes.ts';

type Cluster = TestCluster<number, number, number>;

const fragile = {
  ...sum,
  apply: (total: number, n: number) => (n < 0 ? expect.fail('negative') : sum.apply(total, n)),
};

describe.each(PROTOCOLS)('%s', (protocol) => {
  it.each<[string, string, (cluster: Cluster) => unknown]>([
    ['fails', 'follower', (cluster) => cluster.member('b').submit(-1)],
    ['is stopped', 'follower', (cluster) => cluster.member('a').stop()],
    ['crashes', 'follower', (cluster) => cluster.crash('a')],
    ['is removed', 'learner', (cluster) => cluster.member('b').removeMember('a')],
  ])(
    'a leader that %s reports itself as a %s without a leader, in its status and in an event',
    async (_, role, end) => {
      const cluster = createTestCluster({ ...fragile, protocol });
      restart(cluster.deploy(sum), 'b', 'c');
      const a = cluster.member('a');
      await a.transferLeadership('a');
      const events: unknown[] = [];
      a.on('role', (status) => events.push(status));
      await end(cluster);
      await cluster.advance(3000);
      for (const status of [a.status, events.at(-1)])
        expect(status).toMatchObject({ role, leader: undefined });
    },
  );

  it('a server that has failed or stopped reports no leader and no sync source in any group', () => {
    const operated = new Operated(protocol, { heartbeat: 300 });
    const failed = operated.server(operated.leader);
    const stopped = operated.server(operated.followers[0] ?? '');
    failed.fail(new Error('the disk is full'));
    stopped.stop(() => {});
    operated.cluster.run(10);
    const groups = [failed, stopped].flatMap((server) => server.status().groups);
    expect(groups.map(({ role, leader, syncSource }) => [role, leader, syncSource])).toEqual(
      Array(4).fill(['follower', undefined, undefined]),
    );
  });
});
