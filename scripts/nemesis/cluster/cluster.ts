import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { RedisClient } from './redis-client.ts';

/** The connections between servers, each through a door that can be shut: the network, as far as it can fail on one machine. */

/** What becomes of what one server sends to another. `shut`: it waits; `slow`: it comes late by so many milliseconds. */
export type Condition = 'open' | 'shut' | { readonly slow: number };

/** From one server to another: messages go only this way, as every server has connections of its own for what it says. */
class Link {
  private readonly server: Server;
  private readonly pairs: Set<readonly [Socket, Socket]> = new Set();
  private condition: Condition = 'open';
  private waiting: (() => void)[] = [];

  constructor(target: number) {
    this.server = createServer({ noDelay: true }, (from) => {
      const to = connect({ port: target, host: '127.0.0.1', noDelay: true });
      const pair = [from, to] as const;
      this.pairs.add(pair);
      const end = (): void => {
        this.pairs.delete(pair);
        from.destroy();
        to.destroy();
      };
      this.forward(from, to);
      this.forward(to, from);
      for (const socket of pair) socket.on('error', () => {}).on('close', end);
    });
  }

  async listen(port: number): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.server.once('error', reject);
      this.server.listen(port, '127.0.0.1', resolve);
    });
  }

  /** @param keeps does what has waited still come? Otherwise the connections end, as they do when a network is away for long. */
  set(condition: Condition, keeps: boolean): void {
    this.condition = condition;
    if (condition === 'shut') return;
    if (!keeps) for (const pair of this.pairs) for (const socket of pair) socket.destroy();
    for (const go of this.waiting.splice(0)) go();
  }

  close(): void {
    for (const pair of this.pairs) for (const socket of pair) socket.destroy();
    this.server.close();
  }

  private forward(from: Socket, to: Socket): void {
    // What is late keeps its order, and holds up what comes behind it.
    const late: Buffer[] = [];
    const next = (): void => {
      const chunk = late.shift();
      if (chunk !== undefined && !to.destroyed) to.write(chunk);
    };
    const pass = (chunk: Buffer): void => {
      late.push(chunk);
      if (typeof this.condition === 'object') setTimeout(next, this.condition.slow);
      else if (late.length === 1) next();
      else setTimeout(next, 0);
    };
    from.on('data', (chunk: Buffer) => {
      if (this.condition !== 'shut') return pass(chunk);
      from.pause();
      this.waiting.push(() => {
        pass(chunk);
        from.resume();
      });
    });
  }
}

/** All links among servers that are numbered from 0. One that takes the place of another has a number that is greater by the number of places. */
export class Links {
  private readonly places: number;
  private readonly count: number;
  private readonly first: number;
  private readonly links: ReadonlyMap<string, Link>;

  /** @param first the port of the first link @param target the port of each server */
  constructor(places: number, count: number, first: number, target: (server: number) => number) {
    [this.places, this.count, this.first] = [places, count, first];
    const all = this.pairs().map(([from, to]) => [`${from} ${to}`, new Link(target(to))] as const);
    this.links = new Map(all);
  }

  async listen(): Promise<void> {
    for (const [from, to] of this.pairs()) await this.links.get(`${from} ${to}`)?.listen(this.port(from, to));
  }

  /** Where a server finds another one. */
  port(from: number, to: number): number {
    return this.first + from * this.count + to;
  }

  /** Sets the conditions of all links, by the places of the servers. */
  set(condition: (from: number, to: number) => Condition, keeps = true): void {
    for (const [from, to] of this.pairs()) this.links.get(`${from} ${to}`)?.set(condition(from % this.places, to % this.places), keeps);
  }

  close(): void {
    for (const link of this.links.values()) link.close();
  }

  private pairs(): readonly (readonly [from: number, to: number])[] {
    const all = Array.from({ length: this.count }, (_, n) => n);
    return all.flatMap((from) => all.flatMap((to) => (from === to ? [] : [[from, to] as const])));
  }
}

/** Servers that are processes of this machine, and what can be done to them from outside. */

export interface ClusterOptions {
  /** The built command. */
  readonly program: string;
  readonly protocol: string;
  readonly nodes: number;
  /** Data and logs of all servers. */
  readonly folder: string;
  /** Ports are counted from here. */
  readonly port: number;
  /** So many times another server can take the place of each: of protocols that can change their members. */
  readonly spares: number;
  /** What a server is told more. */
  readonly args: (server: number) => ServerArgs;
  /** Does each server write a trace log? */
  readonly traces: boolean;
  /** Is told that a server ended which nobody has ended. */
  readonly died: (server: string, how: string) => void;
}

/** Arguments beside those that all servers have. */
export interface ServerArgs {
  /** Node's own, such as `--import` of a module that changes what a server sees of its machine. */
  readonly node: readonly string[];
  /** Those of `lockstep node`. */
  readonly command: readonly string[];
}

/** Milliseconds: an election timeout of the servers. */
export const ELECTION = 500;

/** Ports of one kind: one for each server that there may ever be. */
const STRIDE = 20;

export class Cluster {
  readonly links: Links;
  readonly servers: readonly number[];
  private readonly options: ClusterOptions;
  private readonly processes: Map<number, ChildProcess> = new Map();
  /** All that were ever started, by name. */
  private readonly started: Set<string> = new Set();
  /** How many servers there were in each place before this one. */
  private readonly replaced: number[];

  constructor(options: ClusterOptions) {
    this.options = options;
    this.servers = Array.from({ length: options.nodes }, (_, n) => n);
    this.replaced = this.servers.map(() => 0);
    const { nodes, spares, port } = options;
    this.links = new Links(nodes, nodes * (spares + 1), port + 3 * STRIDE, (n) => port + n);
    process.on('exit', this.killAll);
  }

  private readonly killAll = (): void => {
    for (const child of this.processes.values()) child.kill('SIGKILL');
  };

  name(server: number): string {
    return `n${this.numberOf(server) + 1}`;
  }

  /** Can another server take the place of this one? */
  hasSpare(server: number): boolean {
    return (this.replaced[server] ?? 0) < this.options.spares;
  }

  /** From now on the server in this place is another one, which has not started yet. */
  rename(server: number): void {
    this.replaced[server] = (this.replaced[server] ?? 0) + 1;
  }

  /** The name of a server that the others know, and that is on no machine. */
  absent(): string {
    return `n${this.options.nodes * (this.options.spares + 1) + 1}`;
  }

  /** The port for clients. */
  respPort(server: number): number {
    return this.options.port + STRIDE + server;
  }

  /** The port for operators. */
  httpPort(server: number): number {
    return this.options.port + 2 * STRIDE + server;
  }

  dataOf(server: number): string {
    return join(this.options.folder, this.name(server));
  }

  /** The trace logs of all servers that there ever were. */
  traces(): readonly string[] {
    return [...this.started].map((name) => this.traceOf(name));
  }

  /** Starts the process; whether it serves is another question. */
  start(server: number, program: string = this.options.program): void {
    const { protocol, folder, died, traces } = this.options;
    const name = this.name(server);
    mkdirSync(this.dataOf(server), { recursive: true });
    const ports = ['--resp-port', String(this.respPort(server)), '--http-port', String(this.httpPort(server))];
    const flags = ['--name', name, '--peers', this.peersOf(server), '--data', this.dataOf(server), ...ports, ...this.membersOf(name)];
    const times = ['--heartbeat', String(ELECTION / 10), '--election', String(ELECTION)];
    const trace = traces ? ['--trace', this.traceOf(name)] : [];
    this.started.add(name);
    const log = openSync(join(folder, `${name}.log`), 'a');
    const { node, command } = this.options.args(server);
    const args = [...node, program, 'node', ...flags, ...times, ...trace, '--protocol', protocol, ...command];
    const child = spawn(process.execPath, args, { stdio: ['ignore', log, log] });
    closeSync(log);
    this.processes.set(server, child);
    child.once('exit', (code, signal) => {
      if (this.processes.get(server) !== child) return;
      this.processes.delete(server);
      died(name, signal ?? `exit code ${code}`);
    });
  }

  /** Ends the process: with SIGKILL it is not asked. */
  async end(server: number, signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    const child = this.processes.get(server);
    if (child === undefined) return;
    this.processes.delete(server);
    const exit = once(child, 'exit');
    child.kill(signal);
    await exit;
    appendFileSync(join(this.options.folder, `${this.name(server)}.log`), `-- ended with ${signal} --\n`);
  }

  /**
   * Waits until the process ends by itself, which is right this time.
   * @param isOver is there nothing to wait for any more?
   * @returns its exit code or the signal; undefined where it has not ended
   */
  async endOf(server: number, milliseconds: number, isOver: () => boolean = () => false): Promise<number | string | undefined> {
    const child = this.processes.get(server);
    if (child === undefined) throw new Error(`${this.name(server)} does not run`);
    this.processes.delete(server);
    let how: number | string | undefined;
    const exit = once(child, 'exit').then(([code, signal]) => {
      how = code ?? signal;
    });
    const until = performance.now() + milliseconds;
    while (how === undefined && !isOver() && performance.now() < until) await Promise.race([exit, sleep(20)]);
    if (how === undefined) this.processes.set(server, child);
    return how;
  }

  /** What a server has told its operator. */
  logOf(server: number): string {
    return readFileSync(join(this.options.folder, `${this.name(server)}.log`), 'utf8');
  }

  /** Its files cannot grow beyond so many bytes: `unlimited` ends that. @returns false where this machine cannot do that */
  limitFiles(server: number, bytes: number | 'unlimited'): boolean {
    const pid = this.processes.get(server)?.pid;
    return spawnSync('prlimit', ['--pid', String(pid), `--fsize=${bytes}:`]).status === 0;
  }

  /** The process stands still, and later goes on as if no time had passed. */
  pause(server: number, isPaused: boolean): void {
    this.processes.get(server)?.kill(isPaused ? 'SIGSTOP' : 'SIGCONT');
  }

  /** Who says of itself that it leads. */
  async leader(): Promise<number | undefined> {
    const views = await Promise.all(this.servers.map((server) => this.view(server)));
    const leader = views.findIndex((view) => view?.startsWith('role=leader,'));
    return leader < 0 ? undefined : leader;
  }

  async close(): Promise<void> {
    for (const server of this.servers) this.pause(server, false);
    await Promise.all(this.servers.map((server) => this.end(server)));
    this.links.close();
    process.off('exit', this.killAll);
  }

  /** Who is in this place now, of all servers that there may ever be. */
  private numberOf(server: number): number {
    return server + (this.replaced[server] ?? 0) * this.options.nodes;
  }

  private traceOf(name: string): string {
    return join(this.options.folder, `${name}.ndjson`);
  }

  /** Where a server finds all others that there may ever be, and where it listens itself. */
  private peersOf(server: number): string {
    const { nodes, port, spares } = this.options;
    const own = this.numberOf(server);
    const all = Array.from(
      { length: nodes * (spares + 1) },
      (_, to) => `n${to + 1}=127.0.0.1:${to === own ? port + to : this.links.port(own, to)}`,
    );
    // Nobody listens there.
    if (spares > 0) all.push(`${this.absent()}=127.0.0.1:${port + all.length}`);
    return all.join(',');
  }

  /** What a server is told where there are spares. They are not there at its first start, so that it cannot wait for all others. */
  private membersOf(name: string): readonly string[] {
    if (this.options.spares === 0) return [];
    const members = this.servers.map((server) => `n${server + 1}`);
    return ['--members', members.join(','), ...(this.started.has(name) ? [] : ['--new'])];
  }

  /** What a server says of its replica; undefined where it says nothing. */
  async view(server: number): Promise<string | undefined> {
    const client = await RedisClient.open(this.respPort(server));
    const late = setTimeout(() => client?.close(), 1000);
    const reply = await client?.ask('INFO', 'lockstep');
    clearTimeout(late);
    client?.close();
    return reply?.type === 'text' ? /^group0:(.*?)\r?$/m.exec(reply.text)?.[1] : undefined;
  }
}
