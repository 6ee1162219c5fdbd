/**
 * A JSON parser that records the position of every value, so that errors can name a line and a
 * column. Numbers are kept as text, so large integers lose no digits.
 */

import type { Source } from '../../checker/index.ts';
import { hasInvalidBytes, NOT_UTF8 } from '../../support/index.ts';
import { refuse, Scanner } from './scanner.ts';

/** A JSON value; `at` is the offset of its first character in the text. */
export type JsonNode =
  | { readonly kind: 'null'; readonly at: number }
  | { readonly kind: 'boolean'; readonly at: number; readonly value: boolean }
  | { readonly kind: 'number'; readonly at: number; readonly text: string }
  | { readonly kind: 'string'; readonly at: number; readonly value: string }
  | { readonly kind: 'array'; readonly at: number; readonly items: readonly JsonNode[] }
  | {
      readonly kind: 'object';
      readonly at: number;
      readonly entries: ReadonlyMap<string, JsonNode>;
    };

const QUOTE = 34;
const BACKSLASH = 92;
const COMMA = 44;
const OPEN_BRACE = 123;
const CLOSE_BRACE = 125;
const OPEN_BRACKET = 91;
const CLOSE_BRACKET = 93;

const ESCAPE = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;

/** Parses a JSON document (RFC 8259). @throws TlaError `usage` at the first syntax error */
export function parseJson(text: string, path: string): JsonNode {
  const parser = new JsonParser({ path, text });
  parser.begin();
  const node = parser.value();
  parser.finish();
  return node;
}

/**
 * Parses a sequence of JSON documents, such as newline-delimited JSON.
 * @throws TlaError `usage` at the first syntax error
 */
export function parseJsonLines(text: string, path: string): readonly JsonNode[] {
  const parser = new JsonParser({ path, text });
  const nodes: JsonNode[] = [];
  while (parser.space()) nodes.push(parser.value());
  return nodes;
}

/** Returns undefined unless the node is an object with this key. */
export function member(node: JsonNode | undefined, key: string): JsonNode | undefined {
  return node?.kind === 'object' ? node.entries.get(key) : undefined;
}

/** @throws TlaError `usage` unless the node is an object with this key */
export function required(source: Source, node: JsonNode, key: string): JsonNode {
  return member(node, key) ?? refuse(source, node, `"${key}" is missing`);
}

/**
 * Serializes a value without white space and with sorted keys, so that equal values give equal
 * strings.
 */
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
export function parseExtent(source: Source, { at, end }: JsonExtent): JsonNode {
  const parser = new JsonParser(source, at);
  const node = parser.value();
  parser.finish(end, 'a value');
  return node;
}

/** A JSON parser that lets the caller read or skip each value. */
export class JsonParser extends Scanner {
  protected override readonly noun: string = 'file';

  /** Moves to the start of the document and returns its first character. */
  begin(): string {
    if (this.text.startsWith('\uFEFF')) this.at = 1;
    return this.peek() ?? this.fail('the file is empty');
  }

  /** Skips white space, and returns the next character without consuming it. */
  peek(): string | undefined {
    this.space();
    return this.text[this.at];
  }

  /** Checks that only white space follows, up to the offset `end`. */
  finish(end: number = this.text.length, what: string = 'the JSON document'): void {
    if (this.at < end) this.space();
    if (this.at !== end)
      this.fail(`unexpected ${JSON.stringify(this.text[this.at])} after the end of ${what}`);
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
      // A number or keyword ends before the next comma or closing bracket. Other values end with
      // their own closing character.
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

  /** JSON allows only four kinds of white space. */
  override space(): boolean {
    for (;;) {
      const c = this.text.charCodeAt(this.at);
      if (c !== 32 && c !== 10 && c !== 13 && c !== 9) return this.at < this.text.length;
      this.at++;
    }
  }

  value(): JsonNode {
    const { at } = this;
    const c = this.text[at];
    if (c === '{') return this.nested(() => this.object());
    if (c === '[')
      return this.nested(() => ({ kind: 'array', at, items: this.elements(() => this.value()) }));
    if (c === '"') return { kind: 'string', at, value: this.string() };
    if (this.take('true')) return { kind: 'boolean', at, value: true };
    if (this.take('false')) return { kind: 'boolean', at, value: false };
    if (this.take('null')) return { kind: 'null', at };
    return { kind: 'number', at, text: this.match(NUMBER) ?? this.expected('a value') };
  }

  private string(): string {
    const { text } = this;
    const start = this.at++;
    for (let c = text.charCodeAt(this.at); c !== QUOTE; c = text.charCodeAt(this.at)) {
      if (this.at >= text.length)
        this.fail('this string is not closed; the file may be truncated', start);
      if (c < 32) this.fail('control character in a string');
      if (c !== BACKSLASH) this.at++;
      else if (this.match(ESCAPE) === undefined) this.fail('invalid escape in a string');
    }
    const written = text.slice(start + 1, this.at++);
    if (hasInvalidBytes(written)) this.fail(`this string ${NOT_UTF8}`, start);
    return written.includes('\\') ? JSON.parse(`"${written}"`) : written;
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
  elements<T>(element: (at: number) => T): readonly T[] {
    if (!this.take('[')) this.expected('an array');
    return this.items(']', element);
  }

  /** Reads an object. `value` is called at the start of each value, and must read or skip it. */
  entries(value: (key: string, keyAt: number) => void): void {
    if (!this.take('{')) this.expected('an object');
    this.items('}', (keyAt) => {
      if (this.peek() !== '"') this.expected('a quoted key');
      const key = this.string();
      this.need(':');
      this.space();
      value(key, keyAt);
    });
  }
}
