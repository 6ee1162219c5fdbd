import fc from 'fast-check';
import { freeze } from 'immer';
import Immutable from 'immutable';
import { expect, it } from 'vitest';
import { type Codec, SortedMap } from '../../../../src/node/library/index.ts';
import { prepare } from '../../../../src/node/library/prepare.ts';

/** Saves a state as a server does, and loads it from the JSON text. */
function reloaded<S>(state: S, codec: Codec<S>, later: Codec<S> = codec): S {
  const appOf = (one: Codec<S>) =>
    prepare({ initial: state, apply: () => ({ state }), codec: { state: one } }).app;
  const pieces = JSON.parse(JSON.stringify([...appOf(codec).save({ state })]));
  return appOf(later).load(pieces)?.state as S;
}

/** Lists everything that a program can see of a value, except whether it is frozen. */
function layout(x: unknown, numbers = new Map<object, number>()): unknown {
  if (typeof x !== 'object' || x === null) return x;
  if (numbers.has(x)) return `object ${numbers.get(x)}`;
  numbers.set(x, numbers.size);
  const parts =
    x instanceof Map
      ? [...x].flat()
      : Symbol.iterator in x
        ? [...(x as unknown[])]
        : Object.entries(x).flat();
  return [x.constructor?.name, ...parts.map((part) => layout(part, numbers))];
}

const scalar = fc.constantFrom<unknown>(1, 2, 'a', '1', true, null);
const shape = fc.record({
  kind: fc.constantFrom('object', 'bare', 'array', 'map', 'set', 'buffer', 'bytes'),
  slots: fc.array(
    fc.record({
      name: fc.constantFrom('z', 'b', 'a', '7', 'constructor'),
      value: fc.oneof(scalar, fc.record({ earlier: fc.nat() }), fc.record({ earlier: fc.nat() })),
    }),
    { maxLength: 4 },
  ),
});

/** A state whose objects refer to earlier ones. */
const states = fc.array(shape, { minLength: 1, maxLength: 8 }).map((shapes) => {
  const made: object[] = [];
  for (const { kind, slots } of shapes) {
    const entries = slots.map(({ name, value }): [string, unknown] => {
      const earlier = (value as { earlier?: number } | null)?.earlier;
      return [name, earlier === undefined ? value : (made[earlier % made.length] ?? 0)];
    });
    const values = entries.map(([, value]) => value);
    const record = { id: made.length, ...Object.fromEntries(entries), note: undefined };
    const makers = {
      object: () => record,
      bare: () => Object.assign(Object.create(null), record),
      array: () => values,
      map: () => new Map(entries),
      // Sets are paired by the scalars of their members.
      set: () => new Set(values.filter((x) => typeof x !== 'object' || x === null || 'id' in x)),
      buffer: () => Buffer.from([made.length]),
      bytes: () => Uint8Array.of(made.length),
    };
    made.push(makers[kind]());
  }
  return made.toReversed();
});

const sorted = (items: unknown[]) =>
  items.toSorted((a, b) => JSON.stringify(a).localeCompare(JSON.stringify(b)));

function encode(x: unknown): unknown {
  if (typeof x !== 'object' || x === null) return x;
  if (x instanceof Uint8Array) return { bytes: [...x] };
  if (x instanceof Map) return { map: sorted([...x].map(([key, value]) => [key, encode(value)])) };
  if (x instanceof Set) return { set: sorted([...x].map(encode)) };
  if (Array.isArray(x)) return x.map(encode);
  const entries = Object.entries(x).filter(([, value]) => value !== undefined);
  return { entries: sorted(entries.map(([key, value]) => [key, encode(value)])) };
}

type Encoded = { bytes?: []; map?: [][]; set?: []; entries?: [][] };

function decode(x: unknown): unknown {
  if (typeof x !== 'object' || x === null) return x;
  if (Array.isArray(x)) return x.map(decode);
  const { bytes, map, set, entries = [] }: Encoded = x;
  if (bytes) return Buffer.from(bytes);
  if (set) return new Set(set.map(decode));
  const pairs = (map ?? entries).map((pair) => pair.map(decode) as [string, unknown]);
  return map ? new Map(pairs) : { retries: 0, ...Object.fromEntries(pairs) };
}

/** Like immer's `freeze`, which skips objects without a prototype and fails for bytes. */
function frozen<T>(x: T): T {
  if (typeof x !== 'object' || x === null || x instanceof Uint8Array) return x;
  for (const part of x instanceof Map || x instanceof Set ? x.values() : Object.values(x))
    frozen(part);
  return x instanceof Map || x instanceof Set ? freeze(x) : Object.freeze(x);
}

it.each([
  ['', decode, states],
  [', and freezes its result', (data: unknown) => frozen(decode(data)), states],
  [', and both are frozen', (data: unknown) => frozen(decode(data)), states.map(frozen)],
])(
  'a state is loaded as it was saved if its codec sorts, splits and adds defaults%s',
  (_, read, all) => {
    const property = fc.property(all, (state) => {
      const before = layout(state);
      expect(layout(reloaded<unknown>(state, { encode, decode: read }))).toEqual(before);
      expect(layout(state)).toEqual(before);
    });
    fc.assert(property, { seed: 1, numRuns: 200 });
  },
);

type Job = { id: number; owner?: object; tags?: string[] };
const json = { encode: (x: unknown) => x, decode: (x: never) => x };

it('a frozen object stays frozen when it is repaired', () => {
  const job = { id: 1 };
  const copy = reloaded<{ a: Job; b: Job }>(frozen({ a: job, b: job }), {
    ...json,
    decode: frozen as never,
  });
  expect([copy.a === copy.b, Object.isFrozen(copy), Object.isFrozen(copy.a)]).toEqual([
    true,
    true,
    true,
  ]);
});

it('the objects of a cycle get their order back', () => {
  const ring = (make: (id: number) => Job): Job[] => {
    const jobs = [1, 2, 3].map(make);
    for (const [n, job] of jobs.entries()) job.owner = jobs[(n + 1) % 3] as Job;
    return jobs;
  };
  const state = ring((id) => ({ id, tags: [] }));
  const codec = { encode: () => 0, decode: () => ring((id) => ({ tags: [], id })) };
  expect(layout(reloaded(state, codec))).toEqual(layout(state));
});

it.each<[string, (entries: [string, Job][]) => Iterable<[string, Job]>]>([
  ['SortedMap', (entries) => new SortedMap(entries)],
  ['Immutable.Map', (entries) => Immutable.Map(entries)],
  ['Immutable.OrderedMap', (entries) => Immutable.OrderedMap(entries)],
])('an object in two instances of %s stays one object', (_, make) => {
  const job = { id: 1 };
  const state = [make([['a', job]]), make([['b', job]])];
  const copy = reloaded(state, {
    encode: (maps) => maps.map((map) => [...map]),
    decode: (lists: [][]) => lists.map(make),
  });
  const [first, second] = copy.flatMap((map) => [...map]);
  expect([first, second]).toEqual([
    ['a', job],
    ['b', job],
  ]);
  expect(first?.[1]).toBe(second?.[1]);
});

class Slot {
  readonly #job: Job;

  constructor(job: Job) {
    this.#job = job;
  }

  get job(): Job {
    return this.#job;
  }
}

const slots: Codec<(Slot | Job)[]> = {
  encode: (list) => list.map((x) => (x instanceof Slot ? [x.job] : x)),
  decode: (list: ([Job] | Job)[]) => list.map((x) => (Array.isArray(x) ? new Slot(x[0]) : x)),
  contents: (x) => (x instanceof Slot ? [x.job] : undefined),
};

it('an object in a private field stays one object with its other reference', () => {
  const job = { id: 1 };
  const [first, second] = reloaded([job, new Slot(job)], slots);
  expect(first).toBe((second as Slot).job);
});

it('a state is not saved if its codec splits an object that is in two private fields', () => {
  const job = { id: 1 };
  expect(() => reloaded([new Slot(job), new Slot(job)], slots)).toThrow(
    'state[1].contents()[0] is no longer the same object as state[0].contents()[0] after encode and decode',
  );
});

it('a constant that decode uses for several objects stays only where the state has it', () => {
  const NO_TAGS: string[] = [];
  const state = [[], NO_TAGS, []].map((tags, id): Job => ({ id, tags }));
  const copy = reloaded(state, {
    encode: (jobs) => jobs.map(({ id }) => id),
    decode: (ids: number[]) => ids.map((id) => ({ id, tags: NO_TAGS })),
  });
  expect(layout(copy)).toEqual(layout(state));
  expect(copy[1]?.tags).toBe(NO_TAGS);
});

it('a constant that decode returns is copied, and never changed', () => {
  const DEFAULT = { id: 1, tags: [] };
  expect(reloaded<Job[]>([{ id: 1 }], { ...json, decode: () => [DEFAULT] })).toEqual([{ id: 1 }]);
  expect(DEFAULT).toEqual({ id: 1, tags: [] });
  const [copy] = reloaded<Job[]>([{ id: 1, tags: [] }], {
    ...json,
    decode: () => [{ ...DEFAULT }],
  });
  expect(copy?.tags).not.toBe(DEFAULT.tags);
});

it('a list stays changeable if decode returns a frozen constant for it', () => {
  const NONE = Object.freeze([]);
  const copy = reloaded<number[][]>([[], []], { ...json, decode: () => [NONE, NONE] as never });
  copy[0]?.push(1);
  expect(copy).toEqual([[1], []]);
});

it('what a command could change before a snapshot, it can change afterwards', () => {
  const state = { jobs: new Map([['a', { id: 1, tags: ['x'] }]]) };
  const copy = reloaded<typeof state>(state, { encode, decode: (x) => frozen(decode(x)) as never });
  copy.jobs.get('a')?.tags.push('y');
  copy.jobs.set('b', { id: 2, tags: [] });
  expect([...copy.jobs.values()].map(({ tags }) => tags)).toEqual([['x', 'y'], []]);
});

it('views of one buffer still see the writes of each other', () => {
  const whole = Buffer.from([0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
  const pair = new Uint16Array(whole.buffer, whole.byteOffset + 2, 2);
  const state = [whole.subarray(1), pair, Buffer.from([0])] as const;
  const [bytes, numbers, other] = reloaded(state, {
    encode: (views) => views.map((view) => [...view]),
    decode: ([a, b, c]: [[], [], []]) =>
      [Buffer.from(a), Uint16Array.from(b), Buffer.from(c)] as const,
  });
  bytes.fill(1);
  expect([...numbers, ...other]).toEqual([257, 257, 0]);
});

it.each<[string, () => unknown, () => unknown, (x: never) => unknown]>([
  ['the holes of an array', () => Array(2), () => [undefined, undefined], Object.keys],
  ['an array without holes', () => [undefined], () => Array(1), Object.keys],
  [
    'the position of a regular expression',
    () => Object.assign(/a/g, { lastIndex: 1 }),
    () => /a/g,
    (x: RegExp) => x.test('a'),
  ],
  [
    'an error that only inherits its name',
    () => new Error('lost'),
    () => Object.assign(new Error('lost'), { name: 'Error' }),
    JSON.stringify,
  ],
])('a snapshot restores %s', (_, make, decoded, look) => {
  expect(look(decoded() as never)).not.toEqual(look(make() as never));
  const copy = reloaded(make(), { encode: () => 0, decode: decoded });
  expect(look(copy as never)).toEqual(look(make() as never));
});

it('private fields may lose the identity of a frozen object, but not of its parts', () => {
  const job: Job = Object.freeze({ id: 1, tags: [] });
  const [first, second] = reloaded([new Slot(job), new Slot(job)], slots) as [Slot, Slot];
  expect(first.job).not.toBe(second.job);
  expect(first.job.tags).toBe(second.job.tags);
});

it('a frozen cycle may be in two private fields', () => {
  const cycle = (): Job => {
    const job: Job = { id: 1 };
    job.owner = job;
    return Object.freeze(job);
  };
  const job = cycle();
  const codec = { ...slots, encode: () => 0, decode: () => [new Slot(cycle()), new Slot(cycle())] };
  expect(reloaded([new Slot(job), new Slot(job)], codec)).toHaveLength(2);
});

it('a copy that contents makes may lack a property that is undefined', () => {
  const contents = (x: object) => (x instanceof Slot ? { ...x.job } : undefined);
  const job = { id: 1, tags: undefined } as never;
  expect(reloaded([new Slot(job)], { ...slots, contents })).toHaveLength(1);
});

it('a default that decode gains later is added to an earlier snapshot', () => {
  const job = { id: 1 };
  const withTags = (jobs: Job[]) => jobs.map((one) => ({ tags: [], ...one }));
  const copy = reloaded<Job[]>([job, job], json, { ...json, decode: withTags });
  expect(copy).toEqual(withTags([job, job]));
  expect(copy[0]).toBe(copy[1]);
});

it('a snapshot has no repairs if its codec changes nothing', () => {
  const { app } = prepare({ initial: 0, apply: () => ({ state: 0 }), codec: { state: json } });
  expect([...app.save({ state: [{ id: 1 }] as never })]).toEqual([[[0], [1], 'id', 1, [], []]]);
});

it('restores -0 in objects, lists, maps and frozen objects', () => {
  const state = { a: -0, b: 0, list: [0, -0], map: new Map([['k', -0]]), cold: { x: -0 } };
  const copy = reloaded(state, {
    encode: (s) => ({ ...s, map: [...s.map] }),
    decode: (d: typeof state) => ({ ...d, map: new Map(d.map), cold: Object.freeze(d.cold) }),
  });
  expect(copy).toEqual(state);
});

it('keeps taking snapshots of a -0 that cannot be restored', () => {
  const copy = reloaded(Immutable.Map({ k: -0 }), {
    encode: (map) => map.toObject(),
    decode: (data: { k: number }) => Immutable.Map(data),
  });
  expect(copy.get('k')).toBe(0);
});

it('restores the order of a small Map and Set of Immutable.js', () => {
  const state = {
    map: Immutable.Map<string, number>().set('9', 1).set('2', 2),
    set: Immutable.Set(['z', 'a']),
  };
  const copy = reloaded(state, {
    encode: ({ map, set }) => [map.toObject(), set.toArray().sort()],
    decode: ([map, set]: [Record<string, number>, string[]]) => ({
      map: Immutable.Map(map),
      set: Immutable.Set(set),
    }),
  });
  expect([...copy.map.keys(), ...copy.set]).toEqual(['9', '2', 'z', 'a']);
});

it('repairs the rest of an initial state if one repair is impossible', () => {
  class Pair {
    #left: object;
    #right: object;
    constructor(left: object, right: object) {
      [this.#left, this.#right] = [left, right];
    }
    parts() {
      return [this.#left, this.#right];
    }
  }
  const shared = {};
  const initial = { pair: new Pair(shared, shared), names: new Set(['z', 'a']) };
  const state: Codec<typeof initial> = {
    encode: ({ names }) => [...names].sort(),
    decode: (names: string[]) => ({ pair: new Pair({}, {}), names: new Set(names) }),
    contents: (x) => (x instanceof Pair ? x.parts() : undefined),
  };
  const { app } = prepare({ initial, apply: () => ({ state: initial }), codec: { state } });
  expect([...app.machine.init.state.names]).toEqual(['z', 'a']);
  expect(() => [...app.save({ state: initial })]).toThrow('is no longer the same object');
});
