import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { RedisClient } from '../nemesis/cluster/redis-client.ts';

const PROGRAM = fileURLToPath(new URL('../../dist/conformance/cli/main.js', import.meta.url));

export const SERVERS: readonly number[] = [0, 1, 2];

/** Three processes of `lockstep node` with default settings, which can be stopped and measured one by one. It needs Linux. */
export class Nodes {
  private readonly folder: string;
  private readonly protocol: string;
  private readonly port: number;
  private readonly children: Map<number, ChildProcess> = new Map();

  constructor(folder: string, protocol: string, port: number) {
    [this.folder, this.protocol, this.port] = [folder, protocol, port];
  }

  respPort(server: number): number {
    return this.port + 10 + server;
  }

  start(server: number): void {
    const peers = SERVERS.map((n) => `n${n}=127.0.0.1:${this.port + n}`).join(',');
    const own = ['--name', `n${server}`, '--data', join(this.folder, `n${server}`), '--protocol', this.protocol];
    const ports = ['--resp-port', `${this.respPort(server)}`, '--http-port', `${this.port + 20 + server}`];
    const log = openSync(join(this.folder, `n${server}.log`), 'a');
    this.children.set(
      server,
      spawn(process.execPath, [PROGRAM, 'node', '--peers', peers, ...own, ...ports], { stdio: ['ignore', log, log] }),
    );
    closeSync(log);
  }

  async stop(server: number, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const child = this.children.get(server);
    this.children.delete(server);
    if (child?.kill(signal) === true) await once(child, 'exit');
  }

  /** Returns the body if the route answers 200. @throws Error if the server has ended by itself */
  async get(server: number, path: string): Promise<string | undefined> {
    const child = this.children.get(server);
    if ((child?.exitCode ?? child?.signalCode ?? null) !== null)
      throw new Error(`n${server} has ended:\n${readFileSync(join(this.folder, `n${server}.log`), 'utf8').slice(-3000)}`);
    const response = await fetch(`http://127.0.0.1:${this.port + 20 + server}${path}`).catch(() => undefined);
    const body = await response?.text().catch(() => undefined);
    return response?.status === 200 ? body : undefined;
  }

  async group(server: number): Promise<{ readonly role?: string; readonly applied?: number; readonly commit?: number }> {
    return JSON.parse((await this.get(server, '/status')) ?? '{"groups":[{}]}').groups[0];
  }

  async leader(): Promise<number> {
    const roles = await Promise.all(SERVERS.map(async (server) => (await this.group(server)).role));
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
    const file = `/proc/${this.children.get(server)?.pid}/status`;
    return existsSync(file) ? 1024 * Number(new RegExp(`${field}:\\s*(\\d+)`).exec(readFileSync(file, 'utf8'))?.[1] ?? 0) : 0;
  }

  /** The size of the data folder, in bytes. */
  disk(server: number): number {
    const data = join(this.folder, `n${server}`);
    return readdirSync(data).reduce((sum, file) => sum + (statSync(join(data, file), { throwIfNoEntry: false })?.size ?? 0), 0);
  }
}
