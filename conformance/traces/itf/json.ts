/**
 * Parses strict JSON (RFC 8259) and records the position of every value, so that errors can name a
 * line and a column. Numbers are kept as text, so large integers lose no digits.
 */

import { printParseErrorCode, visit } from 'jsonc-parser';
import { MAX_DEPTH, type Source, TOO_DEEP } from '../../checker/index.ts';
import { hasInvalidBytes, NOT_UTF8 } from '../../support/index.ts';
import { refuse } from './scanner.ts';

/** The offsets of a value's first character, and of the character after its last. */
export interface JsonExtent {
  readonly at: number;
  readonly end: number;
}

export type JsonNode = JsonExtent &
  (
    | { readonly kind: 'null' }
    | { readonly kind: 'boolean'; readonly value: boolean }
    | { readonly kind: 'number'; readonly text: string }
    | { readonly kind: 'string'; readonly value: string }
    | { readonly kind: 'array'; readonly items: readonly JsonNode[] }
    | { readonly kind: 'object'; readonly entries: ReadonlyMap<string, JsonNode> }
  );

/** Parses a JSON document. @throws TlaError `usage` at the first syntax error */
export function parseJson(text: string, path: string): JsonNode {
  return parseOutline({ path, text }, Number.POSITIVE_INFINITY);
}

/**
 * Parses the outer levels of a document, which saves memory. Deeper arrays and objects appear
 * empty, and `parseExtent` gives their contents.
 * @param part a value of another outline, in place of the whole document
 * @throws TlaError `usage` at the first syntax error
 */
export function parseOutline(source: Source, levels: number, part?: JsonExtent): JsonNode {
  if (part !== undefined) return firstValue(source, part, levels).node;
  const { text } = source;
  const at = text.startsWith('\uFEFF') ? 1 : 0;
  if (text.trim() === '') refuse(source, { at: text.length }, 'the file is empty');
  const { node, next } = firstValue(source, { at, end: text.length }, levels);
  if (next === undefined) return node;
  const found = JSON.stringify(text[next]);
  return refuse(source, { at: next }, `unexpected ${found} after the end of the JSON document`);
}

/** Parses one value of an outline in full. @throws TlaError `usage` if it is malformed */
export function parseExtent(source: Source, extent: JsonExtent): JsonNode {
  return firstValue(source, extent).node;
}

/**
 * Parses one or more JSON documents, such as newline-delimited JSON.
 * @throws TlaError `usage` at the first syntax error
 */
export function parseJsonLines(text: string, path: string): readonly JsonNode[] {
  const nodes: JsonNode[] = [];
  for (let at: number | undefined = 0; at !== undefined; ) {
    const { node, next } = firstValue({ path, text }, { at, end: text.length });
    nodes.push(node);
    at = next;
  }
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

type Container =
  | { readonly kind: 'array'; readonly at: number; end: number; readonly items: JsonNode[] }
  | {
      readonly kind: 'object';
      readonly at: number;
      end: number;
      readonly entries: Map<string, JsonNode>;
    };

interface FirstValue {
  readonly node: JsonNode;
  /** The offset of the text that follows the value, unless that is only white space. */
  readonly next: number | undefined;
}

/** Parses the first value in a part of a text. `levels` is that of `parseOutline`. */
function firstValue(
  source: Source,
  { at: start, end }: JsonExtent,
  levels: number = Number.POSITIVE_INFINITY,
): FirstValue {
  const { text } = source;
  const fail = (at: number, message: string): never => refuse(source, { at }, message);
  // The limit applies to each value that an outline leaves empty, as it does in `parseExtent`.
  const maxDepth = MAX_DEPTH + (Number.isFinite(levels) ? levels : 0);
  const open: Container[] = [];
  let depth = 0;
  let key = '';
  let root: JsonNode | undefined;
  let next: number | undefined;

  const add = (node: JsonNode): void => {
    const parent = open.at(-1);
    if (parent === undefined) root = node;
    else if (parent.kind === 'array') parent.items.push(node);
    else parent.entries.set(key, node);
  };
  const enter = (kind: Container['kind'], at: number): void => {
    if (depth === maxDepth) fail(at, TOO_DEEP);
    if (depth++ > levels) return;
    const node: Container =
      kind === 'array' ? { kind, at, end, items: [] } : { kind, at, end, entries: new Map() };
    add(node);
    open.push(node);
  };
  const leave = (offset: number): void => {
    const node = --depth > levels ? undefined : open.pop();
    if (node !== undefined) node.end = start + offset + 1;
  };

  visit(
    text.slice(start, end),
    {
      onArrayBegin: (offset) => enter('array', start + offset),
      onObjectBegin: (offset) => enter('object', start + offset),
      onArrayEnd: leave,
      onObjectEnd: leave,
      onObjectProperty(name, offset, length) {
        if (depth > levels) return;
        const at = start + offset;
        refuseInvalidBytes(source, at, at + length);
        if (member(open.at(-1), name) !== undefined)
          fail(at, `the key ${JSON.stringify(name)} occurs twice in this object`);
        key = name;
      },
      onLiteralValue(value: unknown, offset, length) {
        if (depth <= levels) add(literal(source, value, start + offset, start + offset + length));
      },
      onError(code, offset, length) {
        const name = printParseErrorCode(code);
        const at = start + offset;
        if (name === 'EndOfFileExpected') next = at;
        else fail(at, syntaxError(name, text.slice(at, at + length)));
      },
    },
    { disallowComments: true },
  );
  return { node: root ?? fail(start, 'a value is expected'), next };
}

function literal(source: Source, value: unknown, at: number, end: number): JsonNode {
  if (typeof value === 'boolean') return { kind: 'boolean', at, end, value };
  if (typeof value === 'number')
    return { kind: 'number', at, end, text: source.text.slice(at, end) };
  if (typeof value !== 'string') return { kind: 'null', at, end };
  refuseInvalidBytes(source, at, end);
  return { kind: 'string', at, end, value };
}

/** Looks at a string as it is written, because an escape may stand for a lone surrogate. */
function refuseInvalidBytes(source: Source, at: number, end: number): void {
  if (hasInvalidBytes(source.text.slice(at, end)))
    refuse(source, { at }, `this string ${NOT_UTF8}`);
}

/** The messages for the library's errors within a token. */
const MALFORMED: Readonly<Record<string, string>> = {
  UnexpectedEndOfString: 'this string is not closed; the file may be truncated',
  InvalidCharacter: 'control character in a string',
  InvalidEscapeCharacter: 'invalid escape in a string',
  InvalidUnicode: 'invalid escape in a string',
  InvalidCommentToken: 'JSON does not allow comments',
};

const EXPECTED: Readonly<Record<string, string>> = {
  ValueExpected: 'a value',
  PropertyNameExpected: 'a quoted key',
  ColonExpected: '":"',
  CommaExpected: '","',
  CloseBraceExpected: '"," or "}"',
  CloseBracketExpected: '"," or "]"',
};

/** @param token the text at the error, which is empty at the end of the file */
function syntaxError(name: string, token: string): string {
  const expected = EXPECTED[name];
  if (expected === undefined)
    return MALFORMED[name] ?? `${JSON.stringify(token.slice(0, 20))} is not valid JSON`;
  return token === ''
    ? `the file ends where ${expected} is expected; it may be truncated`
    : `unexpected ${JSON.stringify(token[0])} where ${expected} is expected`;
}
