import { setTimeout as sleep } from 'node:timers/promises';
import { isLong, lengthOf } from '../../../replica/length.ts';
import type { Envelope } from '../world/envelope.ts';
import { MAX_WAITING } from './connection.ts';
import type { Link } from './link.ts';

/** JSON of plain data that may be so long that to make it at once would hold up everything else. */

/** A text for the same data as that of `JSON.stringify`, in pieces of not much more characters than the limit. */
export function* piecesOf(x: unknown, limit: number): Generator<string> {
  if (typeof x === 'string') return yield* stringOf(x, limit);
  if (typeof x !== 'object' || x === null || !isLong(x, limit)) return yield JSON.stringify(x) ?? 'null';
  if (Array.isArray(x)) {
    for (const [n, value] of x.entries()) {
      yield n === 0 ? '[' : ',';
      yield* piecesOf(value, limit);
    }
    return yield ']';
  }
  let before = '{';
  for (const [name, value] of Object.entries(x)) {
    if (value === undefined) continue;
    yield `${before}${JSON.stringify(name)}:`;
    yield* piecesOf(value, limit);
    before = ',';
  }
  yield '}';
}

/** The two halves of a character that is cut are written as numbers, and are that character again when they are read. */
function* stringOf(x: string, limit: number): Generator<string> {
  if (x.length <= limit) return yield JSON.stringify(x);
  yield '"';
  for (let at = 0; at < x.length; at += limit) yield JSON.stringify(x.slice(at, at + limit)).slice(1, -1);
  yield '"';
}

/** The length of a text, in characters; a single message may be longer. */
const PORTION = 2 ** 20;
/** A message of more characters than this is long. It is written in pieces of about this length, */
const PIECE = 2 ** 16;
/** unless it is the first long one of a turn, and not longer than this: that may be an entry that clients wait for. */
const AT_ONCE = 2 ** 21;

/** Sends messages to one server. Later messages may overtake a long one, above all the leader's heartbeats. */
export class Sender {
  private readonly link: Link;
  /** Long messages that are not sent yet, how long they are together, and whether one is being written. */
  private readonly waiting: Envelope[] = [];
  private length = 0;
  private isWriting = false;

  constructor(link: Link) {
    this.link = link;
  }

  /** Sends them in texts of about `PORTION`: all of a turn together may be longer than a text can be. */
  send(envelopes: readonly Envelope[]): void {
    let [texts, length]: [string[], number] = [[], 0];
    let hasLong = false;
    const flush = (): void => {
      if (texts.length > 0) this.link.send(`[${texts.join(',')}]`);
      [texts, length] = [[], 0];
    };
    for (const envelope of envelopes) {
      if (this.link.isFull()) return;
      const isOfLong = isLong(envelope, PIECE);
      const canWait = envelope.kind === 'protocol' && envelope.isPatient === true;
      if (isOfLong && (hasLong || canWait || isLong(envelope, AT_ONCE))) {
        this.wait(envelope);
        continue;
      }
      hasLong ||= isOfLong;
      const text = JSON.stringify(envelope);
      texts.push(text);
      length += text.length;
      if (length >= PORTION) flush();
    }
    flush();
    if (!this.isWriting) void this.write();
  }

  /** A long message waits, or is lost if too much waits already. */
  private wait(envelope: Envelope): void {
    if (this.length > MAX_WAITING) return;
    this.waiting.push(envelope);
    this.length += lengthOf(envelope);
  }

  private async write(): Promise<void> {
    this.isWriting = true;
    for (let next = this.waiting.shift(); next !== undefined; next = this.waiting.shift()) {
      if (!this.link.isFull()) this.link.send(await bytesOf([next]));
      this.length -= lengthOf(next);
    }
    this.isWriting = false;
  }
}

/** After each piece of a long text everything else has so many times the time that the piece has taken, and so many milliseconds at least: clients wait for many turns. */
const SHARE = 3;
const LEAST_PAUSE = 2;

/** The text of some data, a piece at a time. */
async function bytesOf(x: unknown): Promise<readonly Buffer[]> {
  const bytes: Buffer[] = [];
  let [text, began] = ['', performance.now()];
  for (const piece of piecesOf(x, PIECE)) {
    text += piece;
    if (text.length < PIECE) continue;
    bytes.push(Buffer.from(text));
    await sleep(Math.max(LEAST_PAUSE, SHARE * (performance.now() - began)));
    [text, began] = ['', performance.now()];
  }
  return [...bytes, Buffer.from(text)];
}
