/** The example of a changed step, as plain data for the printers. */
import type { SpaceTime } from '../../runner/index.ts';

/** A step of a path, and the changes that it makes. */
interface ShownStep {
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
