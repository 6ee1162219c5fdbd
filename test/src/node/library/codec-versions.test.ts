/** Upgrades in which the versions have different codecs. */
import { describe, expect, it } from 'vitest';
import type { Batch } from '../../../../src/node/library/batch.ts';
import {
  createTestCluster,
  PROTOCOLS,
  type StateMachine,
} from '../../../../src/node/library/index.ts';
import type { Machine } from '../../../../src/node/library/machine.ts';
import { prepare } from '../../../../src/node/library/prepare.ts';
import { NAMES, restart } from './changes.ts';

type List = StateMachine<readonly number[], number, number>;

const plain: List = { initial: [], apply: (list, n) => ({ state: [...list, n], result: -n }) };

/**
 * Every such codec accepts the data of the others, and decodes it to another number. An offset of 0
 * means no codec.
 */
function shifted(offset: number): List {
  const codec = {
    encode: (n: number) => Math.floor(n) + offset,
    decode: (n: number) => n - offset,
  };
  return offset === 0 ? plain : { ...plain, codec: { command: codec, result: codec } };
}

function successor(previous: List, machine: List): List {
  return { ...machine, version: (previous.version ?? 1) + 1, previous };
}

const first = shifted(1000);
const second = successor(first, shifted(2000));

describe.each(PROTOCOLS)('%s', (protocol) => {
  it.each([
    ['both versions have codecs', first, second],
    ['only the new version has codecs', plain, successor(plain, first)],
    ['only the old version has codecs', first, successor(first, plain)],
    ['a version is left out', first, successor(second, shifted(3000))],
  ])(
    'commands and results keep their values and their order throughout an upgrade in which %s',
    async (_, from, to) => {
      const cluster = createTestCluster({ ...from, protocol }).deploy(to);
      const sent: number[] = [];
      const submit = async (name: string): Promise<void> => {
        const n = sent.push(sent.length + 1);
        expect(await cluster.member(name).submit(n)).toBe(-n);
      };
      for (const name of ['a', 'b']) {
        restart(cluster, name);
        for (const other of NAMES) await submit(other);
      }
      // These commands are encoded for the old version, and reach the log after the migration.
      restart(cluster, 'c');
      cluster.partition('c');
      await cluster.member('b').transferLeadership('b');
      const release = holdBatch(cluster.member('a'));
      const late = Promise.all([submit('a'), submit('a')]);
      cluster.heal();
      while (cluster.member('b').version === 1) await cluster.advance(50);
      release();
      await Promise.all([late, submit('a')]);
      expect(await cluster.settle()).toEqual(sent);
    },
  );
});

/** Delays a member's next batch until the returned function is called. */
function holdBatch(member: object): () => void {
  const { server } = Reflect.get(member, 'host');
  let held: readonly unknown[] = [];
  server.enqueue = (...args: readonly unknown[]) => {
    held = args;
    delete server.enqueue;
    return () => false;
  };
  return () => server.enqueue(...held);
}

it('a command that the old codec cannot hold is refused alone and without effect, until the cluster has migrated', async () => {
  const cluster = createTestCluster(first).deploy(successor(first, plain));
  restart(cluster, 'a');
  const answers = await Promise.all(
    [1, 2.5, 3].map((n) =>
      cluster
        .member('a')
        .submit(n)
        .catch((error) => error),
    ),
  );
  const message =
    'the cluster still runs version 1, where command is different after encode and decode';
  expect(answers).toMatchObject([
    -1,
    { name: 'InvalidValueError', mayHaveApplied: false, message },
    -3,
  ]);
  restart(cluster, 'b', 'c');
  expect([await cluster.member('c').submit(2.5), await cluster.settle()]).toEqual([
    -2.5,
    [1, 3, 2.5],
  ]);
});

it('a member that lacks the previous version sends no command to a cluster that still runs it', async () => {
  const cluster = createTestCluster(first);
  cluster.crash('a');
  await cluster.member('b').submit(1);
  const a = cluster.deploy({ ...shifted(2000), version: 2 }).start('a');
  await expect(a.submit(2)).rejects.toMatchObject({ name: 'StoppedError', mayHaveApplied: false });
  expect(await cluster.member('b').read()).toEqual([1]);
});

it('a new cluster without previous versions works although a member never starts', async () => {
  const cluster = createTestCluster({ ...first, version: 3 });
  cluster.crash('c');
  expect([await cluster.member('a').submit(1), await cluster.settle()]).toEqual([-1, [1]]);
});

it('if a member without the previous version has begun the state, a batch of that version has no effect', () => {
  const { execute, init } = prepare(second as Machine<readonly number[], number>).app.machine;
  expect(execute(execute(init, ['v2:[]']).value, ['[]', 1001])).toMatchObject({
    value: { state: [] },
    response: [],
  });
});

it.each<[string, Batch, readonly number[]]>([
  ['has no effect', [{ version: 2, initial: null, floor: 2 }], [1]],
  [
    'is replayed as commit bb10dfab applied it, if that release migrated',
    [{ version: 2, initial: null }],
    [1, 2],
  ],
])(
  'after a migration and a snapshot, and without the previous version, a batch of version 1 %s',
  (_, migration, state) => {
    const { app } = prepare(second as Machine<readonly number[], number>);
    const { app: alone } = prepare({ ...shifted(2000), version: 2 } as Machine<
      readonly number[],
      number
    >);
    const log: readonly Batch[] = [
      ['[]', 1001],
      migration,
      [{ version: 2, initial: null, floor: 2 }],
    ];
    const box = log.reduce(
      (before, batch) => app.machine.execute(before, batch).value,
      app.machine.init,
    );
    const loaded = alone.load([...app.save(box)]) ?? expect.fail('no state');
    expect(alone.machine.execute(loaded, [null, 2002]).value.state).toEqual(state);
  },
);
