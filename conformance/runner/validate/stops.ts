/** The limits of a validation, and the reasons why it stops before the end of the logs. */
import type { Unexplained, UnknownEvent, ValidationResult } from './result.ts';

/** The resource limits of a validation. */
export interface Limits {
  /** Unused values are discarded after this many new values. A value takes about 60 bytes. */
  readonly garbage: number;
  /** The validation stops if more values than this are still in use. */
  readonly values: number;
  /** The number of recent messages that are kept when values are discarded. */
  readonly messages: number;
  /**
   * The number of consecutive turns that one process may take. More turns need fewer lookups, but a
   * process that runs too far ahead has its messages forgotten before they are received.
   */
  readonly ahead: number;
}

export const LIMITS: Limits = { garbage: 2 ** 20, values: 2 ** 23, messages: 2 ** 14, ahead: 1000 };

/**
 * Returns the heap size at which unused values are next discarded.
 * @throws OutOfBounds if too many values are in use
 */
export function nextRenewal(live: number, { garbage, values }: Limits): number {
  if (live > values)
    throw new OutOfBounds(
      `the state of the specification has more than ${values} values, the limit`,
    );
  // The threshold grows with the live data, so that a growing state is not copied too often.
  return live + Math.max(garbage, live);
}

/**
 * Why a line is unexplained: no step matches it, its action fails to evaluate, or its step violates
 * a property.
 */
export type Why = 'no step' | 'no value' | 'violation';

/** Thrown at the first line that has no explanation. */
export class Stuck extends Error {
  readonly at: Unexplained;
  readonly why: Why;
  constructor(at: Unexplained, why: Why) {
    super(at.message);
    this.at = at;
    this.why = why;
  }
}

/** Thrown when a limit is reached, or a property cannot be evaluated. */
export class OutOfBounds extends Error {}

/** Thrown at a line that the specification does not understand. */
export class Unknown extends Error {
  readonly at: UnknownEvent;
  constructor(at: UnknownEvent, message: string) {
    super(`${at.file}:${at.line} ${message}`);
    this.at = at;
  }
}

/** Thrown by a search that can neither accept nor reject the logs, although another search may. */
export class Undecided extends Unknown {}

/** Runs a validation. The logs are explained if it throws none of the errors above. */
export function outcomeOf(
  validate: () => void,
): Pick<ValidationResult, 'verdict' | 'message' | 'at' | 'unknown'> {
  try {
    validate();
    return { verdict: 'explained', message: undefined, at: undefined };
  } catch (error) {
    if (error instanceof Stuck) return { verdict: 'unexplained', message: undefined, at: error.at };
    if (error instanceof OutOfBounds)
      return { verdict: 'incomplete', message: error.message, at: undefined };
    if (error instanceof Unknown)
      return { verdict: 'incomplete', message: error.message, at: undefined, unknown: error.at };
    throw error;
  }
}
