import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Nodes } from '../../conformance/clusters/local/nodes.ts';
import type { GroupStatus } from '../../src/node/server/contract/server.ts';
import type { ServerArgs } from '../nemesis/cluster/cluster.ts';
import { RedisClient } from '../nemesis/cluster/redis-client.ts';

const PROGRAM = fileURLToPath(new URL('../../dist/conformance/cli/main.js', import.meta.url));

export const SERVERS: readonly number[] = [0, 1, 2];

/**
 * Processes of `lockstep node`, which can be stopped and measured one by one. Measuring memory
 * needs Linux.
 */
export class Servers {
  private readonly folder: string;
  private readonly protocol: string;
  private readonly port: number;
  private readonly names: readonly string[];
  private readonly nodes: Nodes;
  private readonly stopped: Set<number> = new Set();

  /** @param folder is removed at the end @param port the first of 30 ports */
  constructor(
    folder: string,
    protocol: string,
    port: number,
    names: readonly string[] = SERVERS.map((n) => `n${n}`),
  ) {
    this.folder = folder;
    this.protocol = protocol;
    this.port = port;
    this.names = names;
    this.nodes = new Nodes([], folder);
  }

  respPort(server: number): number {
    return this.port + 10 + server;
  }

  start(server: number, { node, command }: ServerArgs = { node: [], command: [] }): void {
    const name = this.name(server);
    const peers = this.names.map((peer, n) => `${peer}=127.0.0.1:${this.port + n}`).join(',');
    const own = ['--name', name, '--data', join(this.folder, name), '--protocol', this.protocol];
    const ports = [
      '--resp-port',
      `${this.respPort(server)}`,
      '--http-port',
      `${this.port + 20 + server}`,
    ];
    const first = existsSync(join(this.folder, name)) ? [] : ['--bootstrap'];
    const args = [
      ...node,
      PROGRAM,
      'node',
      '--peers',
      peers,
      ...own,
      ...first,
      ...ports,
      ...command,
    ];
    this.stopped.delete(server);
    void this.nodes.relaunch({ name, args, log: join(this.folder, `${name}.log`) });
  }

  stop(server: number, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    this.stopped.add(server);
    return this.nodes.end(this.name(server), signal);
  }

  close(): Promise<void> {
    for (const name of this.names) this.nodes.kill(name);
    return this.nodes.stop();
  }

  name(server: number): string {
    return this.names[server] ?? '';
  }

  pid(server: number): number | undefined {
    const life = this.nodes.life(this.name(server));
    return life.is === 'running' ? life.pid : undefined;
  }

  log(server: number): string {
    return readFileSync(join(this.folder, `${this.name(server)}.log`), 'utf8');
  }

  /** Returns the body of a successful response. @throws Error if the server has ended by itself */
  async ask(
    server: number,
    path: string,
    method: string = 'GET',
    body?: object,
  ): Promise<string | undefined> {
    if (this.nodes.life(this.name(server)).is === 'down' && !this.stopped.has(server))
      throw new Error(`${this.name(server)} has ended:\n${this.log(server).slice(-3000)}`);
    const json = body && {
      body: JSON.stringify(body),
      headers: { 'content-type': 'application/json' },
    };
    const response = await fetch(`http://127.0.0.1:${this.port + 20 + server}${path}`, {
      method,
      ...json,
    }).catch(() => undefined);
    const text = await response?.text().catch(() => undefined);
    return response?.ok === true ? text : undefined;
  }

  async group(server: number): Promise<Partial<GroupStatus>> {
    return JSON.parse((await this.ask(server, '/status')) ?? '{"groups":[{}]}').groups[0];
  }

  async leader(): Promise<number> {
    const roles = await Promise.all(
      this.names.map(async (_, server) => (await this.group(server)).role),
    );
    return Math.max(0, roles.indexOf('leader'));
  }

  async reads(server: number): Promise<boolean> {
    if ((await this.group(server)).role === undefined) return false;
    const client = await RedisClient.open(this.respPort(server));
    const reply = await client?.ask('GET', 'any');
    client?.close();
    return reply !== undefined && reply.type !== 'error';
  }

  /** The resident memory in bytes, or 0 if the server is down. `VmHWM` gives its peak. */
  memory(server: number, field: 'VmRSS' | 'VmHWM' = 'VmRSS'): number {
    const file = `/proc/${this.pid(server)}/status`;
    return existsSync(file)
      ? 1024 * Number(new RegExp(`${field}:\\s*(\\d+)`).exec(readFileSync(file, 'utf8'))?.[1] ?? 0)
      : 0;
  }

  /** The size of the data directory, in bytes. */
  disk(server: number): number {
    const data = join(this.folder, this.name(server));
    return readdirSync(data).reduce(
      (sum, file) => sum + (statSync(join(data, file), { throwIfNoEntry: false })?.size ?? 0),
      0,
    );
  }
}
