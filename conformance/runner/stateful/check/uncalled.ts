/**
 * Finds actions that a search has passed although the code never took them, because they share the
 * name of a helper. Only another program can do that, because it does not announce which actions
 * it knows.
 */
import { type ActionInstance, type Program, successorsOf } from '../../../checker/index.ts';
import { groupBy } from '../../../support/index.ts';
import { type Edge, edgesFrom, type NodeState } from '../model/graph.ts';
import type { StatefulModel } from '../model/model.ts';
import { callerLabels } from '../model/names.ts';
import type { State } from '../model/steps.ts';

/** The untaken actions that the code may take if it gets their own names. */
export function uncalledActions(program: Program, live: StatefulModel): readonly string[] {
  if (!hasHiddenActions(program, live) || choosesNames(live)) return [];
  const helpers = new Set(program.instances.filter(isHidden).map(({ name }) => name));
  return untaken(program, live, ({ type }) => helpers.has(type));
}

/** Actions that the code has not taken, and that other names cannot bring about. */
export interface LeftOut {
  readonly actions: readonly string[];
  /** A helper whose name the code got, and never acted on. */
  readonly ignoredHelper: string | undefined;
}

/** Like `uncalledActions`, for a binding that chooses its names. */
export function leftOutActions(program: Program, live: StatefulModel): LeftOut | undefined {
  if (!hasHiddenActions(program, live) || !choosesNames(live)) return undefined;
  const hidden = program.instances.filter(isHidden);
  const helpers = [...new Set(hidden.map(({ name }) => name))];
  const ignored = helpers.filter((name) => live.steps.offered.has(name) && !actsOn(live, name));
  // An action of such a binding may take several steps, so its result does not show which actions
  // it has left out.
  if (ignored.length === 0 && (live.variables.hasNetwork || live.reported.steps)) return undefined;
  const actions = untaken(program, live, () => true).filter(
    (name) => !live.steps.offered.has(name),
  );
  const ignoredHelper = hidden.find(
    (one) => ignored.includes(one.name) && actions.includes(callerOf(one)),
  )?.name;
  return actions.length === 0 ? undefined : { actions, ignoredHelper };
}

function choosesNames({ listsActions, variables }: StatefulModel): boolean {
  return listsActions || variables.hasNetwork;
}

function hasHiddenActions({ instances }: Program, { description }: StatefulModel): boolean {
  return (
    description.handlers === undefined && !description.namesCallers && instances.some(isHidden)
  );
}

/**
 * The actions behind a helper that had to change a compared variable in some state, but did not,
 * and that no change of the code needs as its cause.
 */
function untaken(
  program: Program,
  live: StatefulModel,
  counts: (edge: Edge) => boolean,
): readonly string[] {
  const { variables, globals } = live;
  const labels = callerLabels(program);
  const compared = (state: State): string =>
    variables.nodes.map((_, node) => variables.partOf(state, node)).join();
  const due = new Set<string>();
  const taken = new Set<string>();
  // Comparing the transitions may add states, which the search has not expanded.
  for (const [s, { state }] of [...globals.entries()]) {
    if (!live.isVisited(s)) continue;
    const transitions = [...live.code.actions(s)]
      .filter(counts)
      .map((edge) => live.transition(s, edge));
    const reached = transitions.flatMap(({ to, allowed }) =>
      to === undefined || allowed !== undefined ? [] : [compared(live.at(to).state)],
    );
    const successors = successorsOf(program, state).filter(({ instance }) =>
      isHidden(program.instances[instance]),
    );
    for (const [instance, own] of groupBy(successors, (successor) => successor.instance)) {
      const { name = '' } = labels[instance] ?? {};
      const changed = own
        .map(({ values }) => compared(values))
        .filter((values) => values !== compared(state));
      const mayStay = successors.some(
        (other) =>
          labels[other.instance] === labels[instance] && compared(other.values) === compared(state),
      );
      const made = changed.filter((values) => reached.includes(values));
      const ofOthers = successors
        .filter((other) => labels[other.instance]?.name !== name)
        .map(({ values }) => compared(values));
      if (!mayStay && made.length === 0) due.add(name);
      if (made.some((values) => !ofOthers.includes(values))) taken.add(name);
    }
  }
  return [...due].filter((name) => !taken.has(name));
}

function isHidden(instance: ActionInstance | undefined): boolean {
  return instance?.helper !== undefined && instance.callers?.[0] !== undefined;
}

function callerOf({ callers }: ActionInstance): string {
  return callers?.at(-1)?.name ?? '';
}

function outcome(local: NodeState | undefined): string {
  return JSON.stringify(local?.seen.variables ?? null);
}

function actsOn({ graph }: StatefulModel, name: string): boolean {
  const hasEffect = ({ from, to, sent }: Edge): boolean =>
    to !== undefined && (sent.length > 0 || outcome(to) !== outcome(from));
  return graph.expanded.some((local) =>
    edgesFrom(local).some((edge) => edge.type === name && hasEffect(edge)),
  );
}

/**
 * True if the uncalled actions are alternatives that the code may leave out, as Two is in
 * `Step == One \/ Two`. That needs three things: Next does not list them itself, the code acts on
 * the helper's name, and it does the same for all of the callers' names. Code that reports its
 * steps may leave out any action, so it needs only the last two.
 */
export function isChoiceOfCode(
  program: Program,
  uncalled: readonly string[],
  byHelper: StatefulModel,
  byCaller: StatefulModel,
): boolean {
  const hidden = program.instances.filter(isHidden);
  const own = hidden.filter((one) => uncalled.includes(callerOf(one)));
  const isCaller = ({ type }: Edge): boolean => hidden.some((one) => callerOf(one) === type);
  const tellsApart = (local: NodeState): boolean =>
    new Set(
      edgesFrom(local)
        .filter(isCaller)
        .map(({ to, steps }) => JSON.stringify([outcome(to), steps])),
    ).size > 1;
  const isOptional = ({ callers = [] }: ActionInstance): boolean =>
    callers.length > 1 || byHelper.reported.steps;
  return (
    own.every((one) => isOptional(one) && actsOn(byHelper, one.name)) &&
    !byCaller.graph.expanded.some(tellsApart)
  );
}
