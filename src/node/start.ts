import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Access, accessBy, accessOf } from './access/users.ts';
import { type Application, UnreadableError } from './application.ts';
import { type Cutting, createServer, leaseTimesFor } from './create-server.ts';
import { StoreError } from './disk/identity.ts';
import { openStore, type Store } from './disk/store.ts';
import { serveHttp } from './http/index.ts';
import { keyStore } from './kv/key-store.ts';
import type { KvOp, KvResponse } from './kv/operations.ts';
import { measured } from './latency.ts';
import type { Listening } from './listening.ts';
import { addressOf, agreement, checkHost, checkOptions, OptionError, type ServerOptions } from './options.ts';
import { protocolName, withProtocol } from './protocols/index.ts';
import { serveResp } from './resp/index.ts';
import type { Server, Settings } from './server.ts';
import { keyFrom } from './tcp/frames.ts';
import type { Party } from './tcp/handshake.ts';
import { Peers, RefusedError } from './tcp/peers.ts';
import { createTracer, openTraceFile, type TraceFile } from './trace/tracer.ts';
import { realWorld } from './world.ts';

/** Starts servers that are processes of their own: `startServer` with any application, `startNode` with keys and values for clients of Redis and HTTP. */

/** The most messages that are remembered. */
const MAX_MESSAGES = 1000;

/**
 * A log that says the same thing once in a while: what is wrong with a connection is wrong again at the next attempt, and whoever can reach a port
 * could fill a disk.
 * @param pause milliseconds until a message is said again
 */
export function quietLog(log: (message: string) => void, pause: number): (message: string) => void {
  const said = new Map<string, number>();
  return (message) => {
    const now = performance.now();
    for (const [old, at] of said) {
      if (now - at < pause) break;
      said.delete(old);
    }
    if (said.has(message) || said.size >= MAX_MESSAGES) return;
    said.set(message, now);
    log(message);
  };
}

/** A server that runs in this process. */
export interface RunningServer<O, R> {
  readonly server: Server<O, R>;
  /** Resolves if the server cannot go on, and never otherwise; then the process must end. */
  readonly failed: Promise<Error>;
  /** Hands over what it leads, finishes what it writes, and lets go of everything. */
  stop(): Promise<void>;
}

const WAITING_MS = 3000;
const QUIET_MS = 60_000;
const POLL_MS = 10;

/** Lets go of what was opened, the last first. */
class Closing {
  private readonly all: (() => Promise<void> | void)[] = [];

  add(close: () => Promise<void> | void): void {
    this.all.push(close);
  }

  async run(): Promise<void> {
    for (const close of this.all.splice(0).reverse()) await close();
  }
}

function settingsFor(
  { self, peers, protocol, leaseReads, clockDrift, tuning }: ServerOptions,
  agreed: Readonly<Record<string, string>>,
): Settings {
  return {
    self,
    members: (agreed.members ?? '').split(','),
    servers: Object.keys(peers).toSorted(),
    boundaries: JSON.parse(agreed.boundaries ?? '[]'),
    heartbeat: 100,
    election: 1000,
    // Who pulls entries asks for the next ones when it has the last.
    pipeline: protocol === 'pull-raft' ? 1 : 8,
    batchSize: 1_000_000,
    snapshotSize: 16_000_000,
    leastSnapshotSize: tuning?.snapshotSize ?? 4_000_000,
    ...(leaseReads === undefined ? {} : { leaseReads }),
    ...(clockDrift === undefined ? {} : { clockDrift }),
    ...(agreed['accept-quorum'] === undefined ? {} : { acceptQuorum: Number(agreed['accept-quorum']) }),
    ...tuning,
    // The same on all servers, or their state machines would not be.
    sessionTimeout: 3_600_000,
    gateway: { client: `${self}.${randomUUID()}`, window: 10_000, patience: 10_000, retry: 1000 },
  };
}

/** The connections with the other servers. What they send before there is a server to take it is lost. */
function connect<O, R>(options: ServerOptions, store: Store, party: Party, receiver: () => Server<O, R> | undefined): Peers {
  const { self, peers, tls, log = () => {} } = options;
  const quiet = quietLog(log, QUIET_MS);
  const others = Object.entries(peers).flatMap(([name, text]) => (name === self ? [] : [[name, addressOf(text)] as const]));
  return new Peers({
    party,
    others: Object.fromEntries(others),
    ...(tls === undefined ? {} : { tls }),
    meet: ({ name, store: theirs, joined }) => {
      if (peers[name] === undefined) return `${self} was not told of ${name}`;
      if (joined ? store.knows(name, theirs) : (store.identity.peers[name] ?? theirs) === theirs) return undefined;
      return `${name} has taken part before, and has lost what it knew: start it under another name, add that as a member, and remove ${name}`;
    },
    receive: (from, envelopes) => receiver()?.receive(from, envelopes),
    broken: (who, why) => quiet(`${who}: ${why}`),
  });
}

/** Waits until all others have said that this server may take part: one that has lost its folder must not begin anew under its old name. */
async function join({ isNew = false, log = () => {}, signal }: ServerOptions, store: Store, party: Party, peers: Peers): Promise<void> {
  if (store.identity.joined) return;
  if (!isNew) {
    const asked = peers.ask({ ...party, joined: false }, signal);
    const timer = setInterval(() => {
      const missing = peers.missing().join(', ');
      log(`waiting for ${missing}: at its first start a server asks all others whether they know it (with --new it does not ask)`);
    }, WAITING_MS);
    try {
      await asked;
    } catch (error) {
      // The others know of a folder that this one is not.
      throw error instanceof RefusedError ? new StoreError(error.message) : error;
    } finally {
      clearInterval(timer);
    }
  }
  store.join();
}

function create<V, O, R>(
  app: Application<V, O, R>,
  options: ServerOptions,
  settings: Settings,
  store: Store,
  peers: Peers,
  fail: (error: Error) => void,
  trace?: TraceFile,
): Server<O, R> & Cutting<V> {
  const world = { ...realWorld(store.disk, (to, envelopes) => peers.send(to, envelopes), fail), upgraded: () => store.raiseFormat() };
  const protocol = protocolName(store.identity.agreed.protocol ?? '');
  if (protocol === undefined) throw new Error(`there is no protocol ${store.identity.agreed.protocol}`);
  return withProtocol(protocol, (runnable, traced) => {
    const tracer =
      trace &&
      createTracer({
        self: options.self,
        groups: settings.boundaries.length + 1,
        traced,
        config: () =>
          runnable.config(settings.members, (machine) => machine, settings.servers, leaseTimesFor(settings), settings.acceptQuorum),
        act: runnable.act,
        write: trace.write,
      });
    return createServer(settings, runnable, app, world, tracer);
  });
}

/** Asks another server that is there to lead in place of this one, for each group that it leads, and waits a while for it. */
async function handOver<O, R>(server: Server<O, R>, peers: Peers, patience: number): Promise<void> {
  const led = () => server.status().groups.filter(({ role }) => role === 'leader');
  const end = performance.now() + patience;
  const asked = led().map(async ({ group, voters }) => {
    for (const j of voters.filter((name) => peers.isThere(name))) {
      const refusal = await new Promise<string | undefined>((done) => server.change(group, { type: 'TransferLeadership', j }, done));
      if (refusal === undefined) return true;
    }
    return false;
  });
  const isWorthWaiting = (await Promise.all(asked)).includes(true);
  while (isWorthWaiting && led().length > 0 && performance.now() < end) await sleep(POLL_MS);
}

/**
 * Starts a server that replicates an application: its folder, and its connections with the others. At the very first start of a server it waits
 * for all others, so those of a new cluster are to be started at the same time, and not one after the other is ready.
 * @throws OptionError where the options cannot be meant
 * @throws StoreError where its folder is not its own, or damaged
 * @throws Error where a port is taken, or another server refuses this one
 */
export async function startServer<V, O, R>(options: ServerOptions, app: Application<V, O, R>): Promise<RunningServer<O, R> & Cutting<V>> {
  checkOptions(options);
  const { self, peers: addresses, key, log = () => {} } = options;
  const closing = new Closing();
  try {
    const store = await openStore(options.data, { name: self, ...agreement(options) }, log);
    closing.add(() => store.close());
    const { store: id, agreed } = store.identity;
    if (options.leaseReads === true && agreed.protocol !== 'raft')
      throw new OptionError(`${agreed.protocol} has no leases; only Raft does`);
    if (agreed['accept-quorum'] !== undefined && agreed.protocol !== 'multi-paxos')
      throw new OptionError(`${agreed.protocol} always needs a majority; only MultiPaxos has other quorums`);
    const party: Party = { self, store: id, joined: true, agreed, ...(key === undefined ? {} : { key: keyFrom(key) }) };
    let server: Server<O, R> | undefined;
    const peers = connect(options, store, party, () => server);
    closing.add(() => peers.close());
    await peers.listen(addressOf(options.listen ?? addresses[self] ?? ''));
    await join(options, store, party, peers);
    const trace =
      options.trace === undefined ? undefined : openTraceFile(options.trace, (error) => log(`the trace log ends here: ${error}`));
    if (trace !== undefined) closing.add(() => trace.close());
    const settings = settingsFor(options, agreed);
    let fail = (_: Error): void => {};
    const failed = new Promise<Error>((resolve) => {
      fail = resolve;
    });
    const running = create(app, options, settings, store, peers, fail, trace);
    server = running;
    closing.add(() => new Promise((done) => running.stop(done)));
    peers.dial(party);
    const stop = async (): Promise<void> => {
      await handOver(running, peers, settings.election);
      await closing.run();
    };
    return {
      server: running,
      failed,
      stop,
      cut: (done) => running.cut(done),
      look: (group, done) => running.look(group, done),
      watch: (group, see) => running.watch(group, see),
    };
  } catch (error) {
    await closing.run();
    throw error instanceof UnreadableError ? new StoreError(`${options.data}: ${error.message}`) : error;
  }
}

/** What a server of keys and values is told. */
export interface NodeOptions extends ServerOptions {
  /** Ports for clients, of Redis and of HTTP; 0: any that is free. */
  readonly respPort: number;
  readonly httpPort: number;
  /** Where it listens for clients; 127.0.0.1 where nothing is said. */
  readonly host?: string;
  /**
   * Who may connect as a client, and do what: the text of a file of users as Redis has it. Everybody may do everything where neither this nor a password
   * is given.
   */
  readonly users?: string;
  /** Whoever knows it may do everything. */
  readonly password?: string;
}

/** A server of keys and values, and the ports that it has. */
export interface RunningNode extends RunningServer<KvOp, KvResponse> {
  readonly respPort: number;
  readonly httpPort: number;
}

/** @throws OptionError */
function accessIn({ users, password }: NodeOptions): Access | undefined {
  if (users !== undefined && password !== undefined)
    throw new OptionError('a file of users already has their passwords; leave out the other one');
  if (password === '') throw new OptionError('the password is empty');
  if (users !== undefined) return accessOf(users);
  return password === undefined ? undefined : accessBy(password);
}

/** Starts a server that keeps keys and values, as `startServer` does, and serves clients. @throws Error as it does */
export async function startNode(options: NodeOptions): Promise<RunningNode> {
  const { host = '127.0.0.1', respPort, httpPort, insecure = false } = options;
  const access = accessIn(options);
  checkHost(host, insecure, access !== undefined);
  const running = await startServer(options, keyStore);
  const clients = measured(running.server);
  const listening: Listening[] = [];
  const stop = async (): Promise<void> => {
    // Clients that wait get their answers while the server hands over.
    await running.stop();
    await Promise.all(listening.map((l) => l.close()));
  };
  try {
    const states = { look: running.look, watch: running.watch };
    const resp = await serveResp({ ...clients.server, ...states }, { host, port: respPort, access });
    listening.push(resp);
    const http = await serveHttp(clients.server, {
      host,
      port: httpPort,
      access,
      latencies: clients.latencies,
      cut: running.cut,
      unmeasured: running.server,
    });
    listening.push(http);
    return { ...running, respPort: resp.port, httpPort: http.port, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
