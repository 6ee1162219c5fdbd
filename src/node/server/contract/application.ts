import type { StateMachine } from '../../../client/index.ts';
import type { Digester } from '../checksums/digester.ts';
import { firstDifference, jsonFault } from '../values/json.ts';
import { messageOf } from '../world/errors.ts';
import type { Steps } from '../world/steps.ts';

/**
 * An application that a server replicates. `V` is its state, which is immutable, so each command
 * returns a new one. Operations `O` and responses `R` must be JSON data, but a response may be
 * `undefined`. `submit` refuses an operation that JSON and `decode` would not restore.
 *
 * `execute` must be deterministic, and must not throw. If it does, the server stops with an error
 * that names the entry, and pending calls get `stopped`. Correct `execute` and restart the server,
 * which executes the entry again. A `query` that throws fails only that read.
 *
 * `replicate`, in the package's main module, is easier to use, and also checks the state.
 */
export interface Application<V, O, R> {
  readonly machine: StateMachine<V, O, R>;
  /** Whether `query` answers the operation, without a log entry. */
  isRead(op: O): boolean;
  /**
   * For data that expires: whether the read would miss data at `time` that still exists at `known`,
   * the latest time in the log. If so, the server first writes `time` to the log, because the next
   * leader's clock may be behind.
   */
  isEarly?(value: V, op: O, known: number, time: number): boolean;
  /** The key that selects the operation's group. */
  key(op: O): string;
  /** Validates untrusted data. Returns `undefined` if it is not an operation. */
  decode(x: unknown): O | undefined;
  decodeResponse(x: unknown): R | undefined;
  /**
   * Serializes the state for a snapshot, as pieces of JSON data. The server takes one piece per
   * turn, so a large state does not block it. `undefined` is no piece, but a pause that only ends
   * the turn. If it throws, the server keeps all commands, reports the error, and tries again
   * later.
   */
  save(value: V): Iterable<unknown>;
  /**
   * Restores the state from all pieces, which are untrusted data. Returns `undefined` if they are
   * invalid.
   */
  load(pieces: readonly unknown[]): V | undefined;
  /**
   * Like `load`, but one piece at a time. With it, a large snapshot is never whole in memory, and
   * loading it does not block the server.
   */
  loader?(): Loader<V>;
  /**
   * Estimates the size of the state in constant time, in any unit. With it, the server frees disk
   * space sooner, and rewrites a growing state less often.
   */
  size?(value: V): number;
  /**
   * Lets servers of different versions of the application run together. Without it, a server stops
   * at a command that it cannot decode.
   */
  readonly formats?: LogFormats<V, O>;
}

/** An application with the extras that the library uses. */
export interface EmbeddedApplication<V, O, R> extends Application<V, O, R> {
  /** Replaces `machine.execute`, so that a long operation does not block the server. */
  executeInSteps?(
    value: V,
    op: O,
    time: number,
  ): Steps<{ readonly value: V; readonly response: R }>;
  /** The log's time at `machine.init`, if that state is restored from another cluster. */
  readonly initialTime?: number;
  /**
   * Lets servers notice that they execute commands differently. It needs `executeInSteps`, and a
   * server with one group.
   */
  readonly digester?: Digester<V, R>;
}

/** Restores a state from the pieces that `save` gave, in order. The pieces are untrusted data. */
export interface Loader<V> {
  /** Returns false if the piece is invalid. */
  add(piece: unknown): boolean;
  /** Returns `undefined` if the pieces are not a whole state. */
  finish(): V | undefined;
}

/** Implements `Application.load` with a loader. */
export function loadAll<V>(into: Loader<V>, pieces: readonly unknown[]): V | undefined {
  return pieces.every((piece) => into.add(piece)) ? into.finish() : undefined;
}

/**
 * Numbers the sets of operations that the versions of an application support, from 1. Each format
 * includes the earlier ones.
 */
export interface LogFormats<V, O> {
  /** The newest format that this version supports. */
  readonly latest: number;
  /** The term for a format in error messages. Default: `log format`. */
  readonly noun?: string;
  /** The oldest format that has this operation. */
  of(op: O): number;
  /** The oldest format that can hold this value. */
  ofValue(value: V): number;
}

/**
 * The log or a snapshot contains data that this version cannot execute. The server stops, because
 * skipping that data would lose committed writes.
 */
export class UnreadableError extends Error {
  constructor(cause: string) {
    super(
      `${cause}. The data of this server is kept: start it with the version that the other servers run`,
    );
    this.name = 'UnreadableError';
  }
}

/**
 * The application threw while it executed a committed command. The server stops, because another
 * server might not throw, and their states would diverge.
 */
export class ApplyError extends Error {
  constructor(place: string, cause: unknown) {
    const advice =
      'The data of this server is kept: change the application so that it handles this command, and start the server again';
    super(`the application threw at a command in ${place}: ${messageOf(cause)}. ${advice}`, {
      cause,
    });
    this.name = 'ApplyError';
  }
}

/**
 * Returns a refusal if the operation would not reach other servers unchanged. A command that they
 * cannot decode would stop all of them.
 */
export function whyNotSend<O>(
  op: O,
  app: Pick<Application<unknown, O, unknown>, 'decode' | 'isRead'>,
): string | undefined {
  const fault = jsonFault(op, 'op');
  if (fault === undefined && app.isRead(op)) return undefined;
  try {
    const decoded = app.decode(JSON.parse(JSON.stringify(op)));
    // `decode` may rebuild values that JSON cannot hold, such as a Date.
    if (
      decoded !== undefined &&
      (fault === undefined || firstDifference(op, decoded, 'op') === undefined)
    )
      return undefined;
  } catch {
    // The operation is refused below.
  }
  return `it was not executed: ${fault?.message ?? 'the application cannot decode this operation from JSON'}`;
}
