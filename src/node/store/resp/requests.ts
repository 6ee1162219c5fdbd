/**
 * Parses Redis requests (https://redis.io/docs/latest/develop/reference/protocol-spec), which are
 * arrays of bulk strings or inline commands. The input is decoded as latin1, with one character per
 * byte.
 */

/** A command and its arguments. */
export type Request = readonly string[];

/**
 * Replaces a request that exceeds the limits. Its bytes are skipped, so the client gets an error
 * and the connection stays usable.
 */
export interface Oversized {
  readonly refusal: string;
}

/** The limits of one request. */
export interface Limits {
  /** Words of a request. */
  readonly words: number;
  /** Bytes of all words of a request. */
  readonly request: number;
}

/** As in Redis, a greater length in a header is a protocol error. */
const MAX_HEAD = { multibulk: 2 ** 31 - 1, bulk: 536_870_912 } as const;

/** The maximum length of an inline command, as in Redis. */
const MAX_LINE = 65_536;

/**
 * Matches a word of an inline command, which may end in quotes, as in `set key "a b\x00"`.
 * Whitespace follows C, so the byte 0xa0 is not a space.
 */
const LINE_WORD =
  /[ \t-\r]*(?:([^ \t-\r"']*)(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)')|([^ \t-\r"']+))(?=[ \t-\r]|$)/sy;
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };

function unescaped(text: string): string {
  return text.replace(/\\(?:x([0-9a-fA-F]{2})|(.))/gs, (_, hex: string | undefined, c: string) =>
    hex === undefined ? (ESCAPES[c] ?? c) : String.fromCharCode(Number.parseInt(hex, 16)),
  );
}

/** Splits an inline command into words. Returns `undefined` if its quotes are unbalanced. */
function wordsOf(line: string): Request | undefined {
  const words: string[] = [];
  let end = line.length;
  while (end > 0 && /[ \t-\r]/.test(line.charAt(end - 1))) end -= 1;
  LINE_WORD.lastIndex = 0;
  while (LINE_WORD.lastIndex < end) {
    const found = LINE_WORD.exec(line);
    if (found === null) return undefined;
    const [, before = '', double, single, plain] = found;
    words.push(
      plain ??
        before + (double === undefined ? (single ?? '').replaceAll("\\'", "'") : unescaped(double)),
    );
  }
  return words;
}

/**
 * Copies a string, so that V8 can free the larger strings that it was sliced from or concatenated
 * from.
 */
function copied(text: string): string {
  return Buffer.from(text, 'latin1').toString('latin1');
}

/** The maximum number of digits in a header such as `*3` or `$5`. */
const MAX_DIGITS = 16;
/** The buffered text is flattened after this many chunks that completed no request. */
const MAX_PIECES = 1024;
const CR = 13;

/** Splits a byte stream into requests. */
export class RequestReader {
  /**
   * A protocol error. Nothing more is read after it, because the start of the next request is
   * unknown.
   */
  error: string | undefined;
  private readonly limits: Limits;
  private text = '';
  private at = 0;
  /** How many characters must be buffered before parsing can continue. */
  private wanted = 1;
  /** Whether parsing waits for the end of a line. */
  private inLine = false;
  private pieces = 0;
  /** The words of the current array. `missing` counts the words still to come. */
  private words: string[] = [];
  private missing = 0;
  private length = 0;
  /**
   * Why the array that is being read is refused, and how many bytes of its current word remain to
   * be skipped.
   */
  private refusal: string | undefined;
  private skipping = 0;

  constructor(limits: Limits) {
    this.limits = limits;
  }

  /** The number of bytes buffered for an incomplete request. */
  get held(): number {
    return this.text.length + this.length;
  }

  /** Adds a chunk, and returns the requests that it completes. */
  push(chunk: string): readonly (Request | Oversized)[] {
    if (this.error !== undefined) return [];
    this.text = this.text === '' ? chunk : this.text + chunk;
    const isWaiting = this.inLine && this.text.length <= MAX_LINE && !chunk.includes('\n');
    if (isWaiting || this.text.length < this.wanted) {
      this.pieces += 1;
      if (this.pieces % MAX_PIECES === 0) this.text = copied(this.text);
      return [];
    }
    [this.wanted, this.inLine] = [1, false];
    const requests: (Request | Oversized)[] = [];
    const known = this.words.length;
    while (this.missing === 0 ? this.begin(requests) : this.nextWord(requests));
    this.keep(requests.length === 0 ? known : 0);
    return requests;
  }

  /**
   * Releases everything but the incomplete request.
   * @param known how many of its words are already copied
   */
  private keep(known: number): void {
    for (let n = known; n < this.words.length; n++) this.words[n] = copied(this.words[n] ?? '');
    if (this.at === 0) return;
    this.text = this.at === this.text.length ? '' : copied(this.text.slice(this.at));
    this.wanted = Math.max(1, this.wanted - this.at);
    this.at = 0;
  }

  /**
   * Reads an inline command or an array's header. Like the methods below, it returns whether there
   * may be more to read.
   */
  private begin(requests: (Request | Oversized)[]): boolean {
    if (this.at >= this.text.length) return false;
    if (this.text.charAt(this.at) !== '*') return this.inline(requests);
    const count = this.head('multibulk');
    if (count === undefined) return false;
    // An empty array gets no answer.
    this.missing = count;
    this.words = [];
    this.length = 0;
    this.refusal =
      count > this.limits.words
        ? `a request of ${count} words is too long: at most ${this.limits.words}`
        : undefined;
    return true;
  }

  private inline(requests: (Request | Oversized)[]): boolean {
    const end = this.text.indexOf('\n', this.at);
    if ((end < 0 ? this.text.length : end) - this.at > MAX_LINE)
      return this.fail('too big inline request');
    this.inLine = end < 0;
    if (end < 0) return false;
    const words = wordsOf(this.text.slice(this.at, end));
    if (words === undefined) return this.fail('unbalanced quotes in request');
    if (words.length > 0) requests.push(words);
    this.at = end + 1;
    return true;
  }

  private nextWord(requests: (Request | Oversized)[]): boolean {
    const { text, at, limits } = this;
    if (at >= text.length) return false;
    if (this.skipping > 0) return this.skip(requests);
    if (text.charAt(at) !== '$') return this.fail(`expected '$', got '${text.charAt(at)}'`);
    const size = this.head('bulk');
    if (size === undefined) return false;
    if (this.length + size > limits.request)
      this.refusal ??= `the request is too long: at most ${limits.request} bytes`;
    if (this.refusal !== undefined) {
      [this.words, this.length, this.skipping] = [[], 0, size + 2];
      return true;
    }
    const end = this.at + size;
    if (end + 2 > text.length) {
      // The header is parsed again when the rest has arrived.
      [this.at, this.wanted] = [at, end + 2];
      return false;
    }
    this.words.push(text.slice(this.at, end));
    this.length += size;
    this.at = end + 2;
    this.missing -= 1;
    if (this.missing > 0) return true;
    requests.push(this.words);
    [this.words, this.length] = [[], 0];
    return true;
  }

  private skip(requests: (Request | Oversized)[]): boolean {
    const skipped = Math.min(this.skipping, this.text.length - this.at);
    this.at += skipped;
    this.skipping -= skipped;
    if (this.skipping > 0) return false;
    this.missing -= 1;
    if (this.missing === 0 && this.refusal !== undefined) requests.push({ refusal: this.refusal });
    return true;
  }

  /**
   * Consumes a header, and returns its number. Returns `undefined` if the header is incomplete or
   * invalid.
   */
  private head(kind: keyof typeof MAX_HEAD): number | undefined {
    const { text } = this;
    const first = this.at + 1;
    let at = first;
    let n = 0;
    for (; at < text.length && at - first < MAX_DIGITS; at++) {
      const digit = text.charCodeAt(at) - 48;
      if (digit < 0 || digit > 9) break;
      n = n * 10 + digit;
    }
    // The header's end has not arrived yet.
    if (at === text.length && at - first < MAX_DIGITS) return undefined;
    if (at === first || n > MAX_HEAD[kind] || text.charCodeAt(at) !== CR) {
      this.fail(`invalid ${kind} length`);
      return undefined;
    }
    if (at + 1 === text.length) return undefined;
    this.at = at + 2;
    return n;
  }

  private fail(message: string): false {
    this.error = `Protocol error: ${message}`;
    return false;
  }
}
