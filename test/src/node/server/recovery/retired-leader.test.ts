import { expect, it } from 'vitest';
import type { ClusterChange } from '../../../../../src/replica/loop.ts';
import { withProtocol } from '../../../../../src/replica/protocols/index.ts';
import { ask, type TestCluster, threeServers, total } from '../../cluster.ts';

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

/** Lets n1 lead, and returns a function with which it changes the members. */
function ledByFirst(cluster: TestCluster): (change: ClusterChange) => void {
  const change = (wanted: ClusterChange): void => {
    const leader = cluster.servers.get(cluster.leader() ?? '');
    leader?.change(0, wanted, (refusal) => expect(refusal).toBeUndefined());
    cluster.run(2 * ELECTION);
  };
  cluster.run(3 * ELECTION);
  if (cluster.leader() !== 'n1') change({ type: 'TransferLeadership', j: 'n1' });
  ask(cluster, 'n1', { key: 'a', n: 1 });
  cluster.run(ELECTION);
  return change;
}

it('the only voter of pull-raft recovers from a data directory in which it is a learner', () => {
  const settings = { members: ['n1'], servers: ['n1', 'n2'], heartbeat: 100, election: ELECTION };
  const cluster = withProtocol('pull-raft', (runnable) => threeServers(runnable, settings));
  const change = ledByFirst(cluster);
  change({ type: 'AddLearner', j: 'n2' });
  const copy = new Map(cluster.disks.get('n2'));
  change({ type: 'AddServer', j: 'n2' });
  ask(cluster, 'n1', { key: 'a', n: 1 });
  cluster.run(ELECTION);
  cluster.crash('n2');
  change({ type: 'RemoveServer', j: 'n1', force: true });

  cluster.disks.set('n2', copy);
  cluster.boot('n2');
  cluster.run(10 * ELECTION);
  expect([cluster.leader(), total(cluster, 'n2'), cluster.failed]).toEqual(['n2', 2, []]);
});

it.each(PROTOCOLS)('a server of %s that may not campaign forgets a silent leader', (protocol) => {
  const settings = { heartbeat: 100, election: ELECTION };
  const cluster = withProtocol(protocol, (runnable) => threeServers(runnable, settings));
  const change = ledByFirst(cluster);
  const copy = new Map(cluster.disks.get('n3'));
  ask(cluster, 'n1', { key: 'a', n: 1 });
  cluster.run(ELECTION);
  cluster.crash('n3');
  cluster.disks.set('n3', copy);
  cluster.boot('n3');
  const status = () => cluster.servers.get('n3')?.status().groups[0];
  for (let n = 0; n < ELECTION && status()?.recovery?.state !== 'catching-up'; n++) cluster.run(1);
  for (let n = 0; n < ELECTION && status()?.leader === undefined; n++) cluster.run(1);
  cluster.cut.add('n3');
  cluster.delays.set('n2 n3', Number.POSITIVE_INFINITY);
  expect(status()).toMatchObject({ leader: 'n1', recovery: { state: 'catching-up' } });

  // Nobody tells n3 of these changes, and n1 never learns of its successor.
  change({ type: 'RemoveServer', j: 'n3' });
  change({ type: 'RemoveServer', j: 'n1' });
  cluster.cut.clear();
  cluster.sent.clear();
  ask(cluster, 'n3', { key: 'x'.repeat(10_000), n: 1 });
  cluster.run(ELECTION);
  expect(status()?.leader).not.toBe('n1');
  expect(cluster.sent.get('n3 n1') ?? 0).toBeLessThan(20_000);
});

it('a restored voter of pull-raft that has all entries learns the voters from a retired primary', () => {
  const servers = ['n1', 'n2', 'n3'];
  const settings = { members: ['n1', 'n2'], servers, heartbeat: 100, election: ELECTION };
  const cluster = withProtocol('pull-raft', (runnable) => threeServers(runnable, settings));
  const change = ledByFirst(cluster);
  change({ type: 'AddLearner', j: 'n3' });
  const copy = new Map(cluster.disks.get('n2'));
  cluster.crash('n3');
  change({ type: 'ChangeVoters', voters: ['n2', 'n3'], force: true });
  expect(cluster.servers.get('n1')?.status().groups[0]?.voters).toEqual(['n2', 'n3']);

  for (const name of ['n1', 'n2']) cluster.crash(name);
  cluster.disks.set('n2', copy);
  for (const name of servers) cluster.boot(name);
  cluster.run(20 * ELECTION);
  expect(['n2', 'n3']).toContain(cluster.leader());
  expect([total(cluster, 'n2'), cluster.failed]).toEqual([1, []]);
});
