import type { StateMachine } from '../../client/index.ts';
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
