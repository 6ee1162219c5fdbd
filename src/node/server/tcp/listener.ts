import { createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, type TlsOptions } from 'node:tls';
import { Connection } from './connection.ts';
import { Acceptor, type Party, type Visitor } from './handshake.ts';
import { type Address, TIMES } from './link.ts';
import { listen } from './listen.ts';

/**
 * The maximum number of connections with an unfinished handshake. Beyond it, the oldest is closed.
 */
export const MAX_UNIDENTIFIED = 256;

export interface ListenerOptions {
  readonly party: Party;
  readonly tls?: TlsOptions | undefined;
  /** Returns a refusal for an authenticated server, or `undefined` to accept it. */
  meet(visitor: Visitor): string | undefined;
  /** A server has completed the handshake. */
  met(name: string): void;
  /** Handles a frame from a server that has joined. @throws FrameError if it is invalid */
  receive(from: string, body: Buffer): void;
  /** Reports a refused or broken connection. `who` is a name or an address. */
  broken(who: string, why: string): void;
}

interface Unidentified {
  readonly socket: Socket;
  readonly since: number;
}

/** Identifies a connection. It is the same for the TLS socket and the one below. */
function connectionKey(socket: Socket): string {
  return `${socket.remoteAddress} ${socket.remotePort}`;
}

/** Accepts connections from the other servers. */
export class Listener {
  private readonly options: ListenerOptions;
  private readonly server: Server;
  /** The connections with an unfinished handshake, oldest first. */
  private readonly unidentified: Map<string, Unidentified> = new Map();
  /**
   * The current connection of each server. A new connection replaces the old one, which is
   * presumably dead.
   */
  private readonly known: Map<string, Connection> = new Map();
  private readonly sockets: Set<Socket> = new Set();

  constructor(options: ListenerOptions) {
    this.options = options;
    const { tls } = options;
    this.server =
      tls === undefined
        ? createServer()
        : createTlsServer({ ...tls, requestCert: true, rejectUnauthorized: true });
    this.server.on('connection', (socket: Socket) => this.enter(socket));
    this.server.on(tls === undefined ? 'connection' : 'secureConnection', (socket: Socket) =>
      this.accept(socket),
    );
    this.server.on('tlsClientError', (error: Error, socket: Socket) =>
      this.broken(socket, error.message),
    );
  }

  /** Starts listening, and returns the actual port. @throws Error if the port is taken */
  listen({ host, port }: Address): Promise<number> {
    return listen(this.server, host, port, (error) =>
      this.options.broken('the port for other servers', error.message),
    );
  }

  beat(): void {
    for (const connection of this.known.values()) connection.beat(TIMES.patience);
    const now = performance.now();
    for (const { socket, since } of this.unidentified.values()) {
      if (now - since < TIMES.handshake) break;
      socket.destroy();
    }
  }

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.server.close(resolve));
    for (const socket of this.sockets) socket.destroy();
    await closed;
  }

  private enter(socket: Socket): void {
    socket.setNoDelay(true);
    const place = connectionKey(socket);
    this.sockets.add(socket);
    this.unidentified.set(place, { socket, since: performance.now() });
    socket.on('error', () => {});
    socket.on('close', () => {
      this.sockets.delete(socket);
      this.unidentified.delete(place);
    });
    const [oldest] = this.unidentified.values();
    if (this.unidentified.size > MAX_UNIDENTIFIED) oldest?.socket.destroy();
  }

  private accept(socket: Socket): void {
    const { party, meet, receive } = this.options;
    const acceptor = new Acceptor(party, meet);
    let visitor: Visitor | undefined;
    const connection = new Connection(socket, {
      frame: (body) => {
        if (visitor?.joined === true) return receive(visitor.name, body);
        if (visitor !== undefined) return;
        const next = acceptor.take(body);
        switch (next.type) {
          case 'say':
            return connection.send(next.text);
          case 'met':
            visitor = next.visitor;
            connection.send(next.text);
            connection.become(next.session.incoming, next.session.outgoing);
            return this.know(socket, visitor.name, connection);
          case 'refuse':
            this.broken(socket, next.why);
            return connection.dismiss(next.text);
        }
      },
      closed: (reason) => {
        if (visitor !== undefined && this.known.get(visitor.name) === connection)
          this.known.delete(visitor.name);
        if (reason !== undefined) this.broken(socket, reason, visitor?.name);
      },
    });
  }

  private know(socket: Socket, name: string, connection: Connection): void {
    this.unidentified.delete(connectionKey(socket));
    this.known.get(name)?.end();
    this.known.set(name, connection);
    this.options.met(name);
  }

  private broken(
    socket: Socket,
    why: string,
    name: string | undefined = socket.remoteAddress,
  ): void {
    this.options.broken(name ?? 'somebody', why);
  }
}
