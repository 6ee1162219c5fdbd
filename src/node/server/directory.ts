import { read } from '../../core/index.ts';
import { whyNoName } from '../../replica/names.ts';
import type { DataFolder } from './disk/data-folder.ts';
import { type Listed, readAddresses, StoreError } from './disk/identity.ts';
import { addressOf } from './options.ts';
import { FrameError } from './tcp/frames.ts';
import type { Visitor } from './tcp/handshake.ts';
import type { Peers } from './tcp/peers.ts';

/**
 * Tracks the address and the data folder id of every other server.
 *
 * An open directory also accepts members that were not listed at the start. Servers then exchange directories on each new connection and after each
 * change, before any other message. So a server has stored a member's address before it learns of that member (docs/adr/0030-the-library.md).
 */

/** The components to notify of changes. */
interface Users {
  readonly peers: Pick<Peers, 'add' | 'announce'>;
  readonly server: { meet(name: string): void; fail(error: Error): void };
}

const readStores = read.record(read.name);

function lostFolder(name: string): string {
  return `${name} has taken part before, and has lost what it knew: start it under another name, add that as a member, and remove ${name}`;
}

function isAddress(text: string): boolean {
  try {
    return addressOf(text).port > 0;
  } catch {
    return false;
  }
}

export class Directory {
  readonly isOpen: boolean;
  private readonly store: DataFolder;
  /** The addresses from the options. They override addresses learned from other servers. */
  private readonly given: Readonly<Record<string, string>>;
  /** The folder id that each connected server has announced. */
  private readonly visitors: Map<string, string> = new Map();
  private users: Users | undefined;
  /** A fatal error that occurred before the server was created. */
  private fatal: Error | undefined;

  constructor(store: DataFolder, given: Readonly<Record<string, string>>, isOpen: boolean) {
    [this.store, this.given, this.isOpen] = [store, given, isOpen];
  }

  /** Starts notifying the connections and the server of added members. */
  serve(peers: Users['peers'], server: Users['server']): void {
    this.users = { peers, server };
    // The options of a later start may no longer list a first member.
    for (const [name, address] of Object.entries(this.isOpen ? this.given : {}))
      if (name !== this.store.identity.name && this.listed(name) === undefined) this.store.list(name, { address, version: 0 });
    for (const [name, { address }] of Object.entries(this.store.identity.addresses ?? {})) this.use(name, address);
    if (this.fatal !== undefined) server.fail(this.fatal);
  }

  addressOf(name: string): string | undefined {
    return read.text(read.peek(this.given, name)) ?? this.listed(name)?.address;
  }

  /** Returns a refusal if the visitor may not connect. An open directory lets unknown servers connect, because their directory may show that they are members. */
  meet({ name, store: theirs, joined }: Visitor): string | undefined {
    const { identity } = this.store;
    const isKnown = this.addressOf(name) !== undefined;
    if (!isKnown && !this.isOpen) return `${identity.name} was not told of ${name}`;
    if ((read.peek(identity.peers, name) ?? theirs) !== theirs) return lostFolder(name);
    if (joined) this.visitors.set(name, theirs);
    if (joined && isKnown) this.remember(name, theirs);
    return undefined;
  }

  /** Whether messages from this connected server are accepted. Its folder id is stored before its first message is handled. */
  admits(name: string): boolean {
    const theirs = this.visitors.get(name);
    return theirs !== undefined && this.addressOf(name) !== undefined && this.remember(name, theirs);
  }

  /** Records the address at which the leader has accepted a member. */
  introduce(name: string, address: string): void {
    const known = this.listed(name);
    if (known?.address !== address && isAddress(address)) this.list(name, { address, version: (known?.version ?? 0) + 1 });
  }

  /** The directory as JSON, for other servers. */
  text(): string {
    const { addresses = {}, peers } = this.store.identity;
    return JSON.stringify({ addresses, folders: peers });
  }

  /** Merges another server's directory into this one. @throws FrameError */
  merge(from: string, data: unknown): void {
    const [addresses, folders] = [readAddresses(read.peek(data, 'addresses')), readStores(read.peek(data, 'folders'))];
    const isSound = Object.entries(addresses ?? {}).every(([name, { address }]) => whyNoName(name) === undefined && isAddress(address));
    if (addresses === undefined || folders === undefined || !isSound) throw new FrameError('what is no directory');
    const { name: self, store: own, peers } = this.store.identity;
    if ((folders[self] ?? own) !== own) {
      // A server that is wrong about the other members, too, is left over from an earlier cluster.
      if (Object.entries(peers).some(([name, folder]) => name !== from && folders[name] !== folder))
        throw new FrameError('the members of another cluster: its folder is not of this one');
      return this.fail(new StoreError(lostFolder(self)));
    }
    try {
      for (const [name, folder] of Object.entries(folders)) if (name !== self) this.remember(name, folder);
      for (const [name, theirs] of Object.entries(addresses)) {
        const { version, address } = this.listed(name) ?? { version: 0, address: '' };
        if (theirs.version > version || (theirs.version === version && theirs.address > address)) this.list(name, theirs);
      }
    } catch (error) {
      this.fail(new Error(`the directory cannot be written: ${error}`, { cause: error }));
    }
  }

  private listed(name: string): Listed | undefined {
    const { addresses = {} } = this.store.identity;
    return Object.hasOwn(addresses, name) ? addresses[name] : undefined;
  }

  /** Stores a server's folder id. Returns false if a different id is already stored. */
  private remember(name: string, folder: string): boolean {
    const before = this.store.identity;
    const isSame = this.store.knows(name, folder);
    if (this.store.identity !== before) this.users?.peers.announce();
    return isSame;
  }

  private list(name: string, listed: Listed): void {
    this.store.list(name, listed);
    this.use(name, listed.address);
    this.users?.peers.announce();
  }

  private use(name: string, address: string): void {
    if (!Object.hasOwn(this.given, name)) this.users?.peers.add(name, addressOf(address));
    this.users?.server.meet(name);
  }

  private fail(error: Error): void {
    this.fatal = error;
    this.users?.server.fail(error);
  }
}
