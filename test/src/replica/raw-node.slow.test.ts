import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createRawNode } from '../../../src/replica/index.ts';
import { PROTOCOLS } from '../../../src/replica/protocols/index.ts';
import { Cluster, type Machine, storm, validated } from './cluster.ts';

describe.each(PROTOCOLS)('replicas of %s', (protocol) => {
  it('under random crashes and message loss, replicas apply the same values and serve no stale read', () => {
    fc.assert(
      fc.property(fc.nat(), (seed) => void storm(protocol, seed, 600)),
      { numRuns: Number(process.env.RUNS ?? 5), endOnFailure: true },
    );
  });

  it('the replicas’ trace logs validate against the specification', () => {
    const cluster = storm(protocol, 3, 500);
    expect(cluster.leader()?.list.length).toBeGreaterThan(20);
    expect(validated(protocol, cluster)).toMatchObject({ verdict: 'explained' });
  });

  it('a leader writes only the one new log entry to disk for each proposal, not its whole log', () => {
    const cluster = new Cluster(protocol);
    expect(cluster.machines.get('a')?.node.propose('x')).toEqual({
      accepted: false,
      reason: 'no leader is known',
      leader: undefined,
    });
    cluster.run(3000);
    const leader = cluster.leader() as Machine;
    const name = leader.node.status().leader;
    const follower = [...cluster.machines.values()].find(
      (machine) => machine !== leader,
    ) as Machine;
    expect(follower.node.propose('x')).toEqual({
      accepted: false,
      reason: `${name} leads`,
      leader: name,
    });
    expect(leader.node.change({ type: 'AddServer', j: 'd' })).toMatchObject({
      reason: expect.stringContaining('add d as a learner first'),
    });
    follower.node.read('r');
    for (let n = 0; n < 100; n++) {
      expect(leader.node.propose(`${n}`).accepted).toBe(true);
      cluster.run(20);
      expect(
        leader.writing?.write.filter(
          ({ key, value }) => key.startsWith('log/') && value !== undefined,
        ),
      ).toHaveLength(1);
    }
    expect(cluster.answers.get('r')).toBe(`${name} leads`);
  });

  it('a server that was not among the initial members can join the cluster, become leader and commit a write', () => {
    const cluster = new Cluster(protocol);
    cluster.run(3000);
    cluster.leader()?.node.propose('x');
    // The leader that meets the new server is elected with a log that is not empty.
    cluster.run(200);
    cluster.start(cluster.leader()?.node.status().leader ?? '');
    cluster.start('node-4');
    for (const type of ['AddLearner', 'AddServer', 'TransferLeadership'] as const) {
      cluster.run(2000);
      expect(cluster.leader()?.node.change({ type, j: 'node-4' }).accepted).toBe(true);
    }
    cluster.run(2000);
    expect(cluster.machines.get('node-4')?.node.propose('y').accepted).toBe(true);
    cluster.run(1000);
    for (const { list } of cluster.machines.values()) expect(list).toEqual(['x', 'y']);
    expect(validated(protocol, cluster)).toMatchObject({ verdict: 'explained' });
  });

  it('a replica refuses to start from data stored by another protocol', () => {
    const cluster = new Cluster(protocol);
    cluster.run(3000);
    const { stored } = cluster.leader() as Machine;
    for (const other of PROTOCOLS.filter((name) => name !== protocol))
      expect(() => createRawNode({ name: 'a', members: ['a'], protocol: other, stored })).toThrow(
        `no state of ${other}`,
      );
  });
});

it('a MultiPaxos leader refuses a name that shares the ballots of a removed member in `others`', () => {
  const accepts = (others: readonly string[]): boolean => {
    const node = createRawNode({ name: 'a', members: ['a'], protocol: 'multi-paxos', others });
    for (let n = 0; n < 30; n++) {
      node.tick(100);
      while (node.ready() !== undefined) node.advance();
    }
    return node.change({ type: 'AddLearner', j: 'Aa' }).accepted;
  };
  expect([accepts([]), accepts(['BB'])]).toEqual([true, false]);
});

it('misusing the RawNode API, such as proposing a non-string value, throws an error that explains the mistake', () => {
  const options = { name: 'a', members: ['a'] };
  expect(() => createRawNode({ ...options, stored: [['mine', '1']] })).toThrow(
    'no server wrote the record "mine"',
  );
  expect(() => createRawNode({ ...options, protocol: 'paxos' as never })).toThrow(
    'choose one of raft, pull-raft, multi-paxos',
  );
  for (const packetSize of [0, 1023, 2000.5, Number.NaN])
    expect(() => createRawNode({ ...options, packetSize })).toThrow('packetSize must be');
  expect(() => createRawNode({ ...options, members: ['a', '__proto__'] })).toThrow('reserved');
  const node = createRawNode(options);
  expect(() => node.advance()).toThrow('once for each Ready');
  expect(() => node.propose({} as never)).toThrow('must be a string');
  expect(() => node.receive('{}' as never)).toThrow('as an object');
  expect(() => node.receive({ from: 'b', to: 'c', body: { kind: 'deaf' } })).toThrow(
    'a received a message for c',
  );
  expect(() => node.tick(undefined as never)).toThrow('milliseconds');
  expect(() => node.change({ type: 'AddMember' as never, j: 'b' })).toThrow(
    'there is no change AddMember',
  );
  node.tick(1000);
  node.ready();
  node.advance();
  node.propose('x');
  expect(node.ready()?.apply).toEqual([{ index: 2, value: 'x' }]);
  expect(() => node.ready()).toThrow('call advance()');
  expect(() => node.snapshot(1, '')).toThrow('the state after index 2');
});

it.each(PROTOCOLS)(
  'in a %s cluster with one of three voters down, removing the live follower is refused unless it is forced',
  (protocol) => {
    const cluster = new Cluster(protocol);
    cluster.run(2500);
    const leader = cluster.leader()?.node;
    const [down = '', j = ''] = ['a', 'b', 'c'].filter((name) => name !== leader?.status().leader);
    cluster.machines.delete(down);
    cluster.run(1100);
    expect(leader?.change({ type: 'RemoveServer', j })).toMatchObject({
      accepted: false,
      reason: expect.stringContaining(`not hear ${down}`),
    });
    expect(leader?.change({ type: 'RemoveServer', j, force: true })).toMatchObject({
      accepted: true,
    });
  },
);
