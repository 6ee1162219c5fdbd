import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { whyNoSources } from '../../replica/names.ts';
import { isMember } from '../../replica/outsiders.ts';
import { protocolName, withProtocol } from '../../replica/protocols/index.ts';
import { createTracer } from '../../replica/trace/tracer.ts';
import { type Application, UnreadableError } from './application.ts';
import { ChunkError } from './chunks/chunks.ts';
import { type Cutting, configFor, createEmbedded, type Embedded } from './create-server.ts';
import { Directory, SecondClusterError } from './directory.ts';
import { type DataFolder, openDataFolder } from './disk/data-folder.ts';
import { type Identity, readIdentity, StoreError } from './disk/identity.ts';
import { type Emit, eventLog } from './events.ts';
import { Monitor } from './monitor.ts';
import { addressOf, agreement, checkOptions, OptionError, type ServerOptions, settingsFor } from './options.ts';
import { prepareStop } from './planned-stop.ts';
import { spaceOf } from './resources.ts';
import type { Server, Settings } from './server.ts';
import { keyFrom } from './tcp/frames.ts';
import type { Party } from './tcp/handshake.ts';
import { Peers, RefusedError } from './tcp/peers.ts';
import { openTraceFile, type TraceFile } from './trace-file.ts';
import { realWorld, type World } from './world/world.ts';

/** Starts a server with a folder and TCP connections. */

/** The maximum number of distinct messages per `pause`. */
const MAX_MESSAGES = 1000;

/**
 * Wraps a log so that repeated messages are suppressed. Otherwise every reconnection would repeat its error, and anyone who can reach the port could
 * fill the disk.
 * @param pause milliseconds until the same message is logged again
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
  /** Resolves only if the server fails. The process must then exit. */
  readonly failed: Promise<Error>;
  /**
   * Refuses new operations with `timeout`, finishes the accepted ones, hands over leadership, and closes the connections and the folder. Without a
   * quorum, it gives up after 3 seconds for the operations and 3 more for the handover.
   */
  stop(): Promise<void>;
}

const WAITING_MS = 3000;
const QUIET_MS = 60_000;
const POLL_MS = 10;
/** How long a stop waits for the folder's last writes. */
const CLOSING_MS = { normal: 10_000, stalled: 1000 } as const;

/** Closes resources in the reverse order of opening. */
class Closing {
  private readonly all: (() => Promise<void> | void)[] = [];

  add(close: () => Promise<void> | void): void {
    this.all.push(close);
  }

  async run(): Promise<void> {
    for (const close of this.all.splice(0).reverse()) await close();
  }
}

/** Stops waiting if the disk does not answer. The lock is held until the writes have ended, because a late write would damage the next server's log. */
async function closeFolder(store: DataFolder, isStalled: boolean, emit: Emit): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<'late'>((resolve) => {
    timer = setTimeout(resolve, CLOSING_MS[isStalled ? 'stalled' : 'normal'], 'late');
  });
  if ((await Promise.race([store.close(), late]).finally(() => clearTimeout(timer))) === 'late')
    emit({
      level: 'error',
      event: 'disk-stalled',
      reason: 'the server has stopped, but its folder stays locked until the disk finishes its writes',
    });
}

/** Logs the problems with connections, and remembers each member's latest one. */
class ConnectionProblems {
  private readonly log: (message: string) => void;
  private readonly isKnown: (name: string) => boolean;
  private readonly latest: Map<string, { readonly why: string; readonly at: number }> = new Map();

  constructor(emit: Emit, isKnown: (name: string) => boolean) {
    this.log = quietLog((reason) => emit({ level: 'warn', event: 'connection-problem', reason }), QUIET_MS);
    this.isKnown = isKnown;
  }

  add(who: string, why: string): void {
    if (this.isKnown(who)) this.latest.set(who, { why, at: performance.now() });
    this.log(`${who}: ${why}`);
  }

  recent(name: string): string | undefined {
    const problem = this.latest.get(name);
    return problem !== undefined && performance.now() - problem.at < WAITING_MS ? problem.why : undefined;
  }
}

/** Sets up the connections to the other servers. Messages that arrive before the server is created are dropped. */
function connect(
  options: ServerOptions,
  directory: Directory,
  party: Party,
  server: () => Pick<Server<never, unknown>, 'receive' | 'status'> | undefined,
  broken: (who: string, why: string) => void,
): Peers {
  const { self, peers, tls } = options;
  const others = Object.entries(peers).flatMap(([name, text]) => (name === self ? [] : [[name, addressOf(text)] as const]));
  // A removed member is still dialled, so that it learns of its removal. Its successor may reuse the address, so errors are not logged.
  const wasRemoved = (name: string): boolean =>
    directory.isOpen &&
    directory.addressOf(name) !== undefined &&
    server()
      ?.status()
      .groups.some((view) => isMember(view, name)) === false;
  return new Peers({
    party,
    others: Object.fromEntries(others),
    ...(tls === undefined ? {} : { tls }),
    directory,
    meet: (visitor) => directory.meet(visitor),
    receive: (from, envelopes) => (directory.admits(from) ? server()?.receive(from, envelopes) : undefined),
    broken: (who, why) => (wasRemoved(who) ? undefined : broken(who, why)),
  });
}

/** At the first start, waits until all other servers accept this one. This keeps a server that has lost its folder from rejoining under its old name. */
async function join({ isNew = false, signal }: ServerOptions, store: DataFolder, party: Party, peers: Peers, emit: Emit): Promise<void> {
  if (store.identity.joined) return;
  if (!isNew) {
    const asked = peers.ask({ ...party, joined: false }, signal);
    const timer = setInterval(() => {
      const missing = peers.missing().join(', ');
      const reason = `waiting for ${missing}: at its first start a server asks all others whether they know it (with the option isNew, or --new, it does not ask)`;
      emit({ level: 'warn', event: 'first-start', reason });
    }, WAITING_MS);
    try {
      await asked;
    } catch (error) {
      // Another server knows this server by a different folder.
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
  store: DataFolder,
  world: World,
  trace?: TraceFile,
): Embedded<V, O, R> {
  const protocol = protocolName(store.identity.agreed.protocol ?? '');
  if (protocol === undefined) throw new Error(`there is no protocol ${store.identity.agreed.protocol}`);
  return withProtocol(protocol, (runnable, traced) => {
    const tracer =
      trace &&
      createTracer({
        self: options.self,
        groups: settings.boundaries.length + 1,
        traced,
        config: configFor(runnable, settings),
        act: runnable.act,
        write: trace.write,
      });
    return createEmbedded(settings, runnable, app, world, tracer);
  });
}

/**
 * Waits until all groups have loaded the snapshots that were on the disk. The server already votes and stores entries meanwhile. Loading a newer snapshot
 * from the leader is part of catching up, which goes on after the start.
 * @throws Error if it fails
 */
async function untilLoaded<V, O, R>(server: Embedded<V, O, R>, signal: AbortSignal | undefined): Promise<void> {
  let failure: Error | undefined;
  server.onFailure((error) => {
    failure = error;
  });
  while (server.status().groups.some(({ snapshot, applied }) => snapshot?.isLoading === true && applied === 0)) {
    if (signal?.aborted === true) throw new Error('stopped before it had loaded its data');
    await sleep(POLL_MS);
    if (failure !== undefined) throw failure;
  }
}

/**
 * Starts a server that replicates an application, with a data folder and connections to the other servers. At its first start a server waits for all
 * others, so start the servers of a new cluster concurrently.
 * @throws OptionError if an option is invalid
 * @throws StoreError if the folder is damaged or belongs to another server
 * @throws Error if a port is taken, or another server refuses this one
 */
export async function startServer<V, O, R>(options: ServerOptions, app: Application<V, O, R>): Promise<RunningServer<O, R> & Cutting<V>> {
  return published(await startEmbedded(options, app));
}

/** Hides the extras of a running server. */
export function published<V, O, R>({ server, failed, stop }: Started<V, O, R>): RunningServer<O, R> & Cutting<V> {
  return {
    server,
    failed,
    stop: () => stop(),
    cut: (done) => server.cut(done),
    look: (group, done) => server.look(group, done),
    watch: (group, see) => server.watch(group, see),
  };
}

/** A running server, with the extras that the library and the store need. */
export interface Started<V, O, R> extends RunningServer<O, R> {
  readonly server: Embedded<V, O, R>;
  readonly directory: Directory;
  readonly monitor: Monitor;
  readonly store: Pick<DataFolder, 'finishRestore'>;
  /** The latest error of the connection with a server, if it is recent. */
  problemWith(name: string): string | undefined;
  /** See `Clients`. */
  stop(halt?: () => void, isIdle?: () => boolean): Promise<void>;
}

/** @throws OptionError if the folder's protocol does not support an option */
function checkProtocol({ leaseReads, syncFrom }: ServerOptions, agreed: Readonly<Record<string, string>>): void {
  const refusal = whyNoSources(syncFrom, agreed.protocol);
  if (refusal !== undefined) throw new OptionError(refusal);
  if (leaseReads === true && agreed.protocol !== 'raft') throw new OptionError(`${agreed.protocol} has no leases; only Raft does`);
  if (agreed['accept-quorum'] !== undefined && agreed.protocol !== 'multi-paxos')
    throw new OptionError(`${agreed.protocol} always needs a majority; only MultiPaxos has other quorums`);
}

/** Rejects names that were added to the options after the cluster was created, because that does not make them members. @throws OptionError */
function checkMembers({ data }: ServerOptions, names: readonly string[], { agreed, addresses = {} }: Identity): void {
  const unknown = names.find((name) => !agreed.members?.split(',').includes(name) && !Object.hasOwn(addresses, name));
  if (unknown !== undefined)
    throw new OptionError(
      `members lists ${unknown}, but the cluster of ${data} began with ${agreed.members}: leave ${unknown} out, and add it with addMember. If this member has never been added, delete its folder instead`,
    );
}

/** @throws StoreError if this would be the first start of a first member */
function forbidFounding({ self, data, members, peers }: ServerOptions, firstMembers: readonly string[] | undefined): void {
  const stored = readIdentity(data);
  const founders = firstMembers ?? members ?? stored?.agreed.members?.split(',') ?? Object.keys(peers);
  if (stored?.joined !== true && founders.includes(self))
    throw new StoreError(
      `${data} contains no cluster, and ${self} may not found a cluster because bootstrap is off: check the path, or repeat an unfinished restore. If the folder is lost, join under a new name`,
    );
}

/** Like `startServer`. @param firstMembers enables members that are not listed in `peers`. Only a new folder stores these names. */
export async function startEmbedded<V, O, R>(
  options: ServerOptions,
  app: Application<V, O, R>,
  firstMembers?: readonly string[],
  isRestoring = false,
): Promise<Started<V, O, R>> {
  checkOptions(options);
  // A member of the library may prefer a source that joins later.
  const stranger = firstMembers === undefined ? options.syncFrom?.find((name) => options.peers[name] === undefined) : undefined;
  if (stranger !== undefined)
    throw new OptionError(`the sync source ${stranger} is not among the servers: ${Object.keys(options.peers).join(', ')}`);
  if (options.bootstrap === false && !isRestoring) forbidFounding(options, firstMembers);
  const { self, peers: addresses, key } = options;
  const emit = eventLog(self, options.log);
  const closing = new Closing();
  try {
    const { asked, defaults } = agreement(options);
    const first = firstMembers && { members: firstMembers.toSorted().join(',') };
    const store = await openDataFolder(
      options.data,
      { name: self, asked, defaults: { ...defaults, ...first }, isComplete: first !== undefined, isRestoring },
      (reason, event) => emit({ level: 'warn', event, reason }),
    );
    let running: Embedded<V, O, R> | undefined;
    closing.add(() => closeFolder(store, running?.control.disk.isStalled === true, emit));
    // A member shares its thread with the user's program, which must go on if the disk stalls.
    if (first !== undefined) store.disk.neverBlock();
    const { store: id, agreed } = store.identity;
    checkProtocol(options, agreed);
    checkMembers(options, firstMembers ?? [], store.identity);
    const clusterId = (): string => store.identity.clusterId ?? '';
    const directory = new Directory(store, addresses, first !== undefined);
    const party: Party = { self, store: id, joined: true, agreed, clusterId, memory: directory, ...(key && { key: keyFrom(key) }) };
    const problems = new ConnectionProblems(emit, (name) => Object.hasOwn(addresses, name) || directory.addressOf(name) !== undefined);
    const peers = connect(
      options,
      directory,
      party,
      () => running,
      (who, why) => problems.add(who, why),
    );
    closing.add(() => peers.close());
    await peers.listen(addressOf(options.listen ?? addresses[self] ?? ''));
    await join(options, store, party, peers, emit);
    const trace =
      options.trace === undefined
        ? undefined
        : openTraceFile(options.trace, (error) =>
            emit({ level: 'warn', event: 'trace-ended', reason: `the trace log ends here: ${error}` }),
          );
    if (trace !== undefined) closing.add(() => trace.close());
    const listed = settingsFor(options, agreed, `${self}.${randomUUID()}`);
    const servers = [...new Set([...listed.servers, ...listed.members])].toSorted();
    const settings = first === undefined ? listed : { ...listed, servers, acceptsUnlisted: true, followerReads: true };
    let fail = (_: Error): void => {};
    const failed = new Promise<Error>((resolve) => {
      fail = resolve;
    });
    const world: World = {
      ...realWorld(store.disk, (to, envelopes) => peers.send(to, envelopes), fail),
      chunks: store.chunks,
      upgraded: () => store.raiseFormat(),
      introduce: (name, address) => directory.introduce(name, address),
      leads: (term, voters) => directory.leads(term, voters),
      clusterId: () => store.identity.clusterId,
    };
    const server = create(app, options, settings, store, world, trace);
    running = server;
    closing.add(() => new Promise((done) => server.stop(done)));
    const isConnected = (name: string): boolean => peers.isThere(name);
    const monitor = new Monitor({
      status: () => server.status(),
      control: server.control,
      measureSpace: () => spaceOf(options.data),
      whyUnreachable: (name) =>
        isConnected(name) ? undefined : (problems.recent(name) ?? 'the connection was closed, or cannot be opened'),
      emit,
    });
    closing.add(() => server.control.inquiries.abandon());
    closing.add(() => monitor.close());
    let hasFailed = false;
    server.onFailure((error) => {
      hasFailed = true;
      try {
        if (error instanceof SecondClusterError) store.markSecondCluster(error.message);
      } catch (cause) {
        error.message += `. Do not restart ${self}, because that file could not be written: ${cause}`;
      }
      monitor.failed(error);
    });
    directory.serve(peers, server);
    peers.dial(party);
    await untilLoaded(server, options.signal);
    let stopping: Promise<void> | undefined;
    const stop = (halt = (): void => {}, isIdle = (): boolean => true): Promise<void> => {
      stopping ??= prepareStop({ server, control: server.control, isConnected, hasFailed: () => hasFailed, emit }, { halt, isIdle })
        .finally(() => closing.run())
        .then(() => {
          // From now on the result is `stopped`, so that callers who retry after `timeout` give up.
          server.control.isRefusing = false;
        });
      return stopping;
    };
    return { server, directory, monitor, store, problemWith: (name) => problems.recent(name), failed, stop };
  } catch (error) {
    await closing.run();
    throw error instanceof UnreadableError || error instanceof ChunkError ? new StoreError(`${options.data}: ${error.message}`) : error;
  }
}
