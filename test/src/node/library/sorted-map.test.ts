import { isDeepStrictEqual } from 'node:util';
import { expect, it } from 'vitest';
import { checksumOf } from '../../../../src/node/library/checksum.ts';
import {
  createTestCluster,
  PROTOCOLS,
  RejectedError,
  SortedMap,
} from '../../../../src/node/library/index.ts';
import { Joiner, split } from '../../../../src/node/library/pieces.ts';
import { prepare } from '../../../../src/node/library/prepare.ts';
import { anyDifference, frozenCopy, MAX_DEPTH } from '../../../../src/node/server/values/json.ts';
import { runAll } from '../../../../src/node/server/world/steps.ts';
import { answersOf, NAMES, restart } from './changes.ts';

type Values = SortedMap<unknown>;
type Put = readonly [key: string, value: unknown];

const ODD_KEYS = ['', '10', '9', '__proto__', 'constructor', 'contents', 'toJSON', '\ud800'];
const keyed = {
  initial: new SortedMap<unknown>(),
  apply: (map: Values, [key, value]: Put) => ({ state: map.with(key, value) }),
};
const filled = (size: number, value: unknown): Values =>
  new SortedMap(Array.from({ length: size }, (_, n) => [`k${n}`, value]));
const digest = (x: unknown): number => runAll(checksumOf(x, 'frozen')).digest;

function frozen<T>(x: T): T {
  const result = frozenCopy(x, 'state');
  return result.fault === undefined ? (result.copy as T) : expect.fail(result.fault.message);
}

function reloaded<T>(x: T): T {
  const joiner = new Joiner(true);
  for (const piece of split(x, 'state', 50))
    if (!joiner.add(JSON.parse(JSON.stringify(piece)))) expect.fail('a piece was refused');
  return joiner.finish() as T;
}

it('a SortedMap agrees with a Map while it grows and shrinks, and neither its order nor its checksum depends on its history', () => {
  let map = keyed.initial;
  let seed = 1;
  const model = new Map<string, unknown>();
  const versions: [Values, Put[]][] = [];
  const anyKey = (): string => {
    seed = (seed * 48_271) % (2 ** 31 - 1);
    return ODD_KEYS[seed % 2000] ?? `k${seed % 2000}`;
  };
  for (let n = 0; n < 4000 || model.size > 0; n++) {
    const key = n < 4000 ? anyKey() : (model.keys().next().value ?? '');
    const adds = n < 4000 && n % 5 > 0;
    map = frozen(adds ? map.with(key, [n]) : map.without(key));
    if (adds) model.set(key, [n]);
    else model.delete(key);
    if (n % 500 < 2) versions.push([map, [...model].sort(([a], [b]) => (a < b ? -1 : 1))]);
    if (n === 3000) map = reloaded(map);
  }
  expect([map.size, ...map]).toEqual([0]);
  for (const [version, entries] of versions) {
    const from = anyKey();
    const seen = [
      version.size,
      [...version],
      entries.map(([key]) => [key, version.get(key)]),
      [...version.entries(from)],
    ];
    expect(JSON.stringify(seen)).toBe(
      JSON.stringify([entries.length, entries, entries, entries.filter(([key]) => key >= from)]),
    );
    expect([
      digest(reloaded(version)),
      digest(frozen(new SortedMap(entries.toReversed()))),
    ]).toEqual([digest(version), digest(version)]);
  }
});

it('keys and undefined values behave as in a JSON object', () => {
  const map = new SortedMap<unknown>([...Object.entries({ a: 1, b: 2, c: undefined }), ['a', 3]])
    .with(5 as never, 4)
    .with('b', undefined);
  expect([map.size, [...map.keys()], [...map.values()], JSON.stringify(map)]).toEqual([
    2,
    ['5', 'a'],
    [4, 3],
    '{"5":4,"a":3}',
  ]);
  expect(() => new SortedMap({ a: 1 } as never)).toThrow('not iterable');
});

it('deep comparisons and checksums see the entries of a map', () => {
  const map = frozen(filled(100, 1));
  const same = map.with('k', 1).without('k');
  const other = frozen(map.with('k7', 2));
  expect([
    isDeepStrictEqual(map, same),
    isDeepStrictEqual(map, other),
    anyDifference(map, other, 's'),
  ]).toEqual([true, false, 's.k7']);
  expect(map).toEqual(same);
  expect(map).not.toEqual(other);
  expect(
    new Set([map, other, frozen(map.with('k8', 2)), frozen(map.toJSON())].map(digest)).size,
  ).toBe(4);
});

it('the stored forms of a map do not change, and a snapshot with keys out of order is refused', () => {
  const initial = frozen(filled(2, [true]));
  expect(prepare({ ...keyed, initial }).withInitial([null])).toEqual([
    'tokens:[[3],"k0",[0],true,[],"k1",[0],true,[],[]]',
  ]);
  expect(digest(initial)).toMatchInlineSnapshot(`1191561771`);
  expect(['a', 'b', 'c'].map((key) => new Joiner(true).add([[3], 'b', 1, key, 2, []]))).toEqual([
    false,
    false,
    true,
  ]);
});

it('a map counts as one level of nesting, before and after a snapshot', () => {
  const wide = filled(33, 0);
  let deep = wide;
  for (let n = 1; n < MAX_DEPTH; n++) deep = wide.with('k0', deep);
  const both = [frozen(deep), reloaded(deep)];
  expect(digest(both[0])).toBe(digest(both[1]));
  for (const map of both) {
    expect(frozenCopy([map], 'state').fault?.message).toContain('levels deep');
    expect(frozenCopy([map.without('k0')], 'state').fault).toBeUndefined();
  }
});

it.each<[string, (map: Values) => unknown]>([
  ['state.k7.due is an instance of Date', (map) => map.with('k7', { due: new Date() })],
  ['state.contents is an instance of Map', (map) => ({ ...map, k7: 2 })],
  ['state is an instance of Own', (map) => new (class Own extends SortedMap<unknown> {})(map)],
  [
    'refused at 99',
    (map) => {
      throw new RejectedError(`refused at ${map.without('k7').size}`);
    },
  ],
])('a command that fails leaves the map unchanged: %s', async (message, change) => {
  const apply = (map: Values, _: null) => ({ state: change(map) as Values });
  const a = createTestCluster({ initial: filled(100, 1), apply, members: ['a'] }).member('a');
  await expect(a.submit(null)).rejects.toThrow(message);
  expect(await a.read()).toEqual(filled(100, 1));
});

it('a command cannot contain a map, which would arrive as an object', async () => {
  await expect(
    createTestCluster(keyed).member('a').submit(['k', keyed.initial]),
  ).rejects.toMatchObject({ path: 'command[1]' });
});

it.each([
  's.map.get("k7").list[0]++',
  'for (const [, v] of s.map) delete v.list',
  's.map.k7 = 1',
  's.map = s.map.without("k7")',
])('a write that JavaScript ignores outside strict mode is noticed: %s', (write) => {
  const apply = new Function('s', `${write}; return { state: s }`) as never;
  const { app, withInitial } = prepare({ initial: { map: filled(100, { list: [1] }) }, apply });
  expect(() => app.machine.execute(app.machine.init, withInitial([null, 0]))).toThrow(
    'apply changes its argument',
  );
});

it.each(PROTOCOLS)(
  'a %s cluster moves from a plain object to a map, which survives snapshots and reaches a new member',
  async (protocol) => {
    const previous = {
      initial: {},
      apply: (all: object, [key, value]: Put) => ({ state: { ...all, [key]: value } }),
    };
    const old = createTestCluster({ ...previous, protocol });
    for (const key of ODD_KEYS.toReversed()) await old.member('a').submit([key, { key }]);
    await old.member('a').snapshot();
    const cluster = old.deploy({
      ...keyed,
      version: 2,
      previous,
      migrate: (all: object) => new SortedMap<unknown>(Object.entries(all)),
    });
    for (const key of NAMES) {
      restart(cluster, key);
      await cluster.member(key).submit([key, { key }]);
    }
    await cluster.settle();
    for (const name of NAMES) await cluster.member(name).snapshot();
    restart(cluster.deploy({ ...keyed, version: 2 }), ...NAMES);
    cluster.start('d');
    await cluster.member('a').addMember('d', '');
    await cluster.advance(500);
    expect([...(await cluster.settle())]).toEqual(
      [...ODD_KEYS, ...NAMES].sort().map((key) => [key, { key }]),
    );
    expect(
      await cluster.member('d').read((map) => [map, ...map.values()].every(Object.isFrozen)),
    ).toBe(true);
  },
);

it('a migration to a state with a codec gets the values of a map unfrozen', () => {
  const codec = { state: { encode: (all: object) => all, decode: (all: object) => all } };
  const migrate = (map: Values): object => [...map.values()].map(Object.isFrozen);
  const { lineage } = prepare({
    version: 2,
    previous: keyed,
    migrate,
    codec,
    initial: {},
    apply: (state: object) => ({ state }),
  });
  expect(lineage.preview({ state: frozen(filled(1, {})) })).toEqual([false]);
});

it('a member stops if one value of its map differs', async () => {
  const cluster = createTestCluster({ ...keyed, initial: filled(100, 1) });
  restart(
    cluster.deploy({ ...keyed, apply: (map: Values, [key]: Put) => keyed.apply(map, [key, 1]) }),
    'c',
  );
  for (const value of [1, 2]) await cluster.member('a').submit(['k7', value]);
  await cluster.advance(500);
  expect(await answersOf(cluster)).toEqual([
    expect.any(SortedMap),
    expect.any(SortedMap),
    'DivergenceError',
  ]);
});

/**
 * Checking, hashing and saving all pass each number to `Number.isFinite`, so its calls with this
 * value count the visits to a state's values.
 */
const COUNTED = 0.123;

async function visitsIn(work: () => unknown): Promise<number> {
  const original = Number.isFinite;
  let visits = 0;
  Number.isFinite = (x) => {
    visits += Number(x === COUNTED);
    return original(x);
  };
  try {
    await work();
  } finally {
    Number.isFinite = original;
  }
  return visits;
}

it.each([1000, 100_000])(
  'among %i keys, a command and its checksum visit one leaf each, and a command without effect visits none',
  async (size) => {
    const apply = (map: Values, key: string) => ({
      state: map.has(key) ? map.with(key, COUNTED) : map,
    });
    const { execute } = prepare({ ...keyed, apply }).app.machine;
    const state = frozen(filled(size, COUNTED));
    expect(await visitsIn(() => digest(state))).toBe(size);
    expect(await visitsIn(() => digest(execute({ state }, [null, 'k7']).value.state))).toBe(2 * 32);
    expect(await visitsIn(() => execute({ state }, [null, 'missing']))).toBe(0);
  },
);

it.each([1000, 20_000])(
  'a member with %i keys visits under 150 values per command, including its snapshots and checksums',
  async (size) => {
    const a = createTestCluster({
      ...keyed,
      initial: filled(size, COUNTED),
      members: ['a'],
    }).member('a');
    await a.submit(['k0', COUNTED]);
    await a.snapshot();
    const commands = 600;
    const visits = await visitsIn(async () => {
      for (let n = 0; n < commands; n++) await a.submit([`k${(n * 7919) % size}`, COUNTED]);
    });
    expect(visits / commands).toBeLessThan(150);
  },
);
