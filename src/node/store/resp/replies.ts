import { isList, type Reply } from '../kv/commands/call.ts';

/** Encodes replies in RESP2 or RESP3, as strings with one character per byte (latin1). */

/** The version of the protocol. */
export type Version = 2 | 3;

export const OK = '+OK\r\n';

export function simple(text: string): string {
  return `+${text}\r\n`;
}

/** Matches the store's errors that start with their own error code. */
const CODED = /^(WRONGTYPE|NOGROUP|BUSYGROUP|UNBLOCKED) /;

/** An error of the store. */
export function refused(message: string): string {
  const [, code] = CODED.exec(message) ?? [];
  return code === undefined ? error('ERR', message) : error(code, message.slice(code.length + 1));
}

/** Encodes the reply of a command on structures. */
export function said(value: Reply, version: Version): string {
  if (value === null) return nothing(version);
  if (typeof value === 'string') return bulk(value);
  if (typeof value === 'number') return integer(value);
  if (isList(value)) return array(value.map((one) => said(one, version)));
  const all = (values: readonly Reply[]): readonly string[] =>
    values.map((one) => said(one, version));
  if ('ok' in value) return simple(value.ok);
  if ('double' in value) return version === 3 ? `,${value.double}\r\n` : bulk(value.double);
  if ('none' in value) return noArray(version);
  if ('map' in value)
    return `${version === 3 ? `%${value.map.length / 2}` : `*${value.map.length}`}\r\n${all(value.map).join('')}`;
  if ('named' in value)
    return version === 3
      ? said({ map: value.named }, 3)
      : array(pairsOf(all(value.named)).map(array));
  if ('set' in value)
    return `${version === 3 ? '~' : '*'}${value.set.length}\r\n${all(value.set).join('')}`;
  if (version === 3) return array(pairsOf(value.pairs).map((pair) => array(all(pair))));
  return array(all(value.pairs));
}

function pairsOf<T>(values: readonly T[]): readonly (readonly T[])[] {
  return values.flatMap((_, n) => (n % 2 === 0 ? [values.slice(n, n + 2)] : []));
}

/** @param code the first word, by which programs tell errors apart */
export function error(code: string, message: string): string {
  // An error is one line.
  return `-${code} ${message.replace(/[\r\n]+/g, ' ')}\r\n`;
}

export function integer(n: number): string {
  return `:${n}\r\n`;
}

export function bulk(text: string): string {
  return `$${text.length}\r\n${text}\r\n`;
}

/** A verbatim string, meant for people. */
export function text(text: string, version: Version): string {
  return version === 3 ? `=${text.length + 4}\r\ntxt:${text}\r\n` : bulk(text);
}

/** A null reply. */
export function nothing(version: Version): string {
  return version === 3 ? '_\r\n' : '$-1\r\n';
}

/** A null reply in place of an array. */
export function noArray(version: Version): string {
  return version === 3 ? '_\r\n' : '*-1\r\n';
}

/** @param elements encoded replies */
export function array(elements: readonly string[]): string {
  return `*${elements.length}\r\n${elements.join('')}`;
}

/** Encodes a failure. A client may retry after CLUSTERDOWN, but not after UNKNOWN. */
export function failureOf({
  type,
  message,
}: {
  readonly type: string;
  readonly message: string;
}): string {
  return type === 'timeout' ? error('CLUSTERDOWN', message) : error('UNKNOWN', message);
}
