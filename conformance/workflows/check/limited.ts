/** Applies the limits in a configuration's `expect` comment to its job. */

import type { Progress } from '../../checker/index.ts';
import type { ConfigModel } from '../../runner/index-node.ts';
import { DEPTH, stopwatch } from '../../support/index.ts';
import type { CheckFlags } from './question.ts';

/**
 * A model that should violate a property is incomplete at its time limit, which the engine reports.
 * For any other, see `Deadline`.
 */
export function limitFlags({ limits, expectation }: ConfigModel): Partial<CheckFlags> {
  const { simulate: runs, depth, timeLimit } = limits;
  return {
    ...(runs !== undefined && { runs }),
    ...(depth !== undefined && { depth }),
    ...(timeLimit !== undefined && expectation.verdict !== 'holds' && { timeLimit }),
  };
}

/** The options that repeat the simulation in a check of a single model. */
export function simulationWords({
  limits: { simulate, depth = DEPTH },
}: ConfigModel): readonly string[] {
  return simulate === undefined ? [] : ['--runs', String(simulate), '--depth', String(depth)];
}

/** The time after which a model that should hold passes. */
export class Deadline {
  isReached = false;
  private readonly seconds: number | undefined;
  private readonly elapsed: () => number = stopwatch();

  constructor({ limits, expectation }: ConfigModel) {
    this.seconds = expectation.verdict === 'holds' ? limits.timeLimit : undefined;
  }

  /** A model that has not taken a step yet must not pass, however long it has run. */
  update({ depth }: Progress): void {
    this.isReached = this.seconds !== undefined && depth > 1 && this.elapsed() > this.seconds;
  }
}
