import { spawnSync } from 'node:child_process';
import { appendFileSync, mkdirSync, readFileSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Nodes } from '../../../conformance/clusters/local/nodes.ts';
import { RedisClient } from './redis-client.ts';

/** A local cluster whose servers connect through proxies that can block or delay traffic. */

/** `shut` holds back a link's data, and `slow` delays it by that many milliseconds. */
export type Condition = 'open' | 'shut' | { readonly slow: number };

/** A one-way link. Each server sends on its own outgoing connections. */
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

  /**
   * @param keeps whether held-back data is still delivered. Otherwise the connections close, as
   *   after a long outage.
   */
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
    // Delayed data keeps its order, and blocks later data.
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

/**
 * The links between all servers, which are numbered from 0. The replacement of server n has the
 * number n + `places`.
 */
export class Links {
  private readonly places: number;
  private readonly count: number;
  private readonly first: number;
  private readonly links: ReadonlyMap<string, Link>;

  /** @param first the port of the first link @param target the port of each server */
  constructor(places: number, count: number, first: number, target: (server: number) => number) {
    this.places = places;
    this.count = count;
    this.first = first;
    const all = this.pairs().map(([from, to]) => [`${from} ${to}`, new Link(target(to))] as const);
    this.links = new Map(all);
  }

  async listen(): Promise<void> {
    for (const [from, to] of this.pairs())
      await this.links.get(`${from} ${to}`)?.listen(this.port(from, to));
  }

  /** The proxy port through which `from` reaches `to`. */
  port(from: number, to: number): number {
    return this.first + from * this.count + to;
  }

  /** Sets the conditions of all links, by the places of the servers. */
  set(condition: (from: number, to: number) => Condition, keeps = true): void {
    for (const [from, to] of this.pairs())
      this.links.get(`${from} ${to}`)?.set(condition(from % this.places, to % this.places), keeps);
  }

  close(): void {
    for (const link of this.links.values()) link.close();
  }

  private pairs(): readonly (readonly [from: number, to: number])[] {
    const all = Array.from({ length: this.count }, (_, n) => n);
    return all.flatMap((from) => all.flatMap((to) => (from === to ? [] : [[from, to] as const])));
  }
}

/** Starts, stops and inspects local server processes. */

export interface ClusterOptions {
  /** The built command. */
  readonly program: string;
  readonly protocol: string;
  readonly nodes: number;
  /** Data and logs of all servers. */
  readonly folder: string;
  /** The first port to use. */
  readonly port: number;
  /** How many times each server can be replaced. */
  readonly spares: number;
  /** Extra arguments for a server. */
  readonly args: (server: number) => ServerArgs;
  /** Does each server write a trace log? */
  readonly traces: boolean;
  /** Called when a server exits unexpectedly. */
  readonly died: (server: string, how: string) => void;
}

export interface ServerArgs {
  /** Arguments for Node, such as an `--import` that changes the server's clock. */
  readonly node: readonly string[];
  /** Arguments for `lockstep node`. */
  readonly command: readonly string[];
}

/** The servers' election timeout, in milliseconds. */
export const ELECTION = 500;

/** The size of each port range, which has a port for every possible server. */
const STRIDE = 20;

export class Cluster {
  readonly links: Links;
  readonly servers: readonly number[];
  private readonly options: ClusterOptions;
  private readonly nodes: Nodes;
  /** The names of the servers whose end would be unexpected. */
  private readonly watched: Set<string> = new Set();
  /** The names of all servers that were ever started. */
  private readonly started: Set<string> = new Set();
  /** How many times each server has been replaced. */
  private readonly replaced: number[];

  constructor(options: ClusterOptions) {
    this.options = options;
    this.servers = Array.from({ length: options.nodes }, (_, n) => n);
    this.replaced = this.servers.map(() => 0);
    const { nodes, spares, port } = options;
    this.links = new Links(nodes, nodes * (spares + 1), port + 3 * STRIDE, (n) => port + n);
    this.nodes = new Nodes(
      [],
      undefined,
      (name, how) => this.watched.delete(name) && options.died(name, how),
    );
  }

  name(server: number): string {
    return `n${this.numberOf(server) + 1}`;
  }

  /** Can another server take the place of this one? */
  hasSpare(server: number): boolean {
    return (this.replaced[server] ?? 0) < this.options.spares;
  }

  /** Assigns this position to a new server, which is not started yet. */
  rename(server: number): void {
    this.replaced[server] = (this.replaced[server] ?? 0) + 1;
  }

  /** The name of a configured peer that never starts. */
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

  /** The trace logs of all servers that were ever started. */
  traces(): readonly string[] {
    return [...this.started].map((name) => this.traceOf(name));
  }

  /** Starts the process without waiting until it is ready. */
  start(server: number, program: string = this.options.program): void {
    const { protocol, traces } = this.options;
    const name = this.name(server);
    mkdirSync(this.dataOf(server), { recursive: true });
    const ports = [
      '--resp-port',
      String(this.respPort(server)),
      '--http-port',
      String(this.httpPort(server)),
    ];
    const flags = [
      '--name',
      name,
      '--peers',
      this.peersOf(server),
      '--data',
      this.dataOf(server),
      ...ports,
      ...this.membersOf(name),
    ];
    const times = ['--heartbeat', String(ELECTION / 10), '--election', String(ELECTION)];
    const trace = traces ? ['--trace', this.traceOf(name)] : [];
    const first = this.started.has(name) ? [] : ['--bootstrap'];
    this.started.add(name);
    const { node, command } = this.options.args(server);
    const args = [
      ...node,
      program,
      'node',
      ...flags,
      ...first,
      ...times,
      ...trace,
      '--protocol',
      protocol,
      ...command,
    ];
    this.watched.add(name);
    void this.nodes.relaunch({ name, args, log: this.logFile(server) });
  }

  async end(server: number, signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    if (!this.watched.delete(this.name(server))) return;
    await this.nodes.end(this.name(server), signal);
    appendFileSync(this.logFile(server), `-- ended with ${signal} --\n`);
  }

  /**
   * Waits for an expected exit.
   * @param isOver returns true to stop waiting
   * @returns a signal or, for example, `exit code 1`, or undefined if the process is still running
   */
  async endOf(
    server: number,
    milliseconds: number,
    isOver: () => boolean = () => false,
  ): Promise<string | undefined> {
    const name = this.name(server);
    if (!this.watched.delete(name)) throw new Error(`${name} does not run`);
    const until = performance.now() + milliseconds;
    while (this.nodes.life(name).is === 'running' && !isOver() && performance.now() < until)
      await sleep(20);
    const life = this.nodes.life(name);
    if (life.is === 'down') return life.why;
    this.watched.add(name);
    return undefined;
  }

  /** The server's log output. */
  logOf(server: number): string {
    return readFileSync(this.logFile(server), 'utf8');
  }

  /** Limits the size of the server's files. @returns false if `prlimit` fails or is missing */
  limitFiles(server: number, bytes: number | 'unlimited'): boolean {
    const life = this.nodes.life(this.name(server));
    return (
      life.is === 'running' &&
      spawnSync('prlimit', ['--pid', String(life.pid), `--fsize=${bytes}:`]).status === 0
    );
  }

  pause(server: number, isPaused: boolean): void {
    const name = this.name(server);
    if (isPaused) this.nodes.pause(name);
    else if (this.watched.has(name)) this.nodes.start(name);
  }

  /** A server that reports itself as the leader. */
  async leader(): Promise<number | undefined> {
    const views = await Promise.all(this.servers.map((server) => this.view(server)));
    const leader = views.findIndex((view) => view?.startsWith('role=leader,'));
    return leader < 0 ? undefined : leader;
  }

  async close(): Promise<void> {
    await Promise.all(this.servers.map((server) => this.end(server)));
    this.links.close();
    await this.nodes.stop();
  }

  /** The unique number of the server that now holds this position. */
  private numberOf(server: number): number {
    return server + (this.replaced[server] ?? 0) * this.options.nodes;
  }

  private logFile(server: number): string {
    return `${this.dataOf(server)}.log`;
  }

  private traceOf(name: string): string {
    return join(this.options.folder, `${name}.ndjson`);
  }

  /** The server's own address, and its addresses for all possible peers. */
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

  /**
   * The membership arguments if there are spares. Spares start later, so a new server must not wait
   * for all its peers.
   */
  private membersOf(name: string): readonly string[] {
    if (this.options.spares === 0) return [];
    const members = this.servers.map((server) => `n${server + 1}`);
    return ['--members', members.join(','), ...(this.started.has(name) ? [] : ['--new'])];
  }

  /** The server's replica status, or undefined if it does not answer. */
  async view(server: number): Promise<string | undefined> {
    const client = await RedisClient.open(this.respPort(server));
    const late = setTimeout(() => client?.close(), 1000);
    const reply = await client?.ask('INFO', 'lockstep');
    clearTimeout(late);
    client?.close();
    return reply?.type === 'text' ? /^group0:(.*?)\r?$/m.exec(reply.text)?.[1] : undefined;
  }
}
