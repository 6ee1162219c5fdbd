/** A node of a running cluster, as a client of its HTTP; it also writes the rows of a backup there, many at once. */

import { Agent, type IncomingMessage, request } from 'node:http';
import { resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { read } from '../../src/core/index.ts';
import { BackupError, isFirst, keyText, type Row, rowText } from '../../src/node/store/backup/backup.ts';
import { usageError } from '../checker/common/errors.ts';
import { reason } from '../engines/files.ts';
import { readDataFile } from '../engines/read.ts';
import { Interrupted } from '../engines/threads.ts';
import { shellLine } from '../text/escape.ts';
import { counted, grouped } from '../text/format.ts';

/** Milliseconds between two looks whether the user has enough. */
const POLL = 50;

/** The node has answered, and does not do what it was asked for. */
class RefusedError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** `http://host:port`, also without what stands before the host. @throws TlaError `usage` */
function nodeUrl(given: string): URL {
  const whole = /^[a-z][a-z0-9+.-]*:\/\//i.test(given) ? given : `http://${given}`;
  const url = URL.canParse(whole) ? new URL(whole) : undefined;
  if (url?.protocol !== 'http:' || url.hostname === '')
    throw usageError(`${JSON.stringify(given.replace(/:[^:@]*@/, '@'))} is not the HTTP address of a node, such as http://127.0.0.1:6480`);
  return url;
}

/** The address of a node, with the password that the user has put into a file: whoever may see what runs here sees all command lines. */
export function nodeAt(cwd: string, given: string, passwordFile: string | undefined): URL {
  const url = nodeUrl(given);
  if (passwordFile === undefined) return url;
  try {
    url.password = encodeURIComponent(readDataFile(resolve(cwd, passwordFile)).replace(/\r?\n$/, ''));
  } catch (error) {
    throw usageError(`${passwordFile} cannot be read: ${reason(error)}`);
  }
  if (url.username === '') url.username = 'default';
  return url;
}

/** The command line as a shell reads it, without a password that stands in an address. */
export function commandLine(argv: readonly string[]): string {
  return shellLine(argv.map((word) => word.replace(/^(http:\/\/)?([^/@]*):[^@]*@/i, '$1$2@')));
}

async function messageIn(response: IncomingMessage): Promise<string> {
  const said = await text(response);
  try {
    const message = read.text(read.peek(JSON.parse(said), 'message'));
    if (message !== undefined) return message;
  } catch {
    // No node speaks like that.
  }
  return `unexpected status ${response.statusCode}`;
}

class NodeClient {
  private readonly url: URL;
  private readonly agent = new Agent({ keepAlive: true });
  private hasClosed = false;

  constructor(url: URL) {
    this.url = url;
  }

  get isClosed(): boolean {
    return this.hasClosed;
  }

  /** @throws RefusedError, or Error where nobody answers */
  async ask(method: 'GET' | 'POST', path: string, body?: string): Promise<IncomingMessage> {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const headers = body === undefined ? {} : { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) };
      const sent = request(new URL(path, this.url), { method, agent: this.agent, headers }, resolve);
      sent.on('error', reject);
      sent.end(body);
    });
    if (response.statusCode === 200) return response;
    throw new RefusedError(response.statusCode ?? 0, await messageIn(response));
  }

  /** Breaks off what is under way. */
  close(): void {
    this.hasClosed = true;
    this.agent.destroy();
  }
}

/** An error of a node, of its connection or of a file, as the user is told it. */
function explained(error: unknown, url: URL): unknown {
  if (error instanceof RefusedError && error.status === 401)
    return usageError(`${url.host} refuses: it needs a name and a password (--password-file), or other ones`);
  if (error instanceof RefusedError) return usageError(`${url.host} refuses: ${error.message}`);
  if (error instanceof BackupError) return usageError(`${url.host} did not send a backup: ${error.message}`);
  if (!(error instanceof Error) || !('code' in error)) return error;
  const code = String(error.code);
  if (code.startsWith('HPE_')) return usageError(`${url.host} does not speak HTTP: is this its port for Redis clients?`);
  if (code === 'ECONNRESET') return usageError(`${url.host} closed the connection too early`);
  return 'path' in error ? usageError(`${error.path}: ${reason(error)}`) : usageError(`${url.host} does not answer: ${error.message}`);
}

/** Works with a node, until that is done or the user has enough. @throws TlaError `usage` with what went wrong */
export async function withNode<T>(url: URL, interrupted: () => boolean, work: (client: NodeClient) => Promise<T>): Promise<T> {
  const client = new NodeClient(url);
  const watching = setInterval(() => interrupted() && client.close(), POLL);
  try {
    return await work(client);
  } catch (error) {
    throw interrupted() ? new Interrupted() : explained(error, url);
  } finally {
    clearInterval(watching);
    client.close();
  }
}

/** So many characters of rows go into a request at least, at first, and at most, or one row that is longer; and so many requests are under way. */
const ROOM = { least: 10_000, first: 100_000, most: 500_000 } as const;
const AT_ONCE = 4;
/** Milliseconds that a request should take: servers ask each other again for what takes a second, and then have more to do. */
const QUICK = 250;
const SLOW = 500;
/** Milliseconds in which a request has to succeed that is made again and again; and between two attempts. */
const PATIENCE = 60_000;
const PAUSE = 500;
/** After so many milliseconds a node has heard what became of requests whose outcome it did not know. */
const SETTLING = 3000;

/** The rows of one request. */
interface Batch {
  /** The key of the first row, and how many keys precede it in the file. */
  readonly key: string;
  readonly before: number;
  readonly texts: string[];
  /** How many keys begin in it. */
  keys: number;
  length: number;
}

export class Writer {
  private readonly client: NodeClient;
  private readonly done: (keys: number) => void;
  private next: Batch | undefined;
  /** Batches that were sent and not acknowledged, in the order of the file. */
  private readonly unconfirmed: Set<Batch> = new Set();
  /** How many keys were sent, whole or in part. */
  private sent = 0;
  private room: number = ROOM.first;
  private readonly underWay: Set<Promise<void>> = new Set();
  private failure: unknown;
  private isUncertain = false;

  /** @param done told how many keys more are written */
  constructor(client: NodeClient, done: (keys: number) => void) {
    [this.client, this.done] = [client, done];
  }

  /** Returns when there is room for more. @throws what a request has failed with */
  async add(rows: readonly Row[]): Promise<void> {
    for (const row of rows) {
      // Parts of a structure have to come one after another.
      if (!isFirst(row)) await this.drain();
      this.next ??= { key: row.key, before: this.sent - (isFirst(row) ? 0 : 1), texts: [], keys: 0, length: 0 };
      const text = rowText(row);
      this.next.texts.push(text);
      this.next.length += text.length;
      if (isFirst(row)) this.next.keys += 1;
      if (this.next.length >= this.room) await this.flush();
    }
  }

  /** Says which keys a restore that ended early has written. @param all the number of keys in the file */
  outcome(all: number): string {
    if (this.sent === 0) return 'no key was written';
    const [doubtful = this.next] = this.unconfirmed;
    const written = doubtful?.before ?? this.sent;
    const parts = [`${grouped(written)} of ${counted(all, 'key')} written, in the order of the file`];
    if (doubtful !== undefined && this.sent > written)
      parts.push(`the next ${grouped(this.sent - written)}, from ${keyText(doubtful.key)} on, may be missing or incomplete`);
    if (this.sent < all) parts.push(`the last ${grouped(all - this.sent)} not written`);
    return `${parts.join('; ')}. To finish, run the command again with --overwrite`;
  }

  /** Returns when all is written, and nothing of it can come later. */
  async finish(): Promise<void> {
    await this.drain();
    // What was asked for twice may be executed twice, the second time over what a client has written since.
    if (this.isUncertain) await sleep(SETTLING);
  }

  /** Waits until all rows so far are written. */
  private async drain(): Promise<void> {
    await this.flush();
    await Promise.all(this.underWay);
    if (this.failure !== undefined) throw this.failure;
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
    if (this.underWay.size >= AT_ONCE) await Promise.race(this.underWay);
    if (this.failure !== undefined) throw this.failure;
  }

  /** Asks until it is done: to write the same once more changes nothing. */
  private async send(body: string): Promise<void> {
    const end = performance.now() + PATIENCE;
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
        this.room = ROOM.least;
        this.isUncertain ||= !(error instanceof RefusedError) || error.status !== 503;
      }
      await sleep(PAUSE);
    }
  }
  private adapt(milliseconds: number): void {
    if (milliseconds < QUICK) this.room = Math.min(ROOM.most, this.room * 1.5);
    else if (milliseconds > SLOW) this.room = Math.max(ROOM.least, this.room / 2);
  }
}
