import { describe, expect, it } from 'vitest';
import { createRawNode, type Message, type ProtocolName } from '../../../src/replica/index.ts';
import { PROTOCOLS } from '../../../src/replica/protocols/index.ts';
import { protocolFields } from './bodies.ts';
import { Cluster, type Machine } from './cluster.ts';

const typeOf = ({ body }: Message): string => String(protocolFields(body).type);

function started(protocol: ProtocolName, followerReads = true) {
  const cluster = new Cluster(protocol, 1, followerReads);
  cluster.run(2500);
  const leader = cluster.leader() as Machine;
  const name = leader.node.status().leader === 'a' ? 'b' : 'a';
  return { cluster, leader, name, follower: () => (cluster.machines.get(name) as Machine).node };
}

describe.each(['raft', 'multi-paxos'] as const)('follower reads with %s', (protocol) => {
  it('a follower that lacks a committed value answers a read only after it has applied that value', () => {
    const { cluster, leader, name, follower } = started(protocol);
    cluster.passes = (m) => m.to !== name || typeOf(m) === 'ReadIndexResponse';
    leader.node.propose('x');
    cluster.run(200);
    follower().read('r');
    cluster.run(400);
    expect(cluster.answers.has('r')).toBe(false);
    cluster.passes = () => true;
    cluster.run(600);
    expect(cluster.answers.get('r')).toBe(1);
  });

  it('a read index that a follower requested before its restart is not used to answer a new read', () => {
    const { cluster, name, follower } = started(protocol);
    const held: Message[] = [];
    cluster.passes = (m) => typeOf(m) !== 'ReadIndexResponse' || held.push(m) < 0;
    follower().read('old');
    cluster.run(300);
    const old = held.splice(0);
    expect(old).not.toEqual([]);
    cluster.start(name);
    cluster.run(300);
    follower().read('new');
    cluster.run(100);
    for (const m of old) follower().receive(m);
    cluster.run(200);
    expect(cluster.answers.has('new')).toBe(false);
    cluster.passes = () => true;
    cluster.run(400);
    expect(cluster.answers.get('new')).toBe(0);
  });

  it('a follower that is cut off refuses its reads after an election timeout', () => {
    const { cluster, name, follower } = started(protocol);
    cluster.passes = ({ to }) => to !== name;
    follower().read('r');
    cluster.run(1200);
    expect(cluster.answers.get('r')).toBeTypeOf('string');
  });
});

it('pull-based Raft rejects the option followerReads', () => {
  const options = {
    name: 'a',
    members: ['a'],
    protocol: 'pull-raft',
    followerReads: true,
  } as const;
  expect(() => createRawNode(options)).toThrow(
    'pull-raft has no follower reads: omit followerReads',
  );
});

it.each(PROTOCOLS)(
  'a leader answers 20,000 reads that piled up during a network outage in a few batches, not one by one (protocol: %s)',
  (protocol) => {
    const { cluster, leader } = started(protocol, false);
    cluster.passes = () => false;
    for (let turn = 0; turn < 20; turn++) {
      for (let n = 0; n < 1000; n++) leader.node.read(`${turn} ${n}`);
      cluster.run(20);
    }
    expect(cluster.answers.size).toBe(0);
    cluster.passes = () => true;
    cluster.run(500);
    expect([...cluster.answers.values()].filter((answer) => answer === 0)).toHaveLength(20_000);
    expect(leader.trace.match(/"ClientRead"/g)).toHaveLength(5);
  },
);
