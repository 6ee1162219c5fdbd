/**
 * Pull-based Raft changes its voters without a log entry, so a data directory can have the newest
 * log and outdated voters.
 */
import { describe, expect, it } from 'vitest';
import { pullRaft } from '../../../../../src/replica/protocols/pull-raft.ts';
import { ask, NAMES, type TestCluster, threeServers, total } from '../../cluster.ts';

const ELECTION = 300;

/**
 * Adds two voters to n1, and then replaces its data directory with a copy from before that change.
 */
function withOldFolder(): TestCluster {
  const cluster = threeServers(pullRaft, { members: ['n1'], election: ELECTION });
  cluster.run(2 * ELECTION);
  const copy = new Map(cluster.disks.get('n1'));
  for (const j of ['n2', 'n3']) {
    for (const type of ['AddLearner', 'AddServer'] as const) {
      cluster.servers
        .get('n1')
        ?.change(0, { type, j }, (refusal) => expect(refusal).toBeUndefined());
      cluster.run(ELECTION);
    }
  }
  cluster.crash('n1');
  cluster.disks.set('n1', copy);
  return cluster;
}

/**
 * Cuts n1 off, writes on both sides, and expects every server to have each acknowledged write
 * afterwards.
 */
function expectNoLostWrite(cluster: TestCluster): void {
  cluster.cut.add('n1');
  const writes = [ask(cluster, 'n1', { key: 'a', n: 1 }), ask(cluster, 'n2', { key: 'a', n: 10 })];
  cluster.run(20 * ELECTION);
  expect(writes.map(({ result }) => result?.type)).toEqual(['timeout', 'done']);
  cluster.cut.clear();
  expect(NAMES.map((name) => total(cluster, name))).toEqual([10, 10, 10]);
  expect([cluster.servers.get('n1')?.status().groups[0]?.recovery, cluster.failed]).toEqual([
    undefined,
    [],
  ]);
}

describe('a former only voter, restored from a backup', () => {
  function boot(cluster: TestCluster, isLost: (envelope: string) => boolean = () => false): void {
    cluster.boot('n1');
    const server = cluster.servers.get('n1') ?? expect.fail('n1 has not started');
    const receive = server.receive.bind(server);
    server.receive = (from, envelopes) => {
      for (const one of envelopes) if (!isLost(JSON.stringify(one))) receive(from, [one]);
    };
  }

  it('a restored server with the newest log and outdated voters acknowledges no write alone', () => {
    const cluster = withOldFolder();
    boot(cluster);
    cluster.run(ELECTION / 10);
    expectNoLostWrite(cluster);
  });

  it("a restored server that has fetched the primary's log but not its voters acknowledges no write alone", () => {
    const cluster = withOldFolder();
    cluster.run(4 * ELECTION);
    let isLossy = true;
    boot(cluster, (envelope) => isLossy && envelope.includes('ConfigRequest'));
    cluster.run(ELECTION);
    expect(cluster.servers.get('n1')?.status().groups[0]).toMatchObject({
      commit: 4,
      voters: ['n1'],
    });
    cluster.cut.add('n1');
    cluster.run(1);
    isLossy = false;
    expectNoLostWrite(cluster);
  });
});
