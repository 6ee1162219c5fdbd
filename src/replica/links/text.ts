/**
 * Turns a large message into a text that can be cut anywhere, and back. The transport encodes each
 * part as JSON, so plain JSON here would encode all data twice. The long strings, which are nearly
 * all of a message, therefore follow the JSON unchanged:
 *
 *     {"rest":{"slot":7,"value":""},"strings":[{"path":["value"],"length":3000000}]}
 *     ...the 3,000,000 characters of the value...
 */
import { propertiesOf } from '../../core/assert.ts';
import { read } from '../../core/index.ts';
import { parsed } from '../../core/json.ts';

const LONG_STRING = 256;
/** The search for long strings ends after this many values. Later ones stay in the JSON. */
const MAX_VISITS = 1000;

interface Place {
  readonly path: readonly string[];
  readonly length: number;
}

const readPlaces = read.list(
  read.object<Place>({ path: read.list(read.text), length: read.index }),
);

export function textOf(message: object): string {
  const strings: Place[] = [];
  let tail = '';
  let visits = 0;
  function withoutStrings(x: unknown, path: readonly string[]): unknown {
    if (typeof x === 'string' && x.length >= LONG_STRING) {
      strings.push({ path, length: x.length });
      tail += x;
      return '';
    }
    if (typeof x !== 'object' || x === null || 'toJSON' in x) return x;
    visits += Array.isArray(x) ? x.length : Object.keys(x).length;
    if (visits > MAX_VISITS) return x;
    if (Array.isArray(x)) return x.map((value, n) => withoutStrings(value, [...path, String(n)]));
    return Object.fromEntries(
      Object.entries(x).map(([key, value]) => [key, withoutStrings(value, [...path, key])]),
    );
  }
  const rest = withoutStrings(message, []);
  return `${JSON.stringify({ rest, strings })}\n${tail}`;
}

/** The inverse of `textOf`. Returns `undefined` if the text is invalid. */
export function messageOf(text: string): unknown {
  let at = text.indexOf('\n') + 1;
  const { rest, strings } = propertiesOf(parsed(text.slice(0, at)));
  for (const { path, length } of readPlaces(strings) ?? []) {
    const owner = path.slice(0, -1).reduce(read.peek, rest);
    const key = path.at(-1) ?? '';
    if (read.peek(owner, key) !== '') return undefined;
    Object.defineProperty(owner, key, { value: text.slice(at, at + length) });
    at += length;
  }
  return at === text.length ? rest : undefined;
}

/**
 * Cuts a text into parts. It never splits a surrogate pair, because a transport that uses UTF-8
 * would damage the halves.
 */
export function splitText(text: string, length: number): readonly string[] {
  const parts: string[] = [];
  for (let start = 0; start < text.length; ) {
    const splitsPair = (text.codePointAt(start + length - 1) ?? 0) > 0xffff;
    const end = start + length + Number(splitsPair);
    parts.push(text.slice(start, end));
    start = end;
  }
  return parts;
}

/**
 * A hash of 64 bits. It tells texts apart that differ by chance, but not texts that an attacker has
 * chosen.
 */
export function hashOf(text: string): string {
  let low = text.length;
  let high = ~low;
  for (let n = 0; n < text.length; n++) {
    low = Math.imul(low ^ (high >>> 15) ^ text.charCodeAt(n), 0x9e3779b1);
    high = Math.imul(high ^ (low >>> 13), 0x85ebca6b) ^ low;
  }
  return `${low >>> 0}.${high >>> 0}`;
}
