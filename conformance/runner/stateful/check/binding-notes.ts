/** Looks for a misnamed parameter or constant on the path of a difference. */

import type { Coroutine } from '../../compare/coroutine.ts';
import type { Divergence } from '../../compare/findings.ts';
import { stepsOf } from '../confirm/confirm.ts';
import { ownFields } from '../contract/contract.ts';
import type { StatefulModel } from '../model/model.ts';
import { Stuck } from '../pending-work/waiter.ts';
import { jsonText } from '../values/action-text.ts';

/** Another program cannot be watched. If it ignores a step, the note shows what it was given. */
export function* bindingNotes(
  live: StatefulModel,
  divergence: Divergence,
): Coroutine<readonly string[]> {
  const { driver, nodes } = live.graph.options;
  const { kind, code, step, error } = divergence;
  const { way, last } = stepsOf(live, divergence);
  const end = last.find((edge) =>
    [live.text(edge), live.actionText(edge.action)].includes(step?.label ?? ''),
  );

  if (driver.unknownNames === undefined) {
    const isIgnored = kind === 'spec-only' && code.length === 0;
    if (!isIgnored || end === undefined || ownFields(end.action).length === 0) return [];
    return [`the program got the action ${jsonText(end.action)}`];
  }
  // Running the path again would cost another time limit.
  if (error instanceof Stuck) return [];

  const edges = end === undefined ? way : [...way, end];
  const routes = nodes.map((node, i) => ({
    node,
    path: edges.filter(({ from }) => from.node === i).map(({ action }) => action),
  }));
  return yield* driver.unknownNames(routes);
}
