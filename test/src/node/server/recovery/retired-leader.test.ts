import { expect, it } from 'vitest';
import { withProtocol } from '../../../../../src/replica/protocols/index.ts';
import { ask, threeServers, total } from '../../cluster.ts';

const ELECTION = 1000;
/** In Raft the removed leader never runs again, so the voter reports `blockedBy`. */
const PROTOCOLS = ['pull-raft', 'multi-paxos'] as const;

it.each(PROTOCOLS.flatMap((protocol) => [17, 51, 68].map((wait) => [protocol, wait] as const)))(
  'the only voter of %s recovers, although a removed leader has a shorter timeout (after %i ms)',
  (protocol, wait) => {
    const members = ['n1', 'n2'];
    const cluster = withProtocol(protocol, (runnable) =>
      threeServers(runnable, { members, servers: members, heartbeat: 100 }, (self) => ({
        election: self === 'n1' ? ELECTION / 2 : ELECTION,
      })),
    );
    cluster.run(2 * ELECTION);
    expect(cluster.leader()).toBe('n1');
    ask(cluster, 'n1', { key: 'a', n: 1 });
    cluster.run(ELECTION);
    const copy = new Map(cluster.disks.get('n2'));
    ask(cluster, 'n1', { key: 'a', n: 1 });
    cluster.run(ELECTION);
    cluster.servers
      .get('n1')
      ?.change(0, { type: 'RemoveServer', j: 'n1' }, (refusal) => expect(refusal).toBeUndefined());
    cluster.run(2 * ELECTION + wait);
    expect(cluster.leader()).toBe('n2');

    cluster.crash('n2');
    cluster.disks.set('n2', copy);
    cluster.boot('n2');
    ask(cluster, 'n2', { key: 'b', n: 1 });
    cluster.run(10 * ELECTION);
    expect(cluster.servers.get('n2')?.status().groups[0]).not.toHaveProperty('recovery');
    expect([cluster.leader(), total(cluster, 'n2'), cluster.failed]).toEqual(['n2', 2, []]);
  },
);
