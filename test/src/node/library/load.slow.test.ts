/** Bursts of commands and large states, on the simulated clock. */
import { expect, it } from 'vitest';
import { createTestCluster, PROTOCOLS } from '../../../../src/node/library/index.ts';
import { answersOf, NAMES, restart, sum } from './changes.ts';

const range = (length: number): number[] => Array.from({ length }, (_, n) => n);

it.each(PROTOCOLS)(
  '%s members apply a burst of 6,000 commands in small batches, so that the event loop is not blocked',
  async (protocol) => {
    const perMoment = new Map<number, number>();
    const clock = { now: (): number => 0 };
    const cluster = createTestCluster({
      protocol,
      initial: { count: 0 },
      apply(state, _: number) {
        perMoment.set(clock.now(), (perMoment.get(clock.now()) ?? 0) + 1);
        state.count += 1;
        return { state };
      },
      codec: { state: { encode: ({ count }) => count, decode: (count: number) => ({ count }) } },
    });
    clock.now = () => cluster.now;
    const burst = () =>
      Promise.all(range(6000).map((n) => cluster.member(n % 2 === 0 ? 'a' : 'b').submit(0)));
    await burst();
    await cluster.settle();
    expect(Math.max(...perMoment.values())).toBeLessThanOrEqual(500);
    cluster.crash('c');
    await burst();
    cluster.start('c');
    await burst();
    restart(cluster, ...NAMES);
    expect(await answersOf(cluster)).toEqual(NAMES.map(() => ({ count: 18_000 })));
  },
);

it('a changed apply() function is detected after all members restart, even with a large state', async () => {
  const machine = (step: number) => ({
    initial: range(100_000),
    apply: (items: number[], n: number) => ({ state: items.with(n, n === 14 ? -step : 0) }),
  });
  const cluster = createTestCluster(machine(1));
  for (const n of range(15)) await cluster.member('a').submit(n);
  await cluster.advance(3000);
  restart(cluster.deploy(machine(2)), ...NAMES);
  const answers = await answersOf(cluster);
  // The last member may lose its majority before it learns which commands are committed.
  expect(
    answers.filter((answer) => answer !== 'DivergenceError' && answer !== 'TimeoutError'),
  ).toHaveLength(0);
  expect(answers).toContain('DivergenceError');
  restart(cluster.deploy(machine(1)), ...NAMES);
  expect(await cluster.member('b').read((items) => items[14])).toBe(-1);
});

it.each([10_000, 100_000])(
  'a member serializes a large state so rarely that the average cost per command stays under a fixed limit (%i items)',
  async (size) => {
    let values = 0;
    const encode = (items: number[]) => {
      values += items.length;
      return items;
    };
    const codec = { state: { encode, decode: (items: number[]) => items } };
    const cluster = createTestCluster({
      members: ['a'],
      initial: range(size),
      apply: (state, _: 0) => ({ state }),
      codec,
    });
    for (const _ of range(200)) await cluster.member('a').submit(0);
    values = 0;
    for (const _ of range(1000)) await cluster.member('a').submit(0);
    expect(values / 1000).toBeLessThan(2000);
  },
);

it('a member is not reported as diverged just because loading a snapshot reordered the elements of a Set in its state', async () => {
  const cluster = createTestCluster({
    initial: new Set<number>(),
    apply: (items, n: number) => ({ state: items.add(n) }),
    codec: {
      state: {
        encode: (items) => [...items],
        decode: (items: number[]) => new Set(items.toReversed()),
      },
    },
  });
  for (const n of range(100)) await cluster.member('a').submit(n);
  restart(cluster, 'b');
  await cluster.member('b').submit(100);
  await cluster.advance(3000);
  expect(await answersOf(cluster)).toEqual(NAMES.map(() => new Set(range(101))));
});

it.each(
  PROTOCOLS.flatMap((protocol) => [[protocol, 'running'] as const, [protocol, 'down'] as const]),
)(
  'a member that restarts right after taking a snapshot replays no commands (%s, with another member %s)',
  async (protocol, third) => {
    let calls = 0;
    const apply: typeof sum.apply = (total, n) => {
      calls += 1;
      return sum.apply(total, n);
    };
    const cluster = createTestCluster({ initial: 0, apply, protocol });
    if (third === 'down') cluster.crash('c');
    for (const name of ['a', 'b', 'a']) {
      await cluster.member(name).submit(1);
      const total = await cluster.settle();
      await cluster.member(name).snapshot();
      calls = 0;
      restart(cluster, name);
      expect([await cluster.member(name).read(), calls]).toEqual([total, 0]);
    }
  },
);

it.each(PROTOCOLS)(
  'a %s leader that stopped because a bug in apply() corrupted its state recovers when it restarts with the bug fixed',
  async (protocol) => {
    const machine = (step: number) => ({
      initial: 0,
      apply: (count: number, text: string) => ({ state: count + (text === '' ? 1 : step) }),
    });
    const cluster = createTestCluster({ ...machine(1000), protocol });
    restart(cluster.deploy(machine(1)), 'a', 'b');
    await cluster.member('a').transferLeadership('c');
    await cluster.member('a').submit('');
    await cluster.settle();
    for (const _ of range(40)) await cluster.member('a').submit('x'.repeat(400));
    await cluster.advance(1000);
    expect(await answersOf(cluster)).toEqual([41, 41, 'DivergenceError']);
    // Otherwise the leader's snapshot could replace a wrong snapshot before the check.
    cluster.partition('c');
    cluster.start('c');
    await cluster.advance(100);
    expect(cluster.member('c').state).toBeLessThan(1000);
    cluster.heal();
    expect(await answersOf(cluster)).toEqual([41, 41, 41]);
  },
);

it.each(PROTOCOLS)(
  'a %s leader can transfer leadership while clients keep writing',
  async (protocol) => {
    const cluster = createTestCluster({
      initial: 0,
      apply: (count: number, _: null) => ({ state: count + 1 }),
      protocol,
    });
    const leader = await cluster.leader();
    const successor = leader.name === 'a' ? 'b' : 'a';
    let isDone = false;
    const writers = ['a', 'b', 'c'].map(async (name) => {
      while (!isDone) await Promise.race([cluster.member(name).submit(null), cluster.advance(1)]);
    });
    await cluster.advance(50);
    await leader.transferLeadership(successor, { timeout: 1000 }).finally(() => {
      isDone = true;
    });
    await Promise.all(writers);
    expect((await cluster.leader()).name).toBe(successor);
  },
);

it('a command and a result can have 2^22 characters as JSON, and the initial state 2^24, but no more', async () => {
  const text = (characters: number): string => 'x'.repeat(characters - '""'.length);
  const echo = {
    initial: text(2 ** 24),
    apply: (state: string, result: string) => ({ state, result }),
  };
  const b = createTestCluster(echo).member('b');
  expect((await b.submit(text(2 ** 22))).length).toBe(2 ** 22 - 2);
  await expect(b.submit(text(2 ** 22 + 1))).rejects.toThrow(`${2 ** 22}`);
  expect(() => createTestCluster({ ...echo, initial: text(2 ** 24 + 1) })).toThrow(`${2 ** 24}`);
});
