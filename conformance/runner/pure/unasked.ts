/** Finds the steps that an event takes beyond those that it means. */
import type { Step } from '../compare/actions.ts';
import type { Explanation } from './explainer.ts';
import type { Inferring } from './inferring.ts';

export function furtherSteps(from: Step['from'], { steps, further }: Explanation): readonly Step[] {
  return steps.flatMap((step, i) =>
    further.includes(step)
      ? { from: steps[i - 1]?.to ?? from, label: step.label, to: step.to }
      : [],
  );
}

/** The first further step that has an event of its own, and that no acceptance covers. */
export function unaskedIn(
  sides: Inferring,
  from: Step['from'],
  explanation: Explanation,
): Step | undefined {
  if (sides.relation === 'identical') return undefined;
  return furtherSteps(from, explanation).find(
    (step) =>
      sides.experience.asked.has(sides.nameOf(step.label)) &&
      sides.departures.acceptedAs('unasked', step) === undefined,
  );
}
