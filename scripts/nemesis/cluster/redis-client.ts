/** A Redis client that never retries, and reports when an outcome is unknown. */
import { connect, type Socket } from 'node:net';

export type Reply =
  | { readonly type: 'text'; readonly text: string }
  | { readonly type: 'integer'; readonly value: number }
  | { readonly type: 'nothing' }
  | { readonly type: 'error'; readonly code: string; readonly message: string };

const CRLF = '\r\n';

/**
 * Parses the first reply, or returns `undefined` if it is incomplete.
 * @throws Error for an unsupported reply type
 */
export function readReply(
  text: string,
): { readonly reply: Reply; readonly rest: string } | undefined {
  const end = text.indexOf(CRLF);
  if (end < 0) return undefined;
  const kind = text[0];
  const line = text.slice(1, end);
  const rest = text.slice(end + CRLF.length);
  switch (kind) {
    case '+':
      return { reply: { type: 'text', text: line }, rest };
    case ':':
      return { reply: { type: 'integer', value: Number(line) }, rest };
    case '-': {
      const [code = ''] = line.split(' ');
      return { reply: { type: 'error', code, message: line.slice(code.length + 1) }, rest };
    }
    case '$': {
      const length = Number(line);
      if (length < 0) return { reply: { type: 'nothing' }, rest };
      if (rest.length < length + CRLF.length) return undefined;
      return {
        reply: { type: 'text', text: rest.slice(0, length) },
        rest: rest.slice(length + CRLF.length),
      };
    }
    default:
      throw new Error(`an answer that is none: ${JSON.stringify(text.slice(0, 40))}`);
  }
}

function encode(words: readonly string[]): string {
  return `*${words.length}${CRLF}${words.map((word) => `$${word.length}${CRLF}${word}${CRLF}`).join('')}`;
}

/** A connection with one server. */
export class RedisClient {
  private readonly socket: Socket;
  private readonly waiting: ((reply: Reply | undefined) => void)[] = [];
  private text = '';

  private constructor(socket: Socket) {
    this.socket = socket;
    socket.setEncoding('latin1');
    socket.on('data', (text: string) => this.receive(text));
    socket.on('error', () => {});
    socket.on('close', () => {
      for (const answer of this.waiting.splice(0)) answer(undefined);
    });
  }

  /** @returns undefined if the connection fails */
  static async open(port: number): Promise<RedisClient | undefined> {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    const isOpen = await new Promise<boolean>((resolve) => {
      socket.once('connect', () => resolve(true));
      socket.once('error', () => resolve(false));
    });
    return isOpen ? new RedisClient(socket) : undefined;
  }

  /** Whether a command would still be sent. */
  get isOpen(): boolean {
    return this.socket.writable;
  }

  /**
   * Sends a command whose arguments are byte strings.
   * @returns undefined if the connection closes before the reply
   */
  ask(...words: readonly string[]): Promise<Reply | undefined> {
    if (this.socket.destroyed) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      this.waiting.push(resolve);
      this.socket.write(encode(words), 'latin1');
    });
  }

  /** Closes the connection at once. Pending commands get no reply. */
  close(): void {
    this.socket.destroy();
  }

  private receive(text: string): void {
    this.text += text;
    for (let next = readReply(this.text); next !== undefined; next = readReply(this.text)) {
      this.text = next.rest;
      this.waiting.shift()?.(next.reply);
    }
  }
}
