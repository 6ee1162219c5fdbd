import { expect, it } from 'vitest';
import { createTestCluster, PROTOCOLS } from '../../../../src/node/library/index.ts';
import { answersOf, restart, sum } from './changes.ts';

const alone = {
  version: 2,
  initial: { cents: 5 },
  apply: ({ cents }: { cents: number }, n: number) => ({
    state: { cents: cents + 100 * n },
    result: 100 * n,
  }),
};
const second = { ...alone, previous: sum, migrate: (total: number) => ({ cents: 100 * total }) };

it.each(PROTOCOLS)(
  'in a rolling upgrade of a %s cluster, the state is migrated only once every member runs the new version',
  async (protocol) => {
    const cluster = createTestCluster({ ...sum, protocol }).deploy(second);
    for (const name of ['a', 'b']) {
      restart(cluster, name);
      expect(await cluster.member(name).submit(1)).toBe(1);
    }
    expect(await answersOf(cluster)).toEqual([{ cents: 200 }, { cents: 200 }, 2]);
    expect([await cluster.settle(), cluster.member('a').version]).toEqual([{ cents: 200 }, 1]);
    restart(cluster, 'c');
    expect(await cluster.member('c').submit(1)).toBe(100);
    expect([await cluster.settle(), cluster.member('a').version]).toEqual([{ cents: 300 }, 2]);
    expect(() => restart(cluster.deploy(sum), 'b')).toThrow(
      'the cluster uses state machine version 2, and this program has state machine version 1',
    );
    expect(await cluster.deploy(second).start('b').read()).toEqual({ cents: 300 });
  },
);

it("after a state machine upgrade, a member can restart without the old version's code only once it has taken a new snapshot", async () => {
  const cluster = createTestCluster({ ...sum, members: ['a'] });
  await cluster.member('a').submit(3);
  restart(cluster.deploy(second), 'a');
  await cluster.settle();
  expect(cluster.member('a').version).toBe(2);
  restart(cluster.deploy(alone), 'a');
  await expect(cluster.member('a').read()).rejects.toThrow('needs version 1 of the state machine');
  await cluster.deploy(second).start('a').snapshot();
  restart(cluster.deploy(alone), 'a');
  expect(await cluster.member('a').read()).toEqual({ cents: 300 });
});

it('a migrate() that returns an invalid state stops the member, and a later version with a fixed migration recovers it', async () => {
  const cluster = createTestCluster({ ...sum, members: ['a'] });
  await cluster.member('a').submit(3);
  restart(cluster.deploy({ ...second, migrate: () => ({ cents: Number.NaN }) }), 'a');
  await expect(cluster.member('a').submit(1)).rejects.toThrow(
    'the migration to version 2 failed: state.cents is NaN',
  );
  cluster
    .deploy({
      ...alone,
      version: 3,
      previous: second,
      migrate: ({ cents }: { cents: number }) => ({ cents: cents + 1 }),
    })
    .start('a');
  expect([await cluster.settle(), cluster.member('a').version]).toEqual([{ cents: 401 }, 3]);
});

it.each([alone, second])(
  'a new cluster starts from the initial state of the newest state machine version (case %#)',
  async (machine) => {
    const cluster = createTestCluster(machine);
    await cluster.member('b').submit(1);
    expect(await cluster.settle()).toEqual({ cents: 105 });
  },
);

it.each([
  [{ ...second, version: 1.5 }, 'version must be a whole number'],
  [{ ...second, version: 3 }, 'previous must be'],
  [{ ...second, previous: undefined }, 'previous must be'],
  [{ ...second, migrate: async () => 1 }, 'migrate must be'],
])('invalid version or migration options are refused: case %#', (options, words) => {
  expect(() => createTestCluster(options as never)).toThrow(words);
});
