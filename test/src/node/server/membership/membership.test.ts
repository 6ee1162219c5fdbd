import { expect, it } from 'vitest';
import type { LockstepServer } from '../../../../../src/node/server/create-server.ts';
import { PROTOCOLS, withProtocol } from '../../../../../src/replica/protocols/index.ts';
import { type Add, type Counters, threeServers } from '../../cluster.ts';

it.each(PROTOCOLS)(
  'a learner on a slow link is promoted to voter while clients keep writing (protocol %s)',
  (protocol) => {
    const servers = ['n1', 'n2', 'n3', 'n4'];
    const cluster = withProtocol(protocol, (runnable) =>
      threeServers(runnable, { servers, acceptsUnlisted: true, snapshotSize: 1e6 }),
    );
    for (const name of servers) cluster.delays.set(`${name} n4`, 15).set(`n4 ${name}`, 15);
    cluster.run(2000);
    const leader = cluster.servers.get(cluster.leader() ?? '') as LockstepServer<
      Counters,
      Add,
      number
    >;
    let written = 0;
    let state = '';
    const write = (): void =>
      leader.submit({ key: 'a', n: 1 }, () => {
        written += 1;
        write();
      });
    for (let n = 0; n < 3; n++) {
      write();
      cluster.run(1);
    }
    leader.membership.pursue({ be: 'voter', name: 'n4' }, (progress) => {
      state = progress.state;
    });
    cluster.run(1500);
    expect([state, leader.status().groups[0]?.voters]).toEqual(['reached', servers]);
    expect(written).toBeGreaterThan(200);
  },
);

it('when two callers ask to remove the same voter, neither is told that it succeeded before the removal is on disk', () => {
  const members = ['n1', 'n2'];
  const cluster = withProtocol('raft', (runnable) =>
    threeServers(runnable, { members, servers: members, acceptsUnlisted: true }),
  );
  cluster.run(2000);
  const name = cluster.leader() ?? '';
  const leader = cluster.servers.get(name) as LockstepServer<Counters, Add, number>;
  cluster.latency = 20;
  const states: string[] = [];
  for (let n = 0; n < 2; n++)
    leader.membership.pursue({ be: 'removed', name: name === 'n1' ? 'n2' : 'n1' }, ({ state }) =>
      states.push(state),
    );
  for (let time = 0; time < 2000 && !states.includes('reached'); time++) cluster.run(1);
  cluster.crash(name);
  cluster.boot(name);
  expect(states).toContain('reached');
  expect(cluster.servers.get(name)?.status().groups[0]?.voters).toEqual([name]);
});
