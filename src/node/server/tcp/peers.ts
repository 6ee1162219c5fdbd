import { createSecureContext } from 'node:tls';
import { parsed } from '../../../replica/records.ts';
import { decodeEnvelopes, type Envelope } from '../world/envelope.ts';
import { FrameError } from './frames.ts';
import type { Party, Visitor } from './handshake.ts';
import { type Address, Link, TIMES } from './link.ts';
import { Listener } from './listener.ts';
import { Sender } from './sender.ts';

/** The certificate of a server, its key, and that of the authority that signs those of all servers: the contents of PEM files. */
export interface Certificates {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

interface PeersOptions {
  readonly party: Party;
  /** The other servers. */
  readonly others: Readonly<Record<string, Address>>;
  readonly tls?: Certificates;
  /** Why a server that is who it says is not welcome; `undefined`: it is. */
  meet(visitor: Visitor): string | undefined;
  receive(from: string, envelopes: readonly Envelope[]): void;
  /** What servers tell each other before any message: see ../directory.ts. `text` gives a JSON object. */
  readonly directory?: { text(): string; merge(from: string, data: unknown): void };
  /** Something is wrong with the connection with a server, or with whoever has that address. */
  broken(who: string, why: string): void;
}

/** Another server does not want this one. */
export class RefusedError extends Error {}

/** What is done when another server has let this one in, or has refused it. */
interface Told {
  refused(to: string, why: string): void;
  met(): void;
}

/** The connections of a server with all others: one for each and direction. */
export class Peers {
  private readonly options: PeersOptions;
  private readonly listener: Listener;
  private readonly links: Map<string, Link> = new Map();
  private readonly senders: Map<string, Sender> = new Map();
  /** The servers that were added after the start. */
  private readonly added: Map<string, Address> = new Map();
  /** The servers that have not been sent the newest directory. */
  private readonly uninformed: Set<string> = new Set();
  /** Makes the link to one server, once this one takes part. */
  private connect: ((to: string, address: Address) => void) | undefined;
  private readonly beating: NodeJS.Timeout;

  constructor(options: PeersOptions) {
    this.options = options;
    const { party, tls, meet, broken } = options;
    const listenerOptions = {
      party,
      meet,
      broken,
      met: (name: string) => this.links.get(name)?.hurry(),
      receive: (from: string, body: Buffer) => this.take(from, parsed(body.toString())),
    };
    this.listener = new Listener(tls === undefined ? listenerOptions : { ...listenerOptions, tls });
    this.beating = setInterval(() => this.beat(), TIMES.beat);
  }

  /** @returns the port, also where any was asked for (0). @throws Error where it is taken */
  listen(address: Address): Promise<number> {
    return this.listener.listen(address);
  }

  /** Connects with all others. */
  dial(party: Party): void {
    this.connect = this.link(party, { refused: (to, why) => this.options.broken(to, why), met: () => {} });
    for (const [name, address] of this.added) this.connect(name, address);
  }

  /** Connects with one more server, or with a known one at another address. */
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
   * Asks all others whether they would have this server, which has not taken part yet. Resolves when all have said yes.
   * @throws RefusedError when one says no
   * @throws Error when the signal comes
   */
  async ask(party: Party, signal?: AbortSignal): Promise<void> {
    try {
      await new Promise<void>((resolve, reject) => {
        const giveUp = (): void => reject(new Error('stopped before it took part'));
        signal?.addEventListener('abort', giveUp, { once: true });
        // A signal that came earlier does not come again.
        if (signal?.aborted === true) return giveUp();
        const met = (): void => {
          if (this.missing().length === 0) resolve();
        };
        this.link(party, { refused: (to, why) => reject(new RefusedError(`${to} refuses: ${why}`)), met });
        met();
      });
    } finally {
      this.hangUp();
    }
  }

  /** The others that are not connected. */
  missing(): readonly string[] {
    return Object.keys(this.options.others).filter((name) => !this.isThere(name));
  }

  /** Can another server be told something at the moment? */
  isThere(name: string): boolean {
    return this.links.get(name)?.isThere() === true;
  }

  send(to: string, envelopes: readonly Envelope[]): void {
    this.inform(to);
    this.senders.get(to)?.send(envelopes);
  }

  async close(): Promise<void> {
    clearInterval(this.beating);
    this.hangUp();
    await this.listener.close();
  }

  /** @throws FrameError */
  private take(from: string, data: unknown): void {
    const { directory, receive } = this.options;
    const envelopes = decodeEnvelopes(data);
    if (envelopes !== undefined) receive(from, envelopes);
    else if (directory !== undefined && typeof data === 'object' && !Array.isArray(data)) directory.merge(from, data);
    else throw new FrameError('what no server sends');
  }

  /** A link that is full loses messages, too, so none of them overtakes the directory. */
  private inform(to: string): void {
    const [link, { directory }] = [this.links.get(to), this.options];
    if (directory !== undefined && link?.isFull() === false && this.uninformed.delete(to)) link.send(directory.text());
  }

  /** Connects with the servers that were listed at the start. @returns what connects with one more */
  private link(party: Party, told: Told): (to: string, address: Address) => void {
    this.hangUp();
    const { others, tls, broken } = this.options;
    const secure = tls === undefined ? {} : { tls: createSecureContext(tls) };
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
        ...secure,
        met,
        refused: (why) => told.refused(to, why),
        broken: (why) => broken(to, why),
      });
      this.links.get(to)?.close();
      this.links.set(to, link);
      this.senders.set(to, new Sender(link));
    };
    for (const [to, address] of Object.entries(others)) connect(to, address);
    return connect;
  }

  private hangUp(): void {
    for (const link of this.links.values()) link.close();
    this.links.clear();
    this.senders.clear();
    this.connect = undefined;
  }

  private beat(): void {
    this.listener.beat();
    for (const name of this.uninformed) this.inform(name);
    for (const link of this.links.values()) link.beat();
  }
}
