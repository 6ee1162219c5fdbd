/**
 * Sockets in memory for simulated processes. Listening, connecting, accepting and writing are
 * steps.
 */
import { symlinkSync } from 'node:fs';
import { Agent } from 'node:http';
import net from 'node:net';
import { Duplex } from 'node:stream';
import { propertiesOf } from '../../../../src/core/assert.ts';
import { type Call, directly, invoke, patch } from './patch.ts';
import { type Process, systemError } from './processes.ts';

/** In milliseconds. */
const LATENCY = 0.5;

/** By port or path. */
const listeners: Map<unknown, { readonly owner: Process; readonly server: net.Server }> = new Map();
let lastPort = 0;

class Socket extends Duplex {
  readonly remoteAddress = '127.0.0.1';
  readonly remotePort = ++lastPort;
  readonly owner: Process;
  peer: Socket | undefined;

  constructor(owner: Process) {
    super({ allowHalfOpen: false });
    this.owner = owner;
    owner.held.set(this, { what: 'a connection', release: () => this.send(null) });
  }

  readonly setNoDelay = (): this => this;
  readonly setKeepAlive = (): this => this;
  readonly setTimeout = (): this => this;
  readonly ref = (): this => this;
  readonly unref = (): this => this;

  destroySoon(): void {
    this.end(() => this.destroy());
  }

  override _read(): void {}

  override _write(bytes: Buffer, _: string, done: (error?: Error) => void): void {
    if (this.owner.fails('socket', 'send'))
      return this.owner.later(() => done(systemError('ECONNRESET', 'write')));
    this.send(Buffer.from(bytes));
    done();
  }

  override _final(done: () => void): void {
    this.send(null);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.owner.held.delete(this);
    this.send(null);
    this.owner.later(() => done(error));
  }

  private send(bytes: Buffer | null): void {
    const { peer } = this;
    peer?.owner.later(() => peer.destroyed || peer.push(bytes), LATENCY);
  }
}

function placeOf(address: unknown): unknown {
  const { path, port = address } = propertiesOf(address);
  return path ?? Number(port);
}

function connect({ owner, args: [address, connected] }: Call): Socket {
  const socket = new Socket(owner);
  const listener = owner.fails('socket', 'connect') ? undefined : listeners.get(placeOf(address));
  if (listener === undefined || listener.owner.fails('socket', 'accept')) {
    owner.later(() => socket.destroy(systemError('ECONNREFUSED', 'connect')), LATENCY);
    return socket;
  }
  const accepted = new Socket(listener.owner);
  [socket.peer, accepted.peer] = [accepted, socket];
  listener.owner.later(() =>
    listener.owner.held.has(listener.server)
      ? listener.server.emit('connection', accepted)
      : accepted.destroy(),
  );
  socket.once('connect', () => invoke(connected));
  owner.later(() => socket.destroyed || socket.emit('connect'), LATENCY);
  return socket;
}

function listen({ owner, self: server, args }: Call): unknown {
  if (!(server instanceof net.Server)) throw new Error('not a server');
  const place = placeOf(args[0]);
  const what = typeof place === 'number' ? `port ${place}` : 'a socket of the lock';
  if (owner.fails('socket', `listen on ${what}`) || listeners.has(place)) {
    owner.later(() => server.emit('error', systemError('EADDRINUSE', 'listen')));
    return server;
  }
  // A socket in a data directory has an entry there, which is no regular file.
  if (typeof place === 'string' && !place.startsWith('\0')) directly(() => symlinkSync('.', place));
  listeners.set(place, { owner, server });
  owner.held.set(server, { what, release: () => listeners.delete(place) });
  server.once('listening', () => invoke(args.at(-1)));
  owner.later(() => server.emit('listening'));
  return server;
}

function close({ owner, self, args: [done] }: Call): unknown {
  owner.held.get(self)?.release();
  owner.held.delete(self);
  owner.later(() => invoke(done));
  return self;
}

export function patchSockets(): void {
  patch(net, 'createConnection', connect);
  patch(Agent.prototype, 'createConnection', connect);
  patch(net.Server.prototype, 'listen', listen);
  patch(net.Server.prototype, 'close', close);
}
