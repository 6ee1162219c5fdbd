/**
 * Finds the keys that a JSON object has several times. Loggers such as slog, zap and pino write
 * them if a child logger has the same field, and `JSON.parse` keeps only the last value.
 */
import { truncate } from '../../../support/index.ts';
import type { Fields } from '../../stateful/contract/contract.ts';

export interface RepeatedKey {
  /** The keys and indexes that lead to it, and the key itself. */
  readonly path: readonly string[];
  /** Two of its values that differ, as JSON. */
  readonly values: readonly [string, string];
}

/** An object or an array that is still open. */
interface Open {
  /** The texts of an object's values so far. Undefined for an array. */
  readonly members: Map<string, string> | undefined;
  /** The key or the index of the current value. */
  key: string;
  start: number;
}

const MAX_SHOWN = 40;
const BEFORE_COLON = '" \t\r\n';
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\],:]/g;

/** @param data the result of parsing the text */
export function repeatedKeys(text: string, data: Fields): readonly RepeatedKey[] {
  // The parser drops a repeated key, so most lines need only these two counts.
  if (mostKeysIn(text) === keysIn(data)) return [];

  const found: RepeatedKey[] = [];
  const open: Open[] = [];
  let previous = '';
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    const inner = open.at(-1);
    if (token === '{' || token === '[')
      open.push({ members: token === '{' ? new Map() : undefined, key: '0', start: index + 1 });
    else if (token === ':' && inner !== undefined) {
      inner.key = JSON.parse(previous);
      inner.start = index + 1;
    } else if (!token.startsWith('"') && inner !== undefined) {
      const values = endValue(inner, text.slice(inner.start, index).trim());
      if (values !== undefined) found.push({ path: open.map(({ key }) => key), values });
      if (token !== ',') open.pop();
    }
    previous = token;
  }
  return found;
}

/** Counts the colons that may end a key. Some of them may be inside a string. */
function mostKeysIn(text: string): number {
  let count = 0;
  for (let at = text.indexOf(':'); at >= 0; at = text.indexOf(':', at + 1))
    if (BEFORE_COLON.includes(text.charAt(at - 1))) count += 1;
  return count;
}

/** It keeps its own stack, because the depth of the data has not been checked yet. */
function keysIn(data: Fields): number {
  let count = 0;
  const waiting: object[] = [data];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    const values = Object.values(next);
    if (!Array.isArray(next)) count += values.length;
    for (const value of values)
      if (typeof value === 'object' && value !== null) waiting.push(value);
  }
  return count;
}

/** @returns the earlier value of the key and this one, if they differ */
function endValue(inner: Open, value: string): RepeatedKey['values'] | undefined {
  const { members, key } = inner;
  if (members === undefined) inner.key = String(Number(key) + 1);
  const earlier = members?.get(key) ?? value;
  members?.set(key, value);
  return earlier === value ? undefined : [earlier, value];
}

/** Completes "this line". */
export function repeatText({ path, values: [first, second] }: RepeatedKey): string {
  const shown = [first, second].map((value) => truncate(value, MAX_SHOWN));
  return `has the key ${path.join('.')} twice, with the values ${shown.join(' and ')}; log it once`;
}
