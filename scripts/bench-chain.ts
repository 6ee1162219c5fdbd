/**
 * Measures chained replication with five processes of `lockstep node`: `npm run bench chain`. It
 * fails unless a chain halves the primary's traffic, and every acknowledged write survives when the
 * middle of the chain is killed.
 */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { GroupStatus } from '../src/node/server/contract/server.ts';
import { Servers } from './cluster-bench/nodes.ts';
import { freePorts } from './cluster-bench/systems.ts';
import { until } from './until.ts';

const NAMES = ['a', 'b', 'c', 'd', 'e'];
const A = 0;
const B = 1;
const C = 2;
const D = 3;
const E = 4;
const WRITES = 1000;
const CLIENTS = 20;
const VALUE_BYTES = 1000;

/**
 * Is preloaded into each server, whose sockets are in a worker thread. On SIGUSR2 it logs the bytes
 * sent, to clients too.
 */
const METER = `
  const threads = new BroadcastChannel('meter');
  const sockets = [];
  exports.channels = ['net.client.socket', 'net.server.socket'].map(require('node:diagnostics_channel').channel);
  for (const channel of exports.channels) channel.subscribe(({ socket }) => sockets.push(socket));
  process.on('SIGUSR2', () => threads.postMessage('ask'));
  threads.onmessage = ({ data }) => {
    if (data !== 'ask') console.log('meter ' + data);
    else if (sockets.length > 0) threads.postMessage(sockets.reduce((sum, socket) => sum + socket.bytesWritten, 0));
  };`;

async function sentBytes(servers: Servers): Promise<number> {
  const start = servers.log(A).length;
  const reading = (): string | undefined =>
    /^meter (\d+)\n/m.exec(servers.log(A).slice(start))?.[1];
  process.kill(servers.pid(A) ?? assert.fail('a has ended'), 'SIGUSR2');
  await until('the meter answers', async () => reading() !== undefined);
  return Number(reading());
}

async function lead(servers: Servers, leader: number, others: readonly number[]): Promise<void> {
  await until(`${NAMES[leader]} leads`, async () => {
    await Promise.all(
      others.map((other) =>
        servers.ask(other, '/leader', 'POST', { server: NAMES[leader], group: 0 }),
      ),
    );
    return (await servers.group(leader)).role === 'leader';
  });
}

/** Returns the acknowledged writes, and the longest wait in milliseconds. */
async function write(
  servers: Servers,
  halfway?: () => Promise<void>,
): Promise<{ written: Map<string, string>; longest: number }> {
  const written = new Map<string, string>();
  let started = 0;
  let longest = 0;
  const client = async (): Promise<void> => {
    while (started++ < WRITES) {
      if (started === WRITES / 2) await halfway?.();
      const value = randomBytes(VALUE_BYTES / 2).toString('hex');
      const began = performance.now();
      const path = `/kv/${value.slice(0, 16)}`;
      if ((await servers.ask(A, path, 'PUT', { value })) === undefined)
        throw new Error('a write has failed');
      written.set(path, value);
      longest = Math.max(longest, Math.round(performance.now() - began));
    }
  };
  await Promise.all(Array.from({ length: CLIENTS }, client));
  return { written, longest };
}

/** Returns the bytes that the primary has sent. */
async function measure(servers: Servers, isChained: boolean): Promise<number> {
  const followers = (): Promise<Partial<GroupStatus>[]> =>
    Promise.all([B, C, D, E].map((server) => servers.group(server)));
  const sources = async (): Promise<string> =>
    (await followers()).map(({ syncSource = '-' }) => syncSource).join('');
  await lead(servers, A, [B, C, D, E]);
  await until(
    'the sources are chosen',
    async () => (await sources()) === (isChained ? 'abcd' : 'aaaa'),
  );
  const before = await sentBytes(servers);
  const first = await write(servers);
  const { commit = 0 } = await servers.group(A);
  await until('all have caught up', async () =>
    (await followers()).every(({ applied = 0 }) => applied >= commit),
  );
  const bytes = (await sentBytes(servers)) - before;
  if (bytes < WRITES * VALUE_BYTES)
    throw new Error(`the meter has missed a socket: it counted only ${bytes} bytes`);
  console.log(
    `sources ${await sources()}: the primary sent ${bytes} bytes; the longest write took ${first.longest} ms`,
  );
  if (!isChained) return bytes;
  console.log((await servers.ask(E, '/metrics'))?.match(/^lockstep_group_sync_source.*/m)?.[0]);
  const second = await write(servers, () => servers.stop(C, 'SIGKILL'));
  console.log(
    `c was killed, sources ${await sources()}: the longest write took ${second.longest} ms`,
  );
  // The end of the chain answers the reads from its own copy.
  await servers.stop(A, 'SIGKILL');
  await lead(servers, E, [B, D]);
  const unread = [...first.written, ...second.written].values();
  const reader = async (): Promise<void> => {
    for (const [path, value] of unread)
      if ((await servers.ask(E, path))?.includes(value) !== true)
        throw new Error(`e does not return the acknowledged write of ${path}`);
  };
  await Promise.all(Array.from({ length: CLIENTS }, reader));
  console.log(`a was killed too: e has all ${2 * WRITES} writes`);
  return bytes;
}

async function run(isChained: boolean): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'lockstep-chain-'));
  const meter = join(folder, 'meter.cjs');
  writeFileSync(meter, METER);
  const servers = new Servers(folder, 'pull-raft', await freePorts(30), NAMES);
  for (const n of NAMES.keys()) {
    const command = isChained && n > 0 ? ['--sync-from', NAMES.slice(0, n).reverse().join()] : [];
    servers.start(n, { node: ['--require', meter], command });
  }
  try {
    return await measure(servers, isChained);
  } finally {
    await servers.close();
  }
}

const share = (await run(true)) / (await run(false));
console.log(`in a chain, the primary sends ${Math.round(100 * share)}% of the bytes`);
process.exitCode = share <= 0.5 ? 0 : 1;
