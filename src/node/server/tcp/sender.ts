import { setTimeout as sleep } from 'node:timers/promises';
import { isLong, lengthOf } from '../../../replica/links/length.ts';
import type { WireItem } from '../world/envelope.ts';
import { MAX_WAITING } from './connection.ts';
import type { Link } from './link.ts';

/**
 * Serializes data as JSON in pieces of about `limit` characters at most, so that a large message
 * does not block the server.
 */
export function* piecesOf(x: unknown, limit: number): Generator<string> {
  if (typeof x === 'string') return yield* stringOf(x, limit);
  if (typeof x !== 'object' || x === null || !isLong(x, limit))
    return yield JSON.stringify(x) ?? 'null';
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

/**
 * Serializes a string in pieces. A surrogate pair that is split is written as two escapes, which
 * parse back to the same character.
 */
function* stringOf(x: string, limit: number): Generator<string> {
  if (x.length <= limit) return yield JSON.stringify(x);
  yield '"';
  for (let at = 0; at < x.length; at += limit)
    yield JSON.stringify(x.slice(at, at + limit)).slice(1, -1);
  yield '"';
}

/** The target length of a frame, in characters. A single message may be longer. */
const PORTION = 2 ** 20;
/** A message above this length counts as long, and is serialized in pieces of about this length. */
const PIECE = 2 ** 16;
/**
 * The first long message of a turn is sent at once if it is below this length, because clients may
 * be waiting for its entries.
 */
const AT_ONCE = 2 ** 21;

/** Ends a frame after each packet, because the receiver sees a frame only when it is complete. */
export function framesOf(items: readonly WireItem[]): readonly (readonly WireItem[])[] {
  const frames: WireItem[][] = [];
  let start = 0;
  for (let end = 1; end <= items.length; end++) {
    const kind = items[end - 1]?.kind;
    if (kind !== 'bundle' && kind !== 'part' && end < items.length) continue;
    frames.push(items.slice(start, end));
    start = end;
  }
  return frames;
}

/**
 * Sends messages to a server of a release without flow control. Later messages, in particular
 * heartbeats, may overtake a long one.
 */
export class Sender {
  private readonly link: Link;
  /** The long messages that are not sent yet. `length` is their total length. */
  private readonly waiting: WireItem[] = [];
  private length = 0;
  private isWriting = false;

  constructor(link: Link) {
    this.link = link;
  }

  /**
   * Sends envelopes in frames of about `PORTION` characters, because a whole turn could exceed the
   * maximum string length.
   */
  send(envelopes: readonly WireItem[]): void {
    let texts: string[] = [];
    let length: number = 0;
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
    if (!this.isWriting && this.waiting.length > 0) void this.write();
  }

  /** Queues a long message, or drops it if the queue is full. */
  private wait(envelope: WireItem): void {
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

/**
 * After each piece, serialization pauses for `SHARE` times as long as the piece took, and for at
 * least `LEAST_PAUSE` milliseconds, so that clients are served.
 */
const SHARE = 3;
const LEAST_PAUSE = 2;

/** Serializes data as JSON, pausing between pieces. */
async function bytesOf(x: unknown): Promise<readonly Buffer[]> {
  const bytes: Buffer[] = [];
  let text = '';
  let began = performance.now();
  for (const piece of piecesOf(x, PIECE)) {
    text += piece;
    if (text.length < PIECE) continue;
    bytes.push(Buffer.from(text));
    await sleep(Math.max(LEAST_PAUSE, SHARE * (performance.now() - began)));
    [text, began] = ['', performance.now()];
  }
  return [...bytes, Buffer.from(text)];
}
