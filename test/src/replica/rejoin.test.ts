/** A removed member is added again under the same leader, with or without its storage. */
import { describe, expect, it } from 'vitest';
import type { Message, ProtocolName } from '../../../src/replica/index.ts';
import type { ClusterChange } from '../../../src/replica/loop.ts';
import { protocolFields } from './bodies.ts';
import { Cluster, validated } from './cluster.ts';

const VALUES = ['x', 'y', 'z'];

function typeOf({ body }: Message): unknown {
  return protocolFields(body).type;
}

/**
 * A cluster without snapshots, which would hide a leader that never resends entries. `j` has
 * acknowledged all values, and was then removed.
 */
function afterRemoval(
  protocol: ProtocolName,
  how: 'RemoveServer' | 'ChangeVoters' = 'RemoveServer',
) {
  const cluster = new Cluster(protocol);
  for (const { node } of cluster.machines.values()) node.snapshot = () => false;
  const sent: Message[] = [];
  cluster.passes = (message) => sent.push(message) > 0;
  cluster.run(3000);
  const { node } = cluster.leader() ?? expect.fail('nobody leads');
  const { voters, leader } = node.status();
  const j = voters.find((name) => name !== leader) ?? '';
  const change = (wanted: ClusterChange): void => {
    expect(node.change(wanted)).toMatchObject({ accepted: true });
    cluster.run(1000);
  };
  for (const value of VALUES) node.propose(value);
  cluster.run(500);
  change(
    how === 'RemoveServer'
      ? { type: how, j }
      : { type: how, voters: voters.filter((name) => name !== j) },
  );
  const old = sent.filter(({ from, to }) => from === j && to === leader);
  const wipe = (): void => {
    cluster.machines.delete(j);
    cluster.start(j);
  };
  const repeatOldMessages = (): void => {
    for (const message of old) node.receive(message);
    cluster.run(20);
  };
  return { cluster, node, voters, j, change, wipe, repeatOldMessages };
}

describe.each(['raft', 'pull-raft', 'multi-paxos'] as const)('%s', (protocol) => {
  it.each(['RemoveServer', 'ChangeVoters'] as const)(
    'after %s, a member that returns empty catches up and gets its vote',
    (how) => {
      const { cluster, j, change, wipe } = afterRemoval(protocol, how);
      wipe();
      change({ type: 'AddLearner', j });
      expect(cluster.machines.get(j)?.list).toEqual(VALUES);
      change({ type: 'AddServer', j });
    },
  );

  it('the delayed replies of an emptied member neither give it a vote nor keep it from catching up', () => {
    const { cluster, node, voters, j, change, wipe, repeatOldMessages } = afterRemoval(protocol);
    wipe();
    cluster.passes = (message) => message.to !== j || !JSON.stringify(message).includes('"x"');
    change({ type: 'AddLearner', j });
    repeatOldMessages();
    expect(cluster.machines.get(j)?.list).toEqual([]);
    const refusal = { accepted: false, reason: expect.stringContaining(`${j} has not caught up`) };
    expect(node.change({ type: 'AddServer', j })).toMatchObject(refusal);
    expect(node.change({ type: 'ChangeVoters', voters })).toMatchObject(refusal);
    cluster.passes = () => true;
    cluster.run(2000);
    expect(cluster.machines.get(j)?.list).toEqual(VALUES);
    change({ type: 'ChangeVoters', voters });
  });
});

it('pull-raft: a member that returns with its storage gets its vote without a new write, and the trace logs are valid', () => {
  const { cluster, j, change } = afterRemoval('pull-raft');
  change({ type: 'AddLearner', j });
  change({ type: 'AddServer', j });
  expect(validated('pull-raft', cluster)).toMatchObject({ verdict: 'explained' });
});

it("raft: an intact learner's delayed rejection makes the leader forget its progress, as Raft.tla allows", () => {
  const { cluster, node, change } = afterRemoval('raft');
  const j = 'd';
  const replies = [] as Message[];
  cluster.start(j);
  change({ type: 'AddLearner', j });
  // The learner misses one entry, and rejects the heartbeat after it.
  cluster.passes = (message) => {
    if (message.from === j && typeOf(message) === 'AppendEntriesResponse') replies.push(message);
    return message.to !== j || !JSON.stringify(message).includes('"missed"');
  };
  node.propose('missed');
  cluster.run(300);
  cluster.passes = () => true;
  cluster.run(300);
  cluster.passes = ({ to }) => to !== j;
  node.propose('last');
  cluster.run(300);
  for (const reply of replies) node.receive(reply);
  cluster.passes = () => true;
  cluster.run(500);
  expect(cluster.leader()?.trace).toContain('ForgetProgress');
  expect(cluster.machines.get(j)?.list).toEqual([...VALUES, 'missed', 'last']);
  expect(validated('raft', cluster)).toMatchObject({ verdict: 'explained' });
});

it('multi-paxos: a member that returns with a higher ballot catches up, although most of the voters that it knows are gone', () => {
  const cluster = new Cluster('multi-paxos', 1, false, { a: {}, b: {}, c: {}, d: {}, e: {} });
  cluster.run(3000);
  const { node } = cluster.leader() ?? expect.fail('nobody leads');
  const { voters, leader = '' } = node.status();
  const [j = '', ...gone] = voters.filter((name) => name !== leader);
  cluster.passes = ({ from, to }) => from !== j && to !== j;
  expect(node.change({ type: 'ChangeVoters', voters: [leader] })).toMatchObject({ accepted: true });
  cluster.run(2000);
  for (const name of gone) cluster.machines.delete(name);
  // Meanwhile j has promised a ballot that the leader has never heard of.
  const { stored } = cluster.machines.get(j) ?? expect.fail();
  for (const [key, value] of stored)
    stored.set(key, value.replace(/"maxBal":\d+/, '"maxBal":1000'));
  cluster.start(j);
  cluster.passes = () => true;
  node.propose('x');
  expect(node.change({ type: 'AddLearner', j })).toMatchObject({ accepted: true });
  cluster.run(10_000);
  expect(cluster.machines.get(j)?.list).toEqual(['x']);
});
