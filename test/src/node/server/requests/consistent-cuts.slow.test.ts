import { describe, expect, it } from 'vitest';
import type { Result, Settings } from '../../../../../src/node/server/contract/server.ts';
import { PROTOCOLS, withProtocol } from '../../../../../src/replica/protocols/index.ts';
import { raft } from '../../../../../src/replica/protocols/raft.ts';
import { type Counters, type TestCluster, threeServers } from '../../cluster.ts';

/** A key of each of three groups. */
const KEYS = ['a', 'm', 'z'] as const;
const SETTINGS = { boundaries: ['h', 't'] } as const;

/**
 * Increments the groups' counters in rotation, one at a time. Returns a function that counts the
 * acknowledged writes.
 */
function writeForEver(cluster: TestCluster, server: string, at = 0): () => number {
  let count = 0;
  const next = (n: number): void =>
    cluster.servers
      .get(server)
      ?.submit({ key: KEYS[(n + at) % KEYS.length] ?? '', n: 1 }, ({ type }) => {
        if (type !== 'done') return;
        count += 1;
        next(n + 1);
      });
  next(0);
  return () => count;
}

interface Taken {
  result?: Result<readonly Counters[]>;
}

function take(cluster: TestCluster, server: string): Taken {
  const box: Taken = {};
  cluster.servers.get(server)?.cut((result) => {
    box.result = result;
  });
  return box;
}

/** The counters of all groups. */
function countersIn({ result }: Taken): readonly number[] {
  if (result?.type !== 'done') throw new Error(`no cut: ${result?.message}`);
  return result.response.map((value, n) => value[KEYS[n] ?? ''] ?? 0);
}

describe.each(PROTOCOLS)('a consistent cut across the groups of %s', (protocol) => {
  const start = (settings: Partial<Settings>): TestCluster =>
    withProtocol(protocol, (runnable) => threeServers(runnable, settings));

  it('a read that spans all replication groups (shards) returns a consistent snapshot while a client keeps writing', () => {
    const cluster = start(SETTINGS);
    cluster.run(3000);
    // The requests of `asks` reach the last group's leader late, when the other groups have moved
    // on.
    const [asks = '', writes = ''] = ['n1', 'n2', 'n3'].filter(
      (name) => name !== cluster.leader(2),
    );
    for (const group of [0, 1])
      cluster.servers
        .get(cluster.leader(group) ?? '')
        ?.change(group, { type: 'TransferLeadership', j: writes }, () => {});
    cluster.run(500);
    cluster.delays.set(`${asks} ${cluster.leader(2)}`, 120);
    const written = writeForEver(cluster, writes);
    for (const [n, server] of [asks, writes, cluster.leader(2) ?? '', asks].entries()) {
      cluster.run(20 + 7 * n);
      const before = written();
      const cut = take(cluster, server);
      cluster.run(600);
      const [a = 0, m = 0, z = 0] = countersIn(cut);
      expect(a + m + z).toBeGreaterThanOrEqual(before);
      // Each counter follows the one before it, and they never differ by more than 1.
      const differences = [a - m, m - z, a - z];
      expect(differences.filter((more) => more !== 0 && more !== 1)).toEqual([]);
      // The cut does not block writes for long.
      expect(written() - before).toBeGreaterThan(10);
    }
  });

  it('a read across all replication groups on a lagging server waits until that server has every acknowledged write', () => {
    const cluster = start({});
    cluster.run(3000);
    const written = writeForEver(cluster, 'n1');
    const slow = ['n2', 'n3'].find((name) => name !== cluster.leader()) ?? '';
    cluster.stall(slow, 200);
    cluster.run(150);
    const before = written();
    expect(before).toBeGreaterThan(10);
    const cut = take(cluster, slow);
    cluster.run(300);
    expect(
      cut.result?.type === 'done' &&
        Object.values(cut.result.response[0] ?? {}).reduce((a, b) => a + b, 0),
    ).toBeGreaterThanOrEqual(before);
  });

  it('reading a replication group (shard) on a lagging follower sees the writes acknowledged before the read', () => {
    const cluster = start(SETTINGS);
    cluster.run(3000);
    const written = writeForEver(cluster, 'n1');
    const slow = ['n1', 'n2', 'n3'].find((name) => name !== cluster.leader(1)) ?? '';
    for (let round = 0; round < 5; round++) {
      cluster.run(37);
      cluster.stall(slow, 100);
      cluster.run(90);
      const before = written();
      let seen: number | undefined;
      cluster.servers.get(slow)?.look(1, (result) => {
        seen = result.type === 'done' ? result.response.m : undefined;
      });
      cluster.run(300);
      expect(seen).toBeGreaterThanOrEqual(Math.floor(before / KEYS.length));
      expect(written() - before).toBeGreaterThan(30);
    }
  });

  it('a read across all replication groups times out on a server that cannot reach a leader', () => {
    const cluster = start(SETTINGS);
    cluster.run(3000);
    cluster.cut.add('n1');
    const cut = take(cluster, 'n1');
    const other = take(cluster, 'n1');
    cluster.run(5000);
    expect(cut.result).toBeUndefined();
    cluster.run(10_000);
    expect([cut, other].map(({ result }) => result)).toEqual([cut.result, cut.result]);
    expect(cut.result).toEqual({ type: 'timeout', message: 'no server led each group in time' });
  });
});

it('a read across all replication groups includes every acknowledged write, even on a server that first needs a snapshot', () => {
  const cluster = threeServers(raft, { ...SETTINGS, snapshotSize: 600 });
  cluster.run(3000);
  const written = writeForEver(cluster, cluster.leader(0) ?? '');
  const slow =
    ['n1', 'n2', 'n3'].find((name) => [0, 1, 2].every((group) => cluster.leader(group) !== name)) ??
    '';
  cluster.cut.add(slow);
  cluster.run(200);
  const cut = take(cluster, slow);
  cluster.cut.clear();
  const before = written();
  cluster.run(2000);
  expect(countersIn(cut).reduce((a, b) => a + b, 0)).toBeGreaterThanOrEqual(before);
});
