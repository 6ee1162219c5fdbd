/** What is known of mutants that were generated: which are no bugs, and which no model shows. */

/** One of them. One whose code has changed has another id, and its line here is out of date, which the run says. */
export interface Equivalent {
  readonly id: string;
  /** Why nobody can tell it from the original. */
  readonly reason: string;
}

/** Mutants that are equivalent for the same reason. */
export function alike(reason: string, ids: readonly string[]): readonly Equivalent[] {
  return ids.map((id) => ({ id, reason }));
}

/** Reasons that are those of several protocols. */
export const BOUNDS = 'Every model has bounds: only a running server has none.';
export const NOBODY =
  'Each server reads only what is for it: a message to nobody, which no server sends, would be read by nobody in any case.';
