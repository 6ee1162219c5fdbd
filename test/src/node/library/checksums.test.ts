import { describe, expect, it, vi } from 'vitest';
import { produce } from '../../../../src/core/index.ts';
import { checksumOf } from '../../../../src/node/library/checksum.ts';
import { LayoutComparison } from '../../../../src/node/library/find-repairs.ts';
import { createTestCluster, PROTOCOLS, RejectedError } from '../../../../src/node/library/index.ts';
import { runAll } from '../../../../src/node/server/world/steps.ts';
import { answerOf, answersOf, NAMES, restart, sum } from './changes.ts';

const STOPPED = 'DivergenceError';
const reject = (): never => {
  throw new RejectedError('no');
};
/** Differs from `sum` only for the command 7. */
const deviant = {
  ...sum,
  apply: (total: number, n: number) => ({ state: total + (n === 7 ? 0 : n), result: n }),
};

describe('after a restart', () => {
  const original: typeof sum.apply = (total, n) => (n === 0 ? reject() : sum.apply(total, n));

  it.each<[string, typeof sum.apply]>([
    ['rejects a command', (total, n) => (n === 7 ? reject() : original(total, n))],
    ['accepts a command', sum.apply],
    ['gives an invalid state', (total, n) => ({ ...original(total, n), state: Number.NaN })],
    ['gives a different state', (total, n) => original(total + 1, n)],
    ['gives a different result', (total, n) => ({ ...original(total, n), result: -n })],
  ])(
    'a member stops if it is restarted with an apply() that replays its log differently (the new apply() %s)',
    async (_, apply) => {
      const cluster = createTestCluster({ initial: 0, apply: original, members: ['a'] });
      for (const n of [1, 0, 7, 2]) await Promise.allSettled([cluster.member('a').submit(n)]);
      for (const [code, answer] of [
        [apply, STOPPED],
        [apply, STOPPED],
        [original, 10],
      ] as const) {
        restart(cluster.deploy({ initial: 0, apply: code }), 'a');
        expect(await answerOf(cluster.member('a'))).toBe(answer);
      }
    },
  );

  it('a member accepts a new apply() that replays its log to a different state, if it is restarted once with state checksums off', async () => {
    const cluster = createTestCluster({ ...sum, members: ['a'] });
    for (const n of [7, 2]) await cluster.member('a').submit(n);
    for (const digests of [false, true]) {
      restart(cluster.deploy({ ...deviant, digests }), 'a');
      expect(await cluster.member('a').read()).toBe(2);
    }
  });

  it('a member stops if it is restarted with a codec that loses part of its snapshot', async () => {
    const state = { encode: (n: number) => n, decode: (n: number) => n };
    const cluster = createTestCluster({ ...sum, codec: { state }, members: ['a'] });
    await cluster.member('a').submit(1.5);
    await cluster.member('a').snapshot();
    await cluster.advance(300);
    restart(cluster.deploy({ ...sum, codec: { state: { ...state, decode: Math.floor } } }), 'a');
    expect(await answerOf(cluster.member('a'))).toBe(STOPPED);
  });
});

describe('with a codec that adds defaults', () => {
  type Items = readonly { readonly id: number; readonly size?: number }[];
  const state = {
    encode: (items: Items) => items,
    decode: (items: Items): Items => items.map((item) => ({ size: 1, ...item })),
  };
  const listing = {
    initial: [] as Items,
    apply: (items: Items, id: number) => ({ state: [...items, { id }] }),
    codec: { state },
  };

  /** Only member a loads a snapshot without repairs, as of 0.6.0, so only its item has a size. */
  async function mixed(machine: typeof listing) {
    const cluster = createTestCluster(machine);
    await cluster.member('a').submit(1);
    const repairs = vi.spyOn(LayoutComparison.prototype, 'round').mockReturnValue(undefined);
    await cluster.member('a').snapshot();
    repairs.mockRestore();
    await cluster.advance(500);
    restart(cluster, 'a');
    await cluster.member('b').submit(2);
    await cluster.advance(1000);
    return cluster;
  }

  it('a member that has loaded a snapshot agrees with its earlier run and with the other members', async () => {
    const cluster = await mixed(listing);
    expect(await answersOf(cluster, ['a', 'b'])).toEqual([
      [{ id: 1, size: 1 }, { id: 2 }],
      [{ id: 1 }, { id: 2 }],
    ]);
    expect(await cluster.settle()).toHaveLength(2);
  });

  it('all members have the defaults after a migration to a version without that codec', async () => {
    const cluster = (await mixed(listing)).deploy({
      ...listing,
      codec: {},
      version: 2,
      previous: listing,
    });
    restart(cluster, ...NAMES);
    expect(await cluster.settle()).toEqual([1, 2].map((id) => ({ id, size: 1 })));
  });

  it('a member still stops if apply() depends on whether a default is present', async () => {
    const cluster = await mixed({
      ...listing,
      apply: (items, id) => listing.apply(items, id + (items[0]?.size ?? 0)),
    });
    expect(await answerOf(cluster.member('a'))).toBe(STOPPED);
  });
});

it.each(PROTOCOLS)(
  'a %s leader stops itself if its apply() computes a different state than both followers',
  async (protocol) => {
    const cluster = createTestCluster({ ...deviant, protocol });
    restart(cluster.deploy(sum), 'b', 'c');
    await cluster.member('a').transferLeadership('a');
    await cluster.member('b').submit(7);
    await cluster.advance(500);
    expect(await answersOf(cluster)).toEqual([STOPPED, 7, 7]);
    expect(await cluster.start('a').read()).toBe(7);
  },
);

it('a restarted member stops instead of answering a read if catching up gives it a different state than the other members', async () => {
  const cluster = createTestCluster(sum);
  await cluster.member('a').submit(1);
  cluster.crash('c');
  await cluster.member('a').submit(7);
  cluster.deploy(deviant).start('c');
  expect(await answersOf(cluster)).toEqual([8, 8, STOPPED]);
});

it('when the only two running members disagree on the state, the one that started later stops', async () => {
  const cluster = createTestCluster(sum);
  await cluster.member('a').submit(1);
  cluster.crash('c');
  restart(cluster.deploy(deviant), 'a');
  await cluster.member('b').submit(7);
  await cluster.advance(400);
  expect(await answerOf(cluster.member('a'))).toBe(STOPPED);
  cluster.deploy(sum).start('c');
  expect(await answersOf(cluster)).toEqual([STOPPED, 8, 8]);
});

it('a nondeterministic apply() stops all members, and they recover once it is corrected', async () => {
  let calls = 0;
  const cluster = createTestCluster({ ...sum, apply: (_, n: number) => sum.apply(++calls, n) });
  await cluster.member('a').submit(1);
  await cluster.advance(1000);
  expect(await answersOf(cluster)).toEqual([STOPPED, STOPPED, STOPPED]);
  restart(cluster.deploy(sum), ...NAMES);
  expect(await answersOf(cluster)).toEqual([1, 1, 1]);
});

it('members whose states differ only in key order, or whose rejection messages differ, are not reported as diverged', async () => {
  let calls = 0;
  const cluster = createTestCluster({
    initial: {},
    apply(_, n: number) {
      if (n === 0) throw new RejectedError(`refusal ${++calls}`);
      const state = ++calls % 2 === 0 ? { x: n, y: 2 } : { y: 2, x: n };
      return { state, result: state };
    },
  });
  for (const n of [1, 0, 3]) await Promise.allSettled([cluster.member('a').submit(n)]);
  await cluster.advance(500);
  restart(cluster, 'b');
  expect(await answersOf(cluster)).toEqual(NAMES.map(() => ({ x: 3, y: 2 })));
});

it('similar JSON values, such as 0 and "0" or [1, 2] and [2, 1], get different checksums', () => {
  const long = 'x'.repeat(300);
  const values = [
    0,
    1,
    0.1,
    '0',
    '',
    null,
    false,
    [],
    {},
    [[]],
    [1, 2],
    [2, 1],
    { a: 1, b: 2 },
    { a: 2, b: 1 },
    `${long}a`,
    `${long}b`,
  ];
  expect(new Set(values.map((x) => runAll(checksumOf(x, 'plain')).digest)).size).toBe(
    values.length,
  );
  expect([
    runAll(checksumOf(values, 'plain')).digest,
    runAll(checksumOf(values, 'encoded')).digest,
  ]).toMatchInlineSnapshot(`
    [
      261904212,
      602788391,
    ]
  `);
});

it.each(['state', 'result'])(
  'if apply() returns an unreadable object (a revoked Proxy), submit() fails but the member keeps running (in the %s)',
  async (part) => {
    const apply = (state: object, _: null) => {
      let draft: unknown;
      produce({}, (x) => {
        draft = x;
      });
      return { state, [part]: { items: [draft] } };
    };
    const a = createTestCluster({ initial: {}, apply, members: ['a'] }).member('a');
    await expect(a.submit(null)).rejects.toMatchObject({
      path: `${part}.items[0]`,
      mayHaveApplied: part === 'result',
    });
    expect(await a.read()).toEqual({});
  },
);
