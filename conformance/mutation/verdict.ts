/** The verdicts on single mutants and on a whole run. */
import type { Mutant } from './catalogue.ts';
import type { Violation } from './code/consequence.ts';
import type { Finding } from './code/judge.ts';
import type { SharedFinding } from './code/shadows.ts';

/** The message of a mutant that was still alive when the run was stopped. */
export const INTERRUPTED = 'interrupted';

/** The result for one mutant. It is `incomplete` if the mutant was neither caught nor shown to be identical, and `message` says why. */
export interface MutantReport {
  readonly id: string;
  readonly title: string;
  readonly control: boolean;
  readonly verdict: 'killed' | 'survived' | 'equivalent' | 'incomplete';
  /** The evidence for the verdict. */
  readonly by: string | undefined;
  /** The number of steps from an initial state to the difference, or the number of levels explored if there is no difference. */
  readonly depth: number | undefined;
  /** The models that were checked. The last one decided the verdict. */
  readonly models: readonly string[];
  /** The number of state pairs that were compared in all these models. */
  readonly states: number;
  readonly violation: Violation | undefined;
  readonly seconds: number;
  readonly message: string | undefined;
  /** The link or command that opens the explorer at the difference. */
  readonly explorer?: string;
  /** The results for all generated mutants, if this run checked the schemata that contain them. */
  readonly shared?: SharedFinding;
  /** The longest time in seconds for which that run reported no progress. */
  readonly silence?: number;
  /** Explains a known survivor, which is a real bug that the models are too small to expose. */
  readonly reason?: string;
  /** The modules of the mutant cannot be loaded. */
  readonly unloadable?: true;
}

/**
 * - `ok`: every bug was caught or is a known survivor, and every control was found identical.
 * - `survived`: a bug was not caught, and is not a known survivor.
 * - `false-alarm`: a control was reported as different.
 * - `incomplete`: a mutant is undecided, or no mutant ran.
 */
export type MutationVerdict = 'ok' | 'survived' | 'false-alarm' | 'incomplete';

/** Returns the worst verdict of the reports. A run without reports is incomplete. */
export function overall(reports: readonly MutantReport[]): MutationVerdict {
  if (reports.some((r) => r.verdict === 'survived' && r.reason === undefined)) return 'survived';
  if (reports.some((r) => r.verdict === 'killed' && r.control)) return 'false-alarm';
  return reports.length === 0 || reports.some((r) => r.verdict === 'incomplete') ? 'incomplete' : 'ok';
}

/**
 * The percentage of killed mutants among all that are not equivalent, rounded down. An undecided mutant counts as not killed.
 * @returns undefined if there is no such mutant
 */
export function scoreOf(reports: readonly Pick<MutantReport, 'verdict'>[]): number | undefined {
  const scored = reports.filter((r) => r.verdict !== 'equivalent');
  return scored.length === 0 ? undefined : Math.floor((100 * scored.filter((r) => r.verdict === 'killed').length) / scored.length);
}

/** A finding and the name of its model. */
export interface NamedFinding extends Finding {
  readonly model: string;
  readonly shared?: SharedFinding;
  readonly explorer?: string | undefined;
}

/** Combines the findings for one mutant. They must be in the order in which the models were checked. */
export function reportOf(mutant: Mutant, findings: readonly NamedFinding[], seconds: number, failure: string | undefined): MutantReport {
  const { id, title } = mutant;
  const control = mutant.control === true;
  const last = findings.at(-1);
  const models = findings.map((f) => f.model);
  const states = findings.reduce((sum, f) => sum + f.states, 0);
  const more = {
    ...(last?.shared === undefined ? {} : { shared: last.shared }),
    ...(last?.explorer === undefined ? {} : { explorer: last.explorer }),
  };
  const common = { id, title, control, models, states, depth: last?.depth, violation: last?.violation, seconds, ...more };
  if (last?.verdict === 'killed') return { ...common, verdict: 'killed', by: last.by, message: last.message };
  if (failure !== undefined || last?.verdict !== 'identical') {
    const message = failure ?? last?.message ?? 'no model was checked';
    return { ...common, verdict: 'incomplete', by: last?.by, message };
  }
  // Only a control counts as equivalent. Any other mutant without a difference is a survivor.
  const verdict = control ? 'equivalent' : 'survived';
  return { ...common, verdict, by: `lockstep: identical (${models.join(', ')})`, message: last.message };
}
