/** Applies the limits in a configuration's `expect` comment to its job. */

import type { Answer } from '../../engines/index.ts';
import type { ConfigModel } from '../../runner/index-node.ts';
import { DEPTH } from '../../support/index.ts';
import type { CheckFlags } from './question.ts';

/** With an expected deadlock, `states` bounds only the search past it. */
export function limitFlags(
  { limits, expectation }: ConfigModel,
  { maxStates = Infinity }: CheckFlags,
): Partial<CheckFlags> {
  const { simulate: runs, depth, states } = limits;
  const isBounded = states !== undefined && expectation.verdict !== 'deadlock';
  return {
    ...(runs !== undefined && { runs }),
    ...(depth !== undefined && { depth }),
    ...(isBounded && { maxStates: Math.min(states, maxStates) }),
  };
}

/** The options that repeat the simulation in a check of a single model. */
export function simulationWords({
  limits: { simulate, depth = DEPTH },
}: ConfigModel): readonly string[] {
  return simulate === undefined ? [] : ['--runs', String(simulate), '--depth', String(depth)];
}

/**
 * Whether a model that should hold has searched as many states as its comment asks for. A model
 * that has not taken a step yet must not pass, however many initial states it has.
 */
export function hasSpentBudget(
  { limits: { states = Infinity }, expectation }: ConfigModel,
  { verdict, distinct = 0, depth = 0 }: Answer,
): boolean {
  return (
    expectation.verdict === 'holds' && verdict === 'incomplete' && distinct >= states && depth > 1
  );
}
