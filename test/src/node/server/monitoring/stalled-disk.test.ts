import { expect, it } from 'vitest';
import { PROTOCOLS, withProtocol } from '../../../../../src/replica/protocols/index.ts';
import { ask, threeServers, total } from '../../cluster.ts';
import { Operated } from '../operated.ts';

const FAST = { boundaries: [], heartbeat: 50, election: 300 };

it.each(PROTOCOLS)(
  'a leader whose disk stalls steps down, and works as a follower once the disk recovers (protocol %s)',
  (protocol) => {
    const operated = new Operated(protocol, FAST);
    const { cluster, leader, followers } = operated;
    ask(cluster, leader, { key: 'a', n: 1 });
    cluster.run(50);
    const roles: string[] = [];
    operated.server(leader).turns.observe(({ role }) => roles.at(-1) === role || roles.push(role));
    cluster.latencies.set(leader, 6000);
    const sent = ask(cluster, leader, { key: 'b', n: 1 });
    cluster.run(700);
    cluster.latencies.clear();
    const later = [
      ask(cluster, leader, { key: 'a', n: 100 }),
      ask(cluster, leader, { key: 'a', n: 0 }),
    ];
    ask(cluster, followers[0] ?? '', { key: 'a', n: 10 });
    expect(roles).toEqual(['leader', 'follower']);
    cluster.run(5100);
    const message = expect.stringContaining(`the disk of ${leader}`);
    expect([sent, ...later].map(({ result }) => result)).toEqual(
      ['unknown', 'timeout', 'timeout'].map((type) => ({ type, message })),
    );
    expect(operated.server(leader).status().groups[0]).toMatchObject({
      role: 'follower',
      leader: undefined,
    });
    cluster.run(300);
    expect([total(cluster, leader), roles, cluster.failed]).toEqual([
      11,
      ['leader', 'follower'],
      [],
    ]);
  },
);

it("a leader's graceful shutdown finishes even if a disk write never completes", async () => {
  const operated = new Operated('raft', FAST);
  operated.cluster.latencies.set(operated.leader, Number.POSITIVE_INFINITY);
  operated.server(operated.leader).enqueue({ key: 'a', n: 1 }, () => {});
  expect(await operated.stop(operated.leader)).toBeLessThan(3500);
});

it.each(PROTOCOLS)(
  'the only voter of a cluster becomes leader again after its disk recovers from a stall (protocol %s)',
  (protocol) => {
    const cluster = withProtocol(protocol, (runnable) =>
      threeServers(runnable, { members: ['n1'], servers: ['n1'] }),
    );
    cluster.run(500);
    cluster.latencies.set('n1', 1000);
    ask(cluster, 'n1', { key: 'b', n: 1 });
    cluster.run(900);
    expect(cluster.leader()).toBeUndefined();
    cluster.latencies.clear();
    cluster.run(200);
    expect([cluster.leader(), total(cluster)]).toEqual(['n1', 0]);
  },
);
