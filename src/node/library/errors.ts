import type { Fault } from '../server/values/json.ts';
import { messageOf } from '../server/world/errors.ts';

/**
 * The base class of the errors with which a server's calls fail.
 * @example
 * const cluster = createTestCluster({ initial: 0, apply: (_, n: number) => ({ state: n }) });
 * await cluster.member('a').submit(1);
 * cluster.partition('a');
 * try {
 *   await cluster.member('a').submit(2);
 * } catch (error) {
 *   if (!(error instanceof ReplicationError)) throw error;
 *   console.log(error.name, error.mayHaveApplied); // => TimeoutError true
 * }
 */
export class ReplicationError extends Error {
  /**
   * If false, the call has had no effect and never will, so it is safe to repeat. If true, it takes
   * effect at most once, perhaps later.
   */
  readonly mayHaveApplied: boolean;

  constructor(message: string, mayHaveApplied: boolean, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.name = 'ReplicationError';
    this.mayHaveApplied = mayHaveApplied;
  }
}

/**
 * Throw it in `apply` to refuse a command: the state stays as it was, and `submit` fails with the
 * same message. An impossible change of members fails with it, too.
 * @example
 * const cluster = createTestCluster({
 *   initial: 10,
 *   apply(balance: number, amount: number) {
 *     if (amount > balance) throw new RejectedError('not enough money');
 *     return { state: balance - amount };
 *   },
 * });
 * const answer = await cluster.member('a').submit(11).catch(String);
 * console.log(answer); // => RejectedError: not enough money
 */
export class RejectedError extends ReplicationError {
  constructor(message: string) {
    super(message, false);
    this.name = 'RejectedError';
  }
}

/**
 * A command, a new state or a result cannot be encoded and decoded without loss. The command was
 * applied only if the invalid value is its result.
 */
export class InvalidValueError extends ReplicationError {
  /** The location of the invalid value, such as `command.items[2].due`. */
  readonly path: string;

  constructor(
    { path, message }: Fault,
    mayHaveApplied = false,
    options?: { readonly cause?: unknown },
  ) {
    super(
      mayHaveApplied ? `the command was applied, but ${message}` : message,
      mayHaveApplied,
      options,
    );
    this.name = 'InvalidValueError';
    this.path = path;
  }
}

/** Explains a failure of a state's codec to the operator. */
export function unsavable({ path, message }: Fault, cause?: unknown): InvalidValueError {
  const advice =
    'All commands are kept. Correct the codec, give it a function `contents` if this part is only a cache or an inner layout, or remove the value with a command (see "Codecs" in docs/library.md)';
  const fault = { path, message: `the state cannot be saved: ${message}. ${advice}` };
  return new InvalidValueError(fault, false, cause === undefined ? {} : { cause });
}

/** The function passed to `read` threw. `cause` is what it threw. */
export class QueryError extends ReplicationError {
  constructor(cause: unknown) {
    super(`the query threw: ${messageOf(cause)}`, false, { cause });
    this.name = 'QueryError';
  }
}

/** There was no answer in time. */
export class TimeoutError extends ReplicationError {
  constructor(message: string, mayHaveApplied: boolean) {
    super(message, mayHaveApplied);
    this.name = 'TimeoutError';
  }
}

/** The call's signal was aborted. `cause` is the signal's reason. */
export class AbortError extends ReplicationError {
  constructor(mayHaveApplied: boolean, cause: unknown) {
    super('the call was aborted', mayHaveApplied, { cause });
    this.name = 'AbortError';
  }
}

/**
 * This server was stopped, has failed, or was removed from the cluster. After a failure, `cause` is
 * the error.
 */
export class StoppedError extends ReplicationError {
  constructor(message: string, mayHaveApplied: boolean, cause?: unknown) {
    super(message, mayHaveApplied, cause === undefined ? {} : { cause });
    this.name = 'StoppedError';
  }
}
