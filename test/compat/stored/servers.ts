/** Three servers in one process. */

import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { startNode } from 'lockstep-consensus/node';
import type { RunningNode } from '../../../src/node/store/start-node.ts';

export const NAMES: readonly string[] = ['n1', 'n2', 'n3'];

async function freePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => {
    const address = server.address();
    return address !== null && typeof address === 'object' ? address.port : 0;
  });
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}

/** A free address for each member. Each letter is a name. */
export async function addresses(names: string): Promise<Record<string, string>> {
  const ports = await freePorts(names.length);
  return Object.fromEntries([...names].map((name, n) => [name, `127.0.0.1:${ports[n]}`]));
}

/** The options of a member that prints nothing, and waits for a busy host. */
export const QUIET = { timeout: Number.POSITIVE_INFINITY, log: (): void => {} };

/** Waits until each group has a leader. */
async function untilLed(nodes: readonly RunningNode[]): Promise<void> {
  const isLed = (group: number): boolean =>
    nodes.some((node) => node.server.status().groups[group]?.role === 'leader');
  while (!nodes[0]?.server.status().groups.every(({ group }) => isLed(group))) await sleep(10);
}

const tuning = { heartbeat: 50, election: 300 };

/** Runs servers on the folders `names` below `data`, and stops them afterwards. */
export async function withServers(
  data: string,
  names: readonly string[],
  use: (nodes: readonly RunningNode[]) => Promise<void>,
): Promise<void> {
  // The first members stay among the peers when they have left.
  const known = names.length === 1 ? names : [...new Set([...NAMES, ...names])];
  const ports = await freePorts(known.length);
  const peers = Object.fromEntries(known.map((name, n) => [name, `127.0.0.1:${ports[n]}`]));
  const shared = { peers, respPort: 0, httpPort: 0, tuning, bootstrap: !existsSync(data) };
  const nodes = await Promise.all(
    names.map((self) => startNode({ ...shared, self, data: join(data, self) })),
  );
  try {
    await untilLed(nodes);
    await use(nodes);
  } finally {
    await Promise.all(nodes.map((node) => node.stop()));
  }
}

/** Connects a Redis client to the node, and disconnects it afterwards. */
export async function withClient<T>(
  node: RunningNode | undefined,
  use: (redis: Redis) => Promise<T>,
): Promise<T> {
  const redis = new Redis({ port: node?.respPort ?? 0, host: '127.0.0.1', protocol: 2 });
  try {
    return await use(redis);
  } finally {
    redis.disconnect();
  }
}
