/** A state that cannot be saved costs only the snapshot. */
import { expect, it } from 'vitest';
import type { Member, TestCluster } from '../../../../src/node/library/index.ts';
import { type Codec, createTestCluster } from '../../../../src/node/library/index.ts';
import { answersOf, NAMES } from './changes.ts';

/** Only the encoded data tells classes apart, so the checksums of a class depend on its codec. */
class Shop {
  count = 0;
  price = 1;
  note: string | undefined;
}
type Command = 'count' | 'note' | 'spoil' | 'mend';

const decode = (data: object): Shop => Object.assign(new Shop(), data);
const whole: Codec<Shop> = { encode: (shop) => ({ ...shop }), decode };
const forgetful: Codec<Shop> = { encode: ({ count, price }) => ({ count, price }), decode };

function shopWith(state: Codec<Shop>, step: number = 1) {
  return {
    initial: new Shop(),
    apply(shop: Shop, command: Command) {
      if (command === 'count') shop.count += step;
      if (command === 'note') shop.note = 'closed';
      if (command === 'spoil') shop.price = Number.NaN;
      if (command === 'mend') [shop.note, shop.price] = [undefined, 1];
      return { state: shop };
    },
    codec: { state },
  };
}

type Cluster = TestCluster<Shop, Command, unknown>;

/** Starts a member that goes on like a real server if it cannot save its state. */
function start(cluster: Cluster, name: string): Member<Shop, Command, unknown> {
  if (NAMES.includes(name)) cluster.crash(name);
  const member = cluster.start(name);
  Reflect.get(member, 'host').server.firstGroup.snapshots.onFailure = () => {};
  return member;
}

function started(machine: ReturnType<typeof shopWith>): Cluster {
  const cluster = createTestCluster(machine);
  for (const name of NAMES) start(cluster, name);
  return cluster;
}

async function count(cluster: Cluster, times: number): Promise<void> {
  for (let n = 0; n < times; n++) await cluster.member('a').submit('count');
}

it.each<[string, Command, number]>([
  ['a lost property', 'note', 0],
  ['NaN', 'spoil', 0],
  ['NaN after a good snapshot', 'spoil', 5],
])(
  'a cluster serves restarts and a new member while it cannot save %s, and recovers by a command',
  async (_, command, before) => {
    const cluster = started(shopWith(forgetful));
    await count(cluster, before);
    if (before > 0) for (const name of NAMES) await cluster.member(name).snapshot();
    await cluster.member('a').submit(command);
    await count(cluster, 100);
    const a = cluster.member('a');
    expect(a.status.snapshotFailure).toContain('the state cannot be saved');
    await expect(a.snapshot()).rejects.toMatchObject({ name: 'InvalidValueError' });
    // The commands have moved to the disk, so they do not fill the memory.
    expect(Reflect.get(a, 'host').server.status().groups[0].first).toBeGreaterThan(before + 50);
    const expected = { ...(await a.read()) };
    expect(expected.count).toBe(before + 100);

    for (const name of [...NAMES, 'd']) start(cluster, name);
    await cluster.member('b').addMember('d', '');
    expect(await answersOf(cluster, [...NAMES, 'd'])).toEqual(Array(4).fill(expected));

    await cluster.member('a').submit('mend');
    await cluster.advance(5000);
    expect(NAMES.map((name) => cluster.member(name).status.snapshotFailure).join('')).toBe('');
    await cluster.member('d').snapshot();
    expect((await cluster.settle()).count).toBe(before + 100);
  },
);

const withoutNote = (x: object) => (x instanceof Shop ? [x.count, x.price] : undefined);

it.each<[string, Command, Codec<Shop>]>([
  ['to keep a property', 'note', whole],
  ['to ignore a property', 'note', { ...forgetful, contents: withoutNote }],
  [
    'to keep NaN',
    'spoil',
    {
      encode: ({ count, price }) => ({ count, price: String(price) }),
      decode: ({ count, price }: Shop) => decode({ count, price: Number(price) }),
    },
  ],
])('servers accept a codec that is corrected %s, one server at a time', async (_, odd, codec) => {
  const cluster = started(shopWith(forgetful));
  await count(cluster, 3);
  await cluster.member('a').submit(odd);
  await count(cluster, 40);
  await cluster.advance(500);
  cluster.deploy(shopWith(codec));
  for (const name of NAMES) {
    start(cluster, name);
    await count(cluster, 5);
    await cluster.advance(1000);
  }
  await cluster.member('b').snapshot();
  expect((await cluster.settle()).count).toBe(58);
});

it.each<Command>(['note', 'spoil'])(
  'a server whose state differs still stops while no server can save its state (%s)',
  async (command) => {
    const cluster = started(shopWith(forgetful));
    start(cluster.deploy(shopWith(forgetful, 2)), 'c');
    await cluster.member('a').submit(command);
    await count(cluster, 1);
    await cluster.advance(2000);
    expect(await answersOf(cluster)).toMatchObject([{ count: 1 }, { count: 1 }, 'DivergenceError']);
  },
);

it('a cache that a read fills on one server stops no server', async () => {
  const cluster = started(shopWith(forgetful));
  await count(cluster, 1);
  await cluster.member('c').read((shop) => Object.assign(shop, { note: 'cached' }));
  await count(cluster, 1);
  await cluster.advance(2000);
  expect(await answersOf(cluster)).toMatchObject(Array(3).fill({ count: 2 }));
});

it('a new version can correct a lossy codec, and serves reads before the migration', async () => {
  const previous = shopWith(forgetful);
  const cluster = started(previous);
  await cluster.member('a').submit('note');
  const migrate = (shop: Shop): Shop => Object.assign(shop, { price: 100 * shop.price });
  cluster.deploy({ ...shopWith(whole), version: 2, previous, migrate });
  const expected = { note: 'closed', price: 100 };
  for (const name of NAMES) {
    await start(cluster, name).submit('count');
    expect(await cluster.member(name).read()).toMatchObject(expected);
  }
  expect(await cluster.settle()).toMatchObject({ ...expected, count: 3 });
});

it('the members of a test cluster stop if a snapshot that nobody has asked for fails', async () => {
  const cluster = createTestCluster(shopWith(whole));
  await cluster.member('a').submit('spoil');
  await expect(count(cluster, 1000)).rejects.toThrow('encode(state).price is NaN');
});
