/** The checksums, the test cluster and the simulator judge the same codecs. */
import { Map as ImmutableMap } from 'immutable';
import { expect, it } from 'vitest';
import { simulate } from '../../../../conformance/clusters/simulation/run.ts';
import type { UserMachine } from '../../../../conformance/clusters/simulation/user-machine.ts';
import { createTestCluster } from '../../../../src/node/library/index.ts';
import type { Codec, Machine } from '../../../../src/node/library/machine.ts';
import { randomOf } from '../../../../src/replica/random.ts';
import { restart } from '../../../src/node/library/changes.ts';

interface Job {
  readonly id: number;
  readonly retries?: number;
}
type Jobs = ReadonlyMap<number, Job>;
interface Command {
  readonly id: number;
  readonly kind: 'add' | 'retry' | 'remove';
}
type AnyMachine = Machine<unknown, unknown>;

function command(random: () => number): Command {
  const id = Math.floor(random() * 12);
  const choice = random();
  if (choice < 0.2) return { id, kind: 'remove' };
  return { id, kind: choice < 0.5 ? 'add' : 'retry' };
}

function applied(jobs: Jobs, { id, kind }: Command): Jobs {
  if (kind === 'remove') return new Map([...jobs].filter(([key]) => key !== id));
  const retries = (jobs.get(id)?.retries ?? 0) + 1;
  return new Map(jobs).set(id, kind === 'add' ? { id } : { id, retries });
}

const byId = (list: readonly Job[]): Jobs => new Map(list.map((job) => [job.id, job]));
const filled = (job: Job): Job => ({ retries: 0, ...job });
const listed = (jobs: Jobs): readonly Job[] => [...jobs.values()];

function jobsWith(state: Codec<Jobs>): AnyMachine {
  const machine: Machine<Jobs, Command> = {
    initial: new Map(),
    apply: (jobs, next) => ({ state: applied(jobs, next) }),
    codec: { state },
  };
  return machine as AnyMachine;
}

/** @param change the effect of `decode` on the list of jobs */
function decoding(change: (list: readonly Job[]) => readonly Job[]): AnyMachine {
  return jobsWith({ encode: listed, decode: (list: Job[]) => byId(change(list)) });
}

class Queue {
  readonly #list: readonly Job[];

  constructor(list: readonly Job[]) {
    this.#list = list;
  }

  list(): readonly Job[] {
    return this.#list;
  }
}

/** Like `decoding`, with the jobs in a private field. */
function hiding(change: (list: readonly Job[]) => readonly Job[]): AnyMachine {
  const machine: Machine<Queue, Command> = {
    initial: new Queue([]),
    apply: (queue, next) => ({ state: new Queue(listed(applied(byId(queue.list()), next))) }),
    codec: {
      state: {
        encode: (queue) => queue.list(),
        decode: (list: Job[]) => new Queue(change(list)),
        contents: (x) => (x instanceof Queue ? x.list() : undefined),
      },
    },
  };
  return machine as AnyMachine;
}

const tuples = jobsWith({
  encode: (jobs) => listed(jobs).map(({ id, retries }) => [id, retries ?? null]),
  decode: (rows: [number, number | null][]) =>
    byId(rows.map(([id, retries]) => ({ id, retries: retries ?? 0 }))),
});

/** The order of this map depends on its history, which a snapshot does not keep. */
const persistent: Machine<ImmutableMap<number, number>, Command> = {
  initial: ImmutableMap(),
  apply: (jobs, { id }) => {
    // A map that has once had nine keys is ordered by their hashes, even after it has shrunk.
    const grown = ImmutableMap([...Array(9).keys()].map((key) => [key, 0] as const));
    const base = jobs.isEmpty() ? grown.deleteAll([0, 1, 2, 3, 4, 5, 6, 7]) : jobs;
    return { state: base.delete(id % 4).set(id % 4, id) };
  },
  codec: {
    state: {
      encode: (jobs) => [...jobs],
      decode: (rows: [number, number][]) => ImmutableMap(rows),
    },
  },
};

/** Returns a job as the result of each command. */
function answering(decode: (job: Job) => Job): AnyMachine {
  const machine: Machine<number, Command> = {
    initial: 0,
    apply: (count, { id }) => ({ state: count + 1, result: { id } }),
    codec: { result: { encode: (job) => job, decode } },
  };
  return machine as AnyMachine;
}

/** The rarest of these faults shows in about half of all seeds. */
const SEEDS = 10;

/** Returns the first violated property, if there is one. */
async function simulatorVerdict(machine: AnyMachine): Promise<string | undefined> {
  const user: UserMachine = { machine, command };
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { violation } = await simulate({
      protocol: 'raft',
      nodes: 3,
      groups: 1,
      steps: 400,
      seed,
      mix: { machine: user, operations: ['export', 'restore'] },
    });
    if (violation !== undefined) return violation.property;
  }
  return undefined;
}

/** Only member a loads a snapshot. */
async function afterSnapshot(machine: AnyMachine) {
  const cluster = createTestCluster(machine);
  const { next } = randomOf(1, 'commands');
  for (let n = 0; n < 20; n++) await cluster.member('a').submit(command(next));
  await cluster.member('a').snapshot();
  await cluster.advance(500);
  restart(cluster, 'a');
  await cluster.member('b').submit({ id: 99, kind: 'retry' });
  await cluster.advance(1000);
  return cluster;
}

/** The other two checks run without checksums, which could find a loss in their place. */
async function verdicts(machine: AnyMachine) {
  const alone = { ...machine, digests: false };
  const failureOf = (run: Promise<unknown>) =>
    run.then(
      () => undefined,
      (error) => error.message,
    );
  return {
    digests: await failureOf(afterSnapshot(machine).then((cluster) => cluster.member('a').read())),
    testCluster: await failureOf(afterSnapshot(alone).then((cluster) => cluster.settle())),
    simulator: await simulatorVerdict(alone),
  };
}

it.each([
  ['adds a default', decoding((list) => list.map(filled))],
  ['adds a default that it encodes in a tuple', tuples],
  ['adds a default inside a private field', hiding((list) => list.map(filled))],
  ['adds a default to results', answering(filled)],
  ['fills a map in another order', decoding((list) => list.toReversed())],
  ['rebuilds a persistent map', persistent as AnyMachine],
])(
  'the checksums, the test cluster and the simulator accept a codec that %s',
  async (_, machine) => {
    expect(await verdicts(machine)).toEqual({});
  },
);

const reset = (job: Job): Job => ({ ...job, retries: 0 });

it.each([
  ['overwrites a value with its default', decoding((list) => list.map(reset))],
  ['drops a property', decoding((list) => list.map(({ id }) => ({ id })))],
  ['drops an item', decoding((list) => list.slice(0, 2))],
  ['drops an item while it adds defaults', decoding((list) => list.slice(0, 2).map(filled))],
  [
    'changes the type of a value',
    decoding((list) => list.map((job) => ({ ...job, retries: String(job.retries) as never }))),
  ],
  [
    'leaves out a property and fills it in',
    jobsWith({
      encode: (jobs) => [...jobs.keys()],
      decode: (ids: number[]) => byId(ids.map((id) => filled({ id }))),
    }),
  ],
  ['overwrites a value in a private field', hiding((list) => list.map(reset))],
  ['drops an item in a private field', hiding((list) => list.slice(0, 2).map(filled))],
  ['reverses a list in a private field', hiding((list) => list.toReversed())],
])(
  'the checksums, the test cluster and the simulator report a codec that %s',
  async (_, machine) => {
    const lost = expect.stringContaining('is different after encode and decode');
    expect(await verdicts(machine)).toEqual({
      digests: lost,
      testCluster: lost,
      simulator: 'CodecRestores',
    });
  },
);

it('snapshots keep an apply() right that treats a default unlike a missing property', async () => {
  const machine = decoding((list) => list.map(filled));
  const apply: AnyMachine['apply'] = (jobs, next) => {
    const missing = listed(jobs as Jobs).filter(({ retries }) => retries === undefined);
    return {
      state: new Map(applied(jobs as Jobs, next as Command)).set(-1, {
        id: -1,
        retries: missing.length,
      }),
    };
  };
  expect(await simulatorVerdict({ ...machine, apply, digests: false })).toBeUndefined();
});
