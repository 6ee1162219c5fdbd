/** Tests lease reads on a simulated clock (thesis 6.4.1). */
import { describe, expect, it } from 'vitest';
import type { Result, Settings } from '../../../../../src/node/server/contract/server.ts';
import { leaseTimesFor } from '../../../../../src/node/server/create-server.ts';
import { raft } from '../../../../../src/replica/protocols/raft.ts';
import { leadersClockStands } from '../../../../conformance/clusters/simulation/plants.ts';
import { type Add, type TestCluster, threeServers } from '../../cluster.ts';

const ELECTION = 300;

function ask(cluster: TestCluster, server: string, op: Add): { result?: Result<number> } {
  const box: { result?: Result<number> } = {};
  cluster.servers.get(server)?.submit(op, (result) => {
    box.result = result;
  });
  return box;
}

const READ: Add = { key: 'a', n: 0 };

function started(settings: Partial<Settings> = {}): {
  readonly cluster: TestCluster;
  readonly leader: string;
} {
  const cluster = threeServers(raft, { leaseReads: true, election: ELECTION, ...settings });
  cluster.run(3000);
  return { cluster, leader: cluster.leader() ?? '' };
}

describe('a leader with a lease', () => {
  it('a leader that holds a lease answers a read immediately, and a leader without one first contacts its followers', () => {
    for (const leaseReads of [true, false]) {
      const { cluster, leader } = started({ leaseReads });
      // The delay makes a round trip longer than the first wait below.
      for (const other of ['n1', 'n2', 'n3']) cluster.delays.set(`${leader} ${other}`, 40);
      const asked = ask(cluster, leader, READ);
      cluster.run(5);
      expect(asked.result?.type).toBe(leaseReads ? 'done' : undefined);
      cluster.run(200);
      expect(asked.result?.type).toBe('done');
    }
  });

  it('a partitioned leader answers no read after its lease expires', () => {
    const { cluster, leader } = started();
    cluster.cut.add(leader);
    cluster.run(ELECTION);
    const asked = ask(cluster, leader, READ);
    cluster.run(100);
    expect(asked.result).toBeUndefined();
  });

  it('a leadership transfer does not wait for the lease to expire', () => {
    const { cluster, leader } = started();
    const next = ['n1', 'n2', 'n3'].find((name) => name !== leader) ?? '';
    let refusal: string | undefined = 'none';
    cluster.servers.get(leader)?.change(0, { type: 'TransferLeadership', j: next }, (why) => {
      refusal = why;
    });
    cluster.run(60);
    expect({ refusal, leader: cluster.leader() }).toEqual({ refusal: undefined, leader: next });
  });

  it('a crashed leader with a lease is replaced within about two election timeouts', () => {
    const { cluster, leader } = started();
    cluster.crash(leader);
    cluster.run(2 * ELECTION + 100);
    expect(cluster.leader()).toBeDefined();
    expect(cluster.leader()).not.toBe(leader);
  });
});

describe('clock drift', () => {
  /**
   * Cuts off the leader, commits a write on the other servers, and returns the old leader's answer
   * to a read.
   */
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

  it('with lease reads on, a deposed leader serves a stale read only if its clock has stopped', () => {
    expect(staleRead(raft)).toBeUndefined();
    expect(staleRead(leadersClockStands.protocol?.(raft) ?? raft)).toEqual({
      type: 'done',
      response: 0,
    });
  });
});

describe('a server that restarts', () => {
  it('with leases, restarted servers elect no leader for one election timeout', () => {
    const { cluster, leader } = started();
    const others = ['n1', 'n2', 'n3'].filter((name) => name !== leader);
    // The leader still has its lease, and both others have forgotten it.
    cluster.cut.add(leader);
    for (const name of others) {
      cluster.crash(name);
      cluster.boot(name);
    }
    cluster.run(ELECTION - 10);
    expect(others.map((name) => cluster.servers.get(name)?.status().groups[0]?.role)).toEqual([
      'follower',
      'follower',
    ]);
    // They also wait three election timeouts for the silent leader, which might remember more of
    // their data directories.
    cluster.run(3 * ELECTION);
    expect(
      others.some((name) => cluster.servers.get(name)?.status().groups[0]?.role === 'leader'),
    ).toBe(true);
  });
});

describe('a server that restarts with other settings', () => {
  it.each([true, false])(
    'keeps its longer promise, and then takes part in elections (leaseReads: %s)',
    (leaseReads) => {
      let own: Partial<Settings> = { leaseReads: true, election: 5000 };
      const cluster = threeServers(raft, {}, () => own);
      cluster.run(10_000);
      const leader = cluster.leader() ?? '';
      const others = ['n1', 'n2', 'n3'].filter((name) => name !== leader);
      const roles = () => others.map((name) => cluster.servers.get(name)?.status().groups[0]?.role);
      cluster.cut.add(leader);
      own = { leaseReads, election: ELECTION };
      for (const name of others) {
        cluster.crash(name);
        cluster.boot(name);
      }
      cluster.run(2500);
      const asked = ask(cluster, leader, READ);
      cluster.run(5);
      expect(asked.result?.type).toBe('done');
      expect(roles()).toEqual(['follower', 'follower']);
      cluster.run(3500);
      expect(roles()).toContain('leader');
    },
  );
});

describe('a cluster in which only some servers enable leases', () => {
  /**
   * Whether a partitioned leader answers a read when `count` servers, including the leader, enable
   * leases.
   */
  const readsAlone = (count: number): boolean => {
    const names = ['n1', 'n2', 'n3'];
    for (const first of names) {
      const on = [first, ...names.filter((name) => name !== first)].slice(0, count);
      const cluster = threeServers(raft, { election: ELECTION }, (self) => ({
        leaseReads: on.includes(self),
      }));
      cluster.run(3000);
      if (cluster.leader() !== first) continue;
      cluster.cut.add(first);
      const asked = ask(cluster, first, READ);
      cluster.run(5);
      return asked.result?.type === 'done';
    }
    throw new Error('nobody leads that should');
  };

  it('a leader gets no lease if its followers have not enabled leases', () => {
    expect([1, 3].map(readsAlone)).toEqual([false, true]);
  });
});

describe('the duration of a lease', () => {
  const settings = { election: 1000, leaseReads: true } as Settings;

  it.each([0, 1, 20, 50, 99])(
    "a lease expires before any election can start, even if the leader's clock is slow and a follower's is fast (drift %s percent)",
    (clockDrift) => {
      const { electionTimeout = 0, leaseTime = 0 } =
        leaseTimesFor({ ...settings, clockDrift }) ?? {};
      // Clocks show whole milliseconds, so each may be off by one more.
      const latest = (leaseTime + 1) / (1 - clockDrift / 100);
      const earliest = (electionTimeout - 1) / (1 + clockDrift / 100);
      expect(latest).toBeLessThanOrEqual(earliest + 1e-9);
    },
  );

  it('`leaseTimesFor` returns undefined if lease reads are turned off', () => {
    expect(leaseTimesFor({ ...settings, leaseReads: false })).toBeUndefined();
  });
});
