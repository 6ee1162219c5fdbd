import { read } from '../../../core/index.ts';
import { whyNoName } from '../../../replica/names.ts';
import { addressOf } from '../contract/options.ts';
import type { IdentityStore } from '../disk/data-directory.ts';
import { type Listed, readAddresses, SECOND_CLUSTER, StoreError } from '../disk/identity.ts';
import { FrameError } from '../tcp/frames.ts';
import type { Expected, Visitor } from '../tcp/handshake.ts';
import type { Peers } from '../tcp/peers.ts';
import {
  type Circumstances,
  disagreeOn,
  hasLostDirectory,
  isSameCluster,
  newClusterId,
  type Roster,
} from './cluster-identity.ts';

/**
 * Tracks the cluster's id, and the address and the data directory id of every other server. Servers
 * exchange directories on each new connection and after each change, before any other message. So
 * no message from another cluster is handled (see `isSameCluster`).
 *
 * An open directory also accepts members that were not listed at the start. A server has stored a
 * member's address before it learns of that member (docs/design/server.md).
 */

/** The components to notify of changes. */
interface Users {
  readonly peers: Pick<Peers, 'add' | 'announce'>;
  readonly server: { meet(name: string): void; fail(error: Error): void };
}

/** The directory of another server. */
interface Received {
  readonly roster: Roster;
  readonly addresses: Readonly<Record<string, Listed>>;
  /** The entries of its options that were edited after it stored `addresses`. */
  readonly edits: Readonly<Record<string, string>>;
}

/** The state of a server's latest connection to this one. */
interface Visit {
  readonly folder: string;
  /** Whether the server is known to belong to this cluster. */
  isChecked: boolean;
  /** A directory that arrived before this server had joined. */
  early?: Received;
  refusal?: { readonly why: string; readonly until: number };
}

/**
 * After its directory was rejected, a server's handshakes fail for this many milliseconds. That
 * tells it the reason, and slows its attempts.
 */
const REFUSAL_MS = 10_000;

/**
 * How much a new address raises the version. A call outranks the edits that a minority has adopted
 * without knowing of the call.
 */
const VERSION_STEP = { call: 1000, edit: 1 } as const;

const readTable = read.record(read.name);

function lostDirectory(name: string): string {
  return `${name} has taken part before, and has lost what it knew: start it under another name, add that as a member, and remove ${name}`;
}

/**
 * The server's cluster duplicates another, because a bootstrap node has lost its data directory, or
 * a restore was repeated. The server must stay stopped, because it would accept writes again at
 * each start.
 */
export class SecondClusterError extends StoreError {}

function otherCluster(name: string, self: string): string {
  return `the data directory of ${name} belongs to another cluster than that of ${self}: check the data directories and the addresses of both`;
}

/** The address breaks a tie, except at version 0, where each server keeps its own route. */
function isNewer(a: Listed, b: Listed): boolean {
  return a.version === b.version ? a.version > 0 && a.address > b.address : a.version > b.version;
}

export function isAddress(text: string): boolean {
  try {
    return addressOf(text).port > 0;
  } catch {
    return false;
  }
}

export class Directory {
  readonly isOpen: boolean;
  private readonly store: IdentityStore;
  /**
   * The addresses from the options. A later change of address overrides one, until it is edited.
   */
  private readonly given: Readonly<Record<string, string>>;
  private readonly visits: Map<string, Visit> = new Map();
  private users: Users | undefined;
  /** Why this server's cluster is a second cluster, once that is known. */
  private secondCluster: string | undefined;

  constructor(store: IdentityStore, given: Readonly<Record<string, string>>, isOpen: boolean) {
    [this.store, this.given, this.isOpen] = [store, given, isOpen];
  }

  /** Starts notifying the connections and the server of added members. */
  serve(peers: Users['peers'], server: Users['server']): void {
    this.users = { peers, server };
    // The options of a later start may no longer list an initial member.
    for (const [name, address] of Object.entries(this.isOpen ? this.given : {}))
      if (name !== this.store.identity.name && this.listed(name) === undefined)
        this.store.list(name, { address, version: 0 });
    for (const [name, listed] of Object.entries(this.store.identity.addresses ?? {})) {
      // An edit ends the override for good, because the member may move back.
      const replaced = read.peek(this.store.identity.replaced, name);
      if (replaced !== undefined && replaced !== this.option(name)) this.store.list(name, listed);
      this.use(name, this.option(name));
    }
    for (const visit of this.visits.values())
      if (visit.early !== undefined) this.take(visit, visit.early);
  }

  addressOf(name: string): string | undefined {
    const given = this.option(name);
    return given === undefined || given === read.peek(this.store.identity.replaced, name)
      ? this.listed(name)?.address
      : given;
  }

  /**
   * See `World.leads`. Waiting for a majority ensures that any two servers that create an id know a
   * common data directory.
   */
  leads(term: number, voters: readonly string[]): void {
    if (this.store.identity.clusterId !== undefined) return;
    const { folders } = this.roster();
    if (2 * voters.filter((name) => Object.hasOwn(folders, name)).length > voters.length)
      this.learn({}, newClusterId(term));
  }

  /** Returns this server's knowledge of a server that it dials. */
  recall(name: string): Expected | undefined {
    const folder = read.name(read.peek(this.store.identity.peers, name));
    return folder === undefined ? undefined : { folder, isEdited: this.isEdited(name) };
  }

  /**
   * Stops a bootstrap node if an authenticated visitor shows that it has lost its data directory.
   * Other servers wait for the visitor's directory.
   */
  confront(
    { name, store }: Visitor,
    { folder, isEdited }: Expected,
    hasSameSettings: boolean,
  ): void {
    const folders = { [name]: store, [this.store.identity.name]: folder };
    if (this.isBootstrapNode)
      this.stopIfLost(
        { name, clusterId: undefined, folders },
        { isEdited, hasSameSettings, isNamed: false },
      );
  }

  /** Stops this server for good, and tells the members, which could go on without it. */
  stopCluster(reason: string): void {
    // The other cluster dials again, so a server that is still starting can wait for that.
    if (this.users === undefined || this.secondCluster !== undefined) return;
    this.secondCluster = reason;
    this.users.peers.announce();
    this.users.server.fail(
      new SecondClusterError(
        `${reason}. A server of this cluster starts again only if you delete the file ${SECOND_CLUSTER} in its data directory`,
      ),
    );
  }

  /**
   * Returns a refusal if the visitor may not connect. An open directory lets unknown servers
   * connect, because their directory may show that they are members.
   */
  meet({ name, store: folder, joined, clusterId }: Visitor): string | undefined {
    const { identity } = this.store;
    if (this.addressOf(name) === undefined && !this.isOpen)
      return `${identity.name} was not told of ${name}`;
    if ((read.peek(identity.peers, name) ?? folder) !== folder)
      return clusterId && clusterId !== identity.clusterId
        ? otherCluster(name, identity.name)
        : lostDirectory(name);
    const { folder: before, refusal } = this.visits.get(name) ?? {};
    if (before === folder && refusal !== undefined && performance.now() < refusal.until)
      return refusal.why;
    if (joined) this.visits.set(name, { folder, isChecked: false });
    else this.visits.delete(name);
    return undefined;
  }

  /**
   * Whether messages from this connected server are accepted. Its data directory id is stored
   * before its first message is handled.
   * @throws FrameError
   */
  admits(name: string): boolean {
    const visit = this.visits.get(name);
    if (visit?.refusal !== undefined)
      throw new FrameError(`a list of members that shows that ${visit.refusal.why}`);
    if (visit?.isChecked !== true || this.addressOf(name) === undefined) return false;
    if (!Object.hasOwn(this.store.identity.peers, name)) this.learn({ [name]: visit.folder });
    return this.store.identity.peers[name] === visit.folder;
  }

  /**
   * Records a member's new address, and tells the other servers.
   * @param isForced announces even a known address, which overrides the edits of other servers
   */
  introduce(name: string, address: string, isForced = false): void {
    const { version = 0, address: known } = this.listed(name) ?? {};
    const isNew =
      isForced || version === 0 || known !== address || this.addressOf(name) !== address;
    if (isNew && isAddress(address))
      this.list(name, { address, version: version + VERSION_STEP.call });
  }

  /** The directory as JSON, for other servers. */
  text(): string {
    const { addresses = {}, peers, clusterId } = this.store.identity;
    const edits = Object.fromEntries(
      Object.entries(this.given).filter(([name]) => this.isEdited(name)),
    );
    const { secondCluster } = this;
    return JSON.stringify({ addresses, folders: peers, clusterId, edits, secondCluster });
  }

  /** Merges another server's directory into this one. @throws FrameError */
  merge(from: string, data: unknown): void {
    const addresses = readAddresses(read.peek(data, 'addresses'));
    const folders = readTable(read.peek(data, 'folders'));
    const isSound = Object.entries(addresses ?? {}).every(
      ([name, { address }]) => whyNoName(name) === undefined && isAddress(address),
    );
    if (addresses === undefined || folders === undefined || !isSound)
      throw new FrameError('what is no directory');
    const visit = this.visits.get(from);
    if (visit === undefined) return;
    const clusterId = read.name(read.peek(data, 'clusterId'));
    const roster = { name: from, clusterId, folders: { ...folders, [from]: visit.folder } };
    const received = { roster, addresses, edits: readTable(read.peek(data, 'edits')) ?? {} };
    // A first start that fails must not tie the data directory to the cluster of a visitor.
    if (this.users === undefined) visit.early = received;
    else this.take(visit, received);
    const secondCluster = read.text(read.peek(data, 'secondCluster'));
    if (this.admits(from) && secondCluster !== undefined) this.stopCluster(secondCluster);
  }

  private take(visit: Visit, received: Received): void {
    const own = this.roster();
    const theirs = received.roster;
    const option = this.option(theirs.name);
    const isNamed =
      option !== undefined &&
      option === read.peek(read.peek(received.addresses, theirs.name), 'address');
    const isLost = this.stopIfLost(theirs, {
      isEdited: Object.hasOwn(received.edits, own.name),
      hasSameSettings: true,
      isNamed,
    });
    const initialMembers = this.store.identity.agreed.members?.split(',') ?? [];
    const isForeign = !isLost && !isSameCluster(own, theirs, initialMembers);
    if (isForeign || disagreeOn(own.name, own, theirs)) {
      const why = isForeign ? otherCluster(theirs.name, own.name) : lostDirectory(own.name);
      visit.refusal = { why, until: performance.now() + REFUSAL_MS };
      return;
    }
    visit.isChecked = true;
    // A server that was never added may still start again with a new data directory.
    const isListed = this.addressOf(theirs.name) !== undefined;
    this.learn(
      Object.fromEntries(
        Object.entries(theirs.folders).filter(([name]) => isListed || name !== theirs.name),
      ),
      theirs.clusterId,
    );
    if (this.isOpen) this.takeAddresses(received);
  }

  private get isBootstrapNode(): boolean {
    return this.store.identity.agreed.members === this.store.identity.name;
  }

  /** Returns whether the witness shows that this server has lost its data directory. */
  private stopIfLost(
    witness: Roster,
    how: Omit<Circumstances, 'isBootstrapNode' | 'isOpen'>,
  ): boolean {
    const { name } = this.store.identity;
    const { isBootstrapNode, isOpen } = this;
    if (!hasLostDirectory(this.roster(), witness, { ...how, isBootstrapNode, isOpen }))
      return false;
    const doubt = `If ${name} has never lost its data directory, stop ${witness.name}, which then belongs to another cluster`;
    if (isBootstrapNode) {
      const damage = `Its empty data directory has bootstrapped a second cluster, whose writes the cluster of ${witness.name} lacks`;
      this.stopCluster(`${lostDirectory(name)}. ${damage}. ${doubt}`);
    } else if (this.isOpen)
      this.users?.server.fail(new StoreError(`${lostDirectory(name)}. ${doubt}`));
    return true;
  }

  private takeAddresses({ roster, addresses, edits }: Received): void {
    for (const [name, theirs] of Object.entries(addresses)) {
      const own = this.listed(name);
      const option = this.option(name);
      if (own !== undefined && isNewer(own, theirs)) continue;
      // An edit replaces the cluster's address only if two servers agree, because one server's edit
      // may be a private route or a mistake.
      if (theirs.version > 0 && option !== undefined && option === read.peek(edits, name))
        this.list(name, { address: option, version: theirs.version + VERSION_STEP.edit });
      else if (own === undefined || isNewer(theirs, own)) this.list(name, theirs);
    }
    // The visitor has been seen since its entry was edited, so later starts that omit the entry use
    // the edit.
    const address = this.option(roster.name);
    if (
      address !== undefined &&
      this.isEdited(roster.name) &&
      this.listed(roster.name)?.version === 0
    )
      this.list(roster.name, { address, version: 0 });
  }

  private option(name: string): string | undefined {
    return read.text(read.peek(this.given, name));
  }

  private isEdited(name: string): boolean {
    const listed = this.listed(name);
    return listed !== undefined && listed.address !== this.addressOf(name);
  }

  private roster(): Roster {
    const { name, store, peers, clusterId } = this.store.identity;
    return { name, clusterId, folders: { ...peers, [name]: store } };
  }

  private listed(name: string): Listed | undefined {
    const { addresses = {} } = this.store.identity;
    return Object.hasOwn(addresses, name) ? addresses[name] : undefined;
  }

  private learn(folders: Readonly<Record<string, string>>, clusterId?: string): void {
    this.write(() => this.store.learn(folders, clusterId) && this.users?.peers.announce());
  }

  /** Version 0 is another server's option, which says nothing about the route from this server. */
  private list(name: string, listed: Listed): void {
    const before = this.addressOf(name);
    this.write(() => {
      this.store.list(name, listed, listed.version > 0 ? this.option(name) : undefined);
      this.use(name, before);
      this.users?.peers.announce();
    });
  }

  /** @param dialled the address of the current connection */
  private use(name: string, dialled: string | undefined): void {
    const address = this.addressOf(name);
    if (address !== undefined && address !== dialled && name !== this.store.identity.name)
      this.users?.peers.add(name, addressOf(address));
    this.users?.server.meet(name);
  }

  private write(change: () => void): void {
    try {
      change();
    } catch (error) {
      if (this.users === undefined) throw error;
      this.users.server.fail(
        new Error(`the directory cannot be written: ${error}`, { cause: error }),
      );
    }
  }
}
