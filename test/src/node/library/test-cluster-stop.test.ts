import { expect, it } from 'vitest';
import { createTestCluster, PROTOCOLS } from '../../../../src/node/library/index.ts';
import { sum } from './changes.ts';

it.each(PROTOCOLS)(
  'stop() in a %s test cluster answers pending calls, and transfers leadership',
  async (protocol) => {
    const cluster = createTestCluster({ ...sum, protocol });
    const leader = await cluster.leader();
    const pending = leader.submit(5);
    const before = cluster.now;
    await leader.stop();
    expect(await pending).toBe(5);
    expect((await cluster.leader()).name).not.toBe(leader.name);
    expect(cluster.now - before).toBeLessThan(500);
    await expect(leader.submit(1)).rejects.toThrow('was stopped');
    expect(await cluster.start(leader.name).read()).toBe(5);
  },
);

it('stop() in a test cluster gives a call that cannot finish 3 seconds', async () => {
  const cluster = createTestCluster(sum);
  const leader = await cluster.leader();
  cluster.partition(leader.name);
  const before = cluster.now;
  const pending = leader.submit(5).catch((error) => [error.name, cluster.now - before]);
  await leader.stop();
  expect(await pending).toEqual(['StoppedError', expect.closeTo(3000, -2)]);
});

it('a crash ends a planned stop, and that stop leaves the next process alone', async () => {
  const cluster = createTestCluster(sum);
  const leader = await cluster.leader();
  const stopping = leader.stop();
  cluster.crash(leader.name);
  const again = cluster.start(leader.name);
  await stopping;
  await cluster.advance(7000);
  expect(await again.submit(1)).toBe(1);
});

it('all members of a test cluster can stop at once', async () => {
  const cluster = createTestCluster(sum);
  await cluster.member('a').submit(1);
  await Promise.all(['a', 'b', 'c'].map((name) => cluster.member(name).stop()));
  for (const name of ['a', 'b', 'c']) cluster.start(name);
  expect(await cluster.settle()).toBe(1);
});
