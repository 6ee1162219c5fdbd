import { sumOf } from '../../support/index.ts';
import type { Mutant } from '../catalogue.ts';
import type { MutantReport, SharedFinding } from '../verdict.ts';
import type { Finding } from './judge.ts';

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
  const states = sumOf(findings, (f) => f.states);
  const { depth, violation, shared, explorer } = last ?? {};
  const common = { id, title, control, models, states, depth, violation, seconds, shared, explorer };
  if (last?.verdict === 'killed') return { ...common, verdict: 'killed', by: last.by, message: last.message };
  if (failure !== undefined || last?.verdict !== 'identical') {
    const message = failure ?? last?.message ?? 'no model was checked';
    return { ...common, verdict: 'incomplete', by: last?.by, message };
  }
  const unproved = findings.find((f) => f.unproved !== undefined)?.unproved;
  if (control && unproved !== undefined) return { ...common, verdict: 'incomplete', by: undefined, message: unproved };
  // Only a control counts as equivalent. Any other mutant without a difference is a survivor.
  const verdict = control ? 'equivalent' : 'survived';
  return { ...common, verdict, by: `lockstep: identical (${models.join(', ')})`, message: last.message };
}
