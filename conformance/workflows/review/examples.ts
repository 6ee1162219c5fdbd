/**
 * Builds the example for a changed step: a shortest path to it, its effect in each version, and its
 * position in the explorer.
 */

import type { ActionLabel, Heap } from '../../checker/index.ts';
import {
  type At,
  atOf,
  detailOf,
  type Machine,
  type State,
  type StateLink,
  type StepDifference,
  waysThrough,
} from '../../explorer/index.ts';
import {
  type Divergence,
  differenceLines,
  disputeDiagram,
  type Moment,
  type PathStep,
  type ReportModel,
  type StepResult,
  spaceTime,
  stateDifferences,
} from '../../runner/index.ts';
import { actingState } from './acting-state.ts';
import { type Bound, identityIn, namesOf } from './bounds.ts';
import { type ChangeKind, type Changes, type Example, REFUSED, type Results } from './changes.ts';
import type { Identity, Way } from './graph.ts';
import type { ModelChange } from './job.ts';
import { type Call, callOf, type Labels } from './labels.ts';
import type { ShownExample, StepOutcome } from './shown-example.ts';

/** The diagram uses the first parameter as the process that takes the step. */
function actionFor(heap: Heap, { action, parameters }: Call): ActionLabel | undefined {
  if (parameters.length === 0) return undefined;
  return {
    name: action,
    parameters: parameters.map((text) => ({ name: '', value: heap.model(text) })),
  };
}

/** Two versions of a model. They share a heap, so that equal values have the same id. */
export interface Comparing {
  readonly old: Bound;
  readonly now: Bound;
  /** The variables that both versions have. */
  readonly variables: readonly string[];
  readonly labels: Labels;
}

export function comparing(old: Bound, now: Bound, labels: Labels): Comparing {
  const variables = namesOf(now.model).filter((name) => namesOf(old.model).includes(name));
  return { old, now, variables, labels };
}

/**
 * The label of a step in a check's report.
 * @param name names the action, if the step is none of the specification
 */
export function labelIn(
  { now, labels }: Comparing,
  { action, label = 'an internal step of the code' }: Omit<PathStep, 'values'>,
  name: string = label,
): number {
  return labels.of(
    action ? callOf(now.model.heap, action) : { action: name, parameters: [] },
    label,
  );
}

/** The path on which the code of a version differs from its specification. */
export function wayOf(
  versions: Comparing,
  version: Bound,
  { path, mayBeUnreachable }: Divergence,
): Way {
  const states = path.map(identityIn(version, versions.variables));
  return mayBeUnreachable
    ? { states: states.slice(-1), labels: [], mayBeUnreachable }
    : { states, labels: path.slice(1).map((step) => labelIn(versions, step)) };
}

/** Makes a link to the state at the end of a path. */
export type Linker = (way: Way, difference: StepDifference) => StateLink | undefined;

export function shownChanges(
  versions: Comparing,
  side: ModelChange['side'],
  { initial, steps }: Pick<Changes, 'initial' | 'steps'>,
  linkTo?: Linker,
): readonly ModelChange[] {
  const inSteps = steps.map(({ nearest, ...change }): ModelChange => {
    const way = nearest.way();
    const example = shownExample(versions, side, way, nearest);
    // The explorer knows the specification's steps, but not the code's own actions.
    const step = versions.labels.stepText(nearest.label);
    const difference = differenceOf(side, change.kind, nearest.isRefuted, { ...example, step });
    const names = namesOfChange(versions, change.action, way, nearest);
    return { side, ...change, ...names, example, link: linkTo?.(way, difference) };
  });
  if (initial === undefined) return inSteps;

  const example = shownInitial({ heap: versions.now.model.heap, ...versions }, initial);
  const counts = { kind: 'elsewhere', steps: 1, refuted: 0 } as const;
  return [{ side, action: example.step, ...counts, example, link: undefined }, ...inSteps];
}

/**
 * The versions of a pure binding are compared event by event. A change gets the name of the event's
 * action, so that it is shown with that rule, and counts once if the rule has changed too.
 */
function namesOfChange(
  { labels }: Comparing,
  event: string,
  { states }: Way,
  { before, after }: Results,
): Pick<ModelChange, 'action' | 'event'> {
  const isSilent = [...before, ...after].every((to) => to === REFUSED || to === states.at(-1));
  const action = isSilent ? undefined : labels.actionOf(event);
  return action === undefined || action === event ? { action: event } : { action, event };
}

function shownExample(
  { now, variables, labels }: Comparing,
  side: ModelChange['side'],
  { states, labels: taken, mayBeUnreachable }: Way,
  { label, before, after }: Example,
): ShownExample {
  const { heap } = now.model;
  const model = { heap, variables };
  const valuesOf = (state: number): readonly number[] =>
    variables.map((_, i) => heap.fnValue(state, i));
  const changes = (a: number, b: number): readonly string[] =>
    differenceLines(model, stateDifferences(heap, variables, valuesOf(a), valuesOf(b)));
  const names = taken.map((one) => labels.texts[one] ?? '');
  const at = states.at(-1) ?? 0;
  const leads = (to: readonly number[], other: readonly number[]): StepOutcome => {
    if (!to.some((state) => state !== REFUSED)) return 'refused';
    const own = ownResult(to, other);
    return own === undefined ? 'same' : changes(at, own);
  };
  const step = labels.texts[label] ?? '';
  const moment = (state: number, by: number | undefined): Moment => ({
    label: labels.texts[by ?? -1] ?? '',
    action: by === undefined ? undefined : actionFor(heap, labels.callOf(by)),
    values: valuesOf(state),
  });
  const result = (when: string, to: readonly number[], other: readonly number[]): StepResult => {
    const state = ownResult(to, other) ?? to.find((one) => one !== REFUSED);
    return {
      of: side === 'both' ? when : `${side} ${when}`,
      next: state === undefined ? 'not possible' : valuesOf(state),
    };
  };
  const results = [result('before', before, after), result('now', after, before)];
  const path = states.map((state, i) => moment(state, taken[i - 1]));
  return {
    path: names.map((name, i) => ({
      label: name,
      changes: changes(states[i] ?? 0, states[i + 1] ?? 0),
    })),
    ...(mayBeUnreachable && { state: stateLines(model, at) }),
    actingState: actingState(
      now.model,
      variables.map((name, i) => [name, heap.fnValue(at, i)]),
      labels.callOf(label),
    ),
    step,
    before: leads(before, after),
    after: leads(after, before),
    way: disputeDiagram(model, path, { ...moment(at, label), results }),
  };
}

function ownResult(to: readonly number[], other: readonly number[]): number | undefined {
  return to.find((state) => state !== REFUSED && !other.includes(state));
}

function stateLines({ heap, variables }: ReportModel, state: number): readonly string[] {
  return variables.map((name, i) => `${name} = ${heap.show(heap.fnValue(state, i))}`);
}

/** The example for changed initial states: one state that was removed, and one that was added. */
function shownInitial({ heap, variables }: ReportModel, { before, after }: Results): ShownExample {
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
function differenceOf(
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
 * Finds the end of a path in the explorer's machine.
 * @returns undefined if the machine cannot follow the path
 */
export function endIn(
  machine: Machine<State>,
  { states }: Way,
  identity: Identity,
): At | undefined {
  try {
    const ways = waysThrough(machine, states.length, (state, n) => identity(state) === states[n]);
    const [way] = typeof ways === 'number' ? [] : ways;
    return way && atOf(way);
  } catch {
    // A machine with code has no states if the initial states of code and specification differ.
    return undefined;
  }
}
