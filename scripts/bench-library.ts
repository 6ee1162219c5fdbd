/**
 * `npm run bench library` compares `replicate` with SET on the store, with the same keys and load.
 * `--write` updates the table in docs/reference/benchmarks.md. It needs Linux.
 */
import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { commitText, machineText } from './bench/process.ts';
import { median } from './bench/runs.ts';
import { megabytes, publish } from './bench/tables.ts';
import { connected, type Load, pairsOf, respClient, run } from './cluster-bench/load.ts';
import type { Order, Setup } from './cluster-bench/member.ts';
import { SERVERS, Servers } from './cluster-bench/nodes.ts';
import { askMember, freePorts, stopped } from './cluster-bench/systems.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const NAMES = ['a', 'b', 'c'];
/** Multiples of three, so that every node has the same number. */
const CLIENTS = [3, 51];
const LOAD = { operation: 'put', warmUpSeconds: 0.25, valueLength: 100 } as const;

interface Cluster {
  /** Writes every key of the load. @throws Error unless the cluster then contains them all */
  fill(load: Load): Promise<void>;
  /** Commands a second. */
  rate(load: Load): Promise<number>;
  /** The peak memory of each process, in bytes. */
  peaks(): Promise<readonly number[]>;
  stop(): Promise<unknown>;
}

async function store(folder: string): Promise<Cluster> {
  const nodes = new Servers(folder, 'raft', await freePorts(30));
  for (const server of SERVERS) nodes.start(server);
  return {
    fill: async (load) => {
      while ((await nodes.ask(0, '/ready')) === undefined) await sleep(100);
      const client = await connected(nodes.respPort(0));
      for (const pairs of pairsOf(load, 1000)) await client.ask('MSET', ...pairs.flat());
      assert.deepEqual(await client.ask('DBSIZE'), { type: 'integer', value: load.keys });
      client.close();
    },
    rate: async (load) =>
      (await run(load, (n) => respClient(nodes.respPort(n % SERVERS.length)), SERVERS.length)).rate,
    peaks: async () => SERVERS.map((server) => nodes.memory(server, 'VmHWM')),
    stop: () => nodes.close(),
  };
}

const ask = askMember<Order, number>;

async function library(folder: string, state: Setup['state']): Promise<Cluster> {
  const first = await freePorts(NAMES.length);
  const members = Object.fromEntries(NAMES.map((name, n) => [name, `127.0.0.1:${first + n}`]));
  const children = NAMES.map((name) => {
    const setup: Setup = { state, name, members, data: join(folder, name) };
    return fork(join(root, 'scripts/cluster-bench/member.ts'), [JSON.stringify(setup)]);
  });
  await Promise.all(children.map((child) => ask(child)));
  return {
    fill: async (load) =>
      assert.equal(await ask(children[0] ?? assert.fail(), { type: 'fill', load }), load.keys),
    rate: async (load) => {
      const clients = load.clients / NAMES.length;
      const rates = children.map((child, n) =>
        ask(child, { type: 'rate', load: { ...load, clients, firstClient: n * clients } }),
      );
      return (await Promise.all(rates)).reduce((sum, rate) => sum + rate);
    },
    peaks: () => Promise.all(children.map((child) => ask(child, { type: 'peak' }))),
    stop: () => Promise.all(children.map(stopped)),
  };
}

interface Contender {
  readonly name: string;
  start(folder: string): Promise<Cluster>;
}

const STORE: Contender = { name: 'store, `SET`', start: store };
const SORTED: Contender = {
  name: 'library, `SortedMap`',
  start: (folder) => library(folder, 'sorted'),
};
const PLAIN: Contender = {
  name: 'library, one plain object',
  start: (folder) => library(folder, 'plain'),
};

interface Plan {
  readonly keys: number;
  readonly clients: readonly number[];
  readonly rounds: number;
  readonly seconds: number;
}

interface Row {
  readonly name: string;
  readonly keys: number;
  /** The median rate for each number of clients. */
  readonly rates: readonly number[];
  readonly peak: number;
}

/**
 * Fills a cluster for each contender, and then loads the clusters in turns. The order changes
 * between rounds.
 */
async function measure(
  contenders: readonly Contender[],
  { keys, clients, rounds, seconds }: Plan,
): Promise<readonly Row[]> {
  const scratch = mkdtempSync(join(tmpdir(), 'lockstep-bench-library-'));
  const warmUp: Load = { ...LOAD, keys, clients: Math.max(...clients), seconds: 3 };
  const all: {
    readonly name: string;
    readonly cluster: Cluster;
    readonly rates: readonly number[][];
  }[] = [];
  try {
    for (const { name, start } of contenders) {
      const cluster = await start(mkdtempSync(join(scratch, 'data-')));
      all.push({ name, cluster, rates: clients.map(() => []) });
      await cluster.fill(warmUp);
      await cluster.rate(warmUp);
    }
    for (let round = 0; round < rounds; round++) {
      for (const { name, cluster, rates } of round % 2 === 0 ? all : all.toReversed()) {
        for (const [n, count] of clients.entries())
          rates[n]?.push(await cluster.rate({ ...warmUp, clients: count, seconds }));
        console.error(
          `${round + 1}/${rounds} ${name}, ${keys} keys: ${rates.map((one) => one.at(-1)?.toFixed(0)).join(' and ')} per second`,
        );
      }
    }
    return await Promise.all(
      all.map(async ({ name, cluster, rates }) => ({
        name,
        keys,
        rates: rates.map(median),
        peak: Math.max(...(await cluster.peaks())),
      })),
    );
  } finally {
    await Promise.all(all.map(({ cluster }) => cluster.stop()));
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** The ratios refer to the first row. */
function table(rows: readonly Row[]): readonly string[] {
  const whole = (x: number): string => Math.round(x).toLocaleString('en-US');
  const cell = (rate: number | undefined, n: number): string =>
    rate === undefined
      ? 'not measured'
      : `${rate < 10 ? rate.toFixed(1) : whole(rate)} (${(rate / (rows[0]?.rates[n] ?? Number.NaN)).toFixed(2)}x)`;
  return [
    `| commands per second (ratio to the first row) | keys | ${CLIENTS.map((count) => `${count} clients`).join(' | ')} | peak memory of a process |`,
    `|---|${'---:|'.repeat(CLIENTS.length + 2)}`,
    ...rows.map(
      ({ name, keys, rates, peak }) =>
        `| ${name} | ${whole(keys)} | ${CLIENTS.map((_, n) => cell(rates[n], n)).join(' | ')} | ${megabytes(peak)} MB |`,
    ),
  ];
}

const { values } = parseArgs({
  options: {
    keys: { type: 'string', default: '100000' },
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '2' },
    write: { type: 'boolean', default: false },
  },
});
const keys = Number(values.keys);
const rounds = Number(values.rounds);
const seconds = Number(values.seconds);
if (![keys, rounds, seconds].every((n) => Number.isInteger(n) && n > 0))
  throw new Error('--keys, --rounds and --seconds take positive whole numbers');
const plan: Plan = { keys, rounds, seconds, clients: CLIENTS };
const rows = [
  ...(await measure([STORE, SORTED], plan)),
  ...(await measure([SORTED], { ...plan, keys: 10 * keys })),
  // With more clients or shorter rounds, one command would take about as long as a round.
  ...(await measure([PLAIN], {
    keys,
    clients: CLIENTS.slice(0, 1),
    rounds: 1,
    seconds: rounds * seconds,
  })),
];
const text = [
  `- ${machineText()}`,
  `- lockstep ${commitText()}, Node ${process.version}`,
  `- Each cluster is filled with values of ${LOAD.valueLength} bytes, and warmed up. Rates are medians of ${rounds} rounds of ${seconds} s, interleaved for the first two rows. The last row is one round of ${rounds * seconds} s.`,
  '',
  ...table(rows),
].join('\n');
publish(text, values.write, 'bench library');
