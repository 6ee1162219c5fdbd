/**
 * A JSON parser that records the position of every value, so that errors can name a line and a column. Numbers are kept as text, so
 * large integers lose no digits.
 */

import { type Source, TlaError } from '../../checker/index.ts';
import { hasInvalidBytes, NOT_UTF8 } from '../../support/index.ts';

/** A JSON value; `at` is the offset of its first character in the text. */
export type JsonNode =
  | { readonly kind: 'null'; readonly at: number }
  | { readonly kind: 'boolean'; readonly at: number; readonly value: boolean }
  | { readonly kind: 'number'; readonly at: number; readonly text: string }
  | { readonly kind: 'string'; readonly at: number; readonly value: string }
  | { readonly kind: 'array'; readonly at: number; readonly items: readonly JsonNode[] }
  | { readonly kind: 'object'; readonly at: number; readonly entries: ReadonlyMap<string, JsonNode> };

const [QUOTE, BACKSLASH, COMMA] = [34, 92, 44];
const [OPEN_BRACE, CLOSE_BRACE, OPEN_BRACKET, CLOSE_BRACKET] = [123, 125, 91, 93];

/** Deeper nesting is rejected, because it could overflow the stack. */
const MAX_DEPTH = 500;

const SIMPLE_ESCAPES: Readonly<Record<string, string>> = {
  '"': '"',
  '\\': '\\',
  '/': '/',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
};

/** Creates a TlaError of class 'usage' for an offset in a text. Its message starts with `path:line:col`. */
export function jsonError(path: string, text: string, at: number, message: string): TlaError {
  const line = lineAt({ text }, at);
  const col = at - text.slice(0, at).lastIndexOf('\n');
  return new TlaError('usage', `${path}:${line}:${col}: ${message}`);
}

/** Throws `jsonError` for a node of a text. */
export function refuse({ path, text }: Source, { at }: { readonly at: number }, message: string): never {
  throw jsonError(path, text, at, message);
}

/** Caches the offsets of each file's line endings, because one file may contain thousands of traces. */
const lineEnds = new WeakMap<object, readonly number[]>();

/** Returns the 1-based line of an offset. */
export function lineAt(source: { readonly text: string }, at: number): number {
  const ends = lineEnds.get(source) ?? Array.from(source.text.matchAll(/\n/g), ({ index }) => index);
  lineEnds.set(source, ends);
  let [low, high] = [0, ends.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((ends[middle] ?? at) < at) low = middle + 1;
    else high = middle;
  }
  return low + 1;
}

/** Parses a JSON document (RFC 8259). @throws TlaError `usage` at the first syntax error */
export function parseJson(text: string, path: string): JsonNode {
  return new JsonParser(text, path).document();
}

/** Parses a sequence of JSON documents, such as newline-delimited JSON. @throws TlaError `usage` at the first syntax error */
export function parseJsonLines(text: string, path: string): readonly JsonNode[] {
  return new JsonParser(text, path).documents();
}

/** Serializes a value without white space and with sorted keys, so that equal values give equal strings. */
export function canonicalJson(node: JsonNode): string {
  switch (node.kind) {
    case 'null':
      return 'null';
    case 'boolean':
      return String(node.value);
    case 'number':
      return node.text;
    case 'string':
      return JSON.stringify(node.value);
    case 'array':
      return `[${node.items.map(canonicalJson).join(',')}]`;
    case 'object': {
      const keys = [...node.entries].sort(([a], [b]) => (a < b ? -1 : 1));
      return `{${keys.map(([key, value]) => `${JSON.stringify(key)}:${canonicalJson(value)}`).join(',')}}`;
    }
  }
}

/** The range of text of a value that was skipped. Its syntax has not been checked. */
export interface JsonExtent {
  readonly at: number;
  readonly end: number;
}

/** Parses a value that was skipped earlier. @throws TlaError `usage` if it is malformed */
export function parseExtent(text: string, path: string, { at, end }: JsonExtent): JsonNode {
  return new JsonParser(text, path, at).extent(end);
}

/** A JSON parser that lets the caller read or skip each value. Every method throws a TlaError of class 'usage' on a syntax error. */
export class JsonParser {
  private readonly text: string;
  private readonly path: string;
  private at: number;
  private depth = 0;

  constructor(text: string, path: string, at = 0) {
    this.text = text;
    this.path = path;
    this.at = at;
  }

  document(): JsonNode {
    this.begin();
    const node = this.value();
    this.finish();
    return node;
  }

  /** Moves to the start of the document and returns its first character. */
  begin(): string {
    if (this.text.startsWith('\uFEFF')) this.at = 1;
    this.space();
    return this.text[this.at] ?? this.fail('the file is empty');
  }

  /** Returns the next character without consuming it. */
  peek(): string | undefined {
    return this.text[this.at];
  }

  isFollowedByObject(): boolean {
    this.space();
    return this.peek() === '{';
  }

  /** Checks that only white space follows. */
  finish(): void {
    this.space();
    if (this.at < this.text.length) this.fail(`${this.found()} after the end of the JSON document`);
  }

  /** Parses a value that must end at the offset `end`. */
  extent(end: number): JsonNode {
    const node = this.value();
    // The extent of a number or keyword includes the white space after it.
    if (this.at < end) this.space();
    if (this.at !== end) this.fail(`${this.found()} after the end of a value`);
    return node;
  }

  /** Skips a value without parsing it. */
  skip(): JsonExtent {
    const { at, text } = this;
    let open = 0;
    for (let i = at; i < text.length; i++) {
      const c = text.charCodeAt(i);
      if (c === QUOTE) i = this.closingQuote(i);
      else if (c === OPEN_BRACE || c === OPEN_BRACKET) open++;
      else if (c === CLOSE_BRACE || c === CLOSE_BRACKET) open--;
      else if (c !== COMMA) continue;
      if (open > 0) continue;
      // A number or keyword ends before the next comma or closing bracket. Other values end with their own closing character.
      this.at = open < 0 || c === COMMA ? i : i + 1;
      return { at, end: this.at };
    }
    // The value has no end, so parse it to locate the error.
    this.value();
    return this.expected('the end of this value');
  }

  private closingQuote(at: number): number {
    for (let i = at + 1; i < this.text.length; i++) {
      const c = this.text.charCodeAt(i);
      if (c === QUOTE) return i;
      if (c === BACKSLASH) i++;
    }
    return this.fail('this string is not closed; the file may be truncated', at);
  }

  documents(): readonly JsonNode[] {
    const nodes: JsonNode[] = [];
    for (this.space(); this.at < this.text.length; this.space()) nodes.push(this.value());
    return nodes;
  }

  fail(message: string, at: number = this.at): never {
    throw jsonError(this.path, this.text, at, message);
  }

  /** Describes the next character for an error message. */
  private found(): string {
    const c = this.text[this.at];
    return c === undefined ? 'end of file' : `unexpected ${JSON.stringify(c)}`;
  }

  private expected(what: string): never {
    if (this.at >= this.text.length) this.fail(`the file ends where ${what} is expected; it may be truncated`);
    return this.fail(`${this.found()} where ${what} is expected`);
  }

  private space(): void {
    for (;;) {
      const c = this.text.charCodeAt(this.at);
      if (c !== 32 && c !== 10 && c !== 13 && c !== 9) return;
      this.at++;
    }
  }

  value(): JsonNode {
    const { at } = this;
    const c = this.text[at];
    if (c === '{' || c === '[') {
      if (++this.depth > MAX_DEPTH) this.fail(`nested deeper than ${MAX_DEPTH} levels`);
      const node = c === '{' ? this.object() : this.array();
      this.depth--;
      return node;
    }
    if (c === '"') return { kind: 'string', at, value: this.string() };
    if (this.word('true')) return { kind: 'boolean', at, value: true };
    if (this.word('false')) return { kind: 'boolean', at, value: false };
    if (this.word('null')) return { kind: 'null', at };
    return this.number();
  }

  private word(word: string): boolean {
    if (!this.text.startsWith(word, this.at)) return false;
    this.at += word.length;
    return true;
  }

  private number(): JsonNode {
    const { at } = this;
    const pattern = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
    pattern.lastIndex = at;
    const match = pattern.exec(this.text);
    if (match === null) return this.expected('a value');
    this.at = pattern.lastIndex;
    return { kind: 'number', at, text: match[0] };
  }

  private string(): string {
    const start = this.at++;
    let value = '';
    for (;;) {
      const from = this.at;
      while (this.isPlain()) this.at++;
      value += this.text.slice(from, this.at);
      const c = this.text[this.at];
      if (c === '"') {
        if (hasInvalidBytes(this.text.slice(start, this.at))) this.fail(`this string ${NOT_UTF8}`, start);
        this.at++;
        return value;
      }
      if (c === undefined) this.fail('this string is not closed; the file may be truncated', start);
      if (c !== '\\') this.fail('control character in a string');
      value += this.escape();
    }
  }

  private isPlain(): boolean {
    const c = this.text.charCodeAt(this.at);
    return c >= 32 && c !== 34 && c !== 92;
  }

  private escape(): string {
    const c = this.text[this.at + 1] ?? '';
    const simple = SIMPLE_ESCAPES[c];
    if (simple !== undefined) {
      this.at += 2;
      return simple;
    }
    const digits = this.text.slice(this.at + 2, this.at + 6);
    if (c !== 'u' || !/^[0-9a-fA-F]{4}$/.test(digits)) this.fail('invalid escape in a string');
    this.at += 6;
    return String.fromCharCode(Number.parseInt(digits, 16));
  }

  private array(): JsonNode {
    const { at } = this;
    const items: JsonNode[] = [];
    this.elements(() => items.push(this.value()));
    return { kind: 'array', at, items };
  }

  private object(): JsonNode {
    const { at } = this;
    const entries = new Map<string, JsonNode>();
    this.entries((key, keyAt) => {
      if (entries.has(key)) this.twice(key, keyAt);
      entries.set(key, this.value());
    });
    return { kind: 'object', at, entries };
  }

  twice(key: string, at: number): never {
    return this.fail(`the key ${JSON.stringify(key)} occurs twice in this object`, at);
  }

  /** Reads an array. `element` is called at the start of each element, and must read or skip it. */
  elements(element: (at: number) => void): void {
    this.need('[', 'an array');
    this.space();
    if (this.take(']')) return;
    for (;;) {
      this.space();
      element(this.at);
      this.space();
      if (this.take(']')) return;
      if (!this.take(',')) this.expected('"," or "]"');
    }
  }

  /** Reads an object. `value` is called at the start of each value, and must read or skip it. */
  entries(value: (key: string, keyAt: number) => void): void {
    this.need('{', 'an object');
    this.space();
    if (this.take('}')) return;
    for (;;) {
      this.space();
      const keyAt = this.at;
      if (this.text[this.at] !== '"') this.expected('a quoted key');
      const key = this.string();
      this.space();
      if (!this.take(':')) this.expected('":"');
      this.space();
      value(key, keyAt);
      this.space();
      if (this.take('}')) return;
      if (!this.take(',')) this.expected('"," or "}"');
    }
  }

  private need(c: string, what: string): void {
    if (!this.take(c)) this.expected(what);
  }

  private take(c: string): boolean {
    if (this.text[this.at] !== c) return false;
    this.at++;
    return true;
  }
}
