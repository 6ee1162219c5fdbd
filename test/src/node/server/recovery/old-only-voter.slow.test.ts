import { describe, expect, it } from 'vitest';
import {
  PROTOCOLS,
  type ProtocolName,
  withProtocol,
} from '../../../../../src/replica/protocols/index.ts';
import { ask, type TestCluster, threeServers, total } from '../../cluster.ts';

const ELECTION = 300;

/** Starts n1 from a copy in which it is the only voter, and cuts it off once it catches up. */
function cutOffDuringRecovery(protocol: ProtocolName, knowsLeader: boolean): TestCluster {
  const cluster = withProtocol(protocol, (runnable) =>
    threeServers(runnable, { members: ['n1'], election: ELECTION }),
  );
  const status = () => cluster.servers.get('n1')?.status().groups[0];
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
  ask(cluster, 'n1', { key: 'a', n: 1 });
  cluster.run(ELECTION);
  cluster.crash('n1');
  cluster.run(4 * ELECTION);

  cluster.disks.set('n1', copy);
  cluster.boot('n1');
  const isDue = (): boolean =>
    status()?.recovery?.state === 'catching-up' && (!knowsLeader || status()?.leader !== undefined);
  for (let passed = 0; passed < ELECTION && !isDue(); passed++) cluster.run(1);
  expect(isDue()).toBe(true);
  cluster.cut.add('n1');
  return cluster;
}

function expectNoSecondLeader(cluster: TestCluster): void {
  cluster.run(4 * ELECTION);
  expect(total(cluster, 'n1')).toBeUndefined();
  cluster.cut.clear();
  expect([total(cluster, 'n1'), cluster.failed]).toEqual([1, []]);
}

describe.each(PROTOCOLS)(
  'a server of %s whose old data directory makes it the only voter',
  (protocol) => {
    it('a partitioned server does not elect itself after a restore from an old backup that lists it as the only voter', () => {
      expectNoSecondLeader(cutOffDuringRecovery(protocol, true));
    });

    it('a delayed leadership transfer to a server just restored from a backup does not create a second leader', () => {
      const cluster = cutOffDuringRecovery(protocol, false);
      const { term, leader = '' } = cluster.servers.get('n2')?.status().groups[0] ?? {};
      const handover = {
        raft: { type: 'TimeoutNowRequest', term, leaderId: leader },
        'pull-raft': { type: 'StepUpRequest', term, from: leader },
        'multi-paxos': { type: 'HandOver', bal: term, from: leader },
      }[protocol];
      cluster.inject(leader, 'n1', { ...handover, to: 'n1' });
      expectNoSecondLeader(cluster);
    });
  },
);
