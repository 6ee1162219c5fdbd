/** A codec may change a state's order, sharing or buffers, unless `apply` depends on them. */
import { expect, it, vi } from 'vitest';
import {
  type Codec,
  createTestCluster,
  type TestCluster,
} from '../../../../src/node/library/index.ts';
import type { Machine } from '../../../../src/node/library/machine.ts';
import { prepare } from '../../../../src/node/library/prepare.ts';
import { answerOf, NAMES } from './changes.ts';

type AnyMachine = Machine<unknown, Command>;
interface Command {
  readonly type: 'add' | 'use';
  readonly n: number;
}

const DEPENDS = 'apply depends on a detail that the codec changes';

/** Adds items with descending numbers, and uses one after every second addition. */
const commands = (length: number): Command[] =>
  Array.from({ length }, (_, n) => ({ type: n % 3 === 2 ? 'use' : 'add', n: 9999 - n }));

/** A machine that changes its state in place. */
function machineOf<S>(
  initial: () => S,
  state: Codec<S>,
  add: (state: S, n: number) => void,
  use: (state: S) => unknown,
): AnyMachine {
  const apply = (s: S, { type, n }: Command) => ({
    state: s,
    result: type === 'add' ? void add(s, n) : use(s),
  });
  return { initial: initial(), apply, codec: { state } } as AnyMachine;
}

type Jobs = Map<number, boolean>;
const inOrder: Codec<Jobs> = { encode: (jobs) => [...jobs], decode: (rows: []) => new Map(rows) };
const sorting: Codec<Jobs> = { ...inOrder, encode: (jobs) => [...jobs].sort(([a], [b]) => a - b) };
const oldest = (jobs: Jobs): number => [...jobs.keys()][0] ?? 0;
const lowest = (jobs: Jobs): number => Math.min(...jobs.keys());

function queue(next: (jobs: Jobs) => number, codec: Codec<Jobs> = sorting): AnyMachine {
  const add = (jobs: Jobs, n: number) => jobs.set(n, true);
  return machineOf<Jobs>(
    () => new Map(),
    codec,
    add,
    (jobs) => jobs.delete(next(jobs)),
  );
}

interface Account {
  readonly id: number;
  readonly balance: number;
}
interface Bank {
  readonly all: Account[];
  latest?: Account;
}

function bank(credit: (bank: Bank, latest: Account) => void): AnyMachine {
  return machineOf<Bank>(
    () => ({ all: [] }),
    { encode: (state) => state, decode: (data: Bank) => data },
    (state, id) => {
      state.latest = { id, balance: 0 };
      state.all.push(state.latest);
    },
    (state) => state.latest && credit(state, state.latest),
  );
}

interface Files {
  bytes: Uint8Array;
  readonly names: string[];
}

function files(name: (bytes: Uint8Array) => string): AnyMachine {
  return machineOf<Files>(
    () => ({ bytes: new Uint8Array(), names: [] }),
    {
      encode: ({ bytes, names }) => [[...bytes], names],
      decode: ([list, names]: [number[], string[]]) => ({ bytes: Uint8Array.from(list), names }),
    },
    (state, n) => Object.assign(state, { bytes: Buffer.from([n, 255]) }),
    (state) => state.names.push(name(state.bytes)),
  );
}

class Hidden {
  readonly #jobs: Jobs;
  lookups = 0;

  constructor(jobs: Jobs) {
    this.#jobs = jobs;
  }

  jobs(): Jobs {
    return this.#jobs;
  }
}

function hiddenQueue(next: (jobs: Jobs) => number): AnyMachine {
  return machineOf<Hidden>(
    () => new Hidden(new Map()),
    {
      encode: (state) => sorting.encode(state.jobs()),
      decode: (data) => new Hidden(sorting.decode(data)),
      contents: (x) => (x instanceof Hidden ? x.jobs() : undefined),
    },
    (state, n) => state.jobs().set(n, true),
    (state) => {
      state.lookups += 1;
      return state.jobs().delete(next(state.jobs()));
    },
  );
}

const WRONG: [string, AnyMachine][] = [
  ['the order of a Map', queue(oldest)],
  ['the order of a Map in a private field', hiddenQueue(oldest)],
  [
    'an object that the state refers to twice',
    bank((_, latest) => void Object.assign(latest, { balance: latest.balance + 1 })),
  ],
  ['a Buffer', files((bytes) => (bytes as Buffer).toString('hex'))],
  ['a method that only a Buffer has', files((bytes) => `${(bytes as Buffer).readUInt16BE()}`)],
];

interface Task {
  retries?: number;
}

const CORRECT: [string, AnyMachine][] = [
  ['sorts a Map', queue(lowest)],
  ['sorts a private Map, and drops a cache', hiddenQueue(lowest)],
  [
    'splits a shared object',
    bank((state, latest) => {
      state.latest = { ...latest, balance: latest.balance + 1 };
      state.all.splice(-1, 1, state.latest);
    }),
  ],
  ['turns a Buffer into a Uint8Array', files((bytes) => Buffer.from(bytes).toString('hex'))],
  [
    'adds defaults',
    machineOf<Task[]>(
      () => [],
      { encode: (list) => list, decode: (list: Task[]) => list.map((x) => ({ retries: 0, ...x })) },
      (list) => list.push({}),
      (list) => Object.assign(list.at(-1) ?? {}, { retries: (list.at(-1)?.retries ?? 0) + 1 }),
    ),
  ],
];

/** Executes commands as a real server does. */
function run(machine: AnyMachine, list: readonly Command[]) {
  const { app, withInitial } = prepare(machine);
  let box = app.machine.init;
  for (const command of list) box = app.machine.execute(box, withInitial([null, command])).value;
  return { state: box.state, save: () => [...app.save(box)] };
}

/** The state after these commands, without any check or snapshot. */
function expected(machine: AnyMachine, list: readonly Command[]): unknown {
  const { encode, decode } = machine.codec?.state ?? expect.fail('no codec');
  let state = decode(structuredClone(encode(machine.initial)));
  for (const command of list) state = machine.apply(state, command, { time: 0 }).state;
  return encode(state);
}

type Cluster = TestCluster<unknown, Command, unknown>;

/** Restarts all members. They go on like real servers if they cannot save their state. */
function restartAll(cluster: Cluster): void {
  for (const name of NAMES) cluster.crash(name);
  for (const name of NAMES)
    Reflect.get(cluster.start(name), 'host').server.firstGroup.snapshots.onFailure = () => {};
}

/** Submits the commands in three parts, each followed by a snapshot and a restart. */
async function acrossRestarts(machine: AnyMachine, list: readonly Command[]) {
  const cluster: Cluster = createTestCluster(machine);
  const failures: unknown[] = [];
  restartAll(cluster);
  for (const [n, command] of list.entries()) {
    await cluster.member('a').submit(command);
    if ((n + 2) % (list.length / 3) !== 0) continue;
    for (const name of NAMES)
      await cluster
        .member(name)
        .snapshot()
        .catch((error) => failures.push(error.message));
    restartAll(cluster);
  }
  const read = (name: string) => cluster.member(name).read(machine.codec?.state?.encode as never);
  return { cluster, failures, states: await Promise.all(NAMES.map(read)) };
}

it.each(WRONG)(
  'no write is lost in a full restart if apply depends on %s, and the codec changes it',
  async (_, machine) => {
    const list = commands(90);
    const { cluster, failures, states } = await acrossRestarts(machine, list);
    expect(states).toEqual(Array(3).fill(expected(machine, list)));
    expect(failures).toEqual(Array(9).fill(expect.stringContaining(DEPENDS)));
    expect(cluster.member('b').status.snapshotFailure).toContain(DEPENDS);
    expect(run(machine, list).save).toThrow(DEPENDS);
  },
);

it.each(CORRECT)('a correct machine keeps its snapshots if its codec %s', async (_, machine) => {
  const { cluster, failures } = await acrossRestarts(machine, commands(90));
  expect(failures).toEqual([]);
  await cluster.settle();
});

it('a test cluster fails right after the first command that depends on a lost order', async () => {
  const cluster = createTestCluster(queue(oldest));
  for (const command of commands(3)) await cluster.member('a').submit(command);
  await expect(cluster.settle()).rejects.toThrow(DEPENDS);
});

it('servers save their state again once the codec keeps the order', async () => {
  const list = commands(30);
  const { cluster } = await acrossRestarts(queue(oldest), list);
  const corrected = queue(oldest, inOrder);
  restartAll(cluster.deploy(corrected));
  await cluster.member('a').snapshot();
  expect([...((await cluster.settle()) as Jobs)]).toEqual(expected(corrected, list));
});

it('a member stops if it loads a snapshot from before the first command that depends on a lost order', async () => {
  const cluster = createTestCluster(queue(oldest));
  for (const command of commands(2)) await cluster.member('a').submit(command);
  await cluster.member('c').snapshot();
  restartAll(cluster);
  await cluster.member('a').submit({ type: 'use', n: 0 });
  await cluster.advance(2000);
  expect(await answerOf(cluster.member('c'))).toBe('DivergenceError');
});

it('a lost order is found after hundreds of commands in which the queue had one item', () => {
  const single = commands(600).map(({ n }): Command => ({ type: n % 2 ? 'add' : 'use', n }));
  expect(run(queue(oldest), single).save).not.toThrow();
  expect(run(queue(oldest), [...single, ...commands(3)]).save).toThrow(DEPENDS);
});

it('a command is applied once if the copy shares a changeable object with the state', () => {
  const counter = { uses: 0 };
  const machine = machineOf<{ jobs: Jobs; counter: typeof counter }>(
    () => ({ jobs: new Map(), counter }),
    {
      encode: (state) => [sorting.encode(state.jobs), state.counter.uses],
      decode: ([rows, uses]: [[], number]) => ({
        jobs: new Map(rows),
        counter: Object.assign(counter, { uses }),
      }),
    },
    (state, n) => state.jobs.set(n, true),
    (state) => ++state.counter.uses,
  );
  expect(run(machine, commands(30)).save).not.toThrow();
  expect(counter.uses).toBe(10);
});

it.each<[string, AnyMachine]>([
  ['the codec changes nothing', queue(oldest, inOrder)],
  ['checksums are off', { ...queue(oldest), digests: false }],
])('a command is applied once if %s', (_, machine) => {
  const apply = vi.fn(machine.apply);
  run({ ...machine, apply }, commands(30));
  expect(apply).toHaveBeenCalledTimes(30);
});

it('a large state is not encoded for a second call of apply', () => {
  const encode = vi.fn(sorting.encode);
  const initial: Jobs = new Map(commands(2000).map(({ n }) => [-n, true]));
  const machine = { ...queue(lowest, { ...sorting, encode }), initial };
  run(machine, []);
  const atStart = encode.mock.calls.length;
  run(machine, commands(300));
  expect(encode).toHaveBeenCalledTimes(2 * atStart);
});
