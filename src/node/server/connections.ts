import { SIZES } from '../../replica/links/signals.ts';
import { isMember } from '../../replica/outsiders.ts';
import { addressOf, type ServerOptions } from './contract/options.ts';
import type { LockstepServer } from './create-server.ts';
import type { DataDirectory } from './disk/data-directory.ts';
import { StoreError } from './disk/identity.ts';
import { Directory } from './membership/directory.ts';
import { Restores } from './membership/restores.ts';
import type { Emit } from './monitoring/events.ts';
import { keyFrom } from './tcp/frames.ts';
import type { Party } from './tcp/handshake.ts';
import { Peers, RefusedError } from './tcp/peers.ts';
import { Traffic, type TrafficOptions } from './traffic.ts';
import type { Envelope } from './world/envelope.ts';

/** The maximum number of distinct messages per `pause`. */
const MAX_MESSAGES = 1000;

/**
 * Wraps a log so that repeated messages are suppressed. Otherwise every reconnection would repeat
 * its error, and anyone who can reach the port could fill the disk.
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

const WAITING_MS = 3000;
const QUIET_MS = 60_000;

type Receiver = Pick<
  LockstepServer<unknown, unknown, unknown>,
  'receive' | 'status' | 'meet' | 'fail' | 'settings'
> &
  Pick<TrafficOptions, 'world' | 'groups'>;

/** A server's connections, with the directory that admits them and the latest problem of each. */
export class Connections {
  readonly directory: Directory;
  readonly peers: Peers;
  private readonly party: Party;
  private readonly problems: Map<string, { readonly why: string; readonly at: number }> = new Map();
  /** Messages are dropped until it is set. */
  private server: Receiver | undefined;
  private traffic: Traffic | undefined;

  /** @param isOpen whether servers that the options do not list may become members */
  constructor(
    { self, peers, key, tls }: ServerOptions,
    store: DataDirectory,
    isOpen: boolean,
    emit: Emit,
  ) {
    const directory = new Directory(store, peers, isOpen);
    const { store: id, agreed } = store.identity;
    const clusterId = (): string => store.identity.clusterId ?? '';
    const others = Object.entries(peers).flatMap(([name, text]) =>
      name === self ? [] : [[name, addressOf(text)] as const],
    );
    const log = quietLog(
      (reason) => emit({ level: 'warn', event: 'connection-problem', reason }),
      QUIET_MS,
    );
    this.directory = directory;
    this.party = {
      self,
      store: id,
      joined: true,
      agreed,
      clusterId,
      memory: directory,
      restores: new Restores({
        store,
        hasLeader: () => this.hasLeader(),
        stopCluster: (reason) => directory.stopCluster(reason),
      }),
      ...(key && { key: keyFrom(key) }),
    };
    this.peers = new Peers({
      party: this.party,
      others: Object.fromEntries(others),
      tls,
      directory,
      meet: (visitor) => directory.meet(visitor),
      receive: (from, items) =>
        directory.admits(from) ? this.traffic?.receive(from, items) : undefined,
      broken: (who, why) => {
        // A removed member is still dialled, so that it learns of its removal. Its successor may
        // reuse the address, so errors are not logged.
        if (this.wasRemoved(who)) return;
        if (Object.hasOwn(peers, who) || directory.addressOf(who) !== undefined)
          this.problems.set(who, { why, at: performance.now() });
        log(`${who}: ${why}`);
      },
    });
  }

  /**
   * At the first start, waits until all other servers accept this one. This keeps a server that has
   * lost its data directory from rejoining under its old name.
   */
  async join(
    { isNew = false, signal }: ServerOptions,
    store: DataDirectory,
    emit: Emit,
  ): Promise<void> {
    if (store.identity.joined) return;
    if (!isNew) {
      const asked = this.peers.ask({ ...this.party, joined: false }, signal);
      const timer = setInterval(() => {
        const missing = this.peers.missing().join(', ');
        const reason = `waiting for ${missing}: at its first start a server asks all others whether they know it (with the option isNew, or --new, it does not ask)`;
        emit({ level: 'warn', event: 'first-start', reason });
      }, WAITING_MS);
      try {
        await asked;
      } catch (error) {
        // Another server knows this server by a different data directory.
        throw error instanceof RefusedError ? new StoreError(error.message) : error;
      } finally {
        clearInterval(timer);
      }
    }
    store.join();
  }

  /** Dials the other servers, and passes their messages to this one. */
  serve(server: Receiver): void {
    const { settings, world, groups } = server;
    this.server = server;
    this.traffic = new Traffic({
      sizes: SIZES,
      election: settings.election,
      run: settings.gateway.client,
      world,
      groups,
      isConnected: (peer) => this.peers.isThere(peer),
      transmit: (to, items) => this.peers.send(to, items),
      deliver: (from, envelopes) => server.receive(from, envelopes),
    });
    this.directory.serve(this.peers, server);
    this.peers.dial(this.party);
  }

  send(to: string, envelopes: readonly Envelope[]): void {
    this.traffic?.send(to, envelopes);
  }

  close(): Promise<void> {
    this.traffic?.close();
    return this.peers.close();
  }

  /** The latest error of the connection with a server, if it is recent. */
  problemWith(name: string): string | undefined {
    const problem = this.problems.get(name);
    return problem !== undefined && performance.now() - problem.at < WAITING_MS
      ? problem.why
      : undefined;
  }

  whyUnreachable(name: string): string | undefined {
    return this.peers.isThere(name)
      ? undefined
      : (this.problemWith(name) ?? 'the connection was closed, or cannot be opened');
  }

  /** A server remembers a stopped leader until its next timeout, so the connection counts too. */
  private hasLeader(): boolean {
    const leader = this.server?.status().groups[0]?.leader;
    return leader !== undefined && (leader === this.party.self || this.peers.isThere(leader));
  }

  private wasRemoved(name: string): boolean {
    if (!this.directory.isOpen || this.directory.addressOf(name) === undefined) return false;
    return this.server?.status().groups.some((view) => isMember(view, name)) === false;
  }
}
