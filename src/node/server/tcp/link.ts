import { createConnection, type Socket } from 'node:net';
import { connect as connectTls, type SecureContext } from 'node:tls';
import { assert } from '../../../core/index.ts';
import { Connection } from './connection.ts';
import { type Dialed, Dialer, type Party } from './handshake.ts';

/** Where a server listens for the others. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** The timing of connections, in milliseconds unless noted. */
export const TIMES = {
  /** The time limit of the handshake. */
  handshake: 2000,
  /** The interval between keep-alives. */
  beat: 500,
  /**
   * The number of silent beats after which a link is reconnected. This takes about as long as
   * replacing a leader.
   */
  patience: 6,
  /** The first delay before reconnecting. It doubles up to `lastPause`. */
  firstPause: 20,
  lastPause: 1000,
} as const;

export interface LinkOptions {
  readonly party: Party;
  readonly to: string;
  readonly address: Address;
  readonly tls: SecureContext | undefined;
  /** The handshake has succeeded. */
  met(): void;
  /** The peer has refused this server, or has failed to authenticate. The link will retry. */
  refused(why: string): void;
  /** A connection has ended because something was wrong with it. */
  broken(why: string): void;
}

/** The outgoing connection to one other server. It reconnects when it breaks. */
export class Link {
  private readonly options: LinkOptions;
  private connection: Connection | undefined;
  private isMet = false;
  private isClosed = false;
  private pause: number = TIMES.firstPause;
  private timer: NodeJS.Timeout | undefined;
  private isPausing = false;

  constructor(options: LinkOptions) {
    this.options = options;
    this.dial();
  }

  /** Sends a message. It is dropped if the link is down. */
  send(text: string): void {
    if (this.isMet) this.connection?.send(text);
  }

  /** See `Connection.sendAll`. */
  sendAll(texts: readonly string[]): void {
    if (this.isMet) this.connection?.sendAll(texts);
  }

  /** Whether `send` would drop a message now. */
  isFull(): boolean {
    return !this.isMet || this.connection?.isFull() !== false;
  }

  isThere(): boolean {
    return this.isMet;
  }

  beat(): void {
    if (this.isMet) this.connection?.beat(TIMES.patience);
  }

  /** Reconnects at once, because an incoming connection shows that the peer is back. */
  hurry(): void {
    if (!this.isPausing) return;
    clearTimeout(this.timer);
    this.dial();
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.timer);
    this.connection?.end();
  }

  private dial(): void {
    assert(!this.isMet && !this.isClosed, 'a link has a second connection');
    this.isPausing = false;
    const { party, to } = this.options;
    const dialer = new Dialer(party, to);
    const socket = this.socket();
    const connection = new Connection(socket, {
      frame: (body) => {
        if (!this.isMet) this.answer(connection, dialer.take(body));
      },
      closed: (reason) => this.closed(reason),
    });
    this.connection = connection;
    this.timer = setTimeout(() => connection.end(), TIMES.handshake);
    socket.once(this.options.tls === undefined ? 'connect' : 'secureConnect', () =>
      connection.send(dialer.hello),
    );
  }

  private socket(): Socket {
    const { address, tls } = this.options;
    if (tls === undefined) return createConnection({ ...address, noDelay: true });
    const socket = connectTls({ ...address, secureContext: tls });
    // A refused connection is routine; a wrong certificate is reported.
    socket.once('error', (error) => 'syscall' in error || this.options.broken(error.message));
    return socket.setNoDelay(true);
  }

  private answer(connection: Connection, next: Dialed): void {
    switch (next.type) {
      case 'say':
        return connection.send(next.text);
      case 'met':
        connection.become(next.session.incoming, next.session.outgoing);
        clearTimeout(this.timer);
        this.isMet = true;
        this.pause = TIMES.firstPause;
        return this.options.met();
      case 'refused':
        this.pause = TIMES.lastPause;
        connection.end();
        return this.options.refused(next.why);
    }
  }

  private closed(reason: string | undefined): void {
    clearTimeout(this.timer);
    this.isMet = false;
    if (this.isClosed) return;
    if (reason !== undefined) this.options.broken(reason);
    // The delay has jitter, so that the servers do not all reconnect at once.
    this.isPausing = true;
    this.timer = setTimeout(() => this.dial(), this.pause * (0.5 + Math.random() / 2));
    this.pause = Math.min(this.pause * 2, TIMES.lastPause);
  }
}
