import type { Entry, StateMachine } from '../../client/index.ts';
import { read } from '../../core/index.ts';
import { parsed } from '../../replica/records.ts';
import { firstDifference, jsonFault } from './json.ts';

/**
 * What a group replicates. `V`: the value of the state machine, which never changes (each command makes another one), `O`: operations and `R`:
 * responses, which must be JSON data. A response may also be `undefined`. `submit` refuses an operation that would not survive JSON and `decode`.
 *
 * `execute` must be deterministic, and must not throw. If it does, the server stops with an error that names the entry, and waiting calls get `stopped`.
 * Correct `execute` and start the server again: it executes the entry anew. A `query` that throws fails only that read.
 *
 * `replicate`, in the package's main module, is easier to use, and also checks the state.
 */
export interface Application<V, O, R> {
  readonly machine: StateMachine<V, O, R>;
  /** Is it answered by `query`, without an entry in the log? */
  isRead(op: O): boolean;
  /**
   * Where time changes the value: would a read at `time` find something gone that is there at `known`, the latest time in the log? Then an entry has
   * to bring that time first, as the next leader's clock may be slower.
   */
  isEarly?(value: V, op: O, known: number, time: number): boolean;
  /** By what an operation finds its group. */
  key(op: O): string;
  /** From data of unknown origin. */
  decode(x: unknown): O | undefined;
  decodeResponse(x: unknown): R | undefined;
  /** The value as plain data, for a snapshot: in pieces, so that no server has to stop for all of them. Each is made when it is asked for. */
  save(value: V): Iterable<unknown>;
  /** From all pieces, which are data of unknown origin. */
  load(pieces: readonly unknown[]): V | undefined;
  /** Lets servers of different versions of the application run together. Without it, a server stops at a command that it cannot decode. */
  readonly formats?: LogFormats<V, O>;
}

/** Numbers the sets of operations that the versions of an application support, from 1. Each format includes the earlier ones. */
export interface LogFormats<V, O> {
  /** The newest format that this version supports. */
  readonly latest: number;
  /** The oldest format that has this operation. */
  of(op: O): number;
  /** The oldest format that can hold this value. */
  ofValue(value: V): number;
  /** A read that makes other servers answer. A server that answers it without announcing its formats supports the format of this read. */
  readonly probe: O;
}

/** The log or a snapshot has something that this version cannot execute. The server stops, because skipping it would lose committed writes. */
export class UnreadableError extends Error {
  constructor(cause: string) {
    super(`${cause}. The data of this server is kept: start it with the version that the other servers run`);
    this.name = 'UnreadableError';
  }
}

/** The application threw while it executed a committed command. The server stops: another one might not throw, and the two would differ. */
export class ApplyError extends Error {
  constructor(place: string, cause: unknown) {
    const advice = 'The data of this server is kept: change the application so that it handles this command, and start the server again';
    super(`the application threw at a command in ${place}: ${cause instanceof Error ? cause.message : String(cause)}. ${advice}`, {
      cause,
    });
    this.name = 'ApplyError';
  }
}

/** Why other servers would not get this operation as it is; `undefined` if they would. A command that they cannot decode would stop all of them. */
export function whyNotSend<O>(op: O, app: Pick<Application<unknown, O, unknown>, 'decode' | 'isRead'>): string | undefined {
  const fault = jsonFault(op, 'op');
  if (fault === undefined && app.isRead(op)) return undefined;
  try {
    const decoded = app.decode(JSON.parse(JSON.stringify(op)));
    // `decode` may rebuild what JSON lacks, such as a Date.
    if (decoded !== undefined && (fault === undefined || firstDifference(op, decoded, 'op') === undefined)) return undefined;
  } catch {
    // It is refused below.
  }
  return `it was not executed: ${fault?.message ?? 'the application cannot decode this operation from JSON'}`;
}

/**
 * The values of a log: each is a batch of the entries of clients, in their order. So one entry of the log, one message and one write to the
 * disk are for all that clients asked for at about the same time. The log of spec/client/ClientSessions.tla is all the batches, one after
 * another, and the index of an entry in it is its place there.
 */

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
