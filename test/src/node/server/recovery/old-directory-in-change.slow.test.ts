/**
 * Replaces the leader's data directory during a change of voters, when only one other server has
 * the last write.
 */
import { describe, expect, it } from 'vitest';
import type { ClusterChange } from '../../../../../src/replica/loop.ts';
import {
  PROTOCOLS,
  type ProtocolName,
  withProtocol,
} from '../../../../../src/replica/protocols/index.ts';
import { ask, NAMES, type TestCluster, threeServers, total } from '../../cluster.ts';

const ELECTION = 300;
const NEVER = Number.POSITIVE_INFINITY;

class Scene {
  readonly cluster: TestCluster;
  readonly leader: string;
  /** The follower that gets every write. */
  readonly holder: string;
  readonly behind: string;

  constructor(protocol: ProtocolName) {
    this.cluster = withProtocol(protocol, (runnable) =>
      threeServers(runnable, { election: ELECTION, pipeline: 4 }),
    );
    this.cluster.run(4 * ELECTION);
    this.leader = this.cluster.leader() ?? '';
    [this.holder = '', this.behind = ''] = NAMES.filter((name) => name !== this.leader);
  }

  write(): void {
    const asked = ask(this.cluster, this.leader, { key: 'a', n: 1 });
    this.cluster.run(ELECTION / 3);
    expect(asked.result?.type).toBe('done');
  }

  change(change: ClusterChange, milliseconds: number = ELECTION / 3): void {
    const refusals: unknown[] = [];
    this.cluster.servers
      .get(this.leader)
      ?.change(0, { ...change, force: true }, (refusal) => refusals.push(refusal));
    this.cluster.run(milliseconds);
    expect(refusals).toEqual([undefined]);
  }

  /** Copies the leader's data directory. The result puts the copy back, and repairs the network. */
  copy(): () => void {
    const { cluster, leader } = this;
    const copy = new Map(cluster.disks.get(leader));
    return () => {
      cluster.crash(leader);
      cluster.disks.set(leader, copy);
      cluster.cut.clear();
      cluster.delays.clear();
      cluster.boot(leader);
    };
  }

  /**
   * Gives the other two servers time to elect a leader without the holder, and then checks the sum
   * of all writes.
   */
  expectTotal(sum: number): void {
    const { cluster } = this;
    cluster.cut.add(this.holder);
    cluster.run(10 * ELECTION);
    cluster.cut.clear();
    cluster.delays.clear();
    cluster.run(10 * ELECTION);
    expect(total(cluster, this.behind)).toBe(sum);
    expect(cluster.failed).toEqual([]);
  }
}

describe.each(['raft', 'pull-raft'] as const)('with %s', (protocol) => {
  it.each(['has', 'has not'])(
    'a write survives if the other voter missed a promotion, and %s heard of writes since the copy',
    (heard) => {
      const scene = new Scene(protocol);
      const { cluster, leader, holder, behind } = scene;
      scene.change({ type: 'RemoveServer', j: holder });
      scene.change({ type: 'AddLearner', j: holder }, 2 * ELECTION);
      if (heard === 'has not') scene.write();
      const restore = scene.copy();
      if (heard === 'has') scene.write();
      cluster.cut.add(behind);
      scene.change({ type: 'AddServer', j: holder });
      scene.write();
      restore();
      cluster.cut.add(holder);
      cluster.run(ELECTION / 2);
      const state = heard === 'has' ? 'waiting' : 'checking';
      expect(cluster.servers.get(leader)?.status().groups[0]?.recovery).toMatchObject({
        state,
        waitingFor: [holder],
      });
      if (state === 'checking') cluster.cut.clear();
      cluster.run(ELECTION / 2);
      scene.expectTotal(2);
    },
  );

  it('a leader acknowledges no write with the help of a learner whose promotion no other server has', () => {
    const scene = new Scene(protocol);
    const { cluster, leader, holder, behind } = scene;
    scene.change({ type: 'RemoveServer', j: holder });
    scene.change({ type: 'AddLearner', j: holder }, 2 * ELECTION);
    cluster.cut.add(behind);
    const asked = ask(cluster, leader, { key: 'a', n: 1 });
    cluster.run(ELECTION / 4);
    cluster.cut.add(holder);
    scene.change({ type: 'AddServer', j: holder });
    expect(asked.result).toBeUndefined();
    cluster.cut.delete(holder);
    cluster.run(ELECTION);
    expect(asked.result).toEqual({ type: 'done', response: 1 });
  });
});

it.each(PROTOCOLS)(
  'with %s, a write survives if its holder is removed while the remaining follower lags',
  (protocol) => {
    const scene = new Scene(protocol);
    const { cluster, leader, holder, behind } = scene;
    const restore = scene.copy();
    scene.write();
    cluster.cut.add(behind);
    scene.write();
    // The follower hears of the change, but cannot ask for the write.
    cluster.cut.clear();
    cluster.delays.set(`${behind} ${leader}`, NEVER).set(`${behind} ${holder}`, NEVER);
    scene.change({ type: 'RemoveServer', j: holder });
    restore();
    cluster.delays.set(`${holder} ${behind}`, NEVER);
    cluster.run(ELECTION / 3);
    scene.expectTotal(2);
  },
);

it('pull-based Raft removes the faster follower under steady writes, and answers all of them', () => {
  const scene = new Scene('pull-raft');
  const { cluster, leader, holder, behind } = scene;
  cluster.latencies.set(behind, 15);
  const asked = Array.from({ length: 100 }, (_, n) => {
    if (n === 30) scene.change({ type: 'RemoveServer', j: holder }, 4);
    cluster.run(3);
    return ask(cluster, leader, { key: 'a', n: 1 });
  });
  const { voters, outgoing } = cluster.servers.get(leader)?.status().groups[0] ?? {};
  expect({ voters, outgoing }).toEqual({
    voters: [leader, behind].toSorted(),
    outgoing: undefined,
  });
  cluster.run(ELECTION);
  expect(asked.filter(({ result }) => result?.type !== 'done')).toEqual([]);
});

it('with multi-paxos, a write survives if its holder has missed its own removal in the slot before', () => {
  const scene = new Scene('multi-paxos');
  const { cluster, leader, holder, behind } = scene;
  const restore = scene.copy();
  scene.write();
  // A leader appends behind an uncommitted change only while an earlier write is open.
  cluster.cut.add(holder);
  cluster.delays.set(`${behind} ${leader}`, 20);
  ask(cluster, leader, { key: 'a', n: 1 });
  cluster.run(2);
  scene.change({ type: 'RemoveServer', j: holder }, 5);
  cluster.cut.clear();
  cluster.cut.add(behind);
  ask(cluster, leader, { key: 'a', n: 1 });
  cluster.run(10);
  cluster.cut.clear();
  cluster.cut.add(holder);
  cluster.delays.set(`${behind} ${leader}`, NEVER);
  cluster.run(20);
  const applied: unknown[] = [];
  cluster.servers.get(leader)?.watch(0, (value) => applied.push(value))();
  expect(applied).toEqual([{ a: 3 }]);
  restore();
  cluster.delays.set(`${holder} ${behind}`, NEVER);
  cluster.run(ELECTION / 3);
  scene.expectTotal(3);
});

it('with multi-paxos, a restored server does not lead alone after it receives a snapshot in which it is the only voter', () => {
  const scene = new Scene('multi-paxos');
  const { cluster, leader, holder, behind } = scene;
  scene.change({ type: 'RemoveServer', j: behind }, ELECTION);
  cluster.crash(behind);
  scene.write();
  const restore = scene.copy();
  scene.change({ type: 'RemoveServer', j: holder }, ELECTION);
  scene.change({ type: 'AddLearner', j: holder }, 2 * ELECTION);
  // This write is large enough for a snapshot, which lists only one voter.
  ask(cluster, leader, { key: 'b'.repeat(9000), n: 1 });
  cluster.run(3 * ELECTION);
  scene.change({ type: 'AddServer', j: holder }, ELECTION);
  scene.write();
  restore();
  // The restored server learns the new term, but its vote is lost. The pause then lets it run for
  // election first.
  const termOf = (name: string): number | undefined =>
    cluster.servers.get(name)?.status().groups[0]?.term;
  for (let n = 0; n < 10 * ELECTION && termOf(leader) !== termOf(holder); n++) cluster.run(1);
  cluster.cut.add(holder);
  cluster.run(ELECTION / 2);
  cluster.cut.clear();
  cluster.stall(holder, 2 * ELECTION);
  const asked = ask(cluster, leader, { key: 'a', n: 1 });
  cluster.run(10 * ELECTION);
  expect(asked.result).toEqual({ type: 'done', response: 3 });
  expect(cluster.failed).toEqual([]);
});
