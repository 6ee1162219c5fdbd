/** Shared reasons for the lists of mutants that no model catches. */
import type { Equivalent } from '../../mutation/index.ts';

export type { Equivalent, KnownMutants } from '../../mutation/index.ts';

/** Makes the entries for several mutants that have the same reason. */
export function alike(reason: string, ids: readonly string[]): readonly Equivalent[] {
  return ids.map((id) => ({ id, reason }));
}

/** Why a mutant of a check that a message has a recipient is equivalent. */
export const NOBODY =
  'No server sends a message without a recipient, and no server would read one.';
/** Why a mutant that does not convert a log to an array is equivalent. */
export const SHORT_LOGS =
  'The logs of a model are short, so they are arrays already. The round-trip tests use long logs.';
/** Why a mutant that makes a running server try an action more often is equivalent. */
export const SAVES_DISPATCH =
  'The condition only saves a dispatch, because the guards of the action refuse the same states.';
/** Why a mutant that shortens the list of events for running servers survives. */
export const OFFERED_EVENTS =
  'The mutant only removes events that the check offers to a server, and a refinement cannot notice a missing event.';
