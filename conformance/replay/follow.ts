/** Follows a trace in the specification alone, to find out which model wrote it. The code has no say in that, so a bug in it cannot be hidden. */

import { orUndefined } from '../checker/common/errors.ts';
import type { ActionLabel } from '../checker/index.ts';
import { initialStatesOf, loadValues, type Program, successorsOf } from '../checker/internal.ts';
import type { RecordedTrace } from '../traces/trace.ts';

/** How well a trace fits a model. */
export interface Fit {
  /** For each state that the specification reaches, the step to it. The first state and repeated states have none. */
  readonly steps: readonly (ActionLabel | undefined)[];
  /** The specification reaches every state. */
  readonly isWhole: boolean;
  /** Every state that has a successor in the trace satisfies the model's constraints, as in a trace that TLC wrote. */
  readonly isWithin: boolean;
}

type Values = readonly number[];

/** @param start a program that needs no actions @param stepping is only asked for if the first state fits, because compiling takes time */
export function follow(start: Program, stepping: () => Program, trace: RecordedTrace): Fit {
  const order = start.model.module.variables.map(({ name }) => trace.vars.indexOf(name));
  const matches = (told: number, value: number): boolean => trace.notation?.matches(told, value) ?? told === value;
  const steps: (ActionLabel | undefined)[] = [];
  let isWithin = true;
  let from: Values | undefined;
  for (const { values: told } of trace.states) {
    const isAt = (values: Values): boolean => order.every((i, v) => matches(told[i] ?? -1, values[v] ?? -1));
    // An evaluation error ends the fit here. The replay reports it if this model is chosen.
    const next = orUndefined(() => {
      if (from === undefined) return { label: undefined, values: initialStatesOf(start).find(isAt) };
      isWithin &&= satisfiesConstraints(stepping(), from);
      return isAt(from) ? { label: undefined, values: from } : successorsOf(stepping(), from).find(({ values }) => isAt(values));
    });
    if (next?.values === undefined) break;
    steps.push(next.label);
    from = next.values;
  }
  return { steps, isWhole: steps.length === trace.states.length, isWithin };
}

function satisfiesConstraints(program: Program, values: Values): boolean {
  loadValues(program, values);
  program.assign(values);
  return program.constraints.every((constraint) => constraint.holds());
}
