import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { tryPort } from '../../conformance/clusters/local/nodes.ts';
import { type Client, etcdClient, respClient } from './load.ts';

/**
 * Starts the measured clusters, and runs the third-party load generators redis-benchmark and
 * `etcdctl check perf`. Both generators are cheap, whereas load.ts spends more on an etcd client
 * than on a Redis client.
 */

/**
 * The clients, key bytes and value bytes of `etcdctl check perf --load l`. All systems get this
 * load.
 */
export const TOOL_LOAD = { clients: 500, key: 276, value: 1024 } as const;

/** The number of writes per redis-benchmark process. */
const WRITES = 50_000;

/** Runs a program. @throws Error where it cannot be started */
async function output(program: string, args: readonly string[]): Promise<string> {
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'ignore'] });
  const [said] = await Promise.all([text(child.stdout), once(child, 'close')]);
  return said;
}

/**
 * Extracts a number from a program's output.
 * @throws Error with the end of the output if there is none
 */
function numberIn(said: string, pattern: RegExp, program: string): number {
  const found = Number(pattern.exec(said)?.[1]);
  if (!Number.isFinite(found))
    throw new Error(`${program} said no rate, but: ${said.trim().slice(-500)}`);
  return found;
}

/** Runs one redis-benchmark per node in parallel. @returns the total writes per second */
export async function redisBenchmark(ports: readonly number[]): Promise<number> {
  const clients = String(Math.ceil(TOOL_LOAD.clients / ports.length));
  // Twelve digits take the place of __rand_int__.
  const key = `${'k'.repeat(TOOL_LOAD.key - 12)}__rand_int__`;
  const load = [
    '-c',
    clients,
    '-n',
    String(WRITES),
    '-r',
    '1000000000',
    '--csv',
    'SET',
    key,
    'x'.repeat(TOOL_LOAD.value),
  ];
  const all = await Promise.all(
    ports.map((port) => output('redis-benchmark', ['-p', String(port), ...load])),
  );
  return all
    .map((said) => numberIn(said, /^"SET[^"]*","([\d.]+)"/m, 'redis-benchmark'))
    .reduce((a, b) => a + b, 0);
}

/** etcd's own measurement: it takes a minute. @returns writes a second */
export async function etcdCheckPerf(ports: readonly number[]): Promise<number> {
  const endpoints = ports.map((port) => `127.0.0.1:${port}`).join(',');
  const said = await output('etcdctl', ['--endpoints', endpoints, 'check', 'perf', '--load', 'l']);
  return numberIn(said, /Throughput (?:is|too low:) (\d+) writes/, 'etcdctl');
}

/** Each measurement starts three local nodes of Lockstep or etcd on an empty disk. */

const NODES = 3;
const START_MS = 60_000;

export interface Running {
  /** Creates the n-th client. Clients are spread over the nodes. */
  connect(n: number): Promise<Client>;
  /** The port of each node for clients. */
  readonly ports: readonly number[];
  stop(): Promise<unknown>;
}

export interface System {
  readonly name: string;
  /**
   * Writes per second, as measured by the third-party load generator.
   * @throws Error if it is not installed
   */
  toolRate(ports: readonly number[]): Promise<number>;
  /** @param data an empty folder */
  start(data: string): Promise<Running>;
}

/** Finds `count` consecutive free ports, and returns the first. */
export async function freePorts(count: number): Promise<number> {
  for (let first = 20_000; first < 60_000; first += 97) {
    const ports = await Promise.all(Array.from({ length: count }, (_, n) => tryPort(first + n)));
    if (!ports.includes(undefined)) return first;
  }
  throw new Error(`there are no ${count} free ports in a row`);
}

/**
 * Sends an order, if there is one, and waits for the member's next message.
 * @throws Error if the member ends first
 */
export function askMember<Order extends object, Answer>(
  child: ChildProcess,
  order?: Order,
): Promise<Answer> {
  if (order !== undefined) child.send(order);
  return new Promise((resolve, reject) => {
    const ended = (code: number | null): void =>
      reject(new Error(`the member ${child.spawnargs.at(-1)} ended with ${code}`));
    child.once('exit', ended).once('message', (answer: Answer) => {
      child.off('exit', ended);
      resolve(answer);
    });
  });
}

export async function stopped(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  child.kill('SIGTERM');
  await once(child, 'exit');
}

/**
 * Waits until each node acknowledges a write.
 * @throws Error after a minute or if a node exits, and then stops all nodes
 */
async function serving(
  name: string,
  children: readonly ChildProcess[],
  first: number,
  clientOf: (port: number) => Promise<Client>,
  said = (): string => '',
): Promise<Running> {
  const connect = (n: number): Promise<Client> => clientOf(first + (n % NODES));
  const end = Date.now() + START_MS;
  const fail = (why: string): never => {
    for (const child of children) child.kill('SIGTERM');
    throw new Error(`${name} ${why}\n${said()}`.trim());
  };
  for (let n = 0; n < NODES; ) {
    const dead = children.find((child) => child.exitCode !== null);
    if (dead !== undefined) fail(`ended with ${dead.exitCode}: ${dead.spawnargs.join(' ')}`);
    if (Date.now() > end) fail(`did not serve within ${START_MS / 1000} s`);
    try {
      const client = await connect(n);
      await client.put('ready', 'yes').finally(() => client.close());
      n += 1;
    } catch {
      await sleep(100);
    }
  }
  return {
    connect,
    ports: [first, first + 1, first + 2],
    stop: () => Promise.all(children.map(stopped)),
  };
}

/** The suffix of a protocol name that turns on lease reads. */
const LEASES = '+leases';

/** A cluster of ours. @param bin the built command @param called `raft`, or `raft+leases` */
export function lockstep(bin: string, called: string): System {
  const name = `lockstep ${called}`;
  const protocol = called.replace(LEASES, '');
  const reads = called.endsWith(LEASES) ? ['--lease-reads'] : [];
  return {
    name,
    toolRate: redisBenchmark,
    start: async (data) => {
      const first = await freePorts(NODES);
      const args = [
        bin,
        'cluster',
        '--nodes',
        `${NODES}`,
        '--protocol',
        protocol,
        '--data',
        data,
        '--resp-port',
        `${first}`,
        ...reads,
      ];
      const child = spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'pipe'] });
      let said = '';
      child.stderr.on('data', (text: Buffer) => {
        said = `${said}${text}`.slice(-2000);
      });
      return serving(name, [child], first, respClient, () => said);
    },
  };
}

/** The version of etcd, or `undefined` if it is not installed. */
export function etcdVersion(program: string): string | undefined {
  const { stdout, status } = spawnSync(program, ['--version'], { encoding: 'utf8' });
  return status === 0 ? stdout.split('\n')[0]?.replace('Version: ', '') : undefined;
}

/**
 * A cluster of etcd, with its defaults: every write is on the disk of a majority before it is
 * acknowledged.
 */
export function etcd(program: string): System {
  return {
    name: 'etcd',
    toolRate: etcdCheckPerf,
    start: async (data) => {
      const first = await freePorts(2 * NODES);
      const peer = (n: number): string => `http://127.0.0.1:${first + NODES + n}`;
      const all = Array.from({ length: NODES }, (_, n) => `e${n}=${peer(n)}`).join(',');
      const children = Array.from({ length: NODES }, (_, n) => {
        const own = `http://127.0.0.1:${first + n}`;
        mkdirSync(join(data, `e${n}`), { mode: 0o700 });
        const urls = [
          '--listen-client-urls',
          own,
          '--advertise-client-urls',
          own,
          '--listen-peer-urls',
          peer(n),
          '--initial-advertise-peer-urls',
          peer(n),
        ];
        const cluster = [
          '--initial-cluster',
          all,
          '--initial-cluster-state',
          'new',
          '--log-level',
          'error',
        ];
        return spawn(
          program,
          ['--name', `e${n}`, '--data-dir', join(data, `e${n}`), ...urls, ...cluster],
          { stdio: 'ignore' },
        );
      });
      return serving('etcd', children, first, etcdClient);
    },
  };
}
