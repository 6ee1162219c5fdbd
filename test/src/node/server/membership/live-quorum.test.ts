import { describe, expect, it } from 'vitest';
import { createTestCluster } from '../../../../../src/node/library/index.ts';
import type { ClusterChange } from '../../../../../src/replica/loop.ts';
import {
  PROTOCOLS,
  type ProtocolName,
  withProtocol,
} from '../../../../../src/replica/protocols/index.ts';
import { ask, threeServers } from '../../cluster.ts';

const REFUSAL = 'would leave no live majority';

function started(protocol: ProtocolName, size: number, more: { acceptQuorum?: number } = {}) {
  const members = Array.from({ length: size }, (_, n) => `n${n + 1}`);
  const cluster = withProtocol(protocol, (runnable) =>
    threeServers(runnable, { members, servers: [...members, 'spare'], ...more }),
  );
  cluster.run(1000);
  const leader = cluster.leader() ?? '';
  const change = (wanted: ClusterChange): string => {
    let answer = 'no answer';
    cluster.servers.get(leader)?.change(0, wanted, (refusal = 'accepted') => {
      answer = refusal;
    });
    cluster.run(700);
    return answer;
  };
  return { cluster, leader, followers: members.filter((name) => name !== leader), change };
}

describe.each(PROTOCOLS)('%s', (protocol) => {
  it('with one voter crashed, removing another voter that the quorum needs is refused unless it is forced', async () => {
    const cluster = createTestCluster({
      protocol,
      initial: 0,
      apply: (sum: number, n: number) => ({ state: sum + n }),
    });
    const leader = await cluster.leader();
    await leader.submit(1);
    const [down = '', up = ''] = leader.status.voters.filter((name) => name !== leader.name);
    cluster.crash(down);
    const refusals = await Promise.allSettled([
      leader.removeMember(up),
      cluster.member(up).removeMember(leader.name),
    ]);
    const reason = {
      name: 'RejectedError',
      message: expect.stringContaining(`does not hear ${down}.`),
    };
    expect(refusals).toMatchObject([{ reason }, { reason }]);
    await leader.submit(1);
    await expect(
      cluster.member(up).removeMember(up, { force: true, timeout: 500 }),
    ).rejects.toMatchObject({ name: 'TimeoutError' });
    expect(leader.status.voters).not.toContain(up);
  });

  it('a crashed learner is not promoted while a voter is also down', () => {
    const { cluster, leader, followers, change } = started(protocol, 3);
    const [down = ''] = followers;
    expect(change({ type: 'AddLearner', j: 'spare' })).toBe('accepted');
    for (const name of [down, 'spare']) cluster.crash(name);
    expect(change({ type: 'AddServer', j: 'spare' })).toContain(REFUSAL);
    expect(change({ type: 'ChangeVoters', voters: [leader, down, 'spare'] })).toContain(REFUSAL);
    const write = ask(cluster, leader, { key: 'a', n: 1 });
    expect([change({ type: 'RemoveServer', j: down }), write.result?.type]).toEqual([
      'accepted',
      'done',
    ]);
  });
});

it('with two of five voters down, pull-based Raft refuses a membership change that would make the leader the only voter', () => {
  const { cluster, leader, followers, change } = started('pull-raft', 5);
  for (const name of followers.slice(2)) cluster.crash(name);
  expect(change({ type: 'ChangeVoters', voters: [leader] })).toContain(REFUSAL);
});

it('MultiPaxos refuses to remove a voter if too few running voters would remain to elect a leader', () => {
  const { cluster, followers, change } = started('multi-paxos', 4, { acceptQuorum: 1 });
  cluster.crash(followers[0] ?? '');
  expect(change({ type: 'RemoveServer', j: followers[1] ?? '' })).toContain(REFUSAL);
});
