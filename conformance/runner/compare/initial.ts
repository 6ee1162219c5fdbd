/**
 * Compares the initial states. The two sets must be equal, or with the relation `refines`, the
 * code's set must be a subset.
 */

import type { Tagged } from '../../../src/core/index.ts';
import { initUpTo, type Program, TlaError } from '../../checker/index.ts';
import { messageOf } from '../../support/index.ts';
import { isNotWritten } from './binding.ts';
import { StateCollector, stateKey } from './collector.ts';
import type { Divergence } from './findings.ts';
import type { Pair } from './paired-states.ts';
import type { Sides } from './sides.ts';

/** Either the initial pairs that satisfy the model's constraints, or the first divergence. */
export type Initial<S> =
  | { readonly pairs: readonly Pair<S>[] }
  | { readonly divergence: Divergence };

/** Pairs up the initial states. */
export function initialPairs<S, A extends Tagged>(sides: Sides<S, A>): Initial<S> {
  return paired(sides, specStates(sides.program, Infinity).found);
}

/**
 * Like `initialPairs`, but returns undefined if the specification has more than `limit` initial
 * states.
 */
export function initialPairsUpTo<S, A extends Tagged>(
  sides: Sides<S, A>,
  limit: number,
): Initial<S> | undefined {
  const { found, hasMore } = specStates(sides.program, limit);
  return hasMore ? undefined : paired(sides, found);
}

/** The values of the specification's states, by fingerprint. */
type States = ReadonlyMap<string, readonly number[]>;

function specStates(
  program: Program,
  limit: number,
): { readonly found: States; readonly hasMore: boolean } {
  const found = new Map<string, readonly number[]>();
  const collector = new StateCollector(program, (state) =>
    found.set(stateKey(state), state.values),
  );
  return { found, hasMore: initUpTo(program, limit, collector) };
}

function paired<S, A extends Tagged>(sides: Sides<S, A>, spec: States): Initial<S> {
  const { program } = sides;
  const seen = new Set<string>();
  const pairs: Pair<S>[] = [];
  let states: readonly S[];
  try {
    states = sides.code.init();
  } catch (error) {
    if (sides.traits.hasOpaqueStates && error instanceof TlaError) throw error;
    const message = `${isNotWritten(error) ? '' : 'the code raised an error in its initial state: '}${messageOf(error)}`;
    return { divergence: { ...NOTHING, message, error, spec: [...spec.values()] } };
  }
  const [first] = states;
  if (first !== undefined) sides.tryVariables(first, false);
  for (const state of states) {
    const pair = sides.pair(state);
    const key = stateKey(pair);
    if (!spec.has(key)) {
      const message = `the code has an initial state that the specification lacks${sides.tryVariables(state, true)}`;
      return {
        divergence: {
          ...NOTHING,
          message,
          spec: [...spec.values()],
          code: [pair.values],
          codeState: state,
        },
      };
    }
    seen.add(key);
    // Only state constraints apply to initial states; action constraints do not.
    sides.project(pair);
    if (program.constraints.every((c) => c.holds())) pairs.push(pair);
  }
  for (const [key, values] of spec) {
    if (seen.has(key)) continue;
    if (first !== undefined) sides.choices?.record('Init', 'Init', values, sides.abstract(first));
    if (sides.traits.mayChooseStart) continue;
    const message = 'the specification has an initial state that the code lacks';
    return {
      divergence: {
        ...NOTHING,
        message,
        spec: [values],
        code: states.map((s) => sides.abstract(s)),
      },
    };
  }
  return { pairs };
}

/** An empty divergence, for callers to fill in. */
export const NOTHING: Divergence = {
  kind: 'initial',
  message: '',
  path: [],
  step: undefined,
  spec: [],
  code: [],
  codeState: undefined,
  source: undefined,
};
