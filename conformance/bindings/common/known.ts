/** Types and shared reasons for the lists of mutants that no model catches. */

/** A mutant that no model catches. The id is a hash of the code, so the entry becomes stale when that code changes. */
export interface Equivalent {
  readonly id: string;
  /** Why no model catches the mutant. */
  readonly reason: string;
}

/** The mutants of one catalogue that no model catches. */
export interface KnownMutants {
  /** Generated mutants that behave like the original in every state. A run must find each of them identical. */
  readonly equivalent?: readonly Equivalent[];
  /** Generated mutants that are bugs, but that the models of `conform` do not expose. */
  readonly surviving?: readonly Equivalent[];
  /** Guards of the specification that other guards imply. Deleting one adds no step. */
  readonly implied?: readonly Equivalent[];
  /** Guards of the specification whose deletion adds steps but violates no property. */
  readonly unnoticed?: readonly Equivalent[];
}

/** Makes the entries for several mutants that have the same reason. */
export function alike(reason: string, ids: readonly string[]): readonly Equivalent[] {
  return ids.map((id) => ({ id, reason }));
}

/** The reason for a test of whether bounds exist. */
export const BOUNDS = 'Every model has bounds. Only a running server has none.';
/** The reason for a test of whether a message has a recipient. */
export const NOBODY = 'No server sends a message without a recipient, and no server would read one.';
/** The reason for a conversion of a log to an array. */
export const SHORT_LOGS = 'The logs of a model are short, so they are arrays already. The round-trip tests use long logs.';
