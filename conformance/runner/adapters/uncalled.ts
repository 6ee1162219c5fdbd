/** Finds actions that a search has passed although the code never took them, because they share the name of a helper. */
import { type ActionInstance, type Program, successorsOf } from '../../checker/index.ts';
import { groupBy } from '../../support/index.ts';
import { type Edge, edgesFrom, type Local } from './graph.ts';
import type { LiveModel } from './model.ts';
import { callerLabels } from './names.ts';
import type { State } from './steps.ts';

/** The actions behind a helper that had to change a compared variable in some state, but did not, and that no change of the code needs as its cause. */
export function uncalledActions(program: Program, live: LiveModel): readonly string[] {
  const { description, variables, globals } = live;
  const labels = callerLabels(program);
  const isHidden = (instance: number): boolean => labels[instance] !== program.instances[instance];
  if (description.handlers !== undefined || description.namesCallers || variables.hasNetwork || !labels.some((_, i) => isHidden(i)))
    return [];
  // A binding that lists its actions has chosen their names.
  if (live.graph.roots[0]?.seen.actions !== undefined) return [];
  const compared = (state: State): string => variables.partOf(state, 0).join();
  const helpers = new Set(hiddenInstances(program).map(({ name }) => name));
  const due = new Set<string>();
  const taken = new Set<string>();
  // Comparing the moves may add states, which the search has not expanded.
  for (const [s, { state }] of [...globals.entries()]) {
    if (!live.isVisited(s)) continue;
    const moves = [...live.code.actions(s)].filter(({ type }) => helpers.has(type)).map((edge) => live.move(s, edge));
    const reached = moves.flatMap(({ to, allowed }) => (to === undefined || allowed !== undefined ? [] : [compared(live.at(to).state)]));
    const successors = successorsOf(program, state).filter(({ instance }) => isHidden(instance));
    for (const [instance, own] of groupBy(successors, (successor) => successor.instance)) {
      const { name = '' } = labels[instance] ?? {};
      const changed = own.map(({ values }) => compared(values)).filter((values) => values !== compared(state));
      const mayStay = successors.some((other) => labels[other.instance] === labels[instance] && compared(other.values) === compared(state));
      const made = changed.filter((values) => reached.includes(values));
      const ofOthers = successors.filter((other) => labels[other.instance]?.name !== name).map(({ values }) => compared(values));
      if (!mayStay && made.length === 0) due.add(name);
      if (made.some((values) => !ofOthers.includes(values))) taken.add(name);
    }
  }
  return live.reported.steps ? [] : [...due].filter((name) => !taken.has(name));
}

function hiddenInstances({ instances }: Program): readonly ActionInstance[] {
  return instances.filter(({ helper, callers }) => helper !== undefined && callers?.[0] !== undefined);
}

/**
 * True if the uncalled actions are alternatives that the code may leave out, as Two is in `Step == One \/ Two`. That needs three things:
 * Next does not list them itself, the code acts on the helper's name, and it does the same for all of the callers' names.
 */
export function isChoiceOfCode(program: Program, uncalled: readonly string[], byHelper: LiveModel, byCaller: LiveModel): boolean {
  const hidden = hiddenInstances(program);
  const own = hidden.filter(({ callers }) => uncalled.includes(callers?.at(-1)?.name ?? ''));
  const outcome = (local: Local | undefined): string => JSON.stringify(local?.seen.variables ?? null);
  const actsOn = (helper: string): boolean =>
    byHelper.graph.expanded.flatMap(edgesFrom).some(({ type, from, to }) => type === helper && outcome(to) !== outcome(from));
  const isCaller = ({ type }: Edge): boolean => hidden.some(({ callers }) => callers?.at(-1)?.name === type);
  const tellsApart = (local: Local): boolean =>
    new Set(
      edgesFrom(local)
        .filter(isCaller)
        .map(({ to }) => outcome(to)),
    ).size > 1;
  return own.every(({ callers = [], name }) => callers.length > 1 && actsOn(name)) && !byCaller.graph.expanded.some(tellsApart);
}
