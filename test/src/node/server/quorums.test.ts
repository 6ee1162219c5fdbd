/** Tests MultiPaxos with different quorum sizes for its two phases. */
import { expect, it } from 'vitest';
import type { Result } from '../../../../src/node/server/contract/server.ts';
import { multiPaxos } from '../../../../src/replica/protocols/multi-paxos.ts';
import { type TestCluster, threeServers } from '../cluster.ts';

/** Adds to the counter, and returns the result if it arrives within a second. */
function add(
  cluster: TestCluster,
  server: string | undefined,
  n: number,
): Result<number> | undefined {
  let said: Result<number> | undefined;
  cluster.servers.get(server ?? '')?.submit({ key: 'a', n }, (result) => {
    said = result;
  });
  cluster.run(1000);
  return said;
}

it('a MultiPaxos leader with a phase 2 quorum of 1 commits a write while both other servers are down', () => {
  const cluster = threeServers(multiPaxos, { acceptQuorum: 1 });
  cluster.run(3000);
  const leader = cluster.leader() ?? '';
  const others = ['n1', 'n2', 'n3'].filter((name) => name !== leader);
  for (const name of others) cluster.crash(name);
  expect(add(cluster, leader, 1)).toEqual({ type: 'done', response: 1 });
  cluster.crash(leader);
  for (const name of others) cluster.boot(name);
  cluster.run(5000);
  expect(cluster.leader()).toBeUndefined();
  cluster.boot(leader);
  cluster.run(5000);
  expect(add(cluster, cluster.leader(), 1)).toEqual({ type: 'done', response: 2 });
});
