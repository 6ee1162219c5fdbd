import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

/** A Redis client that sends and receives raw bytes, as strings with one character per byte. */
export class RawClient {
  readonly socket: Socket;
  private said = '';
  private hear: () => void = () => {};

  private constructor(socket: Socket) {
    this.socket = socket;
    socket.setEncoding('latin1');
    socket.on('data', (text: string) => {
      this.said += text;
      this.hear();
    });
    socket.on('close', () => this.hear());
    socket.on('error', () => {});
  }

  static async to(port: number): Promise<RawClient> {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    return new RawClient(socket);
  }

  send(text: string): void {
    this.socket.write(text, 'latin1');
  }

  /** Waits until `isEnough` holds or the connection closes. */
  private async wait(isEnough: () => boolean): Promise<void> {
    while (!isEnough() && !this.socket.closed) {
      await new Promise<void>((resolve) => {
        this.hear = resolve;
      });
    }
  }

  /** Reads up to and including `end`. */
  async until(end: string): Promise<string> {
    await this.wait(() => this.said.includes(end));
    const at = this.said.indexOf(end);
    return this.take(at < 0 ? this.said.length : at + end.length);
  }

  /** Reads `length` bytes, or fewer if the connection closes. */
  async take(length: number): Promise<string> {
    await this.wait(() => this.said.length >= length);
    const taken = this.said.slice(0, length);
    this.said = this.said.slice(length);
    return taken;
  }

  /** Reads until the connection closes. */
  rest(): Promise<string> {
    return this.take(Number.POSITIVE_INFINITY);
  }

  close(): void {
    this.socket.destroy();
  }
}

/** Encodes a command in RESP. */
export function command(...words: readonly string[]): string {
  return `*${words.length}\r\n${words.map((w) => `$${w.length}\r\n${w}\r\n`).join('')}`;
}
