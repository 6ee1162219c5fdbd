/** No log is dropped for a snapshot that does not restore the state. */
import { enableMapSet, freeze, produce } from 'immer';
import { Map as ImmutableMap, Record as ImmutableRecord, List, OrderedSet } from 'immutable';
import { describe, expect, it, vi } from 'vitest';
import { LayoutComparison } from '../../../../src/node/library/find-repairs.ts';
import { type Codec, createTestCluster, SortedMap } from '../../../../src/node/library/index.ts';
import { prepare } from '../../../../src/node/library/prepare.ts';
import { agree, sampleOf } from '../../../../src/node/server/checksums/track.ts';
import { runAll } from '../../../../src/node/server/world/steps.ts';
import { answerOf, answersOf, NAMES, restart } from './changes.ts';

const range = (length: number): number[] => Array.from({ length }, (_, n) => n);

/** Saves `state` with a codec that brings back `copy`, and returns the path of the fault. */
function faultOf(state: unknown, copy: unknown, contents?: Codec<unknown>['contents']) {
  const codec: Codec<unknown> = {
    encode: (x) => (x === 0 ? 0 : 1),
    decode: (x) => (x === 0 ? 0 : copy),
    contents,
  };
  const { app } = prepare<unknown, never>({
    initial: 0,
    apply: (same) => ({ state: same }),
    codec: { state: codec },
  });
  // This `decode` returns a constant, which cannot be repaired. See exact-copy.test.ts.
  const repairs = vi.spyOn(LayoutComparison.prototype, 'round').mockReturnValue(undefined);
  try {
    Array.from(app.save({ state }));
    return undefined;
  } catch (error) {
    return String(error).replace(/^InvalidValueError: the state cannot be saved: /, '');
  } finally {
    repairs.mockRestore();
  }
}

function exactDigest(state: unknown, contents?: Codec<unknown>['contents']) {
  const codec = { encode: () => range(1000), decode: () => state, contents };
  const machine = { initial: state, apply: () => ({ state }), codec: { state: codec } };
  return runAll(prepare(machine).app.digester.state({ state }, false))?.exact?.digest;
}

class Point {
  static #count = 0;
  x: number;

  constructor(x: number) {
    this.x = x;
    Point.#count += 1;
  }

  get double(): number {
    return this.#times(2);
  }

  equals(): boolean {
    return true;
  }

  #times(n: number): number {
    return n * this.x;
  }
}

class Cart extends Map<string, number> {
  discount = 0;
}

const TAG = Symbol('tag');
const Row = ImmutableRecord({ n: 0 });
const ascending = (a: number, b: number): number => a - b;

function family(age: number): unknown {
  const parent = { children: new Set<unknown>() };
  for (const id of range(300)) parent.children.add({ id, age: id === 299 ? age : 0, parent });
  return parent;
}

function chain(last: number): unknown {
  const first: { next?: unknown } = {};
  let node = first;
  for (const n of [...range(50_000), last]) {
    const next = { n, previous: node };
    node.next = next;
    node = next as never;
  }
  return first;
}

/** Each function gives equal values for equal numbers, and different values otherwise. */
const VALUES: [string, (n: number) => unknown][] = [
  ['a property', (n) => ({ a: { b: n } })],
  ['the order of an array', (n) => (n === 1 ? ['a', 'b'] : ['b', 'a'])],
  ['the length of an array', (n) => range(n)],
  ['a property of an array', (n) => Object.assign([1], { n })],
  ['a symbol key', (n) => ({ [TAG]: n })],
  ['a property that is not enumerable', (n) => Object.defineProperty({}, 'n', { value: n })],
  ['a member of a Set', (n) => new Set([0, n])],
  ['an object in a Set', (n) => new Set([{ n: 0 }, { n }])],
  ['the size of a Map', (n) => new Map(range(n).map((key) => [key, undefined]))],
  ['keys and values of a Map', (n) => new Map([n === 1 ? ['a', 'b'] : ['b', 'a']])],
  ['an array in a Map', (n) => new Map([['k', n === 1 ? [1, 2] : [2, 1]]])],
  ['an object as a key', (n) => new Map([[{ n }, 0]])],
  ['a field of a subclass of Map', (n) => Object.assign(new Cart(), { discount: n })],
  ['a field of a class whose equals() ignores it', (n) => new Point(n)],
  ['a Date', (n) => new Date(n)],
  ['a RegExp', (n) => new RegExp(`${n}`)],
  ['a URL', (n) => new URL(`file:///${n}`)],
  ['a Buffer', (n) => Buffer.from([n])],
  ['a typed array', (n) => new Float64Array([n])],
  ['a bigint', (n) => ({ n: BigInt(n), other: Number.NaN })],
  ['a SortedMap', (n) => new SortedMap([['k', n]])],
  ['a List of Immutable.js', (n) => List(n === 1 ? [1, 2] : [2, 1])],
  ['a Map of Immutable.js', (n) => ImmutableMap({ row: Row({ n }) })],
  ['a value beside a shared function', (n) => ({ n, ascending })],
  ['a part that occurs 2^40 times', (n) => range(40).reduce<unknown>((x) => [x, x], n)],
];

describe('the comparison of a state with its copy', () => {
  it.each([...VALUES, ['a cycle', family], ['a long linked list', chain]])(
    'a snapshot is refused if and only if its copy differs in %s',
    (_, create) => {
      expect(faultOf(create(1), create(1))).toBeUndefined();
      expect(faultOf(create(1), create(2))).toContain('is different after encode and decode');
      expect(faultOf(create(2), create(1))).toContain('is different after encode and decode');
    },
  );

  it.each(VALUES)('the checksum of a state with a codec covers %s', (_, create) => {
    expect(exactDigest(create(1))).toBe(exactDigest(create(1)));
    expect(exactDigest(create(1))).not.toBe(exactDigest(create(2)));
  });

  it.each<[string, (list: number[]) => unknown]>([
    ['an object', (list) => Object.fromEntries(list.map((n) => [`k${n}`, n]))],
    ['a Set', (list) => new Set(list)],
    ['a Map', (list) => new Map(list.map((n) => [n, { n }]))],
    ['a Set of objects', (list) => new Set(list.map((n) => ({ at: [n] })))],
    ['a Map with dates as keys', (list) => new Map(list.map((n) => [new Date(n), n]))],
  ])('snapshots and checksums ignore the order of %s', (_, create) => {
    const state = create([1, 2, 3]);
    const copy = create([3, 1, 2]);
    expect(faultOf(state, copy)).toBeUndefined();
    expect(exactDigest(state)).toBe(exactDigest(copy));
  });

  it('the checksum of a state with a cycle covers the order of its encoded lists', () => {
    interface Ring {
      readonly list: readonly number[];
      self?: Ring;
    }
    const decode = (list: readonly number[]): Ring => {
      const ring: Ring = { list };
      ring.self = ring;
      return ring;
    };
    const { digester } = prepare<Ring, never>({
      initial: decode([]),
      apply: (state) => ({ state }),
      codec: { state: { encode: ({ list }) => list, decode } },
    }).app;
    const of = (list: number[]) => runAll(digester.state({ state: decode(list) }, false))?.exact;
    expect(of([1, 2])).toEqual(of([1, 2]));
    expect(of([1, 2])).not.toEqual(of([2, 1]));
  });

  it('a copy may have defaults, even in a Set that it lists in another order', () => {
    const state = new Set([{ id: 1 }, { id: 2, size: 5 }, { id: 3, size: undefined }]);
    const copy = new Set([...state].toReversed().map(({ id, size = 1 }) => ({ id, size })));
    expect(faultOf(state, copy)).toBeUndefined();
    expect(faultOf(copy, state)).toBeDefined();
  });

  it('a copy must have the same classes, and the error gives the path', () => {
    const state = { list: [new Map([['k', new Point(1)]])] };
    expect(faultOf(state, { list: [new Map([['k', { x: 1 }]])] })).toMatch(/^state.list\[0\].k is/);
  });

  class Private {
    readonly #n: number;
    constructor(n: number) {
      this.#n = n;
    }
    value(): number {
      return this.#n;
    }
  }
  const secrets = new WeakMap<object, number>();
  class Weak {
    constructor(n: number) {
      secrets.set(this, n);
    }
    value(): number | undefined {
      return secrets.get(this);
    }
  }
  const __classPrivateFieldSet = (x: object, map: typeof secrets, n: number) => map.set(x, n);
  class Compiled {
    constructor(n: number) {
      __classPrivateFieldSet(this, secrets, n);
    }
  }

  it.each<[string, () => unknown, string]>([
    ['a private field', () => new Private(1), 'private'],
    ['an inherited private field', () => new (class extends Private {})(1), 'private'],
    ['a compiled private field', () => new Compiled(1), 'WeakMap'],
    ['a class with a WeakMap', () => new Weak(1), 'WeakMap'],
    ['a WeakMap', () => new WeakMap(), 'does not show its contents'],
    ['an iterator', () => [1].values(), 'does not show its contents'],
    ['a closure', () => ({ next: () => 1 }), 'closure'],
    ['an accessor', () => Object.defineProperty({}, 'n', { get: () => 1 }), 'accessor'],
  ])('a snapshot is refused if the state has %s', (_, create, reason) => {
    const fault = faultOf({ part: create() }, { part: create() });
    expect(fault).toMatch(/^state.part\S* cannot be compared/);
    expect(fault).toContain(reason);
  });

  it('with `contents`, snapshots and checksums see a private field', () => {
    const contents = (x: object) => (x instanceof Private ? [x.value()] : undefined);
    const [one, same, other] = [1, 1, 2].map((n) => ({ part: new Private(n) }));
    expect(faultOf(one, same, contents)).toBeUndefined();
    expect(faultOf(one, other, contents)).toContain('state.part[0] is different');
    expect(exactDigest(one, contents)).toBe(exactDigest(same, contents));
    expect(exactDigest(one, contents)).not.toBe(exactDigest(other, contents));
  });

  it('an initial state that cannot be compared is refused at the start', () => {
    const state = { encode: (x: Private) => x.value(), decode: (n: number) => new Private(n) };
    const apply = (same: Private) => ({ state: same });
    expect(() => createTestCluster({ initial: new Private(1), apply, codec: { state } })).toThrow(
      'initial cannot be compared',
    );
  });
});

describe('values with details that no codec restores', () => {
  /** The members of Luxon's `DateTime` that the library reads, and a cache. */
  class DateTime {
    readonly isLuxonDateTime = true;
    readonly isValid = true;
    readonly zone: { readonly name: string };
    readonly ts: number;
    locale = 'en-US';
    weekData: unknown = null;
    constructor(ts: number, name = 'UTC') {
      [this.ts, this.zone] = [ts, { name }];
    }
    toMillis(): number {
      return this.ts;
    }
  }
  class Duration {
    readonly isLuxonDuration = true;
    readonly isValid = true;
    readonly values: object;
    constructor(values: object) {
      this.values = values;
    }
    toObject(): object {
      return this.values;
    }
  }
  /** Like the numbers of big.js, it keeps the sign of 0. */
  class Big {
    readonly s: number;
    readonly e = 0;
    readonly c: readonly [number];
    constructor(s: number, digit: number) {
      [this.s, this.c] = [s, [digit]];
    }
    toExponential(): string {
      return (this.s * this.c[0]).toExponential();
    }
    plus(): void {}
    times(): void {}
  }
  const error = (code: number, stack: string) => Object.assign(new Error('no'), { code, stack });
  const searched = (x: RegExp) => Object.assign(x, { lastIndex: 1 });
  const cart = (discount: number) => Object.assign(new Cart(), { discount });
  const cached = Object.assign(new DateTime(1), { weekData: { week: 1 } });

  function checksum(state: unknown) {
    const codec = { encode: () => range(1000), decode: () => state };
    const machine = { initial: state, apply: () => ({ state }), codec: { state: codec } };
    const hashes = runAll(prepare(machine).app.digester.state({ state }, false));
    return sampleOf(1, hashes ?? expect.fail('no checksum'));
  }

  it.each<[string, unknown, unknown, unknown]>([
    ['a frozen Map', freeze(new Map([[1, 2]])), new Map([[1, 2]]), new Map([[1, 3]])],
    ['a frozen Set', freeze(new Set([1])), new Set([1]), new Set([2])],
    ['a frozen subclass of Map', freeze(cart(1)), cart(1), cart(2)],
    ['an error with a code', error(1, 'here'), error(1, 'there'), error(2, 'here')],
    ['an error with a cause', Error('', { cause: 1 }), Error('', { cause: 1 }), Error('')],
    ['an error with a message', Error('a'), Error('a'), Error('b')],
    ['a global expression', searched(/a/g), /a/g, /a/gi],
    ['a sticky expression', searched(/a/y), searched(/a/y), /a/y],
    ['a Uint8Array', Uint8Array.of(1), Buffer.from([1]), Buffer.from([2])],
    ['a Float64Array', Float64Array.of(-0), Float64Array.of(0), Float64Array.of(1)],
    ['an OrderedSet', OrderedSet([0, 1, 2]).delete(0), OrderedSet([1, 2]), OrderedSet([2, 1])],
    ['a DateTime', cached, new DateTime(1), new DateTime(2)],
    ['a DateTime in a zone', cached, new DateTime(1), new DateTime(1, 'Europe/London')],
    ['a DateTime in a locale', cached, cached, Object.assign(new DateTime(1), { locale: 'fo' })],
    [
      'a Duration',
      new Duration({ days: 0, milliseconds: 1500 }),
      new Duration({ seconds: 1, milliseconds: 500 }),
      new Duration({ days: 1, milliseconds: 1500 }),
    ],
    ['a decimal number', new Big(-1, 0), new Big(1, 0), new Big(1, 1)],
  ])(
    'a snapshot and a checksum cover the value of %s, and none of its other details',
    (_, state, same, other) => {
      expect(faultOf({ state }, { state: same })).toBeUndefined();
      expect(faultOf({ state }, { state: other })).toContain('is different after encode');
      expect(agree(checksum(state), checksum(same))).toBe(true);
      expect(agree(checksum(state), checksum(other))).toBe(false);
    },
  );

  it('a machine that updates a Map with immer keeps its snapshots if its codec sorts the Map', async () => {
    enableMapSet();
    const cluster = createTestCluster({
      initial: new Map<number, { count: number }>(),
      apply: (counts, key: number) => ({
        state: produce(counts, (draft) => {
          const entry = draft.get(key);
          if (entry === undefined) draft.set(key, { count: 1 });
          else entry.count += 1;
        }),
      }),
      codec: {
        state: {
          encode: (counts) => [...counts].sort(([a], [b]) => a - b),
          decode: (rows: [number, { count: number }][]) => new Map(rows),
        },
      },
    });
    for (const key of [3, 2, 1, 2, 3, 3]) await cluster.member('a').submit(key);
    await cluster.member('a').snapshot();
    restart(cluster, ...NAMES);
    expect((await cluster.settle()).get(3)).toEqual({ count: 3 });
  });

  it('an error with a private field cannot be compared', () => {
    class Coded extends Error {
      readonly #code = 1;
      code(): number {
        return this.#code;
      }
    }
    expect(faultOf(new Coded(), new Coded())).toContain('cannot be compared');
  });
});

describe('a codec that leaves out a property', () => {
  interface Shop {
    readonly stock: readonly number[];
    orders?: string[];
  }
  const forgetful: Codec<Shop> = {
    encode: ({ stock }) => ({ stock }),
    decode: ({ stock }: Shop) => ({ stock }),
  };
  const whole: Codec<Shop> = { encode: (state) => state, decode: (data: Shop) => data };
  const withDefault = { ...whole, decode: (data: Shop) => ({ orders: [], ...data }) };
  const shop = (size: number, state: Codec<Shop>) => ({
    initial: { stock: range(size) } as Shop,
    apply(shop: Shop, order: string) {
      if (order !== '') shop.orders = [...(shop.orders ?? []), order];
      return { state: shop };
    },
    codec: { state },
  });
  const FAILED = 'InvalidValueError';

  it('a member with a small state stops right after the command whose effect its codec loses', async () => {
    const cluster = createTestCluster(shop(1, forgetful));
    await cluster.member('a').submit('');
    await Promise.allSettled([cluster.member('a').submit('tea')]);
    await cluster.advance(500);
    await expect(cluster.settle()).rejects.toMatchObject({ name: FAILED, path: 'state.orders' });
    restart(cluster.deploy(shop(1, withDefault)), ...NAMES);
    expect((await cluster.settle()).orders).toEqual(['tea']);
  });

  it.each([
    ['a call of snapshot()', true, 3],
    ['a call of snapshot() without digests', false, 3],
    ['a long log', true, 1000],
  ])(
    'all acknowledged commands are back once a lossy codec is corrected, after %s',
    async (_, digests, count) => {
      const cluster = createTestCluster({ ...shop(2000, forgetful), digests, members: ['a'] });
      const a = cluster.member('a');
      await a.submit('');
      await a.snapshot();
      await cluster.advance(500);
      const acknowledged: string[] = [];
      const run = async (): Promise<void> => {
        for (const order of range(count).map(String)) {
          await a.submit(order);
          acknowledged.push(order);
        }
        await a.snapshot();
      };
      await expect(run()).rejects.toThrow('state.orders is different after encode and decode');
      expect(acknowledged.length).toBeLessThan(1000);
      restart(cluster.deploy(shop(2000, withDefault)), 'a');
      const { orders = [] } = await cluster.settle();
      expect(orders.slice(0, acknowledged.length)).toEqual(acknowledged);
      expect(orders.length).toBeGreaterThan(2);
    },
  );

  it('the members that have not failed accept the corrected codec too', async () => {
    const cluster = createTestCluster(shop(20_000, forgetful));
    await cluster.member('a').submit('tea');
    await cluster.advance(500);
    restart(cluster.deploy(shop(20_000, whole)), ...NAMES);
    expect((await cluster.settle()).orders).toEqual(['tea']);
  });
});

describe('the order of an array', () => {
  const same = { encode: (x: unknown) => x, decode: (x: never) => x };
  const listing = (size: number, order: (list: number[]) => number[]) => ({
    initial: range(size),
    apply: (list: number[], n: number) => ({ state: order([...list, n]) }),
    codec: { state: same },
  });

  it.each([2, 2000])(
    'a member stops if an array of %i items has another order in its state with a codec',
    async (size) => {
      const cluster = createTestCluster(listing(size, (list) => list));
      restart(cluster.deploy(listing(size, (list) => list.toReversed())), 'c');
      await cluster.member('a').submit(7);
      await cluster.advance(3000);
      expect((await answersOf(cluster)).map(Array.isArray)).toEqual([true, true, false]);
      expect(await answerOf(cluster.member('c'))).toBe('DivergenceError');
    },
  );

  it.each([
    ['an array', (list: number[]) => list, 'DivergenceError'],
    ['a Set', (list: number[]) => new Set(list), 0],
  ])(
    'the order in a result with a codec counts only in an array (%s)',
    async (_, create, answer) => {
      const answering = (list: number[]) => ({
        initial: 0,
        apply: (state: number, _: null) => ({ state, result: create(list) }),
        codec: { result: { encode: (x: Iterable<number>) => [...x], decode: create } },
      });
      const cluster = createTestCluster(answering([1, 2]));
      restart(cluster.deploy(answering([2, 1])), 'c');
      await cluster.member('a').submit(null);
      await cluster.advance(1000);
      expect(await answersOf(cluster)).toEqual([0, 0, answer]);
    },
  );
});

it('the options of an LRU cache belong to the state', () => {
  // It has the marks by which the class of lru-cache is recognized.
  class LRUCache {
    readonly [Symbol.toStringTag] = 'LRUCache';
    dump() {
      return [];
    }
    entries() {
      return [];
    }
  }
  const cache = (ttl: number) => Object.assign(new LRUCache(), { ttl, sizeCalculation: () => 1 });
  expect(faultOf(cache(1), cache(1))).toBeUndefined();
  expect(faultOf(cache(1), cache(2))).toContain('state.ttl is different');
});
