/**
 * Follows a trace in the specification alone, to find out which model produced it. The code is not
 * consulted, so a bug in the code cannot influence the choice of model.
 */

import {
  type ActionLabel,
  initialStatesOf,
  orUndefined,
  type Program,
  successorsOf,
} from '../../checker/index.ts';
import type { RecordedTrace } from '../../traces/index.ts';
import { satisfiesConstraints } from '../compare/collector.ts';

/** How well a trace fits a model. */
export interface Fit {
  /**
   * The step that leads to each state that the specification reaches. It is undefined for the first
   * state and repeated states.
   */
  readonly steps: readonly (ActionLabel | undefined)[];
  /** The values of these states, in the specification's order. A lasso ends where it returns. */
  readonly states: readonly Values[];
  /** True if the specification reaches every state of the trace. */
  readonly isWhole: boolean;
  /**
   * True if every state that was stepped from satisfies the model's constraints, as in a trace from
   * TLC.
   */
  readonly isWithin: boolean;
}

type Values = readonly number[];

/**
 * Measures how well a trace fits a model.
 * @param start a program that only needs to compute initial states
 * @param stepping returns the full program. It is called only if the first state fits, because
 *   compiling is slow.
 */
export function follow(start: Program, stepping: () => Program, trace: RecordedTrace): Fit {
  const order = start.model.module.variables.map(({ name }) => trace.vars.indexOf(name));
  const matches = (recorded: number, value: number): boolean =>
    trace.notation?.matches(recorded, value) ?? recorded === value;
  const steps: (ActionLabel | undefined)[] = [];
  const states: Values[] = [];
  let isWithin = true;
  const back = trace.states[trace.loop ?? -1];
  const targets = back === undefined ? trace.states : [...trace.states, back];
  for (const { values: recorded } of targets) {
    const from = states.at(-1);
    const isAt = (values: Values): boolean =>
      order.every((i, v) => matches(recorded[i] ?? -1, values[v] ?? -1));
    // After an evaluation error, the rest of the trace counts as not fitting. The replay reports
    // the error if this model is chosen.
    const next = orUndefined(() => {
      if (from === undefined)
        return { label: undefined, values: initialStatesOf(start).find(isAt) };
      isWithin &&= satisfiesConstraints(stepping(), from);
      return isAt(from)
        ? { label: undefined, values: from }
        : successorsOf(stepping(), from).find(({ values }) => isAt(values));
    });
    if (next?.values === undefined) break;
    steps.push(next.label);
    states.push(next.values);
  }
  return { steps, states, isWhole: steps.length === targets.length, isWithin };
}
