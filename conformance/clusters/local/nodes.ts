/**
 * Starts and stops the processes of a cluster's nodes, chooses their ports, and replaces a node
 * with a new one.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { request } from 'node:http';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { usageError } from '../../checker/index.ts';
import { nodeArgs } from '../../support/index-node.ts';
import type { Folder, Roster } from './folder.ts';
import type { Place, ProcessState, Row } from './watch.ts';

/** The information needed to start a node. */
export interface Launch {
  readonly name: string;
  /** The arguments for Node.js. */
  readonly args: readonly string[];
  /** The file to which the node's output is appended. */
  readonly log: string;
}

export type ToKeeper =
  | ({ readonly k: 'start' } & Launch)
  | {
      readonly k: 'signal';
      readonly name: string;
      readonly signal: 'SIGTERM' | 'SIGKILL' | 'SIGSTOP' | 'SIGCONT';
    };

export type FromKeeper =
  | { readonly k: 'started'; readonly name: string; readonly pid: number }
  | { readonly k: 'ended'; readonly name: string; readonly how: string };

/** The time, in milliseconds, that nodes get to stop after SIGTERM. */
const STOP_TIMEOUT_MS = 5000;

export class Nodes {
  private readonly keeper: ChildProcess;
  private readonly gone: Promise<void>;
  private readonly launches: Map<string, Launch>;
  private readonly lives: Map<string, ProcessState> = new Map();
  private isEnding = false;

  /**
   * @param temporary a folder to remove when all nodes have ended
   * @param onEnded is called whenever a node ends
   */
  constructor(
    launches: readonly Launch[],
    temporary: string | undefined,
    onEnded?: (name: string, how: string) => void,
  ) {
    this.launches = new Map(launches.map((launch) => [launch.name, launch]));
    const args = [
      ...nodeArgs(new URL('./keeper.ts', import.meta.url)),
      ...(temporary === undefined ? [] : [temporary]),
    ];
    this.keeper = spawn(process.execPath, args, {
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      detached: true,
      windowsHide: true,
    });
    this.gone = new Promise((resolve) => {
      this.keeper.once('exit', () => resolve());
      this.keeper.once('error', () => resolve());
    });
    void this.gone.then(() => {
      for (const name of this.launches.keys())
        this.lives.set(name, { is: 'down', why: 'its keeper has ended' });
    });
    this.keeper.on('message', (message: FromKeeper) => {
      if (message.k === 'started')
        this.lives.set(message.name, { is: 'running', pid: message.pid, isPaused: false });
      else this.lives.set(message.name, { is: 'down', why: message.how });
      if (message.k === 'ended') onEnded?.(message.name, message.how);
    });
    for (const name of this.launches.keys()) this.start(name);
  }

  life(name: string): ProcessState {
    return this.lives.get(name) ?? { is: 'down', why: 'not started' };
  }

  /** Starts a node, or resumes it if it is paused. */
  start(name: string): void {
    const launch = this.launches.get(name);
    const life = this.life(name);
    if (life.is === 'running') this.signal(name, 'SIGCONT');
    else if (launch !== undefined) {
      this.lives.set(name, { is: 'running', pid: undefined, isPaused: false });
      this.say({ k: 'start', ...launch });
    }
  }

  /** Sets the arguments of a node's later starts. */
  prepare(launch: Launch): void {
    this.launches.set(launch.name, launch);
  }

  /** Starts a node with new arguments. A running node is stopped gracefully first. */
  async relaunch(launch: Launch): Promise<void> {
    const { name } = launch;
    this.prepare(launch);
    if (this.life(name).is === 'running') await this.end(name, 'SIGTERM');
    if (!this.isEnding) this.start(name);
  }

  /** Sends a signal, and waits until the node has ended. */
  async end(name: string, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    if (signal === 'SIGTERM') this.signal(name, 'SIGCONT');
    this.signal(name, signal);
    while (this.life(name).is === 'running') await sleep(20);
  }

  /** Kills a node without warning, like a crash. */
  kill(name: string): void {
    this.signal(name, 'SIGKILL');
  }

  pause(name: string): void {
    this.signal(name, 'SIGSTOP');
  }

  /** Stops all nodes gracefully, and kills those that take too long. */
  async stop(): Promise<void> {
    this.isEnding = true;
    const ends = [...this.launches.keys()].map((name) => this.end(name, 'SIGTERM'));
    await Promise.race([Promise.all(ends), sleep(STOP_TIMEOUT_MS, undefined, { ref: false })]);
    if (this.keeper.connected) this.keeper.disconnect();
    await this.gone;
  }

  private signal(name: string, signal: Extract<ToKeeper, { k: 'signal' }>['signal']): void {
    const life = this.life(name);
    if (life.is !== 'running') return;
    if (signal === 'SIGSTOP' || signal === 'SIGCONT')
      this.lives.set(name, { ...life, isPaused: signal === 'SIGSTOP' });
    this.say({ k: 'signal', name, signal });
  }

  private say(message: ToKeeper): void {
    if (this.keeper.connected) this.keeper.send(message, () => {});
  }
}

/**
 * Binds a port and releases it again. 0 selects any free port.
 * @returns the port, or undefined if it is in use
 */
export async function tryPort(port: number): Promise<number | undefined> {
  const server = createServer().listen(port, '127.0.0.1');
  await once(server, 'listening').catch(() => {});
  const address = server.address();
  if (address === null || typeof address === 'string') return undefined;
  await once(server.close(), 'close');
  return address.port;
}

/** Chooses free ports, and never the same port twice. */
export class Ports {
  private readonly chosen: Set<number> = new Set();

  /**
   * Chooses consecutive ports.
   * @param option the option to name in an error
   * @param first the first port, or 0 for any free ports
   * @throws TlaError `usage` if one of the ports is in use
   */
  async from(option: string, first: number, count: number): Promise<readonly number[]> {
    if (first === 0) return this.any(count);
    const ports = Array.from({ length: count }, (_, n) => first + n);
    for (const port of ports) {
      if (port > 65_535) throw usageError(`${option} ${first} leaves no ports for ${count} nodes`);
      if (this.chosen.has(port) || (await tryPort(port)) === undefined)
        throw usageError(`port ${port} is in use: ${option} needs ${count} free ports in a row`);
      this.chosen.add(port);
    }
    return ports;
  }

  async any(count: number): Promise<readonly number[]> {
    const ports: number[] = [];
    for (let attempt = 0; ports.length < count && attempt < 100; attempt++) {
      const port = await tryPort(0);
      if (port === undefined || this.chosen.has(port)) continue;
      this.chosen.add(port);
      ports.push(port);
    }
    if (ports.length < count) throw usageError(`there are no ${count} free ports`);
    return ports;
  }
}

/** In a rolling restart, the longest wait for a node to serve again. */
const SERVES_AGAIN_MS = 30_000;

/**
 * Requests a change of members. The response is ignored, because the result shows in the node's
 * status.
 */
function ask(port: number, change: object): void {
  const headers = { 'content-type': 'application/json' };
  const sent = request(
    { host: '127.0.0.1', port, path: '/members', method: 'POST', headers, agent: false },
    (response) => response.resume(),
  );
  sent.on('error', () => {});
  sent.end(JSON.stringify(change));
}

export class Members {
  private readonly folder: Folder;
  private readonly roster: Roster;
  private readonly ports: Ports;
  private readonly trace: string | undefined;
  private readonly program: readonly string[];
  private readonly more: readonly string[];
  /** The port on which each node listens for the others. */
  private peers: ReadonlyMap<string, number>;
  private current: readonly Place[];

  constructor(
    folder: Folder,
    roster: Roster,
    ports: Ports,
    peers: readonly number[],
    places: readonly Omit<Place, 'name'>[],
    program: readonly string[],
    trace?: string,
    {
      leaseReads,
      acceptQuorum,
    }: { readonly leaseReads?: true; readonly acceptQuorum?: number } = {},
  ) {
    this.folder = folder;
    this.roster = roster;
    this.ports = ports;
    this.trace = trace;
    this.program = program;
    this.more = [
      ...(leaseReads === true ? ['--lease-reads'] : []),
      ...(acceptQuorum === undefined ? [] : ['--accept-quorum', String(acceptQuorum)]),
    ];
    this.peers = new Map(roster.all.map((name, n) => [name, peers[n] ?? 0]));
    this.current = places.map((place, n) => ({ ...place, name: roster.now.names[n] ?? '' }));
  }

  get places(): readonly Place[] {
    return this.current;
  }

  launch({ name, resp, http }: Place): Launch {
    const { path, shape } = this.folder;
    const all = [...this.peers].map(([peer, port]) => `${peer}=127.0.0.1:${port}`).join(',');
    const data = [
      '--data',
      join(path, name),
      '--resp-port',
      String(resp),
      '--http-port',
      String(http),
    ];
    const what = [
      '--protocol',
      shape.protocol,
      '--groups',
      String(shape.groups),
      '--members',
      this.roster.members.join(','),
    ];
    const fresh = this.roster.now.fresh.includes(name) ? ['--new'] : [];
    const log = this.trace === undefined ? [] : ['--trace', join(this.trace, `${name}.ndjson`)];
    const args = [
      ...this.program,
      'node',
      '--name',
      name,
      '--peers',
      all,
      ...data,
      ...what,
      ...fresh,
      ...(this.roster.now.isFounding ? ['--bootstrap'] : []),
      ...this.more,
      ...log,
    ];
    return { name, args, log: join(path, `${name}.log`) };
  }

  /**
   * Replaces a node with a new one. The other nodes need its address, so they are restarted one at
   * a time.
   * @param serves whether a node has been seen serving since a given time
   */
  async replace(
    nodes: Nodes,
    old: string,
    serves: (name: string, since: number) => boolean,
  ): Promise<void> {
    nodes.kill(old);
    const name = this.roster.replace(old);
    const [port = 0] = await this.ports.any(1);
    this.peers = new Map([...this.peers, [name, port]]);
    this.current = this.current.map((place) => (place.name === old ? { ...place, name } : place));
    for (const place of this.current) {
      if (place.name === name || nodes.life(place.name).is === 'down') continue;
      await nodes.relaunch(this.launch(place));
      const since = performance.now();
      while (!serves(place.name, since) && performance.now() < since + SERVES_AGAIN_MS)
        await sleep(50);
    }
    for (const place of this.current)
      if (nodes.life(place.name).is === 'down') await nodes.relaunch(this.launch(place));
  }

  /** Withdraws the request to found the cluster, once all nodes have answered. */
  endFounding(nodes: Nodes, rows: readonly Row[]): void {
    if (!this.roster.now.isFounding || rows.some(({ said }) => said === undefined)) return;
    this.roster.founded();
    for (const place of this.current) nodes.prepare(this.launch(place));
  }

  /**
   * Advances a pending replacement. New nodes are added as learners first, and then one change of
   * voters swaps them for the old nodes.
   */
  settle(rows: readonly Row[]): void {
    const { joining, leaving } = this.roster.now;
    if (joining.length + leaving.length === 0) return;
    const settled = rows.flatMap(({ said, http }) =>
      (said?.groups ?? []).flatMap(({ role, voters, learners, outgoing }, group) => {
        if (role !== 'leader' || outgoing.length > 0) return [];
        const coming = joining.filter((name) => !voters.includes(name));
        const staying = voters.filter((name) => !leaving.includes(name));
        const strange = coming.find((name) => !learners.includes(name));
        if (coming.length === 0 && staying.length === voters.length) return [group];
        if (strange !== undefined) ask(http, { change: 'add-learner', server: strange, group });
        else {
          for (const name of coming) this.roster.votes(name);
          ask(http, { change: 'change-voters', servers: [...staying, ...coming], group });
        }
        return [];
      }),
    );
    if (new Set(settled).size === this.folder.shape.groups) this.roster.settled();
  }
}
