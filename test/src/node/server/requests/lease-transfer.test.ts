/**
 * Tests leases after a leadership transfer, whose successor is elected despite the promises (thesis
 * 4.2.3).
 */
import { expect, it } from 'vitest';
import { raft } from '../../../../../src/replica/protocols/raft.ts';
import { ask, NAMES, type TestCluster, threeServers } from '../../cluster.ts';

const ELECTION = 300;

/** The answer to a read, if the server gives it sooner than a round trip allows. */
function leaseRead(cluster: TestCluster, server: string): unknown {
  const asked = ask(cluster, server, { key: 'a', n: 0 });
  cluster.run(1);
  return asked.result;
}

function transferring(): {
  readonly cluster: TestCluster;
  readonly old: string;
  readonly next: string;
} {
  const cluster = threeServers(raft, { leaseReads: true, election: ELECTION });
  cluster.run(3000);
  const old = cluster.leader() ?? '';
  const next = NAMES.find((name) => name !== old) ?? '';
  expect(leaseRead(cluster, old)).toEqual({ type: 'done', response: 0 });
  cluster.servers.get(old)?.change(0, { type: 'TransferLeadership', j: next }, () => {});
  return { cluster, old, next };
}

it("an old leader that has not heard of its successor's write serves no read under its lease", () => {
  const { cluster, old, next } = transferring();
  for (const other of NAMES) cluster.delays.set(`${other} ${old}`, 10 * ELECTION);
  cluster.run(20);
  const written = ask(cluster, next, { key: 'a', n: 1 });
  cluster.run(20);
  expect(written.result).toEqual({ type: 'done', response: 1 });
  expect(cluster.servers.get(old)?.status().groups[0]?.role).toBe('leader');
  expect(leaseRead(cluster, old)).toBeUndefined();
});

it('a leader that has aborted a transfer gets no new lease, because its TimeoutNow may still arrive', () => {
  const { cluster, old, next } = transferring();
  cluster.delays.set(`${old} ${next}`, 10 * ELECTION);
  cluster.run(2 * ELECTION);
  const written = ask(cluster, old, { key: 'a', n: 1 });
  cluster.run(ELECTION);
  expect([cluster.leader(), written.result]).toEqual([old, { type: 'done', response: 1 }]);
  expect(leaseRead(cluster, old)).toBeUndefined();
});

it('after a transfer, the successor gets a lease of its own', () => {
  const { cluster, next } = transferring();
  cluster.run(ELECTION);
  expect(leaseRead(cluster, next)).toEqual({ type: 'done', response: 0 });
});
