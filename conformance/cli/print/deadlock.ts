/** Words the cause of a deadlock, for the terminal and for the reports. */
import type { BlockedAction } from '../../checker/index.ts';
import { callText, guardText } from '../../runner/index.ts';
import { counted, truncate } from '../../support/index.ts';

/** Longer calls and guards are truncated. The guard's location leads to the whole text. */
const MAX_CALL = 80;
const MAX_GUARD = 200;

/** A deadlock is often the first error that a new user sees. */
const DEFINITION = 'In a deadlock, no step of the specification is possible.';

/** It follows the guards, because a wrong guard is a bug that this advice would hide. */
export const DEADLOCK_ADVICE =
  'If the system is allowed to stop in this state, use --no-deadlock, or CHECK_DEADLOCK FALSE in the configuration.';

/** Lists each action with its false guards. The waiting actions come last, near the cursor. */
export function deadlockText(blocked: readonly BlockedAction[] = []): string {
  if (blocked.length === 0) return DEFINITION;

  const sorted = blocked.toSorted((a, b) => Number(a.isWaiting) - Number(b.isWaiting));
  return [`${DEFINITION} These guards are false:`, ...sorted.flatMap(actionLines)].join('\n');
}

function actionLines({ step, others, guards }: BlockedAction): readonly string[] {
  const call = truncate(callText(step.action, step.parameters), MAX_CALL);
  const title = others === 0 ? call : `${call}, and ${counted(others, 'more step')}`;
  if (guards.length === 0)
    return [`  ${title}`, '    no guard is false, but its assignments have no solution'];

  return [
    `  ${title}`,
    ...guards.flatMap((guard) => [
      `    ${guardText({ ...guard, text: truncate(guard.text, MAX_GUARD) })}`,
      ...guard.values.map((line) => `      ${line}`),
    ]),
  ];
}
