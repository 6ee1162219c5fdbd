/** The result for one mutant of a specification, as plain data. */

import type { Heap, Trace } from '../../checker/index.ts';
import { actionText, stateDifferences } from '../../runner/index.ts';
import type { MutantReport } from '../verdict.ts';

/**
 * These names stand in place of a property when something else makes the check of a mutant fail.
 */
export const DEADLOCK = 'deadlock';
export const ASSERTION = 'an assertion';
export const EVALUATION_ERROR = 'an evaluation error';

export interface SpecReport extends MutantReport {
  /** Each property that the mutant violates, with the number of steps in its counterexample. */
  readonly noticedBy: Readonly<Record<string, number>>;
  /** Whether all states of the mutant were searched, so that all other properties hold. */
  readonly isExhaustive: boolean;
  /** Shows how a survivor differs from the original. */
  readonly path?: Path | undefined;
}

export interface Path {
  /**
   * The end of the path: a `state` that only the mutant reaches, or a `step` or fair `behaviour`
   * that only the mutant has. A `lost` step or initial state exists only in the original.
   */
  readonly shows: 'state' | 'step' | 'behaviour' | 'lost';
  readonly model: string;
  readonly steps: readonly PathStep[];
  /** For a behaviour, the index of the state that follows the last one. */
  readonly loop?: number;
}

/** All values are in TLA+ syntax. */
export interface PathStep {
  /** Null for the initial state. */
  readonly action: string | null;
  /** Such as `belief[c2] = 2`, or `msgs + m` for a new element of a set. */
  readonly changes: readonly string[];
  readonly state: Readonly<Record<string, string>>;
}

export function pathOf(
  heap: Heap,
  { variables, states, loop }: Trace,
  shows: Path['shows'],
  model: string,
): Path {
  const steps = states.map(({ action, values }, i): PathStep => {
    const changes = stateDifferences(heap, variables, states[i - 1]?.values ?? [], values).map(
      ({ path, left, right, element }) => {
        if (element)
          return `${path} ${right === undefined ? '-' : '+'} ${heap.show(right ?? left ?? 0)}`;
        return right === undefined ? `${path} is gone` : `${path} = ${heap.show(right)}`;
      },
    );
    const state = Object.fromEntries(
      variables.map((name, v) => [name, heap.toText(values[v] ?? 0)]),
    );
    return { action: action === undefined ? null : actionText(heap, action), changes, state };
  });
  return { shows, model, steps, ...(loop === undefined ? {} : { loop }) };
}

export interface PropertyWork {
  readonly name: string;
  /** The number of mutants that violate it. */
  readonly kills: number;
  /** The number of those mutants that were seen to violate nothing else. */
  readonly alone: number;
  /** The number of other mutants whose search ended early, so that they may still violate it. */
  readonly unknown: number;
}

/**
 * Returns a row for each property, and for each other cause of failure that occurred, such as an
 * assertion.
 */
export function workOf(
  properties: readonly string[],
  reports: readonly SpecReport[],
): readonly PropertyWork[] {
  const names = new Set([
    ...properties,
    ...reports.flatMap(({ noticedBy }) => Object.keys(noticedBy)),
  ]);
  return [...names].map((name) => {
    const killed = reports.filter(({ noticedBy }) => Object.hasOwn(noticedBy, name));
    const alone = killed.filter(({ noticedBy }) => Object.keys(noticedBy).length === 1).length;
    const unknown = reports.filter(
      ({ noticedBy, isExhaustive }) => !isExhaustive && !Object.hasOwn(noticedBy, name),
    ).length;
    return { name, kills: killed.length, alone, unknown };
  });
}
