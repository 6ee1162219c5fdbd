/**
 * Builds the example for a changed step: a shortest path to it, its effect in each version, and its
 * position in the explorer.
 */

import type { ActionLabel, Heap, Model } from '../../checker/index.ts';
import {
  type At,
  atOf,
  detailOf,
  type Machine,
  type State,
  type StepDifference,
  waysThrough,
} from '../../explorer/index.ts';
import {
  differenceLines,
  type Moment,
  type ReportModel,
  type SpaceTime,
  spaceTime,
  stateDifferences,
} from '../../runner/index.ts';
import { actingState } from './acting-state.ts';
import { type ChangeKind, type Example, REFUSED } from './changes.ts';
import type { Graph, Way } from './graph.ts';
import type { Call, Labels } from './labels.ts';

/** A step of a path, and the changes that it makes. */
export interface ShownStep {
  readonly label: string;
  readonly changes: readonly string[];
}

/**
 * The changes that a step makes in one version. `refused` means that the step is disabled, and
 * `same` that the other version has all of its results too.
 */
export type StepOutcome = readonly string[] | 'refused' | 'same';

export interface ShownExample {
  readonly path: readonly ShownStep[];
  /** Set if a test has found the step, so that a shorter path may exist. */
  readonly isTested?: true;
  /**
   * The variables of the state before the step, if no path to it is known. Such a state may be
   * unreachable.
   */
  readonly state?: readonly string[];
  /** The part of the state before the step that concerns the acting process. */
  readonly actingState: readonly string[];
  readonly step: string;
  /** The effect of the step in each version. */
  readonly before: StepOutcome;
  readonly after: StepOutcome;
  /** A diagram of the path and the step. */
  readonly way: SpaceTime;
}

/** The diagram uses the first parameter as the process that takes the step. */
function actionFor(heap: Heap, { action, parameters }: Call): ActionLabel | undefined {
  if (parameters.length === 0) return undefined;
  return {
    name: action,
    parameters: parameters.map((text) => ({ name: '', value: heap.model(text) })),
  };
}

/** The variables that both versions have, and the new version's model. */
export interface ShownModel extends ReportModel {
  readonly model: Model;
}

export function shownExample(
  model: ShownModel,
  labels: Labels,
  { states, labels: taken }: Way,
  { label, before, after }: Example,
): ShownExample {
  const { heap, variables } = model;
  const valuesOf = (state: number): readonly number[] =>
    variables.map((_, i) => heap.fnValue(state, i));
  const changes = (a: number, b: number): readonly string[] =>
    differenceLines(model, stateDifferences(heap, variables, valuesOf(a), valuesOf(b)));
  const names = taken.map((one) => labels.texts[one] ?? '');
  const at = states.at(-1) ?? 0;
  const leads = (to: readonly number[], other: readonly number[]): StepOutcome => {
    if (!to.some((state) => state !== REFUSED)) return 'refused';
    const own = to.find((state) => state !== REFUSED && !other.includes(state));
    return own === undefined ? 'same' : changes(at, own);
  };
  const step = labels.texts[label] ?? '';
  const moment = (state: number, by: number | undefined): Moment => ({
    label: labels.texts[by ?? -1] ?? '',
    action: by === undefined ? undefined : actionFor(heap, labels.callOf(by)),
    values: valuesOf(state),
  });
  const different = [
    ...after.filter((to) => !before.includes(to)),
    ...before.filter((to) => !after.includes(to)),
  ];
  const last = different.find((state) => state !== REFUSED);
  const way = [
    ...states.map((state, i) => moment(state, taken[i - 1])),
    ...(last === undefined ? [] : [moment(last, label)]),
  ];
  return {
    path: names.map((name, i) => ({
      label: name,
      changes: changes(states[i] ?? 0, states[i + 1] ?? 0),
    })),
    actingState: actingState(
      model.model,
      variables.map((name, i) => [name, heap.fnValue(at, i)]),
      labels.callOf(label),
    ),
    step,
    before: leads(before, after),
    after: leads(after, before),
    way: spaceTime(heap, variables, way),
  };
}

export function stateLines({ heap, variables }: ReportModel, state: number): readonly string[] {
  return variables.map((name, i) => `${name} = ${heap.show(heap.fnValue(state, i))}`);
}

/** The example for changed initial states: one state that was removed, and one that was added. */
export function shownInitial(
  { heap, variables }: ReportModel,
  { before, after }: Pick<Example, 'before' | 'after'>,
): ShownExample {
  const only = (own: readonly number[], other: readonly number[]): StepOutcome => {
    const others = new Set(other);
    const state = own.find((one) => !others.has(one));
    return state === undefined ? 'same' : stateLines({ heap, variables }, state);
  };
  return {
    path: [],
    actingState: [],
    step: 'Init',
    before: only(before, after),
    after: only(after, before),
    way: spaceTime(heap, variables, []),
  };
}

const REFUTED = { appeared: 'code-only', vanished: 'spec-only', elsewhere: 'disagree' } as const;

/**
 * Summarizes an example for its link.
 * @param isRefuted whether the new code and the new specification disagree on this very step
 */
export function differenceOf(
  side: 'code' | 'specification' | 'both',
  kind: ChangeKind,
  isRefuted: boolean,
  { step, before, after }: ShownExample,
): StepDifference {
  const effect = (when: string, own: StepOutcome, other: StepOutcome): readonly string[] => {
    const lines =
      typeof own === 'string'
        ? []
        : own.filter((line) => typeof other === 'string' || !other.includes(line));
    return lines.length === 0 ? [] : [`${when}, ${lines.join(', ')}`];
  };
  const who = `the ${side === 'both' ? 'code and the specification' : side} changed`;
  return {
    kind: isRefuted ? REFUTED[kind] : kind,
    step,
    detail: detailOf([who, ...effect('before', before, after), ...effect('now', after, before)]),
  };
}

/**
 * Finds a state of the graph in the explorer's machine.
 * @param identity maps a state of the machine to its id in the graph
 * @returns undefined if the machine cannot follow the path
 */
export function wayTo<T extends State>(
  machine: Machine<T>,
  graph: Graph,
  to: number,
  identity: (state: T) => number,
): At | undefined {
  const states = graph.wayTo(to).states;
  try {
    const ways = waysThrough(machine, states.length, (state, n) => identity(state) === states[n]);
    const [way] = typeof ways === 'number' ? [] : ways;
    return way && atOf(way);
  } catch {
    // A machine with code has no states if the initial states of code and specification differ.
    return undefined;
  }
}
