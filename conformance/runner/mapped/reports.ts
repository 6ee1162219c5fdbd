/** Reports the mismatches that only a mapping can have, which concern more than a single step. */

import type { Tagged } from '../../../src/core/index.ts';
import type { Described } from '../compare/findings.ts';
import { STUTTER } from '../compare/labels.ts';
import type { LeftOut, Mismatch } from '../compare/mismatch.ts';
import type { CodeSuccessor, Pair } from '../compare/paired-states.ts';
import type { Sides } from '../compare/sides.ts';
import { actionLocation, type StepMismatch } from '../compare/step-report.ts';

export function sequenceReport<S, A extends Tagged>(
  sides: Sides<S, A>,
  pair: Pair<S>,
  m: Exclude<Mismatch<S, A>, StepMismatch<S, A>>,
): Described {
  if (m.kind === 'no-sequence') return noSequence(sides, m);
  return m.kind === 'left-out' ? leftOut(sides, m) : brokenRule(sides, pair, m);
}

/** Reports a step of the code that does not match the sequence of steps that it is bound to. */
function noSequence<S, A extends Tagged>(
  sides: Sides<S, A>,
  m: Extract<Mismatch<S, A>, { readonly kind: 'no-sequence' }>,
): Described {
  const { successor, at } = m;
  const { steps } = successor.claim;
  const distance = (values: readonly number[]): number =>
    values.filter((x, v) => x !== successor.values[v]).length;
  const reached = m.reached.map((s) => s.values).sort((a, b) => distance(a) - distance(b));
  const all = at === steps.length;
  return {
    kind: m.kind,
    message: sequenceMessage(sides, successor, at),
    step: { label: sides.actionText(successor.action), action: undefined },
    spec: all ? reached : [],
    code: [successor.values],
    sequence: {
      steps: steps.map((s) => s.text),
      at,
      reached,
      refused: sides.action(steps[at]?.label ?? STUTTER),
    },
    // A later step of the sequence would begin in another state.
    disputed: at === 0 || steps.length === 1 ? sides.action(steps[0]?.label ?? STUTTER) : undefined,
    source: {
      spec: actionLocation(sides, (steps[at] ?? steps.at(-1))?.label ?? STUTTER),
      action: successor.action.type,
    },
  };
}

/** Reports a required step that the code skipped. */
function leftOut<S, A extends Tagged>(sides: Sides<S, A>, m: LeftOut<S, A>): Described {
  const { action, step, taken, reached, judged, leads } = m;
  const label = sides.actionText(action);
  return {
    kind: 'no-sequence',
    message: `the code must take ${step.text} after ${label}, but skips it: the specification can still take it`,
    step: { label, action: undefined },
    spec: leads.map((s) => s.values),
    code: [judged.values],
    omitted: { step: step.text, taken: taken.map((s) => s.text), reached: reached.values },
    source: { spec: actionLocation(sides, step.label), action: action.type },
  };
}

/**
 * Reports an action that violates one of the binding's `properties` or reacts to one of its
 * `strangers`.
 */
function brokenRule<S, A extends Tagged>(
  sides: Sides<S, A>,
  pair: Pair<S>,
  { action, rule, text, to }: Extract<Mismatch<S, A>, { readonly kind: 'broken' }>,
): Described {
  const label = sides.actionText(action);
  return {
    kind: 'not-a-stutter',
    message: `${text} after ${label}`,
    step: { label, action: undefined },
    spec: to === pair ? [] : [pair.values],
    code: to === pair ? [] : [to.values],
    rule,
    source: { spec: undefined, action: action.type },
  };
}

/** Says at which step the specification fails to follow the sequence that an action is bound to. */
function sequenceMessage<S, A extends Tagged>(
  sides: Sides<S, A>,
  c: CodeSuccessor<S, A>,
  at: number,
): string {
  const { steps, text } = c.claim;
  const action = sides.actionText(c.action);
  const claim = sides.traits.hasPlainActions
    ? `the code's ${action} is bound to ${text}`
    : `the code takes ${text}`;
  const step = steps[at];
  if (step === undefined)
    return `${claim}: the specification can take ${steps.length === 1 ? 'it' : 'them all'}, but reaches another state`;
  if (step.label < 0) return `${claim}: the specification has no step ${step.text}`;
  if (steps.length === 1) return `${claim}, which the specification cannot take here`;
  return `${claim}: the specification cannot take ${step.text}, step ${at + 1} of ${steps.length}${at === 0 ? '' : ', after the earlier steps'}`;
}
