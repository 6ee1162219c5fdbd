/**
 * Each value in the replicated log is a batch of client entries, so concurrent requests share one
 * log entry, one message and one disk write. The log of spec/client/ClientSessions.tla is the
 * concatenation of all batches.
 */

import type { Entry } from '../../../client/index.ts';
import { read } from '../../../core/index.ts';
import { parsed } from '../../../core/json.ts';

const { index, name } = read;

/** An entry as a tuple, because field names would make up most of the JSON. */
type Row<O> =
  | readonly [client: string, time: number]
  | readonly [client: string, time: number, session: number, serial: number, lowest: number, op: O];

function rowOf<O>(e: Entry<O>): Row<O> {
  return e.type === 'register'
    ? [e.client, e.time]
    : [e.client, e.time, e.session, e.serial, e.lowest, e.op];
}

export function encodeEntry<O>(e: Entry<O>): string {
  return JSON.stringify(rowOf(e));
}

/** Joins encoded entries into one log value. */
export function encodeBatch(entries: readonly string[]): string {
  return `[${entries.join(',')}]`;
}

function entryOf<O>(
  row: readonly unknown[],
  decodeOp: (x: unknown) => O | undefined,
): Entry<O> | undefined {
  const client = name(row[0]);
  const time = index(row[1]);
  if (client === undefined || time === undefined) return undefined;
  if (row.length === 2) return { type: 'register', client, time };
  const session = index(row[2]);
  const serial = index(row[3]);
  const lowest = index(row[4]);
  const op = decodeOp(row[5]);
  if (session === undefined || serial === undefined || lowest === undefined || op === undefined)
    return undefined;
  return row.length === 6
    ? { type: 'command', client, time, session, serial, lowest, op }
    : undefined;
}

/** Decodes a log value into its entries. Returns `undefined` if the value is not a valid batch. */
export function decodeBatch<O>(
  value: string,
  decodeOp: (x: unknown) => O | undefined,
): readonly Entry<O>[] | undefined {
  const rows = parsed(value);
  const entries = Array.isArray(rows)
    ? rows.map((row) => (Array.isArray(row) ? entryOf(row, decodeOp) : undefined))
    : undefined;
  return entries?.every((entry) => entry !== undefined) === true ? entries : undefined;
}
