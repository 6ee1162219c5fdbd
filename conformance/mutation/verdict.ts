/** The verdicts on mutants of code and of specifications. */
import { TlaError } from '../checker/index.ts';
import type { Caveat, Stop } from '../runner/index.ts';
import { fingerprint } from '../support/index.ts';

/** An error that prevents the run from starting. */
export class MutationSetupError extends TlaError {
  constructor(message: string) {
    super('usage', message);
  }
}

/**
 * A violated property, and the number of steps from an initial state to the violation. A shorter
 * path may exist.
 */
export interface Violation {
  readonly property: string;
  readonly depth: number;
}

/** Describes how a mutant was caught. */
export interface Caught {
  readonly mutant: number;
  readonly by: string;
  /** The number of steps from an initial state to the difference. */
  readonly depth: number;
}

/** The results of one model for all mutants. */
export interface SharedFinding {
  readonly killed: readonly Caught[];
  /** The mutants whose site the model reaches. */
  readonly met: readonly number[];
  /** The mutants that may behave differently but were not caught. Each must be checked alone. */
  readonly open: readonly number[];
}

/**
 * The result for one mutant. It is `incomplete` if the mutant was neither caught nor shown to be
 * identical, and `message` says why.
 */
export interface MutantReport {
  readonly id: string;
  readonly title: string;
  readonly control: boolean;
  readonly verdict: 'killed' | 'survived' | 'equivalent' | 'incomplete';
  /** The evidence for the verdict. */
  readonly by: string | undefined;
  /**
   * The number of steps from an initial state to the difference, or the number of levels explored
   * if there is no difference.
   */
  readonly depth: number | undefined;
  /** The models that were checked. The last one decided the verdict. */
  readonly models: readonly string[];
  /** The number of state pairs that were compared in all these models. */
  readonly states: number;
  readonly violation: Violation | undefined;
  readonly seconds: number;
  readonly message: string | undefined;
  /** Set if an interruption or the binding's `timeout` has left the mutant undecided. */
  readonly cause?: Stop['cause'];
  /** The link or command that opens the explorer at the difference. */
  readonly explorer?: string | undefined;
  /** The results for all generated mutants, if this run checked the schemata that contain them. */
  readonly shared?: SharedFinding | undefined;
  /** The caveats of that run's check. */
  readonly caveats?: readonly Caveat[] | undefined;
  /** The longest time in seconds for which that run reported no progress. */
  readonly silence?: number;
  /** Explains a known survivor, which is a real bug that the models are too small to expose. */
  readonly reason?: string | undefined;
  /** The modules of the mutant cannot be loaded. */
  readonly unloadable?: true;
  /** Set if the verdict rests on a result from `--cache`. */
  readonly cached?: true | undefined;
}

/** The report of a mutant that no model has checked. */
export function untriedReport(
  mutant: { readonly id: string; readonly title: string; readonly control?: true },
  why?: Stop,
): MutantReport {
  const { id, title, control = false } = mutant;
  const unmeasured = {
    by: undefined,
    depth: undefined,
    violation: undefined,
    models: [],
    states: 0,
    seconds: 0,
  };
  return { id, title, control, verdict: 'incomplete', ...unmeasured, message: undefined, ...why };
}

/**
 * The hash in the id of a generated mutant.
 * @param seen counts equal changes, so that each gets its own id
 */
export function changeHash(seen: Map<string, number>, description: readonly string[]): string {
  const what = description.join('\n');
  const nth = seen.get(what) ?? 0;
  seen.set(what, nth + 1);
  return fingerprint(`${what}\n${nth}`);
}

/**
 * The percentage of killed mutants among all that are not equivalent, rounded down. An undecided
 * mutant counts as not killed.
 * @param untried the number of further mutants, which no model has run
 * @returns undefined if there is no such mutant
 */
export function scoreOf(
  reports: readonly Pick<MutantReport, 'verdict'>[],
  untried = 0,
): number | undefined {
  const total = reports.filter((r) => r.verdict !== 'equivalent').length + untried;
  const killed = reports.filter((r) => r.verdict === 'killed').length;
  return total === 0 ? undefined : Math.floor((100 * killed) / total);
}
