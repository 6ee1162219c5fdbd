/** One row of the tables of remedies. */

/** The result of a check. If it passed, `text` is only its verdict and its warnings. */
export interface Outcome {
  readonly passed: boolean;
  readonly text: string;
}

export type Check = () => Promise<Outcome>;

/**
 * After the remedy, the check either fails with the text `finds`, or passes with the text `loses`.
 */
export type Remedy = {
  readonly name: string;
  /**
   * A check whose output suggests the remedy, in the words of `advice`. A row without one says
   * where the advice appears.
   */
  readonly before?: Check;
  readonly advice?: string;
  /** A check that follows the advice, on a model or code with a planted bug. */
  readonly after: Check;
} & ({ readonly finds: string } | { readonly loses: string });

/** Converts an assertion of `lockstep-consensus/vitest`. */
export function outcomeOf(assertion: Promise<{ readonly claim?: string }>): Promise<Outcome> {
  return assertion.then(
    ({ claim = '' }) => ({ passed: true, text: claim }),
    (error: Error) => ({ passed: false, text: error.message }),
  );
}
