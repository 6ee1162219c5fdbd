import { createSecureContext } from 'node:tls';
import { decodeWireItems, type WireItem } from '../world/envelope.ts';
import { framesOf, frameTextOf, parseFrameText } from './frame-text.ts';
import { FrameError } from './frames.ts';
import type { Party } from './handshake.ts';
import { type Address, Link, TIMES } from './link.ts';
import { Listener, type ListenerOptions } from './listener.ts';

/**
 * The contents of three PEM files: the server's certificate, its private key, and the certificate
 * of the cluster's CA.
 */
export interface Certificates {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

interface PeersOptions extends Pick<ListenerOptions, 'party' | 'meet' | 'broken'> {
  readonly others: Readonly<Record<string, Address>>;
  readonly tls?: Certificates | undefined;
  receive(from: string, items: readonly WireItem[]): void;
  /**
   * The directory that servers exchange before any message (see `Directory`). `text` returns a JSON
   * object.
   */
  readonly directory: {
    text(): string;
    merge(from: string, data: unknown): void;
  };
}

/** Another server has refused this one. */
export class RefusedError extends Error {}

/** Callbacks for the outcome of an outgoing handshake. */
interface Told {
  refused(to: string, why: string): void;
  met(): void;
}

/** The connections to all other servers, one per server and direction. */
export class Peers {
  private readonly options: PeersOptions;
  private readonly listener: Listener;
  private readonly links: Map<string, Link> = new Map();
  /** The servers that were added or have moved after the start. */
  private readonly added: Map<string, Address> = new Map();
  /** The servers that have not been sent the newest directory. */
  private readonly uninformed: Set<string> = new Set();
  /** Creates the link to one server. It is set by `dial`. */
  private connect: ((to: string, address: Address) => void) | undefined;
  private readonly beating: NodeJS.Timeout;

  constructor(options: PeersOptions) {
    this.options = options;
    this.listener = new Listener({
      ...options,
      met: (name) => this.links.get(name)?.hurry(),
      receive: (from, body) => this.take(from, parseFrameText(body.toString())),
    });
    this.beating = setInterval(() => this.beat(), TIMES.beat);
  }

  /** Starts listening, and returns the actual port. @throws Error if the port is taken */
  listen(address: Address): Promise<number> {
    return this.listener.listen(address);
  }

  /** Connects to all other servers. */
  dial(party: Party): void {
    this.connect = this.link(party, {
      refused: (to, why) => this.options.broken(to, why),
      met: () => {},
    });
  }

  /** Connects to a new server, or to a known server at a new address. */
  add(name: string, address: Address): void {
    this.added.set(name, address);
    this.connect?.(name, address);
  }

  /** The directory has changed. Each server is sent it before its next message. */
  announce(): void {
    for (const name of this.links.keys()) this.uninformed.add(name);
    for (const name of this.uninformed) this.inform(name);
  }

  /**
   * Asks all other servers whether this server may join, and resolves when all have agreed.
   * @throws RefusedError if one refuses
   * @throws Error if the signal is aborted
   */
  async ask(party: Party, signal?: AbortSignal): Promise<void> {
    try {
      await new Promise<void>((resolve, reject) => {
        const giveUp = (): void => reject(new Error('stopped before it took part'));
        signal?.addEventListener('abort', giveUp, { once: true });
        // A signal that is already aborted fires no event.
        if (signal?.aborted === true) return giveUp();
        const met = (): void => {
          if (this.missing().length === 0) resolve();
        };
        this.link(party, {
          refused: (to, why) => reject(new RefusedError(`${to} refuses: ${why}`)),
          met,
        });
        met();
      });
    } finally {
      this.hangUp();
    }
  }

  /** Lists the servers that are not connected. */
  missing(): readonly string[] {
    return Object.keys(this.options.others).filter((name) => !this.isThere(name));
  }

  /** Whether the link to a server is up. */
  isThere(name: string): boolean {
    return this.links.get(name)?.isThere() === true;
  }

  send(to: string, items: readonly WireItem[]): void {
    this.inform(to);
    this.links.get(to)?.sendAll(framesOf(items).map(frameTextOf));
  }

  async close(): Promise<void> {
    clearInterval(this.beating);
    this.hangUp();
    await this.listener.close();
  }

  /** @throws FrameError */
  private take(from: string, data: unknown): void {
    const { directory, receive } = this.options;
    const items = decodeWireItems(data);
    if (items !== undefined) receive(from, items);
    else if (typeof data === 'object' && !Array.isArray(data)) directory.merge(from, data);
    else throw new FrameError('what no server sends');
  }

  /**
   * Sends the directory if it is due. If the link is full, it drops other messages too, so none can
   * overtake the directory.
   */
  private inform(to: string): void {
    const { directory } = this.options;
    const link = this.links.get(to);
    if (link?.isFull() === false && this.uninformed.delete(to)) link.send(directory.text());
  }

  /** Connects to the known servers. Returns a function that connects to one more. */
  private link(party: Party, told: Told): (to: string, address: Address) => void {
    this.hangUp();
    const { others, tls, broken } = this.options;
    const secure = tls === undefined ? undefined : createSecureContext(tls);
    const connect = (to: string, address: Address): void => {
      const met = (): void => {
        this.uninformed.add(to);
        this.inform(to);
        told.met();
      };
      const link = new Link({
        party,
        to,
        address,
        tls: secure,
        met,
        refused: (why) => told.refused(to, why),
        broken: (why) => broken(to, why),
      });
      this.links.get(to)?.close();
      this.links.set(to, link);
    };
    for (const [to, address] of new Map([...Object.entries(others), ...this.added]))
      connect(to, address);
    return connect;
  }

  private hangUp(): void {
    for (const link of this.links.values()) link.close();
    this.links.clear();
    this.connect = undefined;
  }

  private beat(): void {
    this.listener.beat();
    for (const name of this.uninformed) this.inform(name);
    for (const link of this.links.values()) link.beat();
  }
}
