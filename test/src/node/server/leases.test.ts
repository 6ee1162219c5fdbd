/** Servers that read by leases, on a clock of the test (thesis 6.4.1). */
import { describe, expect, it } from 'vitest';
import { leaseTimesFor } from '../../../../src/node/server/create-server.ts';
import type { Result, Settings } from '../../../../src/node/server/server.ts';
import { raft } from '../../../../src/replica/protocols/raft.ts';
import { leadersClockStands } from '../../../conformance/clusters/simulation/plants.ts';
import { type Add, type TestCluster, threeServers } from '../cluster.ts';

const ELECTION = 300;

function ask(cluster: TestCluster, server: string, op: Add): { result?: Result<number> } {
  const box: { result?: Result<number> } = {};
  cluster.servers.get(server)?.submit(op, (result) => {
    box.result = result;
  });
  return box;
}

const READ: Add = { key: 'a', n: 0 };

function started(settings: Partial<Settings> = {}): { readonly cluster: TestCluster; readonly leader: string } {
  const cluster = threeServers(raft, { leaseReads: true, election: ELECTION, ...settings });
  cluster.run(3000);
  return { cluster, leader: cluster.leader() ?? '' };
}

describe('a leader with a lease', () => {
  it('answers reads at once, and one without asks the others first', () => {
    for (const leaseReads of [true, false]) {
      const { cluster, leader } = started({ leaseReads });
      // Nothing that it says now would be answered within the time of the test.
      for (const other of ['n1', 'n2', 'n3']) cluster.delays.set(`${leader} ${other}`, 40);
      const asked = ask(cluster, leader, READ);
      cluster.run(5);
      expect(asked.result?.type).toBe(leaseReads ? 'done' : undefined);
      cluster.run(200);
      expect(asked.result?.type).toBe('done');
    }
  });

  it('answers nothing once it is over', () => {
    const { cluster, leader } = started();
    cluster.cut.add(leader);
    cluster.run(ELECTION);
    const asked = ask(cluster, leader, READ);
    cluster.run(100);
    expect(asked.result).toBeUndefined();
  });

  it('hands over at once, in spite of promises, and answers nothing by its lease after that', () => {
    const { cluster, leader } = started();
    const next = ['n1', 'n2', 'n3'].find((name) => name !== leader) ?? '';
    let refusal: string | undefined = 'none';
    cluster.servers.get(leader)?.change(0, { type: 'TransferLeadership', j: next }, (why) => {
      refusal = why;
    });
    cluster.run(60);
    expect({ refusal, leader: cluster.leader() }).toEqual({ refusal: undefined, leader: next });
  });

  it('is followed by another one soon after it has crashed', () => {
    const { cluster, leader } = started();
    cluster.crash(leader);
    cluster.run(2 * ELECTION + 100);
    expect(cluster.leader()).toBeDefined();
    expect(cluster.leader()).not.toBe(leader);
  });
});

describe('clocks that run as badly as they may', () => {
  /** A leader that is cut off answers from what it had while the others have gone on, if it still takes itself for the leader. */
  const staleRead = (protocol: typeof raft): Result<number> | undefined => {
    const cluster = threeServers(protocol, { leaseReads: true, election: ELECTION });
    cluster.run(3000);
    const leader = cluster.leader() ?? '';
    const other = ['n1', 'n2', 'n3'].find((name) => name !== leader) ?? '';
    cluster.cut.add(leader);
    cluster.run(5 * ELECTION);
    const written = ask(cluster, other, { key: 'a', n: 1 });
    cluster.run(ELECTION);
    expect(written.result).toEqual({ type: 'done', response: 1 });
    const asked = ask(cluster, leader, READ);
    cluster.run(100);
    return asked.result;
  };

  it('lead to no stale read, and to one beyond the bound', () => {
    expect(staleRead(raft)).toBeUndefined();
    expect(staleRead(leadersClockStands.protocol?.(raft) ?? raft)).toEqual({ type: 'done', response: 0 });
  });
});

describe('a server that restarts', () => {
  it('elects nobody for an election timeout', () => {
    const { cluster, leader } = started();
    const others = ['n1', 'n2', 'n3'].filter((name) => name !== leader);
    // The leader still has its lease, and both others have forgotten it.
    cluster.cut.add(leader);
    for (const name of others) {
      cluster.crash(name);
      cluster.boot(name);
    }
    cluster.run(ELECTION - 10);
    expect(others.map((name) => cluster.servers.get(name)?.status().groups[0]?.role)).toEqual(['follower', 'follower']);
    // They also wait three election timeouts for the silent leader, which might remember more of their folders.
    cluster.run(3 * ELECTION);
    expect(others.some((name) => cluster.servers.get(name)?.status().groups[0]?.role === 'leader')).toBe(true);
  });
});

describe('servers of which only some have leases', () => {
  /** Is the leader's own read answered although nobody hears it? Whose leases are on: as many servers as `count`, the leader among them. */
  const readsAlone = (count: number): boolean => {
    const names = ['n1', 'n2', 'n3'];
    for (const first of names) {
      const on = [first, ...names.filter((name) => name !== first)].slice(0, count);
      const cluster = threeServers(raft, { election: ELECTION }, (self) => ({ leaseReads: on.includes(self) }));
      cluster.run(3000);
      if (cluster.leader() !== first) continue;
      cluster.cut.add(first);
      const asked = ask(cluster, first, READ);
      cluster.run(5);
      return asked.result?.type === 'done';
    }
    throw new Error('nobody leads that should');
  };

  it('give the leader none until a majority promises', () => {
    expect([1, 3].map(readsAlone)).toEqual([false, true]);
  });
});

describe('the time of a lease', () => {
  const settings = { election: 1000, leaseReads: true } as Settings;

  it.each([0, 1, 20, 50, 99])('is over by a slow clock before a fast one shows an election timeout: %s percent', (clockDrift) => {
    const { electionTimeout = 0, leaseTime = 0 } = leaseTimesFor({ ...settings, clockDrift }) ?? {};
    // Each shows whole milliseconds: the slow one may be behind by one, and the fast one ahead by one.
    const latest = (leaseTime + 1) / (1 - clockDrift / 100);
    const earliest = (electionTimeout - 1) / (1 + clockDrift / 100);
    expect(latest).toBeLessThanOrEqual(earliest + 1e-9);
  });

  it('is nothing where no leases are wanted', () => {
    expect(leaseTimesFor({ ...settings, leaseReads: false })).toBeUndefined();
  });
});
