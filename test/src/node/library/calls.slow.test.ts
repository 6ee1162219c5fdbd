/** The errors, limits and remedies that docs/library.md describes. */
import { describe, expect, it } from 'vitest';
import { createTestCluster, PROTOCOLS, SortedMap } from '../../../../src/node/library/index.ts';
import { serverOptions } from '../../../../src/node/library/replicate.ts';
import { answerOf, answersOf, NAMES, restart, sum } from './changes.ts';

const latest = {
  members: ['a'],
  initial: null as unknown,
  apply: (_: unknown, state: unknown) => ({ state }),
};

describe.each(PROTOCOLS)('with %s', (protocol) => {
  async function ledByA() {
    const cluster = createTestCluster({ ...sum, protocol });
    const a = cluster.member('a');
    const b = cluster.member('b');
    await a.transferLeadership('a');
    await a.submit(1);
    await cluster.settle();
    return { cluster, a, b };
  }

  it('every kind of call on a follower succeeds although the leader crashes during the call', async () => {
    const { cluster, b } = await ledByA();
    const changes = [
      b.addMember(cluster.start('d').name, ''),
      b.removeMember('a'),
      b.changeAddress('c', ''),
      b.transferLeadership('c'),
    ];
    const calls = Promise.all([b.submit(2), b.read(), b.snapshot(), ...changes]);
    cluster.crash('a');
    await calls;
    expect([await cluster.settle(), b.status.voters]).toEqual([3, ['b', 'c', 'd']]);
  });

  it('a read on a member whose state is stale waits for the commands that completed earlier', async () => {
    const { cluster, a, b } = await ledByA();
    cluster.partition('a');
    await b.submit(2);
    const read = a.read();
    await cluster.advance(500);
    expect(a.state).toBe(1);
    cluster.heal();
    expect(await read).toBe(3);
  });

  it('without a majority, a call times out after 10,000 ms', async () => {
    const { cluster, a } = await ledByA();
    cluster.partition('a');
    const begin = cluster.now;
    await expect(a.submit(1)).rejects.toMatchObject({ name: 'TimeoutError' });
    expect(cluster.now - begin).toBeCloseTo(10_000);
  });

  it.each(['AbortError', 'StoppedError'])(
    'after %s, a command that was sent may have applied, but a read has not',
    async (name) => {
      const { cluster, a } = await ledByA();
      cluster.partition('a');
      const controller = new AbortController();
      const calls = Promise.allSettled([a.submit(1, controller), a.read(controller)]);
      await cluster.advance(50);
      if (name === 'AbortError') controller.abort();
      else await a.stop();
      expect(await calls).toMatchObject(
        [true, false].map((mayHaveApplied) => ({ reason: { name, mayHaveApplied } })),
      );
    },
  );

  it.each(['a', 'b'])(
    'a command on a removed member fails with StoppedError, and has no effect (member %s)',
    async (name) => {
      const { cluster } = await ledByA();
      await cluster.member('c').removeMember(name);
      await cluster.advance(3000);
      await expect(cluster.member(name).submit(1)).rejects.toMatchObject({ name: 'StoppedError' });
      expect(await cluster.member('c').read()).toBe(1);
    },
  );

  it('removeMember() is refused without a running majority of the new voters, unless it is forced', async () => {
    const { cluster, a } = await ledByA();
    cluster.crash('c');
    await expect(a.removeMember('b')).rejects.toMatchObject({
      name: 'RejectedError',
      mayHaveApplied: false,
    });
    const forced = a.removeMember('b', { force: true, timeout: 30_000 });
    await cluster.advance(4000);
    cluster.start('c');
    await forced;
    await a.read();
    expect(a.status.voters).toEqual(['a', 'c']);
  });

  it('apply() gets the same time on every member, and again after a restart', async () => {
    const cluster = createTestCluster({
      protocol,
      initial: 0,
      apply: (_, __: null, { time }) => ({ state: time, result: time }),
    });
    const first = await cluster.member('b').submit(null);
    await cluster.advance(2000);
    const second = await cluster.member('c').submit(null);
    restart(cluster, ...NAMES);
    expect([second - first, ...(await answersOf(cluster))]).toEqual([
      expect.closeTo(2000, -3),
      second,
      second,
      second,
    ]);
  });

  it('the cluster migrates once its last old member is removed, and waits for a migrate() that does not throw', async () => {
    const { cluster } = await ledByA();
    const second = { ...sum, version: 2, previous: sum, migrate: (total: number) => 100 * total };
    restart(
      cluster.deploy({ ...second, migrate: () => expect.fail('a wrong migration') }),
      'a',
      'b',
    );
    await cluster.member('a').submit(1);
    cluster.crash('c');
    await Promise.allSettled([cluster.member('a').removeMember('c')]);
    await expect(cluster.settle()).rejects.toThrow('a wrong migration');
    restart(cluster.deploy(second), 'a', 'b');
    expect([await cluster.settle(), cluster.member('b').version]).toEqual([200, 2]);
  });

  it('a member that has diverged can be replaced', async () => {
    const { cluster, a } = await ledByA();
    restart(
      cluster.deploy({
        ...sum,
        apply: (total: number, n: number) => sum.apply(total, Math.abs(n)),
      }),
      'c',
    );
    await a.submit(-5);
    await cluster.advance(1000);
    expect(await answerOf(cluster.member('c'))).toBe('DivergenceError');
    await a.removeMember('c');
    await a.addMember(cluster.deploy(sum).start('d').name, '');
    expect(await answersOf(cluster, ['a', 'b', 'd'])).toEqual([-4, -4, -4]);
  });
});

it('the state is a frozen copy of the value that apply() returns', async () => {
  const returned = { items: [1] };
  const a = createTestCluster({
    members: ['a'],
    initial: { items: [0] },
    apply: (_, __: null) => ({ state: returned }),
  }).member('a');
  await a.submit(null);
  returned.items.push(2);
  expect(await a.read(({ items }) => [items, Object.isFrozen(items)])).toEqual([[1], true]);
});

it('a command can be nested 500 deep, but no deeper', async () => {
  const nested = (depth: number): unknown => JSON.parse('['.repeat(depth) + ']'.repeat(depth));
  const cluster = createTestCluster({
    ...latest,
    members: NAMES,
    apply: (_: unknown, state: unknown) => ({ state, result: state }),
  });
  for (const name of NAMES)
    expect(await cluster.member(name).submit(nested(500))).toEqual(nested(500));
  await expect(cluster.member('a').submit(nested(501))).rejects.toMatchObject({
    name: 'InvalidValueError',
  });
  await cluster.member('a').snapshot();
  restart(cluster, ...NAMES);
  expect(await cluster.settle()).toEqual(nested(500));
});

it('a name has up to 200 characters, without spaces, commas or semicolons, and is not reserved', async () => {
  const longest = 'x'.repeat(200);
  await createTestCluster({ ...latest, members: [longest, 'b'] })
    .member(longest)
    .submit(1);
  for (const name of [`${longest}x`, 'a b', 'a,b', 'a;b', 'Nil', 'constructor'])
    expect(() => createTestCluster({ ...latest, members: [name] })).toThrow('cannot be the name');
});

it('a SortedMap can be deep inside the state, but not in a result', async () => {
  const nested = () => ({ list: [new SortedMap([['outer', new SortedMap([['inner', 1]])]])] });
  const cluster = createTestCluster({
    ...latest,
    apply: (_: unknown, __: null) => ({ state: nested(), result: nested() }),
  });
  await expect(cluster.member('a').submit(null)).rejects.toMatchObject({
    name: 'InvalidValueError',
    path: 'result.list[0]',
  });
  await cluster.member('a').snapshot();
  restart(cluster, 'a');
  expect(await cluster.settle()).toStrictEqual(nested());
});

it('the election timeout is 1,000 ms by default', () => {
  expect(
    serverOptions({ name: 'a', members: { a: '127.0.0.1:7001' }, data: 'a' }).tuning?.election,
  ).toBe(1000);
});
