/**
 * What the parsers of JSON, TLA+ values and Apalache's types share: a position in a text, and
 * errors that name its line and column.
 */
import { MAX_DEPTH, type Source, TlaError, TOO_DEEP } from '../../checker/index.ts';

/**
 * Creates a TlaError of class 'usage' for an offset in a text. Its message starts with
 * `path:line:col`.
 */
export function jsonError(path: string, text: string, at: number, message: string): TlaError {
  const line = lineAt({ text }, at);
  const col = at - text.slice(0, at).lastIndexOf('\n');
  return new TlaError('usage', `${path}:${line}:${col}: ${message}`);
}

/** Throws `jsonError` for a node of a text. */
export function refuse(
  { path, text }: Source,
  { at }: { readonly at: number },
  message: string,
): never {
  throw jsonError(path, text, at, message);
}

/**
 * Caches the offsets of each file's line endings, because one file may contain thousands of traces.
 */
const lineEnds = new WeakMap<object, readonly number[]>();

/** Returns the 1-based line of an offset. */
export function lineAt(source: { readonly text: string }, at: number): number {
  const ends =
    lineEnds.get(source) ?? Array.from(source.text.matchAll(/\n/g), ({ index }) => index);
  lineEnds.set(source, ends);
  let low = 0;
  let high = ends.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((ends[middle] ?? at) < at) low = middle + 1;
    else high = middle;
  }
  return low + 1;
}

/** Every method throws a TlaError on a syntax error. */
export class Scanner {
  /** The current offset in the text. */
  at: number;
  protected readonly path: string;
  protected readonly text: string;
  private depth = 0;

  constructor({ path, text }: Source, at: number = 0) {
    this.path = path;
    this.text = text;
    this.at = at;
  }

  fail(message: string, at: number = this.at): never {
    throw jsonError(this.path, this.text, at, message);
  }

  expected(what: string): never {
    if (!this.space()) this.fail(`the text ends where ${what} is expected; it may be truncated`);
    return this.fail(`unexpected ${JSON.stringify(this.text[this.at])} where ${what} is expected`);
  }

  /** Skips white space, and returns true if any text remains. */
  space(): boolean {
    const { text } = this;
    while (this.at < text.length && text.charCodeAt(this.at) <= 32) this.at++;
    return this.at < text.length;
  }

  /** Skips white space, and consumes `word` if it comes next. */
  take(word: string): boolean {
    this.space();
    if (!this.text.startsWith(word, this.at)) return false;
    this.at += word.length;
    return true;
  }

  need(word: string): void {
    if (!this.take(word)) this.expected(JSON.stringify(word));
  }

  /**
   * Skips white space, and consumes and returns a match of the pattern, which must have the flag
   * `y`.
   */
  match(pattern: RegExp): string | undefined {
    this.space();
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.text)?.[0];
    this.at += found?.length ?? 0;
    return found;
  }

  /** Checks that only white space remains. */
  end(): void {
    if (this.space()) this.expected('the end');
  }

  /** Reads comma-separated items up to a closing bracket. */
  protected items<T>(close: string, item: (at: number) => T): readonly T[] {
    const items: T[] = [];
    if (this.take(close)) return items;
    do {
      this.space();
      items.push(item(this.at));
    } while (this.take(','));
    return this.take(close) ? items : this.expected(`"," or "${close}"`);
  }

  /** Reads a value that may contain other values. */
  protected nested<T>(read: () => T): T {
    if (++this.depth > MAX_DEPTH) this.fail(TOO_DEEP);
    const value = read();
    this.depth--;
    return value;
  }
}
