/** A snapshot restores the order, the sharing and the buffers that its codec changes. */
import { expect, it } from 'vitest';
import {
  type Codec,
  createTestCluster,
  type TestCluster,
} from '../../../../src/node/library/index.ts';
import type { Machine } from '../../../../src/node/library/machine.ts';
import { prepare } from '../../../../src/node/library/prepare.ts';
import { NAMES } from './changes.ts';

type AnyMachine = Machine<unknown, Command>;
interface Command {
  readonly type: 'add' | 'use';
  readonly n: number;
}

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

function queue(next: (jobs: Jobs) => number, codec: Codec<Jobs> = sorting): AnyMachine {
  const add = (jobs: Jobs, n: number) => jobs.set(n, true);
  return machineOf<Jobs>(
    () => new Map(),
    codec,
    add,
    (jobs) => [next(jobs), jobs.delete(next(jobs))],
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

interface Task {
  retries?: number;
}

const LOSING: [string, AnyMachine][] = [
  ['the order of a Map', queue(oldest)],
  ['the order of a Map in a private field', hiddenQueue(oldest)],
  [
    'an object that the state refers to twice',
    bank((_, latest) => void Object.assign(latest, { balance: latest.balance + 1 })),
  ],
  ['a Buffer', files((bytes) => (bytes as Buffer).toString('hex'))],
  ['a method that only a Buffer has', files((bytes) => `${(bytes as Buffer).readUInt16BE()}`)],
  [
    'a missing property',
    machineOf<Task[]>(
      () => [],
      { encode: (list) => list, decode: (list: Task[]) => list.map((x) => ({ retries: 3, ...x })) },
      (list) => list.push({}),
      (list) => list.push({ retries: list.filter((x) => x.retries === undefined).length }),
    ),
  ],
];

/** The results of these commands, without any snapshot. */
function expected(machine: AnyMachine, list: readonly Command[]): unknown[] {
  const { encode, decode } = machine.codec?.state ?? expect.fail('no codec');
  const state = decode(structuredClone(encode(machine.initial)));
  const results = list.map((command) => machine.apply(state, command, { time: 0 }).result);
  return [...results, encode(state)];
}

type Cluster = TestCluster<unknown, Command, unknown>;

async function saveAndRestart(cluster: Cluster): Promise<void> {
  for (const name of NAMES) await cluster.member(name).snapshot();
  for (const name of NAMES) cluster.crash(name);
  for (const name of NAMES) cluster.start(name);
}

it.each(LOSING)(
  'no write is lost in a full restart if apply depends on %s, and the codec changes it',
  async (_, machine) => {
    const list = commands(30);
    const cluster: Cluster = createTestCluster(machine);
    const results: unknown[] = [];
    for (const [n, command] of list.entries()) {
      results.push(await cluster.member('a').submit(command));
      // The first snapshot comes before any command has depended on the layout.
      if (n % 9 === 1) await saveAndRestart(cluster);
    }
    const last = machine.codec?.state?.encode(await cluster.settle());
    expect([...results, last]).toEqual(expected(machine, list));
  },
);

async function withJobs(machine: AnyMachine, numbers: readonly number[]): Promise<Cluster> {
  const cluster: Cluster = createTestCluster(machine);
  await Promise.all(numbers.map((n) => cluster.member('a').submit({ type: 'add', n })));
  return cluster;
}

const orderIn = async (cluster: Cluster) => [...((await cluster.settle()) as Jobs).keys()];

it('a large state keeps its order', async () => {
  const numbers = commands(3000).map(({ n }) => n);
  const cluster = await withJobs(queue(oldest), numbers);
  await saveAndRestart(cluster);
  expect(await orderIn(cluster)).toEqual(numbers);
});

it('a snapshot keeps its order if decode later returns another one', async () => {
  const cluster = await withJobs(queue(oldest), [2, 3, 1]);
  const reversing = { ...sorting, decode: (rows: []): Jobs => new Map(rows.toReversed()) };
  await saveAndRestart(cluster.deploy(queue(oldest, reversing)));
  expect(await orderIn(cluster)).toEqual([2, 3, 1]);
});

it('a migration to another codec keeps the order', async () => {
  const previous = queue(oldest);
  const cluster = await withJobs(previous, [2, 3, 1]);
  await saveAndRestart(cluster.deploy({ ...queue(oldest, inOrder), version: 2, previous }));
  await cluster.advance(3000);
  expect(cluster.member('a').version).toBe(2);
  expect(await orderIn(cluster)).toEqual([2, 3, 1]);
});

it('a migration in a log of 0.6.0 replays with the order that the codec gives', () => {
  const { app } = prepare({ ...queue(oldest, inOrder), version: 2, previous: queue(oldest) });
  const adds = [2, 3, 1].map((n) => ({ type: 'add', n }));
  const before = app.machine.execute(app.machine.init, ['[]', ...adds]).value;
  const after = app.machine.execute(before, [{ version: 2, initial: null, floor: 2 }]).value;
  expect([...(after.state as Jobs).keys()]).toEqual([1, 2, 3]);
});

it('an object that the initial state refers to twice stays one object', async () => {
  const latest = { id: 1, balance: 0 };
  const machine = bank((_, account) => void Object.assign(account, { balance: 5 }));
  const cluster: Cluster = createTestCluster({ ...machine, initial: { all: [latest], latest } });
  await cluster.member('a').submit({ type: 'use', n: 0 });
  expect(await cluster.settle()).toMatchObject({ all: [{ balance: 5 }] });
  expect(latest.balance).toBe(0);
});

it('the initial state keeps the defaults of decode', async () => {
  const decode = (task: Task) => ({ retries: 3, ...task });
  const machine = machineOf<Task>(
    () => ({}),
    { encode: (task) => task, decode },
    () => {},
    (task) => task.retries,
  );
  expect(await createTestCluster(machine).member('a').submit({ type: 'use', n: 0 })).toBe(3);
});
