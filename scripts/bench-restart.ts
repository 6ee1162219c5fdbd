/**
 * How long a server takes to serve again after very many small commands, and how long its folder is: `npm run bench-restart`. Where there are several
 * servers, one is away meanwhile: how long does it take to have everything?
 */
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { commitText, machineText } from './bench/process.ts';
import { median } from './bench/runs.ts';
import { Cluster } from './nemesis/cluster/cluster.ts';
import { RedisClient } from './nemesis/cluster/redis-client.ts';

const PROGRAM = fileURLToPath(new URL('../dist/conformance/cli/main.js', import.meta.url));
const KEYS = 40;
const CLIENTS = 50;
/** So many commands a client sends before it waits for their answers. */
const PIPELINE = 200;

/** Is a read answered with a value, or with none? */
async function reads(port: number): Promise<boolean> {
  const client = await RedisClient.open(port);
  const reply = await client?.ask('GET', 'key:1');
  client?.close();
  return reply !== undefined && reply.type !== 'error';
}

async function untilItReads(port: number): Promise<void> {
  while (!(await reads(port))) await sleep(5);
}

const OK = '+OK\r\n';

/** One client sends so many commands. @throws Error where one fails */
async function write(port: number, commands: number): Promise<void> {
  const socket = connect({ port, host: '127.0.0.1', noDelay: true }).setEncoding('latin1');
  let [sent, waiting] = [0, 0];
  const send = (): void => {
    const count = Math.min(PIPELINE, commands - sent);
    const all = Array.from({ length: count }, (_, n) => `SET key:${(sent + n) % KEYS} ${sent + n}\r\n`);
    sent += count;
    waiting = count * OK.length;
    if (count > 0) socket.write(all.join(''));
    else socket.end();
  };
  send();
  for await (const text of socket) {
    if (!/^[+OK\r\n]*$/.test(text)) throw new Error(`a write was answered with ${text}`);
    waiting -= text.length;
    if (waiting === 0) send();
  }
  if (waiting > 0) throw new Error('a connection ended before all was written');
}

/** Kills a server and starts it again. @returns seconds until it answers a read */
async function restarted(cluster: Cluster, server: number): Promise<number> {
  await cluster.end(server);
  const began = performance.now();
  cluster.start(server);
  await untilItReads(cluster.respPort(server));
  return (performance.now() - began) / 1000;
}

/** Up to where a server has applied the log; 0 where it does not say. */
async function appliedBy(cluster: Cluster, server: number): Promise<number> {
  return Number(/applied=(\d+)/.exec((await cluster.view(server)) ?? '')?.[1] ?? 0);
}

/** Starts a server that was away. @returns seconds until it has applied what the leader had by then */
async function caughtUp(cluster: Cluster, server: number, leader: number): Promise<number> {
  const wanted = await appliedBy(cluster, leader);
  const began = performance.now();
  cluster.start(server);
  while ((await appliedBy(cluster, server)) < wanted) await sleep(20);
  return (performance.now() - began) / 1000;
}

async function measure(protocol: string, nodes: number, commands: number, port: number): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-bench-restart-'));
  const died = (server: string, how: string): void => console.error(`${server} ended: ${how}`);
  const args = { node: [], command: [] };
  const cluster = new Cluster({ program: PROGRAM, protocol, folder, port, nodes, spares: 0, args: () => args, traces: false, died });
  try {
    await cluster.links.listen();
    for (const server of cluster.servers) cluster.start(server);
    for (const server of cluster.servers) await untilItReads(cluster.respPort(server));
    const leader = (await cluster.leader()) ?? 0;
    const away = nodes > 2 ? cluster.servers.findLast((server) => server !== leader) : undefined;
    if (away !== undefined) await cluster.end(away);
    const began = performance.now();
    await Promise.all(Array.from({ length: CLIENTS }, () => write(cluster.respPort(leader), Math.ceil(commands / CLIENTS))));
    const seconds = (performance.now() - began) / 1000;
    const back = away === undefined ? '-' : (await caughtUp(cluster, away, leader)).toFixed(1);
    const times: number[] = [];
    const sizes: number[] = [];
    for (const server of cluster.servers) {
      const data = cluster.dataOf(server);
      sizes.push(readdirSync(data).reduce((sum, file) => sum + statSync(join(data, file)).size, 0) / 1e6);
      times.push(await restarted(cluster, server));
    }
    const figures = [commands / seconds, median(times), Math.max(...times), Math.max(...sizes)];
    return `| ${[protocol, nodes, commands, ...figures.map((x, n) => x.toFixed(n === 1 || n === 2 ? 1 : 0)), back].join(' | ')} |`;
  } finally {
    await cluster.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

const { values } = parseArgs({
  options: {
    protocols: { type: 'string', default: 'raft,pull-raft,multi-paxos' },
    servers: { type: 'string', default: '3' },
    commands: { type: 'string', default: '10000000' },
    port: { type: 'string', default: '24000' },
  },
});
console.log(`${machineText()}; lockstep ${commitText()}, Node ${process.version}\n`);
console.log(
  '| protocol | servers | commands | a second | restart, s: median | longest | largest folder, MB | back after being away, s |\n|---|---:|---:|---:|---:|---:|---:|---:|',
);
for (const protocol of values.protocols.split(','))
  console.log(await measure(protocol, Number(values.servers), Number(values.commands), Number(values.port)));
