/**
 * Tests the events of running servers, from the first timeout until all servers know that an
 * entry is committed.
 */
import { describe, expect, it } from 'vitest';
import {
  type MultiPaxosConfig,
  type MultiPaxosDurable,
  type MultiPaxosEvent,
  type MultiPaxosInput,
  type MultiPaxosMessage,
  type MultiPaxosState,
  Owner,
  plan,
  protocol,
  step,
} from '../../../src/multi-paxos/index.ts';
import { RunningCluster } from '../running.ts';
import { cluster } from './models.ts';

class Cluster extends RunningCluster<
  MultiPaxosConfig,
  MultiPaxosState,
  MultiPaxosMessage,
  MultiPaxosInput,
  MultiPaxosEvent,
  MultiPaxosDurable
> {
  private readonly replicas: readonly string[];

  constructor(c: MultiPaxosConfig) {
    super(c, c.replicas, { ...protocol, step, plan });
    this.replicas = c.replicas;
  }

  commits(): readonly number[] {
    return this.replicas.map((i) => this.state(i).commit);
  }
}

/** With two servers, the order of the actions is fixed. */
const pair: MultiPaxosConfig = { replicas: ['r1', 'r2'], order: ['r1', 'r2'] };

describe('a cluster', () => {
  it('a timeout elects a leader, which immediately sends a heartbeat', () => {
    const two = new Cluster(pair);
    two.on('r1', { type: 'ElectionTimeout' });
    expect(two.take()).toEqual([
      'r1 Phase1a',
      'r2 Phase1b',
      'r1 ReceivePromise',
      'r1 BecomeLeader',
      'r1 Heartbeat',
      'r2 HandleHeartbeat',
      'r1 HandleHeartbeatReply',
    ]);
    expect(Owner(pair, two.state('r2').maxBal)).toBe('r1');
  });

  it('a client’s command commits on every server', () => {
    const two = new Cluster(pair);
    two.on('r1', { type: 'ElectionTimeout' });
    two.take();
    two.on('r1', { type: 'ClientRequest', v: 'x' });
    expect(two.take()).toEqual([
      'r1 Propose',
      'r2 Phase2b',
      'r1 ReceiveAccepted',
      'r1 Commit',
      'r1 Heartbeat',
      'r2 HandleHeartbeat',
      'r1 HandleHeartbeatReply',
    ]);
    expect(two.commits()).toEqual([1, 1]);
  });

  it('a server that was partitioned during a change of leader catches up from the new leader', () => {
    const three = new Cluster({ ...cluster, maxEntries: 2 });
    three.on('r1', { type: 'ElectionTimeout' });
    three.cutOff.add('r3');
    for (const v of ['a', 'b', 'c']) three.on('r1', { type: 'ClientRequest', v });
    three.on('r2', { type: 'ElectionTimeout' });
    three.on('r2', { type: 'ClientRequest', v: 'd' });
    three.crash('r1');
    three.cutOff.delete('r3');
    expect(three.commits()).toEqual([4, 4, 0]);
    for (let n = 0; n < 4; n++) three.on('r2', { type: 'HeartbeatTimeout' });
    expect(three.commits()).toEqual([4, 4, 4]);
    expect(
      three
        .state('r3')
        .votes.slice()
        .map(({ val }) => val),
    ).toEqual(
      three
        .state('r2')
        .votes.slice()
        .map(({ val }) => val),
    );
  });

  it('after all servers restart, phase 1 covers only the uncommitted slots', () => {
    const three = new Cluster(cluster);
    three.on('r1', { type: 'ElectionTimeout' });
    for (const v of ['a', 'b', 'c']) three.on('r1', { type: 'ClientRequest', v });
    for (const i of ['r1', 'r2', 'r3']) three.crash(i);
    expect(three.commits()).toEqual([3, 3, 3]);
    const { send } = step(cluster, 'r2', three.state('r2'), { type: 'ElectionTimeout' });
    expect(send.map((m) => (m.type === '1a' ? m.first : m.type))).toEqual([4, 4]);
  });

  it('a leader resends lost proposals with its next heartbeat', () => {
    const three = new Cluster(cluster);
    three.on('r1', { type: 'ElectionTimeout' });
    for (const i of ['r2', 'r3']) three.cutOff.add(i);
    three.on('r1', { type: 'ClientRequest', v: 'x' });
    three.cutOff.clear();
    expect(three.commits()).toEqual([0, 0, 0]);
    three.on('r1', { type: 'HeartbeatTimeout' });
    expect(three.commits()).toEqual([1, 1, 1]);
  });

  it('a leader answers a read once a round of heartbeats has confirmed its leadership', () => {
    const three = new Cluster(cluster);
    three.on('r1', { type: 'ElectionTimeout' });
    three.on('r1', { type: 'ClientRequest', v: 'x' });
    three.on('r1', { type: 'ClientRead', r: 'q1' });
    expect(three.toClients).toEqual([]);
    three.on('r1', { type: 'HeartbeatTimeout' });
    expect(three.toClients).toEqual([{ type: 'ReadResponse', bal: 0, read: 'q1', index: 1 }]);
  });

  it('a server that is not the leader refuses client requests', () => {
    const three = new Cluster(cluster);
    three.on('r1', { type: 'ElectionTimeout' });
    three.take();
    for (const event of [
      { type: 'ClientRequest', v: 'x' },
      { type: 'ClientRead', r: 'q1' },
      { type: 'HeartbeatTimeout' },
    ] as const)
      three.on('r2', event);
    expect(three.take()).toEqual([]);
  });
});

describe('a single-replica cluster', () => {
  it('a single server commits writes and answers reads immediately', () => {
    const one = new Cluster({ replicas: ['r1'], order: ['r1'] });
    one.on('r1', { type: 'ElectionTimeout' });
    one.on('r1', { type: 'ClientRequest', v: 'x' });
    one.on('r1', { type: 'ClientRead', r: 'q1' });
    expect(one.commits()).toEqual([1]);
    expect(one.toClients).toEqual([{ type: 'ReadResponse', bal: 0, read: 'q1', index: 1 }]);
  });
});
