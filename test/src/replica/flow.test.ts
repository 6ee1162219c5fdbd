import { describe, expect, it } from 'vitest';
import type { Follower } from '../../../src/replica/contract/runnable.ts';
import { Flow } from '../../../src/replica/flow.ts';
import { raft } from '../../../src/replica/protocols/raft.ts';
import { type TestCluster, threeServers } from '../node/cluster.ts';

describe('flow control of unacknowledged requests', () => {
  const log = (last: number, length = 10, first = 1) => [{ first, last }, () => length] as const;
  const to = (next: number, match: number): readonly Follower[] => [{ server: 'b', next, match }];

  it("a leader starts pipelining entries to a follower only after that follower's first acknowledgement", () => {
    const flow = new Flow(100);
    const turns = [
      flow.entries(to(5, 0), ...log(5), false, 0),
      // Without an acknowledgement, the leader sends only heartbeats.
      flow.entries(to(5, 0), ...log(6), false, 1),
      flow.entries(to(5, 0), ...log(6), true, 2),
    ];
    flow.heard('b');
    turns.push(
      flow.entries(to(6, 5), ...log(6), false, 3),
      flow.entries(to(7, 5), ...log(8), false, 4),
      flow.entries(to(9, 5), ...log(8), false, 5),
    );
    expect(turns).toEqual([{ b: 1 }, {}, { b: 0 }, { b: 1 }, { b: 2 }, {}]);
  });

  it('a leader limits both the number and the total size of unacknowledged requests', () => {
    const flow = new Flow(100);
    let next = 2;
    const send = (last: number, length?: number): number => {
      const n = flow.entries(to(next, 1), ...log(last, length), false, 0).b ?? 0;
      next += n;
      return n;
    };
    expect(Array.from({ length: 100 }, (_, k) => send(k + 2)).filter((n) => n > 0)).toHaveLength(
      64,
    );
    flow.begin();
    next = 2;
    // With large entries, a request holds few entries, and few requests reach the size limit.
    expect(Array.from({ length: 8 }, () => send(1000, 2 ** 19))).toEqual([2, 2, 2, 2, 0, 0, 0, 0]);
    // An acknowledgement or a rejection makes room again.
    expect(flow.entries(to(next, 5), ...log(1000, 2 ** 19), false, 0)).toEqual({ b: 2 });
    expect(flow.entries(to(6, 5), ...log(1000, 2 ** 19), false, 0)).toEqual({ b: 2 });
  });

  it('a leader waits two seconds before it resends the same snapshot to a follower', () => {
    const flow = new Flow(100);
    const at = (now: number, first: number): unknown =>
      flow.entries(to(3, 0), ...log(20, 10, first), true, now);
    expect([
      at(0, 10),
      at(100, 10),
      at(1999, 10),
      at(2000, 10),
      at(2100, 15),
      at(2200, 15),
    ]).toEqual([{ b: 0 }, {}, {}, { b: 0 }, { b: 0 }, {}]);
    expect(flow.entries(to(15, 14), ...log(20, 10, 15), false, 2300)).toEqual({ b: 6 });
  });
});

describe('a leader of Raft', () => {
  const HEARTBEAT = 50;

  /** A cluster with a leader, which is first in `names`. */
  function led(): {
    readonly cluster: TestCluster;
    readonly names: readonly [string, string, string];
  } {
    const cluster = threeServers(raft, { heartbeat: HEARTBEAT, pipeline: 8, snapshotSize: 1e9 });
    cluster.run(2000);
    const leader = cluster.leader() ?? '';
    const [one = '', two = ''] = [...cluster.servers.keys()].filter((name) => name !== leader);
    return { cluster, names: [leader, one, two] };
  }

  const write = (cluster: TestCluster, name: string, key = 'x'): void =>
    cluster.servers.get(name)?.submit({ key, n: 1 }, () => {});
  const last = (cluster: TestCluster, name: string): number | undefined =>
    cluster.servers.get(name)?.status().groups[0]?.last;

  /**
   * Eight clients write for a while.
   * @returns the numbers of completed writes and of log entries.
   */
  function written(
    delay: number,
    pipeline: number,
  ): { readonly count: number; readonly entries: number } {
    const cluster = threeServers(raft, {
      heartbeat: 100,
      election: 1000,
      pipeline,
      snapshotSize: 1e9,
    });
    const names = [...cluster.servers.keys()];
    for (const from of names) for (const to of names) cluster.delays.set(`${from} ${to}`, delay);
    cluster.run(3000);
    const before = last(cluster, 'n1') ?? 0;
    let count = 0;
    const go = (n: number): void =>
      cluster.servers.get(names[n % 3] ?? '')?.submit({ key: `${n}`, n: 1 }, () => {
        count += 1;
        go(n);
      });
    for (let n = 0; n < 8; n++) go(n);
    cluster.run(400);
    return { count, entries: (last(cluster, 'n1') ?? 0) - before };
  }

  it('pipelining raises throughput on a slow network, and changes nothing on a fast network', () => {
    expect(written(10, 8).count).toBeGreaterThan(1.25 * written(10, 1).count);
    expect(written(0.2, 8)).toEqual(written(0.2, 1));
  });

  it('a leader resends lost entries by the next heartbeat', () => {
    const { cluster, names } = led();
    const [leader, follower] = names;
    for (let n = 0; n < 10; n++) {
      cluster.delays.set(`${leader} ${follower}`, Number.POSITIVE_INFINITY);
      for (let k = 0; k < 3; k++) {
        write(cluster, leader);
        cluster.run(3);
      }
      expect(last(cluster, follower)).toBeLessThan(last(cluster, leader) ?? 0);
      cluster.delays.clear();
      // Allows time for the heartbeat, the rejection and the missing entries, with their disk
      // writes.
      cluster.run(HEARTBEAT + 10);
      expect(last(cluster, follower)).toBe(last(cluster, leader));
      cluster.run(n);
    }
    expect(cluster.failed).toEqual([]);
  });

  it('a leader sends a bounded amount of data to an unresponsive follower, however much clients write', () => {
    const { cluster, names } = led();
    const [leader, follower, silent] = names;
    for (const name of [leader, follower])
      cluster.delays.set(`${silent} ${name}`, Number.POSITIVE_INFINITY);
    cluster.sent.clear();
    for (let n = 0; n < 120; n++) {
      write(cluster, leader, `${n}${'x'.repeat(50_000)}`);
      cluster.run(5);
    }
    const [well = 0, silently = 0] = [follower, silent].map((name) =>
      cluster.sent.get(`${leader} ${name}`),
    );
    expect(well).toBeGreaterThan(120 * 50_000);
    expect(silently).toBeLessThan(2 ** 22 + 2 ** 20);
    cluster.delays.clear();
    cluster.run(1000);
    expect(last(cluster, silent)).toBe(last(cluster, leader));
  });
});
