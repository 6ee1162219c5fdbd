/**
 * Words the difference at the end of a race. The runner knows only the nearest serial order, and
 * not that all orders were tried.
 */

import { BACKGROUND, type Call } from '../contract/contract.ts';
import type { ActionText } from '../values/action-text.ts';

/** @param isStateRight true if only the results of the calls are wrong */
export function groupMessage(
  calls: readonly Call[],
  isStateRight: boolean,
  actionText: ActionText,
): string | undefined {
  if (isStateRight)
    return `${calls.flatMap((call) => resultText(call, actionText)).join(' and ')}, which no serial order gives`;
  const named = calls
    .filter(({ action }) => action.type !== BACKGROUND)
    .map(({ action }) => actionText(action));
  if (named.length === 0)
    return 'the variables change in the background, but the specification has no step for that';
  return named.length === 1
    ? undefined
    : `${named.join(' and ')} leave a state that no serial order gives`;
}

function resultText({ action, result }: Call, actionText: ActionText): readonly string[] {
  if (action.type !== BACKGROUND)
    return [`${actionText(action)} returns ${JSON.stringify(result) ?? 'UNCHANGED'}`];
  return result === undefined ? [] : [`a waiting call returns ${JSON.stringify(result)}`];
}

/** A lost call is often a bug, but a guard in a handler looks the same. */
export function lostCallNote(
  calls: readonly Call[],
  explains: (calls: readonly Call[]) => boolean,
  actionText: ActionText,
): string | undefined {
  if (explains(calls)) return undefined;
  const lost = calls.find(
    (call, i) => i > 0 && explains(calls.with(i, { ...call, isSkipped: true })),
  );
  return (
    lost &&
    `the state is as if ${actionText(lost.action)} was lost. If a guard in the binding held it back, return \`world.skip()\` there`
  );
}
