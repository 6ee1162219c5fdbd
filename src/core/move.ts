/** Helpers for system actions that consist of a process name and an input for that process. */
import { none } from './collections.ts';
import type { Move, Tagged } from './types.ts';

/** An input for process `i`, or a restart of that process. */
export type ActionOf<I> =
  | ({ readonly i: string } & I)
  | { readonly type: 'Restart'; readonly i: string };

export function isRestart<I extends Tagged>(
  action: ActionOf<I>,
): action is Extract<ActionOf<I>, { readonly type: 'Restart' }> {
  return action.type === 'Restart';
}

/**
 * The `deliveries` of an `Assembly` whose messages name their recipient: each message in flight
 * yields one `Receive` action.
 */
export function received<M extends { readonly to?: string | undefined }>(
  _: unknown,
  m: M,
): readonly { readonly type: 'Receive'; readonly i: string; readonly m: M }[] {
  return m.to === undefined ? none() : [{ type: 'Receive', i: m.to, m }];
}

/**
 * Converts an action to a move of process `i`. An action with a field `m` delivers that message.
 */
export function moveOf<M, I extends Tagged & { readonly m?: M }>(
  _: unknown,
  action: ActionOf<I>,
): Move<I, M> {
  if (isRestart(action)) return { kind: 'restart', at: action.i };
  if (action.m === undefined) return { kind: 'act', at: action.i, input: action };
  return { kind: 'deliver', at: action.i, message: action.m, input: action };
}
