import type { Socket } from 'node:net';
import { checksum, encodeFrame, FrameError, FrameReader, type Seal } from './frames.ts';

/** The callbacks of a connection. */
interface Handlers {
  /** Handles a frame. @throws FrameError to close the connection */
  frame(body: Buffer): void;
  /**
   * Called once when the connection closes. `reason` is set if this side closed it because of a
   * problem.
   */
  closed(reason: string | undefined): void;
}

/** The maximum frame size before the handshake completes, in bytes. */
const MAX_HANDSHAKE_FRAME = 8192;
/** The maximum frame size after the handshake, in bytes. */
const MAX_FRAME: number = 256 * 2 ** 20;
/**
 * Messages are dropped while more than this many bytes are queued. That is room for a full window
 * of flow control, even if JSON needs six bytes for each character.
 */
const MAX_WAITING: number = 32 * 2 ** 20;

/** A socket that carries frames, with bounded buffers. */
export class Connection {
  private readonly socket: Socket;
  private readonly reader = new FrameReader(checksum, MAX_HANDSHAKE_FRAME);
  private seal: Seal = checksum;
  private reason: string | undefined;
  /** The number of beats since data last arrived. */
  private silence = 0;

  constructor(socket: Socket, handlers: Handlers) {
    this.socket = socket;
    socket.on('data', (chunk: Buffer) => this.take(chunk, handlers));
    // Errors can be ignored, because `close` follows and the dialer reconnects.
    socket.on('error', () => {});
    socket.on('close', () => handlers.closed(this.reason));
  }

  /** After the handshake, switches to the session's seals and allows large frames. */
  become(incoming: Seal, outgoing: Seal): void {
    this.reader.become(incoming, MAX_FRAME);
    this.seal = outgoing;
  }

  /** Whether `send` would drop a message now. */
  isFull(): boolean {
    return this.socket.writableLength > MAX_WAITING;
  }

  /**
   * Sends a message, or drops it if the queue is full, because the protocols tolerate loss. A full
   * queue does not close the connection, because the link may only be slow. `beat` detects a dead
   * peer.
   */
  send(text: string): void {
    if (this.isFull() || this.socket.destroyed) return;
    this.socket.write(encodeFrame(text, this.seal));
  }

  /** Sends several frames with one system call. */
  sendAll(texts: readonly string[]): void {
    if (texts.length === 1) return this.send(texts[0] ?? '');
    if (this.isFull() || this.socket.destroyed) return;
    this.socket.cork();
    for (const text of texts) this.socket.write(encodeFrame(text, this.seal));
    this.socket.uncork();
  }

  /**
   * Sends a keep-alive if the connection is idle, and closes it if the peer is silent. Silence is
   * counted in beats rather than time, because a paused process runs its timers before it reads the
   * data that has arrived.
   * @param patience the number of silent beats after which the connection is closed
   */
  beat(patience: number): void {
    if (this.silence >= patience) return this.end('it says nothing any more');
    this.silence += 1;
    if (this.socket.writableLength === 0) this.send('');
  }

  /** Sends a final message, and closes the connection. */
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
      for (
        let body = this.reader.next();
        body !== undefined && !this.socket.destroyed;
        body = this.reader.next()
      ) {
        if (body.length > 0) handlers.frame(body);
      }
    } catch (error) {
      if (!(error instanceof FrameError)) throw error;
      this.end(`it sent ${error.message}`);
    }
  }
}
