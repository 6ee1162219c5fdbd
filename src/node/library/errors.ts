import type { Fault } from '../server/json.ts';

/** The errors with which the calls of a member fail. */

/** The base class of all of them. */
export class ReplicationError extends Error {
  /** If false, the call has had no effect and never will, so it is safe to repeat. If true, it takes effect at most once, perhaps later. */
  readonly mayHaveApplied: boolean;

  constructor(message: string, mayHaveApplied: boolean, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.name = 'ReplicationError';
    this.mayHaveApplied = mayHaveApplied;
  }
}

/** Throw it in `apply` to refuse a command: the state stays as it was, and `submit` fails with the same message. An impossible change of members fails with it, too. */
export class RejectedError extends ReplicationError {
  constructor(message: string) {
    super(message, false);
    this.name = 'RejectedError';
  }
}

/** A command, a new state or a result would not survive its codec. Only a command with an invalid result has been applied. */
export class InvalidValueError extends ReplicationError {
  /** Where the trouble is, such as `command.items[2].due`. */
  readonly path: string;

  constructor({ path, message }: Fault, mayHaveApplied = false) {
    super(mayHaveApplied ? `the command was applied, but ${message}` : message, mayHaveApplied);
    this.name = 'InvalidValueError';
    this.path = path;
  }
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

/** This member was stopped, has failed, or was removed from the cluster. After a failure, `cause` is the error. */
export class StoppedError extends ReplicationError {
  constructor(message: string, mayHaveApplied: boolean, cause?: unknown) {
    super(message, mayHaveApplied, cause === undefined ? {} : { cause });
    this.name = 'StoppedError';
  }
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
