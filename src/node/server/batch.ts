/**
 * The values of a log: each is a batch of the entries of clients, in their order. So one entry of the log, one message and one write to the
 * disk are for all that clients asked for at about the same time. The log of spec/client/ClientSessions.tla is all the batches, one after
 * another, and the index of an entry in it is its place there.
 */

import type { Entry } from '../../client/index.ts';
import { read } from '../../core/index.ts';
import { parsed } from '../../replica/records.ts';

const { index, list, name } = read;

/** The fields of an entry without their names, which would be most of the text. */
type Row<O> =
  | readonly [client: string, time: number]
  | readonly [client: string, time: number, session: number, serial: number, lowest: number, op: O];

function rowOf<O>(e: Entry<O>): Row<O> {
  return e.type === 'register' ? [e.client, e.time] : [e.client, e.time, e.session, e.serial, e.lowest, e.op];
}

/** An entry as text. */
export function encodeEntry<O>(e: Entry<O>): string {
  return JSON.stringify(rowOf(e));
}

/** A batch of entries as a value. */
export function encodeBatch(entries: readonly string[]): string {
  return `[${entries.join(',')}]`;
}

function entryOf<O>(row: readonly unknown[], decodeOp: (x: unknown) => O | undefined): Entry<O> | undefined {
  const [client, time] = [name(row[0]), index(row[1])];
  if (client === undefined || time === undefined) return undefined;
  if (row.length === 2) return { type: 'register', client, time };
  const [session, serial, lowest, op] = [index(row[2]), index(row[3]), index(row[4]), decodeOp(row[5])];
  if (session === undefined || serial === undefined || lowest === undefined || op === undefined) return undefined;
  return row.length === 6 ? { type: 'command', client, time, session, serial, lowest, op } : undefined;
}

/** Decodes a log value into its entries. Returns `undefined` if the value is not a valid batch. */
export function decodeBatch<O>(value: string, decodeOp: (x: unknown) => O | undefined): readonly Entry<O>[] | undefined {
  const entry = (x: unknown): Entry<O> | undefined => (Array.isArray(x) ? entryOf(x, decodeOp) : undefined);
  return list(entry)(parsed(value));
}
