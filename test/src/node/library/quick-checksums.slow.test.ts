/** A large state with a codec gets quick checksums, which skip the round trip through the codec. */
import { afterEach, expect, it, vi } from 'vitest';
import { createTestCluster, PROTOCOLS } from '../../../../src/node/library/index.ts';
import { randomOf } from '../../../../src/replica/random.ts';
import { SEED } from '../../../seed.ts';
import { answersOf, NAMES, restart } from './changes.ts';

interface Item {
  readonly id: number;
  readonly size?: number;
  readonly text?: string;
}
type Items = readonly Item[];

const COUNT = 1000;
const STOPPED = 'DivergenceError';
const decode = vi.fn((items: Items): Items => items.map((item) => ({ size: 1, ...item })));
/** Only an item without a size shows that the codec adds defaults. */
const listing = {
  initial: Array.from({ length: COUNT }, (_, id): Item => ({ id, size: 2 })) as Items,
  apply: (items: Items, { text: _, ...item }: Item) => ({ state: [...items, item] as Items }),
  codec: { state: { encode: (items: Items) => items, decode } },
};
const deviant = {
  ...listing,
  apply: (items: Items, item: Item) => listing.apply(items, { ...item, id: -item.id }),
};
const added = (answers: readonly unknown[]) =>
  answers.map((answer) => (Array.isArray(answer) ? answer.length - COUNT : answer));

afterEach(() => void vi.restoreAllMocks());

it('checksums do not decode a large state that needs no defaults, even after snapshots and restarts', async () => {
  const cluster = createTestCluster(listing);
  await cluster.member('a').submit({ id: 1, size: 2 });
  for (const name of NAMES) await cluster.member(name).snapshot();
  restart(cluster, 'a');
  await answersOf(cluster);
  decode.mockClear();
  await cluster.member('a').submit({ id: 2, size: 2 });
  await cluster.advance(1000);
  expect(decode).not.toHaveBeenCalled();
});

it.each(PROTOCOLS)(
  'an idle %s cluster stops a member whose large state differs',
  async (protocol) => {
    const cluster = createTestCluster({ ...listing, protocol });
    restart(cluster.deploy(deviant), 'b');
    await cluster.member('a').submit({ id: 1, size: 2 });
    await cluster.advance(3000);
    expect(added(await answersOf(cluster))).toEqual([1, STOPPED, 1]);
    expect((await cluster.deploy(listing).start('b').read()).at(-1)?.id).toBe(1);
  },
);

it.each([{ id: 1 }, { id: 1, size: 2 }])(
  'a restart notices a changed apply() after a snapshot of a large state with %j',
  async (item) => {
    const cluster = createTestCluster({ ...listing, members: ['a'] });
    await cluster.member('a').submit(item);
    await cluster.member('a').snapshot();
    await cluster.member('a').submit(item);
    await cluster.advance(1000);
    restart(cluster.deploy(deviant), 'a');
    expect(await answersOf(cluster, ['a'])).toEqual([STOPPED]);
    restart(cluster.deploy(listing), 'a');
    expect(added(await answersOf(cluster, ['a']))).toEqual([2]);
  },
);

it('a member that catches up from a snapshot with an old base and defaults can restart', async () => {
  // A long state is saved rarely, so the leader keeps its base.
  const cluster = createTestCluster({
    ...listing,
    initial: listing.initial.map((item) => ({ ...item, text: 'x'.repeat(1000) })),
  });
  const a = cluster.member('a');
  await a.transferLeadership('a');
  await a.submit({ id: 0, size: 2 });
  await cluster.member('c').snapshot();
  await a.submit({ id: 1 });
  await a.snapshot();
  await a.submit({ id: 2 });
  await cluster.advance(1000);
  cluster.partition('c');
  for (let id = 0; id < 20; id++) await a.submit({ id, text: 'x'.repeat(600) });
  await cluster.advance(3000);
  cluster.heal();
  await cluster.advance(2000);
  restart(cluster, 'c');
  expect(added(await answersOf(cluster))).toEqual([23, 23, 23]);
});

it.each(PROTOCOLS)(
  'a default that appears late stops no %s member, whatever the order of snapshots and crashes',
  async (protocol) => {
    const random = randomOf(SEED, protocol);
    for (let seed = 0; seed < 5; seed++) {
      const cluster = createTestCluster({ ...listing, protocol, seed });
      for (let id = 1; id <= 12; id++) {
        const name = random.pick(['a', 'b', 'c']);
        if (random.chance(0.3)) cluster.partition(name === 'a' ? 'b' : 'a');
        const saving = random.chance(0.3) && cluster.member(name).snapshot();
        await Promise.all([
          saving,
          cluster.member(name).submit(random.chance(0.3) ? { id } : { id, size: 2 }),
        ]);
        cluster.heal();
        await cluster.advance(random.pick([1, 100, 500]));
        expect(added(await answersOf(cluster))).toEqual([id, id, id]);
        if (random.chance(0.4)) restart(cluster, name);
      }
    }
  },
);
