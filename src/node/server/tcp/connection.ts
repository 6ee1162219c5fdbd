import type { Socket } from 'node:net';
import { checksum, encodeFrame, encodeHead, FrameError, FrameReader, type Seal } from './frames.ts';

/** What one side of a connection does with it. */
interface Handlers {
  /** A frame has come. @throws FrameError to end the connection */
  frame(body: Buffer): void;
  /** It has ended; `reason` if it was this side that had enough. Called once. */
  closed(reason: string | undefined): void;
}

/** Before the other side is known, a frame has no more than so many bytes. */
const MAX_STRANGERS_FRAME = 8192;
/** The longest message between servers, in bytes: the longest snapshot. */
const MAX_FRAME: number = 256 * 2 ** 20;
/**
 * What may wait to be sent, in bytes, before more is lost. A server that comes back asks again for what it lacks; until what waits has reached it, it hears of no
 * leader, and stands itself.
 */
export const MAX_WAITING: number = 8 * 2 ** 20;

/** A socket that speaks in frames, with a bound on everything that can pile up. */
export class Connection {
  private readonly socket: Socket;
  private readonly reader = new FrameReader(checksum, MAX_STRANGERS_FRAME);
  private seal: Seal = checksum;
  private reason: string | undefined;
  /** Beats since the other side said something. */
  private silence = 0;

  constructor(socket: Socket, handlers: Handlers) {
    this.socket = socket;
    socket.on('data', (chunk: Buffer) => this.take(chunk, handlers));
    // What went wrong is of no interest: the connection closes, and is made again.
    socket.on('error', () => {});
    socket.on('close', () => handlers.closed(this.reason));
  }

  /** The other side is known: from now on its frames may be long, and both sides use these seals. */
  become(incoming: Seal, outgoing: Seal): void {
    this.reader.become(incoming, MAX_FRAME);
    this.seal = outgoing;
  }

  /** Is so much waiting to be sent that a text would be lost? */
  isFull(): boolean {
    return this.socket.writableLength > MAX_WAITING;
  }

  /**
   * Sends a text, or loses it, if too much waits already: protocols bear the loss of messages. The connection stays, as what waits may be one
   * long snapshot; if the other side takes nothing at all, `beat` finds out.
   */
  send(text: string | readonly Buffer[]): void {
    if (this.isFull() || this.socket.destroyed) return;
    if (typeof text === 'string') return void this.socket.write(encodeFrame(text, this.seal));
    this.socket.cork();
    for (const bytes of [encodeHead(text, this.seal), ...text]) this.socket.write(bytes);
    this.socket.uncork();
  }

  /**
   * Says that this side is there, if it says nothing else. Beats are counted, and not time: a process that stood still finds its timers first, and
   * then all that was said to it.
   * @param patience beats without a word after which the other side is not there
   */
  beat(patience: number): void {
    if (this.silence >= patience) return this.end('it says nothing any more');
    this.silence += 1;
    if (this.socket.writableLength === 0) this.send('');
  }

  /** Sends a last text, and ends. */
  dismiss(text: string): void {
    this.socket.end(encodeFrame(text, this.seal));
    this.socket.destroySoon();
  }

  end(reason?: string): void {
    this.reason ??= reason;
    this.socket.destroy();
  }

  private take(chunk: Buffer, handlers: Handlers): void {
    this.silence = 0;
    this.reader.push(chunk);
    try {
      for (let body = this.reader.next(); body !== undefined && !this.socket.destroyed; body = this.reader.next()) {
        if (body.length > 0) handlers.frame(body);
      }
    } catch (error) {
      if (!(error instanceof FrameError)) throw error;
      this.end(`it sent ${error.message}`);
    }
  }
}
