/** Examples of steps that changed, for people: a shortest way there, what the step does in each version, and the way to it in the explorer. */

import type { ActionLabel, Heap } from '../checker/index.ts';
import { type At, atOf } from '../explorer/open/links-node.ts';
import type { Machine, State } from '../explorer/session/machine.ts';
import { waysThrough } from '../explorer/session/search.ts';
import { type Moment, type ReportModel, type SpaceTime, spaceTime, stateDifferences } from '../report/index.ts';
import { differenceLines } from '../report/text.ts';
import { type Example, type Graph, type Labels, partsOfStep, REFUSED } from './graph.ts';

/** A step of a path, with what it changes. */
export interface ShownStep {
  readonly label: string;
  readonly changes: readonly string[];
}

/** What a step changes; `refused`: it cannot be taken; `same`: it does nothing that it does not do in the other version. */
export type Outcome = readonly string[] | 'refused' | 'same';

export interface ShownExample {
  readonly path: readonly ShownStep[];
  readonly step: string;
  /** What it does in each version. */
  readonly before: Outcome;
  readonly after: Outcome;
  /** The way there with the step, as a diagram. */
  readonly way: SpaceTime;
}

/** What examples of one model are told with. */
export interface Telling {
  readonly model: ReportModel;
  readonly labels: Labels;
}

/** The action that a step is, by its text: who takes it is its first parameter. */
function actionFor(heap: Heap, text: string): ActionLabel | undefined {
  const [, name, parameters = ''] = /^(\w+)\((.*)\)$/s.exec(text) ?? [];
  return name === undefined
    ? undefined
    : { name, parameters: parameters.split(', ').map((word) => ({ name: '', value: heap.model(word) })) };
}

export function shownExample({ model, labels }: Telling, graph: Graph, { label, from, before, after }: Example): ShownExample {
  const { heap, variables } = model;
  const valuesOf = (state: number): readonly number[] => variables.map((_, i) => heap.fnValue(state, i));
  const changes = (a: number, b: number): readonly string[] =>
    differenceLines(model, stateDifferences(heap, variables, valuesOf(a), valuesOf(b)));
  const numbers = graph.path(from);
  const states = numbers.map((n) => graph.states[n] ?? 0);
  const names = states.slice(1).map((state, i) => {
    const step = graph.steps[numbers[i] ?? 0]?.find((one) => partsOfStep(one).to === state);
    return step === undefined ? '' : (labels.texts[partsOfStep(step).label] ?? '');
  });
  const at = states.at(-1) ?? 0;
  const leads = (to: readonly number[], other: readonly number[]): Outcome => {
    if (!to.some((state) => state !== REFUSED)) return 'refused';
    const own = to.find((state) => state !== REFUSED && !other.includes(state));
    return own === undefined ? 'same' : changes(at, own);
  };
  const step = labels.texts[label] ?? '';
  const moment = (state: number, name: string): Moment => ({ label: name, action: actionFor(heap, name), values: valuesOf(state) });
  const different = [...after.filter((to) => !before.includes(to)), ...before.filter((to) => !after.includes(to))];
  const last = different.find((state) => state !== REFUSED);
  const way = [...states.map((state, i) => moment(state, names[i - 1] ?? '')), ...(last === undefined ? [] : [moment(last, step)])];
  return {
    path: names.map((name, i) => ({ label: name, changes: changes(states[i] ?? 0, states[i + 1] ?? 0) })),
    step,
    before: leads(before, after),
    after: leads(after, before),
    way: spaceTime(heap, variables, way),
  };
}

/** A change of the initial states: one that is lost, and one that is new. */
export function shownInitial({ model: { heap, variables } }: Telling, { before, after }: Pick<Example, 'before' | 'after'>): ShownExample {
  const only = (own: readonly number[], other: readonly number[]): Outcome => {
    const others = new Set(other);
    const state = own.find((one) => !others.has(one));
    return state === undefined ? 'same' : variables.map((name, i) => `${name} = ${heap.toText(heap.fnValue(state, i))}`);
  };
  return { path: [], step: 'Init', before: only(before, after), after: only(after, before), way: spaceTime(heap, variables, []) };
}

/** The way to a state of a graph in a machine of the explorer. @param identity what a state of the machine is in the graph @returns undefined where the machine cannot follow it */
export function wayTo<T extends State>(machine: Machine<T>, graph: Graph, to: number, identity: (state: T) => number): At | undefined {
  const states = graph.path(to).map((n) => graph.states[n]);
  const ways = waysThrough(machine, states.length, (state, n) => identity(state) === states[n]);
  const [way] = typeof ways === 'number' ? [] : ways;
  return way && atOf(way);
}
