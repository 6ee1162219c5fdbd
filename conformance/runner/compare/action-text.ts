/** Formats the label of a step in a trace. */
import type { ActionLabel, Heap } from '../../checker/index.ts';
import { oneLine } from '../../support/index.ts';

/** For example, `Phase1b(a1, 2)`. */
export function actionText(heap: Heap, action: ActionLabel | undefined): string {
  if (action === undefined) return 'initial state';
  const { name, parameters } = action;
  return parameters.length === 0
    ? name
    : `${name}(${parameters.map((p) => heap.toText(p.value)).join(', ')})`;
}

/** Formats a call, such as `Phase1b(a1, 2)`. */
export function callText(name: string, parameters: readonly string[]): string {
  return oneLine(parameters.length === 0 ? name : `${name}(${parameters.join(', ')})`);
}
