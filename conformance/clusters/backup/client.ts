/**
 * An HTTP client for a node of a running cluster, and the writer that restores a backup through it
 * with parallel requests.
 */

import { Agent, type IncomingMessage, request } from 'node:http';
import { resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { read } from '../../../src/core/index.ts';
import { parsed } from '../../../src/core/json.ts';
import {
  BackupError,
  isFirst,
  keyText,
  type Row,
  rowText,
} from '../../../src/node/store/backup/backup.ts';
import { usageError } from '../../checker/index.ts';
import { counted, grouped } from '../../support/index.ts';
import { Interrupted, readDataFile, reason, shellLine } from '../../support/index-node.ts';

/** The interval, in milliseconds, at which the client checks for an interruption. */
const POLL_MS = 50;

/** The node answered with an error status. */
class RefusedError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** Parses `http://host:port`, in which the scheme is optional. @throws TlaError `usage` */
function nodeUrl(given: string): URL {
  const whole = /^[a-z][a-z0-9+.-]*:\/\//i.test(given) ? given : `http://${given}`;
  const url = URL.canParse(whole) ? new URL(whole) : undefined;
  if (url?.protocol !== 'http:' || url.hostname === '')
    throw usageError(
      `${JSON.stringify(given.replace(/:[^:@]*@/, '@'))} is not the HTTP address of a node, such as http://127.0.0.1:6480`,
    );
  return url;
}

/**
 * The URL of a node, with the password from a file. A file is safer than an argument, because other
 * users can see command lines.
 */
export function nodeAt(cwd: string, given: string, passwordFile: string | undefined): URL {
  const url = nodeUrl(given);
  if (passwordFile === undefined) return url;
  try {
    url.password = encodeURIComponent(
      readDataFile(resolve(cwd, passwordFile)).replace(/\r?\n$/, ''),
    );
  } catch (error) {
    throw usageError(`${passwordFile} cannot be read: ${reason(error)}`);
  }
  if (url.username === '') url.username = 'default';
  return url;
}

/** The quoted command line, without any password in a URL. */
export function commandLine(argv: readonly string[]): string {
  return shellLine(argv.map((word) => word.replace(/^(http:\/\/)?([^/@]*):[^@]*@/i, '$1$2@')));
}

async function messageIn(response: IncomingMessage): Promise<string> {
  return (
    read.text(read.peek(parsed(await text(response)), 'message')) ??
    `unexpected status ${response.statusCode}`
  );
}

class NodeClient {
  isClosed = false;
  private readonly url: URL;
  private readonly agent = new Agent({ keepAlive: true });

  constructor(url: URL) {
    this.url = url;
  }

  /** @throws RefusedError, or a network error */
  async ask(method: 'GET' | 'POST', path: string, body?: string): Promise<IncomingMessage> {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const headers =
        body === undefined
          ? {}
          : { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) };
      const sent = request(
        new URL(path, this.url),
        { method, agent: this.agent, headers },
        resolve,
      );
      sent.on('error', reject);
      sent.end(body);
    });
    if (response.statusCode === 200) return response;
    throw new RefusedError(response.statusCode ?? 0, await messageIn(response));
  }

  /** Aborts the requests in flight. */
  close(): void {
    this.isClosed = true;
    this.agent.destroy();
  }
}

/** Converts an error of the node, the connection or a file into a message for the user. */
function explained(error: unknown, url: URL): unknown {
  if (error instanceof RefusedError && error.status === 401)
    return usageError(
      `${url.host} refuses: it needs a name and a password (--password-file), or other ones`,
    );
  if (error instanceof RefusedError) return usageError(`${url.host} refuses: ${error.message}`);
  if (error instanceof BackupError)
    return usageError(`${url.host} did not send a backup: ${error.message}`);
  if (!(error instanceof Error) || !('code' in error)) return error;
  const code = String(error.code);
  // The error of an open file has no path.
  if (/^E(NOSPC|DQUOT|FBIG|IO|ROFS|STALE)$/.test(code))
    return usageError(`the disk with the backup has failed: ${error.message}`);
  if (code.startsWith('HPE_'))
    return usageError(`${url.host} does not speak HTTP: is this its port for Redis clients?`);
  if (code === 'ECONNRESET') return usageError(`${url.host} closed the connection too early`);
  return 'path' in error
    ? usageError(`${error.path}: ${reason(error)}`)
    : usageError(`${url.host} does not answer: ${error.message}`);
}

/**
 * Runs `work` with a client, and aborts its requests on an interruption.
 * @throws TlaError `usage`, Interrupted
 */
export async function withNode<T>(
  url: URL,
  interrupted: () => boolean,
  work: (client: NodeClient) => Promise<T>,
): Promise<T> {
  const client = new NodeClient(url);
  const watching = setInterval(() => interrupted() && client.close(), POLL_MS);
  try {
    return await work(client);
  } catch (error) {
    throw interrupted() ? new Interrupted() : explained(error, url);
  } finally {
    clearInterval(watching);
    client.close();
  }
}

/**
 * The minimum, initial and maximum size of a request, in characters. A request may exceed its size
 * by one row.
 */
const REQUEST_SIZE = { least: 10_000, first: 100_000, most: 500_000 } as const;
const MAX_IN_FLIGHT = 4;
/**
 * Requests grow if they take less than `QUICK` milliseconds, and shrink above `SLOW`. They must
 * stay short, because servers resend what takes a second.
 */
const QUICK = 250;
const SLOW = 500;
/** A request is retried for this many milliseconds, with `PAUSE` between attempts. */
const RETRY_MS = 60_000;
const PAUSE = 500;
/**
 * The time, in milliseconds, after which a node knows the outcome of requests that were in doubt.
 */
const SETTLE_MS = 3000;

/** The rows of one request. */
interface Batch {
  /** The key of the first row, and how many keys precede it in the file. */
  readonly key: string;
  readonly before: number;
  readonly texts: string[];
  /** The number of keys that begin in this batch. */
  keys: number;
  length: number;
}

export class Writer {
  private readonly client: NodeClient;
  private readonly done: (keys: number) => void;
  private next: Batch | undefined;
  /** Batches that were sent and not acknowledged, in the order of the file. */
  private readonly unconfirmed: Set<Batch> = new Set();
  /** The number of keys that were sent, completely or in part. */
  private sent = 0;
  private room: number = REQUEST_SIZE.first;
  private readonly underWay: Set<Promise<void>> = new Set();
  private failure: unknown;
  private isUncertain = false;

  /** @param done receives the number of keys in each acknowledged batch */
  constructor(client: NodeClient, done: (keys: number) => void) {
    [this.client, this.done] = [client, done];
  }

  /** Queues rows, and returns when there is room for more. @throws the error of a failed request */
  async add(rows: readonly Row[]): Promise<void> {
    for (const row of rows) {
      // The parts of one structure must be written in order.
      if (!isFirst(row)) await this.finish();
      this.next ??= {
        key: row.key,
        before: this.sent - (isFirst(row) ? 0 : 1),
        texts: [],
        keys: 0,
        length: 0,
      };
      const text = rowText(row);
      this.next.texts.push(text);
      this.next.length += text.length;
      if (isFirst(row)) this.next.keys += 1;
      if (this.next.length >= this.room) await this.flush();
    }
  }

  /**
   * Describes which keys a failed restore has written.
   * @param all the number of keys in the file
   */
  outcome(all: number): string {
    if (this.sent === 0) return 'no key was written';
    const [doubtful = this.next] = this.unconfirmed;
    const written = doubtful?.before ?? this.sent;
    const parts = [
      `${grouped(written)} of ${counted(all, 'key')} written, in the order of the file`,
    ];
    if (doubtful !== undefined && this.sent > written)
      parts.push(
        `the next ${grouped(this.sent - written)}, from ${keyText(doubtful.key)} on, may be missing or incomplete`,
      );
    if (this.sent < all) parts.push(`the last ${grouped(all - this.sent)} not written`);
    return `${parts.join('; ')}. To finish, run the command again with --overwrite`;
  }

  /**
   * Returns when all rows so far are written, and requests that were in doubt have had time to take
   * effect.
   */
  async finish(): Promise<void> {
    await this.flush();
    await Promise.all(this.underWay);
    if (this.failure !== undefined) throw this.failure;
    // A retried request may run twice, and its second run could overwrite a later part, or a
    // client's later write.
    if (this.isUncertain) await sleep(SETTLE_MS);
    this.isUncertain = false;
  }

  private async flush(): Promise<void> {
    const batch = this.next;
    if (batch === undefined) return;
    this.next = undefined;
    this.unconfirmed.add(batch);
    this.sent += batch.keys;
    const sent: Promise<void> = this.send(`[${batch.texts.join(',')}]`)
      .then(() => {
        this.unconfirmed.delete(batch);
        this.done(batch.keys);
      })
      .catch((error) => {
        this.failure ??= error;
      })
      .finally(() => this.underWay.delete(sent));
    this.underWay.add(sent);
    if (this.underWay.size >= MAX_IN_FLIGHT) await Promise.race(this.underWay);
    if (this.failure !== undefined) throw this.failure;
  }

  /**
   * Retries until the request succeeds, which is safe because writing the same rows again changes
   * nothing.
   */
  private async send(body: string): Promise<void> {
    const end = performance.now() + RETRY_MS;
    for (;;) {
      const begun = performance.now();
      try {
        const response = await this.client.ask('POST', '/restore', body);
        await text(response);
        this.adapt(performance.now() - begun);
        return;
      } catch (error) {
        const isFinal = error instanceof RefusedError && error.status < 500;
        if (isFinal || this.client.isClosed || performance.now() >= end) throw error;
        this.room = REQUEST_SIZE.least;
        this.isUncertain ||= !(error instanceof RefusedError) || error.status !== 503;
      }
      await sleep(PAUSE);
    }
  }
  private adapt(milliseconds: number): void {
    if (milliseconds < QUICK) this.room = Math.min(REQUEST_SIZE.most, this.room * 1.5);
    else if (milliseconds > SLOW) this.room = Math.max(REQUEST_SIZE.least, this.room / 2);
  }
}
