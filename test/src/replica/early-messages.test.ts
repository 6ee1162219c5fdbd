import { expect, it } from 'vitest';
import { raft } from '../../../src/replica/protocols/raft.ts';
import { openReplica } from '../../../src/replica/replica.ts';
import { Cluster, validated } from './cluster.ts';

it('a Raft leader holds back its messages while it writes a configuration entry to disk', () => {
  const servers = ['a', 'b', 'c'];
  const config = () => raft.config(['a', 'b'], (machine) => machine, servers);
  const replica = openReplica({
    runnable: raft,
    self: 'a',
    group: 0,
    servers,
    acceptsUnlisted: false,
    config,
    records: [],
    tracer: undefined,
  });
  const fromB = (m: object) =>
    replica.handle({ type: 'Receive', m: { to: 'a', from: 'b', term: 1, ...m } });
  replica.handle({ type: 'ElectionTimeout' });
  fromB({ type: 'RequestPreVoteResponse', term: 0, voteGranted: true });
  fromB({ type: 'RequestVoteResponse', voteGranted: true });
  fromB({ type: 'AppendEntriesResponse', success: true, prevLogIndex: 0, matchIndex: 1, round: 0 });
  const early = () =>
    replica.handle({ type: 'HeartbeatTimeout' }).send.map(({ isEarly }) => isEarly);
  const write = (): void => {
    replica.changes();
    replica.written();
  };
  write();
  replica.handle({ type: 'AddLearner', j: 'c' });
  expect(early()).toEqual([false, false]);
  write();
  replica.handle({ type: 'ClientRequest', v: 'x' });
  expect(early()).toEqual([true, true]);
});

it.each(['raft', 'pull-raft'] as const)(
  'logs of %s validate if a leader announces a commit with an entry that its crash then loses',
  (protocol) => {
    const cluster = new Cluster(protocol);
    cluster.run(2000);
    const node = cluster.leader()?.node;
    const before = node?.status().commit;
    for (let n = 0; n < 10 && node?.status().commit === before; n++) {
      node?.propose(`${n}`);
      cluster.run(20);
    }
    expect(cluster.leader()?.writing?.sendNow).not.toEqual([]);
    cluster.start(node?.status().leader ?? '');
    cluster.run(100);
    expect(validated(protocol, cluster)).toMatchObject({ verdict: 'explained' });
  },
);
