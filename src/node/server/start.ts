import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { whyNoSources } from '../../replica/names.ts';
import { protocolName, withProtocol } from '../../replica/protocols/index.ts';
import { createTracer } from '../../replica/trace/tracer.ts';
import { Connections } from './connections.ts';
import { type Application, UnreadableError } from './contract/application.ts';
import {
  addressOf,
  agreement,
  checkOptions,
  OptionError,
  openHost,
  type ServerOptions,
  settingsFor,
} from './contract/options.ts';
import type { Server, Settings } from './contract/server.ts';
import { type Cutting, configFor, createEmbedded, type LockstepServer } from './create-server.ts';
import { checkUnused, type DataDirectory, openDataDirectory } from './disk/data-directory.ts';
import { type Identity, readIdentity, StoreError } from './disk/identity.ts';
import { openTraceFile, type TraceFile } from './disk/trace-file.ts';
import { SecondClusterError } from './membership/directory.ts';
import { type Emit, eventLog } from './monitoring/events.ts';
import { Monitor } from './monitoring/monitor.ts';
import { spaceOf } from './monitoring/resources.ts';
import { prepareStop } from './planned-stop.ts';
import { ChunkError } from './snapshots/chunks.ts';
import type { Peers } from './tcp/peers.ts';
import { realWorld, type World } from './world/world.ts';

/** Starts a server with a data directory and TCP connections. */

/** A server that runs in this process. */
export interface RunningServer<O, R> {
  readonly server: Server<O, R>;
  /** Resolves only if the server fails. The process must then exit. */
  readonly failed: Promise<Error>;
  /**
   * Refuses new operations with `timeout`, finishes the accepted ones, transfers leadership, and
   * closes the connections and the data directory. Without a quorum, it gives up after 3 seconds
   * for the operations and 3 more for the leadership transfer.
   */
  stop(): Promise<void>;
}

const POLL_MS = 10;
/** How long a stop waits for the data directory's last writes. */
const CLOSING_MS = { normal: 10_000, stalled: 1000 } as const;

/**
 * Stops waiting if the disk does not answer. The lock is held until the writes have ended, because
 * a late write would damage the next server's log.
 */
async function closeDirectory(
  store: DataDirectory,
  trace: TraceFile | undefined,
  isStalled: boolean,
  emit: Emit,
): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<'late'>((done) => {
    timer = setTimeout(done, CLOSING_MS[isStalled ? 'stalled' : 'normal'], 'late');
  });
  const closed = trace === undefined ? store.close() : trace.close().then(() => store.close());
  if ((await Promise.race([closed, late]).finally(() => clearTimeout(timer))) === 'late')
    emit({
      level: 'error',
      event: 'disk-stalled',
      reason:
        'the server has stopped, but its data directory stays locked until the disk finishes its writes',
    });
}

function create<V, O, R>(
  app: Application<V, O, R>,
  settings: Settings,
  name: string | undefined,
  world: World,
  trace?: TraceFile,
): LockstepServer<V, O, R> {
  const protocol = protocolName(name ?? '');
  if (protocol === undefined) throw new Error(`there is no protocol ${name}`);
  return withProtocol(protocol, (runnable, traced) => {
    const config = configFor(runnable, settings);
    const groups = settings.boundaries.length + 1;
    const tracer =
      trace &&
      createTracer({
        self: settings.self,
        groups,
        traced,
        config,
        act: runnable.act,
        write: trace.write,
      });
    return createEmbedded(
      settings,
      runnable,
      app,
      { ...world, ...(trace && { afterTrace: trace.afterWrites }) },
      tracer,
    );
  });
}

/**
 * Waits until all groups have loaded the snapshots that were on the disk. The server already votes
 * and stores entries meanwhile. Loading a newer snapshot from the leader is part of catching up,
 * which goes on after the start.
 * @throws Error if it fails
 */
async function untilLoaded<V, O, R>(
  server: LockstepServer<V, O, R>,
  signal: AbortSignal | undefined,
): Promise<void> {
  while (
    server.status().groups.some(({ snapshot, applied }) => snapshot.isLoading && applied === 0)
  ) {
    if (signal?.aborted === true) throw new Error('stopped before it had loaded its data');
    await sleep(POLL_MS);
    if (server.turns.failure !== undefined) throw server.turns.failure;
  }
}

/**
 * Starts a server that replicates an application, with a data directory and connections to the
 * other servers. At its first start a server waits for all others, so start the servers of a new
 * cluster concurrently.
 * @throws OptionError if an option is invalid
 * @throws StoreError if the data directory is damaged or belongs to another server
 * @throws Error if a port is taken, or another server refuses this one
 */
export async function startServer<V, O, R>(
  options: ServerOptions,
  app: Application<V, O, R>,
): Promise<RunningServer<O, R> & Cutting<V>> {
  return published(await startEmbedded(options, app));
}

/** Hides the extras of a running server. */
export function published<V, O, R>({
  server,
  failed,
  stop,
}: Started<V, O, R>): RunningServer<O, R> & Cutting<V> {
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
  readonly server: LockstepServer<V, O, R>;
  readonly connections: Connections;
  readonly monitor: Monitor;
  readonly store: Pick<DataDirectory, 'identity' | 'finishRestore'>;
  /** See `Clients`. */
  stop(halt?: () => void, isIdle?: () => boolean): Promise<void>;
}

/** @throws OptionError if the data directory's protocol does not support an option */
function checkProtocol(
  { leaseReads, syncFrom }: ServerOptions,
  agreed: Readonly<Record<string, string>>,
): void {
  const refusal = whyNoSources(syncFrom, agreed.protocol);
  if (refusal !== undefined) throw new OptionError(refusal);
  if (leaseReads === true && agreed.protocol !== 'raft')
    throw new OptionError(`${agreed.protocol} has no leases; only Raft does`);
  if (agreed['accept-quorum'] !== undefined && agreed.protocol !== 'multi-paxos')
    throw new OptionError(
      `${agreed.protocol} always needs a majority; only MultiPaxos has other quorums`,
    );
}

/**
 * Rejects names that were added to the options after the cluster was created, because that does not
 * make them members.
 * @throws OptionError
 */
function checkMembers(
  { data }: ServerOptions,
  names: readonly string[],
  { agreed, addresses = {} }: Identity,
): void {
  const unknown = names.find(
    (name) => !agreed.members?.split(',').includes(name) && !Object.hasOwn(addresses, name),
  );
  if (unknown !== undefined)
    throw new OptionError(
      `members lists ${unknown}, but the cluster of ${data} began with ${agreed.members}: leave ${unknown} out, and add it with addMember. If this server has never been added, delete its data directory instead`,
    );
}

/**
 * Whether this is the first start of an initial member. @throws StoreError for a foreign data
 * directory
 */
function isFirstStartOfInitialMember(
  { self, data, members, peers }: ServerOptions,
  initialMembers: readonly string[] | undefined,
): boolean {
  const stored = readIdentity(data);
  // An unfinished restore, or a data directory with other files, needs other advice.
  if (stored === undefined && existsSync(data)) checkUnused(data);
  const initial =
    initialMembers ?? members ?? stored?.agreed.members?.split(',') ?? Object.keys(peers);
  return stored?.joined !== true && initial.includes(self);
}

function unrequestedBootstrap({ self, data }: ServerOptions): StoreError {
  return new StoreError(
    `${resolve(data)} contains no cluster. If ${self} has run before, check the path and its volume; if its data directory is lost, join the cluster under a new name. To create a new cluster, start each initial member once with the option bootstrap: true, or --bootstrap`,
  );
}

/**
 * An empty server knows no cluster id, and joins the first cluster that passes the handshake. So
 * only a key, a certificate or a name keeps the clusters of other machines out.
 * @throws OptionError
 */
function checkClusterName(options: ServerOptions, defaultName: string | undefined): void {
  const { self, data, cluster } = options;
  const host = openHost(options);
  if (host !== undefined && cluster === undefined && readIdentity(data)?.joined !== true)
    throw new OptionError(
      `${self} has no data yet, and would join any cluster that connects on ${host}: give all servers a key, or a name of their own with the option cluster, or --cluster. To join an existing cluster that was given no name, pass the name ${defaultName}`,
    );
}

/** @throws OptionError */
function checkSources({ syncFrom, peers }: ServerOptions): void {
  const unlisted = syncFrom?.find((name) => peers[name] === undefined);
  if (unlisted !== undefined)
    throw new OptionError(
      `the sync source ${unlisted} is not among the servers: ${Object.keys(peers).join(', ')}`,
    );
}

function worldOf(store: DataDirectory, connections: Connections, fail: World['fail']): World {
  const { directory } = connections;
  return {
    ...realWorld(store, (to, envelopes) => connections.send(to, envelopes), fail),
    introduce: (name, address) => directory.introduce(name, address),
    leads: (term, voters) => directory.leads(term, voters),
    clusterId: () => store.identity.clusterId,
  };
}

/** Logs the server's changes and its failure. */
function startMonitor<V, O, R>(
  server: LockstepServer<V, O, R>,
  store: DataDirectory,
  connections: Connections,
  emit: Emit,
): Monitor {
  const monitor = new Monitor({
    status: () => server.status(),
    control: server.control,
    measureSpace: () => spaceOf(store.directory),
    whyUnreachable: (name) => connections.whyUnreachable(name),
    emit,
  });
  server.turns.onFailure((error) => {
    try {
      if (error instanceof SecondClusterError) store.markSecondCluster(error.message);
    } catch (cause) {
      error.message += `. Do not restart ${server.settings.self}, because that file could not be written: ${cause}`;
    }
    monitor.failed(error);
  });
  return monitor;
}

/**
 * Returns a function that takes the steps of a planned stop, and then calls `close`. Further calls
 * only wait.
 */
function stopperOf<V, O, R>(
  server: LockstepServer<V, O, R>,
  peers: Peers,
  emit: Emit,
  close: () => Promise<void>,
): Started<V, O, R>['stop'] {
  const isConnected = (name: string): boolean => peers.isThere(name);
  const hasFailed = (): boolean => server.turns.failure !== undefined;
  let stopping: Promise<void> | undefined;
  return (halt = () => {}, isIdle = () => true) => {
    stopping ??= prepareStop(
      { server, control: server.control, isConnected, hasFailed, emit },
      { halt, isIdle },
    )
      .finally(close)
      .then(() => {
        // From now on the result is `stopped`, so that callers who retry after `timeout` give up.
        server.control.isRefusing = false;
      });
    return stopping;
  };
}

/**
 * Like `startServer`.
 * @param initialMembers enables members that are not listed in `peers`. Only a new data directory
 *   stores these names.
 */
export async function startEmbedded<V, O, R>(
  options: ServerOptions,
  app: Application<V, O, R>,
  initialMembers?: readonly string[],
  isRestoring = false,
): Promise<Started<V, O, R>> {
  const isLibraryMember = initialMembers !== undefined;
  checkOptions(options);
  // A member of the library may prefer a source that joins later.
  if (!isLibraryMember) checkSources(options);
  const isBootstrapping = !isRestoring && isFirstStartOfInitialMember(options, initialMembers);
  if (isBootstrapping && options.bootstrap !== true) throw unrequestedBootstrap(options);
  const { asked, defaults } = agreement(options, initialMembers);
  checkClusterName(options, asked.cluster ?? defaults.cluster);
  const emit = eventLog(options.self, options.log);
  const warn = (reason: string, event: string): void => emit({ level: 'warn', event, reason });
  const closers: (() => Promise<void> | void)[] = [];
  const closeAll = async (): Promise<void> => {
    for (const close of closers.splice(0).reverse()) await close();
  };
  try {
    const owner = {
      name: options.self,
      asked,
      defaults,
      isComplete: isLibraryMember,
      isRestoring,
    };
    const store = await openDataDirectory(options.data, owner, warn);
    let server: LockstepServer<V, O, R> | undefined;
    let trace: TraceFile | undefined;
    closers.push(() => closeDirectory(store, trace, server?.control.disk.isStalled === true, emit));
    // A member shares its thread with the user's program, which must go on if the disk stalls.
    if (isLibraryMember) store.disk.blockOnlyIn('checks');
    const { agreed } = store.identity;
    checkProtocol(options, agreed);
    checkMembers(options, initialMembers ?? [], store.identity);
    if (options.bootstrap === true && store.identity.joined)
      warn(
        'the cluster exists, so leave out bootstrap: it would create another one if this data directory were missing',
        'bootstrap-left-on',
      );

    const connections = new Connections(options, store, isLibraryMember, emit);
    closers.push(() => connections.close());
    await connections.peers.listen(addressOf(options.listen ?? options.peers[options.self] ?? ''));
    await connections.join(options, store, emit);
    if (isBootstrapping)
      emit({
        level: 'info',
        event: 'founding',
        reason: `${resolve(options.data)} was empty, so this server bootstraps a cluster`,
      });

    const traceEnded = (error: unknown): void =>
      warn(`the trace log ends here: ${error}`, 'trace-ended');
    trace =
      options.trace === undefined ? undefined : await openTraceFile(options.trace, traceEnded);
    const listed = settingsFor(options, agreed, `${options.self}.${randomUUID()}`);
    const servers = [...new Set([...listed.servers, ...listed.members])].toSorted();
    const settings = isLibraryMember
      ? { ...listed, servers, acceptsUnlisted: true, followerReads: true }
      : listed;
    let fail = (_: Error): void => {};
    const failed = new Promise<Error>((done) => {
      fail = done;
    });
    server = create(app, settings, agreed.protocol, worldOf(store, connections, fail), trace);
    const { turns, control } = server;
    closers.push(() => new Promise((done) => turns.stop(done)));

    const monitor = startMonitor(server, store, connections, emit);
    closers.push(() => control.inquiries.abandon());
    closers.push(() => monitor.close());
    connections.serve(server);
    await untilLoaded(server, options.signal);
    return {
      server,
      connections,
      monitor,
      store,
      failed,
      stop: stopperOf(server, connections.peers, emit, closeAll),
    };
  } catch (error) {
    await closeAll();
    throw error instanceof UnreadableError || error instanceof ChunkError
      ? new StoreError(`${options.data}: ${error.message}`)
      : error;
  }
}
