import { describe, expect, it } from 'vitest';
import { createTestCluster, PROTOCOLS } from '../../../../src/node/library/index.ts';
import { restart, sum } from './changes.ts';

const SUPERSEDED = 'RejectedError: the removal of d has superseded its addition';

describe.each(PROTOCOLS)('in a %s cluster', (protocol) => {
  async function started() {
    const cluster = createTestCluster({ ...sum, protocol });
    await cluster.member('a').transferLeadership('a');
    const add = (name: string) =>
      cluster.member(name).addMember('d', 'mistyped:1', { timeout: 60_000 }).catch(String);
    return { cluster, add };
  }
  type Cluster = Awaited<ReturnType<typeof started>>['cluster'];

  async function expectRemoved(cluster: Cluster, adding: Promise<unknown>): Promise<void> {
    expect(await adding).toBe(SUPERSEDED);
    await cluster.advance(1000);
    expect((await cluster.leader()).status).toMatchObject({ learners: [] });
  }

  it.each([
    ['both calls on the leader', 'a', 'a', 500],
    ['calls on two followers', 'b', 'c', 500],
    ['the removal at once', 'b', 'b', 0],
    ['the removal before the addition is committed', 'a', 'c', 0],
  ])('a removal supersedes the pending addition of that name (%s)', async (_, one, two, wait) => {
    const { cluster, add } = await started();
    const adding = add(one);
    if (wait > 0) await cluster.advance(wait);
    await cluster.member(two).removeMember('d', { timeout: 1000 });
    await expectRemoved(cluster, adding);
  });

  it('a new leader refuses an addition whose member was cut off right after its first request', async () => {
    const { cluster, add } = await started();
    const adding = add('c');
    await cluster.advance(50);
    cluster.partition('c');
    await cluster.advance(500);
    await cluster.member('a').removeMember('d');
    await cluster.member('a').transferLeadership('b');
    cluster.heal();
    await expectRemoved(cluster, adding);
  });

  it('an addition does not come back after all members that saw the removal have restarted', async () => {
    const { cluster, add } = await started();
    const adding = add('c');
    await cluster.advance(500);
    cluster.partition('c');
    await cluster.member('a').removeMember('d');
    restart(cluster, 'a', 'b');
    await cluster.leader();
    cluster.heal();
    await expectRemoved(cluster, adding);
  });

  it('a member that is cut off gives up its own addition when it is asked for the removal', async () => {
    const { cluster, add } = await started();
    cluster.partition('c');
    const adding = add('c');
    const removing = cluster.member('c').removeMember('d');
    await cluster.advance(500);
    cluster.heal();
    await removing;
    await expectRemoved(cluster, adding);
  });

  it('an addition after the removal succeeds, also across a change of leader', async () => {
    const { cluster, add } = await started();
    const first = add('b');
    await cluster.advance(500);
    await cluster.member('c').removeMember('d');
    const second = add('b');
    await cluster.advance(500);
    cluster.crash('a');
    cluster.start('d');
    expect([await first, await second]).toEqual([SUPERSEDED, undefined]);
    expect((await cluster.leader()).status.voters).toContain('d');
  });
});
