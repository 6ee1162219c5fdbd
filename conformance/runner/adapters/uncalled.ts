/** Finds actions that a search has passed although the code never took them, because they share the name of a helper. */
import { type Program, successorsOf } from '../../checker/index.ts';
import { groupBy } from '../../support/index.ts';
import type { LiveModel } from './model.ts';
import { callerLabels } from './names.ts';
import type { State } from './steps.ts';

/** The actions behind a helper that had to change a compared variable in some state, and whose change the code never made. */
export function uncalledActions(program: Program, live: LiveModel): readonly string[] {
  const { description, variables, globals } = live;
  const labels = callerLabels(program);
  const isHidden = (instance: number): boolean => labels[instance] !== program.instances[instance];
  if (description.handlers !== undefined || description.namesCallers || variables.hasNetwork || !labels.some((_, i) => isHidden(i)))
    return [];
  const compared = (state: State): string => variables.partOf(state, 0).join();
  const due = new Set<string>();
  const taken = new Set<string>();
  // Comparing the moves may add states, which the search has not expanded.
  for (const [s, { state }] of [...globals.entries()]) {
    if (!live.isVisited(s)) continue;
    const moves = [...live.code.actions(s)].map((edge) => live.move(s, edge));
    const reached = moves.flatMap(({ to, allowed }) => (to === undefined || allowed !== undefined ? [] : [compared(live.at(to).state)]));
    const successors = successorsOf(program, state).filter(({ instance }) => isHidden(instance));
    for (const [instance, own] of groupBy(successors, (successor) => successor.instance)) {
      const { name = '' } = labels[instance] ?? {};
      const changed = own.map(({ values }) => compared(values)).filter((values) => values !== compared(state));
      const mayStay = successors.some((other) => labels[other.instance] === labels[instance] && compared(other.values) === compared(state));
      if (!mayStay) due.add(name);
      if (changed.some((values) => reached.includes(values))) taken.add(name);
    }
  }
  return live.reported.steps ? [] : [...due].filter((name) => !taken.has(name));
}
