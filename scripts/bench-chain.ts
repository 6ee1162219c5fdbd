/**
 * Measures chained replication with five processes of `lockstep node`: `npm run bench-chain`. It fails unless a chain halves the primary's
 * traffic, and every acknowledged write survives when the middle of the chain is killed.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Ports } from '../conformance/clusters/local/nodes.ts';
import type { GroupStatus } from '../src/node/server/server.ts';
import { until } from './until.ts';

const PROGRAM = new URL('../dist/conformance/cli/main.js', import.meta.url);
const NAMES = ['a', 'b', 'c', 'd', 'e'];
const [WRITES, CLIENTS, VALUE_BYTES] = [1000, 20, 1000];

/** Is preloaded into each server, whose sockets are in a worker thread. It answers any message with the bytes sent, to clients too. */
const METER = `
  const threads = new BroadcastChannel('meter');
  const sockets = [];
  exports.channels = ['net.client.socket', 'net.server.socket'].map(require('node:diagnostics_channel').channel);
  for (const channel of exports.channels) channel.subscribe(({ socket }) => sockets.push(socket));
  process.on('message', () => threads.postMessage('ask'));
  threads.onmessage = ({ data }) => {
    if (data !== 'ask') process.send?.(data);
    else if (sockets.length > 0) threads.postMessage(sockets.reduce((sum, socket) => sum + socket.bytesWritten, 0));
  };`;

class Server {
  private readonly child: ChildProcess;
  private readonly url: string;

  constructor(options: readonly string[], httpPort: number | undefined, meter: string) {
    const execArgv = ['--require', meter];
    this.child = fork(PROGRAM, ['node', ...options, '--http-port', `${httpPort}`], { execArgv, stdio: 'ignore' });
    this.url = `http://127.0.0.1:${httpPort}`;
  }

  /** Returns the body of a successful response. */
  async ask(method: string, path: string, body?: object): Promise<string | undefined> {
    if (this.child.exitCode !== null) throw new Error(`the server at ${this.url} has ended with exit code ${this.child.exitCode}`);
    const json = body && { body: JSON.stringify(body), headers: { 'content-type': 'application/json' } };
    const response = await fetch(this.url + path, { method, ...json }).catch(() => undefined);
    const text = await response?.text();
    return response?.ok === true ? text : undefined;
  }

  async status(): Promise<Partial<GroupStatus>> {
    return JSON.parse((await this.ask('GET', '/status')) ?? '{"groups":[{}]}').groups[0];
  }

  async sentBytes(): Promise<number> {
    this.child.send('bytes');
    return Number((await once(this.child, 'message'))[0]);
  }

  async kill(): Promise<void> {
    if (this.child.kill('SIGKILL')) await once(this.child, 'exit');
  }
}

async function lead(leader: Server, name: string, servers: readonly Server[]): Promise<void> {
  await until(`${name} leads`, async () => {
    await Promise.all(servers.map((server) => server.ask('POST', '/leader', { server: name, group: 0 })));
    return (await leader.status()).role === 'leader';
  });
}

/** Returns the acknowledged writes, and the longest wait in milliseconds. */
async function write(server: Server, halfway?: () => Promise<void>): Promise<{ written: Map<string, string>; longest: number }> {
  const written = new Map<string, string>();
  let [started, longest] = [0, 0];
  const client = async (): Promise<void> => {
    while (started++ < WRITES) {
      if (started === WRITES / 2) await halfway?.();
      const [value, began] = [randomBytes(VALUE_BYTES / 2).toString('hex'), performance.now()];
      const path = `/kv/${value.slice(0, 16)}`;
      if ((await server.ask('PUT', path, { value })) === undefined) throw new Error('a write has failed');
      written.set(path, value);
      longest = Math.max(longest, Math.round(performance.now() - began));
    }
  };
  await Promise.all(Array.from({ length: CLIENTS }, client));
  return { written, longest };
}

/** Returns the bytes that the primary has sent. */
async function measure([a, b, c, d, e]: readonly Server[], isChained: boolean): Promise<number> {
  if (!(a && b && c && d && e)) throw new Error('five servers are needed');
  const followers = (): Promise<Partial<GroupStatus>[]> => Promise.all([b, c, d, e].map((server) => server.status()));
  const sources = async (): Promise<string> => (await followers()).map(({ syncSource = '-' }) => syncSource).join('');
  await lead(a, 'a', [b, c, d, e]);
  await until('the sources are chosen', async () => (await sources()) === (isChained ? 'abcd' : 'aaaa'));
  const before = await a.sentBytes();
  const first = await write(a);
  const { commit = 0 } = await a.status();
  await until('all have caught up', async () => (await followers()).every(({ applied = 0 }) => applied >= commit));
  const bytes = (await a.sentBytes()) - before;
  if (bytes < WRITES * VALUE_BYTES) throw new Error(`the meter has missed a socket: it counted only ${bytes} bytes`);
  console.log(`sources ${await sources()}: the primary sent ${bytes} bytes; the longest write took ${first.longest} ms`);
  if (!isChained) return bytes;
  console.log((await e.ask('GET', '/metrics'))?.match(/^lockstep_group_sync_source.*/m)?.[0]);
  const second = await write(a, () => c.kill());
  console.log(`c was killed, sources ${await sources()}: the longest write took ${second.longest} ms`);
  // The end of the chain answers the reads from its own copy.
  await a.kill();
  await lead(e, 'e', [b, d]);
  const unread = [...first.written, ...second.written].values();
  const reader = async (): Promise<void> => {
    for (const [path, value] of unread)
      if ((await e.ask('GET', path))?.includes(value) !== true) throw new Error(`e does not return the acknowledged write of ${path}`);
  };
  await Promise.all(Array.from({ length: CLIENTS }, reader));
  console.log(`a was killed too: e has all ${2 * WRITES} writes`);
  return bytes;
}

async function run(isChained: boolean): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-chain-'));
  const meter = join(folder, 'meter.cjs');
  writeFileSync(meter, METER);
  const ports = await new Ports().any(15);
  const peers = NAMES.map((name, n) => `${name}=127.0.0.1:${ports[n]}`).join();
  const servers = NAMES.map((name, n) => {
    const own = ['--name', name, '--data', join(folder, name), '--resp-port', `${ports[5 + n]}`];
    const sources = isChained && n > 0 ? ['--sync-from', NAMES.slice(0, n).reverse().join()] : [];
    return new Server(['--protocol', 'pull-raft', '--peers', peers, ...own, ...sources], ports[10 + n], meter);
  });
  try {
    return await measure(servers, isChained);
  } finally {
    await Promise.all(servers.map((server) => server.kill()));
    rmSync(folder, { recursive: true });
  }
}

const share = (await run(true)) / (await run(false));
console.log(`in a chain, the primary sends ${Math.round(100 * share)}% of the bytes`);
process.exitCode = share <= 0.5 ? 0 : 1;
