/**
 * Measures memory, disk space, restarts and catching up with a large data set:
 * `npm run bench restart`. docs/operating.md gives the method.
 */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { commitText, machineText, watchSteal } from './bench/process.ts';
import { keyOf } from './cluster-bench/load.ts';
import { SERVERS, Servers } from './cluster-bench/nodes.ts';
import { type DataSet, fill, Writers } from './cluster-bench/writers.ts';
import { until } from './until.ts';

type Figures = Readonly<Record<string, string | number>>;

/** Milliseconds to wait for the snapshots that a bulk load triggers. */
const SETTLE = 30_000;

const megabytes = (bytes: number): number => Math.round(bytes / 1e6);

const isReady = async (nodes: Servers, server: number): Promise<boolean> =>
  (await nodes.ask(server, '/ready')) !== undefined;

/**
 * Overwrites every key, and samples the largest memory and folder of any server. Then kills all
 * servers, and times the first read.
 */
async function size(nodes: Servers, data: DataSet): Promise<Figures> {
  let memory = 0;
  let disk = 0;
  const timer = setInterval(() => {
    memory = Math.max(memory, ...SERVERS.map((server) => nodes.memory(server)));
    disk = Math.max(disk, ...SERVERS.map((server) => nodes.disk(server)));
  }, 100).unref();
  await fill(nodes.respPort(await nodes.leader()), data);
  await until('all have caught up', () => isReady(nodes, 0));
  clearInterval(timer);
  await Promise.all(SERVERS.map((server) => nodes.stop(server, 'SIGKILL')));
  for (const server of SERVERS) nodes.start(server);
  const first = await until('a server reads', async () =>
    (await Promise.all(SERVERS.map((server) => nodes.reads(server)))).includes(true),
  );
  return {
    'peak memory, MB': megabytes(memory),
    'peak folder, MB': megabytes(disk),
    'first read after all were killed, s': first.toFixed(1),
  };
}

/**
 * The smallest bucket of the event loop's histogram that holds 99.9 percent of a server's samples,
 * in milliseconds.
 */
async function loopDelay(nodes: Servers, server: number): Promise<number> {
  const metrics = (await nodes.ask(server, '/metrics')) ?? '';
  const buckets = [
    ...metrics.matchAll(/^lockstep_event_loop_delay_seconds_bucket\{.*le="(.+)"\} (\d+)$/gm),
  ];
  const bound = buckets.find(
    ([, , count]) => Number(count) >= 0.999 * Number(buckets.at(-1)?.[2]),
  )?.[1];
  if (bound === undefined) throw new Error(`n${server} has no histogram of its event loop`);
  return bound === '+Inf' ? Number.POSITIVE_INFINITY : 1000 * Number(bound);
}

/**
 * Restarts the servers one by one as the manual says, during 500 writes a second. The leader comes
 * first.
 */
async function rolling(nodes: Servers, data: DataSet): Promise<Figures> {
  const writers = new Writers(nodes, data, 500);
  const leader = await nodes.leader();
  let start = 0;
  let ready = 0;
  await sleep(SETTLE);
  const steal = watchSteal();
  for (const server of SERVERS.map((n) => (leader + n) % SERVERS.length)) {
    await nodes.stop(server, 'SIGTERM');
    nodes.start(server);
    const serves = await until(`n${server} reads`, () => nodes.reads(server));
    start = Math.max(start, serves);
    ready = Math.max(
      ready,
      serves + (await until(`n${server} is ready`, () => isReady(nodes, server))),
    );
  }
  await sleep(10_000);
  const delay = Math.max(...(await Promise.all(SERVERS.map((server) => loopDelay(nodes, server)))));
  const memory = Math.max(...SERVERS.map((server) => nodes.memory(server)));
  const stolen = steal();
  const { longest, unknown } = await writers.stop();
  return {
    'lost writes': await writers.lost(0),
    'unknown outcomes': unknown,
    'longest write, ms': Math.round(longest),
    'longest start, s': start.toFixed(1),
    'longest wait for /ready, s': ready.toFixed(1),
    'event loop p99.9 at most, ms': delay,
    'memory, MB': megabytes(memory),
    'processor time taken by the host, %': Math.round(100 * stolen),
  };
}

/**
 * Kills a follower, overwrites every key, and starts the follower while the others take half of the
 * cluster's peak load.
 */
async function catchUp(nodes: Servers, data: DataSet): Promise<Figures> {
  await sleep(SETTLE);
  const unlimited = new Writers(nodes, data, Number.POSITIVE_INFINITY);
  await sleep(8000);
  const peak = (await unlimited.stop()).perSecond;
  const leader = await nodes.leader();
  const away = (leader + 1) % SERVERS.length;
  await nodes.stop(away, 'SIGKILL');
  await fill(nodes.respPort(leader), data);
  const others = SERVERS.filter((server) => server !== away);
  const writers = new Writers(nodes, data, peak / 2, others);
  nodes.start(away);
  const seconds = await until('the follower is ready', () => isReady(nodes, away));
  const { perSecond } = await writers.stop();
  return {
    'peak writes per second': Math.round(peak),
    'writes per second meanwhile': Math.round(perSecond),
    'follower ready after, s': seconds.toFixed(1),
    'lost writes meanwhile': await writers.lost(away),
  };
}

const PARTS: Readonly<Record<string, (nodes: Servers, data: DataSet) => Promise<Figures>>> = {
  size,
  rolling,
  'catch-up': catchUp,
};

const { values } = parseArgs({
  options: {
    protocols: { type: 'string', default: 'raft,pull-raft,multi-paxos' },
    parts: { type: 'string', default: Object.keys(PARTS).join(',') },
    keys: { type: 'string', default: '1000000' },
    value: { type: 'string', default: '100' },
    port: { type: 'string', default: '24000' },
  },
});
const data = { keys: Number(values.keys), valueLength: Number(values.value) };
const parts = values.parts.split(',').map((name) => {
  const part = PARTS[name];
  if (part === undefined)
    throw new Error(`there is no part ${name}: choose from ${Object.keys(PARTS).join(', ')}`);
  return part;
});

async function measure(protocol: string): Promise<Figures> {
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-bench-restart-'));
  const nodes = new Servers(folder, protocol, Number(values.port));
  let figures: Figures = {};
  try {
    for (const server of SERVERS) nodes.start(server);
    await until('the cluster is ready', () => isReady(nodes, 0));
    await fill(nodes.respPort(await nodes.leader()), data);
    for (const part of parts) {
      await until('the cluster is ready', () => isReady(nodes, 0));
      const found = await part(nodes, data);
      console.error(protocol, JSON.stringify(found));
      figures = { ...figures, ...found };
    }
    return figures;
  } finally {
    await nodes.close();
  }
}

const protocols = values.protocols.split(',');
const columns: Figures[] = [];
for (const protocol of protocols) columns.push(await measure(protocol));
const row = (cells: readonly unknown[]): string => `| ${cells.join(' | ')} |`;
console.log(`${machineText()}; lockstep ${commitText()}, Node ${process.version}`);
console.log(
  `${data.keys} keys, ${megabytes(data.keys * (keyOf(0).length + data.valueLength))} MB of keys and values\n`,
);
console.log(row(['', ...protocols]));
console.log(row(['---', ...protocols.map(() => '---:')]));
for (const name of Object.keys(columns[0] ?? {}))
  console.log(row([name, ...columns.map((figures) => figures[name])]));
