/** Summarizes a divergence for a link to the explorer. */

import {
  closestOutcomes,
  type Divergence,
  differenceLines,
  differenceText,
  disputedCall,
  type ReportModel,
  stateDifferences,
} from '../../runner/index.ts';
import { detailOf, type StepDifference } from '../api/difference.ts';
import { labelOf } from '../api/path.ts';

/** Returns undefined if the initial states differ, because then there is no step. */
export function stepDifference(
  model: ReportModel,
  divergence: Divergence,
): StepDifference | undefined {
  const { kind, message, path, step } = divergence;
  const from = path.at(-1)?.values;
  if (step === undefined || from === undefined) return undefined;
  const { heap, variables } = model;
  const [spec, code] = closestOutcomes(model, divergence);
  const outcome = spec ?? code;
  const call = disputedCall(heap, divergence);
  const label = call && labelOf(call);
  const names = {
    step: step.label,
    ...(label === undefined || label === step.label ? {} : { call: label }),
  };

  if ((kind !== 'spec-only' && kind !== 'code-only') || outcome === undefined)
    return { kind: 'disagree', ...names, detail: detailOf([message]) };
  if (spec === undefined || code === undefined)
    return {
      kind,
      ...names,
      detail: detailOf(differenceLines(model, stateDifferences(heap, variables, from, outcome))),
    };
  const lines = stateDifferences(heap, variables, spec, code).map((one) =>
    differenceText(heap, one, 'specification', 'code'),
  );
  return { kind: 'disagree', ...names, detail: detailOf(lines) };
}
