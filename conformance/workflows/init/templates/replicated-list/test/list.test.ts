import { createTestCluster, PROTOCOLS, RejectedError } from 'lockstep-consensus';
import { describe, expect, test } from 'vitest';
import { list } from '../src/list.ts';

// The members run in memory, on a simulated clock, network and disks.
describe.each(PROTOCOLS)('%s', (protocol) => {
  test('an item can be done only once', async () => {
    const cluster = createTestCluster({ ...list, protocol });
    await cluster.member('a').submit({ verb: 'add', item: 'milk' });
    await cluster.member('b').submit({ verb: 'done', item: 'milk' });
    await expect(cluster.member('c').submit({ verb: 'done', item: 'milk' })).rejects.toThrow(
      RejectedError,
    );
    expect(await cluster.settle()).toEqual([]);
  });

  test('the list survives a crash of the leader', async () => {
    const cluster = createTestCluster({ ...list, protocol });
    const leader = await cluster.leader();
    await leader.submit({ verb: 'add', item: 'milk' });
    cluster.crash(leader.name);
    await (await cluster.leader()).submit({ verb: 'add', item: 'bread' });
    cluster.start(leader.name);
    expect(await cluster.settle()).toEqual(['milk', 'bread']);
  });

  test('a member that joins gets the list', async () => {
    const cluster = createTestCluster({ ...list, protocol });
    await cluster.member('a').submit({ verb: 'add', item: 'milk' });
    const added = cluster.start('d');
    await cluster.member('a').addMember('d', 'anywhere');
    expect(await added.read()).toEqual(['milk']);
  });
});
